/**
 * A mean says nothing if a queue grows all the time. This file decides whether a stage is steady
 * after its warm-up, and how well its rate is known. `stages.ts` calls it with the slices of
 * `counting/slices.ts`.
 *
 * Rate, backlog and median latency are tested for a trend (`trend-test.ts`). A long run makes tiny
 * trends significant, so a trend must also be large enough to matter. `lag.ts` and `growth.ts` tell
 * whether backlog and latency were still rising at the end.
 * Neighbouring slices are correlated, so the rate's interval comes from batch means
 * (`batch-means.ts`).
 *
 * Commits come in bursts, one for each block. When blocks are 200 ms or more apart, rate and
 * backlog arrive here averaged over one block interval (`block-average.ts`), and a trend of the
 * rate must also exceed the variation of random arrivals.
 *
 * Finding no trend does not prove a run steady. The answer is `unknown` when the evidence leaves a
 * doubt, for example when the run is too short, the rate's interval is too wide, or the median
 * latency has made a step.
 */
import type { SteadyState, Trend } from '../result/steady-state-shape.ts'
import { formatDuration } from '../common/duration.ts'
import { chooseBatchMeansSize, estimateRateInterval, type Batching } from './batch-means.ts'
import { areBlocksSlow } from './block-average.ts'
import { normalQuantile } from './distributions.ts'
import { LATENCY_CHANGE_MAX, measureLatencyRiseMs } from './growth.ts'
import { chooseRiseMsMin, GROWTH_MIN, measureLagGrowth, measureLags } from './lag.ts'
import { groupMeans, meanOf, medianOf } from './moments.ts'
import { SLICES_MIN, STEPS_PER_SLICE, type SliceColumns } from '../counting/slices.ts'
import { latencyKinds } from '../result/latency-shape.ts'
import { formatMs } from '../result/number-text.ts'
import { detectTrendOrDrift } from './trend-test.ts'

/** A trend is significant if its p-value is below this. */
const P_VALUE_MAX = 0.01
/** The Kendall's τ from which an insignificant trend leaves a doubt: three pairs in four agree. */
const TAU_MIN = 0.5
/** The distance, in median absolute deviations, from which a latency change counts as a step. */
const STEP_DEVIATIONS = 2
/** The smallest change of the rate over the window that matters, as a fraction of the rate. */
const RATE_CHANGE_MAX = 0.05
/** The number of standard deviations that a change exceeds by chance with a probability of 1 %. */
const CHANCE_SIGMAS = normalQuantile(1 - P_VALUE_MAX / 2)
/**
 * The largest half-width of a confidence interval, as a fraction of its figure. More means too
 * short a run.
 */
const HALF_WIDTH_MAX = 0.1

/** The minimum number of blocks that a run must span to be tested for a steady state. */
export const BLOCKS_MIN = 12
/** The number of blocks that a run should span, including its warm-up. */
const BLOCKS_ADVISED = 20

/** The advised length of a run at this block interval, rounded up to whole seconds. */
export function advisedRunMs(blockIntervalMs: number): number {
  return Math.ceil((BLOCKS_ADVISED * blockIntervalMs) / 1_000) * 1_000
}

const METHOD =
  'Mann–Kendall with Hamed–Rao correction, and a t-test of the steps, test rate, backlog and median latency for trends; intervals by batch means'

/** The input of `assessSteadyState`: a stage's time slices, its warm-up and its block interval. */
export interface SteadyStateRequest {
  readonly columns: SliceColumns
  readonly warmUpMs: number
  /**
   * The mean time between blocks. If it is long, the steady-state test averages rate and backlog
   * over it.
   */
  readonly blockIntervalMs?: number | null
  /** The reasons why the generator limited the run; empty if it did not. */
  readonly generatorReasons: readonly string[]
}

/** The rates, backlog and latencies of a run after its warm-up, by time slice. */
interface SettledSeries {
  readonly firstSlice: number
  readonly seconds: number
  /** The committed transactions per second in each time slice after a run's warm-up. */
  readonly rates: readonly number[]
  readonly offered: readonly number[]
  readonly backlog: readonly number[]
  /** The median latency of each time slice after a run's warm-up, for each kind of transaction. */
  readonly latencies: readonly (readonly number[])[]
}

