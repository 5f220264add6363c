/**
 * Finds the periods in which a load waited and nothing came of it. A chain whose mempool is stuck
 * goes on making blocks, so its heights do not show them.
 */
import { findLoadEndMs } from '../analysis/recovery.ts'
import type { LoadFigures } from '../result/result.ts'
import { lengthMs, type Span } from './spans.ts'

/** The number of transactions that have to wait. Fewer may be single losses. */
const WAITING_MIN = 5
/** The share of the waiting transactions up to which final statuses do not end an idle period. */
const STRAGGLERS_SHARE_MAX = 0.05

/**
 * Lists the periods of at least `shortestMs` in which transactions were sent and stayed without a
 * final status, in whole intervals of the series. Two such periods are one if only stragglers end
 * between them, such as the second halves of transfers that were under way before the first.
 */
export function listIdlePeriods(figures: LoadFigures, shortestMs: number): readonly Span[] {
  const { intervalMs, sent, committed, failed } = figures.series
  const sum = (counts: readonly number[], { fromMs, untilMs }: Span): number =>
    counts
      .slice(Math.round(fromMs / intervalMs), Math.round(untilMs / intervalMs))
      .reduce((total, count) => total + count, 0)
  const isContinued = (first: Span, second: Span): boolean => {
    const between = { fromMs: first.untilMs, untilMs: second.fromMs }
    const ended = sum(committed, between) + sum(failed, between)
    const waiting = sum(sent, first)
    // A long break without commits is a pause of the load.
    return ended <= STRAGGLERS_SHARE_MAX * waiting && lengthMs(between) < lengthMs(first)
  }
  const joined: Span[] = []
  for (const period of listPeriodsWithoutStatus(figures)) {
    if (lengthMs(period) < shortestMs) continue
    const last = joined.at(-1)
    if (last !== undefined && isContinued(last, period))
      joined[joined.length - 1] = { fromMs: last.fromMs, untilMs: period.untilMs }
    else joined.push(period)
  }
  return joined
}

/**
 * Lists the periods of the schedule in which no transaction got a final status. Each begins once
 * `WAITING_MIN` have been sent in it.
 */
function listPeriodsWithoutStatus(figures: LoadFigures): readonly Span[] {
  const { intervalMs, sent, committed, failed } = figures.series
  const rows = Math.min(sent.length, Math.floor(findLoadEndMs(figures) / intervalMs))
  const periods: Span[] = []
  let waiting = 0
  let fromMs: number | null = null
  for (let row = 0; row <= rows; row++) {
    const isIdle = row < rows && committed[row] === 0 && failed[row] === 0
    waiting = isIdle ? waiting + (sent[row] ?? 0) : 0
    if (waiting >= WAITING_MIN) fromMs ??= (row + 1) * intervalMs
    if (isIdle || fromMs === null) continue
    periods.push({ fromMs, untilMs: row * intervalMs })
    fromMs = null
  }
  return periods
}

/** The latency without a queue: the lowest median of any interval, of the slowest kind. */
export function findLowestMedianMs({ latencyByKind }: LoadFigures['series']): number {
  const lowestMs = latencyByKind.map(({ p50Ms }) => Math.min(...p50Ms.filter((ms) => ms !== null)))
  return Math.max(0, ...lowestMs)
}
