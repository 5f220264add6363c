/** The parts of the validator's runtime that the simulator, the performance model and tests use. */

export { AGE_GROWTH, LEAD_MS } from './batches/admission-queue.ts'
export { checkBatchFormat } from './batches/batch-checker.ts'
export type { ClientConnection, SubmitAnswer } from './batches/submission.ts'
export type { Execution } from './chain/block-executor.ts'
export { ChainIndex } from './chain/chain-index.ts'
export { buildExecutedInput, type CommitEffect, type CommitNotice } from './chain/final-block.ts'
export { findPeerAnswer, type Lookup } from './chain/log-lookup.ts'
export { blockDueAtMs, parcelDueAtMs } from './consensus/arrival.ts'
export { HaltError } from './consensus/halt-error.ts'
export {
  isMachineCrowded,
  isBlockMessage,
  computeLightLoadCpuBudget,
  computeLoadCpuBudget,
  Pace,
} from './consensus/pace.ts'
export type * from './ports.ts'
export { Runtime, type RuntimeListener } from './runtime.ts'
export { ROW_WORDS, type SignatureJob } from './signature-job.ts'
