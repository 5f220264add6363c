import { mustHold } from '@shardnet/protocol/primitives'
import { LoadError } from '../../common/network.ts'
import {
  isPlannedDeal,
  PLAN_COLUMNS,
  planColumn,
  readPlannedTransactionField,
  plannedTransactionBytes,
  type PlanRows,
} from './plan-row.ts'
import type { Planner } from './planner.ts'
import type { OutgoingTransaction, FlightTable } from './flight-table.ts'

/**
 * A function that signs planned transactions and returns their bytes: the worker pool in
 * production, a plain function in tests.
 */
export type Sign = (rows: PlanRows) => Promise<Uint8Array<ArrayBuffer>>

/** The limits on the transactions that are signed ahead of their sending. */
export interface SupplyLimits {
  /** The number of transactions to keep signed ahead of their sending. */
  readonly aheadCount: number
  /** The most bytes of signed and unsent transactions to hold. */
  readonly aheadBytes: number
  /** The number of transactions in the whole run; infinity for as many as the schedule asks for. */
  readonly totalCount: number
}

interface Chunk {
  readonly rows: Float64Array
  readonly count: number
  readonly bytes: number
  transactions: Uint8Array | null
  taken: number
  takenBytes: number
}

/** The column indexes of one payer's fields in a table of transactions to sign. */
type PayerColumns = Readonly<Record<'shard' | 'account' | 'nonce' | 'validUntil', number>>
const FIRST_PAYER: PayerColumns = {
  shard: planColumn.payerShard,
  account: planColumn.payer,
  nonce: planColumn.nonce,
  validUntil: planColumn.validUntil,
}
const SECOND_PAYER: PayerColumns = {
  shard: planColumn.payeeShard,
  account: planColumn.payee,
  nonce: planColumn.secondNonce,
  validUntil: planColumn.secondValidUntil,
}

/** The most rows in one job of a signing worker. A job costs as much as twenty signatures. */
const CHUNK_ROWS = 512
/** The share of the supply that may be used up before a job is started for it. */
const REFILL_SHARE = 1 / 8
/** The most transaction bytes in one job of a signing worker. */
const CHUNK_BYTES = 1_048_576

/**
 * A queue of transactions signed ahead of their send time, in the order they were planned, whatever
 * the order in which the signing workers finish. It holds no more than its limits allow.
 */
export class SignedSupply {
  readonly #planner: Planner
  readonly #sign: Sign
  readonly #limits: SupplyLimits
  readonly #heights: () => readonly number[]
  readonly #chunks: Chunk[] = []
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
   * Counts the signed transactions, up to `countMax`, that can be taken for sending now. Those
   * signed out of order wait for the earlier ones.
   */
  readyCount(countMax: number): number {
    let count = 0
    for (const chunk of this.#chunks) {
      if (chunk.transactions === null || count >= countMax) break
      count += chunk.count - chunk.taken
    }
    return Math.min(count, countMax)
  }

  /** Whether all transactions of the run have been planned and taken. */
  get isExhausted(): boolean {
    return this.#planned >= this.#limits.totalCount && this.#untaken === 0
  }

