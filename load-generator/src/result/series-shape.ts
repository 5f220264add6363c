import { z } from 'zod'
import { latencyKinds } from './latency-shape.ts'
import { count, ms } from './shapes.ts'

const lost = z
  .array(count)
  .optional()
  .describe('The arrivals of each interval that were lost in the end; absent if none was.')

const Queues = z
  .array(
    z.strictObject({
      intervalMs: ms,
      offered: z.array(count),
      committed: z.array(count),
      lost,
      backlog: z.array(z.number().min(0)),
    }),
  )
  .optional()

/** Schema of a run's time series: counts, backlog, latency and heights per interval. */
export const Series = z
  .strictObject({
    intervalMs: ms,
    timeMs: z.array(ms),
    offered: z.array(count),
    sent: z.array(count),
    committed: z.array(count),
    failed: z.array(count),
    lost,
    inFlight: z
      .array(count)
      .describe('Transactions sent and without a final status, at the end of each interval.'),
    backlog: z
      .array(z.number().min(0))
      .describe(
        'Transactions scheduled and without a final status, sent or not, on average over each ' +
          'interval.',
      ),
    blockGapMs: z
      .array(ms)
      .describe(
        'The longest time since the last block of a loaded shard that was seen in each interval.',
      ),
    latencyByKind: z
      .array(
        z.strictObject({
          kind: z.enum(latencyKinds),
          p50Ms: z.array(ms.nullable()),
          p99Ms: z.array(ms.nullable()),
        }),
      )
      .describe(
        'Latency of the transactions scheduled in each interval, for each kind of which any ' +
          'committed. Intervals with too few for a percentile share it with their neighbours.',
      ),
    heights: z
      .array(z.array(count))
      .describe('Block heights by shard; they start again with each stage.'),
    byShard: Queues.describe(
      'With several shards: the series of the sent transactions that stay inside each.',
    ),
    acrossByShard: Queues.describe('The same of the other transactions, by their payer’s shard.'),
  })
  .describe('The run over time; counts are per interval.')
export type SeriesColumns = z.infer<typeof Series>

/** Schema of the block height of each validator over time. */
export const ValidatorHeights = z
  .strictObject({
    timeMs: z.array(ms),
    validators: z.array(
      z.strictObject({
        name: z.string().describe('Its id, such as 0/2, or its index in a program.'),
        heights: z.array(count.nullable()).describe('Null while it did not answer.'),
      }),
    ),
  })
  .describe(
    'The height that each validator reported. Of more than 32, those that rose least often.',
  )
export type ValidatorHeights = z.infer<typeof ValidatorHeights>
