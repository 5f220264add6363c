import {
  chooseMetricsProfile,
  isExported,
  type MetricDefinition,
  type MetricsProfile,
  selectMetricCatalogue,
} from '@shardnet/node/metrics'
import { computePrometheusMib } from '../chart/size.ts'
import { formatMarkdownTable } from './markdown-table.ts'

const SIZES = [
  { shards: 2, validatorsPerShard: 4 },
  { shards: 25, validatorsPerShard: 40 },
  { shards: 250, validatorsPerShard: 40 },
  { shards: 592, validatorsPerShard: 70 },
] as const

/** Renders the section on the number of series, and on the memory that the chart gives them. */
export function renderMonitoringCostSection(): string {
  const columns = ['Validators', 'Shards', 'Their series', 'Memory that the chart requests']
  return `## What it costs to store

In a testnet of up to 256 validators, each exports all ${countSeries('full')} series, and a few more with Ethereum chains. In a larger one, only the first seat of each shard does, and supplies the percentiles.
Four more seats export the ${countSeries('lean')} _lean_ series, which have the state of the shard, and the others the ${countSeries('minimal')} _minimal_ ones. If those five validators are all down, the boards lack their shard's throughput.
\`GET /metrics?profile=full\` gives all series of any validator, and \`metrics.profile\` of its configuration sets the default.

${formatMarkdownTable(columns, SIZES.map(formatSizeRow))}

Scrapes and rules add about a dozen series for each validator. The chart's value \`testnet\` sets the size, and [large testnets](scale.md) has the other limits.
A scrape interval above 30 s is too long for the rules' windows of two minutes.
`
}

function formatSizeRow(size: (typeof SIZES)[number]): readonly string[] {
  const { shards, validatorsPerShard } = size
  const metrics = { profile: 'auto' } as const
  let series = 0
  for (let validator = 0; validator < validatorsPerShard; validator++)
    series += shards * countSeries(chooseMetricsProfile({ metrics, validator }, size))
  const counts = [shards * validatorsPerShard, shards, series]
  const memory = `${(computePrometheusMib(size) / 1_024).toFixed(1)} GiB`
  return [...counts.map((count) => count.toLocaleString('en-US')), memory]
}

/** Counts the Prometheus series of one validator without Ethereum chains. */
function countSeries(profile: MetricsProfile): number {
  return Object.values<MetricDefinition>(selectMetricCatalogue({}))
    .filter((definition) => isExported(definition, profile))
    .reduce((total, definition) => total + countSeriesOfMetric(definition), 0)
}

function countSeriesOfMetric(definition: MetricDefinition): number {
  const combinations = Object.values(definition.labels ?? {}).reduce(
    (product, values) => product * values.length,
    1,
  )
  // A histogram has a series per bucket, one for +Inf, its sum and its count.
  const each = definition.kind === 'histogram' ? definition.buckets.length + 3 : 1
  return combinations * each
}
