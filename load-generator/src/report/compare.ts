import { z } from 'zod'
import { CONFIDENCE, studentQuantile95 } from '../analysis/distributions.ts'
import { meanOf, varianceOf } from '../analysis/moments.ts'
import { figureMarksOf } from '../verdict/caveats.ts'
import type { LoadResult } from '../result/result.ts'
import { isKneeHigher } from '../result/search-shape.ts'
import type { Estimate } from '../result/shapes.ts'
import { Verdict } from '../result/verdict-shape.ts'
import { expectedCount, scheduleMs } from '../workload/arrivals/arrivals.ts'
import { RUN_METRICS, type RunMetric } from './run-metrics.ts'

/** Version of what `report diff --json` writes. */
const COMPARISON_FORMAT = 4

const side = z.strictObject({
  value: z.number(),
  runs: z.int().min(1),
  uncertainty: z
    .number()
    .min(0)
    .nullable()
    .describe('Standard error of the value; null if it cannot be estimated.'),
})

const verdicts = z.array(Verdict.shape.kind)

const Metric = z.strictObject({
  name: z.string().describe('The name of its column in the CSV of a sweep.'),
  before: side,
  after: side,
  effect: z
    .strictObject({ value: z.number(), low: z.number(), high: z.number(), confidence: z.number() })
    .describe('Relative change from the first side to the second.'),
  outcome: z
    .enum(['better', 'worse', 'same', 'differs', 'cannotTell'])
    .describe('A metric of which neither more nor less is better differs, or is the same.'),
  text: z.string(),
})

/**
 * Schema of what `compare` returns and `report diff --json` writes: each metric's change and
 * outcome.
 */
export const Comparison = z.strictObject({
  format: z.literal(COMPARISON_FORMAT),
  method: z.string(),
  tolerance: z.number().describe('A relative change below this fraction counts as no change.'),
  before: z.array(z.string()),
  after: z.array(z.string()),
  metrics: z.array(Metric),
  differences: z
    .array(
      z.strictObject({ name: z.string(), before: z.array(z.string()), after: z.array(z.string()) }),
    )
    .describe(
      'Facts, such as image or machines, that are not the same in all runs: the values of each side.',
    ),
  warnings: z.array(z.string()).describe('Why the sides may not be comparable.'),
  verdicts: z
    .strictObject({ before: verdicts, after: verdicts })
    .describe('The distinct verdicts of each side, which decide before any metric.'),
  outcome: z.enum(['better', 'worse', 'same', 'cannotTell']),
})
export type Comparison = z.infer<typeof Comparison>
type ComparedMetric = Comparison['metrics'][number]

/** A result with the name, such as its file, under which a comparison lists it. */
export interface NamedResult {
  readonly name: string
  readonly result: LoadResult
}

/** The default tolerance: a relative change below it counts as no change. */
const TOLERANCE = 0.02
/** One run cannot show how much runs differ, so its intervals are widened by this share. */
const SINGLE_RUN_SHARE = 0.2
const METHOD =
  'Welch’s t interval of the difference; the sample is the runs of a side that has two or more, else the batch means of its one run, and then the interval is 20 % wider at each end'

/**
 * Compares two sides of one or more runs each. A metric is the same when its interval lies within
 * the tolerance, better or worse when it excludes zero and reaches beyond the tolerance, and cannot
 * be told otherwise.
 *
 * The verdicts come first (`compareVerdicts`). If they do not decide, the sides are as bad as their
 * worst metric. A side that committed nothing is worse without any metric, and so is the only side
 * that lost transactions, or that did not recover from a fault. Of searches, and of sides that were
 * offered different rates, only the highest rate is judged.
 *
 * B. L. Welch, "The generalization of Student's problem when several different population variances
 * are involved", Biometrika 34, 1947; S. Kounev, K.-D. Lange, J. von Kistowski, "Systems
 * Benchmarking", 2020, chapter 5.
 */
