import { performance } from 'node:perf_hooks'
import { setTimeout as pause } from 'node:timers/promises'
import { must } from '@shardnet/protocol/primitives'
import { ROW_WORDS, type SignatureJob } from '../signatures/signature-job.ts'
import type { SignaturePool } from '../signatures/signature-pool.ts'
import { writeRow } from './batch-rows.ts'
import { CheckQueue, type Unchecked } from './check-queue.ts'

/**
 * Signatures that are handed to the kernel at once: larger batches are cheaper per signature,
 * smaller ones quicker.
 */
const ROWS_PER_JOB_MAX = 2_048
/**
 * The same for strangers: an invalid signature costs many times as much as a valid one among
 * others.
 */
const STRANGE_ROWS_PER_JOB_MAX = 256
/** How long to wait for more transactions before those that are there are checked. */
const GATHER_MS = 4
/** From so many on they are not worth waiting for: each costs little more than in a larger job. */
const GATHERED_ROWS = 64
/** What a check takes on a busy machine. */
const CHECK_MS = 20

/** Where transactions go from a check. */
export interface SignatureCheckPorts {
  readonly pool: SignaturePool
  /** Transactions that may come out of the check now. */
  capacity(): number
  /** Milliseconds until transactions leave for the next block. */
  neededInMs(): number
  /** The signature of the transaction at `start` holds; false when it is of no use all the same. */
  accept(bytes: Buffer, start: number, transaction: Unchecked): boolean
  reject(transaction: Unchecked): void
  /** A job is done. */
  checked(valid: number, invalid: number): void
  /** The pool broke. */
  fatal(error: unknown): void
}

/**
 * Sends the signatures of clients' transactions to the workers: many at once, those of strangers
 * apart.
 */
export class SignatureCheck {
  readonly queue = new CheckQueue()
  readonly #prefix: Uint8Array
  readonly #ports: SignatureCheckPorts
  #timer: NodeJS.Timeout | null = null
  /** The timer does not wait for more. */
  #isSoon = false
  #isCheckingStrange = false
  #isClosed = false

  /** @param prefix what every signature covers beside the transaction. */
  constructor(prefix: Uint8Array, ports: SignatureCheckPorts) {
    this.#prefix = prefix
    this.#ports = ports
  }

  /** Checks what is in the queue, soon and until nothing is left. */
  start(): void {
    if (this.#isClosed || this.queue.waiting === 0) return
    const isEnough = this.queue.waiting >= GATHERED_ROWS
    if (this.#timer !== null && (this.#isSoon || !isEnough)) return
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#isSoon = isEnough
    const gatherMs = isEnough ? GATHER_MS : Math.max(GATHER_MS, this.#ports.neededInMs() - CHECK_MS)
    this.#timer = setTimeout(() => {
      this.#timer = null
      this.#begin()
      this.start()
    }, gatherMs)
  }

  close(): void {
    this.#isClosed = true
    if (this.#timer !== null) clearTimeout(this.#timer)
  }

  #begin(): void {
    const capacity = this.#ports.capacity() - this.queue.checking
    void this.#check(this.queue.takeKnown(Math.min(ROWS_PER_JOB_MAX, capacity)))
    if (!this.#isCheckingStrange) void this.#checkStrange()
  }

  async #checkStrange(): Promise<void> {
    this.#isCheckingStrange = true
    // One job beyond the capacity: known clients cannot keep strangers out, and memory is bounded.
    const countMax = STRANGE_ROWS_PER_JOB_MAX + Math.min(0, this.#ports.capacity())
    await this.#check(this.queue.takeStrange(countMax, performance.now()))
    this.#isCheckingStrange = false
  }

  async #check(transactions: readonly Unchecked[]): Promise<void> {
    if (transactions.length === 0) return
    try {
      const { bytes, rows, starts } = arenaFor(transactions)
      const verdicts = await this.#verdictsOf({ prefix: this.#prefix, bytes, rows })
      if (verdicts !== null) this.#settle(transactions, verdicts, { bytes, starts })
    } catch (error) {
      if (!this.#isClosed) this.#ports.fatal(error)
    }
  }

  /**
   * Waits for capacity: accepted transactions are always checked, and their number is bounded. Null
   * when nobody needs the answer any more.
   */
  async #verdictsOf(job: SignatureJob): Promise<Uint8Array | null> {
    while (!this.#isClosed) {
      const verdicts = await this.#ports.pool.verify(job)
      if (verdicts !== 'full') return this.#isClosed ? null : verdicts
      await pause(GATHER_MS)
    }
    return null
  }

  #settle(
    transactions: readonly Unchecked[],
    verdicts: Uint8Array,
    { bytes, starts }: Pick<JobArena, 'bytes' | 'starts'>,
  ): void {
    const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
    let valid = 0
    for (const [index, transaction] of transactions.entries()) {
      const holds = verdicts[index] === 1
      if (holds) valid++
      const start = must(starts[index], 'a start per row')
      this.queue.settle(transaction, holds && this.#ports.accept(buffer, start, transaction))
      if (!holds) this.#ports.reject(transaction)
    }
    this.#ports.checked(valid, transactions.length - valid)
  }
}

interface JobArena {
  readonly bytes: Uint8Array
  readonly rows: Uint32Array
  readonly starts: readonly number[]
}

/** Copies the transactions into memory that the workers share. */
function arenaFor(transactions: readonly Unchecked[]): JobArena {
  const length = transactions.reduce((sum, { start, end }) => sum + end - start, 0)
  const bytes = new Uint8Array(new SharedArrayBuffer(length))
  const rows = new Uint32Array(new SharedArrayBuffer(transactions.length * ROW_WORDS * 4))
  const starts: number[] = []
  let offset = 0
  for (const [index, { submission, start, end }] of transactions.entries()) {
    bytes.set(submission.bytes.subarray(start, end), offset)
    writeRow(rows, index, offset, end - start)
    starts.push(offset)
    offset += end - start
  }
  return { bytes, rows, starts }
}
