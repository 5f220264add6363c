export {
  ConfigError,
  InputError,
  NO_SUCH_FIELD,
  parseJson,
  parseWith,
  type Problem,
  refusalText,
} from './problems.ts'
export {
  SHARDS_MAX,
  VALIDATORS_PER_SHARD_MAX,
  VALIDATORS_PER_SHARD_MIN,
  EPOCH_BYTES_MIN,
  ProtocolParameters,
  type Genesis,
  certificateSchemeOf,
  outboxWindowOf,
  committeesOf,
  networkIdOf,
  accountSeed,
  accountSlot,
} from '@shardnet/client/genesis'
export {
  contradictionsOf,
  DEFAULT_PROTOCOL,
  successorProblems,
  transferBytesMax,
} from './protocol-checks.ts'
export {
  committeeKeysOf,
  createGenesis,
  draftGenesis,
  formatGenesis,
  parseDraft,
  parseGenesis,
  provenCommittee,
  unprovenCommittee,
  type GenesisWithKeys,
  type GenesisOptions,
} from './genesis.ts'
export {
  createRootSecret,
  createValidatorKeys,
  loadValidatorKeys,
  peerKeyOfSeed,
  privateKeyOfSeed,
  saveValidatorKeys,
  ownerSeedOf,
  shardSecretOf,
  validatorKeysOf,
  type ValidatorKeys,
} from './validator-keys.ts'
export { CEREMONY_VALIDATORS_MAX } from '@shardnet/protocol/ceremony'
export {
  ceremonyIdOf,
  createDrawCheck,
  createKeyRecord,
  keyRecordsOf,
  keyRecordPreimage,
  registryHashOf,
  unprovenIdsOf,
} from './ceremony.ts'
export { LogLevel } from './log-level.ts'
export { Secret } from './secret.ts'
export {
  ACCOUNT_ROW_BYTES,
  accountsOfShard,
  accountTableHashOf,
  deriveAccountTable,
  ensureAccountTable,
  type AccountPlan,
  type KeyDeriver,
} from './accounts.ts'
export {
  formatAddressBook,
  loadAddressBook,
  loadNodeConfig,
  originFileOf,
  NodeConfig,
  ORIGIN,
  type NodeConfigInput,
  type PeerAddress,
} from './node-config.ts'
export { Address, type HostPort, splitAddress } from './address.ts'
export { programFile } from './program-file.ts'
export {
  allocatorEnvironment,
  denseEnvironment,
  denseNodeFlags,
  rpcNodeFlags,
  validatorNodeFlags,
} from './node-flags.ts'
export {
  type DenseOrder,
  DenseReport,
  START_GATE_VARIABLE,
  ValidatorReport,
} from './supervision.ts'
export { evmMemoryBytesOf } from './evm-budget.ts'
export { formRulesOf, loadNodeSetup, type NodeSetup } from './node-setup.ts'
export { systemCodeOf, writeFileDurably } from './files.ts'
export { DISK_FAULTS, FAULT_ACTIONS, type FaultName } from './fault-names.ts'
export {
  DISK_BYTES_MIN,
  type DiskFactors,
  diskBytesNeeded,
  type DiskReserve,
  diskReserveOf,
  epochBytesFitting,
} from './disk-budget.ts'
export {
  dataSecretOf,
  tokenHashesOf,
  type TokenHolder,
  tokenOf,
  type TokenSecrets,
} from './tokens.ts'
