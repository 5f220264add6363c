/**
 * A sweep runs a new testnet for each combination of the values of one or two parameters.
 * `../commands/sweep.ts` has `plan.ts` turn its arguments into runs and check them all, so that a
 * mistake in the last point does not show after hours. This file then makes the runs one after
 * another, on any backend.
 *
 * A sweep has to survive an interruption, and keeps no list of its progress for that. The name of
 * each run's folder has a hash of the run's inputs: its specs, the content of the workload's local
 * files, the place where it runs and the version of shardnet. A run whose folder has a valid result
 * of this build (`build-hash.ts`) is not made again, unless `--retry` is given and its figures are
 * doubtful, as after a failure or on a full processor. So a sweep resumes from the results in its
 * folder, and moves the others aside. Nothing tells that a `spec.program` was built anew, so its
 * runs are always made again. In a comparison with a baseline, a round is kept only as a whole,
 * since its runs have to follow each other. A lock keeps a second sweep out of the folder. A run
 * that the backend fails to make becomes a row with its error.
 *
 * After each run the CSV, the plots and the page are written anew from the runs so far, which
 * `sweep.ts` describes. `points.ts` groups them into points, takes the means, and decides which
 * runs are doubtful. `render.ts` makes the files from `csv.ts`, `page.ts` and `plots.ts`. The last
 * has a Vega-Lite specification for each plot, with the shared style and captions in `figure.ts`
 * and the scale in `x-axis.ts`. `labels.ts` has their plain names. `comparisons.ts` compares
 * the points with a baseline, and `ratios.ts` plots that. `text.ts` is the table for the terminal.
 * The list of metrics is the load generator's `RUN_METRICS`.
 */

