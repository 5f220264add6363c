/**
 * The statistic by which a stored run is judged against earlier ones: the range in which its figure
 * is expected if nothing has changed.
 *
 * Such runs were not made in turns, so the drift of the machine does not cancel (`paired.ts`). With
 * enough earlier runs, the drift shows in their spread, and the range is Student's prediction
 * interval for one more logarithm. Several new runs get no narrower one, since they may share their
 * drift. With few earlier runs, the range ends at a factor that no drift explains. It never ends
 * beyond that factor, so that an outlier among the earlier runs hides no doubled figure.
 *
 * W. Meeker, G. Hahn, L. Escobar, "Statistical Intervals", 2017, chapter 4.
 */
import { studentQuantile } from './distributions.ts'
import { meanOf, varianceOf } from './moments.ts'

/** The number of earlier runs from which on their spread is used. */
export const HISTORY_RUNS_MIN = 5
/** A figure that is worse by this factor has changed by more than a machine's drift explains. */
export const DRIFT_FACTOR_MAX = 2
/**
 * The share of unchanged runs that are called worse. It leaves room below 5 % for earlier runs that
 * followed each other so closely that they show only a part of the drift.
 */
const FALSE_ALARM_SHARE = 0.03

/** What a run is judged against, besides the figures of the earlier runs. */
export interface HistoryOptions {
  /** Whether the earlier runs repeat one setup often enough to show its spread. */
  readonly hasSpread: boolean
  /** A relative change below this fraction counts as no change. */
  readonly tolerance: number
  /** The number of figures that share the false alarms (Bonferroni). */
  readonly figures: number
}

/**
 * Returns the range in which the ratio of a new figure to the geometric mean of the `earlier` ones
 * is expected. They are positive and finite.
 */
export function predictRatioRange(earlier: readonly number[], options: HistoryOptions) {
  const { hasSpread, tolerance, figures } = options
  const { length } = earlier
  let factor = DRIFT_FACTOR_MAX
  if (hasSpread && length >= HISTORY_RUNS_MIN) {
    const error = Math.sqrt(varianceOf(earlier.map(Math.log)) * (1 + 1 / length))
    const quantile = studentQuantile(length - 1, 1 - (2 * FALSE_ALARM_SHARE) / figures)
    factor = Math.min(factor, Math.exp(quantile * error))
  }
  return { low: Math.min(1 / factor, 1 - tolerance), high: Math.max(factor, 1 + tolerance) }
}

/** The geometric mean of positive figures. */
export function geometricMeanOf(figures: readonly number[]): number {
  return Math.exp(meanOf(figures.map(Math.log)))
}
