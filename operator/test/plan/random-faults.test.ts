import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { checkDocument, defaultLoadTest, hasProblems } from '../../src/api/index.ts'
import {
  planFault,
  findSelectorProblems,
  parseFaultWindow,
} from '../../src/plan/faults/fault-plan.ts'
import { QUIET_MS, drawRandomFaults } from '../../src/plan/faults/random-faults.ts'

test('random faults are valid, follow the seed, never overlap, and hit at most f validators', async () => {
  const draws = fc.record({
    seed: fc.nat(),
    everyMs: fc.integer({ min: 1, max: 30 }).map((seconds) => 1_000 * seconds),
    loadMs: fc.integer({ min: 65_000, max: 90_000 }),
    shards: fc.integer({ min: 1, max: 4 }),
    validatorsPerShard: fc.integer({ min: 4, max: 20 }),
  })
  const property = fc.property(draws, (draw) => {
    const faults = drawRandomFaults(draw)
    const size = draw.validatorsPerShard
    assert.ok(faults.length > 0)
    assert.deepEqual(drawRandomFaults(draw), faults)
    const { spec, ...rest } = defaultLoadTest('demo')
    assert.ok(!hasProblems(checkDocument({ ...rest, spec: { ...spec, faults } })))
    const committees = Array.from({ length: draw.shards }, (_, shard) => ({
      shard,
      size,
      proposer: null,
    }))
    let freeFromMs = QUIET_MS.first
    for (const fault of faults) {
      const { length } = planFault('f', fault, committees).steps
      assert.deepEqual(findSelectorProblems(fault, committees), [])
      assert.ok(length >= 1 && 3 * length < size)
      const { atMs, forMs } = parseFaultWindow(fault)
      assert.ok(atMs >= freeFromMs)
      freeFromMs = atMs + forMs + draw.everyMs / 4
    }
    assert.ok(freeFromMs <= draw.loadMs - QUIET_MS.last)
  })
  await fc.assert(property, { numRuns: 30 })
})

test('another seed draws other faults, of every kind', () => {
  const draw = { everyMs: 5_000, loadMs: 300_000, shards: 2, validatorsPerShard: 4 }
  const [one = [], other] = [1, 2].map((seed) => drawRandomFaults({ ...draw, seed }))
  assert.notDeepEqual(one, other)
  assert.equal(new Set(one.map(({ action }) => action)).size, 4)
})
