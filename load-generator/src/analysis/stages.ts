import { must } from '@shardnet/protocol/primitives'
import { areBlocksSlow, averageOverBlockInterval } from './block-average.ts'
import { findBottleneck } from './bottleneck.ts'
import type { Criteria } from './criteria.ts'
import { listEpochEvents } from './epoch-events.ts'
import { type ScheduleAdherence, UNSENT_SHARE_MAX } from './generator-limit.ts'
import { measureWarmUpBacklog } from './growth.ts'
import { summariseLatencyByKind, mergeSliceLatencies } from './kind-latency.ts'
import { measureResourceUse } from './resource-use.ts'
import { assessSteadyState } from './steady-state.ts'
import { unusualGapMs } from '../counting/block-intervals.ts'
import type { KindLatencies } from '../counting/kind-latencies.ts'
import type { PauseRecord } from '../counting/pause-log.ts'
import { STEPS_PER_SLICE, type SliceColumns } from '../counting/slices.ts'
import type { StageTally } from '../counting/stage-tally.ts'
import type { Tally } from '../counting/tally.ts'
import type { ClockJump } from './clock-watch.ts'
import type { ChainObservation } from '../result/chain-shape.ts'
import type { Reconfiguration } from '../result/reconfiguration-shape.ts'
import type { Unseen } from '../result/unseen-shape.ts'
import type { Span } from '../common/spans.ts'
import type { NetworkFacts } from '../common/network.ts'
import { selectStageReadings, type Reading } from '../resources/reading.ts'
import { detectValidatorMode } from './mode.ts'
import type { EarlyEnd, Pause, Stage } from '../result/resharding-shape.ts'
import type { LoadResult } from '../result/result.ts'
import type { RunEvent } from '../result/event-shape.ts'
import type { SeriesColumns, ValidatorHeights } from '../result/series-shape.ts'
import type { SteadyState } from '../result/steady-state-shape.ts'
import { type Arrivals, planWarmUpEndMs } from '../workload/arrivals/arrivals.ts'

/** The facts about a finished run other than its tally, such as its times and block heights. */
export interface LoadRunEnd {
  /** The driver's observations of an EVM or CometBFT chain. */
  readonly chain?: ChainObservation | undefined
  readonly startedAt: Date
  readonly elapsedMs: number
  /** The time at which sending stopped, in ms since the run began. */
  readonly stoppedMs: number
  readonly interrupted: boolean
  /** The reason why a resharding ended the run early; absent if none did. */
  readonly earlyEnd?: EarlyEnd | undefined
  /** The height of each shard of the first network, at the start of the run. */
  readonly heightsFirst: readonly number[]
  /** The height of each shard of the last network, at the end of the run. */
  readonly heightsLast: readonly number[]
  readonly validatorHeights?: ValidatorHeights | undefined
  readonly connectionsLost: number
  readonly contradictions: number
  readonly unseen?: readonly Unseen[]
  readonly reconfigurations?: Reconfiguration[] | undefined
  readonly clockJumps: readonly ClockJump[]
  readonly suspensions?: readonly Span[]
  readonly committees?: LoadResult['committees']
}

/** A finished run's settings, tally and readings, as the input of `analyseStage`. */
export interface CountedRun {
  readonly network: NetworkFacts
  readonly arrivals: Arrivals
  readonly criteria: Criteria
  readonly tally: Tally
  readonly end: LoadRunEnd
  readonly readings: readonly Reading[]
  readonly cores: number | null
  readonly adherence: ScheduleAdherence
}

/**
 * The figures of a stage, with the slices and latencies from which further figures are computed.
 */
export interface AnalysedStage {
  readonly stage: Stage
  readonly columns: SliceColumns
  readonly firstSlice: number
  readonly latency: LoadResult['latency']
}

/** The measured window of a stage, with its rates and latencies. */
interface MeasuredWindow {
  readonly window: Stage['window']
  readonly committedPerSecond: number
  readonly offeredPerSecond: number
  readonly latency: KindLatencies
  readonly firstSlice: number
}

