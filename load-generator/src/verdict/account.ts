/**
 * Accounts for the time of a run. A run is a list of stages, and a stage has one **track** for its
 * network, one for each shard, and one for each shard's transfers to others. Every moment of a
 * track is excused by a named cause, unobserved, or judged. The criteria find no excuses
 * themselves.
 *
 * An outage (`tolerance.ts`) excuses its shard, and the network, which waits for that shard. The
 * shard then has a short time to resume, and goes on being excused while its lag falls. A new stall
 * ends the excuse at once.
 */
import {
  findStandstills,
  type Lag,
  measureLags,
  type Queue,
  removeLosses,
} from '../analysis/lag.ts'
import { coveredMs, lengthMs, type Span, subtractSpans } from '../common/spans.ts'
import { unusualGapMs } from '../counting/block-intervals.ts'
import type { Stage } from '../result/resharding-shape.ts'
import { listStages, type LoadFigures, seriesLengthMs } from '../result/result.ts'
import { findOutages, indexByShard, type Outage } from './tolerance.ts'

/** The length above which an unusual gap between blocks is a stall; a view change takes less. */
export const STALL_MS = 10_000
/** The longest time for which a shard is excused after an outage. */
export const RECOVERY_MS = 30_000
/** A recovery makes progress while the lag falls by this much within this time. */
const PROGRESS = { byMs: 300, withinMs: 3_000 }

/** A time in which transactions waited, and no block came, or the blocks took none of them. */
export interface Wait extends Span {
  readonly kind: 'noBlock' | 'noCommit'
  /** Set if it lasted until the run ended. */
  readonly isOpen?: true | undefined
}

/** An outage with the recovery after it, which begins at `healedMs`. */
export interface Excuse extends Outage {
  readonly healedMs: number
}

/** A time in which the generator could not see a shard, or did not run (null). */
type Unobserved = Span & { readonly shard: number | null }

/** One shard, or the whole network, during one stage. */
export interface Track {
  readonly stage: Stage
  /** Null for the network, and for the transfers from the shard `payer` to others. */
  readonly shard: number | null
  readonly payer?: number
  readonly blockMs: number
  /** The latency without a queue. */
  readonly usualMs: number
  /** The lag of the network's transactions, or of those inside the shard, without lost ones. */
  readonly lags: readonly Lag[]
  readonly waits: readonly Wait[]
  readonly excuses: readonly Excuse[]
  readonly unobserved: readonly Unobserved[]
}

type Observed = Omit<Track, 'excuses' | 'unobserved'>

/** The account of a run's time. */
export interface Account {
  readonly stages: readonly Stage[]
  readonly tracks: readonly Track[]
  readonly excuses: readonly Excuse[]
  readonly unobserved: readonly Unobserved[]
}

/** Accounts for the time of a run, whose figures have all its events. Pure. */
export function accountForRun(figures: LoadFigures): Account {
  const stages = listStages(figures)
  const observed = stages.flatMap((stage) => observeStage(stage, figures))
  const tracksOf = indexByShard(observed.filter(({ payer }) => payer === undefined))
  const excuses = findOutages(figures).map((outage) => addRecovery(outage, tracksOf(outage.shard)))
  const endMs = seriesLengthMs(figures)
  const unobserved = [
    ...figures.unseen.map((each) => ({ ...each, untilMs: each.untilMs ?? endMs })),
    ...(figures.generator.suspensions ?? []).map((span) => ({ ...span, shard: null })),
  ]
  const excusesOf = indexByShard(excuses)
  const unobservedOf = indexByShard(unobserved)
  const tracks = observed.map((track) => {
    return { ...track, excuses: excusesOf(track.shard), unobserved: unobservedOf(track.shard) }
  })
  return { stages, tracks, excuses, unobserved }
}

/** Whether a track's time to recover from an outage may not be over at a given time. */
export function isRecovering({ excuses }: Track, atMs: number): boolean {
  return excuses.some(({ cause, healedMs }) => cause !== 'pause' && healedMs + RECOVERY_MS > atMs)
}

