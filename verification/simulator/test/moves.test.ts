import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runScript } from '../src/reconfigure/director.ts'
import { MOVE_SCENARIOS } from '../src/reconfigure/move-scenarios.ts'
import { parseOptions } from '../src/run/options.ts'
import { isForkSeed, planOfSeed } from '../src/run/seed-rule.ts'

const SEEDS = process.env['SHARDNET_EXHAUSTIVE'] === undefined ? 1 : 30

for (const [name, script] of Object.entries(MOVE_SCENARIOS))
  test(`no invariant breaks, and all vote again, when ${name}`, () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { violation } = runScript(seed, script)
      assert.equal(violation, null, `seed ${seed}: ${violation?.message}`)
    }
  })

test('all seeds of --reconfigure reconfigure, some of them reshard, and no other seed changes', () => {
  const { task } = parseOptions(['--reconfigure', '--seeds', '500'])
  assert.ok(task.kind === 'seeds')
  const plans = Array.from({ length: task.count }, (_, at) => planOfSeed(task.first + at))
  assert.ok(plans.every(({ seed, reconfigureEveryMs }) => reconfigureEveryMs && !isForkSeed(seed)))
  assert.ok(plans.some(({ reshard }) => reshard !== undefined))
  assert.ok(plans.every((_, seed) => planOfSeed(seed).reconfigureEveryMs === undefined))
})
