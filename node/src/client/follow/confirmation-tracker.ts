import { hash } from 'node:crypto'
import { decodeWith, must } from '@shardnet/protocol/primitives'
import { faultyMaxOf, readCommitEvent, type CommitEvent } from '@shardnet/protocol/wire'

/**
 * How far above the next height reports are kept: bounds what a Byzantine validator can make us
 * hold.
 */
const HEIGHTS_AHEAD_MAX = 1_024

interface HeightReports {
  /**
   * The first digest that each validator reported; a second, different one of the same validator
   * changes nothing.
   */
  readonly digestOf: Map<number, string>
  /** Events by digest. */
  readonly events: Map<string, CommitEvent>
}

/** The validators of a shard's committee; null while the configuration is not known. */
export type MembersOf = (configuration: number) => readonly number[] | null

/** A height that is held up, and the validators that could help. */
export interface MissingHeight {
  readonly height: number
  /**
   * The validators that agree on a digest whose bytes are missing. Empty while fewer than f + 1
   * agree: then reports are missing too.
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
  readonly #membersOf: MembersOf
  readonly #reportsNeeded: number
  #nextHeight: number
  /** The configuration of the last confirmed event. Events of earlier ones are ignored. */
  #configuration = 0
  #highestAgreed = 0
  #highestClaimed = 0
  /** By validator: the highest height that it has named on its present connection. */
  readonly claimed = new Map<number, number>()
  readonly #reports = new Map<number, HeightReports>()
  /** Validators caught saying two things about one height. */
  readonly contradictions = new Set<number>()

  /** `height`: the last height whose contents do not matter, because nothing was sent before it. */
  constructor(membersOf: MembersOf, height: number) {
    this.#membersOf = membersOf
    this.#reportsNeeded = faultyMaxOf(must(membersOf(0), 'the genesis is known').length) + 1
    this.#nextHeight = height + 1
  }

  /** The newest height that is confirmed, with all below it. */
  get height(): number {
    return this.#nextHeight - 1
  }

  /** The highest height that f + 1 validators have reported, confirmed or not yet. */
  get highestAgreed(): number {
    return this.#highestAgreed
  }

  /** One validator reported the digest (hexadecimal) of the event at a height. */
  reportDigest(validator: number, height: number, digest: string): void {
    const reports = this.#reportsAt(validator, height)
    if (reports === null) return
    const earlier = reports.digestOf.get(validator)
    if (earlier !== undefined) {
      if (earlier !== digest) this.contradictions.add(validator)
      return
    }
    reports.digestOf.set(validator, digest)
    if (height > this.#highestAgreed && reportersOf(reports, digest).length >= this.#reportsNeeded)
      this.#highestAgreed = height
  }

  /**
   * One validator sent the whole event. Returns the configuration that it names; null when its
   * bytes are none of a height that is still open.
   */
  reportEvent(validator: number, shard: number, bytes: Uint8Array): number | null {
    const decoded = decodeWith(bytes, readCommitEvent)
    if (decoded.kind === 'malformed' || decoded.value.shard !== shard) return null
    const { height } = decoded.value
    const reports = this.#reportsAt(validator, height)
    if (reports === null) return null
    const digest = hash('sha256', bytes)
    this.reportDigest(validator, height, digest)
    if (reports.digestOf.get(validator) === digest && !reports.events.has(digest))
      reports.events.set(digest, decoded.value)
    return decoded.value.configuration
  }

  /**
   * The next event, once f + 1 validators agree on it and its bytes are here; null otherwise. Call
   * until null.
   */
  takeConfirmed(): CommitEvent | null {
    const reports = this.#reports.get(this.#nextHeight)
    if (reports === undefined) return null
    for (const [digest, event] of reports.events) {
      if (event.configuration < this.#configuration) continue
      const members = this.#membersOf(event.configuration) ?? []
      const agreeing = members.filter((member) => reports.digestOf.get(member) === digest)
      if (agreeing.length < this.#reportsNeeded) continue
      this.#reports.delete(this.#nextHeight)
      this.#nextHeight += 1
      this.#configuration = event.configuration
      return event
    }
    return null
  }

  /** What holds up the next height; null while nothing above it is known. */
  missing(): MissingHeight | null {
    const reports = this.#reports.get(this.#nextHeight)
    for (const digest of new Set(reports?.digestOf.values())) {
      if (reports === undefined || reports.events.has(digest)) continue
      const agreeing = reportersOf(reports, digest)
      if (agreeing.length >= this.#reportsNeeded) return { height: this.#nextHeight, agreeing }
    }
    return this.#highestClaimed >= this.#nextHeight
      ? { height: this.#nextHeight, agreeing: [] }
      : null
  }

  #reportsAt(validator: number, height: number): HeightReports | null {
    this.claimed.set(validator, Math.max(this.claimed.get(validator) ?? 0, height))
    this.#highestClaimed = Math.max(this.#highestClaimed, height)
    if (height < this.#nextHeight || height >= this.#nextHeight + HEIGHTS_AHEAD_MAX) return null
    let reports = this.#reports.get(height)
    if (reports === undefined) {
      reports = { digestOf: new Map(), events: new Map() }
      this.#reports.set(height, reports)
    }
    return reports
  }
}

/** The validators that reported a digest, whichever committee they are in. */
function reportersOf({ digestOf }: HeightReports, digest: string): number[] {
  return [...digestOf.keys()].filter((validator) => digestOf.get(validator) === digest)
}
