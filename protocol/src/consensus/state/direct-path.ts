import type { Hash } from '../../primitives/hash.ts'
import type { BlockBody } from '../../wire/block.ts'
import { OUTBOX_MESSAGE_BYTES } from '../../wire/outbox-message.ts'
import type { Parcel } from '../../wire/peer-message.ts'
import { BUSY_PAUSE_MS_MIN } from '../parameters.ts'
import type { BatchEntry } from './batch-pool.ts'
import { SpreadTime } from './spread-time.ts'

/** Ordered bytes a second up to which a load is light on any links: about 1,200 transfers. */
const LIGHT_BYTES_PER_SECOND_MIN = 200_000
/** The fraction of a proposer's batch of parcels that a light load may fill in one view. */
const LIGHT_BATCH_SHARE = 0.5
/**
 * The share of a busy shard's pause between blocks in which one view's transactions have to reach a
 * quorum, for the direct path to stay open above `LIGHT_BYTES_PER_SECOND_MIN`. With more, views
 * queue behind their proposers' uplinks.
 */
const SPREAD_SHARE_MAX = 0.7
/**
 * The fraction of the direct path's limits on load and time to which those have to fall for a
 * closed path to open again.
 */
const LIGHT_AGAIN_SHARE = 0.75
/**
 * The time over which the ordered bytes are averaged, to tell whether the load is light enough for
 * the direct path.
 */
const AVERAGED_MS = 1_000

/**
 * The first and the longest pause of the direct path after a parcel has timed out, in view
 * timeouts.
 */
const PAUSE_TIMEOUTS = { first: 0.5, most: 16 }
/**
 * A pause of the direct path doubles if the last one ended fewer than this many view timeouts ago.
 */
const RELAPSE_TIMEOUTS = 3

/** A parcel's position in a proposer's batch: `index` counts the transactions before it. */
export interface ParcelPlace {
  readonly digest: Hash
  readonly index: number
}

/** A parcel of our clients, from the host's input until it is final or returned. */
export class OwnParcel {
  readonly id: number
  readonly body: Uint8Array
  readonly count: number
  readonly sinceMs: number
  readonly #views: number[] = []
  readonly #places = new Map<number, ParcelPlace>()

  constructor(id: number, { body, count }: Omit<Parcel, 'view'>, nowMs: number) {
    this.id = id
    this.body = body
    this.count = count
    this.sinceMs = nowMs
  }

  /** The views to whose proposers the parcel was sent, in order. */
  get views(): readonly number[] {
    return this.#views
  }

  /** The parcel's position in each author's newest batch that contains it. */
  get places(): ReadonlyMap<number, ParcelPlace> {
    return this.#places
  }

  onSent(view: number): void {
    this.#views.push(view)
  }

  onPlaced(author: number, place: ParcelPlace): void {
    this.#places.set(author, place)
  }
}

/** A parcel that waits for a proposal of ours. */
export interface HeldParcel extends Parcel {
  readonly from: number
  readonly isChecked: boolean
}

/**
 * The state of the direct path: the parcels that we sent, those that we hold as a proposer, and the
 * load of the shard. It is in memory only, because no client has an answer for any of it.
 */
export class DirectPath {
  /** Whether we would bring one view's transactions to a quorum in time, as its proposer. */
  readonly spread = new SpreadTime()
  readonly #quickBytesPerSecond: number
  readonly #own = new Map<number, OwnParcel>()
  readonly #held = new Map<number, HeldParcel>()
  #nextCheck = 1
  #isTimerSet = false
  #orderedBytes = 0
  #orderedAtMs = 0
  #wasLight = true
  #pauseMs = 0
  #pauseEndMs = -Infinity

  /** @param batchBytesMax the size limit of a proposer's batch of parcels. */
  constructor(batchBytesMax: number) {
    const filled = (LIGHT_BATCH_SHARE * batchBytesMax * 1_000) / BUSY_PAUSE_MS_MIN
    this.#quickBytesPerSecond = Math.max(LIGHT_BYTES_PER_SECOND_MIN, filled)
  }

  /** Our own parcels by the host's id, oldest first. */
  get own(): ReadonlyMap<number, OwnParcel> {
    return this.#own
  }

  /** The parcels that we hold as a proposer, by check number, in order of arrival. */
  get held(): ReadonlyMap<number, HeldParcel> {
    return this.#held
  }

