import { findChainKind } from '../common/chain-kinds.ts'
import { findWarmUpRamp } from '../workload/arrivals/arrivals.ts'
import {
  describeFigures,
  describeResentShare,
  listFigureCaveats,
  listSetupCaveats,
  listVerdictCaveats,
} from '../verdict/caveats.ts'
import { describeStandout } from '../result/breakdown-text.ts'
import { isOtherChain } from '../result/terms.ts'
import { needsKindLabels, appendKindLabel } from '../result/latency-shape.ts'
import { describeValidatorMode } from '../analysis/mode.ts'
import { pauseLengthMs, type Resharding, type Stage } from '../result/resharding-shape.ts'
import { formatStageSize } from '../result/resharding-text.ts'
import { listStages, type LoadResult } from '../result/result.ts'
import {
  formatCount,
  formatInterval,
  formatUtcMinute,
  formatPercent,
  formatRate,
  formatMs,
} from '../result/number-text.ts'
import { markup, type Markup } from './markup.ts'
import { renderHtmlSection } from './tables.ts'
import { VERDICT_WORDS, verdictClass } from './verdict-words.ts'

/** The ratio of committed to offered rate above which the report adds "plus earlier backlog". */
const CATCHING_UP_RATIO = 1.05

/** Describes a run, such as `Payments at 500/s on 2 shards × 4 validators, with 1 fault`. */
export function formatRunTitle(result: LoadResult): string {
  const { configuration, resharding, chain, search, events, regions } = result
  const { shards, validatorsPerShard, workload, arrivals } = configuration
  const network =
    chain && !chain.testnet
      ? `${findChainKind(chain.kind).title} ${chain.chainId}`
      : (resharding?.stages.map(formatStageSize).join(' → ') ??
        `${shards} ${shards === 1 ? 'shard' : 'shards'} × ${validatorsPerShard} validators`)
  const places = new Set(regions?.pairs.flatMap(({ a, b }) => [a, b])).size
  const place = places > 1 ? `${network} in ${places} regions` : network
  const { file } = workload.settings
  const isOwn = workload.profile === 'module' && typeof file === 'string'
  const profile = isOwn ? `profile ${file.replace(/.*[/\\]/, '')}` : workload.profile
  if (search !== null) return `Highest rate of ${profile} on ${place}`
  const measured = arrivals.schedule.slice(findWarmUpRamp(arrivals.schedule) === null ? 0 : 1)
  const rates = measured.flatMap(({ rate, toRate = rate }) => [rate, toRate])
  const range = new Set([Math.min(...rates), Math.max(...rates)].map(formatRate))
  const pace = rates.length === 0 ? '' : ` at ${[...range].join(' to ')}/s`
  const faults = events.filter(({ kind }) => kind === 'fault').length
  const trouble = faults === 0 ? '' : `, with ${faults} ${faults === 1 ? 'fault' : 'faults'}`
  return `${profile.charAt(0).toUpperCase()}${profile.slice(1)}${pace} on ${place}${trouble}`
}

/** Renders the report's header: the run's title, and the verdict in one sentence. */
export function renderReportHeader(result: LoadResult): Markup {
  const { verdict, chain, simulated, configuration } = result
  const facts = [
    'shardnet load report',
    (isOtherChain(result) ? chain?.endpoints[0]?.client : null) ?? result.name,
    formatUtcMinute(result.startedAt),
    `${formatMs(result.elapsedMs)}${result.interrupted ? ', interrupted' : ''}`,
  ]
  const dense = configuration.mode === 'dense' ? 'dense mode' : ''
  const why = verdict.kind === 'passed' ? describePassedRun(result) : (verdict.reasons[0] ?? '')
  return markup`<header>
    <p class="eyebrow">${facts.join(' · ')} ${badge(simulated ? 'simulated, not measured' : dense)}</p>
    <h1>${formatRunTitle(result)}</h1>
    <p class="verdict ${verdictClass(verdict.kind)}"><strong>${VERDICT_WORDS[verdict.kind]}:</strong> ${why.replace(/\.?$/, '.')}</p>
    ${renderStandout(result)}
  </header>`
}

