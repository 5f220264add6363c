/**
 * Judges the waits of each track, wherever in a run they fall: the gaps between blocks, and the
 * times in which blocks came and the lag rose with the clock. Their excused parts do not count. A
 * run fails by one wait above the limit, by a stall that lasts until its end, or by stalls that add
 * up to a third of it. The same rules are then applied as if each unobserved time had been a wait.
 * If they fail the run only so, that time could hide a failure.
 */
import { BLOCKS_MIN } from '../analysis/steady-state.ts'
import { formatDuration } from '../common/duration.ts'
import {
  coveredMs,
  findLongest,
  joinSpans,
  lengthMs,
  overlaps,
  subtractSpans,
} from '../common/spans.ts'
import { unusualGapMs } from '../counting/block-intervals.ts'
import { capitalize, formatMs } from '../result/number-text.ts'
import { findLoadEndMs, type LoadFigures } from '../result/result.ts'
import { isRecovering, STALL_MS, type Track, type Wait } from './account.ts'
import {
  type Finding,
  findIf,
  type Judgement,
  sortByGravity,
  truncateSentences,
} from './finding.ts'
import { describeTransfers, type JudgedRun, prepareRun } from './judged-run.ts'

/** The share of a run's length from which stalls fail the run. */
const STALLED_SHARE_MAX = 1 / 3
/** The default limit on a wait: this time or this many usual block intervals, whichever is more. */
const GAP_MAX = { ms: 30_000, intervals: 10 }

/** Judges whether every shard kept making blocks, and committing transactions. */
export function judgeProgress(run: JudgedRun): Judgement {
  const { figures, terms } = run
  const limit = formatDuration(chooseLimitMs(figures.steadyState.blockIntervalMs ?? 0, run))
  const expected = `no gap between blocks above ${limit}, and stalls for less than a third of the run`
  const all = sortByGravity(listProgressFindings(run))
  const gravest = all.filter(({ gravity }) => gravity === all[0]?.gravity)
  const word = () =>
    truncateSentences([...new Set(gravest.flatMap((each) => each.word()))], 'such shards')
  const isMet = all.every(({ gravity }) => gravity === 'note')
  const otherwise = isMet ? `${terms.everyShard} kept making blocks` : terms.notAllObserved
  const findings = gravest.map((each, i) => ({ ...each, word: i === 0 ? word : () => [] }))
  return { expected, measured: word().join('; ') || otherwise, findings }
}

/** Whether a shard of a run has stalled in a way that fails the run. */
export function hasStalled(run: JudgedRun): boolean {
  return listProgressFindings(run).some(({ gravity }) => gravity === 'failed')
}

/** Names the longest wait that has no excuse, such as `with a gap of 4.10 s`; null without one. */
export function describeLongestWait(figures: LoadFigures): string | null {
  const run = prepareRun(figures)
  const wait = findLongest(run.tracks.flatMap((track) => listWaits(track, run, 'seen')))
  if (wait === undefined) return null
  const isCutShort = run.excuses.some(({ untilMs }) => untilMs === wait.fromMs)
  const beyond = isCutShort ? ' beyond the time to recover' : ''
  return `with a ${lengthMs(wait) > STALL_MS ? 'stall' : 'gap'} of ${formatMs(lengthMs(wait))}${beyond}`
}

function listProgressFindings(run: JudgedRun): readonly Finding[] {
  const { resharding, unseen, counts } = run.figures
  const isBlind = unseen.some(({ untilMs }) => untilMs === null)
  if (resharding?.earlyEnd?.kind === 'stuck') {
    const { reason } = resharding.earlyEnd
    return findIf(true, isBlind ? 'unobserved' : 'failed', 'pauseStuck', () => capitalize(reason))
  }
  const findings = run.tracks.flatMap((track) => judgeTrack(track, run))
  if (findings.some(({ gravity }) => gravity === 'failed')) return findings
  return [
    ...judgeStalledShare(run),
    ...findings,
    ...findIf(isBlind && counts.unobserved > 0, 'unobserved', 'outOfSight'),
  ]
}

