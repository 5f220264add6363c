export { type Account, accountLeafOf } from './account-leaf.ts'
export {
  type AccountProof,
  readAccountProof,
  verifyAccountProof,
  writeAccountProof,
} from './account-proof.ts'
export { cellLeafOf } from './cell-leaf.ts'
export { CELLS_MAX, CELL_CREATION_FEE, cellsMaxOf } from './cell-limits.ts'
export { type CellProof, readCellProof, verifyCellProof, writeCellProof } from './cell-proof.ts'
export { checkReshardRequest } from './drain-executor.ts'
export { joinEntries, type StateChanges, type StateEntry, StateStoreError } from './state-entry.ts'
export { type CommittedBatch, type CommittedBlock, type ExecutedBlock } from './executed-block.ts'
export { type FrozenState } from './frozen-state.ts'
export { branchHashOf } from './key-trie.ts'
export { stateRootOf } from './key-walk.ts'
export { ACCOUNTS_MAX, type LedgerParameters, feeAddressOf } from './ledger-parameters.ts'
export { Ledger } from './ledger.ts'
export { merklePathOf, merkleRootOf, rootOfPath } from './merkle.ts'
export { ESCROWS_MAX } from './escrow.ts'
export { PayerAddresses } from './payer-addresses.ts'
export {
  type BatchEffects,
  type Receipt,
  batchesRootOf,
  proveResult,
  resultLeafOf,
  resultRootOf,
  verifyReceipt,
} from './receipt.ts'
