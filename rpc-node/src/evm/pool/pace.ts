/** The bounds of the window, and its growth in one block, in blocks' gas limits. */
const WINDOW = { least: 1 / 16, most: 8, growth: 1 / 16 }
/** The timeout of a run, as a multiple of the average time from sending to result. */
const TIMEOUT_FACTOR = 4
const TIMEOUT_MS_MAX = 30_000
/** The weight of a new sample in that average. */
const SAMPLE_WEIGHT = 0.25

/**
 * How much gas a pool may have under way, and how long it waits for results. Proposers fill blocks
 * by bytes, so what exceeds a block's gas is ordered in vain. The window and the timeout adapt as
 * TCP's do (RFC 5681 and 6298).
 */
export class Pace {
  readonly #gasLimit: number
  #window: number
  #usualMs = 0
  #timeouts = 0

  constructor(gasLimit: number) {
    this.#gasLimit = gasLimit
    this.#window = gasLimit
  }

  /** The maximum sum of the gas limits that are under way. */
  get window(): number {
    return this.#window
  }

  /** The time after which a run without results is sent again. */
  timeoutMs(viewTimeoutMs: number): number {
    const firstMs = Math.max(1.5 * viewTimeoutMs, TIMEOUT_FACTOR * this.#usualMs)
    return Math.min(firstMs * 2 ** this.#timeouts, Math.max(firstMs, TIMEOUT_MS_MAX))
  }

  /** A block deferred a transaction, or a validator was busy. */
  onOverload(): void {
    this.#window = Math.max(WINDOW.least * this.#gasLimit, this.#window / 2)
  }

  /** A block deferred nothing, while transactions waited for the window. */
  onRoom(): void {
    const grown = this.#window + WINDOW.growth * this.#gasLimit
    this.#window = Math.min(WINDOW.most * this.#gasLimit, grown)
  }

  /** A run that was sent only once got its results after this time. */
  onSample(ms: number): void {
    this.#usualMs += SAMPLE_WEIGHT * (ms - this.#usualMs)
    this.#timeouts = 0
  }

  onTimeout(): void {
    this.#timeouts += 1
  }
}
