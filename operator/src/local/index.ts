export type { FaultStatus } from './fault-status.ts'
export { clearFaults, faultsOf, putFaults } from './faults.ts'
export { type LaunchedTestnet, type LaunchOptions, launchTestnet, throwIfFailed } from './launch.ts'
export { LocalError } from './local-error.ts'
export type { LocalPlace } from './local-place.ts'
export { findFreePorts, LOCAL_HOST } from './ports.ts'
export {
  applyTo,
  documentOf,
  isSupervised,
  listTestnets,
  statusOf,
  takeDown,
  type TakenDown,
} from './take-down.ts'
export { type TestnetFolder, testnetFolder } from './testnet-folder.ts'
export type { ReshardingStatus, TestnetStatus, ValidatorStatus } from './testnet-status.ts'
