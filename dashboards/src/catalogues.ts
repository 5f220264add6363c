/**
 * This package defines the Grafana dashboards and the Prometheus rules as code. A query that names
 * a metric which no longer exists is no error to Prometheus; it just shows nothing. So boards and
 * rules take the names of shardnet's metrics from the catalogues of the programs that export them,
 * which this file gathers. A use of a metric that was removed from its catalogue is a type error.
 *
 * `boards/` has the dashboards, and `rules/` the recording rules, the alerts and the scrape
 * settings. `scrape-labels.ts` says which labels a scrape gives to a metric. `../generate.ts`
 * writes boards and rules into the monitoring chart, with the schema of its values (`chart/`), and
 * writes the metrics reference (`docs/`). The tests apply `lint/` to panels and queries, which
 * `promql/` parses.
 */
import { loadCatalogue } from '@shardnet/load-generator/metrics'
import { catalogue, type MetricDefinition } from '@shardnet/node/metrics'
import { agentCatalogue } from '@shardnet/operator/agent-metrics'
import { METRICS_PODS } from '@shardnet/operator/labels'
import { operatorCatalogue, stateCatalogue } from '@shardnet/operator/metrics'
import { rpcNodeCatalogue } from '@shardnet/rpc-node/metrics'

/** A program that exports Prometheus metrics: its scrape job, its title and its list of metrics. */
export interface Exporter {
  readonly job: string
  readonly title: string
  readonly text: string
  /** The selector and port by which Prometheus finds the pods of a program that exports metrics. */
  readonly pods: (typeof METRICS_PODS)[keyof typeof METRICS_PODS]
  readonly metrics: readonly MetricDefinition[]
}

/** The validator's metric catalogue. */
export const validator = catalogue
/** The catalogue of the metrics that only the agent of a program exports. */
export const agent = agentCatalogue
/** The RPC node's metric catalogue. */
export const rpcNode = rpcNodeCatalogue
/** The load generator's metric catalogue. */
export const load = loadCatalogue
/** The operator's metric catalogue. */
export const operator = operatorCatalogue
/** The catalogue of the metrics that the hub exports about testnets and clusters. */
export const state = stateCatalogue

/** Every program of a testnet that exports metrics. */
export const exporters: readonly Exporter[] = [
  {
    job: 'shardnet-validator',
    title: 'Validators',
    text: "`GET /metrics` of a validator's HTTP port. Every series has the labels `shard` and `validator`, which are its seat. With reconfiguration they change when it moves, and `id` is its validator id.",
    pods: METRICS_PODS.validator,
    metrics: Object.values(validator),
  },
  {
    job: 'shardnet-program',
    title: 'Programs',
    text: "`GET /program/metrics` of a validator's HTTP port has the program's own metrics, from `spec.program.metrics`. Its agent exports the series below in the job `shardnet-validator`, and beside them a validator's height, readiness (as `voting`), transactions, traffic, CPU, memory and disk.",
    pods: METRICS_PODS.program,
    metrics: Object.values(agent),
  },
  {
    job: 'shardnet-rpc-node',
    title: 'RPC node',
    text: "`GET /metrics` of the testnet's URL. A scrape asks no validator, so it wakes no shard.",
    pods: METRICS_PODS.rpcNode,
    metrics: Object.values(rpcNode),
  },
  {
    job: 'shardnet-load',
    title: 'Load generator',
    text: 'Port 9100 of the pods of a LoadTest, while it runs. On a testnet that was brought up with `shardnet up --monitor`, a free port of this machine.',
    pods: METRICS_PODS.load,
    metrics: Object.values(load),
  },
  {
    job: 'shardnet-operator',
    title: 'Operator',
    text: '`GET /metrics` of the operator in each cluster; the chart `shardnet-operator` puts a Service in front of it. The series from `shardnet_testnets` on come from the leader of a hub alone, for all its clusters; with `shardnet up --monitor`, that command serves those that a local testnet has.',
    pods: METRICS_PODS.operator,
    metrics: [...Object.values(operator), ...Object.values(state)],
  },
]

/** Lists the names of a metric's series: three for a histogram, and otherwise one. */
export function listSeriesNames({ kind, name }: MetricDefinition): readonly string[] {
  return kind === 'histogram' ? [`${name}_bucket`, `${name}_sum`, `${name}_count`] : [name]
}

/** The metric definition for each exported series name. It lacks the labels that a scrape adds. */
export const exportedSeries: ReadonlyMap<string, MetricDefinition> = new Map(
  exporters.flatMap(({ metrics }) =>
    metrics.flatMap((metric) =>
      listSeriesNames(metric).map((name): [string, MetricDefinition] => [name, metric]),
    ),
  ),
)
