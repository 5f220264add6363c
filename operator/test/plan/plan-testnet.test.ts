import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { Testnet } from '../../src/api/index.ts'
import type { ValidatorPod } from '../../src/api/testnet.ts'
import {
  faultyMax,
  NOTHING_OBSERVED,
  type ObservedTestnet,
  type Plan,
  planTestnet,
  planValidators,
  findForbiddenChanges,
  survivesOneCluster,
  listShardValidators,
} from '../../src/plan/index.ts'
import { anyTestnet, carriedOut } from './model.ts'

const TURNS_MAX = 10

/** Plans and carries out until nothing is left to do. */
function settle(
  desired: Testnet,
  from: ObservedTestnet,
): { snapshot: ObservedTestnet; plan: Plan } {
  let snapshot = from
  for (let turn = 0; turn < TURNS_MAX; turn++) {
    const plan = planTestnet(desired, snapshot)
    if (plan.actions.length === 0) return { snapshot, plan }
    snapshot = carriedOut(plan, snapshot)
  }
  return assert.fail('the plan does not settle')
}

function testnetWith(spec: Readonly<Record<string, unknown>>): Testnet {
  return Testnet.parse({
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'Testnet',
    metadata: { name: 'demo' },
    spec: { reshard: 'Recreate', ...spec },
  })
}

test('a plan carried out leads to a plan without actions, whatever was wanted before', async () => {
  await fc.assert(
    fc.property(anyTestnet, anyTestnet, (first, second) => {
      const before = settle(first, NOTHING_OBSERVED)
      const after = settle(second, before.snapshot)
      assert.equal(after.snapshot.generations.length, 1, 'one generation is left')
      assert.deepEqual(
        after.snapshot.generations[0]?.shards.map(({ plan }) => plan),
        after.plan.shards,
      )
      assert.ok(
        after.plan.conditions.some(({ type, status }) => type === 'Ready' && status === 'True'),
      )
    }),
  )
})

test('the plan is a pure function of the desired and the observed state', async () => {
  await fc.assert(
    fc.property(anyTestnet, anyTestnet, (first, second) => {
      const { snapshot } = settle(first, NOTHING_OBSERVED)
      const copy = structuredClone(snapshot)
      assert.deepEqual(planTestnet(second, snapshot), planTestnet(structuredClone(second), copy))
      assert.deepEqual(snapshot, copy, 'and what was found is not touched')
    }),
  )
})

test('every seat of every committee is placed exactly once', async () => {
  await fc.assert(
    fc.property(anyTestnet, (testnet) => {
      const { shards } = planTestnet(testnet, NOTHING_OBSERVED)
      const seats = shards
        .flatMap(listShardValidators)
        .map(({ shard, validator }) => `${shard}/${validator}`)
      assert.equal(new Set(seats).size, seats.length)
      assert.equal(seats.length, testnet.spec.shards * testnet.spec.validatorsPerShard)
    }),
  )
})

test('spread over validators, no cluster holds more than f of a shard where the numbers allow it', async () => {
  await fc.assert(
    fc.property(anyTestnet, (testnet) => {
      const { placement, validatorsPerShard } = testnet.spec
      fc.pre(placement.spread === 'Validators' && placement.clusters.length > 0)
      const plan = planTestnet(testnet, NOTHING_OBSERVED)
      const largest = Math.max(...plan.shards.map(({ ordinals }) => ordinals.count))
      const allows = placement.clusters.length * faultyMax(validatorsPerShard) >= validatorsPerShard
      assert.equal(survivesOneCluster(testnet), allows)
      assert.equal(largest <= faultyMax(validatorsPerShard), allows)
    }),
  )
})

test('spread over shards, weights decide how many shards a cluster takes', () => {
  const clusters = [
    { name: 'large', weight: 2 },
    { name: 'small', weight: 1 },
  ]
  const { shards } = planTestnet(
    testnetWith({ shards: 6, placement: { clusters } }),
    NOTHING_OBSERVED,
  )
  assert.deepEqual(
    shards.map(({ cluster }) => cluster),
    ['large', 'small', 'large', 'large', 'small', 'large'],
  )
})

test('more shards: the old generation serves until the new one is ready', () => {
  const { snapshot: two } = settle(testnetWith({ shards: 2 }), NOTHING_OBSERVED)
  const wanted = testnetWith({ shards: 3 })
  const first = planTestnet(wanted, two)
  assert.deepEqual(
    first.actions.map(({ kind }) => kind),
    ['createNetwork', 'applyShard', 'applyShard', 'applyShard'],
  )
  assert.equal(first.network.generation, 2)
  const half = carriedOut(first, two, 0.5)
  assert.deepEqual(planTestnet(wanted, half).actions, [], 'half ready: nothing is removed')
  const ready = carriedOut(first, two)
  assert.deepEqual(
    planTestnet(wanted, ready).actions.map(({ kind }) => kind),
    ['removeShard', 'removeShard'],
  )
  const { snapshot } = settle(wanted, ready)
  assert.deepEqual(
    snapshot.generations.map(({ network }) => network.generation),
    [2],
  )
})

