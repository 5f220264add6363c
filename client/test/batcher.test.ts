import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as delay } from 'node:timers/promises'
import { Batcher } from '../src/testnet/batcher.ts'

const NEVER = new AbortController().signal

/** One request at a time of three items at most, which ends when the test says so. */
function open() {
  const requests: { items: readonly number[]; signal: AbortSignal; answer: () => void }[] = []
  const batcher = new Batcher<number, number>({
    atOnce: 1,
    count: () => 3,
    send: (items, signal) =>
      new Promise((resolve, reject) => {
        signal.addEventListener('abort', () => reject(signal.reason))
        requests.push({ items, signal, answer: () => resolve(items.map((item) => -item)) })
      }),
  })
  const request = async (at: number) => {
    for (; ; await delay(1)) if (requests[at] !== undefined) return requests[at]
  }
  return { batcher, request }
}

test('items share a request up to its size, and none joins a request that has begun', async () => {
  const { batcher, request } = open()
  const results = [1, 2, 3, 4].map((item) => batcher.add(item, NEVER))
  const first = await request(0)
  results.push(batcher.add(5, NEVER))
  first.answer()
  const second = await request(1)
  second.answer()
  assert.deepEqual(
    [first.items, second.items],
    [
      [1, 2, 3],
      [4, 5],
    ],
  )
  assert.deepEqual(await Promise.all(results), [-1, -2, -3, -4, -5])
})

test('a request that hangs ends when its last caller leaves, and makes room for the next', async () => {
  const { batcher, request } = open()
  const ann = new AbortController()
  const bob = new AbortController()
  const queued = new AbortController()
  const left = [ann, bob].map(({ signal }, at) => assert.rejects(batcher.add(at, signal), /gone/))
  const hanging = await request(0)
  left.push(assert.rejects(batcher.add(6, queued.signal), /gone/))
  const later = batcher.add(7, NEVER)
  for (const each of [ann, queued]) each.abort(new Error('gone'))
  assert.equal(hanging.signal.aborted, false)
  bob.abort(new Error('gone'))
  const next = await request(1)
  next.answer()
  assert.deepEqual([hanging.signal.aborted, next.items, await later], [true, [7], -7])
  await Promise.all(left)
})
