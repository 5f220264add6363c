/**
 * The relay decides which bundles this validator pushes to other shards. One sender could be
 * faulty, and sending from all members to all would multiply the traffic. So in a committee of up
 * to 16, f + 1 members in rotation each push new messages to two members of the destination. The
 * turn follows from the message number and the attempt. Unacknowledged messages are sent again,
 * after a timeout that doubles up to a maximum. A bundle also acknowledges the messages of the
 * opposite direction, and one without messages is sent if there is nothing else to carry that.
 *
 * Above 16 members, three senders are drawn for each attempt, about a third of the seats apart,
 * because neighbouring seats often fail together. They push to the same two receivers.
 *
 * When a shard that owes an acknowledgement is heard after a timeout of silence, a partition has
 * probably ended. Its messages are then sent once more, without waiting for the doubled timeout.
 *
 * An acknowledgement of only some messages postpones a resend for a bounded time. Otherwise a
 * Byzantine sender could postpone it for ever, by delivering lost messages one at a time.
 *
 * Above 8 shards, small bundles of new messages are paced to about one per destination in
 * `shards` × 50 ms, because each costs the destination's validators a certificate check.
 *
 * Safety does not depend on any of this: the destination checks each bundle, and takes each message
 * once. `node/src/host/chain/relay-pusher.ts` reports blocks and time to the relay, sets its
 * timeouts, and builds and sends the bundles that it orders.
 */
import { ALL_TO_ALL_SIZE_MAX } from '../consensus/parameters.ts'
import { must, mustHold } from '../primitives/errors.ts'
import { Random } from '../primitives/random.ts'
import type { BlockHeader, CertifiedHeader } from '../wire/block.ts'
import { faultyMaxOf } from '../wire/committee.ts'
import { MESSAGES_PER_BUNDLE_MAX, type PairState } from '../wire/import-bundle.ts'

/**
 * The number of destination validators that each sender pushes a bundle to. They forward it inside
 * their committee.
 */
const RECEIVERS_PER_SENDER = 2
/**
 * The number of senders of a bundle in a large committee. With f faulty members, all three are
 * faulty in 4 % of the attempts.
 */
const SENDERS_OF_LARGE = 3
/**
 * The largest number of shards at which bundles are not paced, so that each block may send one to
 * each shard.
 */
const UNPACED_SHARDS_MAX = 8
/**
 * The interval between a pair's paced bundles, in milliseconds per shard of the network. Every
 * validator then checks 20 certificates of other shards a second, and two blocks in 3 s can name
 * all bundles.
 */
const PACE_PER_SHARD_MS = 50
/**
 * The messages per committee member from which a bundle is not paced, since they cost about as much
 * as the bundle itself.
 */
const UNPACED_PER_MEMBER = 32
/**
 * The messages per shard that an unpaced bundle also needs, or blocks would have no room to name
 * all such bundles.
 */
const UNPACED_PER_SHARD = 8
/**
 * The time that a block counts as for the relay's pacing of bundles, while the timestamps of
 * headers stand still.
 */
const STILL_BLOCK_MS = 250
/**
 * The number of parts of the outbox window. After importing one part we acknowledge at once, even
 * with no messages to send.
 */
const WINDOW_PARTS = 8
/** The messages that may be in flight to a shard, however small the outbox window is. */
const UNDER_WAY_MIN = 4 * MESSAGES_PER_BUNDLE_MAX

/** Returns the time between two small bundles to one shard, in milliseconds; 0 among few shards. */
export function computeRelayPaceMs(shards: number): number {
  return shards > UNPACED_SHARDS_MAX ? shards * PACE_PER_SHARD_MS : 0
}

/**
 * Returns the number of members of a committee of this size that push each bundle to the
 * destination shard.
 */
export function countRelaySenders(size: number): number {
  return size > ALL_TO_ALL_SIZE_MAX ? SENDERS_OF_LARGE : faultyMaxOf(size) + 1
}

/** A relay's seat, the committee sizes and its timeouts in milliseconds. */
export interface RelayParameters {
  readonly shard: number
  readonly validator: number
  /** Validators per shard, by shard. */
  readonly committeeSizes: readonly number[]
  readonly outboxWindow: number
  /**
   * The wait for a shard to acknowledge a bundle before the next relays resend it; it doubles up to
   * `resendMaxMs`.
   */
  readonly resendFirstMs: number
  readonly resendMaxMs: number
  /** The longest time before we acknowledge imported messages to their source. */
  readonly acknowledgeMs: number
}

/**
 * An instruction to a relay to build a bundle, proved by a certified header, and push it to some
 * validators of the destination shard.
 */
export interface RelayOrder extends CertifiedHeader {
  readonly destination: number
  readonly validators: readonly number[]
  readonly first: number
  /** The most messages to include in a relayed bundle; 0 makes a bundle that only acknowledges. */
  readonly countMax: number
}

