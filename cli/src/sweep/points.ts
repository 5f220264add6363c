import type { LoadResult } from '@shardnet/load-generator'
import {
  formatCount,
  estimateMean,
  RUN_METRICS,
  type RunMetric,
  findRunMetric,
  VERDICT_WORDS,
} from '@shardnet/load-generator/report'
import {
  describeReplayColumns,
  describeUplinkBurst,
  latencyKinds,
  describeSkippedRows,
} from '@shardnet/load-generator/schema'
import type { Sweep, SweepRun } from './sweep.ts'

/** A kind of transaction with its own latency figures: inside a shard, across shards, or deal. */
export type Kind = (typeof latencyKinds)[number]

/**
 * The caveats that a sweep's point can have, each with its sign in tables, its footnote, and its
 * brief words in plots.
 */
export const MARKS = {
  failed: { sign: '†', words: 'a run failed or has no valid result', brief: 'failed' },
  overloaded: {
    sign: '↑',
    words: 'a run was overloaded: less than 80 % of its load committed',
    brief: 'overloaded',
  },
  unsteady: { sign: '*', words: 'a run was not steady, or too short to tell', brief: 'not steady' },
  sharedProcessor: {
    sign: '‡',
    words: 'the validators or other programs filled the shared processor',
    brief: 'machine was full',
  },
  uplinkBurst: {
    sign: '‖',
    words: 'a simulated validator sent more than its machine sustains',
    brief: 'uplink not sustained',
  },
  searchOpen: {
    sign: '§',
    words: 'a search ended before it found the limit',
    brief: 'only a lower bound',
  },
  sampled: {
    sign: 's',
    words: 'only a sample of the shards was simulated',
    brief: 'from a sample of the shards',
  },
} as const
export type Mark = keyof typeof MARKS

/** A reason to doubt the figures of one run: its key in `MARKS`, and an explanation. */
export interface Caveat {
  readonly mark: Mark
  readonly why: string
}

/** One combination of a sweep's axis values, with its finished runs. */
export interface Point {
  readonly values: readonly string[]
  readonly runs: readonly SweepRun[]
  /** The results of the runs of a sweep's point, without those whose verdict is `invalid`. */
  readonly results: readonly LoadResult[]
  /** The caveats that at least one run of this point of the sweep has. */
  readonly marks: readonly Mark[]
}

/**
 * The statistics of one metric over the repeated runs of a sweep's point: the mean with its 95 %
 * interval, and the range.
 */
export interface Spread {
  readonly mean: number
  readonly low: number
  readonly high: number
  readonly min: number
  readonly max: number
}

/** A function that reads one metric from a load's result; null if it is not known. */
export type Measure = (result: LoadResult) => number | null

/** The load result of a sweep's run; null if an error left it without one. */
export function resultOf({ outcome }: SweepRun): LoadResult | null {
  return 'result' in outcome ? outcome.result : null
}

/** Whether a run's verdict is other than `invalid`. Invalid runs are left out of the means. */
export function isValidResult({ verdict }: LoadResult): boolean {
  return verdict.kind !== 'invalid'
}

/** Groups a sweep's finished runs into points, in the order of the axis values. */
export function groupRunsIntoPoints({
  axes: [first, second],
  runs,
  mode,
}: Sweep): readonly Point[] {
  const all = (first?.values ?? []).flatMap((x) => second?.values.map((y) => [x, y]) ?? [[x]])
  return all.flatMap((values) => {
    const own = runs
      .filter((run) => values.every((value, axis) => run.values[axis] === value))
      .toSorted((a, b) => a.repeat - b.repeat)
    if (own.length === 0) return []
    const results = own.flatMap((run) => resultOf(run) ?? []).filter(isValidResult)
    const marks = sortUniqueCaveatMarks(
      own.flatMap((run) => listRunCaveats(run, mode).map(({ mark }) => mark)),
    )
    return { values, runs: own, results, marks }
  })
}

