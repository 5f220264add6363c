import { mustHold } from '@shardnet/protocol/primitives'
import { LoadError } from '../../network.ts'
import {
  isPlannedDeal,
  PLAN_COLUMNS,
  planColumn,
  planned,
  plannedBytes,
  type PlanRows,
} from './plan-row.ts'
import type { Planner } from './planner.ts'
import type { OutgoingTransaction, FlightTable } from './flight-table.ts'

/** Signs a plan; the pool in production, a plain function in tests. */
export type Sign = (rows: PlanRows) => Promise<Uint8Array<ArrayBuffer>>

/** How far ahead of the sending is signed. */
export interface SupplyLimits {
  /** Signed and unsent transactions to hold. */
  readonly aheadCount: number
  /** And their bytes. */
  readonly aheadBytes: number
  /** Transactions of the whole run; infinity for as many as the schedule asks for. */
  readonly totalCount: number
}

interface Lot {
  readonly rows: Float64Array
  readonly count: number
  readonly bytes: number
  transactions: Uint8Array | null
  taken: number
  takenBytes: number
}

/** Where a row of a plan has a payer. */
type PayerColumns = Readonly<Record<'shard' | 'index' | 'nonce' | 'validUntil', number>>
const FIRST_PAYER: PayerColumns = {
  shard: planColumn.payerShard,
  index: planColumn.payerIndex,
  nonce: planColumn.nonce,
  validUntil: planColumn.validUntil,
}
const SECOND_PAYER: PayerColumns = {
  shard: planColumn.payeeShard,
  index: planColumn.payeeIndex,
  nonce: planColumn.secondNonce,
  validUntil: planColumn.secondValidUntil,
}

const LOT_ROWS = 256
/** A lot of large transactions is a short one. */
const LOT_BYTES = 1_048_576

/**
 * Transactions signed ahead of their time, in the order they were planned, whatever the order in
 * which the workers finish. Holds at most what the limits say.
 */
export class SignedSupply {
  readonly #planner: Planner
  readonly #sign: Sign
  readonly #limits: SupplyLimits
  readonly #heights: () => readonly number[]
  readonly #lots: Lot[] = []
  #planned = 0
  #ready = 0
  #untaken = 0
  #untakenBytes = 0
  #failure: Error | null = null
  readonly #onReady: (() => void)[] = []

  constructor(
    planner: Planner,
    sign: Sign,
    limits: SupplyLimits,
    heights: () => readonly number[],
  ) {
    this.#planner = planner
    this.#sign = sign
    this.#limits = limits
    this.#heights = heights
  }

  /**
   * How many, up to `countMax`, can be taken now: lots that are signed before an earlier one must
   * wait for it.
   */
  readyCount(countMax: number): number {
    let count = 0
    for (const lot of this.#lots) {
      if (lot.transactions === null || count >= countMax) break
      count += lot.count - lot.taken
    }
    return Math.min(count, countMax)
  }

  /** True when nothing more will come. */
  get isExhausted(): boolean {
    return this.#planned >= this.#limits.totalCount && this.#untaken === 0
  }

