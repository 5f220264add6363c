import assert from 'node:assert/strict'
import { test } from 'node:test'
import { FaultPlan } from '../../src/api/index.ts'
import { goldenTestnet } from '../../src/objects/golden.ts'
import { faultName } from '../../src/objects/load-faults.ts'
import { planFault, problemsOfSelector } from '../../src/plan/fault-plan.ts'
import { stepsHere } from '../../src/plan/fault-place.ts'
import { networkPlanOf } from '../../src/plan/network-plan.ts'
import { shardPlansOf } from '../../src/plan/shard-plan.ts'

test('a selector may name any shard of the testnet, however few of them run in this cluster', () => {
  const fault = FaultPlan.parse({ action: 'kill', selector: { shards: [3] } })
  const here = [{ shard: 3, size: 4, proposer: null }]
  assert.deepEqual(problemsOfSelector(fault, here, 4), [])
  const [problem] = problemsOfSelector(fault, here, 3)
  assert.equal(problem?.path, 'selector.shards[0]')
})

test('of a shard that is spread only what runs in this cluster is hit from here', () => {
  const testnet = goldenTestnet()
  const plans = shardPlansOf(testnet, networkPlanOf(testnet, 1)).slice(0, 1)
  const parts = plans.map((plan) => ({ ...plan, ordinals: { start: 1, count: 2 } }))
  const committees = parts.map(({ shard }) => ({ shard, size: 4, proposer: null }))
  const { steps } = planFault('f', FaultPlan.parse({ action: 'pause', for: '1s' }), committees)
  assert.equal(steps.length, 4)
  const validators = stepsHere(steps, parts).map(({ target }) => target.validator)
  assert.deepEqual(validators, [1, 2])
})

test('faults of load tests whose names begin alike have names of their own, which a name has room for', () => {
  const long = 'a-load-with-quite-a-long-name-'
  const names = [`${long}1`, `${long}2`, 'short'].flatMap((name) =>
    [0, 1].map((index) => faultName(name, index)),
  )
  assert.equal(new Set(names).size, names.length)
  assert.ok(names.every((name) => name.length <= 32 && /^[a-z][-a-z0-9]*[a-z0-9]$/.test(name)))
  assert.equal(faultName('short', 0), 'short-fault-0')
})
