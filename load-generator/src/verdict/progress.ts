/**
 * Judges the gaps between blocks, wherever in a run they fall. The parts of a gap for which a shard
 * has an excuse (`tolerance.ts`) do not count. A run misses the criterion by one gap above the
 * limit, by a stall that lasts until its end, or by stalls that add up to a third of it. If that
 * follows only from times in which the generator could not see a shard, the outcome is unknown.
 * A time in which blocks came and took none of the waiting transactions counts like a gap.
 */
import { findLoadEndMs } from '../analysis/recovery.ts'
import { BLOCKS_MIN } from '../analysis/steady-state.ts'
import { unusualGapMs } from '../counting/block-intervals.ts'
import { formatDuration } from '../common/duration.ts'
import { formatMs } from '../result/number-text.ts'
import type { Stage } from '../result/resharding-shape.ts'
import { type LoadFigures, seriesLengthMs } from '../result/result.ts'
import { chooseVerdictWording } from '../result/terms.ts'
import type { CriterionOutcome } from '../result/verdict-shape.ts'
import { findLowestMedianMs, listIdlePeriods } from './idle-periods.ts'
import { coveredMs, lengthMs, type Span, subtractSpans } from './spans.ts'
import {
  type ExcusedDowntime,
  selectShardDowntimes,
  findExcusedDowntimes,
  RECOVERY_MS,
} from './tolerance.ts'

/** The length above which an unusual gap between blocks is a stall; a view change takes less. */
export const STALL_MS = 10_000
/** The share of a run's length from which stalls fail the run. */
const STALLED_SHARE_MAX = 1 / 3
/**
 * The default limit on a gap between blocks: this time or this many usual block intervals,
 * whichever is more.
 */
const GAP_MAX = { ms: 30_000, intervals: 10 }

/**
 * A finding on whether a shard kept making blocks during a run. Only `missed` and `unknown` keep
 * the run from passing.
 */
export interface ShardProgress {
  readonly outcome: CriterionOutcome['outcome']
  /**
   * A finding on a shard's block progress, as a sentence; null if the result already reports the
   * shard as unobserved.
   */
  readonly text: string | null
  /** The shard's longest unexcused gap between blocks; absent if the finding is not about one. */
  readonly gap?: Span
}

/**
 * One shard during one stage of a run, with its unusually long gaps between blocks and the periods
 * that excuse them.
 */
interface WatchedShard {
  readonly name: string
  readonly shard: Stage['shards'][number]
  readonly hasBlocks: boolean
  readonly blockIntervalMs: number
  readonly gapMaxMs: number
  readonly gaps: readonly Span[]
  /** The end of the run, if the shard's last gap between blocks lasted until then. */
  readonly openUntilMs: number | null
  readonly excuses: readonly ExcusedDowntime[]
  readonly unseen: readonly Span[]
}

/**
 * Judges the block progress of every shard in every stage. A run without an unusual gap between
 * blocks has no finding. Pure.
 */
export function judgeBlockProgress(figures: LoadFigures): readonly ShardProgress[] {
  const shards = listShards(figures)
  const loadMs = findLoadEndMs(figures)
  const empty = listEmptyPeriods(figures, shards)
  const findings = [
    ...shards.flatMap((shard) => [
      ...(shard.hasBlocks ? judgeGaps(shard) : judgeSilence(shard, figures)),
      ...judgePace(shard),
      ...judgeResumption(shard, loadMs),
      ...judgeVisibility(shard, seriesLengthMs(figures)),
    ]),
    ...judgeEmptyPeriods(empty, figures),
  ]
  if (findings.some(({ outcome }) => outcome === 'missed')) return findings
  const stalledMs = (listGaps: (shard: WatchedShard) => readonly Span[]): number =>
    coveredMs([
      ...empty.filter((period) => lengthMs(period) > STALL_MS),
      ...shards.flatMap((shard) => listGaps(shard).filter((gap) => isStall(gap, shard))),
    ])
  const totalMs = stalledMs(listUnexcusedGaps)
  if (totalMs === 0 || totalMs < STALLED_SHARE_MAX * loadMs) return findings
  const outcome = stalledMs(listSeenGaps) < STALLED_SHARE_MAX * loadMs ? 'unknown' : 'missed'
  const text = `Stalls add up to ${formatMs(totalMs)} in a load of ${formatMs(loadMs)}, and have to stay below a third of it`
  return [{ outcome, text }, ...findings]
}

/** Describes the limits on gaps between blocks that the progress criterion sets for a run. */
export function describeBlockGapLimit(figures: LoadFigures): string {
  const limit = formatDuration(Math.round(chooseGapMaxMs(figures, figures)))
  return `no gap between blocks above ${limit}, and stalls for less than a third of the run`
}

