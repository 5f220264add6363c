import { z } from 'zod'
import { checkedDurationMs, Duration } from '../common/duration.ts'
import { Percent, shareOf } from '../workload/api/fields.ts'

/**
 * Schema of `spec.criteria` of a `LoadTest`: what a run must show to pass. Safety and progress are
 * required of every run, and have no field.
 */
export const CriteriaSpec = z.strictObject({
  committedPerSecondMin: z
    .int()
    .min(1)
    .optional()
    .describe('Minimum committed transactions per second in the measured window.'),
  p99Max: Duration.optional().describe(
    'Maximum 99th percentile of the latency, for each kind of transaction.',
  ),
  lostMax: z
    .int()
    .min(0)
    .default(0)
    .describe('Maximum number of transactions that get no outcome before their timeout.'),
  failedMax: Percent.optional().describe(
    'Maximum share of transactions that fail, are refused or expire although neither the workload nor a fault plans it; 0% if left out.',
  ),
  steady: z
    .boolean()
    .optional()
    .describe(
      'Whether the run must be steady, and the generator fast enough; true when a rate or a latency is asked for.',
    ),
})
export type CriteriaSpec = z.infer<typeof CriteriaSpec>

/** What a run must show to pass. Null means that a figure is not asked for. */
export interface Criteria {
  readonly committedPerSecondMin: number | null
  readonly p99MaxMs: number | null
  readonly lostMax: number
  /** The largest fraction of sent transactions that may fail, from 0 to 1. */
  readonly failedShareMax: number
  readonly steady: boolean
}

/** Converts validated `spec.criteria`. Asking for a rate or a latency implies `steady`. */
export function criteriaOf(spec: CriteriaSpec): Criteria {
  const asksForFigures = spec.committedPerSecondMin !== undefined || spec.p99Max !== undefined
  return {
    committedPerSecondMin: spec.committedPerSecondMin ?? null,
    p99MaxMs: spec.p99Max === undefined ? null : checkedDurationMs(spec.p99Max),
    lostMax: spec.lostMax,
    failedShareMax: shareOf(spec.failedMax ?? '0%'),
    steady: spec.steady ?? asksForFigures,
  }
}
