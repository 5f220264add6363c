export {
  ConfigError,
  InputError,
  NO_SUCH_FIELD,
  parseJson,
  parseWithSchema,
  type Problem,
  formatExpectedGot,
} from './problems.ts'
export {
  SHARDS_MAX,
  VALIDATORS_PER_SHARD_MAX,
  VALIDATORS_PER_SHARD_MIN,
  EPOCH_BYTES_MIN,
  ProtocolParameters,
  type Genesis,
  resolveCertificateScheme,
  resolveOutboxWindow,
  buildGenesisCommittees,
  computeNetworkId,
  accountSeed,
  accountSlot,
} from '@shardnet/client/genesis'
export {
  findProtocolConflicts,
  DEFAULT_PROTOCOL,
  checkSuccessorEpochs,
  transferBytesMax,
} from './protocol-checks.ts'
export {
  deriveCommitteeKeys,
  createGenesis,
  draftGenesis,
  formatGenesis,
  parseCeremonyDraft,
  parseGenesis,
  buildProvenCommittee,
  buildUnprovenCommittee,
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
  deriveOwnerSeed,
  deriveShardSecret,
  deriveValidatorKeys,
  type ValidatorKeys,
} from './validator-keys.ts'
export { CEREMONY_VALIDATORS_MAX } from '@shardnet/protocol/ceremony'
export {
  computeCeremonyId,
  createDrawCheck,
  createKeyRecord,
  listKeyRecords,
  keyRecordPreimage,
  hashRegistry,
  findUnprovenValidators,
} from './ceremony.ts'
export { LogLevel } from './log-level.ts'
export { Secret } from './secret.ts'
export {
  ACCOUNT_ROW_BYTES,
  sliceShardAccounts,
  hashAccountTable,
  deriveAccountTable,
  deriveShardAccounts,
  ensureAccountTable,
  type AccountPlan,
  type KeyDeriver,
} from './accounts.ts'
export {
  formatAddressBook,
  loadAddressBook,
  loadNodeConfig,
  originSnapshotPath,
  NodeConfig,
  ORIGIN,
  type NodeConfigInput,
  type PeerAddress,
} from './node-config.ts'
export { Address, type HostPort, splitAddress } from './address.ts'
export { resolveProgramPath } from './program-file.ts'
export {
  allocatorEnvironment,
  denseEnvironment,
  denseNodeFlags,
  heapGrowthFlag,
  rpcNodeFlags,
  validatorNodeFlags,
} from './node-flags.ts'
export {
  type DenseOrder,
  DenseReport,
  START_GATE_VARIABLE,
  ValidatorReport,
} from './supervision.ts'
export { estimateEvmMemoryBytes } from './evm-budget.ts'
export { buildTransactionFormRules, loadNodeSetup, type NodeSetup } from './node-setup.ts'
export { nullIfMissing, syncFolder, systemCodeOf, writeFileDurably } from './files.ts'
export { assertFolderFormat, markFolderFormat, VALIDATOR_FOLDER_FORMAT } from './folder-format.ts'
export { DISK_FAULTS, FAULT_ACTIONS, type FaultName } from './fault-names.ts'
export {
  DISK_BYTES_MIN,
  type DiskFactors,
  diskBytesNeeded,
  type DiskReserve,
  computeDiskReserve,
  computeEpochBytesMax,
} from './disk-budget.ts'
export {
  deriveDataSecret,
  computeTokenHashes,
  type TokenHolder,
  deriveBearerToken,
  type TokenSecrets,
} from './tokens.ts'
