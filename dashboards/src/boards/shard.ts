import { validator } from '../catalogues.ts'
import { recorded } from '../rules/recording-rules.ts'
import type { Board } from './board.ts'
import { meanPerValidator, perShard, perValidator, ratePerShard } from './lines.ts'
import { NEUTRAL, plot, stat, table } from './panel.ts'
import { from, rate, raw } from './select.ts'

const { shard, instance } = recorded

/** A line for each shard, and for each value of further labels, from its foremost validator. */
function highestPerShard(expression: string, ...labels: readonly string[]) {
  const by = ['generation', 'shard', ...labels].join(', ')
  return perShard(`max by (${by}) (${expression})`, ...labels)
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
        stat(
          { title: 'Height', description: shard.height.help, unit: 'none' },
          perShard(`max by (generation, shard) (${from(shard.height)})`),
        ),
        stat(
          { title: 'Blocks', description: shard.heightRate.help, unit: 'short' },
          perShard(from(shard.heightRate)),
        ),
        stat(
          { title: 'Validators up', description: shard.validatorsUp.help, unit: 'none' },
          perShard(from(shard.validatorsUp)),
          [
            [0, 'red'],
            [1, NEUTRAL],
          ],
        ),
        stat(
          { title: 'Accounts', description: validator.accounts.help, unit: 'short' },
          perShard(`max by (generation, shard) (${raw(validator.accounts)})`),
        ),
        stat(
          { title: 'Supply', description: shard.supply.help, unit: 'short' },
          perShard(from(shard.supply)),
        ),
        stat(
          {
            title: 'Ordering latency, p50',
            description: shard.orderP50.help,
            histogram: validator.batchOrderSeconds,
            unit: 's',
          },
          perShard(from(shard.orderP50)),
        ),
      ],
    },
    {
      title: 'Transactions',
      panels: [
        plot(
          { title: 'Results', description: shard.results.help, unit: 'cps' },
          perShard(from(shard.results), 'result'),
        ),
        plot(
          { title: 'Submitted', description: shard.submitted.help, unit: 'cps' },
          perShard(from(shard.submitted)),
        ),
        plot(
          { title: 'Refused', description: validator.refused.help, unit: 'cps' },
          ratePerShard(validator.refused, 'code'),
        ),
        plot(
          {
            title: 'Ordering latency',
            histogram: validator.batchOrderSeconds,
            description:
              'Time from creating a batch to executing the block that orders it: median and 99th percentile.',
            unit: 's',
          },
          { expression: from(shard.orderP50), legend: 'g{{generation}} shard {{shard}} p50' },
          { expression: from(shard.orderP99), legend: 'g{{generation}} shard {{shard}} p99' },
        ),
        plot(
          {
            title: 'Transactions per batch',
            description: 'Mean number of transactions in the batches that a validator makes.',
            unit: 'short',
          },
          meanPerValidator(validator.batchTransactions),
        ),
        plot(
          {
            title: 'Time to execute a block',
            description: `${validator.executeSeconds.help} Mean.`,
            unit: 's',
          },
          meanPerValidator(validator.executeSeconds),
        ),
      ],
    },
    {
      title: 'Contracts',
      panels: [
        plot(
          { title: 'Gas used', description: validator.evmGasUsed.help, unit: 'cps' },
          highestPerShard(rate(raw(validator.evmGasUsed))),
        ),
        plot(
          { title: 'Metered work', description: validator.evmWork.help, unit: 'cps' },
          highestPerShard(rate(raw(validator.evmWork))),
        ),
        plot(
          {
            title: 'Time in the EVM',
            description: `${validator.evmPassSeconds.help} Mean.`,
            unit: 's',
          },
          meanPerValidator(validator.evmPassSeconds),
        ),
        plot(
          { title: 'Ethereum block number', description: validator.evmHeight.help, unit: 'none' },
          highestPerShard(raw(validator.evmHeight), 'chain'),
        ),
        plot(
          {
            title: 'Cells used',
            description: 'Cells of each Ethereum chain, as a share of those that fill it.',
            unit: 'percentunit',
          },
          highestPerShard(`${raw(validator.evmCells)} / ${raw(validator.evmCellsLimit)}`, 'chain'),
        ),
        plot(
          { title: 'Deliveries', description: validator.evmDeliveries.help, unit: 'cps' },
          highestPerShard(rate(raw(validator.evmDeliveries))),
        ),
        plot(
          { title: 'Engine panics', description: validator.evmPanics.help, unit: 'cps' },
          highestPerShard(rate(raw(validator.evmPanics))),
        ),
      ],
    },
    {
      title: 'Validators',
      panels: [
        table(
          {
            title: 'Committed height',
            description: validator.height.help,
            unit: 'none',
          },
          { expression: raw(validator.height), legend: '{{instance}}' },
        ),
        plot(
          { title: 'Lag behind the shard', description: instance.behind.help, unit: 's' },
          perValidator(from(instance.behind)),
        ),
        plot(
          { title: 'CPU', description: instance.cpu.help, unit: 'short' },
          perValidator(from(instance.cpu)),
        ),
        plot(
          { title: 'Waiting for CPU', description: validator.cpuWait.help, unit: 'percentunit' },
          perValidator(raw(validator.cpuWait)),
        ),
        plot(
          { title: 'Memory', description: validator.residentBytes.help, unit: 'bytes' },
          perValidator(raw(validator.residentBytes)),
        ),
        plot(
          {
            title: 'Validators in the process',
            description: validator.processValidators.help,
            unit: 'none',
          },
          perValidator(raw(validator.processValidators)),
        ),
        plot(
          {
            title: 'Event loop delay',
            description: validator.eventLoopDelaySeconds.help,
            unit: 's',
          },
          perValidator(raw(validator.eventLoopDelaySeconds)),
        ),
        plot(
          {
            title: 'Execution backlog',
            description:
              'Blocks that are committed but not yet executed. Votes do not wait for execution, but with a backlog of more than eight, new blocks order no transactions.',
            unit: 'short',
          },
          perValidator(`${raw(validator.height)} - ${raw(validator.executedHeight)}`),
        ),
        plot(
          {
            title: 'Log fsync time',
            description: `${validator.fsyncSeconds.help} Mean.`,
            unit: 's',
          },
          meanPerValidator(validator.fsyncSeconds),
        ),
        plot(
          { title: 'Log budget used', description: instance.logFull.help, unit: 'percentunit' },
          perValidator(from(instance.logFull)),
        ),
      ],
    },
    {
      title: 'Epochs',
      panels: [
        plot(
          { title: 'Epoch', description: validator.epoch.help, unit: 'none' },
          perValidator(raw(validator.epoch)),
        ),
        plot(
          {
            title: 'Blocks of this epoch',
            description: 'An epoch closes at epochBlocks, or earlier by epochBytes.',
            unit: 'none',
          },
          perValidator(`${raw(validator.height)} - ${raw(validator.epochStartHeight)}`),
        ),
        plot(
          { title: 'Voting', description: validator.voting.help, unit: 'none' },
          perValidator(raw(validator.voting)),
        ),
        plot(
          { title: 'Snapshot size', description: validator.snapshotBytes.help, unit: 'bytes' },
          perValidator(raw(validator.snapshotBytes)),
        ),
        plot(
          { title: 'Disk pressure', description: validator.logPressure.help, unit: 'none' },
          perValidator(raw(validator.logPressure)),
        ),
        plot(
          { title: 'Log parts', description: validator.logParts.help, unit: 'none' },
          perValidator(raw(validator.logParts)),
        ),
        plot(
          {
            title: 'First height of the log',
            description: validator.logFirstHeight.help,
            unit: 'none',
          },
          perValidator(raw(validator.logFirstHeight)),
        ),
      ],
    },
  ],
}
