import { chainVerdictOf } from './chain-text.ts'
import { verdictOf } from './decision.ts'
import { evidenceOf, isMarked } from './evidence.ts'
import { progressOf } from './progress.ts'
import type { LoadResult, SafetyCheck } from './result.ts'
import type { Stage } from './resharding-shape.ts'
import type { ResultMark } from './series-shape.ts'
import type { Verdict } from './verdict-shape.ts'

/** Adds the outcome of the audit to a result and recomputes its verdict. */
export function withSafety(result: LoadResult, safety: SafetyCheck): LoadResult {
  return withVerdict({ ...result, safety })
}

/**
 * Records in a result how the run differed from its specification, and recomputes its verdict. A
 * run with a deviation is `invalid`, unless it failed.
 */
export function withDeviations(result: LoadResult, sentences: readonly string[]): LoadResult {
  return withVerdict({ ...result, deviations: [...new Set([...result.deviations, ...sentences])] })
}

/**
 * Adds events to a result's time line and recomputes its verdict. With a fault or restart in the
 * window, the criteria apply even if the run was not steady.
 */
export function withMarks(result: LoadResult, marks: readonly ResultMark[]): LoadResult {
  const marked = { ...result, marks: [...result.marks, ...marks] }
  const { resharding } = marked
  const stages = resharding?.stages.map((stage, index) => disturbed(stage, marked, index)) ?? []
  return withVerdict({
    ...disturbed(marked, marked, resharding?.mainStage ?? 0),
    resharding: resharding && { ...resharding, stages },
  })
}

/** The figures of a stage, with what the events in its window mean for them. */
function disturbed<Figures extends Pick<Stage, 'window' | 'steadyState' | 'bottleneck'>>(
  figures: Figures,
  result: LoadResult,
  index: number,
): Figures {
  const { marks, resharding } = result
  const { window } = figures
  const hasRestarts = isMarked({ marks, window }, 'restart')
  const hasPause = (resharding?.pauses ?? []).some(
    ({ stage, outcome, fromMs, untilMs }) =>
      stage === index &&
      outcome === 'cancelled' &&
      fromMs <= window.toMs &&
      untilMs >= window.fromMs,
  )
  const hasFault = isMarked({ marks, window }, 'fault')
  const hasStood = hasFault && progressOf(result).some(({ outcome }) => outcome === 'missed')
  // A load on Ethereum chains has no stages, so a resharding lies within its window.
  const isResharded = result.chain !== undefined && isMarked({ marks, window }, 'pause')
  const isDisturbed = hasRestarts || hasPause || isResharded || hasFault
  return {
    ...figures,
    steadyState: { ...figures.steadyState, isDisturbed },
    ...(hasStood ? { bottleneck: { ...figures.bottleneck, ...WITHOUT_PROGRESS } } : {}),
    ...(hasRestarts ? { bottleneck: { ...figures.bottleneck, ...WITHOUT_VALIDATORS } } : {}),
  }
}

/** The bottleneck of a run in which validators exited, so that resource use says little. */
const WITHOUT_VALIDATORS = {
  kind: 'unknown',
  text: 'Validators exited while the load ran; no other bottleneck is known.',
} as const

const WITHOUT_PROGRESS = {
  kind: 'unknown',
  text: 'A shard stalled in a run with a fault; no other bottleneck is known.',
} as const

/** Recomputes a result's verdict from its figures, as is needed after any change to them. */
export function withVerdict(result: LoadResult): LoadResult {
  const [{ chain }, evidence] = [result, evidenceOf(result)]
  return {
    ...result,
    verdict: chain ? chainVerdictOf(evidence, chain, result) : verdictOf(evidence),
  }
}

/** The exit code for a verdict: 0 passed, 1 failed, and 3 for a run without a valid figure. */
export function exitCodeOf(verdict: Pick<Verdict, 'kind'>): 0 | 1 | 3 {
  switch (verdict.kind) {
    case 'passed':
      return 0
    case 'failed':
      return 1
    case 'invalid':
    case 'notSteady':
    case 'generatorLimited':
    case 'clockJumped':
    case 'aborted':
    case 'undecided':
      return 3
  }
}
