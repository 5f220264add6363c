/**
 * Micro-benchmarks of the validator's parts, which `verification/bench` calls for `npm run bench`.
 * They run the real code of one part each: signature checks, the admission and the check of a
 * batch, a block's votes, execution, the log and the peer network. They report processor time and
 * not elapsed time, so that waiting for a disk or for a core does not count.
 *
 * `thread-times.ts` measures running processes instead. It reads from Linux's `/proc` how long each
 * kind of thread ran, and how long it waited for a core.
 */

export { refuseMemoryFileSystem } from '../src/host/storage/file-system-kind.ts'
export { measureBatchCosts } from './batch-costs.ts'
export { measureBlockVotes } from './block-votes.ts'
export { measureExecutionCost } from './execution-cost.ts'
export { measureLogCost } from './log-cost.ts'
export { measureNetworkCost } from './network-cost.ts'
export { measureSignatureRates } from './signature-rates.ts'
export {
  MAIN_THREAD,
  SIGNATURE_THREAD,
  threadTimesBetween,
  threadTimesOf,
  type ThreadTimes,
} from './thread-times.ts'
