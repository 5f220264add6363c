import { z } from 'zod'
import { CONFIDENCE } from '../analysis/distributions.ts'
import {
  geometricMeanOf,
  HISTORY_RUNS_MIN,
  type HistoryOptions,
  predictRatioRange,
} from '../analysis/history.ts'
import { meanOf } from '../analysis/moments.ts'
import {
  type Change,
  estimatePairedChange,
  findSmallestDetectableChange,
  type Pair,
} from '../analysis/paired.ts'
import type { LoadResult } from '../result/result.ts'
import { isKneeLowerBound } from '../result/search-shape.ts'
import { Verdict } from '../result/verdict-shape.ts'
import {
  haveOneSetup,
  listDifferingFacts,
  listWarnings,
  type NamedResult,
  selectHistory,
  selectOtherRuns,
} from './compared-runs.ts'
import { RUN_METRICS, type RunMetric, findRunMetric } from './run-metrics.ts'

/** The format version of the output of `report diff --json`. */
const COMPARISON_FORMAT = 6

const verdicts = z.array(Verdict.shape.kind)
const outcomes = ['better', 'worse', 'same', 'expected', 'undecided'] as const
const mean = z
  .number()
  .nullable()
  .describe('The mean of that side, geometric beside a ratio; null if a run saw no end.')
const end = z.number().nullable()

const Metric = z.strictObject({
  name: z.string().describe('The name of its column in the CSV of a sweep.'),
  before: mean,
  after: mean,
  change: z
    .strictObject({ kind: z.enum(['ratio', 'difference']), value: z.number(), low: end, high: end })
    .nullable()
    .describe('From the first side to the second, with its interval. An open end is null.'),
  expected: z
    .strictObject({ low: z.number(), high: z.number() })
    .optional()
    .describe('Without pairs: the range of ratios that the runs of the first side lead to expect.'),
  isJudged: z.boolean().describe('Whether it decides the outcome.'),
  outcome: z
    .enum([...outcomes, 'differs'])
    .describe('A metric of which neither more nor less is better differs, or is the same.'),
})

/**
 * Schema of a comparison of runs, as `compareRuns` returns it and `report diff --json` writes it:
 * each metric's change and outcome.
 */
export const Comparison = z.strictObject({
  format: z.literal([5, COMPARISON_FORMAT]),
  rule: z
    .enum(['pairs', 'history', 'factor'])
    .optional()
    .describe('By pairs, by the spread of the first side, or by a fixed factor. Not in format 5.'),
  tolerance: z.number().describe('A relative change below this fraction counts as no change.'),
  before: z.array(z.string()),
  after: z.array(z.string()),
  pairs: z.int().min(0).describe('Rounds of one sweep, or pairs of simulations.'),
  metrics: z.array(Metric),
  sensitivity: z
    .strictObject({
      metric: z.string(),
      share: z.number(),
      smallerShare: z.number(),
      roundsNeeded: end,
    })
    .nullable()
    .describe(
      'The change that the noisiest judged metric would show, and the rounds for a smaller one.',
    ),
  differences: z
    .array(
      z.strictObject({ name: z.string(), before: z.array(z.string()), after: z.array(z.string()) }),
    )
    .describe(
      'Facts, such as faults, image or machines, that are not the same in all runs: the values of each side.',
    ),
  warnings: z.array(z.string()).describe('Why the sides may not be comparable.'),
  verdicts: z
    .strictObject({ before: verdicts, after: verdicts })
    .describe('The distinct verdicts of each side, which decide before any metric.'),
  outcome: z.enum(outcomes),
})
export type Comparison = z.infer<typeof Comparison>
/** One metric of a comparison. */
export type ComparedMetric = Comparison['metrics'][number]

/** The options of `compareRuns`: the tolerance, and the metrics that decide the outcome. */
export interface CompareOptions {
  /** A relative change below this fraction counts as no change. */
  readonly tolerance: number
  /** The names of the metrics that decide the outcome; by default median latencies and CPU time. */
  readonly judged?: readonly string[] | undefined
  /**
   * The number of comparisons over which the 95 % confidence is shared (Bonferroni), this one
   * included.
   */
  readonly comparisons?: number
}

