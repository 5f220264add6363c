import { ProtocolParameters, SHARDS_MAX, VALIDATORS_PER_SHARD_MAX } from '@shardnet/node/config'
import { faultyMaxOf } from '@shardnet/protocol/wire'
import { z } from 'zod'
import { EvmSettings } from './evm.ts'
import {
  API_VERSION,
  resourceNameSchema,
  patternTextSchema,
  wholeNumberSchema,
} from './schema/field.ts'
import { withoutRules } from './schema/without-rules.ts'
import { Metadata } from './metadata.ts'
import { DrainOrder } from './resharding.ts'
import { ValidatorPod } from './testnet.ts'

/** The schema of a Shard's `spec.network`: the parameters from which the genesis is built. */
const NetworkOfShard = z.strictObject({
  generation: wholeNumberSchema(1, 2_147_483_647).describe(
    'Generation of the network; each resharding or recreation increments it.',
  ),
  seed: z.string().max(64).describe('Public seed of the accounts.'),
  shards: wholeNumberSchema(1, SHARDS_MAX).describe('Shards of the network.'),
  validatorsPerShard: wholeNumberSchema(3, VALIDATORS_PER_SHARD_MAX).describe(
    'Size of each committee.',
  ),
  protocol: ProtocolParameters.describe('Parameters of the protocol.'),
  keys: z.enum(['Distributed']).optional().describe('Absent if a dealer derives the keys.'),
  evm: EvmSettings.optional().describe('The Ethereum chains; absent if there are none.'),
  setup: z
    .string()
    .max(64)
    .optional()
    .describe('Of a program: a hash of its setup and ports. The setup’s files are its genesis.'),
  tolerates: z.enum(['minority']).optional().describe('Absent if less than a third may be away.'),
  predecessor: z
    .strictObject({
      generation: wholeNumberSchema(1, 2_147_483_647).describe('Generation of the predecessor.'),
      networkId: z.string().max(64).describe('Network id of the predecessor.'),
      shards: wholeNumberSchema(1, SHARDS_MAX).describe('Shards of the predecessor.'),
      validatorsPerShard: wholeNumberSchema(4, VALIDATORS_PER_SHARD_MAX).describe(
        'Size of each of its committees.',
      ),
    })
    .optional()
    .describe('The network whose ledger this one inherits.'),
  accounts: z
    .strictObject({
      shards: wholeNumberSchema(1, SHARDS_MAX)
        .optional()
        .describe('Shards of the first generation, if this is a successor.'),
      perShard: wholeNumberSchema(1, 1_000_000).describe('Funded accounts of each shard.'),
      balance: z.string().max(16).describe('Initial balance of each account, in decimal digits.'),
    })
    .describe('State at height 0.'),
})

/** The schema of a network that exists, and may be older than a rule. */
export const StoredNetwork = withoutRules(NetworkOfShard)

const Spec = z.strictObject({
  testnet: resourceNameSchema().describe('Name of the owning Testnet.'),
  shard: wholeNumberSchema(0, SHARDS_MAX - 1).describe('Index of the shard.'),
  cluster: resourceNameSchema()
    .optional()
    .describe('Cluster that runs these validators; absent for the hub’s own.'),
  ordinals: z
    .strictObject({
      start: wholeNumberSchema(0, VALIDATORS_PER_SHARD_MAX - 1).describe(
        'Ordinal of the first validator in this cluster.',
      ),
      count: wholeNumberSchema(1, VALIDATORS_PER_SHARD_MAX).describe(
        'Number of validators in this cluster.',
      ),
    })
    .describe(
      'The validators that run here. Shard and ordinal are a pod’s validator id, and without reconfiguration or distributed keys its seat.',
    ),
  network: NetworkOfShard.describe('The network, the same in every Shard of a generation.'),
  networkId: z
    .string()
    .max(64)
    .optional()
    .describe('Network id; absent for a local testnet, and during a genesis ceremony.'),
  maxUnavailable: wholeNumberSchema(0, faultyMaxOf(VALIDATORS_PER_SHARD_MAX))
    .optional()
    .describe(
      'Disruption budget in this cluster; those of one shard add up to at most f. With reconfiguration or distributed keys one budget covers the whole network.',
    ),
  exposedValidators: wholeNumberSchema(0, VALIDATORS_PER_SHARD_MAX)
    .optional()
    .describe('Number of validators, from the first ordinal on, that other clusters can reach.'),
  drain: DrainOrder.optional().describe('The attempt to hand the ledger to a successor.'),
  suspend: z.boolean().optional().describe('While true, it has no pods and keeps its volumes.'),
  ...ValidatorPod.shape,
})

/**
 * A Shard's metadata. Its name may be longer than those of other kinds, because it appends
 * generation and shard to the testnet's name.
 */
const ShardMetadata = Metadata.extend({
  name: patternTextSchema(
    /^[a-z]([-a-z0-9]*[a-z0-9])?$/,
    52,
    'a name of at most 52 small letters, digits and dashes that starts with a letter',
  ).describe('Name of the object, unique among its kind.'),
})

/**
 * Schema of a `Shard`: the validators of one shard in one cluster. The hub writes it and the member
 * reconciles it.
 */
export const Shard = z.strictObject({
  apiVersion: z.literal(API_VERSION).describe('API group and version.'),
  kind: z.literal('Shard').describe('Kind of the object.'),
  metadata: ShardMetadata.describe('Name of the shard.'),
  spec: Spec.describe('Desired validators in the member cluster.'),
})

/** A validated `Shard` document: the validators of one shard in one cluster. */
export type Shard = z.infer<typeof Shard>
