import type { Clock } from './driver.ts'

/** The clock of one run. The send loop starts it; drivers and metric readings only read it. */
export class RunClock implements Clock {
  #isStarted = false
  #startMs = performance.now()

  get isStarted(): boolean {
    return this.#isStarted
  }

  start(): void {
    this.#startMs = performance.now()
    this.#isStarted = true
  }

  nowMs(): number {
    return this.#isStarted ? performance.now() - this.#startMs : 0
  }
}
