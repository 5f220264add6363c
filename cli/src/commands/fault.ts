import { FAULT_ACTIONS } from '@shardnet/node/config'
import { buildSuggestedCommands } from '@shardnet/operator/local'
import type { Command } from 'commander'
import { type PlaceFlags, withLocalOrClusterFlags } from '../arguments/cluster-flags.ts'
import type { FaultRow } from '../backends/backend.ts'
import { openBackendForChange, openPersistentBackend } from '../backends/open-backend.ts'
import { jsonOption, withSetFlag } from '../arguments/command.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { type FaultFlags, readFaultFile, parseFaultFlags } from '../arguments/fault-flags.ts'
import { throwIfProblems } from '../process/input-error.ts'
import { checkOutputPaths, writeJson } from '../arguments/output.ts'

interface NamedFlags extends PlaceFlags {
  readonly set?: readonly string[]
  readonly name?: string
  readonly json?: string
}

type Flag = readonly [flags: string, help: string]

/** The help text and the own flags of each fault action. */
const HELP: Readonly<Record<(typeof FAULT_ACTIONS)[number], readonly [string, ...Flag[]]>> = {
  kill: ['kill validators (SIGKILL); with --for they stay down that long'],
  pause: ['suspend validators (SIGSTOP), then resume them'],
  partition: ['cut validators off from all others'],
  delay: [
    'delay every message of validators',
    ['--latency <TIME>', 'added latency, such as 100ms'],
    ['--jitter <TIME>', 'random extra latency for each message; order is kept'],
  ],
  loss: [
    'drop a share of the messages of validators',
    ['--share <SHARE>', 'share of messages to drop, such as 5%'],
  ],
  bandwidth: [
    'limit the bandwidth of each link of validators',
    ['--bytes-per-second <N>', 'bandwidth limit per link, such as 64Ki'],
  ],
}

/** Declares `shardnet fault`, which injects temporary faults into a running testnet. */
export function addFaultCommand(program: Command, end: (code: ExitCode) => void): void {
  const fault = program
    .command('fault')
    .summary('kill, pause, partition or slow down validators for a time')
    .description('kill, pause, partition or slow down validators of a running testnet, for a time')
  for (const action of FAULT_ACTIONS) {
    const [summary, ...own] = HELP[action]
    const command = fault
      .command(action)
      .description(summary)
      .argument('[VALIDATOR...]', 'validators as shard/index, such as 0/1')
    for (const [flag, value] of own) command.option(flag, value)
    withCommonFlags(withSelector(command, action)).action(
      async (typed: string[], flags: FaultFlags & NamedFlags) =>
        end(await injectFromFlags(action, typed, flags)),
    )
  }
  withCommonFlags(
    withSetFlag(fault.command('apply'), 'for=1m')
      .argument('<FILE>', 'YAML file with Faults')
      .description('inject the faults of a file'),
  ).action(async (file: string, flags: NamedFlags) => end(await applyFaultFile(file, flags)))
  withCommonFlags(fault.command('ls').description('list the faults of a testnet')).action(
    async (flags: NamedFlags) => end(await listFaults(flags)),
  )
  withCommonFlags(
    fault
      .command('clear')
      .argument('[FAULT]', 'the ID of one fault (default: all)')
      .description('end faults early'),
  ).action(async (id: string | undefined, flags: NamedFlags) => end(await clear(id, flags)))
}

function withCommonFlags(command: Command): Command {
  return withLocalOrClusterFlags(command)
    .option('--name <TESTNET>', 'name of the testnet (default: the running one)')
    .addOption(jsonOption('write the faults to FILE'))
}

function withSelector(command: Command, action: string): Command {
  const isOnLinks = action !== 'kill' && action !== 'pause'
  const common = command
    .option(
      '--shard <N,…>',
      'only validators whose id has one of these shards (0 in 0/2), wherever they serve now; with --role proposer, the current proposers of these shards',
    )
    .option(
      '--chain <N,…>',
      'as --shard, with the shards that now hold these Ethereum chains (index or id)',
    )
    .option(
      '--validator <N|VALIDATOR,…>',
      'only the validators with these indexes in each shard, or with these ids, such as 0/2',
    )
    .option(
      '--role <ROLE>',
      'select the current proposer, or a minority (f validators per shard; f in total if seats are random)',
    )
    .option(
      '--all',
      'select every validator; kill, pause and partition need VALIDATOR, --all, --shard, --validator or --role',
    )
    .option('--at <TIME>', 'delay before the fault starts (default: none)')
    .option('--for <TIME>', 'duration of the fault, such as 30s')
  return isOnLinks
    ? common.option(
        '--direction <WAY>',
        'affected messages: outbound, inbound or both (default: both)',
      )
    : common
}

