import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { test, type TestContext } from 'node:test'
import { setTimeout as delay } from 'node:timers/promises'
import { evm } from './evm.ts'

type Chain = Awaited<ReturnType<typeof evm>>

/** Runs a load through a relay, which may answer a request itself in place of passing it on. */
async function loadThrough(
  context: TestContext,
  chain: Chain,
  flags: string,
  answer: (body: string) => Promise<object | null>,
) {
  const relay = async (body: string): Promise<string> => {
    const own = await answer(body)
    if (own !== null) return JSON.stringify(own)
    const headers = { 'content-type': 'application/json' }
    return (await fetch(chain.node.url, { method: 'POST', headers, body })).text()
  }
  const server = createServer((request, response) => {
    text(request)
      .then(relay)
      .then((reply) => response.end(reply))
      .catch(() => response.destroy())
  }).listen(0, '127.0.0.1')
  context.after(() => server.close())
  await once(server, 'listening')
  const target = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const run = await chain.user
    .load(`--chain evm --target ${target} --key-file key ${flags}`)
    .report()
  assert.deepEqual([run.code, run.counts.committed], [0, run.counts.sent])
  // The checks read every block, so the node makes no more.
  await chain.node.call('evm_setIntervalMining', 0)
  await chain.recount(run)
  assert.partialDeepStrictEqual(run.chain?.money?.wei, await chain.mustBePaidBack())
  return run
}

test('blocks that are quicker than a round trip are read as they come', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 0.02')
  const run = await loadThrough(context, chain, '--rate 100 --duration 8s', () => delay(60, null))
  const [heights] = run.shards
  const trueMs = 8_000 / ((heights?.heightLast ?? 0) - (heights?.heightFirst ?? 0))
  assert.ok((run.steadyState.blockIntervalMs ?? Infinity) < 1.5 * trueMs)
  assert.ok(run.admission.resent < run.counts.sent / 10, `${run.admission.resent} sent again`)
})

test('blocks that are slower than the first watch are timed by transfers', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 7')
  // A run is undecided unless a block falls into its window, which may be only its second half.
  const run = await chain.load('--rate 5 --duration 18s').report()
  assert.deepEqual([run.code, run.chain?.isIdle], [0, false])
  assert.match(run.output, /makes a block every [67]/)
  await chain.mustBePaidBack()
})

test('every other read is answered by a node that is three blocks behind', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 0.3')
  const counts = new Map<string, number>()
  const flags = '--rate 20 --duration 6s --profile erc20'
  const run = await loadThrough(context, chain, flags, async (body) => {
    const asked = JSON.parse(body)
    const calls: { id: number; method: string; params: unknown[] }[] = [asked].flat()
    const name = calls[0]?.method ?? ''
    counts.set(name, (counts.get(name) ?? 0) + 1)
    if (name === 'eth_sendRawTransaction' || (counts.get(name) ?? 0) % 2 === 0) return null
    const late = `0x${Math.max(0, (await chain.height()) - 3).toString(16)}`
    const lateAnswer = async (method: string, params: unknown[]) => {
      if (method === 'eth_blockNumber') return { result: late }
      const height = params.find((each) => /^0x[\da-f]{1,8}$/.test(String(each)))
      if (Number(height) > Number(late))
        return params[0] === height ? { result: null } : { error: { message: 'header not found' } }
      const own = params.map((each) => (each === 'latest' ? late : each))
      return { result: await chain.node.call(method, ...own) }
    }
    const answers = await Promise.all(
      calls.map(async ({ id, method, params }) => ({ id, ...(await lateAnswer(method, params)) })),
    )
    return Array.isArray(asked) ? answers : (answers[0] ?? null)
  })
  assert.deepEqual([run.chain?.reorganisations, run.chain?.agreement.openFork], [0, null])
  assert.doesNotMatch(run.output, /stopped answering/)
})
