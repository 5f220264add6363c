import { rateText } from '@shardnet/load-generator/report'
import { legNames } from '@shardnet/load-generator/schema'
import { must } from '@shardnet/protocol/primitives'
import { COLOURS, figureOf, lineChannels, lineLayers, rowOf, WIDTH } from './figure.ts'
import {
  isMeasured,
  type Kind,
  kindsOf,
  latencyMeasure,
  legMeasure,
  type Measure,
  type Point,
  rateMeasure,
  spreadOf,
} from './points.ts'
import type { Sweep } from './sweep.ts'
import { xAxisOf } from './x-axis.ts'

/** The plots of a sweep by the names of their files. `specOf` gives null if there is no data. */
export const PLOTS = [
  { name: 'throughput', title: 'Throughput', specOf: throughputSpec },
  { name: 'latency', title: 'Latency by kind', specOf: latencySpec },
  { name: 'legs', title: 'Legs of a cross-shard transfer', specOf: legsSpec },
] as const

const KIND_NAMES = { inside: 'inside a shard', across: 'across shards', deal: 'deals' } as const
/** The colours of the four legs. They differ in lightness, for greyscale print. */
const LEG_COLOURS = ['#8fc3e8', '#14568c', '#fde0b0', '#e06c10']
const LEGS_NOTE =
  'The legs end at the payer’s block, its confirmation, the crediting block, and its confirmation.'
/** The upper limit of a scaling plot's y axis, as a multiple of the highest measured rate. */
const HEADROOM = 1.5

const offered: Measure = (result) => (isMeasured(result) ? result.offeredPerSecond : null)

function axesOf({ axes: [first, second] }: Sweep) {
  return { first: must(first, 'a sweep has an axis'), second }
}

function throughputSpec(sweep: Sweep, points: readonly Point[]): object | null {
  const { first, second } = axesOf(sweep)
  const isScaling = sweep.isSearch && /(?:^|\.)shards$/.test(first.name)
  // Over a logarithmic axis, linear scaling would look exponential.
  const x = xAxisOf(first, !isScaling)
  const measured = points.map((point) => {
    const spread = spreadOf(point, rateMeasure(sweep.isSearch))
    const [value = '', line = ''] = point.values
    const reference = spreadOf(point, offered)?.mean ?? null
    return { x: x.xOf(value), line, ...rowOf(point, spread), isMissing: !spread, reference }
  })
  if (measured.every(({ isMissing }) => isMissing)) return null
  const values = measured.map((row) => {
    if (!sweep.isSearch) return row
    const [base] = measured
      .filter(({ line, isOnLine }) => isScaling && isOnLine && line === row.line)
      .toSorted((a, b) => Number(a.x) - Number(b.x))
    return { ...row, reference: base?.mean ? (base.mean * Number(row.x)) / Number(base.x) : null }
  })
  const highest = Math.max(...values.map(({ max }) => max ?? 0))
  const references = values.flatMap(({ reference }) => (x.isNumeric ? (reference ?? []) : []))
  const top = Math.max(1.05 * highest, ...references, 1)
  const y = {
    title: `${sweep.isSearch ? 'carried' : 'committed'} (transactions/s)`,
    scale: { domain: [0, isScaling ? Math.min(top, HEADROOM * highest) : top], nice: true },
    axis: { tickCount: 5, ...(top < 10_000 ? {} : { labelExpr: "format(datum.value, '~s')" }) },
  }
  const faint = {
    mark: { type: 'line', color: COLOURS.grid, strokeWidth: 4, clip: true },
    encoding: {
      x: x.encoding,
      y: { ...y, field: 'reference', type: 'quantitative' },
      detail: { field: 'line' },
    },
  }
  const hasFaint = references.length > (second?.values.length ?? 1)
  const layers = lineLayers(sweep, x, y, lineChannels(second?.name ?? null, second?.values ?? ['']))
  const notes = [
    ...(hasFaint ? [`Wide grey line: ${isScaling ? 'linear scaling' : 'the offered rate'}.`] : []),
    ...objectiveNotes(sweep, points),
    ...markNotes(values),
  ]
  const layer = [...(hasFaint ? [faint] : []), ...layers]
  return figureOf(sweep, points, notes, { width: WIDTH - 10, height: 180, layer, data: { values } })
}

/**
 * The latency plot, with a panel for p50 and one for p99. Each kind of transaction is a line or, if
 * the sweep has a second axis, a row of panels.
 */
