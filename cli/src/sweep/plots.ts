import {
  legMetricName,
  formatRate,
  RUN_METRICS,
  type RunMetric,
  findRunMetric,
} from '@shardnet/load-generator/report'
import { legNames } from '@shardnet/load-generator/schema'
import { must } from '@shardnet/protocol/primitives'
import { plotSweepEpochs } from './epochs.ts'
import {
  COLOURS,
  buildPlotFootnotes,
  type Figure,
  buildFigure,
  buildLineStyleEncodings,
  buildLinePlotLayers,
  buildPlotRow,
  WIDTH,
} from './figure.ts'
import { capitalize, labelAxis, labelValue, formatMetricTitle } from './labels.ts'
import {
  describeSearchEndings,
  type Kind,
  listCommittedTransactionKinds,
  createLatencyMeasure,
  type Measure,
  type Point,
  chooseRateMetric,
  computeMeanAndRange,
} from './points.ts'
import { plotBaselineRatios } from './ratios.ts'
import type { Sweep } from './sweep.ts'
import { type XAxis, chooseXAxis } from './x-axis.ts'

/** One plot of a sweep. */
interface Plot {
  /** The base name of the plot's files. */
  readonly name: string
  readonly title: string
  /**
   * Matches the names of the metrics that a sweep's plot shows. The sweep's page folds the plot
   * away if none of them differs between its points.
   */
  readonly metrics: RegExp
  /** Builds the plot's figure, or returns null if there is no data. */
  readonly figureOf: (sweep: Sweep, points: readonly Point[]) => Figure | null
}

/** The plots of a sweep, with the most useful for a comparison first. */
export const PLOTS: readonly Plot[] = [
  { name: 'ratio', title: 'Ratios to the baseline', metrics: /^/, figureOf: plotBaselineRatios },
  {
    name: 'throughput',
    title: 'Throughput',
    metrics: /^(?:carried|committed)/,
    figureOf: drawThroughput,
  },
  ...RUN_METRICS.flatMap((metric): readonly Plot[] => {
    if (metric.plot === undefined) return []
    const name = metric.plot
    const title = capitalize(metric.label)
    const metrics = new RegExp(`^${metric.name}$`)
    return [
      { name, title, metrics, figureOf: (sweep, points) => drawMetric(sweep, points, metric) },
    ]
  }),
  {
    name: 'epochs',
    title: 'Epochs of the trace',
    metrics: /^crossShare/,
    figureOf: plotSweepEpochs,
  },
  { name: 'latency', title: 'Latency by kind', metrics: /P\d+Ms$/, figureOf: drawLatency },
  {
    name: 'legs',
    title: 'Legs of a cross-shard transfer',
    metrics: /^acrossP50/,
    figureOf: drawLegs,
  },
]

const PERCENTILE_LABELS = { p50: 'Median', p99: '99th percentile' }
const KIND_NAMES = { inside: 'inside a shard', across: 'across shards', deal: 'deals' } as const
/**
 * The plot colours of the four legs of a transaction's latency, from proposal to credit. They
 * differ in lightness, for greyscale print.
 */
const LEG_COLOURS = ['#8fc3e8', '#14568c', '#fde0b0', '#e06c10']
const LEG_LABELS = ['until proposed', 'until confirmed', 'until relayed', 'until credited']
/** The upper limit of a scaling plot's y axis, as a multiple of the highest measured rate. */
const HEADROOM = 1.5

const offered = findRunMetric('offeredPerSecond').of
const legMeasure = (leg: string): Measure => findRunMetric(legMetricName('across', leg)).of

function splitAxes({ axes: [first, second] }: Sweep) {
  return { first: must(first, 'a sweep has an axis'), second }
}

/** Returns the x coordinate of a sweep's point in a line plot, and the name of its line. */
function locatePoint(sweep: Sweep, x: XAxis, { values: [value = '', line = ''] }: Point) {
  const { second } = splitAxes(sweep)
  return { x: x.xOf(value), line: second === undefined ? '' : labelValue(second, line) }
}

