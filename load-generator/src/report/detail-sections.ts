import { LATENESS_LIMIT_MS_MIN } from '../analysis/generator-limit.ts'
import { formatDuration } from '../common/duration.ts'
import { groupFailures, describeFailureGroup } from '../verdict/failures.ts'
import { describeValidatorMode } from '../analysis/mode.ts'
import { type LoadResult, seriesLengthMs } from '../result/result.ts'
import { listWorkloadFileRows } from '../result/workload-text.ts'
import { formatCount, formatRate, formatMs } from '../result/number-text.ts'
import { markup, type Markup } from './markup.ts'
import {
  renderBar,
  renderFigureTable,
  renderCollapsible,
  renderKeyValueTable,
  renderHtmlSection,
  type Row,
} from './tables.ts'

/**
 * Matches the names of the report's table rows that do not apply to a chain other than a shardnet
 * testnet.
 */
const SHARDNET_ONLY_ROWS =
  /^(?:Shards|.* per shard|Mode|Fee|Valid for|Network id|Payers substituted.*)$/
/**
 * Matches the names of the report's table rows that do not apply to the Ethereum chains of a
 * testnet.
 */
const PAYMENT_ONLY_ROWS = /^(?:Accounts per shard|Fee|Valid for|Payers substituted.*)$/

function keepApplicableRows(chain: LoadResult['chain'], rows: readonly Row[]): readonly Row[] {
  const hidden = chain?.testnet === undefined ? SHARDNET_ONLY_ROWS : PAYMENT_ONLY_ROWS
  return rows.filter(([name]) => chain === undefined || !hidden.test(name))
}

/** Renders the report's section that counts the transactions by final status and by code. */
export function renderTransactionsSection(result: LoadResult): Markup {
  const { counts, admission: api } = result
  const planned = groupFailures(result)
    .filter(({ kind }) => kind === 'planned')
    .map((failure) => markup`<p>As planned, ${describeFailureGroup(failure)}.</p>`)
  const byCode = (kind: string, codes: Readonly<Record<string, number>>): Row[] =>
    Object.entries(codes)
      .toSorted(([, a], [, b]) => b - a)
      .map(([code, count]) => [`${kind}: ${code}`, formatCount(count)])
  const statuses: Row[] = [
    ['Scheduled', formatCount(counts.scheduled)],
    ['Sent', formatCount(counts.sent)],
    ['Committed', formatCount(counts.committed)],
    ['Committed across shards', formatCount(counts.committedCrossShard)],
    ...dealRows(counts),
    ...byCode('Failed', counts.failedByCode),
    ...byCode('Refused', counts.refusedByCode),
    ['Expired', formatCount(counts.expired)],
    ['Lost', formatCount(counts.lost)],
    ...byCode('Lost after the answer', counts.lostByAnswer ?? {}),
    ['Not observed', formatCount(counts.unobserved)],
  ]
  const answers: Row[] = [
    ['Sent again', formatCount(api.resent)],
    ['Waited in the generator for admission', formatCount(api.waited)],
    ['Refused as busy', formatCount(api.busy)],
    ...byCode('Single refusals', api.refusalsByCode),
    ['Connections lost', formatCount(api.connectionsLost)],
    ['Validators that contradicted themselves', formatCount(api.contradictions)],
  ]
  return wrapTransactionsSection(
    counts,
    markup`<div class="columns">
      <div>
        <h3>By final status</h3>
        ${renderKeyValueTable('Transactions by final status', statuses)}
      </div>
      <div>
        <h3>At the validators’ APIs</h3>
        ${renderKeyValueTable('Answers of the validators', answers)}
        <p class="quiet">A single refusal is no final status: a validator also refuses a copy of a
          transaction that has committed.</p>
      </div>
    </div>`,
    ...planned,
  )
}

/**
 * Wraps content in the collapsible section "Transactions"; expanded unless every scheduled
 * transaction committed.
 */
export function wrapTransactionsSection(
  counts: LoadResult['counts'],
  ...content: Markup[]
): Markup {
  const gist = `${formatCount(counts.committed)} of ${formatCount(counts.scheduled)} scheduled transactions committed.`
  const heading = { id: 'transactions', title: 'Transactions', gist }
  return renderCollapsible(heading, counts.committed < counts.scheduled, ...content)
}

