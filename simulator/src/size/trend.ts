/** The slope is at least so many of its standard errors: p < 0.01. */
const ERRORS_MIN = 2.6

/**
 * The slope of a series by least squares, for each step, and whether chance does not explain it.
 * Its error is widened for serial correlation by the factor of a first-order autoregression.
 */
export function trendOf(series: readonly number[]): { slope: number; isCertain: boolean } {
  const { length } = series
  if (length < 3) return { slope: 0, isCertain: false }
  const middle = (length - 1) / 2
  const mean = sumOf(series) / length
  const spread = sumOf(series.map((_, i) => (i - middle) ** 2))
  const slope = sumOf(series.map((value, i) => (i - middle) * value)) / spread
  const rests = series.map((value, i) => value - mean - slope * (i - middle))
  const squares = sumOf(rests.map((rest) => rest ** 2))
  if (squares === 0) return { slope, isCertain: slope !== 0 }
  const serial = Math.max(0, sumOf(rests.map((rest, i) => rest * (rests[i - 1] ?? 0))) / squares)
  const error = Math.sqrt(((squares / (length - 2) / spread) * (1 + serial)) / (1 - serial))
  return { slope, isCertain: Math.abs(slope) > ERRORS_MIN * error }
}

export function sumOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0)
}
