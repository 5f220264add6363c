/** A leaky bucket: what was spent beyond a steady rate. */
export class Bucket {
  readonly #perMs: number
  #level = 0
  #atMs = 0

  constructor(perSecond: number) {
    this.#perMs = perSecond / 1_000
  }

  /** Adds an amount, or gives one back. Returns the level before it. */
  add(amount: number, nowMs: number): number {
    const before = Math.max(0, this.#level - (nowMs - this.#atMs) * this.#perMs)
    this.#level = Math.max(0, before + amount)
    this.#atMs = nowMs
    return before
  }
}
