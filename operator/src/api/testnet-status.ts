import { SHARDS_MAX, VALIDATORS_PER_SHARD_MAX } from '@shardnet/node/config'
import { z } from 'zod'
import { conditions, moment, observedGeneration } from './condition.ts'
import { resourceName, wholeNumber } from './field.ts'

const COUNT_MAX = 1_000_000
const HEIGHT_MAX = Number.MAX_SAFE_INTEGER

/** How many shards and clusters a status names: it stays small whatever the testnet's size. */
export const STATUS_NAMES_MAX = 8

const ClusterPart = z.strictObject({
  name: z.string().max(63).describe('Name of the Cluster; empty for the operator’s own.'),
  validators: wholeNumber(0, COUNT_MAX).describe('Validators that run there.'),
  readyValidators: wholeNumber(0, COUNT_MAX).describe('Those of them that are ready.'),
  reachable: z.boolean().describe('Whether the operator reaches its API server.'),
})

const WorstShard = z.strictObject({
  shard: wholeNumber(0, COUNT_MAX).describe('Index of the shard.'),
  readyValidators: wholeNumber(0, COUNT_MAX).describe('Its ready validators.'),
  message: z.string().max(512).describe('What the shard reports about itself.'),
})

const Endpoints = z.strictObject({
  rpc: z
    .string()
    .max(256)
    .describe('Any ready validator of the network that serves; stays the same for good.'),
  validators: z
    .string()
    .max(256)
    .describe('Each validator of it, once {shard} and {validator} are replaced by their numbers.'),
})

/** How an object is, for people who look at a table; programs read conditions. */
function state(words: string) {
  return z.string().max(160).optional().describe(`In words: ${words}.`)
}

/**
 * What the operator found of a Testnet. Bounded: the figures of each shard live in its Shard
 * object.
 */
export const TestnetStatus = z.strictObject({
  observedGeneration: observedGeneration().optional(),
  state: state(
    'Starting, Available, Updating, Replacing, Unavailable, Degraded, Paused, Ends in …, Ending or Ended',
  ),
  generation: wholeNumber(0, 2_147_483_647)
    .optional()
    .describe('Which network of this testnet serves: each recreation counts one up.'),
  networkId: z.string().max(64).optional().describe('Identity of that network.'),
  endpoints: Endpoints.optional().describe(
    'Where clients in the cluster find the RPC. Left out where no validators are in it, or another Service has the name.',
  ),
  image: z.string().max(512).optional().describe('Image of its validators.'),
  shards: wholeNumber(0, COUNT_MAX).optional().describe('Shards of that network.'),
  validators: wholeNumber(0, COUNT_MAX).optional().describe('Validators of that network.'),
  readyValidators: wholeNumber(0, COUNT_MAX).optional().describe('Those that are ready.'),
  ready: z.string().max(32).optional().describe('Ready validators of all, such as 8/8.'),
  selector: z
    .string()
    .max(256)
    .optional()
    .describe('Label selector of the validators’ pods, for the scale subresource.'),
  height: wholeNumber(0, HEIGHT_MAX).optional().describe('Height of the lowest shard.'),
  committedPerSecond: wholeNumber(0, 1_000_000_000)
    .optional()
    .describe('Transactions that all shards execute each second, as far as anybody measured it.'),
  p99: z
    .string()
    .max(16)
    .optional()
    .describe('Time in which 99 % of batches are committed, in the slowest shard.'),
  costPerHour: z.string().max(24).optional().describe('Price of an hour, in US dollars.'),
  lastCommitTime: moment().optional().describe('When a transaction was last seen executed.'),
  ended: z.string().max(256).optional().describe('Why the testnet was taken down.'),
  clusters: z
    .array(ClusterPart)
    .max(64)
    .optional()
    .meta({ 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['name'] })
    .describe('What runs where.'),
  worstShards: z
    .array(WorstShard)
    .max(STATUS_NAMES_MAX)
    .optional()
    .meta({ 'x-kubernetes-list-type': 'atomic' })
    .describe('The least healthy shards.'),
  conditions: conditions(),
})
export type TestnetStatus = z.infer<typeof TestnetStatus>

const Gateway = z.strictObject({
  validator: wholeNumber(0, 4_095).describe('Index of the validator in the committee.'),
  address: z
    .string()
    .max(260)
    .describe('host:port at which validators of other clusters reach it.'),
  http: z.string().max(260).optional().describe('host:port at which clients there reach it.'),
})

