/**
 * Finds the periods in which a load waited and nothing came of it. A chain whose mempool is stuck
 * goes on making blocks, so its heights do not show them.
 */
import { findLoadEndMs } from '../analysis/recovery.ts'
import type { LoadFigures } from '../result/result.ts'
import type { Span } from './spans.ts'

/** The number of transactions that have to wait. Fewer may be single losses. */
const WAITING_MIN = 5

/**
 * Lists the periods of the schedule in which transactions were sent and none got a final status, in
 * whole intervals of the series. Each begins once `WAITING_MIN` have been sent in it.
 */
export function listIdlePeriods(figures: LoadFigures): readonly Span[] {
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
