/**
 * The figures by which runs are compared. A sweep's table, CSV and plots and `report diff` all take
 * their metrics from this one list. A metric with `isDetail` is left out of the table and of
 * `report diff`, and one with `plot` can be plotted by itself.
 */
import { must } from '@shardnet/protocol/primitives'
import { estimateRateInterval } from '../analysis/batch-means.ts'
import { estimateOtherProgramsCpuShare } from '../analysis/bottleneck.ts'
import { stepNames } from '../result/breakdown-shape.ts'
import type { RunEvent } from '../result/event-shape.ts'
import { latencyKinds, type LatencyKind, legNames } from '../result/latency-shape.ts'
import { formatCount, formatPercent, formatRate, formatMs } from '../result/number-text.ts'
import type { LoadResult } from '../result/result.ts'
import { listWholeReplayEpochs } from '../result/workload-text.ts'
import type { Estimate } from '../result/shapes.ts'

/**
 * The definition of a figure by which runs are compared: its names, its unit and how to read it.
 */
export interface RunMetric {
  /** The metric's name in CSV and JSON. */
  readonly name: string
  /** The metric's short name, for the head of a column. */
  readonly title: string
  /** The metric's name in a sentence or on an axis. */
  readonly label: string
  readonly unit: keyof typeof TEXTS
  /** The direction that is an improvement; absent if neither is. */
  readonly better?: 'higher' | 'lower'
  /** The base name of the files of a plot that shows only this metric. */
  readonly plot?: string
  /** Set if a sweep's table and a comparison leave the metric out. */
  readonly isDetail?: true
  /** Set for a detail that may explain a change, which a comparison shows if it differs. */
  readonly isCause?: true
  /**
   * Reads the metric from a result: null if the run lacks it, infinity if the load ended before a
   * recovery.
   */
  readonly of: (result: LoadResult) => number | null
  /** Reads the metric's confidence interval within one run; null if there is none. */
  readonly intervalOf?: (result: LoadResult) => Pick<Estimate, 'low' | 'high'> | null
}

const TEXTS = {
  rate: (value: number) => `${formatRate(value)}/s`,
  ms: (value: number) => (value === 0 ? '0 ms' : formatMs(value)),
  share: formatPercent,
  ratio: (value: number) => `${value.toFixed(2)} x`,
  microseconds: (value: number) => `${formatRate(value)} µs`,
  count: formatCount,
}

/** Formats a value of a metric with its unit. */
export function formatMetricValue({ unit }: RunMetric, value: number | null): string {
  if (value === null) return '–'
  return value === Infinity ? 'no end' : TEXTS[unit](value)
}

const ratio = (part: number, whole: number): number | null => (whole > 0 ? part / whole : null)
/** Whether a run has a measured window. One that ended within its warm-up has 0 for all rates. */
const isMeasured = ({ window }: LoadResult): boolean => window.toMs > window.fromMs
const findKindLatency = ({ latency }: LoadResult, kind: LatencyKind) =>
  latency.byKind.find((each) => each.kind === kind)

/** The worst effect of a run's faults and restarts; null if it had none. */
function worstEffect(
  { events }: LoadResult,
  read: (effect: NonNullable<RunEvent['effect']>) => number | null,
  worst = Math.max,
): number | null {
  const values = events.flatMap(({ effect }) => (effect ? (read(effect) ?? Infinity) : []))
  return values.length === 0 ? null : worst(...values)
}

const KIND_WORDS = { inside: 'inside a shard', across: 'across shards', deal: 'of deals' }

/**
 * Returns a metric's label. It drops "inside a shard" unless `others` has a latency of another
 * kind.
 */
export function labelMetric(
  { label }: RunMetric,
  others: readonly { readonly name: string }[],
): string {
  const hasKinds = others.some(({ name }) => /^(?:across|deal)P/.test(name))
  return hasKinds ? label : label.replace(` ${KIND_WORDS.inside}`, '')
}

