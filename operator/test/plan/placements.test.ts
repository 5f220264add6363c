import { includesPeer } from '@shardnet/node/client'
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { FAULT_ACTIONS } from '@shardnet/node/config'
import type { Testnet } from '../../src/api/index.ts'
import {
  buildAddressBook,
  type AddressBook,
  findUnreachableShards,
} from '../../src/plan/network/address-book.ts'
import { planFault, targetName } from '../../src/plan/faults/fault-plan.ts'
import { buildHubShard } from '../../src/plan/network/hub-shard.ts'
import { planFreshNetwork, planSuccessorNetwork } from '../../src/plan/network/network-plan.ts'
import {
  type ShardPlan,
  planShardSets,
  listShardValidators,
} from '../../src/plan/network/shard-plan.ts'
import { FaultWorld, testnetIn } from './fault-world.ts'

/** Every kind of placement. `hub` is a Cluster that names the hub's own. */
const PLACEMENTS: Readonly<Record<string, Testnet>> = {
  'one cluster': testnetIn('Shards', []),
  'the hub, by name': testnetIn('Shards', ['hub']),
  'one member': testnetIn('Shards', ['west']),
  'shards in the hub and a member': testnetIn('Shards', ['hub', 'west']),
  'shards in members': testnetIn('Shards', ['east', 'west']),
  'validators in the hub and members': testnetIn('Validators', ['hub', 'east', 'west', 'north']),
  'validators in members': testnetIn('Validators', ['east', 'west', 'north', 'south']),
}
const F = 2

const PARAMETERS: Readonly<Record<string, object>> = {
  delay: { latency: '100ms' },
  loss: { share: '10%' },
  bandwidth: { bytesPerSecond: '1M' },
}
const SELECTORS = [
  { role: 'Proposer' },
  { role: 'FaultyMinority' },
  { shards: [1] },
  { shards: [0, 2], validators: [1, 6] },
]

const homeOf = ({ cluster }: ShardPlan): string => cluster ?? 'hub'

/**
 * How somebody in a cluster finds some of all sets, when each has the exposed validators that it is
 * told.
 */
function bookIn(cluster: string, sets: readonly ShardPlan[], all = sets): AddressBook {
  const parts = sets.map((plan) => {
    const known = { networkId: '', parts: all, isRemote: homeOf(plan) !== 'hub' }
    const exposedValidators = listShardValidators(plan)
      .slice(0, buildHubShard(plan, known).spec.exposedValidators)
      .map(({ validator }) => ({ validator, address: 'a:1', http: 'a:2' }))
    return { plan, isHere: homeOf(plan) === cluster, exposedValidators }
  })
  return buildAddressBook(parts, 'http')
}

/** The fewest validators that a book has of a shard. */
function fewestIn({ local, exposedValidators }: AddressBook): number {
  const found = [
    ...local.flatMap(({ shard, count }) => Array.from({ length: count }, () => shard)),
    ...exposedValidators.map(({ shard }) => shard),
  ]
  return Math.min(...[0, 1, 2].map((shard) => found.filter((each) => each === shard).length))
}

for (const [name, testnet] of Object.entries(PLACEMENTS)) {
  describe(`a testnet in ${name}`, () => {
    const network = planFreshNetwork(testnet, 1)
    const sets = planShardSets(testnet, network)

    test('can be loaded, and gives clients in each cluster f + 1 reports when f fail', () => {
      assert.deepEqual(findUnreachableShards(testnet, bookIn('hub', sets)), [])
      for (const cluster of new Set(['hub', ...sets.map(homeOf)]))
        assert.ok(fewestIn(bookIn(cluster, sets)) - F >= F + 1, cluster)
    })

    test('can hand its ledger to any other placement, under load and when f fail', () => {
      for (const [to, next] of Object.entries(PLACEMENTS)) {
        const from = { network, networkId: '', accounts: 1 }
        const successors = planShardSets(next, planSuccessorNetwork(next, 2, from, 'pods'))
        const all = [...sets, ...successors]
        for (const cluster of new Set(['hub', ...successors.map(homeOf)])) {
          for (const some of [sets, successors])
            assert.ok(fewestIn(bookIn(cluster, some, all)) - F >= F + 1, `${to}, from ${cluster}`)
        }
      }
    })

    test('has the same validators hit by each action and selector as a local testnet', () => {
      const committees = [6, 0, 3].map((validator, shard) => ({
        shard,
        size: 7,
        proposer: { shard, validator },
      }))
      for (const action of FAULT_ACTIONS) {
        for (const selector of SELECTORS) {
          const spec = { action, selector, for: '40s', ...PARAMETERS[action] }
          const world = new FaultWorld(testnet, spec).at(0)
          const { steps } = planFault('f', world.fault.spec, committees)
          const expected = new Map(steps.map((step) => [targetName(step.target), step]))
          assert.deepEqual(world.done, expected, JSON.stringify(spec))
          assert.equal(world.at(39).status.state, 'Active')
          const { state, targets, count, selected, endTime } = world.at(40).status
          assert.deepEqual(
            [state, targets, count, selected, endTime],
            [
              'Undone',
              [...expected.keys()],
              steps.length,
              steps.length,
              '2026-01-01T00:00:40.000Z',
            ],
          )
        }
      }
    })

    test('has each of its clusters cut off from all others and from nobody in it', () => {
      const seatsOf = (some: readonly ShardPlan[]) =>
        some.flatMap(listShardValidators).map(targetName)
      for (const { name: cluster } of testnet.spec.placement.clusters) {
        const spec = { action: 'partition', for: '1m', selector: { clusters: [cluster] } }
        const { done, said } = new FaultWorld(testnet, spec).at(0)
        const outside = seatsOf(sets.filter((set) => set.cluster !== cluster))
        assert.deepEqual([...done.keys()], seatsOf(sets.filter((set) => set.cluster === cluster)))
        assert.match(said, new RegExp(`Cut off validators? .* in ${cluster} for 1m`))
        for (const step of done.values()) {
          assert.ok(step.kind === 'shape')
          const cut = step.rules.map(({ direction, peers }) => [
            direction,
            sets
              .flatMap(listShardValidators)
              .filter((peer) => includesPeer(peers, peer))
              .map(targetName),
          ])
          assert.deepEqual(
            cut,
            outside.length === 0
              ? []
              : [
                  ['outbound', outside],
                  ['inbound', outside],
                ],
          )
        }
      }
    })

    test('refuses a cluster that has none of its validators', () => {
      const { said } = new FaultWorld(testnet, {
        action: 'kill',
        selector: { clusters: ['moon'] },
      }).at(0)
      assert.match(said, /^Failed, CannotBegin: selector\.clusters\[0\]: expected .*, got "moon"/)
    })
  })
}
