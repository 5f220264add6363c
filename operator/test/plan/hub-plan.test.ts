import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import type { Testnet } from '../../src/api/index.ts'
import type { Action } from '../../src/plan/network/action.ts'
import { computeDisruptionBudget, countExposedValidators } from '../../src/plan/network/budget.ts'
import { type ObservedCluster, planHub } from '../../src/plan/testnet/hub-plan.ts'
import {
  faultyMax,
  NOTHING_OBSERVED,
  type ObservedTestnet,
  planTestnet,
} from '../../src/plan/index.ts'
import { clustersOf, hubSnapshot } from './hub-snapshot.ts'
import { anyTestnet, carriedOut, testnetWith } from './model.ts'

const TURNS_MAX = 200

/** All clusters that either testnet names. */
function clustersOfBoth(one: Testnet, other: Testnet) {
  const all = [...clustersOf(one), ...clustersOf(other)]
  return all.filter(({ name }, index) => all.findIndex((each) => each.name === name) === index)
}

/**
 * Carries actions out one by one; the operator is killed after each, and begins anew from what it
 * finds.
 */
function settleKilled(
  desired: Testnet,
  from: ObservedTestnet,
  clusters: readonly ObservedCluster[],
): ObservedTestnet {
  let snapshot = from
  for (let turn = 0; turn < TURNS_MAX; turn++) {
    const { plan, actions } = planHub(desired, hubSnapshot(snapshot, clusters))
    const [first] = actions
    if (first === undefined) return snapshot
    snapshot = carriedOut({ ...plan, actions: [first] }, snapshot)
  }
  return assert.fail('the plan does not settle')
}

test('killed after every single action, the hub converges to what an undisturbed one does', async () => {
  await fc.assert(
    fc.property(anyTestnet, anyTestnet, (first, second) => {
      const clusters = clustersOfBoth(first, second)
      const before = settleKilled(first, NOTHING_OBSERVED, clusters)
      const after = settleKilled(second, before, clusters)
      assert.equal(after.generations.length, 1)
      const { shards } = planTestnet(second, after)
      assert.deepEqual(
        [...(after.generations[0]?.shards ?? [])].map(({ plan }) => plan).sort(byPlace),
        [...shards].sort(byPlace),
      )
      assert.deepEqual(settleKilled(second, after, clusters), after, 'and stays')
    }),
  )
})

function byPlace(one: { name: string; cluster: string | null }, other: typeof one): number {
  const key = ({ name, cluster }: typeof one) => `${name}/${cluster}`
  return key(one).localeCompare(key(other))
}

test('an edit during another edit converges to the last spec', async () => {
  await fc.assert(
    fc.property(anyTestnet, anyTestnet, anyTestnet, fc.nat(6), (first, second, third, steps) => {
      const clusters = [...clustersOfBoth(first, second), ...clustersOf(third)].filter(
        ({ name }, index, all) => all.findIndex((each) => each.name === name) === index,
      )
      let snapshot = settleKilled(first, NOTHING_OBSERVED, clusters)
      for (let step = 0; step < steps; step++) {
        const { plan, actions } = planHub(second, hubSnapshot(snapshot, clusters))
        snapshot = carriedOut({ ...plan, actions: actions.slice(0, 1) }, snapshot)
      }
      const after = settleKilled(third, snapshot, clusters)
      assert.equal(after.generations.length, 1)
      const networks = new Set(after.generations[0]?.shards.map(({ plan }) => plan.network.shards))
      assert.deepEqual([...networks], [third.spec.shards])
    }),
  )
})

