import type { TransactionProof } from '@shardnet/client/proofs'
import { computeBatchesRoot, buildBatchResultPath, hashResultLeaf } from '@shardnet/protocol/ledger'
import { must, bytesOfHash, type Hash } from '@shardnet/protocol/primitives'
import {
  arenaOf,
  type CertifiedHeader,
  computeDealId,
  decodeLock,
  isResultWithoutEffect,
  type LogRecord,
  offsetOf,
  findCellRead,
  type ResultCode,
  computeTransactionId,
  transactionKind,
  readTransactionLength,
} from '@shardnet/protocol/wire'
import { tableHash } from '../crypto/table-hash.ts'
import type { Execution } from '../../runtime/chain/block-executor.ts'
import type { ChainReader } from './chain-reader.ts'
import { type BlockResults, type ResultHistory, TRANSACTIONS_MAX } from './result-history.ts'
import { TransactionIndex, type TransactionLocation } from './transaction-index.ts'

/**
 * The log2 of the transaction index's slots (6 MiB). It has twice as many slots as the history has
 * results, so that all fit.
 */
const INDEX_POWER = Math.log2(TRANSACTIONS_MAX) + 1
/**
 * Maximum heights above a transaction's block that are searched for the header which proves its
 * result.
 */
const LATER_HEIGHTS_MAX = 64
/** The total size of batches after which one call reads no more. */
const RECEIPTS_BYTES_MAX = 512 * 1_024

/** The final status of an executed transaction. */
export interface TransactionStatus {
  readonly height: number
  readonly blockHash: Hash
  readonly result: ResultCode
  /**
   * The value that a successful `get` transaction read from a cell, empty when there was no such
   * cell; null for every other transaction.
   */
  readonly read: Uint8Array | null
  /** The id of the deal of a lock; null for every other transaction. */
  readonly deal: Uint8Array | null
  /**
   * A proof of a transaction's result that anybody who knows the committee can verify; null when
   * not asked for, or when no header shows the result yet.
   */
  readonly receipt: TransactionProof | null
}

type BatchRecord = Extract<LogRecord, { kind: 'batch' }>
type ReadBatch = (batch: BlockResults['batches'][number]) => Promise<BatchRecord | null>

/**
 * Finds the results of the latest transactions, and proves them to anybody who knows the committee.
 * Ids are hashed only for a request, and each once: no validator pays for them under load, and no
 * number of requests reads more of the log than the history covers.
 */
export class ReceiptCache {
  readonly #reader: ChainReader
  readonly #networkId: Uint8Array
  readonly #history: ResultHistory
  readonly #index = new TransactionIndex(INDEX_POWER, tableHash)
  /**
   * The height up to which executed transactions are indexed by id, except for blocks that could
   * not be read.
   */
  #indexedHeight = 0
  #unread: number[] = []
  #executed: { readonly height: number; readonly roots: { readonly result: Hash } }
  #indexing: Promise<unknown> = Promise.resolve()

  /**
   * Creates the cache of transaction results and receipts, over the history of block results.
   * @param executed the height above which blocks will be added, and its result root.
   */
  constructor(
    reader: ChainReader,
    networkId: Hash,
    history: ResultHistory,
    { height, roots }: { readonly height: number; readonly roots: { readonly result: Hash } },
  ) {
    this.#reader = reader
    this.#networkId = bytesOfHash(networkId)
    this.#history = history
    this.#executed = { height, roots }
  }

