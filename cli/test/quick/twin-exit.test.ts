import assert from 'node:assert/strict'
import { test } from 'node:test'
import { twinExitEvent } from '../../src/backends/program.ts'

test('the exit of a twin counts from the first trial of a search, not from the one shown', () => {
  const startedAt = new Date(160_000).toISOString()
  const eventAt = (atMs: number) => {
    const exit = { name: '3-twin', validator: 3, end: 7, atMs, upgradedAtMs: null, log: 'none.log' }
    return twinExitEvent(exit, 100_000, startedAt)
  }
  const { from, text, deviation } = eventAt(130_000)
  assert.deepEqual([from, deviation], [startedAt, undefined])
  assert.match(text, /\(exit code 7\) at 30\ss\./)
  assert.equal(eventAt(99_000).deviation, true)
})
