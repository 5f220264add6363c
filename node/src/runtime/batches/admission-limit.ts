import type { ClientConnection } from './submission.ts'
import { RetrySchedule } from './retry-schedule.ts'

/**
 * The capacity of the admission queue, in milliseconds of its own work: less than clients wait
 * before they try another validator.
 */
const WORK_MS = 1_500
/** Minimum capacity at any rate: what a validator at rest can take at once. */
const COUNT_MIN = 2_048
/** The time over which the rate is averaged. */
const PACE_MS = 4_000
/**
 * The time over which the maximum rate is averaged. It is measured only while clients are refused.
 */
const CAPACITY_MS = 1_000
/**
 * What a validator is assumed to manage before it has shown it, in transactions per millisecond.
 */
const CAPACITY_GUESSED = COUNT_MIN / WORK_MS
const RETRY_MS_MIN = 250
const RETRY_MS_MAX = 30_000
/** An overload is over when nobody was turned away for so long, in which all have come back. */
const OVERLOAD_GAP_MS = 2 * RETRY_MS_MAX

/**
 * The capacity of the admission queue: as many transactions as leave it in a second and a half at
 * its present pace, within bounds. It reads no clock.
 */
export class AdmissionLimit {
  readonly #countMax: number
  /** Transactions per millisecond. */
  #pace = 0
  /** The rate while more came than could be taken; null until this overload has shown it. */
  #capacity: number | null = null
  #atMs: number | null = null
  #left = 0
  #turnedAwayAtMs = -Infinity
  #hasTurnedAway = false
  #hasRunEmpty = false
  readonly #retries = new RetrySchedule()

  constructor(countMax: number) {
    this.#countMax = countMax
  }

  /** Transactions left the queue for a batch; `isEmpty` says that no others wait. */
  onLeft(count: number, nowMs: number, isEmpty = false): void {
    this.#atMs ??= nowMs
    this.#left += count
    if (nowMs - this.#atMs >= PACE_MS / 16) this.#measure(nowMs - this.#atMs, nowMs)
    this.#hasRunEmpty ||= isEmpty
  }

  #measure(elapsedMs: number, nowMs: number): void {
    const pace = this.#left / elapsedMs
    this.#pace += weightOf(elapsedMs, PACE_MS) * (pace - this.#pace)
    // An empty queue may have waited for the very clients that it turned away. Taking that for a
    // low capacity would make them wait longer each time.
    if (this.#hasTurnedAway && (!this.#hasRunEmpty || pace > (this.#capacity ?? Infinity))) {
      const known = this.#capacity ?? pace
      this.#capacity = known + weightOf(elapsedMs, CAPACITY_MS) * (pace - known)
    }
    this.#atMs = nowMs
    this.#left = 0
    this.#hasTurnedAway = false
    this.#hasRunEmpty = false
  }

  /** Most transactions that may wait now. */
  get count(): number {
    // mutant: fixed-admission-1
    return Math.min(this.#countMax, Math.max(COUNT_MIN, Math.round(this.#pace * WORK_MS)))
  }

  /**
   * Turns transactions of a client away while others are pending. Returns the milliseconds until it
   * should try again: until then a part of what is pending has left, and what was turned away
   * earlier of this client has had its turn. So each finds capacity, and retries do not make an
   * overload worse.
   */
  turnAway(client: ClientConnection, count: number, pending: number, nowMs: number): number {
    if (nowMs - this.#turnedAwayAtMs > OVERLOAD_GAP_MS) this.#capacity = null
    this.#turnedAwayAtMs = nowMs
    this.#hasTurnedAway = true
    const perMs = this.#capacity ?? Math.max(this.#pace, CAPACITY_GUESSED)
    const capacityMs =
      nowMs + Math.max(RETRY_MS_MIN, perMs > 0 ? pending / perMs / 4 : RETRY_MS_MAX)
    const { endMs, parts } = this.#retries.enter(client, nowMs)
    const latestMs = nowMs + RETRY_MS_MAX
    const turnMs = Math.min(latestMs, Math.max(capacityMs, endMs))
    const workMs = perMs > 0 ? (count * parts) / perMs : 0
    this.#retries.reserve(client, Math.min(latestMs, turnMs + workMs))
    return Math.round(turnMs - nowMs)
  }
}

/** Weight of a new observation in an average over a time. */
function weightOf(elapsedMs: number, averagedMs: number): number {
  return 1 - Math.exp(-elapsedMs / averagedMs)
}
