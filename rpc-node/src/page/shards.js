// The shards: a row of validators and blocks for each, or a grid of cells if there are many.
import { html, nothing, svg } from './lit-html.js'
import { numberText, searchUrl } from './words.js'

const ROWS_MAX = 16
const NOTES_MAX = 2
/** The most marks in a row and in a cell. A larger committee is shown as a count for each state. */
const MARKS_MAX = { row: 10, cell: 7 }
const AXIS_MS = 30_000

/** The states of a shard, worst first. */
export const SHARD_STATES = {
  noQuorum: { text: 'no quorum', tone: 'bad' },
  stalled: { text: 'stalled', tone: 'bad' },
  unknown: { text: 'unknown', tone: 'quiet' },
  starting: { text: 'starting', tone: 'quiet' },
  paused: { text: 'paused', tone: 'blue' },
  committing: { text: 'committing', tone: 'quiet' },
}
const CIRCLE = 'M2 7a5 5 0 1 0 10 0a5 5 0 1 0-10 0'
/** Each state of a validator has its own shape, so that colour is never the only difference. */
const VALIDATOR_STATES = {
  ready: { text: 'ready', shape: CIRCLE },
  notReady: { text: 'not ready', shape: CIRCLE },
  cutOff: { text: 'cut off', shape: 'M7 2l5.5 10h-11z' },
  down: { text: 'down', shape: 'M2.5 2.5l9 9m0-9l-9 9' },
  unknown: { text: 'unknown', shape: 'M3 7h8' },
}

export function shardsView({ shards, network, nowMs }) {
  if (shards.length === 0) {
    const why = network === null ? 'No shard runs yet.' : 'This testnet is too large to follow.'
    return html`<section id="shards">
      <h2>Shards</h2>
      <p class="quiet">${why}</p>
    </section>`
  }
  const isGrid = shards.length > ROWS_MAX
  return html`<section id="shards">
    <div class="heading">
      <h2>${isGrid ? 'Shards, worst first' : 'Shards'}</h2>
      <ul class="legend">
        ${Object.entries(VALIDATOR_STATES).map(
          ([state, { text }]) => html`<li>${markView(state)}${text}</li>`,
        )}
      </ul>
      ${isGrid ? nothing : BLOCK_LEGEND}
    </div>
    ${isGrid ? gridView(shards) : rowsView(shards, nowMs)} ${notesView(shards)}
  </section>`
}

const BLOCK_LEGEND = html`<ul class="legend">
  <li><i class="bar blue"></i>transactions in a block</li>
  <li><i class="bar orange"></i>credits</li>
  <li><i class="bar empty"></i>empty block</li>
  <li><i class="dot bad"></i>skipped view</li>
</ul>`

function rowsView(shards, nowMs) {
  const largest = shards
    .flatMap(({ blocks }) => blocks)
    .reduce((most, { transactions, credits }) => Math.max(most, transactions + credits), 1)
  const rows = shards.map(
    (row) =>
      html`<div class="shard row">
        <b>Shard ${row.shard}</b>
        ${validatorsView(row.validators, MARKS_MAX.row)} ${progressView(row)}
        ${blocksView(row.blocks, nowMs - AXIS_MS, largest)}
      </div>`,
  )
  return html`<div class="rows">
    ${rows}
    <div class="axis quiet"><span>30 s ago</span><span>15 s ago</span><span>now</span></div>
  </div>`
}

function gridView(shards) {
  const rank = ({ state }) => Object.keys(SHARD_STATES).indexOf(state)
  const unready = ({ validators }) => validators.filter(({ state }) => state !== 'ready').length
  const cells = shards
    .toSorted((a, b) => rank(a) - rank(b) || unready(b) - unready(a) || a.shard - b.shard)
    .map(
      (row) =>
        html`<div class="shard cell ${SHARD_STATES[row.state].tone}">
          <b>Shard ${row.shard}</b>
          ${validatorsView(row.validators, MARKS_MAX.cell)} ${progressView(row)}
        </div>`,
    )
  return html`<div class="grid">${cells}</div>`
}

/** The newest height, after the state unless the shard commits. */
function progressView({ state, height }) {
  const { text, tone } = SHARD_STATES[state]
  const link = html`<a href=${searchUrl(height)}>${numberText(height)}</a>`
  if (state === 'committing' && height !== null)
    return html`<span class="progress quiet">height ${link}</span>`
  return html`<span class="progress quiet"
    ><b class=${tone}>${text}</b>${height === null ? nothing : html` at ${link}`}</span
  >`
}

function validatorsView(validators, marksMax) {
  const marks =
    validators.length <= marksMax
      ? validators.map((validator) => markView(validator.state, validatorText(validator)))
      : Object.entries(VALIDATOR_STATES).map(([state, { text }]) => {
          const count = validators.filter((validator) => validator.state === state).length
          return count === 0 ? nothing : html`<span>${markView(state, text)}${count}</span>`
        })
  return html`<span class="marks">${marks}</span>`
}

function validatorText({ name, state, note }) {
  return `${name} is ${VALIDATOR_STATES[state].text}${note === null ? '' : `\n${note}`}`
}

function markView(state, label) {
  return html`<svg
    class="mark ${state}"
    viewBox="0 0 14 14"
    role=${label === undefined ? 'presentation' : 'img'}
  >
    ${label === undefined ? nothing : svg`<title>${label}</title>`}
    <path d=${VALIDATOR_STATES[state].shape} />
  </svg>`
}

/** Repeats what the marks' tooltips say of unusual validators, since a phone shows no tooltips. */
function notesView(shards) {
  const isHit = ({ state }) => state === 'down' || state === 'cutOff'
  const noted = shards
    .flatMap(({ validators }) => validators)
    .filter(({ note }) => note !== null)
    .toSorted((a, b) => isHit(b) - isHit(a))
  return html`<ul id="notes" class="legend">
    ${noted
      .slice(0, NOTES_MAX)
      .map(({ name, state, note }) => html`<li>${markView(state)}<b>${name}</b> ${note}</li>`)}
    ${noted.length > NOTES_MAX ? html`<li>and ${numberText(noted.length - NOTES_MAX)} more</li>` : ''}
  </ul>`
}

/** A bar for each block. x is in milliseconds since `fromMs`, and y in percent of the row. */
function blocksView(blocks, fromMs, largest) {
  const paths = { empty: '', transactions: '', credits: '', skipped: '' }
  for (const [at, { timeMs, transactions, credits, skippedViews }] of blocks.entries()) {
    const x = Math.min(timeMs - fromMs, AXIS_MS)
    const count = transactions + credits
    const height = 12 + (88 * count) / largest
    if (count === 0) paths.empty += `M${x} 100v-12`
    if (credits > 0) paths.credits += `M${x} 100v${-height}`
    if (transactions > 0) paths.transactions += `M${x} 100v${(-height * transactions) / count}`
    const gapMs = timeMs - (blocks[at - 1]?.timeMs ?? timeMs)
    if (skippedViews > 0) paths.skipped += `M${x - gapMs / 2} 86h1`
  }
  return html`<svg
    class="blocks"
    viewBox="0 0 ${AXIS_MS} 100"
    preserveAspectRatio="none"
    role="img"
    aria-label="Blocks in the last 30 seconds: ${blocks.length}"
  >
    <path class="empty" d=${paths.empty} />
    <path class="orange" d=${paths.credits} />
    <path class="blue" d=${paths.transactions} />
    <path class="skipped bad" d=${paths.skipped} />
  </svg>`
}