/**
 * Removes duplicates from a list of a sweep's caveats, and sorts the rest in the order of `MARKS`.
 */
export function sortUniqueCaveatMarks(marks: readonly Mark[]): readonly Mark[] {
  return (Object.keys(MARKS) as Mark[]).filter((mark) => marks.includes(mark))
}

/** Formats the footnote line that explains a caveat's sign in a sweep's table. */
export function formatCaveatFootnote(mark: Mark): string {
  return `${MARKS[mark].sign}: ${MARKS[mark].words}`
}

/** Formats the footnote signs of a sweep's caveats as one string, such as `*‡`. */
export function formatCaveatSigns(marks: readonly Mark[]): string {
  return marks.map((mark) => MARKS[mark].sign).join('')
}

/**
 * Computes the mean, its 95 % confidence interval and the range of a metric over the valid results
 * of a sweep's point; null if none has the metric.
 */
export function computeMeanAndRange(
  { results }: Pick<Point, 'results'>,
  measure: Measure,
): Spread | null {
  const values = results.flatMap((result) => measure(result) ?? [])
  if (values.length === 0) return null
  const { mean, low, high } = estimateMean(values)
  return { mean, low: Math.max(0, low), high, min: Math.min(...values), max: Math.max(...values) }
}

/** Chooses a sweep's throughput metric: the committed rate, or a search's highest rate. */
export function chooseRateMetric({ isSearch }: Pick<Sweep, 'isSearch'>): RunMetric {
  return findRunMetric(isSearch ? 'carriedPerSecond' : 'committedPerSecond')
}

/**
 * The relative difference within which the means of a metric at a sweep's points count as alike.
 */
const ALIKE_SHARE = 0.05

/**
 * Splits the metrics of a sweep's runs into those that differ between its points and those that are
 * alike. A metric differs if the points lie further apart than 5 %, and than the repeats of any one
 * point. With a single point, all count as differing.
 */
export function splitMetricsByVariation(
  sweep: Sweep,
  points: readonly Point[],
): Record<'differing' | 'alike', readonly RunMetric[]> {
  const measured = points.filter(({ results }) => results.length > 0)
  const otherRate = chooseRateMetric({ isSearch: !sweep.isSearch })
  const listed = RUN_METRICS.filter((metric) => !metric.isDetail && metric !== otherRate)
  const { differing = [], alike = [] } = Object.groupBy(listed, (metric) => {
    const spreads = measured.flatMap((point) => computeMeanAndRange(point, metric.of) ?? [])
    if (spreads.length === 0) return 'unknown'
    const means = spreads.map(({ mean }) => mean)
    const low = Math.min(...means)
    const high = Math.max(...means)
    const chance = Math.max(ALIKE_SHARE * high, ...spreads.map(({ min, max }) => max - min))
    const isPartial = spreads.length < measured.length || measured.length === 1
    return isPartial || high === Infinity || high - low > chance ? 'differing' : 'alike'
  })
  return { differing, alike }
}

/**
 * Describes a sweep's trace, account placements and programs, in sentences for its reader.
 * `isBrief`, for captions, leaves out how the files were read.
 */
