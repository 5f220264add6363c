import type { Resharding } from '../result/resharding-shape.ts'
import { areKindsNamed, withKindWords } from '../result/latency-shape.ts'
import { modeSentences } from '../result/mode.ts'
import { layoutText } from '../result/resharding-text.ts'
import type { LoadResult } from '../result/result.ts'
import { sampleText } from '../result/simulated-shape.ts'
import type { CriterionOutcome } from '../result/verdict-shape.ts'
import {
  countText,
  dollarText,
  intervalText,
  momentText,
  percentText,
  rateText,
  timeText,
} from './figures.ts'
import { markup, type Markup } from './markup.ts'
import { figureTable, section } from './tables.ts'
import { VERDICT_WORDS } from './verdict-words.ts'

const CRITERION_WORDS: Readonly<Record<CriterionOutcome['name'], string>> = {
  safety: 'Safety check',
  agreement: 'Agreement of the endpoints',
  failed: 'Unplanned failures',
  lost: 'Lost transactions',
  progress: 'Progress',
  invariant: 'Invariant of the scenario',
  committedPerSecond: 'Committed per second',
  p99: 'Latency, 99th percentile',
  generator: 'Load generator',
  steady: 'Steady state',
  knee: 'Search',
  goodputOverload: 'Goodput during overload',
  goodputAfter: 'Goodput after overload',
}

/** The report's header: the run's name, its verdict and the reasons. */
export function verdictSection(result: LoadResult): Markup {
  const { verdict } = result
  const listOf = (sentences: readonly string[], name: string): Markup => {
    const items = sentences.map((sentence) => markup`<li>${sentence}</li>`)
    return items.length > 0 ? markup`<ul class="${name}">${items}</ul>` : markup``
  }
  const isDense = result.configuration.mode === 'dense'
  const sample = sampleText(result.simulated)
  const notes = [
    ...(sample === null ? [] : [sample]),
    ...(isDense ? [`Mode ${modeSentences(result.configuration).join(' ')}`] : []),
    ...verdict.notes.map((note) => `Note: ${note}`),
  ]
  return markup`<header>
    <p class="eyebrow">shardnet load report${result.simulated ? ' · simulated, not measured' : ''}${isDense ? ' · dense mode' : ''}</p>
    <h1>${result.name}</h1>
    <p class="quiet">${subtitleOf(result)}</p>
    <div class="verdict ${verdict.kind}">
      <p class="word">${VERDICT_WORDS[verdict.kind]}</p>
      ${listOf(verdict.reasons, 'reasons')}
      ${listOf(notes, 'reasons quiet')}
    </div>
  </header>`
}

function subtitleOf(result: LoadResult): string {
  const { configuration, resharding, startedAt, elapsedMs, interrupted } = result
  const { shards, validatorsPerShard } = configuration
  const size =
    result.chain?.endpoints[0]?.client ??
    resharding?.stages.map(layoutText).join(' → ') ??
    `${shards} ${shards === 1 ? 'shard' : 'shards'} × ${validatorsPerShard} validators`
  return `${size} · ${momentText(startedAt)} · ${timeText(elapsedMs)}${interrupted ? ', interrupted' : ''}`
}

/** The report's key figures, with their confidence intervals. */
export function figuresSection(result: LoadResult): Markup {
  const { counts, resharding, cost } = result
  const share = counts.committed > 0 ? counts.committedCrossShard / counts.committed : 0
  const perMillion = cost?.actual?.perMillionCommitted ?? cost?.estimate?.perMillionCommitted
  const finality = result.chain?.isFinal ? 'final' : 'included, not final'
  const figures = [
    ...(resharding !== null && resharding.stages.length > 1
      ? stageFigures(resharding)
      : windowFigures(result)),
    keyFigure(
      'Committed',
      countText(counts.committed),
      result.chain ? finality : `${percentText(share)} cross-shard`,
    ),
    keyFigure(
      'Not committed',
      countText(counts.sent - counts.committed),
      `${countText(counts.failed + counts.refused + counts.expired)} failed or expired, ${countText(counts.lost)} lost${counts.unobserved > 0 ? `, ${countText(counts.unobserved)} not observed` : ''}`,
    ),
    ...(perMillion === undefined || perMillion === null
      ? []
      : [
          keyFigure(
            'Per million committed',
            dollarText(perMillion),
            `prices of ${cost?.pricesAsOf}`,
          ),
        ]),
  ]
  return markup`<section aria-label="Key figures"><dl class="figures">${figures}</dl></section>`
}

function windowFigures(result: LoadResult): readonly Markup[] {
  const { steadyState } = result
  const { committedPerSecond: interval } = steadyState
  const within = interval === null ? '' : `, ${intervalText(interval, rateText)}`
  return [
    keyFigure(
      'Committed per second',
      rateText(result.committedPerSecond),
      `of ${rateText(result.offeredPerSecond)} offered${within}`,
    ),
    ...latencyFigures(result.latency),
  ]
}

function latencyFigures(latency: LoadResult['latency']): readonly Markup[] {
  const { byKind } = latency
  if (areKindsNamed(byKind))
    return byKind.map(({ kind, summary }) =>
      keyFigure(
        withKindWords('Median latency', kind, byKind),
        timeText(summary.p50Ms),
        `99 % within ${timeText(summary.p99Ms)}`,
      ),
    )
  return [
    keyFigure(
      'Latency, median',
      timeText(latency.summary?.p50Ms ?? null),
      'scheduled to committed',
    ),
    keyFigure(
      'Latency, 99th percentile',
      timeText(latency.summary?.p99Ms ?? null),
      `longest ${timeText(latency.summary?.maxMs ?? null)}`,
    ),
  ]
}

/** The key figures of a run with several stages, separately for each. */
function stageFigures({ stages, pauses }: Resharding): readonly Markup[] {
  const lengthsMs = pauses.map(({ fromMs, untilMs }) => untilMs - fromMs)
  return [
    ...stages.map(({ shards, window, committedPerSecond, latencyByKind: kinds }, index) =>
      keyFigure(
        `Stage ${index + 1}: ${shards.length} ${shards.length === 1 ? 'shard' : 'shards'}`,
        window.toMs > window.fromMs ? `${rateText(committedPerSecond)}/s` : '–',
        kinds.length === 0
          ? 'not measured'
          : `median ${kinds.map(({ kind, summary }) => withKindWords(timeText(summary.p50Ms), kind, kinds)).join(', ')}`,
      ),
    ),
    keyFigure(
      pauses.length === 1 ? 'Pause' : `Longest of ${pauses.length} pauses`,
      timeText(Math.max(...lengthsMs)),
      'between commits',
    ),
  ]
}

function keyFigure(name: string, value: string, note: string): Markup {
  return markup`<div>
    <dt>${name}</dt>
    <dd class="value">${value}</dd>
    <dd class="quiet">${note}</dd>
  </div>`
}

/** Each criterion with what was asked and what was seen. */
export function criteriaSection({ verdict }: LoadResult): Markup {
  const rows = verdict.criteria.map((criterion) => [
    CRITERION_WORDS[criterion.name],
    criterion.expected,
    criterion.measured,
    markup`<span class="outcome ${criterion.outcome}">${criterion.outcome}</span>`,
  ])
  const heads = ['Criterion', ...['Expected', 'Measured', 'Outcome'].map((words) => ({ words }))]
  return section('criteria', 'Criteria', figureTable('Criteria', heads, rows))
}
