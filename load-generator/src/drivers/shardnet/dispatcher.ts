/**
 * Sends each transaction of `driver.ts` to a validator, and again to another one when `router.ts`
 * finds it overdue. A validator may be Byzantine, so it takes permanent refusals by f + 1 of them
 * to end a transaction as refused.
 *
 * A validator is sent no more than its grant allows, and an answer of `busy` pauses the sending to
 * it (`SendWindow`). Transactions that find no room wait here, and may go to any validator with
 * room once they are overdue. They count as sent, and their latency includes the wait. A Byzantine
 * validator could grant without end and drop the transactions, so its room also has a limit that
 * depends on how much the rest of its committee holds.
 */
import type { ValidatorAnswer, ConnectionPool, ValidatorLink } from '@shardnet/node/follow'
import { refusalCode, refusalNameOf, type RefusalName } from '@shardnet/client/rpc'
import { INITIAL_GRANT } from '@shardnet/node/client'
import { must } from '@shardnet/protocol/primitives'
import { faultyMaxOf } from '@shardnet/protocol/wire'
import type { FinalStatusTracker } from './final-status-tracker.ts'
import { flightRole, flightState, NO_ROW, NOT_HELD, type FlightTable } from './flight-table.ts'
import { type RetryPauses, Router } from './router.ts'
import type { UsedNonces } from './used-nonces.ts'
import { chooseEntrySeats } from '../../counting/entries.ts'
import type { Tally } from '../../counting/tally.ts'

/**
 * The refusals that depend on the bytes alone. They are final: another validator is asked only to
 * confirm them.
 */
const PERMANENT_REFUSALS: ReadonlySet<RefusalName> = new Set([
  'MALFORMED',
  'UNSUPPORTED_VERSION',
  'UNSUPPORTED_KIND',
  'WRONG_NETWORK',
  'WRONG_SHARD',
  'TOO_LARGE',
  'BAD_AMOUNT',
  'BAD_SIGNATURE',
] satisfies RefusalName[])

/** The pause after a first refusal, as a fraction of the shard's ordering time. */
const REFUSED_SHARE = 0.25
const REFUSALS_COUNTED_MAX = 8

/** The collaborators and settings of a `Dispatcher`. */
export interface DispatchParts {
  readonly flight: FlightTable
  readonly connections: Pick<ConnectionPool, 'chooseLink' | 'isBehind' | 'keep'>
  readonly statuses: Pick<FinalStatusTracker, 'refuse'>
  readonly usedNonces: Pick<UsedNonces, 'onRefused'>
  readonly tally: Tally
  readonly shards: number
  readonly validatorsPerShard: number
  /**
   * The number of validators of each shard that get new transactions; by default that of
   * `chooseEntrySeats`.
   */
  readonly entries?: number | undefined
  /**
   * Returns an evenly spread hash of an account, which chooses the validator that gets its
   * transactions.
   */
  readonly hashOf: (account: number) => number
  readonly pauses: RetryPauses
  readonly nowMs: () => number
}

export class Dispatcher {
  readonly #parts: DispatchParts
  readonly #lastingRefusals = new Map<number, Set<number>>()
  /** The router of each shard. */
  readonly #routers: readonly Router[]
  readonly #windows = new Map<ValidatorLink, SendWindow>()
  /**
   * The flight table's rows that wait for room in a validator's send window, in order, and since
   * when. Each shard has two queues, and the one for resends comes first, because those
   * transactions are older.
   */
  readonly #waiting: readonly Map<number, number>[]

