/**
 * The blocks, receipts and states of one Ethereum chain, which `follower.ts` writes and the methods
 * and the pool read. A chain has no state trie from which an old state could be read. So the
 * history keeps the newest version of each cell under the cell's key, and the older ones under
 * consecutive ordinals, among which it finds the version of a block by bisection.
 *
 * A block, its receipts and its changes of state are one atomic write, so a reader sees all of them
 * or none. When the history exceeds its budget, the oldest blocks are dropped, each by a list of
 * the entries that go with it, among them the versions that it replaced. Block 0 and the present
 * state stay. From block `oldest` up to the head, every block and its state must be readable, so
 * `oldest` moves past the blocks that were dropped or that the follower had to skip.
 */
import { keccak } from '@shardnet/node/evm'
import {
  type CellWrite,
  type EvmBlockId,
  type ExecutedEvmBlock,
  type ReadCell,
  readEvmBlock,
  writeEvmBlock,
} from '@shardnet/protocol/evm'
import {
  ByteReader,
  ByteWriter,
  bytesOfHash,
  Defect,
  type Hash,
  ZERO_HASH,
} from '@shardnet/protocol/primitives'
import { type Disk, StoreError } from '../ports.ts'
import { type Change, Store } from '../store.ts'
import type { ChainHistory, StoredBlock } from './ports.ts'

/** Options of a {@link History}. */
export interface HistoryOptions {
  readonly chain: number
  /** The chain's block 0. Chains with the same accounts have the same one. */
  readonly genesis: ExecutedEvmBlock
  /** The budget for blocks, receipts and old states, before compression. */
  readonly bytesMax: number
}

/** The range of blocks that a history holds, with their size. It is written with each block. */
interface Extent {
  readonly networkId: Hash
  readonly head: EvmBlockId
  readonly oldest: number
  /** The oldest block after block 0 that a chain's history stores. It may lie before a gap. */
  readonly first: number
  readonly bytes: number
  /**
   * The first block of the newest gap in the chain's history, and the block after that gap; 0 if
   * there was none.
   */
  readonly gap: readonly [first: number, end: number]
}

/**
 * The first byte of each kind of key. Numbers have 6 bytes.
 *
 *     extent                        `Extent`
 *     header       number           the header in RLP
 *     block        number           the block's record, then its receipts
 *     blockHash    hash             number
 *     transaction  hash             number, index
 *     cell         key              the newest version: since, ordinal, value
 *     version      key, ordinal     an older version, in the same form
 *     owned        number           bytes and keys of the entries that are dropped with the block
 *
 * A cell's versions have consecutive ordinals, so that an old state is read by bisection. `since`
 * is the number of the block that wrote the version.
 */
const KIND = {
  extent: 0,
  header: 1,
  block: 2,
  blockHash: 3,
  transaction: 4,
  cell: 5,
  version: 6,
  owned: 7,
}
const NUMBER_BYTES = 6
/** The bytes that LevelDB stores for an entry beside its key and value, including the checksum. */
const ENTRY_BYTES = 16
/**
 * The maximum number of blocks that one write prunes from a chain's history. It bounds the work
 * when a large block displaces many small ones.
 */
const DROPS_MAX = 1_024
/** The share of a history's byte budget that is pruned between two LevelDB compactions. */
const COMPACTION_SHARE = 1 / 8
const NO_BYTES = new Uint8Array(0)

/** A chain's history in a database of its own. Each block is one atomic write. */
export class History implements ChainHistory {
  readonly #disk: Disk
  readonly #store: Store
  readonly #options: HistoryOptions
  #extent: Extent
  /**
   * The bytes pruned from the history since the last compaction. It starts infinite, because a new
   * process does not know.
   */
  #droppedBytes = Infinity
  #compaction = Promise.resolve()

  constructor(disk: Disk, options: HistoryOptions) {
    this.#disk = disk
    this.#store = new Store(disk, `evm/${options.chain}`)
    this.#options = options
    this.#extent = createEmptyExtent(options)
  }

