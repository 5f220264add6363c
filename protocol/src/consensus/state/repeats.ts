const PAUSE_GROWTH = 1.5
const GROWTHS_MAX = 4

/** When a batch or a bundle was announced, and when it is due again. */
export class Repeats {
  #lastMs: number | null = null
  #count = 0
  #overdueInView: number | null = null

  /** Records the first announcement. */
  begin(nowMs: number): void {
    this.#lastMs = nowMs
  }

  /** True when it is due; then it counts as repeated now. Each pause is longer than the last. */
  take(nowMs: number, firstPauseMs: number, view: number): boolean {
    const pauseMs = firstPauseMs * PAUSE_GROWTH ** Math.min(this.#count, GROWTHS_MAX)
    if (this.#lastMs !== null && nowMs - this.#lastMs < pauseMs) return false
    this.#lastMs = nowMs
    this.#count++
    this.#overdueInView ??= view
    return true
  }

  /** How many views have begun since its first repetition. */
  viewsOverdue(view: number): number {
    return view - (this.#overdueInView ?? view)
  }
}
