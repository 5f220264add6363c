import { z } from 'zod'
import { count, ms } from './shapes.ts'

/** The most validators that a result has a row for. */
export const VALIDATOR_ROWS_MAX = 24

/** The consecutive steps into which a testnet's mean latency is divided. */
export const stepNames = ['admission', 'batching', 'ordering', 'execution', 'relay'] as const
export type StepName = (typeof stepNames)[number]

const figure = z.number().min(0).nullable()

const ValidatorFigures = z.strictObject({
  cpuCores: figure.describe('Processor time per second.'),
  cpuWaitShare: figure.describe(
    'Share of the time in which its main thread waited for a processor.',
  ),
  fsyncShare: figure.describe('Share of the time in which it waited for its disk.'),
  fsyncMs: figure.describe('Mean time of one sync of its log.'),
  turns: figure.describe('Views in which it was to propose.'),
  turnsSkipped: figure,
  roundTripMs: figure.describe('Usual time from its proposal to the votes of a quorum.'),
  lagBlocks: figure.describe('Median of the blocks by which it was behind most of its shard.'),
  unansweredShare: figure.describe('Share of the requests for its metrics without an answer.'),
  entered: z.number().min(0).describe('Committed transactions that entered there, without deals.'),
  latencyMs: figure.describe('Their mean latency until the block of their payer was confirmed.'),
  admissionMs: figure.describe('The part of it that they waited there for their check.'),
})
/** The figures by which validators are compared; null for one that was not measured. */
export type ValidatorFigures = z.infer<typeof ValidatorFigures>

const ValidatorRow = z.strictObject({
  name: z.string().describe('Its id, such as 0/2.'),
  shard: count.describe('The shard that it served last.'),
  ...ValidatorFigures.shape,
})
export type ValidatorRow = z.infer<typeof ValidatorRow>

/** The ways in which a validator shows that it is late. */
export const lateSigns = ['roundTrip', 'skips', 'latency', 'lag'] as const
export type LateSign = (typeof lateSigns)[number]

const Standout = z
  .discriminatedUnion('kind', [
    z.strictObject({
      kind: z.literal('validator'),
      name: z.string(),
      cause: z
        .enum(['cpu', 'disk', 'absent', 'busy', 'network', 'stopped', 'unknown'])
        .describe(
          'cpu: it waited for a processor. busy: it was late, and used far more of one. network: it was late, and its processor and disk do not explain that. stopped: by a fault or an eviction.',
        ),
      signs: z.array(z.enum(lateSigns)),
      usual: ValidatorFigures.describe('The medians of the validators that it was compared with.'),
      alike: count.describe('Further validators that stand out for the same cause.'),
    }),
    z.strictObject({
      kind: z.literal('shard'),
      shard: count,
      isHot: z.boolean().describe('Whether it had at least twice the load of the median shard.'),
      loadShare: z.number().min(0).describe('Its share of all debits and credits.'),
      latencyMs: ms,
      usualLatencyMs: ms,
    }),
    z.strictObject({ kind: z.literal('step'), step: z.enum(stepNames) }),
  ])
  .describe('The one part that was slow, by rules (docs/explanation/measurement.md).')
export type Standout = z.infer<typeof Standout>

/** Schema of the figures that say where a testnet's time went. */
export const Breakdown = z
  .strictObject({
    standout: Standout.nullable(),
    stepsMs: z
      .record(z.enum(stepNames), ms)
      .nullable()
      .describe(
        'The mean latency of all transactions but deals, in parts that add up to it. Null for Ethereum transactions, and with validators older than 0.6.',
      ),
    validators: z
      .array(ValidatorRow)
      .max(VALIDATOR_ROWS_MAX)
      .describe('All validators, or in a larger testnet the most unusual ones.'),
    validatorsRead: count.describe('Number of validators whose metrics were asked for.'),
    validatorsInAll: count,
  })
  .describe('Where the time went in the window. Absent unless validators’ metrics were read.')
export type Breakdown = z.infer<typeof Breakdown>
export type StepsMs = NonNullable<Breakdown['stepsMs']>
