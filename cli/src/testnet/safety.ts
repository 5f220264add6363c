import { printWaits } from '@shardnet/node/waits'
import type { SafetyCheck } from '@shardnet/load-generator'
import type { AuditInput } from '@shardnet/audit'
import {
  assertFolderFormat,
  deriveBearerToken,
  VALIDATOR_FOLDER_FORMAT,
} from '@shardnet/node/config'
import {
  buildSuggestedCommands,
  createScratchFolder,
  loadTokenSecrets,
  LocalError,
  fetchLocalStatus,
  keepTestnetData,
  type LocalPlace,
  testnetFolder,
  type TestnetStatus,
} from '@shardnet/operator/local'
import { must } from '@shardnet/protocol/primitives'
import { existsSync } from 'node:fs'
import { ensureCachedAccountTable } from './account-table.ts'
import { requireRunningNetwork } from './load-network.ts'

/**
 * Runs the safety audit on the files of a stopped local testnet. It covers the serving generation,
 * its predecessors and its successor.
 * @throws ConfigError when genesis or account table cannot be used.
 */
export async function auditStoppedTestnet(place: LocalPlace, name: string): Promise<SafetyCheck> {
  const status = await fetchLocalStatus(place, name)
  // Only a launch restores the table in the testnet's folder.
  const accountsFile = await ensureCachedAccountTable(requireRunningNetwork(status).network)
  const safety = await auditValidatorFiles({ ...buildAuditInput(status), accountsFile })
  // The files are the evidence, which the next `start` would replace.
  if (safety.kind === 'failed') keepTestnetData(place, name)
  return safety
}

/**
 * Runs the safety audit on a running local testnet, using copies of the files that its validators
 * serve. The copies are kept if there is a finding, because the validators prune their own.
 * Predecessors are read from their folders.
 * @throws {LocalError} when it does not run.
 */
export async function auditRunningTestnet(
  place: LocalPlace,
  status: TestnetStatus,
): Promise<SafetyCheck> {
  const { name, state } = status
  if (state === 'stopped' || state === 'ending') {
    const advice = `\`${buildSuggestedCommands(name).check}\` checks its files`
    throw new LocalError('notRunning', `Testnet ${name} does not run: ${advice}.`)
  }
  const { auditRunning } = await import('@shardnet/audit')
  const { network, accountsFile } = requireRunningNetwork(status)
  const all = [...status.validators, ...status.otherValidators]
  const { data } = loadTokenSecrets(testnetFolder(place.home, name))
  const generations = listLedgerGenerations(status).flatMap(
    ({ network: { generation }, genesisFile }) => {
      const own = all.filter((one) => one.generation === generation)
      const validators = own.map((one) => ({
        ...one,
        address: one.httpAddress,
        token: deriveBearerToken(data, one),
        // Its address is on loopback, where admin tokens have no TLS either.
        mayLackTls: true,
      }))
      return own.length === 0 ? [] : { generation, genesisFile, listValidators: () => validators }
    },
  )
  const stopped = buildAuditInput(status).predecessors?.filter(({ generation = 0 }) =>
    generations.every((running) => generation < running.generation),
  )
  using _ = printWaits('the safety check copies and replays the files of all validators')
  const scratch = createScratchFolder('shardnet-check-')
  const folder = scratch.path
  const input = {
    generations,
    stopped: stopped ?? [],
    serving: network.generation,
    accountsFile,
    folder,
  }
  let safety: SafetyCheck | undefined
  try {
    safety = await auditRunning({ ...input, originDirectory: status.origin?.directory })
  } finally {
    if (safety?.kind !== 'failed') scratch.remove()
  }
  const kept = safety.kind === 'failed' ? [{ name: 'copies kept in', value: folder }] : []
  return { ...safety, facts: [...safety.facts, ...kept] }
}

/**
 * Lists the serving generation with the generations that had its ledger before or may inherit it.
 */
function listLedgerGenerations(status: TestnetStatus): TestnetStatus['generations'] {
  const findFirstGeneration = ({
    generation,
    predecessor,
  }: NonNullable<TestnetStatus['network']>): number => {
    const before = status.generations.find(
      ({ network }) => network.generation === predecessor?.generation,
    )
    return before === undefined ? generation : findFirstGeneration(before.network)
  }
  const serving = requireRunningNetwork(status).network
  return status.generations.filter(({ network, genesisFile }) => {
    const isInCeremony = network.generation > serving.generation && !existsSync(genesisFile)
    return findFirstGeneration(network) === findFirstGeneration(serving) && !isInCeremony
  })
}

/** Builds the audit's input from a testnet's status: the files of each generation of its ledger. */
function buildAuditInput(status: TestnetStatus): AuditInput {
  const { network: serving, accountsFile } = requireRunningNetwork(status)
  const history = listLedgerGenerations(status).map(({ network, genesisFile, validators }) => {
    const { generation } = network
    const hasServed = generation <= serving.generation
    // A successor's validator that was never started has no folder.
    const started = validators.filter((each) => hasServed || existsSync(each.dataDirectory))
    return { generation, genesisFile, validators: started, hasServed }
  })
  const newest = must(history.at(-1), 'the generation that serves is among them')
  return {
    ...newest,
    accountsFile,
    originDirectory: status.origin?.directory,
    predecessors: history.slice(0, -1),
  }
}

/**
 * Runs the safety audit on validators' files in any location, such as copies of a cluster's disks.
 * @throws ConfigError when genesis or account table cannot be used, or a validator's folder has a
 * format that this release does not read.
 */
export async function auditValidatorFiles(files: AuditInput): Promise<SafetyCheck> {
  const folders = [files, ...(files.predecessors ?? [])].flatMap(({ validators }) => validators)
  for (const { dataDirectory } of folders)
    await assertFolderFormat(dataDirectory, VALIDATOR_FOLDER_FORMAT)
  const { auditTestnet, judgeAudit } = await import('@shardnet/audit')
  using _ = printWaits('the safety check replays the files of all validators')
  return judgeAudit(await auditTestnet(files))
}