  constructor(parts: DispatchParts) {
    this.#parts = parts
    this.#routers = Array.from(
      { length: parts.shards },
      () => new Router(parts.validatorsPerShard, parts.entries),
    )
    for (const seat of chooseEntrySeats(parts.validatorsPerShard, parts.entries))
      for (let shard = 0; shard < parts.shards; shard++) parts.connections.keep(shard, seat)
    this.#waiting = Array.from({ length: 2 * parts.shards }, () => new Map())
  }

  /**
   * Queues a transaction for sending to its preferred validator. It leaves with the next flush, or
   * waits for `resendDue` if that validator's send window is full.
   */
  dispatch(row: number): void {
    const { flight, connections, pauses, tally, nowMs } = this.#parts
    const waiting = this.#selectQueue(row)
    if (waiting.has(row)) return
    const shard = flight.payerShard[row] ?? 0
    const seat = this.#choosePreferredSeat(row)
    connections.keep(shard, seat)
    const link = connections.chooseLink(shard, seat)
    if (link === null) return this.#retryAfter(row, pauses.lostMs)
    if (this.#ensureWindow(link).hasRoom) return this.#send(row, link)
    flight.retryMs[row] = Infinity
    waiting.set(row, nowMs())
    if (flight.sends[row] === 0 && flight.role[row] !== flightRole.secondLock) tally.waited += 1
  }

  /**
   * Sends the transactions that have waited for room at a validator, and resends those whose retry
   * is due.
   */
  resendDue(heights: readonly number[]): void {
    const { flight, nowMs } = this.#parts
    const now = nowMs()
    this.#surveyHeld(now)
    for (const [at, waiting] of this.#waiting.entries())
      if (waiting.size > 0) this.#sendWaiting(at >> 1, waiting, heights[at >> 1] ?? 0)
    const { retryMs, state, rowsUsed } = flight
    for (let row = 0; row < rowsUsed; row++) {
      if (state[row] !== flightState.pending) continue
      const shard = flight.payerShard[row] ?? 0
      // After its validity no validator accepts it: the blocks will show its final status.
      if ((heights[shard] ?? 0) >= (flight.validUntil[row] ?? 0)) continue
      const isPauseOver = (retryMs[row] ?? 0) <= now
      const sinceMs = flight.heldSinceMs[row] ?? NOT_HELD
      if (sinceMs !== NOT_HELD) this.#copyIfOverdue(row, now - sinceMs, isPauseOver)
      else if (isPauseOver) this.dispatch(row)
    }
  }

  #copyIfOverdue(row: number, heldMs: number, isPauseOver: boolean): void {
    const { flight, connections } = this.#parts
    const shard = flight.payerShard[row] ?? 0
    const seat = flight.validator[row] ?? 0
    const router = this.#getRouter(shard)
    const other = connections.isBehind(shard, seat)
      ? connections.chooseLink(shard, router.chooseNext(seat))
      : null
    const isOtherAhead = other !== null && !connections.isBehind(shard, other.seat.validator)
    if (!router.isOverdue(heldMs, isPauseOver, isOtherAhead)) return
    flight.isCopied[row] = 1
    router.replaceEntry(seat)
    this.dispatch(row)
  }

  /**
   * Schedules the retry of a transaction that was refused for now, or that a block ordered without
   * effect. The pause doubles each time, up to the shard's ordering time or `unansweredMs`.
   */
  backOff(row: number): void {
    const { flight, pauses } = this.#parts
    const { orderingMs } = this.#getRouter(flight.payerShard[row] ?? 0)
    const refusals = flight.refusals[row] ?? 0
    flight.refusals[row] = Math.min(REFUSALS_COUNTED_MAX, refusals + 1)
    const pauseMs = Math.max(pauses.refusedMs, REFUSED_SHARE * orderingMs) * 2 ** refusals
    this.#retryAfter(row, Math.min(pauseMs, Math.max(pauses.unansweredMs, orderingMs)))
  }

  /**
   * Records how long a transaction took to be ordered. A transaction with copies is skipped, since
   * it is unknown which copy the block has.
   */
  onOrdered(row: number): void {
    const { flight, nowMs } = this.#parts
    const sinceMs = flight.heldSinceMs[row] ?? NOT_HELD
    if (sinceMs === NOT_HELD || flight.isCopied[row] === 1) return
    this.#getRouter(flight.payerShard[row] ?? 0).onOrdered(
      flight.validator[row] ?? 0,
      sinceMs,
      nowMs(),
    )
  }

  /**
   * Drops the dispatcher's state for a transaction that has its final status, since its row in the
   * flight table will be reused.
   */
  forget(row: number): void {
    this.#lastingRefusals.delete(row)
    this.#selectQueue(row).delete(row)
  }

  /**
   * Schedules the unordered transactions of a validator that disconnected for sending to another
   * one.
   */
  onLost(link: ValidatorLink): void {
    const { flight, pauses, nowMs } = this.#parts
    const soon = nowMs() + pauses.lostMs
    this.#windows.delete(link)
    for (let row = 0; row < flight.rowsUsed; row++) {
      const isThere =
        flight.state[row] === flightState.pending &&
        flight.sends[row] !== 0 &&
        flight.payerShard[row] === link.seat.shard &&
        flight.validator[row] === link.seat.validator
      if (!isThere) continue
      flight.retryMs[row] = Math.min(flight.retryMs[row] ?? 0, soon)
      flight.heldSinceMs[row] = NOT_HELD
      flight.isCopied[row] = 1
    }
  }

  onAnswer(link: ValidatorLink, answer: ValidatorAnswer): void {
    switch (answer.kind) {
      case 'acknowledged':
        for (const range of answer.ranges)
          this.#eachRow(link, range, (row) => this.#onAcknowledged(link, row))
        return
      case 'busy':
        return this.#onBusy(link, answer)
      case 'grant':
        return this.#ensureWindow(link).onGrant(answer.total)
      case 'refused':
        for (const { reference, code } of answer.refusals) {
          const name = refusalNameOf(code) ?? 'MALFORMED'
          this.#parts.tally.onRefusal(name)
          this.#eachRow(link, { firstReference: reference, count: 1 }, (row) =>
            this.#onRefused(link, row, name),
          )
        }
    }
  }

  /** Returns the seat of the validator that should get a transaction in flight next. */
  #choosePreferredSeat(row: number): number {
    const { flight, hashOf } = this.#parts
    const router = this.#getRouter(flight.payerShard[row] ?? 0)
    if (flight.sends[row] !== 0) return router.chooseNext(flight.validator[row] ?? 0)
    return router.chooseEntry(hashOf(flight.account[row] ?? 0))
  }

  #getRouter(shard: number): Router {
    return must(this.#routers[shard], 'a shard')
  }

  #selectQueue(row: number): Map<number, number> {
    const { payerShard, sends } = this.#parts.flight
    return must(this.#waiting[2 * (payerShard[row] ?? 0) + Number(sends[row] === 0)], 'a shard')
  }

  #ensureWindow(link: ValidatorLink): SendWindow {
    let window = this.#windows.get(link)
    if (window === undefined) this.#windows.set(link, (window = new SendWindow()))
    return window
  }

  #send(row: number, link: ValidatorLink): void {
    const { flight, connections, tally, pauses, validatorsPerShard, nowMs } = this.#parts
    const now = nowMs()
    if (flight.sends[row] !== 0) tally.resent += 1
    if (flight.isCopied[row] === 0) {
      flight.entry[row] = link.target.shard * validatorsPerShard + link.target.validator
      flight.enteredMs[row] = now
    }
    flight.validator[row] = link.seat.validator
    flight.sends[row] = (flight.sends[row] ?? 0) + 1
    flight.heldSinceMs[row] = now
    flight.retryMs[row] = now + pauses.unansweredMs
    const bytes = flight.bytesOf(row)
    tally.clientBytes += bytes.length
    this.#ensureWindow(link).onSent()
    connections.keep(link.seat.shard, link.seat.validator)
    link.enqueue(row, flight.generation[row] ?? 0, bytes)
  }

  /**
   * Sends a shard's waiting transactions, oldest first, while its validators' send windows have
   * room. One that has waited as long as it would for a silent validator takes any window, so a
   * Byzantine validator cannot hold it back.
   */
  #sendWaiting(shard: number, waiting: Map<number, number>, height: number): void {
    const { flight, connections, pauses, validatorsPerShard: length, nowMs } = this.#parts
    const router = this.#getRouter(shard)
    const overdueMs = nowMs() - Math.max(pauses.unansweredMs, router.patienceMs)
    const links = Array.from({ length }, (_, seat) => connections.chooseLink(shard, seat))
    const hasRoom = (link: ValidatorLink | null) =>
      link !== null && this.#ensureWindow(link).hasRoom
    let spare = links.find(hasRoom) ?? null
    for (const [row, sinceMs] of waiting) {
      if (spare === null) return
      if (flight.state[row] !== flightState.pending || height >= (flight.validUntil[row] ?? 0)) {
        waiting.delete(row)
        continue
      }
      const own = links[this.#choosePreferredSeat(row)] ?? null
      const link = hasRoom(own) ? own : sinceMs <= overdueMs ? spare : null
      if (link === null) continue
      waiting.delete(row)
      this.#send(row, link)
      if (link !== own) router.replaceEntry(own?.seat.validator ?? 0)
      if (link === own && hasRoom(spare)) continue
      // Overdue transactions are spread over the validators that have room.
      const from = links.indexOf(spare) + 1
      spare = links.slice(from).find(hasRoom) ?? links.find(hasRoom) ?? null
    }
  }

  /**
   * Whether a transaction was last sent to the given validator, which has not turned it down. An
   * answer from any other validator is late or repeated, and must not cause a copy.
   */
  #isHeldBy(link: ValidatorLink, row: number): boolean {
    const { validator, heldSinceMs } = this.#parts.flight
    return validator[row] === link.seat.validator && heldSinceMs[row] !== NOT_HELD
  }

  #onAcknowledged(link: ValidatorLink, row: number): void {
    const { flight, tally, pauses, nowMs } = this.#parts
    flight.lastRefusal[row] = 0
    if (flight.acknowledged[row] === 1) {
      // The pause counts from the send, so that repeating the answer cannot prolong it.
      if (this.#isHeldBy(link, row))
        flight.retryMs[row] = (flight.heldSinceMs[row] ?? 0) + pauses.acknowledgedMs
      return
    }
    flight.retryMs[row] = nowMs() + pauses.acknowledgedMs
    flight.acknowledged[row] = 1
    if (flight.role[row] !== flightRole.secondLock) tally.acknowledged += 1
  }

  /**
   * Handles a validator's `busy` answer: closes its send window, and offers the refused
   * transactions to the next validator.
   */
  #onBusy(link: ValidatorLink, answer: Extract<ValidatorAnswer, { kind: 'busy' }>): void {
    const { tally, pauses, nowMs } = this.#parts
    this.#eachRow(link, answer, (row) => {
      if (this.#isHeldBy(link, row)) this.#retryAfter(row, 0)
    })
    tally.busy += answer.count
    // The pause allows for retries of all that was refused, but those go to other validators.
    const pauseMs = Math.min(answer.retryAfterMs, pauses.unansweredMs)
    this.#ensureWindow(link).onBusy(pauseMs, nowMs())
  }

  #onRefused(link: ValidatorLink, row: number, name: RefusalName): void {
    const { flight, statuses, usedNonces, tally, validatorsPerShard } = this.#parts
    // NONCE_TAKEN is also the usual answer to a copy, and would hide the refusals that matter.
    if (name !== 'NONCE_TAKEN') flight.lastRefusal[row] = refusalCode[name]
    const needsWitness = name === 'NONCE_USED' && usedNonces.onRefused(link, row)
    if (PERMANENT_REFUSALS.has(name)) {
      const refusers = this.#lastingRefusals.get(row) ?? new Set<number>()
      refusers.add(link.seat.validator)
      this.#lastingRefusals.set(row, refusers)
      if (refusers.size > faultyMaxOf(validatorsPerShard)) return statuses.refuse(row, name)
    }
    if (!this.#isHeldBy(link, row)) return
    if (PERMANENT_REFUSALS.has(name) || needsWitness) return this.#retryAfter(row, 0)
    if (name === 'OUTBOX_FULL') tally.busy += 1
    // With these two, the validator may hold or have executed a copy, so the row stays held.
    if (name !== 'NONCE_TAKEN' && name !== 'NONCE_USED') this.backOff(row)
  }

  /** Schedules the retry of a transaction that no validator has. */
  #retryAfter(row: number, pauseMs: number): void {
    const { flight, nowMs } = this.#parts
    flight.heldSinceMs[row] = NOT_HELD
    flight.retryMs[row] = nowMs() + pauseMs
  }

  /**
   * Updates each shard's time to order a transaction, and each validator's send window, from the
   * unordered transactions that validators hold.
   */
  #surveyHeld(nowMs: number): void {
    const { flight, shards, validatorsPerShard: size } = this.#parts
    const { state, heldSinceMs, payerShard, validator, rowsUsed } = flight
    const held = new Uint32Array(shards * size)
    for (let row = 0; row < rowsUsed; row++) {
      const sinceMs = heldSinceMs[row] ?? NOT_HELD
      if (state[row] !== flightState.pending || sinceMs === NOT_HELD) continue
      this.#routers[payerShard[row] ?? 0]?.onWaiting(validator[row] ?? 0, sinceMs, nowMs)
      const at = (payerShard[row] ?? 0) * size + (validator[row] ?? 0)
      held[at] = (held[at] ?? 0) + 1
    }
    for (const router of this.#routers) router.update(nowMs)
    const heldMax = Array.from({ length: shards }, (_, shard) =>
      computeHeldMax(held.subarray(shard * size, (shard + 1) * size)),
    )
    for (const [{ seat }, window] of this.#windows) {
      const own = held[seat.shard * size + seat.validator] ?? 0
      window.update((heldMax[seat.shard] ?? 0) - own, nowMs)
    }
  }

  /**
   * Visits the flight table's rows of the pending transactions that a validator's answer refers to,
   * skipping rows that were reused for another transaction.
   */
  #eachRow(
    link: ValidatorLink,
    range: { readonly firstReference: number; readonly count: number },
    visit: (row: number) => void,
  ): void {
    const { flight } = this.#parts
    // No honest answer covers more than is in flight.
    const count = Math.min(range.count, flight.capacity)
    for (let i = 0; i < count; i++) {
      const row = link.findRow((range.firstReference + i) >>> 0, flight.generation)
      if (row !== NO_ROW && flight.state[row] === flightState.pending) visit(row)
    }
  }
}

