// How the page writes numbers, times and links. A value that is not known is a dash.
import { html } from './lit-html.js'

const whole = new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 })

/** The headline of a transaction, by its state. */
export const STATES = {
  waiting: { word: 'Waiting', tone: 'open' },
  done: { word: 'Done', tone: 'good' },
  failed: { word: 'Failed', tone: 'bad' },
  refused: { word: 'Refused', tone: 'bad' },
  unknown: { word: 'Unknown', tone: 'quiet' },
}

/** Writes a reason such as `RpcNodeFails` as the words `RPC node fails`. */
export const reasonText = (reason) =>
  reason
    .replace(/\B[A-Z]/g, ' $&')
    .toLowerCase()
    .replace(/\b(?:rpc|cpu)\b/, (short) => short.toUpperCase())

export const numberText = (value) => (value === null ? '–' : whole.format(value))

export const countText = (count, noun) => `${numberText(count)} ${noun}${count === 1 ? '' : 's'}`

export function rateText(rate) {
  return rate !== null && rate < 10 ? String(Number(rate.toFixed(1))) : numberText(rate)
}

export function durationText(ms) {
  if (ms === null) return '–'
  return ms < 1000 ? `${Math.round(ms)} ms` : `${Number((ms / 1000).toPrecision(3))} s`
}

/** The time of day in the browser's time zone, such as 13:05:09. */
export const clockText = (ms) => new Date(ms).toLocaleTimeString('en-GB')

/** The relative URL of a search. */
export const searchUrl = (text) => `?q=${encodeURIComponent(text)}`

export const linkTo = (text, shown = text) =>
  html`<a href=${searchUrl(text)}><code>${shown}</code></a>`
export const shortLinkTo = (hex) => linkTo(hex, `${hex.slice(0, 8)}…`)
export const factView = (name, value) =>
  html`<dt>${name}</dt>
    <dd>${value}</dd>`

export function etherText(wei) {
  const whole = BigInt(wei) / 10n ** 18n
  const rest = BigInt(wei) % 10n ** 18n
  const fraction = `.${String(rest).padStart(18, '0')}`.replace(/\.?0*$/, '')
  return `${numberText(whole)}${fraction} ETH`
}
