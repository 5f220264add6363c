import { z } from 'zod'
import { STEPS_PER_SLICE } from '../counting/slices.ts'
import { shardCounters } from '../counting/stage-tally.ts'
import {
  CODE_LENGTH_MAX,
  codeCounters,
  counters,
  LOST_IDS_MAX,
  type TallyRecord,
} from '../counting/tally.ts'
import { latencyKinds, legNames } from '../result/latency-shape.ts'
import { Overdue } from '../result/result.ts'
import { BlockGaps } from '../result/shapes.ts'

const SHARDS_MAX = 4_096
const ENTRIES_MAX = 256 * SHARDS_MAX
const ROWS_MAX = 3_600
const SLICES_MAX = 128
const BINS_MAX = 320
const CODES_MAX = 64
const PAUSES_MAX = 10_000
const ENCODED_CHARACTERS_MAX = 1_000_000

const count = z.number().min(0)
const Histogram = z.strictObject({
  encoded: z.string().max(ENCODED_CHARACTERS_MAX),
  firstBin: z.int().min(0).max(BINS_MAX),
  bins: z.array(count).max(BINS_MAX),
  maxMicroseconds: count,
})
const Kinds = z
  .array(
    z.strictObject({
      kind: z.enum(latencyKinds),
      histogram: Histogram,
      legs: z.strictObject({
        count,
        clamped: count,
        sumsMs: z.array(count).length(legNames.length),
      }),
    }),
  )
  .max(latencyKinds.length)
const steps = z.array(count).length(STEPS_PER_SLICE)

const Stage = z.strictObject({
  successor: z
    .strictObject({
      networkId: z.string().length(64),
      shards: z.int().min(1).max(SHARDS_MAX),
      validatorsPerShard: z.int().min(1),
    })
    .nullable(),
  fromMs: count,
  heightsLast: z.array(count).max(SHARDS_MAX).nullable(),
  blockIntervalMs: z.number().min(0).nullable(),
  gaps: BlockGaps,
  byShard: z.record(z.enum(shardCounters), z.array(count).max(SHARDS_MAX)),
  entries: z
    .array(
      z.strictObject({
        validator: z.int().min(0),
        shard: z.int().min(0),
        count,
        unsentMs: count,
        sentMs: count,
        relayMs: count,
      }),
    )
    .max(ENTRIES_MAX),
  slices: z.strictObject({
    sliceMs: z.number().min(1),
    slices: z
      .array(z.strictObject({ offered: steps, committed: steps, ended: steps, latency: Kinds }))
      .max(SLICES_MAX),
  }),
})

const Pause = z.strictObject({
  stage: z.int().min(0),
  fromMs: count,
  stoppedMs: count,
  drainedMs: count.nullable(),
  resumedMs: count.nullable(),
  firstCommitsMs: z.array(count.nullable()).max(SHARDS_MAX),
  waited: count,
  latencyMaxMs: count,
  lengthMs: count.nullable(),
  signedAgain: count,
  expired: count,
  dealsTimedOut: count,
})

const Series = z.strictObject({
  intervalMs: z.number().min(1),
  rows: z
    .array(
      z.strictObject({
        offered: count,
        sent: count,
        committed: count,
        failed: count,
        lost: count,
        momentMs: z.number(),
        inFlight: count,
        gapMs: count,
        heights: z.array(count).max(SHARDS_MAX),
        latency: Kinds,
      }),
    )
    .max(ROWS_MAX),
})

/** Schema of a tally that another generator sent, with a bound on every size. */
export const TallyShape: z.ZodType<TallyRecord> = z.strictObject({
  window: z.strictObject({ fromMs: count, toMs: count }),
  counts: z.record(z.enum(counters), count),
  byCode: z.record(
    z.enum(codeCounters),
    z
      .record(z.string().max(CODE_LENGTH_MAX), count)
      .refine((codes) => Object.keys(codes).length <= CODES_MAX, `at most ${CODES_MAX} codes`),
  ),
  latency: Kinds,
  lateness: Histogram,
  series: Series,
  insideByShard: z.array(Series).max(SHARDS_MAX),
  acrossByShard: z.array(Series).max(SHARDS_MAX),
  stages: z
    .array(Stage)
    .min(1)
    .max(PAUSES_MAX + 1),
  pauses: z.array(Pause).max(PAUSES_MAX),
  overdue: Overdue,
  lostIds: z.array(z.string().max(CODE_LENGTH_MAX)).max(LOST_IDS_MAX),
})
