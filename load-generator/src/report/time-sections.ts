import { movingAverage } from '../analysis/block-average.ts'
import type { LoadResult } from '../result/result.ts'
import { isOtherChain, chooseVerdictWording } from '../result/terms.ts'
import { describeShardSample } from '../result/simulated-shape.ts'
import { describeQuoteSource } from '../result/verdict-shape.ts'
import { renderChart, type Chart, type Color, type Line } from './chart.ts'
import { buildEventMarkers } from './events-section.ts'
import { formatCount, formatRate } from '../result/number-text.ts'
import { buildLatencyLines } from './latency-sections.ts'
import { markup, type Markup } from './markup.ts'
import { describeMainStage } from './resharding-section.ts'
import { renderCollapsible } from './tables.ts'

const SHARD_COLORS: readonly Color[] = ['blue', 'orange', 'good', 'bad', 'open', 'grey']
const SUSPECT_COLORS: readonly Color[] = ['bad', 'orange', 'blue', 'ink']
/** The kinds of event that are marked in the chart of the validators' heights. */
const MARKED = new Set(['fault', 'restart', 'eviction', 'pause'])

/** Builds the parts that all charts over time share: x axis, measured windows and event markers. */
function buildTimeAxis(
  result: LoadResult,
  summary: string,
): Pick<Chart, 'x' | 'windows' | 'rules'> {
  const values = result.series.timeMs.map((ms) => ms / 1_000)
  const stages = result.resharding?.stages ?? [result]
  return {
    x: { label: 'Time', unit: 's', values, summary },
    windows: stages.map(({ window }) => [window.fromMs / 1_000, window.toMs / 1_000]),
    rules: buildEventMarkers(result),
  }
}

/** Renders the charts of rate and latency over time. Their legends show the window's figures. */
export function renderTimeCharts(result: LoadResult): Markup {
  const { series, window, latency, simulated, search, counts } = result
  if (counts.scheduled === 0 || series.timeMs.length < 2)
    return markup`<p class="quiet">The run has too little data to plot.</p>`
  const axis = buildTimeAxis(
    result,
    `${formatRate(window.fromMs / 1_000)} to ${formatRate(window.toMs / 1_000)} s`,
  )
  const lines = buildLatencyLines(series.latencyByKind, latency.byKind)
  const title = 'Latency over time'
  // The events are named once, above the upper chart.
  const rules = buildEventMarkers(result).map(({ from, to = from, color }) => ({ from, to, color }))
  const stage = describeMainStage(result)
  const sentences = [
    search === null ? '' : 'The charts show one trial of the search.',
    describeShardSample(simulated) ?? '',
    countSmoothedRows(result) > 1 ? 'The committed rate is a mean over two block intervals.' : '',
    'Grey times are outside the measured window.',
    stage === '' ? '' : `The legends have the figures of ${stage}.`,
    lines.length === 0
      ? 'Nothing was committed.'
      : 'Latency is plotted at the time of sending. At low rates, a percentile spans several seconds to have enough samples.',
  ]
  return markup`<section id="time" aria-label="Rate and latency over time">
    ${renderChart({ ...axis, id: 'rate', title: 'Rate over time', unit: 'count', lines: buildRateLines(result), sharesAxis: lines.length > 0 })}
    ${renderChart({ ...axis, id: 'latency', title, unit: 'ms', lines, rules })}
    <p class="quiet">${sentences.join(' ')}</p>
  </section>`
}

/**
 * The rows over which commits are averaged, so that the time between blocks looks like no outage.
 */
function countSmoothedRows({ steadyState, series }: LoadResult): number {
  const blockMs = steadyState.blockIntervalMs ?? 0
  return 2 * blockMs > series.intervalMs ? (2 * blockMs) / series.intervalMs : 1
}

function buildRateLines(result: LoadResult): readonly Line[] {
  const { series, simulated } = result
  // The series of a sampled simulation are those of the sample, but its rates are scaled up.
  const share = simulated ? simulated.sampledShards / simulated.shards : 1
  const line = (label: string, color: Color, counts: readonly number[], summary: string): Line => {
    const values = counts.map((count) => (count * 1_000) / series.intervalMs)
    return { label, color, values, summary, isDashed: color === 'grey' }
  }
  const failed = series.failed.reduce((sum, count) => sum + count, 0)
  return [
    line('Offered/s', 'grey', series.offered, formatRate(share * result.offeredPerSecond)),
    line(
      'Committed/s',
      'ink',
      movingAverage(series.committed, countSmoothedRows(result)),
      formatRate(share * result.committedPerSecond),
    ),
    ...(failed === 0 ? [] : [line('Failed/s', 'bad', series.failed, '')]),
  ]
}