  /** The height from which on every executed transaction is found. */
  get lowestHeight(): number {
    const indexed = this.#index.forgottenHeight + 1
    return Math.max(this.#history.lowestHeight, this.#reader.index.lowestHeight, indexed)
  }

  /** Adds an executed block's results to the history. */
  add({ proposal, executed }: Pick<Execution, 'proposal' | 'executed'>): void {
    const { height, event, roots } = executed
    const batches = event.batches.map(({ results, reads }, at) => {
      const { digest, length } = must(proposal.body.batches[at], 'an outcome per named batch')
      return { digest, length, results, reads }
    })
    const previous = this.#executed.roots.result
    this.#history.add({ height, previous, batches, decisions: event.decisions })
    this.#executed = { height, roots }
  }

  /**
   * Looks up a transaction's status; null when it was not executed from `lowestHeight` on. A
   * receipt holds a whole batch, so it is built only on request. Rejects when a part of the log
   * that may have the answer cannot be read now; a retry may succeed.
   */
  async findStatus(id: Hash, withReceipt: boolean): Promise<TransactionStatus | null> {
    const unread = await this.#awaitIndex()
    if (unread !== null && this.#locate(id) === null) throw unread
    return this.#readStatus(id, withReceipt, ({ digest }) => this.#reader.batch(digest))
  }

  /**
   * Looks up many transactions without their receipts, and reads each batch once. It leaves out
   * those that it does not find, and those in further batches once it has read many bytes.
   */
  async findStatuses(ids: readonly Hash[]): Promise<Map<Hash, TransactionStatus>> {
    const statuses = new Map<Hash, TransactionStatus>()
    if (ids.length > 0) await this.#awaitIndex()
    const records = new Map<Hash, Promise<BatchRecord | null>>()
    let bytes = 0
    const read: ReadBatch = ({ digest, length }) =>
      records.getOrInsertComputed(digest, () => {
        if (bytes >= RECEIPTS_BYTES_MAX) return Promise.resolve(null)
        bytes += length
        return this.#reader.batch(digest)
      })
    const find = async (id: Hash): Promise<void> => {
      const status = await this.#readStatus(id, false, read)
      if (status !== null) statuses.set(id, status)
    }
    await Promise.all(ids.map(find))
    return statuses
  }

  /** Resolves when the executed blocks are indexed, with the error of one that could not be. */
  #awaitIndex(): Promise<Error | null> {
    const indexing = this.#indexing.then(() => this.#catchUp())
    this.#indexing = indexing
    return indexing
  }

  #locate(id: Hash) {
    const place = this.#index.get(...parseIdPrefix(id))
    const block = place && this.#history.at(place.height)
    return place && block && { place, block }
  }