  /**
   * Opens the database, also after a failure. A new one gets block 0.
   * @throws StoreError
   */
  async open(): Promise<void> {
    const { chain, genesis } = this.#options
    await this.#store.open()
    const stored = this.#store.get(encodeKey(KIND.extent))
    this.#extent = stored === null ? createEmptyExtent(this.#options) : decodeExtent(chain, stored)
    if (stored === null) await this.restart(genesis, genesis.writes, ZERO_HASH)
  }

  /**
   * Begins the history anew, and keeps its database under another name.
   * @returns that path.
   * @throws StoreError
   */
  async setAside(wallMs: number): Promise<string> {
    const path = await this.#store.setAside(wallMs)
    this.#extent = createEmptyExtent(this.#options)
    return path
  }

  /**
   * Closes the database of a ledger that the user has discarded, and deletes it with those that
   * were set aside.
   * @throws StoreError
   */
  async discard(): Promise<void> {
    await this.#store.close()
    for (const name of this.#disk.list('evm'))
      if (name.startsWith(`${this.#options.chain}-set-aside-`)) this.#disk.remove(`evm/${name}`)
    this.#disk.remove(this.#store.path)
    this.#extent = createEmptyExtent(this.#options)
  }

  get networkId(): Hash {
    return this.#extent.networkId
  }

  /** The newest range of blocks that the history had to skip; null if there was none. */
  get gap(): { readonly first: number; readonly last: number } | null {
    const [first, end] = this.#extent.gap
    return first < end ? { first, last: end - 1 } : null
  }

  get head(): EvmBlockId {
    return this.#extent.head
  }

  get oldest(): number {
    return this.#extent.oldest
  }

  /**
   * The error that makes the history unusable until it is opened again; null while it is usable.
   */
  get problem(): StoreError | null {
    return this.#store.problem
  }

  blockAt(number: number): StoredBlock | null {
    const record = this.#readRecord(KIND.block, number)
    if (record === null) return null
    const reader = new ByteReader(record)
    const block = readEvmBlock(reader)
    return { ...block, receipts: block.transactions.map(() => reader.sized(record.length)) }
  }

  headerAt(number: number): Uint8Array | null {
    return this.#readRecord(KIND.header, number)
  }

  numberOfBlock(hash: Hash): number | null {
    const value = this.#store.get(encodeKey(KIND.blockHash, bytesOfHash(hash)))
    return value !== null && readNumber(value, 0) <= this.head.number ? readNumber(value, 0) : null
  }

  placeOfTransaction(hash: Hash): { number: number; index: number } | null {
    const value = this.#store.get(encodeKey(KIND.transaction, bytesOfHash(hash)))
    if (value === null || readNumber(value, 0) > this.head.number) return null
    return { number: readNumber(value, 0), index: readNumber(value, 1) }
  }

  stateAt(number: number): ReadCell | null {
    if (number < this.oldest || number > this.head.number) return null
    return (key) => {
      if (number < this.oldest || number > this.head.number)
        throw new StoreError('unavailable', `the state of block ${number} is no longer kept`)
      return this.#findVersion(key, number)?.subarray(2 * NUMBER_BYTES) ?? NO_BYTES
    }
  }

  append(block: ExecutedEvmBlock, networkId: Hash): Promise<void> {
    if (block.number !== this.head.number + 1)
      throw new Defect(`block ${block.number} is no child of block ${this.head.number}`)
    return this.#add(block, block.writes, networkId)
  }

  restart(block: StoredBlock, cells: Iterable<CellWrite>, networkId: Hash): Promise<void> {
    if (block.number <= this.head.number)
      throw new Defect(`block ${block.number} is not above block ${this.head.number}`)
    // Cells are never removed, so those given replace all that are stored.
    return this.#add(block, cells, networkId)
  }

  close(): Promise<void> {
    return this.#store.close()
  }

  /**
   * Reads one kind of record of a block, such as its header, from a chain's history. A write is
   * visible in the store before it resolves, so nothing above the head is read.
   */
  #readRecord(kind: number, number: number): Buffer | null {
    if (number < 0 || number > this.head.number) return null
    return this.#store.get(encodeKey(kind, number))
  }

