import assert from 'node:assert/strict'
import { test } from 'node:test'
import { buildTwinExitEvent } from '../../src/program-run/program-events.ts'

test('the exit of a twin counts from the first trial of a search, not from the one shown', () => {
  const startedAt = new Date(160_000).toISOString()
  const eventAt = (atMs: number) => {
    const end = { validator: '3-twin', isTwin: true, end: 7, atMs, cause: 'unasked' } as const
    return buildTwinExitEvent(end, 100_000, startedAt)
  }
  const { from, text, deviation } = eventAt(30_000)
  assert.deepEqual([from, deviation], [startedAt, undefined])
  assert.match(text, /\(exit code 7\) at 30.0\ss$/)
  assert.equal(eventAt(-1_000).deviation, true)
})
