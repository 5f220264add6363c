/**
 * A shard of a successor network begins with the accounts and cells that its slots had in the
 * predecessor. To get them from the old validators, this file waits for an epoch link in which the
 * old shard 0 decides to hand over to this network. Then it fetches, by a `Join` each, a snapshot
 * of every old shard that has some of those slots. These must be from the end of that same attempt
 * to reshard, because a shard may have drained in an attempt that was cancelled, and executed
 * transactions since. `node/src/host/snapshot/standby.ts` carries the requests. This is the slow
 * way, for which a standby does not wait unless its `EarlyCopy` fails.
 *
 * `inherit-ledger.ts` verifies the files and builds the ledger at height 0. It keeps the accounts
 * and cells of the shard's slots without the system cells, and starts outboxes and escrows empty.
 *
 * A testnet can also begin with snapshots of a network that has not drained. `cut.ts` checks that
 * they are a consistent cut, and pays out the money that was in flight or in an escrow.
 */
import { decodeWith } from '../primitives/byte-reader.ts'
import { joinBytes } from '../primitives/bytes.ts'
import { must } from '../primitives/errors.ts'
import { faultyMaxOf, type Seat } from '../wire/committee.ts'
import type { EpochLink } from '../wire/epoch-link.ts'
import {
  isHandoverDecision,
  matchesHandoverDecision,
  deriveSourceSnapshotContext,
  listSourceShards,
  type InheritanceContext,
  type InheritedFiles,
} from './inherit-ledger.ts'
import { Join } from './join.ts'
import { readStateAnswer } from './state-message.ts'

interface InheritanceOptions extends InheritanceContext {
  /**
   * The time after which a request to a predecessor's validator counts as lost. A validator that
   * answered wrongly is ignored for as long.
   */
  readonly timeoutMs: number
  /**
   * The pause after a predecessor's validator has answered without a snapshot of the decided
   * resharding.
   */
  readonly pollMs: number
}

/** The pause after a failed request to a predecessor's validator, as a multiple of `pollMs`. */
const FAILURE_POLLS = 10

interface ShardFetch {
  readonly join: Join
  readonly size: number
  /**
   * The seats of a predecessor's shard that have answered a snapshot request in a format that we
   * read.
   */
  readonly heard: Set<number>
  /** The seats of a predecessor's shard whose latest snapshot request failed. */
  readonly failed: Set<number>
  /**
   * The latest snapshot offer of each predecessor's seat, kept until shard 0's decision says which
   * attempt counts.
   */
  readonly early: Map<number, Uint8Array>
}

/**
 * Downloads the data that a validator of a successor network needs from the predecessor: the
 * decision of shard 0, and a snapshot of that same attempt from each shard that holds some of its
 * slots. Nobody is trusted, and one honest validator of each of these shards is enough.
 */
export class Inheritance {
  readonly #options: InheritanceOptions
  readonly #sources: readonly number[]
  readonly #asked = new Map<number, ShardFetch>()
  #decision: EpochLink | null = null

  constructor(options: InheritanceOptions) {
    const { timeoutMs, pollMs, predecessor } = options
    this.#options = options
    this.#sources = listSourceShards(options)
    const accepts = (link: EpochLink) =>
      this.#decision !== null && matchesHandoverDecision(link, this.#decision)
    for (const shard of new Set([0, ...this.#sources])) {
      const size = must(predecessor.committees[shard], 'a shard has a committee').members.length
      const fetching = { self: null, size, epochMin: 1, timeoutMs, pollMs, accepts }
      const join = new Join({ ...deriveSourceSnapshotContext(options, shard), ...fetching })
      this.#asked.set(shard, { join, size, heard: new Set(), failed: new Set(), early: new Map() })
    }
  }

  /** Whether there is proof that the predecessor decided to hand its ledger to this network. */
  get isDecided(): boolean {
    return this.#decision !== null
  }

  /** The predecessor's shards of which fewer than f + 1 validators answer. */
  get unheard(): number[] {
    const few = [...this.#asked].filter(([, { heard, size }]) => heard.size <= faultyMaxOf(size))
    return few.map(([shard]) => shard)
  }

  /** The predecessor's shards whose snapshot is not downloaded yet. */
  get missing(): number[] {
    return this.#sources.filter((shard) => this.#joinOf(shard).draft === null)
  }

  /**
   * The predecessor's decision and downloaded snapshots, assembled anew by each call for
   * `inheritLedger`; null while something is missing.
   */
  files(): InheritedFiles | null {
    if (this.#decision === null || this.missing.length > 0) return null
    const snapshots = this.#sources.map((shard) =>
      joinBytes([...must(this.#joinOf(shard).draft, 'none is missing').chunks]),
    )
    return { decision: this.#decision, snapshots }
  }

  /** The `fetchState` payloads to send now. Call it after each answer and on each tick. */
  requests(nowMs: number): { readonly to: Seat; readonly bytes: Uint8Array }[] {
    return [...this.#asked].flatMap(([shard, { join }]) =>
      join.requests(nowMs).map(({ to, bytes }) => ({ to: { shard, validator: to }, bytes })),
    )
  }

  /** Whether the latest snapshot request to a predecessor's validator got an answer. */
  isAnswering({ shard, validator }: Seat): boolean {
    const asked = this.#asked.get(shard)
    return asked?.heard.has(validator) === true && !asked.failed.has(validator)
  }

  /**
   * Handles the payload of the `state` message by which a predecessor's validator answered a
   * snapshot request.
   */
  onAnswer(from: Seat, bytes: Uint8Array, nowMs: number): void {
    const asked = this.#asked.get(from.shard)
    const answer = decodeWith(bytes, readStateAnswer)
    if (answer.kind === 'malformed') return this.onFailure(from, nowMs)
    if (asked === undefined) return
    asked.heard.add(from.validator)
    asked.failed.delete(from.validator)
    if (this.#decision === null && answer.value.kind === 'offer') {
      // A drained shard answers at once, so asking it again and again would slow the decision down.
      if (from.shard !== 0) return void asked.early.set(from.validator, bytes)
      if (isHandoverDecision(answer.value.link, this.#options))
        this.#decide(answer.value.link, nowMs)
    }
    if (this.#asked.has(from.shard)) asked.join.onAnswer(from.validator, bytes, nowMs)
  }

  /**
   * Records a failed snapshot request to a predecessor's validator. After two in a row it counts as
   * silent.
   */
  onFailure({ shard, validator }: Seat, nowMs: number): void {
    const asked = this.#asked.get(shard)
    if (asked === undefined) return
    if (asked.failed.has(validator)) asked.heard.delete(validator)
    asked.failed.add(validator)
    asked.join.onFailure(validator, nowMs + FAILURE_POLLS * this.#options.pollMs)
  }

  #decide(decision: EpochLink, nowMs: number): void {
    this.#decision = decision
    if (!this.#sources.includes(0)) this.#asked.delete(0)
    for (const { join, early } of this.#asked.values()) {
      for (const [seat, offer] of early) join.onAnswer(seat, offer, nowMs)
      early.clear()
    }
  }

  #joinOf(shard: number): Join {
    return must(this.#asked.get(shard), 'a source is asked').join
  }
}