test('an edit is refused exactly where it would begin another network', () => {
  // One change of each field: a new field needs a line here, and with it an answer.
  // Fields of pods are tested from their schema, in objects.test.ts.
  const changes: Readonly<Record<Exclude<keyof Testnet['spec'], keyof ValidatorPod>, unknown>> = {
    shards: 3,
    validatorsPerShard: 7,
    protocol: { batchAgeMs: 77 },
    genesis: { seed: 'other' },
    placement: { clusters: [{ name: 'west' }] },
    reshard: 'Recreate',
    auxiliaryResources: {},
    service: {},
    suspend: true,
    paused: true,
    ttl: '1h',
    idleAfter: '1h',
    simulation: {},
  }
  const before = testnetWith({})
  const { snapshot } = settle(before, NOTHING_OBSERVED)
  for (const [field, value] of Object.entries(changes)) {
    const after = testnetWith({ [field]: value })
    const isAnother = planTestnet(after, snapshot).network.generation === 2
    const refusing = testnetWith({ [field]: value, reshard: 'Never' })
    assert.equal(findForbiddenChanges(before, refusing).length > 0, isAnother, field)
    const live = testnetWith({ [field]: value, reshard: 'Live' })
    assert.equal(findForbiddenChanges(before, live).length > 0, field === 'genesis', field)
    const consenting = testnetWith({ [field]: value, reshard: 'Recreate' })
    assert.equal(findForbiddenChanges(before, consenting).length > 0, field === 'genesis', field)
  }
})

test('a generation that never became ready goes at once when a third one is wanted', () => {
  const { snapshot: two } = settle(testnetWith({ shards: 2 }), NOTHING_OBSERVED)
  const unready = carriedOut(planTestnet(testnetWith({ shards: 3 }), two), two, 0)
  const plan = planTestnet(testnetWith({ shards: 4 }), unready)
  const removed = plan.actions.flatMap((action) =>
    action.kind === 'removeShard' ? [action.shard.name] : [],
  )
  assert.deepEqual(removed, ['demo-g2-shard-0', 'demo-g2-shard-1', 'demo-g2-shard-2'])
  assert.equal(plan.network.generation, 3)
})

test('reverting an edit before the new generation is ready keeps the serving one and removes the other', () => {
  const wanted = testnetWith({ shards: 2 })
  const { snapshot: two } = settle(wanted, NOTHING_OBSERVED)
  const begun = planTestnet(testnetWith({ shards: 3 }), two)
  for (const readyShare of [0, 0.5]) {
    const plan = planTestnet(wanted, carriedOut(begun, two, readyShare))
    assert.equal(plan.network.generation, 1)
    const { snapshot } = settle(wanted, carriedOut(begun, two, readyShare))
    assert.deepEqual(snapshot, two, 'nothing of it was touched')
  }
  const justNamed = carriedOut({ ...begun, actions: begun.actions.slice(0, 1) }, two)
  assert.deepEqual(settle(wanted, justNamed).snapshot, two)
  const lame = structuredClone(carriedOut(begun, two, 0)) as unknown as {
    generations: { shards: { readyValidators: number }[] }[]
  }
  for (const shard of lame.generations[0]?.shards ?? []) shard.readyValidators = 3
  const { actions } = planTestnet(wanted, lame as unknown as ObservedTestnet)
  const kinds = actions.map((action) => ('shard' in action ? action.shard.name : action.kind))
  assert.deepEqual(
    kinds,
    ['demo-g2-shard-0', 'demo-g2-shard-1', 'demo-g2-shard-2'],
    'also while one of its validators is away',
  )
})

test('reverting to a generation that is partly removed creates a new generation', () => {
  const wanted = testnetWith({ shards: 2 })
  const { snapshot: two } = settle(wanted, NOTHING_OBSERVED)
  const both = carriedOut(planTestnet(testnetWith({ shards: 3 }), two), two, 0)
  const [first, second] = both.generations
  assert.ok(first !== undefined && second !== undefined)
  const [one, other] = first.shards
  assert.ok(one !== undefined && other !== undefined)
  for (const shards of [[one], [one, { ...other, isGoing: true }]]) {
    const found: ObservedTestnet = { ...both, generations: [{ ...first, shards }, second] }
    assert.equal(planTestnet(wanted, found).network.generation, 3)
  }
  const ready = carriedOut(planTestnet(testnetWith({ shards: 3 }), two), two)
  assert.equal(planTestnet(wanted, ready).network.generation, 3, 'nor one that was replaced')
})

