import {
  formatCount,
  renderFigureTable,
  formatMetricCells,
  listNotableMetrics,
  type Markup,
  markup,
  formatMetricValue,
  renderHtmlPage,
  renderHtmlSection,
  trustHtml,
  verdictClass,
} from '@shardnet/load-generator/report'
import { compareSweepWithBaseline, summarizeComparison } from './comparisons.ts'
import { labelAxis } from './labels.ts'
import { COLOURS, describeSweepDataSource } from './figure.ts'
import {
  listRunCaveats,
  locateReport,
  MARKS,
  splitMetricsByVariation,
  findSearchLimitReason,
  type Point,
  chooseRateMetric,
  resultOf,
  formatRunVerdict,
} from './points.ts'
import type { Sweep, SweepRun } from './sweep.ts'
import { listRateNotes } from './text.ts'

/** A rendered plot. Vega has escaped all text in its SVG, so a page can embed it. */
export interface DrawnPlot {
  readonly name: string
  readonly title: string
  readonly svg: string
  /** The sentences of the plot's caption. */
  readonly notes: readonly string[]
  /** Whether the plotted metrics differ between the points of the sweep. */
  readonly differs: boolean
}

const STYLES = trustHtml(`
#plots figure { margin: 0; min-width: 0; }
#plots figcaption { max-width: 480px; font-size: 13px; }
#plots details { margin-top: 24px; }
#plots h3 { margin: 0 0 8px; }
#plots svg { display: block; width: 100%; max-width: 480px; height: auto; }
#plots [fill='${COLOURS.paper}'] { fill: var(--paper); }
#plots [stroke='${COLOURS.paper}'] { stroke: var(--paper); }
#plots :is([fill='${COLOURS.ink}'], [fill='#000'], [fill='black']) { fill: var(--ink); }
#plots [stroke='${COLOURS.ink}'] { stroke: var(--ink); }
#plots [fill='${COLOURS.footnote}'] { fill: var(--quiet); }
#plots [stroke='${COLOURS.grid}'] { stroke: var(--rule); }
#marks li { overflow-wrap: anywhere; }`)

/**
 * Renders `sweep.html`: the plots, the reasons for their marks, and the runs with links to reports.
 */
export function renderSweepPage(
  sweep: Sweep,
  points: readonly Point[],
  plots: readonly DrawnPlot[],
): string {
  const title = sweep.axes.map((axis) => labelAxis(axis).toLowerCase()).join(' and ')
  const planned = sweep.axes.reduce((count, { values }) => count * values.length, sweep.repeats)
  const body = markup`<header>
    <p class="eyebrow">shardnet sweep${sweep.isSearch ? ' · saturation search' : ''}</p>
    <h1>By ${title}</h1>
    <p class="quiet">${describeSweepDataSource(sweep, points)}
      ${formatCount(sweep.runs.length)} of ${formatCount(planned)} runs have ended.
      <a href="./sweep.csv">sweep.csv</a> has a row for each.</p>
  </header>
  <main id="main" tabindex="-1">
    ${renderComparisonSection(sweep)} ${renderPlotsSection(plots, listRateNotes(sweep, points))} ${renderMarksSection(sweep, points)} ${renderRunsSection(sweep, points)}
    ${renderHtmlSection(
      'again',
      'Resume or repeat it',
      markup`<pre class="command" tabindex="0"><code>${sweep.command}</code></pre>`,
    )}
  </main>`
  return renderHtmlPage(`${title} · shardnet sweep`, STYLES, body)
}

function renderComparisonSection(sweep: Sweep): Markup {
  const parts = compareSweepWithBaseline(sweep).map((each) => {
    const { before, after, comparison } = each
    const [outcome = '', ...others] = summarizeComparison(each)
    const heads = ['Metric', before, after, 'Change', '95 % interval', { words: 'Outcome' }]
    const rows = listNotableMetrics(comparison).map((metric) =>
      formatMetricCells(metric, comparison),
    )
    return markup`<p><strong>${outcome}.</strong> ${others.map((text) => markup`${text}.`)}</p>
      ${renderFigureTable(`${after} against ${before}`, heads, rows)}`
  })
  return parts.length === 0 ? markup`` : renderHtmlSection('comparison', 'Comparison', ...parts)
}

