import { areKindsNamed, findSlowest } from '../result/latency-shape.ts'
import type { LoadResult } from '../result/result.ts'
import {
  describeKnee,
  describeRecovery,
  isKneeHigher,
  trialLatenciesOf,
} from '../result/search-shape.ts'
import { countText, percentText, rateText, timeText } from '../result/number-text.ts'
import { markup, type Markup } from './markup.ts'
import { chartFigure } from './chart.ts'
import { latencyLinesOf } from './latency-sections.ts'
import { figureTable, latencyCells, pairTable, section, type Row } from './tables.ts'

type Search = NonNullable<LoadResult['search']>

const OUTCOME_WORDS = {
  met: 'met',
  missed: 'missed',
  generatorLimited: 'generator limited',
  unclear: 'unclear',
} as const

/**
 * The knee: how it was found, and what became of the testnet beyond it. Nothing for a run that
 * follows a schedule.
 */
export function searchSection({ search }: LoadResult): Markup {
  if (search === null) return markup``
  const figures = ['Rate', 'Committed/s', 'Median', '99th percentile', 'Backlog/s']
  const heads = ['Trial', ...figures, { words: 'Outcome' }, { words: 'Why' }]
  const rows = search.trials.map((trial) => [
    `${trial.number}, ${trial.purpose}`,
    rateText(trial.rate),
    rateText(trial.committedPerSecond),
    ...latencyCells(trial.latencyByKind),
    rateText(Math.round(100 * trial.backlogPerSecond) / 100 || 0),
    markup`<span class="outcome ${outcomeClass(trial.outcome)}">${OUTCOME_WORDS[trial.outcome]}</span>`,
    trial.reason,
  ])
  return section(
    'knee-section',
    'Highest steady rate',
    markup`<p>${kneeSentence(search)} ${search.endedBecause}</p>`,
    kneeChart(search),
    figureTable('Trials of the search', heads, rows),
    overloadPart(search),
  )
}

/** Latency against the offered rate. Each trial has a dot in the colour of its outcome. */
function kneeChart({ knee, trials: measured }: Search): Markup {
  const trials = measured.toSorted((a, b) => a.rate - b.rate)
  const dots = trials.flatMap(({ rate, outcome, latencyByKind }) => {
    const slowest =
      findSlowest(latencyByKind, null, 'p99Ms') ?? findSlowest(latencyByKind, null, 'p50Ms')
    const color = ({ met: 'good', missed: 'bad', unknown: 'open' } as const)[outcomeClass(outcome)]
    return slowest === null ? [] : { x: rate, y: slowest.ms, color }
  })
  const name = `Knee ${rateText(knee?.value ?? 0)}/s`
  return chartFigure({
    id: 'knee',
    title: 'Latency by rate',
    x: { label: 'Offered/s', unit: 'count', values: trials.map(({ rate }) => rate) },
    unit: 'ms',
    lines: latencyLinesOf(trialLatenciesOf(trials)),
    rules:
      knee === null
        ? []
        : [{ from: knee.carried, to: knee.missed ?? knee.carried, color: 'good', name }],
    dots,
  })
}

function outcomeClass(outcome: Search['trials'][number]['outcome']) {
  return outcome === 'met' || outcome === 'missed' ? outcome : 'unknown'
}

function kneeSentence({ knee, limit, objective, trials, trialsMax }: Search): string {
  const each = areKindsNamed(trialLatenciesOf(trials)) ? ' for each kind' : ''
  const limits = [
    ...(objective.p50MaxMs === null ? [] : [`median up to ${timeText(objective.p50MaxMs)}${each}`]),
    ...(objective.p99MaxMs === null ? [] : [`99 % up to ${timeText(objective.p99MaxMs)}${each}`]),
    `at least ${percentText(objective.committedShareMin)} of what is offered committed`,
  ].join(', ')
  const used = `${countText(trials.length)} of at most ${countText(trialsMax)} trials`
  if (knee === null) return `No rate met the objective (${limits}) in ${used}.`
  const least = isKneeHigher(limit) ? 'At least ' : ''
  return `${least}${rateText(knee.value)} committed per second, with ${limits}. In ${used}, ${describeKnee(knee)}.`
}

function overloadPart({ overload, knee }: Search): Markup {
  if (overload === null || knee === null) return markup``
  const rows: readonly Row[] = [
    [
      `Offered, ${(overload.offeredPerSecond / knee.value).toFixed(1)} times the knee`,
      `${rateText(overload.offeredPerSecond)}/s for ${timeText(overload.forMs)}`,
    ],
    [
      'Committed meanwhile',
      `${rateText(overload.goodputDuringPerSecond)}/s, ${percentText(overload.goodputDuringShare)} of the knee`,
    ],
    [
      'Committed afterwards',
      `${rateText(overload.goodputAfterPerSecond)}/s, ${percentText(overload.goodputAfterShare)} of ${rateText(overload.afterOfferedPerSecond)}/s offered`,
    ],
    ['Recovery', describeRecovery(overload)],
    ['Waited in the generator for admission', countText(overload.waited)],
    ['Refused by full admission queues', countText(overload.busy)],
    ['Sent again', countText(overload.resent)],
    ['Lost', countText(overload.lost)],
  ]
  return markup`<h3>Overload</h3>
    ${pairTable('Overload', rows)}`
}