function dropWarmUp({ columns, warmUpMs }: SteadyStateRequest): SettledSeries {
  const { sliceMs, latency } = columns
  const firstSlice = Math.min(latency.length, Math.ceil(warmUpMs / sliceMs))
  const bySlice = (steps: readonly number[]) => groupMeans(steps, STEPS_PER_SLICE).slice(firstSlice)
  const perSecond = (perStep: number): number => (perStep * STEPS_PER_SLICE * 1_000) / sliceMs
  return {
    firstSlice,
    seconds: ((latency.length - firstSlice) * sliceMs) / 1_000,
    rates: bySlice(columns.committed).map(perSecond),
    offered: bySlice(columns.offered).map(perSecond),
    backlog: bySlice(columns.backlog),
    latencies: listSliceMedians(columns).map((medians) => medians.slice(firstSlice)),
  }
}

/**
 * Lists the median latency per slice, for each kind of transaction that most slices have. A slice
 * without that kind repeats the previous median.
 */
function listSliceMedians({ latency }: SliceColumns): readonly (readonly number[])[] {
  return latencyKinds.flatMap((kind) => {
    const medians = latency.map((slice) => slice.histogram(kind)?.sampleAtMs(50) ?? null)
    const known = medians.filter((ms) => ms !== null)
    let [last = 0] = known
    return 2 * known.length > medians.length ? [medians.map((ms) => (last = ms ?? last))] : []
  })
}

/**
 * Returns a run's block interval if it is long enough (200 ms) to make rate and backlog oscillate,
 * else zero.
 */
function slowBlockMsOf({ blockIntervalMs = null }: SteadyStateRequest): number {
  return blockIntervalMs !== null && areBlocksSlow(blockIntervalMs) ? blockIntervalMs : 0
}

/** Tests whether a run is steady after its warm-up, and gives the interval of its rate. Pure. */
export function assessSteadyState(request: SteadyStateRequest): SteadyState {
  const settled = dropWarmUp(request)
  const { columns, warmUpMs, generatorReasons, blockIntervalMs = null } = request
  const blockMs = slowBlockMsOf(request)
  const hasFewBlocks = columns.latency.length * columns.sliceMs < BLOCKS_MIN * blockMs
  const isShort = settled.rates.length < SLICES_MIN
  const rateTrend = isShort || hasFewBlocks ? null : findRateTrend(settled, blockMs)
  const slackMs = hasFewBlocks ? blockMs : 0
  const backlogTrend = isShort ? null : findBacklogTrend(settled, slackMs)
  const latencyTrend = isShort || hasFewBlocks ? null : findLatencyTrend(settled)
  const trends = { rateTrend, backlogTrend, latencyTrend }
  const batching = chooseBatchMeansSize(settled.rates)
  const batches = batching === null ? null : summariseBatches(columns, settled, batching)
  const committedPerSecond =
    batches === null ? null : estimateRateInterval(batches.committedPerSecond)
  const growthPerSecond = measureGrowthPerSecond(columns, settled, blockMs)
  const findings = listUnsteadyFindings({ settled, ...trends, growthPerSecond, generatorReasons })
  const doubts = hasFewBlocks
    ? [reportTooFewBlocks(blockMs)]
    : [
        ...detectShortRun(settled, committedPerSecond),
        ...listUnclearTrends(trends),
        ...settled.latencies.flatMap(detectLatencyStep),
      ].slice(0, 1)
  const all = findings.length > 0 ? findings : doubts
  return {
    kind: findings.length > 0 ? 'notSteady' : doubts.length > 0 ? 'unknown' : 'steady',
    causes: all.map(({ cause }) => cause),
    reasons: all.map(({ reason }) => reason),
    isDisturbed: false,
    method: METHOD,
    warmUpMs,
    stepMs: columns.sliceMs / STEPS_PER_SLICE,
    blockIntervalMs,
    observations: settled.rates.length * STEPS_PER_SLICE,
    ...trends,
    latencyRiseMs: measureLatencyRiseMs(columns, settled.firstSlice),
    batches,
    committedPerSecond,
  }
}

/** Measures the growth of the backlog at the end of the window; 0 if there is none that matters. */
function measureGrowthPerSecond(columns: SliceColumns, settled: SettledSeries, blockMs: number) {
  const queue = { ...columns, intervalMs: columns.sliceMs / STEPS_PER_SLICE }
  // Averages over a block interval take some blocks to fill.
  const fromMs = Math.max(settled.firstSlice * columns.sliceMs, 3 * blockMs)
  const lags = measureLags(queue, blockMs).slice(fromMs / queue.intervalMs)
  const growth = measureLagGrowth(lags, blockMs, chooseRiseMsMin(1_000 * settled.seconds))
  return growth > 0 ? growth * meanOf(settled.offered) : 0
}

