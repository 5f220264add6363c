/**
 * Renders `docs/reference/metrics.md` for `generate.ts`. The meaning of a metric or a recorded
 * series is the `help` of its definition, and a program's introduction is in `../catalogues.ts`, so
 * they are changed there. `sizing.ts` estimates the storage cost of the series, and
 * `markdown-table.ts` pads a table as the formatter would.
 */
import type { MetricDefinition } from '@shardnet/node/metrics'
import { exporters, type Exporter } from '../catalogues.ts'
import { givenSeries } from '../rules/state-rules.ts'
import type { RecordingGroup } from '../rules/recording-rules.ts'
import { renderMonitoringCostSection } from './sizing.ts'

/**
 * The maximum number of values that the metrics reference lists for a label. Those of larger labels
 * are left out.
 */
const LISTED_VALUES_MAX = 5

/** Renders the metrics reference as Markdown. */
export function renderMetricsPage(groups: readonly RecordingGroup[]): string {
  return `# Metrics

\`npm run generate\` writes this page from the metric catalogues and \`dashboards/src/rules\`; do not edit it.

Metrics use the Prometheus text format and start at zero. The last word of a name is its unit.
Counters end in \`total\`, histograms are marked, and the others are gauges. Labels are in braces.
In a large testnet, [most validators](#what-it-costs-to-store) export only those marked _minimal_, and a few also those marked _lean_.

${exporters.map(exporterSection).join('\n')}
## Recorded series

Recording rules compute these per testnet. Rates cover two minutes, percentiles and shares ten; boards use \`$__rate_interval\`. The prefix says what one
series stands for: \`instance\` (a validator), \`shard\` (over all clusters), \`generation\` (one network of a testnet), \`testnet\`, \`namespace\` or \`cluster\`. The file is
\`charts/shardnet-monitoring/generated/recording-rules.yaml\`.

${recordedItems(groups).join('\n')}

During a resharding a testnet has two generations, and each has a shard 0. Throughput and resources are summed over both. Shards, validators
and supply are those of the _current_ generation: the predecessor, until every shard of the successor has a block.

## Alerts

The [runbooks](../how-to/runbooks.md) list the alerts. The file is
\`charts/shardnet-monitoring/generated/alerts.yaml\`.

${renderMonitoringCostSection()}`
}

function exporterSection({ title, text, metrics }: Exporter): string {
  return `## ${title}\n\n${text}\n\n${metrics.map(metricItem).join('\n')}\n`
}

function metricItem(definition: MetricDefinition): string {
  const { name, kind, profile, help, labels = {} } = definition
  const names = [
    ...Object.keys(labels),
    ...('openLabels' in definition ? definition.openLabels : []),
  ]
  const series = names.length === 0 ? name : `${name}{${names.join(',')}}`
  const marks = [...(kind === 'histogram' ? [kind] : []), ...(profile ? [profile] : [])]
  const values = Object.entries(labels)
    .filter(([, all]) => all.length <= LISTED_VALUES_MAX)
    .map(([label, all]) => ` \`${label}\`: ${all.join(', ')}.`)
  return `- \`${series}\`${marks.length === 0 ? '' : ` (${marks.join(', ')})`}: ${help}${values.join('')}`
}

function recordedItems(groups: readonly RecordingGroup[]): readonly string[] {
  const rules = [...groups.flatMap((group) => group.rules), ...Object.values(givenSeries)]
  return rules.map(({ record, help }) => `- \`${record}\`: ${help}`)
}
