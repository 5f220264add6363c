import type { LoadResult } from '@shardnet/load-generator'
import { labelAxis, labelValue } from './labels.ts'
import {
  type Mark,
  locateReport,
  MARKS,
  sortUniqueCaveatMarks,
  type Point,
  type Spread,
  describeSweepWorkload,
} from './points.ts'
import type { Axis, Sweep } from './sweep.ts'
import type { XAxis } from './x-axis.ts'

/** The width of a plotting area in pixels. With its axes, a figure fills a column at 100 dpi. */
export const WIDTH = 290

/** The neutral colours of the plots. `sweep.html` replaces most of them in its dark scheme. */
export const COLOURS = {
  paper: '#ffffff',
  ink: '#000000',
  faint: '#8c8c8c',
  footnote: '#5b6470',
  grid: '#e0e0e0',
}

/**
 * The styles of a plot's lines. The colours are those of Okabe and Ito for colour-blind readers;
 * shapes and dashes tell the lines apart in greyscale.
 */
const SERIES = {
  color: ['#0072b2', '#d55e00', '#009e73', '#cc79a7', '#e69f00', '#56b4e9', '#666666'],
  shape: ['circle', 'square', 'triangle-up', 'diamond', 'triangle-down', 'cross'],
  strokeDash: [
    [1, 0],
    [6, 3],
    [2, 2],
    [8, 3, 2, 3],
  ],
}

const TEXT = { labelFontSize: 11, titleFontSize: 11, titleFontWeight: 'normal' }
const FOOTNOTE = {
  orient: 'bottom',
  anchor: 'start',
  frame: 'bounds',
  fontSize: 10,
  fontWeight: 'normal',
  color: COLOURS.footnote,
  offset: 8,
}
const CONFIG = {
  font: 'Helvetica, Arial, sans-serif',
  view: { stroke: null },
  axis: {
    ...TEXT,
    titlePadding: 6,
    domainColor: COLOURS.faint,
    tickColor: COLOURS.faint,
    gridColor: COLOURS.grid,
  },
  legend: { ...TEXT, orient: 'top', offset: 8, labelLimit: 300, titleLimit: 300 },
  header: { ...TEXT, labelPadding: 4, labelFontWeight: 'bold' },
}

/** The caveats of a point whose figure is no property of the testnet, so that no line joins it. */
const OFF_LINE: ReadonlySet<Mark> = new Set(['sharedProcessor', 'searchOpen'])

/**
 * Builds the Vega-Lite data row for one metric at a sweep's point. Its figures are null if the
 * metric is unknown there.
 */
export function buildPlotRow(point: Point, given: Spread | null) {
  const spread = given?.mean === Infinity ? null : given
  return {
    mean: spread?.mean ?? null,
    low: spread?.low ?? null,
    high: spread?.high ?? null,
    runs: point.results.length,
    report: point.runs.flatMap((run) => locateReport(run) ?? [])[0] ?? null,
    isHollow: point.marks.some((mark) => mark !== 'sampled'),
    isOnLine: spread !== null && !point.marks.some((mark) => OFF_LINE.has(mark)),
  }
}

/**
 * Builds the Vega-Lite colour, shape and dash encodings that tell a plot's lines apart, with a
 * shared legend.
 */
export function buildLineStyleEncodings(
  axis: Axis | undefined,
  otherwise: readonly string[] = [''],
) {
  const names = axis?.values.map((value) => labelValue(axis, value)) ?? otherwise
  const title = axis === undefined || axis.name === 'file' ? null : labelAxis(axis)
  const longest = Math.max(...names.map(({ length }) => length))
  const columns = Math.max(1, Math.min(names.length, Math.floor(WIDTH / (24 + 5 * longest))))
  const legend = names.length > 1 ? { title, columns, symbolSize: 56, symbolOpacity: 1 } : null
  const channel = (range: readonly unknown[]) => ({
    field: 'line',
    type: 'nominal',
    scale: { domain: names, range },
    legend,
  })
  // The dashes need their own field to stay out of the legend
  // (verification/findings/vega-lite-legend-null.sh).
  const strokeDash = { ...channel(SERIES.strokeDash), field: 'dash', legend: null }
  return { color: channel(SERIES.color), shape: channel(SERIES.shape), strokeDash }
}

/**
 * Builds the Vega-Lite layers of a sweep's line plot. Its data are rows of {@link buildPlotRow}
 * with the fields `x` and `line`.
 */
