import { z } from 'zod'

/** A whole number of things. */
export const count = z.int().min(0)
/** A time, or a length of time, in milliseconds. Times run from the first scheduled moment. */
export const ms = z.number().min(0)

/** A figure with the interval that it lies in. */
export const Estimate = z
  .strictObject({
    value: z.number(),
    low: z.number(),
    high: z.number(),
    confidence: z
      .number()
      .gt(0)
      .lt(1)
      .describe('Confidence level: the share of such intervals that contain the true value.'),
  })
  .describe('A figure with its confidence interval.')
export type Estimate = z.infer<typeof Estimate>

/** Name and value of something that belongs to a run, for people. */
export const Fact = z.strictObject({ name: z.string(), value: z.string() })
/** A name and a value for the report, such as the processor of the machine. */
export type ResultFact = z.infer<typeof Fact>

/** A percentile in milliseconds, or null if too few samples stand behind it. */
export const percentileMs = ms.nullable()

/** Distribution of times. */
export const Summary = z
  .strictObject({
    count,
    meanMs: ms,
    p50Ms: percentileMs,
    p90Ms: percentileMs,
    p99Ms: percentileMs,
    p999Ms: percentileMs,
    maxMs: ms,
  })
  .describe(
    'Distribution of times in milliseconds. A percentile is null with fewer than 5, 29, 299 or 2,995 samples.',
  )

/** The most gaps between blocks that a stage keeps. */
export const BLOCK_GAPS_MAX = 4_096

/** The times in which transactions waited and a shard confirmed no block. */
export const BlockGaps = z
  .array(
    z.strictObject({
      shard: count,
      fromMs: ms,
      untilMs: ms,
      isOpen: z.literal(true).optional().describe('Set if the run ended before the next block.'),
    }),
  )
  .max(BLOCK_GAPS_MAX)
  .describe(
    'Times in which transactions waited and a shard confirmed no block: from 2 s and four usual block intervals on, and any above criteria.blockGapMax.',
  )
/** One such time, on the run's clock. */
export type BlockGap = z.infer<typeof BlockGaps>[number]

/** The measured part of a run, or of one of its stages. */
export const Window = z
  .strictObject({ fromMs: ms, toMs: ms })
  .describe(
    'The part of the run that figures are taken from: after the warm-up, until the schedule ends.',
  )

/** What one shard did. */
export const ShardResult = z.strictObject({
  shard: count,
  heightFirst: count.describe('Confirmed height at the start.'),
  heightLast: count,
  sent: count.describe('Transactions whose payer is in this shard.'),
  committed: count,
  credited: count.describe('Committed transactions of other shards whose payee is in this one.'),
  openAtEnd: z
    .strictObject({ sent: count, credits: count })
    .optional()
    .describe(
      'Transactions that had no final status when the schedule ended: those whose payer is in this shard, and those of other shards whose payee is.',
    ),
})

/**
 * The results that mean that the testnet lacked time or capacity for a transaction. A REFUSED deal
 * counts only if its shard was busy.
 */
export const overdueResults = [
  'expired',
  'EXPIRED',
  'TIMED_OUT',
  'BUSY',
  'AHEAD',
  'REFUSED',
] as const

/** Stretches that a schedule is cut into; what is sent after its end has one more. */
export const OVERDUE_STRETCHES = 64
/** The most groups of overdue transactions that a run keeps. */
export const OVERDUE_GROUPS_MAX = 8_192
