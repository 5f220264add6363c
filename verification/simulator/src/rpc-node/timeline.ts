import { setImmediate } from 'node:timers/promises'
import { must } from '@shardnet/protocol/primitives'
import type { Clock } from '@shardnet/rpc-node/ports'
import type { World } from '../world/world.ts'

const WALL_START_MS = 1_800_000_000_000

interface Timer {
  readonly atMs: number
  readonly run: () => void
}

/**
 * The time of an RPC node, which outlasts the worlds of a testnet's generations. Its timers are
 * events of the present world's queue. The RPC node's code awaits promises, so after each of its
 * events the queue rests until all that was resolved has run, which keeps a seed repeatable.
 */
export class Timeline {
  #world: World | null = null
  #startMs = 0
  readonly #timers = new Set<Timer>()
  #hasRun = false

  get world(): World {
    return must(this.#world, 'a world runs')
  }

  get nowMs(): number {
    return this.#startMs + (this.#world?.queue.nowMs ?? 0)
  }

  /** Goes on in the next world. The one before stands still from now on. */
  enter(world: World): void {
    this.#startMs = this.nowMs
    this.#world = world
    for (const timer of this.#timers) this.#schedule(timer)
  }

  at(delayMs: number, run: () => void): void {
    const timer = { atMs: this.nowMs + delayMs, run }
    this.#timers.add(timer)
    this.#schedule(timer)
  }

  /** Runs for a time, or until a violation is found or something is reached. */
  async runFor(durationMs: number, isReached = () => false): Promise<void> {
    const { queue, checkers } = this.world
    let isOver = false
    this.at(durationMs, () => (isOver = true))
    while (checkers.verdict.isClean && queue.runNext(Infinity)) {
      if (!this.#hasRun) continue
      this.#hasRun = false
      await setImmediate()
      if (isOver || isReached()) return
    }
  }

  #schedule(timer: Timer): void {
    this.world.queue.at(timer.atMs - this.nowMs, () => {
      this.#hasRun = true
      if (this.#timers.delete(timer)) timer.run()
    })
  }
}

/** A process or thread. Its timers wait while it is paused, and never run once it has ended. */
export class Task implements Clock {
  readonly #timeline: Timeline
  readonly #parent: Task | null
  #hasEnded = false
  #pausedUntilMs = 0

  constructor(timeline: Timeline, parent: Task | null = null) {
    this.#timeline = timeline
    this.#parent = parent
  }

  get hasEnded(): boolean {
    return this.#hasEnded || this.#parent?.hasEnded === true
  }

  /** The time for which it is still paused. */
  get pausedMs(): number {
    return this.#parent?.pausedMs ?? Math.max(0, this.#pausedUntilMs - this.nowMs())
  }

  nowMs(): number {
    return this.#timeline.nowMs
  }

  wallMs(): number {
    return Math.floor(WALL_START_MS + this.nowMs())
  }

  later(delayMs: number, run: () => void): void {
    this.#timeline.at(delayMs, () => {
      if (this.hasEnded) return
      if (this.pausedMs > 0) this.later(this.pausedMs + 1, run)
      else run()
    })
  }

  /** Runs work now and then at an interval. */
  every(intervalMs: number, run: () => void): void {
    const again = (): void => {
      this.later(intervalMs, again)
      run()
    }
    this.later(0, again)
  }

  pause(ms: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      this.later(ms, resolve)
      signal?.addEventListener('abort', () => resolve(), { once: true })
      if (signal?.aborted === true) resolve()
    })
  }

  defer(work: () => void): void {
    this.later(0, work)
  }

  suspend(durationMs: number): void {
    this.#pausedUntilMs = this.nowMs() + durationMs
  }

  end(): void {
    this.#hasEnded = true
  }
}