export function compare(
  allBefore: readonly NamedResult[],
  allAfter: readonly NamedResult[],
  tolerance = TOLERANCE,
): Comparison {
  const [before, after] = [distinctRuns(allBefore), distinctRuns(allAfter)]
  const isSameRate = offeredText(before) === offeredText(after)
  const isSearch = [...before, ...after].some(({ result }) => result.search !== null)
  const isJudged = (name: string) => (isSameRate && !isSearch) || name === 'carriedPerSecond'
  const compared = RUN_METRICS.filter(({ isDetail }) => !isDetail).flatMap((metric) =>
    comparedMetric(metric, before, after, tolerance).map((each) => ({ metric, each })),
  )
  // A figure without an interval confirms nothing, and is in the way only if it looks worse.
  const judged = compared.filter(({ metric: { better, name }, each: { effect } }) => {
    const worsening = better === 'higher' ? -effect.value : effect.value
    const hasInterval = effect.high < EFFECT_MAX || name === 'carriedPerSecond'
    return better && isJudged(name) && (hasInterval || worsening > SINGLE_RUN_SHARE)
  })
  const byLoss = isSameRate
    ? (outcomeBy(hasLoss, before, after) ?? outcomeBy(hasNotRecovered, before, after))
    : null
  const isTold = ![...before, ...after].some(hasNotRecovered)
  const byMetrics = isTold ? overall(judged.map(({ each }) => each)) : 'cannotTell'
  const copies = [...allBefore, ...allAfter].filter((run) => ![...before, ...after].includes(run))
  return {
    format: COMPARISON_FORMAT,
    method: METHOD,
    tolerance,
    before: before.map(({ name }) => name),
    after: after.map(({ name }) => name),
    metrics: compared.map(({ metric, each }) =>
      metric.better && !isJudged(metric.name) ? { ...each, outcome: 'cannotTell' } : each,
    ),
    differences: differencesOf(before, after),
    warnings: [
      ...warningsOf(before, after),
      ...copies.map(({ name }) => `${name}: it repeats another run of its side, and is left out`),
    ],
    verdicts: { before: listVerdicts(before), after: listVerdicts(after) },
    outcome: compareVerdicts(before, after, silenceOutcome(before, after) ?? byLoss ?? byMetrics),
  }
}

function listVerdicts(side: readonly NamedResult[]): Verdict['kind'][] {
  return [...new Set(side.map(({ result }) => result.verdict.kind))]
}

/** The verdicts that judge a testnet, from the worst to the best. */
const RANKED_VERDICTS: readonly Verdict['kind'][] = ['failed', 'overloaded', 'passed']

/** The outcome by the worst verdict of each side. Only sides that are level go by their figures. */
function compareVerdicts(
  before: readonly NamedResult[],
  after: readonly NamedResult[],
  byFigures: Comparison['outcome'],
): Comparison['outcome'] {
  const rank = (side: readonly NamedResult[]): number => {
    const kinds = listVerdicts(side)
    const worst = RANKED_VERDICTS.findIndex((kind) => kinds.includes(kind))
    // A side with a run that judges nothing has not passed.
    return RANKED_VERDICTS[worst] === 'passed' && kinds.length > 1 ? -1 : worst
  }
  const rankBefore = rank(before)
  const rankAfter = rank(after)
  if (rankBefore === rankAfter) return byFigures
  if (rankBefore < 0 || rankAfter < 0) return byFigures === 'worse' ? 'worse' : 'cannotTell'
  // The limits of an overloaded run are not judged, so it is not known to be better than a failed
  // one.
  if (RANKED_VERDICTS[rankAfter] === 'overloaded' && rankBefore < rankAfter) return 'cannotTell'
  return rankAfter < rankBefore ? 'worse' : 'better'
}

