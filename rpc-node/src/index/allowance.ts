/** The sustained rate and the burst size of indexing, in transactions. */
const ALLOWANCE = { perSecond: 1_000, burst: 10_000 }

/** A token bucket that limits indexing. Its balance may go negative, so any batch can pass. */
export class Allowance {
  readonly #share: number
  #left = Infinity
  #atMs = performance.now()

  /** @param share the bucket's size and rate, as a fraction of the whole allowance. */
  constructor(share = 1) {
    this.#share = share
  }

  /** Takes `count` tokens, or returns false if at most the fraction `reserve` of them is left. */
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