/** Renders the report's table of shards, with bars that compare their committed transactions. */
export function renderShardsSection(result: LoadResult): Markup {
  const { shards, resharding } = result
  const { fromMs = 0, toMs = seriesLengthMs(result) } =
    resharding?.stages[resharding.mainStage] ?? {}
  const most = Math.max(1, ...shards.map(({ committed }) => committed))
  const rows = shards.map((shard) => {
    const blocks = shard.heightLast - shard.heightFirst
    const perSecond = toMs > fromMs ? (blocks * 1_000) / (toMs - fromMs) : 0
    return [
      `Shard ${shard.shard}`,
      renderBar(shard.committed / most),
      formatCount(shard.committed),
      formatCount(shard.sent),
      formatCount(blocks),
      formatRate(perSecond),
    ]
  })
  const heads = ['Shard', { words: '' }, 'Committed', 'Sent', 'Blocks', 'Blocks/s']
  return renderHtmlSection(
    'shards',
    'Shards',
    markup`<p class="quiet">Transactions count in their payer’s shard, with those of the warm-up.</p>
      <div class="tall">${renderFigureTable('Shards', heads, rows)}</div>`,
  )
}

/** Renders the report's section on whether the generator kept its schedule. */
export function renderGeneratorSection({ generator, chain }: LoadResult): Markup {
  const { lateness, clockJumps, suspensions = [], wasLimit, reasons } = generator
  const jumps = clockJumps.map(({ atMs, byMs }): Row => [
    'Clock jumped',
    `by ${signedTime(byMs)} at ${formatMs(atMs)}`,
  ])
  const rows: Row[] = [
    ['Lateness, median', formatMs(lateness?.p50Ms ?? null)],
    ['Lateness, 99th percentile', formatMs(lateness?.p99Ms ?? null)],
    ['Lateness, longest', formatMs(lateness?.maxMs ?? null)],
    ['Payers substituted (64 in flight)', formatCount(generator.substitutions)],
    ...suspensions.map(({ fromMs, untilMs }): Row => [
      'Did not run',
      `from ${formatMs(fromMs)} to ${formatMs(untilMs)}`,
    ]),
    ...(jumps.length > 0 ? jumps : [['Clock', 'did not jump'] satisfies Row]),
  ]
  const kept =
    (lateness?.p99Ms ?? 0) > LATENESS_LIMIT_MS_MIN
      ? 'It was late, but by too little to explain the latency.'
      : 'It kept its schedule.'
  const gist = wasLimit ? `It fell behind: ${reasons.join('; ')}.` : kept
  return renderCollapsible(
    { id: 'generator', title: 'Load generator', gist },
    wasLimit || jumps.length > 0,
    renderKeyValueTable('Load generator', keepApplicableRows(chain, rows)),
  )
}

function signedTime(ms: number): string {
  return `${ms < 0 ? '−' : '+'}${formatMs(Math.abs(ms))}`
}

const SCHEME_TEXTS = { ed25519: 'lists of Ed25519 votes', bls: 'aggregate BLS signatures' }

function schemeAndEntryRows({ certificates, entries }: LoadResult['configuration']): Row[] {
  const rows: Row[] = certificates ? [['Certificates', SCHEME_TEXTS[certificates]]] : []
  return entries ? [...rows, ['Validators per shard that take load', formatCount(entries)]] : rows
}

