/**
 * The figures by which runs are compared. A sweep's table, CSV and plots and `report diff` all take
 * their metrics from this one list. A metric with `isDetail` is left out of the table and of
 * `report diff`, and one with `plot` can be plotted by itself.
 */
import { must } from '@shardnet/protocol/primitives'
import { estimateOf } from '../analysis/batch-means.ts'
import { otherCpuShareOf } from '../analysis/bottleneck.ts'
import { CONFIDENCE } from '../analysis/distributions.ts'
import type { RunEvent } from '../result/event-shape.ts'
import { latencyKinds, type LatencyKind, legNames } from '../result/latency-shape.ts'
import { countText, percentText, rateText, timeText } from '../result/number-text.ts'
import type { LoadResult } from '../result/result.ts'
import type { Estimate } from '../result/shapes.ts'

/** One figure of a run. */
export interface RunMetric {
  /** Its name in CSV and JSON. */
  readonly name: string
  /** Its name in a table. */
  readonly title: string
  readonly unit: keyof typeof TEXTS
  /** Which direction is an improvement; absent if neither is. */
  readonly better?: 'higher' | 'lower'
  /** The name and the axis title of a plot that shows it alone. */
  readonly plot?: { readonly name: string; readonly axis: string }
  /** Set if a sweep's table and a comparison leave it out. */
  readonly isDetail?: true
  /** Null if a run does not have it, and infinity for a recovery that the load did not see. */
  readonly of: (result: LoadResult) => number | null
  /** Its confidence interval within one run, if that has one. */
  readonly intervalOf?: (result: LoadResult) => Estimate | null
}

const TEXTS = {
  rate: (value: number) => `${rateText(value)}/s`,
  ms: timeText,
  share: percentText,
  ratio: (value: number) => `${value.toFixed(2)} x`,
  microseconds: (value: number) => `${rateText(value)} µs`,
  count: countText,
}

/** A value of a metric with its unit. */
export function metricText({ unit }: RunMetric, value: number | null): string {
  if (value === null) return '–'
  return value === Infinity ? 'no end' : TEXTS[unit](value)
}

const ratio = (part: number, whole: number): number | null => (whole > 0 ? part / whole : null)
/** A run that ended within its warm-up has 0 for all rates. */
const isMeasured = ({ window }: LoadResult): boolean => window.toMs > window.fromMs
const ofKind = ({ latency }: LoadResult, kind: LatencyKind) =>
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

function percentileMetric(kind: LatencyKind, percentile: 'p50' | 'p99'): RunMetric {
  return {
    name: `${kind}${percentile.toUpperCase()}Ms`,
    title: `${percentile} ${kind}`,
    unit: 'ms',
    better: 'lower',
    of: (result) => {
      const latency = ofKind(result, kind)
      return latency?.[`${percentile}Ms`]?.value ?? latency?.summary[`${percentile}Ms`] ?? null
    },
    intervalOf: (result) => ofKind(result, kind)?.[`${percentile}Ms`] ?? null,
  }
}

function detail(name: string, unit: RunMetric['unit'], of: RunMetric['of']): RunMetric {
  return { name, title: name, unit, isDetail: true, of }
}

/** The name of the metric that has the mean time of a leg, such as `acrossRelayedMs`. */
export function legMetricName(kind: LatencyKind, leg: string): string {
  return `${kind}${leg.charAt(0).toUpperCase()}${leg.slice(1)}Ms`
}

function legMetrics(kind: LatencyKind, legs: readonly string[]): readonly RunMetric[] {
  return legs.map((leg) =>
    detail(legMetricName(kind, leg), 'ms', (result) => {
      return ofKind(result, kind)?.legs?.means.find((each) => each.leg === leg)?.meanMs ?? null
    }),
  )
}

