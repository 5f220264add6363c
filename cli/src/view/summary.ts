import type { LoadResult } from '@shardnet/load-generator'
import { commandsFor } from '@shardnet/operator/local'
import {
  comparisonNotes,
  layoutText,
  pauseText,
  scenarioText,
} from '@shardnet/load-generator/schema'
import { clockText, countText, latencyText, tableText } from './format.ts'
import { dollars } from './cost-text.ts'
import { coloured } from './run-view.ts'
import { factsText } from './safety-text.ts'
import { searchText } from './search-text.ts'

const FINDINGS_SHOWN_MAX = 5

/** Figures of one network. A run on several has them for each of its stages instead. */
const ROWS_OF_ONE_STAGE = new Set([
  'Offered',
  'Committed',
  'Latency',
  'Heights',
  'Steady',
  'Bottleneck',
])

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
  const { counts, latency, generator, verdict, safety } = result
  const share = counts.committed === 0 ? 0 : (100 * counts.committedCrossShard) / counts.committed
  const isStaged = (result.resharding?.stages.length ?? 1) > 1
  const all = [
    ...stageRows(result),
    [
      'Offered',
      `${result.offeredPerSecond.toFixed(1)}/s for ${clockText(result.window.toMs - result.window.fromMs)}`,
    ],
    ['Committed', committedText(result)],
    [
      'Latency',
      `p50 ${latencyText(latency.summary?.p50Ms ?? null)}  p99 ${latencyText(latency.summary?.p99Ms ?? null)}`,
    ],
    [
      'Transactions',
      `${countText(counts.sent)} sent, ${countText(counts.committed)} committed (${share.toFixed(1)} % cross-shard), ${countText(counts.failed)} failed, ${countText(counts.refused)} refused, ${countText(counts.expired)} expired, ${countText(counts.lost)} lost`,
    ],
    ...dealRows(counts),
    [
      'Heights',
      result.shards.map(({ heightFirst, heightLast }) => `${heightFirst}–${heightLast}`).join('  '),
    ],
    ['Steady', steadyText(result.steadyState)],
    ...restartRows(result.marks),
    ...(result.bottleneck.kind === 'unknown' ? [] : [['Bottleneck', result.bottleneck.text]]),
    ...(result.cost?.actual === undefined || result.cost.actual === null
      ? []
      : [
          [
            'Cost',
            `${dollars(result.cost.actual.run)}, ${dollars(result.cost.actual.perHour)} an hour`,
          ],
        ]),
    ...(generator.wasLimit ? [['Generator', generator.reasons.join('; ')]] : []),
    ...scenarioRows(result.scenario),
    ['Safety', safetyText(safety, result.name)],
    ...factsText(safety.facts).generations.map((line) => ['', line]),
    ['Verdict', verdictText(verdict, stream)],
  ]
  const rows = all.filter(([title = '']) => !isStaged || !ROWS_OF_ONE_STAGE.has(title))
  const findings = safety.findings.slice(0, FINDINGS_SHOWN_MAX).map((finding) => `  ${finding}`)
  const search = result.search === null ? [] : ['', searchText(result.search)]
  return [tableText(rows), ...findings, ...search].join('\n')
}

/** The stages of a run that met a resharding, each with the pauses that interrupted or ended it. */
function stageRows({ resharding }: LoadResult): readonly (readonly string[])[] {
  if (resharding === null) return []
  const rows = resharding.stages.flatMap((stage, index) => {
    const pauses = resharding.pauses
      .filter((pause) => pause.stage === index)
      .map((pause) => ['Pause', pauseText(pause, resharding)])
    if (resharding.stages.length === 1) return pauses
    const { window, offeredPerSecond, committedPerSecond, latency, steadyState, bottleneck } = stage
    const title = `Stage ${index + 1}`
    if (window.toMs <= window.fromMs)
      return [[title, `${layoutText(stage)}: too short to measure`], ...pauses]
    const figures = [
      `${offeredPerSecond.toFixed(1)}/s offered for ${clockText(window.toMs - window.fromMs)}`,
      `${committedPerSecond.toFixed(1)}/s committed`,
      `p50 ${latencyText(latency?.p50Ms ?? null)}`,
      `p99 ${latencyText(latency?.p99Ms ?? null)}`,
    ]
    return [
      [title, `${layoutText(stage)}: ${figures.join(', ')}`],
      ['', `steady: ${steadyText(steadyState)}`],
      ...(bottleneck.kind === 'unknown' ? [] : [['', `bottleneck: ${bottleneck.text}`]]),
      ...pauses,
    ]
  })
  return [...rows, ...comparisonNotes(resharding).map((text) => ['Note', text])]
}

function scenarioRows(scenario: LoadResult['scenario']): readonly (readonly string[])[] {
  if (scenario === null) return []
  const { name, outcome, contention } = scenario
  const races = `${countText(contention)} of the failed lost a race (CAS_MISMATCH)`
  return [
    ...(contention > 0 ? [['Contention', races]] : []),
    [
      'Invariant',
      `${name}: ${outcome === 'broken' ? 'BROKEN' : outcome} (${scenarioText(scenario)})`,
    ],
  ]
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

/** Validators that ended by themselves: the first with its reason. */
function restartRows(marks: LoadResult['marks']): readonly (readonly string[])[] {
  const restarts = marks.filter(({ kind }) => kind === 'restart')
  const [first] = restarts
  if (first === undefined) return []
  const others =
    restarts.length === 1 ? '' : `; ${restarts.length - 1} more restarts are in the report`
  return [['Restarts', `at ${clockText(first.atMs)} ${first.text}${others}`]]
}

/** With its interval, and beside it the figure that one would have told in 2018. */
function committedText({ committedPerSecond, steadyState, counting }: LoadResult): string {
  const estimate = steadyState.committedPerSecond
  const half = estimate === null ? '' : ` ± ${((estimate.high - estimate.low) / 2).toFixed(1)}`
  const old = counting.style2018
  const ratio =
    old?.ratioToHonest === null ? '' : `, ${old?.ratioToHonest.toFixed(1)} times as much`
  const other = old === null ? '' : ` (2018-style: ${countText(old.perSecond)}/s${ratio})`
  return `${committedPerSecond.toFixed(1)}/s${half}${other}`
}

function steadyText({ kind, reasons, warmUpMs, isDisturbed }: LoadResult['steadyState']): string {
  const from = `from ${(warmUpMs / 1_000).toFixed(1)} s on`
  switch (kind) {
    case 'steady':
      return `yes, ${from}`
    case 'notSteady':
      return `NO: ${reasons.join('; ')}${isDisturbed ? ' (with a fault in the window)' : ''}`
    case 'unknown':
      return `cannot tell: ${reasons.join('; ')}`
  }
}

function safetyText(safety: LoadResult['safety'], testnet: string): string {
  switch (safety.kind) {
    case 'passed':
      return `passed (${factsText(safety.facts).totals})`
    case 'failed':
      return `FAILED with ${safety.findings.length} findings`
    case 'notChecked':
      return `not checked; to stop a testnet of this machine and check it: ${commandsFor(testnet).check}`
  }
}

function verdictText({ kind, reasons }: LoadResult['verdict'], stream: NodeJS.WriteStream): string {
  const style = kind === 'passed' ? 'green' : kind === 'failed' ? 'red' : 'yellow'
  const word = coloured(stream, style, VERDICT_WORDS[kind])
  return reasons.length === 0 ? word : `${word}: ${reasons.join('; ')}`
}
