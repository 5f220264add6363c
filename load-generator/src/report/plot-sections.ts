import { withKindWords } from '../result/latency-shape.ts'
import type { Stage } from '../result/resharding-shape.ts'
import type { LoadResult } from '../result/result.ts'
import { countText, rateText, timeText } from './figures.ts'
import { legsSection } from './legs-section.ts'
import { markup, type Markup } from './markup.ts'
import { mainStageText } from './resharding-section.ts'
import { figureTable, section } from './tables.ts'

/**
 * A plot, one sentence with the same content for people who cannot see it, and its numbers as a
 * table.
 */
interface Plot {
  readonly id: string
  readonly title: string
  readonly sentence: string
  readonly heads: readonly string[]
  readonly rows: readonly (readonly string[])[]
}

/** The plots of the run: drawn by the script of the page, readable without it. */
export function plotsSection(result: LoadResult): Markup {
  const before = [throughputPlot(result), latencyPlot(result), distributionPlot(result)]
  const after = [backlogPlot(result), heightsPlot(result)]
  return markup`${before.map(plotSection)}${legsSection(result)}${after.map(plotSection)}`
}

type PlottedStage = Pick<Stage, 'window' | 'shards' | 'offeredPerSecond' | 'committedPerSecond'>

/** The stages of a run; one for a run without a resharding. */
export function stagesOf(result: LoadResult): readonly PlottedStage[] {
  return result.resharding?.stages ?? [result]
}

/** The shards of the largest network of a run. */
export function shardNumbersOf(result: LoadResult): readonly number[] {
  const length = Math.max(...stagesOf(result).map(({ shards }) => shards.length))
  return Array.from({ length }, (_, shard) => shard)
}

/** One text for each stage, which is named if there are several. */
function byStage(result: LoadResult, textOf: (stage: PlottedStage) => string): string {
  const texts = stagesOf(result).map(textOf)
  return texts.map((text, i) => (texts.length === 1 ? text : `Stage ${i + 1}: ${text}`)).join('. ')
}

function ofMainStage(result: LoadResult, sentence: string): string {
  const stage = mainStageText(result)
  return stage === '' ? sentence : `Of ${stage}: ${sentence}`
}

/** The element that a plot is drawn into, with its keyboard help. */
export function plotBlock({ id, title }: { readonly id: string; readonly title: string }): Markup {
  return markup`<div
      class="plot"
      id="${id}"
      tabindex="0"
      role="img"
      aria-label="${title}"
      aria-describedby="${id}-help"
    ></div>
    <p class="help quiet" id="${id}-help">Arrow keys move along the plot; Escape leaves it.</p>`
}

function plotSection(plot: Plot): Markup {
  return section(
    `${plot.id}-section`,
    plot.title,
    markup`<p class="quiet">${plot.sentence}</p>
      ${plotBlock(plot)}
      <details>
        <summary>Numbers</summary>
        <div class="tall">${figureTable(`${plot.title}, numbers`, plot.heads, plot.rows)}</div>
      </details>`,
  )
}

function throughputPlot(result: LoadResult): Plot {
  const { series } = result
  const rates = byStage(result, ({ committedPerSecond, offeredPerSecond, window }) =>
    window.toMs <= window.fromMs
      ? 'Too short to be measured'
      : `${rateText(committedPerSecond)} committed of ${rateText(offeredPerSecond)} offered per second in the measured window, ${timeText(window.fromMs)} to ${timeText(window.toMs)}`,
  )
  const seconds = series.intervalMs / 1_000
  const per = (counts: readonly number[], i: number): string => rateText((counts[i] ?? 0) / seconds)
  return {
    id: 'throughput',
    title: 'Throughput',
    sentence: `${rates}; the shaded times before and after it do not count.`,
    heads: ['Time', 'Offered/s', 'Sent/s', 'Committed/s', 'Failed/s'],
    rows: series.timeMs.map((timeMs, i) => [
      timeText(timeMs),
      per(series.offered, i),
      per(series.sent, i),
      per(series.committed, i),
      per(series.failed, i),
    ]),
  }
}

