import type { SlotRange } from '../wire/committee.ts'
import { arenaOf, type Arena } from '../wire/transaction.ts'
import type { ExecutedState } from './executed-state.ts'
import { ACCOUNT_ROW_BYTES, CELL_ROW_BYTES, KEY_BYTES } from './frozen-state.ts'
import type { KeyTable, Row } from './key-table.ts'

/** The most changed accounts of other slots that one page passes over, which bounds its cost. */
const SKIPPED_MAX = 65_536

/** A position in a ledger's two tables. Validators may have their rows in different orders. */
export interface RowCursor {
  readonly accounts: Row
  readonly cells: Row
}

export const FIRST_ROWS: RowCursor = { accounts: 0, cells: 0 }

/** Selects one page of changed rows: the accounts of some slots, and all cells. */
export interface RowsQuery {
  readonly slots: SlotRange
  /** The number of newest blocks whose changes count; `Infinity` for every row. */
  readonly blocks: number
  readonly cursor: RowCursor
  /** The size at which a page is full. It always has room for one row. */
  readonly pageBytes: number
}

/** A page of accounts and cells, packed as in a snapshot. */
export interface ChangedRows {
  readonly accounts: Uint8Array
  readonly cells: Uint8Array
  /** The position at which the next page begins. */
  readonly next: RowCursor
  /** The number of rows of both tables from `next` on, changed or not; 0 on the last page. */
  readonly rowsLeft: number
}

/**
 * Packs the present values of the rows that recent blocks changed. No row is ever removed: a
 * contract's deleted cell gets another value, and so is a change like any other.
 */
export function packChangedRows(
  { accounts, cells }: Pick<ExecutedState, 'accounts' | 'cells'>,
  { slots, blocks, cursor, pageBytes }: RowsQuery,
): ChangedRows {
  const accountRows: Row[] = []
  const cellRows: Row[] = []
  const hasRoom = () =>
    accountRows.length * ACCOUNT_ROW_BYTES + cellRows.length * CELL_ROW_BYTES < pageBytes
  let account = accounts.findChanged(cursor.accounts, blocks)
  for (let skipped = 0; account < accounts.count && hasRoom() && skipped < SKIPPED_MAX;) {
    const slot = accounts.slotOf(account)
    // mutant: omitted-account
    if (slot >= slots.first && slot < slots.end) accountRows.push(account)
    else skipped += 1
    account = accounts.findChanged(account + 1, blocks)
  }
  let cell = cells.findChanged(cursor.cells, blocks)
  for (; cell < cells.count && hasRoom(); cell = cells.findChanged(cell + 1, blocks)) {
    // mutant: omitted-cell, omitted-deleted-cell
    cellRows.push(cell)
  }
  return {
    accounts: packRows(accounts, accountRows, ACCOUNT_ROW_BYTES, (row, { view }, at) =>
      accounts.writeValue(row, view, at),
    ),
    cells: packRows(cells, cellRows, CELL_ROW_BYTES, (row, { bytes }, at) => {
      const value = cells.valueAt(row)
      bytes[at] = value.length
      bytes.set(value, at + 1)
    }),
    next: { accounts: account, cells: cell },
    rowsLeft: accounts.count - account + cells.count - cell,
  }
}

function packRows(
  { keyWords }: KeyTable,
  rows: readonly Row[],
  rowBytes: number,
  writeValue: (row: Row, to: Arena, offset: number) => void,
): Uint8Array {
  const to = arenaOf(new Uint8Array(rows.length * rowBytes))
  const keys = new DataView(keyWords.buffer)
  for (const [i, row] of rows.entries()) {
    for (let j = 0; j < KEY_BYTES; j += 4)
      to.view.setInt32(i * rowBytes + j, keys.getInt32(row * KEY_BYTES + j))
    writeValue(row, to, i * rowBytes + KEY_BYTES)
  }
  return to.bytes
}