type RunPair = readonly [before: LoadResult, after: LoadResult]

const CARRIED = 'carriedPerSecond'
const CPU = 'cpuUsPerTransaction'
/** Matches the names of the median latencies. Outside a search, they and CPU decide by default. */
const MEDIAN = /P50Ms$/

/**
 * Compares two sides of one or more runs each. The verdicts of the runs come first
 * (`compareVerdicts`). If they do not decide, the outcome is that of the worst judged metric.
 *
 * Metrics are judged in pairs (`../analysis/paired.ts`) of runs from one round of a sweep, or of
 * simulations, which have no drift. A metric is better or worse if its interval excludes no change
 * and its estimate lies beyond the tolerance, and the same if its interval lies within the
 * tolerance. The judged intervals are widened so that all hold together at 95 % (Bonferroni).
 *
 * Without pairs, the first side is the history of the second (`../analysis/history.ts`). A metric
 * is then as expected, or better or worse if it lies outside the range that the history gives.
 */
export function compareRuns(
  allBefore: readonly NamedResult[],
  allAfter: readonly NamedResult[],
  { tolerance, judged, comparisons = 1 }: CompareOptions,
): Comparison {
  const given = distinctRuns(allBefore)
  const after = distinctRuns(allAfter)
  const others = selectOtherRuns(given, after)
  const pairs = pairRuns(others.runs, after)
  const history = pairs.length === 0 ? selectHistory(others.runs, after) : null
  const before = history?.runs ?? others.runs
  const hasSpread = before.length >= HISTORY_RUNS_MIN && haveOneSetup(before)
  const isSearch = [...before, ...after].some(({ result }) => result.search !== null)
  const isJudged = (name: string): boolean =>
    // The other figures of a search depend on the rate that it has found.
    name === CARRIED ||
    (judged?.includes(name) ?? (!isSearch && (MEDIAN.test(name) || name === CPU)))
  const hasBoth = ({ of }: RunMetric) =>
    [before, after].every((side) => side.some(({ result }) => of(result) !== null))
  // The other figures of a search are those of a trial, whose rate is not the same on both sides.
  const isShown = ({ name, isDetail, isCause }: RunMetric) =>
    isSearch ? name === CARRIED : isCause || !isDetail
  const listed = RUN_METRICS.filter(
    (each) => hasBoth(each) && (isShown(each) || isJudged(each.name)),
  )
  const deciding = listed.filter(({ name }) => isJudged(name))
  const shared = Math.max(1, comparisons * deciding.length)
  const confidence = 1 - (1 - CONFIDENCE) / shared
  const metrics = listed.map((metric): ComparedMetric => {
    const figures = isJudged(metric.name) ? shared : 1
    const compared =
      pairs.length === 0
        ? compareWithHistory(metric, [before, after], { hasSpread, tolerance, figures })
        : comparePairs(metric, pairs, tolerance, 1 - (1 - CONFIDENCE) / figures)
    // If only the first side recovered from a fault, that is judged whichever metrics were chosen.
    const isEndless =
      (compared.after === null && compared.outcome === 'worse') ||
      readPairs(metric, pairs).some(([one, other]) => one < other && other === Infinity)
    return { name: metric.name, isJudged: isJudged(metric.name) || isEndless, ...compared }
  })
  const wanted = judged ?? (isSearch ? [] : listWantedMetrics([before, after], deciding))
  const missing = wanted.filter(
    (name) => !deciding.some((each) => each.name === name) || (history && isLacking(name, after)),
  )
  const found = metrics.flatMap((each) => (each.isJudged ? each.outcome : []))
  const copies = [...allBefore, ...allAfter].filter((run) => ![...given, ...after].includes(run))
  return {
    format: COMPARISON_FORMAT,
    rule: pairs.length > 0 ? 'pairs' : hasSpread ? 'history' : 'factor',
    tolerance,
    before: before.map(({ name }) => name),
    after: after.map(({ name }) => name),
    pairs: pairs.length,
    metrics,
    sensitivity: findWorstSensitivity(deciding, pairs, tolerance, confidence),
    differences: listDifferingFacts(before, after),
    warnings: [
      ...missing.map((name) => `${name} cannot be judged, since it was not measured on both sides`),
      ...others.warnings,
      ...(history?.warnings ?? []),
      ...listWarnings(before, after),
      ...copies.map(({ name }) => `${name}: it repeats another run of its side, and is left out`),
    ],
    verdicts: { before: listVerdicts(before), after: listVerdicts(after) },
    outcome: compareVerdicts(
      before,
      after,
      combineOutcomes(missing.length > 0 || others.isLone ? [...found, 'undecided'] : found),
    ),
  }
}

