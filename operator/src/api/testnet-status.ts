import { VALIDATORS_PER_SHARD_MAX } from '@shardnet/node/config'
import { UNREACHABLE_MAX } from '@shardnet/node/observe'
import { EVM_CHAINS_MAX } from '@shardnet/protocol/evm'
import { SHARDS_MAX } from '@shardnet/protocol/wire'
import { z } from 'zod'
import { conditionsSchema, timestampSchema, observedGeneration } from './condition.ts'
import { stringEnumSchema, wholeNumberSchema } from './schema/field.ts'
import { Observations } from './observations.ts'
import { shardReshardingFields, testnetReshardingFields } from './resharding.ts'

const COUNT_MAX = 1_000_000
const HEIGHT_MAX = Number.MAX_SAFE_INTEGER
/** The most transactions per second that a status can show. */
export const RATE_MAX = 1_000_000_000

/** The most broken links, and the most clusters of one shard, that a status names. */
export const STATUS_NAMES_MAX = 8

const ClusterPart = z.strictObject({
  name: z.string().max(63).describe('Name of the Cluster; empty for the operator’s own.'),
  validators: wholeNumberSchema(0, COUNT_MAX).describe('Validators placed in the cluster.'),
  readyValidators: wholeNumberSchema(0, COUNT_MAX)
    .optional()
    .describe('Ready validators in the cluster; absent while it does not report.'),
  reachable: z.boolean().describe('Whether the operator reaches its API server.'),
})

const ShardRow = z.strictObject({
  shard: wholeNumberSchema(0, COUNT_MAX).describe('Index of the shard.'),
  state: stringEnumSchema([
    'committing',
    'starting',
    'paused',
    'noQuorum',
    'stalled',
    'unknown',
  ]).describe('Whether it commits, judged over all its clusters.'),
  clusters: z
    .array(z.string().max(63))
    .max(STATUS_NAMES_MAX)
    .optional()
    .meta({ 'x-kubernetes-list-type': 'atomic' })
    .describe('The first of the named Clusters that run it.'),
  readyValidators: wholeNumberSchema(0, COUNT_MAX)
    .optional()
    .describe('Ready validators; absent while one of its clusters does not report.'),
  height: wholeNumberSchema(0, HEIGHT_MAX).optional().describe('Highest reported block height.'),
  committedPerSecond: wholeNumberSchema(0, RATE_MAX)
    .optional()
    .describe('Committed transactions per second.'),
  lag: wholeNumberSchema(0, HEIGHT_MAX).optional().describe('The largest lag among its Shards.'),
})
/** One shard of the serving network, combined from its Shards in all clusters. */
export type ShardRow = z.infer<typeof ShardRow>

const BrokenLink = z.strictObject({
  from: z.string().max(63).describe('The calling Cluster; empty for the operator’s own.'),
  to: z.string().max(63).describe('The Cluster that is called.'),
  caller: z.string().max(63).describe('A pod that cannot connect.'),
  target: z.string().max(63).describe('The running validator that it calls.'),
  address: z.string().max(260).describe('The host:port that does not answer.'),
})
/** One direction between two clusters, or inside one, in which connections fail. */
export type BrokenLink = z.infer<typeof BrokenLink>

const Chain = z.strictObject({
  index: wholeNumberSchema(0, EVM_CHAINS_MAX - 1).describe(
    'Its URL is endpoints.rpc plus /evm/INDEX.',
  ),
  chainId: wholeNumberSchema(0, HEIGHT_MAX).describe('Its id, as eth_chainId returns it.'),
  shard: wholeNumberSchema(0, COUNT_MAX).describe(
    'The shard of the serving network that holds it.',
  ),
})

const Endpoints = z.strictObject({
  rpc: z
    .string()
    .max(256)
    .describe('URL of the testnet’s RPC node and its page; it never changes.'),
  validators: z
    .string()
    .max(256)
    .optional()
    .describe(
      'URL template of one validator: replace {shard} and {validator} by those of its id. Absent if no validator runs in this cluster.',
    ),
})

/** The schema of the STATUS column of `kubectl get`. Programs read the conditions instead. */
function state(words: string) {
  return z.string().max(160).optional().describe(`Summary for kubectl get: ${words}.`)
}

function configuration() {
  return wholeNumberSchema(0, HEIGHT_MAX)
    .optional()
    .describe(
      'With reconfiguration or distributed keys: the newest configuration that the operator has verified.',
    )
}

