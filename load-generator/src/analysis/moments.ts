/** The sum; 0 for an empty list. */
export function sumOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0)
}

/** The arithmetic mean; NaN for an empty list. */
export function meanOf(values: readonly number[]): number {
  return sumOf(values) / values.length
}

/** Sample variance (divided by n - 1). */
export function varianceOf(values: readonly number[]): number {
  const mean = meanOf(values)
  return sumOf(values.map((value) => (value - mean) ** 2)) / (values.length - 1)
}

/** The middle value, or the mean of the two middle ones. */
export function medianOf(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b)
  const middle = sorted.length >> 1
  const upper = sorted[middle] ?? Number.NaN
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? Number.NaN) + upper) / 2
}

/** Autocorrelation at a lag; null where the values do not vary. */
export function computeAutocorrelation(values: readonly number[], lag: number): number | null {
  const mean = meanOf(values)
  let own = 0
  let shifted = 0
  for (const [i, value] of values.entries()) {
    own += (value - mean) ** 2
    const later = values[i + lag]
    if (later !== undefined) shifted += (value - mean) * (later - mean)
  }
  return own > 0 ? shifted / own : null
}

/** The means of consecutive groups of `size` values. An incomplete last group is left out. */
export function groupMeans(values: readonly number[], size: number): number[] {
  const groups = Math.floor(values.length / size)
  return Array.from({ length: groups }, (_, i) => meanOf(values.slice(i * size, (i + 1) * size)))
}
