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
  resharding: z.strictObject({
    pair,
    accounts: number('accounts', 'Of the ledger.'),
    system: text('system', 'shardnet or baseline.'),
    pauseSeconds: number('pause s', 'From a client’s last payment on the old network to its next.'),
    reportedSeconds: numberOrNull('reported s', 'The pause that scale printed.'),
    otherWaitSeconds: number('other wait s', 'The longest time between two other payments.'),
    sent: number('sent', 'Transfers of the load.'),
    expired: number('expired', 'Those that expired.'),
    otherwiseMissing: number('lost or failed', 'Those that did not commit for another reason.'),
  }),
  certificates: z.strictObject({
    validators: number('validators', 'Of one shard.'),
    listMs: number('Ed25519 ms', 'CPU time of a member for the votes of one block, with lists.'),
    sumMs: number('BLS ms', 'The same with aggregate signatures.'),
    listBytes: number('Ed25519 bytes', 'Length of a certificate that lists a quorum of votes.'),
    sumBytes: number('BLS bytes', 'The same with an aggregate signature.'),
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
  peers: z.array(rowShapes.peers),
  light: z.array(rowShapes.light),
  lightRuns: z.array(rowShapes.lightRuns),
  resharding: z.array(rowShapes.resharding),
  certificates: z.array(rowShapes.certificates),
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