/**
 * Lists the metrics without which a comparison is undecided by default: a CPU time that any run
 * has, each median latency that is usual for the setup, and at least one.
 */
function listWantedMetrics([before, after]: Sides, deciding: readonly RunMetric[]): string[] {
  const all = [...before, ...after]
  const hasCpu = all.some(({ result }) => findRunMetric(CPU).of(result) !== null)
  const medians = RUN_METRICS.map(({ name }) => name).filter((name) => MEDIAN.test(name))
  const isUsual = (name: string) =>
    before.every(({ result }) => findRunMetric(name).of(result) !== null)
  const usual = haveOneSetup(all) ? medians.filter(isUsual) : []
  const shared = medians.filter((name) => deciding.some((each) => each.name === name))
  return [
    ...(usual.length > 0 ? usual : [...shared, ...medians].slice(0, 1)),
    ...(hasCpu ? [CPU] : []),
  ]
}

/** Whether a run of a side has passed without a metric. */
function isLacking(name: string, side: readonly NamedResult[]): boolean {
  const { of } = findRunMetric(name)
  return side.some(({ result }) => result.verdict.kind === 'passed' && of(result) === null)
}

/**
 * Pairs each run before with a run after for a comparison: by the round of their sweep, or for
 * simulations in the order of their seeds.
 */
function pairRuns(
  before: readonly NamedResult[],
  after: readonly NamedResult[],
): readonly RunPair[] {
  const sort = (side: readonly NamedResult[]) =>
    side
      .map(({ result }) => result)
      .filter(isValid)
      .sort((a, b) => a.configuration.workload.seed - b.configuration.workload.seed)
  const others = sort(after)
  const isSimulated = [...before, ...after].every(({ result }) => result.simulated !== undefined)
  const pairs = sort(before).flatMap((one, index): readonly RunPair[] => {
    const ofRound = others.filter(({ round }) => round !== undefined && round === one.round)
    const other = ofRound.length === 1 ? ofRound[0] : isSimulated ? others[index] : undefined
    return other === undefined ? [] : [[one, other]]
  })
  // A side with several points of one round is not a single system, so nothing is paired.
  return new Set(pairs.map(([, other]) => other)).size === pairs.length ? pairs : []
}

function isValid({ verdict }: LoadResult): boolean {
  return verdict.kind !== 'invalid' && verdict.kind !== 'aborted'
}

function listVerdicts(side: readonly NamedResult[]): Verdict['kind'][] {
  return [...new Set(side.map(({ result }) => result.verdict.kind))]
}

/** The verdicts that judge a testnet, from the worst to the best. */
const RANKED_VERDICTS: readonly Verdict['kind'][] = ['failed', 'overloaded', 'passed']

/** Decides the outcome by the worst verdict of each side, and by the figures if those are equal. */
function compareVerdicts(
  before: readonly NamedResult[],
  after: readonly NamedResult[],
  byFigures: Comparison['outcome'],
): Comparison['outcome'] {
  const rank = (side: readonly NamedResult[]): number => {
    const kinds = listVerdicts(side)
    const worst = RANKED_VERDICTS.findIndex((kind) => kinds.includes(kind))
    // A side with an inconclusive run has not passed.
    return RANKED_VERDICTS[worst] === 'passed' && kinds.length > 1 ? -1 : worst
  }
  const rankBefore = rank(before)
  const rankAfter = rank(after)
  if (rankBefore === rankAfter) return byFigures
  if (rankBefore < 0 || rankAfter < 0) return byFigures === 'worse' ? 'worse' : 'undecided'
  // The limits of an overloaded run are not judged, so it is not known to be better than a failed
  // one.
  if (RANKED_VERDICTS[rankAfter] === 'overloaded' && rankBefore < rankAfter) return 'undecided'
  // One bad run of the first side excuses no slowdown of the second.
  return rankAfter < rankBefore || byFigures === 'worse' ? 'worse' : 'better'
}