/** Returns a steady state that is not steady, with the given cause before its others. */
export function addUnsteadiness(state: SteadyState, { cause, reason }: Finding): SteadyState {
  const { causes, reasons } = state.kind === 'notSteady' ? state : { causes: [], reasons: [] }
  return { ...state, kind: 'notSteady', causes: [cause, ...causes], reasons: [reason, ...reasons] }
}

interface Finding {
  readonly cause: SteadyState['causes'][number]
  readonly reason: string
}

type Trends = Pick<SteadyState, 'rateTrend' | 'backlogTrend' | 'latencyTrend'>

interface TrendResults extends Trends {
  readonly settled: SettledSeries
  readonly growthPerSecond: number
  readonly generatorReasons: readonly string[]
}

/** Lists the reasons why the run was not steady. */
function listUnsteadyFindings(tested: TrendResults): readonly Finding[] {
  const { settled, rateTrend, backlogTrend, latencyTrend, growthPerSecond, generatorReasons } =
    tested
  const findings: Finding[] = []
  if (growthPerSecond > 0) {
    const reason = `the backlog grows by ${describeBacklogChange(growthPerSecond, settled)}`
    findings.push({ cause: 'backlogGrows', reason })
  } else if (backlogTrend?.isSignificant && backlogTrend.matters) {
    const { perSecond } = backlogTrend
    const change = describeBacklogChange(Math.abs(perSecond), settled)
    const reason = `the backlog drifts ${perSecond > 0 ? 'up' : 'down'} by ${change}`
    findings.push({ cause: 'backlogDrifts', reason })
  }
  if (rateTrend?.isSignificant && rateTrend.matters) {
    const change = (100 * rateTrend.perSecond * settled.seconds) / meanOf(settled.rates)
    findings.push({
      cause: 'rateDrifts',
      reason: `the committed rate ${change > 0 ? 'rises' : 'falls'} by ${Math.abs(change).toFixed(0)} % within ${settled.seconds.toFixed(0)} s`,
    })
  }
  // Latency follows the backlog, so a trend of both is reported once.
  if (findings.length === 0 && latencyTrend?.isSignificant && latencyTrend.matters) {
    const change = 100 * latencyTrend.perSecond * settled.seconds
    findings.push({
      cause: change > 0 ? 'latencyRises' : 'latencyFalls',
      reason: `the median latency ${change > 0 ? 'rises' : 'falls'} by ${Math.abs(change).toFixed(0)} % of its usual value within ${settled.seconds.toFixed(0)} s`,
    })
  }
  if (findings.length > 0 && generatorReasons.length > 0)
    findings.push({
      cause: 'generatorLimit',
      reason: 'the generator could not keep up with the schedule',
    })
  return findings
}

function describeBacklogChange(perSecond: number, { offered }: SettledSeries): string {
  const percent = (100 * perSecond) / meanOf(offered)
  // Both are estimates, so their ratio can exceed 100 %.
  const part = percent > 100 ? 'about all' : `${percent.toFixed(0)} %`
  const ofOffered = Number.isFinite(percent) ? `, ${part} of what is offered` : ''
  return `${formatRounded(perSecond)} transactions/s${ofOffered}`
}

/**
 * The largest factor by which a longer run is advised. An interval that needs more comes from
 * outliers, so its width predicts nothing.
 */
const ADVISED_TIMES_MAX = 25

/** Reports a run with too few observations, or with too wide an interval of its rate. */
function detectShortRun(
  settled: SettledSeries,
  rate: SteadyState['committedPerSecond'],
): readonly Finding[] {
  if (settled.rates.length < SLICES_MIN || rate === null) {
    const reason = `too short: ${settled.rates.length} observations after the warm-up, ${SLICES_MIN} are needed`
    return [{ cause: 'tooShort', reason }]
  }
  const half = rate.high - rate.value
  if (rate.value > 0 && half <= HALF_WIDTH_MAX * rate.value) return []
  const share = rate.value > 0 ? Math.ceil((100 * half) / rate.value) : 100
  const wanted = 100 * HALF_WIDTH_MAX
  // An interval narrows with the square root of the run's length.
  const times = Math.ceil((share / wanted) ** 2)
  const remedy =
    times <= ADVISED_TIMES_MAX
      ? `; try a run ${times} times as long`
      : ': commits were few or came in bursts, as they do after a stall'
  const advice = rate.value > 0 ? remedy : ''
  const reason = `too short: the rate is known to ± ${share} % only, ± ${wanted} % are needed${advice}`
  return [{ cause: 'tooShort', reason }]
}

