import type { Criteria } from './criteria.ts'
import type { EarlyEnd, Resharding, Stage } from './resharding-shape.ts'
import { layoutText, pauseText } from './resharding-text.ts'
import type { LoadResult, SafetyCheck } from './result.ts'
import type { ScenarioResult } from './scenario-shape.ts'
import type { ResultMark } from './series-shape.ts'

/**
 * The inputs of a verdict. All are in `result.json`, so a stored result's verdict can be
 * recomputed.
 */
export interface Evidence {
  readonly criteria: Criteria
  readonly safety: SafetyCheck
  readonly scenario?: ScenarioResult | null
  readonly committedPerSecond: number
  readonly p99Ms: number | null
  readonly lost: number
  readonly deviations: readonly string[]
  readonly shards: LoadResult['shards']
  readonly generatorReasons: readonly string[]
  readonly clockJumps: LoadResult['generator']['clockJumps']
  /** Validators ended in the window, and nobody had ordered it. */
  readonly hasRestarts: boolean
  readonly steadyState: Pick<LoadResult['steadyState'], 'kind' | 'reasons' | 'isDisturbed'>
  readonly search: Pick<
    NonNullable<LoadResult['search']>,
    'limit' | 'endedBecause' | 'overload'
  > | null
  readonly budgetEndedTheRun: boolean
  readonly interrupted: boolean
  /** Of a run that met a resharding. */
  readonly pauses?: {
    readonly notes: readonly string[]
    readonly earlyEnd: EarlyEnd | null
    /** The run ended with a network that had drained, which takes progress in every shard. */
    readonly isDrained: boolean
  }
}

/** What a result says to its verdict. */
export function evidenceOf(result: LoadResult): Evidence {
  const { marks, resharding } = result
  const stages = resharding?.stages ?? [result]
  return {
    criteria: result.configuration.criteria,
    safety: result.safety,
    scenario: result.scenario,
    committedPerSecond: result.committedPerSecond,
    p99Ms: result.latency.summary?.p99Ms ?? null,
    lost: result.counts.lost,
    deviations: result.deviations,
    shards: result.shards,
    generatorReasons: result.generator.reasons,
    clockJumps: result.generator.clockJumps,
    hasRestarts: stages.some(({ window }) => isMarked({ marks, window }, 'restart')),
    steadyState: result.steadyState,
    search: result.search,
    budgetEndedTheRun: result.cost?.budget?.endedTheRun ?? false,
    interrupted: result.interrupted,
    ...(resharding === null ? {} : stageEvidenceOf(resharding)),
  }
}

/** Whether an event of that kind touches the window. */
export function isMarked(
  { marks, window }: Pick<LoadResult, 'marks' | 'window'>,
  wanted: ResultMark['kind'],
): boolean {
  return marks.some(
    ({ kind, atMs, untilMs }) =>
      kind === wanted && atMs <= window.toMs && (untilMs ?? atMs) >= window.fromMs,
  )
}

/**
 * What a verdict takes from a run that met a resharding. Every stage in which something committed
 * has to meet the criteria, so the figures are those of the worst.
 */
function stageEvidenceOf(resharding: Resharding): Partial<Evidence> {
  const { stages, pauses, earlyEnd } = resharding
  const measured = stages.filter(({ committedPerSecond }) => committedPerSecond > 0)
  const p99sMs = measured.flatMap(({ latency }) => latency?.p99Ms ?? [])
  const last = pauses.at(-1)
  const isDrained = last?.outcome === 'unfinished' && last.drainedMs !== null
  const unmeasured = measured.length === 0 ? [] : stages.filter((each) => !measured.includes(each))
  const notes = [
    ...pauses.map((pause) => pauseText(pause, resharding)),
    ...unmeasured.map((stage) => `Nothing was measured in ${nameOf(stage, stages)}`),
  ]
  const always = { shards: stages.at(-1)?.shards ?? [], pauses: { notes, earlyEnd, isDrained } }
  if (stages.length === 1 || measured.length === 0) return always
  return {
    ...always,
    committedPerSecond: Math.min(...measured.map((stage) => stage.committedPerSecond)),
    p99Ms: p99sMs.length === 0 ? null : Math.max(...p99sMs),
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
    reasons: worst.flatMap((stage) =>
      stage.steadyState.reasons.map((reason) => `${nameOf(stage, stages)}: ${reason}`),
    ),
    isDisturbed: worst.every(({ steadyState }) => steadyState.isDisturbed),
  }
}

function nameOf(stage: Stage, stages: readonly Stage[]): string {
  return `stage ${stages.indexOf(stage) + 1} (${layoutText(stage)})`
}
