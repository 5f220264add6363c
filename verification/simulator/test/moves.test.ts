import assert from 'node:assert/strict'
import { test } from 'node:test'
import { drawMoves } from '@shardnet/protocol/membership'
import { must, Random } from '@shardnet/protocol/primitives'
import { seatName } from '@shardnet/protocol/wire'
import { NetworkFaults } from '../src/faults/network-faults.ts'
import {
  cut,
  isVoting,
  nextMove,
  progress,
  runScript,
  type Script,
  votesOf,
} from '../src/reconfigure/director.ts'
import { MOVE_SCENARIOS } from '../src/reconfigure/move-scenarios.ts'
import { runGenerations } from '../src/reshard/generations.ts'
import { parseOptions } from '../src/run/options.ts'
import { isForkSeed, planOfSeed, reconfigureSeedAt } from '../src/run/seed-rule.ts'
import { drawFocusedPlan } from '../src/world/focused-plan.ts'
import type { World } from '../src/world/world.ts'
import { fillOutbox, LONG_OUTBOX_PLAN } from './long-outbox.ts'

const IS_EXHAUSTIVE = process.env['SHARDNET_EXHAUSTIVE'] !== undefined

for (const [name, script] of Object.entries(MOVE_SCENARIOS))
  test(`no invariant breaks, and all vote again, when ${name}`, () => {
    const seeds = IS_EXHAUSTIVE ? (name === 'one machine is lost' ? 100 : 30) : 1
    for (let seed = 1; seed <= seeds; seed++) {
      const { violation } = runScript(seed, script)
      assert.equal(violation, null, `seed ${seed}: ${violation?.message}`)
    }
  })

for (const [name, messages, cutFrom] of [
  ['messages whose acknowledgements were lost', 512, 1],
  ['a full window', LONG_OUTBOX_PLAN.outboxWindow, 0],
] as const)
  test(`shard 0 gets the newcomer that it needs while its outbox holds ${name}`, () => {
    let hasMoved = false
    function* script(world: World): Script {
      const cutOff = (shard: number) =>
        cut(world, world.machines[shard] ?? [], world.machines[1 - shard] ?? [])
      const mends = [cutOff(cutFrom)]
      yield* fillOutbox(world, messages)
      const drawn = () => world.machines[0]?.[0]?.process?.ledger.roots.next
      yield ['the first draw', () => drawn()?.number === 1]
      // Half of all draws move nobody, and no second one comes while the shards are cut apart.
      hasMoved = drawMoves(must(drawn(), 'it is drawn'), [4, 4]).length > 0
      if (!hasMoved) return
      const { number, first } = yield* nextMove(world)
      const [dead, ...alive] = first.stayers
      dead.crash('kill')
      mends.push(cutOff(1 - cutFrom))
      yield ['shard 0 hands over', () => alive.every((one) => one.configuration === number)]
      for (const mend of mends) mend()
      yield* progress(world, 1, dead)
    }
    for (let seed = 1; seed <= 20; seed++) {
      const { violation } = runScript(seed, script, null, LONG_OUTBOX_PLAN)
      assert.equal(violation, null, `seed ${seed}: ${violation?.message}`)
      if (hasMoved) return
    }
    assert.fail('no first draw moves anybody')
  })

test('a sleeping shard asks for a proof that it has missed, and wakes up for it', () => {
  function* script(world: World): Script {
    const { number, first, second } = yield* nextMove(world)
    // The leaver's own questions would tell shard 1 of the configuration.
    first.leaver.crash('kill')
    const mend = cut(world, first.stayers, [second.leaver, ...second.stayers])
    yield ['shard 0 hands over', () => first.stayers.every((one) => isVoting(one, number))]
    mend()
    const mendedMs = world.queue.nowMs
    yield ['shard 1 hands over', () => second.stayers.every((one) => one.configuration >= number)]
    assert.ok(world.queue.nowMs - mendedMs < 5_000)
  }
  const timing = { ...drawFocusedPlan(1, { faults: [] }).timing, sleepMs: 20_000 }
  const { violation } = runScript(1, script, null, { load: LONG_OUTBOX_PLAN.load, timing })
  assert.equal(violation, null, violation?.message)
})

test('a partition after a move cuts the links of those who sit in the shard now', (context) => {
  const { violation } = runScript(1, function* (world) {
    const { number, first, second } = yield* nextMove(world)
    yield* votesOf(second.leaver, number)
    const { plan, network, counts, checkers, machines, faultyMax } = world
    const targets = { plan, network, counts, checkers, machines, faultyMax }
    const faults = new NetworkFaults({ ...targets, adversariesOf: () => 0, later: () => {} })
    const { mock } = context.mock.method(network, 'impose')
    faults.partition('partition ring', 'ring', 0, new Random(1, 'partition'))
    assert.deepEqual(
      new Set(mock.calls[0]?.arguments[0].links.flat().map(seatName)),
      new Set([...first.stayers, second.leaver].map(({ id }) => seatName(id))),
    )
  })
  assert.equal(violation, null)
})

test('a member that voted for a contribution only while its shard was stopped may drop its share', () => {
  assert.equal(runGenerations(planOfSeed(reconfigureSeedAt(2_714))).violation, null)
})

test('late answers of one member do not count against requests to another', () => {
  assert.equal(runGenerations(planOfSeed(reconfigureSeedAt(827))).violation, null)
})

test('all seeds of --reconfigure reconfigure, some of them reshard, and no other seed moves anybody', () => {
  const { task } = parseOptions(['--reconfigure', '--seeds', '500'])
  assert.ok(task.kind === 'seeds')
  const plans = Array.from({ length: task.count }, (_, at) => planOfSeed(task.first + at))
  assert.ok(plans.every(({ seed, reconfigureEveryMs }) => reconfigureEveryMs && !isForkSeed(seed)))
  assert.ok(plans.some(({ reshard }) => reshard !== undefined))
  assert.ok(plans.every((_, seed) => !planOfSeed(seed).reconfigureEveryMs))
})

test('drawn worlds make progress with f members dead in every shard, while keys are replaced', () => {
  const plans = Array.from({ length: 300 }, (_, at) => planOfSeed(1 + at))
  const seen = plans
    .filter(({ lostKeysShare }) => lostKeysShare === 0.5)
    .some((plan) => {
      const { violation, faults } = runGenerations(plan)
      assert.equal(violation, null, `seed ${plan.seed}: ${violation?.message}`)
      return 'frozen: dead' in faults && 'reconfigure: replaced keys' in faults
    })
  assert.ok(seen)
})
