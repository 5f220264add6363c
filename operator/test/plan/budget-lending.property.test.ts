import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import type { Testnet } from '../../src/api/index.ts'
import { buildHubShard } from '../../src/plan/network/hub-shard.ts'
import { type HubSnapshot, planHub } from '../../src/plan/testnet/hub-plan.ts'
import { faultyMax, NOTHING_OBSERVED, planTestnet } from '../../src/plan/index.ts'
import { placementKey, type ShardPlan } from '../../src/plan/network/shard-plan.ts'
import { clustersOf } from './hub-snapshot.ts'
import { testnetWith } from './model.ts'

function testnetOf(image: string, validatorsPerShard: number, clusters: number): Testnet {
  const names = Array.from({ length: clusters }, (_, index) => ({ name: `c${index}` }))
  const placement = { spread: 'Validators', clusters: names }
  return testnetWith({ shards: 1, validatorsPerShard, image, placement })
}

/**
 * A part in its cluster: what it was told, what its member made of that so far, and which of its
 * pods are away.
 */
interface Place {
  plan: ShardPlan
  reported: number
  budget: number
  /** Its member has seen what it was told. */
  isSeen: boolean
  outdated: number
  away: number
  /** A machine of it is to be emptied. */
  isDraining: boolean
}

type Step = readonly ['hub' | 'member' | 'cordon' | 'drain' | 'back' | 'roll', number]

/**
 * One shard over several clusters, in which drains and our rollouts ask the same budgets, as they
 * are there.
 */
class SpreadShard {
  readonly places: Place[]
  readonly #size: number
  #desired: Testnet

  constructor(desired: Testnet) {
    this.#desired = desired
    this.#size = desired.spec.validatorsPerShard
    const { shards } = planTestnet(desired, NOTHING_OBSERVED)
    this.places = shards.map((plan) => {
      const known = { networkId: '', parts: shards }
      const reported = buildHubShard(plan, known).spec.maxUnavailable ?? 0
      return {
        plan,
        reported,
        budget: reported,
        isSeen: true,
        outdated: 0,
        away: 0,
        isDraining: false,
      }
    })
  }

  edit(desired: Testnet): void {
    this.#desired = desired
  }

  take([kind, at]: Step): void {
    const place = this.places[at % this.places.length] as Place
    switch (kind) {
      case 'hub':
        return this.#hub()
      case 'member':
        place.budget = place.reported
        place.isSeen = true
        return
      case 'cordon':
        place.isDraining = !place.isDraining
        return
      case 'drain':
        if (place.away < place.budget) place.away += 1
        return
      case 'back':
        place.away = Math.max(0, place.away - 1)
        return
      case 'roll':
        // Only what its member has seen is rolled out.
        if (!place.isSeen || place.outdated === 0 || place.away >= place.budget) return
        place.outdated -= 1
        place.away += 1
    }
  }

