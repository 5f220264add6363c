/**
 * Renders a result as `report.html`. A report is passed around as one file, so styles, scripts and
 * data are all in the page, and its Content-Security-Policy lets it load nothing (`page.ts`). A
 * result may come from anywhere and quote other people's nodes, so pages are built with the
 * template tag of `markup.ts`, which escapes the strings that are put in.
 *
 * This file has the order of the sections, which are made from the result alone, with the helpers
 * of `tables.ts`. `first-screen.ts` makes the header, the key figures and the notes, and the files
 * named `…-section.ts` and `…-sections.ts` make the rest. Most of the later sections are collapsed
 * unless something in them is unusual. `chart.ts` writes a chart's data into an attribute, from
 * which `plots.js` draws it in the browser with uPlot.
 *
 * The folder also compares results: `run-metrics.ts` lists the figures by which runs are compared,
 * and `compare.ts` judges their changes for sweeps and `report diff`. `ci-files.ts` renders the
 * files for CI.
 */
import { CRITERIA } from '../verdict/table.ts'
import type { LoadResult } from '../result/result.ts'
import { renderBottleneckSection } from './bottleneck-section.ts'
import { renderLatencyByStep, renderValidatorRows } from './breakdown-sections.ts'
import { renderChainSections } from './chain-sections.ts'
import { renderCostSection } from './cost-section.ts'
import { renderUnitRatesSection } from './counting-section.ts'
import { renderCriteriaSection, renderSafetySection } from './check-sections.ts'
import {
  renderCommandSection,
  renderConfigurationSection,
  renderGeneratorSection,
  renderMethodSection,
  renderShardsSection,
  renderTransactionsSection,
} from './detail-sections.ts'
import { renderEpochsSection } from './epochs-section.ts'
import { renderEventsSection } from './events-section.ts'
import {
  renderKeyFigures,
  renderReportHeader,
  renderNotesSection,
  formatRunTitle,
} from './first-screen.ts'
import { renderLatencyByKind, renderLatencyByLeg } from './latency-sections.ts'
import { renderLogsSection } from './logs-section.ts'
import { markup, trustHtml, type Markup } from './markup.ts'
import { loadInlineAsset, renderHtmlPage } from './page.ts'
import { renderReconfigurations } from './reconfiguration-section.ts'
import { renderRegionsSection } from './regions-section.ts'
import { describeMainStage, renderReshardingSection } from './resharding-section.ts'
import { renderScenarioSection } from './scenario-section.ts'
import { renderSearchSection } from './search-section.ts'
import { renderSteadyStateSection } from './steady-section.ts'
import {
  renderBacklogSection,
  renderFailureCause,
  renderHeightsSection,
  renderTimeCharts,
  renderValidatorsSection,
} from './time-sections.ts'

/**
 * The longest page title. The command recognises its own reports by the end of their title, which
 * must lie in their first 2 KiB.
 */
const TITLE_LENGTH_MAX = 200

/**
 * Renders `report.html`: one page that loads nothing else. Every text of the result is escaped.
 * @param sweepPage the relative URL of the page of the sweep to which the run belongs.
 * @param rerunNotes set if the report's folder repeats the run: what a repetition lacks.
 */
export function renderReport(
  result: LoadResult,
  sweepPage?: string,
  rerunNotes?: readonly string[],
): string {
  const back =
    sweepPage === undefined ? '' : markup`<p><a href="${sweepPage}">← All runs of its sweep</a></p>`
  const body = markup`${renderReportHeader(result)}
<main id="main" tabindex="-1">${back}
${renderSections(result, rerunNotes)}
</main>
<script>${loadInlineAsset(import.meta.resolve('uplot/dist/uPlot.iife.min.js'))}</script>
<script>${loadInlineAsset(import.meta.resolve('./plots.js'))}</script>`
  const styles = loadInlineAsset(import.meta.resolve('uplot/dist/uPlot.min.css'))
  const title = formatRunTitle(result).slice(0, TITLE_LENGTH_MAX)
  return renderHtmlPage(`${title} · shardnet load report`, styles, body)
}

/**
 * Renders the report's sections in order. From the events on, they are collapsed unless unusual.
 */
function renderSections(result: LoadResult, rerunNotes?: readonly string[]): readonly Markup[] {
  const { chain } = result
  const noteMainStage = (part: Markup): Markup => withStageNote(part, describeMainStage(result))
  const missed = result.verdict.criteria.filter(({ outcome }) => outcome === 'missed')
  const isLimit = (name: string) => CRITERIA.some((each) => each.name === name && each.isLimit)
  // The validators' heights do not explain a run that only missed a limit on its figures.
  const isOnlySlow = missed.length > 0 && missed.every(({ name }) => isLimit(name))
  const hasFailed = result.verdict.kind === 'failed' && !isOnlySlow
  return [
    hasFailed ? renderFailureCause(result) : markup``,
    renderKeyFigures(result),
    renderTimeCharts(result),
    renderNotesSection(result),
    renderReshardingSection(result),
    renderSearchSection(result),
    noteMainStage(renderLatencyByKind(result)),
    noteMainStage(renderLatencyByStep(result)),
    noteMainStage(renderValidatorRows(result)),
    chain ? markup`` : noteMainStage(renderShardsSection(result)),
    noteMainStage(renderLatencyByLeg(result)),
    renderEpochsSection(result),
    renderEventsSection(result),
    renderLogsSection(result),
    renderCostSection(result),
    renderCriteriaSection(result),
    renderScenarioSection(result),
    ...(chain
      ? [
          ...(chain.testnet ? [renderSafetySection(result)] : []),
          ...renderChainSections(result, chain),
        ]
      : [renderSafetySection(result), renderTransactionsSection(result)]),
    renderHeightsSection(result),
    hasFailed ? markup`` : renderValidatorsSection(result),
    renderBacklogSection(result),
    noteMainStage(renderSteadyStateSection(result)),
    noteMainStage(renderBottleneckSection(result)),
    renderGeneratorSection(result),
    renderReconfigurations(result),
    renderRegionsSection(result),
    chain ? markup`` : noteMainStage(renderUnitRatesSection(result)),
    noteMainStage(renderConfigurationSection(result)),
    renderCommandSection(result, rerunNotes),
    renderMethodSection(result),
  ]
}

/**
 * Adds a note to the heading of a report's section that it covers only one stage of a resharded
 * run.
 */
function withStageNote(part: Markup, stage: string): Markup {
  if (stage === '') return part
  const note = markup` <small class="quiet">in ${stage}</small></h2>`
  return trustHtml(part.text.replace('</h2>', () => note.text))
}
