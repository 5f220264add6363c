import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createWorld } from '../src/adversary/lying-world.ts'
import { drawWorldPlan } from '../src/world/world-plan.ts'

test('some worlds of three shards or more forward their bundles, and no others', () => {
  const plans = Array.from({ length: 1_000 }, (_, seed) => drawWorldPlan(seed))
  const forwarding = plans.filter(({ isForwarding }) => isForwarding === true)
  assert.ok(forwarding.length >= 10 && forwarding.every(({ shards }) => shards >= 3))
})

test('forwarded messages all arrive under loss, past a liar in every shard', () => {
  const changes = { kind: 'liveness', liars: 'forgers', heightsAim: 10, isFrozen: false } as const
  const plan = drawWorldPlan(3, { ...changes, shards: 4, size: 4, isCrowded: false })
  const { violation, faults } = createWorld({
    ...plan,
    isForwarding: true,
    stormMs: 6_000,
    network: { ...plan.network, dropRate: 0.1 },
    load: { ...plan.load, pauseMs: 2_000, crossShare: 0.9, silentFromMs: null },
  }).run()
  assert.equal(violation, null, violation?.message)
  for (const fate of ['send', 'arrived', 'offRoute', 'badSignature'])
    assert.ok((faults[`envelope: ${fate}`] ?? 0) > 0, fate)
})