/** A run that is named twice, or simulated twice from one seed, would feign certainty. */
function distinctRuns(side: readonly NamedResult[]): readonly NamedResult[] {
  const keyOf = ({ result }: NamedResult) =>
    JSON.stringify(result.simulated ? RUN_METRICS.map(({ of }) => of(result)) : result)
  return [...Map.groupBy(side, keyOf).values()].flatMap(([first]) => first ?? [])
}

/** The mean rates of a side's schedules, which unlike the counted ones do not vary by chance. */
function offeredText(side: readonly NamedResult[]): string {
  const rates = side.map(({ result }) => {
    const { process, schedule } = result.configuration.arrivals
    if (process === 'recorded' || process === 'saturation') return process
    const arrivals = { process, schedule }
    return `${Number(((1_000 * expectedCount(arrivals)) / scheduleMs(arrivals)).toFixed(1))}/s`
  })
  return [...new Set(rates)].sort().join(', ')
}

/** The outcome when a side committed nothing; null when both sides committed something. */
function silenceOutcome(
  before: readonly NamedResult[],
  after: readonly NamedResult[],
): Comparison['outcome'] | null {
  const isSilent = (side: readonly NamedResult[]) =>
    side.every(({ result }) => result.committedPerSecond === 0)
  if (isSilent(before)) return isSilent(after) ? 'cannotTell' : 'better'
  return isSilent(after) ? 'worse' : null
}

/** More transactions were lost than the run's criteria allow. */
function hasLoss({ result }: NamedResult): boolean {
  return result.counts.lost > result.configuration.criteria.lostMax
}

function hasHigherKnee({ result: { search } }: NamedResult): boolean {
  return search !== null && isKneeHigher(search.limit)
}

/** The load ended before the testnet had recovered from a fault. */
function hasNotRecovered({ result }: NamedResult): boolean {
  return RUN_METRICS.some(({ of }) => of(result) === Infinity)
}

/** The outcome when every run of one side has a flaw and none of the other; else null. */
function outcomeBy(
  hasFlaw: (run: NamedResult) => boolean,
  before: readonly NamedResult[],
  after: readonly NamedResult[],
): Comparison['outcome'] | null {
  if (after.every(hasFlaw) && !before.some(hasFlaw)) return 'worse'
  return before.every(hasFlaw) && !after.some(hasFlaw) ? 'better' : null
}

/** A sample of one metric: its value, its uncertainty, and the number of observations behind it. */
interface Side {
  readonly value: number
  readonly variance: number
  readonly degrees: number
  readonly runs: number
  /** The interval of a side's only run. */
  readonly interval?: Estimate
}

/** Gives a single run's metric the variance that one end of its confidence interval implies. */
function towards(end: 'low' | 'high', side: Side): Side {
  const { interval, value, degrees } = side
  if (interval === undefined) return side
  return { ...side, variance: ((interval[end] - value) / studentQuantile95(degrees)) ** 2 }
}