/** Measures the window of one stage, tests it for a steady state and names its bottleneck. Pure. */
export function analyseStage(run: CountedRun, index: number): AnalysedStage {
  const { tally, end, adherence } = run
  const counted = must(tally.stages[index], 'a stage of the run')
  const { fromMs } = counted
  const last = tally.pauses.all.findLast((pause) => pause.stage === index && !isCancelled(pause))
  const untilMs = Math.min(tally.window.toMs, last?.stoppedMs ?? Infinity)
  const { blockIntervalMs } = counted
  const isSlow = blockIntervalMs !== null && areBlocksSlow(blockIntervalMs)
  const observed = counted.slices.columns(Math.max(0, untilMs - fromMs))
  const columns = isSlow ? averageOverBlockInterval(observed, blockIntervalMs) : observed
  // A stage that is not the whole schedule has the warm-up of a run of its own length.
  const isWhole = index === 0 && last === undefined && !end.interrupted
  const warmUpEndMs = isWhole ? tally.window.fromMs : planWarmUpEndMs(run.arrivals, fromMs, untilMs)
  const warmUpMs = warmUpEndMs - fromMs
  const generatorReasons = adherence.isHeldBack ? [] : adherence.reasons
  const blockGaps = listNotableGaps(counted, run.criteria, findLongestWaitMs(tally, columns))
  const steadyState = assessSteadyState({ columns, warmUpMs, blockIntervalMs, generatorReasons })
  const sliced = measureSlicedWindow(columns, warmUpMs, fromMs)
  const measured = isWhole ? measureExactWindow(tally, sliced, isSlow) : sliced
  const { window, firstSlice } = measured
  const inherited = measureWarmUpBacklog(columns, firstSlice)
  const byKind = summariseLatencyByKind(measured.latency, columns, steadyState)
  const all = measured.latency.mergeKinds()
  const latency = { byKind, summary: all.summary(), bins: all.bins(), encoded: all.encoded() }
  const resources = measureResourceUse(selectStageReadings(run.readings, index), window, run.cores)
  const { networkId, validatorsPerShard } = counted.successor ?? run.network
  const stage: Stage = {
    networkId,
    validatorsPerShard,
    shards: summariseShards(counted, end),
    fromMs,
    toMs: last?.drainedMs ?? end.elapsedMs,
    window,
    offeredPerSecond: measured.offeredPerSecond,
    committedPerSecond: Math.max(0, measured.committedPerSecond - perSecond(inherited, window)),
    latencyByKind: byKind.map(({ kind, summary }) => ({ kind, summary })),
    latencySummary: latency.summary,
    blockGaps,
    steadyState: shiftTimes(steadyState, fromMs),
    resources,
    bottleneck: findBottleneck({
      resources,
      validators: counted.sentByShard.length * validatorsPerShard,
      isDense: detectValidatorMode(run.readings).mode === 'dense',
      isOneOfStages: tally.stages.length > 1,
      latenessP99Ms: adherence.latenessP99Ms,
      latenessLimitMs: adherence.latenessLimitMs,
      unsentShare: adherence.unsentShare,
      isHeldBack: adherence.isHeldBack,
      unsentLimit: UNSENT_SHARE_MAX,
    }),
  }
  return { stage, columns, firstSlice, latency }
}

/** Lists the resharding pauses of a run, in the form of its result. */
export function listReshardingPauses({ tally, end }: CountedRun): Pause[] {
  return tally.pauses.all.map((pause) => {
    const { stage, fromMs, drainedMs, resumedMs, waited, expired, dealsTimedOut } = pause
    const commitsMs = pause.firstCommitsMs.filter((ms) => ms !== null)
    return {
      stage,
      outcome: resumedMs === null ? 'unfinished' : isCancelled(pause) ? 'cancelled' : 'resharded',
      fromMs,
      stoppedMs: pause.stoppedMs,
      drainedMs,
      resumedMs,
      untilMs: Math.max(resumedMs ?? end.elapsedMs, ...commitsMs),
      ...(pause.lengthMs !== null && { lengthMs: pause.lengthMs }),
      waited,
      signedAgain: pause.signedAgain,
      latencyMaxMs: pause.latencyMaxMs > 0 ? pause.latencyMaxMs : null,
      expired,
      dealsTimedOut,
    }
  })
}

/**
 * Lists the epoch ends of all stages as events. Heights restart with each stage, so each is
 * searched in its own rows of the series.
 */
export function listStageEpochEvents(
  stages: readonly Stage[],
  readings: readonly Reading[],
  { timeMs, heights, intervalMs }: Pick<SeriesColumns, 'timeMs' | 'heights' | 'intervalMs'>,
): RunEvent[] {
  const firstRow = (stage?: Stage) => stage && Math.floor(stage.fromMs / intervalMs)
  return stages.flatMap((stage, index) => {
    const rows = [firstRow(stage), firstRow(stages[index + 1])] as const
    const series = { timeMs: timeMs.slice(...rows), heights: heights.slice(...rows) }
    // A successor's first epoch is one block, which belongs to the pause.
    const first = stage.shards.map(({ heightFirst }) => (index === 0 ? heightFirst : 1))
    return listEpochEvents(selectStageReadings(readings, index), series, first)
  })
}