/** Renders the report's section with the settings of the testnet and the load. */
export function renderConfigurationSection(result: LoadResult): Markup {
  const { configuration, window } = result
  const { workload, arrivals } = configuration
  const schedule = arrivals.schedule.map(phaseText)
  const rows: Row[] = [
    ['Shards', formatCount(configuration.shards)],
    ['Validators per shard', formatCount(configuration.validatorsPerShard)],
    ...schemeAndEntryRows(configuration),
    ['Mode', describeValidatorMode(configuration).join(' ') || 'not known'],
    ['Accounts per shard', formatCount(configuration.accountsPerShard)],
    ['Workload', workload.profile],
    ...Object.entries(workload.settings).map(([name, value]): Row => [name, settingText(value)]),
    ...listWorkloadFileRows(result),
    ['Fee', formatCount(workload.fee)],
    ['Valid for', `${formatCount(workload.validityHeights)} heights`],
    ['Seed', String(workload.seed)],
    ['Arrivals', arrivals.process],
    ['Schedule', schedule.length > 0 ? schedule.join(', then ') : scheduleWord(arrivals.process)],
    ['Measured window', `${formatMs(window.fromMs)} to ${formatMs(window.toMs)}`],
    ...configuration.facts.map((fact): Row => [fact.name, fact.value]),
    ['Network id', configuration.networkId],
  ]
  return renderCollapsible(
    { id: 'configuration', title: 'Configuration' },
    false,
    renderKeyValueTable('Configuration', keepApplicableRows(result.chain, rows)),
  )
}

/**
 * Renders the report's section with the command that repeats the run.
 * @param rerunNotes what a repetition from the report's folder lacks; absent if that cannot run.
 */
export function renderCommandSection(
  { configuration: { command } }: LoadResult,
  rerunNotes?: readonly string[],
): Markup {
  const renderCommand = (text: string) =>
    markup`<pre class="command" tabindex="0"><code>${text}</code></pre>`
  const title = { id: 'again', title: 'Run it again' }
  if (rerunNotes === undefined)
    return command === null ? markup`` : renderCollapsible(title, false, renderCommand(command))
  return renderCollapsible(
    title,
    false,
    markup`<p>The folder of this report repeats the run, with its faults and reshardings:</p>`,
    renderCommand('shardnet start FOLDER'),
    ...rerunNotes.map((note) => markup`<p>${note}</p>`),
    markup`<p class="quiet">This run was made by:</p>`,
    renderCommand(command ?? ''),
  )
}

type Phase = LoadResult['configuration']['arrivals']['schedule'][number]

function phaseText({ rate, forMs, toRate, steps, burst }: Phase): string {
  const ramp = toRate === undefined ? '' : ` to ${formatCount(toRate)}/s`
  const stairs = steps === undefined ? '' : ` in ${steps} steps`
  const bursts =
    burst === undefined
      ? ''
      : `, bursts of ${formatCount(burst.rate)}/s for ${formatDuration(burst.forMs)} every ${formatDuration(burst.everyMs)}`
  return `${formatCount(rate)}/s${ramp}${stairs} for ${formatDuration(forMs)}${bursts}`
}

const METHOD = `A transaction counts once, when f + 1 validators of every shard it touches reported the same
  block with it: its debit in the payer’s shard and its credit in the payee’s. Latency runs from
  the scheduled moment of sending, so a slow answer never hides the wait of those behind it. A
  transaction without an outcome a minute after the last send is lost if its shards could be seen,
  and not observed if they could not. Rate is counted inside the measured window by
  the moment of commit; latency over the transactions scheduled in it.`
const EVM_METHOD = `The load is spread evenly over the testnet’s Ethereum chains, through its RPC node. A
  transaction counts once, when the RPC node shows a block that holds it with a successful receipt.
  The RPC node shows a block after f + 1 validators confirmed it and it has executed it again.
  Latency runs on the generator’s clock, from the scheduled sending until that block was seen.`
const CHAIN_METHOD = `A transaction counts once, when a quorum of the endpoints shows a block that holds its hash
  with a successful result. Latency runs on the generator’s clock, from the scheduled sending
  until that block was seen. A reorganisation reverts its transactions. A transaction that is in
  no block at its timeout is lost if blocks could be read, and not observed if they could not.
  Agreement compares the hashes that endpoints report; it verifies none.`

/** Renders the report's section that explains how transactions were counted. */
export function renderMethodSection({ chain }: LoadResult): Markup {
  const text = markup`<p class="prose">${chain ? (chain.testnet ? EVM_METHOD : CHAIN_METHOD) : METHOD}</p>`
  return renderCollapsible({ id: 'method', title: 'How this was counted' }, false, text)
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
    ['Deals sent', formatCount(sentDeals)],
    ['Deals settled and paid out', formatCount(committedDeals)],
  ]
}
