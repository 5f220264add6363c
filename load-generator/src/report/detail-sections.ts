import { durationText } from '../duration.ts'
import { failuresOf, failureText } from '../result/failures.ts'
import { modeSentences } from '../result/mode.ts'
import type { LoadResult } from '../result/result.ts'
import { fileRows } from '../result/workload-text.ts'
import { countText, percentText, rateText, timeText } from './figures.ts'
import { markup, type Markup } from './markup.ts'
import { bar, figureTable, pairTable, section, type Row } from './tables.ts'

/** Rows that mean nothing on another chain. */
const OF_SHARDNET = /^(?:Shards|.* per shard|Mode|Fee|Valid for|Network id|Payers substituted.*)$/

function rowsFor(chain: LoadResult['chain'], rows: readonly Row[]): readonly Row[] {
  return rows.filter(([name]) => chain === undefined || !OF_SHARDNET.test(name))
}

/** What became of the transactions, by final status and by code. */
export function transactionsSection(result: LoadResult): Markup {
  const { counts, admission: api } = result
  const planned = failuresOf(result)
    .filter(({ kind }) => kind === 'planned')
    .map((failure) => markup`<p>As planned, ${failureText(failure)}.</p>`)
  const byCode = (kind: string, codes: Readonly<Record<string, number>>): Row[] =>
    Object.entries(codes)
      .toSorted(([, a], [, b]) => b - a)
      .map(([code, count]) => [`${kind}: ${code}`, countText(count)])
  const statuses: Row[] = [
    ['Scheduled', countText(counts.scheduled)],
    ['Sent', countText(counts.sent)],
    ['Committed', countText(counts.committed)],
    ['Committed across shards', countText(counts.committedCrossShard)],
    ...dealRows(counts),
    ...byCode('Failed', counts.failedByCode),
    ...byCode('Refused', counts.refusedByCode),
    ['Expired', countText(counts.expired)],
    ['Lost', countText(counts.lost)],
    ['Not observed', countText(counts.unobserved)],
  ]
  const answers: Row[] = [
    ['Acknowledged as durable', countText(api.acknowledged)],
    ['Sent again', countText(api.resent)],
    ['Queue full (BUSY)', countText(api.busy)],
    ...byCode('Single refusals', api.refusalsByCode),
    ['Connections lost', countText(api.connectionsLost)],
    ['Validators that contradicted themselves', countText(api.contradictions)],
  ]
  return section(
    'transactions',
    'Transactions',
    markup`<div class="columns">
      <div>
        <h3>By final status</h3>
        ${pairTable('Transactions by final status', statuses)}
      </div>
      <div>
        <h3>At the validators’ APIs</h3>
        ${pairTable('Answers of the validators', answers)}
      </div>
    </div>`,
    ...planned,
  )
}

/** Shards side by side; bars compare what each committed. */
export function shardsSection({ shards, elapsedMs, resharding }: LoadResult): Markup {
  const { fromMs = 0, toMs = elapsedMs } = resharding?.stages[resharding.mainStage] ?? {}
  const most = Math.max(1, ...shards.map(({ committed }) => committed))
  const rows = shards.map((shard) => {
    const blocks = shard.heightLast - shard.heightFirst
    const perSecond = toMs > fromMs ? (blocks * 1_000) / (toMs - fromMs) : 0
    return [
      `Shard ${shard.shard}`,
      bar(shard.committed / most),
      countText(shard.committed),
      countText(shard.sent),
      countText(blocks),
      rateText(perSecond),
      countText(shard.heightLast),
    ]
  })
  const heads = ['Shard', { words: '' }, 'Committed', 'Sent', 'Blocks', 'Blocks/s', 'Last height']
  return section('shards', 'Shards side by side', figureTable('Shards', heads, rows))
}

const SAFETY_WORDS = {
  passed: 'The safety check found no violation in the validators’ files that it read.',
  failed: 'The safety check found violations in the validators’ files:',
  notChecked: 'The validators’ files were not checked in this run.',
} as const

/** The report's section with the findings of the audit of the validators' files. */
export function safetySection({ safety }: LoadResult): Markup {
  const findings = safety.findings.map((finding) => markup`<li>${finding}</li>`)
  const list =
    findings.length > 0
      ? markup`<ul class="findings">
          ${findings}
        </ul>`
      : markup``
  const facts = safety.facts.map((fact): Row => [fact.name, fact.value])
  const table = facts.length > 0 ? pairTable('Safety check', facts) : markup``
  const text =
    safety.reason === undefined
      ? `${SAFETY_WORDS[safety.kind]} ${safety.advice ?? ''}`
      : `The safety check gave no result: ${safety.reason}`
  const words = markup`<p>${text}</p>`
  return section('safety', 'Safety check', words, list, table)
}

/** The report's section on whether the generator kept its schedule. */
export function generatorSection({ generator, chain }: LoadResult): Markup {
  const { lateness, clockJumps } = generator
  const jumps = clockJumps.map(({ atMs, byMs }): Row => [
    'Clock jumped',
    `by ${signedTime(byMs)} at ${timeText(atMs)}`,
  ])
  const rows: Row[] = [
    ['Kept up with the schedule', generator.wasLimit ? generator.reasons.join('; ') : 'yes'],
    ['Lateness, median', timeText(lateness?.p50Ms ?? null)],
    ['Lateness, 99th percentile', timeText(lateness?.p99Ms ?? null)],
    ['Lateness, longest', timeText(lateness?.maxMs ?? null)],
    ['Payers substituted (64 in flight)', countText(generator.substitutions)],
    ...(jumps.length > 0 ? jumps : [['Clock', 'did not jump'] satisfies Row]),
  ]
  return section('generator', 'Load generator', pairTable('Load generator', rowsFor(chain, rows)))
}

