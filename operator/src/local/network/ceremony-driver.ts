import {
  formatGenesis,
  type Genesis,
  networkIdOf,
  parseDraft,
  parseGenesis,
  writeFileDurably,
} from '@shardnet/node/config'
import { seatName } from '@shardnet/protocol/wire'
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import type { ValidatorStatus } from '../state/testnet-status.ts'

/** A ceremony that goes on, with what it waits for, or the network that it made. */
export type CeremonyOutcome =
  | { readonly kind: 'wait'; readonly message: string }
  | { readonly kind: 'done'; readonly networkId: string }

/**
 * Asks the validators of a ceremony once, and publishes what follows. The two files are all its
 * state, so the next supervisor goes on from them. One call at a time.
 * @throws ConfigError when one of them is damaged.
 */
export async function driveCeremony(
  { ceremonyFile, genesisFile }: { readonly ceremonyFile: string; readonly genesisFile: string },
  validators: readonly Pick<ValidatorStatus, 'shard' | 'validator' | 'httpAddress'>[],
): Promise<CeremonyOutcome> {
  if (existsSync(genesisFile)) {
    const genesis = parseGenesis(await readFile(genesisFile, 'utf8'), genesisFile)
    return { kind: 'done', networkId: networkIdOf(genesis) }
  }
  // A testnet with a dealer loads neither.
  const { fetchCeremonyReport } = await import('@shardnet/node/client')
  const { planCeremony } = await import('../../plan/keys/ceremony.ts')
  const draft = parseDraft(await readFile(ceremonyFile, 'utf8'), ceremonyFile)
  const asked = validators.map(
    async (each) => [seatName(each), await fetchCeremonyReport(each.httpAddress)] as const,
  )
  const reports = new Map(await Promise.all(asked))
  const step = planCeremony(draft, (id) => reports.get(seatName(id)) ?? null)
  if (step.kind === 'wait') return step
  if (step.kind === 'publishRegistry') {
    await publish(ceremonyFile, step.draft)
    return { kind: 'wait', message: 'The ceremony has the keys of all validators.' }
  }
  await publish(genesisFile, step.genesis)
  return { kind: 'done', networkId: networkIdOf(step.genesis) }
}

/** Writes a genesis or a draft, whole or not at all. */
export function publish(file: string, document: Genesis): Promise<void> {
  return writeFileDurably(file, new TextEncoder().encode(formatGenesis(document)))
}