function latencySpec(sweep: Sweep, points: readonly Point[]): object | null {
  const { first, second } = axesOf(sweep)
  const axis = xAxisOf(first)
  // The panels share one title, since a long one for each would overlap.
  const x = { ...axis, encoding: { ...axis.encoding, title: null } }
  const header = { titleOrient: 'bottom', titlePadding: 4 }
  const kinds = kindsOf(points)
  if (kinds.length === 0) return null
  const names = kinds.map((kind) => KIND_NAMES[kind])
  const rowsOf = (point: Point, kind: Kind) =>
    (['p50', 'p99'] as const).map((percentile) => ({
      x: x.xOf(point.values[0] ?? ''),
      line: point.values[1] ?? KIND_NAMES[kind],
      kind: KIND_NAMES[kind],
      percentile,
      ...rowOf(point, spreadOf(point, latencyMeasure(kind, percentile))),
      isMissing: kindsOf([point]).length === 0,
    }))
  const values = points.flatMap((point) => kinds.flatMap((kind) => rowsOf(point, kind)))
  const hasRows = second !== undefined || kinds.length === 1
  const top = { title: 'latency (ms)', scale: { zero: true }, axis: { tickCount: 4 } }
  const layer = lineLayers(
    sweep,
    x,
    top,
    lineChannels(second?.name ?? null, second?.values ?? names),
  )
  return figureOf(sweep, points, [...loadNotes(sweep, points), ...markNotes(values)], {
    facet: {
      column: { field: 'percentile', title: axis.encoding.title, header },
      ...(hasRows ? { row: { field: 'kind', title: null, sort: names } } : {}),
    },
    spacing: 14,
    spec: { width: WIDTH / 2 - (hasRows ? 20 : 10), height: second ? 120 : 170, layer },
    resolve: { scale: { y: 'shared' } },
    data: { values },
  })
}

function legsSpec(sweep: Sweep, all: readonly Point[]): object | null {
  const { first, second } = axesOf(sweep)
  // A call between chains has only two of the legs.
  const total: Measure = (result) => {
    const means = legNames.flatMap((leg) => legMeasure('across', leg)(result) ?? [])
    return means.length === 0 ? null : means.reduce((sum, meanMs) => sum + meanMs)
  }
  const points = all.filter((point) => spreadOf(point, total) !== null)
  if (points.length === 0) return null
  const values = points.flatMap((point) =>
    legNames.map((leg, order) => ({
      point: point.values.join(', '),
      leg,
      order,
      legMs: spreadOf(point, legMeasure('across', leg))?.mean ?? 0,
      ...rowOf(point, spreadOf(point, total)),
    })),
  )
  const x = {
    type: 'quantitative',
    title: 'mean latency across shards (ms)',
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
          legend: { columns: width < 240 ? 2 : 4 },
          scale: { domain: legNames, range: LEG_COLOURS },
        },
        order: { field: 'order' },
      },
    },
    {
      ...once('datum.runs > 1'),
      mark: { type: 'errorbar', ticks: { size: 6 }, color: COLOURS.ink },
      encoding: { x: { ...x, field: 'min' }, x2: { field: 'max' } },
    },
    {
      ...once('true'),
      mark: { type: 'text', align: 'left', dx: 4, fontSize: 11 },
      encoding: { x: { ...x, field: 'max' }, text: { field: 'signs' } },
    },
  ]
  const title = second === undefined ? first.name : `${first.name}, ${second.name}`
  return figureOf(sweep, points, [LEGS_NOTE, ...loadNotes(sweep, points)], {
    width,
    height: { step: Math.max(16, Math.min(40, 160 / points.length)) },
    encoding: {
      y: { field: 'point', type: 'nominal', title, sort: null, scale: { paddingInner: 0.25 } },
    },
    layer,
    data: { values },
  })
}

/** The footnotes of a latency plot: the offered rates, and whether transactions were lost. */
function loadNotes({ isSearch }: Sweep, points: readonly Point[]): readonly string[] {
  const rates = points.flatMap((point) => spreadOf(point, offered)?.mean ?? [])
  if (rates.length === 0) return []
  const ends = [Math.min(...rates), Math.max(...rates)].map((rate) => Number(rate.toPrecision(3)))
  const range = [...new Set(ends.map(rateText))].join(' to ')
  const hasLost = points.some(({ results }) => results.some(({ counts }) => counts.lost > 0))
  return [
    isSearch
      ? `Taken near the highest rate that each point carried (${range} transactions/s).`
      : `Taken at ${range} offered transactions/s.`,
    ...(hasLost ? ['Some transactions were lost, and have no latency here.'] : []),
  ]
}

/** The footnote that defines the carried rate; none unless all searches had the same limits. */
function objectiveNotes({ mode }: Sweep, points: readonly Point[]): readonly string[] {
  const texts = new Set(
    points
      .flatMap(({ results }) => results.flatMap(({ search }) => search?.objective ?? []))
      .map(({ p50MaxMs, p99MaxMs }) =>
        Object.entries({ p50: p50MaxMs, p99: p99MaxMs })
          .flatMap(([name, ms]) => (ms === null ? [] : `, with ${name} at most ${rateText(ms)} ms`))
          .join(''),
      ),
  )
  const outbox = mode === 'simulated' ? ' or a full outbox' : ''
  return texts.size === 1
    ? [
        `Carried is the highest scheduled rate without a growing backlog${outbox}${[...texts].join()}.`,
      ]
    : []
}

function markNotes(
  rows: readonly (ReturnType<typeof rowOf> & { readonly isMissing: boolean })[],
): readonly string[] {
  const drawn = rows.filter(({ mean }) => mean !== null)
  const offLine = drawn.some(({ isOnLine }) => !isOnLine) ? '; lines leave out those with ‡' : ''
  return [
    ...(drawn.some(({ isHollow }) => isHollow) ? [`Hollow marks are in doubt${offLine}.`] : []),
    ...(rows.some(({ isMissing }) => isMissing) ? ['×: the point has no figure'] : []),
  ]
}