async function injectFromFlags(
  action: string,
  typed: readonly string[],
  flags: FaultFlags & NamedFlags,
): Promise<ExitCode> {
  requireWritableOutput(flags)
  const backend = await openBackendForChange(flags)
  const { name, faults } = await parseFaultFlags(backend, action, typed, flags)
  const { status, clearFaults } = buildSuggestedCommands(name)
  const next = [
    ['Watch', status + backend.flagsText],
    ['End', clearFaults + backend.flagsText],
  ]
  return printFaults(await backend.inject(name, faults), flags, next)
}

async function applyFaultFile(file: string, flags: NamedFlags): Promise<ExitCode> {
  requireWritableOutput(flags)
  const specs = readFaultFile(file, flags.set)
  const backend = await openBackendForChange(flags)
  const all: FaultRow[] = []
  for (const [typed, own] of Map.groupBy(specs, ({ testnet }) => flags.name ?? testnet)) {
    const plans = own.map(({ plan }) => plan)
    all.push(...(await backend.inject(await backend.resolveName(typed), plans)))
  }
  return printFaults(all, flags)
}

async function listFaults(flags: NamedFlags): Promise<ExitCode> {
  const backend = await openPersistentBackend(flags)
  return printFaults(await backend.faults(await backend.resolveName(flags.name)), flags)
}

async function clear(id: string | undefined, flags: NamedFlags): Promise<ExitCode> {
  const backend = await openBackendForChange(flags)
  return printFaults(
    await backend.clearFaults(await backend.resolveName(flags.name), id ?? null),
    flags,
  )
}

/**
 * Checks that the file of `--json` is writable before a fault is injected, since a user takes an
 * error to mean that no fault began.
 */
function requireWritableOutput(flags: NamedFlags): void {
  throwIfProblems(checkOutputPaths(flags))
}

/** The maximum number of validators that a fault's row lists by id. */
const NAMED_MAX = 6

/**
 * Prints faults as a table, or writes them to `--json`.
 * @param next rows with the commands that a user may want to type next.
 */
async function printFaults(
  faults: readonly FaultRow[],
  { json }: NamedFlags,
  next: readonly (readonly string[])[] = [],
): Promise<ExitCode> {
  const { formatFault } = await import('@shardnet/operator/api')
  const { validatorNameToId } = await import('../arguments/typed-validator.ts')
  const { formatClockTime } = await import('../view/format.ts')
  const { formatIndentedBlock } = await import('../view/launch-text.ts')
  const { formatWrappedTable } = await import('../view/wrap.ts')
  if (json !== undefined) {
    writeJson(json, faults)
    return exitCode.passed
  }
  if (faults.length === 0) {
    process.stdout.write('No faults.\n')
    return exitCode.passed
  }
  const nowMs = Date.now()
  const rows = faults.map(
    ({ id, fault, state, targets, hit = targets.length, startsAtMs, endsAtMs, notes }) => [
      id,
      state,
      formatFault(fault),
      state === 'scheduled' && startsAtMs <= nowMs
        ? 'no validator affected yet; retrying'
        : hit > NAMED_MAX
          ? `${hit} validators`
          : targets.map(validatorNameToId).join(' '),
      state === 'active'
        ? `${formatClockTime(endsAtMs - nowMs)} left`
        : state === 'scheduled' && startsAtMs > nowMs
          ? `in ${formatClockTime(startsAtMs - nowMs)}`
          : '',
      notes.join('; '),
    ],
  )
  const titles = ['ID', 'STATE', 'FAULT', 'VALIDATORS', 'TIME', 'NOTES']
  process.stdout.write(`${formatWrappedTable([titles, ...rows])}\n`)
  if (next.length > 0) process.stdout.write(`${formatIndentedBlock(next)}\n`)
  return exitCode.passed
}
