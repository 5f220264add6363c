import type { AccountTable } from './account-table.ts'
import type { CellTable } from './cell-table.ts'
import type { EscrowTable } from './escrow-table.ts'
import type { PairTable } from './pair-table.ts'

/** The parts of the state that blocks change. */
export interface ExecutedState {
  readonly accounts: AccountTable
  readonly pairs: PairTable
  readonly cells: CellTable
  readonly escrows: EscrowTable
}