function percentileMetric(kind: LatencyKind, percentile: 'p50' | 'p99'): RunMetric {
  return {
    name: `${kind}${percentile.toUpperCase()}Ms`,
    title: `${percentile} ${kind}`,
    label: `${percentile === 'p50' ? 'median' : 'p99'} latency ${KIND_WORDS[kind]}`,
    unit: 'ms',
    better: 'lower',
    of: (result) => {
      const latency = findKindLatency(result, kind)
      return latency?.[`${percentile}Ms`]?.value ?? latency?.summary[`${percentile}Ms`] ?? null
    },
    intervalOf: (result) => findKindLatency(result, kind)?.[`${percentile}Ms`] ?? null,
  }
}

function detailMetric(name: string, unit: RunMetric['unit'], of: RunMetric['of']): RunMetric {
  return { name, title: name, label: name, unit, isDetail: true, of }
}

/**
 * Returns the name of the metric for the mean time of one part (leg) of a transaction's latency,
 * such as `acrossRelayedMs`.
 */
export function legMetricName(kind: LatencyKind, leg: string): string {
  return `${kind}${leg.charAt(0).toUpperCase()}${leg.slice(1)}Ms`
}

function legMetrics(kind: LatencyKind, legs: readonly string[]): readonly RunMetric[] {
  return legs.map((leg) =>
    detailMetric(legMetricName(kind, leg), 'ms', (result) => {
      return (
        findKindLatency(result, kind)?.legs?.means.find((each) => each.leg === leg)?.meanMs ?? null
      )
    }),
  )
}

