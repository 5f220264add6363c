import { advisedRunMs } from '../analysis/steady-state.ts'
import type { BlockTiming } from '../drivers/chain/network.ts'
import type { Volume } from '../drivers/evm/plan.ts'
import { findTransactionShortage } from '../drivers/shardnet/feasibility.ts'
import { formatDuration } from '../common/duration.ts'
import { formatMs } from '../result/number-text.ts'
import { asksForFigures, type Criteria } from '../analysis/criteria.ts'
import { planSearch, type SearchRequest } from '../search/search-spec.ts'
import {
  type Arrivals,
  computeArrivalCountMax,
  peakRate,
  scheduleMs,
} from '../workload/arrivals/arrivals.ts'
import { ChainInputError } from '../workload/profiles/chain-spec.ts'

const OBJECTIVE = { blocks: 5, msMin: 1_000 }
/** The highest default rate of a search; it is more than one generator can send. */
const RATE_MAX = 20_000
/**
 * The multiple of a chain's finality lag that is added to the length a run needs, so that one lag
 * fits into the warm-up.
 */
const LAGS_PER_RUN = 5
/** The fraction of the needed run length that is accepted, since block timing is inexact. */
const TIMING_TOLERANCE = 0.9

/**
 * The settings of a search on another chain, with the names of those that are defaults and may be
 * fitted to that chain.
 */
export interface ChainSearch extends SearchRequest {
  readonly defaults: readonly ('limits' | 'rateMin' | 'rateMax')[]
}

/**
 * Fits a search's default limits and rates, and its trial length, to a chain's blocks. Pure.
 * @param capacity transactions a second that full blocks hold, at least and at most.
 */
export function fitSearchToChain(
  search: ChainSearch,
  timing: BlockTiming,
  [least, most]: readonly [number, number] = [Infinity, Infinity],
): SearchRequest {
  const { defaults } = search
  const latencyMs = (OBJECTIVE.blocks + timing.lagBlocks) * timing.blockMs
  const p99MaxMs = Math.max(OBJECTIVE.msMin, 100 * Math.round(latencyMs / 100))
  // A fee market may sustain only a part of full blocks, and the first trial should be met.
  const rateMin = defaults.includes('rateMin')
    ? Math.min(search.rateMin, Math.ceil(least / 4))
    : search.rateMin
  const rateMax = Math.max(2 * rateMin, Math.min(RATE_MAX, Math.ceil(1.5 * most)))
  return {
    limits: defaults.includes('limits') ? { p50MaxMs: null, p99MaxMs } : search.limits,
    rateMin,
    rateMax: defaults.includes('rateMax') ? rateMax : search.rateMax,
    trialMs: Math.max(search.trialMs, shortestRunMs(timing)),
    hasOverload: search.hasOverload,
  }
}

export function computeLoadVolume(
  arrivals: Arrivals,
  search: SearchRequest | null,
  generators: number,
): Volume {
  const largest = search === null ? arrivals : buildTrialArrivals(search.rateMax, search)
  const runs = search === null ? 1 : planSearch(search).search.trialsMax
  return { peakRate: peakRate(largest), count: computeArrivalCountMax(largest), runs, generators }
}

export function buildTrialArrivals(rate: number, { trialMs: forMs }: SearchRequest): Arrivals {
  return { process: 'poisson', schedule: [{ rate, forMs }] }
}

/**
 * Checks that a schedule spans enough blocks for its criteria.
 * @throws {ChainInputError} when criteria ask for figures that so few blocks cannot give.
 */
export function mustSpanEnoughBlocks(
  arrivals: Arrivals,
  criteria: Criteria,
  timing: BlockTiming,
): void {
  if (!asksForFigures(criteria)) return
  const neededMs = shortestRunMs(timing)
  const runMs = scheduleMs(arrivals)
  if (runMs >= TIMING_TOLERANCE * neededMs) return
  const lag =
    timing.lagBlocks === 0
      ? ''
      : `, and five times the ${timing.lagBlocks} blocks until a block counts as committed`
  const expected = `at least ${formatDuration(neededMs)}: criteria and --slo need 20 blocks of ${formatMs(timing.blockMs)}${lag}`
  throw ChainInputError.of('duration', expected, formatDuration(runMs))
}

/**
 * Checks that a file of signed transactions is long enough for a schedule.
 * @throws {ChainInputError} when the schedule has more arrivals than the file has transactions.
 */
export function mustHaveEnoughTransactions(
  transactions: number,
  arrivals: Arrivals,
  seed: number,
): void {
  const shortage = findTransactionShortage(transactions, arrivals, seed)
  if (shortage !== null) throw ChainInputError.of('file', shortage.expected, shortage.got)
}

function shortestRunMs({ blockMs, lagBlocks, isIdle }: BlockTiming): number {
  const lagSeconds = Math.ceil((LAGS_PER_RUN * lagBlocks * blockMs) / 1_000)
  return isIdle ? 0 : advisedRunMs(blockMs) + 1_000 * lagSeconds
}