function comparedMetric(
  metric: RunMetric,
  before: readonly NamedResult[],
  after: readonly NamedResult[],
  tolerance: number,
): readonly ComparedMetric[] {
  const [a, b] = [sideOf(metric, before), sideOf(metric, after)]
  if (a === null || b === null) return []
  // The interval of a percentile is skewed, so each end of the change has its own width.
  const unknown = Math.min(a.runs, b.runs) === 1 ? SINGLE_RUN_SHARE * Math.min(a.value, b.value) : 0
  // A search that did not find the limit has no upper bound.
  const isOpen = (runs: readonly NamedResult[]) =>
    metric.name === 'carriedPerSecond' && runs.some(hasHigherKnee)
  const down = isOpen(before)
    ? Infinity
    : unknown + differenceOf(towards('high', a), towards('low', b))
  const up = isOpen(after)
    ? Infinity
    : unknown + differenceOf(towards('low', a), towards('high', b))
  // A change from 0 is measured against where it leads.
  const scale = a.value || b.value || 1
  const effect = {
    value: (b.value - a.value) / scale,
    // No metric is negative, so none can fall by more than all of it.
    low: Math.max(-1, (b.value - a.value - down) / scale),
    high: (b.value - a.value + up) / scale,
    confidence: CONFIDENCE,
  }
  // Latency leaves out the lost transactions, which waited longest: it is only a lower bound.
  const isLatency = metric.unit === 'ms'
  const isBound = isLatency && (b.value < a.value ? after : before).some(hasLoss)
  const judged = isBound ? 'cannotTell' : outcomeOf(effect, metric.better === 'higher', tolerance)
  const outcome = !metric.better && (judged === 'better' || judged === 'worse') ? 'differs' : judged
  const interval = Number.isFinite(up)
    ? `${signedPercentText(effect.low)} to ${signedPercentText(effect.high)}`
    : 'no interval from one run'
  const range = isOpen([...before, ...after]) ? 'a search did not find the limit' : interval
  return [
    {
      name: metric.name,
      before: { value: a.value, runs: a.runs, uncertainty: uncertaintyOf(a) },
      after: { value: b.value, runs: b.runs, uncertainty: uncertaintyOf(b) },
      // JSON has no infinity: an unbounded change is reported as the largest number.
      effect: { ...effect, high: Math.min(EFFECT_MAX, effect.high) },
      outcome,
      text:
        a.value === 0 && b.value > 0 ? 'from 0' : `${signedPercentText(effect.value)} (${range})`,
    },
  ]
}

/**
 * Estimates a metric for one side. The variance comes from its runs if there are several, and
 * otherwise from the batch means of its run. It is infinite for a figure without an interval.
 */
function sideOf(metric: RunMetric, results: readonly NamedResult[]): Side | null {
  const found = results.flatMap(({ result }) => {
    const [value, interval] = [metric.of(result), metric.intervalOf?.(result)]
    return value === null ? [] : [interval ?? value]
  })
  const values = found.map((each) => (typeof each === 'number' ? each : each.value))
  if (found.length === 0 || values.includes(Infinity)) return null
  const [only] = found
  if (found.length === 1 && only !== undefined) {
    if (typeof only === 'number')
      return { value: only, variance: Number.POSITIVE_INFINITY, degrees: 1, runs: 1 }
    // At least ten batches stand behind an interval.
    const degrees = 9
    const half = (only.high - only.low) / 2
    return {
      value: only.value,
      variance: (half / studentQuantile95(degrees)) ** 2,
      degrees,
      runs: 1,
      interval: only,
    }
  }
  // Searches try the same rates, so they can agree more closely than any of them knows its result.
  const steps = results.flatMap(({ result: { search } }) =>
    search?.knee ? (search.knee.missed ?? search.knee.carried) - search.knee.carried : [],
  )
  const step = metric.name === 'carriedPerSecond' ? meanOf(steps) : 0
  return {
    value: meanOf(values),
    variance: varianceOf(values) / values.length + step ** 2 / 12,
    degrees: values.length - 1,
    runs: values.length,
  }
}

function uncertaintyOf({ variance }: Side): number | null {
  return Number.isFinite(variance) ? Math.sqrt(variance) : null
}

/** Half of the interval of the difference, by Welch and Satterthwaite. */
function differenceOf(a: Side, b: Side): number {
  const variance = a.variance + b.variance
  if (variance === 0) return 0
  if (!Number.isFinite(variance)) return Number.POSITIVE_INFINITY
  const degrees = variance ** 2 / (a.variance ** 2 / a.degrees + b.variance ** 2 / b.degrees)
  return studentQuantile95(Math.max(1, Math.floor(degrees))) * Math.sqrt(variance)
}

function outcomeOf(
  { low, high }: { readonly low: number; readonly high: number },
  isMoreBetter: boolean,
  tolerance: number,
): ComparedMetric['outcome'] {
  if (low >= -tolerance && high <= tolerance) return 'same'
  if (low > 0 && high > tolerance) return isMoreBetter ? 'better' : 'worse'
  if (high < 0 && low < -tolerance) return isMoreBetter ? 'worse' : 'better'
  return 'cannotTell'
}

