import { must } from '../primitives/errors.ts'
import type { Hash } from '../primitives/hash.ts'
import type { Roots } from '../wire/block.ts'
import { CELL_VALUE_BYTES_MAX } from '../wire/cell-form.ts'
import type { PairState } from '../wire/import-bundle.ts'
import { amountAt, arenaOf, type Arena } from '../wire/transaction.ts'
import { setSafeInteger, type AccountTable } from './account-table.ts'
import type { CellTable } from './cell-table.ts'
import type { Row } from './key-table.ts'
import type { PairTable } from './pair-table.ts'
import type { EscrowPlaces } from './escrow.ts'

export const KEY_BYTES = 32
/** Address, balance (u64), nonce base (u64), nonce bitmap. */
export const ACCOUNT_ROW_BYTES = 56
/** Key, length (u8), value padded with zeros. */
export const CELL_ROW_BYTES = KEY_BYTES + 1 + CELL_VALUE_BYTES_MAX

/** An immutable view of a ledger after one height, from which a snapshot is written. */
export interface FrozenState {
  readonly height: number
  readonly roots: Roots
  readonly accounts: FrozenTable
  readonly cells: FrozenTable
  /** The outbox to each other shard, by shard; null for our own. */
  readonly pairs: readonly (FrozenPair | null)[]
  readonly escrows: EscrowPlaces
}

/** The first `count` rows of a table. */
export interface FrozenTable {
  readonly count: number
  /** 32 bytes a row each, shared with the ledger, which only appends to them. */
  readonly keys: Uint8Array
  readonly places: Uint8Array
  /** Writes what follows the key in a snapshot's row, over zeros. */
  writeValue(row: Row, to: Arena, offset: number): void
}

interface FrozenPair {
  readonly state: PairState
  readonly frontier: readonly Hash[]
  /** Packed, from `state.acknowledged` on. */
  readonly messages: Uint8Array
}

export function freezeAccounts(table: AccountTable, places: Uint8Array): FrozenTable {
  const { count } = table
  const balances = table.balances.slice(0, count)
  const bases = table.nonceBases.slice(0, count)
  const highs = table.nonceHighs.slice(0, count)
  const lows = table.nonceLows.slice(0, count)
  return {
    count,
    keys: new Uint8Array(table.keyWords.buffer),
    places,
    writeValue(row, { view }, offset) {
      setSafeInteger(view, offset, balances[row] ?? 0)
      setSafeInteger(view, offset + 8, bases[row] ?? 0)
      view.setUint32(offset + 16, highs[row] ?? 0)
      // mutant: no-bitmaps
      view.setUint32(offset + 20, lows[row] ?? 0)
    },
  }
}

/** Adds packed rows of a snapshot that were checked against a root. */
export function addAccountRows(table: AccountTable, rows: Uint8Array): void {
  const arena = arenaOf(rows)
  for (let at = 0; at < rows.length; at += ACCOUNT_ROW_BYTES) {
    const row = table.findOrAdd(arena.view, at)
    table.balances[row] = amountAt(arena, at + KEY_BYTES)
    table.nonceBases[row] = amountAt(arena, at + KEY_BYTES + 8)
    table.nonceHighs[row] = arena.view.getUint32(at + KEY_BYTES + 16)
    table.nonceLows[row] = arena.view.getUint32(at + KEY_BYTES + 20)
    table.touch(row)
  }
}

export function freezeCells(table: CellTable, places: Uint8Array): FrozenTable {
  // mutant: no-cells
  const { count } = table
  const lengths = table.lengths.slice(0, count)
  const values = table.values.slice(0, count * CELL_VALUE_BYTES_MAX)
  return {
    count,
    keys: new Uint8Array(table.keyWords.buffer),
    places,
    writeValue(row, { bytes }, offset) {
      const start = row * CELL_VALUE_BYTES_MAX
      const length = must(lengths[row], 'a cell has a row')
      bytes[offset] = length
      bytes.set(values.subarray(start, start + length), offset + 1)
    },
  }
}

/** Adds packed rows of a snapshot that were checked against a root. */
export function addCellRows(table: CellTable, rows: Uint8Array): void {
  const { view } = arenaOf(rows)
  for (let at = 0; at < rows.length; at += CELL_ROW_BYTES)
    table.setValue(
      table.findOrAdd(view, at),
      rows,
      at + KEY_BYTES + 1,
      view.getUint8(at + KEY_BYTES),
    )
}

/** `height` is the newest that was sealed. */
export function freezePairs(table: PairTable, height: number): FrozenState['pairs'] {
  return must(table.recordAt(height), 'the height is sealed').pairs.map((state, other) => {
    if (state === null) return null
    const outbox = table.outboxOf(other)
    // mutant: all-acknowledged
    const messages = outbox.messagesOf(state.acknowledged, state.outSequence - state.acknowledged)
    return { state, frontier: outbox.frontier(), messages }
  })
}
