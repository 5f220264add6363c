import type { Command } from 'commander'
import { DEFAULT_NAME, type Testnet } from '@shardnet/operator/api'
import { loadKeptTestnet, isSupervised, listTestnets } from '@shardnet/operator/local'
import {
  jsonOption,
  withListenFlag,
  withModeFlag,
  withNameFlag,
  withSetFlag,
  withTestnetFlags,
} from '../arguments/command.ts'
import type { ExitCode } from '../process/exit-code.ts'
import { applyTestnetChangeFlags, readTestnet } from '../arguments/flags.ts'
import { checkOutputPaths } from '../arguments/output.ts'
import { checkListenFlag, refuseUnavailableListen } from '../arguments/typed-listen.ts'
import { parseMode } from '../arguments/typed-mode.ts'
import { formatFlagProblem, InputError } from '../process/input-error.ts'
import { resolveFileOrTestnet } from '../arguments/testnet-name.ts'
import { resolveLocalPaths } from '../process/place.ts'
import type { OriginFlags } from '../testnet/origin.ts'
import { runTestnetChange } from './run-change.ts'
import type { KeepFlags } from './up-launch.ts'

interface UpFlags extends OriginFlags, KeepFlags {
  readonly mode?: string
  readonly listen?: string
}

/**
 * Declares `shardnet up`, which launches the testnet of a file, or reconciles a running one with
 * it.
 */
export function addUpCommand(program: Command, end: (code: ExitCode) => void): void {
  const command = program
    .command('up')
    .argument(
      '[FILE|TESTNET]',
      'YAML file with a Testnet, or a testnet to resume (default: the existing testnet, or else a new one)',
    )
    .description('launch a testnet and keep it running, or change a running one')
  withSetFlag(withListenFlag(withModeFlag(withNameFlag(withTestnetFlags(command)))))
    .option('--detach', 'exit once every shard commits, and leave the testnet running')
    .option(
      '--snapshot <FILE...>',
      'start a new testnet from these exported snapshots, one per shard',
    )
    .option('--genesis <HASH>', 'with --snapshot: the network id to verify the snapshots against')
    .option('--monitor', 'also run Prometheus with the alert rules; not with --detach')
    .addOption(jsonOption('write the status of the testnet to FILE'))
    .action(async (file: string | undefined, flags: UpFlags) => end(await up(file, flags)))
}

async function up(file: string | undefined, flags: UpFlags): Promise<ExitCode> {
  const problems: string[] = []
  const mode = parseMode(flags.mode, problems)
  checkListenFlag(flags.listen, problems)
  if (flags.monitor === true && flags.detach === true)
    problems.push(
      formatFlagProblem(
        '--monitor',
        'no --detach, since Prometheus stops when this command exits',
        '--detach',
      ),
    )
  problems.push(...checkOutputPaths(flags))
  const isSeeded = flags.snapshot !== undefined || flags.genesis !== undefined
  const seeded = isSeeded
    ? (await import('../testnet/origin.ts')).readTestnetFromSnapshots(file, flags, problems)
    : null
  const testnet = seeded?.document ?? resolveTestnetDocument(file, flags, problems)
  if (seeded === null && isSupervised(resolveLocalPaths(), testnet.metadata.name)) {
    if (flags.monitor)
      throw new InputError([
        formatFlagProblem('--monitor', 'a testnet that does not run yet', testnet.metadata.name),
      ])
    const backend = new (await import('../backends/local.ts')).LocalBackend()
    return runTestnetChange(backend, testnet, { json: flags.json, mode, listen: flags.listen })
  }
  await refuseUnavailableListen(flags.listen)
  const { launchAndKeepRunning } = await import('./up-launch.ts')
  const launch = { testnet, isEphemeral: false, mode, listen: flags.listen, origin: seeded?.origin }
  return launchAndKeepRunning(launch, flags, seeded?.summary)
}

/**
 * The Testnet to launch: that of FILE, or else the stored one, since defaults would undo a `scale`.
 */
function resolveTestnetDocument(
  argument: string | undefined,
  typed: UpFlags,
  problems: string[],
): Testnet {
  const place = resolveLocalPaths()
  const { file, flags } = resolveFileOrTestnet(place, argument, typed)
  const known =
    file === undefined
      ? loadKeptTestnet(place, flags.name ?? chooseDefaultTestnet(listTestnets(place)))
      : null
  const testnet =
    known === null
      ? readTestnet(file, flags, problems, (name) => loadKeptTestnet(place, name))
      : applyTestnetChangeFlags(known.document, flags, problems)
  if (testnet === null || problems.length > 0) throw new InputError(problems)
  return testnet
}

/**
 * Chooses the name of the only testnet, or else the default name. Throws if there are several and
 * none has that name.
 */
function chooseDefaultTestnet(names: readonly string[]): string {
  if (names.length <= 1) return names[0] ?? DEFAULT_NAME
  if (names.includes(DEFAULT_NAME)) return DEFAULT_NAME
  const expected = `one of ${names.join(', ')}, or the name of a new testnet`
  throw new InputError([formatFlagProblem('--name', expected, 'nothing')])
}
