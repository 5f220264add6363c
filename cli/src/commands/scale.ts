import type { Command } from 'commander'
import { jsonOption, withSetFlag } from '../arguments/command.ts'
import type { ExitCode } from '../process/exit-code.ts'
import { readChange } from '../arguments/flags.ts'
import { flagProblem, InputError } from '../process/input-error.ts'
import { placeProblemsOf } from '../arguments/output.ts'

interface ScaleFlags {
  readonly name?: string
  readonly validators?: string
  readonly set?: readonly string[]
  readonly drainTimeout?: string
  readonly json?: string
}

const EPILOGUE = `
Ctrl-C exits this command, but the resharding continues. Run scale again to change or undo it.
The exit code is 1 if the testnet is not resharded; the last lines say why.
For a testnet in a cluster, use: kubectl scale testnet NAME --replicas=N`

/** `shardnet scale`: hands the ledger of a running testnet to another number of shards. */
export function addScale(program: Command, end: (code: ExitCode) => void): void {
  const command = program
    .command('scale')
    .argument('<N>', 'number of shards')
    .summary('change the number of shards, and keep the ledger')
    .description('change the number of shards of a running testnet, and keep its ledger')
    .option('--name <TESTNET>', 'testnet of this machine (default: the running one)')
    .option('--validators <N>', 'number of validators per shard (default: unchanged)')
  withSetFlag(command, 'reshard=Recreate, which discards the ledger')
    .option(
      '--drain-timeout <TIME>',
      'resume the old shards if they have not drained in this time (default: 60s + 10 view timeouts + 0.5s per shard)',
    )
    .addOption(jsonOption('write the final status of the testnet to FILE'))
    .addHelpText('after', EPILOGUE)
    .action(async (shards: string, flags: ScaleFlags) => end(await scale(shards, flags)))
}

async function scale(shards: string, flags: ScaleFlags): Promise<ExitCode> {
  const { defaultTestnet } = await import('@shardnet/operator/api')
  const { documentOf, isSupervised, notRunning } = await import('@shardnet/operator/local')
  const { localPlace } = await import('../process/place.ts')
  const { testnetName } = await import('../arguments/testnet-name.ts')
  const { changeTestnet } = await import('../backends/change-testnet.ts')
  const { parseDuration } = await import('../arguments/typed-number.ts')
  const place = localPlace()
  const name = testnetName(place, flags.name)
  const known = documentOf(place, name)
  const problems = [...placeProblemsOf(flags)]
  const drainTimeoutMs = parseDuration('--drain-timeout', flags.drainTimeout, problems) ?? null
  if (known === null) {
    const cluster = `in a cluster, use kubectl scale testnet ${name} --replicas=${shards}`
    problems.push(flagProblem('--name', `a testnet of this machine (${cluster})`, name))
  }
  const testnet = readChange(known ?? defaultTestnet(), { ...flags, shards }, problems)
  if (testnet === null || problems.length > 0)
    throw new InputError(problems.map((line) => line.replace(/^--shards:/, 'N:')))
  if (isSupervised(place, name)) return changeTestnet(testnet, { json: flags.json, drainTimeoutMs })
  throw notRunning(name)
}