/** The status of a Testnet. It has one short row for each shard, whose Shards have the details. */
export const TestnetStatus = z.strictObject({
  observedGeneration: observedGeneration().optional(),
  state: state(
    'Available or Degraded while every shard commits, else Unavailable or Unknown, with the reasons; or what is under way',
  ),
  message: z.string().max(1_024).optional().describe('The state in sentences.'),
  observedTime: timestampSchema()
    .optional()
    .describe(
      'Oldest observedTime of the serving Shards that report. If it is 90 seconds old, an operator is down and this status is stale.',
    ),
  generation: wholeNumberSchema(0, 2_147_483_647)
    .optional()
    .describe('Generation of the serving network; each resharding or recreation increments it.'),
  networkId: z.string().max(64).optional().describe('Id of the serving network.'),
  endpoints: Endpoints.optional().describe(
    'In-cluster RPC addresses. Absent if another Service has the testnet’s name.',
  ),
  rpcVolume: z
    .string()
    .max(64)
    .optional()
    .describe('UID of the volume claim that has the RPC node’s history.'),
  rpcData: z
    .strictObject({
      id: z.string().max(64).describe('Random id, which an empty disk gets anew.'),
      count: wholeNumberSchema(0, 2_147_483_647).describe('Rises at each start and each minute.'),
    })
    .optional()
    .describe('The last mark that the RPC node reported of its data.'),
  chains: z
    .array(Chain)
    .max(EVM_CHAINS_MAX)
    .optional()
    .meta({ 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['index'] })
    .describe('The Ethereum chains; absent without spec.genesis.evm.'),
  image: z.string().max(512).optional().describe('Image of the validators.'),
  shards: wholeNumberSchema(0, COUNT_MAX)
    .optional()
    .describe('Number of shards of the serving network.'),
  validators: wholeNumberSchema(0, COUNT_MAX)
    .optional()
    .describe('Number of validators of the serving network.'),
  readyValidators: wholeNumberSchema(0, COUNT_MAX)
    .optional()
    .describe('Number of ready validators; absent while a cluster does not report.'),
  ready: z
    .string()
    .max(32)
    .optional()
    .describe('Ready and desired validators, such as 8/8; ?/8 while a cluster does not report.'),
  selector: z
    .string()
    .max(256)
    .optional()
    .describe('Label selector of the validators’ pods, for the scale subresource.'),
  height: wholeNumberSchema(0, HEIGHT_MAX)
    .optional()
    .describe('Lowest block height among the shards.'),
  committedPerSecond: wholeNumberSchema(0, RATE_MAX)
    .optional()
    .describe('Committed transactions per second, summed over the shards that report a rate.'),
  p99: z.string().max(16).optional().describe('The p99 of the slowest Shard.'),
  costPerHour: z
    .string()
    .max(24)
    .optional()
    .describe('Hourly price of the clusters in use, in US dollars.'),
  lastCommitTime: timestampSchema()
    .optional()
    .describe('When the operator last observed an executed transaction.'),
  configuration: configuration(),
  ...testnetReshardingFields,
  ended: z.string().max(256).optional().describe('Why the testnet was taken down.'),
  clusters: z
    .array(ClusterPart)
    .max(64)
    .optional()
    .meta({ 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['name'] })
    .describe('Validators by cluster.'),
  survives: z
    .string()
    .max(64)
    .optional()
    .describe(
      'Whether every shard survives the loss of one machine, one zone, and one cluster, if all validators are up.',
    ),
  brokenLinks: z
    .array(BrokenLink)
    .max(STATUS_NAMES_MAX)
    .optional()
    .meta({ 'x-kubernetes-list-type': 'atomic' })
    .describe('The directions in which connections fail, each with an example.'),
  byShard: z
    .array(ShardRow)
    .max(SHARDS_MAX)
    .optional()
    .meta({ 'x-kubernetes-list-type': 'atomic' })
    .describe('The shards of the serving network; absent while it is suspended or ends.'),
  conditions: conditionsSchema(),
})
export type TestnetStatus = z.infer<typeof TestnetStatus>

const ExposedValidator = z.strictObject({
  validator: wholeNumberSchema(0, 4_095).describe('Ordinal of the validator’s pod.'),
  address: z
    .string()
    .max(260)
    .describe('host:port at which validators of other clusters reach it.'),
  http: z.string().max(260).optional().describe('host:port at which clients there reach it.'),
})

