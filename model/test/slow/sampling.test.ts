import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  chooseNextTrialRate,
  findSimulatedReceiverShard,
  planLargeScale,
  runLargeScale,
} from '../../src/parts/index.ts'
import type { LargeScaleResult } from '../../src/result.ts'

test('in latency and CPU time, a sample is within 5 % of the whole run', async () => {
  // Enough shards for paced bundles, and members for the rules of large committees. With half of
  // the transfers crossing, the p50 of all would lie in the gap between the two kinds.
  const choices = { shards: 9, size: 17, rate: 900, crossShare: 0.7, loadMs: 18_000 }
  const run = (wholeShards: number) =>
    runLargeScale(planLargeScale({ ...choices, blockIntervalMs: 500, wholeShards }))
  const sample = await run(2)
  const all = await run(9)
  const figures: readonly ((run: LargeScaleResult) => number | null | undefined)[] = [
    ({ load }) => load.latency.summary?.p50Ms,
    ({ load }) => load.latency.byKind[0]?.summary.p50Ms,
    ({ load }) => load.latency.byKind[1]?.summary.p50Ms,
    ({ load }) => load.simulated?.usage.threadShareMax,
    ({ load }) => load.simulated?.usage.cores,
  ]
  for (const read of figures) {
    const share = (read(sample) ?? NaN) / (read(all) ?? NaN) - 1
    assert.ok(Math.abs(share) < 0.05, `${String(read)}: ${share}`)
  }
  assert.ok(sample.steps < 0.3 * all.steps)
})

test('through stand-ins every transfer commits once, with any number of threads', async () => {
  const plan = planLargeScale({ shards: 7, size: 4, wholeShards: 3, rate: 700, loadMs: 1_000 })
  const [one, two] = await Promise.all([1, 2].map((workers) => runLargeScale(plan, { workers })))
  assert.ok(one && two)
  assert.equal(one.trace, two.trace)
  const { sent, committed, failed, lost } = one.load.counts
  assert.ok(sent > 250 && sent < 350, `${sent} sent`)
  assert.deepEqual([committed, failed, lost], [sent, 0, 0])
  assert.deepEqual(one.load.safety.findings, [])
})

test('a stand-in proves messages that take several bundles', async () => {
  const choices = { shards: 2, size: 4, wholeShards: 1, rate: 12_000, crossShare: 1 }
  const plan = planLargeScale({ ...choices, loadMs: 2_000, blockIntervalMs: 1_000 })
  const { load, refusals } = await runLargeScale(plan)
  assert.equal(load.counts.committed, load.counts.sent)
  assert.deepEqual(
    Object.keys(refusals).filter((name) => name.includes(' bad')),
    [],
  )
})

test('findSimulatedReceiverShard is its own inverse for every whole shard', () => {
  for (const wholeShards of [1, 2, 3, 4]) {
    const plan = planLargeScale({ shards: 12, size: 4, wholeShards })
    for (let other = wholeShards; other < plan.shards; other++)
      for (let shard = 0; shard < wholeShards; shard++)
        assert.equal(
          findSimulatedReceiverShard(plan, findSimulatedReceiverShard(plan, shard, other), other),
          shard,
        )
  }
})

test('only large networks are sampled by default, and never those with XOR routing', () => {
  const sizes = [
    { shards: 20, size: 100 },
    { shards: 21, size: 100 },
    { shards: 21, size: 100, routing: 'xor' },
  ] as const
  assert.deepEqual(
    sizes.map((choices) => planLargeScale(choices).wholeShards),
    [20, 2, 21],
  )
})

function searchRate(first: number, guess: number, highest: number) {
  const range = { rateMin: 1, rateMax: 10_000_000, precision: 0.05 }
  const trials: { rate: number; outcome: 'met' | 'missed' }[] = []
  for (
    let rate: number | null = first;
    rate !== null;
    rate = chooseNextTrialRate(trials, range, guess)
  )
    trials.push({ rate, outcome: rate <= highest ? 'met' : 'missed' })
  const rates = trials.map(({ rate }) => rate)
  const carried = Math.max(0, ...rates.filter((rate) => rate <= highest))
  return { carried, missed: Math.min(...rates.filter((rate) => rate > highest)), trials }
}

test('a search encloses the highest rate within 5 % from any guess, and soon from a good one', () => {
  for (const highest of [1, 7, 1_000, 123_456])
    for (const first of [1, 500, 1_000_000])
      for (const guess of [0, 900, 5_000_000]) {
        const { carried, missed } = searchRate(first, guess, highest)
        assert.ok(carried > 0 && missed <= Math.max(carried + 1, 1.05 * carried))
      }
  for (const guess of [28_000, 32_000])
    assert.equal(searchRate(100, guess, 30_000).trials.length, 4)
  assert.equal(searchRate(9, 0, 0).missed, 1)
  assert.equal(searchRate(9, 0, Infinity).carried, 10_000_000)
})
