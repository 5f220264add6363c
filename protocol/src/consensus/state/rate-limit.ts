/** Limits how often something is requested or sent, to each member or to all. */
export class RateLimit {
  #allMs: number | null = null
  /** Made on first use: every block, batch and bundle has a limit, and few are ever asked for. */
  #memberMs: Map<number, number> | null = null

  /** True when it is due; then it counts as done now. */
  take(nowMs: number, pauseMs: number, member?: number): boolean {
    const lastMs = member === undefined ? this.#allMs : (this.#memberMs?.get(member) ?? null)
    if (lastMs !== null && nowMs - lastMs < pauseMs) return false
    if (member === undefined) this.#allMs = nowMs
    else (this.#memberMs ??= new Map()).set(member, nowMs)
    return true
  }

  /** True once it has been done for this member. */
  has(member: number): boolean {
    return this.#memberMs?.has(member) ?? false
  }

  /** It is due at once. */
  reset(): void {
    this.#allMs = null
    this.#memberMs = null
  }
}
