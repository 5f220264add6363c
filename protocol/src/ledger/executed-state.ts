import type { Hash } from '../primitives/hash.ts'
import type { AccountTable } from './account-table.ts'
import type { CellTable } from './cell-table.ts'
import type { CellTree } from './cell-tree.ts'
import type { EscrowTable } from './escrow-table.ts'
import type { PairTable } from './pair-table.ts'
import type { StateTree } from './state-tree.ts'

/**
 * The parts of a ledger's state that blocks change: accounts, message exchange with other shards,
 * cells and escrows.
 */
export interface ExecutedState {
  readonly accounts: AccountTable
  readonly pairs: PairTable
  readonly cells: CellTable
  readonly escrows: EscrowTable
}

/** The state, height and result root from which a ledger is constructed. */
export interface LedgerParts extends ExecutedState {
  readonly height: number
  readonly resultRoot: Hash
  /** Up-to-date trees over these very tables, which the ledger takes instead of computing them. */
  readonly trees?: { readonly accounts: StateTree; readonly cells?: CellTree }
}
