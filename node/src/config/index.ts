export {
  ConfigError,
  NO_SUCH_FIELD,
  parseJson,
  parseWith,
  problemsOf,
  type Problem,
  refusalText,
} from './problems.ts'
export {
  Address,
  SHARDS_MAX,
  splitAddress,
  VALIDATORS_PER_SHARD_MAX,
  VALIDATORS_PER_SHARD_MIN,
  type HostAndPort,
} from './shapes.ts'
export {
  contradictionsOf,
  DEFAULT_PROTOCOL,
  EPOCH_BYTES_MIN,
  ProtocolParameters,
  transferBytesMax,
} from './protocol-parameters.ts'
export { type Genesis } from './genesis-document.ts'
export {
  balanceOf,
  committeeOf,
  committeesOf,
  contextOf,
  committeeKeysOf,
  createGenesis,
  draftGenesis,
  formatGenesis,
  GENESIS_EPOCH,
  networkIdOf,
  parseGenesis,
  provenCommittee,
  unprovenCommittee,
  supplyOf,
  type GenesisWithKeys,
  type GenesisOptions,
} from './genesis.ts'
export {
  createRootSecret,
  loadValidatorKeys,
  peerKeyOfSeed,
  saveValidatorKeys,
  ownerSeedOf,
  shardSecretOf,
  validatorKeysOf,
  type ValidatorKeys,
} from './validator-keys.ts'
export { Secret } from './secret.ts'
export {
  ACCOUNT_ROW_BYTES,
  accountsOfShard,
  accountSeed,
  accountSlot,
  accountTableHashOf,
  deriveAccountTable,
  ensureAccountTable,
  loadAccountTable,
  type AccountPlan,
  type CachedAccountTable,
  type KeyDeriver,
} from './accounts.ts'
export {
  formatAddressBook,
  loadAddressBook,
  loadNodeConfig,
  NodeConfig,
  parseAddressBook,
  type NodeConfigInput,
  type PeerAddress,
} from './node-config.ts'
export { programFile } from './program-file.ts'
export { validatorEnvironment, validatorNodeFlags } from './node-flags.ts'
export { loadNodeSetup, type NodeSetup } from './node-setup.ts'
export { writeFileDurably } from './files.ts'
export { DISK_FAULTS, FAULT_ACTIONS, type FaultName } from './fault-names.ts'
export {
  DISK_BYTES_MIN,
  type DiskFactors,
  diskBytesNeeded,
  epochBytesFitting,
} from './disk-budget.ts'