/** Names the longest gap that has no excuse, such as `with a gap of 4.10 s`; null without one. */
export function describeLongestBlockGap(figures: LoadFigures): string | null {
  const gap = findLongest(judgeBlockProgress(figures).flatMap((finding) => finding.gap ?? []))
  if (gap === undefined) return null
  const longestMs = lengthMs(gap)
  const isCutShort = findExcusedDowntimes(figures).some(({ untilMs }) => untilMs === gap.fromMs)
  const beyond = isCutShort ? ' beyond the time to recover' : ''
  return `with a ${longestMs > STALL_MS ? 'stall' : 'gap'} of ${formatMs(longestMs)}${beyond}`
}

function chooseGapMaxMs({ steadyState }: Pick<Stage, 'steadyState'>, figures: LoadFigures): number {
  const intervalsMs = GAP_MAX.intervals * (steadyState.blockIntervalMs ?? 0)
  return figures.configuration.criteria.blockGapMaxMs ?? Math.max(GAP_MAX.ms, intervalsMs)
}

function listShards(figures: LoadFigures): readonly WatchedShard[] {
  const { resharding } = figures
  const excuses = findExcusedDowntimes(figures)
  const stages = resharding?.stages ?? [figures]
  return stages.flatMap((stage, index) => {
    const suffix = stages.length > 1 ? ` of stage ${index + 1}` : ''
    const hasDrained = resharding?.pauses.some(
      (pause) => pause.stage === index && pause.drainedMs !== null,
    )
    const gapsByShard = Map.groupBy(stage.blockGaps ?? [], ({ shard }) => shard)
    return stage.shards.map((shard): WatchedShard => {
      const gaps = gapsByShard.get(shard.shard) ?? []
      return {
        name: `${chooseVerdictWording(figures).shard(shard.shard)}${suffix}`,
        shard,
        hasBlocks: hasDrained === true || shard.heightLast > shard.heightFirst,
        blockIntervalMs: stage.steadyState.blockIntervalMs ?? 0,
        gapMaxMs: chooseGapMaxMs(stage, figures),
        gaps,
        openUntilMs: gaps.find(({ isOpen }) => isOpen)?.untilMs ?? null,
        excuses: selectShardDowntimes(excuses, shard.shard),
        unseen: figures.unseen
          .filter((each) => each.shard === shard.shard)
          .map(({ fromMs, untilMs }) => ({ fromMs, untilMs: untilMs ?? seriesLengthMs(figures) })),
      }
    })
  })
}

function listUnexcusedGaps({
  gaps,
  excuses,
  blockIntervalMs,
  gapMaxMs,
}: WatchedShard): readonly Span[] {
  const shortestMs = Math.min(unusualGapMs(blockIntervalMs), gapMaxMs)
  return subtractSpans(gaps, excuses).filter((gap) => lengthMs(gap) >= shortestMs)
}

function listSeenGaps(shard: WatchedShard): readonly Span[] {
  return subtractSpans(listUnexcusedGaps(shard), shard.unseen)
}

function isStall(gap: Span, { blockIntervalMs }: WatchedShard): boolean {
  return lengthMs(gap) > Math.max(STALL_MS, unusualGapMs(blockIntervalMs))
}

function findLongest(gaps: readonly Span[]): Span | undefined {
  return gaps.toSorted((a, b) => lengthMs(b) - lengthMs(a))[0]
}

/**
 * Lists the unusually long periods without a commit that are more than a gap between blocks, and
 * that no excuse or lack of sight explains. A gap within one does not divide it.
 */
function listEmptyPeriods(figures: LoadFigures, shards: readonly WatchedShard[]): readonly Span[] {
  const blockMs = figures.steadyState.blockIntervalMs ?? 0
  const shortestMs = unusualGapMs(findLowestMedianMs(figures.series) + blockMs)
  const gaps = shards.flatMap((shard) => shard.gaps)
  const explained = shards.flatMap(({ excuses, unseen }) => [...excuses, ...unseen])
  return subtractSpans(listIdlePeriods(figures, shortestMs), explained).filter(
    (period) =>
      lengthMs(period) >= shortestMs &&
      coveredMs(subtractSpans([period], gaps)) >= unusualGapMs(blockMs),
  )
}

function judgeEmptyPeriods(
  periods: readonly Span[],
  figures: LoadFigures,
): readonly ShardProgress[] {
  const gap = findLongest(periods)
  if (gap === undefined) return []
  const { network } = chooseVerdictWording(figures)
  const text = `The ${network} made blocks, but left its transactions waiting for ${formatMs(lengthMs(gap))} from ${formatMs(gap.fromMs)}`
  const gapMaxMs = chooseGapMaxMs(figures, figures)
  if (lengthMs(gap) <= gapMaxMs) return [{ outcome: 'met', text, gap }]
  const limit = formatDuration(Math.round(gapMaxMs))
  return [{ outcome: 'missed', text: `${text}, and criteria.blockGapMax allows ${limit}`, gap }]
}

function judgeGaps(shard: WatchedShard): readonly ShardProgress[] {
  const gaps = listUnexcusedGaps(shard)
  const gap = findLongest(gaps)
  if (gap === undefined) return describeExcusedGap(shard)
  const seenMiss = describeMiss(listSeenGaps(shard), shard)
  if (seenMiss !== null) return [{ outcome: 'missed', text: seenMiss, gap }]
  const miss = describeMiss(gaps, shard)
  if (miss !== null)
    return [{ outcome: 'unknown', text: `${miss}, but was not always observed`, gap }]
  const others = gaps.length > 1 ? `, the longest of ${gaps.length} such gaps` : ''
  return [{ outcome: 'met', text: `${describeGap(gap, shard)}${others}`, gap }]
}