export function buildLinePlotLayers(
  x: XAxis,
  y: object,
  { color, shape, strokeDash }: ReturnType<typeof buildLineStyleEncodings>,
): readonly object[] {
  const xOffset = { field: 'line', scale: { domain: color.scale.domain } }
  const place = { x: x.encoding, ...(x.isNumeric ? {} : { xOffset }) }
  const at = (field: string) => ({ ...place, y: { ...y, field, type: 'quantitative' } })
  const where = (filter: string) => ({ transform: [{ filter }] })
  const point = { type: 'point', size: 48, opacity: 1, strokeWidth: 1.4 }
  const href = { field: 'report' }
  const line = {
    transform: [
      // A null breaks the line, which would otherwise claim a figure for the point.
      { calculate: 'datum.isOnLine ? datum.mean : null', as: 'onLine' },
      { calculate: 'datum.line', as: 'dash' },
    ],
    mark: { type: 'line', strokeWidth: 1.5, invalid: 'break-paths-filter-domains' },
    encoding: { ...at('onLine'), color, strokeDash },
  }
  return [
    ...(x.isNumeric ? [line] : []),
    {
      ...where('datum.runs > 1'),
      mark: { type: 'errorbar', ticks: { size: 6 } },
      encoding: { ...at('low'), y2: { field: 'high' }, color },
    },
    // A symbol in the background colour hides the line inside each hollow symbol.
    {
      mark: { ...point, filled: true, color: COLOURS.paper },
      encoding: { ...at('mean'), shape, href },
    },
    { mark: point, encoding: { ...at('mean'), color, shape, href } },
    {
      ...where('!datum.isHollow'),
      mark: { ...point, filled: true },
      encoding: { ...at('mean'), color, shape, href },
    },
    {
      transform: [{ filter: 'datum.isMissing' }, { calculate: '0', as: 'zero' }],
      mark: { type: 'text', text: '×', dy: -9, fontSize: 16 },
      encoding: { ...at('zero'), color },
    },
  ]
}

/** A plot: its Vega-Lite specification, and the sentences of its caption. */
export interface Figure {
  readonly spec: object
  /** The footnotes that are drawn below a sweep's plot, joined for its caption file. */
  readonly footer: string
  readonly notes: readonly string[]
}

/** The footnotes and caption sentences of a plot. */
export interface Remarks {
  /** Short sentences below the plot, without which it would be misread. */
  readonly footnotes?: readonly string[]
  /** Sentences that appear only in the plot's caption. */
  readonly notes?: readonly string[]
}

/** The number of characters that fit into a footnote line below a plot. */
const FOOTNOTE_COLUMNS = 62

/**
 * Returns the footnotes that explain a sweep plot's error bars, and its hollow symbols for points
 * with caveats.
 */
export function buildPlotFootnotes(points: readonly Point[], marked = 'Hollow'): readonly string[] {
  const counts = points.map(({ results }) => results.length).filter((count) => count > 0)
  const range = [...new Set([Math.min(...counts), Math.max(...counts)])].join(' to ')
  const marks = sortUniqueCaveatMarks(points.flatMap((point) => point.marks)).filter(
    (mark) => mark !== 'sampled',
  )
  return [
    range === '1' ? 'One run per point.' : `Bars: 95 % intervals of ${range} rounds.`,
    ...(marks.length === 0
      ? []
      : [`${marked}: ${marks.map((mark) => MARKS[mark].brief).join(' or ')}.`]),
  ]
}

/**
 * Builds a complete figure from a Vega-Lite `view`, with the shared style, the caption, and a
 * footnote on the origin of its data.
 */
export function buildFigure(
  sweep: Sweep,
  points: readonly Point[],
  { footnotes = [], notes = [] }: Remarks,
  view: object,
): Figure {
  const origin = describeSweepDataSource(sweep, points)
  const isPlanted = points.some(({ results }) =>
    results.some(({ configuration }) => configuration.workload.profile === 'synthetic-ethereum'),
  )
  const planted = isPlanted ? ['Synthetic trace with planted communities.'] : []
  const hasForesight = points.some(({ results }) =>
    results.some(({ configuration }) => configuration.workload.placement?.trainedOn === 'sent'),
  )
  const foresight = hasForesight ? ['Placements saw the transfers beforehand.'] : []
  const text = [origin, ...planted, ...foresight, ...footnotes].join(' ')
  const lines = text.match(new RegExp(`\\S.{0,${FOOTNOTE_COLUMNS}}(?= |$)|\\S+`, 'g'))
  const spec = {
    $schema: 'https://vega.github.io/schema/vega-lite/v6.json',
    usermeta: { generator: 'shardnet sweep' },
    description: origin,
    background: COLOURS.paper,
    config: CONFIG,
    title: { text: lines, ...FOOTNOTE },
    ...view,
  }
  const isSampled = points.some(({ marks }) => marks.includes('sampled'))
  const sampled = isSampled ? ['Large testnets were simulated from a sample of their shards.'] : []
  return {
    spec,
    footer: text,
    notes: [
      ...describeSharedRunSettings(points),
      ...describeSweepWorkload(points, true),
      ...sampled,
      ...notes,
    ],
  }
}

