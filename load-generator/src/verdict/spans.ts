/** A stretch of time on a run's clock, in milliseconds. */
export interface Span {
  readonly fromMs: number
  readonly untilMs: number
}

/** The length of a span in milliseconds. */
export function lengthMs({ fromMs, untilMs }: Span): number {
  return untilMs - fromMs
}

/** Whether two spans share a moment. */
export function overlaps(one: Span, other: Span): boolean {
  return one.fromMs <= other.untilMs && other.fromMs <= one.untilMs
}

/** Returns the parts of `spans` that lie in none of `holes`. */
export function subtractSpans(spans: readonly Span[], holes: readonly Span[]): readonly Span[] {
  return holes.reduce(
    (left, hole) =>
      left
        .flatMap(({ fromMs, untilMs }) => [
          { fromMs, untilMs: Math.min(untilMs, hole.fromMs) },
          { fromMs: Math.max(fromMs, hole.untilMs), untilMs },
        ])
        .filter((span) => lengthMs(span) > 0),
    spans,
  )
}

/** The time in milliseconds that at least one of the spans covers. */
export function coveredMs(spans: readonly Span[]): number {
  let total = 0
  let reachedMs = -Infinity
  for (const { fromMs, untilMs } of spans.toSorted((a, b) => a.fromMs - b.fromMs)) {
    total += Math.max(0, untilMs - Math.max(fromMs, reachedMs))
    reachedMs = Math.max(reachedMs, untilMs)
  }
  return total
}
