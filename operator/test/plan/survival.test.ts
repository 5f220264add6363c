import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { Testnet } from '../../src/api/index.ts'
import { planFreshNetwork } from '../../src/plan/network/network-plan.ts'
import { planShardSets } from '../../src/plan/network/shard-plan.ts'
import {
  countValidatorsPerPlace,
  warnOfFatalMachineLoss,
  judgeOutageSurvival,
  summariseOutageSurvival,
} from '../../src/plan/status/survival.ts'

/** The Shards of a testnet whose validator `n` of each shard runs on the nth machine and zone. */
function place(spec: object, machines: readonly string[], zones: readonly string[] = []) {
  const metadata = { name: 'demo' }
  const kind = 'Testnet'
  const desired = Testnet.parse({ apiVersion: 'shardnet.dev/v1alpha1', kind, metadata, spec })
  return planShardSets(desired, planFreshNetwork(desired, 1)).map((plan) => {
    const { start, count } = plan.ordinals
    const here = (names: readonly string[]) =>
      countValidatorsPerPlace(Array.from({ length: count }, (_, index) => names[start + index]))
    const status = { machines: here(machines), zones: here(zones) }
    return { plan, status, isReported: true, ageMs: 0 }
  })
}

function summarise(...placement: Parameters<typeof place>): string {
  return summariseOutageSurvival(
    judgeOutageSurvival(place(...placement)) ?? assert.fail('no shards'),
  )
}

const spreadOver = (names: string) => {
  return {
    placement: { spread: 'Validators', clusters: names.split('').map((name) => ({ name })) },
  }
}
const FOUR = ['m1', 'm2', 'm3', 'm4']

test('a shard survives the loss of a place that has at most f of its validators', () => {
  assert.equal(summarise({}, FOUR), 'machine: yes, zone: unknown, cluster: no')
  assert.equal(summarise({}, FOUR, ['x', 'y', 'z', 'x']), 'machine: yes, zone: no, cluster: no')
  assert.equal(summarise(spreadOver('abc'), FOUR, FOUR), 'machine: yes, zone: yes, cluster: no')
  // Nodes of two clusters may have one name, and two clusters may lie in one zone.
  const same = ['m', 'm', 'm', 'm']
  assert.equal(summarise(spreadOver('abcd'), same, same), 'machine: yes, zone: no, cluster: yes')
})

test('the warning names the machine whose loss would stop a shard', () => {
  assert.equal(
    warnOfFatalMachineLoss(place({}, ['m1', 'm2', 'm3', 'm2'])),
    'The loss of node m2 would stop shard 0: it has 2 of its validators, and at most 1 may fail.',
  )
  assert.equal(warnOfFatalMachineLoss(place({}, FOUR)), null)
})

test('where seats are drawn, validators of different shards on one machine count together', () => {
  assert.match(summarise({ shards: 2 }, FOUR), /^machine: yes/)
  assert.match(summarise({ shards: 2, genesis: { keys: 'Distributed' } }, FOUR), /^machine: no/)
})

test('a missing Shard makes the answer unknown', () => {
  assert.equal(judgeOutageSurvival(place({ shards: 2 }, FOUR).slice(1))?.machine, 'unknown')
})

test('the answer on zones agrees with a count of all validators, although lists are cut', async () => {
  const zones = fc.array(fc.nat(14).map(String), { minLength: 4, maxLength: 31 })
  const property = fc.property(zones, fc.constantFrom('a', 'ab', 'abcd'), (names, clusters) => {
    const spec = { shards: 1, validatorsPerShard: names.length, ...spreadOver(clusters) }
    const most = Math.max(...[...Map.groupBy(names, String).values()].map(({ length }) => length))
    const answer = judgeOutageSurvival(place(spec, names, names))?.zone
    if (answer !== 'unknown') assert.equal(answer === 'yes', 3 * most < names.length)
    else assert.ok(clusters.length > 1 && new Set(names).size > 8)
  })
  await fc.assert(property)
})