function overall(metrics: readonly ComparedMetric[]): Comparison['outcome'] {
  const outcomes = new Set(metrics.map(({ outcome }) => outcome))
  if (outcomes.has('worse')) return 'worse'
  if (outcomes.size === 0 || outcomes.has('cannotTell')) return 'cannotTell'
  return outcomes.has('better') ? 'better' : 'same'
}

function warningsOf(before: readonly NamedResult[], after: readonly NamedResult[]): string[] {
  const all = [...before, ...after]
  const warnings = all
    .filter(({ result }) => result.verdict.kind !== 'passed')
    .map(({ name, result }) => `${name}: its verdict is ${result.verdict.kind}`)
  for (const { name, result } of all) {
    const { lost, sent } = result.counts
    if (lost > 0)
      warnings.push(
        `${name}: it lost ${lost} of ${sent} transactions, which are not included in its latency`,
      )
    if (hasNotRecovered({ name, result }))
      warnings.push(`${name}: its load ended before the testnet had recovered from a fault`)
    const marks = figureMarksOf(result)
    if (marks.length > 0) warnings.push(`${name}: its figures are in doubt (${marks.join(', ')})`)
    if (result.resharding === null) continue
    const { mainStage, stages } = result.resharding
    warnings.push(
      `${name}: the testnet was resharded during the run; stage ${mainStage + 1} of ` +
        `${stages.length} is compared`,
    )
  }
  const differing = (what: string, of: (result: LoadResult) => unknown): void => {
    const values = new Set(all.map(({ result }) => JSON.stringify(of(result))))
    if (values.size > 1) warnings.push(`The runs differ in ${what}`)
  }
  differing('size', ({ configuration }) => [configuration.shards, configuration.validatorsPerShard])
  differing('signature scheme', ({ configuration }) => configuration.certificates)
  differing('workload', ({ configuration: { workload } }) => {
    const { profile, settings, fee, validityHeights, sha256, placement } = workload
    return [profile, settings, fee, validityHeights, sha256, placement?.sha256, workload.replay]
  })
  differing('kind: only some are simulated', ({ simulated }) => simulated === undefined)
  differing(
    'mode: only some ran in dense mode',
    ({ configuration }) => configuration.mode === 'dense',
  )
  differing('chain, or finality setting', ({ chain }) => [
    chain?.kind,
    chain?.finality,
    chain?.quorum,
  ])
  const [a, b] = [offeredText(before), offeredText(after)]
  if (a === b) differing('arrivals', ({ configuration }) => configuration.arrivals)
  else if (all.some(({ result }) => result.search === null))
    warnings.push(
      `The runs have different rates (${a} against ${b}), so their figures are not judged`,
    )
  return warnings
}

function differencesOf(
  before: readonly NamedResult[],
  after: readonly NamedResult[],
): Comparison['differences'] {
  const factsOf = ({ result: { configuration } }: NamedResult) => {
    const { placement } = configuration.workload
    const placed = placement ? [{ name: 'account placement', value: placement.name }] : []
    return [...placed, ...configuration.facts]
  }
  const names = new Set([...before, ...after].flatMap(factsOf).map(({ name }) => name))
  return [...names].flatMap((name) => {
    const valueOf = (run: NamedResult) => factsOf(run).find((fact) => fact.name === name)?.value
    const valuesOf = (runs: readonly NamedResult[]) => [
      ...new Set(runs.map((run) => valueOf(run) ?? 'not recorded')),
    ]
    if (valuesOf([...before, ...after]).length === 1) return []
    return [{ name, before: valuesOf(before), after: valuesOf(after) }]
  })
}

const EFFECT_MAX = 1e6

function signedPercentText(share: number): string {
  if (share >= EFFECT_MAX) return 'anything above'
  return `${share >= 0 ? '+' : ''}${(100 * share).toFixed(1)} %`
}
