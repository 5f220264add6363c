import assert from 'node:assert/strict'
import { test } from 'node:test'
import { drawFocusedPlan } from '../src/world/focused-plan.ts'
import { World } from '../src/world/world.ts'

test('deals end in every way, send every message, and pay all or nobody', () => {
  const open = new Set([
    'import that repeats messages',
    ...['SETTLED', 'REFUSED', 'TIMED_OUT', 'displaced'].map((name) => `deal: ${name}`),
    ...['deposit', 'refusal', 'credit', 'return'].map((name) => `deal message: ${name}`),
    ...['LOCKED', 'DECLINED', 'BUSY', 'INSUFFICIENT', 'STALE'].map((name) => `lock: ${name}`),
  ])
  for (let seed = 1; seed <= 20 && open.size > 0; seed++) {
    const plan = drawFocusedPlan(seed, { faults: ['crash of one'], hasDeals: true })
    const { violation, faults } = new World(plan).run()
    assert.equal(violation, null, `seed ${seed}: ${violation?.message}`)
    for (const name of Object.keys(faults)) open.delete(name)
  }
  assert.deepEqual([...open], [])
})
