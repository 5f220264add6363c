import { z } from 'zod'
import { count } from './shapes.ts'

/** The counts of the rows that a replay read from its CSV files, used and skipped. */
export const ReplayFacts = z.strictObject({
  rowsRead: count.describe('Rows that were read, without headers.'),
  transfers: count.describe('Transfers that were taken; a longer load repeats them.'),
  accounts: count.describe('Accounts that stand for their addresses.'),
  skipped: z
    .strictObject({ noPayee: count, contractCall: count, noValue: count, toItself: count })
    .describe('Rows that were read and are no plain transfers, by the first reason that applies.'),
  hasMore: z.boolean().describe('The files have more transfers than were taken.'),
  placement: z.enum(['hash', 'file']).describe('What chose the shard of each address.'),
})
export type ReplayFacts = z.infer<typeof ReplayFacts>
