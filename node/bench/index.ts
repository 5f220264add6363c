/** Micro-benchmarks of the validator's parts, for `npm run bench`. */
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
