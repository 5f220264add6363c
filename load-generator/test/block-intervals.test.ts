import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BlockIntervals } from '../src/counting/block-intervals.ts'

function meanMsOf(heightsBySecond: Readonly<Record<number, number>>): number | null {
  const intervals = new BlockIntervals(Infinity)
  for (const [second, height] of Object.entries(heightsBySecond))
    intervals.observe(1_000 * Number(second), [height])
  return intervals.meanMs()
}

test('neither a stall nor blocks that are seen late change the time between blocks', () => {
  assert.equal(meanMsOf({ 0: 0, 2: 1, 4: 2, 30: 3, 32: 4 }), 2_000)
  assert.equal(meanMsOf({ 0: 0, 2: 1, 4: 2, 14: 7, 16: 8 }), 2_000)
  assert.equal(meanMsOf({ 0: 0, 2: 1, 12: 6 }), 2_000)
})