/** The waits that were `seen`, or that are `possible` if every unobserved time was one. */
type Sight = 'seen' | 'possible'

/** Lists the notable parts of a track's waits that have no excuse. */
function listWaits(track: Track, run: JudgedRun, which: Sight): readonly Wait[] {
  const { waits, excuses, unobserved, blockMs, shard } = track
  const possible = joinSpans([...waits, ...unobserved]).map((span): Wait => {
    return { kind: 'noBlock', ...waits.findLast((wait) => overlaps(wait, span)), ...span }
  })
  const shortestMs = Math.min(unusualGapMs(blockMs), chooseLimitMs(blockMs, run))
  // The network is unobserved when a shard is, whose track tells that.
  const all = which === 'seen' || shard === null ? subtractSpans(waits, unobserved) : possible
  return subtractSpans(all, excuses).filter((wait) => lengthMs(wait) >= shortestMs)
}

/** The longest time for which a track with this block interval may leave transactions waiting. */
export function chooseLimitMs(blockMs: number, { criteria }: JudgedRun): number {
  return criteria.blockGapMaxMs ?? Math.max(GAP_MAX.ms, Math.round(GAP_MAX.intervals * blockMs))
}

function isStall(wait: Wait, { blockMs }: Track): boolean {
  return lengthMs(wait) > Math.max(STALL_MS, unusualGapMs(blockMs))
}

function judgeTrack(track: Track, run: JudgedRun): readonly Finding[] {
  const count = judgeBlockCount(track, run)
  // The waits of a shard without any block add nothing to that.
  if (count.some(({ code }) => code !== 'slowBlocks')) return count
  const seen = listWaits(track, run, 'seen')
  const longest = findLongest(seen)
  const others = seen.length > 1 ? `, the longest of ${seen.length} such gaps` : ''
  return [
    ...count,
    ...findMiss('seen', track, run),
    ...findMiss('possible', track, run),
    ...judgeLastWait(seen, track, run),
    ...(longest === undefined
      ? noteExcusedWait(track, run)
      : findIf(true, 'note', longest.kind, () => `${describeWait(longest, track, run)}${others}`)),
  ]
}

/** Finds the wait that fails a run by itself, or would if all of it had been seen. */
function findMiss(which: Sight, track: Track, run: JudgedRun): readonly Finding[] {
  const waits = listWaits(track, run, which)
  const gravity = which === 'seen' ? 'failed' : 'unobserved'
  const doubt = which === 'seen' ? '' : ' if it stood still while it was not observed'
  const open = track.waits.find(({ isOpen }) => isOpen)
  if (open && waits.some((wait) => wait.untilMs >= open.untilMs && isStall(wait, track)))
    return findIf(true, gravity, 'stopped', () => {
      return `${nameOf(track, run)} confirmed no block from ${formatMs(open.fromMs)} on${doubt}`
    })
  const longest = findLongest(waits)
  if (longest === undefined) return []
  const limitMs = chooseLimitMs(track.blockMs, run)
  return findIf(lengthMs(longest) > limitMs, gravity, 'stalled', () => {
    return `${describeWait(longest, track, run)}${doubt}, and criteria.blockGapMax allows ${formatDuration(limitMs)}`
  })
}

function judgeStalledShare(run: JudgedRun): readonly Finding[] {
  const loadMs = findLoadEndMs(run.figures)
  const stalledMs = (which: Sight): number =>
    coveredMs(
      run.tracks.flatMap((track) =>
        listWaits(track, run, which).filter((wait) => isStall(wait, track)),
      ),
    )
  const totalMs = stalledMs('possible')
  const gravity = stalledMs('seen') < STALLED_SHARE_MAX * loadMs ? 'unobserved' : 'failed'
  const what = gravity === 'failed' ? 'Stalls' : 'Stalls and unobserved times'
  return findIf(totalMs > 0 && totalMs >= STALLED_SHARE_MAX * loadMs, gravity, 'stalls', () => {
    return `${what} add up to ${formatMs(totalMs)} in a load of ${formatMs(loadMs)}, and have to stay below a third of it`
  })
}

