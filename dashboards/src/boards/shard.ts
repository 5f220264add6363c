import { validator } from '../catalogues.ts'
import { recorded } from '../rules/recording-rules.ts'
import type { Board } from './board.ts'
import { NEUTRAL, plot, stat, table } from './panel.ts'
import { from, rate, raw, rawPart } from './select.ts'

const { shard, instance } = recorded

/** One shard from the inside: its chain, its transactions, each of its validators. */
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
          {
            expression: `max by (generation, shard) (${from(shard.height)})`,
            legend: 'g{{generation}} shard {{shard}}',
          },
        ),
        stat(
          { title: 'Blocks', description: shard.heightRate.help, unit: 'short' },
          { expression: from(shard.heightRate), legend: 'g{{generation}} shard {{shard}}' },
        ),
        stat(
          { title: 'Validators up', description: shard.validatorsUp.help, unit: 'none' },
          { expression: from(shard.validatorsUp), legend: 'g{{generation}} shard {{shard}}' },
          [
            [0, 'red'],
            [1, NEUTRAL],
          ],
        ),
        stat(
          { title: 'Accounts', description: validator.accounts.help, unit: 'short' },
          {
            expression: `max by (generation, shard) (${raw(validator.accounts)})`,
            legend: 'g{{generation}} shard {{shard}}',
          },
        ),
        stat(
          { title: 'Supply', description: shard.supply.help, unit: 'short' },
          {
            expression: from(shard.supply),
            legend: 'g{{generation}} shard {{shard}}',
          },
        ),
        stat(
          {
            title: 'Ordering latency, p50',
            description: shard.orderP50.help,
            histogram: validator.batchOrderSeconds,
            unit: 's',
          },
          { expression: from(shard.orderP50), legend: 'g{{generation}} shard {{shard}}' },
        ),
      ],
    },
    {
      title: 'Transactions',
      panels: [
        plot(
          { title: 'Results', description: shard.results.help, unit: 'cps' },
          { expression: from(shard.results), legend: 'g{{generation}} shard {{shard}} {{result}}' },
        ),
        plot(
          { title: 'Submitted', description: shard.submitted.help, unit: 'cps' },
          { expression: from(shard.submitted), legend: 'g{{generation}} shard {{shard}}' },
        ),
        plot(
          { title: 'Refused', description: validator.refused.help, unit: 'cps' },
          {
            expression: `sum by (generation, shard, code) (${rate(raw(validator.refused))})`,
            legend: 'g{{generation}} shard {{shard}} {{code}}',
          },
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
          {
            expression: `${rate(rawPart(validator.batchTransactions, 'sum'))} / ${rate(rawPart(validator.batchTransactions, 'count'))}`,
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          {
            title: 'Time to execute a block',
            description: `${validator.executeSeconds.help} Mean.`,
            unit: 's',
          },
          {
            expression: `${rate(rawPart(validator.executeSeconds, 'sum'))} / ${rate(rawPart(validator.executeSeconds, 'count'))}`,
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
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
          {
            expression: from(instance.behind),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          { title: 'CPU', description: instance.cpu.help, unit: 'short' },
          {
            expression: from(instance.cpu),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          { title: 'Memory', description: validator.residentBytes.help, unit: 'bytes' },
          {
            expression: raw(validator.residentBytes),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          {
            title: 'Validators in the process',
            description: validator.processValidators.help,
            unit: 'none',
          },
          {
            expression: raw(validator.processValidators),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          {
            title: 'Event loop delay',
            description: validator.eventLoopDelaySeconds.help,
            unit: 's',
          },
          {
            expression: raw(validator.eventLoopDelaySeconds),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          {
            title: 'Execution backlog',
            description:
              'Blocks that are committed but not yet executed. Votes do not wait for execution, but with a backlog of more than eight, new blocks order no transactions.',
            unit: 'short',
          },
          {
            expression: `${raw(validator.height)} - ${raw(validator.executedHeight)}`,
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          {
            title: 'Log fsync time',
            description: `${validator.fsyncSeconds.help} Mean.`,
            unit: 's',
          },
          {
            expression: `${rate(rawPart(validator.fsyncSeconds, 'sum'))} / ${rate(rawPart(validator.fsyncSeconds, 'count'))}`,
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          { title: 'Log budget used', description: instance.logFull.help, unit: 'percentunit' },
          {
            expression: from(instance.logFull),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
      ],
    },
    {
      title: 'Epochs',
      panels: [
        plot(
          { title: 'Epoch', description: validator.epoch.help, unit: 'none' },
          {
            expression: raw(validator.epoch),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          {
            title: 'Blocks of this epoch',
            description: 'An epoch closes at epochBlocks, or earlier by epochBytes.',
            unit: 'none',
          },
          {
            expression: `${raw(validator.height)} - ${raw(validator.epochStartHeight)}`,
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          { title: 'Voting', description: validator.voting.help, unit: 'none' },
          {
            expression: raw(validator.voting),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          { title: 'Snapshot size', description: validator.snapshotBytes.help, unit: 'bytes' },
          {
            expression: raw(validator.snapshotBytes),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          { title: 'Disk pressure', description: validator.logPressure.help, unit: 'none' },
          {
            expression: raw(validator.logPressure),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          { title: 'Log parts', description: validator.logParts.help, unit: 'none' },
          {
            expression: raw(validator.logParts),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
        plot(
          {
            title: 'First height of the log',
            description: validator.logFirstHeight.help,
            unit: 'none',
          },
          {
            expression: raw(validator.logFirstHeight),
            legend: 'g{{generation}} shard {{shard}} {{instance}}',
          },
        ),
      ],
    },
  ],
}
