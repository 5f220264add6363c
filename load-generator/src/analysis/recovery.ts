import type { LoadFigures } from '../result/result.ts'
import { movingAverage } from './block-average.ts'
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

/** The end of a run's schedule, after which the backlog drains whatever the chain can carry. */
export function findLoadEndMs(figures: LoadFigures): number {
  return (figures.resharding?.stages.at(-1) ?? figures).window.toMs
}

/**
 * Finds when the backlog, averaged over a block interval, was back at about twice its level before
 * a disturbance. The committed rate cannot tell that, since it is highest while a backlog drains.
 * @returns that time in ms; `atMs` if the backlog never was higher; null if the load ended first.
 */
export function findRecoveryMs(
  figures: LoadFigures,
  { atMs, untilMs, nextCauseMs = Infinity }: Disturbance,
): number | null {
  const { intervalMs, offered } = figures.series
  const rows = Math.floor(findLoadEndMs(figures) / intervalMs)
  const rowsPerBlock = (figures.steadyState.blockIntervalMs ?? 0) / intervalMs
  const backlog = movingAverage(figures.series.backlog, rowsPerBlock).slice(0, rows)
  const first = Math.floor(atMs / intervalMs)
  const usual = (values: readonly number[]): number =>
    medianOf(values.slice(0, first).slice(-Math.ceil(Math.max(USUAL_INTERVALS, rowsPerBlock)))) || 0
  const usualBacklog = usual(backlog)
  const usualRate = Math.max(1, usual(offered))
  const isHigh = backlog.map((open, row) => {
    // The usual backlog grows with a schedule's rate.
    const scale = Math.max(1, medianOf(offered.slice(row, Math.min(row + 5, rows))) / usualRate)
    // The constant keeps random arrivals at a low rate from counting as an effect.
    return open > 2 * usualBacklog * scale + 5
  })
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
