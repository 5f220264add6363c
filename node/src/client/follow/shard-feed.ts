import type { EventDetail } from '../stream-protocol.ts'
import type { CommitEvent } from '@shardnet/protocol/wire'
import { ConfirmationTracker, type CommitteeLookup } from './confirmation-tracker.ts'
import { ShardVisibility } from './shard-visibility.ts'

/**
 * The part of a validator's link that a `ShardFeed` uses to get commit events; a plain object in
 * tests.
 */
export interface FeedLink {
  readonly isAnswering: boolean
  probe(height: number): void
  subscribe(detail: EventDetail, fromHeight: number): void
  requestEvent(height: number): void
}

/**
 * The time for which a shard's next block may stay unconfirmed before its commit event is
 * requested.
 */
const STALLED_MS = 300
/**
 * The time by which the whole commit events may lag behind the agreed digests, although they keep
 * coming, before another validator is chosen to send them.
 */
const TRAILING_MS = 2_000
/**
 * The number of timeouts after which another validator is chosen to send the whole commit events.
 */
const TIMEOUTS_MAX = 2
/**
 * The most heights whose commit events are requested at once; it must exceed the blocks that a
 * shard makes meanwhile.
 */
const HEIGHTS_PER_REQUEST = 32
/** The number of timeouts for one height from which more validators have to be heard. */
const HELD_UP_TIMEOUTS = 3
/** The time for which they stay, so that liars cannot hold a shard up again and again. */
const HELD_UP_MS = 600_000
/** The time without a vouched event after which the feed hears the validators itself again. */
const VOUCHED_MS = 3_000
/** The time that it then takes to connect to them, and the time for which it stays with them. */
const RECONNECT_MS = 2_000
const UNVOUCHED_MS = 60_000
const PROBE_EVERY_MS = 1_000

/**
 * The commit events of one shard, in order and without gaps: the whole events from one validator,
 * digests from the others. Missing events are requested from another validator, and a silent
 * validator is replaced.
 */
export class ShardFeed {
  readonly shard: number
  readonly sight: ShardVisibility
  /** The links to the validators that are connected and sit in this shard, by validator number. */
  readonly #links = new Map<number, FeedLink>()
  readonly #tracker: ConfirmationTracker
  #full: number | undefined
  #stalledHeight = -1
  #askedMs = 0
  #timeouts = 0
  #timeoutsOfHeight = 0
  #heldUpUntilMs = Number.NEGATIVE_INFINITY
  /** The times of the last tick, of the last vouched event, and of the last end of such events. */
  #nowMs = 0
  #vouchedMs: number | null = null
  #unvouchedMs = Number.NEGATIVE_INFINITY
  #probedMs = 0
  /** A height that f + 1 validators had agreed on, and the time by which it is to be confirmed. */
  #awaited = { height: 0, dueMs: 0 }
  /** A height that the fastest followed validator had, and the deadline for f + 1 to reach it. */
  #leading = { height: 0, dueMs: 0 }

  /** Creates the feed of a shard's events above `height`. */
  constructor(shard: number, membersOf: CommitteeLookup, height: number) {
    this.shard = shard
    this.sight = new ShardVisibility(shard)
    this.#tracker = new ConfirmationTracker(membersOf, height)
  }

  get height(): number {
    return this.#tracker.height
  }

  /** The highest height that a validator has reported on its current connection. */
  claimedHeight(validator: number): number {
    return this.#tracker.claimed.get(validator) ?? 0
  }