function drawThroughput(sweep: Sweep, points: readonly Point[]): Figure | null {
  const { first, second } = splitAxes(sweep)
  const isScaling = sweep.isSearch && /(?:^|\.)shards$/.test(first.name)
  // Over a logarithmic axis, linear scaling would look exponential.
  const x = chooseXAxis(first, !isScaling)
  const metric = chooseRateMetric(sweep)
  const values = points.map((point) => {
    const spread = computeMeanAndRange(point, metric.of)
    return { ...locatePoint(sweep, x, point), ...buildPlotRow(point, spread), isMissing: !spread }
  })
  if (values.every(({ isMissing }) => isMissing)) return null
  const highest = Math.max(...values.map(({ high }) => high ?? 0))
  // One grey line cannot stand for several lines that begin at different rates.
  const reference = !x.isNumeric
    ? []
    : sweep.isSearch
      ? scaleLinearly(isScaling && second === undefined ? values : [], HEADROOM * highest)
      : listOffered(sweep, x, points)
  const top = Math.max(1.05 * highest, ...reference.map(({ mean }) => mean), 1)
  const y = {
    title: formatMetricTitle(metric).replace(' (', '\n(').split('\n'),
    scale: { domain: [0, top], nice: true },
    axis: { tickCount: 5, format: ',~f' },
  }
  const label = sweep.isSearch ? 'linear scaling' : 'offered'
  const layer = [
    ...drawReference(reference, label, x, y),
    ...buildLinePlotLayers(x, y, buildLineStyleEncodings(second)),
  ]
  const footnotes = [
    ...describeLimits(points),
    ...buildPlotFootnotes(points),
    ...explainGaps(values),
  ]
  return buildFigure(
    sweep,
    points,
    { footnotes, notes: describeSearchEndings(points) },
    { width: WIDTH - 20, height: 180, layer, data: { values } },
  )
}

/** A point of a plot's grey reference line, such as that of linear scaling. */
interface Reference {
  readonly x: number
  readonly mean: number
}

/**
 * Computes a sweep plot's reference line of linear scaling with the shards, from the first point up
 * to a given maximum rate.
 */
function scaleLinearly(
  rows: readonly (ReturnType<typeof buildPlotRow> & { readonly x: number | string })[],
  top: number,
): readonly Reference[] {
  const [base, ...others] = rows
    .filter(({ isOnLine }) => isOnLine)
    .toSorted((a, b) => Number(a.x) - Number(b.x))
  if (!base?.mean || others.length === 0) return []
  const slope = base.mean / Number(base.x)
  return [Number(base.x), Math.min(Number(others.at(-1)?.x), top / slope)].map((x) => ({
    x,
    mean: slope * x,
  }))
}

/**
 * Lists the offered rate at each x of a sweep's plot, for its reference line; empty unless all of
 * the plot's lines have about the same.
 */
function listOffered(sweep: Sweep, x: XAxis, points: readonly Point[]): readonly Reference[] {
  const groups = [...Map.groupBy(points, (point) => Number(locatePoint(sweep, x, point).x))]
  const spreads = groups.flatMap(([at, same]) => {
    const spread = computeMeanAndRange({ results: same.flatMap(({ results }) => results) }, offered)
    return spread === null ? [] : { x: at, ...spread }
  })
  const isShared = sweep.axes.length === 1 || spreads.every(({ min, max }) => max < 1.2 * min)
  return isShared && spreads.length > 1 ? spreads.map(({ x: at, mean }) => ({ x: at, mean })) : []
}

/** Builds the Vega-Lite layers of a plot's thin grey reference line, with its name at its end. */
function drawReference(values: readonly Reference[], text: string, x: XAxis, y: object) {
  const last = values.toSorted((a, b) => a.x - b.x).at(-1)
  if (last === undefined) return []
  const encoding = { x: x.encoding, y: { ...y, field: 'mean', type: 'quantitative' } }
  const line = { type: 'line', color: COLOURS.faint, strokeWidth: 1, strokeDash: [3, 3] }
  const name = {
    type: 'text',
    text,
    align: 'right',
    dx: -8,
    dy: -7,
    color: COLOURS.faint,
    fontSize: 10,
  }
  return [
    { data: { values }, mark: line, encoding },
    { data: { values: [last] }, mark: name, encoding },
  ]
}

