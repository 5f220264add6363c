/**
 * Sums the time that transactions spend in a queue, without a timestamp for each: it is the area
 * under the queue's length (Little's law).
 */
export class StayMeter {
  #length = 0
  #sinceMs = 0
  #totalMs = 0

  /** Records the queue's length after a change. */
  set(length: number, nowMs: number): void {
    this.#totalMs = this.totalMs(nowMs)
    this.#length = length
    this.#sinceMs = nowMs
  }

  totalMs(nowMs: number): number {
    return this.#totalMs + this.#length * (nowMs - this.#sinceMs)
  }
}
