import { refusalNameOf } from '@shardnet/client/rpc'
import { mustHold } from '@shardnet/protocol/primitives'
import {
  decisionNameOf,
  isResultWithoutEffect,
  resultCode,
  resultNameOf,
  type CommitEvent,
  type Decision,
} from '@shardnet/protocol/wire'
import { CELL_MOVED, DISPLACED, type FinalStatus } from '../../counting/final-status.ts'
import { flightRole, flightState, NO_ROW, type FlightTable } from './flight-table.ts'
import type { NonceTracker } from './nonces.ts'

/** The callbacks of a `FinalStatusTracker`. The row is still filled in when they are called. */
export interface FinalStatusListener {
  /** Called when a transaction's nonce is spent, or is free again. */
  onNonce(row: number, spent: boolean): void
  /**
   * Called with the final status of the transaction in a row of the flight table; also for a deal's
   * second lock, which the load does not count.
   */
  onFinalStatus(row: number, status: FinalStatus): void
  /** Called when a block ordered a transaction without effect, and it is worth sending again. */
  onTraceless(row: number): void
}

const COMMITTED: FinalStatus = { kind: 'committed' }
const EXPIRED: FinalStatus = { kind: 'expired' }
const BY_OTHER_CLIENT: FinalStatus = { kind: 'failed', code: DISPLACED }
const TIMED_OUT: FinalStatus = { kind: 'failed', code: 'TIMED_OUT' }
const LOST: FinalStatus = { kind: 'lost' }
const UNOBSERVED: FinalStatus = { kind: 'unobserved' }

/**
 * Derives exactly one final status for every transaction in flight from confirmed commit events. A
 * transfer is committed when its debit and all of its credits were reported, and a deal when it is
 * SETTLED and all of its credits were reported. See `FinalStatus` for the others.
 *
 * A transaction whose nonce is used fails as `DISPLACED` only if the blocks have a transaction of
 * another client for each such failure, so that a testnet cannot hide a loss behind that excuse.
 */
export class FinalStatusTracker {
  readonly #flight: FlightTable
  readonly #listener: FinalStatusListener
  readonly #nonces: Pick<NonceTracker, 'usedByOthers'>
  /**
   * By a deal's row in the flight table, the final status of its second lock if that ended without
   * paying. The deal cannot settle then.
   */
  readonly #unpaid = new Map<number, FinalStatus>()
  /** The flight table's rows of the deals whose first lock ended as BUSY. */
  readonly #withoutRoom = new Set<number>()
  /** The timestamp of the block being processed, and when it was confirmed, on the run's clock. */
  #blockMs = 0
  #confirmedMs = 0

  constructor(
    flight: FlightTable,
    listener: FinalStatusListener,
    nonces: Pick<NonceTracker, 'usedByOthers'>,
  ) {
    this.#nonces = nonces
    this.#flight = flight
    this.#listener = listener
  }

  /**
   * Updates the transactions in flight from a confirmed block's commit event, and ignores any
   * others in it, such as duplicates. `nowMs` is the time on the run's clock, and `ageMs` the time
   * since the block's timestamp.
   */
  onEvent(event: CommitEvent, nowMs = 0, ageMs = 0): void {
    this.#blockMs = nowMs - ageMs
    this.#confirmedMs = nowMs
    for (const batch of event.batches) {
      const tags = toDataView(batch.tags)
      for (let i = 0; i < batch.count; i++) {
        const row = this.#rowAt(tags, i)
        const code = batch.results[i] ?? 0
        if (row !== NO_ROW) this.#onResult(row, event, code)
        else if (!isResultWithoutEffect(code)) this.#nonces.usedByOthers += 1
      }
    }
    for (const credit of event.credits) {
      const tags = toDataView(credit.tags)
      for (let i = 0; i < credit.count; i++) {
        const row = this.#rowAt(tags, i)
        if (row !== NO_ROW) this.#onCredit(row, event, credit.source)
      }
    }
    for (const decision of event.decisions) this.#onDecision(decision, event.shard)
  }