/** Judges a shard that made no block in its stage, or too few to tell slow blocks from stalls. */
function judgeBlockCount(track: Track, run: JudgedRun): readonly Finding[] {
  const { unseen, counts, resharding } = run.figures
  const shard = track.stage.shards.find((each) => each.shard === track.shard)
  if (shard === undefined) return []
  const blocks = shard.heightLast - shard.heightFirst
  const name = nameOf(track, run)
  const hasDrained = resharding?.pauses.some(
    ({ stage, drainedMs }) => run.stages[stage] === track.stage && drainedMs !== null,
  )
  const areTooFew = blocks < BLOCKS_MIN && track.blockMs > STALL_MS
  if (blocks > 0 || hasDrained)
    return findIf(areTooFew, 'unobserved', 'slowBlocks', () => {
      return `${name} made blocks ${formatMs(track.blockMs)} apart, and it takes ${BLOCKS_MIN} of them to tell slow blocks from stalls`
    })
  if (unseen.some((each) => each.shard === shard.shard && each.untilMs === null))
    return findIf(true, 'unobserved', 'outOfSight', () => {
      return `${name} was not seen to make a block, and was out of sight at the end`
    })
  // An idle shard may wait longer for its next block than a run lasts.
  if (shard.sent === 0)
    return findIf(true, 'unobserved', 'idle', () => `${name} got no load and made no block`)
  if (counts.unobserved > 0 && counts.lost === 0) {
    const word = () => `${name} had made no block when the run was cut short`
    return findIf(true, 'unobserved', 'cutShort', word)
  }
  return findIf(true, 'failed', 'silent', () => `${name} made no block`)
}

/**
 * Judges a wait that outlasts the load, so that no recovery under load was seen. That leaves a
 * doubt if it is a stall, or follows an outage.
 */
function judgeLastWait(waits: readonly Wait[], track: Track, run: JudgedRun): readonly Finding[] {
  const loadMs = findLoadEndMs(run.figures)
  const last = waits.find(({ fromMs, untilMs }) => fromMs < loadMs && untilMs >= loadMs)
  if (last === undefined) return []
  if (isRecovering(track, loadMs))
    return findIf(true, 'undecided', 'slowRecovery', () => {
      return `${nameOf(track, run)} still made blocks ${formatMs(lengthMs(last))} apart when the load ended. Let the load go on for longer after the fault, to tell whether it recovers`
    })
  return findIf(isStall(last, track), 'undecided', 'stalledAtEnd', () => {
    return `${describeWait(last, track, run)}, until after the load. Let the load go on for longer, to tell whether it recovers`
  })
}

/** Notes the longest gap of an outage. The pause of a resharding has a note of its own. */
function noteExcusedWait(track: Track, run: JudgedRun): readonly Finding[] {
  const outages = track.excuses.filter(({ cause }) => cause !== 'pause')
  const wait = findLongest(track.waits.filter((each) => outages.some((of) => overlaps(each, of))))
  if (wait === undefined || lengthMs(wait) < unusualGapMs(track.blockMs)) return []
  return findIf(true, 'note', 'excused', () => {
    return `${describeWait(wait, track, run)}, when more validators were away than it tolerates`
  })
}

function nameOf({ stage, shard }: Track, { stages, terms }: JudgedRun): string {
  const name = shard === null ? `The ${terms.network}` : terms.shard(shard)
  return stages.length > 1 ? `${name} of stage ${stages.indexOf(stage) + 1}` : name
}

function describeWait(wait: Wait, track: Track, run: JudgedRun): string {
  const from = wait.fromMs < 1_000 ? 'the start' : formatMs(wait.fromMs)
  const whose = describeTransfers(track, run) ?? 'its transactions'
  const what =
    wait.kind === 'noBlock' ? 'confirmed no block' : `made blocks, but left ${whose} waiting`
  return `${nameOf(track, run)} ${what} for ${formatMs(lengthMs(wait))} from ${from}`
}
