// The search for an Ethereum hash or address. It asks each chain by JSON-RPC.
import { SYSTEM_SENDER, followRoute, isRouteSettled, routesOf } from './call-search.js'
import { callsView } from './calls.js'
import { tableView } from './chains.js'
import { html, nothing } from './lit-html.js'
import { countText, etherText, factView, linkTo, numberText } from './words.js'

/** The first topic of `Transfer(address,address,uint256)`. */
const TRANSFER = '0xddf252ad1be2c89b69c2b068fc378daa952ba7f163c4a11628f55a4df523b3ef'
/** The error for a hash that is not in a history which lacks blocks. */
const PRUNED = 4444
const LOGS_MAX = 100
const DIGITS_MAX = 2048

/** Whether a text is a hash or an address as Ethereum's tools print them. */
export const isEthereumText = (text) => /^0x([0-9a-f]{40}|[0-9a-f]{64})$/i.test(text)

/**
 * Resolves with the `answers` of each chain, which are null if it gave none, and with the `routes`
 * of a transaction's calls. Once there is a receipt, it continues the search's earlier `result`.
 * @param post sends JSON to a relative URL, and resolves with the answer or with null.
 */
export async function searchChains({ text, result }, chains, post) {
  const asked = result?.isFinal ? result : await askChains(text, chains, post)
  const executed = asked.isAddress ? [] : asked.found.filter(({ answers }) => answers[1] !== null)
  const routes = executed.flatMap((each) => (each.routes ??= routesOf(each, chains)))
  for (const route of routes) await followRoute(route, chains, post)
  return { ...asked, isSettled: asked.isFinal && routes.every(isRouteSettled) }
}

async function askChains(text, chains, post) {
  const isAddress = text.length === 42
  const [methods, params] = isAddress
    ? [
        ['eth_getBalance', 'eth_getTransactionCount', 'eth_getCode'],
        [text, 'latest'],
      ]
    : [['eth_getTransactionByHash', 'eth_getTransactionReceipt'], [text]]
  const calls = methods.map((method, id) => ({ jsonrpc: '2.0', id, method, params }))
  const ask = async ({ index }) => {
    const replies = await post(`evm/${index}`, calls)
    const isAnswer = (reply) => 'result' in reply || reply.error.code === PRUNED
    const isWhole = Array.isArray(replies) && replies.every(isAnswer)
    return { index, answers: isWhole ? replies.map(({ result = null }) => result) : null }
  }
  const all = await Promise.all(chains.map(ask))
  const found = isAddress ? all : all.filter(({ answers }) => answers?.[0])
  const silent = all.filter(({ answers }) => answers === null).map(({ index }) => index)
  const isWaiting = !isAddress && found.some(({ answers }) => answers[1] === null)
  const isFinal = !isWaiting && (silent.length === 0 || (!isAddress && found.length > 0))
  return { kind: 'ethereum', isAddress, found, silent, isFinal }
}

export function chainResultView(text, { isAddress, found, silent }, overview) {
  if (!isAddress && found.length > 0) return found.map((each) => transactionView(each, overview))
  const silence = `There is no answer from chain ${silent.join(', ')}. This page keeps trying.`
  const lacking = overview.chains.filter(({ oldest }) => oldest > 1)
  const lacks = lacking.map(
    ({ index, oldest }) => `chain ${index} before block ${numberText(oldest)}`,
  )
  const absence =
    lacking.length > 0
      ? html`<p>
          It may have run, because the RPC node lacks blocks of ${lacks.join(', and of ')}. No later
          block has it.
        </p>`
      : html`<p>
          ${silent.length > 0 ? 'No other' : 'No'} chain has this transaction. It was never
          accepted, or was dropped without a block.
        </p>`
  const title = lacking.length > 0 ? 'Unknown' : 'Not found'
  return html`<h2>${isAddress ? 'Ethereum address' : title}</h2>
    <p><code>${text}</code></p>
    ${silent.length > 0 ? html`<p class="bad">${silence}</p>` : nothing}
    ${isAddress ? accountsView(found) : absence}`
}

function accountsView(found) {
  const rows = found.map(({ index, answers }) => {
    const chain = html`<b>${index}</b>`
    if (answers === null) return [chain, '–', '–', '–']
    const [balance, nonce, code] = answers
    const size = code === '0x' ? 'none' : countText(code.length / 2 - 1, 'byte')
    return [chain, etherText(balance), quantityText(nonce), size]
  })
  return tableView(['Chain', 'Balance', 'Nonce', 'Code'], rows)
}

function transactionView({ index, answers: [transaction, receipt], routes = [] }, overview) {
  const { hash, from, to, value, nonce, gas, input } = transaction
  const isOk = receipt?.status === '0x1'
  const outcome =
    receipt === null
      ? html`<b class="open">Waiting.</b> It is in the pool of chain ${index}.`
      : html`<b class=${isOk ? 'good' : 'bad'}>${isOk ? 'Done' : 'Reverted'}.</b> It is in block
          ${quantityText(receipt.blockNumber)} of chain ${index}.`
  const created = isOk ? linkTo(receipt.contractAddress) : 'none'
  const used = receipt === null ? '' : `${quantityText(receipt.gasUsed)} used of `
  return html`<h2>
      ${from === SYSTEM_SENDER ? 'Delivery from another chain' : 'Ethereum transaction'}
    </h2>
    <p><code>${hash}</code></p>
    <p class="outcome">${outcome}</p>
    ${routes.length > 0 ? [callsView(routes, overview), html`<h3>This transaction</h3>`] : nothing}
    <dl class="facts">
      ${factView('Sender', linkTo(from))}
      ${to === null ? factView('New contract', created) : factView('Recipient', linkTo(to))}
      ${factView('Value', etherText(value))} ${factView('Nonce', quantityText(nonce))}
      ${factView('Gas', `${used}at most ${quantityText(gas)}`)}
      ${factView('Input', dataView(input))}
      ${receipt === null ? nothing : factView('Logs', logCountText(receipt.logs.length))}
    </dl>
    ${receipt?.logs.slice(0, LOGS_MAX).map(logView)}`
}

function logView({ logIndex, address, topics, data }) {
  // ERC-721 has the same event, with a fourth topic instead of the data.
  const isTransfer = topics[0] === TRANSFER && topics.length === 3 && data.length === 66
  const party = (topic) => linkTo(`0x${topic.slice(-40)}`)
  const transfer = () =>
    html`<b>${quantityText(data)}</b> units<br />from ${party(topics[1])}<br />to
      ${party(topics[2])}`
  return html`<h3>Log ${quantityText(logIndex)}</h3>
    <dl class="facts log">
      ${factView('Contract', linkTo(address))}
      ${isTransfer ? factView('ERC-20 transfer', transfer()) : nothing}
      ${topics.map((topic, at) => factView(`Topic ${at}`, dataView(topic)))}
      ${factView('Data', dataView(data))}
    </dl>`
}

function dataView(hex) {
  if (hex === '0x') return 'none'
  const rest = hex.length > DIGITS_MAX ? `… (${countText(hex.length / 2 - 1, 'byte')})` : ''
  return html`<code>${hex.slice(0, DIGITS_MAX)}</code>${rest}`
}

const quantityText = (hex) => numberText(BigInt(hex))

const logCountText = (count) =>
  `${numberText(count)}${count > LOGS_MAX ? `, of which the first ${LOGS_MAX} follow` : ''}`
