/**
 * The one measure of whether a chain keeps up. Its **lag** is how long ago the schedule had offered
 * as many transactions as have finished by now. A chain that keeps up has a level lag, whatever the
 * rate does. One that commits 80 % of its load gains 0.2 s of lag each second, and one that commits
 * nothing gains a whole second. Unlike the backlog, the lag does not move with random arrivals.
 *
 * The verdict (`verdict/account.ts`), the trials of a search, the model and the test of steadiness
 * all read it from here.
 */
import { must } from '@shardnet/protocol/primitives'
import type { Span } from '../common/spans.ts'
import { movingAverage } from './block-average.ts'
import { meanOf } from './moments.ts'

/** The arrivals and commits in each interval, and the mean number without a final status in it. */
export interface Queue {
  readonly intervalMs: number
  readonly offered: readonly number[]
  readonly committed: readonly number[]
  readonly backlog: readonly number[]
  /** The arrivals that never got a final status, and so stay in the backlog. */
  readonly lost?: readonly number[] | undefined
}

/** The lag in one interval of a run. */
export interface Lag extends Span {
  readonly lagMs: number
  /** The change of the lag that counting by intervals and blocks may cause by itself. */
  readonly errorMs: number
  readonly backlog: number
  readonly committed: number
}

/** The slowest growth of the lag that matters, in seconds per second. */
export const GROWTH_MIN = 0.02
/** The standard deviations of the arrivals in an interval that count as the lag's error. */
const ERROR_SIGMAS = 2
/** The shortest end of a run that is tested for growth by itself. */
const GROWTH_SPAN_MIN = { ms: 9_000, blocks: 12 }
/** The time that a single step of the lag may take, beside a block interval. */
const STEP_MS_MAX = 2_000
/** The fewest intervals in which growth can be told from a hiccup. */
const GROWTH_INTERVALS_MIN = 6
/** The rise of the lag, in seconds per second, from which a chain stands still. */
const STANDSTILL_MIN = 0.95
/** The number of transactions that have to wait in a standstill. Fewer may be single losses. */
const WAITING_MIN = 5
/** The share of intervals without a commit above which a level backlog stands still. */
const STILL_SHARE_MIN = 0.9

/**
 * Measures the lag in each interval of a queue.
 * @param blockMs the block interval, over which the lag is averaged, since each block lowers it.
 */
export function measureLags(queue: Queue, blockMs = 0): readonly Lag[] {
  const { intervalMs, offered, committed, backlog } = queue
  const lagsMs = backlog.map((open, row) => intervalMs * countIntervalsBack(offered, row, open))
  const perMs = meanOf(offered.slice(0, offered.findLastIndex(Boolean) + 1)) / intervalMs
  return movingAverage(lagsMs, blockMs / intervalMs).map((lagMs, row) => {
    const arrivals = perMs * Math.min(lagMs, Math.max(intervalMs, blockMs))
    const span = { fromMs: row * intervalMs, untilMs: (row + 1) * intervalMs }
    const errorMs = (ERROR_SIGMAS * Math.sqrt(arrivals + 1)) / perMs
    return { ...span, lagMs, errorMs, backlog: backlog[row] ?? 0, committed: committed[row] ?? 0 }
  })
}

/**
 * Takes the lost transactions out of a queue. They would look like a lag that is the longer the
 * lower the rate is. Those that no later one has overtaken stay, since they may only be waiting.
 */
export function removeLosses(queue: Queue): Queue {
  const { offered, backlog, lost = [] } = queue
  const lastRow = offered.findLastIndex((count, row) => count > (lost[row] ?? 0))
  const countGone = (row: number) => (row < lastRow ? (lost[row] ?? 0) : 0)
  let gone = 0
  return {
    ...queue,
    offered: offered.map((count, row) => count - countGone(row)),
    backlog: backlog.map((open, row) => Math.max(0, open - (gone += countGone(row)))),
  }
}

/** Counts the intervals, back from the middle of `row`, in which the last `open` arrivals came. */
function countIntervalsBack(offered: readonly number[], row: number, open: number): number {
  const half = (offered[row] ?? 0) / 2
  let left = open
  let intervals = 0
  // All of the row's own arrivals may have come early, so a small rest crosses no empty interval.
  for (let at = row; at >= 0 && left > (offered[at] ? 0 : half); at--) {
    const [width, count] = at === row ? [0.5, half] : [1, offered[at] ?? 0]
    intervals += width * Math.min(1, left / count)
    left -= count
  }
  return intervals
}

/**
 * Finds the times in which the lag rose with the clock, so that nothing or next to nothing
 * finished. Each is as many whole seconds long as the lag rose, also in its first interval.
 * @param neverFinished the number of transactions that stay in the backlog for good.
 */
