import { NO_ROW } from '@shardnet/node/follow'
import { mustHold } from '@shardnet/protocol/primitives'
import { SIGNATURE_BYTES } from '@shardnet/protocol/wire'
import type { LegEnds } from '../../counting/kind-latencies.ts'
import { ByteSlab } from './byte-slab.ts'

/**
 * The states of a flight table's row: free, or waiting for a block (`pending`), for its credits
 * (`debited`), or for the decision of its deal (`locked`).
 */
export const flightState = { free: 0, pending: 1, debited: 2, locked: 3 } as const

/**
 * The roles of a flight table's row. A deal is one transaction of the load, in the row of its first
 * lock. The second lock has a row in order to be sent and to settle its nonce.
 */
export const flightRole = { single: 0, deal: 1, secondLock: 2 } as const

export { NO_ROW }

/** The value of `heldSinceMs` for a transaction that no validator is known to have. */
export const NOT_HELD = -1

/** A signed transaction that is about to be sent, with the fields that are needed to track it. */
export interface OutgoingTransaction {
  /**
   * The buffer that holds the signed transaction from `offset` on; it is copied. The transaction
   * ends in its 64-byte signature, whose first 8 bytes identify it.
   */
  readonly bytes: Uint8Array
  readonly offset: number
  readonly length: number
  readonly account: number
  readonly payerShard: number
  readonly nonce: number
  readonly validUntil: number
  /** The number of the transaction's credits to payees that other shards must still confirm. */
  readonly creditsLeft: number
  /** The shard that confirms the transaction's credits to its payees; the payer's if left out. */
  readonly payeeShard?: number
  /** The deal's second lock transaction, if this transaction is its first. */
  readonly second?: OutgoingTransaction
}

/** The size limits of a `FlightTable`. */
export interface FlightLimits {
  readonly capacity: number
  readonly transactionBytesMax: number
  /** Memory for the bytes of all transactions in flight. */
  readonly bytesMax: number
}

/**
 * The transactions in flight, column by column in typed arrays, with their bytes for sending again.
 * Rows are reused, the last freed first, so memory grows with the number in flight and not with the
 * number sent. The index goes from tag to row.
 */
export class FlightTable {
  readonly capacity: number
  readonly state: Uint8Array
  readonly role: Uint8Array
  /**
   * For each lock transaction in the flight table, the row of its deal's other lock while both are
   * in flight, else `NO_ROW`.
   */
  readonly partner: Int32Array
  /**
   * For each row of the flight table, a counter that grows when the row is freed. It distinguishes
   * a late answer from one to the row's present transaction.
   */
  readonly generation: Uint32Array
  readonly account: Uint32Array
  readonly payerShard: Uint16Array
  readonly payeeShard: Uint16Array
  readonly nonce: Uint32Array
  readonly validUntil: Uint32Array
  readonly creditsLeft: Uint8Array
  readonly crossShard: Uint8Array
  readonly scheduledMs: Float64Array
  /**
   * When each transaction in flight was proposed. With the next two columns, it divides the latency
   * into legs (see `LegEnds`).
   */
  readonly proposedMs: Float64Array
  readonly executedMs: Float64Array
  readonly relayedMs: Float64Array
  /** When the transaction was first sent. */
  readonly sentMs: Float64Array
  /** The earliest time at which the transaction is resent, if no block has ordered it. */
  readonly retryMs: Float64Array
  /** When the transaction was sent to the validator that holds it; `NOT_HELD` if none does. */
  readonly heldSinceMs: Float64Array
  /** How often the transaction was refused for a temporary reason. The count is capped. */
  readonly refusals: Uint8Array
  /** The code of the transaction's last refusal; 0 without one, or if it was taken since. */
  readonly lastRefusal: Uint8Array
  /** 1 if the transaction was resent although a validator may still have held it. */
  readonly isCopied: Uint8Array
  /** The validator to which the transaction was last sent. */
  readonly validator: Uint16Array
  /**
   * The validator at which the transaction entered its shard, as `Entry.validator`, and when. A
   * refusal moves both on, and a copy does not.
   */
  readonly entry: Uint32Array
  readonly enteredMs: Float64Array
  /** The number of times that the transaction was sent. */
  readonly sends: Uint16Array
  readonly acknowledged: Uint8Array
  /**
   * For each transaction in flight, 1 + the result code with which a block ordered it without
   * effect, so that a later block may still execute it; 0 for none.
   */
  readonly tracelessResult: Uint8Array
  readonly #length: Uint32Array
  readonly #sizeClass: Uint8Array
  readonly #slot: Int32Array
  readonly #slab: ByteSlab
  readonly #freeRows: Int32Array
  #freeCount: number
  #secondLocks = 0
  /**
   * The number of the flight table's rows that have ever held a transaction. They are its first
   * rows.
   */
  #rowsTouched = 0
  readonly #index: Int32Array
  readonly #tagHigh: Uint32Array
  readonly #tagLow: Uint32Array

