import { faultyMaxOf } from '@shardnet/protocol/wire'
import { timeText } from '../result/number-text.ts'
import { RECOVERY_MS } from './failures.ts'
import { isUnloaded } from '../result/chain-shape.ts'
import type { Stage } from '../result/resharding-shape.ts'
import { type LoadFigures, shownMsOf } from '../result/result.ts'
import { termsOf } from '../result/terms.ts'
import type { CriterionOutcome } from '../result/verdict-shape.ts'

/** The shortest time without a block that counts as a stall; a view change takes less. */
const STANDSTILL_MS_MIN = 10_000
/** With slow blocks, the shortest stall as a multiple of the usual gap between blocks. */
const STANDSTILL_GAPS_MIN = 4
/** A stall of at least this length fails a run of any duration. */
const FAILING_STALL_MS_MIN = 60_000

/** What is worth telling of one shard. Only `missed` and `unknown` keep a run from passing. */
export interface ShardProgress {
  readonly outcome: CriterionOutcome['outcome']
  /** A sentence; null where `unseen` of the result has said it. */
  readonly text: string | null
  /** How long the shard stalled without a fault as the cause; absent if that is never tolerated. */
  readonly stoodMs?: number
}

type Part = Pick<Stage, 'shards' | 'validatorsPerShard' | 'fromMs' | 'toMs'>

/** An interval of the series, for one shard. */
interface Row {
  readonly atMs: number
  readonly hasBlock: boolean
  readonly isUnseen: boolean
  /** Whether a resharding paused the testnet. */
  readonly isPaused: boolean
  /** Transactions were in flight, and no pause kept them from being ordered. */
  readonly isAwaited: boolean
  /**
   * Whether the LoadTest's faults hit, or recently hit, more validators than the shard tolerates.
   */
  readonly isExplained: boolean
}

/**
 * Judges every shard of every stage by its confirmed heights, over the whole run except the pauses
 * of reshardings. A shard misses the criterion if it stalled for a minute, for most of that time or
 * until the end, and no fault explains the stall. Stages count together, so that a stall which
 * would pass without a resharding also passes with one.
 */
export function progressOf(result: LoadFigures): readonly ShardProgress[] {
  const { shards, configuration, resharding } = result
  const elapsedMs = shownMsOf(result)
  const { validatorsPerShard } = configuration
  const terms = termsOf(result)
  const whole = { shards, validatorsPerShard, fromMs: 0, toMs: elapsedMs }
  const parts: readonly Part[] = resharding?.stages ?? [whole]
  const stages = parts.map((part, index) => {
    const stage = parts.length > 1 ? ` of stage ${index + 1}` : ''
    const hasDrained = resharding?.pauses.some(
      (pause) => pause.stage === index && pause.drainedMs !== null,
    )
    const blocksMax = Math.max(...part.shards.map((each) => each.heightLast - each.heightFirst))
    return part.shards.flatMap((shard): readonly ShardProgress[] => {
      const name = `${terms.shard(shard.shard)}${stage}`
      const rows = rowsOf(result, part, shard)
      const hasBlocks = hasDrained === true || shard.heightLast > shard.heightFirst
      const usualGap = usualGapOf(
        rows,
        isUnloaded(result) ? blocksMax : Math.min(blocksMax, shard.sent),
      )
      const told = hasBlocks
        ? standstillOf(name, rows, {
            intervalMs: result.series.intervalMs,
            usualGap,
            isLoaded: shard.sent > 0 || isUnloaded(result),
          })
        : withoutBlock(name, shard, result)
      return [...told, ...unobservedProgressOf(rows)]
    })
  })
  const pausedMs = (resharding?.pauses ?? []).reduce(
    (sum, { fromMs, untilMs }) => sum + untilMs - fromMs,
    0,
  )
  const longestMs = stages.map((shards) => Math.max(0, ...shards.map((each) => each.stoodMs ?? 0)))
  const isTolerated = longestMs.reduce((sum, ms) => sum + ms, 0) <= (elapsedMs - pausedMs) / 2
  return stages
    .flat()
    .map((each) => (isTolerated && each.stoodMs !== undefined ? { ...each, outcome: 'met' } : each))
}

function withoutBlock(
  name: string,
  { shard, sent }: Part['shards'][number],
  { unseen, counts }: LoadFigures,
): readonly ShardProgress[] {
  if (unseen.some((each) => each.shard === shard && each.untilMs === null))
    return [{ outcome: 'unknown', text: null }]
  // An idle shard may wait longer for its next block than a run lasts.
  if (sent === 0) return [{ outcome: 'unknown', text: `${name} got no load and made no block` }]
  if (counts.unobserved > 0 && counts.lost === 0)
    return [{ outcome: 'unknown', text: `${name} had made no block when the run was cut short` }]
  return [{ outcome: 'missed', text: `${name} made no block` }]
}

function unobservedProgressOf(rows: readonly Row[]): readonly ShardProgress[] {
  const judged = rows.filter(({ isPaused }) => !isPaused)
  const unseen = judged.filter(({ isUnseen, isExplained }) => isUnseen && !isExplained)
  return unseen.length > judged.length / 2 ? [{ outcome: 'unknown', text: null }] : []
}

