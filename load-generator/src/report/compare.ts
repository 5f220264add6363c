import { z } from 'zod'
import { CONFIDENCE } from '../analysis/distributions.ts'
import { meanOf } from '../analysis/moments.ts'
import {
  type Change,
  estimatePairedChange,
  findSmallestDetectableChange,
  type Pair,
} from '../analysis/paired.ts'
import { listRunDoubts, listSetupCaveats } from '../verdict/caveats.ts'
import type { LoadResult } from '../result/result.ts'
import { isKneeLowerBound } from '../result/search-shape.ts'
import { Verdict } from '../result/verdict-shape.ts'
import { expectedArrivalCount, scheduleMs } from '../workload/arrivals/arrivals.ts'
import { RUN_METRICS, type RunMetric, findRunMetric } from './run-metrics.ts'

/** The format version of the output of `report diff --json`. */
const COMPARISON_FORMAT = 5

const verdicts = z.array(Verdict.shape.kind)
const outcomes = ['better', 'worse', 'same', 'undecided'] as const
const mean = z
  .number()
  .nullable()
  .describe('The mean of that side, geometric beside a ratio of pairs; null if a run saw no end.')
const end = z.number().nullable()

const Metric = z.strictObject({
  name: z.string().describe('The name of its column in the CSV of a sweep.'),
  before: mean,
  after: mean,
  change: z
    .strictObject({ kind: z.enum(['ratio', 'difference']), value: z.number(), low: end, high: end })
    .nullable()
    .describe('From the first side to the second, with its interval. An open end is null.'),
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
  format: z.literal(COMPARISON_FORMAT),
  tolerance: z.number().describe('A relative change below this fraction counts as no change.'),
  before: z.array(z.string()),
  after: z.array(z.string()),
  pairs: z
    .int()
    .min(0)
    .describe('Rounds of one sweep, or pairs of simulations. Without any, no metric is judged.'),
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
      'Facts, such as image or machines, that are not the same in all runs: the values of each side.',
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

/** A result with the name, such as its file, under which a comparison lists it. */
export interface NamedResult {
  readonly name: string
  readonly result: LoadResult
}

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
/**
 * Matches the names of the metrics that decide a comparison of runs by default, outside a search:
 * median latencies and CPU time.
 */
const JUDGED = /P50Ms$|^cpuUsPerTransaction$/

/**
 * Compares two sides of one or more runs each. The verdicts of the runs come first
 * (`compareVerdicts`). If they do not decide, the outcome is that of the worst judged metric.
 *
 * Metrics are judged only in pairs (`../analysis/paired.ts`): of runs from one round of a sweep, or
 * of simulations, which have no drift. A metric is better or worse if its interval excludes no
 * change and its estimate lies beyond the tolerance, and the same if its interval lies within the
 * tolerance. The judged intervals are widened so that all hold together at 95 % (Bonferroni).
 */
export function compareRuns(
  allBefore: readonly NamedResult[],
  allAfter: readonly NamedResult[],
  { tolerance, judged, comparisons = 1 }: CompareOptions,
): Comparison {
  const before = distinctRuns(allBefore)
  const after = distinctRuns(allAfter)
  const pairs = pairRuns(before, after)
  const isSearch = [...before, ...after].some(({ result }) => result.search !== null)
  const isJudged = (name: string): boolean =>
    pairs.length > 0 &&
    // The other figures of a search depend on the rate that it has found.
    (name === CARRIED || (judged?.includes(name) ?? (!isSearch && JUDGED.test(name))))
  const hasBoth = ({ of }: RunMetric) =>
    [before, after].every((side) => side.some(({ result }) => of(result) !== null))
  // The other figures of a search are those of a trial, whose rate is not the same on both sides.
  const isShown = ({ name, isDetail }: RunMetric) => !isDetail && (!isSearch || name === CARRIED)
  const listed = RUN_METRICS.filter(
    (each) => hasBoth(each) && (isShown(each) || isJudged(each.name)),
  )
  const deciding = listed.filter(({ name }) => isJudged(name))
  const confidence = 1 - (1 - CONFIDENCE) / Math.max(1, comparisons * deciding.length)
  const metrics = listed.map((metric): ComparedMetric => {
    const level = isJudged(metric.name) ? confidence : CONFIDENCE
    const compared =
      pairs.length === 0
        ? compareMeans(metric, before, after)
        : comparePairs(metric, pairs, tolerance, level)
    // If only the first side recovered from a fault, that is judged whichever metrics were chosen.
    const isEndless = readPairs(metric, pairs).some(
      ([one, other]) => one < other && other === Infinity,
    )
    return { name: metric.name, isJudged: isJudged(metric.name) || isEndless, ...compared }
  })
  const hasCpu = [...before, ...after].some(({ result }) => findRunMetric(CPU).of(result) !== null)
  const wanted = judged ?? (hasCpu && !isSearch && pairs.length > 0 ? [CPU] : [])
  const missing = wanted.filter((name) => !deciding.some((each) => each.name === name))
  const found = metrics.flatMap((each) => (each.isJudged ? each.outcome : []))
  const copies = [...allBefore, ...allAfter].filter((run) => ![...before, ...after].includes(run))
  return {
    format: COMPARISON_FORMAT,
    tolerance,
    before: before.map(({ name }) => name),
    after: after.map(({ name }) => name),
    pairs: pairs.length,
    metrics,
    sensitivity: findWorstSensitivity(deciding, pairs, tolerance, confidence),
    differences: listDifferingFacts(before, after),
    warnings: [
      ...missing.map((name) => `${name} cannot be judged, since it was not measured in pairs`),
      ...listWarnings(before, after),
      ...copies.map(({ name }) => `${name}: it repeats another run of its side, and is left out`),
    ],
    verdicts: { before: listVerdicts(before), after: listVerdicts(after) },
    outcome: compareVerdicts(
      before,
      after,
      combineOutcomes(missing.length > 0 ? [...found, 'undecided'] : found),
    ),
  }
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
      .filter(({ verdict }) => verdict.kind !== 'invalid' && verdict.kind !== 'aborted')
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
 * Formats the mean scheduled rates of the runs on one side of a comparison. Unlike counted rates,
 * they do not vary by chance.
 */
function formatOfferedRates(side: readonly NamedResult[]): string {
  const rates = side.map(({ result }) => {
    const { process, schedule } = result.configuration.arrivals
    if (process === 'recorded' || process === 'saturation') return process
    const arrivals = { process, schedule }
    return `${Number(((1_000 * expectedArrivalCount(arrivals)) / scheduleMs(arrivals)).toFixed(1))}/s`
  })
  return [...new Set(rates)].sort().join(', ')
}

function hasHigherKnee({ search }: LoadResult): boolean {
  return search !== null && isKneeLowerBound(search.limit)
}

/** Whether the load ended before the testnet had recovered from a fault. */
function hasNotRecovered(result: LoadResult): boolean {
  return RUN_METRICS.some(({ of }) => of(result) === Infinity)
}

const finiteOrNull = (figure: number): number | null => (Number.isFinite(figure) ? figure : null)

type Compared = Pick<ComparedMetric, 'before' | 'after' | 'change' | 'outcome'>

/** Compares the means of unpaired runs. The change has no interval, since the drift is unknown. */
function compareMeans({ of }: RunMetric, ...sides: readonly (readonly NamedResult[])[]): Compared {
  const [before = 0, after = 0] = sides.map((side) =>
    meanOf(side.flatMap((run) => of(run.result) ?? [])),
  )
  const isFinite = Number.isFinite(before + after)
  const change = isFinite ? storeChange(estimatePairedChange([[before, after]])) : null
  return { before: finiteOrNull(before), after: finiteOrNull(after), change, outcome: 'undecided' }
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
    pairs.flat().every((figure) => figure > 0)
      ? Math.exp(meanOf(figures.map(Math.log)))
      : meanOf(figures)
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
  // A search that did not find the limit has no upper bound, and latency leaves out lost
  // transactions.
  const isTooLow = (result: LoadResult): boolean =>
    metric.name === CARRIED ? hasHigherKnee(result) : metric.unit === 'ms' && result.counts.lost > 0
  if (runs.some(([one]) => isTooLow(one))) change.low = change.kind === 'ratio' ? 0 : -Infinity
  if (runs.some(([, other]) => isTooLow(other))) change.high = Infinity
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

function judgeChange(
  change: Change,
  margin: number,
  { better }: RunMetric,
): ComparedMetric['outcome'] {
  const none = change.kind === 'ratio' ? 1 : 0
  if (change.low >= none - margin && change.high <= none + margin) return 'same'
  const isHigher = change.low > none && change.value > none + margin
  const isLower = change.high < none && change.value < none - margin
  if (!isHigher && !isLower) return 'undecided'
  if (better === undefined) return 'differs'
  return isHigher === (better === 'higher') ? 'better' : 'worse'
}

function combineOutcomes(found: readonly ComparedMetric['outcome'][]): Comparison['outcome'] {
  if (found.includes('worse')) return 'worse'
  if (found.length === 0 || found.includes('undecided')) return 'undecided'
  return found.includes('better') ? 'better' : 'same'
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

function listRemarks(result: LoadResult): readonly string[] {
  const { verdict, counts, resharding } = result
  const marks = listRunDoubts(result)
  const remarks = [
    verdict.kind !== 'passed' && `its verdict is ${verdict.kind}`,
    counts.lost > 0 &&
      `it lost ${counts.lost} of ${counts.sent} transactions, which are not included in its latency`,
    hasNotRecovered(result) && 'its load ended before the testnet had recovered from a fault',
    marks.length > 0 && `its figures are in doubt (${marks.join(', ')})`,
    ...listSetupCaveats(result).map(
      (mark) => `its figures are not those of real validators (${mark})`,
    ),
    resharding !== null &&
      `the testnet was resharded during the run; stage ${resharding.mainStage + 1} of ${resharding.stages.length} is compared`,
  ]
  return remarks.filter((remark) => remark !== false)
}

/**
 * Merges equal remarks on compared runs into one sentence that names the first run and counts the
 * others.
 */
function mergeRemarks(remarks: readonly Record<'name' | 'text', string>[]): string[] {
  return [...Map.groupBy(remarks, ({ text }) => text)].map(([text, [first, ...others]]) => {
    const more = others.length === 0 ? '' : ` (and ${others.length} more)`
    return `${first?.name}${more}: ${text}`
  })
}

function listWarnings(before: readonly NamedResult[], after: readonly NamedResult[]): string[] {
  const all = [...before, ...after]
  const remarks = all.flatMap(({ name, result }) =>
    listRemarks(result).map((text) => ({ name, text })),
  )
  const warnings = mergeRemarks(remarks)
  const warnIfDifferent = (what: string, of: (result: LoadResult) => unknown): void => {
    const values = new Set(all.map(({ result }) => JSON.stringify(of(result))))
    if (values.size > 1) warnings.push(`The runs differ in ${what}`)
  }
  warnIfDifferent('size', ({ configuration }) => [
    configuration.shards,
    configuration.validatorsPerShard,
  ])
  warnIfDifferent(
    'the format of their results, so not all figures were measured alike',
    ({ measuredInFormat, format }) => measuredInFormat ?? format,
  )
  warnIfDifferent('signature scheme', ({ configuration }) => configuration.certificates)
  warnIfDifferent('workload', ({ configuration: { workload } }) => {
    const { profile, settings, fee, validityHeights, sha256, placement } = workload
    return [profile, settings, fee, validityHeights, sha256, placement?.sha256, workload.replay]
  })
  warnIfDifferent('kind: only some are simulated', ({ simulated }) => simulated === undefined)
  warnIfDifferent(
    'mode: only some ran in dense mode',
    ({ configuration }) => configuration.mode === 'dense',
  )
  warnIfDifferent('chain, or finality setting', ({ chain }) => [
    chain?.kind,
    chain?.finality,
    chain?.quorum,
  ])
  const a = formatOfferedRates(before)
  const b = formatOfferedRates(after)
  if (a === b) warnIfDifferent('arrivals', ({ configuration }) => configuration.arrivals)
  else if (all.some(({ result }) => result.search === null))
    warnings.push(`The runs have different rates (${a} against ${b})`)
  return warnings
}

function listDifferingFacts(
  before: readonly NamedResult[],
  after: readonly NamedResult[],
): Comparison['differences'] {
  const listFacts = ({ result: { configuration } }: NamedResult) => {
    const { placement } = configuration.workload
    const placed = placement ? [{ name: 'account placement', value: placement.name }] : []
    return [...placed, ...configuration.facts]
  }
  const names = new Set([...before, ...after].flatMap(listFacts).map(({ name }) => name))
  return [...names].flatMap((name) => {
    const findValue = (run: NamedResult) => listFacts(run).find((fact) => fact.name === name)?.value
    const listValues = (runs: readonly NamedResult[]) => [
      ...new Set(runs.map((run) => findValue(run) ?? 'not recorded')),
    ]
    if (listValues([...before, ...after]).length === 1) return []
    return [{ name, before: listValues(before), after: listValues(after) }]
  })
}
