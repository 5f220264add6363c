import { emptyTwinsTotals, mergeTwinsTotals, type TwinsTotals } from '../twins/twins-totals.ts'
import type { Job } from './job.ts'
import { twinsText } from './report.ts'
import { runRange, type RangeRun } from './run-range.ts'
import { describeTwinsFailure, twinsFailureText } from './run-twin.ts'
import { TWINS_JOBS, type TwinsFailure, type TwinsJobResult } from './twins-job.ts'

const SCENARIOS = {
  name: 'Twins scenarios',
  flag: '--twins',
  jobs: TWINS_JOBS,
  emptyTotals: emptyTwinsTotals,
  mergeTotals: mergeTwinsTotals,
  totalsText: twinsText,
} as const

/** The result of `--twins`, as `--json` writes it. */
export interface ManyTwinsResult extends RangeRun<TwinsTotals, TwinsFailure> {
  readonly format: 'shardnet-simulator-twins/2'
  readonly firstScenario: number
}

/** Runs scenarios on all cores, and prints their totals and the first failure. */
export async function runManyTwins(
  range: Job,
  log: (line: string) => void,
): Promise<ManyTwinsResult> {
  const run = await runRange<TwinsTotals, TwinsJobResult>(range, SCENARIOS, log)
  if (run.failure !== null) {
    log(twinsFailureText(run.failure))
    await describeTwinsFailure(run.failure, [], log)
  }
  return { format: 'shardnet-simulator-twins/2', firstScenario: range.first, ...run }
}