function isCancelled({ drainedMs, resumedMs }: PauseRecord): boolean {
  return drainedMs === null && resumedMs !== null
}

/** The longest time that a transaction has waited; infinite if that is not known. */
function findLongestWaitMs(tally: Tally, columns: SliceColumns): number {
  if (tally.sent === 0 || tally.committed < tally.sent) return Infinity
  const latencies = [tally.latency, tally.warmUpLatency, mergeSliceLatencies(columns, 0)]
  return Math.max(...latencies.map((each) => each.mergeKinds().summary()?.maxMs ?? 0))
}

/**
 * Lists the unusually long gaps between blocks, and those above `blockGapMax` if a transaction has
 * waited that long.
 */
function listNotableGaps(
  { gaps, blockIntervalMs }: StageTally,
  { blockGapMaxMs }: Criteria,
  longestWaitMs: number,
) {
  const limitMs = blockGapMaxMs !== null && blockGapMaxMs < longestWaitMs ? blockGapMaxMs : Infinity
  const shortestMs = Math.min(unusualGapMs(blockIntervalMs ?? 0), limitMs)
  return gaps.list().filter(({ fromMs, untilMs }) => untilMs - fromMs >= shortestMs)
}

/** Measures a stage's rates and latencies over its whole time slices after the warm-up. */
function measureSlicedWindow(
  columns: SliceColumns,
  warmUpMs: number,
  fromMs: number,
): MeasuredWindow {
  const { sliceMs, latency } = columns
  const firstSlice = Math.min(latency.length, Math.ceil(warmUpMs / sliceMs))
  const window = { fromMs: fromMs + firstSlice * sliceMs, toMs: fromMs + latency.length * sliceMs }
  const after = (counts: readonly number[]): number =>
    counts.slice(firstSlice * STEPS_PER_SLICE).reduce((sum, count) => sum + count, 0)
  return {
    window,
    committedPerSecond: perSecond(after(columns.committed), window),
    offeredPerSecond: perSecond(after(columns.offered), window),
    latency: mergeSliceLatencies(columns, firstSlice),
    firstSlice,
  }
}

/**
 * Measures the rates and latencies of the planned window, to the millisecond. With slow blocks its
 * rates are those of the time slices, whose average does not gain or lose a whole block at the
 * window's ends.
 */
function measureExactWindow(
  tally: Tally,
  sliced: MeasuredWindow,
  hasSlowBlocks: boolean,
): MeasuredWindow {
  const { window, latency } = tally
  if (hasSlowBlocks) return { ...sliced, window, latency }
  return {
    window,
    committedPerSecond: perSecond(tally.committedInWindow, window),
    offeredPerSecond: perSecond(tally.scheduledInWindow, window),
    latency,
    firstSlice: sliced.firstSlice,
  }
}

function perSecond(count: number, { fromMs, toMs }: Stage['window']): number {
  return toMs > fromMs ? (1_000 * count) / (toMs - fromMs) : 0
}

/** Shifts the times of a steady state from a stage's clock to the run's. */
function shiftTimes(state: SteadyState, byMs: number): SteadyState {
  const batches = state.batches && {
    ...state.batches,
    fromMs: state.batches.fromMs.map((ms) => ms + byMs),
  }
  return { ...state, warmUpMs: state.warmUpMs + byMs, batches }
}

function summariseShards(stage: StageTally, end: LoadRunEnd): Stage['shards'] {
  return stage.sentByShard.map((sent, shard) => ({
    shard,
    heightFirst: stage.successor === null ? (end.heightsFirst[shard] ?? 0) : 0,
    heightLast: (stage.heightsLast ?? end.heightsLast)[shard] ?? 0,
    sent,
    committed: stage.committedByShard[shard] ?? 0,
    credited: stage.creditedByShard[shard] ?? 0,
    ...(stage.openByShard.some((count) => count > 0) && {
      openAtEnd: {
        sent: stage.openByShard[shard] ?? 0,
        credits: stage.openCreditsByShard[shard] ?? 0,
      },
    }),
  }))
}
