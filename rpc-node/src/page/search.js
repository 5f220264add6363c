// The result of a search: a transaction with its legs, an address, or the blocks of a height.
import { ethereumAddressView, ethereumTransactionView } from './chain-search.js'
import { html, nothing } from './lit-html.js'
import {
  clockText,
  countText,
  durationText,
  factView,
  linkTo,
  numberText,
  searchUrl,
  shortLinkTo,
  STATES,
} from './words.js'

const LEGS = {
  proposed: 'from the RPC node into a block',
  executed: 'until its block is confirmed',
  decided: 'until the decision is confirmed',
  relayed: 'until a block has the credit',
  credited: 'until that block is confirmed',
}

export function searchView({ text, result, hasFailed }, overview) {
  const age = result === null ? '' : ' What you see below is old.'
  return html`<section id="result">
    <p><a href="?">← Whole testnet</a></p>
    ${hasFailed ? html`<p class="bad">The search got no answer. This page keeps trying.${age}</p>` : ''}
    <div class=${hasFailed && result !== null ? 'old' : ''}>
      ${result === null ? html`<p class="quiet">Searching…</p>` : resultView(text, result, overview)}
      ${/^[\d,]{1,19}$/.test(text) ? generationView(overview?.network?.generation) : nothing}
    </div>
  </section>`
}

function generationView(generation = 1) {
  if (generation === 1) return nothing
  return html`<p class="quiet">
    This is generation ${generation}. Heights began again with its resharding, so find an earlier
    transaction by its id.
  </p>`
}

function resultView(text, result, overview) {
  if (result.kind === 'transaction') return transactionView(result.transaction, overview)
  if (result.kind === 'ethereum') return result.found.map(ethereumTransactionView)
  if (result.kind === 'accounts') return ethereumAddressView(text, result)
  if (result.kind === 'address') return addressView(result)
  if (result.kind === 'blocks') return blocksView(result)
  const isInvalid = result.kind === 'invalid'
  return html`<h2>${isInvalid ? 'Cannot search for this' : 'Not found'}</h2>
    <p><code>${text}</code></p>
    <p>${isInvalid ? `Expected ${result.expected}.` : result.coverage}</p>
    ${isInvalid && overview?.chains.length > 0 ? html`<p>An Ethereum address begins with 0x.</p>` : ''}`
}

function transactionView(transaction, overview) {
  const { id, kind, state, sentence, payer, payees, fee, result, deal, generation } = transaction
  const { word, tone } = STATES[state]
  // A search by height finds only blocks of the serving generation.
  const isServing = generation === overview?.network?.generation
  const party = (name, verb, { address, shard, amount, lock }) =>
    factView(
      name,
      html`${linkTo(address)}<br />${verb} <b>${numberText(amount)}</b> in shard
        ${shard}${lockView(lock)}`,
    )
  const isVoid = state === 'failed' || state === 'refused'
  const [pays, gets] = isVoid ? ['was to pay', 'was to get'] : ['pays', 'gets']
  return html`<h2>Transaction</h2>
    <p><code>${id}</code></p>
    <p class="outcome"><b class=${tone}>${word}.</b> ${sentence}</p>
    ${legsView(transaction.legs, overview?.nowMs ?? 0, isServing)}
    <dl class="facts">
      ${(deal?.payers ?? [payer]).map((each) => party('Payer', pays, each))}
      ${payees.map((payee) => party('Payee', gets, payee))} ${factView('Kind', kind)}
      ${factView('Fee', numberText(fee))}
      ${factView('Result', result === null ? 'none yet' : `${result} in shard ${payer.shard}`)}
      ${deal === null ? nothing : factView('Deal', linkTo(deal.id))}
      ${deal === null ? nothing : factView('Decision', deal.decision ?? 'none known')}
      ${factView('Time', new Date(transaction.timeMs).toLocaleString('en-GB'))}
      ${isServing ? nothing : factView('Generation', generation)}
    </dl>`
}

/** The lock of a deal's payer, which is null if the index has none. Other parties have none. */
function lockView(lock) {
  if (lock === undefined) return nothing
  if (lock === null) return html`<br /><span class="quiet">No lock is known.</span>`
  const tone = lock.result === 'LOCKED' ? 'quiet' : 'bad'
  return html`<br />Its lock ${shortLinkTo(lock.id)} ended as
    <span class=${tone}>${lock.result}</span>.`
}