/** Plots one metric of a sweep, with a line for each value of the second varied parameter. */
function drawMetric(sweep: Sweep, points: readonly Point[], metric: RunMetric): Figure | null {
  if (points.every((point) => computeMeanAndRange(point, metric.of) === null)) return null
  const isOfShards = metric.unit === 'share' || metric.unit === 'ratio'
  const results = points.flatMap((point) => point.results)
  if (isOfShards && results.every(({ shards }) => shards.length === 1)) return null
  const { first, second } = splitAxes(sweep)
  const x = chooseXAxis(first)
  const values = points.map((point) => {
    const row = buildPlotRow(point, computeMeanAndRange(point, metric.of))
    return { ...locatePoint(sweep, x, point), ...row, isMissing: row.mean === null }
  })
  const axis = { tickCount: 5, ...(metric.unit === 'share' && { format: '.0%' }) }
  const title = formatMetricTitle(metric)
  const y = {
    title: title.length > 30 ? title.match(/\S.{0,26}(?= |$)/g) : title,
    scale: { zero: true },
    axis,
  }
  const layer = buildLinePlotLayers(x, y, buildLineStyleEncodings(second))
  const isEndless = points.some((point) => computeMeanAndRange(point, metric.of)?.mean === Infinity)
  const gaps = isEndless ? ['×: not recovered when the load ended.'] : explainGaps(values)
  const remarks = {
    footnotes: [...explainRates(sweep), ...buildPlotFootnotes(points), ...gaps],
    notes: describeOfferedLoad(sweep, points),
  }
  return buildFigure(sweep, points, remarks, {
    width: WIDTH - 10,
    height: 180,
    layer,
    data: { values },
  })
}

/**
 * The latency plot, with a panel for p50 and one for p99. Each kind of transaction is a line or, if
 * the sweep has a second axis, a row of panels.
 */
function drawLatency(sweep: Sweep, points: readonly Point[]): Figure | null {
  const { first, second } = splitAxes(sweep)
  const axis = chooseXAxis(first)
  // The panels share one title, since a long one for each would overlap.
  const x = { ...axis, encoding: { ...axis.encoding, title: null } }
  const header = { titleOrient: 'bottom', titlePadding: 4 }
  const kinds = listCommittedTransactionKinds(points)
  if (kinds.length === 0) return null
  const names = kinds.map((kind) => KIND_NAMES[kind])
  const hasP99 = kinds.some((kind) =>
    points.some((point) => computeMeanAndRange(point, createLatencyMeasure(kind, 'p99'))),
  )
  const percentiles = hasP99 ? (['p50', 'p99'] as const) : (['p50'] as const)
  const buildRows = (point: Point, kind: Kind) =>
    percentiles.map((percentile) => {
      const spread = computeMeanAndRange(point, createLatencyMeasure(kind, percentile))
      const own = listCommittedTransactionKinds([point])
      return {
        x: x.xOf(point.values[0] ?? ''),
        line: locatePoint(sweep, x, point).line || KIND_NAMES[kind],
        kind: KIND_NAMES[kind],
        percentile: PERCENTILE_LABELS[percentile],
        ...buildPlotRow(point, spread),
        isMissing: own.length === 0 || (spread === null && own.includes(kind)),
      }
    })
  const values = points.flatMap((point) => kinds.flatMap((kind) => buildRows(point, kind)))
  const hasRows = second !== undefined && kinds.length > 1
  const top = { title: 'Latency (ms)', scale: { zero: true }, axis: { tickCount: 4 } }
  const layer = buildLinePlotLayers(x, top, buildLineStyleEncodings(second, names))
  const footnotes = [...explainRates(sweep), ...buildPlotFootnotes(points), ...explainGaps(values)]
  return buildFigure(
    sweep,
    points,
    { footnotes, notes: describeOfferedLoad(sweep, points) },
    {
      facet: {
        column: { field: 'percentile', title: axis.encoding.title, header, sort: 'descending' },
        ...(hasRows ? { row: { field: 'kind', title: null, sort: names } } : {}),
      },
      spacing: 14,
      spec: {
        width: WIDTH / percentiles.length - (hasRows ? 20 : 10),
        height: second ? 120 : 170,
        layer,
      },
      resolve: { scale: { y: 'shared' } },
      data: { values },
    },
  )
}