  /**
   * Refills the queue of signed transactions: plans more, up to its limits, and hands them to the
   * signing workers. Rethrows a worker's error.
   */
  fill(): void {
    if (this.#failure !== null) throw this.#failure
    const worthwhile = Math.min(CHUNK_ROWS, REFILL_SHARE * this.#limits.aheadCount)
    for (;;) {
      const missing = this.#limits.aheadCount - this.#untaken
      const left = this.#limits.totalCount - this.#planned
      const wanted = Math.min(CHUNK_ROWS, missing, left)
      // Small chunks waste a message each: wait until one is worth it, unless it is the last.
      if (wanted <= 0 || (wanted < worthwhile && wanted < left && this.#untaken > 0)) return
      if (this.#untakenBytes >= this.#limits.aheadBytes) return
      const rows = this.#planner.plan(wanted, this.#heights(), CHUNK_BYTES)
      if (rows.length === 0) return
      this.#start(rows)
    }
  }

  /**
   * Resolves once as many transactions are signed in advance as the limits allow, or soon after an
   * abort.
   */
  async whenReady(signal?: AbortSignal): Promise<void> {
    this.fill()
    while (this.#ready < this.#untaken) {
      if (signal?.aborted === true) return
      const { promise, resolve } = Promise.withResolvers<void>()
      this.#onReady.push(resolve)
      await promise
      this.fill()
    }
  }

  /**
   * Whether the flight table has capacity for the next signed transaction, with both locks if it is
   * a deal.
   */
  fitsInto(flight: FlightTable): boolean {
    const chunk = this.#chunks[0]
    if (chunk === undefined) return false
    const count = isPlannedDeal(chunk.rows, chunk.taken) ? 2 : 1
    return flight.hasCapacityFor(plannedTransactionBytes(chunk.rows, chunk.taken) / count, count)
  }

  /**
   * Takes the next signed transaction, as a view that is valid until the next `fill`; null while it
   * is not signed yet.
   */
  take(): OutgoingTransaction | null {
    const chunk = this.#chunks[0]
    if (chunk === undefined || chunk.transactions === null) return null
    const { rows, taken, transactions: bytes, takenBytes: offset } = chunk
    const length = plannedTransactionBytes(rows, taken)
    chunk.taken += 1
    chunk.takenBytes += length
    if (chunk.taken === chunk.count) this.#chunks.shift()
    this.#ready -= 1
    this.#untaken -= 1
    this.#untakenBytes -= length
    const first = this.#buildOutgoing(rows, taken, FIRST_PAYER, { bytes, offset, length })
    if (!isPlannedDeal(rows, taken)) return first
    const half = { bytes, offset: offset + length / 2, length: length / 2 }
    return {
      ...first,
      length: half.length,
      second: this.#buildOutgoing(rows, taken, SECOND_PAYER, half),
    }
  }

  #buildOutgoing(
    rows: Float64Array,
    i: number,
    payer: PayerColumns,
    { bytes, offset, length }: Pick<OutgoingTransaction, 'bytes' | 'offset' | 'length'>,
  ): OutgoingTransaction {
    const payerShard = readPlannedTransactionField(rows, i, payer.shard)
    return {
      bytes,
      offset,
      length,
      account: readPlannedTransactionField(rows, i, payer.account),
      payerShard,
      payeeShard: readPlannedTransactionField(rows, i, planColumn.payeeShard),
      nonce: readPlannedTransactionField(rows, i, payer.nonce),
      validUntil: readPlannedTransactionField(rows, i, payer.validUntil),
      creditsLeft:
        payerShard === readPlannedTransactionField(rows, i, planColumn.payeeShard) ? 0 : 1,
    }
  }

  /**
   * Discards the transactions that were planned for signing and never taken for sending, and frees
   * their nonces.
   */
  dispose(): void {
    for (const { rows, taken, count } of this.#chunks.splice(0)) {
      for (let index = taken; index < count; index++) {
        this.#giveBack(rows, index, FIRST_PAYER)
        if (isPlannedDeal(rows, index)) this.#giveBack(rows, index, SECOND_PAYER)
      }
    }
    this.#untaken = 0
    this.#untakenBytes = 0
  }

  #giveBack(rows: Float64Array, i: number, { account, nonce }: PayerColumns): void {
    this.#planner.nonces.giveBack(
      readPlannedTransactionField(rows, i, account),
      readPlannedTransactionField(rows, i, nonce),
    )
  }

  #start(rows: PlanRows): void {
    const count = rows.length / PLAN_COLUMNS
    let bytes = 0
    for (let i = 0; i < count; i++) bytes += plannedTransactionBytes(rows, i)
    const chunk: Chunk = { rows, count, bytes, transactions: null, taken: 0, takenBytes: 0 }
    this.#chunks.push(chunk)
    this.#planned += count
    this.#untaken += count
    this.#untakenBytes += bytes
    void this.#signChunk(chunk, rows)
  }

  /**
   * Signs one group of planned transactions. A failure is kept for the next `fill`, whose caller
   * can act on it.
   */
  async #signChunk(chunk: Chunk, rows: PlanRows): Promise<void> {
    try {
      chunk.transactions = await this.#sign(rows)
      mustHold(
        chunk.transactions.length === chunk.bytes,
        'signed lengths are those that were planned',
      )
      this.#ready += chunk.count
    } catch (error) {
      this.#failure = error instanceof Error ? error : new LoadError('signing', String(error))
    }
    this.#wake()
  }

  #wake(): void {
    for (const resolve of this.#onReady.splice(0)) resolve()
  }
}