  constructor({ capacity, transactionBytesMax, bytesMax }: FlightLimits) {
    this.capacity = capacity
    this.state = new Uint8Array(capacity)
    this.role = new Uint8Array(capacity)
    this.partner = new Int32Array(capacity)
    this.generation = new Uint32Array(capacity)
    this.account = new Uint32Array(capacity)
    this.payerShard = new Uint16Array(capacity)
    this.payeeShard = new Uint16Array(capacity)
    this.nonce = new Uint32Array(capacity)
    this.validUntil = new Uint32Array(capacity)
    this.creditsLeft = new Uint8Array(capacity)
    this.crossShard = new Uint8Array(capacity)
    this.scheduledMs = new Float64Array(capacity)
    this.proposedMs = new Float64Array(capacity)
    this.executedMs = new Float64Array(capacity)
    this.relayedMs = new Float64Array(capacity)
    this.sentMs = new Float64Array(capacity)
    this.retryMs = new Float64Array(capacity)
    this.heldSinceMs = new Float64Array(capacity)
    this.refusals = new Uint8Array(capacity)
    this.lastRefusal = new Uint8Array(capacity)
    this.isCopied = new Uint8Array(capacity)
    this.validator = new Uint16Array(capacity)
    this.entry = new Uint32Array(capacity)
    this.enteredMs = new Float64Array(capacity)
    this.sends = new Uint16Array(capacity)
    this.acknowledged = new Uint8Array(capacity)
    this.tracelessResult = new Uint8Array(capacity)
    this.#length = new Uint32Array(capacity)
    this.#sizeClass = new Uint8Array(capacity)
    this.#slot = new Int32Array(capacity)
    this.#slab = new ByteSlab(transactionBytesMax, bytesMax)
    this.#freeRows = new Int32Array(capacity)
    this.#freeCount = 0
    this.#tagHigh = new Uint32Array(capacity)
    this.#tagLow = new Uint32Array(capacity)
    // At most half full, so that a probe is short.
    this.#index = new Int32Array(2 ** Math.ceil(Math.log2(Math.max(4, capacity * 2))))
  }

  /** The number of the load's transactions without a final status. A deal counts once. */
  get openCount(): number {
    return this.count - this.#secondLocks
  }

  /** The number of the flight table's rows that hold a transaction. */
  get count(): number {
    return this.#rowsTouched - this.#freeCount
  }

  /**
   * The upper bound for a scan of the table of transactions in flight: rows 0 … rowsUsed - 1 hold
   * everything in flight, with free rows between.
   */
  get rowsUsed(): number {
    return this.#rowsTouched
  }