function renderStandout({ breakdown }: LoadResult): Markup {
  const sentence = describeStandout(breakdown)
  if (sentence === null) return markup``
  const target = breakdown?.standout?.kind === 'step' ? 'steps' : 'validator-rows'
  return markup`<p class="standout"><a href="#${target}">Slow part</a>: ${sentence}</p>`
}

function describePassedRun(result: LoadResult): string {
  const { search } = result
  const stages = listStages(result)
  const measured = stages.filter(isMeasured)
  const rates = measured.map((stage) => formatRate(stage.committedPerSecond)).join(', then ') || '–'
  const numbers = stages.flatMap((stage, index) => (isMeasured(stage) ? [index + 1] : []))
  const isPartial = measured.length > 0 && measured.length < stages.length
  const where = isPartial ? ` in stage ${numbers.join(', then ')}` : ''
  const marks = new Set(stages.flatMap((stage) => describeFigures(result, stage)))
  const isSteady = stages.every(({ steadyState }) => steadyState.kind === 'steady')
  const rate = search?.knee
    ? `${formatRate(search.knee.value)} a second met the objective${listSetupCaveats(result)
        .map((mark) => `, ${mark}`)
        .join('')}`
    : `${rates} committed a second${where}, ${[...marks].filter((mark) => mark !== 'steady' || isSteady).join(', ')}`
  const caveats = listVerdictCaveats(result).join(', ')
  return `${rate}, ${caveats || `${isOtherChain(result) ? 'agreement' : 'safety'} checked`}`
}

function isMeasured({ window }: Pick<Stage, 'window'>): boolean {
  return window.toMs > window.fromMs
}

/** Lists the caveats on a stage's rate and latency as one text; empty if there are none. */
function formatCaveats(
  stage: Pick<Stage, 'steadyState' | 'bottleneck'>,
  result: LoadResult,
): string {
  return listFigureCaveats(result, stage).join(', ')
}

/**
 * Renders the report's notes, and the verdict's reasons that the header omits; empty without any.
 */
export function renderNotesSection(result: LoadResult): Markup {
  const { verdict, configuration } = result
  const sentences = [
    // The reasons of a run that passed only repeat its events.
    ...(verdict.kind === 'passed' ? [] : verdict.reasons.slice(1)),
    ...verdict.notes,
    ...(configuration.mode === 'dense'
      ? [`Mode ${describeValidatorMode(configuration).join(' ')}`]
      : []),
  ]
  if (sentences.length === 0) return markup``
  const items = sentences.map((sentence) => markup`<li>${sentence.replace(/\.?$/, '.')}</li>`)
  return renderHtmlSection('notes', 'Notes on this run', markup`<ul class="reasons">${items}</ul>`)
}

/** Renders the report's four key figures, with a badge on each that is in doubt. */
export function renderKeyFigures(result: LoadResult): Markup {
  const { resharding } = result
  const figures =
    resharding !== null && resharding.stages.length > 1
      ? stageFigures(resharding, result)
      : [rateFigure(result), ...latencyFigures(result)]
  return markup`<section aria-label="Key figures"><dl class="figures">${figures}${outcomeFigure(result)}</dl></section>`
}

function rateFigure(result: LoadResult): Markup {
  const { search, steadyState, committedPerSecond: rate, offeredPerSecond: offered } = result
  if (search !== null) {
    const { knee, limit, trials } = search
    const open = limit === 'testnet' ? [] : ['limit not found']
    const doubt = knee === null ? '' : [...open, ...listFigureCaveats(result)].join(', ')
    const value = knee === null ? '–' : `${formatRate(knee.value)}/s`
    return keyFigure('Highest rate', value, `after ${trials.length} trials`, doubt)
  }
  const name = 'Committed per second'
  if (rate === 0)
    return keyFigure(name, offered > 0 ? '0' : '–', `of ${formatRate(offered)} offered`)
  const doubt = formatCaveats(result, result)
  const interval = doubt === '' ? steadyState.committedPerSecond : null
  const within = interval === null ? '' : `; ${formatInterval(interval, formatRate)}`
  const more = rate > CATCHING_UP_RATIO * offered ? ', plus earlier backlog' : within
  const note = [
    `of ${formatRate(offered)} offered${more}`,
    describeResentShare(result) ?? [],
  ].flat()
  return keyFigure(name, formatRate(rate), note.join('; '), doubt)
}

