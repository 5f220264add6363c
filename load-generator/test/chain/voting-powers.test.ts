import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { LoadFigures } from '../../src/result/result.ts'
import { findOutages } from '../../src/verdict/tolerance.ts'
import { exampleFigures } from '../example-result.ts'

/** Whether stopping these validators at second 10 is an excuse. The powers hold from second 5. */
function isExcused(powers: number[], stopped: readonly number[], absent = 0): boolean {
  const total = powers.reduce((sum, power) => sum + power, absent)
  const votingPowers = [
    { atMs: 0, total: 4, powers: [1, 1, 1, 1] },
    { atMs: 5_000, total, powers },
  ]
  const chain = { program: { votingPowers } } as NonNullable<LoadFigures['chain']>
  const ids = stopped.map((validator) => `0/${validator}`)
  const fault = { kind: 'fault' as const, atMs: 10_000, untilMs: 20_000, text: '', stopped: ids }
  return findOutages(exampleFigures({ chain, events: [fault] })).length > 0
}

test('a fault is an excuse if it leaves no more than two thirds of the voting power', () => {
  assert.equal(isExcused([40, 10, 10, 10], [0]), true)
  assert.equal(isExcused([40, 10, 10, 10], [1, 2]), false)
  assert.equal(isExcused([15, 10, 10, 10], [0]), true)
  assert.equal(isExcused([14, 10, 10, 10], [0]), false)
  assert.equal(isExcused([10, 10, 10, 10], [0], 10), true)
})