  /** The state that decides how many streams the shard needs; see `countStreams`. */
  get state(): 'usual' | 'heldUp' | 'vouched' {
    if (this.#vouchedMs !== null) return 'vouched'
    return this.#nowMs < this.#heldUpUntilMs ? 'heldUp' : 'usual'
  }

  get contradictions(): number {
    return this.#tracker.contradictions.size
  }

  /**
   * Adds a validator that has connected or reconnected, and subscribes to its commit events from
   * the next unconfirmed height.
   */
  onWelcome(validator: number, link: FeedLink, height: number): void {
    this.#links.set(validator, link)
    this.#tracker.claimed.set(validator, height)
    this.#full ??= validator
    this.#subscribe(validator)
  }

  onDigest(validator: number, height: number, digest: string): void {
    this.#tracker.reportDigest(validator, height, digest)
  }

  /**
   * Records a validator's whole commit event. Returns the configuration that it names, or null if
   * the event is unusable.
   */
  onEvent(validator: number, bytes: Uint8Array): number | null {
    return this.#tracker.reportEvent(validator, this.shard, bytes)
  }

  /** Records an event that a trusted client has confirmed. One that leaves a gap is ignored. */
  onVouched(event: CommitEvent): void {
    const isTimely = event.height === this.height || event.height === this.height + 1
    if (isTimely && this.#nowMs - this.#unvouchedMs >= UNVOUCHED_MS) this.#vouchedMs = this.#nowMs
    this.#tracker.vouch(event)
  }

  /** Yields a shard's confirmed commit events that were not yielded before, in order. */
  *confirmed(): Generator<CommitEvent> {
    for (
      let event = this.#tracker.takeConfirmed();
      event !== null;
      event = this.#tracker.takeConfirmed()
    )
      yield event
  }

  /**
   * Removes a validator whose connection closed, and chooses another if it was the one that sent
   * the whole commit events.
   */
  onLost(validator: number): void {
    this.#links.delete(validator)
    if (validator === this.#full) this.#replaceEventSender()
  }

  /** Requests a shard's missing commit events from its validators. Call it a few times a second. */
  tick(nowMs: number, members: readonly number[]): void {
    this.#nowMs = nowMs
    if (nowMs - (this.#vouchedMs ?? nowMs) >= VOUCHED_MS) this.#endVouching()
    this.#watch(nowMs, members)
    if (this.#isOutrun(nowMs)) this.#heldUpUntilMs = nowMs + HELD_UP_MS
    const missing = this.#tracker.missing()
    if (this.#isTrailing(nowMs)) this.#replaceEventSender(missing?.agreeing)
    if (missing === null || missing.height !== this.#stalledHeight) {
      this.#stalledHeight = missing?.height ?? -1
      this.#askedMs = nowMs
      this.#timeoutsOfHeight = 0
      return
    }
    if (nowMs - this.#askedMs < STALLED_MS) return
    this.#askedMs = nowMs
    this.#timeouts += 1
    if (missing.agreeing.length === 0 && ++this.#timeoutsOfHeight >= HELD_UP_TIMEOUTS) {
      if (this.#hasOwnStreams) this.#heldUpUntilMs = nowMs + HELD_UP_MS
      else this.#endVouching()
    }
    const isFullBehind =
      missing.agreeing.length > 0 && this.claimedHeight(this.#full ?? -1) < missing.height
    if (isFullBehind || this.#timeouts % TIMEOUTS_MAX === 0)
      this.#replaceEventSender(missing.agreeing)
    const helpers = this.#chooseHelpers(missing.agreeing)
    const last = Math.max(
      missing.height,
      Math.min(this.#tracker.highestAgreed, missing.height + HEIGHTS_PER_REQUEST - 1),
    )
    for (const link of helpers)
      for (let height = missing.height; height <= last; height++) link.requestEvent(height)
  }

  get #hasOwnStreams(): boolean {
    return this.#vouchedMs === null && this.#nowMs - this.#unvouchedMs >= RECONNECT_MS
  }

  #endVouching(): void {
    if (this.#vouchedMs !== null) this.#unvouchedMs = this.#nowMs
    this.#vouchedMs = null
  }

  /**
   * Whether a height that f + 1 validators agreed on has stayed unconfirmed for too long. A
   * validator that sends commit events one at a time could otherwise lag for ever unnoticed.
   */
  #isTrailing(nowMs: number): boolean {
    const { height, highestAgreed } = this.#tracker
    const isAwaited = height < this.#awaited.height
    if (isAwaited && nowMs < this.#awaited.dueMs) return false
    this.#awaited = { height: highestAgreed, dueMs: nowMs + TRAILING_MS }
    return isAwaited
  }

  /**
   * Whether f + 1 of the followed validators have taken too long to reach a height that one of them
   * had. A few slow ones would otherwise set the pace, although the shard has enough quick ones.
   */
  #isOutrun(nowMs: number): boolean {
    const { claimed, height, highestAgreed } = this.#tracker
    const isAhead = Math.max(height, highestAgreed) < this.#leading.height && this.#hasOwnStreams
    if (isAhead && nowMs < this.#leading.dueMs) return false
    const heights = this.#links.keys().map((validator) => claimed.get(validator) ?? 0)
    this.#leading = { height: Math.max(0, ...heights), dueMs: nowMs + TRAILING_MS }
    return isAhead
  }

  #watch(nowMs: number, members: readonly number[]): void {
    const { height, claimed } = this.#tracker
    if (nowMs - this.#probedMs >= PROBE_EVERY_MS) {
      this.#probedMs = nowMs
      for (const link of this.#links.values()) link.probe(height + 1)
    }
    const witnesses = members.map((validator) => {
      // The client that vouches for the shard also reports when it cannot be observed.
      if (!this.#hasOwnStreams) return { isAnswering: true, height }
      const isAnswering = this.#links.get(validator)?.isAnswering ?? false
      return { isAnswering, height: claimed.get(validator) ?? 0 }
    })
    this.sight.recordPoll(nowMs, height, witnesses)
  }

  /**
   * Chooses the validators to ask for missing commit events: in rotation one of those that agree on
   * an event's hash, or all if none agree, since hashes are then missing too.
   */
  #chooseHelpers(agreeing: readonly number[]): FeedLink[] {
    const able = agreeing.flatMap((validator) => this.#links.get(validator) ?? [])
    if (able.length === 0) return [...this.#links.values()]
    const chosen = able[this.#timeouts % able.length]
    return chosen === undefined ? [] : [chosen]
  }

  /**
   * Chooses the next validator as the one that sends the whole commit events; one of `preferred`,
   * if any is connected.
   */
  #replaceEventSender(preferred: readonly number[] = []): void {
    const former = this.#full
    const able = preferred.filter((validator) => this.#links.has(validator))
    const all = (able.length > 0 ? able : [...this.#links.keys()]).sort((a, b) => a - b)
    this.#full = all.find((validator) => validator > (former ?? -1)) ?? all[0]
    if (this.#full === former) return
    this.#subscribe(former)
    this.#subscribe(this.#full)
  }

  #subscribe(validator: number | undefined): void {
    const detail = validator === this.#full ? 'full' : 'digests'
    this.#links.get(validator ?? -1)?.subscribe(detail, this.#tracker.height + 1)
  }
}
