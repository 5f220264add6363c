import { z } from 'zod'
import { count } from './shapes.ts'

const ReplayColumn = z.enum([
  'from',
  'to',
  'value',
  'valueOut',
  'input',
  'method',
  'callType',
  'fromIsContract',
  'toIsContract',
  'status',
  'error',
  'traceAddress',
  'block',
  'index',
  'fromShard',
  'toShard',
  'timeMs',
])
/** The name of a CSV column that a replay can read. */
export type ReplayColumn = z.infer<typeof ReplayColumn>

/** The counts of the rows that a replay read from its CSV files, used and skipped. */
export const ReplayFacts = z.strictObject({
  rowsRead: count.describe('Rows that were read, without headers.'),
  transfers: count.describe('Transfers that were taken to be sent; a longer load repeats them.'),
  accounts: count.describe('Accounts that stand for their addresses, and one more for each move.'),
  skipped: z
    .strictObject({
      noAddress: count,
      contractCall: count,
      failed: count.optional(),
      noValue: count,
      toItself: count,
    })
    .describe('Rows that were read and are no plain transfers, by the first reason that applies.'),
  hasMore: z.boolean().describe('The files have more transfers than were taken.'),
  columns: z
    .partialRecord(ReplayColumn, z.string())
    .describe('The columns that were read, each with its name in the first file.'),
})
export type ReplayFacts = z.infer<typeof ReplayFacts>

/**
 * Schema of the facts about an account placement: its name, its training transfers, and the share
 * of the addresses that it placed.
 */
export const PlacementFacts = z.strictObject({
  name: z.string().describe('The name of a built-in placement, or a file.'),
  sha256: z.string().describe('SHA-256 of its code.'),
  trainedOn: z
    .enum(['earlier', 'sent'])
    .describe('Whether it learned from earlier transfers, which were not sent, or from the sent.'),
  transfers: count.describe('Transfers that it learned from.'),
  placedShare: z
    .number()
    .min(0)
    .max(1)
    .describe('Share of the load’s addresses that it placed. The others went by hash.'),
})
export type PlacementFacts = z.infer<typeof PlacementFacts>

/**
 * Schema of the figures of each epoch of a replayed trace: its transfers, those across shards,
 * account moves and the load of the busiest shard.
 */
export const PlacedEpochs = z.array(
  z.strictObject({
    transfers: count,
    crossing: count.describe('Those of its transfers that go to another shard.'),
    moves: count.describe('Accounts that moved, each by one more transfer across shards.'),
    busiestShard: z
      .number()
      .describe('The transfers and moves that touch the busiest shard, over the mean of all.'),
  }),
)
export type PlacedEpochs = z.infer<typeof PlacedEpochs>
