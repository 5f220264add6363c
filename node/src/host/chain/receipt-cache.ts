import type { TransactionProof } from '@shardnet/client/proofs'
import { batchesRootOf, proveResult, resultLeafOf } from '@shardnet/protocol/ledger'
import { must, bytesOfHash, type Hash } from '@shardnet/protocol/primitives'
import {
  arenaOf,
  type CertifiedHeader,
  dealIdOf,
  decodeLock,
  isWithoutTrace,
  type LogRecord,
  offsetOf,
  readAt,
  type ResultCode,
  transactionIdOf,
  transactionKind,
  transactionLengthAt,
} from '@shardnet/protocol/wire'
import { tableHash } from '../crypto/table-hash.ts'
import type { Execution } from '../../runtime/chain/block-executor.ts'
import type { ChainReader } from './chain-reader.ts'
import { type BlockResults, type ResultHistory, TRANSACTIONS_MAX } from './result-history.ts'
import { TransactionIndex, type TransactionPlace } from './transaction-index.ts'

/** Twice as many slots as results, in 6 MiB, so that those of the history all find one. */
const INDEX_POWER = Math.log2(TRANSACTIONS_MAX) + 1
/** Maximum heights above a result that are searched for the header which shows it. */
const LATER_HEIGHTS_MAX = 64
/** The size of batches after which `receiptsOf` reads no further one. */
const RECEIPTS_BYTES_MAX = 512 * 1_024

/** The final status of an executed transaction. */
export interface TransactionStatus {
  readonly height: number
  readonly blockHash: Hash
  readonly result: ResultCode
  /**
   * What a `get` that ended OK read, empty when there was no such cell; null for every other
   * transaction.
   */
  readonly read: Uint8Array | null
  /** The id of the deal of a lock; null for every other transaction. */
  readonly deal: Uint8Array | null
  /**
   * For anybody who knows the committee; null when not asked for, or when no header shows the
   * result yet.
   */
  readonly receipt: TransactionProof | null
}