  get plannedActions(): number {
    return planHub(this.#desired, this.#snapshot()).actions.length
  }

  #hub(): void {
    const [action] = planHub(this.#desired, this.#snapshot()).actions
    if (action?.kind !== 'applyShard') return
    const { shard, maxUnavailable } = action
    const place = this.places.find(
      ({ plan }) => placementKey(plan) === placementKey(shard),
    ) as Place
    if (place.plan.image !== shard.image) place.outdated = shard.ordinals.count
    place.plan = shard
    place.reported = maxUnavailable ?? place.reported
    place.isSeen = false
  }

  #snapshot(): HubSnapshot {
    const network = (this.places[0] as Place).plan.network
    const shards = this.places.map(({ plan, away, reported, isDraining }) => {
      const readyValidators = plan.ordinals.count - away
      return { plan, readyValidators, maxUnavailable: reported, isDraining }
    })
    const progress = this.places.map(({ plan, isSeen, outdated, away }) => ({
      place: placementKey(plan),
      generation: network.generation,
      isSettled: isSeen && outdated === 0 && away === 0,
    }))
    const observed = { ...NOTHING_OBSERVED, generations: [{ network, networkId: 'id', shards }] }
    return { observed, clusters: clustersOf(this.#desired), placed: new Set(), progress }
  }

  check(): void {
    const f = faultyMax(this.#size)
    const sumOf = (field: 'away' | 'budget') =>
      this.places.reduce((sum, place) => sum + place[field], 0)
    assert.ok(sumOf('away') <= f, `${sumOf('away')} are away of a shard that survives ${f}`)
    assert.ok(sumOf('budget') <= f, `budgets of ${sumOf('budget')} in a shard that survives ${f}`)
  }
}

const step = fc.tuple(
  fc.constantFrom('hub', 'member', 'cordon', 'drain', 'back', 'roll'),
  fc.nat(6),
)
const shape = fc.record({
  size: fc.integer({ min: 4, max: 10 }),
  clusters: fc.integer({ min: 2, max: 6 }),
})

test('drains and rollouts together take no more than f of a spread shard away, whatever comes in which order', async () => {
  await fc.assert(
    fc.property(
      shape,
      fc.array(step, { maxLength: 120 }),
      fc.nat(60),
      ({ size, clusters }, steps, editAt) => {
        const shard = new SpreadShard(testnetOf('one', size, clusters))
        shard.edit(testnetOf('two', size, clusters))
        for (const [index, each] of steps.entries()) {
          if (index === editAt) shard.edit(testnetOf('three', size, clusters))
          shard.take(each)
          shard.check()
        }
      },
    ),
  )
})

test('a rollout reaches every part, also those without a budget of their own, and what was lent is given back', async () => {
  await fc.assert(
    fc.property(shape, fc.array(step, { maxLength: 60 }), ({ size, clusters }, steps) => {
      const shard = new SpreadShard(testnetOf('one', size, clusters))
      const rest = shard.places.map(({ budget }) => budget)
      shard.edit(testnetOf('two', size, clusters))
      for (const each of steps) shard.take(each)
      for (const place of shard.places) place.isDraining = false
      for (let turn = 0; turn < 40 * size; turn++) {
        shard.take(['hub', 0])
        for (const kind of ['member', 'roll', 'back'] as const) {
          for (const at of shard.places.keys()) shard.take([kind, at])
        }
        shard.check()
      }
      for (const { plan, outdated, away } of shard.places) {
        assert.deepEqual([plan.image, outdated, away], ['two', 0, 0])
      }
      assert.deepEqual(
        shard.places.map(({ budget }) => budget),
        rest,
      )
      assert.equal(shard.plannedActions, 0)
    }),
  )
})

test('a drain reaches every part too, one after another, and a rollout goes on while a machine stays cordoned', async () => {
  await fc.assert(
    // The hub looks again when it sees what it wrote itself, and that may be before a member has
    // heard of it.
    fc.property(shape, fc.integer({ min: 1, max: 3 }), ({ size, clusters }, polls) => {
      const shard = new SpreadShard(testnetOf('one', size, clusters))
      const rest = shard.places.map(({ budget }) => budget)
      const settle = (kinds: readonly Step[0][]) => {
        for (let turn = 0; turn < 8 * size; turn++) {
          for (let poll = 0; poll < polls; poll++) shard.take(['hub', 0])
          for (const kind of kinds) for (const at of shard.places.keys()) shard.take([kind, at])
          shard.check()
        }
      }
      for (const [at, place] of shard.places.entries()) {
        place.isDraining = true
        settle(['member'])
        shard.take(['drain', at])
        assert.equal(place.away, 1, `a validator of part ${at} may go`)
        settle(['member'])
        assert.ok(place.budget > 0, 'the next one may go when it is back')
        shard.take(['back', at])
        if (at === 0) shard.edit(testnetOf('two', size, clusters))
        settle(['member', 'roll', 'back'])
        assert.ok(shard.places.every(({ outdated }) => outdated === 0))
        place.isDraining = false
        settle(['member'])
        assert.deepEqual(
          shard.places.map(({ budget }) => budget),
          rest,
        )
      }
    }),
  )
})