test('a deletion removes everything at any step, and waits for an unreachable cluster', async () => {
  await fc.assert(
    fc.property(anyTestnet, fc.nat(8), (testnet, steps) => {
      const clusters = clustersOf(testnet)
      let snapshot: ObservedTestnet = NOTHING_OBSERVED
      for (let step = 0; step < steps; step++) {
        const { plan, actions } = planHub(testnet, hubSnapshot(snapshot, clusters))
        snapshot = carriedOut({ ...plan, actions: actions.slice(0, 1) }, snapshot)
      }
      const deleted = { ...snapshot, isDeleted: true }
      assert.deepEqual(settleKilled(testnet, deleted, clusters).generations, [])
      const [name] = testnet.spec.placement.clusters.map((cluster) => cluster.name)
      const used = snapshot.generations.some(({ shards }) =>
        shards.some(({ plan }) => plan.cluster === name),
      )
      if (name === undefined || !used) return
      const away = clustersOf(testnet, [name])
      const left = settleKilled(testnet, deleted, away)
      assert.equal(left.generations.length, snapshot.generations.length)
      const { blockers } = planHub(testnet, hubSnapshot(left, away))
      assert.ok(blockers.some(({ reason }) => reason === 'ClusterUnreachable'))
      assert.deepEqual(settleKilled(testnet, left, clusters).generations, [], 'and goes on later')
    }),
  )
})

test('a cluster that the testnet does not use does not block its deletion', () => {
  const testnet = testnetWith({ shards: 1, placement: { clusters: [{ name: 'a' }] } })
  const known = clustersOf(testnet)
  const deleted = { ...settleKilled(testnet, NOTHING_OBSERVED, known), isDeleted: true }
  const unused = { name: 'unused', isReachable: false, capacity: null }
  assert.deepEqual(settleKilled(testnet, deleted, [...known, unused]).generations, [])
  const moved = testnetWith({ shards: 1 })
  const bare = {
    ...deleted,
    generations: deleted.generations.map((each) => ({ ...each, shards: [] })),
  }
  const snapshot = { ...hubSnapshot(bare, [...known, unused]), placed: new Set(['unused']) }
  const { actions, blockers } = planHub(moved, snapshot)
  assert.deepEqual(actions, [], 'but one where some of it was')
  assert.match(
    blockers[0]?.message ?? '',
    /"unused" cannot be reached.*kubectl annotate testnet demo shardnet\.dev\/abandon-clusters=unused/,
  )
  const unknown = { ...hubSnapshot(bare, known), placed: new Set(['unused']) }
  assert.equal(planHub(moved, unknown).blockers[0]?.reason, 'ClusterUnknown', 'known or not')
})

test('no generation gets the number of one that is gone: its validators have voted', () => {
  const testnet = testnetWith({ shards: 1 })
  const { network } = planTestnet(testnet, { ...NOTHING_OBSERVED, lastGeneration: 3 })
  assert.equal(network.generation, 4)
})

test('a rollout over clusters takes one part of a shard at a time', () => {
  const clusters = ['a', 'b', 'c', 'd'].map((name) => ({ name }))
  // Each part has a budget of its own: those that borrow one are told of in
  // budget-lending.property.test.ts.
  const validatorsPerShard = 13
  const placement = { spread: 'Validators', clusters }
  const before = testnetWith({ shards: 2, validatorsPerShard, image: 'one', placement })
  const after = testnetWith({ shards: 2, validatorsPerShard, image: 'two', placement })
  const known = clustersOf(before)
  let snapshot = settleKilled(before, NOTHING_OBSERVED, known)
  for (let turn = 0; turn < 4; turn++) {
    const { plan, actions, blockers } = planHub(after, hubSnapshot(snapshot, known))
    assert.deepEqual(shardsOf(actions), [0, 1], `turn ${turn}: one part of each shard`)
    assert.equal(
      blockers.some(({ reason }) => reason === 'RollingOut'),
      turn < 3,
    )
    const half = carriedOut({ ...plan, actions }, snapshot, 0)
    const waiting = planHub(after, hubSnapshot(half, known))
    assert.deepEqual(shardsOf(waiting.actions), [], 'the next waits until that one is ready')
    snapshot = carriedOut({ ...plan, actions }, snapshot)
  }
  assert.deepEqual(planHub(after, hubSnapshot(snapshot, known)).actions, [])
})

function shardsOf(actions: readonly Action[]): readonly number[] {
  return actions.flatMap((action) => (action.kind === 'applyShard' ? [action.shard.shard] : []))
}

