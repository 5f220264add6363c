import { needsKindLabels, findHighestPercentile } from '../result/latency-shape.ts'
import type { LoadResult } from '../result/result.ts'
import {
  describeKnee,
  describeOverloadRecovery,
  isKneeLowerBound,
  collectTrialLatencies,
} from '../result/search-shape.ts'
import { formatCount, formatPercent, formatRate, formatMs } from '../result/number-text.ts'
import { markup, type Markup } from './markup.ts'
import { renderChart } from './chart.ts'
import { buildLatencyLines } from './latency-sections.ts'
import {
  renderFigureTable,
  renderLatencyCells,
  renderKeyValueTable,
  renderHtmlSection,
  type Row,
} from './tables.ts'

type Search = NonNullable<LoadResult['search']>

const OUTCOME_WORDS = {
  met: 'met',
  missed: 'missed',
  generatorLimited: 'generator limited',
  unclear: 'unclear',
} as const

/**
 * Renders the report's section on a search: the highest rate, the trials, and the
 * overload test. Empty for a run that follows a schedule.
 */
export function renderSearchSection({ search }: LoadResult): Markup {
  if (search === null) return markup``
  const figures = ['Rate', 'Committed/s', 'Median', '99th percentile', 'Backlog/s']
  const heads = ['Trial', ...figures, { words: 'Outcome' }, { words: 'Why' }]
  const rows = search.trials.map((trial) => [
    `${trial.number}, ${trial.purpose}`,
    formatRate(trial.rate),
    formatRate(trial.committedPerSecond),
    ...renderLatencyCells(trial.latencyByKind),
    formatRate(Math.round(100 * trial.backlogPerSecond) / 100 || 0),
    markup`<span class="outcome ${outcomeClass(trial.outcome)}">${OUTCOME_WORDS[trial.outcome]}</span>`,
    trial.reason,
  ])
  return renderHtmlSection(
    'knee-section',
    'Highest rate',
    markup`<p>${kneeSentence(search)} ${search.endedBecause}</p>`,
    kneeChart(search),
    renderFigureTable('Trials of the search', heads, rows),
    overloadPart(search),
  )
}

/**
 * Plots latency against the offered rate, with a dot for each trial in the colour of its outcome.
 */
function kneeChart({ knee, trials: measured }: Search): Markup {
  const trials = measured.toSorted((a, b) => a.rate - b.rate)
  const dots = trials.flatMap(({ rate, outcome, latencyByKind }) => {
    const slowest =
      findHighestPercentile(latencyByKind, null, 'p99Ms') ??
      findHighestPercentile(latencyByKind, null, 'p50Ms')
    const color = ({ met: 'good', missed: 'bad', unknown: 'open' } as const)[outcomeClass(outcome)]
    return slowest === null ? [] : { x: rate, y: slowest.ms, color }
  })
  const name = `Highest rate ${formatRate(knee?.value ?? 0)}/s`
  return renderChart({
    id: 'knee',
    title: 'Latency by rate',
    x: { label: 'Offered/s', unit: 'count', values: trials.map(({ rate }) => rate) },
    unit: 'ms',
    lines: buildLatencyLines(collectTrialLatencies(trials)),
    rules:
      knee === null
        ? []
        : [
            {
              from: knee.carried ?? knee.value,
              to: knee.missed ?? knee.carried ?? knee.value,
              color: 'good',
              name,
            },
          ],
    dots,
  })
}

function outcomeClass(outcome: Search['trials'][number]['outcome']) {
  return outcome === 'met' || outcome === 'missed' ? outcome : 'unknown'
}

function kneeSentence({ knee, limit, objective, trials, trialsMax }: Search): string {
  const each = needsKindLabels(collectTrialLatencies(trials)) ? ' for each kind' : ''
  const limits = [
    ...(objective.p50MaxMs === null ? [] : [`median up to ${formatMs(objective.p50MaxMs)}${each}`]),
    ...(objective.p99MaxMs === null ? [] : [`99 % up to ${formatMs(objective.p99MaxMs)}${each}`]),
    `at least ${formatPercent(objective.committedShareMin)} of what is offered committed`,
  ].join(', ')
  const used = `${formatCount(trials.length)} of at most ${formatCount(trialsMax)} trials`
  if (knee === null) return `No rate met the objective (${limits}) in ${used}.`
  const least = isKneeLowerBound(limit) ? 'At least ' : ''
  const counted = knee.estimate ? 'offered' : 'committed'
  return `${least}${formatRate(knee.value)} ${counted} per second, with ${limits}. In ${used}, ${describeKnee(knee)}.`
}

function overloadPart({ overload, knee }: Search): Markup {
  if (overload === null || knee === null) return markup``
  const rows: readonly Row[] = [
    [
      `Offered, ${(overload.offeredPerSecond / knee.value).toFixed(1)} times the highest rate`,
      `${formatRate(overload.offeredPerSecond)}/s for ${formatMs(overload.forMs)}`,
    ],
    [
      'Committed meanwhile',
      `${formatRate(overload.goodputDuringPerSecond)}/s, ${formatPercent(overload.goodputDuringShare)} of the highest rate`,
    ],
    [
      'Committed afterwards',
      `${formatRate(overload.goodputAfterPerSecond)}/s, ${formatPercent(overload.goodputAfterShare)} of ${formatRate(overload.afterOfferedPerSecond)}/s offered`,
    ],
    ['Recovery', describeOverloadRecovery(overload)],
    ['Waited in the generator for admission', formatCount(overload.waited)],
    ['Refused by full admission queues', formatCount(overload.busy)],
    ['Sent again', formatCount(overload.resent)],
    ['Lost', formatCount(overload.lost)],
  ]
  return markup`<h3>Overload</h3>
    ${renderKeyValueTable('Overload', rows)}`
}