type BatchRecord = Extract<LogRecord, { kind: 'batch' }>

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
  /** The transactions up to this height are in the index, but for those of `#unread`. */
  #indexedHeight = 0
  #unread: number[] = []
  #executed: { readonly height: number; readonly roots: { readonly result: Hash } }
  #indexing: Promise<unknown> = Promise.resolve()

  /** @param executed the height above which blocks will be added, and its result root. */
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

  /** Every transaction that was executed at this height or above is found. */
  get lowestHeight(): number {
    const indexed = this.#index.forgottenHeight + 1
    return Math.max(this.#history.lowestHeight, this.#reader.index.lowestHeight, indexed)
  }

  /** Takes over an executed block. */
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
   * Null when the transaction was not executed from `lowestHeight` on. A receipt holds a whole
   * batch: it is made for those who ask for it. Rejects when a part of the log that may have the
   * answer cannot be read now; who asks again may get it.
   */
  async answerFor(id: Hash, withReceipt: boolean): Promise<TransactionStatus | null> {
    const indexing = this.#indexing.then(() => this.#catchUp())
    this.#indexing = indexing
    const unread = await indexing
    const [high, low] = idPrefixOf(id)
    const place = this.#index.get(high, low)
    const block = place && this.#history.at(place.height)
    if (place === null || block === null) {
      if (unread !== null) throw unread
      return null
    }
    const { height } = place
    const batch = must(block.batches[place.batch], 'the batch of an indexed transaction')
    const record = await this.#unlessPruned(height, this.#reader.batch(batch.digest))
    const transaction = record && transactionAt(record.body, place.position)
    if (record === null || transaction === null) return null
    if (transactionIdOf(this.#networkId, transaction) !== id) return null
    const exposure = withReceipt
      ? await this.#unlessPruned(height, this.#exposureOf(height, 'first'))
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
      read: readAt(batch.reads, place.position),
      deal: isLock ? dealIdOf(this.#networkId, decodeLock(transaction).terms) : null,
      receipt: exposure && this.#receiptsUnder(exposure)(block, place.batch, record),
    }
  }

  /**
   * The receipts of whole batches, all under one header, so that one certificate check covers them.
   * The list ends early once they are large. An entry is null if this header cannot prove it.
   */
  async receiptsOf(
    batches: readonly { readonly height: number; readonly index: number }[],
  ): Promise<(TransactionProof | null)[]> {
    const heights = batches.map(({ height }) => height)
    const lowest = Math.min(...heights.filter((height) => height >= this.lowestHeight))
    const exposure = await this.#unlessPruned(lowest, this.#exposureOf(lowest, 'last'))
    if (exposure === null) return batches.map(() => null)
    const receiptOf = this.#receiptsUnder(exposure)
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
   * The first or the last nearby header with a commit certificate of its own that shows the results
   * of a height; null while the log has none. A header lags a few heights at most, so few are read.
   */
  async #exposureOf(height: number, which: 'first' | 'last'): Promise<CertifiedHeader | null> {
    const { index } = this.#reader
    const last = Math.min(this.#executed.height, height + LATER_HEIGHTS_MAX)
    for (let step = 0; step < last - height; step++) {
      const at = which === 'first' ? height + 1 + step : last - step
      const hash = index.hashAt(at)
      if (hash === undefined || index.commitCertificateAt(hash) === undefined) continue
      const header = (await this.#reader.proposal(hash))?.header
      if (header === undefined || header.executed.height < height) continue
      const certificate = await this.#reader.commitCertificate(hash)
      if (certificate !== null) return { header, certificate }
    }
    return null
  }

  /** Returns the function that makes a batch's receipt under this header. */
  #receiptsUnder(exposure: CertifiedHeader) {
    // The receipts of one call need the trees of the same blocks.
    const trees = new Map<number, { leaves: Hash[]; root: Hash | null }>()
    const treeAt = (height: number) => {
      const known = trees.get(height)
      if (known !== undefined) return known
      const leaves = leavesOf(this.#history.at(height))
      const tree = { leaves, root: batchesRootOf(leaves) }
      trees.set(height, tree)
      return tree
    }
    return (block: BlockResults, batchIndex: number, record: BatchRecord): TransactionProof => {
      const { digest, results, reads } = must(block.batches[batchIndex], 'an indexed batch')
      const path = proveResult(treeAt(block.height).leaves, batchIndex)
      const later: Hash[] = []
      for (let at = block.height + 1; at <= exposure.header.executed.height; at++) {
        const { root } = treeAt(at)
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

  /** Null when the part of the log with that height is pruned, also while it is read. */
  #unlessPruned<Found>(height: number, reading: Promise<Found>): Promise<Found | null> {
    return reading.catch((error: unknown) => {
      if (height < this.#reader.index.lowestHeight) return null
      throw error
    })
  }

  /**
   * Puts into the index what was executed since somebody asked last. A block whose batches cannot
   * be read stays for the next time, and holds up no other: resolves with what went wrong, null
   * when nothing did.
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
      for (const transaction of transactionsOf(record.body)) {
        const result = must(results[position], 'each transaction has a result')
        this.#put(transactionIdOf(this.#networkId, transaction), {
          height,
          batch,
          position,
          result,
        })
        position++
      }
    }
  }

  /** The first result with an effect stands: a replayed copy ends STALE and changes nothing. */
  #put(id: Hash, place: TransactionPlace): void {
    const [high, low] = idPrefixOf(id)
    const known = this.#index.get(high, low)
    if (known === null || isWithoutTrace(known.result)) this.#index.put(high, low, place)
  }
}

function leavesOf(block: BlockResults | null): Hash[] {
  return block?.batches.map((batch) => resultLeafOf(batch.digest, batch)) ?? []
}

function idPrefixOf(id: Hash): readonly [high: number, low: number] {
  return [Number.parseInt(id.slice(0, 8), 16), Number.parseInt(id.slice(8, 16), 16)]
}

function transactionAt(body: Uint8Array, position: number): Uint8Array | null {
  let at = 0
  for (const transaction of transactionsOf(body)) if (at++ === position) return transaction
  return null
}

function* transactionsOf(body: Uint8Array): Generator<Uint8Array> {
  const arena = arenaOf(body)
  for (let offset = 0; offset < body.length;) {
    const end = offset + transactionLengthAt(arena, offset)
    yield body.subarray(offset, end)
    offset = end
  }
}
