import { findLoadEndMs, type LoadFigures } from '../result/result.ts'
import { measureLags } from './lag.ts'
import { medianOf } from './moments.ts'

/** The longest delay from the end of a disturbance to its first effect on the backlog. */
export const EFFECT_DELAY_MS = 5_000
/** The number of intervals before a disturbance from which the usual backlog is taken. */
const USUAL_INTERVALS = 10
/** The number of intervals for which a backlog has to stay low. Even a rare block empties it. */
const LOW_INTERVALS = 3

/** A fault or an overload, on the run's clock. */
export interface Disturbance {
  readonly atMs: number
  readonly untilMs: number
  /**
   * The time of the next fault or overload. A backlog that first shows after it is not due to the
   * current one.
   */
  readonly nextCauseMs?: number
}

/**
 * Finds when the lag was back at about twice its level before a disturbance.
 * The committed rate cannot tell that, since it is highest while a backlog drains.
 * @returns that time in ms; `atMs` if the lag never was higher; null if the load ended first.
 */
export function findRecoveryMs(
  figures: LoadFigures,
  { atMs, untilMs, nextCauseMs = Infinity }: Disturbance,
): number | null {
  const { intervalMs } = figures.series
  const blockMs = figures.steadyState.blockIntervalMs ?? 0
  const lags = measureLags(figures.series, blockMs).slice(0, findLoadEndMs(figures) / intervalMs)
  const first = Math.floor(atMs / intervalMs)
  const before = lags.slice(0, first).slice(-Math.max(USUAL_INTERVALS, blockMs / intervalMs))
  const usualMs = medianOf(before.map(({ lagMs }) => lagMs)) || 0
  const isHigh = lags.map(({ lagMs, errorMs }) => lagMs > 2 * usualMs + errorMs)
  const showsByMs = untilMs + EFFECT_DELAY_MS
  const lastHigh = isHigh.findLastIndex((high, row) => {
    const isOwn = row * intervalMs <= showsByMs && (row + 1) * intervalMs <= nextCauseMs
    return high && row >= first && (row === first || isOwn)
  })
  if (lastHigh < 0) return atMs
  const recovered = isHigh.findIndex(
    (_, row) => row > lastHigh && !isHigh.slice(row, row + LOW_INTERVALS).includes(true),
  )
  return recovered < 0 ? null : recovered * intervalMs
}