  /** Lists the rows that hold a transaction. */
  listRows(): number[] {
    const rows = Array.from({ length: this.#rowsTouched }, (_, row) => row)
    return rows.filter((row) => this.state[row] !== flightState.free)
  }

  /**
   * Whether the table of transactions in flight has room for one more of a given length, or for the
   * two locks of a deal.
   */
  hasCapacityFor(length: number, count = 1): boolean {
    return this.count + count <= this.capacity && this.#slab.hasCapacityFor(length, count)
  }

  /**
   * Adds a transaction that is about to be sent to the flight table, and returns its row. A deal's
   * second lock gets a row too.
   */
  add(outgoing: OutgoingTransaction, scheduledMs: number): number {
    const row = this.#take(outgoing, scheduledMs)
    if (outgoing.second === undefined) return row
    const second = this.#take(outgoing.second, scheduledMs)
    this.role[row] = flightRole.deal
    this.role[second] = flightRole.secondLock
    this.partner[row] = second
    this.partner[second] = row
    this.#secondLocks += 1
    return row
  }

  #take(outgoing: OutgoingTransaction, scheduledMs: number): number {
    const { bytes, offset, length } = outgoing
    mustHold(this.count < this.capacity, 'a full flight table takes nothing')
    const row = this.#freeCount > 0 ? (this.#freeRows[--this.#freeCount] ?? 0) : this.#rowsTouched++
    this.state[row] = flightState.pending
    this.role[row] = flightRole.single
    this.partner[row] = NO_ROW
    this.account[row] = outgoing.account
    this.payerShard[row] = outgoing.payerShard
    this.payeeShard[row] = outgoing.payeeShard ?? outgoing.payerShard
    this.nonce[row] = outgoing.nonce
    this.validUntil[row] = outgoing.validUntil
    this.creditsLeft[row] = outgoing.creditsLeft
    this.crossShard[row] = outgoing.creditsLeft > 0 ? 1 : 0
    this.scheduledMs[row] = scheduledMs
    this.retryMs[row] = 0
    this.heldSinceMs[row] = NOT_HELD
    this.refusals[row] = 0
    this.lastRefusal[row] = 0
    this.isCopied[row] = 0
    this.validator[row] = 0
    this.sends[row] = 0
    this.acknowledged[row] = 0
    this.tracelessResult[row] = 0
    const { sizeClass, slot } = this.#slab.put(bytes, offset, length)
    this.#sizeClass[row] = sizeClass
    this.#slot[row] = slot
    this.#length[row] = length
    const tagAt = offset + length - SIGNATURE_BYTES
    this.#tagHigh[row] = readUint32(bytes, tagAt)
    this.#tagLow[row] = readUint32(bytes, tagAt + 4)
    this.#insert(row)
    return row
  }

  /** Removes a transaction that has its final status from the table of transactions in flight. */
  remove(row: number): void {
    mustHold(this.state[row] !== flightState.free, 'a free row is not freed again')
    const partner = this.partner[row] ?? NO_ROW
    if (partner !== NO_ROW) this.partner[partner] = NO_ROW
    if (this.role[row] === flightRole.secondLock) this.#secondLocks -= 1
    this.#delete(row)
    this.#slab.giveBack(this.#sizeClass[row] ?? 0, this.#slot[row] ?? 0)
    this.state[row] = flightState.free
    this.generation[row] = (this.generation[row] ?? 0) + 1
    this.#freeRows[this.#freeCount++] = row
  }

  /**
   * Finds the flight table's row of the transaction with this tag, the first 8 bytes of its
   * signature; `NO_ROW` if there is none.
   */
  find(tagHigh: number, tagLow: number): number {
    const mask = this.#index.length - 1
    for (let at = tagLow & mask; ; at = (at + 1) & mask) {
      const entry = this.#index[at] ?? 0
      if (entry === 0) return NO_ROW
      const row = entry - 1
      if (this.#tagLow[row] === tagLow && this.#tagHigh[row] === tagHigh) return row
    }
  }

  /**
   * The times at which a row's transaction was proposed, executed and relayed; valid only once it
   * has committed, and not for deals.
   */
  legEndsOf(row: number): LegEnds {
    return {
      proposedMs: this.proposedMs[row] ?? 0,
      executedMs: this.executedMs[row] ?? 0,
      relayedMs: this.relayedMs[row] ?? 0,
    }
  }

  /** The signed bytes of a row's transaction; a view that is valid until the row is freed. */
  bytesOf(row: number): Uint8Array {
    return this.#slab.view(this.#sizeClass[row] ?? 0, this.#slot[row] ?? 0, this.#length[row] ?? 0)
  }

  #insert(row: number): void {
    const mask = this.#index.length - 1
    let at = (this.#tagLow[row] ?? 0) & mask
    while (this.#index[at] !== 0) at = (at + 1) & mask
    this.#index[at] = row + 1
  }

  /**
   * Removes a transaction from the flight table's hash index, which uses linear probing without
   * tombstones: later entries of the probe sequence move into the hole when their place allows.
   */
  #delete(row: number): void {
    const mask = this.#index.length - 1
    let hole = (this.#tagLow[row] ?? 0) & mask
    while (this.#index[hole] !== row + 1) hole = (hole + 1) & mask
    for (let at = (hole + 1) & mask; this.#index[at] !== 0; at = (at + 1) & mask) {
      const entry = this.#index[at] ?? 0
      const wanted = (this.#tagLow[entry - 1] ?? 0) & mask
      if (((at - wanted) & mask) < ((at - hole) & mask)) continue
      this.#index[hole] = entry
      hole = at
    }
    this.#index[hole] = 0
  }
}

function readUint32(bytes: Uint8Array, at: number): number {
  const high = ((bytes[at] ?? 0) << 8) | (bytes[at + 1] ?? 0)
  const low = ((bytes[at + 2] ?? 0) << 8) | (bytes[at + 3] ?? 0)
  return ((high << 16) | low) >>> 0
}
