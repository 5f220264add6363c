import { isWatchOnlyRun } from '../result/chain-shape.ts'
import type { Criteria } from '../analysis/criteria.ts'
import { type Failure, groupFailures } from './failures.ts'
import { describeDisplaced } from './observations.ts'
import {
  findHighestPercentile,
  type JudgedLatency,
  pickPercentiles,
} from '../result/latency-shape.ts'
import { describeBlockGapLimit, judgeBlockProgress, type ShardProgress } from './progress.ts'
import { type CommittedShare, measureCommittedShare, measureHealthyShardsShare } from './carried.ts'
import { overlaps } from './spans.ts'
import { type ExcusedDowntime, findExcusedDowntimes } from './tolerance.ts'
import { formatPercent, formatMs } from '../result/number-text.ts'
import type { EarlyEnd, Resharding, Stage } from '../result/resharding-shape.ts'
import { formatStageSize, describeReshardingPause } from '../result/resharding-text.ts'
import type { LoadFigures, SafetyCheck } from '../result/result.ts'
import type { ScenarioResult } from '../result/scenario-shape.ts'
import { describeUplinkBurst } from '../result/simulated-shape.ts'
import { type RunEvent, testnetEventKinds } from '../result/event-shape.ts'
import { type VerdictWording, chooseVerdictWording } from '../result/terms.ts'

/**
 * The figures and findings of a run from which its verdict is decided. All are in `result.json`.
 */
export interface RunEvidence {
  readonly terms: VerdictWording
  readonly criteria: Criteria
  readonly safety: SafetyCheck
  readonly scenario: ScenarioResult | null
  readonly committedPerSecond: number
  readonly carried: CommittedShare | null
  /** The 99th percentile of the slowest kind of transaction; null with too few samples. */
  readonly p99: JudgedLatency | null
  /**
   * The number of latency samples in the measured window, and the longest; null if nothing
   * committed.
   */
  readonly latency: { readonly count: number; readonly maxMs: number } | null
  /**
   * The signs, such as a growing backlog, that the run would not keep meeting its limits on rate or
   * latency; empty without any.
   */
  readonly worsening: readonly string[]
  /**
   * The highest median latency of any interval of the warm-up, if it is far above the measured
   * window's latency.
   */
  readonly warmUpPeakMs: number | null
  /** The warning that a simulated validator sent more than its machine sustains. */
  readonly uplinkBurst?: string | null
  readonly sent: number
  readonly moves?: LoadFigures['moves']
  /** Whether the run sent nothing on purpose, and only watched the blocks. */
  readonly isUnloaded?: boolean
  readonly failures: readonly Failure[]
  readonly lost: number
  readonly lostByAnswer?: LoadFigures['counts']['lostByAnswer']
  /** Notes on other clients that used the load's nonces. */
  readonly otherClients?: readonly string[]
  readonly unobserved: number
  readonly unseen: LoadFigures['unseen']
  /** Whether a shard went unobserved in the window without a fault or restart that explains it. */
  readonly isWindowUnseen: boolean
  readonly progress: readonly ShardProgress[]
  /** The limits on gaps between blocks, in words. */
  readonly progressLimit: string
  readonly contradictions: number
  readonly deviations: readonly string[]
  /** The events that affected the testnet, in order. */
  readonly events: readonly RunEvent[]
  readonly generatorReasons: readonly string[]
  /**
   * Whether the generator fell behind its schedule only because the testnet left too many
   * transactions open.
   */
  readonly wasHeldBack?: boolean | undefined
  readonly clockJumps: LoadFigures['generator']['clockJumps']
  readonly steadyState: Pick<
    LoadFigures['steadyState'],
    'kind' | 'causes' | 'reasons' | 'isDisturbed'
  >
  readonly search: Pick<
    NonNullable<LoadFigures['search']>,
    'limit' | 'knee' | 'endedBecause' | 'overload'
  > | null
  readonly budgetEndedTheRun: boolean
  readonly interrupted: boolean
  readonly interruption?: string | undefined
  /** Notes on the pauses, and why the run ended early; set only after a resharding. */
  readonly pauses?: {
    readonly notes: readonly string[]
    readonly earlyEnd: EarlyEnd | null
  }
}

const EVENTS: ReadonlySet<RunEvent['kind']> = new Set([...testnetEventKinds, 'stall', 'lateBlocks'])

