import type { LoadResult } from '@shardnet/load-generator/counting'
import { must } from '@shardnet/protocol/primitives'
import type { Fact } from './describe.ts'
import { InputError } from './input-error.ts'
import { type LargeScalePlan, RATE_MAX, scaleOf } from './plan.ts'
import type { LargeScaleResult } from './result.ts'

/** The search ends when a rate that was missed is at most so far above one that was carried. */
const PRECISION = 1.05
/** A backlog that seems to grow by this part of the rate is a miss, significant or not. */
const GROWTH_SHARE_MAX = 0.1

/** Transfers a second. Null: no rate was carried, or none was missed. */
export interface RateBounds {
  readonly carried: number | null
  readonly missed: number | null
}

/** Whether a run has violated an invariant. */
export const isViolated = ({ load }: LargeScaleResult) => load.safety.kind !== 'passed'

/**
 * Finds the highest rate that is carried, and returns the run at that rate. Trials do not drain,
 * which takes longest in overload, so that rate runs again.
 * @throws InputError as `whyMissed` does.
 */
export async function searchLargeScale(
  firstRate: number,
  run: (changes: Partial<LargeScalePlan>) => Promise<LargeScaleResult>,
  onTrial: (trial: Fact) => void,
): Promise<{ result: LargeScaleResult; findings: Fact[]; bounds: RateBounds | null }> {
  const trials: LargeScaleResult[] = []
  const { carried, missed } = await searchRate(firstRate, async (rate) => {
    const trial = await run({ rate, drainMs: 0 })
    trials.push(trial)
    if (isViolated(trial)) return null
    const why = whyMissed(trial.load, rate / scaleOf(trial.plan))
    const value = why === null ? 'carried' : `missed: ${why}. ${trial.load.bottleneck.text}`
    onTrial({ name: 'trial', value: `${rate.toLocaleString('en')}/s ${value}` })
    return why === null
  })
  const last = must(trials.at(-1), 'a search has a trial')
  if (isViolated(last)) return { result: last, findings: [], bounds: null }
  const limit = trials.find(({ plan }) => plan.rate === missed)?.load.bottleneck.text
  const value = [
    carried === null ? 'no rate is carried' : `${carried.toLocaleString('en')}/s are carried`,
    missed === null ? 'no higher one was tried' : `${missed.toLocaleString('en')}/s not. ${limit}`,
  ].join(', ')
  const result = carried === null ? last : await run({ rate: carried })
  return { result, findings: [{ name: 'search', value }], bounds: { carried, missed } }
}

/**
 * Doubles or halves the rate until one is carried and one is missed, then bisects. A simulation has
 * no noise of a machine, so no trial is repeated. A trial that returns null ends the search.
 */
export async function searchRate(
  firstRate: number,
  isCarried: (rate: number) => Promise<boolean | null>,
): Promise<RateBounds> {
  let bounds: RateBounds = { carried: null, missed: null }
  for (let rate: number | null = firstRate; rate !== null; rate = nextRateOf(bounds)) {
    const outcome = await isCarried(rate)
    if (outcome === null) break
    bounds = outcome ? { ...bounds, carried: rate } : { ...bounds, missed: rate }
  }
  return bounds
}

function nextRateOf({ carried, missed }: RateBounds): number | null {
  if (carried === null) return missed === null || missed === 1 ? null : Math.floor(missed / 2)
  if (missed === null) return carried >= RATE_MAX ? null : Math.min(RATE_MAX, 2 * carried)
  if (missed <= Math.max(carried * PRECISION, carried + 1)) return null
  return Math.round(Math.sqrt(carried * missed))
}

/**
 * Why a trial did not carry the `offered` transfers a second of its whole shards; null if it did.
 * @throws InputError when it was too short to tell.
 */
export function whyMissed({ steadyState, counts }: LoadResult, offered: number): string | null {
  if (counts.failed > 0) return `${counts.failed.toLocaleString('en')} transfers failed`
  if (steadyState.backlogTrend === null)
    throw new InputError([
      `A search needs a longer load, so that its trials show a trend: ${steadyState.reasons.join()}`,
    ])
  const reason = steadyState.reasons[steadyState.causes.indexOf('backlogGrows')]
  if (reason !== undefined) return reason
  const share = steadyState.backlogTrend.perSecond / offered
  if (share <= GROWTH_SHARE_MAX) return null
  return `the backlog seems to grow by ${Math.round(100 * share)} % of what is offered; a longer load would tell`
}