/** Every metric by which runs are compared, the most informative first. */
export const RUN_METRICS: readonly RunMetric[] = [
  {
    name: 'carriedPerSecond',
    title: 'carried',
    label: 'highest rate',
    unit: 'rate',
    better: 'higher',
    of: ({ search }) => search?.knee?.value ?? null,
    intervalOf: ({ search }) =>
      search?.knee
        ? (search.knee.estimate ?? { low: search.knee.value, high: search.knee.missed ?? Infinity })
        : null,
  },
  {
    name: 'committedPerSecond',
    title: 'committed',
    label: 'committed rate',
    unit: 'rate',
    better: 'higher',
    of: (result) => (isMeasured(result) ? result.committedPerSecond : null),
    intervalOf: ({ steadyState: { batches }, committedPerSecond }) =>
      batches && estimateRateInterval(batches.committedPerSecond, committedPerSecond),
  },
  {
    name: 'blockGapMs',
    title: 'longest gap',
    label: 'longest gap between blocks',
    unit: 'ms',
    better: 'lower',
    plot: 'gap',
    of: (result) => worstEffect(result, (effect) => effect.blockGapMs),
  },
  {
    name: 'catchUpMs',
    title: 'caught up',
    label: 'time from a fault until caught up',
    unit: 'ms',
    better: 'lower',
    plot: 'catch-up',
    of: (result) => worstEffect(result, (effect) => effect.catchUpMs),
  },
  {
    name: 'lowestPerSecond',
    title: 'lowest rate',
    label: 'lowest rate under a fault',
    unit: 'rate',
    better: 'higher',
    plot: 'lowest-rate',
    of: (result) => worstEffect(result, (effect) => effect.lowestPerSecond, Math.min),
  },
  {
    name: 'crossShare',
    title: 'across',
    label: 'share across shards',
    unit: 'share',
    plot: 'across',
    of: ({ counts }) => ratio(counts.committedCrossShard, counts.committed),
    // The interval of a binomial share, by the normal approximation.
    intervalOf: ({ counts: { committedCrossShard, committed } }) => {
      const value = committedCrossShard / committed
      const half = 1.96 * Math.sqrt((value * (1 - value)) / committed)
      return { low: value - half, high: value + half }
    },
  },
  {
    name: 'crossShareWithMoves',
    title: 'with moves',
    label: 'crossings and moves per transfer',
    unit: 'share',
    better: 'lower',
    plot: 'across-with-moves',
    of: ({ counts, moves }) =>
      moves ? ratio(counts.committedCrossShard + moves.confirmed, counts.committed) : null,
  },
  {
    name: 'busiestShard',
    title: 'busiest shard',
    label: 'load of the busiest shard over the mean',
    unit: 'ratio',
    plot: 'balance',
    // A transfer across shards is work for both.
    of: ({ shards }) => {
      const loads = shards.map(({ committed, credited }) => committed + credited)
      const total = loads.reduce((sum, load) => sum + load, 0)
      return ratio(Math.max(...loads) * loads.length, total)
    },
  },
  {
    name: 'meanMs',
    title: 'mean',
    label: 'mean latency',
    unit: 'ms',
    better: 'lower',
    plot: 'mean-latency',
    of: ({ latency }) => latency.summary?.meanMs ?? null,
  },
  ...latencyKinds.map((kind) => percentileMetric(kind, 'p50')),
  ...latencyKinds.map((kind) => percentileMetric(kind, 'p99')),
  {
    name: 'cpuUsPerTransaction',
    title: 'CPU for each',
    label: 'CPU time per transaction',
    unit: 'microseconds',
    better: 'lower',
    of: ({ counting, resources }) =>
      resources?.validatorsMissing ? null : ratio(1e6, counting.perCoreSecondUsed ?? 0),
  },
  {
    ...detailMetric('skippedViews', 'count', ({ resources }) => resources?.skips ?? null),
    label: 'skipped views',
    isCause: true,
  },
  ...stepNames.map((step): RunMetric => {
    const of = ({ breakdown }: LoadResult) => breakdown?.stepsMs?.[step] ?? null
    return { ...detailMetric(`${step}Ms`, 'ms', of), label: `mean time in ${step}`, isCause: true }
  }),
  detailMetric('offeredPerSecond', 'rate', (run) =>
    isMeasured(run) ? run.offeredPerSecond : null,
  ),
  ...latencyKinds.map((kind) =>
    detailMetric(
      `${kind}Count`,
      'count',
      (result) => findKindLatency(result, kind)?.summary.count ?? null,
    ),
  ),
  ...legMetrics('inside', legNames.slice(0, 2)),
  ...legMetrics('across', legNames),
  detailMetric('moves', 'count', ({ moves }) => moves?.confirmed ?? null),
  detailMetric('busiestShardMax', 'ratio', (result) => {
    const figures = listWholeReplayEpochs(result).map(({ busiestShard }) => busiestShard)
    return figures.length === 0 ? null : Math.max(...figures)
  }),
  detailMetric('failed', 'count', ({ counts }) => counts.failed),
  detailMetric('lost', 'count', ({ counts }) => counts.lost),
  detailMetric('tracePasses', 'ratio', ({ counts, configuration }) =>
    ratio(counts.scheduled, configuration.workload.replay?.transfers ?? 0),
  ),
  detailMetric(
    'placedShare',
    'share',
    ({ configuration }) => configuration.workload.placement?.placedShare ?? null,
  ),
  detailMetric('substitutedShare', 'share', ({ generator: { substitutions }, counts, simulated }) =>
    simulated ? null : ratio(substitutions, Math.max(substitutions, counts.scheduled)),
  ),
  detailMetric(
    'otherCpuShare',
    'share',
    ({ resources, configuration: { shards, validatorsPerShard } }) =>
      estimateOtherProgramsCpuShare(resources, shards * validatorsPerShard),
  ),
]

/** Reads the main figures that a run has, by the names of their metrics. */
export function listRunFigures(result: LoadResult): Readonly<Record<string, number>> {
  const entries = RUN_METRICS.flatMap(({ name, isDetail, of }) => {
    const figure = isDetail ? null : of(result)
    return figure === null || figure === Infinity ? [] : [[name, figure] as const]
  })
  return Object.fromEntries(entries)
}

/** Returns the metric of `RUN_METRICS` with this name. Throws if there is none. */
export function findRunMetric(name: string): RunMetric {
  return must(
    RUN_METRICS.find((metric) => metric.name === name),
    'a metric is in the list',
  )
}
