import type { Job } from './job.ts'
import { faultsText, peaksText, totalsText } from './report.ts'
import { describeFailure, failureText } from './run-one.ts'
import { runRange, type RangeRun } from './run-range.ts'
import { RESHARD_JOBS, SEED_JOBS, type Failure, type SeedJobResult } from './seed-job.ts'
import { emptyTotals, mergeTotals, type Totals } from './totals.ts'

const SEEDS = {
  name: 'seeds',
  flag: '--seeds',
  jobs: SEED_JOBS,
  emptyTotals,
  mergeTotals,
  totalsText: (totals: Totals, seconds: number) =>
    `${totalsText(totals, seconds)}\n${faultsText(totals)}\n${peaksText(totals)}`,
} as const
const RESHARD_SEEDS = { ...SEEDS, flag: '--reshard --seeds', jobs: RESHARD_JOBS }

/** The result of `--seeds`, as `--json` writes it. */
export interface ManyResult extends RangeRun<Totals, Failure> {
  readonly format: 'shardnet-simulator-result/2'
  /** With `--reshard`, counted among the seeds that reshard. */
  readonly firstSeed: number
}

/** Runs seeds on all cores, and prints their totals and the first failure. */
export async function runMany(
  range: Job & { readonly isReshardOnly?: true },
  log: (line: string) => void,
): Promise<ManyResult> {
  const run = await runRange<Totals, SeedJobResult>(
    range,
    range.isReshardOnly ? RESHARD_SEEDS : SEEDS,
    log,
  )
  if (run.failure !== null) {
    log(failureText(run.failure))
    await describeFailure(run.failure, [], log)
  }
  return { format: 'shardnet-simulator-result/2', firstSeed: range.first, ...run }
}
