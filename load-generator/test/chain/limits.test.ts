import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { test } from 'node:test'
import { z } from 'zod'
import { Endpoint } from '../../src/drivers/chain/endpoint.ts'
import { interpretBatchResponse } from '../../src/drivers/chain/response.ts'
import { Throttle } from '../../src/drivers/chain/throttle.ts'
import { cometbftChain } from '../../src/drivers/cometbft/cometbft-chain.ts'

/** Returns the kinds of outcome that a response gives to a batch of two calls. */
function kindsOf(status: number, answer: unknown, askedMs: number | null = null): string {
  const body = typeof answer === 'string' ? answer : JSON.stringify(answer)
  const outcomes = interpretBatchResponse({ status, askedMs, body }, 2, (text) => text)
  if ('code' in outcomes) return outcomes.code
  return outcomes.map((each) => ('kind' in each ? each.kind : Object.keys(each)[0])).join(' ')
}

test('limits are told from errors of the node, from denied access and from a dead node', () => {
  const first = { id: 0, result: '0x1' }
  const second = (code: number, message: string) => [first, { id: 1, error: { code, message } }]
  assert.equal(kindsOf(429, '<html><title>Slow</title></html>'), 'rate rate')
  assert.equal(kindsOf(502, '', 1_000), 'rate rate')
  assert.equal(kindsOf(403, { message: 'Daily quota exceeded' }), 'rate rate')
  assert.equal(kindsOf(200, second(-32_005, 'limit exceeded')), 'result rate')
  assert.equal(kindsOf(413, 'too large'), 'size size')
  assert.equal(kindsOf(200, { id: null, error: { message: 'no' } }), 'size size')
  assert.equal(kindsOf(200, [first]), 'result size')
  assert.equal(kindsOf(200, second(-32_003, 'response too large')), 'result size')
  assert.equal(kindsOf(200, second(-32_005, 'txpool is full')), 'result error')
  assert.equal(kindsOf(200, second(-32_000, 'account limit exceeded')), 'result error')
  assert.equal(kindsOf(200, second(3, 'execution reverted: quota exceeded')), 'result error')
  assert.equal(kindsOf(401, { error: 'invalid key' }), 'denied')
  assert.equal(kindsOf(502, '<h1>Bad Gateway</h1>'), 'silent')
  assert.equal(kindsOf(200, '<h1>Welcome</h1>'), 'malformed')
})

test('batches grow again after a refusal, and a pause counts once however many requests meet it', () => {
  const throttle = new Throttle(100)
  const attempt = { use: 'send', method: 'any', calls: 2, served: 0 } as const
  throttle.onAnswer(attempt, { kind: 'size', words: 'no', askedMs: null }, 0)
  assert.deepEqual([throttle.callsMax(0), throttle.callsMax(15_000)], [1, 100])
  for (const nowMs of [0, 0])
    throttle.onAnswer(attempt, { kind: 'rate', words: 'later', askedMs: 3_000 }, nowMs)
  assert.equal(throttle.pauseMs('read', 1_000), 2_000)
  assert.deepEqual(throttle.take(5_000), { words: 'later', sends: 6, reads: 0, waitedMs: 3_000 })
})

test('a long batch that is reset gets shorter, unless single calls are reset too', async () => {
  let callsMax = 2
  await using server = createServer((request, response) => {
    void json(request).then((body) => {
      const calls = [body].flat()
      if (calls.length > callsMax) return response.destroy()
      return response.end(JSON.stringify(calls.map((_, id) => ({ id, result: 1 }))))
    })
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const endpoint = new Endpoint(new URL(`http://127.0.0.1:${port}`), 8)
  const read = () => endpoint.readAll(z.number(), 'any', Array.from({ length: 8 }))
  try {
    assert.equal((await read()).length, 8)
    assert.equal(endpoint.takeLimit()?.words, 'it reset a batch')
    callsMax = 0
    await assert.rejects(read(), { code: 'silent' })
    assert.equal(endpoint.takeLimit(), null)
  } finally {
    endpoint.close()
  }
})

test('of the codes of the Cosmos SDK, only some are refusals for good, with their log', async () => {
  const codes = [0, 19, 20, 32, 5]
  await using server = createServer((_, response) => {
    const resultOf = (code: number) => ({ code, codespace: 'sdk', log: 'has 12stake' })
    response.end(JSON.stringify(codes.map((code, id) => ({ id, result: resultOf(code) }))))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const endpoint = new Endpoint(new URL(`http://127.0.0.1:${port}`), 10)
  const transactions = codes.map((code) => cometbftChain.encode(Buffer.of(code)))
  const answers = await cometbftChain.submit(endpoint, transactions)
  endpoint.close()
  assert.equal(answers.map(({ kind }) => kind).join(' '), 'accepted known full other invalid')
  assert.deepEqual(answers.at(-1), { kind: 'invalid', text: 'sdk code 5: has Nstake' })
})

test('a distant endpoint gets more requests at once, so that its distance does not cap the rate', async () => {
  await using server = createServer((_, response) => {
    setTimeout(() => response.end('[{"id":0,"result":1}]'), 200)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const endpoint = new Endpoint(new URL(`http://127.0.0.1:${port}`), 10)
  assert.equal(endpoint.sendsMax, 16)
  await endpoint.send([['any', []]])
  endpoint.close()
  assert.ok(endpoint.sendsMax >= 120 && endpoint.sendsMax <= 256, `${endpoint.sendsMax}`)
})
