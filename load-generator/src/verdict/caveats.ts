import { formatPercent } from '../result/number-text.ts'
import { MODEL_ERRORS } from './model-errors.ts'
import { describeLongestWait } from './progress.ts'
import { CRITERIA } from './table.ts'
import { isPartlyReviewed } from '../result/chain-shape.ts'
import type { Stage } from '../result/resharding-shape.ts'
import type { LoadResult } from '../result/result.ts'
import { describeUplinkBurst } from '../result/simulated-shape.ts'

type StageFigures = Pick<Stage, 'steadyState' | 'bottleneck'>

const STEADINESS = { steady: [], notSteady: ['not steady'], unknown: ['may not be steady'] }
/** The share of resent copies from which summary and report show that share beside the rate. */
const NOTABLE_COPIES_MIN = 0.05

/**
 * Returns short reasons, such as `not steady`, not to quote the rate and latency of a run or of one
 * of its stages. Every output that shows those figures shows these caveats beside them.
 */
export function listFigureCaveats(
  result: LoadResult,
  stage: StageFigures = result,
): readonly string[] {
  return [...listRunDoubts(result, stage), ...listSetupCaveats(result)]
}

/** Returns the caveats that follow from what happened in a run, or in one of its stages. */
export function listRunDoubts(
  result: LoadResult,
  { steadyState, bottleneck }: StageFigures = result,
): readonly string[] {
  const { generator, search } = result
  // A search judges steadiness itself, and its trials are often too short for this test.
  const isJudged = search !== null && steadyState.kind === 'unknown'
  const late = generator.wasHeldBack ? 'too many in flight' : 'generator fell behind'
  return [
    ...(isJudged ? [] : STEADINESS[steadyState.kind]),
    ...(generator.clockJumps.length > 0 ? ['clock jumped'] : []),
    ...(generator.wasLimit ? [late] : []),
    ...(bottleneck.kind === 'otherPrograms' ? ['busy machine'] : []),
    ...(describeUplinkBurst(result.simulated) === null ? [] : ['uplink not sustained']),
  ]
}

/** Returns the words beside a rate: its caveats, after `steady` if only its setup has any. */
export function describeFigures(
  result: LoadResult,
  stage: StageFigures = result,
): readonly string[] {
  const marks = listFigureCaveats(result, stage)
  const isPlain = listRunDoubts(result, stage).length === 0
  return isPlain && stage.steadyState.kind === 'steady' ? ['steady', ...marks] : marks
}

/** Returns the caveats that follow from how a run was made: the dense mode, and the model. */
export function listSetupCaveats(result: LoadResult): readonly string[] {
  const { configuration, simulated, measuredInFormat } = result
  if (simulated === undefined) return configuration.mode === 'dense' ? ['dense mode'] : []
  // An earlier release had another model, to which today's figures do not apply.
  if (measuredInFormat !== undefined || MODEL_ERRORS === null) return ['model: error not recorded']
  return [`model: p50 off by up to ${MODEL_ERRORS.median} % and p99 by ${MODEL_ERRORS.p99} %`]
}

/**
 * Returns the caveats of a verdict: checks that were skipped or partial, and a gap between blocks.
 */
export function listVerdictCaveats(result: LoadResult): readonly string[] {
  const { verdict, safety, simulated } = result
  const optional = new Set(CRITERIA.flatMap(({ name, isOptional }) => (isOptional ? name : [])))
  const gap =
    result.blockGaps === undefined
      ? 'gaps between blocks not recorded'
      : describeLongestWait(result)
  return [
    ...verdict.criteria
      .filter(({ name, outcome }) => outcome === 'unknown' && optional.has(name))
      .map(({ name }) => (simulated ? 'agreement not modelled' : `${name} not checked`)),
    ...(safety.leftOut === undefined ? [] : ['safety partly checked']),
    ...(isPartlyReviewed(result.chain?.review) ? ['agreement partly checked'] : []),
    ...(gap === null ? [] : [gap]),
  ]
}

/** Returns the caveats of a run's figures and of its verdict together. */
export function listResultCaveats(result: LoadResult): readonly string[] {
  return [...listFigureCaveats(result), ...listVerdictCaveats(result)]
}

/** Describes the share of copies, as in `12 % more sent as copies`; null if the share is small. */
export function describeResentShare({ copies }: LoadResult): string | null {
  return copies < NOTABLE_COPIES_MIN ? null : `${formatPercent(copies)} more sent as copies`
}
