import { catalogueOf, type MetricDefinition } from '@shardnet/node/metrics'
import { exporters, type Exporter } from '../catalogues.ts'
import type { Alert } from '../rules/alert.ts'
import { givenSeries } from '../rules/state-rules.ts'
import type { RecordingGroup } from '../rules/recording-rules.ts'
import { markdownTable } from './markdown-table.ts'
import { sizingSection } from './sizing.ts'

/**
 * Renders `docs/reference/metrics.md`: exported metrics, recorded series, alerts and storage
 * estimates.
 */
export function metricsPage(groups: readonly RecordingGroup[], alerts: readonly Alert[]): string {
  return `# Metrics

\`npm run generate\` writes this page from the metric catalogues and \`dashboards/src/rules\`; do not edit it.

Metrics use the Prometheus text format and start at zero. The last word of a name is its unit (\`total\`
for counters). Those marked _lean_ are also exported in the [lean profile](#what-it-costs-to-store).

${exporters.map(exporterSection).join('\n')}
## Recorded series

Recording rules compute these per testnet, for panels and alerts. Rates cover two minutes, percentiles and shares ten. The prefix says what one
series stands for: \`instance\` (a validator), \`shard\` (over all clusters), \`generation\` (one network of a testnet), \`testnet\`, \`namespace\` or \`cluster\`. The file is
\`charts/shardnet-monitoring/generated/recording-rules.yaml\`.

${markdownTable(['Name', 'Meaning'], recordedRows(groups))}

During a resharding a testnet has two generations, and each has a shard 0. Throughput and resources are summed over both. Shards, validators
and supply are those of the _current_ generation: the predecessor, until every shard of the successor has a block.

## Alerts

\`page\` needs action at once, \`warning\` within working hours, and \`info\` none. The file is
\`charts/shardnet-monitoring/generated/alerts.yaml\`; its tests are in \`verification/e2e/monitoring\`. Alerts about progress look at
the current generation alone, so a resharding that succeeds raises none; nor does a testnet that starts or has ended. They compare
what answers with what the hub wants, so the Prometheus that evaluates them has to scrape the hub's operator.

${markdownTable(['Alert', 'Severity', 'For', 'Runbook'], alerts.map(alertRow))}

${sizingSection(counts())}`
}

function exporterSection({ title, text, metrics }: Exporter): string {
  const table = markdownTable(['Name', 'Kind', 'Meaning'], metrics.map(metricRow))
  return `## ${title}\n\n${text}\n\n${table}\n`
}

function metricRow(definition: MetricDefinition): readonly string[] {
  const { name, kind, isLean, help } = definition
  const labels = labelsText(definition)
  const meaning = [
    help,
    ...(labels === '' ? [] : [`By ${labels}.`]),
    ...(definition.kind === 'histogram' ? [`Buckets: ${definition.buckets.join(', ')}.`] : []),
  ]
  return [`\`${name}\``, isLean === true ? `${kind}, lean` : kind, meaning.join(' ')]
}

function labelsText(definition: MetricDefinition): string {
  const closed = Object.entries(definition.labels ?? {}).map(
    ([name, values]) => `\`${name}\`: ${values.join(', ')}`,
  )
  const open = 'openLabels' in definition ? definition.openLabels.map((name) => `\`${name}\``) : []
  return [...closed, ...open].join('; ')
}

function recordedRows(groups: readonly RecordingGroup[]): readonly (readonly string[])[] {
  const rules = [...groups.flatMap((group) => group.rules), ...Object.values(givenSeries)]
  return rules.map(({ record, help }) => [`\`${record}\``, help])
}

function alertRow({ name, severity, for: wait, page }: Alert): readonly string[] {
  return [`\`${name}\``, severity, wait, `[${page}](../how-to/runbooks/${page}.md)`]
}

/** The number of series of one validator without Ethereum chains, under both profiles. */
function counts(): { readonly full: number; readonly lean: number } {
  const definitions = Object.values<MetricDefinition>(catalogueOf({}))
  const sum = (list: readonly MetricDefinition[]): number =>
    list.reduce((total, definition) => total + seriesCountOf(definition), 0)
  return { full: sum(definitions), lean: sum(definitions.filter(({ isLean }) => isLean === true)) }
}

function seriesCountOf(definition: MetricDefinition): number {
  const combinations = Object.values(definition.labels ?? {}).reduce(
    (product, values) => product * values.length,
    1,
  )
  // A histogram has a series per bucket, one for +Inf, its sum and its count.
  const each = definition.kind === 'histogram' ? definition.buckets.length + 3 : 1
  return combinations * each
}
