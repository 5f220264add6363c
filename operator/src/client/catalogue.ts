import type { MetricCatalogue } from '@shardnet/node/metrics'

export { stateCatalogue, verdictName, VERDICTS } from './state-catalogue.ts'

const controllers = ['testnet', 'shard', 'cluster', 'loadtest', 'fault'] as const
const kinds = [
  'Testnet',
  'Shard',
  'LoadTest',
  'Fault',
  'Cluster',
  'StatefulSet',
  'Service',
  'ConfigMap',
  'Job',
  'PodDisruptionBudget',
  'NetworkPolicy',
  'PersistentVolumeClaim',
] as const

/**
 * HTTP statuses with their own value of the label `code`; the rest are `other`, no response is
 * `none`.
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