/** Readers of a run's settings. A plot's caption names those that all its runs share. */
const SETUP: readonly ((result: LoadResult) => string | undefined)[] = [
  ({ configuration: { shards } }) => `${shards} shard${shards === 1 ? '' : 's'}`,
  ({ configuration }) => `${configuration.validatorsPerShard} validators a shard`,
  ({ regions }) => regions && `delays of ${regions.members.map(({ name }) => name).join(', ')}`,
  ({ configuration: { workload } }) => {
    const { file, files } = workload.settings
    if (Array.isArray(files))
      return `replay of ${files.length === 1 ? JSON.stringify(files[0]) : `${files.length} files`}`
    return `profile ${typeof file === 'string' ? file : workload.profile}`
  },
  ({ configuration: { workload } }) => {
    const { epoch, communityShare } = workload.settings
    if (workload.placement === undefined) return undefined
    const share =
      typeof communityShare === 'number'
        ? `, ${Math.round(100 * communityShare)} % within communities`
        : ''
    return `epochs of ${JSON.stringify(epoch)} transfers${share}`
  },
  ({ configuration: { workload } }) => {
    const options = JSON.stringify(workload.settings['options'] ?? {})
    return options === '{}' ? undefined : `options ${options}`
  },
  ({ configuration, simulated }) =>
    simulated && configuration.facts.find(({ name }) => name === 'machines')?.value,
  ({ events }) => {
    const faults = events.filter(({ kind }) => kind === 'fault')
    return faults.map(({ text }) => text.replace(/ on .*/s, '')).join(', ') || undefined
  },
  ({ search, configuration: { arrivals } }) => {
    const seconds = arrivals.schedule.reduce((sum, { forMs }) => sum + forMs, 0) / 1_000
    return seconds > 0
      ? `${search === null ? 'runs' : 'trials'} of ${Math.round(seconds)} s`
      : undefined
  },
  ({ chain }) => chain?.testnet && `${chain.testnet.chains.length} Ethereum chains`,
  ({ configuration: { workload, shards }, chain }) => {
    if (shards === 1 && chain === undefined) return undefined
    const share = workload.settings['crossShard']
    const crossed = chain === undefined ? 'shards' : 'chains'
    return typeof share === 'number' ? `${Math.round(100 * share)} % across ${crossed}` : undefined
  },
  ({ configuration }) => `seed ${configuration.workload.seed}`,
  ({ configuration: { facts } }) => {
    const version = facts.find(({ name }) => name === 'shardnet')?.value
    return version && `shardnet ${version}`
  },
]

/**
 * Describes the settings that all runs of these points of a sweep share, in one sentence or none.
 */
export function describeSharedRunSettings(points: readonly Point[]): readonly string[] {
  const results = points.flatMap((point) => point.results)
  const shared = SETUP.flatMap((describe) => {
    const [first, ...others] = new Set(results.map(describe))
    return others.length === 0 ? (first ?? []) : []
  })
  return shared.length === 0 ? [] : [`Setup: ${shared.join('; ')}.`]
}

/** Describes in one sentence whether a sweep's figures are simulated or measured, and where. */
export function describeSweepDataSource({ mode }: Sweep, points: readonly Point[]): string {
  const results = points.flatMap((point) => point.results)
  if (mode === 'simulated') {
    const listCores = ({ configuration: { facts } }: LoadResult) =>
      /^(\S+) cores each/.exec(facts.find(({ name }) => name === 'machines')?.value ?? '')?.[1]
    const [cores, ...others] = new Set(results.map(listCores))
    const machines =
      cores === undefined || others.length > 0 ? '' : `, with ${cores} cores a validator`
    return `Simulated, not measured${machines}.`
  }
  const dense = results.filter(({ configuration }) => configuration.mode === 'dense').length
  const how = dense === 0 ? '' : `, ${dense < results.length ? 'partly ' : ''}in dense mode`
  return `Measured ${mode === 'local' ? 'on one machine' : 'on Kubernetes'}${how}.`
}
