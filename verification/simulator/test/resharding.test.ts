import assert from 'node:assert/strict'
import { test } from 'node:test'
import { must } from '@shardnet/protocol/primitives'
import { createWorld } from '../src/adversary/byzantine-world.ts'
import { withContracts } from '../src/contracts/contract-plan.ts'
import { RESHARD_MUTANTS } from '../src/mutants/reshard-mutants.ts'
import { reconfiguring } from '../src/reconfigure/reconfiguring-plans.ts'
import { drawDirectedWorld } from '../src/reshard/generation-plans.ts'
import { runGenerations, successionOf } from '../src/reshard/generations.ts'
import { isForkSeed, planOfSeed, reshardSeedAt } from '../src/run/seed-rule.ts'
import { World } from '../src/world/world.ts'
import type { WorldPlan } from '../src/world/world-plan.ts'

/** The old validators of seed 1 serve no early copy, and those of this one do. */
const COPYING_SEED = 3

/** Runs a plan that must be clean, and returns what its reshardings met. */
function metIn(plan: WorldPlan): (name: string) => number {
  const { violation, faults } = runGenerations(plan)
  assert.equal(violation, null, `seed ${plan.seed}: ${violation?.message}`)
  return (name) => faults[`reshard: ${name}`] ?? 0
}

test('the seeds that --reshard runs are ordinary seeds, and all of those that reshard', () => {
  const seeds = Array.from({ length: 1_500 }, (_, seed) => seed)
  assert.deepEqual(
    seeds.filter((seed) => !isForkSeed(seed) && planOfSeed(seed).reshard !== undefined),
    Array.from({ length: 100 }, (_, n) => reshardSeedAt(n + 1)),
  )
})

test('drawn worlds hand their ledger on over links that never heal', () => {
  const plans = Array.from({ length: 40 }, (_, n) => planOfSeed(reshardSeedAt(n + 1)))
  const slow = plans.find(({ lasting, timing }) => {
    return (lasting?.network.linkDelayMs ?? 0) > timing.viewTimeoutMs
  })
  assert.equal(metIn(must(slow, 'some links are slower than the timeout'))('generation 2 ran'), 1)
})

test('the worlds that catch the seeded bugs are clean without them', () => {
  const focuses = RESHARD_MUTANTS.map(({ reshard }) => must(reshard, 'a focus'))
  for (const focus of new Set(focuses))
    assert.equal(metIn(drawDirectedWorld(1, focus))('generation 2 ran'), 1)
})

test('a ledger passes through three generations, and leaves one trace', () => {
  const successors = [{ seed: 5, shards: 1, size: 5 }]
  const attempts = { beginMs: 1_000, cancels: [], ending: 'plain', hasManyEscrows: false } as const
  const plan = drawDirectedWorld(1, { shards: [2, 3], next: { ...attempts, successors } })
  const [first, again] = [plan, plan].map((one) => runGenerations(one))
  assert.deepEqual([first?.violation, first?.faults['reshard: generation 3 ran']], [null, 1])
  assert.equal(again?.traceHash, first?.traceHash)
})

test('after a cancelled attempt, a ledger with contracts and moves is copied from liars', () => {
  const plan = drawDirectedWorld(COPYING_SEED, { shards: [2, 3], cancels: ['drained'] })
  const met = metIn(withContracts(reconfiguring(plan, 1_000)))
  assert.ok(met('shards that resumed after they had drained') > 0)
  assert.ok(
    met('wrong copies found before the decision') + met('wrong copies found after the decision') >
      0,
  )
  assert.ok(met('validators that inherited by an early copy') > 0)
})

for (const name of ['copy stored', 'decision learned', 'copy verified', 'inheritance saved']) {
  test(`a successor begins although all its validators lose power at the edge "${name}"`, () => {
    const old = createWorld(drawDirectedWorld(COPYING_SEED, { shards: [1, 1] }))
    assert.equal(old.run().violation, null)
    const next = successionOf(old)
    assert.ok('plan' in next)
    const world = createWorld(next.plan, null, next.predecessor)
    let crashes = 0
    for (const machine of world.machines.flat()) {
      machine.armCrash({ edges: 1, name }, 'power', () => {
        crashes += 1
        world.queue.at(world.queue.nowMs + 100, () => machine.start())
      })
    }
    assert.equal(world.run().violation, null)
    // A validator that was lied to may get its state in another way.
    assert.ok(crashes >= 3, `${crashes} crashes`)
  })
}

test('a successor without room leaves the ledger where it is, for one that has room', () => {
  const met = metIn(drawDirectedWorld(1, { shards: [2, 1], world: { accountsSpare: 4 } }))
  assert.ok(met('no room') >= 1)
  assert.deepEqual([met('decisions'), met('generation 2 ran')], [1, 1])
})

test('with one shard stalled, a cancel lets the others execute transactions again', () => {
  const focus = { shards: [3, 1], beginMs: Infinity, ending: 'standing' } as const
  const met = metIn(drawDirectedWorld(1, { ...focus, world: { faultPhaseMs: 1_000 } }))
  assert.equal(met('resumed beside a standing shard'), 1)
})

test('a shard that stays dead during an uncancelled resharding violates I24', () => {
  const world = new World(drawDirectedWorld(1, { shards: [2, 1] }))
  world.queue.at(500, () => {
    for (const machine of world.machines[1] ?? []) {
      machine.start = () => {}
      machine.crash('kill')
    }
  })
  assert.equal(world.run().violation?.invariant, 'I24 resharding ends')
  assert.equal(world.checkers.drains.isDecided, false)
})
