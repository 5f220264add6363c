import type { Command } from 'commander'
import { DEFAULT_NAME, type Testnet } from '@shardnet/operator/api'
import {
  documentOf,
  isSupervised,
  type LaunchedTestnet,
  listTestnets,
  type ObservedStatus,
  observeStatus,
  rpcNodeProblemOf,
  type TestnetStatus,
} from '@shardnet/operator/local'
import { setTimeout as delay } from 'node:timers/promises'
import {
  jsonOption,
  withListenFlag,
  withModeFlag,
  withNameFlag,
  withSetFlag,
  withTestnetFlags,
} from '../arguments/command.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { readChange, readTestnet } from '../arguments/flags.ts'
import { placeProblemsOf, writeJson } from '../arguments/output.ts'
import { checkListen, refuseUnavailableListen } from '../arguments/typed-listen.ts'
import { parseMode } from '../arguments/typed-mode.ts'
import { flagProblem, InputError } from '../process/input-error.ts'
import { fileOrTestnet } from '../arguments/testnet-name.ts'
import type { RunContext } from '../backends/backend.ts'
import { type ChangeOutcome, followChange } from '../backends/follow-change.ts'
import { commandText } from '../process/command-text.ts'
import { localPlace } from '../process/place.ts'
import { statusJson } from '../testnet/funded-account.ts'
import { tellCeremony } from '../view/ceremony-text.ts'
import { launchText, startedText, stateText } from '../view/launch-text.ts'
import type { Monitor } from '../testnet/monitor.ts'
import type { OriginFlags } from '../testnet/origin.ts'

interface UpFlags extends OriginFlags {
  readonly mode?: string
  readonly listen?: string
  readonly detach?: boolean
  readonly monitor?: boolean
  readonly json?: string
}

/** `shardnet up`: launches the testnet of a file, or reconciles a running one with it. */
export function addUp(program: Command, end: (code: ExitCode) => void): void {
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
  checkListen(flags.listen, problems)
  if (flags.monitor === true && flags.detach === true)
    problems.push(
      flagProblem(
        '--monitor',
        'no --detach, since Prometheus stops when this command exits',
        '--detach',
      ),
    )
  problems.push(...placeProblemsOf(flags))
  const isSeeded = flags.snapshot !== undefined || flags.genesis !== undefined
  const seeded = isSeeded
    ? (await import('../testnet/origin.ts')).readSeeded(file, flags, problems)
    : null
  const testnet = seeded?.document ?? (await documentFor(file, flags, problems))
  // Look for Prometheus first, so that a missing one leaves no testnet behind.
  const prometheus =
    flags.monitor === true ? (await import('../testnet/monitor.ts')).findPrometheus() : null
  if (seeded === null && isSupervised(localPlace(), testnet.metadata.name)) {
    const { changeTestnet } = await import('../backends/change-testnet.ts')
    return changeTestnet(testnet, { json: flags.json, mode, listen: flags.listen })
  }
  await refuseUnavailableListen(flags.listen)
  const backend = new (await import('../backends/local.ts')).LocalBackend()
  const { interruptibly } = await import('../backends/run.ts')
  const session = { backend, command: commandText(process.argv.slice(2)), json: flags.json }
  const code = await interruptibly(session, async (context) => {
    const launch = { testnet, isEphemeral: false, mode, listen: flags.listen }
    const launched = await backend.create({ ...launch, origin: seeded?.origin })
    if (seeded !== null) context.view.say(seeded.summary)
    let isDetached = false
    try {
      const kept = await keep(launched, flags, prometheus, context)
      isDetached = flags.detach === true
      return kept
    } finally {
      if (!isDetached) await backend.stop(launched.name)
    }
  })
  return code ?? exitCode.passed
}

/**
 * The Testnet to launch: that of FILE, or else the stored one, since defaults would undo a `scale`.
 */
async function documentFor(
  argument: string | undefined,
  typed: UpFlags,
  problems: string[],
): Promise<Testnet> {
  const place = localPlace()
  const { file, flags } = fileOrTestnet(place, argument, typed)
  const known =
    file === undefined ? documentOf(place, flags.name ?? meantAmong(listTestnets(place))) : null
  const testnet =
    known === null ? readTestnet(file, flags, problems) : readChange(known, flags, problems)
  if (testnet === null || problems.length > 0) throw new InputError(problems)
  return testnet
}