/** Extracts the inputs of a verdict from the figures of a run, which have all its events. */
export function collectVerdictEvidence(result: LoadFigures, safety: SafetyCheck): RunEvidence {
  const { events, resharding, counts, unseen } = result
  const stages = resharding?.stages ?? [result]
  const excuses = findExcusedDowntimes(result)
  const deviations = events.filter(({ deviation }) => deviation).map(({ text }) => text)
  const displaced = describeDisplaced(counts)
  return {
    terms: chooseVerdictWording(result),
    criteria: result.configuration.criteria,
    safety,
    scenario: result.scenario,
    carried: measureCommittedShare(result, excuses),
    warmUpPeakMs: findWarmUpPeakMs(result),
    uplinkBurst: describeUplinkBurst(result.simulated),
    sent: counts.sent,
    moves: result.moves,
    isUnloaded: isWatchOnlyRun(result),
    failures: groupFailures(result),
    lost: counts.lost,
    lostByAnswer: counts.lostByAnswer,
    otherClients: displaced.notes,
    unobserved: counts.unobserved,
    unseen,
    isWindowUnseen: stages.some(({ window }) => hasUnexplainedUnseen(window, result)),
    progress: judgeBlockProgress(result),
    progressLimit: describeBlockGapLimit(result),
    contradictions: result.admission.contradictions,
    deviations: [
      ...new Set([...deviations, ...describeEvictions(excuses, chooseVerdictWording(result))]),
      ...displaced.deviations,
    ],
    // A load on Ethereum chains has no stages, so only its events show a resharding's pause.
    events: events.filter(
      ({ kind }) => EVENTS.has(kind) || (kind === 'pause' && resharding === null),
    ),
    generatorReasons: result.generator.reasons,
    wasHeldBack: result.generator.wasHeldBack,
    clockJumps: result.generator.clockJumps,
    search: result.search,
    budgetEndedTheRun: result.cost?.budget?.endedTheRun ?? false,
    interrupted: result.interrupted,
    interruption: result.interruption,
    ...findWorstFigures(result, excuses),
    ...(resharding !== null && { pauses: describePauses(resharding) }),
  }
}

function describeEvictions(
  excuses: readonly ExcusedDowntime[],
  terms: VerdictWording,
): readonly string[] {
  const first = excuses.find(({ cause }) => cause === 'eviction')
  if (first === undefined) return []
  const shard = first.shard === null ? 'a shard' : terms.shard(first.shard).toLowerCase()
  return [
    `At ${formatMs(first.fromMs)}, evictions or lost machines took more validators from ${shard} than it tolerates`,
  ]
}

/** The warm-up latency above which a note reports it, if it is also twice the window's longest. */
const NOTABLE_WARM_UP_MS = 2_000

function findWarmUpPeakMs({ series, latency, window, resharding }: LoadFigures): number | null {
  if (resharding !== null || latency.summary === null) return null
  const rows = Math.ceil(window.fromMs / series.intervalMs)
  const mediansMs = series.latencyByKind.flatMap(({ p50Ms }) => p50Ms.slice(0, rows))
  const peakMs = Math.max(0, ...mediansMs.filter((ms) => ms !== null))
  return peakMs > Math.max(NOTABLE_WARM_UP_MS, 2 * latency.summary.maxMs) ? peakMs : null
}

/**
 * The largest difference between the time of a restart and the time that a backend reports for it.
 */
const MARKED_WITHIN_MS = 10_000

function hasUnexplainedUnseen(
  { fromMs, toMs }: Stage['window'],
  { unseen, events }: LoadFigures,
): boolean {
  return unseen.some((each) => {
    if (each.fromMs >= toMs || (each.untilMs ?? toMs) <= fromMs) return false
    if (each.hasMoved) return false
    const window = { fromMs: each.fromMs - MARKED_WITHIN_MS, toMs: each.fromMs + MARKED_WITHIN_MS }
    const causes = ['fault', 'restart', 'eviction'] as const
    return !causes.some((kind) => hasEventInWindow({ events, window }, kind))
  })
}

/** Whether an event of the given kind overlaps the measured window. */
export function hasEventInWindow(
  { events, window }: Pick<LoadFigures, 'events' | 'window'>,
  wanted: RunEvent['kind'],
): boolean {
  return events.some(
    ({ kind, atMs, untilMs }) =>
      kind === wanted && atMs <= window.toMs && (untilMs ?? atMs) >= window.fromMs,
  )
}

/** The shortest window in which a stage without any commit counts against the run. */
const JUDGED_WINDOW_MS_MIN = 10_000

/** The figures of a stage that criteria apply to, with the words that introduce a remark on it. */
type JudgedStage = Pick<
  Stage,
  | 'window'
  | 'shards'
  | 'offeredPerSecond'
  | 'committedPerSecond'
  | 'latencyByKind'
  | 'latencySummary'
  | 'steadyState'
> & { readonly prefix: string }

function listStages(result: LoadFigures): readonly JudgedStage[] {
  const stages = result.resharding?.stages ?? []
  if (stages.length > 1)
    return stages.map((stage) => ({ ...stage, prefix: `${formatStageName(stage, stages)}: ` }))
  const { byKind, summary } = result.latency
  return [{ ...result, latencyByKind: byKind, latencySummary: summary, prefix: '' }]
}

/**
 * Finds the figures that criteria apply to. Every stage in which something committed, or had the
 * time to, has to meet them, so they are those of the worst stage.
 */
