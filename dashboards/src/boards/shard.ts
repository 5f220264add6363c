import { validator } from '../catalogues.ts'
import { recorded } from '../rules/recording-rules.ts'
import type { Board } from './board.ts'
import {
  queryMeanPerValidator,
  queryPerShard,
  queryPerValidator,
  queryRatePerShard,
  buildOrderPercentilePromql,
} from './lines.ts'
import { countUnit, NEUTRAL, plotPanel, statPanel } from './panel.ts'
import { selectRecordedSeries, rate, selectMetric } from './select.ts'

const { shard, instance } = recorded

/**
 * Builds a panel query for the maximum over each shard's validators, with a line for each value of
 * further labels.
 */
function highestPerShard(expression: string, ...labels: readonly string[]) {
  const by = ['generation', 'shard', ...labels].join(', ')
  return queryPerShard(`max by (${by}) (${expression})`, ...labels)
}

/** The board of one shard: its chain, its transactions and each of its validators. */
export const shardBoard: Board = {
  uid: 'shardnet-shard',
  title: 'Shard',
  description: 'The chain of a shard, its transactions, and each of its validators.',
  rows: [
    {
      title: 'Chain',
      panels: [
        statPanel(
          { title: 'Height', description: shard.height.help, unit: 'none' },
          queryPerShard(`max by (generation, shard) (${selectRecordedSeries(shard.height)})`),
        ),
        statPanel(
          { title: 'Blocks', description: shard.heightRate.help, unit: countUnit('blocks/s') },
          queryPerShard(selectRecordedSeries(shard.heightRate)),
        ),
        statPanel(
          { title: 'Validators up', description: shard.validatorsUp.help, unit: 'none' },
          queryPerShard(selectRecordedSeries(shard.validatorsUp)),
          [
            [0, 'red'],
            [1, NEUTRAL],
          ],
        ),
        statPanel(
          { title: 'Accounts', description: validator.accounts.help, unit: 'short' },
          queryPerShard(`max by (generation, shard) (${selectMetric(validator.accounts)})`),
        ),
        statPanel(
          { title: 'Supply', description: shard.supply.help, absent: 'No report', unit: 'short' },
          queryPerShard(selectRecordedSeries(shard.supply)),
        ),
        statPanel(
          {
            title: 'Ordering latency, p50',
            description: shard.orderP50.help,
            histogram: validator.batchOrderSeconds,
            absent: 'No transactions',
            unit: 's',
          },
          queryPerShard(buildOrderPercentilePromql(shard.orderP50)),
        ),
      ],
    },
    {
      title: 'Transactions',
      panels: [
        plotPanel(
          { title: 'Results', description: shard.results.help, unit: countUnit('tx/s') },
          // Results that do not occur would take the colours that are easiest to tell apart.
          queryPerShard(`${selectRecordedSeries(shard.results)} > 0`, 'result'),
        ),
        plotPanel(
          { title: 'Refused', description: validator.refused.help, unit: countUnit('tx/s') },
          queryRatePerShard(validator.refused, 'code'),
        ),
        plotPanel(
          {
            title: 'Ordering latency',
            histogram: validator.batchOrderSeconds,
            description:
              'Time from creating a batch to executing the block that orders it: median and 99th percentile.',
            unit: 's',
          },
          {
            expression: buildOrderPercentilePromql(shard.orderP50),
            legend: 'g{{generation}} shard {{shard}} p50',
          },
          {
            expression: buildOrderPercentilePromql(shard.orderP99),
            legend: 'g{{generation}} shard {{shard}} p99',
          },
        ),
        plotPanel(
          {
            title: 'Waiting in validators',
            description:
              'Mean number of transactions that wait for their signature check, for their batch to leave, or for the execution of their committed block, in all validators of a shard.',
            unit: countUnit('tx'),
          },
          queryRatePerShard(validator.waitSeconds, 'step'),
        ),
        plotPanel(
          {
            title: 'Transactions per batch',
            description: 'Mean number of transactions in the batches that a validator makes.',
            unit: countUnit('tx'),
          },
          queryMeanPerValidator(validator.batchTransactions),
        ),
        plotPanel(
          {
            title: 'Time to execute a block',
            description: `${validator.executeSeconds.help} Mean.`,
            unit: 's',
          },
          queryMeanPerValidator(validator.executeSeconds),
        ),
        plotPanel(
          { title: 'Lag behind the shard', description: instance.behind.help, unit: 's' },
          queryPerValidator(selectRecordedSeries(instance.behind)),
        ),
      ],
    },
    {
      title: 'Contracts',
      isDetail: true,
      panels: [
        plotPanel(
          { title: 'Gas used', description: validator.evmGasUsed.help, unit: countUnit('gas/s') },
          highestPerShard(rate(selectMetric(validator.evmGasUsed))),
        ),
        plotPanel(
          {
            title: 'Time in the EVM',
            description: `${validator.evmPassSeconds.help} Mean.`,
            unit: 's',
          },
          queryMeanPerValidator(validator.evmPassSeconds),
        ),
        plotPanel(
          {
            title: 'Cells used',
            description: 'Cells of each Ethereum chain, as a share of those that fill it.',
            unit: 'percentunit',
          },
          highestPerShard(
            `${selectMetric(validator.evmCells)} / ${selectMetric(validator.evmCellsLimit)}`,
            'chain',
          ),
        ),
        plotPanel(
          {
            title: 'Deliveries',
            description: validator.evmDeliveries.help,
            unit: countUnit('calls/s'),
          },
          highestPerShard(rate(selectMetric(validator.evmDeliveries))),
        ),
        plotPanel(
          {
            title: 'Engine panics',
            description: validator.evmPanics.help,
            unit: countUnit('panics/s'),
          },
          highestPerShard(rate(selectMetric(validator.evmPanics))),
        ),
      ],
    },
    {
      title: 'Validators',
      isDetail: true,
      panels: [
        plotPanel(
          { title: 'CPU', description: instance.cpu.help, unit: countUnit('cores') },
          queryPerValidator(selectRecordedSeries(instance.cpu)),
        ),
        plotPanel(
          { title: 'Waiting for CPU', description: validator.cpuWait.help, unit: 'percentunit' },
          queryPerValidator(selectMetric(validator.cpuWait)),
        ),
        plotPanel(
          {
            title: 'Round trip to a quorum',
            description: `${validator.ownPrepareSeconds.help} Mean.`,
            unit: 's',
          },
          queryMeanPerValidator(validator.ownPrepareSeconds),
        ),
        plotPanel(
          { title: 'Memory', description: validator.residentBytes.help, unit: 'bytes' },
          queryPerValidator(selectMetric(validator.residentBytes)),
        ),
        plotPanel(
          {
            title: 'Event loop delay',
            description: validator.eventLoopDelaySeconds.help,
            unit: 's',
          },
          queryPerValidator(selectMetric(validator.eventLoopDelaySeconds)),
        ),
        plotPanel(
          {
            title: 'Execution backlog',
            description:
              'Blocks that are committed but not yet executed. Votes do not wait for execution, but with a backlog of more than eight, new blocks order no transactions.',
            unit: countUnit('blocks'),
          },
          queryPerValidator(
            `${selectMetric(validator.height)} - ${selectMetric(validator.executedHeight)}`,
          ),
        ),
        plotPanel(
          {
            title: 'Log fsync time',
            description: `${validator.fsyncSeconds.help} Mean.`,
            unit: 's',
          },
          queryMeanPerValidator(validator.fsyncSeconds),
        ),
        plotPanel(
          { title: 'Log budget used', description: instance.logFull.help, unit: 'percentunit' },
          queryPerValidator(selectRecordedSeries(instance.logFull)),
        ),
      ],
    },
    {
      title: 'Epochs',
      isDetail: true,
      panels: [
        plotPanel(
          { title: 'Epoch', description: validator.epoch.help, unit: 'none' },
          queryPerValidator(selectMetric(validator.epoch)),
        ),
        plotPanel(
          { title: 'Voting', description: validator.voting.help, unit: 'none' },
          queryPerValidator(selectMetric(validator.voting)),
        ),
        plotPanel(
          { title: 'Snapshot size', description: validator.snapshotBytes.help, unit: 'bytes' },
          queryPerValidator(selectMetric(validator.snapshotBytes)),
        ),
        plotPanel(
          { title: 'Disk pressure', description: validator.logPressure.help, unit: 'none' },
          queryPerValidator(selectMetric(validator.logPressure)),
        ),
      ],
    },
  ],
}