function renderPlotsSection(plots: readonly DrawnPlot[], rateNotes: readonly string[]): Markup {
  const common = (plots[0]?.notes ?? []).filter((note) =>
    plots.every(({ notes }) => notes.includes(note)),
  )
  const renderColumns = (some: readonly DrawnPlot[]) =>
    markup`<div class="columns">${some.map(
      ({ name, title, svg, notes }) => markup`<figure aria-label="${title}">
        <h3>${title}</h3>
        ${trustHtml(svg)}
        <figcaption class="quiet">${notes.filter((note) => !common.includes(note)).join(' ')}
          <a href="./${name}.svg">SVG</a> ·
          <a href="./${name}.txt">caption</a> ·
          <a href="./${name}.vl.json">Vega-Lite specification</a></figcaption>
      </figure>`,
    )}</div>`
  const shown = plots.filter((each) => each.differs)
  const alike = plots.filter((each) => !each.differs)
  const folded = markup`<details ${trustHtml(shown.length === 0 ? 'open' : '')}>
    <summary>Alike at all points: ${alike.map(({ title }) => title.toLowerCase()).join(', ')}</summary>
    ${renderColumns(alike)}
  </details>`
  const content =
    plots.length === 0
      ? markup`<p class="quiet">No run has figures to plot.</p>`
      : markup`<p class="quiet">${[...new Set([...common, ...rateNotes])].join(' ')} A point leads to the report of its first run.</p>
        ${renderColumns(shown)} ${alike.length === 0 ? markup`` : folded}`
  return renderHtmlSection('plots', 'Plots', content)
}

/**
 * Renders the section of `sweep.html` that lists, for each caveat, the runs that have it and why.
 */
function renderMarksSection({ axes, mode, repeats }: Sweep, points: readonly Point[]): Markup {
  const caveats = points
    .flatMap(({ runs }) => runs)
    .flatMap((run) => listRunCaveats(run, mode).map((caveat) => ({ ...caveat, run })))
  const lists = Object.entries(MARKS).flatMap(([name, { sign, words }]) => {
    const own = caveats.filter(({ mark }) => mark === name)
    const items = [
      ...Map.groupBy(own, ({ run, why }) => JSON.stringify([run.values, why])).values(),
    ].map((same) => {
      const point = axes.map((axis, index) => `${axis.name}=${same[0]?.run.values[index]}`)
      const numbers = same.map(({ run }) => run.repeat).join(', ')
      const which = repeats > 1 ? ` (round${same.length > 1 ? 's' : ''} ${numbers})` : ''
      return markup`<li><b>${point.join(', ')}</b>${which}: ${same[0]?.why ?? ''}</li>`
    })
    return own.length === 0 ? [] : markup`<h3>${sign}: ${words}</h3><ul class="notes">${items}</ul>`
  })
  return lists.length === 0 ? markup`` : renderHtmlSection('marks', 'Marked points', ...lists)
}

function renderRunsSection(sweep: Sweep, points: readonly Point[]): Markup {
  if (points.length === 0) return markup``
  const metrics = [
    ...new Set([chooseRateMetric(sweep), ...splitMetricsByVariation(sweep, points).differing]),
  ].slice(0, sweep.isSearch ? 4 : 7)
  const heads = [
    sweep.axes.map(({ name }) => name).join(', '),
    'Round',
    { words: 'Verdict and report' },
    ...metrics.map(({ title }) => title),
    ...(sweep.isSearch ? [{ words: 'Why the next rate was missed' }] : []),
  ]
  const buildRunRow = (run: SweepRun) => {
    const result = resultOf(run)
    const signs = listRunCaveats(run, sweep.mode).map(({ mark }) => MARKS[mark].sign)
    return [
      run.values.join(', '),
      String(run.repeat),
      markup`${renderVerdictLink(run)}&nbsp;${signs.join('')}`,
      ...metrics.map((metric) => formatMetricValue(metric, result && metric.of(result))),
      ...(sweep.isSearch ? [(result && findSearchLimitReason(result)) ?? '–'] : []),
    ]
  }
  const rows = points.flatMap(({ runs }) => runs.map(buildRunRow))
  return renderHtmlSection('runs', 'Runs', renderFigureTable('Runs', heads, rows))
}

function renderVerdictLink(run: SweepRun): Markup {
  const result = resultOf(run)
  if (result === null) return markup`<span class="outcome missed">${formatRunVerdict(run)}</span>`
  return markup`<a class="outcome ${verdictClass(result.verdict.kind)}" href="${locateReport(run) ?? ''}">${formatRunVerdict(run)}</a>`
}