/** A block of ours with its own commit certificate. */
export interface RelayCommit extends CertifiedHeader {
  /**
   * The state of the message exchange with each other shard, as a block's outbox root covers it;
   * null if our ledger lacks it, so that others must relay.
   */
  readonly pairs: readonly (PairState | null)[] | null
  readonly nowMs: number
}

/**
 * The relay's state for one destination shard. Sequence numbers are of the outbox to it, except
 * `reported`, which is of the other direction.
 */
interface Route {
  readonly destination: number
  acknowledged: number
  /**
   * The sequence number below which all outbox messages to one shard were relayed once, by the
   * members whose turn it was.
   */
  sent: number
  attempt: number
  timeoutMs: number
  deadlineMs: number
  reported: number
  reportedMs: number
  repeatedMs: number
  /** The time at which a bundle of that shard last reached us, or one of our blocks. */
  heardMs: number
  /**
   * The sequence number up to which outbox messages had been sent when the relay's resend timer
   * began. Partial acknowledgements postpone the deadline until `latestMs` at most.
   */
  awaited: number
  latestMs: number
}

interface OutboxProof extends CertifiedHeader {
  readonly pairs: readonly (PairState | null)[]
  /**
   * The time at which this certified header became the relay's proof of our outboxes, by our own
   * clock.
   */
  readonly sinceMs: number
}

/** Decides which bundles this validator pushes to which validators of other shards, and when. */
export class Relay {
  readonly #parameters: RelayParameters
  readonly #size: number
  /** Minimum time between two bundles to one shard; 0 in a network of few shards. */
  readonly #paceMs: number
  readonly #routes: readonly Route[]
  #exposed: OutboxProof | null = null
  #nowMs = 0

