import { state, validator } from '../catalogues.ts'
import { PHASES } from '../rules/generation-rules.ts'
import { recorded } from '../rules/recording-rules.ts'
import type { Board } from './board.ts'
import { plot, stat, states, type Steps, table } from './panel.ts'
import { rpcNodeRow } from './rpc-node.ts'
import { current, from, inEveryShard, raw } from './select.ts'

const { shard, generation, testnet, instance } = recorded
const allUp: Steps = [
  [0, 'red'],
  [1, 'green'],
]

/** The first board to open: is it up, is it steady, what does it cost. */
export const overview: Board = {
  uid: 'shardnet-overview',
  title: 'Overview',
  description: 'Is the testnet up, is it steady, and what does it cost?',
  rows: [
    {
      title: 'Is it up?',
      panels: [
        stat(
          {
            title: 'Shards committing',
            description:
              'Share of the wanted shards in which a new block was seen within the last minute.',
            unit: 'percentunit',
          },
          {
            expression: `sum(${from(testnet.shardsCommitting)}) / sum(${from(testnet.shards)})`,
            legend: 'shards',
          },
          allUp,
        ),
        stat(
          {
            title: 'Validators up',
            description: 'Share of the wanted validators that Prometheus can scrape.',
            unit: 'percentunit',
          },
          {
            expression: `sum(${current(from(shard.validatorsUp))}) / sum(${current(from(shard.validators))})`,
            legend: 'validators',
          },
          allUp,
        ),
        stat(
          { title: 'Transactions', description: testnet.committed.help, unit: 'cps' },
          { expression: `sum(${from(testnet.committed)})`, legend: 'transactions' },
        ),
        stat(
          {
            title: 'Ordering latency, p99',
            description: `${shard.orderP99.help} Of the slowest shard.`,
            unit: 's',
            histogram: validator.batchOrderSeconds,
          },
          { expression: `max(${from(shard.orderP99)})`, legend: 'p99' },
        ),
        stat(
          {
            title: 'State mismatch',
            description:
              'Shards in which two validators have different states at one height: a safety violation. It is 0 only while every shard is compared.',
            unit: 'short',
          },
          {
            expression: `sum(${from(shard.disagreement)}) > 0 or (sum(${from(shard.disagreement)}) and ${inEveryShard(shard.disagreement)})`,
            legend: 'shards',
          },
          [[1, 'red']],
        ),
        stat(
          {
            title: 'Largest validator lag',
            description: `${instance.behind.help} Maximum over the validators that answer.`,
            unit: 's',
          },
          { expression: `max(${from(instance.behind)})`, legend: 'behind' },
          [[30, 'red']],
        ),
        plot(
          {
            title: 'Validators',
            description:
              'How many are wanted, are ready as the operator knows, and answer Prometheus.',
            unit: 'short',
          },
          { expression: from(testnet.validators), legend: '{{testnet}} wanted' },
          {
            expression: `sum by (namespace, testnet) (${from(recorded.state.ready)})`,
            legend: '{{testnet}} ready',
          },
          {
            expression: `sum by (namespace, testnet) (${current(from(shard.validatorsUp))})`,
            legend: '{{testnet}} up',
          },
        ),
        table(
          {
            title: 'Conditions',
            description: 'The conditions of each Testnet in a cluster, with their reasons.',
            unit: 'none',
          },
          {
            expression: `group by (namespace, testnet, type, status, reason) (${raw(state.testnetCondition)})`,
            legend: '{{testnet}}',
          },
        ),
      ],
    },
    {
      title: 'Is it steady?',
      panels: [
        plot(
          { title: 'Transactions by shard', description: testnet.committed.help, unit: 'cps' },
          {
            expression: from(shard.committed),
            legend: '{{testnet}} g{{generation}} shard {{shard}}',
          },
        ),
        plot(
          { title: 'Blocks by shard', description: shard.heightRate.help, unit: 'short' },
          {
            expression: from(shard.heightRate),
            legend: '{{testnet}} g{{generation}} shard {{shard}}',
          },
        ),
        plot(
          { title: 'Skipped views', description: shard.skipShare.help, unit: 'percentunit' },
          {
            expression: from(shard.skipShare),
            legend: '{{testnet}} g{{generation}} shard {{shard}}',
          },
        ),
        plot(
          { title: 'Cross-shard message lag', description: shard.outboxLag.help, unit: 's' },
          {
            expression: from(shard.outboxLag),
            legend: '{{testnet}} g{{generation}} shard {{shard}}',
          },
        ),
      ],
    },
    rpcNodeRow,
    {
      title: 'What does a resharding change?',
      panels: [
        states(
          {
            title: 'Resharding',
            description:
              'In standby the old network serves. While it drains and while the successor starts, transactions are refused. A phase may be shorter than the time between two scrapes.',
            unit: 'none',
          },
          { expression: from(testnet.phase), legend: '{{testnet}}' },
          PHASES.map((name, value) => [name, ['green', 'blue'][value] ?? 'yellow']),
        ),
        plot(
          {
            title: 'Transactions of the testnet',
            description: testnet.committed.help,
            unit: 'cps',
          },
          { expression: from(testnet.committed), legend: '{{testnet}}' },
        ),
        plot(
          {
            title: 'Shards and validators',
            description:
              'Size of the current generation, and the validators that wait to replace it.',
            unit: 'short',
          },
          { expression: from(testnet.shards), legend: '{{testnet}} shards' },
          { expression: from(testnet.validators), legend: '{{testnet}} validators' },
          {
            expression: from(generation.standby),
            legend: '{{testnet}} g{{generation}} in standby',
          },
        ),
        plot(
          { title: 'Drain round by shard', description: shard.drainRound.help, unit: 'none' },
          {
            expression: from(shard.drainRound),
            legend: '{{testnet}} g{{generation}} shard {{shard}}',
          },
        ),
      ],
    },
    {
      title: 'What does it cost?',
      panels: [
        stat(
          { title: 'CPU', description: testnet.cpu.help, unit: testnet.cpu.unit },
          { expression: `sum(${from(testnet.cpu)})`, legend: 'cores' },
        ),
        stat(
          { title: 'Memory', description: testnet.memory.help, unit: testnet.memory.unit },
          { expression: `sum(${from(testnet.memory)})`, legend: 'bytes' },
        ),
        stat(
          { title: 'Disk', description: testnet.disk.help, unit: testnet.disk.unit },
          { expression: `sum(${from(testnet.disk)})`, legend: 'bytes' },
        ),
        stat(
          { title: 'Traffic', description: testnet.traffic.help, unit: testnet.traffic.unit },
          { expression: `sum(${from(testnet.traffic)})`, legend: 'bytes' },
        ),
        stat(
          {
            title: 'Price per hour',
            absent: 'No price',
            description:
              'Sum of the Clusters’ `pricePerHour`. Machines cost money without a testnet, too.',
            unit: 'currencyUSD',
          },
          { expression: `sum(${from(recorded.state.price)})`, legend: 'price' },
        ),
        stat(
          {
            title: 'Cost so far',
            absent: 'No price',
            description: recorded.state.cost.help,
            unit: 'currencyUSD',
          },
          { expression: `sum(${from(recorded.state.cost)})`, legend: 'cost' },
        ),
        plot(
          {
            title: 'Price of clusters and testnets',
            description:
              'Hourly price of all Clusters, and of those that each testnet uses. The difference is idle.',
            unit: 'currencyUSD',
          },
          { expression: `sum(${from(recorded.state.price)})`, legend: 'all clusters' },
          {
            expression: `max by (namespace, testnet) (${raw(state.testnetPrice)})`,
            legend: '{{testnet}}',
          },
        ),
        plot(
          { title: 'Cost by cluster', description: recorded.state.cost.help, unit: 'currencyUSD' },
          { expression: from(recorded.state.cost), legend: '{{member}}' },
        ),
        plot(
          { title: 'CPU by shard', description: instance.cpu.help, unit: 'short' },
          {
            expression: `sum by (namespace, testnet, generation, shard) (${from(instance.cpu)})`,
            legend: '{{testnet}} g{{generation}} shard {{shard}}',
          },
        ),
        plot(
          {
            title: 'Log budget used',
            description: `${instance.logFull.help} Maximum per shard.`,
            unit: 'percentunit',
          },
          {
            expression: `max by (namespace, testnet, generation, shard) (${from(instance.logFull)})`,
            legend: '{{testnet}} g{{generation}} shard {{shard}}',
          },
        ),
      ],
    },
  ],
}
