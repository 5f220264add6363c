import {
  appendKindLabel,
  findPooledLatency,
  type KindSummary,
  type Legs,
} from '../result/latency-shape.ts'
import type { LoadResult } from '../result/result.ts'
import { renderChart, type Line } from './chart.ts'
import { formatCount, formatPercent, formatMs } from '../result/number-text.ts'
import { markup, type Markup } from './markup.ts'
import { renderCollapsible, renderFigureTable, renderHtmlSection } from './tables.ts'

const KIND_COLORS = { inside: 'blue', across: 'orange', deal: 'good' } as const

/**
 * Builds the chart lines of the median and 99th percentile latency for each kind of transaction.
 * The legend shows their `totals`.
 */
export function buildLatencyLines(
  kinds: LoadResult['series']['latencyByKind'],
  totals: readonly KindSummary[] = [],
): readonly Line[] {
  return kinds.flatMap(({ kind, ...columns }) =>
    (['p50Ms', 'p99Ms'] as const).map((name) => {
      const total = totals.find((each) => each.kind === kind)
      return {
        label: appendKindLabel(name === 'p50Ms' ? 'Median' : 'p99', kind, kinds),
        color: KIND_COLORS[kind],
        isDashed: name === 'p99Ms',
        values: columns[name],
        summary: total ? formatMs(total.summary[name]) : '',
      }
    }),
  )
}

/**
 * Renders the report's section with the latency histogram and percentiles of each kind of
 * transaction; empty without commits.
 */
export function renderLatencyByKind({ latency }: LoadResult): Markup {
  const { bins, byKind } = latency
  if (byKind.length === 0) return markup``
  const middles = bins.map(({ fromMs, toMs }) => Math.sqrt(Math.max(fromMs, 0.001) * toMs))
  const lines = byKind.map(({ kind, bins: own }) => ({
    label: appendKindLabel('Transactions', kind, byKind),
    color: KIND_COLORS[kind],
    values: bins.map(({ fromMs }) => own.find((bin) => bin.fromMs === fromMs)?.count ?? 0),
  }))
  const rules = byKind.flatMap(({ kind, summary: { p50Ms } }) => {
    if (p50Ms === null) return []
    return { from: p50Ms, color: KIND_COLORS[kind], name: `median ${formatMs(p50Ms)}` }
  })
  const buildRow = (
    name: string,
    { count, p50Ms, p99Ms, p999Ms, maxMs }: KindSummary['summary'],
  ) => [name, formatCount(count), ...[p50Ms, p99Ms, p999Ms, maxMs].map(formatMs)]
  const rows = byKind.map((of) =>
    buildRow(appendKindLabel('Transactions', of.kind, byKind), of.summary),
  )
  const pooled = findPooledLatency(latency)
  if (pooled !== null) rows.push(buildRow('All kinds together', pooled))
  const x = { label: 'Latency', unit: 'ms', values: middles } as const
  const title = 'Latency by kind'
  return renderHtmlSection(
    'kinds',
    title,
    renderChart({ id: 'distribution', title, x, unit: 'count', lines, rules, isHistogram: true }),
    renderFigureTable(title, ['Kind', 'In the window', 'Median', 'p99', 'p99.9', 'Longest'], rows),
  )
}

/**
 * Renders the report's section with a stacked bar of mean latency by leg for each kind of
 * transaction.
 */
export function renderLatencyByLeg({ latency: { byKind }, chain, breakdown }: LoadResult): Markup {
  const known = byKind.flatMap(({ kind, legs }) => (legs === null ? [] : { kind, legs }))
  if (known.length === 0) return markup``
  const longestMs = Math.max(1, ...known.map(({ legs }) => sumLegsMs(legs)))
  const bars = known.map(({ kind, legs }) => {
    const parts = legs.means.map(({ leg, meanMs }) => ({ name: leg, ms: meanMs }))
    const clamped = legs.clampedShare > 0 ? `${formatPercent(legs.clampedShare)} clamped` : ''
    return markup`<h3>${appendKindLabel('Mean', kind, byKind)}: ${formatMs(sumLegsMs(legs))}</h3>
      ${renderStackedBar(parts, longestMs, clamped)}`
  })
  const meaning =
    chain === undefined
      ? markup`A transaction is proposed at the time of its payer’s block, and executed
      when f + 1 validators have confirmed that block. Across shards it is then relayed until the
      time of the crediting block, and credited when that is confirmed. Block times come from the
      proposers’ clocks: one that lies outside its neighbours is clamped between them.`
      : markup`A call is executed when the RPC node shows the block of its transaction, and credited
      when it shows the delivery on the other chain.`
  const title = 'Latency by leg'
  const content = markup`<p class="quiet">${meaning}</p>${bars}`
  if (!breakdown?.stepsMs) return renderHtmlSection('legs', title, content)
  const gist = 'The mean of each kind, divided at the times of its blocks.'
  return renderCollapsible({ id: 'legs', title, gist }, false, content)
}

/** Renders consecutive times as one bar with a legend. A part's name is also its CSS class. */
export function renderStackedBar(
  parts: readonly { readonly name: string; readonly ms: number }[],
  fullWidthMs: number,
  note = '',
): Markup {
  const spans = parts.map(({ name, ms }) => {
    const percent = ((100 * ms) / (fullWidthMs || 1)).toFixed(1)
    return markup`<span class="${name}" style="width: ${percent}%"></span>`
  })
  const names = parts.map(
    ({ name, ms }) => markup`<li><span class="${name}"></span>${name} ${formatMs(ms)}</li>`,
  )
  return markup`<div class="legs" aria-hidden="true">${spans}</div>
    <ul class="leg-names">${names}<li class="quiet">${note}</li></ul>`
}

function sumLegsMs({ means }: Legs): number {
  return means.reduce((sum, { meanMs }) => sum + meanMs, 0)
}