/** A bar for each leg on one time axis. Their times come from several clocks and may disagree. */
function legsView(legs, nowMs, isServing) {
  if (legs.length === 0) return nothing
  const endOf = ({ fromMs, untilMs }) => Math.max(fromMs, untilMs ?? nowMs)
  const firstMs = Math.min(...legs.map(({ fromMs }) => fromMs))
  const totalMs = Math.max(...legs.map(endOf)) - firstMs
  const percent = (ms) => `${(100 * ms) / Math.max(1, totalMs)}%`
  const rows = legs.map((leg) => {
    const { name, shard, height, fromMs, untilMs } = leg
    const ms = endOf(leg) - fromMs
    const block = isServing
      ? html`<a href=${searchUrl(height)}>${numberText(height)}</a>`
      : numberText(height)
    return html`<li class=${untilMs === null ? 'leg lasting' : 'leg'}>
      <span><b>${name}</b> <span class="quiet">${LEGS[name]}</span></span>
      <span class="quiet">shard ${shard}${height === null ? '' : html`, block ${block}`}</span>
      <span class="track"
        ><i
          class=${name}
          .style=${`left: min(${percent(fromMs - firstMs)}, 100% - 3px); width: ${percent(ms)}`}
        ></i
      ></span>
      <span class="time">${durationText(ms)}${untilMs === null ? ' so far' : ''}</span>
    </li>`
  })
  return html`<ol class="legs">
      ${rows}
    </ol>
    <p class="total">In all <b>${durationText(totalMs)}</b></p>`
}

function addressView({ address, shard, balance, isSilent, transactions }) {
  const lack = isSilent
    ? html`<span class="bad">Shard ${shard} does not answer.</span> This page keeps trying.`
    : 'This address has no account.'
  const known = () => html`<b>${numberText(BigInt(balance))}</b>, as one validator reports it`
  return html`<h2>Address</h2>
    <p><code>${address}</code></p>
    <dl class="facts">
      ${factView('Shard', shard)} ${factView('Balance', balance === null ? lack : known())}
    </dl>
    <h3>Recent transactions</h3>
    ${transactions.length > 0 ? listView(transactions) : html`<p>The index has none.</p>`}`
}

function blocksView({ height, blocks }) {
  const blockView = ({ shard, hash, timeMs, transactions, credits, skippedViews, indexed }) =>
    html`<h3>Shard ${shard}</h3>
      <p class="quiet">
        <code>${hash}</code><br />
        Proposed at ${clockText(timeMs)} with ${countText(transactions, 'transaction')} and
        ${countText(credits, 'credit')}${
          skippedViews > 0 ? `, after ${countText(skippedViews, 'skipped view')}` : ''
        }.
        ${indexed.length < transactions ? `The list has ${indexed.length} of the transactions.` : ''}
      </p>
      ${listView(indexed)}`
  return html`<h2>Height ${numberText(height)}</h2>
    ${blocks.length > 0 ? blocks.map(blockView) : html`<p>The index has no such block.</p>`}`
}

/** The word and the tone of a result. A list knows the payer's shard only, and says no more. */
function summariseResult({ result, payer, payees }) {
  if (result === null) return ['waiting', 'open']
  // A used nonce is nearly always a second copy of a committed transaction, and no failure.
  if (result === 'STALE') return ['duplicate', 'quiet']
  if (result === 'LOCKED') return ['locked', 'quiet']
  if (result !== 'OK') return [result, 'bad']
  return payees.some(({ shard }) => shard !== payer.shard) ? ['debited', 'quiet'] : ['OK', 'good']
}

function listView(transactions) {
  const rows = transactions.map((transaction) => {
    const { id, kind, payer, payees, timeMs } = transaction
    const [word, tone] = summariseResult(transaction)
    const payee = payees.length === 1 ? shortLinkTo(payees[0].address) : `${payees.length} payees`
    return html`<li>
      <span>${shortLinkTo(id)}</span>
      <span>${kind}${payer.amount > 0 ? ` of ${numberText(payer.amount)}` : ''}</span>
      <span class=${tone}>${word}</span>
      <span>from ${shortLinkTo(payer.address)}${payees.length > 0 ? html` to ${payee}` : ''}</span>
      <span class="quiet">${clockText(timeMs)}</span>
    </li>`
  })
  return html`<ul class="transactions">
    ${rows}
  </ul>`
}
