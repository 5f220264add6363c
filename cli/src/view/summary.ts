import type { LoadResult } from '@shardnet/load-generator'
import {
  chainRows,
  comparisonNotes,
  failuresOf,
  failureText,
  layoutText,
  modeSentences,
  pauseText,
  reconfiguredText,
  regionsText,
  SAFETY_NOTE,
  sampleText,
  scenarioText,
  workloadRows,
  withKindWords,
} from '@shardnet/load-generator/schema'
import { clockText, countText, latencyText, tableText } from './format.ts'
import { coloured } from './run-view.ts'
import { factsText } from './safety-text.ts'
import { searchText } from './search-text.ts'

const FINDINGS_SHOWN_MAX = 5

/** Figures of one network. A run on several has them for each of its stages instead. */
const ROWS_OF_ONE_STAGE = new Set(['Offered', 'Committed', 'Heights', 'Steady', 'Bottleneck'])

const VERDICT_WORDS: Readonly<Record<LoadResult['verdict']['kind'], string>> = {
  passed: 'PASSED',
  failed: 'FAILED',
  notSteady: 'NOT STEADY',
  generatorLimited: 'GENERATOR LIMITED',
  invalid: 'INVALID',
  clockJumped: 'CLOCK JUMPED',
  aborted: 'ABORTED',
  undecided: 'UNDECIDED',
}

/** A result in a few lines. */
export function summaryText(result: LoadResult, stream: NodeJS.WriteStream): string {
  const { counts, latency, verdict, safety } = result
  const isStaged = (result.resharding?.stages.length ?? 1) > 1
  const reconfigured = reconfiguredText(result)
  const sample = sampleText(result.simulated)
  const all = [
    ...(sample === null ? [] : [['Sample', sample]]),
    ...modeSentences(result.configuration).map((text, index) => [index === 0 ? 'Mode' : '', text]),
    ...(result.regions ? [['Regions', regionsText(result.regions)]] : []),
    ...stageRows(result),
    [
      'Offered',
      `${result.offeredPerSecond.toFixed(1)}/s for ${clockText(result.window.toMs - result.window.fromMs)}`,
    ],
    ['Committed', committedText(result)],
    ...(isStaged ? [] : latencyRows(latency.byKind)),
    ['Transactions', transactionsText(result)],
    ...dealRows(counts),
    ...workloadRows(result),
    ...plannedRows(result),
    ...(reconfigured === null ? [] : [['Reconfigured', reconfigured]]),
    [
      'Heights',
      result.shards.map(({ heightFirst, heightLast }) => `${heightFirst}–${heightLast}`).join('  '),
    ],
    ['Steady', steadyText(result.steadyState, verdict)],
    ...(result.bottleneck.kind === 'unknown' && !result.chain
      ? []
      : [['Bottleneck', result.bottleneck.text]]),
    ...(result.cost?.actual === undefined || result.cost.actual === null
      ? []
      : [
          [
            'Cost',
            `${dollars(result.cost.actual.run)}${result.search === null ? '' : ' for one trial'}, ${dollars(result.cost.actual.perHour)} an hour`,
          ],
        ]),
    ...scenarioRows(result),
    ...(result.chain === undefined ? [['Safety', safetyRowText(safety)]] : chainRows(result)),
    ...factsText(safety.facts).generations.map((line) => ['', line]),
  ]
  const rows = all.filter(([title = '']) => !isStaged || !ROWS_OF_ONE_STAGE.has(title))
  const findings = safety.findings.slice(0, FINDINGS_SHOWN_MAX).map((finding) => `  ${finding}`)
  const search = result.search === null ? [] : ['', searchText(result.search)]
  const shown = new Set([SAFETY_NOTE, ...rows.map(([, text]) => text)])
  const notes = verdict.notes.filter((note) => !shown.has(note)).map((note) => ['Note', note])
  const table = tableText([...rows, ...verdictRows(verdict, stream), ...notes])
  return [table, ...findings, ...search].join('\n')
}

type ByKind = LoadResult['latency']['byKind']

/** One line for each kind, such as "p50 48 ms  p99 90 ms inside a shard". */
function percentileTexts(kinds: readonly Pick<ByKind[number], 'kind' | 'summary'>[]): string[] {
  return kinds.map(({ kind, summary: { p50Ms, p99Ms } }) =>
    withKindWords(`p50 ${latencyText(p50Ms)}  p99 ${latencyText(p99Ms)}`, kind, kinds),
  )
}

function latencyRows(kinds: ByKind): readonly (readonly string[])[] {
  const legTexts = kinds.flatMap(({ kind, legs }) => {
    if (legs === null) return []
    const means = legs.means.map(({ leg, meanMs }) => `${leg} ${latencyText(meanMs)}`).join(' + ')
    const share = legs.clampedShare
    const clamped = share < 0.0005 ? '' : ` (${(100 * share).toFixed(1)} % clamped)`
    return `${withKindWords(means, kind, kinds)}${clamped}`
  })
  const titled = (title: string, texts: readonly string[]) =>
    texts.map((text, index) => [index === 0 ? title : '', text])
  return [
    ...titled('Latency', kinds.length === 0 ? ['–'] : percentileTexts(kinds)),
    ...titled('Mean by leg', legTexts),
  ]
}

