/**
 * The steps from documents to a result, which are the same for every backend. `runOnNewTestnet`
 * creates a testnet, loads it and stops it, for `start` and for each run of a sweep.
 * `runInterruptibly` gives any work its display and its handling of Ctrl-C, and `measureAndReport`
 * presents the result for `start` and `load`: the summary, the report and the exit code.
 */

import type { LoadResult } from '@shardnet/load-generator'
import type { FaultPlan } from '@shardnet/operator/api'
import { chooseTextOutputStream, writeJson } from '../arguments/output.ts'
import { prepareRerun, type RerunSource } from '../arguments/rerun-folder.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { isInterruption, watchInterrupts } from '../process/interrupt.ts'
import {
  computeRunExitCode,
  type ReportFiles,
  createReportFolder,
  writeFaultsFile,
  writeReport,
} from '../results/results.ts'
import {
  clearReportFolder,
  readsOwnFolder,
  setOtherResultAside,
} from '../results/earlier-outputs.ts'
import { commandMasks } from '../arguments/private-texts.ts'
import { openRunView } from '../view/run-view.ts'
import { formatResultSummary } from '../view/summary.ts'
import type { Backend, Load, Run, RunContext, TestnetData } from './backend.ts'
import { saveFailureLogs } from './save-logs.ts'

/**
 * The result of a run and the files of its testnet. It has no result if Ctrl-C came before anything
 * was measured.
 */
export interface FinishedRun {
  readonly result: LoadResult | null
  readonly data: TestnetData | null
}

/**
 * Creates a testnet, runs a load on it and stops it. The testnet has stopped when this returns or
 * throws.
 */
export async function runOnNewTestnet(
  backend: Backend,
  run: Run & Required<Pick<Run, 'reportFolder'>>,
  context: RunContext,
): Promise<FinishedRun> {
  const { name } = await backend.create(run, context)
  const loadTest = { ...run.load.loadTest, spec: { ...run.load.loadTest.spec, testnet: name } }
  let result: LoadResult | null = null
  let data: TestnetData | null
  try {
    result = await runLoadWithDiagnosis(
      backend,
      { ...run.load, loadTest },
      run.reportFolder,
      context,
    )
  } catch (error) {
    if (!isInterruption(error, context.signal)) throw error
  } finally {
    data = await backend.stop(name, context)
  }
  return { result, data }
}

/**
 * Runs a load. If it fails, the validators' logs are saved in a given folder, and the verdict
 * quotes them. Neither has a private text.
 */
export async function runLoadWithDiagnosis(
  backend: Backend,
  load: Load,
  folder: string,
  context: RunContext,
): Promise<LoadResult> {
  const result = commandMasks.maskResult(await backend.load(load, context))
  return saveFailureLogs(backend, { load, folder, result }, context)
}

/** The backend and display settings of one command. */
export interface Session {
  readonly backend: Backend
  /** The user's command line, which the results of its runs record. */
  readonly command: string
  /** The value of `--json`: the file for a command's JSON output, or `-` for standard output. */
  readonly json?: string | undefined
  /**
   * Whether the progress display speaks of shards. False for loads that follow the heights of
   * Ethereum or other chains.
   */
  readonly hasShards?: boolean
  /** The end of the Ctrl-C message, which names the work that a second Ctrl-C leaves undone. */
  readonly unfinished?: string
}

/**
 * Runs `work` with a live display. The first Ctrl-C aborts its signal, and a second one kills the
 * backend's processes and exits.
 * @returns null if the work threw because of Ctrl-C.
 */
export async function runInterruptibly<T>(
  { backend, command, json, hasShards = true, unfinished = '' }: Session,
  work: (context: RunContext) => Promise<T>,
): Promise<T | null> {
  const view = await openRunView(chooseTextOutputStream(json), { hasShards })
  const interrupt = watchInterrupts(
    () => view.say(`Shutting down; press Ctrl-C again to exit at once${unfinished}.`),
    () => void Promise.resolve(backend.kill?.()).finally(() => process.exit(exitCode.interrupted)),
  )
  try {
    return await work({ command, view, steps: view, signal: interrupt.signal })
  } catch (error) {
    if (isInterruption(error, interrupt.signal)) return null
    throw error
  } finally {
    view.close()
    interrupt.release()
  }
}

/**
 * Runs a load that Ctrl-C can interrupt, prints its summary, writes its report, and returns the
 * command's exit code.
 */
export async function measureAndReport(
  session: Session & {
    readonly out?: string | undefined
    /** The documents by which the report's folder repeats the run, if it has a Testnet. */
    readonly documents?: RerunSource | undefined
    /** All faults of the run, if `--random-faults` drew any of them. */
    readonly drawn?: readonly FaultPlan[] | undefined
  },
  measure: (context: RunContext, folder: string) => Promise<LoadResult | null>,
): Promise<ExitCode> {
  const files = await createReportFolder(session.out)
  clearReportFolder(files.folder, readsOwnFolder(process.argv.slice(2), files.folder))
  const writeRerun = session.documents && prepareRerun(files.folder, session.documents)
  if (session.drawn !== undefined)
    chooseTextOutputStream(session.json).write(
      `Faults ${await writeFaultsFile(files, session.drawn)}\n`,
    )
  let isInterrupted = false
  const result = await runInterruptibly(session, (context) =>
    measure(context, files.folder).finally(() => (isInterrupted = context.signal.aborted)),
  )
  const stream = chooseTextOutputStream(session.json)
  stream.write(result === null ? 'Interrupted: the run has no result.\n' : '\n')
  if (result === null) return exitCode.interrupted
  const code = await presentResult(result, files, session.json, writeRerun)
  return isInterrupted && result.verdict.kind === 'aborted' ? exitCode.interrupted : code
}

/** Prints the summary of a result, writes its report and `--json`, and returns its exit code. */
export async function presentResult(
  result: LoadResult,
  files: ReportFiles,
  json: string | undefined,
  writeRerun?: (result: LoadResult) => void,
): Promise<ExitCode> {
  const stream = chooseTextOutputStream(json)
  const origin = result.simulated ? 'These figures are simulated, not measured:\n' : ''
  // The summary comes first, since the disk may be full.
  stream.write(`${origin}${formatResultSummary(result, stream)}\n\n`)
  setOtherResultAside(files.folder)
  writeRerun?.(result)
  await writeReport(files, result)
  stream.write(`Report ${files.reportFile}\n`)
  if (json !== undefined) writeJson(json, result)
  return computeRunExitCode(result)
}