/**
 * Renders the report's two key figures on latency: the medians of the first two kinds of
 * transaction, or two percentiles if there is only one kind.
 */
function latencyFigures(result: LoadResult): readonly Markup[] {
  const { byKind } = result.latency
  const [only] = byKind
  const doubt = only === undefined ? '' : formatCaveats(result, result)
  if (byKind.length > 1)
    return byKind.slice(0, 2).map(({ kind, summary: { p50Ms, p99Ms } }) => {
      const name = appendKindLabel('Median latency', kind, byKind)
      const tail = p99Ms === null ? 'too few for a p99' : `99 % within ${formatMs(p99Ms)}`
      return keyFigure(name, formatMs(p50Ms), tail, doubt)
    })
  const { p50Ms = null, p99Ms = null, maxMs = null } = only?.summary ?? {}
  const scope = only ? appendKindLabel('until committed', only.kind, byKind) : 'not measured'
  const longest = only ? `${p99Ms === null ? 'too few; ' : ''}longest ${formatMs(maxMs)}` : scope
  return [
    keyFigure('Latency, median', formatMs(p50Ms), scope, doubt),
    keyFigure('Latency, 99th percentile', formatMs(p99Ms), longest, doubt),
  ]
}

/** The figures of the first and the last stage of a resharded run, and its longest pause. */
function stageFigures({ stages, pauses }: Resharding, result: LoadResult): readonly Markup[] {
  const figures = stages.map((stage, index) => {
    const { shards, latencyByKind: kinds } = stage
    const name = `Stage ${index + 1}: ${shards.length} ${shards.length === 1 ? 'shard' : 'shards'}`
    if (kinds.length === 0) return keyFigure(name, '–', 'not measured')
    const medians = kinds.map(
      ({ kind, summary }) =>
        `${formatMs(summary.p50Ms)}${needsKindLabels(kinds) ? ` ${kind}` : ''}`,
    )
    const rate = `${formatRate(stage.committedPerSecond)}/s`
    return keyFigure(name, rate, `median ${medians.join(', ')}`, formatCaveats(stage, result))
  })
  const longestMs = Math.max(...pauses.map(pauseLengthMs))
  const name = pauses.length === 1 ? 'Pause' : `Longest of ${pauses.length} pauses`
  return [
    ...figures.toSpliced(1, figures.length - 2),
    keyFigure(name, formatMs(longestMs), 'without transactions'),
  ]
}

function outcomeFigure(result: LoadResult): Markup {
  const { counts, chain, resharding } = result
  const { sent, committed, failed, refused, expired, lost, unobserved } = counts
  const others = Object.entries({ failed, refused, expired, lost, 'not observed': unobserved })
    .filter(([, count]) => count > 0)
    .map(([name, count]) => `, ${formatCount(count)} ${name}`)
  // Rounded down, so that 100 % means all.
  const share = sent === 0 ? '–' : formatPercent(Math.floor((1_000 * committed) / sent) / 1_000)
  const name = chain?.isFinal === false ? 'Included, not final' : 'Committed'
  // Copies are counted over the whole run, so with several stages they are shown here.
  const copies = (resharding?.stages.length ?? 1) > 1 ? describeResentShare(result) : null
  const note = [`of ${formatCount(sent)} sent${others.join('')}`, copies ?? []].flat()
  return keyFigure(name, share, note.join('; '))
}

function keyFigure(name: string, value: string, note: string, doubt = ''): Markup {
  return markup`<div>
    <dt>${name}</dt>
    <dd><span class="value">${value}</span> ${badge(doubt)}</dd>
    <dd class="quiet">${note}</dd>
  </div>`
}

function badge(text: string): Markup {
  return text === '' ? markup`` : markup`<span class="badge">${text}</span>`
}