/**
 * The most unordered transactions that a validator may hold, given the holdings of its whole
 * committee. The f largest holdings do not raise it, so Byzantine validators cannot draw a whole
 * overload with huge grants and drop it.
 */
function computeHeldMax(held: Uint32Array): number {
  return 4 * (INITIAL_GRANT + (held.toSorted().at(-1 - faultyMaxOf(held.length)) ?? 0))
}

/** Flow control for one connection: its validator's grant, and the pause after a BUSY. */
class SendWindow {
  #sent = 0
  #granted = INITIAL_GRANT
  #limit = INITIAL_GRANT
  #closedUntilMs = 0

  /**
   * Whether flow control allows one more transaction on this connection. Only `update` makes room,
   * so that nothing jumps the queue.
   */
  get hasRoom(): boolean {
    return this.#sent < this.#limit
  }

  onSent(): void {
    this.#sent += 1
  }

  onGrant(total: number): void {
    this.#granted = total
  }

  /** Closes a validator's send window for the pause that its `busy` answer asked for. */
  onBusy(pauseMs: number, nowMs: number): void {
    this.#limit = 0
    // Later answers name the turns of later transactions, but the first turn ends the pause.
    if (nowMs >= this.#closedUntilMs) this.#closedUntilMs = nowMs + pauseMs
  }

  /**
   * Opens a connection's send window up to the validator's latest grant, but for no more than
   * `roomMax` transactions.
   */
  update(roomMax: number, nowMs: number): void {
    if (nowMs >= this.#closedUntilMs) this.#limit = Math.min(this.#granted, this.#sent + roomMax)
  }
}
