import { LATENESS_LIMIT_MS_MIN } from '../analysis/generator-limit.ts'
import { durationText } from '../common/duration.ts'
import { failuresOf, failureText } from '../verdict/failures.ts'
import { modeSentences } from '../analysis/mode.ts'
import { type LoadResult, shownMsOf } from '../result/result.ts'
import { fileRows } from '../result/workload-text.ts'
import { countText, percentText, rateText, timeText } from '../result/number-text.ts'
import { markup, type Markup } from './markup.ts'
import { bar, figureTable, fold, pairTable, section, type Row } from './tables.ts'

/** Rows that mean nothing on another chain. */
const OF_SHARDNET = /^(?:Shards|.* per shard|Mode|Fee|Valid for|Network id|Payers substituted.*)$/
/** Rows that mean nothing on the Ethereum chains of a testnet. */
const OF_PAYMENTS = /^(?:Accounts per shard|Fee|Valid for|Payers substituted.*)$/

function rowsFor(chain: LoadResult['chain'], rows: readonly Row[]): readonly Row[] {
  const hidden = chain?.testnet === undefined ? OF_SHARDNET : OF_PAYMENTS
  return rows.filter(([name]) => chain === undefined || !hidden.test(name))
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
    ['Sent again', countText(api.resent)],
    ['Waited in the generator for admission', countText(api.waited)],
    ['Refused as busy', countText(api.busy)],
    ...byCode('Single refusals', api.refusalsByCode),
    ['Connections lost', countText(api.connectionsLost)],
    ['Validators that contradicted themselves', countText(api.contradictions)],
  ]
  return transactionsFold(
    counts,
    markup`<div class="columns">
      <div>
        <h3>By final status</h3>
        ${pairTable('Transactions by final status', statuses)}
      </div>
      <div>
        <h3>At the validators’ APIs</h3>
        ${pairTable('Answers of the validators', answers)}
        <p class="quiet">A single refusal is no final status: a validator also refuses a copy of a
          transaction that has committed.</p>
      </div>
    </div>`,
    ...planned,
  )
}

/** The section on final statuses; open unless every scheduled transaction committed. */
export function transactionsFold(counts: LoadResult['counts'], ...content: Markup[]): Markup {
  const gist = `${countText(counts.committed)} of ${countText(counts.scheduled)} scheduled transactions committed.`
  const heading = { id: 'transactions', title: 'Transactions', gist }
  return fold(heading, counts.committed < counts.scheduled, ...content)
}

/** Shards side by side; bars compare what each committed. */
export function shardsSection(result: LoadResult): Markup {
  const { shards, resharding } = result
  const { fromMs = 0, toMs = shownMsOf(result) } = resharding?.stages[resharding.mainStage] ?? {}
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
    ]
  })
  const heads = ['Shard', { words: '' }, 'Committed', 'Sent', 'Blocks', 'Blocks/s']
  return section(
    'shards',
    'Shards',
    markup`<p class="quiet">Transactions count in their payer’s shard, with those of the warm-up.</p>
      <div class="tall">${figureTable('Shards', heads, rows)}</div>`,
  )
}

/** The report's section on whether the generator kept its schedule. */
export function generatorSection({ generator, chain }: LoadResult): Markup {
  const { lateness, clockJumps, wasLimit, reasons } = generator
  const jumps = clockJumps.map(({ atMs, byMs }): Row => [
    'Clock jumped',
    `by ${signedTime(byMs)} at ${timeText(atMs)}`,
  ])
  const rows: Row[] = [
    ['Lateness, median', timeText(lateness?.p50Ms ?? null)],
    ['Lateness, 99th percentile', timeText(lateness?.p99Ms ?? null)],
    ['Lateness, longest', timeText(lateness?.maxMs ?? null)],
    ['Payers substituted (64 in flight)', countText(generator.substitutions)],
    ...(jumps.length > 0 ? jumps : [['Clock', 'did not jump'] satisfies Row]),
  ]
  const kept =
    (lateness?.p99Ms ?? 0) > LATENESS_LIMIT_MS_MIN
      ? 'It was late, but by too little to explain the latency.'
      : 'It kept its schedule.'
  const gist = wasLimit ? `It fell behind: ${reasons.join('; ')}.` : kept
  return fold(
    { id: 'generator', title: 'Load generator', gist },
    wasLimit || jumps.length > 0,
    pairTable('Load generator', rowsFor(chain, rows)),
  )
}

function signedTime(ms: number): string {
  return `${ms < 0 ? '−' : '+'}${timeText(Math.abs(ms))}`
}

const SCHEME_TEXTS = { ed25519: 'lists of Ed25519 votes', bls: 'aggregate BLS signatures' }

function schemeAndEntryRows({ certificates, entries }: LoadResult['configuration']): Row[] {
  const rows: Row[] = certificates ? [['Certificates', SCHEME_TEXTS[certificates]]] : []
  return entries ? [...rows, ['Validators per shard that take load', countText(entries)]] : rows
}

/** The report's section with the settings of the testnet and the load. */
export function configurationSection(result: LoadResult): Markup {
  const { configuration, window } = result
  const { workload, arrivals, criteria } = configuration
  const schedule = arrivals.schedule.map(phaseText)
  const rows: Row[] = [
    ['Shards', countText(configuration.shards)],
    ['Validators per shard', countText(configuration.validatorsPerShard)],
    ...schemeAndEntryRows(configuration),
    ['Mode', modeSentences(configuration).join(' ') || 'not known'],
    ['Accounts per shard', countText(configuration.accountsPerShard)],
    ['Workload', workload.profile],
    ...Object.entries(workload.settings).map(([name, value]): Row => [name, settingText(value)]),
    ...fileRows(result),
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
  return fold(
    { id: 'configuration', title: 'Configuration' },
    false,
    pairTable('Configuration', rowsFor(result.chain, rows)),
  )
}

/** The report's section with the command that repeats the run. */
export function commandSection({ configuration: { command } }: LoadResult): Markup {
  if (command === null) return markup``
  return fold(
    { id: 'again', title: 'Run it again' },
    false,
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

/** The report's section that explains how transactions were counted. */
export function methodSection({ chain }: LoadResult): Markup {
  const text = markup`<p class="prose">${chain ? (chain.testnet ? EVM_METHOD : CHAIN_METHOD) : METHOD}</p>`
  return fold({ id: 'method', title: 'How this was counted' }, false, text)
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
