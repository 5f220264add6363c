/**
 * Shards exchange messages through outboxes, one for each destination. An outbox is a numbered
 * sequence without gaps, and part of the source's state, so a message outlasts any outage of its
 * destination. The ledger appends to it, and drops a message only when an imported bundle of the
 * destination acknowledges it. The destination needs only a counter to take each message once.
 *
 * The messages are the leaves (`message-leaf.ts`) of an append-only Merkle tree (`accumulator.ts`),
 * whose root reaches a header through `../ledger/pair-table.ts`. So a range of messages, with a
 * certified header and Merkle proofs, convinces the destination whoever delivers it. That is a
 * bundle. `relay.ts` chooses the senders and times of bundles, and `check-import-bundle.ts`
 * verifies one for `../consensus/rules/imports.ts`.
 *
 * A window bounds the unacknowledged messages that transfers and locks may send. Others, such as
 * the credits and returns of escrows and the fragments of Ethereum chains, may exceed it. See
 * protocol/docs/cross-shard.md.
 */
import { mustHold } from '../primitives/errors.ts'
import type { Hash, HashRows } from '../primitives/hash.ts'
import { OUTBOX_MESSAGE_BYTES } from '../wire/outbox-message.ts'
import { Accumulator, ACCUMULATOR_SIZE_MAX } from './accumulator.ts'
import { hashMessageLeaves } from './message-leaf.ts'
import { RowDeque } from './row-deque.ts'

/**
 * The most messages that a shard's escrows can owe to one other shard: 16,384 escrows of 16 payees
 * or payers.
 */
const OWED_MAX = 2 ** 18

/** The saved state from which an outbox is restored. */
export interface OutboxSnapshot {
  readonly acknowledged: number
  readonly frontier: readonly Hash[]
  readonly totalOut: number
  /** The packed messages of a saved outbox, from the first unacknowledged one on. */
  readonly messages: Uint8Array
}

/**
 * The messages from this shard to one other, in order and without gaps. They are kept until the
 * other shard acknowledges them.
 */
export class Outbox {
  totalOut: number
  readonly #messages: RowDeque
  readonly #accumulator: Accumulator
  readonly #hashRows: HashRows | undefined

  constructor(snapshot?: OutboxSnapshot, hashRows?: HashRows) {
    this.#hashRows = hashRows
    const acknowledged = snapshot?.acknowledged ?? 0
    this.totalOut = snapshot?.totalOut ?? 0
    this.#messages = new RowDeque(OUTBOX_MESSAGE_BYTES, acknowledged)
    this.#accumulator = new Accumulator(acknowledged, snapshot?.frontier ?? [])
    if (snapshot === undefined) return
    const offset = this.#messages.extend(snapshot.messages.length / OUTBOX_MESSAGE_BYTES)
    this.#messages.bytes.set(snapshot.messages, offset)
    this.seal()
  }

  /** The number of messages ever put in this outbox, including those of the running block. */
  get outSequence(): number {
    return this.#messages.end
  }

  get acknowledged(): number {
    return this.#accumulator.acknowledged
  }

  /**
   * Returns the number of messages that transactions may still send before the other shard
   * acknowledges more. The messages that escrows owe come on top of the window.
   */
  computeCapacity(window: number): number {
    const end = Math.min(this.acknowledged + window, ACCUMULATOR_SIZE_MAX - 2 * OWED_MAX)
    return Math.max(0, end - this.outSequence)
  }

  /**
   * Whether a deal's refund may be appended to the outbox; false if the other shard leaves too much
   * unacknowledged.
   */
  takesReturns(window: number): boolean {
    const end = Math.min(this.acknowledged + window + 2 * OWED_MAX, ACCUMULATOR_SIZE_MAX - OWED_MAX)
    return this.outSequence < end
  }

  /**
   * Whether Ethereum chains may post to the other shard. Their own windows keep them below this
   * bound, so only a captured shard or the end of the accumulator makes it false.
   */
  takesFragments(window: number): boolean {
    return this.computeCapacity(window + OWED_MAX) > 0
  }

  /**
   * Appends one message to the outbox, to be written by the caller into `bytes` at the position
   * returned.
   */
  extend(): number {
    return this.#messages.extend(1)
  }

  get bytes(): Uint8Array {
    return this.#messages.bytes
  }

  /** Hashes the outbox's new messages into its Merkle accumulator; true when there were any. */
  seal(): boolean {
    const from = this.#accumulator.size
    if (from === this.outSequence) return false
    const leaves = hashMessageLeaves(this.#messages.view(from, this.outSequence), this.#hashRows)
    this.#accumulator.append(leaves, this.#hashRows)
    return true
  }

  /**
   * Drops an outbox's messages below a sequence number, the boundary that the other shard has
   * acknowledged. A boundary beyond the sealed messages is capped, and one below an earlier
   * acknowledgement is ignored.
   */
  acknowledge(boundary: number): void {
    const to = Math.min(boundary, this.#accumulator.size)
    if (to <= this.acknowledged) return
    this.#accumulator.acknowledge(to)
    this.#messages.dropBefore(to)
  }

  root(): Hash {
    mustHold(this.#accumulator.size === this.outSequence, 'outbox is sealed')
    return this.#accumulator.rootAt(this.outSequence)
  }

  /** Copies a range of an outbox's packed messages, given by first sequence number and count. */
  copyMessages(first: number, count: number): Uint8Array {
    return this.#messages.view(first, first + count).slice()
  }

  proveRange(first: number, count: number, size: number): Hash[] {
    return this.#accumulator.proveRange(first, count, size)
  }

  frontier(): Hash[] {
    return this.#accumulator.frontier()
  }
}