function findWorstFigures(result: LoadFigures, excuses: readonly ExcusedDowntime[]) {
  const stages = listStages(result)
  const committing = stages.filter(({ committedPerSecond }) => committedPerSecond > 0)
  const measured = committing.length > 0 ? committing : stages
  const hasStageWithoutCommits = stages.some(
    ({ offeredPerSecond, committedPerSecond, window }) =>
      offeredPerSecond > 0 &&
      committedPerSecond === 0 &&
      window.toMs - window.fromMs >= JUDGED_WINDOW_MS_MIN,
  )
  const { p99MaxMs } = result.configuration.criteria
  const p99s = measured.map(findP99)
  // A stage with too few samples for a p99 leaves the p99 unknown only if one of them exceeds the
  // limit.
  const doubtful = measured.find(
    ({ latencySummary }, i) =>
      p99s[i] === null && (latencySummary?.maxMs ?? 0) > (p99MaxMs ?? Infinity),
  )
  const [slowest = null] = p99s.filter((p99) => p99 !== null).sort((a, b) => b.ms - a.ms)
  const isMissed = (slowest?.ms ?? 0) > (p99MaxMs ?? Infinity)
  return {
    committedPerSecond: hasStageWithoutCommits
      ? 0
      : Math.min(...measured.map((stage) => stage.committedPerSecond)),
    p99: doubtful === undefined || isMissed ? slowest : null,
    latency: (doubtful ?? measured.at(-1))?.latencySummary ?? null,
    worsening: measured.flatMap((stage) => describeWorsening(stage, excuses, result)),
    steadyState: findWorstSteadyState(measured),
  }
}

function findP99({ latencyByKind, latencySummary }: JudgedStage): JudgedLatency | null {
  return findHighestPercentile(pickPercentiles(latencyByKind), latencySummary ?? null, 'p99Ms')
}

/**
 * The share of their load that shards without an excused downtime must finish for their backlog not
 * to count as growing.
 */
const KEPT_UP_SHARE_MIN = 0.95
const GROWING: ReadonlySet<string> = new Set(['backlogGrows', 'baseFeeRises'])

/** Describes a stage's growing backlog, or a p99 that nears its limit; empty without either. */
function describeWorsening(
  stage: JudgedStage,
  excuses: readonly ExcusedDowntime[],
  result: LoadFigures,
): readonly string[] {
  const { window, steadyState, prefix } = stage
  const { p99MaxMs } = result.configuration.criteria
  const lastFifth = { fromMs: 0.2 * window.fromMs + 0.8 * window.toMs, untilMs: window.toMs }
  if (excuses.some((excuse) => excuse.fromMs < window.toMs && overlaps(excuse, lastFifth))) {
    const share = measureHealthyShardsShare(result, stage, excuses, lastFifth.fromMs)?.share ?? 1
    const behind = `shards without a fault were behind by ${formatPercent(1 - share)} of their load`
    return share < KEPT_UP_SHARE_MIN ? [`${prefix}${behind}`] : []
  }
  const { causes, reasons, latencyRiseMs = 0 } = steadyState
  const growing = reasons.filter((_, i) => GROWING.has(causes[i] ?? ''))
  const nextP99Ms = (findP99(stage)?.ms ?? 0) + latencyRiseMs
  const rising = `the latency has risen by ${formatMs(latencyRiseMs)}, and as much again would cross the limit`
  const wouldCross = latencyRiseMs > 0 && nextP99Ms > (p99MaxMs ?? Infinity)
  return [...growing, ...(wouldCross ? [rising] : [])].map((text) => `${prefix}${text}`)
}

function findWorstSteadyState(stages: readonly JudgedStage[]): RunEvidence['steadyState'] {
  // A stage that is excused must not stand for one that is not.
  const undisturbed = stages.filter(({ steadyState }) => !steadyState.isDisturbed)
  const judged = undisturbed.some(({ steadyState }) => steadyState.kind !== 'steady')
    ? undisturbed
    : stages
  const kinds = new Set(judged.map(({ steadyState }) => steadyState.kind))
  const kind = (['notSteady', 'unknown'] as const).find((each) => kinds.has(each)) ?? 'steady'
  const worst = judged.filter(({ steadyState }) => steadyState.kind === kind)
  return {
    kind,
    causes: worst.flatMap(({ steadyState }) => steadyState.causes),
    reasons: worst.flatMap(({ steadyState, prefix }) =>
      steadyState.reasons.map((reason) => `${prefix}${reason}`),
    ),
    isDisturbed: worst.every(({ steadyState }) => steadyState.isDisturbed),
  }
}

function describePauses(resharding: Resharding): NonNullable<RunEvidence['pauses']> {
  const { stages, pauses, earlyEnd } = resharding
  const unmeasured = stages.filter(({ committedPerSecond }) => committedPerSecond === 0)
  const told = unmeasured.length === stages.length ? [] : unmeasured
  const notes = [
    ...pauses.map((pause) => describeReshardingPause(pause, resharding)),
    ...told.map((stage) => `Nothing was measured in ${formatStageName(stage, stages)}`),
  ]
  return { notes, earlyEnd }
}

function formatStageName(stage: Stage, stages: readonly Stage[]): string {
  return `stage ${stages.indexOf(stage) + 1} (${formatStageSize(stage)})`
}
