import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createWorld } from '../src/adversary/byzantine-world.ts'
import { drawWorldPlan } from '../src/world/world-plan.ts'

test('some worlds of three shards or more forward their bundles, and no others', () => {
  const plans = Array.from({ length: 1_000 }, (_, seed) => drawWorldPlan(seed))
  const forwarding = plans.filter(({ isForwarding }) => isForwarding === true)
  assert.ok(forwarding.length >= 10 && forwarding.every(({ shards }) => shards >= 3))
})

test('forwarded messages all arrive under loss, past a Byzantine validator in every shard', () => {
  const changes = {
    kind: 'liveness',
    byzantine: 'forgers',
    targetHeight: 10,
    isFrozen: false,
  } as const
  const plan = drawWorldPlan(3, { ...changes, shards: 4, size: 4, hasTableFilling: false })
  const { violation, faults } = createWorld({
    ...plan,
    isForwarding: true,
    faultPhaseMs: 12_000,
    network: { ...plan.network, dropRate: 0.1 },
    load: { ...plan.load, pauseMs: 2_000, crossShare: 0.9, silentFromMs: null },
  }).run()
  assert.equal(violation, null, violation?.message)
  for (const outcome of ['send', 'arrived', 'offRoute', 'badSignature'])
    assert.ok((faults[`routed bundle: ${outcome}`] ?? 0) > 0, outcome)
})
