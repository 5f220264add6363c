import { validator } from '../catalogues.ts'
import { buildLevelClause, levelLabels } from '../rules/recording-rule.ts'
import type { Board } from './board.ts'
import { buildMeanOrderLatencyPromql } from './lines.ts'
import { countUnit, plotPanel } from './panel.ts'
import { inCurrentGeneration, rate, selectMetric, buildSelector } from './select.ts'

const LABELS = ['namespace', 'testnet', 'cluster']
const BY = `by (${LABELS.join(', ')})`
const CLUSTER = '{{namespace}} {{testnet}} {{cluster}}'
const up = buildSelector('up', levelLabels.instance, ['job="shardnet-validator"'])
const seenLately = `last_over_time(${up}[$__rate_interval])`
const ownSkips = rate(selectMetric(validator.skips, 'proposer="self"'))
// Every validator of a shard counts the same skipped views.
const shardSkips = `quantile ${buildLevelClause('by', 'shard')} (0.5, sum without (proposer) (${rate(selectMetric(validator.skips))}))`

/** The Overview's row that compares the clusters in which a testnet has validators. */
export const clustersRow: Board['rows'][number] = {
  title: 'Which cluster is down or slow?',
  panels: [
    plotPanel(
      {
        title: 'Validators by cluster',
        description: 'How many answer Prometheus, and how many it finds that do not.',
        unit: 'short',
      },
      {
        // Pods that are gone have no series, and the line should fall to 0 before it ends.
        expression: `sum ${BY} (${inCurrentGeneration(up)}) or 0 * group ${BY} (${inCurrentGeneration(seenLately)})`,
        legend: `${CLUSTER} up`,
      },
      { expression: `sum ${BY} (${inCurrentGeneration(`1 - ${up}`)})`, legend: `${CLUSTER} down` },
    ),
    plotPanel(
      {
        title: 'Ordering latency by cluster',
        description:
          'Mean time from a batch that a validator of the cluster makes to its execution.',
        unit: 's',
      },
      { expression: buildMeanOrderLatencyPromql(...LABELS), legend: CLUSTER },
    ),
    plotPanel(
      {
        title: 'Peers by cluster',
        description:
          'Mean number of peers to which a validator of the cluster is connected. It falls when a link is cut.',
        unit: countUnit('peers'),
      },
      {
        expression: `avg ${BY} (${inCurrentGeneration(selectMetric(validator.peersConnected))})`,
        legend: CLUSTER,
      },
    ),
    plotPanel(
      {
        title: 'Skipped proposals by cluster',
        description:
          'Skipped views whose proposer was in the cluster. A line that stands out shows a cluster whose blocks reach the others too late. Those of a proposer that is down count only in "all".',
        unit: countUnit('views/s'),
      },
      { expression: `sum ${BY} (${ownSkips})`, legend: CLUSTER },
      {
        expression: `sum by (namespace, testnet) (${shardSkips})`,
        legend: '{{namespace}} {{testnet}} all',
      },
    ),
  ],
}
