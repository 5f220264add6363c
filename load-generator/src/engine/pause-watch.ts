import { must } from '@shardnet/protocol/primitives'
import type { Tally } from '../counting/tally.ts'
import {
  type Clock,
  type DueArrivals,
  type NetworkChanges,
  NOTHING_DUE,
  type NextNetwork,
} from './driver.ts'
import { formatDuration } from '../common/duration.ts'
import type { MetricsWatch } from '../resources/metrics-watch.ts'
import type { EarlyEnd } from '../result/resharding-shape.ts'
import type { Pace } from './pace.ts'

/** The time to catch up after a pause, in addition to the pause's own length. */
const CATCH_UP_MS = 10_000

/** The collaborators of a `PauseWatch`, and the longest pause that it waits out. */
export interface PauseWatchParts {
  readonly clock: Clock
  readonly tally: Tally
  readonly metrics: Pick<MetricsWatch, 'suspend' | 'resume'>
  readonly pace: Pace
  readonly pauseMsMax: number
}

/**
 * Handles a resharding for the engine, on any chain. It wraps the run's pace: it holds the arrivals
 * of a pause, and keeps the schedule from ending before they had their turn.
 */
export class PauseWatch implements NetworkChanges, DueArrivals {
  /** The reason why a resharding has ended the run early; null while it can go on. */
  earlyEnd: EarlyEnd | null = null
  readonly #parts: PauseWatchParts
  #waiting: number[] = []
  #taken = 0
  #catchUpUntilMs = 0
  #endedPausesMs = 0
  #isStopped = false

  constructor(parts: PauseWatchParts) {
    this.#parts = parts
  }

  get isPaused(): boolean {
    return this.#parts.tally.pauses.open !== null
  }

  /** The number of arrivals that are due and held back because of a resharding pause. */
  get waiting(): number {
    return this.#waiting.length - this.#taken
  }

  /**
   * When the schedule's next arrival is due; infinite while a resharding pause holds arrivals back.
   */
  get nextMs(): number {
    const isHolding = this.isPaused || this.#isStopped || this.waiting > 0
    return isHolding ? Number.POSITIVE_INFINITY : this.#parts.pace.nextMs()
  }

  /** The total length of all resharding pauses up to now. */
  pausedMs(nowMs: number): number {
    return this.#endedPausesMs + nowMs - (this.#parts.tally.pauses.open?.stoppedMs ?? nowMs)
  }

  onPause(): void {
    const { tally, clock, metrics } = this.#parts
    tally.pauses.begin(tally.stages.length - 1, clock.nowMs())
    this.#catchUpUntilMs = Number.POSITIVE_INFINITY
    metrics.suspend()
  }

  onDrained(heights: readonly number[]): void {
    const { tally, clock } = this.#parts
    must(tally.pauses.open, 'a network drains in a pause').drainedMs = clock.nowMs()
    tally.stage.heightsLast = heights
  }

  onResume(next: NextNetwork | null): void {
    const { tally, clock, metrics } = this.#parts
    const pause = must(tally.pauses.open, 'a pause ends once')
    const nowMs = clock.nowMs()
    this.#endedPausesMs = this.pausedMs(nowMs)
    this.#catchUpUntilMs = nowMs + (nowMs - pause.stoppedMs) + CATCH_UP_MS
    pause.resumedMs = nowMs
    if (next !== null) tally.beginStage(next.network, nowMs)
    metrics.resume(next?.targets ?? null)
  }

  onAbort(reason: string): void {
    this.earlyEnd ??= { kind: 'aborted', reason }
  }

  /**
   * Ends the run when a resharding pause has lasted too long. It is called a few times a second.
   */
  check(nowMs: number, waitsFor: () => string): void {
    const { tally, pauseMsMax } = this.#parts
    const { open } = tally.pauses
    if (open === null) return
    this.#hold(nowMs)
    if (nowMs - open.stoppedMs <= pauseMsMax) return
    const reason = `the pause of a resharding did not end within ${formatDuration(pauseMsMax)}: ${waitsFor()}`
    this.earlyEnd ??= { kind: 'stuck', reason }
  }

  take(nowMs: number): number {
    if (this.waiting === 0) return this.#parts.pace.take(nowMs)
    const scheduledMs = this.#waiting[this.#taken++] ?? NOTHING_DUE
    if (this.waiting === 0) {
      this.#waiting = []
      this.#taken = 0
    }
    return scheduledMs
  }

  isOver(nowMs: number): boolean {
    if (this.earlyEnd !== null) return true
    if (!this.#parts.pace.isOver(nowMs)) return false
    if (nowMs >= this.#catchUpUntilMs) return true
    this.#hold(nowMs)
    return this.waiting === 0
  }

  /**
   * Ends the sending, and returns the scheduled times of the arrivals that were due and never
   * taken.
   */
  stop(nowMs: number): readonly number[] {
    this.#hold(nowMs)
    this.#isStopped = true
    const overdue = this.#waiting.slice(this.#taken)
    this.#waiting = []
    this.#taken = 0
    return overdue
  }

  #hold(nowMs: number): void {
    if (this.#isStopped) return
    for (const scheduledMs of this.#parts.pace.takeOverdue(nowMs)) this.#waiting.push(scheduledMs)
  }
}
