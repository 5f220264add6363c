import { decodeWith } from '../primitives/byte-reader.ts'
import { joinBytes } from '../primitives/bytes.ts'
import { must } from '../primitives/errors.ts'
import { faultyMaxOf, type Seat } from '../wire/committee.ts'
import type { EpochLink } from '../wire/epoch-link.ts'
import {
  isDecision,
  isOfDecision,
  sourceContextOf,
  sourcesOf,
  type InheritanceContext,
  type InheritedFiles,
} from './inherit-ledger.ts'
import { Join } from './join.ts'
import { readStateAnswer } from './state-message.ts'

interface InheritanceOptions extends InheritanceContext {
  /** After this a request counts as lost. A validator that answered wrongly is ignored as long. */
  readonly timeoutMs: number
  /** The pause after an answer that has no snapshot of the decision. */
  readonly pollMs: number
}

interface Asked {
  readonly join: Join
  readonly size: number
  /** Seats that have answered in a format that we read. */
  readonly heard: Set<number>
}

/**
 * What a validator of a successor network fetches from the predecessor: the decision of shard 0,
 * and a snapshot of that same attempt from each shard that holds some of its slots. Nobody is
 * trusted, and one honest validator of each of these shards is enough.
 */
export class Inheritance {
  readonly #options: InheritanceOptions
  readonly #sources: readonly number[]
  readonly #asked = new Map<number, Asked>()
  #decision: EpochLink | null = null

  constructor(options: InheritanceOptions) {
    const { timeoutMs, pollMs, predecessor } = options
    this.#options = options
    this.#sources = sourcesOf(options)
    const accepts = (link: EpochLink) =>
      this.#decision !== null && isOfDecision(link, this.#decision)
    for (const shard of new Set([0, ...this.#sources])) {
      const size = must(predecessor.committees[shard], 'a shard has a committee').members.length
      const fetching = { self: null, size, epochMin: 1, timeoutMs, pollMs, accepts }
      const join = new Join({ ...sourceContextOf(options, shard), ...fetching })
      this.#asked.set(shard, { join, size, heard: new Set() })
    }
  }

  /** Whether shard 0 is proved to have decided for this network. */
  get isDecided(): boolean {
    return this.#decision !== null
  }

  /** The shards of which fewer than f + 1 validators have answered so far. */
  get unheard(): number[] {
    const few = [...this.#asked].filter(([, { heard, size }]) => heard.size <= faultyMaxOf(size))
    return few.map(([shard]) => shard)
  }

  /** The shards whose snapshot is not here yet. */
  get missing(): number[] {
    return this.#sources.filter((shard) => this.#joinOf(shard).draft === null)
  }

  /** The input of `inheritLedger`, assembled anew by each call; null while something is missing. */
  files(): InheritedFiles | null {
    if (this.#decision === null || this.missing.length > 0) return null
    const snapshots = this.#sources.map((shard) =>
      joinBytes([...must(this.#joinOf(shard).draft, 'none is missing').chunks]),
    )
    return { decision: this.#decision, snapshots }
  }

  /** Payloads of `fetchState` to send now. To be called after answers and on a tick. */
  requests(nowMs: number): { readonly to: Seat; readonly bytes: Uint8Array }[] {
    return [...this.#asked].flatMap(([shard, { join }]) =>
      join.requests(nowMs).map(({ to, bytes }) => ({ to: { shard, validator: to }, bytes })),
    )
  }

  /** Takes the payload of `state` by which a validator answered one request. */
  onAnswer(from: Seat, bytes: Uint8Array, nowMs: number): void {
    const asked = this.#asked.get(from.shard)
    const answer = decodeWith(bytes, readStateAnswer)
    if (asked === undefined || answer.kind === 'malformed') return
    asked.heard.add(from.validator)
    if (from.shard === 0 && this.#decision === null && answer.value.kind === 'offer') {
      if (isDecision(answer.value.link, this.#options)) this.#decision = answer.value.link
      if (this.isDecided && !this.#sources.includes(0)) return void this.#asked.delete(0)
    }
    asked.join.onAnswer(from.validator, bytes, nowMs)
  }

  #joinOf(shard: number): Join {
    return must(this.#asked.get(shard), 'a source is asked').join
  }
}
