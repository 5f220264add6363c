import { must } from '@shardnet/protocol/primitives'
import type { ShardRules } from '../formats/network.ts'
import { sha256Of } from '../formats/own-hash.ts'
import { computeMerkleKeyPosition, ReplayTree, type TreeEntry } from './tree.ts'
import { isSystemCellKey } from '../formats/system-cells.ts'
import { kinds, transactionLayout } from '../formats/transaction-form.ts'

/**
 * The minimum fee for creating a cell, and the maximum number of clients' cells
 * (protocol/docs/execution.md).
 */
const CREATION_FEE = 100n
const CELLS_MAX = 65_536
/** The cells that a shard keeps free for each Ethereum chain, beyond its `cellsMax`. */
const CHAIN_RESERVE_CELLS = 65_536
const VALUE_HASH_BYTES = 28
const CELL_TAG = Buffer.from('cell', 'latin1')

interface Cell extends TreeEntry {
  readonly key: Buffer
  value: Buffer
}

/** The result of a cell transaction. */
export interface CellEffect {
  readonly result: 'OK' | 'INSUFFICIENT' | 'CAS_MISMATCH' | 'FULL'
  /** The cell value that a `get` transaction read; null for other transactions. */
  readonly read: Buffer | null
}

/**
 * A shard's cells in the audit's own execution. Leaf of their tree: SHA-256(key, 28 bytes of the
 * value's SHA-256, "cell").
 */
export class ReplayCells {
  readonly #cells = new Map<string, Cell>()
  readonly #tree = new ReplayTree<Cell>(hashCellLeaf)
  #systemCells = 0

  /** The number of clients' cells, without system cells. */
  get count(): number {
    return this.#cells.size - this.#systemCells
  }

  /** The keys of clients' cells, as latin1 text. */
  clientKeys(): string[] {
    return [...this.#cells.keys()].filter((key) => !isSystemCellKey(key))
  }

  find(key: string): Buffer | undefined {
    return this.#cells.get(key)?.value
  }

  /** Encodes a cell as a snapshot's row, which `restore` reads. */
  encodeRow(name: string): Buffer {
    const { key, value } = must(this.#cells.get(name), 'a cell of this shard')
    return Buffer.concat([key, Buffer.of(value.length), value], 161)
  }

  /** Executes one put, compareAndSet or get on a cell, given the fee that its payer paid. */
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
    this.write(Buffer.from(key), value)
    return { result: 'OK', read: null }
  }

  /** Restores a cell from a snapshot's row: key, length, padded value. */
  restore(row: Buffer): void {
    const copy = Buffer.from(row)
    this.write(copy.subarray(0, 32), copy.subarray(33, 33 + copy.readUInt8(32)))
  }

  root(): Uint8Array {
    return this.#tree.root()
  }

  /** Creates or overwrites a cell. It keeps the key and value buffers without copying them. */
  write(key: Buffer, value: Buffer): void {
    const name = key.toString('latin1')
    const known = this.#cells.get(name)
    if (known === undefined) {
      const cell = { key, value, place: computeMerkleKeyPosition(key) }
      this.#cells.set(name, cell)
      if (isSystemCellKey(name)) this.#systemCells += 1
      return this.#tree.add(cell)
    }
    known.value = value
    this.#tree.touch(known)
  }
}

/** The maximum number of cells in a shard, without its system cells. */
export function computeCellLimit({ evm }: Pick<ShardRules, 'evm'>): number {
  if (evm === undefined) return CELLS_MAX
  return evm.parameters.chains * (evm.parameters.cellsMax + CHAIN_RESERVE_CELLS)
}

function hashCellLeaf({ key, value }: Cell): Uint8Array {
  return sha256Of(Buffer.concat([key, sha256Of(value).subarray(0, VALUE_HASH_BYTES), CELL_TAG]))
}
