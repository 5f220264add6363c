// The calls between chains of one transaction, each with its state and its other transactions.
import { canRetry } from './call-search.js'
import { BEHIND_FROM } from './chains.js'
import { html, nothing } from './lit-html.js'
import { countText, etherText, factView, linkTo, numberText, shortLinkTo } from './words.js'

const TONES = { Delivered: 'good', Failed: 'bad', Waiting: 'open', Unknown: 'quiet' }
const STOPS = {
  noQuorum: 'has no quorum',
  stalled: 'has stalled',
  paused: 'is stopped for a resharding',
}

export const callsView = (routes, overview) =>
  routes.flatMap(({ calls, progress }) => calls.map((call) => callView(call, progress, overview)))

function callView(call, progress, overview) {
  const { source, destination, number, from, to, value, posted, failed, delivered, refunded } = call
  const [word, sentence] = stateOf(call, progress, overview)
  const step = (name, log, { index }, absence) => {
    if (!log) return absence ? factView(name, absence) : nothing
    const place = `in block ${numberText(BigInt(log.blockNumber))} of chain ${index}`
    return factView(name, html`${shortLinkTo(log.transactionHash)} ${place}`)
  }
  const noRefund = progress.refund?.isCurrent ? 'It has not arrived.' : 'unknown'
  return html`<h3>
      Call ${numberText(number)} from chain ${source.index} to chain ${destination.index}
    </h3>
    <p class="call"><b class=${TONES[word]}>${word}.</b> ${sentence}</p>
    <dl class="facts log">
      ${factView('Sender', linkTo(from))} ${factView('Recipient', to ? linkTo(to) : 'unknown')}
      ${factView('Value', etherText(value))} ${step('Sent', posted, source, 'unknown')}
      ${step('Delivery', failed ?? delivered, destination)}
      ${step('Refund', refunded, source, failed && value > 0n && noRefund)}
      ${step('Retry', failed && delivered, destination)}
    </dl>`
}

/** The state of a call in a word, and in a sentence or two. */
function stateOf(call, { attempts }, overview) {
  const chain = `chain ${call.destination.index}`
  if (call.delivered)
    return ['Delivered', `The recipient has accepted it${call.failed ? ' at a retry' : ''}.`]
  if (call.failed && !canRetry(call))
    return ['Failed', `It cannot be retried, because ${chain} is full.`]
  if (call.failed)
    return [
      'Failed',
      attempts?.isCurrent ? 'Anybody can retry it.' : 'Whether it was retried is unknown so far.',
    ]
  if (!attempts) return ['Unknown', `There is no answer from ${chain}. This page keeps trying.`]
  if (attempts.count > call.number)
    return [
      'Unknown',
      `It has had its turn, but this page has found no delivery in the history of ${chain}.`,
    ]
  const earlier = call.number - attempts.count
  const queue = earlier > 0 ? ` It comes after ${countText(earlier, 'earlier call')}.` : ''
  const [word, sentence] = waitOf(call, overview)
  return [word, sentence + queue]
}

function waitOf(call, { chains, shards }) {
  const ends = ['destination', 'source'].map((end) => ({ end, ...chains[call[end].index] }))
  const [{ index, head, confirmed }] = ends
  const lag = head ? confirmed - head.number : 0
  if (lag >= BEHIND_FROM)
    return [
      'Unknown',
      `The RPC node is ${numberText(lag)} blocks behind on chain ${index}, and has seen no delivery.`,
    ]
  for (const { end, shard } of ends) {
    const stop = STOPS[shards[shard]?.state]
    if (stop) return ['Waiting', `It waits for shard ${shard}, its ${end}, which ${stop}.`]
  }
  const isWell = ends.every(({ shard }) => shards[shard]?.state === 'committing')
  return ['Waiting', isWell ? 'It is on its way.' : 'What it waits for is unknown.']
}
