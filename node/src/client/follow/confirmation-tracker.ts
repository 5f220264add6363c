import { hash } from 'node:crypto'
import { decodeWith, must } from '@shardnet/protocol/primitives'
import { faultyMaxOf, readCommitEvent, type CommitEvent } from '@shardnet/protocol/wire'

/**
 * The number of heights, from the next one on, for which reports are kept. It bounds the memory
 * that a Byzantine validator can fill.
 */
const HEIGHTS_AHEAD_MAX = 1_024

interface HeightReports {
  /**
   * By validator, the first hash that it sent this client for the commit event of one height; a
   * later, different one changes nothing.
   */
  readonly digestOf: Map<number, string>
  /** The whole commit events that validators have sent for one height, by digest. */
  readonly events: Map<string, CommitEvent>
}

/**
 * A function that returns the members of a shard's committee under a configuration, or null if that
 * is not known yet.
 */
export type CommitteeLookup = (configuration: number) => readonly number[] | null

/** A height that cannot be confirmed yet, and the validators that could supply its event. */
export interface MissingHeight {
  readonly height: number
  /**
   * The validators that agree on the digest of a commit event whose bytes are missing. Empty while
   * fewer than f + 1 agree: then reports are missing too.
   */
  readonly agreeing: readonly number[]
}

/**
 * Confirms the blocks of one shard. A commit event is confirmed when f + 1 members of the committee
 * that it names have reported its digest, because then an honest one has. Members of two committees
 * do not add up, since each may have f faulty ones. Heights are confirmed without a gap, which
 * proves that a transaction is in none of them.
 */
export class ConfirmationTracker {
  readonly #membersOf: CommitteeLookup
  readonly #reportsNeeded: number
  #nextHeight: number
  /**
   * The number of the committee configuration that the last confirmed commit event names. Events of
   * earlier ones are ignored.
   */
  #configuration = 0
  #vouched: CommitEvent | null = null
  #highestAgreed = 0
  #highestClaimed = 0
  /**
   * The highest block height that each validator has reported to this client on its current
   * connection.
   */
  readonly claimed = new Map<number, number>()
  readonly #reports = new Map<number, HeightReports>()
  /** The validators that have reported two different digests for one height. */
  readonly contradictions = new Set<number>()

  /** Creates a tracker that confirms the blocks above `height`. */
  constructor(membersOf: CommitteeLookup, height: number) {
    this.#membersOf = membersOf
    this.#reportsNeeded = faultyMaxOf(must(membersOf(0), 'the genesis is known').length) + 1
    this.#nextHeight = height + 1
  }

  /** The shard's highest block height that is confirmed, with all below it. */
  get height(): number {
    return this.#nextHeight - 1
  }

  /** The highest height that f + 1 validators have reported, confirmed or not yet. */
  get highestAgreed(): number {
    return this.#highestAgreed
  }

  /**
   * Records the hash (hexadecimal) that a validator sent this client for the commit event at a
   * height.
   */
  reportDigest(validator: number, height: number, digest: string): void {
    const reports = this.#openReports(validator, height)
    if (reports === null) return
    const earlier = reports.digestOf.get(validator)
    if (earlier !== undefined) {
      if (earlier !== digest) this.contradictions.add(validator)
      return
    }
    reports.digestOf.set(validator, digest)
    if (
      height > this.#highestAgreed &&
      reports.digestOf.size >= this.#reportsNeeded &&
      listReporters(reports, digest).length >= this.#reportsNeeded
    )
      this.#highestAgreed = height
  }

  /**
   * Records a whole commit event that a validator sent. Returns the configuration that it names, or
   * null if the event is malformed, of another shard, or not of a pending height.
   */
  reportEvent(validator: number, shard: number, bytes: Uint8Array): number | null {
    const decoded = decodeWith(bytes, readCommitEvent)
    if (decoded.kind === 'malformed' || decoded.value.shard !== shard) return null
    const { height } = decoded.value
    const reports = this.#openReports(validator, height)
    if (reports === null) return null
    const digest = hash('sha256', bytes)
    this.reportDigest(validator, height, digest)
    if (reports.digestOf.get(validator) === digest && !reports.events.has(digest))
      reports.events.set(digest, decoded.value)
    return decoded.value.configuration
  }

  /** Confirms the next block by an event that needs no witnesses. `takeConfirmed` returns it. */
  vouch(event: CommitEvent): void {
    if (event.height === this.#nextHeight) this.#vouched = event
  }

  /**
   * Removes and returns a shard's next commit event, once f + 1 validators agree on it and its
   * bytes have arrived. Call it until it returns null.
   */
  takeConfirmed(): CommitEvent | null {
    const event = this.#vouched ?? this.#findAgreed()
    if (event === null) return null
    this.#vouched = null
    this.#reports.delete(this.#nextHeight)
    this.#nextHeight += 1
    this.#configuration = event.configuration
    return event
  }

  #findAgreed(): CommitEvent | null {
    const reports = this.#reports.get(this.#nextHeight)
    if (reports === undefined || reports.digestOf.size < this.#reportsNeeded) return null
    for (const [digest, event] of reports.events) {
      if (event.configuration < this.#configuration) continue
      const members = this.#membersOf(event.configuration) ?? []
      const agreeing = members.filter((member) => reports.digestOf.get(member) === digest)
      if (agreeing.length >= this.#reportsNeeded) return event
    }
    return null
  }

  /**
   * Describes a shard's next block to confirm if its commit event, or enough validators' hashes of
   * it, are missing; null while no validator has reported that height or a later one.
   */
  missing(): MissingHeight | null {
    const reports = this.#reports.get(this.#nextHeight)
    for (const digest of new Set(reports?.digestOf.values())) {
      if (reports === undefined || reports.events.has(digest)) continue
      const agreeing = listReporters(reports, digest)
      if (agreeing.length >= this.#reportsNeeded) return { height: this.#nextHeight, agreeing }
    }
    return this.#highestClaimed >= this.#nextHeight
      ? { height: this.#nextHeight, agreeing: [] }
      : null
  }

  #openReports(validator: number, height: number): HeightReports | null {
    this.claimed.set(validator, Math.max(this.claimed.get(validator) ?? 0, height))
    this.#highestClaimed = Math.max(this.#highestClaimed, height)
    if (height < this.#nextHeight || height >= this.#nextHeight + HEIGHTS_AHEAD_MAX) return null
    return this.#reports.getOrInsertComputed(height, () => ({
      digestOf: new Map(),
      events: new Map(),
    }))
  }
}

/**
 * Lists the validators that sent this client a given hash for one block's commit event, whichever
 * committee they are in.
 */
function listReporters({ digestOf }: HeightReports, digest: string): number[] {
  return [...digestOf.keys()].filter((validator) => digestOf.get(validator) === digest)
}