/** The lines of a plot of latency: the median and the 99th percentile of each kind. */
export function latencyLinesOf(kinds: LoadResult['series']['latencyByKind']) {
  return kinds.flatMap(({ kind, p50Ms, p99Ms }) => [
    { kind, label: withKindWords('Median', kind, kinds), isMedian: true, values: p50Ms },
    { kind, label: withKindWords('99th percentile', kind, kinds), isMedian: false, values: p99Ms },
  ])
}

function latencyPlot({ series }: LoadResult): Plot {
  const lines = latencyLinesOf(series.latencyByKind)
  return {
    id: 'latency',
    title: 'Latency over time',
    sentence:
      lines.length === 0
        ? 'Nothing was committed.'
        : 'Transactions are grouped by their scheduled send time. Solid lines are medians, and dashed lines are 99th percentiles.',
    heads: ['Time', ...lines.map(({ label }) => label)],
    rows: series.timeMs.map((timeMs, i) => [
      timeText(timeMs),
      ...lines.map(({ values }) => timeText(values[i] ?? null)),
    ]),
  }
}

/** The data of the latency histogram plot: shared bins, and each kind of transaction's counts. */
export function distributionOf({ latency: { bins, byKind } }: LoadResult) {
  const kinds = byKind.map(({ kind, summary, bins: own }) => ({
    kind,
    label: withKindWords('Transactions', kind, byKind),
    p50Ms: summary.p50Ms,
    counts: bins.map(({ fromMs }) => own.find((bin) => bin.fromMs === fromMs)?.count ?? 0),
  }))
  return { bins, kinds }
}

function distributionPlot(result: LoadResult): Plot {
  const { byKind } = result.latency
  const { bins, kinds } = distributionOf(result)
  const sentences = byKind.map(
    ({ kind, summary }) =>
      `${withKindWords(`${countText(summary.count)} transactions`, kind, byKind)}: mean ${timeText(summary.meanMs)}, 99.9th percentile ${timeText(summary.p999Ms)}, longest ${timeText(summary.maxMs)}.`,
  )
  return {
    id: 'distribution',
    title: 'Latency distribution',
    sentence:
      byKind.length === 0
        ? 'Nothing was committed in the measured window.'
        : ofMainStage(result, sentences.join(' ')),
    heads: ['From', 'To', ...kinds.map(({ label }) => label)],
    rows: bins.map((bin, i) => [
      timeText(bin.fromMs),
      timeText(bin.toMs),
      ...kinds.map(({ counts }) => countText(counts[i] ?? 0)),
    ]),
  }
}

function backlogPlot({ series }: LoadResult): Plot {
  return {
    id: 'backlog',
    title: 'Backlog',
    sentence: `At most ${countText(Math.max(0, ...series.backlog))} scheduled transactions had no final status at one time. A growing backlog means that more is offered than commits.`,
    heads: ['Time', 'Backlog', 'In flight'],
    rows: series.timeMs.map((timeMs, i) => [
      timeText(timeMs),
      countText(series.backlog[i] ?? 0),
      countText(series.inFlight[i] ?? 0),
    ]),
  }
}

function heightsPlot(result: LoadResult): Plot {
  const { series } = result
  const shards = shardNumbersOf(result)
  const blocks = byStage(result, (stage) =>
    stage.shards
      .map((shard) => `shard ${shard.shard}: ${countText(shard.heightLast - shard.heightFirst)}`)
      .join(', '),
  )
  return {
    id: 'heights',
    title: 'Heights',
    sentence: result.chain
      ? 'The height of the newest block that counts as committed.'
      : `Blocks that f + 1 validators reported. ${blocks}.`,
    heads: ['Time', ...shards.map((shard) => (result.chain ? 'Height' : `Shard ${shard}`))],
    rows: series.timeMs.map((timeMs, i) => [
      timeText(timeMs),
      ...shards.map((shard) => heightText(series.heights[i]?.[shard])),
    ]),
  }
}

function heightText(height: number | undefined): string {
  return height === undefined ? '–' : countText(height)
}
