import { z } from 'zod'

const text = (title: string, description: string) => z.string().meta({ title, description })
const number = (title: string, description: string) => z.number().meta({ title, description })
const numberOrNull = (title: string, description: string) =>
  z.number().nullable().meta({ title, description })

const MEMORY = 'Proportional memory (PSS) of a validator, mean.'
const OTHERS = 'Share of the CPU that other processes took.'

/** Throughput and cost of a saturated network. Null where it could not be measured. */
const saturated = {
  committedPerSecond: numberOrNull('committed/s', 'Transactions in committed blocks a second.'),
  cpuMicroseconds: numberOrNull('CPU µs', 'CPU time of all validators for a transaction.'),
  loadCpuMicroseconds: numberOrNull('generator µs', 'The same of the load generator.'),
  memoryMegabytes: numberOrNull('MB', MEMORY),
  processorShare: numberOrNull('busy', 'Share of the CPU that validators and generator took.'),
  othersShare: numberOrNull('others', OTHERS),
}

const pair = number('pair', 'From 1; the runs of a pair stand in the order in which they ran.')

/** One system under an open loop. A figure is null where it was not or could not be measured. */
const lightRun = z.strictObject({
  pair,
  system: text('system', 'shardnet, baseline, or CometBFT with its settings.'),
  testnet: text('testnet', 'The validators and how they run.'),
  offeredPerSecond: numberOrNull('offered/s', '0 when idle; null where the bench gave no load.'),
  firstBlockSeconds: numberOrNull('first block s', 'Until all answer and a block is committed.'),
  p50Ms: numberOrNull('p50 ms', 'Median time from the scheduled sending to the confirmation.'),
  p99Ms: numberOrNull('p99 ms', 'The 99th percentile of that time.'),
  cores: numberOrNull('cores', 'CPU usage of all validators.'),
  memoryMegabytes: numberOrNull('MB', MEMORY),
  othersShare: numberOrNull('others', OTHERS),
  problem: text('', 'That it did not start, did not keep up or failed; otherwise empty.'),
})

const figureOrReason = z.union([z.number(), z.string()])

/** The row of each table that a bench fills; the title of a field heads its column. */
export const rowShapes = {
  latency: z.strictObject({
    load: text('load', 'light, or half of the rate at saturation.'),
    committedPerSecond: number('committed/s', 'Transactions confirmed a second.'),
    p50Ms: number('p50 ms', 'Median time from the scheduled sending to the confirmation.'),
    p99Ms: number('p99 ms', 'The 99th percentile of that time.'),
    cores: number('cores', 'CPU usage of all validators.'),
    memoryMegabytes: number('MB', MEMORY),
    othersShare: number('others', OTHERS),
  }),
  peers: z.strictObject({
    round: number('round', 'From 1; the rows of a round stand in the order in which they ran.'),
    system: text('system', 'shardnet, or CometBFT with its settings.'),
    ...saturated,
    ratio: numberOrNull('ratio', 'Rate of shardnet in this round over the rate of this row.'),
  }),
  light: z.strictObject({
    pair,
    row: text('row', 'Its name for --rows.'),
    label: text('figure', 'What is measured, with the unit.'),
    figure: figureOrReason.describe('Of shardnet, or why there is none.'),
    reference: z.string().nullable().describe('The system that it is compared with, if any.'),
    referenceFigure: figureOrReason
      .nullable()
      .describe('The figure of that system, or why there is none; null without such a system.'),
    ratio: numberOrNull('ratio', 'The first figure over the second.'),
  }),
  lightRuns: lightRun,
  lightCurve: lightRun,
  curves: z.strictObject({
    shards: number('shards', 'All on this machine; transfers stay inside their shard.'),
    validators: number('validators', 'Of each shard.'),
    accounts: number('accounts', 'Of each shard.'),
    ...saturated,
    problem: text('', 'Why this point has no figures; empty when it has.'),
  }),
  certificates: z.strictObject({
    validators: number('validators', 'Of one shard.'),
    listMs: number('Ed25519 ms', 'CPU time of a member for the votes of one block, with lists.'),
    sumMs: number('BLS ms', 'The same with aggregate signatures.'),
    listBytes: number('Ed25519 bytes', 'Length of a certificate that lists a quorum of votes.'),
    sumBytes: number('BLS bytes', 'The same with an aggregate signature.'),
  }),
  reshard: z.strictObject({
    from: number('shards before', 'Each of four validators.'),
    to: number('after', 'Shards of the successor.'),
    accounts: number('accounts', 'Of each shard before.'),
    pauseSeconds: number(
      'pause s',
      "From the last commit of a client's transaction before to the first in every new shard.",
    ),
    drainSeconds: number('drain s', 'The part of it until the old shards had drained.'),
  }),
  reconfigure: z.strictObject({
    load: text('load', '50 transfers a second, or half of the peak without reconfiguration.'),
    everySeconds: number('every s', 'The period of the testnet.'),
    reconfigurations: number('seen', 'Reconfigurations during the load.'),
    drawSeconds: number('draw s', 'The longest generation of randomness, up to 0.1 s too long.'),
    pauseP50Seconds: number(
      'pause p50 s',
      "From a shard's last block with transactions before a change to its first one after it.",
    ),
    pauseP99Seconds: number('p99 s', 'Of fewer than 100 pauses, the longest.'),
    committedPerSecond: number('committed/s', 'In the window.'),
    keptShare: number('of offered', 'Committed in the window, as a share of what was offered.'),
  }),
  sampling: z.strictObject({
    figure: text('figure', 'Of one simulated plan, with its unit.'),
    sample: number('sample', 'With two whole shards among stand-ins.'),
    whole: number('whole', 'With all shards whole.'),
    percent: number('difference %', 'Of the sample from the whole run.'),
  }),
  calibration: z.strictObject({
    work: text('work', 'All that one member does, or a part of it.'),
    simulated: number('simulated', 'Milliseconds of CPU time a second that the model charges.'),
    replayed: number('replayed', 'The same of a real validator with the same inputs.'),
    percent: number('difference %', 'Of the model from the real validator.'),
  }),
}

export type TableName = keyof typeof rowShapes
/** Those that are printed row by row. */
export type PlainTable = Exclude<TableName, 'light'>
export type Row<Name extends TableName> = z.infer<(typeof rowShapes)[Name]>

/** The rows of all tables; a table is empty when its bench did not run. */
export const Tables = z.strictObject({
  latency: z.array(rowShapes.latency),
  peers: z.array(rowShapes.peers),
  light: z.array(rowShapes.light),
  lightRuns: z.array(rowShapes.lightRuns),
  lightCurve: z.array(rowShapes.lightCurve),
  curves: z.array(rowShapes.curves),
  certificates: z.array(rowShapes.certificates),
  reshard: z.array(rowShapes.reshard),
  reconfigure: z.array(rowShapes.reconfigure),
  sampling: z.array(rowShapes.sampling),
  calibration: z.array(rowShapes.calibration),
})
export type Tables = z.infer<typeof Tables>

export function emptyTables(): Tables {
  return Tables.parse(Object.fromEntries(Object.keys(rowShapes).map((name) => [name, []])))
}

/** The heading of a column. */
export function titleOf(table: TableName, column: string): string {
  const shape: Readonly<Record<string, z.ZodType>> = rowShapes[table].shape
  return shape[column]?.meta()?.title ?? column
}