/**
 * Drops runs that are named twice or simulated twice from one seed, which would overstate
 * certainty.
 */
function distinctRuns(side: readonly NamedResult[]): readonly NamedResult[] {
  const runKey = ({ result }: NamedResult) =>
    JSON.stringify(result.simulated ? RUN_METRICS.map(({ of }) => of(result)) : result)
  return [...Map.groupBy(side, runKey).values()].flatMap(([first]) => first ?? [])
}

/**
 * Whether a run's true figure may be higher: a search that did not find the limit has no upper
 * bound, and latency leaves out lost transactions.
 */
function mayBeHigher({ name, unit }: RunMetric, { search, counts }: LoadResult): boolean {
  if (name === CARRIED) return search !== null && isKneeLowerBound(search.limit)
  return unit === 'ms' && counts.lost > 0
}

const finiteOrNull = (figure: number): number | null => (Number.isFinite(figure) ? figure : null)

type Compared = Pick<ComparedMetric, 'before' | 'after' | 'change' | 'expected' | 'outcome'>

type Sides = readonly [before: readonly NamedResult[], after: readonly NamedResult[]]

/** Compares the mean of the runs after with the range that the runs before lead to expect. */
function compareWithHistory(metric: RunMetric, sides: Sides, options: HistoryOptions): Compared {
  const figures = sides.map((side) => side.flatMap(({ result }) => metric.of(result) ?? []))
  const hasRatio = figures.flat().every((figure) => figure > 0)
  const [before = 0, after = 0] = figures.map(hasRatio ? geometricMeanOf : meanOf)
  const means = { before: finiteOrNull(before), after: finiteOrNull(after) }
  if (means.before === null) return { ...means, change: null, outcome: 'undecided' }
  if (means.after === null) return { ...means, change: null, outcome: 'worse' }
  const change = storeChange(estimatePairedChange([[before, after]]))
  if (!sides.every((side) => side.some(({ result }) => isValid(result))))
    return { ...means, change, outcome: 'undecided' }
  if (before === after && !hasRatio) return { ...means, change, outcome: 'expected' }
  if (!hasRatio) return { ...means, change, outcome: metric.better ? 'undecided' : 'differs' }
  const expected = predictRatioRange(figures[0] ?? [], options)
  const isHigher = after / before >= expected.high
  const isLower = after / before <= expected.low
  if (!isHigher && !isLower) return { ...means, change, expected, outcome: 'expected' }
  const isOpen = sides[isHigher ? 0 : 1].some(({ result }) => mayBeHigher(metric, result))
  return {
    ...means,
    change,
    expected,
    outcome: isOpen ? 'undecided' : judgeDirection(isHigher, metric),
  }
}

function readPairs({ of }: RunMetric, pairs: readonly RunPair[]): readonly Pair[] {
  return pairs.flatMap(([one, other]): readonly Pair[] => {
    const baseline = of(one)
    const figure = of(other)
    return baseline === null || figure === null ? [] : [[baseline, figure]]
  })
}

/**
 * Finds the mean relative step between the rates that searches tried. They all try the same rates,
 * so their results can agree more closely than their precision.
 */
function findResolution({ name }: RunMetric, pairs: readonly RunPair[]): number {
  const knees = name === CARRIED ? pairs.flat().flatMap(({ search }) => search?.knee ?? []) : []
  const steps = knees.map(
    ({ value, estimate, carried = value, missed = estimate?.high }) =>
      (missed ?? carried) / carried - 1,
  )
  return steps.length === 0 ? 0 : meanOf(steps)
}

