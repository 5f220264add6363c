import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  computeLightLoadCpuBudget,
  computeLoadCpuBudget,
  Pace,
} from '../../src/runtime/consensus/pace.ts'
import type { Timing } from '@shardnet/protocol/consensus'
import { Cluster } from '@shardnet/protocol/testing'

test('the pause is that of the genesis while blocks are cheap, and grows with what they cost', () => {
  const stretches = [
    [50, 2],
    [50, 12],
    [50, 100],
    [200, 100],
    [1_000, 100],
  ].map(([intervalMs = 0, costMs = 0]) => {
    const pace = new Pace(intervalMs, 1)
    for (let block = 0; block < 200; block++) {
      for (let member = 0; member < 4; member++) pace.spend(member, costMs / 4)
      pace.onBlock(0)
    }
    return pace.stretch.toFixed(1)
  })
  assert.deepEqual(stretches, ['1.0', '3.8', '6.0', '1.5', '1.0'])
})

test('at light load the pause follows the processor budget, between the genesis and the usual pause', () => {
  const pausesMs = [2, 30, 5_000].map((spentMs) => {
    const pace = new Pace(10, 1)
    for (let block = 0; block < 200; block++) {
      for (let member = 0; member < 4; member++) pace.spend(member, 2)
      // Now and then a block follows a rest, or a collection of garbage.
      pace.onBlock(block % 5 === 0 ? 60_000 : spentMs)
    }
    return [false, true].map((isCrowded) => Math.round(10 * pace.lightStretch(isCrowded))).join()
  })
  assert.deepEqual(pausesMs, ['10,10', '30,30', '128,300'])
})

test('four validators on two cores get under half a core for a few transfers, and their share for many', () => {
  const transferBytes = 168
  assert(4 * computeLoadCpuBudget(0, 4) < 0.5)
  assert.equal(computeLoadCpuBudget(100 * transferBytes, 4), computeLoadCpuBudget(0, 4))
  assert(computeLoadCpuBudget(400 * transferBytes, 4) > computeLightLoadCpuBudget(2 / 4))
})

test('a large committee keeps the budget of its machines at light load', () => {
  assert(computeLoadCpuBudget(0, 64) > computeLightLoadCpuBudget(2))
})

test('f members cannot lengthen the block interval, however much CPU time their messages cost', () => {
  const stretchWith = (floodMs: number): number => {
    const pace = new Pace(50, 2)
    for (let block = 0; block < 200; block++) {
      for (let member = 0; member < 7; member++) pace.spend(member, member < 2 ? floodMs : 1)
      pace.onBlock(0)
    }
    return pace.stretch
  }
  assert.equal(stretchWith(100), stretchWith(1))
})

test('validators that are told to go slower make fewer blocks, and order as much', () => {
  const blocksAt = (stretch: number): number => {
    const cluster = new Cluster(4, 5)
    for (const index of cluster.machines.keys()) cluster.feed(index, { kind: 'paced', stretch })
    for (let i = 0; i < 100; i++) {
      cluster.pack(i % 4, `${i}`)
      cluster.run(50)
    }
    const { blocks, tip } = cluster.machine(0).replica
    const { lastSequence = [] } = blocks.get(tip.hash)?.ordering ?? {}
    const ordered = lastSequence.reduce((sum, last) => sum + last, 0)
    assert(ordered >= 90, `${ordered} batches of 100`)
    return cluster.checkAgreement()
  }
  const usual = blocksAt(1)
  const slow = blocksAt(4)
  assert(slow < usual / 2, `${slow} and ${usual} blocks`)
})

const TIMINGS: Readonly<Record<string, Partial<Timing>>> = {
  'the default timeout': {},
  'a timeout below its pause': { viewTimeoutMs: 200, idleBlockIntervalMs: 100, networkDelayMs: 10 },
}

for (const [name, changes] of Object.entries(TIMINGS))
  test(`a member on a slower machine has a block in each of its turns, with ${name}`, () => {
    const cluster = new (class extends Cluster {
      override optionsOf(self: number) {
        const options = super.optionsOf(self)
        return { ...options, timing: { ...options.timing, ...changes } }
      }
    })(4, 5)
    cluster.delayEvenly(5)
    for (const [seat, costMs] of [3, 3, 100, 3].entries()) {
      const pace = new Pace(cluster.optionsOf(seat).timing.blockIntervalMs, 1)
      for (let block = 0; block < 200; block++) {
        for (let member = 0; member < 4; member++) pace.spend(member, costMs / 4)
        pace.onBlock(0)
      }
      cluster.feed(seat, { kind: 'paced', stretch: pace.stretch })
    }
    for (let i = 0; i < 400; i++) {
      cluster.pack(i % 4, `${i}`)
      cluster.run(20)
    }
    const { tip } = cluster.machine(0).replica
    assert(tip.height > 40, `${tip.height} blocks`)
    assert.equal(tip.view - tip.height, 0, 'views without a block')
  })