export function findStandstills(lags: readonly Lag[], neverFinished: number): readonly Span[] {
  const runs: Rise[] = []
  for (const [row, lag] of lags.entries()) {
    const run = runs.at(-1)
    const leastMs = run && run.first.lagMs + STANDSTILL_MIN * (lag.fromMs - run.first.fromMs)
    if (run === undefined || (lag.committed > 0 && lag.lagMs < (leastMs ?? 0)))
      runs.push({ base: findLowest([lag, lags[row - 1] ?? lag]), first: lag, peak: lag, later: [] })
    else {
      if (lag.lagMs < (leastMs ?? 0)) run.first = lag
      if (lag.lagMs > run.peak.lagMs) run.peak = lag
      run.later.push(lag)
    }
  }
  return runs
    .filter((run) => hasWaiting(run, neverFinished))
    .map(({ base, peak }) => {
      // The second half of a long interval may lie after it.
      const untilMs = (peak.fromMs + peak.untilMs + 1_000) / 2
      const forMs = 1_000 * Math.floor((peak.lagMs - base.lagMs) / 1_000 + 1e-6)
      return { fromMs: Math.max(base.fromMs, untilMs - forMs), untilMs }
    })
}

/** Consecutive intervals in which the lag rose with the clock. */
interface Rise {
  readonly base: Lag
  first: Lag
  peak: Lag
  /** The intervals after the one that began it. */
  readonly later: Lag[]
}

/**
 * Whether transactions waited during a rise of the lag. They did if the backlog grew or, since it
 * cannot grow after the load's end, if it stayed while hardly any interval had a commit.
 */
function hasWaiting({ base, later }: Rise, neverFinished: number): boolean {
  if (later.some(({ backlog }) => backlog - base.backlog >= WAITING_MIN)) return true
  const still = later.filter(
    (lag) => lag.committed === 0 && lag.backlog - neverFinished >= WAITING_MIN,
  )
  return still.length > STILL_SHARE_MIN * later.length
}

/**
 * Measures how fast the lag was still growing at the end, in seconds per second; 0 if it was not.
 * It was if some last stretch has three thirds whose lowest lags rise one above the other. A stall
 * that passes moves no lowest lag, and a single step moves only one.
 * @param riseMsMin the smallest rise over that stretch that counts.
 */
export function measureLagGrowth(lags: readonly Lag[], blockMs: number, riseMsMin: number): number {
  const [first] = lags
  if (first === undefined) return 0
  const intervalMs = first.untilMs - first.fromMs
  const spanMs = Math.max(GROWTH_SPAN_MIN.ms, GROWTH_SPAN_MIN.blocks * blockMs)
  const fewest = Math.max(GROWTH_INTERVALS_MIN, Math.min(lags.length, spanMs / intervalMs))
  for (let count = lags.length; count >= fewest; count = Math.floor(0.8 * count)) {
    const third = Math.floor(count / 3)
    const lowest = (back: number, skipped = 0) =>
      findLowest(lags.slice(-back * third).slice(Math.min(skipped, third - 1), third))
    const early = lowest(3)
    const late = lowest(1)
    const apartMs = 2 * third * intervalMs
    const leastMs = Math.max(riseMsMin, GROWTH_MIN * apartMs, late.errorMs)
    // The second rise is measured later in its thirds, so that one step cannot be part of both.
    const skipped = Math.ceil((STEP_MS_MAX + blockMs) / intervalMs)
    const secondMs = lowest(1, skipped).lagMs - lowest(2, skipped).lagMs
    const stepMs = Math.min(lowest(2).lagMs - early.lagMs, secondMs)
    const riseMs = late.lagMs - early.lagMs
    if (riseMs > leastMs && stepMs > leastMs / 3) return Math.min(1, riseMs / apartMs)
  }
  return 0
}

/** The smallest rise of the lag that matters to figures over a window of this length. */
export function chooseRiseMsMin(windowMs: number): number {
  return Math.min(1_000, 0.6 * GROWTH_MIN * windowMs)
}

function findLowest(lags: readonly Lag[]): Lag {
  return lags.reduce((lowest, each) => (each.lagMs < lowest.lagMs ? each : lowest))
}

/**
 * Measures by how much the lag has risen over consecutive intervals, beyond its error. A queue from
 * before them does not count in their favour.
 */
export function measureLagRiseMs(lags: readonly Lag[]): number {
  const last = must(lags.at(-1), 'a stretch has an interval')
  const sortedMs = lags.map(({ lagMs }) => lagMs).sort((a, b) => a - b)
  const startMs = Math.min(lags[0]?.lagMs ?? 0, sortedMs[Math.floor(lags.length / 4)] ?? 0)
  return last.lagMs - startMs > last.errorMs ? last.lagMs - startMs : 0
}

/** Measures by how much the lag of consecutive intervals has at most exceeded an earlier one. */
export function measureLagPeakMs(lags: readonly Lag[]): number {
  let lowestMs = Infinity
  return Math.max(0, ...lags.map(({ lagMs }) => lagMs - (lowestMs = Math.min(lowestMs, lagMs))))
}