/** Renders the chart of transactions without a final status; expanded if their number grew. */
export function renderBacklogSection(result: LoadResult): Markup {
  const { backlog, inFlight } = result.series
  if (backlog.length < 2) return markup``
  const lines: readonly Line[] = [
    { label: 'Backlog', color: 'blue', values: backlog },
    { label: 'In flight', color: 'grey', values: inFlight, isDashed: true },
  ]
  const title = 'Backlog'
  const gist = `Its peak was ${formatCount(Math.max(...backlog))}.`
  return renderCollapsible(
    { id: 'backlog-section', title, gist },
    result.steadyState.causes.includes('backlogGrows'),
    markup`<p class="quiet">The backlog is what was scheduled and has no final status, sent or not.
      It grows when more is offered than commits.</p>`,
    renderChart({
      ...buildTimeAxis(result, 'whole run'),
      id: 'backlog',
      title,
      unit: 'count',
      lines,
    }),
  )
}

/**
 * Renders the chart of confirmed block heights; expanded if a shard stalled or was not observed.
 */
export function renderHeightsSection(result: LoadResult): Markup {
  const { series, resharding } = result
  if (series.heights.length < 2) return markup``
  const length = Math.max(...(resharding?.stages ?? [result]).map(({ shards }) => shards.length))
  const lines = Array.from({ length }, (_, shard): Line => ({
    label: isOtherChain(result) ? 'Height' : chooseVerdictWording(result).shard(shard),
    color: SHARD_COLORS[shard % SHARD_COLORS.length] ?? 'grey',
    values: series.heights.map((heights) => heights[shard] ?? null),
  }))
  const progress = result.verdict.criteria.find(({ name }) => name === 'progress')
  const isUnusual = progress !== undefined && (progress.outcome !== 'met' || 'codes' in progress)
  const title = 'Heights'
  const gist = isUnusual ? progress.measured : 'Confirmed blocks over time'
  return renderCollapsible(
    { id: 'heights-section', title, gist: `${gist}.` },
    isUnusual,
    renderChart({
      ...buildTimeAxis(result, 'whole run'),
      id: 'heights',
      title,
      unit: 'count',
      lines,
    }),
  )
}

/**
 * Renders the opening of a failed run's report: quotes from its logs, and each validator's height.
 */
export function renderFailureCause(result: LoadResult): Markup {
  const quotes = (result.verdict.quotes ?? []).map(
    (quote) => markup`<figure class="quote">
      <blockquote>${quote.text}</blockquote>
      <figcaption class="quiet"><a href="./${quote.file}">${describeQuoteSource(quote)}</a></figcaption>
    </figure>`,
  )
  const chart = plotValidators(result)
  if (quotes.length === 0 && chart === null) return markup``
  return markup`<section id="cause" aria-label="Cause of the failure">${quotes}${chart === null ? '' : markup`<h2>Height of each validator</h2>${chart}`}</section>`
}

/** Renders the chart of each validator's height, for a run that did not fail. */
export function renderValidatorsSection(result: LoadResult): Markup {
  const chart = plotValidators(result)
  if (chart === null) return markup``
  const heading = { id: 'validators-section', title: 'Height of each validator' }
  return renderCollapsible({ ...heading, gist: 'As each reported it over time.' }, false, chart)
}

function plotValidators(result: LoadResult): Markup | null {
  const { timeMs = [], validators = [] } = result.validatorHeights ?? {}
  if (timeMs.length < 2) return null
  const quoted = new Set(result.verdict.quotes?.flatMap((quote) => quote.validators))
  const lastHeight = ({ heights }: (typeof validators)[number]) => heights.at(-1) ?? -1
  const lowest = validators.toSorted((a, b) => lastHeight(a) - lastHeight(b))
  const hasTooMany = quoted.size === 0 && validators.length > SHARD_COLORS.length
  // Lines lie on top of each other, so the suspects come last, and alone have colours.
  const suspects = hasTooMany
    ? lowest.slice(0, SUSPECT_COLORS.length)
    : validators.filter(({ name }) => quoted.has(name))
  const others = validators.filter((each) => !suspects.includes(each))
  const lines = [...others, ...suspects].map(({ name, heights }, index): Line => {
    const place = suspects.length === 0 ? index : index - others.length
    const colors = suspects.length === 0 ? SHARD_COLORS : SUSPECT_COLORS
    const color = place < 0 ? 'grey' : (colors[place % colors.length] ?? 'grey')
    const last = heights.at(-1) ?? null
    const summary = last === null ? 'no answer' : formatCount(last)
    return { label: `Validator ${name}`, color, values: heights, summary }
  })
  const chart = renderChart({
    id: 'validators',
    title: 'Height of each validator',
    x: { label: 'Time', unit: 's', values: timeMs.map((ms) => ms / 1_000), summary: 'at the end' },
    unit: 'count',
    lines,
    rules: buildEventMarkers({ events: result.events.filter(({ kind }) => MARKED.has(kind)) }),
    hasFreeBase: true,
  })
  return markup`${chart}
    <p class="quiet">A validator’s line is missing while it did not answer.</p>`
}