test('a testnet that is revived during its teardown gets a new generation', () => {
  const wanted = testnetWith({ shards: 3 })
  const mortal = testnetWith({ shards: 3, ttl: '1h' })
  const { snapshot } = settle(mortal, NOTHING_OBSERVED)
  const ending = planTestnet(mortal, { ...snapshot, ageMs: 3_600_000 })
  for (const count of [1, 2, 3]) {
    const half = carriedOut({ ...ending, actions: ending.actions.slice(0, count) }, snapshot)
    const { actions, network } = planTestnet(wanted, half)
    assert.equal(network.generation, 2)
    const activated = actions.flatMap((action) =>
      action.kind === 'applyShard' ? [action.shard] : [],
    )
    assert.deepEqual(
      activated.map(({ name }) => name),
      ['demo-g2-shard-0', 'demo-g2-shard-1', 'demo-g2-shard-2'],
    )
    const gone = actions.filter(({ kind }) => kind.startsWith('remove'))
    assert.equal(gone.length, Math.max(1, 3 - count), 'what is left of the old one goes at once')
    assert.equal(settle(wanted, half).snapshot.generations[0]?.network.generation, 2)
  }
})

test('an edit while the generation before last is being removed keeps the one that serves', () => {
  const { snapshot: two } = settle(testnetWith({ shards: 2 }), NOTHING_OBSERVED)
  const three = testnetWith({ shards: 3 })
  const both = carriedOut(planTestnet(three, two), two)
  const removal = planTestnet(three, both)
  const half = carriedOut({ ...removal, actions: removal.actions.slice(0, 1) }, both)
  const { actions } = planTestnet(testnetWith({ shards: 4 }), half)
  const removed = actions.flatMap((each) => (each.kind === 'removeShard' ? [each.shard.name] : []))
  assert.deepEqual(removed, ['demo-g1-shard-1'])
})

test('a new image or disk size updates the Shards and keeps the generation', () => {
  const { snapshot } = settle(testnetWith({ image: 'one' }), NOTHING_OBSERVED)
  const plan = planTestnet(testnetWith({ image: 'two', storage: { size: '20Gi' } }), snapshot)
  assert.equal(plan.network.generation, 1)
  assert.deepEqual(
    plan.actions.map(({ kind }) => kind),
    ['applyShard', 'applyShard'],
  )
})

test('a testnet goes when its time is over or nothing happens, and never while it is paused', () => {
  const spec = { ttl: '1h', idleAfter: '10m' }
  const { snapshot } = settle(testnetWith(spec), NOTHING_OBSERVED)
  const old = { ...snapshot, ageMs: 3_600_000 }
  const idle = { ...snapshot, idleMs: 600_000 }
  assert.equal(
    planTestnet(testnetWith(spec), { ...snapshot, ageMs: 3_599_999, idleMs: 599_999 }).ending,
    null,
  )
  for (const found of [old, idle]) {
    const plan = planTestnet(testnetWith(spec), found)
    assert.notEqual(plan.ending, null)
    assert.deepEqual(
      plan.actions.map(({ kind }) => kind),
      ['removeShard', 'removeShard'],
    )
    assert.deepEqual(planTestnet(testnetWith({ ...spec, paused: true }), found).actions, [])
    assert.deepEqual(settle(testnetWith(spec), found).snapshot.generations, [])
  }
})

test('a testnet that ended for idleness stays ended until idleAfter changes', () => {
  const wanted = testnetWith({ idleAfter: '10m' })
  const ended = 'it committed nothing for its idleAfter of 10m'
  const { actions, ending } = planTestnet(wanted, { ...NOTHING_OBSERVED, ended })
  assert.equal(ending, ended)
  assert.deepEqual(actions, [])
  for (const other of [{ idleAfter: '1h' }, {}]) {
    assert.equal(planTestnet(testnetWith(other), { ...NOTHING_OBSERVED, ended }).ending, null)
  }
})

test('data goes or stays as the policy says', () => {
  for (const retention of ['Delete', 'Retain']) {
    const wanted = testnetWith({ ttl: '1s', storage: { retention } })
    const { snapshot } = settle(testnetWith({ storage: { retention } }), NOTHING_OBSERVED)
    const { actions } = planTestnet(wanted, { ...snapshot, ageMs: 5_000 })
    assert.deepEqual(
      actions.map((action) => ('data' in action ? action.data : null)),
      [retention, retention],
    )
  }
})

test('a plan of 4,096 validators has them all', () => {
  const wanted = testnetWith({ shards: 64, validatorsPerShard: 64 })
  const plan = planTestnet(wanted, NOTHING_OBSERVED)
  assert.equal(plan.shards.flatMap(listShardValidators).length, 4_096)
})

test('validators: new ones are initialised before they start, dead ones wait, running ones are left alone', () => {
  const [shard] = planTestnet(testnetWith({ shards: 1 }), NOTHING_OBSERVED).shards
  assert.ok(shard)
  const at = (validator: number, isRunning: boolean, isActivated: boolean, notBeforeMs: number) => {
    return { validator, isRunning, isActivated, notBeforeMs }
  }
  const found = [
    at(0, true, true, 0),
    at(1, false, true, 0),
    at(2, false, true, 1_500),
    at(3, false, false, 0),
  ]
  const plan = planValidators(shard, found, 1_000)
  assert.deepEqual(
    plan.actions.map(({ kind, validator }) => `${kind} ${validator.validator}`),
    ['startValidator 1', 'initialiseValidator 3', 'startValidator 3'],
  )
  assert.equal(plan.wakeAtMs, 1_500)
})