  async #readStatus(
    id: Hash,
    withReceipt: boolean,
    read: ReadBatch,
  ): Promise<TransactionStatus | null> {
    const located = this.#locate(id)
    if (located === null) return null
    const { place, block } = located
    const { height } = place
    const batch = must(block.batches[place.batch], 'the batch of an indexed transaction')
    const record = await this.#unlessPruned(height, read(batch))
    const transaction = record && findTransaction(record.body, place.position)
    if (record === null || transaction === null) return null
    if (computeTransactionId(this.#networkId, transaction) !== id) return null
    const exposure = withReceipt
      ? await this.#unlessPruned(height, this.#findProvingHeader(height, 'first'))
      : null
    const blockHash = this.#reader.index.hashAt(height)
    // A receipt needs the blocks above its own, which are forgotten after it.
    if (blockHash === undefined || height < this.#history.lowestHeight) return null
    const isLock = transaction[offsetOf.kind] === transactionKind.lock
    // Codes come from our own ledger.
    return {
      height,
      blockHash,
      result: place.result as ResultCode,
      read: findCellRead(batch.reads, place.position),
      deal: isLock ? computeDealId(this.#networkId, decodeLock(transaction).terms) : null,
      receipt: exposure && this.#createReceiptBuilder(exposure)(block, place.batch, record),
    }
  }

  /**
   * Builds the receipts of whole batches, all under one header, so that one certificate check
   * covers them. The list ends early once they are large. An entry is null if this header cannot
   * prove it.
   */
  async buildReceipts(
    batches: readonly { readonly height: number; readonly index: number }[],
  ): Promise<(TransactionProof | null)[]> {
    const heights = batches.map(({ height }) => height)
    const lowest = Math.min(...heights.filter((height) => height >= this.lowestHeight))
    const exposure = await this.#unlessPruned(lowest, this.#findProvingHeader(lowest, 'last'))
    if (exposure === null) return batches.map(() => null)
    const receiptOf = this.#createReceiptBuilder(exposure)
    const receipts: (TransactionProof | null)[] = []
    let bytes = 0
    for (const { height, index } of batches) {
      if (bytes >= RECEIPTS_BYTES_MAX) break
      const isShown = height >= lowest && height <= exposure.header.executed.height
      const block = isShown ? this.#history.at(height) : null
      const batch = block?.batches[index]
      const record = batch && (await this.#unlessPruned(height, this.#reader.batch(batch.digest)))
      const isKept = height >= this.#history.lowestHeight
      receipts.push(block && record && isKept ? receiptOf(block, index, record) : null)
      bytes += batch?.length ?? 0
    }
    return receipts
  }

  /**
   * Finds the first or the last nearby header with a commit certificate of its own that shows the
   * results of a height; null while the log has none. A header lags a few heights at most, so few
   * are read.
   */
  async #findProvingHeader(
    height: number,
    which: 'first' | 'last',
  ): Promise<CertifiedHeader | null> {
    const { index } = this.#reader
    const last = Math.min(this.#executed.height, height + LATER_HEIGHTS_MAX)
    for (let step = 0; step < last - height; step++) {
      const at = which === 'first' ? height + 1 + step : last - step
      const hash = index.hashAt(at)
      if (hash === undefined || index.findCommitPosition(hash) === undefined) continue
      const header = (await this.#reader.proposal(hash))?.header
      if (header === undefined || header.executed.height < height) continue
      const certificate = await this.#reader.commitCertificate(hash)
      if (certificate !== null) return { header, certificate }
    }
    return null
  }

  /**
   * Returns a function that builds a batch's receipt (the proof of its results) against a certified
   * block header.
   */
  #createReceiptBuilder(exposure: CertifiedHeader) {
    // The receipts of one call need the trees of the same blocks.
    const trees = new Map<number, { leaves: Hash[]; root: Hash | null }>()
    const loadTree = (height: number) => {
      const known = trees.get(height)
      if (known !== undefined) return known
      const leaves = hashResultLeaves(this.#history.at(height))
      const tree = { leaves, root: computeBatchesRoot(leaves) }
      trees.set(height, tree)
      return tree
    }
    return (block: BlockResults, batchIndex: number, record: BatchRecord): TransactionProof => {
      const { digest, results, reads } = must(block.batches[batchIndex], 'an indexed batch')
      const path = buildBatchResultPath(loadTree(block.height).leaves, batchIndex)
      const later: Hash[] = []
      for (let at = block.height + 1; at <= exposure.header.executed.height; at++) {
        const { root } = loadTree(at)
        if (root !== null) later.push(root)
      }
      return {
        ...exposure,
        receipt: { digest, results, reads, batchIndex, path, previous: block.previous, later },
        batchHeader: record.signed.header,
        batchBody: record.body,
      }
    }
  }

  /**
   * Awaits a read from the log; null if it fails because that height is pruned, even during the
   * read.
   */
  #unlessPruned<Found>(height: number, reading: Promise<Found>): Promise<Found | null> {
    return reading.catch((error: unknown) => {
      if (height < this.#reader.index.lowestHeight) return null
      throw error
    })
  }

  /**
   * Indexes the blocks executed since the last lookup. A block whose batches cannot be read is left
   * for the next call, and holds up no other. Resolves with the last error, or null.
   */
  async #catchUp(): Promise<Error | null> {
    let unread: Error | null = null
    const heights = [...this.#unread, ...this.#history.heightsAbove(this.#indexedHeight)]
    this.#indexedHeight = this.#executed.height
    this.#unread = []
    for (const height of heights) {
      try {
        await this.#indexBlock(height)
      } catch (error) {
        this.#unread.push(height)
        unread = new Error(`block ${height} cannot be searched for transactions`, { cause: error })
      }
    }
    return unread
  }

  async #indexBlock(height: number): Promise<void> {
    const batches = this.#history.at(height)?.batches ?? []
    for (const [batch, { digest, results }] of batches.entries()) {
      const record = await this.#unlessPruned(height, this.#reader.batch(digest))
      if (record === null) return
      let position = 0
      for (const transaction of splitTransactions(record.body)) {
        const result = must(results[position], 'each transaction has a result')
        this.#put(computeTransactionId(this.#networkId, transaction), {
          height,
          batch,
          position,
          result,
        })
        position++
      }
    }
  }

  /**
   * Indexes a transaction. The first result with an effect stands: a replayed copy ends STALE and
   * changes nothing.
   */
  #put(id: Hash, place: TransactionLocation): void {
    const [high, low] = parseIdPrefix(id)
    const known = this.#index.get(high, low)
    if (known === null || isResultWithoutEffect(known.result)) this.#index.put(high, low, place)
  }
}

function hashResultLeaves(block: BlockResults | null): Hash[] {
  return block?.batches.map((batch) => hashResultLeaf(batch.digest, batch)) ?? []
}

function parseIdPrefix(id: Hash): readonly [high: number, low: number] {
  return [Number.parseInt(id.slice(0, 8), 16), Number.parseInt(id.slice(8, 16), 16)]
}

function findTransaction(body: Uint8Array, position: number): Uint8Array | null {
  let at = 0
  for (const transaction of splitTransactions(body)) if (at++ === position) return transaction
  return null
}

function* splitTransactions(body: Uint8Array): Generator<Uint8Array> {
  const arena = arenaOf(body)
  for (let offset = 0; offset < body.length;) {
    const end = offset + readTransactionLength(arena, offset)
    yield body.subarray(offset, end)
    offset = end
  }
}
