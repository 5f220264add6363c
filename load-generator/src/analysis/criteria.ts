import { z } from 'zod'
import { checkedDurationMs, Duration } from '../common/duration.ts'
import { Percent, percentToShare } from '../workload/api/fields.ts'

/**
 * Schema of `spec.criteria` of a `LoadTest`: the pass criteria of a run. Safety, no crash and a
 * carried load are required of every run, and have no field.
 */
export const CriteriaSpec = z.strictObject({
  committedPerSecondMin: z
    .int()
    .min(1)
    .optional()
    .describe('Minimum committed transactions per second in the measured window.'),
  p99Max: Duration.optional().describe(
    'Maximum 99th percentile of the latency, for each kind of transaction. It needs 299 of them in the measured window.',
  ),
  blockGapMax: Duration.optional().describe(
    'Maximum time without a block in a shard while transactions wait; by default 30s or ten usual block intervals, whichever is more.',
  ),
  lostMax: z
    .int()
    .min(0)
    .default(0)
    .describe('Maximum number of transactions that get no outcome before their timeout.'),
  failedMax: Percent.optional().describe(
    'Maximum share of transactions that fail, are refused or expire although neither the workload nor a fault beyond a shard’s tolerance explains it; 0% if left out.',
  ),
  steady: z
    .boolean()
    .optional()
    .describe(
      'Whether any drift of rate, backlog or latency keeps the run from passing; false if left out.',
    ),
})
export type CriteriaSpec = z.infer<typeof CriteriaSpec>

/**
 * The pass criteria of a run. A null limit is not checked, unless its field has a default. A field
 * of `CriteriaSpec` that is not converted here stays as it is.
 */
export type Criteria = Omit<
  CriteriaSpec,
  keyof Converted | 'p99Max' | 'blockGapMax' | 'failedMax'
> &
  Converted

type Converted = {
  readonly committedPerSecondMin: number | null
  readonly p99MaxMs: number | null
  /** The longest allowed gap; null for the default, which depends on the block interval. */
  readonly blockGapMaxMs: number | null
  /** The largest fraction of sent transactions that may fail, from 0 to 1. */
  readonly failedShareMax: number
  readonly steady: boolean
}

/** Converts validated `spec.criteria` to {@link Criteria}, in milliseconds and with defaults. */
export function resolveCriteria({
  p99Max,
  blockGapMax,
  failedMax,
  ...spec
}: CriteriaSpec): Criteria {
  return {
    ...spec,
    committedPerSecondMin: spec.committedPerSecondMin ?? null,
    p99MaxMs: p99Max === undefined ? null : checkedDurationMs(p99Max),
    blockGapMaxMs: blockGapMax === undefined ? null : checkedDurationMs(blockGapMax),
    failedShareMax: percentToShare(failedMax ?? '0%'),
    steady: spec.steady ?? false,
  }
}

/** Whether criteria ask for rate, latency or steadiness, as all do but the three named here. */
export function asksForFigures(criteria: Criteria): boolean {
  const { lostMax: _, failedShareMax: __, blockGapMaxMs: ___, ...limits } = criteria
  return Object.values(limits).some(Boolean)
}
