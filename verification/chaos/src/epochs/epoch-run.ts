import { cpSync, existsSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Testnet } from '@shardnet/operator/api'
import type { LaunchedTestnet } from '@shardnet/operator/local'
import type { ChaosArguments } from '../arguments.ts'
import { commitOfClone } from '../commit.ts'
import { EndWatch } from '../end-watch.ts'
import { LedgerLoad } from '../ledger-load.ts'
import { onOwnTestnet } from '../own-testnet.ts'
import { StuckError, type TestnetUnderChaos } from '../testnet-under-chaos.ts'
import { DiskWatch, growthOf } from './disk-watch.ts'
import { EpochStory, WIPED, WITNESS } from './epoch-story.ts'
import { auditProblems } from '../verify.ts'
import { PRUNED_FOLDER, PROGRAM_VARIABLE } from './crash-order.ts'
import { auditTestnet } from '@shardnet/audit'
import { must } from '@shardnet/protocol/primitives'
import { programFile } from '@shardnet/node/config'

const REMOVALS_MIN = 10

const document = Testnet.parse({
  apiVersion: 'shardnet.dev/v1alpha1',
  kind: 'Testnet',
  metadata: { name: 'epochs' },
  spec: {
    shards: 2,
    validatorsPerShard: 4,
    genesis: { accountsPerShard: 256 },
    protocol: { epochBlocks: 3 },
    storage: { size: '64Mi' },
  },
})

type Say = (line: string) => void

/** A testnet with the smallest disks and short epochs, under load. No process of it is left. */
export async function runEpochs(given: ChaosArguments, say: Say, signal: AbortSignal) {
  const program = fileURLToPath(new URL('validator.ts', import.meta.url))
  process.env[PROGRAM_VARIABLE] = programFile('node/src/host/main.ts')
  const { seen, folder } = await onOwnTestnet({ document, program }, signal, (launched, testnet) =>
    underLoad(launched, testnet, given, say),
  )
  const run = { format: 1, play: 'epochs', seed: given.seed, commit: commitOfClone() }
  return { result: { ...run, ...seen, missing: [] }, text: textOf(seen, folder) }
}

async function underLoad(
  launched: LaunchedTestnet,
  testnet: TestnetUnderChaos,
  { seed, rate, epochs }: ChaosArguments,
  say: Say,
) {
  const status = await testnet.status()
  const problems: string[] = []
  const disk = new DiskWatch((await testnet.validator(WITNESS)).dataDirectory)
  const load = new LedgerLoad(status, {
    seed,
    rate,
    faulty: [],
    forgetful: [WIPED],
    hasDeals: true,
  })
  const ends = new EndWatch(testnet, (violation) => void problems.push(violation))
  const story = new EpochStory(testnet, ends, say)
  const { removals } = disk
  load.start()
  try {
    await story.play()
    await story.untilAbove(WITNESS, 'shardnet_epoch', epochs - 1)
    await testnet.until('ten removals', () => Promise.resolve(removals.length >= REMOVALS_MIN))
    disk.stop()
    await load.comeToRest(testnet, status.validators)
  } catch (error) {
    if (!(error instanceof StuckError)) throw error
    problems.push(error.message)
  } finally {
    disk.stop()
    load.close()
    await ends.close()
  }
  const last = await testnet.status()
  await launched.stop()
  say('Reading the pruned files, then the whole history')
  const genesisFile = must(last.genesisFile, 'a genesis')
  const accountsFile = must(last.accountsFile, 'accounts')
  problems.push(
    ...auditProblems(
      await auditTestnet({ genesisFile, accountsFile, validators: last.validators }),
    ),
  )
  for (const { dataDirectory } of last.validators) {
    const pruned = join(dataDirectory, PRUNED_FOLDER)
    // A copy that a kill cut short still has its original.
    if (existsSync(pruned))
      cpSync(pruned, join(dataDirectory, 'log'), { recursive: true, force: false })
  }
  const { violations, ...checked } = await load.verify(last)
  return { removals, checked, violations: [...problems, ...growthOf(removals), ...violations] }
}

function textOf(
  { removals, checked, violations }: Awaited<ReturnType<typeof underLoad>>,
  folder: string,
): string {
  const kilobytes = removals.map(({ bytes }) => Math.round(bytes / 1_000))
  const verdict = ['VIOLATION:', ...violations.slice(0, 20), `Everything is kept in ${folder}`]
  return [
    `Log and snapshots after ${removals.length} removals: ${kilobytes[0] ?? 0} kB at the first, ${Math.max(0, ...kilobytes)} kB at most, ${kilobytes.at(-1) ?? 0} kB at the last.`,
    `Transactions: ${checked.acknowledged} acknowledged, ${checked.committed} committed, ${checked.foundInFiles} of them in the ${checked.blocks} blocks that were replayed.`,
    `Deals: ${checked.deals?.sent} sent, ${checked.deals?.paid} paid.`,
    ...(violations.length > 0 ? verdict : ['CLEAN']),
  ].join('\n')
}