export function describeSweepWorkload(
  points: readonly Point[],
  isBrief = false,
): readonly string[] {
  const results = points.flatMap((point) => point.results)
  const notes = results.flatMap(({ configuration: { workload }, simulated, moves }) => {
    const { profile, replay, placement } = workload
    const learned = `Placements first saw ${formatCount(placement?.transfers ?? 0)} transfers that`
    const sent = placement?.trainedOn === 'sent' ? 'were then sent' : 'were not sent'
    const isIdle = placement?.placedShare === 0 && placement.name !== 'hash' && moves?.sent === 0
    return [
      ...(profile === 'synthetic-ethereum' && !isBrief
        ? ['The trace is synthetic, with planted communities.']
        : []),
      ...(replay && !isBrief ? [`Columns read: ${describeReplayColumns(replay.columns)}.`] : []),
      ...(replay && !isBrief && Object.values(replay.skipped).some(Boolean)
        ? [`Skipped: ${describeSkippedRows(replay)}.`]
        : []),
      ...(placement?.transfers ? [`${learned} ${sent}, and moved accounts for free in them.`] : []),
      ...(moves?.sent ? ['A move under load costs one transfer across shards.'] : []),
      ...(isIdle ? [`${placement.name} placed and moved no account.`] : []),
      ...(simulated && !isBrief && (replay ?? placement) ? [NO_NONCES] : []),
    ]
  })
  const passes = computeMeanAndRange({ results }, findRunMetric('tracePasses').of)?.max ?? 0
  const atMost = (Math.ceil(10 * passes) / 10).toFixed(1)
  const repeated = passes > 1 ? [`A run sent the trace up to ${atMost} times over.`] : []
  return [...new Set(notes), ...repeated, ...listProgramNotes(results)]
}

/** Lists the caveats that apply when runs of other chains' programs are compared. */
function listProgramNotes(results: readonly LoadResult[]): readonly string[] {
  if (results.every(({ chain }) => chain?.recovery === undefined)) return []
  const workloads = new Set(
    results.map(({ chain, configuration }) => {
      const system = chain === undefined || chain.testnet ? 'shardnet' : chain.kind
      return `${configuration.workload.profile} on ${system}`
    }),
  )
  return [
    ...(workloads.size > 1 ? [`The workloads differ: ${[...workloads].join(', ')}.`] : []),
    'The latency of a program includes the polling of its blocks.',
  ]
}

const NO_NONCES =
  'The model lets a payer send at any rate; a real run substitutes one that has no free nonce.'

/**
 * Finds the reason why the lowest trial above a search's highest rate failed. Returns
 * null if none failed.
 */
export function findSearchLimitReason({ search }: LoadResult): string | null {
  return findLowestMiss(search)?.reason ?? null
}

function findLowestMiss(search: LoadResult['search']) {
  return (search?.trials ?? [])
    .filter(({ outcome, rate }) => outcome !== 'met' && rate > (search?.knee?.carried ?? 0))
    .toSorted((a, b) => a.rate - b.rate)[0]
}

/**
 * Returns sentences on the points of a sweep whose rate was set by the search's highest rate, the
 * length of the trace or the limit on latency, and so may lie below the testnet's capacity.
 */
export function describeSearchEndings(points: readonly Point[]): readonly string[] {
  const formatName = ({ values }: Point) => `(${values.join(', ')})`
  const slow = points.filter(({ results }) =>
    results.some(({ search }) => findLowestMiss(search)?.isOnlySlow),
  )
  const bounded = points.flatMap((point) => {
    const search = point.results.find((each) => each.search?.limit === 'ceiling')?.search
    return search ? `At ${formatName(point)}: ${search.endedBecause}` : []
  })
  if (slow.length === 0) return bounded
  const names = slow.length === points.length ? 'every point' : slow.map(formatName).join(', ')
  return [...bounded, `The limit on latency set the rate at ${names}; a higher limit may raise it.`]
}

/**
 * Returns a function that reads a latency percentile of one kind of transaction from a result, in
 * milliseconds.
 */
export function createLatencyMeasure(kind: Kind, percentile: 'p50' | 'p99'): Measure {
  return findRunMetric(`${kind}${percentile.toUpperCase()}Ms`).of
}

/**
 * Lists the kinds of transaction that committed in at least one valid run of these points of a
 * sweep.
 */
export function listCommittedTransactionKinds(points: readonly Point[]): readonly Kind[] {
  return latencyKinds.filter((kind) =>
    points.some((point) => computeMeanAndRange(point, createLatencyMeasure(kind, 'p50')) !== null),
  )
}

/** A run's verdict in words, or "No result" after an error. */
export function formatRunVerdict(run: SweepRun): string {
  const result = resultOf(run)
  return result === null ? 'No result' : VERDICT_WORDS[result.verdict.kind]
}