  /** Plans and hands to the signers what is missing. Throws what a signer failed with. */
  fill(): void {
    if (this.#failure !== null) throw this.#failure
    for (;;) {
      const missing = this.#limits.aheadCount - this.#untaken
      const left = this.#limits.totalCount - this.#planned
      const wanted = Math.min(LOT_ROWS, missing, left)
      // Small lots waste a message each: wait until one is worth it, unless it is the last.
      if (wanted <= 0 || (wanted < LOT_ROWS / 4 && wanted < left && this.#untaken > 0)) return
      if (this.#untakenBytes >= this.#limits.aheadBytes) return
      const rows = this.#planner.plan(wanted, this.#heights(), LOT_BYTES)
      if (rows.length === 0) return
      this.#start(rows)
    }
  }

  /** Resolves once all that the limits allow ahead is signed. */
  async whenReady(): Promise<void> {
    this.fill()
    while (this.#ready < this.#untaken) {
      const { promise, resolve } = Promise.withResolvers<void>()
      this.#onReady.push(resolve)
      await promise
      this.fill()
    }
  }

  /** Whether the table has room for the next transaction, with both locks if it is a deal. */
  fitsInto(flight: FlightTable): boolean {
    const lot = this.#lots[0]
    if (lot === undefined) return false
    const count = isPlannedDeal(lot.rows, lot.taken) ? 2 : 1
    return flight.hasCapacityFor(plannedBytes(lot.rows, lot.taken) / count, count)
  }

  /**
   * The next transaction, as a view that is valid until lots are filled again; null while its lot
   * is not signed.
   */
  take(): OutgoingTransaction | null {
    const lot = this.#lots[0]
    if (lot === undefined || lot.transactions === null) return null
    const { rows, taken, transactions: bytes, takenBytes: offset } = lot
    const length = plannedBytes(rows, taken)
    lot.taken += 1
    lot.takenBytes += length
    if (lot.taken === lot.count) this.#lots.shift()
    this.#ready -= 1
    this.#untaken -= 1
    this.#untakenBytes -= length
    const first = this.#outgoingOf(rows, taken, FIRST_PAYER, { bytes, offset, length })
    if (!isPlannedDeal(rows, taken)) return first
    const half = { bytes, offset: offset + length / 2, length: length / 2 }
    return {
      ...first,
      length: half.length,
      second: this.#outgoingOf(rows, taken, SECOND_PAYER, half),
    }
  }

  #outgoingOf(
    rows: Float64Array,
    i: number,
    payer: PayerColumns,
    { bytes, offset, length }: Pick<OutgoingTransaction, 'bytes' | 'offset' | 'length'>,
  ): OutgoingTransaction {
    const payerShard = planned(rows, i, payer.shard)
    return {
      bytes,
      offset,
      length,
      account: this.#planner.accountOf(payerShard, planned(rows, i, payer.index)),
      payerShard,
      nonce: planned(rows, i, payer.nonce),
      validUntil: planned(rows, i, payer.validUntil),
      step: planned(rows, i, planColumn.step),
      creditsLeft: payerShard === planned(rows, i, planColumn.payeeShard) ? 0 : 1,
    }
  }

  /**
   * Gives back what was planned and never taken: its nonces are free for another supply of the same
   * planner's accounts.
   */
  dispose(): void {
    for (const { rows, taken, count } of this.#lots.splice(0)) {
      for (let index = taken; index < count; index++) {
        this.#giveBack(rows, index, FIRST_PAYER)
        if (isPlannedDeal(rows, index)) this.#giveBack(rows, index, SECOND_PAYER)
      }
    }
    this.#untaken = 0
    this.#untakenBytes = 0
  }

  #giveBack(rows: Float64Array, i: number, { shard, index, nonce }: PayerColumns): void {
    const account = this.#planner.accountOf(planned(rows, i, shard), planned(rows, i, index))
    this.#planner.nonces.giveBack(account, planned(rows, i, nonce))
  }

  #start(rows: PlanRows): void {
    const count = rows.length / PLAN_COLUMNS
    let bytes = 0
    for (let i = 0; i < count; i++) bytes += plannedBytes(rows, i)
    const lot: Lot = { rows, count, bytes, transactions: null, taken: 0, takenBytes: 0 }
    this.#lots.push(lot)
    this.#planned += count
    this.#untaken += count
    this.#untakenBytes += bytes
    void this.#signLot(lot, rows)
  }

  /** A failure is kept for the next `fill`, whose caller can act on it. */
  async #signLot(lot: Lot, rows: PlanRows): Promise<void> {
    try {
      lot.transactions = await this.#sign(rows)
      mustHold(lot.transactions.length === lot.bytes, 'signed lengths are those that were planned')
      this.#ready += lot.count
    } catch (error) {
      this.#failure = error instanceof Error ? error : new LoadError('signing', String(error))
    }
    this.#wake()
  }

  #wake(): void {
    for (const resolve of this.#onReady.splice(0)) resolve()
  }
}
