/**
 * Tries a user's driver before the load, since a wrong one could pass a broken system. It makes two
 * transactions and submits one after the other. Each has to appear in one block, and the second
 * must not appear before it was submitted. An error names the function that is wrong.
 */
import { must } from '@shardnet/protocol/primitives'
import { setTimeout as delay } from 'node:timers/promises'
import type { Chain, Signed, Source } from '../chain/chain.ts'
import { catchRpcError, type Endpoint, RpcError } from '../chain/endpoint.ts'

const POLL_MS = 10
const RETRY_MS = 250
/** The longest wait for a transaction's block, in times for one answer. */
const BLOCK_ANSWERS = 3

/** A driver's chain and transactions, and the means to end it. */
export interface Rehearsal {
  readonly chain: Chain
  /** The node that is read. Any of `endpoints` may take a write. */
  readonly endpoint: Endpoint
  readonly endpoints: readonly Endpoint[]
  readonly source: Source
  readonly signal: AbortSignal
  readonly answerMs: number
  /** Ends the driver for a mistake, and returns the error to throw. */
  readonly fail: (text: string) => unknown
}

/** A transaction of a rehearsal, with its block and the time that it took to get there. */
export interface Written {
  readonly id: string
  readonly height: number
  readonly waitedMs: number
}

/**
 * Rehearses a driver, and returns the second transaction.
 * @throws {ChainInputError} for a driver that is wrong.
 */
export async function rehearseDriver(rehearsal: Rehearsal): Promise<Written> {
  const { chain, endpoint, source, fail } = rehearsal
  const first = source.next()
  const second = source.next()
  if (first === null || second === null) throw fail('next gave nothing')
  const ask = <Answer>(question: () => Promise<Answer>) => retry(rehearsal, question)
  const readIds = async (height: number) => {
    const headers = await ask(() => chain.headers(endpoint, [height]))
    const [outcomes = []] = await chain.outcomes(endpoint, headers)
    return { hash: headers[0]?.hash, ids: outcomes.map(({ id }) => id) }
  }
  let height = await ask(() => chain.head(endpoint))
  let copiesOfFirst = 0
  const commit = async (transaction: Signed) => {
    const start = { height, atMs: performance.now() }
    const copies = await submit(rehearsal, transaction)
    const untilMs = performance.now() + BLOCK_ANSWERS * rehearsal.answerMs
    for (let head = height; performance.now() < untilMs;) {
      if (height >= head) {
        await delay(POLL_MS)
        head = await ask(() => chain.head(endpoint))
        continue
      }
      const block = await readIds(++height)
      if (transaction === first && block.ids.includes(second.id))
        throw fail(`block listed ${second.id} at height ${height}, which was never submitted`)
      if (transaction === second && block.ids.includes(first.id) && copiesOfFirst === 1)
        throw fail(`block listed ${first.id} again at height ${height}, and not only at its own`)
      if (!block.ids.includes(transaction.id)) continue
      copiesOfFirst = copies
      return { ...block, height, waitedMs: performance.now() - start.atMs }
    }
    throw fail(
      height === start.height
        ? `head stayed at ${height} after submit had resolved for ${transaction.id}, so one of them is wrong`
        : `block did not list ${transaction.id} at heights ${start.height + 1} to ${height}, although submit had resolved`,
    )
  }
  const before = await commit(first)
  const last = await commit(second)
  if ((await readIds(before.height)).hash !== before.hash)
    throw fail(`block gave two different answers for height ${before.height} at one node`)
  return { id: second.id, height: last.height, waitedMs: last.waitedMs }
}

/** Submits a transaction until a node takes it, and returns the number of attempts. */
async function submit(rehearsal: Rehearsal, transaction: Signed) {
  const { endpoints } = rehearsal
  let attempts = 0
  await retry(rehearsal, async () => {
    const endpoint = must(endpoints[attempts++ % endpoints.length], 'a chain has endpoints')
    const [answer] = await rehearsal.chain.submit(endpoint, [transaction])
    if (answer !== undefined && answer.kind !== 'accepted')
      throw new RpcError('refused', answer.words ?? answer.text)
  })
  return attempts
}

/** Repeats a call for a while, since a system that has just started may have no leader yet. */
export async function retry<Answer>(
  { signal, answerMs, fail }: Rehearsal,
  question: () => Promise<Answer>,
): Promise<Answer> {
  for (const untilMs = performance.now() + answerMs; ; await delay(RETRY_MS)) {
    signal.throwIfAborted()
    const answer = await question().catch(catchRpcError)
    if (!(answer instanceof RpcError)) return answer
    if (performance.now() > untilMs) throw fail(answer.message)
  }
}