  get isEmpty(): boolean {
    return this.#own.size === 0 && this.#held.size === 0
  }

  addOwn(parcel: OwnParcel): void {
    this.#own.set(parcel.id, parcel)
  }

  /**
   * Forgets a parcel of ours that is final or returned, also if we hold it for a turn of our own.
   */
  dropOwn({ id, body }: OwnParcel): void {
    this.#own.delete(id)
    for (const [check, parcel] of this.#held) if (parcel.body === body) this.#held.delete(check)
  }

  /**
   * Holds a parcel for a proposal of ours, and returns the id under which the host checks its
   * transactions.
   */
  hold(parcel: HeldParcel): number {
    this.#held.set(this.#nextCheck, parcel)
    return this.#nextCheck++
  }

  /** Keeps a valid parcel for our proposal, and drops any other. */
  onChecked(check: number, isValid: boolean): void {
    const parcel = this.#held.get(check)
    if (parcel !== undefined && isValid) this.#held.set(check, { ...parcel, isChecked: true })
    else this.#held.delete(check)
  }

  heldFor(view: number): HeldParcel[] {
    return [...this.#held.values()].filter((parcel) => parcel.view === view)
  }

  dropHeldBelow(view: number): void {
    for (const [check, parcel] of this.#held) if (parcel.view < view) this.#held.delete(check)
  }

  /** Returns whether the parcel timer has to be set, and marks it as set. */
  takeTimer(): boolean {
    if (this.#isTimerSet) return false
    this.#isTimerSet = true
    return true
  }

  onTimer(): void {
    this.#isTimerSet = false
  }

  /**
   * Pauses the direct path after a parcel has timed out. The pause grows if that keeps happening.
   */
  pause(nowMs: number, viewTimeoutMs: number): void {
    if (this.isPaused(nowMs)) return
    const isRelapse = nowMs - this.#pauseEndMs < RELAPSE_TIMEOUTS * viewTimeoutMs
    const pauseMs = isRelapse ? 2 * this.#pauseMs : PAUSE_TIMEOUTS.first * viewTimeoutMs
    this.#pauseMs = Math.min(pauseMs, PAUSE_TIMEOUTS.most * viewTimeoutMs)
    this.#pauseEndMs = nowMs + this.#pauseMs
  }

  isPaused(nowMs: number): boolean {
    return nowMs < this.#pauseEndMs
  }

  /**
   * Begins to time a new batch of ours. One of our own clients has only a part of a view's
   * transactions, so it gets only that part of the time. A closed path thus opens without a trial.
   */
  onOwnBatch({ digest, isDirect, body }: BatchEntry, pauseMs: number, nowMs: number): void {
    const viewMs = Math.max(pauseMs, BUSY_PAUSE_MS_MIN)
    const viewBytes = (this.measureBytesPerSecond(nowMs) * viewMs) / 1_000
    const part = isDirect ? 1 : Math.min(1, body.length / viewBytes) * LIGHT_AGAIN_SHARE
    this.spread.begin(digest, part * SPREAD_SHARE_MAX * viewMs, nowMs)
  }

  /** Adds a final block's bytes to the measured load. */
  onFinal({ batches, imports }: BlockBody, nowMs: number): void {
    this.#wasLight = this.isLight(nowMs)
    this.#orderedBytes = this.#decayOrderedBytes(nowMs)
    this.#orderedAtMs = nowMs
    for (const { length } of batches) this.#orderedBytes += length
    for (const { count } of imports) this.#orderedBytes += count * OUTBOX_MESSAGE_BYTES
    this.#wasLight = this.isLight(nowMs)
  }

  /** Whether final blocks have ordered so little of late that the direct path is the faster one. */
  isLight(nowMs: number): boolean {
    const perSecond = this.measureBytesPerSecond(nowMs)
    const limit = this.spread.isQuick ? this.#quickBytesPerSecond : LIGHT_BYTES_PER_SECOND_MIN
    return perSecond <= limit * (this.#wasLight ? 1 : LIGHT_AGAIN_SHARE)
  }

  /** The shard's load: the bytes a second that final blocks have ordered of late. */
  measureBytesPerSecond(nowMs: number): number {
    return (this.#decayOrderedBytes(nowMs) * 1_000) / AVERAGED_MS
  }

  #decayOrderedBytes(nowMs: number): number {
    return this.#orderedBytes * Math.exp((this.#orderedAtMs - nowMs) / AVERAGED_MS)
  }
}
