import assert from 'node:assert/strict'
import { test } from 'node:test'
import { drawWorldPlan } from '../src/world/world-plan.ts'
import { World } from '../src/world/world.ts'

const SHAPES = [
  { shards: 1, size: 20, dropRate: 0.3 },
  { shards: 1, size: 20, dropRate: 0.1, hasTree: true },
  { shards: 1, size: 40, dropRate: 0.1 },
  { shards: 2, size: 17, dropRate: 0.1 },
  { shards: 9, size: 4, dropRate: 0.1 },
]

for (const { dropRate, ...shape } of SHAPES) {
  const validators = `${shape.shards} x ${shape.size} validators${shape.hasTree ? ' in a tree' : ''}`
  test(`${validators} order all that they acknowledged under loss`, () => {
    const changes = {
      kind: 'liveness',
      byzantine: 'none',
      targetHeight: 10,
      isFrozen: false,
    } as const
    const plan = drawWorldPlan(7, { ...changes, ...shape })
    const { violation, faults, acknowledged } = new World({
      ...plan,
      faultPhaseMs: 8_000,
      network: { ...plan.network, dropRate },
      load: { ...plan.load, pauseMs: 700 * shape.shards, crossShare: 0.9, silentFromMs: null },
    }).run()
    assert.equal(violation, null, violation?.message)
    assert.ok((faults['drop'] ?? 0) > 100 && acknowledged > 5, `${acknowledged} acknowledged`)
  })
}
