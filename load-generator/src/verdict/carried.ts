import { movingAverage } from '../analysis/block-average.ts'
import { isUnloaded } from '../result/chain-shape.ts'
import type { LoadFigures } from '../result/result.ts'
import { countFutile } from './failures.ts'
import { lengthMs, subtractSpans } from './spans.ts'
import type { Excuse } from './tolerance.ts'

/** The smallest part of what a run offers that has to commit. */
export const CARRIED_SHARE_MIN = 0.8
/** The standard deviations by which random arrivals may move the number in flight. */
const IN_FLIGHT_SIGMAS = 3

/** The part of its load that a run committed after the warm-up. */
export interface Carried {
  readonly share: number
  /** Whether the share is below `CARRIED_SHARE_MIN`, and by more than chance explains. */
  readonly isOverloaded: boolean
}

/**
 * Compares what committed in the window with what was offered a usual latency earlier, which allows
 * for the transactions in flight. Times with an excuse are left out, and so are transactions that
 * could not commit at any rate. Of several stages it returns the worst.
 * @returns null if no time is left, and for a run that overloads on purpose or sends nothing.
 */
export function measureCarried(figures: LoadFigures, excuses: readonly Excuse[]): Carried | null {
  const { series, search, configuration, counts } = figures
  if (search !== null || configuration.arrivals.process === 'saturation' || isUnloaded(figures))
    return null
  const { intervalMs } = series
  const feasibleShare = 1 - countFutile(figures) / Math.max(1, counts.sent)
  // The interval in which an excuse begins has fewer commits too.
  const holes = excuses.map(({ fromMs, untilMs }) => ({ fromMs: fromMs - intervalMs, untilMs }))
  const stages = (figures.resharding?.stages ?? [figures]).flatMap(({ window, steadyState }) => {
    const blockMs = steadyState.blockIntervalMs ?? 0
    const delayMs = findLowestMedianMs(series) + blockMs
    const averaged = movingAverage(series.committed, blockMs / intervalMs)
    const spans = subtractSpans([{ fromMs: window.fromMs, untilMs: window.toMs }], holes)
    const sum = (column: readonly number[], earlierMs: number): number =>
      spans.reduce((total, { fromMs, untilMs }) => {
        const countUntil = (ms: number) => sumRows(column, (ms - earlierMs) / intervalMs)
        return total + countUntil(untilMs) - countUntil(fromMs)
      }, 0)
    const judgedMs = spans.reduce((total, span) => total + lengthMs(span), 0)
    const due = feasibleShare * sum(series.offered, delayMs)
    if (judgedMs < intervalMs || due === 0) return []
    const committed = sum(averaged, 0)
    const byChance = IN_FLIGHT_SIGMAS * Math.sqrt(2 * (1 + (due * delayMs) / judgedMs))
    const isOverloaded = committed < CARRIED_SHARE_MIN * due && due - committed > byChance
    return { share: Math.min(1, committed / due), isOverloaded }
  })
  stages.sort((a, b) => Number(b.isOverloaded) - Number(a.isOverloaded) || a.share - b.share)
  return stages[0] ?? null
}

/** The latency without a queue: the lowest median of any interval, of the slowest kind. */
function findLowestMedianMs({ latencyByKind }: LoadFigures['series']): number {
  const lowestMs = latencyByKind.map(({ p50Ms }) => Math.min(...p50Ms.filter((ms) => ms !== null)))
  return Math.max(0, ...lowestMs)
}

/** The sum of the first `rows` counts, with a part of the last one if `rows` is a fraction. */
function sumRows(counts: readonly number[], rows: number): number {
  if (rows <= 0) return 0
  const whole = Math.floor(rows)
  const sum = counts.slice(0, whole).reduce((total, count) => total + count, 0)
  return sum + (rows - whole) * (counts[whole] ?? 0)
}
