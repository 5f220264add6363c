import type { ReadCell } from '@shardnet/protocol/evm'
import type { Hash } from '@shardnet/protocol/primitives'
import type { TransactionPool } from '../pool.ts'
import type { Clock } from '../../ports.ts'
import type { ChainContext, ChainHistory, StoredBlock } from '../ports.ts'
import { errorCode, EthError, createPrunedHistoryError } from './answers.ts'
import { BlockView } from './block-view.ts'
import { decodePoolTransaction } from './decoding.ts'
import type { BlockName } from './params.ts'

/** The most bytes of recently read Ethereum blocks that stay in memory, for each chain. */
const CACHE_BYTES_MAX = 8 * 2 ** 20

/**
 * Finds blocks, states and transactions by the names that requests use, and caches the blocks that
 * were used last. Reading something that is pruned, or may be, throws an {@link EthError} that
 * says so, and so does asking for a transaction that the pool has dropped.
 */
export class ChainReader {
  readonly history: ChainHistory
  readonly clock: Clock
  readonly #pool: TransactionPool
  /** The cache of decoded Ethereum blocks by number, the least recently used first. */
  readonly #views = new Map<number, BlockView>()
  #cachedBytes = 0

  constructor({ history, clock }: ChainContext, pool: TransactionPool) {
    this.clock = clock
    this.history = history
    this.#pool = pool
  }

  /** Resolves a block tag or number to a number, which may be above the head. */
  resolveNumber(name: Exclude<BlockName, object>): number {
    if (typeof name === 'number') return name
    // mutant: earliest-after-gap
    return name === 'earliest' ? 0 : this.history.head.number
  }

  /**
   * Resolves a block's tag, number or hash to its number. Throws an {@link EthError} if there is no
   * such block.
   */
  requireBlockNumber(name: BlockName): number {
    const number = this.#find(name)
    if (number !== null) return number
    throw new EthError(typeof name === 'object' ? 'header for hash not found' : 'header not found')
  }

  /** The named block; null if its hash is unknown or its number is above the head. */
  block(name: BlockName): BlockView | null {
    const number = this.#find(name)
    return number === null ? null : this.blockAt(number)
  }

  blockAt(number: number): BlockView {
    const view = number < this.history.oldest ? undefined : this.#views.get(number)
    if (view === undefined) return this.add(this.history.blockAt(number) ?? this.#pruned(number))
    this.#views.delete(number)
    this.#views.set(number, view)
    return view
  }

  headerAt(number: number): Uint8Array {
    const view = number < this.history.oldest ? undefined : this.#views.get(number)
    return view?.stored.header ?? this.history.headerAt(number) ?? this.#pruned(number)
  }

  /** Returns a reader of the state after the named block. */
  state(name: BlockName): ReadCell {
    const number = this.requireBlockNumber(name)
    const read = this.history.stateAt(number)
    if (read !== null) return read
    throw new EthError(
      `historical state is not available: states are kept from block ${this.history.oldest} on`,
    )
  }

  /** The transaction in a block or in the pool; null if it is in neither. */
  transaction(hash: Hash): object | null {
    return this.knownTransaction(hash) ?? this.#absentTransaction(hash)
  }

  /**
   * Finds a transaction like {@link transaction}, but returns null instead of throwing if it was
   * dropped, or may be in a block that the history lacks.
   */
  knownTransaction(hash: Hash): object | null {
    const place = this.history.placeOfTransaction(hash)
    if (place !== null) return this.blockAt(place.number).transactionAt(place.index)
    const waiting = this.#pool.find(hash)
    return waiting && decodePoolTransaction(waiting)
  }

  /**
   * Returns the signed bytes of a transaction in a block or in the pool; null if it is in neither.
   */
  rawTransaction(hash: Hash): Uint8Array | null {
    const place = this.history.placeOfTransaction(hash)
    const found = place
      ? this.blockAt(place.number).stored.transactions[place.index]
      : this.#pool.find(hash)
    return found?.raw ?? this.#absentTransaction(hash)
  }

  /** The receipt of a transaction; null if it is in no block. */
  receipt(hash: Hash): object | null {
    const place = this.history.placeOfTransaction(hash)
    if (place !== null) return this.blockAt(place.number).receiptAt(place.index)
    return this.#pool.find(hash) === null ? this.#absentTransaction(hash) : null
  }

  /** The number of the block with this hash; null if the chain has none. */
  findNumberByHash(hash: Hash): number | null {
    return this.history.numberOfBlock(hash) ?? this.#absent('block')
  }

  /** Puts a block into the cache, and returns its view. */
  add(block: StoredBlock): BlockView {
    const view = this.#views.get(block.number) ?? new BlockView(block)
    if (!this.#views.has(block.number)) this.#cachedBytes += view.bytes
    this.#views.set(block.number, view)
    for (const [number, oldest] of this.#views) {
      if (this.#cachedBytes <= CACHE_BYTES_MAX || oldest === view) break
      this.#views.delete(number)
      this.#cachedBytes -= oldest.bytes
    }
    return view
  }

  /** Empties the cache of Ethereum blocks. */
  clear(): void {
    this.#views.clear()
    this.#cachedBytes = 0
  }

  #find(name: BlockName): number | null {
    if (typeof name === 'object') return this.findNumberByHash(name.hash)
    const number = this.resolveNumber(name)
    return number > this.history.head.number ? null : number
  }

  /**
   * Answers for a transaction that is in no block and not in the pool. Tools keep waiting while
   * they get null, and stop at an error. A replaced transaction gives null, because only then do
   * they look for the replacement by its nonce.
   */
  #absentTransaction(hash: Hash): null {
    const drop = this.#pool.findDropReason(hash)
    if (drop === null || drop.isUnknown) return this.#absent('transaction')
    if (drop.isReplaced) return null
    throw new EthError(`transaction dropped: ${drop.refusal}`, errorCode.dropped, `0x${hash}`)
  }

  /**
   * Returns null for an unknown hash, or throws if blocks are missing: only a complete history can
   * tell that a hash is in no block.
   */
  #absent(what: 'block' | 'transaction'): null {
    const { oldest } = this.history
    // mutant: absent-in-gap
    if (oldest <= 1) return null
    throw createPrunedHistoryError(
      `no ${what} has this hash from block ${oldest} on, and earlier blocks are missing`,
    )
  }

  #pruned(number: number): never {
    const complete = `the history is complete only from block ${this.history.oldest}`
    throw createPrunedHistoryError(`block ${number} is pruned, and ${complete}`)
  }
}