import { resolveArrivals, scheduleMs } from '@shardnet/load-generator/schema'
import { lockTestnetFolder, releaseFolderLock } from '@shardnet/operator/claim'
import { buildSuggestedCommands, removeShardnetFiles } from '@shardnet/operator/local'
import { existsSync, readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { withholdQuotes } from '../arguments/private-texts.ts'
import type { Backend, RunContext } from '../backends/backend.ts'
import { chooseBackend } from '../backends/program.ts'
import { type FinishedRun, runInterruptibly, runOnNewTestnet } from '../backends/run.ts'
import { describeError } from '../process/error-report.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { formatFlagProblem, InputError, throwIfProblems } from '../process/input-error.ts'
import { clearReportFolder } from '../results/earlier-outputs.ts'
import { checkOverwritesUserFiles, replaceFile } from '../results/report-files.ts'
import {
  computeRunExitCode,
  createReportFolder,
  resolveReportFiles,
  writeFaultsFile,
  writeReport,
} from '../results/results.ts'
import { isReportFolder, readStoredResult } from '../results/stored-reports.ts'
import { isWritableFolder } from '../arguments/typed-file.ts'
import { formatClockTime } from '../view/format.ts'
import { formatComparisons, judgeSweep } from './comparisons.ts'
import type { PlannedRun } from './plan.ts'
import { isDoubtfulRun, isValidResult } from './points.ts'
import { isSweepOutputFile, renderSweep, SWEEP_FILES } from './render.ts'
import type { RunOutcome, Sweep, SweepRun } from './sweep.ts'
import { formatRunSummary, formatSweepTable } from './text.ts'

/** The sweep's page, as seen from a run's folder in `runs/`. */
const SWEEP_PAGE = '../../sweep.html'

/** A planned sweep with its output folder and the backend that makes its runs. */
export interface SweepJob {
  readonly sweep: Omit<Sweep, 'runs'>
  readonly planned: readonly PlannedRun[]
  /** The absolute path of the sweep's output folder. */
  readonly folder: string
  readonly backend: Backend
  /** The hash of shardnet's code. A sweep reuses only the runs that the same build made. */
  readonly build: string
  /** Whether a sweep repeats the runs whose results are in doubt, as `--retry` asks. */
  readonly retries: boolean
}

/** The wall time that one run of a sweep took. */
interface Timing {
  readonly label: string
  readonly tookMs: number
}

/**
 * Makes the runs that have no valid result yet, and writes CSV, plots and page after each.
 * @returns 130 after Ctrl-C, else the code of the comparisons with a baseline, else 1 if a run
 * failed, else the code of the first that did not pass.
 * @throws {InputError} when the folder has a user's files of the same names, or is in use.
 */
export async function runSweep(job: SweepJob): Promise<ExitCode> {
  const { planned, folder, backend } = job
  const stream = process.stdout
  refuseForeignFiles(folder)
  // The lock gets a folder of its own, since claiming a folder could replace a user's file in it.
  const lock = join(folder, 'runs', '.lock')
  if (!isWritableFolder(lock))
    throwIfProblems([formatFlagProblem('--out', 'a folder in which runs/ can be written', folder)])
  for (const run of planned) resolveReportFiles(join(folder, run.folder))
  const holder = lockTestnetFolder(lock)
  if (holder !== null)
    throw new InputError([
      formatFlagProblem(
        '--out',
        'a folder that no sweep is using',
        `${folder} (process ${holder.pid})`,
      ),
    ])
  // A load on chains follows the heights of chains, whose count is not that of the shards.
  const hasChains = planned.some(({ testnet: { spec } }) => spec.genesis.evm ?? spec.program)
  const outcomes = new Map<PlannedRun, RunOutcome>()
  try {
    for (const run of planned.filter(({ testnet }) => testnet.spec.program === undefined)) {
      const { result } = await readStoredResult(join(folder, run.folder))
      if (result?.build !== job.build || !isValidResult(result)) continue
      if (job.retries && isDoubtfulRun(buildSweepRun(run, { result }), backend.kind)) continue
      outcomes.set(run, { result })
      const files = resolveReportFiles(join(folder, run.folder))
      if (!existsSync(files.reportFile)) await writeReport(files, result, SWEEP_PAGE)
    }
    dropBrokenRounds(job, outcomes)
    for (const run of planned) if (!outcomes.has(run)) clearReportFolder(join(folder, run.folder))
    stream.write(`${formatSweepHeader(job, outcomes.size)}\n`)
    const others = countOtherRuns(job)
    if (others > 0)
      stream.write(
        `Runs in its folder that this command does not ask for, and leaves out: ${others}.\n`,
      )
    const session = { backend, command: job.sweep.command, hasShards: !hasChains }
    await runInterruptibly(session, (context) => runMissing(job, outcomes, context))
  } finally {
    releaseFolderLock(lock)
    removeShardnetFiles(lock, {})
  }
  const sweep = buildCurrentSweep(job, outcomes)
  const isEnded = outcomes.size === planned.length
  const compared = isEnded && sweep.baseline !== undefined ? formatComparisons(sweep) : ''
  if (outcomes.size > 0) stream.write(`\n${compared || formatSweepTable(sweep)}\n`)
  stream.write(`\nPlots  ${join(folder, 'sweep.html')}\nData   ${join(folder, 'sweep.csv')}\n`)
  if (compared !== '') stream.write(`Table  ${join(folder, 'sweep.md')}\n`)
  if (isEnded) {
    const { length } = sweep.runs.filter((run) => isDoubtfulRun(run, sweep.mode))
    if (sweep.baseline !== undefined) return judgeSweep(sweep)
    if (length > 0 && sweep.mode !== 'simulated')
      stream.write(`Runs in doubt: ${length}. To make only these again, add --retry.\n`)
    return computeSweepExitCode(sweep)
  }
  stream.write(
    `Interrupted after ${outcomes.size} of ${planned.length} runs. To go on: ${sweep.command}\n`,
  )
  return exitCode.interrupted
}

/**
 * Discards a resumed sweep's stored results for each round whose runs were not all made in one
 * invocation. It applies only to measured sweeps with a baseline.
 */
function dropBrokenRounds(
  { sweep, planned }: SweepJob,
  outcomes: Map<PlannedRun, RunOutcome>,
): void {
  if (sweep.baseline === undefined || sweep.mode === 'simulated') return
  for (const runs of Map.groupBy(planned, ({ repeat }) => repeat).values()) {
    const rounds = runs.map((run) => {
      const outcome = outcomes.get(run)
      return outcome && 'result' in outcome ? outcome.result.round : undefined
    })
    if (new Set(rounds).size === 1 && rounds[0] !== undefined) continue
    for (const run of runs) outcomes.delete(run)
  }
}

function refuseForeignFiles(folder: string): void {
  throwIfProblems(
    checkOverwritesUserFiles(
      SWEEP_FILES.map((name) => join(folder, name)),
      isSweepOutputFile,
    ),
  )
}

function formatSweepHeader({ sweep, planned, backend }: SweepJob, done: number): string {
  const { length } = planned
  const [one, many] = sweep.isSearch ? ['search', 'searches'] : ['run', 'runs']
  const place = backend.place([...new Set(planned.map(({ mode }) => mode))])
  const count = `Sweep of ${length} ${length === 1 ? one : many} ${place}.`
  const hasProgram =
    !backend.hasPods && planned.some(({ testnet }) => testnet.spec.program !== undefined)
  const head = hasProgram ? `${count} It runs the scripts of spec.program as your user.` : count
  if (done === 0) return head
  return `${head}\nResults of ${done} are in its folder already. To measure them again, choose another --out.`
}

function countOtherRuns({ folder, planned }: SweepJob): number {
  const own = new Set(planned.map((run) => basename(run.folder)))
  const names = readdirSync(join(folder, 'runs')).filter((name) => !own.has(name))
  return names.filter((name) => isReportFolder(join(folder, 'runs', name))).length
}

async function runMissing(
  job: SweepJob,
  outcomes: Map<PlannedRun, RunOutcome>,
  context: RunContext,
) {
  const { planned, sweep } = job
  const { view, signal } = context
  const missing = () => planned.filter((each) => !outcomes.has(each))
  const timings: Timing[] = []
  const startedAt = new Date().toISOString()
  await writeSweep(job, outcomes)
  for (const run of missing()) {
    if (signal.aborted) return
    const leftMs = estimateRemainingSweepMs(missing(), timings, sweep)
    const repeat = sweep.repeats === 1 ? '' : `, round ${run.repeat}`
    const left = leftMs === null ? '' : ` (about ${formatClockTime(leftMs)} left)`
    view.say(`\n${outcomes.size + 1} of ${planned.length}: ${run.label}${repeat}${left}`)
    const startMs = performance.now()
    const outcome = await executeRun(
      job,
      run,
      `${run.repeat} of the sweep at ${startedAt}`,
      context,
    )
    if (outcome === null) return
    timings.push({ label: run.label, tookMs: performance.now() - startMs })
    outcomes.set(run, outcome)
    view.say(formatRunSummary(buildSweepRun(run, outcome), sweep.isSearch))
    await writeSweep(job, outcomes)
  }
}

/**
 * Executes one run of a sweep and writes its report. Returns null, and keeps no result, after
 * Ctrl-C.
 */
async function executeRun(
  { backend, folder, build }: SweepJob,
  run: PlannedRun,
  round: string,
  context: RunContext,
): Promise<RunOutcome | null> {
  const { view, signal } = context
  const command = `${context.command}   # ${run.label}, round ${run.repeat}`
  const steps = { say: () => undefined, phase: view.flash }
  const files = await createReportFolder(join(folder, run.folder))
  let finished: FinishedRun
  try {
    // The data of a failed safety check may still have the name of this run's testnet.
    const own = { ...run, mayRename: true, reportFolder: files.folder }
    finished = await runOnNewTestnet(chooseBackend(backend, run), own, {
      ...context,
      command,
      steps,
    })
  } catch (error) {
    return signal.aborted ? null : { error: withholdQuotes(describeError(error).text) }
  }
  const { data } = finished
  const result = finished.result && { ...finished.result, round, build }
  const isEvidence = result?.safety.kind === 'failed' || result?.safety.reason !== undefined
  if (
    run.testnet.spec.program &&
    data !== null &&
    ['failed', 'invalid', 'undecided'].includes(result?.verdict.kind ?? '')
  )
    view.say(`The program's data stays in ${data?.folder}.`)
  else if (!isEvidence) await data?.remove()
  else if (data !== null) {
    const { removeData } = buildSuggestedCommands(data.name)
    view.say(`The testnet's data stays. To remove it: ${removeData}`)
  }
  if (result === null || (result.interrupted && signal.aborted)) return null
  if (run.hasDrawnFaults) await writeFaultsFile(files, run.load.loadTest.spec.faults)
  await writeReport(files, result, SWEEP_PAGE)
  return { result }
}

/**
 * Estimates the wall time of the remaining runs in milliseconds: each takes as long as its point
 * took before, or else as the latest run did. Before any run has ended, it uses the schedules, and
 * returns null for searches and simulations.
 */
export function estimateRemainingSweepMs(
  left: readonly PlannedRun[],
  timings: readonly Timing[],
  { mode, isSearch }: Pick<Sweep, 'mode' | 'isSearch'>,
): number | null {
  if (timings.length === 0 && (isSearch || mode === 'simulated')) return null
  const estimateMs = ({ label, load }: PlannedRun): number =>
    (timings.findLast((each) => each.label === label) ?? timings.at(-1))?.tookMs ??
    scheduleMs(resolveArrivals(load.loadTest.spec.arrivals))
  return left.reduce((sum, run) => sum + estimateMs(run), 0)
}

function buildSweepRun(
  { values, repeat, load, folder }: PlannedRun,
  outcome: RunOutcome,
): SweepRun {
  return { values, repeat, seed: load.loadTest.spec.workload.seed, folder, outcome }
}

function buildCurrentSweep(
  { sweep, planned }: SweepJob,
  outcomes: Map<PlannedRun, RunOutcome>,
): Sweep {
  const runs = planned.flatMap((run) => {
    const outcome = outcomes.get(run)
    return outcome === undefined ? [] : buildSweepRun(run, outcome)
  })
  return { ...sweep, runs }
}

async function writeSweep(job: SweepJob, outcomes: Map<PlannedRun, RunOutcome>): Promise<void> {
  const files = await renderSweep(buildCurrentSweep(job, outcomes))
  refuseForeignFiles(job.folder)
  for (const { name, content } of files) replaceFile(join(job.folder, name), content)
  // An earlier sweep in this folder may have left a plot for which this one has no data.
  const stale = new Set(SWEEP_FILES).difference(new Set(files.map(({ name }) => name)))
  removeShardnetFiles(job.folder, { files: /./, isOwn: (path) => stale.has(basename(path)) })
}

async function computeSweepExitCode({ runs }: Sweep): Promise<ExitCode> {
  const codes = await Promise.all(
    runs.map(async ({ outcome }) =>
      'result' in outcome ? computeRunExitCode(outcome.result) : exitCode.platformFailed,
    ),
  )
  if (codes.includes(exitCode.failed)) return exitCode.failed
  return codes.find((code) => code !== exitCode.passed) ?? exitCode.passed
}