/** The only testnet, else the one of the default name. */
function meantAmong(names: readonly string[]): string {
  if (names.length <= 1) return names[0] ?? DEFAULT_NAME
  if (names.includes(DEFAULT_NAME)) return DEFAULT_NAME
  const expected = `one of ${names.join(', ')}, or the name of a new testnet`
  throw new InputError([flagProblem('--name', expected, 'nothing')])
}

/** Waits for the validators, and a resharding that is asked for or was begun. */
async function bringUp(
  launched: LaunchedTestnet,
  signal: AbortSignal,
  say: (text: string) => void,
): Promise<ChangeOutcome> {
  const first = await launched.waitUntilReady(signal, tellCeremony(say))
  if (first.rpcNode?.note) say(first.rpcNode.note)
  if (first.resharding === null && first.steps.length === 0) return { isDone: true, status: first }
  const read = async () => (await launched.status()) ?? first
  const { isDone } = await followChange({ first, knownSteps: 0, read, say, signal })
  return { isDone, status: await launched.waitUntilReady(signal) }
}

async function keep(
  launched: LaunchedTestnet,
  flags: UpFlags,
  prometheus: string | null,
  { view, signal }: RunContext,
): Promise<ExitCode> {
  const say = (text: string) => view.say(text)
  let monitor: Monitor | null = null
  try {
    say(`Starting testnet ${launched.name}`)
    const { isDone, status } = await bringUp(launched, signal, say)
    // A shard that cannot commit ends the launch at once, and the RPC node would wait for it.
    if (isDone) await launched.waitUntilCommitting(signal)
    const served = await launched.waitForRpcNode(signal)
    const seen = await (isDone ? launched.waitUntilCommitting(signal) : observeStatus(served))
    if (prometheus !== null) {
      const { startMonitor } = await import('../testnet/monitor.ts')
      monitor = await startMonitor(prometheus, seen, signal)
    }
    const launch = { isDetached: flags.detach === true, prometheus: monitor?.address }
    say(launchText(status, seen, { ...launch, elapsedMs: performance.now() }))
    if (flags.json !== undefined) writeJson(flags.json, await statusJson(seen))
    if (flags.detach === true) {
      await launched.detach()
      const isUp = isDone && seen.commits === true && rpcNodeProblemOf(served) === null
      return isUp ? exitCode.passed : exitCode.failed
    }
    say('')
    await watch(launched, status, { signal, say, monitor })
    return exitCode.passed
  } finally {
    await monitor?.stop()
  }
}

const POLL_EVERY_MS = 1_000
const POLLS_PER_LINE = 5

interface Watcher {
  readonly signal: AbortSignal
  readonly say: (text: string) => void
  readonly monitor: Monitor | null
}

/** Prints the testnet's progress until an interrupt, or until the testnet shuts down. */
async function watch(
  launched: LaunchedTestnet,
  first: TestnetStatus,
  { signal, say, monitor }: Watcher,
): Promise<void> {
  let summary = 'Available'
  for (let polls = 1, last = first; last.state !== 'ending'; polls++) {
    await delay(POLL_EVERY_MS, undefined, { signal })
    const status = await launched.status()
    if (status === null) continue
    if (status.networkId !== last.networkId && status.networkId !== null) say(startedText(status))
    last = status
    const isLineDue = polls % POLLS_PER_LINE === 0
    if (!isLineDue && monitor === null) continue
    const seen = await observeStatus(status)
    await monitor?.follow(seen)
    if (!isLineDue) continue
    if (seen.summary !== summary) say(stateText(seen))
    summary = seen.summary
    say(progressLine(seen))
  }
}

function progressLine({ validators, ready, summary }: ObservedStatus): string {
  const heights = [
    ...Map.groupBy(
      validators.toSorted((a, b) => a.seat.shard - b.seat.shard),
      ({ seat }) => seat.shard,
    ).values(),
  ].map((members) => {
    const known = members.flatMap(({ height }) => height ?? [])
    return known.length === 0 ? '–' : Math.max(...known)
  })
  return `height ${heights.join('/')}  ${ready} of ${validators.length} validators ready  ${summary}`
}
