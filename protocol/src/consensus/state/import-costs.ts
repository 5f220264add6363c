import type { ImportRange } from '../../wire/block.ts'
import type { ReplicaParameters } from '../parameters.ts'
import type { Payer } from './import-shares.ts'
import { LeakyBuckets } from './leaky-buckets.ts'
import { AGGREGATE_COST } from './signature-checks.ts'

/**
 * What one payer's bundles of a source may cost in a second, in checks of an ed25519 signature: a
 * seventh of a slow core.
 */
const COST_PER_SECOND = 500
/** An honest sender repeats a whole window every three seconds when nobody acknowledges it. */
const BURST_SECONDS = 3
/** Messages that are hashed in the time of one such check. */
const MESSAGES_PER_COST = 50
/** A member of our shard brings bundles of every source: with more, each gets a smaller budget. */
const FULL_SOURCES_MAX = 7

function costOf(messages: number): number {
  return AGGREGATE_COST + messages / MESSAGES_PER_COST
}

function bucketsOf(share: number): LeakyBuckets<string> {
  const perSecond = COST_PER_SECOND * share
  return new LeakyBuckets({ perSecond, burst: BURST_SECONDS * perSecond })
}

/**
 * The cost of valid bundles, by source and payer. The same messages yield any number of bundles, so
 * only those that a final block orders are free.
 */
export class ImportCosts {
  /** Of members of the source: what they pushed to us. */
  readonly #pushed = bucketsOf(1)
  /** By the same key: the first message that the member has not pushed yet. */
  readonly #reached = new Map<string, number>()
  /** Of members of the source: what we offered to our shard for them. */
  readonly #offered: LeakyBuckets<string>
  /** Of our members: what we requested or got from them. */
  readonly #fetched: LeakyBuckets<string>

  constructor({ size, committees }: Pick<ReplicaParameters, 'size' | 'committees'>) {
    const share = Math.min(1, FULL_SOURCES_MAX / (committees.length - 1))
    this.#fetched = bucketsOf(share)
    // Everybody checks what any of our members offers, so together they offer one budget's worth.
    // mutant: unshared-offers, unlimited-offers
    this.#offered = bucketsOf(share / size)
  }

  /** True while we take no more bundles of this source from the payer. */
  isOver(source: number, payer: Payer, nowMs: number): boolean {
    const buckets = payer.startsWith('source') ? this.#pushed : this.#fetched
    return buckets.isOver(`${source} ${payer}`, nowMs)
  }

  /** A relay's bundle was checked: each message is free once, and no certificate is. */
  chargePushed({ source, first, count }: ImportRange, payer: Payer, nowMs: number): void {
    const key = `${source} ${payer}`
    const reached = this.#reached.get(key) ?? 0
    this.#pushed.add(key, costOf(Math.min(count, Math.max(0, reached - first))), nowMs)
    if (count > 0) this.#reached.set(key, Math.max(reached, first + count))
  }

  /** We request a bundle that one of our members offered, or check one that it passed on. */
  chargeFetched({ source, count }: ImportRange, payer: Payer, nowMs: number): void {
    this.#fetched.add(`${source} ${payer}`, costOf(count), nowMs)
  }

  /** Charges a relay for our offering its bundle to all members; false if that has to wait. */
  tryOffer({ source, count }: ImportRange, relay: Payer, nowMs: number): boolean {
    const key = `${source} ${relay}`
    if (this.#offered.isOver(key, nowMs)) return false
    this.#offered.add(key, costOf(count), nowMs)
    return true
  }

  /** A final block ordered a bundle that this payer was charged for, offered or fetched. */
  refund({ source, count }: ImportRange, payer: Payer, nowMs: number): void {
    const buckets = payer.startsWith('source') ? this.#offered : this.#fetched
    buckets.add(`${source} ${payer}`, -costOf(count), nowMs)
  }
}
