// Follows the calls between chains that a transaction sends, delivers or retries. The other side is
// contracts/src/gateway.sol.

export const SYSTEM_SENDER = '0x7786000000000000000000000000000000000001'
const GATEWAY = '0x7786000000000000000000000000000000000000'
/** The first topics of the gateway's events. */
const EVENTS = {
  posted: '0x35a4887e82a620c33daa9b8a1d4cdb9dd43031aeb885128ff8124241469f4d19',
  delivered: '0xdd20695c1524d69ebf281bf18c60e13ea04843e3d78608346799d6fa63f1cb22',
  failed: '0xa90b58825d94f633992e066d75a0bcc0e10c5eeb24b4075e0bf6abb6bd2e5f28',
  refunded: '0xf552ca82e113ac3c539c3d617f29fcd19c172a0c75dad017555c9e109f7fe183',
}
const SELECTORS = { pairs: '0xb91ac788', deliver: '0xf015b8fc', retry: '0x307d5679' }
/** The most blocks that one search for logs covers. The next poll continues after them. */
const BLOCKS_MAX = 1000

/**
 * The searches for a call's logs. Each asks the chain on one `side`, from the block in which the
 * counter in this `word` of the gateway's `pairs` passed the call's number.
 */
const SOURCE = { side: 'source', other: 'destination', word: 3 }
const SEARCHES = {
  sending: { ...SOURCE, topics: [EVENTS.posted, null], isNeeded: (call) => !call.posted },
  attempts: {
    ...{ side: 'destination', other: 'source', word: 4 },
    topics: [[EVENTS.delivered, EVENTS.failed]],
    isNeeded: (call) => !call.delivered && (!call.failed || canRetry(call)),
  },
  refund: {
    ...SOURCE,
    topics: [EVENTS.refunded],
    isNeeded: (call) => call.failed && call.value > 0n && !call.refunded,
  },
}

const wordOf = (hex, at) => Number(`0x${hex.slice(2 + 64 * at, 66 + 64 * at)}`)
const quantityOf = (number) => `0x${number.toString(16)}`

export const canRetry = ({ failed }) => wordOf(failed.data, 2) === 1

/** Decodes the head of the message to which this word of ABI-encoded data points. */
function messageOf(data, word) {
  const start = 66 + 2 * wordOf(data, word)
  const field = (from, to) => `0x${data.slice(start + 2 * from, start + 2 * to)}`
  const kind = ['call', 'refund', 'credit'][Number(field(0, 1))]
  const [number, value] = [Number(field(5, 12)), BigInt(field(52, 68))]
  return { kind, number, from: field(12, 32), to: field(32, 52), value }
}

/**
 * The calls of an executed transaction, in a route for each pair of chains. Calls of one route share
 * their requests, so hundreds cost no more of them than one.
 */
export function routesOf({ index, answers: [{ to, input }, receipt] }, chains) {
  const chainOf = (chainId) => chains[Number(chainId) - chains[0].chainId]
  const logs = receipt.logs.filter(({ address }) => address === GATEWAY)
  const calls = logs
    .filter(({ topics }) => topics[0] === EVENTS.posted)
    .map((posted) => ({
      ...messageOf(posted.data, 0),
      ...{ id: posted.topics[2], posted },
      ...{ source: chains[index], destination: chainOf(posted.topics[1]) },
    }))
    .filter(({ kind }) => kind === 'call')
  const outcomes = new Set([EVENTS.delivered, EVENTS.failed, EVENTS.refunded])
  const id = logs.findLast(({ topics }) => outcomes.has(topics[0]))?.topics[1]
  if (id && to === GATEWAY && [SELECTORS.deliver, SELECTORS.retry].includes(input.slice(0, 10))) {
    const data = `0x${input.slice(10)}`
    const [message, here, there] = [messageOf(data, 1), chains[index], chainOf(wordOf(data, 0))]
    const asRefund = { source: here, destination: there, from: message.to, to: null }
    const ends = message.kind === 'call' ? { source: there, destination: here } : asRefund
    calls.unshift({ ...message, ...ends, id })
  }
  const groups = Map.groupBy(calls, (call) => `${call.source.index} ${call.destination.index}`)
  return [...groups.values()].map((group) => ({ calls: group, progress: {} }))
}

/** Whether no further log can change what the page says of a route's calls. */
export const isRouteSettled = ({ calls }) =>
  Object.values(SEARCHES).every(({ isNeeded }) => !calls.some(isNeeded))

/**
 * Continues the searches of a route, with one request at a time. It adds each log to its call, by
 * the event's name, and notes in `progress` how far each search has come: null if it failed.
 */
export async function followRoute({ calls, progress }, chains, post) {
  for (const [name, search] of Object.entries(SEARCHES)) {
    if (!calls.some(search.isNeeded)) continue
    const { index } = calls[0][search.side]
    const ask = async (method, ...params) => {
      const request = { jsonrpc: '2.0', id: 0, method, params }
      const reply = await post(`evm/${index}`, request)
      if (!reply?.result) throw new Error(reply?.error?.message ?? 'no answer')
      return reply.result
    }
    const from = { next: progress[name]?.next, oldest: chains[index].oldest }
    progress[name] = await continueSearch(search, calls, from, ask).catch(() => null)
  }
}

async function continueSearch({ other, word, topics }, calls, { next, oldest }, ask) {
  const data = SELECTORS.pairs + calls[0][other].chainId.toString(16).padStart(64, '0')
  const countAt = async (block) =>
    wordOf(await ask('eth_call', { to: GATEWAY, data }, quantityOf(block)), word)
  const head = Number(await ask('eth_blockNumber'))
  const count = await countAt(head)
  if (count <= calls[0].number) return { count, next: head + 1, isCurrent: true }
  let [first, last] = [next ?? oldest, next ?? head]
  while (first < last) {
    const middle = Math.floor((first + last) / 2)
    if ((await countAt(middle)) > calls[0].number) last = middle
    else first = middle + 1
  }
  last = Math.min(head, first + BLOCKS_MAX - 1)
  const range = { fromBlock: quantityOf(first), toBlock: quantityOf(last) }
  const filter = { ...range, address: GATEWAY, topics: [...topics, calls.map(({ id }) => id)] }
  for (const log of first > last ? [] : await ask('eth_getLogs', filter)) {
    const event = Object.keys(EVENTS).find((name) => EVENTS[name] === log.topics[0])
    const call = calls.find(({ id }) => id === log.topics[topics.length])
    Object.assign(call, { [event]: log }, event === 'posted' && messageOf(log.data, 0))
  }
  return { count, next: last + 1, isCurrent: last === head }
}