function signedTime(ms: number): string {
  return `${ms < 0 ? '−' : '+'}${timeText(Math.abs(ms))}`
}

const MARK_WORDS: Readonly<Record<LoadResult['marks'][number]['kind'], string>> = {
  fault: 'Fault',
  restart: 'Restart',
  pause: 'Pause',
  epoch: 'Epoch',
  reconfiguration: 'Reconfiguration',
  connection: 'Connection',
  phase: 'Phase',
  clock: 'Clock',
  note: 'Note',
}

/** What happened while the load ran, in order; the plots have the same marks. */
export function marksSection({ marks }: LoadResult): Markup {
  if (marks.length === 0) return markup``
  const rows = marks
    .toSorted((a, b) => a.atMs - b.atMs)
    .map((mark) => [
      markup`<span class="mark ${mark.kind}">${MARK_WORDS[mark.kind]}</span>`,
      timeText(mark.atMs),
      mark.untilMs === undefined ? '' : timeText(mark.untilMs),
      mark.text,
    ])
  const heads = ['Event', 'At', 'Until', { words: 'What' }]
  return section('events', 'What happened', figureTable('Events of the run', heads, rows))
}

/** What was run, and how to run it again. */
export function configurationSection(result: LoadResult): Markup {
  const { configuration, window } = result
  const { workload, arrivals, criteria } = configuration
  const schedule = arrivals.schedule.map(phaseText)
  const rows: Row[] = [
    ['Shards', countText(configuration.shards)],
    ['Validators per shard', countText(configuration.validatorsPerShard)],
    ['Mode', modeSentences(configuration).join(' ') || 'not known'],
    ['Accounts per shard', countText(configuration.accountsPerShard)],
    ['Workload', workload.profile],
    ...Object.entries(workload.settings).map(([name, value]): Row => [name, settingText(value)]),
    ...fileRows(configuration, result.counts.scheduled),
    ['Fee', countText(workload.fee)],
    ['Valid for', `${countText(workload.validityHeights)} heights`],
    ['Seed', String(workload.seed)],
    ['Arrivals', arrivals.process],
    ['Schedule', schedule.length > 0 ? schedule.join(', then ') : scheduleWord(arrivals.process)],
    ['Measured window', `${timeText(window.fromMs)} to ${timeText(window.toMs)}`],
    [
      'Minimum committed per second',
      criteria.committedPerSecondMin === null
        ? 'not asked'
        : rateText(criteria.committedPerSecondMin),
    ],
    [
      'Maximum latency, 99th percentile',
      criteria.p99MaxMs === null ? 'not asked' : durationText(criteria.p99MaxMs),
    ],
    ['Maximum unplanned failures', percentText(criteria.failedShareMax)],
    ['Most lost', countText(criteria.lostMax)],
    ...configuration.facts.map((fact): Row => [fact.name, fact.value]),
    ['Network id', configuration.networkId],
  ]
  return section(
    'configuration',
    'Configuration',
    pairTable('Configuration', rowsFor(result.chain, rows)),
  )
}

/** The report's section with the command that repeats the run. */
export function commandSection({ configuration: { command } }: LoadResult): Markup {
  if (command === null) return markup``
  return section(
    'again',
    'Run it again',
    markup`<pre class="command" tabindex="0"><code>${command}</code></pre>`,
  )
}

type Phase = LoadResult['configuration']['arrivals']['schedule'][number]

function phaseText({ rate, forMs, toRate, steps, burst }: Phase): string {
  const ramp = toRate === undefined ? '' : ` to ${countText(toRate)}/s`
  const stairs = steps === undefined ? '' : ` in ${steps} steps`
  const bursts =
    burst === undefined
      ? ''
      : `, bursts of ${countText(burst.rate)}/s for ${durationText(burst.forMs)} every ${durationText(burst.everyMs)}`
  return `${countText(rate)}/s${ramp}${stairs} for ${durationText(forMs)}${bursts}`
}

/** The report's section that explains how transactions were counted. */
export function methodSection(): Markup {
  return section(
    'method',
    'How this was counted',
    markup`<p class="prose">
      A transaction counts once, when f + 1 validators of every shard it touches reported the same
      block with it: its debit in the payer’s shard and its credit in the payee’s. Latency runs from
      the scheduled moment of sending, so a slow answer never hides the wait of those behind it. A
      transaction without an outcome a minute after the last send is lost if its shards could be seen,
      and not observed if they could not. Rate is counted inside the measured window by
      the moment of commit; latency over the transactions scheduled in it.
    </p>`,
  )
}

function settingText(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value)
}

function scheduleWord(process: LoadResult['configuration']['arrivals']['process']): string {
  return process === 'recorded' ? 'the recorded times' : 'as fast as the validators accept'
}

function dealRows({ sentDeals, committedDeals }: LoadResult['counts']): readonly Row[] {
  if (sentDeals === 0) return []
  return [
    ['Deals sent', countText(sentDeals)],
    ['Deals settled and paid out', countText(committedDeals)],
  ]
}
