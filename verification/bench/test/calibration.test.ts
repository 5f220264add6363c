import assert from 'node:assert/strict'
import { test } from 'node:test'
import { planLargeScale } from '@shardnet/model/parts'
import { calibrate } from '../src/calibration/calibrate.ts'

const skip = process.platform !== 'linux'
const choices = { shards: 2, size: 17, wholeShards: 1, rate: 100, blockIntervalMs: 925 }

test("a real validator executes a simulated shard's blocks", { skip }, async () => {
  const plan = planLargeScale({ ...choices, loadMs: 7_000, warmUpMs: 0 })
  const { all, groups, blocks } = await calibrate(plan, () => {})
  // From the third on they have batches, and bundles that a stand-in has signed.
  assert.ok(blocks >= 6, `${blocks} blocks`)
  for (const { simulated, replayed } of [all, groups.validators, groups.clients])
    assert.ok(simulated > 0 && replayed > 0)
})

test('a member that would have to propose is not recorded', { skip }, async () => {
  const plan = planLargeScale({ ...choices, size: 5, entries: 1, loadMs: 10_000 })
  await assert.rejects(
    calibrate(plan, () => {}),
    /would propose after \d s/,
  )
})
