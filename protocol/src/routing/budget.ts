/** What each payer may spend: a token bucket for each. The caller bounds the number of payers. */
export class Budget<Payer> {
  readonly #perMs: number
  readonly #burst: number
  /** When each payer's bucket is full again. */
  readonly #fullAtMs = new Map<Payer, number>()

  /** Both are in the unit of the costs. */
  constructor(perSecond: number, burst: number) {
    this.#perMs = perSecond / 1_000
    this.#burst = burst
  }

  /** True when the payer can afford the cost; then it is spent. */
  take(payer: Payer, cost: number, nowMs: number): boolean {
    const spent = Math.max(0, (this.#fullAtMs.get(payer) ?? nowMs) - nowMs) * this.#perMs + cost
    if (spent > this.#burst) return false
    this.#fullAtMs.set(payer, nowMs + spent / this.#perMs)
    return true
  }
}
