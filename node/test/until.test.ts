import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from './until.ts'

test('until returns the first value that is present, or that satisfies the condition', async () => {
  const values = [null, false, undefined, 0, 1, 2]
  assert.equal(await until('a number', () => values.shift()), 0)
  assert.equal(await until('two', () => values.shift(), { holds: (seen) => seen === 2 }), 2)
})

test('after its deadline, until says what was awaited and what was last seen', async () => {
  const options = { withinMs: 1, holds: () => false }
  await assert.rejects(
    until('block 5', () => ({ height: 3 }), options),
    { name: 'StuckError', message: 'Waited 0.001 s for: block 5. Last seen: { height: 3 }' },
  )
  await assert.rejects(
    until('a pod', () => false, { withinMs: 1, explain: async () => 'no node' }),
    /Last seen: no node$/,
  )
})

test('progress restarts the deadline of until', async () => {
  let polls = 0
  const progress = () => `step ${Math.min(polls, 5)}`
  await assert.rejects(
    until('the end', () => ++polls < 0, { withinMs: 1, progress }),
    /Last seen: step 5$/,
  )
  assert.equal(polls, 6)
})

test('a signal ends until before its deadline', async () => {
  await assert.rejects(
    until('nothing', () => false, { signal: AbortSignal.abort() }),
    { name: 'AbortError' },
  )
})

test('a poll that never answers ends until at its deadline, or at its signal', async () => {
  const poll = () => new Promise<never>(() => {})
  await assert.rejects(until('an answer', poll, { withinMs: 1 }), {
    name: 'StuckError',
    message: 'Waited 0.001 s for: an answer. Last seen: a poll that did not return',
  })
  await assert.rejects(until('an answer', poll, { signal: AbortSignal.timeout(1) }), {
    name: 'AbortError',
  })
})
