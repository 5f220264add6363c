/**
 * The criteria on figures: rate, latency, steadiness, and the outcome of a search. Every stage in
 * which something committed has to meet them, so each is judged by its worst stage.
 */
import { formatDuration } from '../common/duration.ts'
import { minSamplesForPercentile } from '../counting/latency-histogram.ts'
import { findHighestPercentile, pickPercentiles } from '../result/latency-shape.ts'
import { formatCount, formatMs, formatPercent } from '../result/number-text.ts'
import type { Stage } from '../result/resharding-shape.ts'
import { findIf, type Judgement } from './finding.ts'
import { formatStagePrefix, type JudgedRun } from './judged-run.ts'

function listMeasuredStages({ stages }: JudgedRun): readonly Stage[] {
  const committing = stages.filter(({ committedPerSecond }) => committedPerSecond > 0)
  return committing.length > 0 ? committing : stages
}

/** Judges a figure against its limit. `subject` begins the sentence that tells of a miss. */
function judgeLimit(
  subject: string,
  measured: string,
  expected: string,
  isMet: boolean,
): Judgement {
  const word = () => `${subject} was ${measured}, and has to be ${expected}`
  return { expected, measured, findings: findIf(!isMet, 'failed', 'limit', word) }
}

export function judgeRate(run: JudgedRun): Judgement {
  const min = run.criteria.committedPerSecondMin ?? 0
  const rate = Math.min(...listMeasuredStages(run).map((stage) => stage.committedPerSecond))
  return judgeLimit('The committed rate', `${rate.toFixed(1)}/s`, `at least ${min}/s`, rate >= min)
}

/** Finds the 99th percentile of a stage's slowest kind; null with too few samples. */
export function findP99({ latencyByKind, latencySummary }: Stage) {
  return findHighestPercentile(pickPercentiles(latencyByKind), latencySummary ?? null, 'p99Ms')
}

export function judgeP99(run: JudgedRun): Judgement {
  const maxMs = run.criteria.p99MaxMs ?? Infinity
  const expected = `at most ${formatDuration(maxMs)}`
  const stages = listMeasuredStages(run)
  const [slowest] = stages.flatMap((stage) => findP99(stage) ?? []).sort((a, b) => b.ms - a.ms)
  // A stage with too few samples for a p99 leaves a doubt only if one of them exceeds the limit.
  const doubtful = stages.find(
    (stage) => findP99(stage) === null && (stage.latencySummary?.maxMs ?? 0) > maxMs,
  )
  if (slowest === undefined || (doubtful !== undefined && slowest.ms <= maxMs)) {
    const count = (doubtful ?? stages.at(-1))?.latencySummary?.count ?? 0
    const findings = findIf(true, 'undecided', 'tooFew', () => {
      return `A p99 needs ${minSamplesForPercentile(99)} transactions after the warm-up, and ${formatCount(count)} committed. Raise the rate or the duration`
    })
    return { expected, measured: 'too few transactions', findings }
  }
  const measured = `${formatMs(slowest.ms)}${slowest.kindWords}`
  const limit = judgeLimit('The p99 latency', measured, expected, slowest.ms <= maxMs)
  if (limit.findings.length > 0 || run.figures.search !== null) return limit
  const findings = stages.flatMap((stage) => {
    const { latencyRiseMs = 0, isDisturbed } = stage.steadyState
    const wouldCross = !isDisturbed && (findP99(stage)?.ms ?? 0) + latencyRiseMs > maxMs
    return findIf(wouldCross, 'notSteady', 'wouldCross', () => {
      return `${formatStagePrefix(stage, run.stages)}The latency has risen by ${formatMs(latencyRiseMs)}, and as much again would cross the limit. Try a lower rate`
    })
  })
  return { ...limit, findings }
}

/** Judges whether the stages were steady. One that was beyond its tolerance need not be. */
export function judgeSteadiness(run: JudgedRun): Judgement {
  const stages = listMeasuredStages(run).filter(({ steadyState }) => !steadyState.isDisturbed)
  const others = stages.filter(({ steadyState }) => steadyState.kind !== 'steady')
  const findings = others.flatMap((stage) => {
    const { kind, reasons } = stage.steadyState
    if (kind === 'notSteady')
      return findIf(true, 'notSteady', 'drifts', () => describeDrift(stage, run))
    return findIf(true, 'undecided', 'tooShort', () => {
      return `${formatStagePrefix(stage, run.stages)}It is not known whether rate and latency reached a steady state: ${reasons.join('; ')}`
    })
  })
  const reasons = others.flatMap(({ steadyState }) => steadyState.reasons).join('; ')
  const measured = reasons || (stages.length > 0 ? 'steady' : 'excused')
  return { expected: 'rate and backlog are steady', measured, findings }
}

const OVERLOADS = new Set(['backlogGrows', 'latencyRises', 'baseFeeRises', 'generatorLimit'])

/** Describes why a stage was not steady, with a remedy unless something else explains it. */
export function describeDrift(stage: Stage, { stages, unobserved }: JudgedRun): string {
  const { causes, reasons, isDisturbed } = stage.steadyState
  const isOverloaded = causes.some((cause) => OVERLOADS.has(cause))
  const remedy = isOverloaded ? 'try a lower rate' : 'try a longer run at one rate'
  const isExplained = isDisturbed || causes.includes('blockGap') || unobserved.length > 0
  const texts = isExplained ? reasons : [...reasons, remedy]
  const cause = isDisturbed ? ', as is expected of a disturbed testnet' : ''
  return `${formatStagePrefix(stage, stages)}Rate and latency did not reach a steady state${cause}, and describe this run only: ${texts.join('; ')}`
}

export function judgeKnee({ figures: { search } }: JudgedRun): Judgement {
  const knee = search?.knee ?? null
  const gravity = search?.limit === 'floor' ? 'failed' : 'undecided'
  return {
    expected: 'a rate meets the objective',
    measured: knee === null ? 'none found' : `${formatCount(knee.value)}/s`,
    findings: findIf(knee === null, gravity, 'noKnee', () => {
      return `The search found no rate that meets its objective. ${search?.endedBecause}`
    }),
  }
}

/** Judges the committed rate during or after a search's overload, as a share of something. */
export function judgeGoodput(when: string, share: number, of: string, min: number): Judgement {
  const measured = `${formatPercent(share)} of ${of}`
  const expected = `at least ${formatPercent(min)}`
  return judgeLimit(`The committed rate ${when}`, measured, expected, share >= min)
}