/** Every metric of a run, those that say most about a comparison first. */
export const RUN_METRICS: readonly RunMetric[] = [
  {
    name: 'carriedPerSecond',
    title: 'carried',
    unit: 'rate',
    better: 'higher',
    of: ({ search }) => search?.knee?.value ?? null,
  },
  {
    name: 'committedPerSecond',
    title: 'committed',
    unit: 'rate',
    better: 'higher',
    of: (result) => (isMeasured(result) ? result.committedPerSecond : null),
    intervalOf: ({ steadyState: { batches }, committedPerSecond }) =>
      batches && estimateOf(batches.committedPerSecond, committedPerSecond),
  },
  {
    name: 'blockGapMs',
    title: 'longest gap',
    unit: 'ms',
    better: 'lower',
    plot: { name: 'gap', axis: 'longest gap between blocks (ms)' },
    of: (result) => worstEffect(result, (effect) => effect.blockGapMs),
  },
  {
    name: 'catchUpMs',
    title: 'caught up',
    unit: 'ms',
    better: 'lower',
    plot: { name: 'catch-up', axis: 'from fault to usual backlog (ms)' },
    of: (result) => worstEffect(result, (effect) => effect.catchUpMs),
  },
  {
    name: 'lowestPerSecond',
    title: 'lowest rate',
    unit: 'rate',
    better: 'higher',
    plot: { name: 'lowest-rate', axis: 'lowest rate under a fault (1/s)' },
    of: (result) => worstEffect(result, (effect) => effect.lowestPerSecond, Math.min),
  },
  {
    name: 'crossShare',
    title: 'across',
    unit: 'share',
    plot: { name: 'across', axis: 'transactions across shards' },
    of: ({ counts }) => ratio(counts.committedCrossShard, counts.committed),
    // That of a binomial share, by the normal approximation.
    intervalOf: ({ counts: { committedCrossShard, committed } }) => {
      const value = committedCrossShard / committed
      const half = 1.96 * Math.sqrt((value * (1 - value)) / committed)
      return { value, low: value - half, high: value + half, confidence: CONFIDENCE }
    },
  },
  {
    name: 'busiestShard',
    title: 'busiest shard',
    unit: 'ratio',
    plot: { name: 'balance', axis: 'busiest shard over the mean' },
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
    unit: 'ms',
    better: 'lower',
    plot: { name: 'mean-latency', axis: 'mean latency of all (ms)' },
    of: ({ latency }) => latency.summary?.meanMs ?? null,
  },
  ...latencyKinds.map((kind) => percentileMetric(kind, 'p50')),
  ...latencyKinds.map((kind) => percentileMetric(kind, 'p99')),
  {
    name: 'cpuUsPerTransaction',
    title: 'CPU for each',
    unit: 'microseconds',
    better: 'lower',
    of: ({ counting, resources }) =>
      resources?.validatorsMissing ? null : ratio(1e6, counting.perCoreSecondUsed ?? 0),
  },
  detail('offeredPerSecond', 'rate', (run) => (isMeasured(run) ? run.offeredPerSecond : null)),
  ...latencyKinds.map((kind) =>
    detail(`${kind}Count`, 'count', (result) => ofKind(result, kind)?.summary.count ?? null),
  ),
  ...legMetrics('inside', legNames.slice(0, 2)),
  ...legMetrics('across', legNames),
  detail('failed', 'count', ({ counts }) => counts.failed),
  detail('lost', 'count', ({ counts }) => counts.lost),
  detail('tracePasses', 'ratio', ({ counts, configuration }) =>
    ratio(counts.scheduled, configuration.workload.replay?.transfers ?? 0),
  ),
  detail(
    'placedShare',
    'share',
    ({ configuration }) => configuration.workload.placement?.placedShare ?? null,
  ),
  detail('substitutedShare', 'share', ({ generator: { substitutions }, counts, simulated }) =>
    simulated ? null : ratio(substitutions, Math.max(substitutions, counts.scheduled)),
  ),
  detail('otherCpuShare', 'share', ({ resources, configuration: { shards, validatorsPerShard } }) =>
    otherCpuShareOf(resources, shards * validatorsPerShard),
  ),
]

/** The metric of a name that the list has. */
export function runMetric(name: string): RunMetric {
  return must(
    RUN_METRICS.find((metric) => metric.name === name),
    'a metric is in the list',
  )
}
