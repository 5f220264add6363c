import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Allowance } from '../src/index/allowance.ts'

test('the index takes less of a load the further it is above the limit, and recovers', () => {
  let nowMs = 0
  const allowance = new Allowance({ nowMs: () => nowMs })
  const takenPerSecond = (rate: number, seconds: number): number => {
    let taken = 0
    for (const endMs = nowMs + 1_000 * seconds; nowMs < endMs; nowMs += 100)
      if (allowance.takeUnlessOverloaded(rate / 10)) taken += rate / 10
    return taken / seconds
  }
  const settled = [1_000, 2_500, 4_000, 30_000].map((rate) => {
    takenPerSecond(rate, 20)
    return takenPerSecond(rate, 20)
  })
  assert.deepEqual(settled, [1_000, 500, 0, 0])
  takenPerSecond(500, 3)
  assert.equal(takenPerSecond(500, 20), 500)
})
