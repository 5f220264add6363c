import { z } from 'zod'
import { KindPercentiles, latencyKinds } from './latency-shape.ts'
import { formatCount, formatInterval, formatMs } from './number-text.ts'
import type { SeriesColumns } from './series-shape.ts'
import { count, Estimate, ms } from './shapes.ts'

const perSecond = z.number().min(0)

/** One trial of a search: a short run at one rate, and whether it met the objective. */
export const Trial = z.strictObject({
  number: count.describe('Number of the trial, counted from 1.'),
  purpose: z
    .enum(['ramp', 'probe', 'narrow', 'confirm'])
    .describe(
      'ramp raises the rate until a trial misses, probe does so in a short trial that proves ' +
        'no rate, narrow divides the interval, and confirm repeats one of its ends.',
    ),
  rate: perSecond.describe('Rate that was asked for.'),
  fromMs: ms.describe('Start of the trial, from the start of the search.'),
  forMs: ms,
  offeredPerSecond: perSecond,
  committedPerSecond: perSecond,
  latencyByKind: z
    .array(KindPercentiles)
    .describe('One entry for each kind of which any committed.'),
  backlogPerSecond: z.number().describe('Growth of the backlog, in transactions per second.'),
  outcome: z
    .enum(['met', 'missed', 'generatorLimited', 'unclear'])
    .describe('Whether the rate was steady and met the objective.'),
  reason: z.string().describe('The reason for the outcome.'),
  isOnlySlow: z.literal(true).optional().describe('Set if it missed only the limit on latency.'),
})
export type Trial = z.infer<typeof Trial>

/**
 * Collects the latency percentiles of a search's trials into columns, with one value per trial, for
 * each kind of transaction that committed in any of them.
 */
export function collectTrialLatencies(trials: readonly Trial[]): SeriesColumns['latencyByKind'] {
  return latencyKinds.flatMap((kind) => {
    const found = trials.map((trial) => trial.latencyByKind.find((each) => each.kind === kind))
    if (found.every((each) => each === undefined)) return []
    const column = (name: 'p50Ms' | 'p99Ms') => found.map((each) => each?.[name] ?? null)
    return { kind, p50Ms: column('p50Ms'), p99Ms: column('p99Ms') }
  })
}

/**
 * Schema of the overload test after a search: the rates during and after an offered rate far above
 * the knee, and the recovery.
 */
export const Overload = z.strictObject({
  factor: z.number().gt(0).describe('Planned rate as a multiple of the highest rate.'),
  offeredPerSecond: perSecond.describe('The rate that the generator really offered.'),
  fromMs: ms,
  forMs: ms,
  goodputDuringPerSecond: perSecond.describe(
    'Transactions committed per second during the overload, each counted once.',
  ),
  goodputDuringShare: perSecond.describe(
    'The committed rate during the overload, as a share of the highest rate.',
  ),
  afterOfferedPerSecond: perSecond.describe('Transactions offered per second after the overload.'),
  goodputAfterPerSecond: perSecond.describe(
    'Committed per second in the last third of the time after the overload.',
  ),
  goodputAfterShare: perSecond.describe(
    'The committed rate after the overload, as a share of the offered rate.',
  ),
  recoveredAfterMs: ms
    .nullable()
    .describe(
      'Time from the end of the overload until the backlog was at most about twice its level before; null if the load ended first.',
    ),
  backlogAfter: count
    .optional()
    .describe(
      'The backlog when the load ended. Without it, recoveredAfterMs is the time until 95 % of the offered rate committed again.',
    ),
  waited: count.describe('Transactions that waited in the generator until a validator had room.'),
  busy: count.describe('Times that a full admission queue refused a transaction.'),
  resent: count.describe('Times that the generator sent the same bytes again.'),
  lost: count,
})
export type Overload = z.infer<typeof Overload>

/**
 * Schema of a search for the highest rate that meets an objective: its trials and result.
 */
export const Search = z
  .strictObject({
    objective: z.strictObject({
      p50MaxMs: ms.nullable(),
      p99MaxMs: ms.nullable(),
      committedShareMin: z
        .number()
        .describe('Minimum share of the offered transactions that must commit.'),
    }),
    trials: z.array(Trial).describe('The latency/throughput curve, in the order of measuring.'),
    trialsMax: count,
    knee: z
      .strictObject({
        value: perSecond.describe('The lowest rate that a trial at the carried rate committed.'),
        carried: perSecond
          .optional()
          .describe('The highest scheduled rate that met the objective.'),
        missed: perSecond
          .nullish()
          .describe('The lowest scheduled rate above it that missed; null if none did.'),
        estimate: Estimate.optional().describe(
          'Set in place of carried and missed if the value is an estimate from all trials.',
        ),
      })
      .nullable()
      .describe('The highest rate, per second. Another search may end elsewhere.'),
    limit: z
      .enum(['testnet', 'generator', 'floor', 'ceiling', 'trials', 'spoilt', 'interrupted'])
      .describe(
        [
          'The reason for the end of the search. testnet: the highest rate was found.',
          'generator: it could not offer more. floor: even the lowest rate missed. ceiling: the highest rate asked for met.',
          'trials: the trials were used up first.',
          'spoilt: transactions failed, were lost or stalled for another cause than overload, or were not observed; the figures are of that run.',
        ].join(' '),
      ),
    endedBecause: z.string(),
    overload: Overload.nullable().describe(
      'Null if no overload was requested, or the search found no rate.',
    ),
  })
  .describe(
    'Saturation search. The other figures of the result are those of the highest rate that met; ' +
      'in a simulation with the bottleneck of the lowest that missed.',
  )
export type Search = z.infer<typeof Search>

/** Whether a search could try no higher rate, which makes its knee a lower bound. */
export function isKneeLowerBound(limit: Search['limit']): boolean {
  return limit === 'ceiling' || limit === 'generator'
}

/** Describes the rates around a knee, such as `6,000/s were carried, and 6,300/s missed`. */
export function describeKnee({
  carried,
  missed = null,
  estimate,
}: NonNullable<Search['knee']>): string {
  if (carried === undefined)
    return `the estimate was ${estimate ? formatInterval(estimate, formatCount) : '–'}`
  const above = missed === null ? 'no higher rate' : `${formatCount(missed)}/s`
  return `${formatCount(carried)}/s were carried, and ${above} missed`
}

/** Describes the backlog after an overload, such as `the backlog was gone after 12.0 s`. */
export function describeOverloadRecovery(overload: Overload): string {
  const { recoveredAfterMs, backlogAfter, goodputAfterPerSecond, afterOfferedPerSecond } = overload
  const recovered = backlogAfter === undefined ? 'the rate was back' : 'the backlog was gone'
  if (recoveredAfterMs !== null) return `${recovered} after ${formatMs(recoveredAfterMs)}`
  if (backlogAfter === undefined) return 'not recovered'
  const shrinking = goodputAfterPerSecond - afterOfferedPerSecond
  const trend = `${shrinking > 0 ? 'shrinking' : 'growing'} by ${formatCount(Math.abs(shrinking))}/s`
  return `not recovered: a backlog of ${formatCount(backlogAfter)} was left, ${trend}`
}
