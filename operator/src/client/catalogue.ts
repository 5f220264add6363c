import { verdictKinds } from '@shardnet/load-generator/schema'
import type { MetricCatalogue } from '@shardnet/node/metrics'

const controllers = ['testnet', 'shard', 'cluster', 'loadtest', 'fault'] as const
const kinds = [
  'Testnet',
  'Shard',
  'LoadTest',
  'Fault',
  'Cluster',
  'StatefulSet',
  'Pod',
  'Service',
  'ConfigMap',
  'Job',
  'PodDisruptionBudget',
  'NetworkPolicy',
  'PersistentVolumeClaim',
] as const

/**
 * The HTTP status codes that the metric of API calls counts separately. Other codes count as
 * `other`, and no response as `none`.
 */
export const COUNTED_CODES = [
  '200',
  '201',
  '400',
  '401',
  '403',
  '404',
  '409',
  '410',
  '422',
  '429',
  '500',
  '503',
] as const

/** Names, types, labels and help texts of the operator's Prometheus metrics. */
export const operatorCatalogue = {
  reconcileSeconds: {
    kind: 'histogram',
    name: 'shardnet_operator_reconcile_seconds',
    help: 'Time that one reconcile of an object took, by controller.',
    labels: { controller: controllers },
    buckets: [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10, 30],
  },
  reconcileErrors: {
    kind: 'counter',
    name: 'shardnet_operator_reconcile_errors_total',
    help: 'Failed reconciles: transient, or terminal until something is changed.',
    labels: { controller: controllers, error: ['transient', 'terminal'] },
  },
  queueDepth: {
    kind: 'gauge',
    name: 'shardnet_operator_queue_depth',
    help: 'Objects that wait for a worker.',
    labels: { controller: controllers },
  },
  watchAge: {
    kind: 'gauge',
    name: 'shardnet_operator_watch_age_seconds',
    help: 'Time since the last list, event or bookmark, by kind and member cluster (empty for the own one).',
    labels: { kind: kinds },
    openLabels: ['member'],
  },
  watchErrors: {
    kind: 'counter',
    name: 'shardnet_operator_watch_errors_total',
    help: 'Lists and watches that failed and were restarted.',
    labels: { kind: kinds },
  },
  apiCalls: {
    kind: 'counter',
    name: 'shardnet_operator_api_calls_total',
    help: 'Requests to API servers by verb and status code.',
    labels: {
      verb: ['get', 'list', 'watch', 'create', 'patch', 'update', 'delete'],
      code: [...COUNTED_CODES, 'other', 'none'],
    },
  },
  drift: {
    kind: 'counter',
    name: 'shardnet_operator_drift_total',
    help: 'Managed objects that somebody else changed and the operator restored, by kind.',
    labels: { kind: kinds },
  },
  isLeader: {
    kind: 'gauge',
    name: 'shardnet_operator_is_leader',
    help: '1 if this replica is the leader, else 0.',
  },
  residentBytes: {
    kind: 'gauge',
    name: 'shardnet_operator_resident_bytes',
    help: 'Resident memory of the process.',
  },
  cpuSeconds: {
    kind: 'counter',
    name: 'shardnet_operator_cpu_seconds_total',
    help: 'CPU time of the process.',
  },
} as const satisfies MetricCatalogue

/** The type of {@link operatorCatalogue}, from which typed metric handles are derived. */
export type OperatorCatalogue = typeof operatorCatalogue

/** The phases of a testnet, by the value of `shardnet_testnet_phase`. */
export const TESTNET_PHASES = ['starting', 'started', 'ended', 'suspended'] as const

/** Capitalises a result's verdict as a LoadTest's status spells it: `passed` becomes `Passed`. */
export const verdictName = (kind: string): string => kind.slice(0, 1).toUpperCase() + kind.slice(1)

/** Every verdict that a load test can have, as values of the metric label `verdict`. */
export const VERDICTS: readonly string[] = [...verdictKinds.map(verdictName), 'Error']

const ofTestnet = ['namespace', 'testnet'] as const
const ofShard = [...ofTestnet, 'generation', 'shard'] as const
const ofCluster = ['namespace', 'member'] as const
const ofRun = [...ofTestnet, 'load', 'name', 'started', 'verdict', 'image', 'new_image'] as const
const ofCondition = ['type', 'status', 'reason'] as const

/**
 * Names, labels and help texts of the Prometheus metrics for the desired and observed state of
 * testnets and clusters. A series exists as long as its object.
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
    help: '0 while the validators start or resume, 1 from then on, 2 once the testnet is taken down or deleted, and 3 while it is suspended.',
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
    help: '1 for each condition of a Testnet, with its current status.',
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
    help: '1 for each condition of the shard’s Shard objects, with its current status.',
    openLabels: [...ofShard, ...ofCondition],
  },
  verdict: {
    kind: 'gauge',
    name: 'shardnet_testnet_verdict',
    help: '1 for the verdict of the testnet’s latest load test. Missing while the next one runs.',
    openLabels: [...ofTestnet, 'verdict'],
  },
  runStart: {
    kind: 'gauge',
    name: 'shardnet_run_start_time_seconds',
    help: 'Start of a finished load test, for as long as its result is stored: the last 100 of a load, and 500 in all. The load is its generateName, and new_image says that the run before had another image.',
    openLabels: ofRun,
  },
  runRate: {
    kind: 'gauge',
    name: 'shardnet_run_transactions_per_second',
    help: 'Committed rate of a finished load test, or the highest rate that its search found.',
    openLabels: ofRun,
  },
  runLatency: {
    kind: 'gauge',
    name: 'shardnet_run_latency_seconds',
    help: 'The percentiles p50 and p99 of the latency in a finished load test, for each kind of transaction.',
    openLabels: [...ofRun, 'kind', 'percentile'],
  },
  linkDown: {
    kind: 'gauge',
    name: 'shardnet_link_down',
    help: '1 for each direction between two Clusters, or inside one, in which pods cannot connect to running validators.',
    openLabels: [...ofTestnet, 'from', 'to'],
  },
  faultActive: {
    kind: 'gauge',
    name: 'shardnet_fault_active',
    help: '1 for each fault that is injected now. In a cluster, a shorter one counts for 30 s, so that a scrape sees it.',
    openLabels: [...ofTestnet, 'fault', 'action'],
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