  constructor(parameters: RelayParameters) {
    const { shard, committeeSizes, resendFirstMs } = parameters
    this.#parameters = parameters
    this.#size = must(committeeSizes[shard], 'size of the own committee')
    mustHold(parameters.validator < this.#size, 'validator is of the committee')
    this.#paceMs = computeRelayPaceMs(committeeSizes.length)
    const destinations = committeeSizes.keys().filter((destination) => destination !== shard)
    this.#routes = Array.from(destinations, (destination) => ({
      destination,
      acknowledged: 0,
      sent: 0,
      attempt: 0,
      timeoutMs: resendFirstMs,
      deadlineMs: 0,
      reported: 0,
      reportedMs: 0,
      repeatedMs: 0,
      heardMs: 0,
      awaited: 0,
      latestMs: 0,
    }))
  }

  /** The certified header that currently proves our outgoing messages; null at first. */
  get proof(): CertifiedHeader | null {
    return this.#exposed
  }

  /**
   * Takes a block of our shard with its own commit certificate, which proves the outbox that its
   * header shows. Returns the bundles to push now.
   */
  onCommitted(commit: RelayCommit): RelayOrder[] {
    const { header, certificate, pairs, nowMs } = commit
    this.#nowMs = Math.max(this.#nowMs, nowMs)
    if (pairs === null || header.executed.height <= (this.#exposed?.header.executed.height ?? 0))
      return []
    const before = this.#exposed?.header ?? null
    this.#exposed = { header, certificate, pairs, sinceMs: this.#nowMs }
    const orders: RelayOrder[] = []
    for (const route of this.#routes)
      if (before === null || this.#isDue(route, before, header))
        orders.push(...this.#sendNew(route))
    return orders
  }

  /** Records that the destination has imported our messages below `inNext`. */
  onAcknowledged(destination: number, inNext: number): void {
    const route = this.#routeTo(destination)
    if (route === undefined || inNext <= route.acknowledged) return
    route.acknowledged = inNext
    route.sent = Math.max(route.sent, inNext)
    // mutant: trickled-acknowledgements
    if (inNext < route.awaited)
      route.deadlineMs = Math.min(this.#computeDeadline(route), route.latestMs)
    else this.#restartTimer(route)
  }

  /**
   * Returns an acknowledgement for a source that pushed messages again which we imported long ago.
   * Only the receiver of the repetition knows of it, so it answers out of turn, at most once per
   * `acknowledgeMs`. The answer has no messages, so it is valid whatever the source has imported,
   * and is no larger than the repetition.
   */
  onRepeated(source: number, nowMs: number): RelayOrder[] {
    this.#nowMs = Math.max(this.#nowMs, nowMs)
    const route = this.#routeTo(source)
    const pair = route === undefined ? null : this.#pairOf(route)
    if (route === undefined || pair === null) return []
    if (this.#nowMs < route.repeatedMs + this.#parameters.acknowledgeMs) return []
    route.repeatedMs = this.#nowMs
    return [this.#buildOrder(route, pair.outSequence, 0, this.#parameters.validator)]
  }

  /**
   * Records a bundle of another shard, and returns a resend of overdue messages if that shard was
   * silent for the first timeout. All members see a bundle in a `block`, so they keep to their
   * turns. Few get a `push`, so those send out of turn. The resend timer runs on unchanged.
   */
  onHeard(source: number, by: 'block' | 'push', nowMs: number): RelayOrder[] {
    this.#nowMs = Math.max(this.#nowMs, nowMs)
    const route = this.#routeTo(source)
    if (route === undefined) return []
    const silentMs = this.#nowMs - route.heardMs
    route.heardMs = this.#nowMs
    const pair = this.#pairOf(route)
    if (pair === null || route.attempt === 0) return []
    if (silentMs < this.#parameters.resendFirstMs + 2 * this.#paceMs) return []
    if (by === 'block') return this.#sendFrom(route, pair, route.acknowledged)
    return this.#buildOrders(route, route.acknowledged, this.#parameters.validator)
  }

  /**
   * Advances the relay's clock, and returns the orders for the bundle resends and acknowledgements
   * that are due.
   */
  onTick(nowMs: number): RelayOrder[] {
    this.#nowMs = Math.max(this.#nowMs, nowMs)
    if (this.#paceMs === 0)
      return this.#routes.flatMap((route) => [...this.#resend(route), ...this.#acknowledge(route)])
    // The next block of an idle shard may be minutes away, and all senders hold the same last one.
    const isQuiet = this.#nowMs >= (this.#exposed?.sinceMs ?? 0) + 2 * this.#paceMs
    const orders: RelayOrder[] = []
    for (const route of this.#routes) {
      if (this.#nowMs >= route.deadlineMs) orders.push(...this.#resend(route))
      if (isQuiet) orders.push(...this.#sendNew(route))
    }
    return orders
  }

  #routeTo(destination: number): Route | undefined {
    const { shard } = this.#parameters
    if (destination === shard) return undefined
    return this.#routes[destination < shard ? destination : destination - 1]
  }

  /**
   * Whether the relay's pacing lets a bundle go to a shard with this block. Headers decide, so that
   * all validators choose the same block, and each pair has its own moment. A pair with many
   * waiting messages does not wait: that would save little, and its window could fill up.
   */
  #isDue(route: Route, before: BlockHeader, header: BlockHeader): boolean {
    const pair = this.#pairOf(route)
    if (this.#paceMs === 0 || pair === null) return true
    // After a header from the future, times rise by 1 ms a block for up to a minute.
    const isStill = header.timeMs - before.timeMs <= header.height - before.height
    const offsetMs = (route.destination - this.#parameters.shard) * PACE_PER_SHARD_MS
    const computePeriod = ({ height, timeMs }: BlockHeader) =>
      Math.floor(((isStill ? height * STILL_BLOCK_MS : timeMs) + offsetMs) / this.#paceMs)
    const waiting = Math.max(pair.outSequence - route.sent, pair.inNext - route.reported)
    const shards = this.#parameters.committeeSizes.length
    const unpacedMin = Math.max(UNPACED_PER_MEMBER * this.#size, UNPACED_PER_SHARD * shards)
    const isLarge = waiting >= unpacedMin || this.#fillsWindowPart(waiting)
    return isLarge || computePeriod(header) !== computePeriod(before)
  }

  #fillsWindowPart(messages: number): boolean {
    return messages >= this.#parameters.outboxWindow / WINDOW_PARTS
  }

  #pairOf(route: Route): PairState | null {
    return this.#exposed?.pairs[route.destination] ?? null
  }

  #sendNew(route: Route): RelayOrder[] {
    const pair = this.#pairOf(route)
    if (pair === null) return []
    // Escrows make an outbox longer than its window. The rest waits for acknowledgements, and
    // follows in whole bundles.
    const underWayMax = Math.max(this.#parameters.outboxWindow, UNDER_WAY_MIN)
    const bundles = Math.ceil(
      (route.acknowledged + underWayMax - route.sent) / MESSAGES_PER_BUNDLE_MAX,
    )
    const end = Math.min(pair.outSequence, route.sent + bundles * MESSAGES_PER_BUNDLE_MAX)
    if (end <= route.sent) return this.#acknowledge(route)
    const from = route.sent
    route.sent = end
    if (from === route.acknowledged) this.#restartTimer(route)
    return this.#sendFrom(route, pair, from)
  }

  #resend(route: Route): RelayOrder[] {
    const pair = this.#pairOf(route)
    if (pair === null || route.sent === route.acknowledged || this.#nowMs < route.deadlineMs)
      return []
    route.attempt += 1
    route.timeoutMs = Math.min(route.timeoutMs * 2, this.#parameters.resendMaxMs)
    this.#setDeadline(route)
    return this.#sendFrom(route, pair, route.acknowledged)
  }

  /**
   * Returns the relay order for a bundle without messages, if an acknowledgement of our imports is
   * due.
   */
  #acknowledge(route: Route): RelayOrder[] {
    const pair = this.#pairOf(route)
    // mutant: no-acknowledgement-1
    if (pair === null || pair.inNext <= route.reported) return []
    const isMuch = this.#fillsWindowPart(pair.inNext - route.reported)
    if (!isMuch && this.#nowMs < route.reportedMs + this.#parameters.acknowledgeMs) return []
    this.#noteReported(route, pair)
    const place = this.#findSenderIndex(route, pair.inNext)
    return place === null ? [] : [this.#buildOrder(route, pair.outSequence, 0, place)]
  }

  /**
   * Returns the relay orders that send all unacknowledged outbox messages from a sequence number
   * on, in bundles of the largest size; none if it is not our turn.
   */
  #sendFrom(route: Route, pair: PairState, from: number): RelayOrder[] {
    this.#noteReported(route, pair)
    const place = this.#findSenderIndex(route, from)
    return place === null ? [] : this.#buildOrders(route, from, place)
  }

  #buildOrders(route: Route, from: number, place: number): RelayOrder[] {
    const orders: RelayOrder[] = []
    for (let first = from; first < route.sent; first += MESSAGES_PER_BUNDLE_MAX) {
      orders.push(this.#buildOrder(route, first, MESSAGES_PER_BUNDLE_MAX, place))
    }
    return orders
  }

  /**
   * Returns our index among the f + 1 relays that send a bundle, or null if we are none of them.
   * The turn goes by message number, not by the header's height: validators see certificates of
   * different blocks, but agree on where the unsent messages start.
   */
  #findSenderIndex(route: Route, sequence: number): number | null {
    if (this.#size > ALL_TO_ALL_SIZE_MAX) return this.#drawSenderIndex(route, sequence)
    const senders = countRelaySenders(this.#size)
    const turn = (sequence + route.destination + route.attempt * senders) % this.#size
    const place = (this.#parameters.validator - turn + this.#size) % this.#size
    return place < senders ? place : null
  }

  /**
   * Returns our sender index in a large committee, or null. Senders are drawn a third of the seats
   * apart, since neighbours often fail together. All get the same index and so the same receivers,
   * each of which sends to all.
   */
  #drawSenderIndex(route: Route, sequence: number): number | null {
    const { shard, validator } = this.#parameters
    // A Byzantine sender chooses where a resend begins, so that must not choose who sends it.
    const seed = sequence === route.acknowledged && route.attempt > 0 ? route.awaited : sequence
    const turn = new Random(seed, `relay ${shard} ${route.destination} ${route.attempt}`)
    const distance = (validator + turn.below(this.#size)) % this.#size
    const apart = Math.ceil(this.#size / SENDERS_OF_LARGE)
    return distance % apart === 0 ? turn.below(this.#size) : null
  }

  #buildOrder(route: Route, first: number, countMax: number, place: number): RelayOrder {
    const { header, certificate } = must(this.#exposed, 'something is exposed')
    const { destination } = route
    const size = must(this.#parameters.committeeSizes[destination], 'size of a committee')
    const isLarge = size > ALL_TO_ALL_SIZE_MAX
    const start = isLarge
      ? place + Math.floor(Math.max(0, first - route.acknowledged) / MESSAGES_PER_BUNDLE_MAX)
      : first + route.attempt + place * RECEIVERS_PER_SENDER
    const count = Math.min(RECEIVERS_PER_SENDER, size)
    const apart = isLarge ? Math.floor(size / count) : 1
    const validators = Array.from({ length: count }, (_, i) => (start + i * apart) % size)
    return { destination, validators, first, countMax, header, certificate }
  }

  #noteReported(route: Route, pair: PairState): void {
    route.reported = Math.max(route.reported, pair.inNext)
    route.reportedMs = this.#nowMs
  }

  #restartTimer(route: Route): void {
    route.attempt = 0
    route.timeoutMs = this.#parameters.resendFirstMs
    route.awaited = route.sent
    this.#setDeadline(route)
  }

  #setDeadline(route: Route): void {
    route.deadlineMs = this.#computeDeadline(route)
    route.latestMs = route.deadlineMs - route.timeoutMs + this.#parameters.resendMaxMs
  }

  /**
   * Returns the time at which the relay resends a bundle if no acknowledgement comes, allowing for
   * the other shard's pacing.
   */
  #computeDeadline(route: Route): number {
    return this.#nowMs + route.timeoutMs + 2 * this.#paceMs
  }
}