/** Describes the gap between a shard's blocks that fails a run; null if none of `gaps` does. */
function describeMiss(gaps: readonly Span[], shard: WatchedShard): string | null {
  const open = gaps.find(({ untilMs }) => untilMs === shard.openUntilMs)
  if (open !== undefined && isStall(open, shard)) {
    const fromMs = shard.gaps.at(-1)?.fromMs ?? open.fromMs
    return `${shard.name} confirmed no block from ${formatMs(fromMs)} on`
  }
  const longest = findLongest(gaps)
  if (longest === undefined || lengthMs(longest) <= shard.gapMaxMs) return null
  const limit = formatDuration(Math.round(shard.gapMaxMs))
  return `${describeGap(longest, shard)}, and criteria.blockGapMax allows ${limit}`
}

function describeGap(gap: Span, { name }: WatchedShard): string {
  const from = gap.fromMs < 1_000 ? 'the start' : formatMs(gap.fromMs)
  return `${name} confirmed no block for ${formatMs(lengthMs(gap))} from ${from}`
}

/**
 * Returns the verdict's note on a gap between blocks that a fault excuses. The pause of a
 * resharding has a note of its own.
 */
function describeExcusedGap(shard: WatchedShard): readonly ShardProgress[] {
  const pauses = shard.excuses.filter(({ cause }) => cause === 'pause')
  const gap = findLongest(subtractSpans(shard.gaps, pauses))
  if (gap === undefined || lengthMs(gap) < unusualGapMs(shard.blockIntervalMs)) return []
  const isAfter = shard.excuses.every(({ untilMs }) => gap.fromMs >= untilMs - RECOVERY_MS)
  const when = isAfter ? 'soon after' : 'when'
  const text = `${describeGap(gap, shard)}, ${when} more validators were away than it tolerates`
  return [{ outcome: 'met', text }]
}

/** Returns the finding on the progress of a shard that made no block at all in a run. */
function judgeSilence(
  { name, shard }: WatchedShard,
  figures: LoadFigures,
): readonly ShardProgress[] {
  const { unseen, counts } = figures
  if (unseen.some((each) => each.shard === shard.shard && each.untilMs === null))
    return [{ outcome: 'unknown', text: null }]
  // An idle shard may wait longer for its next block than a run lasts.
  if (shard.sent === 0)
    return [{ outcome: 'unknown', text: `${name} got no load and made no block` }]
  if (counts.unobserved > 0 && counts.lost === 0)
    return [{ outcome: 'unknown', text: `${name} had made no block when the run was cut short` }]
  return [{ outcome: 'missed', text: `${name} made no block` }]
}

/**
 * Returns an `unknown` finding on a shard's progress if it has too few blocks to tell a long block
 * interval from stalls.
 */
function judgePace({ name, shard, blockIntervalMs }: WatchedShard): readonly ShardProgress[] {
  const blocks = shard.heightLast - shard.heightFirst
  if (blockIntervalMs <= STALL_MS || blocks === 0 || blocks >= BLOCKS_MIN) return []
  const text = `${name} made blocks ${formatMs(blockIntervalMs)} apart, and it takes ${BLOCKS_MIN} of them to tell slow blocks from stalls`
  return [{ outcome: 'unknown', text }]
}

/**
 * Returns an `unknown` finding on a shard's progress if its blocks had resumed after an outage, and
 * were still far apart when the load ended within the time to recover.
 */
function judgeResumption(shard: WatchedShard, loadMs: number): readonly ShardProgress[] {
  const outages = shard.excuses.filter(({ cause }) => cause !== 'pause')
  const excusedMs = Math.max(...outages.map(({ untilMs }) => untilMs))
  const slow = shard.gaps.filter(
    (gap) =>
      gap.fromMs >= excusedMs - RECOVERY_MS &&
      gap.fromMs < loadMs &&
      lengthMs(gap) >= unusualGapMs(shard.blockIntervalMs),
  )
  const last = slow.at(-1)
  if (last === undefined || slow.length < 2 || Math.min(excusedMs, last.untilMs) < loadMs) return []
  const text = `${shard.name} still made blocks ${formatMs(lengthMs(last))} apart when the load ended. Let the load go on for longer after the fault, to tell whether it recovers`
  return [{ outcome: 'unknown', text }]
}

/**
 * Returns an `unknown` finding on a shard's progress if the generator could not observe it for most
 * of the run.
 */
function judgeVisibility(
  { unseen, excuses }: WatchedShard,
  runMs: number,
): readonly ShardProgress[] {
  const isMostlyUnseen = coveredMs(subtractSpans(unseen, excuses)) > runMs / 2
  return isMostlyUnseen ? [{ outcome: 'unknown', text: null }] : []
}
