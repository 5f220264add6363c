import { type KindPercentiles, slowestOf } from '../result/latency-shape.ts'

/**
 * The latency and commit share that a trial must meet for its rate to count as sustained. A limit
 * on latency holds for each kind of transaction.
 */
export interface Objective {
  readonly p50MaxMs: number | null
  readonly p99MaxMs: number | null
  /** Least part of what is offered that commits while it is offered. */
  readonly committedShareMin: number
}

/** What one stretch of load at one rate measured. */
export interface TrialFigures {
  readonly offeredPerSecond: number
  readonly committedPerSecond: number
  readonly latencyByKind: readonly KindPercentiles[]
  /** Growth of the backlog after the warm-up, in transactions per second. */
  readonly backlogPerSecond: number
  /** Mean time between blocks; absent if none was seen. */
  readonly blockIntervalMs?: number | null
  readonly generatorReasons: readonly string[]
  readonly lost: number
  /**
   * The number of transfers that failed at a full outbox; set only in a simulation. It is judged
   * instead of the committed share, which varies too much by chance at the window's two ends.
   */
  readonly overflowed?: number
  /** Part of what was sent that could not commit at any rate, such as the losers of races. */
  readonly futileShare?: number
  /** Part of what was offered by which random arrivals alone may have raised the backlog. */
  readonly chanceShare?: number
  /** Of a chain with a base fee: whether it rose, and the share of the blocks that raised it. */
  readonly fee?: { readonly rises: boolean; readonly raisingShare: number; readonly text: string }
}

/** The answer of a trial, and how likely it would come out the same again. */
export interface TrialOutcome {
  readonly outcome: 'met' | 'missed' | 'generatorLimited' | 'unclear'
  readonly reason: string
  readonly trust: number
}

/** The probability that a trial's outcome is right: at the objective's limit, and far from it. */
const TRUST_MIN = 0.65
const TRUST_MAX = 0.97
/** Distance from an edge, relative to it, at which nearly full trust is reached. */
const MARGIN_FULL = 0.25
/** Growth of the backlog that counts, as a part of what is offered. */
const BACKLOG_SHARE_MAX = 0.02

interface Margin {
  /** The relative distance from the limit; positive if the objective was met. */
  readonly margin: number
  readonly missed: string
}

/**
 * Checks a trial against the objective. Its trust follows the narrowest margin: under an objective
 * of 2 s, a p99 of 1.9 s is weak evidence and one of 0.3 s strong. A trial in which the generator
 * fell behind is no evidence.
 */
export function checkTrial(objective: Objective, figures: TrialFigures): TrialOutcome {
  if (figures.generatorReasons.length > 0)
    return { outcome: 'generatorLimited', reason: figures.generatorReasons.join('; '), trust: 0.5 }
  if (figures.offeredPerSecond <= 0)
    return { outcome: 'unclear', reason: 'nothing was offered', trust: 0.5 }
  const margins = marginsOf(objective, figures)
  const narrowest = margins.reduce((least, each) => (each.margin < least.margin ? each : least))
  const trust = trustOf(narrowest.margin)
  if (narrowest.margin < 0) return { outcome: 'missed', reason: narrowest.missed, trust }
  return { outcome: 'met', reason: 'carried', trust }
}

function marginsOf(objective: Objective, figures: TrialFigures): readonly [Margin, ...Margin[]] {
  const { offeredPerSecond, committedPerSecond, backlogPerSecond, lost, overflowed } = figures
  const share = committedPerSecond / offeredPerSecond + (figures.futileShare ?? 0)
  const growth = backlogPerSecond / offeredPerSecond
  const { chanceShare = 0 } = figures
  const growthMax = Math.max(BACKLOG_SHARE_MAX, chanceShare)
  const shareMin = Math.min(objective.committedShareMin, 1 - chanceShare)
  const rate = `${backlogPerSecond.toLocaleString('en-US', { maximumFractionDigits: backlogPerSecond < 10 ? 1 : 0 })}/s`
  const margins: [Margin, ...Margin[]] = [
    {
      margin: MARGIN_FULL * clamp((growthMax - growth) / growthMax),
      missed: `the backlog grows by ${rate}`,
    },
    overflowed === undefined
      ? {
          margin: MARGIN_FULL * clamp((share - shareMin) / (1 - shareMin)),
          missed: `${(100 * share).toFixed(1)} % of the offered transactions commit`,
        }
      : { margin: overflowed > 0 ? -MARGIN_FULL : MARGIN_FULL, missed: 'an outbox was full' },
  ]
  if (figures.fee !== undefined) {
    // At the highest rate with a level fee, every second block raises it.
    const { rises, raisingShare, text } = figures.fee
    const sign = rises ? -1 : 1
    margins.push({ margin: sign * Math.max(0.01, sign * (0.5 - raisingShare)), missed: text })
  }
  if (lost > 0) margins.push({ margin: -MARGIN_FULL, missed: `${lost} transactions were lost` })
  margins.push(...latencyMargins('p50', objective.p50MaxMs, figures))
  margins.push(...latencyMargins('p99', objective.p99MaxMs, figures))
  return margins
}

function latencyMargins(
  name: 'p50' | 'p99',
  maxMs: number | null,
  figures: TrialFigures,
): readonly Margin[] {
  if (maxMs === null) return []
  const slowest = slowestOf(figures.latencyByKind, `${name}Ms`)
  if (slowest === null) return [{ margin: -MARGIN_FULL, missed: 'nothing committed' }]
  const { ms, kindWords } = slowest
  return [{ margin: (maxMs - ms) / maxMs, missed: `${name} ${Math.round(ms)} ms${kindWords}` }]
}

function trustOf(margin: number): number {
  const share = Math.min(1, Math.abs(margin) / MARGIN_FULL)
  return TRUST_MIN + (TRUST_MAX - TRUST_MIN) * share
}

function clamp(value: number): number {
  return Math.max(-1, Math.min(1, value))
}
