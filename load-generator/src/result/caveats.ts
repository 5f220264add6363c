import { percentText } from '../report/figures.ts'
import { progressOf } from './progress.ts'
import type { Stage } from './resharding-shape.ts'
import type { LoadResult } from './result.ts'

const STEADINESS = { steady: [], notSteady: ['not steady'], unknown: ['may not be steady'] }
/** The share of copies from which summary and report show it beside the rate. */
const NOTABLE_COPIES_MIN = 0.05

/**
 * Why the rate and latency of a run, or of one of its stages, should not be quoted, in a few words
 * each; empty if they can be. Whatever shows these figures shows these marks beside them.
 */
export function figureMarksOf(
  result: LoadResult,
  { steadyState, bottleneck }: Pick<Stage, 'steadyState' | 'bottleneck'> = result,
): readonly string[] {
  const { generator, search } = result
  // The trial of a search is often too short to tell, and the search has judged it by itself.
  const isJudged = search !== null && steadyState.kind === 'unknown'
  return [
    ...(isJudged ? [] : STEADINESS[steadyState.kind]),
    ...(generator.clockJumps.length > 0 ? ['clock jumped'] : []),
    ...(generator.wasLimit ? ['generator fell behind'] : []),
    ...(bottleneck.kind === 'otherPrograms' ? ['busy machine'] : []),
  ]
}

/** What the word "passed" alone would hide: what was not checked, and a stall without a fault. */
export function verdictMarksOf(result: LoadResult): readonly string[] {
  const { verdict, safety, chain } = result
  const check = chain ? 'agreement' : 'safety'
  const outcome = verdict.criteria.find(({ name }) => name === check)?.outcome ?? 'unknown'
  const hasStalled = progressOf(result).some(({ stoodMs = 0 }) => stoodMs > 0)
  return [
    ...(outcome === 'unknown' ? [`${check} not checked`] : []),
    ...(safety.leftOut === undefined ? [] : ['safety partly checked']),
    ...(hasStalled ? ['with a stall'] : []),
  ]
}

/** The marks of a run's figures and of its verdict, for one cell of a table. */
export function caveatsOf(result: LoadResult): readonly string[] {
  return [...figureMarksOf(result), ...verdictMarksOf(result)]
}

/** The share of copies in words, such as `12 % more sent as copies`; null if it is small. */
export function copiesText({ copies }: LoadResult): string | null {
  return copies < NOTABLE_COPIES_MIN ? null : `${percentText(copies)} more sent as copies`
}
