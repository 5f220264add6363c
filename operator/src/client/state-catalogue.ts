import { verdictKinds } from '@shardnet/load-generator/schema'
import type { MetricCatalogue } from '@shardnet/node/metrics'

/** The phases of a testnet, by the value of `shardnet_testnet_phase`. */
export const TESTNET_PHASES = ['starting', 'started', 'ended'] as const

/** A verdict of a result in the spelling of a LoadTest's status. */
export const verdictName = (kind: string): string => kind.slice(0, 1).toUpperCase() + kind.slice(1)

/** Every value of the label `verdict`. */
export const VERDICTS: readonly string[] = [...verdictKinds.map(verdictName), 'Error']

const ofTestnet = ['namespace', 'testnet'] as const
const ofShard = [...ofTestnet, 'generation', 'shard'] as const
const ofCluster = ['namespace', 'member'] as const
const ofCondition = ['type', 'status', 'reason'] as const

/**
 * What is wanted and what is known of testnets and clusters, as Prometheus metrics. A series exists
 * as long as its object, and there is none for a single validator.
 */
export const stateCatalogue = {
  testnets: {
    kind: 'gauge',
    name: 'shardnet_testnets',
    help: 'Number of Testnets. While this series is missing, no hub reports.',
  },
  phase: {
    kind: 'gauge',
    name: 'shardnet_testnet_phase',
    help: '0 until all validators have been ready once, 1 from then on, and 2 once the testnet is taken down or deleted.',
    openLabels: ofTestnet,
  },
  created: {
    kind: 'gauge',
    name: 'shardnet_testnet_created_timestamp_seconds',
    help: 'When the Testnet was created, in seconds since 1970.',
    openLabels: ofTestnet,
  },
  testnetCondition: {
    kind: 'gauge',
    name: 'shardnet_testnet_condition',
    help: '1 for each condition of a Testnet, as it stands.',
    openLabels: [...ofTestnet, ...ofCondition],
  },
  testnetPrice: {
    kind: 'gauge',
    name: 'shardnet_testnet_price_per_hour_dollars',
    help: 'Hourly price of the Clusters in which the testnet has validators.',
    openLabels: ofTestnet,
  },
  desiredValidators: {
    kind: 'gauge',
    name: 'shardnet_shard_desired_validators',
    help: 'Size of the committee, for each shard of the serving generation until the testnet has ended.',
    openLabels: ofShard,
  },
  readyValidators: {
    kind: 'gauge',
    name: 'shardnet_shard_ready_validators',
    help: 'Ready validators of the shard, over all clusters. Missing while one of these does not report.',
    openLabels: ofShard,
  },
  shardCondition: {
    kind: 'gauge',
    name: 'shardnet_shard_condition',
    help: '1 for each condition of the shard’s Shard objects, as it stands.',
    openLabels: [...ofShard, ...ofCondition],
  },
  verdict: {
    kind: 'gauge',
    name: 'shardnet_testnet_verdict',
    help: '1 for the verdict of the testnet’s latest load test. Missing while the next one runs.',
    openLabels: [...ofTestnet, 'verdict'],
  },
  clusterPrice: {
    kind: 'gauge',
    name: 'shardnet_cluster_price_per_hour_dollars',
    help: 'The `pricePerHour` of a Cluster, with or without validators in it.',
    openLabels: ofCluster,
  },
  clusterCreated: {
    kind: 'gauge',
    name: 'shardnet_cluster_created_timestamp_seconds',
    help: 'When the Cluster was created, in seconds since 1970.',
    openLabels: ofCluster,
  },
} as const satisfies MetricCatalogue
