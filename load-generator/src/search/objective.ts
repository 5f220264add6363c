import type { LatencySummary } from '../counting/latency-histogram.ts'
import { findHighestPercentile, type KindPercentiles } from '../result/latency-shape.ts'
import { formatPercent, formatRate } from '../result/number-text.ts'

/**
 * The latency and commit share that a trial must meet for its rate to count as sustained. A limit
 * on latency holds for each kind of transaction.
 */
export interface Objective {
  readonly p50MaxMs: number | null
  readonly p99MaxMs: number | null
  /** The least share of the offered transactions that must commit while they are offered. */
  readonly committedShareMin: number
}

/** A shard that fell behind, and the share of its payers' transactions that it kept up with. */
export interface ShardShortfall {
  readonly shard: number
  readonly share: number
}

/** The measurements of one trial: a period of load at one rate. */
export interface TrialFigures {
  readonly offeredPerSecond: number
  readonly committedPerSecond: number
  readonly latencyByKind: readonly KindPercentiles[]
  /** The latency of all kinds together; null if nothing committed. */
  readonly latency: Pick<LatencySummary, 'p50Ms' | 'p99Ms' | 'maxMs'> | null
  /** Growth of the backlog in transactions per second; 0 unless the lag kept growing. */
  readonly backlogPerSecond: number
  /** The share of the offered transactions that commit, if some were overdue or far behind. */
  readonly committedShare?: number
  /** The shard that fell behind fastest; absent if all kept up. */
  readonly slowestShard?: ShardShortfall | undefined
  /** Mean time between blocks; absent if none was seen. */
  readonly blockIntervalMs?: number | null
  readonly generatorReasons: readonly string[]
  readonly lost: number
  /** The number of transfers that failed at a full outbox; set only in a simulation. */
  readonly overflowed?: number
  /** A description of the rise of a chain's base fee; absent if it did not rise. */
  readonly feeRise?: string
}

/** The verdict on a trial, with its reason. */
export interface TrialOutcome {
  readonly outcome: 'met' | 'missed' | 'generatorLimited' | 'unclear'
  readonly reason: string
  /** Set if a trial's rate was sustained, and it missed only the limit on latency. */
  readonly isOnlySlow?: true
}

/** Checks a trial against the objective. One in which the generator fell behind is no evidence. */
export function checkTrial(objective: Objective, figures: TrialFigures): TrialOutcome {
  if (figures.generatorReasons.length > 0)
    return { outcome: 'generatorLimited', reason: figures.generatorReasons.join('; ') }
  if (figures.offeredPerSecond <= 0) return { outcome: 'unclear', reason: 'nothing was offered' }
  const overload = describeOverload(objective, figures)
  if (overload !== null) return { outcome: 'missed', reason: overload }
  const slowness =
    describeSlowness('p99', objective.p99MaxMs, figures) ??
    describeSlowness('p50', objective.p50MaxMs, figures)
  if (slowness !== null) return { outcome: 'missed', reason: slowness, isOnlySlow: true }
  return { outcome: 'met', reason: 'carried' }
}

/** The reason why a trial's load was not carried; null if it was. */
function describeOverload(objective: Objective, figures: TrialFigures): string | null {
  const {
    backlogPerSecond,
    committedShare = 1,
    slowestShard: slowest,
    lost,
    overflowed = 0,
  } = figures
  if (backlogPerSecond > 0) return `the backlog grows by ${formatRate(backlogPerSecond)}/s`
  if (overflowed > 0) return 'an outbox was full'
  if (committedShare < objective.committedShareMin)
    return `${(100 * committedShare).toFixed(1)} % of the offered transactions commit`
  if (slowest !== undefined)
    return `shard ${slowest.shard} keeps up with only ${formatPercent(slowest.share)} of its load`
  if (lost > 0) return `${lost} transactions got no outcome in time`
  return figures.feeRise ?? null
}

/** Describes how a trial missed a limit on latency; null if it met the limit. */
function describeSlowness(
  name: 'p50' | 'p99',
  maxMs: number | null,
  { latencyByKind, latency }: TrialFigures,
): string | null {
  if (maxMs === null) return null
  if (latency === null) return 'nothing committed'
  const slowest = findHighestPercentile(latencyByKind, latency, `${name}Ms`)
  // A trial with too few transactions for the percentile has to keep all of them within the limit.
  if (slowest === null)
    return latency.maxMs > maxMs ? `longest latency ${Math.round(latency.maxMs)} ms` : null
  return slowest.ms > maxMs ? `${name} ${Math.round(slowest.ms)} ms${slowest.kindWords}` : null
}