function transactionsText({ counts, chain, admission }: LoadResult): string {
  const { sent, committed, committedCrossShard, unobserved } = counts
  const share = committed === 0 ? 0 : (100 * committedCrossShard) / committed
  return [
    `${countText(sent)} sent`,
    `${countText(committed)} committed${chain ? '' : ` (${share.toFixed(1)} % cross-shard)`}`,
    ...(['failed', 'refused', 'expired', 'lost'] as const).map(
      (status) => `${countText(counts[status])} ${status}`,
    ),
    ...(unobserved > 0 ? [`${countText(unobserved)} not observed`] : []),
    ...(chain ? [`${countText(admission.resent)} sent again`] : []),
  ].join(', ')
}

/** The rows for planned failures. The verdict reports the unplanned ones. */
function plannedRows(result: LoadResult): readonly (readonly string[])[] {
  return failuresOf(result)
    .filter(({ kind }) => kind === 'planned')
    .map((failure, index) => [index === 0 ? 'As planned' : '', failureText(failure)])
}

/** The stages of a run that met a resharding, each with the pauses that interrupted or ended it. */
function stageRows({ resharding, verdict }: LoadResult): readonly (readonly string[])[] {
  if (resharding === null) return []
  const rows = resharding.stages.flatMap((stage, index) => {
    const pauses = resharding.pauses
      .filter((pause) => pause.stage === index)
      .map((pause) => ['Pause', pauseText(pause, resharding)])
    if (resharding.stages.length === 1) return pauses
    const { window, offeredPerSecond, committedPerSecond, steadyState, bottleneck } = stage
    const title = `Stage ${index + 1}`
    if (window.toMs <= window.fromMs)
      return [[title, `${layoutText(stage)}: too short to measure`], ...pauses]
    const figures = [
      `${offeredPerSecond.toFixed(1)}/s offered for ${clockText(window.toMs - window.fromMs)}`,
      `${committedPerSecond.toFixed(1)}/s committed`,
    ]
    return [
      [title, `${layoutText(stage)}: ${figures.join(', ')}`],
      ...percentileTexts(stage.latencyByKind).map((text) => ['', `latency: ${text}`]),
      ['', `steady: ${steadyText(steadyState, verdict)}`],
      ...(bottleneck.kind === 'unknown' ? [] : [['', `bottleneck: ${bottleneck.text}`]]),
      ...pauses,
    ]
  })
  return [...rows, ...comparisonNotes(resharding).map((text) => ['Note', text])]
}

function scenarioRows({ scenario, verdict }: LoadResult): readonly (readonly string[])[] {
  if (scenario === null) return []
  const { name, outcome } = scenario
  const details = isTold(scenarioText(scenario), verdict) ? '' : ` (${scenarioText(scenario)})`
  return [['Invariant', `${name}: ${outcome === 'broken' ? 'BROKEN' : outcome}${details}`]]
}

function isTold(text: string, { reasons, notes }: LoadResult['verdict']): boolean {
  return [...reasons, ...notes].some((sentence) => sentence.includes(text))
}

function dealRows(counts: LoadResult['counts']): readonly (readonly string[])[] {
  const { sentDeals, committedDeals, failedByCode } = counts
  if (sentDeals === 0) return []
  const failed = ['REFUSED', 'TIMED_OUT'].map(
    (name) => `${countText(failedByCode[name] ?? 0)} ${name}`,
  )
  const text = `${countText(sentDeals)} sent, ${countText(committedDeals)} committed, ${failed.join(', ')}`
  return [['Deals', text]]
}

/** The committed rate with half the width of its confidence interval. */
function committedText({ committedPerSecond, steadyState }: LoadResult): string {
  const estimate = steadyState.committedPerSecond
  const half = estimate === null ? '' : ` ± ${((estimate.high - estimate.low) / 2).toFixed(1)}`
  return `${committedPerSecond.toFixed(1)}/s${half}`
}

function steadyText(state: LoadResult['steadyState'], verdict: LoadResult['verdict']): string {
  if (state.kind === 'steady') return `yes, from ${(state.warmUpMs / 1_000).toFixed(1)} s on`
  const word = state.kind === 'notSteady' ? 'NO' : 'cannot tell'
  const reasons = state.reasons.filter((reason) => !isTold(reason, verdict))
  return reasons.length === 0 ? word : `${word}: ${reasons.join('; ')}`
}

function safetyRowText(safety: LoadResult['safety']): string {
  switch (safety.kind) {
    case 'passed':
      return `passed (${factsText(safety.facts).totals})`
    case 'failed':
      return `FAILED with ${safety.findings.length} findings`
    case 'notChecked':
      if (safety.reason !== undefined) return `not checked: ${safety.reason}`
      return safety.advice === undefined ? 'not checked' : `not checked. ${safety.advice}`
  }
}

/** The verdict's rows, one for each reason. After PASSED, each remark gets its own row. */
function verdictRows(
  { kind, reasons }: LoadResult['verdict'],
  stream: NodeJS.WriteStream,
): readonly (readonly string[])[] {
  const style = kind === 'passed' ? 'green' : kind === 'failed' ? 'red' : 'yellow'
  const word = coloured(stream, style, VERDICT_WORDS[kind])
  const [first, ...others] = reasons
  const lines =
    kind === 'passed' || first === undefined ? [word, ...reasons] : [`${word}: ${first}`, ...others]
  return lines.map((line, index) => [index === 0 ? 'Verdict' : '', line])
}

/** Formats US dollars. Amounts below one dollar keep two significant digits. */
function dollars(amount: number): string {
  if (amount === 0) return '$0'
  if (amount >= 1_000) return `$${Math.round(amount).toLocaleString('en-US')}`
  return amount >= 1 ? `$${amount.toFixed(2)}` : `$${amount.toPrecision(2)}`
}
