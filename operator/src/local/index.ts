export { loadTokenSecrets } from './state/admin-secret.ts'
export {
  buildSuggestedCommands,
  adviseStartFromSnapshots,
  shardnetCommand,
} from './state/advice.ts'
export type { FaultStatus } from './state/fault-status.ts'
export { clearFaults, listLocalFaults, scheduleLocalFaults } from './faults.ts'
export { isHealthUnrecoverable, PAUSED_PHASES, describeRpcNodeProblem } from './health.ts'
export {
  type LaunchedTestnet,
  type LaunchOptions,
  keepTestnetData,
  launchTestnet,
  chooseDefaultMode,
  assertRunnableLocally,
  throwIfLaunchFailed,
  waitForRpcNode,
} from './launch.ts'
export { LocalError } from './state/local-error.ts'
export type { LocalPlace } from './state/local-place.ts'
export type { Mode } from './state/mode.ts'
export {
  type ObservedStatus,
  type ObservedValidator,
  addLiveHealthToStatus,
  observeLocalTestnet,
} from './observe.ts'
export {
  createScratchFolder,
  type OwnFiles,
  removeShardnetFiles,
  listShardnetFiles,
  removeScriptsFolder,
} from './state/own-files.ts'
export { pingRegions } from './ping-regions.ts'
export { profileLocalValidator } from './profile-validator.ts'
export { findFreePorts, LOCAL_HOST } from './state/ports.ts'
export { replaceValidators } from './replace-validator.ts'
export { findListenProblem } from './state/rpc-address.ts'
export {
  applyLocalDocument,
  loadKeptTestnet,
  isSupervised,
  listTestnets,
  assertTestnetRunning,
  createNotRunningError,
  fetchLocalStatus,
  takeDownTestnet,
  type TakenDown,
} from './take-down.ts'
export { TARGET_FILES } from './state/testnet-files.ts'
export { programRunFolder, type TestnetFolder, testnetFolder } from './state/testnet-folder.ts'
export type { ReshardingStatus, TestnetStatus, ValidatorStatus } from './state/testnet-status.ts'
export { VALIDATOR_BYTES_MIN } from './refuse-change.ts'
