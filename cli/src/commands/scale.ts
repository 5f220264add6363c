import { defaultTestnet } from '@shardnet/operator/api'
import type { Command } from 'commander'
import { type PlaceFlags, withLocalOrClusterFlags } from '../arguments/cluster-flags.ts'
import { parseDuration } from '../arguments/typed-number.ts'
import { openBackendForChange } from '../backends/open-backend.ts'
import { jsonOption, withSetFlag } from '../arguments/command.ts'
import type { ExitCode } from '../process/exit-code.ts'
import { applyTestnetChangeFlags } from '../arguments/flags.ts'
import { formatFlagProblem, InputError } from '../process/input-error.ts'
import { checkOutputPaths } from '../arguments/output.ts'
import { runTestnetChange } from './run-change.ts'

interface ScaleFlags extends PlaceFlags {
  readonly name?: string
  readonly validators?: string
  readonly set?: readonly string[]
  readonly drainTimeout?: string
  readonly json?: string
}

const EPILOGUE = `
Ctrl-C exits this command, but the resharding continues. Run scale again to
change or undo it. The exit code is 1 if the testnet is not resharded.`

/**
 * Declares `shardnet scale`, which changes the number of shards of a running testnet and keeps its
 * ledger.
 */
export function addScaleCommand(program: Command, end: (code: ExitCode) => void): void {
  const command = program
    .command('scale')
    .argument('<N>', 'number of shards')
    .summary('change the number of shards, and keep the ledger')
    .description('change the number of shards of a running testnet, and keep its ledger')
    .option('--name <TESTNET>', 'name of the testnet (default: the running one)')
    .option('--validators <N>', 'number of validators per shard (default: unchanged)')
  withSetFlag(withLocalOrClusterFlags(command), 'reshard=Recreate, which discards the ledger')
    .option(
      '--drain-timeout <TIME>',
      'resume the old shards if they have not drained in this time (default: 60s + 10 view timeouts + 0.5s per shard)',
    )
    .addOption(jsonOption('write the final status of the testnet to FILE'))
    .addHelpText('after', EPILOGUE)
    .action(async (shards: string, flags: ScaleFlags) => end(await scale(shards, flags)))
}

async function scale(shards: string, flags: ScaleFlags): Promise<ExitCode> {
  const backend = await openBackendForChange(flags)
  const name = await backend.resolveName(flags.name)
  const known = await backend.document(name)
  const problems = [...checkOutputPaths(flags)]
  const drainTimeoutMs = parseDuration('--drain-timeout', flags.drainTimeout, problems) ?? null
  if (known === null)
    problems.push(formatFlagProblem('--name', 'a testnet that exists (see also --cluster)', name))
  const testnet = applyTestnetChangeFlags(known ?? defaultTestnet(), { ...flags, shards }, problems)
  if (testnet !== null && flags.set?.some((each) => /^(?:spec\.)?shards=/.test(each)))
    problems.push(formatFlagProblem('--set', 'another field than shards, which N gives', 'shards'))
  if (testnet === null || problems.length > 0)
    throw new InputError(problems.map((line) => line.replace(/^--shards:/, 'N:')))
  return runTestnetChange(backend, testnet, { json: flags.json, drainTimeoutMs })
}
