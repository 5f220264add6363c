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
export function subtractSpans<Each extends Span>(
  spans: readonly Each[],
  holes: readonly Span[],
): readonly Each[] {
  const joined = joinSpans(holes)
  return spans.flatMap((span) => {
    const own = joined.filter((hole) => overlaps(hole, span))
    if (own.length === 0) return [span]
    return [span.fromMs, ...own.map(({ untilMs }) => untilMs)]
      .map((fromMs, i) => ({ ...span, fromMs, untilMs: own[i]?.fromMs ?? span.untilMs }))
      .filter((part) => lengthMs(part) > 0)
  })
}

/** Joins the spans that overlap, and returns them in the order of their starts. */
export function joinSpans(spans: readonly Span[]): readonly Span[] {
  const joined: { fromMs: number; untilMs: number }[] = []
  for (const { fromMs, untilMs } of spans.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const last = joined.at(-1)
    if (last === undefined || fromMs > last.untilMs) joined.push({ fromMs, untilMs })
    else last.untilMs = Math.max(last.untilMs, untilMs)
  }
  return joined
}

/** The time in milliseconds that at least one of the spans covers. */
export function coveredMs(spans: readonly Span[]): number {
  return joinSpans(spans).reduce((total, span) => total + lengthMs(span), 0)
}

/** Finds the longest span; undefined if there is none. */
export function findLongest<Each extends Span>(spans: readonly Each[]): Each | undefined {
  return spans.toSorted((a, b) => lengthMs(b) - lengthMs(a))[0]
}
