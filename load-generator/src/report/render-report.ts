import type { LoadResult } from '../result/result.ts'
import { bottleneckSection } from './bottleneck-section.ts'
import { chainSectionsOf } from './chain-sections.ts'
import { costSection } from './cost-section.ts'
import { countingSection } from './counting-section.ts'
import {
  commandSection,
  configurationSection,
  transactionsSection,
  generatorSection,
  marksSection,
  methodSection,
  safetySection,
  shardsSection,
} from './detail-sections.ts'
import { jsonForScript, markup, trusted, type Markup } from './markup.ts'
import { assetOf, pageOf } from './page.ts'
import {
  distributionOf,
  latencyLinesOf,
  plotsSection,
  shardNumbersOf,
  stagesOf,
} from './plot-sections.ts'
import { reconfigurationSection } from './reconfiguration-section.ts'
import { regionsSection } from './regions-section.ts'
import { mainStageText, reshardingSection } from './resharding-section.ts'
import { trialLatenciesOf } from '../result/search-shape.ts'
import { searchSection } from './search-section.ts'
import { steadySection } from './steady-section.ts'
import { scenarioSection } from './scenario-section.ts'
import { criteriaSection, figuresSection, verdictSection } from './summary-sections.ts'

/** Renders `report.html`: one page that loads nothing else. Every text of the result is escaped. */
export function renderReport(result: LoadResult): string {
  const sections = result.chain ? chainSectionsOf(result, result.chain) : sectionsOf(result)
  const body = markup`${verdictSection(result)}
${contents(sections)}
<main id="main" tabindex="-1">
${figuresSection(result)}
${sections}
</main>
<script type="application/json" id="result">${jsonForScript(plottedPartOf(result))}</script>
<script>${assetOf(import.meta.resolve('uplot/dist/uPlot.iife.min.js'))}</script>
<script>${assetOf(import.meta.resolve('./plots.js'))}</script>`
  const styles = assetOf(import.meta.resolve('uplot/dist/uPlot.min.css'))
  return pageOf(`${result.name} · shardnet load report`, styles, body)
}

/** The report's non-empty sections, in the order in which they are shown. */
function sectionsOf(result: LoadResult): readonly Markup[] {
  const ofStage = (part: Markup): Markup => withStageNote(part, mainStageText(result))
  return [
    reshardingSection(result),
    criteriaSection(result),
    scenarioSection(result),
    searchSection(result),
    plotsSection(result),
    regionsSection(result),
    reconfigurationSection(result),
    marksSection(result),
    ofStage(steadySection(result)),
    ofStage(countingSection(result)),
    ofStage(bottleneckSection(result)),
    ofStage(shardsSection(result)),
    transactionsSection(result),
    safetySection(result),
    generatorSection(result),
    costSection(result),
    commandSection(result),
    ofStage(configurationSection(result)),
    methodSection(),
  ].filter(({ text }) => text !== '')
}

/** Says under a section's heading that it is about one stage of several. */
function withStageNote(part: Markup, stage: string): Markup {
  if (stage === '') return part
  const note = markup`</h2><p class="quiet">This section covers ${stage}.</p>`
  return trusted(part.text.replace('</h2>', () => note.text))
}

/** Builds the table of contents from the sections' own headings, so that the two always agree. */
function contents(sections: readonly Markup[]): Markup {
  const headings = sections.flatMap(({ text }) => [
    ...text.matchAll(/<section id="([^"]+)"[^>]*>\s*<h2[^>]*>([^<]*)<\/h2>/g),
  ])
  const links = headings.map(
    // Both were escaped when the sections were made.
    ([, id = '', title = '']) => markup`<li><a href="#${trusted(id)}">${trusted(title)}</a></li>`,
  )
  return markup`<nav aria-label="Contents"><ul>${links}</ul></nav>`
}

function plottedPartOf(result: LoadResult): unknown {
  const { marks, search } = result
  const { latencyByKind, ...series } = result.series
  const trials = (search?.trials ?? []).toSorted((a, b) => a.rate - b.rate)
  return {
    series,
    latencyLines: latencyLinesOf(latencyByKind),
    windows: stagesOf(result).map(({ window }) => window),
    marks: marks.toSorted((a, b) => a.atMs - b.atMs),
    shards: shardNumbersOf(result),
    isChain: result.chain !== undefined,
    ...distributionOf(result),
    knee: search?.knee ?? null,
    trials: trials.map(({ rate, outcome }) => ({ rate, outcome })),
    trialLines: latencyLinesOf(trialLatenciesOf(trials)),
  }
}
