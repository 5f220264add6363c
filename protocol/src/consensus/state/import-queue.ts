import { must } from '../../primitives/errors.ts'
import type { Hash } from '../../primitives/hash.ts'
import type { ImportBundle } from '../../wire/import-bundle.ts'
import { type Claim, compareUse, keyOf, overflowOf } from './import-claims.ts'
import { LeakyBuckets } from './leaky-buckets.ts'

/**
 * What all bundles that no final block orders may cost together, in checks of an ed25519 signature:
 * 15 % of a slow core. The burst holds 16 full bundles or 150 small ones on their way to a block.
 */
const SHARE = { perSecond: 500, burst: 1_500 }

/** A bundle that waits for its check, or the offer of one that waits to be requested. */
export interface Waiting extends Claim {
  /** Null for an offer. */
  readonly bundle: ImportBundle | null
  /** Null for a relay's bundle, which is not hashed before its turn. */
  readonly digest: Hash | null
  /** What our request for this bundle has cost. */
  readonly paid?: number
  /** Of an offer: the monotonic time before which it has no turn; infinite once it is requested. */
  readonly dueAtMs?: number
  /** Of a requested offer: until when we expect the answer. */
  readonly expiresAtMs?: number
  /** Of an offer whose answer was signed under a configuration that we cannot check. */
  readonly configuration?: number
}

/** Start-time fair queueing (Goyal et al., SIGCOMM 1996): the key with the lowest start is next. */
class Turns {
  readonly #finishes = new Map<number, number>()
  #clock = 0

  startOf(key: number): number {
    return Math.max(this.#clock, this.#finishes.get(key) ?? 0)
  }

  charge(key: number, cost: number): void {
    this.#clock = this.startOf(key)
    this.#finishes.set(key, this.#clock + cost)
  }
}

/**
 * The queue in front of all work on bundles that no block names. It is served for a fixed share of
 * the thread, fairly by source shard and then by sender, and each sender's most useful bundle comes
 * first. So the sum does not depend on the numbers of shards and of faulty members.
 */
export class ImportQueue {
  readonly #burst: number
  readonly #spent: LeakyBuckets<'all'>
  /** The waiting bundles of each source shard that has any, oldest first. */
  readonly #bySource = new Map<number, { waiting: readonly Waiting[]; readonly senders: Turns }>()
  readonly #committeeSize: number
  #sources = new Turns()
  /** Monotonic time for which the timer `imports` is set. */
  #timerAtMs = Number.NEGATIVE_INFINITY

  /** @param share of the usual burst. */
  constructor(committeeSize: number, share = 1) {
    this.#committeeSize = committeeSize
    this.#burst = share * SHARE.burst
    this.#spent = new LeakyBuckets({ ...SHARE, burst: this.#burst })
  }

  waitingOf(source: number): readonly Waiting[] {
    return this.#bySource.get(source)?.waiting ?? []
  }

  /** False when the newcomer exceeds its source's capacity; `next` is the next message to take. */
  add(newcomer: Waiting, next: number): boolean {
    const { source } = newcomer.range
    const all = [...this.waitingOf(source), newcomer]
    const overflow = overflowOf(all, next)
    const waiting = all.filter((one) => !overflow.includes(one))
    const senders = this.#bySource.get(source)?.senders ?? new Turns()
    this.#bySource.set(source, { waiting, senders })
    return !overflow.includes(newcomer)
  }

  /** Replaces an offer by its next state, which keeps its place. */
  update(offer: Waiting, changes: Partial<Waiting>): void {
    const table = must(this.#bySource.get(offer.range.source), 'the offer waits')
    table.waiting = table.waiting.map((one) => (one === offer ? { ...one, ...changes } : one))
  }

  /** Drops what matches, of one source or of all. */
  drop(matches: (one: Waiting) => boolean, source?: number): void {
    for (const key of source === undefined ? this.#bySource.keys() : [source]) {
      const table = this.#bySource.get(key)
      if (table === undefined) continue
      table.waiting = table.waiting.filter((one) => !matches(one))
      if (table.waiting.length === 0) this.#bySource.delete(key)
      if (this.#bySource.size === 0) this.#sources = new Turns()
    }
  }

  /** How much of the burst is in use, in checks. */
  spent(nowMs: number): number {
    return this.#spent.levelOf('all', nowMs)
  }

  /** True while the share is used up. */
  isOver(nowMs: number): boolean {
    return this.#spent.isOver('all', nowMs)
  }

  /** What has its turn now; null while the share is used up or nothing is due. */
  next(inNext: readonly number[], nowMs: number): Waiting | null {
    // mutant: unlimited-queue
    if (this.isOver(nowMs)) return null
    const isDue = ({ dueAtMs = 0 }: Waiting) => dueAtMs <= nowMs
    const tables = [...this.#bySource].filter(([, { waiting }]) => waiting.some(isDue))
    if (tables.length === 0) return null
    const [source, { waiting, senders }] = tables.reduce((a, b) =>
      this.#sources.startOf(b[0]) < this.#sources.startOf(a[0]) ? b : a,
    )
    const startOf = ({ sender }: Waiting) => senders.startOf(keyOf(sender))
    const compare = (a: Waiting, b: Waiting) =>
      startOf(a) - startOf(b) || compareUse(a.range, b.range, inNext[source] ?? 0)
    return waiting.filter(isDue).reduce((a, b) => (compare(b, a) < 0 ? b : a))
  }

  /** The delay for which the timer has to be set now, in milliseconds; null if it need not be. */
  takeTimerDelay(nowMs: number): number | null {
    let dueAtMs = Number.POSITIVE_INFINITY
    for (const { waiting } of this.#bySource.values()) {
      for (const one of waiting) dueAtMs = Math.min(dueAtMs, one.dueAtMs ?? 0)
      if (dueAtMs <= nowMs) break
    }
    const excess = this.spent(nowMs) - this.#burst
    const atMs = Math.max(dueAtMs, nowMs + 1, nowMs + Math.ceil((1_000 * excess) / SHARE.perSecond))
    const isSet = this.#timerAtMs > nowMs && this.#timerAtMs <= atMs
    if (isSet || atMs === Number.POSITIVE_INFINITY) return null
    this.#timerAtMs = atMs
    return atMs - nowMs
  }

  /** Notes that the timer fired, which it may do slightly early. */
  onTimer(): void {
    this.#timerAtMs = Number.NEGATIVE_INFINITY
  }

  /**
   * Charges a turn to the share, its source and its sender. We pass a relay's bundle on to all
   * members, so its turn counts once for each of them. Otherwise relays could make honest members
   * offer bundles faster than they serve each other's offers.
   */
  charge({ sender, range: { source } }: Waiting, cost: number, nowMs: number): void {
    // mutant: free-members
    this.#spent.add('all', cost, nowMs)
    this.#sources.charge(source, cost)
    const weight = sender.isRelay ? this.#committeeSize : 1
    this.#bySource.get(source)?.senders.charge(keyOf(sender), weight * cost)
  }

  /** A final block ordered a bundle of this cost, so the share does not limit useful work. */
  credit(cost: number, nowMs: number): void {
    this.#spent.add('all', -cost, nowMs)
  }
}
