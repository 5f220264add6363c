import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import type { Testnet } from '../../src/api/index.ts'
import { NOTHING_OBSERVED, type ObservedTestnet, planTestnet } from '../../src/plan/index.ts'
import { planHub } from '../../src/plan/testnet/hub-plan.ts'
import { clustersOf, hubSnapshot } from './hub-snapshot.ts'
import { anyTestnet, carriedOut, testnetWith } from './model.ts'

const edited = (testnet: Testnet, spec: object): Testnet =>
  testnetWith({ ...testnet.spec, ...spec })
const running = (testnet: Testnet): ObservedTestnet =>
  carriedOut(planTestnet(testnet, NOTHING_OBSERVED), NOTHING_OBSERVED)
const setsOf = ({ generations }: ObservedTestnet) =>
  generations.flatMap(({ shards }) => shards.map(({ plan }) => plan))

/** One reconciliation of a hub, after which no validator of a changed set is ready. */
function reconciled(testnet: Testnet, observed: ObservedTestnet, of = testnet): ObservedTestnet {
  const { plan, actions } = planHub(testnet, hubSnapshot(observed, clustersOf(of)))
  return carriedOut({ ...plan, actions }, observed, 0)
}

test('all sets stop at once and resume at once, and no edit meanwhile touches the ledger', async () => {
  await fc.assert(
    fc.property(anyTestnet, anyTestnet, (first, other) => {
      const before = running(first)
      const stopped = reconciled(edited(first, { suspend: true }), before)
      const suspended = setsOf(before).map((set) => ({ ...set, suspend: true }))
      assert.deepEqual(setsOf(stopped), suspended)
      const meanwhile = edited(other, { suspend: true, image: first.spec.image })
      assert.deepEqual(setsOf(reconciled(meanwhile, stopped, first)), suspended)
      assert.deepEqual(setsOf(reconciled(first, stopped)), setsOf(before))
    }),
  )
})

test('a suspension waits while there are two generations or a fault, and while the testnet is paused', () => {
  const before = running(testnetWith({ shards: 1 }))
  const scaled = testnetWith({ shards: 2 })
  const both = carriedOut(planTestnet(scaled, before), before, 0)
  assert.equal(both.generations.length, 2)
  const { isSuspended, resharding } = planTestnet(edited(scaled, { suspend: true }), both)
  assert.deepEqual([isSuspended, resharding?.phase], [false, 'standby'])
  const broken = { ...before, hasFaults: true }
  assert.equal(planTestnet(testnetWith({ shards: 1, suspend: true }), broken).isSuspended, false)
  const paused = testnetWith({ shards: 1, suspend: true, paused: true })
  assert.equal(planTestnet(paused, before).isSuspended, false)
})

test('a suspension waits while only its pod keeps the data of a deleted claim', () => {
  const observed = { ...running(testnetWith({})), hasDeletedClaims: true }
  assert.equal(planTestnet(testnetWith({ suspend: true }), observed).isSuspended, false)
})

test('while a testnet is suspended its ttl runs, and its idleAfter does not', () => {
  const observed = { ...running(testnetWith({})), ageMs: 7_200_000, idleMs: 7_200_000 }
  const endingOf = (spec: object) => planTestnet(testnetWith(spec), observed).ending
  assert.match(endingOf({ idleAfter: '1h' }) ?? '', /idleAfter/)
  assert.equal(endingOf({ idleAfter: '1h', suspend: true }), null)
  assert.match(endingOf({ ttl: '1h', suspend: true }) ?? '', /ttl/)
})

test('the removal of a suspended testnet goes on although its ttl is raised', () => {
  const suspended = testnetWith({ shards: 2, suspend: true, ttl: '9h' })
  const stopped = reconciled(suspended, running(testnetWith({ shards: 2 })))
  const actionsWith = (sets: number) => {
    const generations = stopped.generations.map((each) => {
      return { ...each, isEnding: true, shards: each.shards.slice(0, sets) }
    })
    return planTestnet(suspended, { ...stopped, generations }).actions.map(({ kind }) => kind)
  }
  assert.deepEqual([actionsWith(1), actionsWith(0)], [['removeShard'], ['removeNetwork']])
})
