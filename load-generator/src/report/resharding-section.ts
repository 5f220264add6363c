import { figureMarksOf } from '../verdict/caveats.ts'
import type { Resharding, Stage } from '../result/resharding-shape.ts'
import { changeText, comparisonNotes, layoutText } from '../result/resharding-text.ts'
import type { LoadResult } from '../result/result.ts'
import { countText, rateText, timeText } from '../result/number-text.ts'
import { markup, type Markup } from './markup.ts'
import { STEADY_WORDS } from './steady-section.ts'
import { figureTable, latencyCells, section } from './tables.ts'
import { percentilesOf } from '../result/latency-shape.ts'

/** The networks of a run side by side, and the pauses between them; empty without a resharding. */
export function reshardingSection(result: LoadResult): Markup {
  const { resharding } = result
  if (resharding === null) return markup``
  return section(
    'resharding',
    'Stages and pauses',
    markup`<p class="quiet">
      Each network is a stage with a window of its own. A pause lasts from the last commit before it to the
      first commit in every shard after it.
    </p>`,
    stageTable(resharding, result),
    pauseTable(resharding),
    stageNotes(resharding),
  )
}

/** Which stage the figures of a window belong to; empty where there is only one. */
export function mainStageText({ resharding }: LoadResult): string {
  const stage = resharding?.stages[resharding.mainStage]
  if (resharding === null || stage === undefined || resharding.stages.length === 1) return ''
  return `stage ${resharding.mainStage + 1} (${layoutText(stage)})`
}

function stageTable({ stages }: Resharding, result: LoadResult): Markup {
  const rows = stages.map((stage, index) => {
    const { window, committedPerSecond, latencyByKind: kinds } = stage
    const isEmpty = window.toMs <= window.fromMs
    return [
      `Stage ${index + 1}`,
      layoutText(stage),
      isEmpty ? 'none' : `${timeText(window.fromMs)} to ${timeText(window.toMs)}`,
      isEmpty ? '–' : rateText(stage.offeredPerSecond),
      isEmpty ? '–' : rateText(committedPerSecond),
      ...latencyCells(percentilesOf(kinds)),
      figureMarksOf(result, stage).join(', ') || 'steady',
    ]
  })
  const figures = ['Offered/s', 'Committed/s', 'Median', '99th percentile']
  const heads = ['Stage', { words: 'Network' }, 'Window', ...figures, { words: 'State' }]
  return figureTable('Stages', heads, rows)
}

function pauseTable(resharding: Resharding): Markup {
  const rows = resharding.pauses.map((pause) => [
    changeText(pause, resharding),
    timeText(pause.fromMs),
    timeText(pause.untilMs - pause.fromMs),
    timeText(pause.drainedMs === null ? null : pause.drainedMs - pause.fromMs),
    countText(pause.waited),
    timeText(pause.latencyMaxMs),
    countText(pause.expired),
    countText(pause.dealsTimedOut),
  ])
  const heads = ['Pause', 'From', 'Length', 'Drain', 'Waited', 'Longest latency', 'Expired']
  return figureTable('Pauses', [...heads, 'Deals timed out'], rows)
}

function stageNotes({ stages }: Resharding): Markup {
  if (stages.length === 1) return markup``
  const notes = stages.map((stage, index) => markup`<li>Stage ${index + 1}: ${noteOf(stage)}</li>`)
  const limits = comparisonNotes({ stages }).map(
    (text) => markup`<li><strong>${text}</strong></li>`,
  )
  return markup`<ul class="notes">${limits}${notes}</ul>`
}

function noteOf({ steadyState: { kind, reasons }, bottleneck }: Stage): string {
  const state = kind === 'steady' ? '' : `${STEADY_WORDS[kind]} (${reasons.join('; ')}). `
  return `${state}${bottleneck.text}`
}
