/** How many transactions are indexed in a second, and how many at once after a rest. */
const ALLOWANCE = { perSecond: 1_000, burst: 10_000 }

/** A token bucket. It may go into debt, so that no batch is too large for it. */
export class Allowance {
  readonly #share: number
  #left = Infinity
  #atMs = performance.now()

  /** @param share its size and rate, as a part of the whole allowance. */
  constructor(share = 1) {
    this.#share = share
  }

  /** Takes `count` tokens, unless no more than the part `reserve` of the bucket is left. */
  take(count: number, reserve = 0): boolean {
    const nowMs = performance.now()
    const earned = ((nowMs - this.#atMs) * ALLOWANCE.perSecond * this.#share) / 1_000
    const burst = ALLOWANCE.burst * this.#share
    this.#left = Math.min(burst, this.#left + earned)
    this.#atMs = nowMs
    if (this.#left <= reserve * burst) return false
    this.#left -= count
    return true
  }
}
