/** The benches of the validator's parts, for `npm run bench`. */
export { refuseMemoryFileSystem } from '../src/host/log/file-system-kind.ts'
export { measureBatchCosts } from './batch-costs.ts'
export { measureBlockVotes } from './block-votes.ts'
export { measureCodingCosts } from './coding-costs.ts'
export {
  measureExecutionRate,
  measureExecutionRates,
  type ExecutionRate,
} from './execution-rates.ts'
export { measureFirstContacts } from './first-contacts.ts'
export { saveLargeNetwork } from './large-network.ts'
export { measureLogRates, type LogRates } from './log-rates.ts'
export { measureNetworkRates, type NetworkRates } from './network-rates.ts'
export { measureSignatureRates, type SignatureRates } from './signature-rates.ts'
export { measureSnapshotCosts } from './snapshot-costs.ts'
