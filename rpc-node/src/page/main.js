/* global document, history, location, window */
// Polls the RPC node for the JSON of ../views.ts, follows the URL, and renders the page.
import { isEthereumAddress, searchAccounts } from './chain-search.js'
import { chainsView } from './chains.js'
import { chartView, drawChart } from './chart.js'
import { html, nothing, render } from './lit-html.js'
import { searchView } from './search.js'
import { shardsView } from './shards.js'
import {
  clockText,
  countText,
  durationText,
  numberText,
  rateText,
  reasonText,
  searchUrl,
} from './words.js'

const POLL_MS = 1000
/** Each poll wakes the shards, so a page that is left open on an idle testnet polls rarely. */
const REST = { afterMs: 600_000, pollMs: 30_000 }
const ANSWER_MS_MAX = 5000
const TONES = { Available: 'good', Degraded: 'open', Unavailable: 'bad', Resharding: 'blue' }

const form = document.querySelector('form')
/** The newest overview, which stays while the RPC node does not answer. */
let overview = null
let isAnswering = true
/** The search that the URL names, or null. A navigation replaces the object. */
let search = null
let usedAtMs = performance.now()
let polledAtMs = -Infinity

/**
 * The JSON at a relative URL; null if the RPC node, or a proxy before it, does not give it. With
 * `json` the request is a POST.
 */
async function fetchJson(url, json) {
  const headers = { 'content-type': 'application/json' }
  const post = json && { method: 'POST', headers, body: JSON.stringify(json) }
  try {
    const signal = AbortSignal.timeout(ANSWER_MS_MAX)
    const response = await fetch(url, { signal, cache: 'no-store', ...post })
    return response.ok ? await response.json() : null
  } catch {
    return null
  }
}

async function refreshOverview() {
  const answer = await fetchJson('api/overview')
  const isFirst = overview === null
  isAnswering = answer !== null
  overview = answer ?? overview
  show()
  if (isFirst) void refreshSearch()
}

/** Asks again at every poll, since any result may change, if only because the testnet is new. */
async function refreshSearch() {
  const asked = search
  if (asked === null || asked.isAsking) return
  // Only an overview with a network says whether the testnet has chains.
  const isEthereum = isEthereumAddress(asked.text)
  if (isEthereum && !overview?.network) return
  asked.isAsking = true
  const answer =
    isEthereum && overview.chains.length > 0
      ? await searchAccounts(asked.text, overview.chains, fetchJson)
      : await fetchJson(`api/search${searchUrl(asked.text)}`)
  asked.isAsking = false
  asked.hasFailed = answer === null
  asked.result = answer ?? asked.result
  show()
}

function isResting() {
  const isIdle = overview?.series.committed.every((count) => !count) ?? false
  return isIdle && performance.now() - usedAtMs > REST.afterMs
}

async function poll() {
  const startedMs = performance.now()
  try {
    if (document.hidden || (isResting() && startedMs - polledAtMs < REST.pollMs)) return
    polledAtMs = startedMs
    void refreshSearch()
    await refreshOverview()
  } finally {
    setTimeout(() => void poll(), startedMs + POLL_MS - performance.now())
  }
}

function followUrl() {
  const text = new URLSearchParams(location.search).get('q')?.trim() ?? ''
  form.elements.q.value = text
  search = text === '' ? null : { text, result: null, isAsking: false, hasFailed: false }
  show()
  void refreshSearch()
}

function navigate(query) {
  if (query !== location.search) history.pushState(null, '', location.pathname + query)
  window.scrollTo(0, 0)
  followUrl()
}

function show() {
  const { word, tone, sentence } = currentState()
  document.title = [search?.text.slice(0, 12), word, overview?.name, 'shardnet']
    .filter(Boolean)
    .join(' · ')
  render(nameView(), document.getElementById('name'))
  render(
    html`<p id="state" class=${tone}><b role="status">${word}</b> <span>${sentence}</span></p>
      <div class=${isAnswering ? '' : 'old'}>
        ${search === null ? overviewView() : searchView(search, overview)}
      </div>`,
    document.querySelector('main'),
  )
  drawChart(overview)
}

function currentState() {
  if (!isAnswering) {
    const age =
      overview === null
        ? ''
        : ` What you see below is old: it is from ${clockText(overview.nowMs)}.`
    const sentence = `The RPC node does not answer, and this page keeps trying.${age}`
    return { word: 'No answer', tone: 'bad', sentence }
  }
  if (overview === null) return { word: 'Loading', tone: 'quiet', sentence: '' }
  const { state, reasons, sentence } = overview
  const rest = isResting() ? ' While nothing happens, this page asks only twice a minute.' : ''
  const word = reasons.length === 0 ? state : `${state}: ${reasons.map(reasonText).join(', ')}`
  return { word, tone: TONES[state] ?? 'quiet', sentence: sentence + rest }
}

function nameView() {
  const network = overview?.network ?? null
  const size =
    network === null
      ? ''
      : `${countText(network.shards, 'shard')} × ${countText(network.validatorsPerShard, 'validator')}`
  return html`<p class="quiet">shardnet testnet</p>
    <h1><a href="?">${overview?.name || '…'}</a></h1>
    <span class="quiet">${size}</span>`
}

function overviewView() {
  if (overview === null) return nothing
  const { committedPerSecond, insideMs, acrossMs, inFlight } = overview.figures
  const figure = (name, value, note) =>
    html`<div>
      <dt>${name}</dt>
      <dd class="value">${value}</dd>
      <dd class="quiet">${note}</dd>
    </div>`
  return html`<dl id="figures">
      ${figure('Committed per second', rateText(committedPerSecond), 'over the last ten seconds')}
      ${figure('Latency inside a shard', durationText(insideMs), 'median, from block proposal')}
      ${figure('Latency across shards', durationText(acrossMs), 'median, from block proposal')}
      ${figure('In flight', numberText(inFlight), 'messages between shards')}
    </dl>
    ${shardsView(overview)} ${chartView()} ${chainsView(overview)}`
}

form.addEventListener('submit', (event) => {
  event.preventDefault()
  const text = form.elements.q.value.trim()
  navigate(text === '' ? '' : searchUrl(text))
})
document.addEventListener('click', (event) => {
  const link = event.target.closest('a[href^="?"]')
  if (link === null || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return
  event.preventDefault()
  navigate(link.search)
})
for (const type of ['pointermove', 'keydown', 'visibilitychange'])
  document.addEventListener(type, () => (usedAtMs = performance.now()))
window.addEventListener('popstate', followUrl)
window.addEventListener('resize', show)
window.matchMedia('(prefers-color-scheme: dark)').addEventListener('change', show)
followUrl()
void poll()
