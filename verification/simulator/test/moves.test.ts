import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Random } from '@shardnet/protocol/primitives'
import { seatName } from '@shardnet/protocol/wire'
import { NetworkFaults } from '../src/faults/network-faults.ts'
import { nextMove, runScript, votesOf } from '../src/reconfigure/director.ts'
import { MOVE_SCENARIOS } from '../src/reconfigure/move-scenarios.ts'
import { runGenerations } from '../src/reshard/generations.ts'
import { parseOptions } from '../src/run/options.ts'
import { isForkSeed, planOfSeed, reconfigureSeedAt } from '../src/run/seed-rule.ts'

const SEEDS = process.env['SHARDNET_EXHAUSTIVE'] === undefined ? 1 : 30

for (const [name, script] of Object.entries(MOVE_SCENARIOS))
  test(`no invariant breaks, and all vote again, when ${name}`, () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { violation } = runScript(seed, script)
      assert.equal(violation, null, `seed ${seed}: ${violation?.message}`)
    }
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

test('who voted for a dealing only while its shard was stopped may drop the share', () => {
  assert.equal(runGenerations(planOfSeed(reconfigureSeedAt(2_714))).violation, null)
})

test('all seeds of --reconfigure reconfigure, some of them reshard, and no other seed changes', () => {
  const { task } = parseOptions(['--reconfigure', '--seeds', '500'])
  assert.ok(task.kind === 'seeds')
  const plans = Array.from({ length: task.count }, (_, at) => planOfSeed(task.first + at))
  assert.ok(plans.every(({ seed, reconfigureEveryMs }) => reconfigureEveryMs && !isForkSeed(seed)))
  assert.ok(plans.some(({ reshard }) => reshard !== undefined))
  assert.ok(plans.every((_, seed) => planOfSeed(seed).reconfigureEveryMs === undefined))
})