function observeStage(stage: Stage, { series, counts }: LoadFigures): readonly Observed[] {
  const blockMs = stage.steadyState.blockIntervalMs ?? 0
  const lowestMs = series.latencyByKind.map(({ p50Ms }) =>
    Math.min(...p50Ms.filter((ms) => ms !== null)),
  )
  const usualMs = Math.max(0, ...lowestMs) + blockMs
  // What is lost waits for ever, which the criterion on losses judges.
  const rows = series.committed.findLastIndex((count, row) => count + (series.failed[row] ?? 0) > 0)
  const endMs = Math.min(stage.toMs, Math.max(stage.window.toMs, (rows + 1) * series.intervalMs))
  const isInStage = ({ fromMs }: Span) => fromMs >= stage.fromMs && fromMs < endMs
  const gapsOf = indexByShard(stage.blockGaps ?? [])
  const observe = (shard: number | null, queue: Queue | undefined): Observed => {
    const measure = (of: Queue | undefined, overMs: number) =>
      of ? measureLags(of, overMs).filter(isInStage) : []
    const gaps = gapsOf(shard)
    const leastMs = unusualGapMs(blockMs)
    const standstills = findStandstills(measure(queue, 0), counts.lost + counts.unobserved)
      .filter((span) => lengthMs(span) >= unusualGapMs(usualMs))
      // One adds nothing to a single gap, but blocks that take nothing do not divide it.
      .filter((span) => gaps.every((gap) => coveredMs(subtractSpans([span], [gap])) >= leastMs))
    const waits = [
      ...(shard === null ? [] : gaps).map((gap): Wait => ({ ...gap, kind: 'noBlock' })),
      ...standstills.map((span): Wait => ({ ...span, kind: 'noCommit' })),
    ]
    const lags = measure(queue && removeLosses(queue), blockMs)
    return { stage, shard, blockMs, usualMs, lags, waits }
  }
  const shards = stage.shards.map(({ shard }) => observe(shard, series.byShard?.[shard]))
  const across = series.acrossByShard?.map((queue, payer) => ({ ...observe(null, queue), payer }))
  return [observe(null, series), ...shards, ...(across ?? [])]
}

/** Extends an outage by the recovery that follows it in the tracks of its shard and network. */
function addRecovery(outage: Outage, tracks: readonly Observed[]): Excuse {
  const { cause, shard, fromMs, untilMs: healedMs } = outage
  // Another shard's outage may raise the network's lag while this shard's falls.
  const [network, own] = [null, shard].map((wanted) =>
    tracks.findLast((track) => track.shard === wanted && track.stage.fromMs <= healedMs),
  )
  const unusualMs = unusualGapMs(network?.blockMs ?? 0)
  // A wait that begins as the outage ends is a new one, but nothing is sent during a pause.
  const lastOnsetMs =
    cause === 'pause'
      ? healedMs + unusualMs
      : Math.max((fromMs + healedMs) / 2, healedMs - unusualMs)
  const onsetsMs = tracks
    .flatMap(({ waits }) => waits)
    .filter((wait) => wait.fromMs > lastOnsetMs && lengthMs(wait) >= unusualMs)
    .map((wait) => Math.max(healedMs, wait.fromMs))
  const lagAt = (ms: number, of?: Observed) =>
    of?.lags.find((lag) => lag.untilMs > ms)?.lagMs ?? NaN
  const falls = (ms: number, of?: Observed) =>
    lagAt(ms + PROGRESS.withinMs, of) < lagAt(ms, of) - PROGRESS.byMs
  let untilMs = healedMs + Math.max(STALL_MS, unusualMs)
  const endMs = Math.min(healedMs + RECOVERY_MS, ...onsetsMs)
  while (untilMs < endMs && (falls(untilMs, network) || falls(untilMs, own))) untilMs += 1_000
  return { ...outage, healedMs, untilMs: Math.min(untilMs, endMs) }
}
