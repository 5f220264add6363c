import { sha256Of } from './own-hash.ts'
import { placeOf, ReplayTree, type TreeEntry } from './replay-tree.ts'
import { kinds, transactionLayout } from './transaction-form.ts'

/**
 * What bringing a cell into being costs at least, and how many a shard may have: once more, from
 * docs/explanation/consensus.md.
 */
const CREATION_FEE = 100n
const CELLS_MAX = 65_536
const VALUE_HASH_BYTES = 28
const CELL_TAG = Buffer.from('cell', 'latin1')

interface Cell extends TreeEntry {
  readonly key: Buffer
  value: Buffer
}

/** What a cell transaction came to. */
export interface CellEffect {
  readonly result: 'OK' | 'INSUFFICIENT' | 'CAS_MISMATCH' | 'FULL'
  /** What a get read; null for everything else. */
  readonly read: Buffer | null
}

/**
 * A shard's cells in the audit's own execution. Leaf of their tree: SHA-256(key, 28 bytes of the
 * value's SHA-256, "cell").
 */
export class ReplayCells {
  readonly #cells = new Map<string, Cell>()
  readonly #tree = new ReplayTree<Cell>(leafHashOf)

  get count(): number {
    return this.#cells.size
  }

  /** Executes one put, compareAndSet or get whose payer paid `feePaid`. */
  execute(transaction: Buffer, feePaid: bigint): CellEffect {
    const { cellKey, cellKeyBytes, expectedLength, valueLength, kind } = transactionLayout
    const key = transaction.subarray(cellKey, cellKey + cellKeyBytes)
    const cell = this.#cells.get(key.toString('latin1'))
    const current = cell?.value ?? Buffer.alloc(0)
    const tag = transaction.readUInt8(kind)
    if (tag === kinds.get) return { result: 'OK', read: current }
    const middle = cellKey + cellKeyBytes + transaction.readUInt8(expectedLength)
    const expected = transaction.subarray(cellKey + cellKeyBytes, middle)
    const value = Buffer.from(
      transaction.subarray(middle, middle + transaction.readUInt8(valueLength)),
    )
    if (tag === kinds.compareAndSet && !expected.equals(current))
      return { result: 'CAS_MISMATCH', read: null }
    if (cell === undefined && feePaid < CREATION_FEE) return { result: 'INSUFFICIENT', read: null }
    if (cell === undefined && this.count >= CELLS_MAX) return { result: 'FULL', read: null }
    this.#write(Buffer.from(key), value)
    return { result: 'OK', read: null }
  }

  /** Takes a snapshot's row: key, length, padded value. */
  restore(row: Buffer): void {
    const copy = Buffer.from(row)
    this.#write(copy.subarray(0, 32), copy.subarray(33, 33 + copy.readUInt8(32)))
  }

  root(): Uint8Array {
    return this.#tree.root()
  }

  #write(key: Buffer, value: Buffer): void {
    const name = key.toString('latin1')
    const known = this.#cells.get(name)
    if (known === undefined) {
      const cell = { key, value, place: placeOf(key) }
      this.#cells.set(name, cell)
      return this.#tree.add(cell)
    }
    known.value = value
    this.#tree.touch(known)
  }
}

function leafHashOf({ key, value }: Cell): Uint8Array {
  return sha256Of(Buffer.concat([key, sha256Of(value).subarray(0, VALUE_HASH_BYTES), CELL_TAG]))
}