function drawLegs(sweep: Sweep, all: readonly Point[]): Figure | null {
  // A call between chains has only two of the legs.
  const total: Measure = (result) => {
    const means = legNames.flatMap((leg) => legMeasure(leg)(result) ?? [])
    return means.length === 0 ? null : means.reduce((sum, meanMs) => sum + meanMs)
  }
  const points = all.filter((point) => computeMeanAndRange(point, total) !== null)
  if (points.length === 0) return null
  const values = points.flatMap((point) =>
    legNames.map((leg, order) => ({
      point: sweep.axes
        .map((axis, index) => labelValue(axis, point.values[index] ?? ''))
        .join(', '),
      leg: LEG_LABELS[order],
      order,
      legMs: computeMeanAndRange(point, legMeasure(leg))?.mean ?? 0,
      ...buildPlotRow(point, computeMeanAndRange(point, total)),
    })),
  )
  const x = {
    type: 'quantitative',
    title: 'Mean latency across shards (ms)',
    axis: { tickCount: 5 },
  }
  const width = Math.max(170, WIDTH - 6 * Math.max(...values.map(({ point }) => point.length)))
  const once = (filter: string) => ({ transform: [{ filter: `datum.order === 0 && ${filter}` }] })
  const layer = [
    {
      mark: { type: 'bar', stroke: COLOURS.paper, strokeWidth: 0.7 },
      encoding: {
        x: { ...x, field: 'legMs' },
        color: {
          field: 'leg',
          title: null,
          legend: { columns: 2 },
          scale: { domain: LEG_LABELS, range: LEG_COLOURS },
        },
        order: { field: 'order' },
      },
    },
    {
      ...once('datum.runs > 1'),
      mark: { type: 'errorbar', ticks: { size: 6 }, color: COLOURS.ink },
      encoding: { x: { ...x, field: 'low' }, x2: { field: 'high' } },
    },
    {
      ...once('datum.isHollow'),
      mark: { type: 'point', size: 48, opacity: 1, xOffset: 8, color: COLOURS.ink },
      encoding: { x: { ...x, field: 'high' } },
    },
  ]
  const title = sweep.axes.map(labelAxis)
  const remarks = {
    footnotes: [...explainRates(sweep), ...buildPlotFootnotes(points)],
    notes: describeOfferedLoad(sweep, points),
  }
  return buildFigure(sweep, points, remarks, {
    width,
    height: { step: Math.max(16, Math.min(40, 160 / points.length)) },
    encoding: {
      y: { field: 'point', type: 'nominal', title, sort: null, scale: { paddingInner: 0.25 } },
    },
    layer,
    data: { values },
  })
}

/** The notes of a latency plot: the offered rates, and whether transactions were lost. */
function describeOfferedLoad({ isSearch }: Sweep, points: readonly Point[]): readonly string[] {
  const rates = points.flatMap((point) => computeMeanAndRange(point, offered)?.mean ?? [])
  if (rates.length === 0) return []
  const ends = [Math.min(...rates), Math.max(...rates)].map((rate) => Number(rate.toPrecision(3)))
  const range = [...new Set(ends.map(formatRate))].join(' to ')
  const hasLost = points.some(({ results }) => results.some(({ counts }) => counts.lost > 0))
  return [
    isSearch
      ? `Taken near the highest rate that each point carried (${range} transactions/s).`
      : `Taken at ${range} offered transactions/s.`,
    ...(hasLost ? ['Some transactions were lost, and have no latency here.'] : []),
  ]
}

/**
 * Returns the plot caption's sentence that defines a sustained rate by the searches' latency
 * limits; none if no run was a search.
 */
function describeLimits(points: readonly Point[]): readonly string[] {
  const objectives = points.flatMap(({ results }) =>
    results.flatMap(({ search }) => search?.objective ?? []),
  )
  const texts = (['p50', 'p99'] as const).flatMap((name) => {
    const limits = new Set(objectives.flatMap((objective) => objective[`${name}MaxMs`] ?? []))
    const ends = new Set([Math.min(...limits), Math.max(...limits)].map(formatRate))
    const text = [...ends].join(' to ')
    const why = ends.size > 1 ? ', by the size of the testnet' : ''
    return limits.size === 0
      ? []
      : `, ${name === 'p50' ? 'median' : name} latency within ${text} ms${why}`
  })
  return objectives.length > 0 ? [`Sustained: no growing backlog${texts.join('')}.`] : []
}

function explainRates({ isSearch }: Sweep): readonly string[] {
  return isSearch ? ['Each point ran at its own highest rate.'] : []
}

function explainGaps(rows: readonly { readonly isMissing: boolean }[]): readonly string[] {
  return rows.some(({ isMissing }) => isMissing) ? ['×: no figure.'] : []
}
