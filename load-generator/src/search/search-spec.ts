import { computeRelayPaceMs } from '@shardnet/protocol/crossshard'
import { z } from 'zod'
import type { Criteria } from '../analysis/criteria.ts'
import { checkedDurationMs, Duration } from '../common/duration.ts'
import { RATE_MAX } from '../workload/arrivals/arrivals.ts'
import { DEFAULT_OVERLOAD, type OverloadPlan } from './overload.ts'
import type { SearchOptions } from './search.ts'

/** The minimum length of a search trial; a shorter one is too short for the steady-state test. */
export const TRIAL_MS_MIN = 8_000
/** The p99 latency objective of a search that names none. */
const P99_MAX = '2s'
/**
 * The minimum default p99 limit with emulated regions, in multiples of their longest round trip. A
 * transfer across shards takes about 6 at light load, and 12 once batches replace the direct path.
 */
const P99_ROUND_TRIPS = 20
const TRIALS_MAX = 24
const PRECISION = 0.05
const COMMITTED_SHARE_MIN = 0.98

/** Schema of `spec.search` of a `LoadTest`: a search for the highest rate. */
export const SearchSpec = z.strictObject({
  rateMin: z.int().min(1).max(RATE_MAX).default(100).describe('Rate of the first trial.'),
  rateMax: z.int().min(1).max(RATE_MAX).default(1_000_000).describe('Highest rate of a trial.'),
  trial: Duration.default('15s').describe(
    'How long full trials last; 8s at least. With slow blocks each has twenty block intervals.',
  ),
  p50Max: Duration.optional().describe(
    'Maximum median latency of each kind of transaction in a trial.',
  ),
  p99Max: Duration.optional().describe(
    'Maximum 99th percentile of each kind of transaction in a trial. If neither limit is ' +
      'given it is 2s, above 8 shards plus 100ms for each, or 20 times the longest round trip ' +
      'of emulated regions if that is more.',
  ),
  overload: z
    .boolean()
    .default(true)
    .describe('Whether the search ends with an overload of ten times the rate that it found.'),
})
export type SearchSpec = z.infer<typeof SearchSpec>

/**
 * The settings of a search for the highest rate, with rates per second and times in
 * milliseconds.
 */
export interface SearchRequest {
  readonly limits: { readonly p50MaxMs: number | null; readonly p99MaxMs: number | null }
  /** Set if a search's latency limits are the defaults, which `fitSearchToTestnet` may raise. */
  readonly hasDefaultLimits?: true
  readonly rateMin: number
  readonly rateMax: number
  readonly trialMs: number
  readonly hasOverload: boolean
}

/**
 * Converts a validated `spec.search` to the settings of a search. Without a latency objective,
 * `P99_MAX` applies.
 */
export function resolveSearchRequest(spec: SearchSpec): SearchRequest {
  const { rateMin, rateMax, trial, p50Max, overload } = spec
  const p99Max = spec.p99Max ?? (p50Max === undefined ? P99_MAX : undefined)
  const parseLimit = (text: string | undefined): number | null =>
    text === undefined ? null : checkedDurationMs(text)
  return {
    limits: { p50MaxMs: parseLimit(p50Max), p99MaxMs: parseLimit(p99Max) },
    ...((spec.p99Max ?? p50Max) === undefined && { hasDefaultLimits: true }),
    rateMin,
    rateMax,
    trialMs: checkedDurationMs(trial),
    hasOverload: overload,
  }
}

/**
 * Raises a search's default p99 limit by the latency that a testnet has at any load: the pace of
 * its relays, and the longest round trip between its regions. With a placement the limit is twice
 * as long, since a transfer may wait for a move, and all placements are to have the same one.
 */
export function fitSearchToTestnet(
  search: SearchRequest,
  { shards, isPlaced }: { readonly shards: number; readonly isPlaced: boolean },
  regions?: { readonly roundTripsMs: readonly (readonly number[])[] },
): SearchRequest {
  if (search.hasDefaultLimits !== true) return search
  const roundTripMs = Math.max(0, ...(regions?.roundTripsMs.flat() ?? []))
  const neededMs = 100 * Math.ceil((P99_ROUND_TRIPS * roundTripMs) / 100)
  const p99MaxMs = Math.max(checkedDurationMs(P99_MAX) + 2 * computeRelayPaceMs(shards), neededMs)
  return { ...search, limits: { p50MaxMs: null, p99MaxMs: isPlaced ? 2 * p99MaxMs : p99MaxMs } }
}

/**
 * The criteria for the result of a search: its p99 objective, if any, replaces that of `criteria`.
 */
export function applySearchObjective(criteria: Criteria, { limits }: SearchRequest): Criteria {
  return { ...criteria, p99MaxMs: limits.p99MaxMs ?? criteria.p99MaxMs }
}

/**
 * Builds the `search` and `overload` options of `runSearch`, with the default precision and
 * overload.
 */
export function planSearch({ limits, rateMin, rateMax, trialMs, hasOverload }: SearchRequest): {
  readonly search: SearchOptions
  readonly overload: OverloadPlan | null
} {
  return {
    search: {
      objective: { ...limits, committedShareMin: COMMITTED_SHARE_MIN },
      rateMin,
      rateMax,
      trialMs,
      trialsMax: TRIALS_MAX,
      precision: PRECISION,
    },
    overload: hasOverload ? DEFAULT_OVERLOAD : null,
  }
}

/** The names of the search settings that `spec.search` leaves at their defaults. */
export function listSearchDefaults(
  spec: SearchSpec,
): readonly ('limits' | 'rateMin' | 'rateMax')[] {
  const defaults = SearchSpec.parse({})
  const rates = (['rateMin', 'rateMax'] as const).filter((name) => spec[name] === defaults[name])
  return (spec.p50Max ?? spec.p99Max) === undefined ? ['limits', ...rates] : rates
}