/** Schema of a validator that a pod has failed to connect to. */
export const UnreachableValidator = z.strictObject({
  shard: wholeNumberSchema(0, COUNT_MAX).describe('Shard of the validator’s id.'),
  validator: wholeNumberSchema(0, 4_095).describe('Ordinal of the validator’s pod.'),
  address: z.string().max(260).describe('The host:port that was tried.'),
  pod: z.string().max(63).describe('The pod that tried it.'),
})

/** The most machines, and the most zones, that a Shard's status lists. */
export const PLACES_MAX = 8

function places(description: string) {
  const name = z.string().max(253).describe('Its name.')
  const validators = wholeNumberSchema(0, COUNT_MAX).describe('Validators in it.')
  return z
    .array(z.strictObject({ name, validators }))
    .max(PLACES_MAX)
    .optional()
    .meta({ 'x-kubernetes-list-type': 'atomic' })
    .describe(description)
}

/** The schema of a Shard's status: the state of one shard's validators in one cluster. */
export const ShardStatus = z.strictObject({
  observedGeneration: observedGeneration().optional(),
  phase: stringEnumSchema([
    'Starting',
    'Standby',
    'Inheriting',
    'Serving',
    'Degraded',
    'Unavailable',
    'Unknown',
    'Draining',
    'Drained',
    'Suspending',
    'Suspended',
  ])
    .optional()
    .describe('Summary for kubectl get.'),
  observedTime: timestampSchema()
    .optional()
    .describe(
      'When the operator last asked the validators; renewed twice a minute. Absent until one has answered.',
    ),
  revision: z
    .string()
    .max(128)
    .optional()
    .describe('Revision of the StatefulSet that all pods have reached; absent during a rollout.'),
  validators: wholeNumberSchema(0, COUNT_MAX)
    .optional()
    .describe('Desired validators in this cluster.'),
  readyValidators: wholeNumberSchema(0, COUNT_MAX)
    .optional()
    .describe('Number of ready validators.'),
  updatedValidators: wholeNumberSchema(0, COUNT_MAX)
    .optional()
    .describe('Validators that run the desired image and settings.'),
  ready: z.string().max(32).optional().describe('Ready and desired validators, such as 4/4.'),
  activated: z
    .boolean()
    .optional()
    .describe(
      'Whether all validators have been ready at once. Afterwards a validator on an empty disk votes only from a later epoch.',
    ),
  suspended: z
    .boolean()
    .optional()
    .describe('True from a suspension until all validators are ready again.'),
  defaultImage: z
    .string()
    .max(512)
    .optional()
    .describe(
      'Image used while spec.image is unset: that of the predecessor, or the operator’s default when a validator first became ready.',
    ),
  deletedClaim: z
    .boolean()
    .optional()
    .describe('Whether a validator’s volume claim is deleted and not yet replaced.'),
  draining: z
    .boolean()
    .optional()
    .describe(
      'Whether the Shard needs to borrow disruption budget, for a cordoned node or a deleted volume claim.',
    ),
  height: wholeNumberSchema(0, HEIGHT_MAX)
    .optional()
    .describe('Height of the newest committed block.'),
  accounts: wholeNumberSchema(0, HEIGHT_MAX).optional().describe('Accounts in the shard’s state.'),
  configuration: configuration(),
  committee: z
    .array(z.string().max(63))
    .max(VALIDATORS_PER_SHARD_MAX)
    .optional()
    .meta({ 'x-kubernetes-list-type': 'atomic' })
    .describe('The pods that have the seats of this shard in that configuration, by seat.'),
  ...shardReshardingFields,
  lag: wholeNumberSchema(0, HEIGHT_MAX)
    .optional()
    .describe('Blocks by which the slowest polled validator is behind the fastest.'),
  cpuWaitPercent: wholeNumberSchema(0, 100)
    .optional()
    .describe('Share of the time that its validators wait for a processor; absent below 50.'),
  committedPerSecond: wholeNumberSchema(0, RATE_MAX)
    .optional()
    .describe(
      'Committed transactions per second over the last half minute: results OK, and one for each settled deal.',
    ),
  p99: z
    .string()
    .max(16)
    .optional()
    .describe('Bound on the 99th percentile of batch commit latency, such as <250ms.'),
  lastCommitTime: timestampSchema()
    .optional()
    .describe('When the operator last observed an executed transaction.'),
  exposedValidators: z
    .array(ExposedValidator)
    .max(VALIDATORS_PER_SHARD_MAX)
    .optional()
    .meta({ 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['validator'] })
    .describe('Validators that other clusters reach, and where.'),
  unreachable: z
    .array(UnreachableValidator)
    .max(UNREACHABLE_MAX.total)
    .optional()
    .meta({ 'x-kubernetes-list-type': 'atomic' })
    .describe('Validators of the network that these ones cannot connect to.'),
  absentValidators: z
    .array(wholeNumberSchema(0, 4_095))
    .max(VALIDATORS_PER_SHARD_MAX)
    .optional()
    .meta({ 'x-kubernetes-list-type': 'atomic' })
    .describe('Ordinals of the validators that were not known to run within the last 45 seconds.'),
  machines: places('The nodes with the most validators.'),
  zones: places('The zones with the most validators; absent if the operator may not read nodes.'),
  conditions: conditionsSchema(),
})
export type ShardStatus = z.infer<typeof ShardStatus>

