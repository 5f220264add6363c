/**
 * Takes the transactions that a drain has left without effect to the successor. By then the blocks
 * of the old network have ruled out the first copies. The second ones have the same nonces, so the
 * ledger would execute only one of the two in any case. They also keep their payees, cells, amounts
 * and scheduled times. Until the run turns to the successor, they stay in the flight table.
 */
import {
  arenaOf,
  cellOffsetOf,
  DEADLINE_HEIGHTS_MAX,
  networkTagOf,
  offsetOf,
  ownerOfSlot,
  PAYEE_BYTES,
  transactionKind,
} from '@shardnet/protocol/wire'
import type { Tally } from '../../counting/tally.ts'
import { flightRole, type FlightTable, NO_ROW, type OutgoingTransaction } from './flight-table.ts'
import type { SignedFor, Unsigned } from './signing-job.ts'

/** The collaborators of a `Carryover`. */
export interface CarryoverParts {
  readonly flight: FlightTable
  readonly successor: SignedFor
  readonly validityHeights: number
  readonly sign: (unsigned: readonly Unsigned[]) => Promise<readonly Uint8Array[]>
}

/** Whether a transaction is an operation on a cell that a successor keeps apart from its payer. */
export function hasCellMoved(transaction: Uint8Array, shards: number): boolean {
  const kind = transaction[offsetOf.kind]
  if (kind === transactionKind.transfer || kind === transactionKind.lock) return false
  const payerShard = readShard(transaction, offsetOf.payerSlot, shards)
  return payerShard !== readShard(transaction, cellOffsetOf.key, shards)
}

/** The second copies of the transactions that are in a flight table when its network has ended. */
export class Carryover {
  readonly #parts: CarryoverParts
  /** The rows in the order of the schedule. A deal's second lock follows its first. */
  readonly #rows: readonly number[]
  #signed: readonly Uint8Array[] | null = null
  #failure: { readonly error: unknown } | null = null
  #isRenewed = false

  /** Begins to sign the transactions, for a successor that has no block yet. */
  constructor(parts: CarryoverParts) {
    const { scheduledMs, partner, role } = parts.flight
    this.#parts = parts
    this.#rows = parts.flight
      .listRows()
      .filter((row) => role[row] !== flightRole.secondLock)
      .sort((a, b) => (scheduledMs[a] ?? 0) - (scheduledMs[b] ?? 0))
      .flatMap((row) => (role[row] === flightRole.deal ? [row, partner[row] ?? NO_ROW] : [row]))
    this.#sign([])
  }

  /**
   * Whether the copies can be sent. They are signed once more if the successor was found so late
   * that its heights have used up much of their validity.
   * @throws the error of a signing worker.
   */
  isReady(heights: readonly number[], isStale: boolean): boolean {
    if (this.#failure !== null) throw this.#failure.error
    if (this.#signed !== null && isStale && !this.#isRenewed) {
      this.#isRenewed = true
      this.#sign(heights)
    }
    return this.#signed !== null
  }

  /**
   * Replaces the transactions in the flight table by their copies, and returns the rows to send.
   */
  replaceInFlight(tally: Pick<Tally, 'onSignedAgain'>): number[] {
    const { flight } = this.#parts
    const copies = new Map(this.#signed?.map((bytes, i) => [this.#rows[i], bytes]))
    const outgoing = (row: number) => this.#describe(row, copies.get(row) ?? new Uint8Array(0))
    const moved = this.#rows
      .filter((row) => flight.role[row] !== flightRole.secondLock)
      .map((row) => {
        const second = flight.partner[row] ?? NO_ROW
        const copy = { ...outgoing(row), ...(second !== NO_ROW && { second: outgoing(second) }) }
        return { copy, from: flight.payerShard[row] ?? 0, atMs: flight.scheduledMs[row] ?? 0 }
      })
    for (const row of this.#rows) flight.remove(row)
    for (const { copy, from } of moved) tally.onSignedAgain(from, copy.payerShard)
    return moved
      .map(({ copy, atMs }) => flight.add(copy, atMs))
      .flatMap((row) => [row, flight.partner[row] ?? NO_ROW])
      .filter((row) => row !== NO_ROW)
  }

  #sign(heights: readonly number[]): void {
    const { flight, sign } = this.#parts
    const unsigned = this.#rows.map((row) => {
      return { payer: flight.account[row] ?? 0, transaction: this.#rewrite(row, heights) }
    })
    this.#signed = null
    sign(unsigned).then(
      (signed) => (this.#signed = signed),
      (error: unknown) => (this.#failure = { error }),
    )
  }

  /** Copies a transaction, with the successor's tag and heights in place of the old ones. */
  #rewrite(row: number, heights: readonly number[]): Uint8Array {
    const { flight, successor, validityHeights } = this.#parts
    const { bytes, view } = arenaOf(Uint8Array.from(flight.bytesOf(row)))
    const isLock = flight.role[row] !== flightRole.single
    const validity = Math.min(validityHeights, isLock ? DEADLINE_HEIGHTS_MAX : Infinity)
    const lastValidHeight = (of: number): number =>
      (heights[readShard(flight.bytesOf(of), offsetOf.payerSlot, successor.shards)] ?? 0) + validity
    view.setUint32(offsetOf.networkTag, networkTagOf(successor.networkId))
    view.setUint32(offsetOf.validUntil, lastValidHeight(row))
    if (!isLock) return bytes
    const first = flight.role[row] === flightRole.deal ? row : (flight.partner[row] ?? NO_ROW)
    const deadlineAt = offsetOf.items + view.getUint8(offsetOf.payeeCount) * PAYEE_BYTES
    view.setUint32(deadlineAt, lastValidHeight(first))
    return bytes
  }

  #describe(row: number, bytes: Uint8Array): OutgoingTransaction {
    const { flight, successor } = this.#parts
    const payerShard = readShard(bytes, offsetOf.payerSlot, successor.shards)
    // The first item is a transfer's payee, a deal's second payer, or the key of a cell.
    const payeeShard = readShard(bytes, offsetOf.items, successor.shards)
    return {
      bytes,
      offset: 0,
      length: bytes.length,
      account: flight.account[row] ?? 0,
      nonce: flight.nonce[row] ?? 0,
      validUntil: arenaOf(bytes).view.getUint32(offsetOf.validUntil),
      payerShard,
      payeeShard,
      creditsLeft: payerShard === payeeShard ? 0 : 1,
    }
  }
}

/** Reads the slot at an offset of a transaction, and returns the shard that owns it. */
function readShard(transaction: Uint8Array, offset: number, shards: number): number {
  return ownerOfSlot(arenaOf(transaction).view.getUint16(offset), shards)
}
