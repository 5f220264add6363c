/* global location */
// The calls between chains of one transaction, each with its state and its other transactions.
import { html, nothing } from './lit-html.js'
import { etherText, factView, linkTo, numberText, shortLinkTo } from './words.js'

const STATES = {
  delivered: { word: 'Delivered', tone: 'good' },
  reverted: { word: 'Reverted', tone: 'bad' },
  outOfGas: { word: 'Out of gas', tone: 'bad' },
  failed: { word: 'Failed', tone: 'bad' },
  waiting: { word: 'Waiting', tone: 'open' },
  unknown: { word: 'Unknown', tone: 'quiet' },
}
const NO_REFUND = { waiting: 'It has not arrived.', unknown: 'unknown' }

/** Shows a `CallOutcome` of ../evm/calls/outcome.ts. */
export function callView(call) {
  const { source, destination, number, from, to, value, status, sentence, failure } = call
  const { word, tone } = STATES[status]
  const stepView = (name, step, chain) => {
    if (step === null) return nothing
    if (typeof step === 'string') return factView(name, NO_REFUND[step])
    const place = `in block ${numberText(step.block)} of chain ${chain}`
    return factView(name, html`${shortLinkTo(step.hash)} ${place}`)
  }
  return html`<h3>Call ${numberText(number)} from chain ${source} to chain ${destination}</h3>
    <p class="call"><b class=${tone}>${word}.</b> ${sentence}</p>
    <dl class="facts log">
      ${factView('Sender', linkTo(from))} ${factView('Recipient', to ? linkTo(to) : 'unknown')}
      ${factView('Value', etherText(value))} ${stepView('Sent', call.sent ?? 'unknown', source)}
      ${stepView('Delivery', call.delivery, destination)}
      ${call.retry && failure ? factView('First attempt', `It ${failure.reason}.`) : nothing}
      ${stepView('Refund', call.refund, source)} ${stepView('Retry', call.retry, destination)}
      ${call.retryRequest === null ? nothing : factView('To retry', retryView(call))}
    </dl>`
}

function retryView({ retryRequest: { to, data }, value, destination }) {
  const url = new URL(`evm/${destination}`, location.href).href
  return html`<details>
    <summary>Command</summary>
    <code>cast send ${to} ${data} --value ${value} -r ${url} --private-key $KEY</code>
  </details>`
}