/** Reports trends that would matter, but that the run is too short to prove or to rule out. */
function listUnclearTrends(trends: Trends): readonly Finding[] {
  const { rateTrend: rate, backlogTrend: backlog, latencyTrend: latency } = trends
  return Object.entries({ backlog, latency, rate }).flatMap(([name, trend]) => {
    if (!trend?.matters || Math.abs(trend.tau) < TAU_MIN) return []
    const reason = `too short: the ${name} seems to ${trend.tau > 0 ? 'rise' : 'fall'}, which may be chance (p = ${Number(trend.pValue.toPrecision(2))}); try a longer run`
    return { cause: 'tooShort', reason }
  })
}

/**
 * Detects a single step of the latency, which trend tests miss: the first and the last quarter of
 * the window differ by enough to matter, and by more than the values within each of them do.
 */
function detectLatencyStep(medians: readonly number[]): readonly Finding[] {
  const length = Math.ceil(medians.length / 4)
  const first = medians.slice(0, length)
  const last = medians.slice(-length)
  const from = medianOf(first)
  const to = medianOf(last)
  const medianDeviation = (values: readonly number[], median: number) =>
    medianOf(values.map((value) => Math.abs(value - median)))
  const noise = STEP_DEVIATIONS * (medianDeviation(first, from) + medianDeviation(last, to))
  const isStep = Math.abs(to - from) > Math.max(noise, LATENCY_CHANGE_MAX * medianOf(medians))
  const reason = `too short: the median latency went from ${formatMs(from)} to ${formatMs(to)}; try a longer run`
  return isStep ? [{ cause: 'tooShort', reason }] : []
}

function reportTooFewBlocks(blockMs: number): Finding {
  const reason = `too short: blocks are ${formatMs(blockMs)} apart, so a run needs ${formatDuration(advisedRunMs(blockMs))}`
  return { cause: 'tooShort', reason }
}

/**
 * Tests a run's backlog of transactions for a trend. A change smaller than the arrivals of a given
 * time span does not matter.
 */
function findBacklogTrend({ backlog, offered, seconds }: SettledSeries, slackMs: number) {
  const shareMax = Math.max(GROWTH_MIN, slackMs / 1_000 / seconds)
  return measureTrend(backlog, seconds, shareMax * meanOf(offered) * seconds)
}

function findRateTrend({ rates, seconds }: SettledSeries, blockMs: number): Trend | null {
  const rate = meanOf(rates)
  // Few blocks are few observations, however many slices show each. So the change has to exceed the
  // slope that random arrivals cause through that many blocks: √(12 / arrivals) of the rate.
  const byChance = blockMs > 0 ? CHANCE_SIGMAS * Math.sqrt(12 / (rate * seconds)) : 0
  return measureTrend(rates, seconds, Math.max(RATE_CHANGE_MAX, byChance) * rate)
}

function findLatencyTrend({ latencies, seconds }: SettledSeries): Trend | null {
  const trends = latencies.flatMap((medians) => {
    const usual = Math.max(1, medianOf(medians))
    const shares = medians.map((ms) => ms / usual)
    return measureTrend(shares, seconds, LATENCY_CHANGE_MAX) ?? []
  })
  const [clearest] = trends.sort((a, b) => +b.matters - +a.matters || a.pValue - b.pValue)
  return clearest ?? null
}

/** Tests values for a trend, which matters if it changes them by more than `changeMax` in all. */
function measureTrend(values: readonly number[], seconds: number, changeMax: number): Trend | null {
  const found = detectTrendOrDrift(values)
  if (found === null) return null
  const perSecond = values.length / seconds
  return {
    perSecond: found.slope * perSecond,
    low: found.low * perSecond,
    high: found.high * perSecond,
    pValue: found.pValue,
    tau: found.tau,
    matters: Math.abs(found.slope) * values.length > changeMax,
    isSignificant: found.pValue < P_VALUE_MAX,
  }
}

function summariseBatches(
  columns: SliceColumns,
  settled: SettledSeries,
  batching: Batching,
): NonNullable<SteadyState['batches']> {
  const { size, count } = batching
  return {
    count,
    lengthMs: size * columns.sliceMs,
    lag1Autocorrelation: batching.lag1Autocorrelation,
    areIndependent: batching.areIndependent,
    fromMs: Array.from(
      { length: count },
      (_, i) => (settled.firstSlice + i * size) * columns.sliceMs,
    ),
    committedPerSecond: groupMeans(settled.rates, size),
  }
}

function formatRounded(value: number): string {
  return value >= 100 ? Math.round(value).toLocaleString('en-US') : value.toPrecision(2)
}
