export { loadTokenSecrets } from './admin-secret.ts'
export { commandsFor, seedAdvice, shardnetCommand } from './advice.ts'
export type { FaultStatus } from './fault-status.ts'
export { clearFaults, faultsOf, putFaults } from './faults.ts'
export { rpcNodeProblemOf } from './health-text.ts'
export { isStalled, PAUSED_PHASES } from './health.ts'
export {
  type LaunchedTestnet,
  type LaunchOptions,
  launchTestnet,
  modeOfNew,
  refuseDocument,
  throwIfFailed,
  waitForRpcNode,
} from './launch.ts'
export { LocalError } from './local-error.ts'
export type { LocalPlace } from './local-place.ts'
export type { Mode } from './mode.ts'
export {
  type ObservedStatus,
  type ObservedValidator,
  observeStatus,
  observeTestnet,
} from './observe.ts'
export { createScratchFolder, type OwnFiles, removeOwn } from './own-files.ts'
export { pingRegions } from './ping-regions.ts'
export { findFreePorts, LOCAL_HOST } from './ports.ts'
export { replaceValidators } from './replace-validator.ts'
export { listenProblemOf } from './rpc-address.ts'
export {
  applyTo,
  documentOf,
  isSupervised,
  listTestnets,
  mustRun,
  notRunning,
  statusOf,
  takeDown,
  type TakenDown,
} from './take-down.ts'
export { TARGET_FILES } from './testnet-files.ts'
export { type TestnetFolder, testnetFolder } from './testnet-folder.ts'
export type { ReshardingStatus, TestnetStatus, ValidatorStatus } from './testnet-status.ts'