  /**
   * Finds the version of a cell that was the newest after a block; null if the cell did not exist.
   */
  #findVersion(key: Uint8Array, number: number): Buffer | null {
    const newest = this.#store.get(encodeKey(KIND.cell, key))
    if (newest === null || readNumber(newest, 0) <= number) return newest
    let found: Buffer | null = null
    let low = 0
    let high = readNumber(newest, 1) - 1
    // Recent blocks are asked for most, so the first guess is the version before the newest.
    for (let guess = high; low <= high; guess = Math.floor((low + high) / 2)) {
      const version = this.#store.get(encodeKey(KIND.version, key, guess))
      // A version that was dropped is older than every state that is kept.
      if (version !== null && readNumber(version, 0) > number) high = guess - 1
      else {
        found = version
        low = guess + 1
      }
    }
    return found
  }

  async #add(block: StoredBlock, cells: Iterable<CellWrite>, networkId: Hash): Promise<void> {
    const { chain, number, hash } = block
    const owned = encodeBlockEntries(block)
    const changes: Change[] = []
    const isAfterGap = number > this.head.number + 1
    for (const { key, value } of cells) {
      const cellKey = encodeKey(KIND.cell, key)
      const before = this.#store.get(cellKey)
      if (before?.subarray(2 * NUMBER_BYTES).equals(value) === true) continue
      const ordinal = before === null ? 0 : readNumber(before, 1) + 1
      changes.push([cellKey, concatParts(number, ordinal, value)])
      if (before !== null) owned.push([encodeKey(KIND.version, key, ordinal - 1), before])
    }
    let { bytes } = this.#extent
    // Tools identify a chain by block 0, so it is never dropped.
    if (number > 0) {
      const list = encodeOwnedList(owned)
      bytes += readNumber(list, 0)
      changes.push([encodeKey(KIND.owned, number), list])
    }
    const kept = await this.#dropOldest(bytes, changes)
    const oldest = isAfterGap ? number : this.oldest
    const gap = isAfterGap ? ([this.head.number + 1, number] as const) : this.#extent.gap
    const extent = { ...kept, networkId, oldest, gap, head: { chain, number, hash } }
    changes.push([encodeKey(KIND.extent), encodeExtent(extent)])
    await this.#store.write([...owned, ...changes])
    this.#extent = extent
    this.#droppedBytes += bytes - kept.bytes
    if (kept.first === 1 || this.#droppedBytes < COMPACTION_SHARE * this.#options.bytesMax) return
    this.#droppedBytes = 0
    // Writing waits here if it outruns compaction, which keeps the disk bounded.
    await this.#compaction
    this.#compaction = this.#compactBelow(kept.first)
  }

  /**
   * Compacts the keys of the blocks below `number`. LevelDB's own compactions follow the ascending
   * keys of new blocks, and do not return to the dropped ones
   * (verification/findings/classic-level-queue-space.sh).
   */
  async #compactBelow(number: number): Promise<void> {
    for (const kind of [KIND.header, KIND.block, KIND.owned])
      await this.#store.compact(encodeKey(kind, 1), encodeKey(kind, number))
  }

  /**
   * Adds to a pending database write the deletion of a chain's oldest blocks below the head, until
   * its history fits its byte budget.
   */
  async #dropOldest(bytesBefore: number, changes: Change[]) {
    let bytes = bytesBefore
    let { first } = this.#extent
    for (let drops = 0; bytes > this.#options.bytesMax && drops < DROPS_MAX; drops++) {
      const gte = encodeKey(KIND.owned, first)
      const lt = encodeKey(KIND.owned, this.head.number)
      const known = first < this.head.number ? this.#store.get(gte) : null
      // After a gap, the next block's number is unknown.
      const [entry] = known
        ? [[gte, known] as const]
        : await this.#store.entries({ gte, lt, limit: 1 })
      if (entry === undefined) break
      const [key, list] = entry
      for (let at = NUMBER_BYTES; at < list.length; at += 1 + list.readUInt8(at))
        changes.push([list.subarray(at + 1, at + 1 + list.readUInt8(at)), null])
      changes.push([key, null])
      bytes -= readNumber(list, 0)
      first = key.readUIntBE(1, NUMBER_BYTES) + 1
    }
    // Readers must stop asking for these blocks before they vanish.
    if (first > 1) this.#extent = { ...this.#extent, oldest: Math.max(this.oldest, first) }
    return { bytes, first }
  }
}

