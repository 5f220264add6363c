import { z } from 'zod'

const text = (title: string, description: string) => z.string().meta({ title, description })
const number = (title: string, description: string) => z.number().meta({ title, description })
const numberOrNone = (title: string, description: string) =>
  z.number().nullable().meta({ title, description })

/** What a saturated network committed and took. Null where it could not be measured. */
const saturated = {
  committedPerSecond: numberOrNone('committed/s', 'Transactions in committed blocks a second.'),
  cpuMicroseconds: numberOrNone('CPU µs', 'Processor time of all validators for a transaction.'),
  loadCpuMicroseconds: numberOrNone('generator µs', 'The same of the load generator.'),
  memoryMegabytes: numberOrNone('MB', 'Proportional memory (PSS) of a validator, mean.'),
  processorShare: numberOrNone('busy', 'Part of the machine that validators and generator took.'),
  othersShare: numberOrNone('others', 'Part of the machine that other processes took.'),
}

/** By table its row; the title of a field heads its column. */
export const rowShapes = {
  peers: z.strictObject({
    pair: number('pair', 'From 1; the rows of a pair stand in the order in which they ran.'),
    side: text('side', 'shardnet, or CometBFT with its settings.'),
    ...saturated,
    ratio: numberOrNone('ratio', 'Committed by shardnet in this pair over committed in this row.'),
    target: text('target', 'What the ratio or the processor time should be; may be empty.'),
    isMet: z.boolean().nullable().meta({ title: 'met', description: 'Null without a target.' }),
  }),
  micro: z.strictObject({
    part: text('part', 'A part of a validator.'),
    microseconds: number('µs', 'Its processor time for one transaction in one validator.'),
    limitMicroseconds: number('limit', 'What that should be at most.'),
    isMet: z.boolean().meta({ title: 'met', description: 'Whether it is.' }),
  }),
  curves: z.strictObject({
    shards: number('shards', 'All on this machine; transfers stay inside of their shard.'),
    validators: number('validators', 'Of each shard.'),
    accounts: number('accounts', 'Of each shard.'),
    ...saturated,
    problem: text('', 'Why this point has no figures; empty when it has.'),
  }),
  soak: z.strictObject({
    seconds: number('seconds', 'Since the load began.'),
    committedPerSecond: number('committed/s', 'Since the row before.'),
    memoryMegabytes: number('MB', 'Proportional memory (PSS) of a validator, mean.'),
    memoryMegabytesMax: number('largest', 'The same of the largest validator.'),
  }),
}

export type TableName = keyof typeof rowShapes
export type Row<Name extends TableName> = z.infer<(typeof rowShapes)[Name]>

/** The rows of all tables; a table is empty when its bench did not run. */
export const Tables = z.strictObject({
  peers: z.array(rowShapes.peers),
  micro: z.array(rowShapes.micro),
  curves: z.array(rowShapes.curves),
  soak: z.array(rowShapes.soak),
})
export type Tables = z.infer<typeof Tables>

export function emptyTables(): Tables {
  return { peers: [], micro: [], curves: [], soak: [] }
}
