import type { EventDetail } from '@shardnet/node/client'
import type { CommitEvent } from '@shardnet/protocol/wire'
import { ConfirmationTracker } from './confirmation-tracker.ts'
import { ShardSight } from './shard-sight.ts'

/** What a feed needs of a validator's link; a plain object in tests. */
export interface FeedLink {
  readonly isReady: boolean
  readonly isAnswering: boolean
  probe(height: number): void
  subscribe(detail: EventDetail, fromHeight: number): void
  requestEvent(height: number): void
}

/** How long a height may be held up before it is asked for. */
const STALLED_MS = 300
/** After so many askings another validator sends the whole events. */
const TIMEOUTS_MAX = 2
/** More than a shard at light load makes in that time, or a gap would never close. */
const HEIGHTS_PER_REQUEST = 32
const PROBE_EVERY_MS = 1_000

/**
 * The commit events of one shard, in order and without gaps: the whole events from one validator,
 * digests from the others. Missing events are requested from another validator, and a silent
 * validator is replaced.
 */
export class ShardFeed {
  readonly shard: number
  readonly sight: ShardSight
  readonly #links: readonly FeedLink[]
  readonly #tracker: ConfirmationTracker
  #full = 0
  #stalledHeight = -1
  #askedMs = 0
  #timeouts = 0
  #probedMs = 0

  /** `height`: nothing of ours lies at or below it. `given`: links that have an address. */
  constructor(shard: number, links: readonly FeedLink[], height: number, given: number) {
    this.shard = shard
    this.sight = new ShardSight(shard, given)
    this.#links = links
    this.#tracker = new ConfirmationTracker(links.length, height)
    this.#full = Math.max(
      0,
      links.findIndex((link) => link.isReady),
    )
    links.forEach((_, validator) => this.subscribe(validator))
  }

  get height(): number {
    return this.#tracker.height
  }

  get contradictions(): number {
    return this.#tracker.contradictions.size
  }

  /** A validator connected (again): its feed continues at the next unconfirmed height. */
  subscribe(validator: number): void {
    const link = this.#links[validator]
    if (link?.isReady !== true) return
    link.subscribe(validator === this.#full ? 'full' : 'digests', this.#tracker.height + 1)
  }

  onWelcome(validator: number, height: number): void {
    this.#tracker.claimed[validator] = height
    this.subscribe(validator)
  }

  onDigest(validator: number, height: number, digest: string): void {
    this.#tracker.reportDigest(validator, height, digest)
  }

  onEvent(validator: number, bytes: Uint8Array): void {
    this.#tracker.reportEvent(validator, this.shard, bytes)
  }

  /** Confirmed events that were not taken yet, in order. */
  *confirmed(): Generator<CommitEvent> {
    for (
      let event = this.#tracker.takeConfirmed();
      event !== null;
      event = this.#tracker.takeConfirmed()
    )
      yield event
  }

  /** A validator's connection closed. */
  onLost(validator: number): void {
    if (validator === this.#full) this.#replaceFull()
  }

  /** Requests what is missing for the next height. Called a few times a second. */
  tick(nowMs: number): void {
    this.#watch(nowMs)
    const missing = this.#tracker.missing()
    if (missing === null || missing.height !== this.#stalledHeight) {
      this.#stalledHeight = missing?.height ?? -1
      this.#askedMs = nowMs
      return
    }
    if (nowMs - this.#askedMs < STALLED_MS) return
    this.#askedMs = nowMs
    this.#timeouts += 1
    if (this.#timeouts % TIMEOUTS_MAX === 0) this.#replaceFull()
    const helpers = this.#helpers(missing.agreeing)
    const last = Math.max(
      missing.height,
      Math.min(this.#tracker.highestAgreed, missing.height + HEIGHTS_PER_REQUEST - 1),
    )
    for (const link of helpers)
      for (let height = missing.height; height <= last; height++) link.requestEvent(height)
  }

  #watch(nowMs: number): void {
    const { height, claimed } = this.#tracker
    if (nowMs - this.#probedMs >= PROBE_EVERY_MS) {
      this.#probedMs = nowMs
      for (const link of this.#links) link.probe(height + 1)
    }
    const witnesses = this.#links.map(({ isAnswering }, validator) => {
      return { isAnswering, height: claimed[validator] ?? 0 }
    })
    this.sight.look(nowMs, height, witnesses)
  }

  /**
   * One of the validators that agree, another one at each request; without agreement all of them,
   * as digests are missing too.
   */
  #helpers(agreeing: readonly number[]): FeedLink[] {
    const ready = (validators: readonly number[]): FeedLink[] =>
      validators.flatMap((validator) => this.#links[validator] ?? []).filter((link) => link.isReady)
    const able = ready(agreeing)
    if (able.length === 0) return ready(this.#links.map((_, validator) => validator))
    const chosen = able[this.#timeouts % able.length]
    return chosen === undefined ? [] : [chosen]
  }

  #replaceFull(): void {
    const former = this.#full
    for (let step = 1; step < this.#links.length; step++) {
      const candidate = (former + step) % this.#links.length
      if (this.#links[candidate]?.isReady !== true) continue
      this.#full = candidate
      this.subscribe(former)
      this.subscribe(candidate)
      return
    }
  }
}