function encodeBlockEntries(block: StoredBlock): (readonly [Buffer, Uint8Array])[] {
  const { number, transactions } = block
  const record = new ByteWriter()
  writeEvmBlock(record, block)
  for (const receipt of block.receipts) record.sized(receipt)
  return [
    [encodeKey(KIND.header, number), block.header],
    [encodeKey(KIND.block, number), record.finish()],
    [encodeKey(KIND.blockHash, bytesOfHash(block.hash)), concatParts(number)],
    ...transactions.map(
      ({ raw }, index) =>
        [encodeKey(KIND.transaction, keccak(raw)), concatParts(number, index)] as const,
    ),
  ]
}

/**
 * Encodes the list of the database entries that are pruned with a block: their total size including
 * this list, then each key with its length (u8).
 */
function encodeOwnedList(entries: readonly (readonly [Buffer, Uint8Array])[]): Buffer {
  const length = entries.reduce((sum, [key]) => sum + 1 + key.length, NUMBER_BYTES)
  const list = Buffer.allocUnsafe(length)
  let at = NUMBER_BYTES
  let bytes = length + ENTRY_BYTES
  for (const [key, value] of entries) {
    list[at] = key.length
    list.set(key, at + 1)
    at += 1 + key.length
    bytes += key.length + value.length + ENTRY_BYTES
  }
  list.writeUIntBE(bytes, 0, NUMBER_BYTES)
  return list
}

function createEmptyExtent({ chain, genesis: { hash } }: HistoryOptions): Extent {
  const head = { chain, number: -1, hash }
  return { networkId: ZERO_HASH, head, oldest: 0, first: 1, bytes: 0, gap: [0, 0] }
}

function encodeExtent({ networkId, head, oldest, first, bytes, gap }: Extent): Uint8Array {
  const writer = new ByteWriter().hash(networkId).u64(head.number).hash(head.hash)
  return writer.u64(oldest).u64(first).u64(bytes).u64(gap[0]).u64(gap[1]).finish()
}

function decodeExtent(chain: number, stored: Uint8Array): Extent {
  const from = new ByteReader(stored)
  const networkId = from.hash()
  const head = { chain, number: from.u64(), hash: from.hash() }
  const oldest = from.u64()
  const first = from.u64()
  const bytes = from.u64()
  return { networkId, head, oldest, first, bytes, gap: [from.u64(), from.u64()] }
}

function encodeKey(kind: number, ...parts: readonly (number | Uint8Array)[]): Buffer {
  return concatParts(Uint8Array.of(kind), ...parts)
}

function concatParts(...parts: readonly (number | Uint8Array)[]): Buffer {
  let length = 0
  for (const part of parts) length += typeof part === 'number' ? NUMBER_BYTES : part.length
  const bytes = Buffer.allocUnsafe(length)
  let at = 0
  for (const part of parts) {
    if (typeof part === 'number') bytes.writeUIntBE(part, at, NUMBER_BYTES)
    else bytes.set(part, at)
    at += typeof part === 'number' ? NUMBER_BYTES : part.length
  }
  return bytes
}

function readNumber(bytes: Buffer, index: number): number {
  return bytes.readUIntBE(index * NUMBER_BYTES, NUMBER_BYTES)
}
