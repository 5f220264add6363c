/** The second reading of a driver's blocks, on logs that are long, slow or silent. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as delay } from 'node:timers/promises'
import { Endpoint, RpcError } from '../../src/drivers/chain/endpoint.ts'
import { reviewBlocks, type ReviewedNodes } from '../../src/drivers/own/review.ts'
import { SeenBlocks } from '../../src/drivers/own/seen-blocks.ts'
import { listVerdictCaveats } from '../../src/verdict/caveats.ts'
import { chainWith } from '../example-result.ts'
import { resultOf } from '../scripted-run.ts'

const blockAt = (height: number) => ({ hash: `${height.toString(16).padStart(12, '0')} (t)` })

/** Reviews two nodes that have shown a log of this length, and judges a run with that review. */
async function review(length: number, changes: Partial<ReviewedNodes> = {}) {
  const seen = new SeenBlocks()
  for (let height = 1; height <= length; height++) seen.add(height, blockAt(height), 'one')
  const url = new URL('http://127.0.0.1:1')
  const { extent, findings } = await reviewBlocks({
    seen,
    endpoints: ['one', 'two'].map((name) => new Endpoint(url, 1, { name })),
    firstHeight: 1,
    answerMs: 10_000,
    signal: new AbortController().signal,
    head: async () => length,
    read: async (_, height) => blockAt(height),
    ...changes,
  })
  const agreement = { findings, compared: length, openFork: null }
  const result = resultOf({ chain: { ...chainWith(40), agreement, review: extent } })
  const caveats = listVerdictCaveats(result).filter((each) => each.startsWith('agreement'))
  return { extent, findings, outcome: [result.verdict.kind, ...caveats] }
}

test('a log that is read again in full passes', async () => {
  const { extent, outcome } = await review(100)
  assert.deepEqual([extent.read, outcome], [200, ['passed']])
})

test('a change of the oldest of very many blocks is found', async () => {
  const { extent, findings, outcome } = await review(210_000, {
    read: async (_, height) => blockAt(height === 1 ? 0xbad : height),
  })
  assert.deepEqual([extent.read, outcome], [420_000, ['failed']])
  assert.match(findings.join(), /^block 1 was 0+1, and after the load is 0+bad \(t\) at one/)
})

test('a reading that runs out of time ends, and leaves the run undecided', async () => {
  const { extent, outcome } = await review(1_000, {
    answerMs: 5,
    read: (_, height) => delay(20, blockAt(height)),
  })
  assert.ok(extent.read < 2_000)
  assert.deepEqual(outcome, ['undecided', 'agreement not checked'])
})

test('a node that does not answer leaves the agreement partly checked', async () => {
  const { extent, outcome } = await review(10, {
    answerMs: 100,
    head: async ({ name }) => (name === 'one' ? 10 : Promise.reject(new RpcError('silent', ''))),
  })
  assert.deepEqual([extent.read, outcome], [10, ['passed', 'agreement partly checked']])
})