  /**
   * Expires the pending transactions whose validity has ended. `heights` are the confirmed heights
   * by shard, gapless up to there.
   */
  expire(heights: readonly number[]): void {
    for (let row = 0; row < this.#flight.rowsUsed; row++) {
      if (this.#flight.state[row] !== flightState.pending) continue
      const height = heights[this.#flight.payerShard[row] ?? 0] ?? 0
      if (height > (this.#flight.validUntil[row] ?? 0)) this.#endWithoutTrace(row, EXPIRED)
    }
  }

  /** Ends a transaction that f + 1 validators refused permanently. */
  refuse(row: number, code: string): void {
    if (this.#flight.state[row] !== flightState.pending) return
    this.#listener.onNonce(row, false)
    this.#end(row, { kind: 'refused', code })
  }

  /**
   * Ends a transaction whose nonce was used in confirmed blocks that do not contain it. It stays in
   * flight, and returns false, if no transaction of another client can account for that.
   */
  displace(row: number): boolean {
    if (this.#flight.state[row] !== flightState.pending) return false
    if (this.#nonces.usedByOthers === 0) return false
    this.#nonces.usedByOthers -= 1
    this.#listener.onNonce(row, true)
    this.#end(row, BY_OTHER_CLIENT)
    return true
  }

  /**
   * Ends all open transactions when the run is over. One is lost if `hadItsChance` holds for its
   * row and the shard whose report it waits for, and unobserved if not. A deal that only waits for
   * its deadline ends as its second lock did.
   */
  close(hadItsChance: (row: number, shard: number) => boolean): void {
    const classifyLost = (row: number): FinalStatus => {
      const answer = refusalNameOf(this.#flight.lastRefusal[row] ?? 0)
      return answer === null ? LOST : { kind: 'lost', answer }
    }
    const { state, payerShard, payeeShard, rowsUsed } = this.#flight
    const classifyMissing = (row: number, shards: Uint16Array): FinalStatus =>
      hadItsChance(row, shards[row] ?? 0) ? LOST : UNOBSERVED
    for (let row = 0; row < rowsUsed; row++) {
      if (state[row] === flightState.debited) this.#end(row, classifyMissing(row, payeeShard))
      if (state[row] !== flightState.pending) continue
      const isKnown = hadItsChance(row, payerShard[row] ?? 0)
      if (!isKnown) this.#flight.tracelessResult[row] = 0
      this.#endWithoutTrace(row, isKnown ? classifyLost(row) : UNOBSERVED)
    }
    for (let row = 0; row < rowsUsed; row++) {
      if (state[row] === flightState.locked)
        this.#end(row, this.#unpaid.get(row) ?? classifyMissing(row, payerShard))
    }
  }

  /**
   * Ends the transactions that cannot go on in a successor, once the network has drained and all
   * its events were seen. A drain leaves no credit and no deal open, so any that is open is lost.
   * It has returned the deposit of a deal of which only the second lock executed. The transactions
   * that stay in flight have had no effect.
   * @param hasCellMoved whether a row's cell and payer are in different shards of the successor.
   */
  onDrained(hasCellMoved: (row: number) => boolean): void {
    const flight = this.#flight
    for (const row of flight.listRows())
      if (flight.state[row] !== flightState.pending) this.#end(row, LOST)
    for (const row of flight.listRows()) {
      const isLone = flight.role[row] !== flightRole.single && flight.partner[row] === NO_ROW
      if (isLone) this.#endWithoutTrace(row, this.#unpaid.get(row) ?? TIMED_OUT)
      else if (hasCellMoved(row)) this.#endWithoutTrace(row, { kind: 'failed', code: CELL_MOVED })
    }
  }

  /**
   * Ends the transactions that a drain has left, when the run ends before it reaches the successor.
   * Their time is not up, so they count neither for nor against the testnet.
   */
  abandon(): void {
    for (const row of this.#flight.listRows()) {
      this.#listener.onNonce(row, false)
      this.#end(row, UNOBSERVED)
    }
  }

  #rowAt(tags: DataView, index: number): number {
    return this.#flight.find(tags.getUint32(index * 8), tags.getUint32(index * 8 + 4))
  }

  #onResult(row: number, event: CommitEvent, code: number): void {
    const isOurs =
      this.#flight.payerShard[row] === event.shard &&
      this.#flight.state[row] === flightState.pending
    if (!isOurs) return
    if (code === resultCode.stale && this.displace(row)) return
    if (this.#flight.role[row] === flightRole.deal && !isResultWithoutEffect(code)) {
      // A first lock that uses its nonce leads to exactly one decision, whatever its result.
      this.#flight.state[row] = flightState.locked
      if (code === resultCode.busy) this.#withoutRoom.add(row)
      this.#listener.onNonce(row, true)
      return
    }
    switch (code) {
      case resultCode.ok:
        this.#flight.proposedMs[row] = this.#blockMs
        this.#flight.executedMs[row] = this.#confirmedMs
        this.#flight.state[row] = flightState.debited
        this.#listener.onNonce(row, true)
        if (this.#flight.creditsLeft[row] === 0) this.#end(row, COMMITTED)
        return
      case resultCode.locked:
        // A second lock has done its part.
        this.#listener.onNonce(row, true)
        this.#end(row, COMMITTED)
        return
      case resultCode.ahead:
      case resultCode.unknown:
        // These left no trace, so a later block may execute the same bytes: no final status yet.
        this.#flight.tracelessResult[row] = 1 + code
        this.#listener.onTraceless(row)
        return
      case resultCode.stopped:
        // The same bytes execute if the resharding is cancelled, and are replaced if it is not.
        return this.#listener.onTraceless(row)
      case resultCode.expired:
        this.#listener.onNonce(row, false)
        this.#end(row, { kind: 'failed', code: 'EXPIRED' })
        return
      default:
        // From here on the nonce is used up, by this transaction or (stale) by an earlier one.
        this.#listener.onNonce(row, true)
        this.#end(row, { kind: 'failed', code: resultNameOf(code) })
    }
  }

  #onDecision({ tag, code }: Decision, shard: number): void {
    const row = this.#rowAt(toDataView(tag), 0)
    if (row === NO_ROW || this.#flight.payerShard[row] !== shard) return
    if (this.#flight.state[row] !== flightState.locked) return
    const name = decisionNameOf(code)
    const cause = this.#withoutRoom.has(row) ? { foundNoRoom: true } : {}
    if (this.#unpaid.get(row) === BY_OTHER_CLIENT) return this.#end(row, BY_OTHER_CLIENT)
    if (name !== 'SETTLED') return this.#end(row, { kind: 'failed', code: name, ...cause })
    this.#flight.state[row] = flightState.debited
    if (this.#flight.creditsLeft[row] === 0) this.#end(row, COMMITTED)
  }

  #onCredit(row: number, event: CommitEvent, source: number): void {
    const left = this.#flight.creditsLeft[row] ?? 0
    if (this.#flight.payerShard[row] !== source || source === event.shard || left === 0) return
    this.#flight.creditsLeft[row] = left - 1
    this.#flight.relayedMs[row] = this.#blockMs
    if (left === 1 && this.#flight.state[row] === flightState.debited) this.#end(row, COMMITTED)
  }

  #endWithoutTrace(row: number, status: FinalStatus): void {
    const traceless = this.#flight.tracelessResult[row] ?? 0
    this.#listener.onNonce(row, false)
    this.#end(row, traceless === 0 ? status : { kind: 'failed', code: resultNameOf(traceless - 1) })
  }

  #end(row: number, status: FinalStatus): void {
    mustHold(this.#flight.state[row] !== flightState.free, 'a transaction has one final status')
    const partner = this.#flight.partner[row] ?? NO_ROW
    const isSecond = this.#flight.role[row] === flightRole.secondLock
    if (isSecond && partner !== NO_ROW && status !== COMMITTED) this.#unpaid.set(partner, status)
    this.#unpaid.delete(row)
    this.#withoutRoom.delete(row)
    this.#listener.onFinalStatus(row, status)
    this.#flight.remove(row)
  }
}

function toDataView(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
}
