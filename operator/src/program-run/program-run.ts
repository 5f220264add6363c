/**
 * A run of `spec.program`, which is another chain's node, on one machine and in a cluster alike.
 * Its validators have a first block, take a load under faults and the program's upgrades
 * (`program-upgrades.ts`), and have to recover. Then the script `check` runs, and the validators
 * are asked to stop. In a cluster they then start again, and must still have their blocks.
 *
 * `ProgramNodes` (`nodes.ts`) tells of their processes, and the load generator's `ValidatorWatch`
 * asks the chain about them. `program-events.ts` turns the observations of both into the parts of
 * a result, and `program-logs.ts` finds the lines that explain a failure. A validator that runs
 * twice with its key, a twin, gets no load and need not recover.
 */
import type { LoadFigures, ProgramResult, Recovery } from '@shardnet/load-generator'
import { type Spares, ValidatorWatch } from '@shardnet/load-generator/chain'
import {
  ChainInputError,
  type ChainInputs,
  durationMs,
  findChainKind,
  formatDuration,
  formatExitStatus,
} from '@shardnet/load-generator/schema'
import { formatExpectedGot, InputError } from '@shardnet/node/config'
import { must } from '@shardnet/protocol/primitives'
import { setTimeout as delay } from 'node:timers/promises'
import { CATCH_UP, computeProgramPorts, type LoadedProgram } from '../api/program.ts'
import { findFailureLogLines, readLastLines, readScriptError } from '../logs/log-quotes.ts'
import type { ProgramFindings } from '../plan/loads/program-outcome.ts'
import type { ScriptRun } from '../program/validator-script.ts'
import type { ProgramNodes } from './nodes.ts'
import { listProcessExits, listProgramEvents, listUpgradedExecutables } from './program-events.ts'
import { ProgramLogs } from './program-logs.ts'
import { Upgrades } from './program-upgrades.ts'
import { StoppedAnswers } from './stopped-answers.ts'

/** The time limit of the `setup` and `check` scripts of a `spec.program`. */
const SCRIPT_MS_MAX = 300_000
const LOG_LINES = 20

/** A program's running validators, and the means to load them. */
export interface ProgramRunOptions {
  readonly name: string
  readonly program: LoadedProgram
  readonly nodes: ProgramNodes
  /** The inputs of the load, other than its endpoints. */
  readonly supplied: Pick<ChainInputs, 'funder' | 'file' | 'driverFile'>
  /** Sends the load. `onElapsed` gets the time since its start, about once a second. */
  readonly measure: (
    inputs: ChainInputs,
    onElapsed: (elapsedMs: number) => void,
  ) => Promise<LoadFigures>
  readonly phase: (text: string) => void
  readonly signal: AbortSignal
}

/**
 * Loads a program's validators, checks their recovery, and returns all that a verdict needs except
 * the faults.
 * @throws {InputError} if no first block comes, a node is no validator, or the load is impossible.
 */
export async function runProgram(
  options: ProgramRunOptions,
): Promise<{ readonly figures: LoadFigures; readonly findings: ProgramFindings }> {
  const { program, nodes, supplied } = options
  const honest = [...nodes.urls.keys()].filter((each) => !program.twins?.includes(each))
  const logs = new ProgramLogs(nodes)
  const upgrades = new Upgrades(program.upgrades ?? [], nodes)
  const stopped = new StoppedAnswers()
  let watch: ValidatorWatch | undefined
  try {
    watch = await ValidatorWatch.start({
      kind: program.chain.kind,
      driverFile: supplied.driverFile,
      endpoints: nodes.urls,
      honest,
      onHead: (validator, head, askedMs) => {
        upgrades.onHead(validator, head, askedMs)
        logs.onHead(validator, head)
        stopped.onHead(upgrades.findRun(validator), head, askedMs, Date.now())
      },
    })
    const catchUpMs = durationMs(program.catchUp ?? CATCH_UP)
    return await carryOut({ ...options, honest, catchUpMs, logs, upgrades, stopped, watch })
  } catch (error) {
    throw error instanceof ChainInputError ? toInputError(error) : error
  } finally {
    watch?.close()
    upgrades.close()
  }
}

interface Run extends ProgramRunOptions {
  /** The indexes of the validators that have no twin. They are the endpoints of the load. */
  readonly honest: readonly number[]
  readonly catchUpMs: number
  readonly logs: ProgramLogs
  readonly upgrades: Upgrades
  readonly stopped: StoppedAnswers
  readonly watch: ValidatorWatch
}

/** Whether the validators caught up after the load, and the first block at which two differ. */
interface Recovered {
  readonly recovery: Recovery
  readonly fork: string | null
}

