import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nextRateOf, partnerOf, planLargeScale, runLargeScale } from '@shardnet/large-scale/parts'
import { renderReport } from '@shardnet/load-generator'
import { compareSample } from '../src/large-scale/compare.ts'
import { performLargeScale } from '../src/large-scale/task.ts'
import { parseOptions } from '../src/run/options.ts'

async function perform(words: string) {
  const { task } = parseOptions(words.split(' '))
  assert.ok(task.kind === 'largeScale')
  const lines: string[] = []
  const result = await performLargeScale(task, (line) => lines.push(line))
  return { ...result, text: lines.join('\n') }
}

test('in latency and the busiest thread, a sample is within 5 % of the whole run', async () => {
  // Enough shards for paced bundles, and members for the rules of large committees. With half of
  // the transfers crossing, the p50 of all would lie in the gap between the two kinds.
  const choices = { shards: 9, size: 17, rate: 900, crossShare: 0.7, loadMs: 18_000 }
  const run = (wholeShards: number) =>
    runLargeScale(planLargeScale({ ...choices, blockIntervalMs: 500, wholeShards }))
  const [sample, all] = [await run(2), await run(9)]
  const differences = compareSample(sample, all)
  for (const [name, shareMax] of [
    ['p50 ms', 0.05],
    ['p50 ms inside a shard', 0.05],
    ['p50 ms across shards', 0.05],
    ['busiest main thread, %', 0.05],
    // Among stand-ins, members fetch a third more bundles, and each fetch wakes two of them.
    ['cores of a validator', 0.1],
  ] as const) {
    const difference = differences.find(({ figure }) => figure === name)
    assert.ok(difference && Math.abs(difference.share) < shareMax, JSON.stringify(differences))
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

test('partnerOf is its own inverse for every whole shard', () => {
  for (const wholeShards of [1, 2, 3, 4]) {
    const plan = planLargeScale({ shards: 12, size: 4, wholeShards })
    for (let other = wholeShards; other < plan.shards; other++)
      for (let shard = 0; shard < wholeShards; shard++)
        assert.equal(partnerOf(plan, partnerOf(plan, shard, other), other), shard)
  }
})

test('summary, result and report say that it is a sample', async () => {
  const { load, text } = await perform('--size 6x4 --whole 2 --rate 120 --for 2s --workers 1')
  assert.match(text, /^SIMULATED BY SAMPLING: 6 x 4/)
  assert.match(text, /3 times the rate in the 2 whole shards/)
  assert.equal(load.name, 'simulated sample of 2 shards of 6 x 4')
  assert.match(renderReport(load), /2 of 6 shards were simulated/)
  assert.deepEqual(
    [load.simulated, load.configuration.shards],
    [{ shards: 6, sampledShards: 2 }, 6],
  )
  assert.ok(Math.abs(load.offeredPerSecond - 120) < 40 && load.counts.sent < 120)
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
  for (const [words, error] of [
    ['--size 4x4 --whole 5', /--whole: expected at most 4, got 5/],
    ['--size 4x4 --whole 2 --routing xor', /--whole: expected all 4 shards/],
    ['--size 2x4 --compare', /--compare: expected --whole below/],
    ['--size 2x4 --calibrate', /--entries: expected less than 4/],
  ] as const)
    assert.throws(() => parseOptions(words.split(' ')), error)
})

function searchRate(first: number, guess: number, highest: number) {
  const range = { rateMin: 1, rateMax: 10_000_000, precision: 0.05 }
  const trials: { rate: number; outcome: 'met' | 'missed' }[] = []
  for (let rate: number | null = first; rate !== null; rate = nextRateOf(trials, range, guess))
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
  for (const guess of [26_000, 35_000])
    assert.equal(searchRate(100, guess, 30_000).trials.length, 5)
  assert.equal(searchRate(9, 0, 0).missed, 1)
  assert.equal(searchRate(9, 0, Infinity).carried, 10_000_000)
})

test('--search finds the rate that an uplink allows', async () => {
  // One entry sends 3 x 168 bytes for each transfer: 1 Mbit/s are fewer than 248 a second.
  const { plan, load, text } = await perform(
    '--size 1x4 --entries 1 --uplink 1 --interval 300ms --rate 140 --for 15s --search',
  )
  assert.ok(plan.rate > 190 && plan.rate < 265, text)
  assert.equal(load.counts.lost, 0)
  assert.match(text, /search +\d+\/s are carried\. \d+\/s missed .* Full: the uplink/)
})
