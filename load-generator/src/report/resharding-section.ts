import { describeFigures } from '../verdict/caveats.ts'
import { pauseLengthMs, type Resharding, type Stage } from '../result/resharding-shape.ts'
import {
  formatReshardingTitle,
  listStageCaveats,
  formatStageSize,
} from '../result/resharding-text.ts'
import type { LoadResult } from '../result/result.ts'
import { formatCount, formatRate, formatMs } from '../result/number-text.ts'
import { markup, type Markup } from './markup.ts'
import { STEADY_WORDS } from './steady-section.ts'
import { renderFigureTable, renderLatencyCells, renderHtmlSection } from './tables.ts'
import { pickPercentiles } from '../result/latency-shape.ts'

/**
 * Renders the report's tables of stages and of the pauses between them; empty without a resharding.
 */
export function renderReshardingSection(result: LoadResult): Markup {
  const { resharding } = result
  if (resharding === null) return markup``
  return renderHtmlSection(
    'resharding',
    'Stages and pauses',
    markup`<p class="quiet">
      Each network is a stage with a window of its own. A pause lasts from the block that stops the old
      network until every new shard takes transactions.
    </p>`,
    stageTable(resharding, result),
    pauseTable(resharding),
    stageNotes(resharding),
  )
}

/** Names the stage that a result's main figures belong to; empty if there is only one stage. */
export function describeMainStage({ resharding }: LoadResult): string {
  const stage = resharding?.stages[resharding.mainStage]
  if (resharding === null || stage === undefined || resharding.stages.length === 1) return ''
  return `stage ${resharding.mainStage + 1} (${formatStageSize(stage)})`
}

function stageTable({ stages }: Resharding, result: LoadResult): Markup {
  const rows = stages.map((stage, index) => {
    const { window, committedPerSecond, latencyByKind: kinds } = stage
    const isEmpty = window.toMs <= window.fromMs
    return [
      `Stage ${index + 1}`,
      formatStageSize(stage),
      isEmpty ? 'none' : `${formatMs(window.fromMs)} to ${formatMs(window.toMs)}`,
      isEmpty ? '–' : formatRate(stage.offeredPerSecond),
      isEmpty ? '–' : formatRate(committedPerSecond),
      ...renderLatencyCells(pickPercentiles(kinds)),
      describeFigures(result, stage).join(', '),
    ]
  })
  const figures = ['Offered/s', 'Committed/s', 'Median', '99th percentile']
  const heads = ['Stage', { words: 'Network' }, 'Window', ...figures, { words: 'State' }]
  return renderFigureTable('Stages', heads, rows)
}

function pauseTable(resharding: Resharding): Markup {
  const rows = resharding.pauses.map((pause) => [
    formatReshardingTitle(pause, resharding),
    formatMs(pause.fromMs),
    formatMs(pauseLengthMs(pause)),
    formatMs(pause.drainedMs === null ? null : pause.drainedMs - pause.fromMs),
    formatCount(pause.waited),
    formatMs(pause.latencyMaxMs),
    formatCount(pause.signedAgain ?? 0),
    formatCount(pause.expired),
    formatCount(pause.dealsTimedOut),
  ])
  const heads = ['Pause', 'From', 'Length', 'Drain', 'Waited', 'Longest latency']
  return renderFigureTable('Pauses', [...heads, 'Signed again', 'Expired', 'Deals timed out'], rows)
}

function stageNotes({ stages }: Resharding): Markup {
  if (stages.length === 1) return markup``
  const notes = stages.map(
    (stage, index) => markup`<li>Stage ${index + 1}: ${describeStage(stage)}</li>`,
  )
  const limits = listStageCaveats({ stages }).map(
    (text) => markup`<li><strong>${text}</strong></li>`,
  )
  return markup`<ul class="notes">${limits}${notes}</ul>`
}

function describeStage({ steadyState: { kind, reasons }, bottleneck }: Stage): string {
  const state = kind === 'steady' ? '' : `${STEADY_WORDS[kind]} (${reasons.join('; ')}). `
  return `${state}${bottleneck.text}`
}
