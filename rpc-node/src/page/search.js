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

/** Whether a result waits for nothing, so that the page need not ask again. */
export function isSettled(result) {
  if (result === null || result.kind === 'unknown') return false
  if (result.kind === 'accounts') return result.silent.length === 0
  if (result.kind === 'ethereum')
    return result.found.every(
      ({ outcome }) => outcome.isSettled && outcome.calls.every((call) => !call.retryRequest),
    )
  if (result.kind === 'transaction') return result.transaction.state !== 'waiting'
  if (result.kind === 'blocks') return result.blocks.length > 0
  return result.kind === 'invalid' || result.transactions.every((each) => each.result !== null)
}

export function searchView({ text, result, hasFailed }, overview) {
  return html`<section id="result">
    <p><a href="?">← Whole testnet</a></p>
    ${hasFailed ? html`<p class="bad">The search got no answer. This page keeps trying.</p>` : ''}
    ${result === null ? html`<p class="quiet">Searching…</p>` : resultView(text, result, overview)}
  </section>`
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
  const party = (name, verb, { address, shard, amount }) =>
    factView(
      name,
      html`${linkTo(address)}<br />${verb} <b>${numberText(amount)}</b> in shard ${shard}`,
    )
  const [pays, gets] =
    transaction.state === 'failed' ? ['was to pay', 'was to get'] : ['pays', 'gets']
  return html`<h2>Transaction</h2>
    <p><code>${id}</code></p>
    <p class="outcome"><b class=${tone}>${word}.</b> ${sentence}</p>
    ${legsView(transaction.legs, overview?.nowMs ?? 0, isServing)}
    <dl class="facts">
      ${party('Payer', pays, payer)} ${payees.map((payee) => party('Payee', gets, payee))}
      ${factView('Kind', kind)} ${factView('Fee', numberText(fee))}
      ${factView('Result', result === null ? 'none yet' : `${result} in shard ${payer.shard}`)}
      ${deal === null ? nothing : factView('Deal', linkTo(deal.id))}
      ${deal === null ? nothing : factView('Decision', deal.decision ?? 'none known')}
      ${factView('Time', new Date(transaction.timeMs).toLocaleString('en-GB'))}
      ${isServing ? nothing : factView('Generation', generation)}
    </dl>`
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

function addressView({ address, shard, balance, transactions }) {
  return html`<h2>Address</h2>
    <p><code>${address}</code></p>
    <dl class="facts">
      ${factView('Shard', shard)}
      ${factView(
        'Balance',
        balance === null
          ? 'No validator reports an account.'
          : html`<b>${numberText(BigInt(balance))}</b>, as one validator reports it`,
      )}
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

function listView(transactions) {
  const rows = transactions.map(({ id, kind, payer, payees, result, timeMs }) => {
    // A used nonce is nearly always a second copy of a committed transaction, and no failure.
    const tone = result === null ? 'open' : ({ OK: 'good', STALE: 'quiet' }[result] ?? 'bad')
    const payee = payees.length === 1 ? shortLinkTo(payees[0].address) : `${payees.length} payees`
    return html`<li>
      <span>${shortLinkTo(id)}</span>
      <span>${kind}${payer.amount > 0 ? ` of ${numberText(payer.amount)}` : ''}</span>
      <span class=${tone}>${result === 'STALE' ? 'duplicate' : (result ?? 'waiting')}</span>
      <span>from ${shortLinkTo(payer.address)}${payees.length > 0 ? html` to ${payee}` : ''}</span>
      <span class="quiet">${clockText(timeMs)}</span>
    </li>`
  })
  return html`<ul class="transactions">
    ${rows}
  </ul>`
}
