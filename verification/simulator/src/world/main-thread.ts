import type { EventQueue } from '@shardnet/protocol/memory'

/**
 * The single thread of a process: work that arrives while it is busy or paused waits in a queue.
 */
export class MainThread {
  readonly #queue: EventQueue
  /** In the order in which it came. */
  readonly #held: (() => void)[] = []
  #busyUntilMs = 0
  #isPaused = false
  #isWaking = false

  constructor(queue: EventQueue) {
    this.#queue = queue
  }

  get isPaused(): boolean {
    return this.#isPaused
  }

  /** True when what comes now runs now. */
  get isFree(): boolean {
    return this.#held.length === 0 && this.#mayRun()
  }

  /** Milliseconds until the thread has finished what it was given to compute. */
  get busyMs(): number {
    return Math.max(0, this.#busyUntilMs - this.#queue.nowMs)
  }

  get heldCount(): number {
    return this.#held.length
  }

  /**
   * What runs now takes so long; what it sends leaves at once, and whatever needs the thread again
   * comes after it.
   */
  compute(durationMs: number): void {
    this.#busyUntilMs = Math.max(this.#busyUntilMs, this.#queue.nowMs) + durationMs
  }

  hold(run: () => void): void {
    this.#held.push(run)
    this.#wakeLater()
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    this.#isPaused = false
    this.#runHeld()
  }

  /** The process is gone, and all that waited for it. */
  end(): void {
    this.#held.length = 0
  }

  #mayRun(): boolean {
    return !this.#isPaused && this.#queue.nowMs >= this.#busyUntilMs
  }

  #runHeld(): void {
    while (this.#held.length > 0 && this.#mayRun()) this.#held.shift()?.()
    if (this.#held.length > 0) this.#wakeLater()
  }

  #wakeLater(): void {
    if (this.#isWaking || this.#isPaused) return
    this.#isWaking = true
    this.#queue.at(this.#busyUntilMs - this.#queue.nowMs, () => {
      this.#isWaking = false
      this.#runHeld()
    })
  }
}
