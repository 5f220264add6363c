/**
 * The board of finished load tests. The hub exports each stored result for as long as it exists,
 * with its start as a label. So every query here is an instant one, which needs none of Prometheus'
 * history, and Grafana makes a plot's times from that label.
 */
import type { MetricDefinition } from '@shardnet/node/metrics'
import { state } from '../catalogues.ts'
import type { Board } from './board.ts'
import { countUnit, type PanelText, runsPanel, tablePanel } from './panel.ts'
import { selectMetric } from './select.ts'

const MARKS = { image: 'new image', verdict: 'did not pass' } as const

/** Gives series the label `line`: the name under which a plot draws them. */
function nameLine(series: string, prefix: string, ...labels: readonly string[]): string {
  const names = ['line', ...labels].map((label) => `"${label}"`).join(', ')
  const prefixed = `label_replace(${series}, "line", "${prefix}", "", "")`
  return `max by (started, line) (label_join(${prefixed}, "line", " ", ${names}))`
}

/** Plots a figure with a line for each load, and marks new images and runs that did not pass. */
function plotRuns(text: PanelText, metric: MetricDefinition, percentile?: string) {
  const select = (...more: readonly string[]) =>
    selectMetric(metric, ...(percentile ? [`percentile="${percentile}"`] : []), ...more)
  const lines = [
    nameLine(select(), '', 'namespace', 'load', ...(percentile ? ['kind'] : [])),
    nameLine(select('new_image="true"'), MARKS.image, 'image'),
    nameLine(select('verdict!="Passed"'), MARKS.verdict),
  ]
  const marks = [
    { prefix: MARKS.image, colour: 'text', size: 14 },
    { prefix: MARKS.verdict, colour: 'red', size: 10 },
  ]
  const description = `${text.description} Large points mark a new image, and red ones a run that did not pass.`
  return runsPanel({ ...text, description }, lines.join(' or '), marks)
}

const table = tablePanel(
  {
    title: 'Verdicts',
    description: 'The newest run comes first. For its report: shardnet report show NAME --cluster.',
    unit: 'none',
  },
  {
    expression: `sort_desc(max by (started, namespace, testnet, name, verdict, image) (${selectMetric(state.runStart)}))`,
    legend: '{{name}}',
  },
  { first: ['started', 'verdict', 'name', 'namespace', 'testnet', 'image'], hidden: ['Value'] },
)
  .height(10)
  .noValue('No load test has ended')
  // Without this, a run without an image would show the text above.
  .withOverride({
    matcher: { id: 'byType', options: 'string' },
    properties: [{ id: 'noValue', value: '-' }],
  })

export const runsBoard: Board = {
  uid: 'shardnet-runs',
  title: 'Runs',
  description: 'The rate, the latency and the verdict of each load test that a cluster has kept.',
  hasSpan: true,
  rows: [
    {
      title: 'What has changed from run to run?',
      panels: [
        plotRuns(
          { title: 'Rate', description: state.runRate.help, unit: countUnit('tx/s') },
          state.runRate,
        ),
        plotRuns(
          { title: 'Latency, p50', description: 'The median latency of each run.', unit: 's' },
          state.runLatency,
          'p50',
        ),
        plotRuns(
          {
            title: 'Latency, p99',
            description: 'The 99th percentile of each run with 299 transactions or more.',
            unit: 's',
          },
          state.runLatency,
          'p99',
        ),
        table,
      ],
    },
  ],
}