/** What a member cluster found of its part of a shard. */
export const ShardStatus = z.strictObject({
  observedGeneration: observedGeneration().optional(),
  validators: wholeNumber(0, COUNT_MAX).optional().describe('Validators that should run here.'),
  readyValidators: wholeNumber(0, COUNT_MAX).optional().describe('Those that are ready.'),
  updatedValidators: wholeNumber(0, COUNT_MAX)
    .optional()
    .describe('Those that run the wanted image and settings.'),
  ready: z.string().max(32).optional().describe('Ready validators of all, such as 4/4.'),
  activated: z
    .boolean()
    .optional()
    .describe(
      'Whether all validators were ready once. From then on an empty disk votes only from a later epoch.',
    ),
  defaultImage: z
    .string()
    .max(512)
    .optional()
    .describe(
      'What its validators run while spec.image names nothing: the image of the operator when all of them were ready for the first time.',
    ),
  draining: z
    .boolean()
    .optional()
    .describe(
      'Whether validators are on cordoned machines or deleted claims, as far as their part of a shard has no budget of its own for it.',
    ),
  height: wholeNumber(0, HEIGHT_MAX).optional().describe('Height of its newest committed block.'),
  lag: wholeNumber(0, HEIGHT_MAX)
    .optional()
    .describe('Blocks by which the slowest scraped validator is behind the fastest.'),
  committedPerSecond: wholeNumber(0, 1_000_000_000)
    .optional()
    .describe('Transactions that it executes each second.'),
  p99: z.string().max(16).optional().describe('Time in which 99 % of batches are committed.'),
  lastCommitTime: moment().optional().describe('When a transaction was last seen executed.'),
  gateways: z
    .array(Gateway)
    .max(VALIDATORS_PER_SHARD_MAX)
    .optional()
    .meta({ 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['validator'] })
    .describe('Validators that other clusters reach, and where.'),
  conditions: conditions(),
})
export type ShardStatus = z.infer<typeof ShardStatus>

/** What the operator knows of a member cluster. */
export const ClusterStatus = z.strictObject({
  observedGeneration: observedGeneration().optional(),
  version: z.string().max(64).optional().describe('Version of its API server.'),
  validators: wholeNumber(0, COUNT_MAX).optional().describe('Validators placed there.'),
  lastSeenTime: moment().optional().describe('When it last answered.'),
  conditions: conditions(),
})
export type ClusterStatus = z.infer<typeof ClusterStatus>

/** What became of a load test. */
export const LoadTestStatus = z.strictObject({
  observedGeneration: observedGeneration().optional(),
  state: state('Waiting and for what, Starting, Running and how much of it is done, or Ended'),
  generators: wholeNumber(0, 1_000).optional().describe('Pods that share the rate.'),
  startTime: moment().optional().describe('When the load began.'),
  completionTime: moment().optional().describe('When the result was there.'),
  rate: wholeNumber(0, 1_000_000_000).optional().describe('Highest wanted rate.'),
  committedPerSecond: wholeNumber(0, 1_000_000_000)
    .optional()
    .describe('Committed transactions per second in the window.'),
  knee: wholeNumber(0, 1_000_000_000)
    .optional()
    .describe('Highest rate that the testnet carried, of a search.'),
  p50: z.string().max(16).optional().describe('Latency of half of the committed transactions.'),
  p99: z.string().max(16).optional().describe('Latency of 99 % of the committed transactions.'),
  verdict: z
    .string()
    .max(32)
    .optional()
    .describe(
      'Passed, Failed, Undecided, NotSteady, ClockJumped, GeneratorLimited, Aborted or Error.',
    ),
  message: z.string().max(1_024).optional().describe('The verdict in words.'),
  result: resourceName()
    .optional()
    .describe(
      'ConfigMap with result.json.gz, from which `shardnet report --from-cluster` makes a report.',
    ),
  conditions: conditions(),
})
export type LoadTestStatus = z.infer<typeof LoadTestStatus>

/** What became of a fault. */
export const FaultStatus = z.strictObject({
  observedGeneration: observedGeneration().optional(),
  testnetUid: z
    .string()
    .max(64)
    .optional()
    .describe('The Testnet that it is for. It never hits a later one of that name.'),
  startTime: moment().optional().describe('When the fault was put in.'),
  endTime: moment().optional().describe('When it was undone.'),
  targets: z
    .array(z.string().max(63))
    .max(SHARDS_MAX)
    .optional()
    .meta({ 'x-kubernetes-list-type': 'atomic' })
    .describe('Validators that suffer it, as shard/validator: the first 64, or all proposers.'),
  count: wholeNumber(0, COUNT_MAX).optional().describe('How many validators suffer it.'),
  state: z.string().max(32).optional().describe('Waiting, Active, Undone or Failed.'),
  conditions: conditions(),
})
export type FaultStatus = z.infer<typeof FaultStatus>
