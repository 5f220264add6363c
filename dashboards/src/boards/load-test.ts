import type { MetricDefinition } from '@shardnet/node/metrics'
import { VERDICTS } from '@shardnet/operator/metrics'
import { load } from '../catalogues.ts'
import { recorded } from '../rules/recording-rules.ts'
import type { Board } from './board.ts'
import {
  CLIENT_LATENCY_TEXT,
  clientLatency,
  createLatencyTile,
  buildLoadPercentilePromql,
} from './lines.ts'
import { countUnit, plotPanel, statPanel } from './panel.ts'
import { selectRecordedSeries, rate, selectMetric } from './select.ts'

const { testnet } = recorded
const VERDICT_COLOURS: Readonly<Record<string, string>> = { Passed: 'green', Failed: 'red' }

function overGenerators(metric: MetricDefinition): string {
  return `sum by (namespace, testnet) (${selectMetric(metric)})`
}

/**
 * Builds the PromQL for a load generator's series, limited to chains with a gas limit, as the
 * maximum over all generators.
 */
function ofEvmChain(series: string): string {
  return `max by (namespace, testnet) (${series} and ${selectMetric(load.gasLimit)} > 0)`
}

/** The board of a load test as clients see it. */
export const loadTest: Board = {
  uid: 'shardnet-load-test',
  title: 'Load test',
  description:
    'A run as clients see it: offered, committed, latency, verdict. Faults appear as annotations.',
  rows: [
    {
      title: 'The run',
      panels: [
        statPanel(
          {
            title: 'Running',
            description: load.running.help,
            unit: 'bool_yes_no',
            absent: 'No generator',
          },
          {
            expression: `max by (namespace, testnet) (${selectMetric(load.running)})`,
            legend: '{{namespace}} {{testnet}}',
          },
        ),
        statPanel(
          {
            title: 'Generator limited',
            description: load.limited.help,
            unit: 'bool_yes_no',
            absent: 'No generator',
          },
          {
            expression: `max by (namespace, testnet) (${selectMetric(load.limited)})`,
            legend: '{{namespace}} {{testnet}}',
          },
          [[1, 'red']],
        ),
        statPanel(
          {
            title: 'Verdict',
            description:
              'The verdict of the latest load test. There is none while the next one runs.',
            unit: 'none',
            absent: 'No verdict',
            names: VERDICTS.map((name) => [name, VERDICT_COLOURS[name] ?? 'yellow']),
          },
          {
            expression: selectRecordedSeries(recorded.state.verdict),
            legend: '{{namespace}} {{testnet}}',
          },
        ),
        statPanel(
          {
            title: 'Offered',
            description: recorded.load.offered.help,
            absent: 'No generator',
            unit: countUnit('tx/s'),
          },
          { expression: `sum(${selectRecordedSeries(recorded.load.offered)})`, legend: 'offered' },
        ),
        statPanel(
          {
            title: 'Committed',
            description: recorded.load.committed.help,
            absent: 'No generator',
            unit: countUnit('tx/s'),
          },
          {
            expression: `sum(${selectRecordedSeries(recorded.load.committed)})`,
            legend: 'committed',
          },
        ),
        createLatencyTile(99),
      ],
    },
    {
      title: 'Over time',
      panels: [
        plotPanel(
          {
            title: 'Offered and committed',
            description:
              'The offered rate, the rate that clients see committed, and the rate that validators execute. The first two diverge when the testnet is saturated.',
            unit: countUnit('tx/s'),
          },
          {
            expression: selectRecordedSeries(recorded.load.offered),
            legend: '{{namespace}} {{testnet}} offered',
          },
          {
            expression: selectRecordedSeries(recorded.load.committed),
            legend: '{{namespace}} {{testnet}} committed',
          },
          {
            expression: selectRecordedSeries(testnet.committed),
            legend: '{{namespace}} {{testnet}} executed by validators',
          },
        ),
        plotPanel(
          {
            title: 'Latency',
            description: CLIENT_LATENCY_TEXT,
            unit: 's',
            histogram: load.latency,
          },
          ...clientLatency,
        ),
        plotPanel(
          {
            title: 'Unsuccessful transactions',
            description: recorded.load.unsuccessful.help,
            unit: countUnit('tx/s'),
          },
          {
            expression: selectRecordedSeries(recorded.load.unsuccessful),
            legend: '{{namespace}} {{testnet}}',
          },
          {
            expression: rate(selectMetric(load.failedDeals)),
            legend: '{{namespace}} {{testnet}} deals {{decision}}',
          },
        ),
        plotPanel(
          {
            title: 'In flight',
            description: `${load.inFlight.help} Between shards: ${load.receiptsInFlight.help}`,
            unit: countUnit('tx'),
          },
          {
            expression: overGenerators(load.inFlight),
            legend: '{{namespace}} {{testnet}} in flight',
          },
          {
            expression: overGenerators(load.receiptsInFlight),
            legend: '{{namespace}} {{testnet}} between shards',
          },
        ),
        plotPanel(
          {
            title: 'Lateness of the generator, p99',
            description: load.lateness.help,
            unit: 's',
            histogram: load.lateness,
          },
          {
            expression: buildLoadPercentilePromql(load.lateness, 0.99),
            legend: '{{namespace}} {{testnet}}',
          },
        ),
      ],
    },
    {
      title: 'On an EVM chain',
      isDetail: true,
      panels: [
        plotPanel(
          { title: 'Gas of a block', description: load.gasUsed.help, unit: countUnit('gas') },
          {
            expression: ofEvmChain(selectMetric(load.gasUsed)),
            legend: '{{namespace}} {{testnet}} used',
          },
          {
            expression: ofEvmChain(selectMetric(load.gasLimit)),
            legend: '{{namespace}} {{testnet}} limit',
          },
        ),
        plotPanel(
          {
            title: 'Base fee, in wei',
            description: `${load.baseFee.help} While it rises, the rate cannot be sustained.`,
            unit: 'sishort',
          },
          {
            expression: ofEvmChain(selectMetric(load.baseFee)),
            legend: '{{namespace}} {{testnet}}',
          },
        ),
      ],
    },
  ],
}