/**
 * The schema of a Cluster's status: the member cluster's version, reachability and validator count.
 */
export const ClusterStatus = z.strictObject({
  observedGeneration: observedGeneration().optional(),
  version: z.string().max(64).optional().describe('Version of its API server.'),
  validators: wholeNumberSchema(0, COUNT_MAX)
    .optional()
    .describe('Validators placed in the cluster.'),
  lastSeenTime: timestampSchema().optional().describe('When its API server last answered.'),
  conditions: conditionsSchema(),
})
export type ClusterStatus = z.infer<typeof ClusterStatus>

/** The schema of a LoadTest's status: its progress, measurements and verdict. */
export const LoadTestStatus = z.strictObject({
  observedGeneration: observedGeneration().optional(),
  state: state(
    'Waiting with the reason, Starting, Running with the progress, Checking safety, or Ended',
  ),
  generators: wholeNumberSchema(0, 1_000).optional().describe('Number of load generator pods.'),
  startTime: timestampSchema().optional().describe('When the load began.'),
  generatorAheadMs: z
    .int()
    .optional()
    .describe(
      'By how much the first generator’s clock was ahead of the operator’s, if they differed.',
    ),
  loadEndTime: timestampSchema()
    .optional()
    .describe('When the result of the load was collected and began to wait for its verdict.'),
  completionTime: timestampSchema().optional().describe('When the load test ended.'),
  rate: wholeNumberSchema(0, RATE_MAX)
    .optional()
    .describe(
      'Peak rate of the schedule in transactions per second; a search or a replay has none.',
    ),
  committedPerSecond: wholeNumberSchema(0, RATE_MAX)
    .optional()
    .describe(
      'Committed transactions per second in the measurement window; of the last stage after a resharding.',
    ),
  knee: wholeNumberSchema(0, RATE_MAX)
    .optional()
    .describe(
      'Highest rate that a search found, in transactions per second. It is a lower bound if the search ended at rateMax or at the limit of the generator.',
    ),
  latency: z
    .strictObject({
      inside: percentiles('Transactions inside one shard, and all those of another chain.'),
      across: percentiles('Transfers across shards.'),
      deal: percentiles('Deals.'),
    })
    .optional()
    .describe('Latency of committed transactions, for each kind of which any committed.'),
  verdict: z
    .string()
    .max(32)
    .optional()
    .describe(
      'Passed, Failed, Invalid, Undecided, Overloaded, NotSteady, ClockJumped, GeneratorLimited, Aborted or Error.',
    ),
  caveats: z
    .string()
    .max(256)
    .optional()
    .describe(
      'Why rate and latency should not be quoted, such as "not steady", and what was not checked.',
    ),
  message: z.string().max(1_024).optional().describe('Reasons for the verdict.'),
  result: z
    .string()
    .max(64)
    .optional()
    .describe(
      'ConfigMap with the result, for `shardnet report show --cluster`. It outlives the LoadTest.',
    ),
  observations: Observations.optional().describe(
    'The operator’s observations of the testnet during the run. It moves into the result.',
  ),
  conditions: conditionsSchema(),
})
export type LoadTestStatus = z.infer<typeof LoadTestStatus>

function percentiles(description: string) {
  return z
    .strictObject({
      p50: z.string().max(16).optional().describe('Median latency.'),
      p99: z
        .string()
        .max(16)
        .optional()
        .describe('99th percentile; absent with too few transactions.'),
    })
    .optional()
    .describe(description)
}