/** The reasons to doubt a run's figures, such as a failure or a full processor; empty if none. */
export function listRunCaveats({ outcome }: SweepRun, mode: Sweep['mode']): readonly Caveat[] {
  if ('error' in outcome) return [{ mark: 'failed', why: outcome.error }]
  const { verdict, steadyState, generator, search, simulated } = outcome.result
  const isOpen = search !== null && search.limit !== 'testnet' && search.limit !== 'floor'
  // The trial of a search is often too short to tell, and the search has judged it by itself.
  const accepted = search === null ? ['steady'] : ['steady', 'unknown']
  // A planned fault is meant to disturb its run.
  const hasFault = outcome.result.events.some(
    ({ kind, unplanned }) => kind === 'fault' && !unplanned,
  )
  const isExpected = hasFault && !steadyState.causes.includes('backlogGrows')
  const isSteady = (isExpected || accepted.includes(steadyState.kind)) && !generator.wasLimit
  // In an unsteady run these verdicts get no `failed` mark, since `unsteady` says the same.
  const isOnlyUnsteady =
    !isSteady && ['notSteady', 'generatorLimited', 'undecided'].includes(verdict.kind)
  const isOverloaded = verdict.kind === 'overloaded'
  const isSample = simulated !== undefined && simulated.sampledShards < simulated.shards
  const burst = describeUplinkBurst(simulated)
  const reasons: Record<Mark, readonly string[] | false> = {
    failed: verdict.kind !== 'passed' && !isOverloaded && !isOnlyUnsteady && verdict.reasons,
    overloaded: isOverloaded && verdict.reasons,
    unsteady: !isSteady && !isOverloaded && [...steadyState.reasons, ...generator.reasons],
    sharedProcessor: mode === 'local' && describeSaturation(outcome.result),
    uplinkBurst: burst !== null && [burst],
    searchOpen: isOpen && [search.endedBecause],
    sampled: isSample && [
      `${simulated.sampledShards} of ${simulated.shards} shards were simulated`,
    ],
  }
  return (Object.keys(MARKS) as Mark[]).flatMap((mark) => {
    const texts = reasons[mark]
    return texts === false ? [] : { mark, why: [...new Set(texts)].join('; ') }
  })
}

/**
 * Describes each resource shared by all validators that was saturated: the processor, or the
 * threads of dense mode. Returns false if none was. A search reports a trial below its limit, so
 * the utilisation is scaled up to the lowest rate that missed, if there is one.
 */
function describeSaturation(result: LoadResult): readonly string[] | false {
  const { bottleneck, configuration, search, offeredPerSecond } = result
  const top = search?.knee?.missed ?? search?.knee?.carried ?? 0
  const scale = Math.max(1, top / Math.max(1, offeredPerSecond))
  const shared = configuration.mode === 'dense' ? ['cpu', 'eventLoop', 'signatures'] : ['cpu']
  const full = bottleneck.loads.filter(
    ({ kind, load, limit }) => shared.includes(kind) && (load ?? 0) * scale >= limit,
  )
  const others = findRunMetric('otherCpuShare').of(result) ?? 0
  const note =
    others < 0.1 ? [] : [`other programs took ${Math.round(100 * others)} % of the machine`]
  return full.length > 0 && [...full.map(({ text }) => text), ...note]
}

/** Whether a sweep's run has a caveat that a rerun might not have. That is any but `sampled`. */
export function isDoubtfulRun(run: SweepRun, mode: Sweep['mode']): boolean {
  return listRunCaveats(run, mode).some(({ mark }) => mark !== 'sampled')
}

/** The URL of a run's report, relative to its sweep's folder; null if the run has no result. */
export function locateReport(run: SweepRun): string | null {
  const folder = run.folder.split('/').map(encodeURIComponent).join('/')
  return resultOf(run) === null ? null : `./${folder}/report.html`
}