async function carryOut(run: Run) {
  const { program, nodes, upgrades, watch, signal } = run
  await awaitFirstBlock(run)
  await refuseOutsiders(run)
  const { figures, beganMs, ended, found: recovered } = await measure(run)
  const startedAtMs = Date.parse(figures.startedAt)
  const check = await runCheck(run, recovered)
  await upgrades.finish()
  const validatorHeights = watch.heights.columns(startedAtMs)
  const found = signal.aborted ? recovered : await stopValidators(run, recovered)
  const runs = await nodes.listRuns()
  const result: ProgramResult = {
    ...(program.tolerates && { tolerates: program.tolerates }),
    ends: listProcessExits(runs, upgrades, program.twins ?? [], beganMs),
    upgrades: listUpgradedExecutables(runs),
    stops: upgrades.listStops(runs),
    votingPowers: watch.listPowers(startedAtMs),
    ...(program.check !== undefined && { check }),
  }
  const chain = must(figures.chain, 'the load was on a chain')
  const perCoreSecondUsed = ended.cores > 0 ? figures.committedPerSecond / ended.cores : null
  const whole: LoadFigures = {
    ...figures,
    // A chain's own id may be drawn anew by each setup.
    name: run.name,
    interrupted: figures.interrupted || found === null || (signal.aborted && check === null),
    validatorHeights,
    counting: { ...figures.counting, perCoreSecondUsed },
    chain: { ...chain, ...(found && noteRecovery(chain, found)), program: result },
  }
  const deviations = [...nodes.listDeviations(), ...run.stopped.listDeviations(runs)]
  const events = listProgramEvents(whole, { ended, deviations, upgrades, beganMs })
  const quotes = await run.logs.quote(runs, upgrades, found?.recovery)
  return { figures: whole, findings: { events, quotes } }
}

function formatProblem(field: string, expected: string, got: string): string {
  return `spec.${field}: ${formatExpectedGot({ expected, got })}`
}

async function awaitFirstBlock(run: Run): Promise<void> {
  const { program, nodes, signal } = run
  const untilMs = performance.now() + run.catchUpMs
  const { lacking, fork } = await run.watch.catchUp(
    () => findChainKind(program.chain.kind).readyHeight,
    () => !signal.aborted && performance.now() < untilMs && !findCrash(run),
  )
  signal.throwIfAborted()
  await refuseCrash(run)
  // A fork is the run's finding, and no fault of its input.
  if (fork !== null || lacking.length === 0) return
  const heard = await nodes.listHeard()
  const problems: string[] = []
  for (const { endpoint: validator, head } of lacking) {
    const { rpc } = computeProgramPorts(program, validator)
    const peers = heard && `; it has heard from ${heard[validator]?.join(', ') || 'no peer'}`
    const answer = typeof head === 'number' ? 'none' : `no answer at port ${rpc} (${head})`
    const { file, source = file } = await nodes.openLog(String(validator))
    const expected = `a first block at validator ${validator} within ${program.catchUp ?? CATCH_UP}`
    problems.push(formatProblem('program', expected, `${answer}${peers ?? ''}. See ${source}`))
  }
  throw new InputError(problems)
}

async function refuseOutsiders({ watch }: Run): Promise<void> {
  const expected = 'a genesis in whose validator set every node is'
  const problems = (await watch.findOutsiders()).map((index) =>
    formatProblem('program.setup', expected, `one without the key of validator ${index}`),
  )
  if (problems.length > 0) throw new InputError(problems)
}

function findCrash({ upgrades, honest }: Run): ScriptRun | undefined {
  return upgrades.listUnexpectedExits().find(({ name }) => honest.includes(Number(name)))
}

/**
 * Checks that no honest validator has exited before the load.
 * @throws {InputError} with the end of its log if one has.
 */
async function refuseCrash(run: Run): Promise<void> {
  const crash = findCrash(run)
  if (!crash?.exit) return
  const { file, source } = await run.nodes.openLog(crash.name)
  const [quote] = findFailureLogLines([{ validator: crash.name, file, from: crash.fromByte }])
  const cause = quote && `\n  The likely cause, in line ${quote.line}: ${quote.text}`
  const got = `${formatExitStatus(crash.exit.end)} from validator ${crash.name}${describeLog(file, source)}${cause ?? ''}`
  throw new InputError([
    formatProblem('program.start', 'a script that stays in the foreground', got),
  ])
}

/**
 * Runs the load, ends its faults and waits for the recovery. The returned `beganMs` is the load's
 * start, or that of a search's first trial.
 */
async function measure(run: Run) {
  const { nodes, honest, upgrades } = run
  let begun: Promise<unknown> | undefined
  let firstTrialMs: number | undefined
  const onElapsed = (elapsedMs: number): void => {
    if (begun !== undefined) return
    firstTrialMs = Date.now() - elapsedMs
    upgrades.beginLoad(firstTrialMs)
    begun = nodes.beginLoad(elapsedMs)
    begun.catch(() => undefined) // It is awaited after the load.
  }
  let ending: ReturnType<typeof endLoad> | undefined
  const afterLoad = (figures: LoadFigures, spares: Spares) =>
    (ending ??= endLoad(run, figures, spares, begun))
  const inputs = { ...run.supplied, ...describeEndpoints(nodes.urls, honest), afterLoad }
  const figures = await run.measure(inputs, onElapsed).catch(async (error: unknown) => {
    if (begun === undefined && !run.signal.aborted) await refuseCrash(run)
    throw error
  })
  const beganMs = (figures.search && firstTrialMs) ?? Date.parse(figures.startedAt)
  return { figures, beganMs, ...(await afterLoad(figures, [])) }
}

