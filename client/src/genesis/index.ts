/** The genesis as validators and clients read it: its form, its hash and its accounts. */
export { SHARDS_MAX } from '@shardnet/protocol/wire'
export { accountSeed, accountSeedsOf, accountSlot } from './accounts.ts'
export { EVM_ALLOC_BYTES_MAX, EvmGenesis } from './evm-parameters.ts'
export {
  CeremonyProof,
  type Genesis,
  GenesisCommittee,
  GenesisDocument,
  INSTANCE_BYTES,
  PEER_KEY_BYTES,
} from './genesis-document.ts'
export {
  balanceOf,
  committeeOf,
  committeesOf,
  hasConfigurations,
  firstSeatOf,
  GENESIS_EPOCH,
  networkIdOf,
  registryOf,
} from './network-id.ts'
export {
  certificateSchemeOf,
  outboxWindowOf,
  EPOCH_BYTES_MIN,
  ProtocolParameters,
  sleepMsOf,
  stallAfterMsOf,
} from './protocol-parameters.ts'
export {
  hexText,
  SeatNumber,
  ShardNumber,
  VALIDATORS_PER_SHARD_MAX,
  VALIDATORS_PER_SHARD_MIN,
} from './shapes.ts'
