/**
 * The rules by which a load chooses validators in one shard, and sends a transaction again. They
 * are pure, and both the generator's `Dispatcher` and the clients of the performance model run
 * them.
 *
 * A transaction is first meant for its payer's entry, one of a few validators of its shard
 * (`counting/entries.ts`), because few large batches cost a committee less than many small ones.
 * That validator may be dead or Byzantine, so the same bytes go to the next seat if no block orders
 * them, and a spare validator can take over as the entry. `chooseValidator` passes over a seat
 * whose holder is unfit.
 *
 * A fixed timeout would make a slow shard slower still: only one copy takes effect, but each costs
 * the validators work. So a long wait for a block leads to a copy only after both a fixed pause and
 * three ordering times of the shard. At a validator that has fallen behind, one ordering time is
 * enough. The ordering time is the longest recent wait for a block at a validator, without the f
 * slowest validators, so dead or Byzantine ones cannot lengthen it. The age of a pending
 * transaction counts too, so that a stall shows before the next block does. Fewer than f + 1
 * entries could all be Byzantine, so they have no ordering time, and only the fixed pause counts.
 */
import { faultyMaxOf } from '@shardnet/protocol/wire'
import { chooseEntrySeats } from '../../counting/entries.ts'

/** The shortest pauses before the same bytes are sent again, in milliseconds. */
export interface RetryPauses {
  /** The pause before a transaction is resent that got no answer at all. */
  readonly unansweredMs: number
  /**
   * The pause before a transaction is resent that a validator acknowledged and no block has
   * ordered.
   */
  readonly acknowledgedMs: number
  /** The pause before a transaction is resent whose validator disconnected. */
  readonly lostMs: number
  /** The pause before a transaction is resent after a temporary refusal. */
  readonly refusedMs: number
}

/** The default pauses before a load resends a transaction. */
export const DEFAULT_PAUSES: RetryPauses = {
  unansweredMs: 3_000,
  acknowledgedMs: 8_000,
  lostMs: 300,
  refusedMs: 250,
}

/**
 * The number of its shard's ordering times after which a transaction that a validator holds is
 * resent.
 */
const PATIENCE = 3
/**
 * The rate at which a validator's recorded time to order a transaction decays, in milliseconds per
 * millisecond.
 */
const FADING = 0.5

/**
 * Chooses the validators for one shard's transactions and decides when to resend, from its entries
 * and its ordering time. Times are milliseconds on one clock.
 */
export class Router {
  readonly #size: number
  readonly #entries: number[]
  /**
   * For each validator of a shard, by seat: the longest recent time from sending it a transaction
   * until a block ordered that.
   */
  readonly #longestMs: Float64Array
  /**
   * For each validator of a shard, by seat: the latest send time among its transactions that a
   * block has ordered.
   */
  readonly #orderedSentMs: Float64Array
  #orderingMs = 0
  #updatedMs = 0

  /**
   * Creates a router, which chooses the validators of one shard that get each transaction.
   * @param entries the number of validators that get new transactions; by default that of
   * `chooseEntrySeats`.
   */
  constructor(size: number, entries?: number) {
    this.#size = size
    this.#entries = chooseEntrySeats(size, entries)
    this.#longestMs = new Float64Array(size)
    this.#orderedSentMs = new Float64Array(size)
  }

  /** The time that the shard currently takes to order a transaction. */
  get orderingMs(): number {
    return this.#orderingMs
  }

  /**
   * The shortest time that a transaction waits at a healthy validator before a copy is sent to
   * another.
   */
  get patienceMs(): number {
    return PATIENCE * this.#orderingMs
  }

  /**
   * Chooses the seat of the validator that should get a new transaction, from a hash of its payer.
   */
  chooseEntry(payerHash: number): number {
    return this.#entries[payerHash % this.#entries.length] ?? 0
  }

  /**
   * Chooses the validator to which a transaction is resent: the one in the seat after its last
   * recipient.
   */
  chooseNext(seat: number): number {
    return (seat + 1) % this.#size
  }

  /**
   * Whether a transaction that a validator has held for a given time is to be sent to another.
   * @param isOtherAhead whether its holder is behind, and the validator that would get it is not.
   */
  isOverdue(heldMs: number, isPauseOver: boolean, isOtherAhead: boolean): boolean {
    if (isOtherAhead) return heldMs >= this.#orderingMs
    return isPauseOver && heldMs >= this.patienceMs
  }

  /**
   * Stops giving new transactions to the validator in a seat, and gives them to the next one that
   * gets none yet, if any.
   */
  replaceEntry(seat: number): void {
    const at = this.#entries.indexOf(seat)
    if (at < 0 || this.#entries.length === this.#size) return
    let next = seat
    while (this.#entries.includes(next)) next = this.chooseNext(next)
    this.#entries[at] = next
  }

  /** Records that a block has ordered a transaction that was sent to this validator alone. */
  onOrdered(seat: number, sentMs: number, nowMs: number): void {
    this.#longestMs[seat] = Math.max(this.#longestMs[seat] ?? 0, nowMs - sentMs)
    this.#orderedSentMs[seat] = Math.max(this.#orderedSentMs[seat] ?? 0, sentMs)
  }

  /**
   * Records that a transaction still waits at a validator. One that a later transaction of that
   * validator has overtaken may be lost, so its age says nothing about the validator's speed.
   */
  onWaiting(seat: number, sentMs: number, nowMs: number): void {
    if (sentMs < (this.#orderedSentMs[seat] ?? 0)) return
    this.#longestMs[seat] = Math.max(this.#longestMs[seat] ?? 0, nowMs - sentMs)
  }

  /**
   * Recomputes the time that the shard takes to order a transaction from the waits recorded at each
   * validator, and lets them decay.
   */
  update(nowMs: number): void {
    this.#orderingMs = this.#longestMs.toSorted()[this.#size - 1 - faultyMaxOf(this.#size)] ?? 0
    const fadedMs = FADING * (nowMs - this.#updatedMs)
    for (const [seat, ms] of this.#longestMs.entries())
      this.#longestMs[seat] = Math.max(0, ms - fadedMs)
    this.#updatedMs = nowMs
  }
}