async function endLoad(
  run: Run,
  figures: LoadFigures,
  spares: Spares,
  begun: Promise<unknown> | undefined,
) {
  await begun
  const startMs = Date.parse(figures.startedAt)
  const { fromMs, toMs } = figures.window
  const ended = await run.nodes.endLoad({ fromMs: startMs + fromMs, untilMs: startMs + toMs })
  return { ended, found: figures.interrupted ? null : await recover(run, figures, spares) }
}

/** Describes the given validators as the endpoints of a load. */
export function describeEndpoints(urls: readonly string[], validators: readonly number[]) {
  return {
    endpoints: urls.filter((_, validator) => validators.includes(validator)),
    names: validators.map((validator) => `validator ${validator}`),
    isOneNetwork: true,
  }
}

/** Waits for the validators to catch up after the load; null if that is interrupted. */
async function recover(run: Run, figures: LoadFigures, spares: Spares): Promise<Recovered | null> {
  const { watch, upgrades, signal, catchUpMs: withinMs } = run
  const untilMs = performance.now() + withinMs
  const isGone = (validator: number) => upgrades.isGone(validator)
  run.phase('Waiting for the validators to recover')
  const { recovery, fork } = await watch.recover(
    {
      height: figures.shards[0]?.heightLast ?? 0,
      finalized: figures.chain?.finalized?.heightLast ?? -1,
      isIdle: figures.chain?.isIdle === true,
      spares,
    },
    (lacking) =>
      !signal.aborted &&
      performance.now() < untilMs &&
      (lacking.length === 0 || !lacking.every(isGone)),
  )
  if (signal.aborted) return null
  const lagging = recovery.lagging.filter(({ validator }) => !isGone(validator))
  return { recovery: { ...recovery, lagging, withinMs }, fork }
}

function hasRecovered({ honest }: Run, found: Recovered | null): found is Recovered {
  return found?.fork === null && found.recovery.reached === honest.length
}

/** Runs the script `check`, if there is one and all honest validators caught up without a fork. */
async function runCheck(run: Run, found: Recovered | null) {
  const { program, nodes, honest, phase, signal } = run
  if (program.check === undefined || !hasRecovered(run, found)) return null
  phase('Running the check')
  const { endpoints } = describeEndpoints(nodes.urls, honest)
  const ended = await awaitScriptExit(nodes.check(endpoints), signal)
  if (signal.aborted) return null
  if (typeof ended === 'string') return { end: ended, message: '' }
  return { end: ended.end, message: readScriptError(ended.log) }
}

/**
 * Stops the validators. Where they start again, it adds to their recovery what they have lost by
 * that, or returns null if the wait for them is interrupted.
 */
async function stopValidators(run: Run, found: Recovered | null): Promise<Recovered | null> {
  const { nodes, watch, phase, signal } = run
  if (!nodes.restarts || !hasRecovered(run, found)) {
    await shutDown(run)
    return found
  }
  const afterRestart = await watch.checkRestart(found.recovery, async () => {
    await shutDown(run)
    phase('Waiting for the validators to start again')
    const untilMs = performance.now() + run.catchUpMs
    return () => !signal.aborted && performance.now() < untilMs
  })
  return signal.aborted ? null : { ...found, recovery: { ...found.recovery, afterRestart } }
}

async function shutDown({ nodes, phase, signal }: Run): Promise<void> {
  phase('Stopping the validators')
  const interrupted = Promise.withResolvers<unknown>()
  signal.addEventListener('abort', interrupted.resolve)
  await Promise.race([nodes.shutDown(), interrupted.promise])
  signal.removeEventListener('abort', interrupted.resolve)
}

function noteRecovery({ agreement }: NonNullable<LoadFigures['chain']>, found: Recovered) {
  const { recovery, fork } = found
  return { recovery, agreement: fork === null ? agreement : { ...agreement, findings: [fork] } }
}

/** Waits for the end of a script, for a limited time. After that it returns words for the delay. */
export function awaitScriptExit<End>(ended: Promise<End>, signal: AbortSignal) {
  const late = `no end within ${formatDuration(SCRIPT_MS_MAX)}`
  return Promise.race([ended, delay(SCRIPT_MS_MAX, late, { signal, ref: false }).catch(() => late)])
}

function toInputError({ problems }: ChainInputError): InputError {
  const fields: Record<string, string> = {
    endpoints: 'program.ports.rpc',
    duration: 'arrivals',
    funder: 'program.setup ($FUNDER)',
    file: 'program.setup (signed.ndjson)',
  }
  return new InputError(
    problems.map(({ path, expected, got }) =>
      formatProblem(fields[path] ?? `program.chain.${path}`, expected, got),
    ),
  )
}

/** Continues a sentence about a script's end with the last lines of its log. */
export function describeLog(file: string, source = file): string {
  const lines = readLastLines(file, LOG_LINES)
  return lines.length === 0
    ? ', and no output'
    : [`. ${source} ends with:`, ...lines].join('\n    ')
}
