/* global document, getComputedStyle, uPlot */
// The chart: rate above latency on one time axis, with a named band for each fault and resharding.
import { html, render } from './lit-html.js'
import { clockText, durationText, numberText } from './words.js'

const SPAN_MS_MIN = 60_000
const AXIS_WIDTH = 68
/** Lines of labels. A label that fits in none is left out, and the cursor still names its band. */
const LANES_MAX = 3
/** A generous estimate of a label's width in pixels. */
const widthOf = (label) => 8 + 6.8 * label.length
const TONES = { fault: 'bad', resharding: 'blue' }

/** The element that holds the plots, and the plots. */
let drawn = null
/** The overview that they show, which uPlot's callbacks read. */
let shown = null

const color = (name) =>
  getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim()

/** The section of the chart, which `drawChart` fills once it is in the document. */
export function chartView() {
  return html`<section id="chart">
    <div class="heading">
      <h2>Rate and latency</h2>
      <ul class="legend" id="reading"></ul>
    </div>
    <div id="periods"></div>
    <div id="plots" role="img" aria-label="Rate and latency of up to ten minutes"></div>
  </section>`
}

export function drawChart(overview) {
  shown = overview
  const element = document.getElementById('plots')
  if (drawn?.element !== element) {
    for (const plot of drawn?.plots ?? []) plot.destroy()
    drawn = element === null ? null : { element, plots: createPlots(element) }
  }
  if (drawn === null) return
  const { timesMs, committed, insideMs, acrossMs } = overview.series
  const width = element.clientWidth
  const columns = [[committed], [insideMs, acrossMs]]
  for (const [at, plot] of drawn.plots.entries()) {
    if (plot.width !== width) plot.setSize({ width, height: plot.height })
    plot.setData([timesMs, ...columns[at]])
  }
  render(periodsView(overview, width - AXIS_WIDTH), document.getElementById('periods'))
  showReading(drawn.plots[0].cursor.idx)
}

/** The time axis begins with the first second that has data. */
function timeRangeOf({ series: { timesMs, committed }, nowMs }) {
  const firstMs = timesMs[committed.findIndex((count) => count !== null)] ?? nowMs
  return [Math.min(firstMs, nowMs - SPAN_MS_MIN), nowMs]
}

function createPlots(element) {
  const line = (name, more) => ({
    stroke: () => color(name),
    width: 1.5,
    // A second between two gaps has no line, so it gets a point.
    points: { show: false, size: 4, width: 0, fill: () => color(name), filter: isolatedIndexes },
    ...more,
  })
  const rate = [line('ink', { width: 1.25, fill: () => color('shade') })]
  return [
    createPlot(element, rate, { height: 92, text: (value) => `${numberText(value)}/s`, least: 4 }),
    createPlot(element, [line('blue'), line('orange')], {
      height: 132,
      text: durationText,
      least: 100,
      hasTimes: true,
    }),
  ]
}

function isolatedIndexes({ data }, series) {
  const values = data[series]
  const isGap = (at) => (values[at] ?? null) === null
  return values.flatMap((_, at) => (!isGap(at) && isGap(at - 1) && isGap(at + 1) ? [at] : []))
}

function createPlot(element, lines, { height, text, least, hasTimes = false }) {
  const axis = {
    stroke: () => color('quiet'),
    font: '12px system-ui, sans-serif',
    ticks: { show: false },
  }
  const options = {
    width: element.clientWidth,
    height,
    ms: 1,
    padding: [8, 0, hasTimes ? 0 : 10, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, points: { show: false }, sync: { key: 'time' } },
    scales: {
      x: { range: () => timeRangeOf(shown) },
      y: { range: (_plot, _min, max) => [0, Math.max(least, 1.1 * (max ?? 0))] },
    },
    axes: [
      {
        ...axis,
        show: hasTimes,
        size: 28,
        gap: 10,
        space: 90,
        grid: { show: false },
        values: timeLabels,
      },
      {
        ...axis,
        size: AXIS_WIDTH,
        space: 22,
        grid: { stroke: () => color('grid'), width: 1 },
        values: (_plot, splits) => splits.map(text),
      },
    ],
    series: [{}, ...lines],
    hooks: { drawClear: [drawBands], setCursor: [({ cursor }) => showReading(cursor.idx)] },
  }
  return new uPlot(options, [[], ...lines.map(() => [])], element)
}

/** The labels of the time axis, without one that the right edge would cut. */
function timeLabels(plot, splits) {
  const width = plot.width - AXIS_WIDTH
  const { min, max } = plot.scales.x
  return splits.map((ms) => ((width * (max - ms)) / (max - min) < 30 ? '' : clockText(ms)))
}

function drawBands(plot) {
  const { ctx, bbox } = plot
  const { periods, nowMs } = shown
  const x = (ms) => Math.max(bbox.left, plot.valToPos(Math.min(ms, nowMs), 'x', true))
  ctx.save()
  ctx.globalAlpha = 0.12
  for (const { kind, fromMs, untilMs } of periods) {
    if ((untilMs ?? nowMs) < plot.scales.x.min) continue
    ctx.fillStyle = color(TONES[kind])
    ctx.fillRect(x(fromMs), 0, Math.max(2, x(untilMs ?? nowMs) - x(fromMs)), bbox.top + bbox.height)
  }
  ctx.restore()
}

/** The names of the bands, each above its start. The newest are placed first. */
function periodsView(overview, width) {
  const [firstMs, lastMs] = timeRangeOf(overview)
  const lanes = [[]]
  for (const { kind, label, fromMs, untilMs } of overview.periods.toReversed()) {
    if ((untilMs ?? lastMs) < firstMs) continue
    const start = (width * (fromMs - firstMs)) / (lastMs - firstMs)
    const left = Math.max(0, Math.min(start, width - widthOf(label)))
    const lane = lanes.find((each) => left + widthOf(label) <= (each.at(-1)?.left ?? Infinity))
    if (lane !== undefined) lane.push({ kind, label, left })
    else if (lanes.length < LANES_MAX) lanes.push([{ kind, label, left }])
  }
  // The content security policy forbids the attribute `style`, but not the property.
  const labelView = ({ kind, label, left }) =>
    html`<span class=${TONES[kind]} .style=${`left: ${AXIS_WIDTH + left}px`}>${label}</span>`
  return lanes.map((lane) => html`<div>${lane.map(labelView)}</div>`)
}

/** Renders the legend, with the values of the second under the cursor if there is one. */
function showReading(index) {
  const { series, periods } = shown
  const atMs = series.timesMs[index]
  const entry = (tone, name, text, values) =>
    html`<li>
      <i class="line ${tone}"></i>${name} <b>${atMs === undefined ? '' : text(values[index])}</b>
    </li>`
  const labels = periods
    .filter(({ fromMs, untilMs }) => fromMs < atMs + 1000 && atMs <= (untilMs ?? Infinity))
    .map(({ label }) => label)
  const moment =
    atMs === undefined
      ? '(median latencies, from block proposal)'
      : [clockText(atMs), ...labels].join(' · ')
  render(
    html`${entry('ink', 'committed', numberText, series.committed)}
      ${entry('blue', 'inside a shard', durationText, series.insideMs)}
      ${entry('orange', 'across shards', durationText, series.acrossMs)}
      <li>${moment}</li>`,
    document.getElementById('reading'),
  )
}
