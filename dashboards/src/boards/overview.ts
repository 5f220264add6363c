import { load, rpcNode, state, validator } from '../catalogues.ts'
import { PHASES } from '../rules/generation-rules.ts'
import { recorded } from '../rules/recording-rules.ts'
import type { Board } from './board.ts'
import {
  countUnit,
  plotPanel,
  statPanel,
  stateTimelinePanel,
  type Steps,
  tablePanel,
} from './panel.ts'
import { programRow } from './program.ts'
import { rpcNodeRow } from './rpc-node.ts'
import { clustersRow } from './clusters.ts'
import { firingAlerts } from './firing-alerts.ts'
import {
  buildMeanOrderLatencyPromql,
  CLIENT_LATENCY_TEXT,
  clientLatency,
  createLatencyTile,
  buildOrderPercentilePromql,
} from './lines.ts'
import { timeline } from './timeline.ts'
import {
  inCurrentGeneration,
  selectRecordedSeries,
  buildEveryShardCondition,
  selectMetric,
} from './select.ts'

const { shard, testnet, instance } = recorded
const allUp: Steps = [
  [0, 'red'],
  [1, 'green'],
]

/** The overview board, which shows a testnet's availability, steadiness and cost. */
export const overview: Board = {
  uid: 'shardnet-overview',
  title: 'Overview',
  description: 'Is the testnet up, is it steady, and what does it cost?',
  rows: [
    {
      title: 'Is it up?',
      panels: [
        statPanel(
          {
            title: 'Shards committing',
            description:
              'Share of the wanted shards in which a new block was seen within the last minute.',
            unit: 'percentunit',
          },
          {
            expression: `sum(${selectRecordedSeries(testnet.shardsCommitting)}) / sum(${selectRecordedSeries(testnet.shards)})`,
            legend: 'shards',
          },
          allUp,
        ),
        statPanel(
          {
            title: 'Validators up',
            description: 'Share of the wanted validators that Prometheus can scrape.',
            unit: 'percentunit',
          },
          {
            expression: `sum(${inCurrentGeneration(selectRecordedSeries(shard.validatorsUp))}) / sum(${inCurrentGeneration(selectRecordedSeries(shard.validators))})`,
            legend: 'validators',
          },
          allUp,
        ),
        statPanel(
          { title: 'Throughput', description: testnet.committed.help, unit: countUnit('tx/s') },
          { expression: `sum(${selectRecordedSeries(testnet.committed)})`, legend: 'transactions' },
        ),
        createLatencyTile(50),
        statPanel(
          {
            title: 'Ordering latency, p99',
            description: `${shard.orderP99.help} Of the slowest shard.`,
            absent: 'No transactions',
            unit: 's',
            histogram: validator.batchOrderSeconds,
          },
          { expression: `max(${buildOrderPercentilePromql(shard.orderP99)})`, legend: 'p99' },
        ),
        statPanel(
          {
            title: 'State mismatch',
            description:
              'Shards in which two validators have different states at one height: a safety violation. It is 0 only while every shard is compared.',
            absent: 'No comparison',
            unit: 'short',
          },
          {
            expression: `sum(${selectRecordedSeries(shard.disagreement)}) > 0 or (sum(${selectRecordedSeries(shard.disagreement)}) and ${buildEveryShardCondition(shard.disagreement)})`,
            legend: 'shards',
          },
          [[1, 'red']],
        ),
        firingAlerts,
        plotPanel(
          {
            title: 'Committed and offered',
            description: testnet.committed.help,
            unit: countUnit('tx/s'),
          },
          {
            expression: selectRecordedSeries(testnet.committed),
            legend: '{{namespace}} {{testnet}} committed',
          },
          {
            expression: selectRecordedSeries(recorded.load.offered),
            legend: '{{namespace}} {{testnet}} offered',
          },
        ),
        plotPanel(
          {
            title: 'Latency',
            description: `Of a load test’s clients. ${CLIENT_LATENCY_TEXT} Ordering is the validators’ mean time from a batch to its execution.`,
            unit: 's',
            histogram: load.latency,
          },
          ...clientLatency,
          {
            expression: buildMeanOrderLatencyPromql('namespace', 'testnet'),
            legend: '{{namespace}} {{testnet}} ordering',
          },
        ),
        timeline,
      ],
    },
    {
      title: 'Is it steady?',
      panels: [
        plotPanel(
          {
            title: 'Validators',
            description:
              'How many are wanted, are ready as the operator knows, and answer Prometheus.',
            unit: 'short',
          },
          {
            expression: selectRecordedSeries(testnet.validators),
            legend: '{{namespace}} {{testnet}} wanted',
          },
          {
            expression: `sum by (namespace, testnet) (${selectRecordedSeries(recorded.state.ready)})`,
            legend: '{{namespace}} {{testnet}} ready',
          },
          {
            expression: `sum by (namespace, testnet) (${inCurrentGeneration(selectRecordedSeries(shard.validatorsUp))})`,
            legend: '{{namespace}} {{testnet}} up',
          },
        ),
        plotPanel(
          {
            title: 'Transactions by shard',
            description: testnet.committed.help,
            unit: countUnit('tx/s'),
          },
          {
            expression: selectRecordedSeries(shard.committed),
            legend: '{{namespace}} {{testnet}} g{{generation}} shard {{shard}}',
          },
        ),
        plotPanel(
          {
            title: 'Blocks by shard',
            description:
              'Blocks per second between the last two scrapes. It falls to 0 as soon as a shard stalls.',
            unit: countUnit('blocks/s'),
          },
          {
            expression: `irate(${selectRecordedSeries(shard.height)}[$__rate_interval])`,
            legend: '{{namespace}} {{testnet}} g{{generation}} shard {{shard}}',
          },
        ),
        plotPanel(
          { title: 'Cross-shard message lag', description: shard.outboxLag.help, unit: 's' },
          {
            expression: selectRecordedSeries(shard.outboxLag),
            legend: '{{namespace}} {{testnet}} g{{generation}} from shard {{shard}}',
          },
        ),
      ],
    },
    clustersRow,
    {
      title: 'What does the operator say?',
      isDetail: true,
      panels: [
        tablePanel(
          {
            title: 'Conditions',
            description: 'The conditions of each Testnet in a cluster, with their reasons.',
            unit: 'none',
          },
          {
            expression: `group by (namespace, testnet, type, status, reason) (${selectMetric(state.testnetCondition)})`,
            legend: '{{namespace}} {{testnet}}',
          },
        ),
      ],
    },
    rpcNodeRow,
    programRow,
    {
      title: 'What does a resharding change?',
      isDetail: true,
      panels: [
        stateTimelinePanel(
          {
            title: 'Resharding',
            description:
              'In standby the old network serves. While it drains and while the successor starts, transactions are refused. A phase may be shorter than the time between two scrapes.',
            unit: 'none',
          },
          PHASES.map((name, value) => [name, ['green', 'blue'][value] ?? 'yellow']),
          { expression: selectRecordedSeries(testnet.phase), legend: '{{namespace}} {{testnet}}' },
        ),
        statPanel(
          { title: 'Pause of the last resharding', description: rpcNode.pause.help, unit: 's' },
          { expression: `${selectMetric(rpcNode.pause)} > 0`, legend: '{{namespace}} {{testnet}}' },
        ),
        plotPanel(
          { title: 'Drain round by shard', description: shard.drainRound.help, unit: 'none' },
          {
            expression: selectRecordedSeries(shard.drainRound),
            legend: '{{namespace}} {{testnet}} g{{generation}} shard {{shard}}',
          },
        ),
      ],
    },
    {
      title: 'What does it cost?',
      isDetail: true,
      panels: [
        statPanel(
          { title: 'CPU', description: testnet.cpu.help, unit: countUnit('cores') },
          { expression: `sum(${selectRecordedSeries(testnet.cpu)})`, legend: 'cores' },
        ),
        statPanel(
          { title: 'Memory', description: testnet.memory.help, unit: 'bytes' },
          { expression: `sum(${selectRecordedSeries(testnet.memory)})`, legend: 'bytes' },
        ),
        statPanel(
          { title: 'Disk', description: testnet.disk.help, unit: 'bytes' },
          { expression: `sum(${selectRecordedSeries(testnet.disk)})`, legend: 'bytes' },
        ),
        statPanel(
          { title: 'Traffic', description: testnet.traffic.help, unit: 'Bps' },
          { expression: `sum(${selectRecordedSeries(testnet.traffic)})`, legend: 'bytes' },
        ),
        statPanel(
          {
            title: 'Price per hour',
            absent: 'No price',
            description:
              'Sum of the Clusters’ `pricePerHour`. Machines cost money without a testnet, too.',
            unit: 'currencyUSD',
          },
          { expression: `sum(${selectRecordedSeries(recorded.state.price)})`, legend: 'price' },
        ),
        statPanel(
          {
            title: 'Cost so far',
            absent: 'No price',
            description: recorded.state.cost.help,
            unit: 'currencyUSD',
          },
          { expression: `sum(${selectRecordedSeries(recorded.state.cost)})`, legend: 'cost' },
        ),
        plotPanel(
          { title: 'CPU by shard', description: instance.cpu.help, unit: countUnit('cores') },
          {
            expression: `sum by (namespace, testnet, generation, shard) (${selectRecordedSeries(instance.cpu)})`,
            legend: '{{namespace}} {{testnet}} g{{generation}} shard {{shard}}',
          },
        ),
        plotPanel(
          {
            title: 'Log budget used',
            description: `${instance.logFull.help} Maximum per shard.`,
            unit: 'percentunit',
          },
          {
            expression: `max by (namespace, testnet, generation, shard) (${selectRecordedSeries(instance.logFull)})`,
            legend: '{{namespace}} {{testnet}} g{{generation}} shard {{shard}}',
          },
        ),
      ],
    },
  ],
}
