import type { Builder } from '@grafana/grafana-foundation-sdk/cog'
import type { Panel } from '@grafana/grafana-foundation-sdk/dashboard'
import type { MetricDefinition } from '@shardnet/node/metrics'
import { load, validator } from '../catalogues.ts'
import { buildLevelClause, type RecordingRule } from '../rules/recording-rule.ts'
import { recorded } from '../rules/recording-rules.ts'
import { type Query, statPanel } from './panel.ts'
import { selectRecordedSeries, rate, selectMetric, selectMetricPart } from './select.ts'

/** Builds a panel query with a line for each shard, and for each value of further labels. */
export function queryPerShard(expression: string, ...labels: readonly string[]): Query {
  const more = labels.map((label) => ` {{${label}}}`).join('')
  return { expression, legend: `g{{generation}} shard {{shard}}${more}` }
}

/** Builds a panel query with a line for each validator. */
export function queryPerValidator(expression: string): Query {
  return queryPerShard(expression, 'instance')
}

/** Builds a panel query for the rate of a counter, summed over the validators of each shard. */
export function queryRatePerShard(counter: MetricDefinition, ...labels: readonly string[]): Query {
  const by = ['generation', 'shard', ...labels].join(', ')
  return queryPerShard(`sum by (${by}) (${rate(selectMetric(counter))})`, ...labels)
}

/** Builds a panel query for the mean of each validator's histogram. */
export function queryMeanPerValidator(histogram: MetricDefinition): Query {
  return queryPerValidator(
    `${rate(selectMetricPart(histogram, 'sum'))} / ${rate(selectMetricPart(histogram, 'count'))}`,
  )
}

/**
 * Builds the PromQL for a percentile of a histogram over all load generators of a testnet. It has
 * no value without an observation.
 */
export function buildLoadPercentilePromql(
  histogram: MetricDefinition,
  share: number,
  ...labels: readonly string[]
): string {
  const by = ['namespace', 'testnet', ...labels, 'le'].join(', ')
  return `histogram_quantile(${share}, sum by (${by}) (${rate(selectMetricPart(histogram, 'bucket'))})) >= 0`
}

const inFlightAge = `max by (namespace, testnet) (${selectMetric(load.inFlightAge)})`

/**
 * The panel queries for the clients' latency: the median and the 99th percentile of each kind of
 * transaction, and the age of those in flight.
 */
export const clientLatency: readonly Query[] = [
  {
    expression: buildLoadPercentilePromql(load.latency, 0.5, 'kind'),
    legend: '{{namespace}} {{testnet}} {{kind}} p50',
  },
  {
    expression: buildLoadPercentilePromql(load.latency, 0.99, 'kind'),
    legend: '{{namespace}} {{testnet}} {{kind}} p99',
  },
  { expression: inFlightAge, legend: '{{namespace}} {{testnet}} in flight' },
]

/** The description of a panel that plots the clients' latency. */
export const CLIENT_LATENCY_TEXT = `${load.latency.help} In flight: ${load.inFlightAge.help}`

/**
 * A tile with a percentile of the clients' latency. A percentile knows only what has committed, so
 * in a stall it would show the healthy shards, or nothing.
 */
export function createLatencyTile(percentile: 50 | 99): Builder<Panel> {
  const slowestKind = (share: number): string =>
    `max by (namespace, testnet) (${buildLoadPercentilePromql(load.latency, share, 'kind')})`
  const overdue = `${inFlightAge} > 0 unless ${inFlightAge} <= ${slowestKind(0.99)}`
  return statPanel(
    {
      title: `Latency, p${percentile}`,
      description: `${load.latency.help} Of the slowest kind. While the transactions in flight have waited longer on average than the p99, as in a stall, it shows that wait.`,
      unit: 's',
      absent: 'No load',
      histogram: load.latency,
    },
    {
      expression: `max((${overdue}) or ${slowestKind(percentile / 100)})`,
      legend: `p${percentile}`,
    },
  )
}

/**
 * Builds the PromQL for a percentile of each shard's ordering latency. A stalled shard observes
 * none, so while batches wait in it, the value is the histogram's last bound, which a panel shows
 * as "or more".
 */
export function buildOrderPercentilePromql(rule: RecordingRule): string {
  const bound = Math.max(...validator.batchOrderSeconds.buckets)
  const waiting = `group ${buildLevelClause('by', 'shard')} (${selectMetric(validator.batchesWaiting)} > 0)`
  return `(${bound} * ${waiting} and ${selectRecordedSeries(recorded.shard.committing)} == 0) or ${selectRecordedSeries(rule)}`
}

/**
 * Builds the PromQL for the mean time from a validator's batch to its execution, for each value of
 * the labels.
 */
export function buildMeanOrderLatencyPromql(...labels: readonly string[]): string {
  const sumRates = (part: 'sum' | 'count'): string =>
    `sum by (${labels.join(', ')}) (${rate(selectMetricPart(validator.batchOrderSeconds, part))})`
  return `${sumRates('sum')} / ${sumRates('count')}`
}
