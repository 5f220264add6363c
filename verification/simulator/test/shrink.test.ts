import assert from 'node:assert/strict'
import { test } from 'node:test'
import { drawWorldPlan } from '../src/world/world-plan.ts'
import { partsOf, planWithout, faultsOf } from '../src/run/seed-faults.ts'
import { shrink } from '../src/run/shrink.ts'
import { twinsPlanWithout, twinsFaultsOf } from '../src/run/twins-faults.ts'

const broken = (invariant: string) => ({ invariant, message: '', atMs: 0 })

test('shrink removes a fault only if the same invariant still fails, in no more events', async () => {
  const run = (without: readonly string[]) => {
    const isOut = (name: string) => without.includes(name)
    const events = 100 + (isOut('drop') ? 50 : 0) - (isOut('pause') ? 30 : 0)
    return { events, violation: isOut('bit flip') ? broken('I11') : broken('I9') }
  }
  const start = { invariant: 'I9', without: ['reorder'] }
  const candidates = ['drop', 'reorder', 'bit flip', 'pause', 'slow disk']
  const shrunk = await shrink(start, candidates, run)
  assert.deepEqual(shrunk?.without, ['reorder', 'pause', 'slow disk'])
  assert.deepEqual([shrunk?.result.events, shrunk?.runs], [70, 5])
})

test('a failure that does not come again is not shrunk', async () => {
  const run = () => ({ events: 1, violation: null })
  assert.equal(await shrink({ invariant: 'I9', without: [] }, ['drop'], run), null)
})

test('planWithout can remove all faults, the other shards and most of the fault phase of a world', () => {
  let seed = 1
  while (drawWorldPlan(seed).shards === 1 || drawWorldPlan(seed).byzantine === 'none') seed++
  const plan = drawWorldPlan(seed)
  const rest = planWithout(seed, [...faultsOf(plan), ...partsOf(plan)])
  assert.deepEqual(faultsOf(rest), [])
  assert.deepEqual([rest.shards, rest.faultPhaseMs], [1, plan.faultPhaseMs / 4])
})

test('twinsPlanWithout can remove each round and each fault of a scenario', () => {
  for (let index = 1; index <= 50; index++) {
    const names = twinsFaultsOf(twinsPlanWithout(index, []))
    for (const name of names) {
      const left = twinsFaultsOf(twinsPlanWithout(index, [name]))
      assert.ok(left.length < names.length, `scenario ${index} without ${name}: ${left.join()}`)
    }
    assert.deepEqual(twinsFaultsOf(twinsPlanWithout(index, names)), [])
  }
})
