const CORES = 0.5
const SLEEP_CELL = new Int32Array(new SharedArrayBuffer(4))

/** Holds this process to half a core, counted from its construction. */
export class HalfCore {
  readonly #sinceMs = performance.now()
  readonly #before = process.cpuUsage()

  /** CPU time divided by elapsed time. */
  get cores(): number {
    return this.#usedMs / Math.max(1, performance.now() - this.#sinceMs)
  }

  /**
   * Sleeps until the CPU time is at most half of the elapsed time. It blocks the thread, because
   * callbacks cost CPU time too.
   */
  rest(): void {
    const restMs = this.#usedMs / CORES - (performance.now() - this.#sinceMs)
    if (restMs > 0) Atomics.wait(SLEEP_CELL, 0, 0, restMs)
  }

  get #usedMs(): number {
    const { user, system } = process.cpuUsage(this.#before)
    return (user + system) / 1_000
  }
}
