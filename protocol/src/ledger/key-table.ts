import { mustHold } from '../primitives/errors.ts'
import type { KeyedHash } from '../primitives/keyed-hash.ts'

const KEY_BYTES = 32
const KEY_WORDS = KEY_BYTES / 4

/** A row's number; rows are never removed. */
export type Row = number
/** The row number that a table's `find` returns for a missing key. */
export const NO_ROW = -1

/**
 * A table of rows with keys of 32 bytes, an open-addressing index, leaf hashes, and the list of
 * rows that a block touched. Clients choose the keys, so the index uses a keyed hash. Rows are
 * numbered in order of insertion, which is the same on every validator. Subclasses add columns; all
 * columns are replaced when the table grows.
 */
export abstract class KeyTable {
  keyWords: Uint32Array
  /**
   * The Merkle leaf hashes of an account or cell table's rows, as the state tree last computed
   * them.
   */
  leafWords: Uint32Array
  /** The rows of the account or cell table that changed in this block, each once. */
  touched: Int32Array
  touchedCount = 0
  count = 0
  readonly #hash: KeyedHash
  readonly #rowsMax: number
  #keyView: DataView
  #index: Int32Array
  /** By row, the value that `#stamp`, which counts blocks, had when the row last changed. */
  #stamps: Int32Array
  #stamp = 1

  /**
   * Creates an empty account or cell table with memory for `capacity` rows, a power of two. It can
   * grow to `rowsMax` rows.
   */
  constructor(hash: KeyedHash, capacity: number, rowsMax: number) {
    this.#hash = hash
    this.#rowsMax = rowsMax
    this.keyWords = new Uint32Array(capacity * KEY_WORDS)
    this.leafWords = new Uint32Array(capacity * KEY_WORDS)
    this.touched = new Int32Array(capacity)
    this.#keyView = new DataView(this.keyWords.buffer)
    this.#index = new Int32Array(capacity * 4)
    this.#stamps = new Int32Array(capacity)
  }

  /**
   * Grows the columns that a subclass adds to the key table to a new capacity, with the same
   * content.
   */
  protected abstract growColumns(capacity: number): void

  /** The number of rows that can still be added to an account or cell table. */
  get freeRows(): number {
    return this.#rowsMax - this.count
  }

  /**
   * Copies the keys, index and leaf hashes, but not the subclass's columns, from a key table with
   * the same keyed hash.
   */
  protected copyRowsFrom(other: KeyTable): void {
    mustHold(other.#hash === this.#hash, 'an index is copied with its hash')
    this.keyWords = other.keyWords.slice()
    this.leafWords = other.leafWords.slice()
    this.touched = other.touched.slice()
    this.touchedCount = other.touchedCount
    this.count = other.count
    this.#keyView = new DataView(this.keyWords.buffer)
    this.#index = other.#index.slice()
    this.#stamps = other.#stamps.slice()
    this.#stamp = other.#stamp
  }

  /** Clears the table's list of changed rows at the start of a block. */
  beginBlock(): void {
    this.#stamp += 1
    this.touchedCount = 0
  }

  /**
   * Marks a row of an account or cell table as changed, so that its Merkle leaf is hashed again.
   */
  touch(row: Row): void {
    if (this.#stamps[row] === this.#stamp) return
    this.#stamps[row] = this.#stamp
    this.touched[this.touchedCount++] = row
  }

  /**
   * Finds the first row from `first` on that one of the newest `blocks` blocks changed; `count` if
   * there is none. Loaded rows count as changed by the block that they were loaded after.
   */
  findChanged(first: Row, blocks: number): Row {
    const { count } = this
    const stamps = this.#stamps
    const unchanged = Math.max(-1, this.#stamp - blocks)
    let row = Math.min(first, count)
    while (row < count && (stamps[row] ?? 0) <= unchanged) row += 1
    return row
  }

  /**
   * Finds the row of an account or cell table by the key at an offset in a buffer; `NO_ROW` if
   * there is none.
   */
  find(view: DataView, offset: number): Row {
    const entry = this.#index[this.#probe(view, offset)] ?? 0
    return entry - 1
  }

  /**
   * Finds the row of an account or cell table by the key at an offset in a buffer, and adds one
   * with zeroed columns if there is none. The caller must have checked `freeRows`.
   */
  findOrAdd(view: DataView, offset: number): Row {
    const position = this.#probe(view, offset)
    const entry = this.#index[position] ?? 0
    return entry === 0 ? this.#add(view, offset, position) : entry - 1
  }

  // mutant: secret-places-1
  keyOf(row: Row): Uint8Array {
    const start = row * KEY_BYTES
    return new Uint8Array(this.keyWords.buffer).slice(start, start + KEY_BYTES)
  }

  slotOf(row: Row): number {
    return this.#keyView.getUint16(row * KEY_BYTES)
  }

  #add(view: DataView, offset: number, position: number): Row {
    mustHold(this.freeRows > 0, 'a full table gets no row')
    const row = this.count
    if (row === this.touched.length) this.#grow()
    for (let i = 0; i < KEY_BYTES; i += 4) {
      this.#keyView.setInt32(row * KEY_BYTES + i, view.getInt32(offset + i))
    }
    this.#index[position] = row + 1
    this.count = row + 1
    if (this.count * 2 > this.#index.length) this.#growIndex()
    return row
  }

  /**
   * Probes the hash index for a key, and returns the position that holds it, or the free one where
   * it belongs.
   */
  #probe(view: DataView, offset: number): number {
    const mask = this.#index.length - 1
    let position = this.#hash.of(view, offset, KEY_BYTES) & mask
    for (;;) {
      const entry = this.#index[position] ?? 0
      if (entry === 0 || this.#isAt(entry - 1, view, offset)) return position
      position = (position + 1) & mask
    }
  }

  #isAt(row: Row, view: DataView, offset: number): boolean {
    const start = row * KEY_BYTES
    const own = this.#keyView
    for (let i = 0; i < KEY_BYTES; i += 4) {
      if (own.getInt32(start + i) !== view.getInt32(offset + i)) return false
    }
    return true
  }

  #grow(): void {
    const capacity = this.touched.length * 2
    this.keyWords = copyIntoLarger(this.keyWords, new Uint32Array(capacity * KEY_WORDS))
    this.leafWords = copyIntoLarger(this.leafWords, new Uint32Array(capacity * KEY_WORDS))
    this.touched = copyIntoLarger(this.touched, new Int32Array(capacity))
    this.#stamps = copyIntoLarger(this.#stamps, new Int32Array(capacity))
    this.#keyView = new DataView(this.keyWords.buffer)
    this.growColumns(capacity)
  }

  #growIndex(): void {
    this.#index = new Int32Array(this.#index.length * 2)
    for (let row = 0; row < this.count; row++) {
      this.#index[this.#probe(this.#keyView, row * KEY_BYTES)] = row + 1
    }
  }
}

/** Copies `from` to the start of the larger array `to`, and returns `to`. */
export function copyIntoLarger<T extends Float64Array | Uint32Array | Int32Array | Uint8Array>(
  from: T,
  to: T,
): T {
  to.set(from)
  return to
}
