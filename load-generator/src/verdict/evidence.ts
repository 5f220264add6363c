import { isUnloaded } from '../result/chain-shape.ts'
import type { Criteria } from '../analysis/criteria.ts'
import { type Failure, failuresOf } from './failures.ts'
import { percentilesOf, slowestOf } from '../result/latency-shape.ts'
import { progressOf, type ShardProgress } from './progress.ts'
import type { EarlyEnd, Resharding, Stage } from '../result/resharding-shape.ts'
import { layoutText, pauseText } from '../result/resharding-text.ts'
import type { LoadFigures, SafetyCheck } from '../result/result.ts'
import type { ScenarioResult } from '../result/scenario-shape.ts'
import { type RunEvent, testnetEventKinds } from '../result/event-shape.ts'
import { type Terms, termsOf } from '../result/terms.ts'

/** The inputs of a verdict. All are in `result.json`. */
export interface Evidence {
  readonly terms: Terms
  readonly criteria: Criteria
  readonly safety: SafetyCheck
  readonly scenario: ScenarioResult | null
  readonly committedPerSecond: number
  /** The committed rate as a part of the offered one, in the main stage. */
  readonly committedShare: number
  /** The 99th percentile of the slowest kind of transaction; null if none committed. */
  readonly p99: ReturnType<typeof slowestOf>
  readonly sent: number
  /** Whether it sent nothing on purpose. */
  readonly isUnloaded?: boolean
  readonly failures: readonly Failure[]
  readonly lost: number
  /** Single refusals by their code, whatever became of the transaction. */
  readonly refusals: LoadFigures['admission']['refusalsByCode']
  readonly unobserved: number
  readonly unseen: LoadFigures['unseen']
  /** A shard was not observed in the window, and no fault or restart says why. */
  readonly isWindowUnseen: boolean
  readonly progress: readonly ShardProgress[]
  readonly contradictions: number
  readonly deviations: readonly string[]
  /** What happened to the testnet, in order. */
  readonly events: readonly RunEvent[]
  readonly generatorReasons: readonly string[]
  /** Whether the testnet, and not the generator, is the cause of `generatorReasons`. */
  readonly wasHeldBack?: boolean | undefined
  readonly clockJumps: LoadFigures['generator']['clockJumps']
  /** Whether validators exited and were restarted in the window, without a planned fault. */
  readonly hasRestarts: boolean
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
  /** Notes on the pauses, and why the run ended early; set only after a resharding. */
  readonly pauses?: {
    readonly notes: readonly string[]
    readonly earlyEnd: EarlyEnd | null
  }
}

const EVENTS: ReadonlySet<RunEvent['kind']> = new Set([...testnetEventKinds, 'stall', 'lateBlocks'])

/** Extracts the inputs of a verdict from the figures of a run, which have all its events. */
export function evidenceOf(result: LoadFigures, safety: SafetyCheck): Evidence {
  const { events, resharding, counts, unseen, offeredPerSecond, committedPerSecond } = result
  const stages = resharding?.stages ?? [result]
  return {
    terms: termsOf(result),
    criteria: result.configuration.criteria,
    safety,
    scenario: result.scenario,
    committedPerSecond,
    committedShare: offeredPerSecond > 0 ? committedPerSecond / offeredPerSecond : 1,
    p99: slowestOf(percentilesOf(result.latency.byKind), 'p99Ms'),
    sent: counts.sent,
    isUnloaded: isUnloaded(result),
    failures: failuresOf(result),
    lost: counts.lost,
    refusals: result.admission.refusalsByCode,
    unobserved: counts.unobserved,
    unseen,
    isWindowUnseen: stages.some(({ window }) => isUnseenIn(window, result)),
    progress: progressOf(result),
    contradictions: result.admission.contradictions,
    deviations: [...new Set(events.filter(({ deviation }) => deviation).map(({ text }) => text))],
    // A load on Ethereum chains has no stages, so only its events show a resharding's pause.
    events: events.filter(
      ({ kind }) => EVENTS.has(kind) || (kind === 'pause' && resharding === null),
    ),
    generatorReasons: result.generator.reasons,
    wasHeldBack: result.generator.wasHeldBack,
    clockJumps: result.generator.clockJumps,
    hasRestarts: stages.some(({ window }) => hasEvent({ events, window }, 'restart')),
    steadyState: result.steadyState,
    search: result.search,
    budgetEndedTheRun: result.cost?.budget?.endedTheRun ?? false,
    interrupted: result.interrupted,
    ...(resharding === null ? {} : stageEvidenceOf(resharding)),
  }
}

/** A backend reports a restart up to this long before or after it. */
const MARKED_WITHIN_MS = 10_000

function isUnseenIn({ fromMs, toMs }: Stage['window'], { unseen, events }: LoadFigures): boolean {
  return unseen.some((each) => {
    if (each.fromMs >= toMs || (each.untilMs ?? toMs) <= fromMs) return false
    const window = { fromMs: each.fromMs - MARKED_WITHIN_MS, toMs: each.fromMs + MARKED_WITHIN_MS }
    return !hasEvent({ events, window }, 'fault') && !hasEvent({ events, window }, 'restart')
  })
}

/** Whether an event of that kind touches the window. */
export function hasEvent(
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

/**
 * What a verdict takes from a run that met a resharding. Every stage in which something committed,
 * or had the time to, has to meet the criteria, so the figures are those of the worst.
 */
function stageEvidenceOf(resharding: Resharding): Partial<Evidence> {
  const { stages, pauses, earlyEnd } = resharding
  const measured = stages.filter(({ committedPerSecond }) => committedPerSecond > 0)
  const unmeasured = measured.length === 0 ? [] : stages.filter((each) => !measured.includes(each))
  const notes = [
    ...pauses.map((pause) => pauseText(pause, resharding)),
    ...unmeasured.map((stage) => `Nothing was measured in ${nameOf(stage, stages)}`),
  ]
  const always = { pauses: { notes, earlyEnd } }
  if (stages.length === 1 || measured.length === 0) return always
  const isAnyFruitless = unmeasured.some(
    ({ offeredPerSecond, window }) =>
      offeredPerSecond > 0 && window.toMs - window.fromMs >= JUDGED_WINDOW_MS_MIN,
  )
  return {
    ...always,
    committedPerSecond: isAnyFruitless
      ? 0
      : Math.min(...measured.map((stage) => stage.committedPerSecond)),
    p99: slowestOf(percentilesOf(measured.flatMap((stage) => stage.latencyByKind)), 'p99Ms'),
    steadyState: worstSteadyState(measured, stages),
  }
}

function worstSteadyState(
  measured: readonly Stage[],
  stages: readonly Stage[],
): Evidence['steadyState'] {
  const kinds = new Set(measured.map(({ steadyState }) => steadyState.kind))
  const kind = (['notSteady', 'unknown'] as const).find((each) => kinds.has(each)) ?? 'steady'
  const worst = measured.filter(({ steadyState }) => steadyState.kind === kind)
  return {
    kind,
    causes: worst.flatMap(({ steadyState }) => steadyState.causes),
    reasons: worst.flatMap((stage) =>
      stage.steadyState.reasons.map((reason) => `${nameOf(stage, stages)}: ${reason}`),
    ),
    isDisturbed: worst.every(({ steadyState }) => steadyState.isDisturbed),
  }
}

function nameOf(stage: Stage, stages: readonly Stage[]): string {
  return `stage ${stages.indexOf(stage) + 1} (${layoutText(stage)})`
}
