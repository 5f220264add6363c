import { formatPercent } from '../result/number-text.ts'
import { describeLongestBlockGap } from './progress.ts'
import type { Stage } from '../result/resharding-shape.ts'
import type { LoadResult } from '../result/result.ts'
import { describeUplinkBurst } from '../result/simulated-shape.ts'
import { isOtherChain } from '../result/terms.ts'

const STEADINESS = { steady: [], notSteady: ['not steady'], unknown: ['may not be steady'] }
/** The share of resent copies from which summary and report show that share beside the rate. */
const NOTABLE_COPIES_MIN = 0.05

/**
 * Returns short reasons, such as `not steady`, not to quote the rate and latency of a run or of one
 * of its stages. Every output that shows those figures shows these caveats beside them.
 */
export function listFigureCaveats(
  result: LoadResult,
  { steadyState, bottleneck }: Pick<Stage, 'steadyState' | 'bottleneck'> = result,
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

/**
 * Returns the caveats of a verdict: checks that were skipped or partial, and a gap between blocks.
 */
export function listVerdictCaveats(result: LoadResult): readonly string[] {
  const { verdict, safety } = result
  const check = isOtherChain(result) ? 'agreement' : 'safety'
  const outcome = verdict.criteria.find(({ name }) => name === check)?.outcome ?? 'unknown'
  const gap =
    result.blockGaps === undefined
      ? 'gaps between blocks not recorded'
      : describeLongestBlockGap(result)
  return [
    ...(outcome === 'unknown'
      ? [result.simulated ? 'agreement not modelled' : `${check} not checked`]
      : []),
    ...(result.chain?.recovery?.silent === null ? ['votes not checked'] : []),
    ...(safety.leftOut === undefined ? [] : ['safety partly checked']),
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