function standstillOf(
  name: string,
  rows: readonly Row[],
  run: {
    readonly intervalMs: number
    readonly usualGap: number
    readonly isLoaded: boolean
  },
): readonly ShardProgress[] {
  const { intervalMs } = run
  const rowsMin = Math.max(STANDSTILL_MS_MIN / intervalMs, STANDSTILL_GAPS_MIN * run.usualGap)
  const isStanding = (row: Row): boolean => !row.hasBlock && !row.isUnseen && row.isAwaited
  const standstills = runsOf(rows, isStanding).filter(({ length }) => length >= rowsMin)
  if (standstills.length === 0 || !run.isLoaded) return []
  const lengthOf = (some: readonly Row[]): string => timeText(some.length * intervalMs)
  const all = standstills.flat()
  const unexplained = all.filter(({ isExplained }) => !isExplained)
  const unexplainedRuns = runsOf(rows, (row) => isStanding(row) && !row.isExplained)
  const last = unexplainedRuns.at(-1) ?? []
  const isForGood = !rows.some(
    (row) => (row.hasBlock || row.isUnseen) && row.atMs > (last[0]?.atMs ?? 0),
  )
  if (last.length >= rowsMin && isForGood) {
    const from = timeText(standstills.at(-1)?.[0]?.atMs ?? 0)
    return [{ outcome: 'missed', text: `${name} made no block from ${from} on` }]
  }
  const failingRowsMin = Math.max(rowsMin, FAILING_STALL_MS_MIN / intervalMs)
  const long = unexplainedRuns.find(({ length }) => length >= failingRowsMin)
  if (long !== undefined)
    return [{ outcome: 'missed', text: `${name} stalled for ${lengthOf(long)}` }]
  const judged = rows.filter(({ isPaused }) => !isPaused)
  const stoodMs = unexplained.length * intervalMs
  if (unexplained.length > judged.length / 2) {
    const text = `${name} stalled for ${lengthOf(unexplained)} of ${lengthOf(judged)}`
    return [{ outcome: 'missed', text, stoodMs }]
  }
  const cause = unexplained.length === 0 ? ' under a fault' : ''
  return [{ outcome: 'met', text: `${name} stalled for ${lengthOf(all)}${cause}`, stoodMs }]
}

function rowsOf(result: LoadFigures, part: Part, { shard, heightFirst }: Part['shards'][number]) {
  const { timeMs, heights, inFlight, intervalMs } = result.series
  const unseen = result.unseen.filter((each) => each.shard === shard)
  const pauses = result.events.filter(({ kind }) => kind === 'pause')
  const faults = result.events.filter(({ kind, unplanned }) => kind === 'fault' && !unplanned)
  // Where seats are drawn or chains move, all that a fault hit may have sat in this shard.
  const isMixed =
    result.chain !== undefined ||
    result.configuration.facts.some(
      ({ name, value }) =>
        (name === 'reconfigureEveryMs' && value !== '0') ||
        (name === 'keys' && value === 'Distributed'),
    )
  const hitHere = (counts: readonly number[]) =>
    isMixed ? counts.reduce((sum, count) => sum + count, 0) : (counts[shard] ?? 0)
  return timeMs.flatMap((atMs, i): Row[] => {
    if (atMs < part.fromMs || atMs >= part.toMs) return []
    const touches = (fromMs: number, untilMs: number) =>
      fromMs < atMs + intervalMs && untilMs >= atMs
    const hit = faults
      .filter((event) => touches(event.atMs, (event.untilMs ?? event.atMs) + RECOVERY_MS))
      .reduce((sum, { hitByShard }) => sum + (hitByShard ? hitHere(hitByShard) : Infinity), 0)
    const isPaused = pauses.some((event) => touches(event.atMs, event.untilMs ?? event.atMs))
    const row = {
      atMs,
      hasBlock: (heights[i]?.[shard] ?? 0) !== (heights[i - 1]?.[shard] ?? heightFirst),
      isUnseen: unseen.some(({ fromMs, untilMs }) => touches(fromMs, untilMs ?? Infinity)),
      isPaused,
      isAwaited: ((inFlight[i] ?? 0) > 0 || isUnloaded(result)) && !isPaused,
      isExplained: hit > faultyMaxOf(part.validatorsPerShard),
    }
    return [row]
  })
}

/**
 * The median of the rows from one block to the next. Of fewer than three gaps that would be the
 * standstill itself, so the pace is then that of the blocks that were due.
 * @param blocksDue as many as the quickest shard made, and no more than this one got transactions.
 */
function usualGapOf(rows: readonly Row[], blocksDue: number): number {
  const places = rows.flatMap(({ hasBlock }, i) => (hasBlock ? [i] : []))
  const gaps = places.slice(1).map((place, i) => place - (places[i] ?? 0))
  const median = gaps.sort((a, b) => a - b)[Math.floor(gaps.length / 2)] ?? Infinity
  return gaps.length < 3 ? Math.min(median, rows.length / Math.max(1, blocksDue)) : median
}

/** The longest runs of neighbours that all have a property. */
function runsOf(rows: readonly Row[], holds: (row: Row) => boolean): readonly (readonly Row[])[] {
  const runs: Row[][] = [[]]
  for (const row of rows) {
    if (holds(row)) runs.at(-1)?.push(row)
    else if (runs.at(-1)?.length !== 0) runs.push([])
  }
  return runs.filter(({ length }) => length > 0)
}