function comparePairs(
  metric: RunMetric,
  runs: readonly RunPair[],
  tolerance: number,
  confidence: number,
): Compared {
  const pairs = readPairs(metric, runs)
  // Geometric means have the ratio that is shown beside them.
  const average = (figures: readonly number[]): number =>
    pairs.flat().every((figure) => figure > 0) ? geometricMeanOf(figures) : meanOf(figures)
  const before = average(pairs.map(([figure]) => figure))
  const after = average(pairs.map(([, figure]) => figure))
  const means = { before: finiteOrNull(before), after: finiteOrNull(after) }
  if (means.before === null || means.after === null) {
    // A side that never recovered is worse than one that always did.
    const isWorse = means.before !== null && pairs.every(([, figure]) => figure === Infinity)
    const isBetter = means.after !== null && pairs.every(([figure]) => figure === Infinity)
    const outcome = isWorse ? 'worse' : isBetter ? 'better' : 'undecided'
    return { ...means, change: null, outcome }
  }
  const resolution = findResolution(metric, runs)
  const change = {
    ...estimatePairedChange(pairs, { confidence, resolution }),
    ...boundSinglePair(metric, runs),
  }
  if (runs.some(([one]) => mayBeHigher(metric, one)))
    change.low = change.kind === 'ratio' ? 0 : -Infinity
  if (runs.some(([, other]) => mayBeHigher(metric, other))) change.high = Infinity
  const margin = change.kind === 'ratio' ? tolerance : tolerance * Math.max(before, after)
  return { ...means, change: storeChange(change), outcome: judgeChange(change, margin, metric) }
}

/**
 * Computes the confidence interval of a metric's ratio between a single pair of simulations, from
 * the intervals within its two runs.
 */
function boundSinglePair({ intervalOf }: RunMetric, [only, ...others]: readonly RunPair[]) {
  if (only === undefined || others.length > 0 || only.some(({ simulated }) => !simulated)) return {}
  const [before, after] = only.map((result) => intervalOf?.(result))
  if (!before || !after || before.low <= 0 || after.low <= 0) return {}
  return { low: after.low / before.high, high: after.high / before.low }
}

function storeChange({ kind, value, low, high }: Change): ComparedMetric['change'] {
  const isOpenBelow = kind === 'ratio' && low === 0
  return { kind, value, low: isOpenBelow ? null : finiteOrNull(low), high: finiteOrNull(high) }
}

function judgeChange(change: Change, margin: number, metric: RunMetric): ComparedMetric['outcome'] {
  const none = change.kind === 'ratio' ? 1 : 0
  if (change.low >= none - margin && change.high <= none + margin) return 'same'
  const isHigher = change.low > none && change.value > none + margin
  const isLower = change.high < none && change.value < none - margin
  return isHigher || isLower ? judgeDirection(isHigher, metric) : 'undecided'
}

function judgeDirection(isHigher: boolean, { better }: RunMetric): ComparedMetric['outcome'] {
  if (better === undefined) return 'differs'
  return isHigher === (better === 'higher') ? 'better' : 'worse'
}

function combineOutcomes(found: readonly ComparedMetric['outcome'][]): Comparison['outcome'] {
  if (found.includes('worse')) return 'worse'
  if (found.length === 0 || found.includes('undecided')) return 'undecided'
  if (found.includes('better')) return 'better'
  return found.includes('expected') ? 'expected' : 'same'
}

function findWorstSensitivity(
  metrics: readonly RunMetric[],
  runs: readonly RunPair[],
  tolerance: number,
  confidence: number,
): Comparison['sensitivity'] {
  const all = metrics.flatMap((metric) => {
    const options = { confidence, resolution: findResolution(metric, runs) }
    const found = findSmallestDetectableChange(readPairs(metric, runs), tolerance, options)
    return found === null || !Number.isFinite(found.share) ? [] : { metric: metric.name, ...found }
  })
  return all.sort((a, b) => b.share - a.share)[0] ?? null
}