test('without capacity for both generations nothing is begun, and the reason says what to do', () => {
  const placement = { clusters: [{ name: 'a' }] }
  const two = testnetWith({ shards: 2, placement })
  const three = testnetWith({ shards: 3, placement, reshard: 'Recreate' })
  const spacious = clustersOf(two)
  const snapshot = settleKilled(two, NOTHING_OBSERVED, spacious)
  const full = spacious.map((cluster) => ({
    ...cluster,
    capacity: cluster.name === 'a' ? 19 : null,
  }))
  const { actions, blockers } = planHub(three, hubSnapshot(snapshot, full))
  assert.deepEqual(actions, [])
  assert.match(
    blockers[0]?.message ?? '',
    /capacity for 19.*12 are wanted beside 8.*raise its capacity/,
  )
  const grown = full.map((cluster) => ({ ...cluster, capacity: cluster.name === 'a' ? 20 : null }))
  const later = settleKilled(three, snapshot, grown)
  assert.equal(later.generations[0]?.network.shards, 3, 'it recovers by itself')
})

test('capacity that other testnets use is not given twice, and a placed testnet stays', () => {
  const testnet = testnetWith({ shards: 2, placement: { clusters: [{ name: 'a' }] } })
  const beside = (others: number) =>
    clustersOf(testnet).map((cluster) =>
      cluster.name === 'a' ? { ...cluster, capacity: 19, others } : cluster,
    )
  const held = planHub(testnet, hubSnapshot(NOTHING_OBSERVED, beside(12)))
  assert.deepEqual(held.actions, [])
  assert.match(
    held.blockers[0]?.message ?? '',
    /capacity for 19.*8 are wanted beside 12 of other testnets/,
  )
  const snapshot = settleKilled(testnet, NOTHING_OBSERVED, beside(11))
  assert.deepEqual(planHub(testnet, hubSnapshot(snapshot, beside(12))).blockers, [])
})

test('an unknown cluster blocks its own part and no other', () => {
  const placement = { clusters: [{ name: 'a' }, { name: 'b' }] }
  const testnet = testnetWith({ shards: 2, placement })
  const clusters = clustersOf(testnet).filter(({ name }) => name !== 'b')
  const { actions, blockers } = planHub(testnet, hubSnapshot(NOTHING_OBSERVED, clusters))
  assert.deepEqual(shardsOf(actions), [0])
  assert.equal(blockers[0]?.reason, 'ClusterUnknown')
})

test('the disruption budgets of a shard add up to at most f, and it has enough exposed validators', async () => {
  await fc.assert(
    fc.property(anyTestnet, (testnet) => {
      const { shards } = planTestnet(testnet, NOTHING_OBSERVED)
      const f = faultyMax(testnet.spec.validatorsPerShard)
      for (const shard of shards) {
        const parts = shards.filter((each) => each.shard === shard.shard)
        const sum = parts.reduce((total, part) => total + computeDisruptionBudget(part, shards), 0)
        assert.ok(sum <= f)
        if (parts.length === 1) assert.equal(sum, f)
        const exposedValidators = countExposedValidators(shard, shards, false)
        const isAlone = new Set(shards.map(({ cluster }) => cluster)).size === 1
        if (isAlone) assert.equal(exposedValidators, 0)
        else if (testnet.spec.placement.spread === 'Validators') {
          assert.equal(exposedValidators, shard.ordinals.count)
        } else assert.equal(exposedValidators, 2 * f + 1)
      }
    }),
  )
})

test('nothing is created for a testnet whose exposed validators lack NodePorts', () => {
  const placement = { clusters: [{ name: 'west' }] }
  const plan = (shards: number, nodePorts?: number) => {
    const west = { name: 'west', isReachable: true, isRemote: true, capacity: null, nodePorts }
    const testnet = testnetWith({
      shards,
      validatorsPerShard: 40,
      placement,
      storage: { size: '1Ti' },
    })
    return planHub(testnet, hubSnapshot(NOTHING_OBSERVED, [west]))
  }
  assert.deepEqual([plan(51).blockers, plan(52, 2_808).blockers], [[], []])
  const { actions, blockers } = plan(52)
  assert.deepEqual(actions, [])
  assert.match(blockers[0]?.message ?? '', /has 2768 NodePorts, .* need 2808: .* spec\.nodePorts/)
})
