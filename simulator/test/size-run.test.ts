import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseArguments } from '../src/run/arguments.ts'
import { InputError } from '../src/run/input-error.ts'
import { runSize } from '../src/size/run-size.ts'
import { ShardChain } from '../src/size/shard-chain.ts'
import type { CrossFrame } from '../src/size/shard-context.ts'
import { ShardGroup } from '../src/size/shard-group.ts'
import { ShardRun } from '../src/size/shard-run.ts'
import { createSizeGenesis } from '../src/size/size-genesis.ts'
import { planSizeRun, type SizeChoices, windowMsOf } from '../src/size/size-plan.ts'
import { resultOf, type SizeResult } from '../src/size/size-result.ts'
import { SLICE_MS, Tally } from '../src/size/tally.ts'
import { trendOf } from '../src/size/trend.ts'

const EFFORT = {
  workers: 1,
  simulatedSeconds: 0,
  wallSeconds: 0,
  processorSeconds: 0,
  megabytes: 0,
  estimatedMegabytes: 0,
}

/** Runs the load on this thread, without a drain; `pass` decides which frames reach their shard. */
function runHere(choices: SizeChoices, pass = (_frame: CrossFrame) => true) {
  const plan = planSizeRun(choices)
  const group = new ShardGroup({ plan, shards: [...Array(plan.shards).keys()] })
  let frames: readonly CrossFrame[] = []
  for (let endMs = 0; endMs < plan.loadMs;) {
    endMs = Math.min(endMs + windowMsOf(plan), plan.loadMs)
    const report = group.run({ endMs, frames })
    assert.equal(report.broken, null)
    frames = report.frames.filter(pass)
  }
  const shards = group.outcomes()
  return { plan, shards, result: resultOf(plan, shards, { effort: EFFORT, broken: [] }) }
}

function figuresOf({ effort: _effort, ...figures }: SizeResult) {
  return figures
}

function linesOf(words: string): readonly string[] {
  try {
    parseArguments(words.split(' '))
  } catch (error) {
    assert.ok(error instanceof InputError)
    return error.lines
  }
  return []
}

test('one and two threads give the same result, in which every transfer counts once', async () => {
  const plan = planSizeRun({ shards: 3, size: 17, rate: 300, loadMs: 1_000 })
  const [one, two] = await Promise.all([1, 2].map((workers) => runSize(plan, { workers })))
  assert.ok(one !== undefined && two !== undefined)
  assert.deepEqual([one.effort.workers, two.effort.workers], [1, 2])
  assert.deepEqual(figuresOf(two), figuresOf(one))
  const { sent } = one.counts
  assert.ok(sent > 250 && sent < 350, `${sent} sent`)
  assert.deepEqual(one.counts, { sent, committed: sent, failed: 0, unfinished: 0 })
  assert.deepEqual(one.broken, [])
})

test('a cross-shard transfer counts only with its credit; 2018 counted both halves', () => {
  const choices = { shards: 2, size: 4, rate: 200, crossShare: 1, loadMs: 3_000 }
  const cut = runHere(choices, () => false).result
  assert.equal(cut.counts.committed, 0)
  assert.equal(cut.p50Ms, null)
  assert.ok(cut.style2018PerSecond > 0, 'the debits were executed')
  const { result, shards } = runHere(choices)
  const credited = shards.flatMap(({ totalIn }) => totalIn).reduce((sum, amount) => sum + amount)
  assert.ok(result.counts.committed > 200 && result.counts.committed <= credited)
  assert.notEqual(result.trace, cut.trace)
})

test('a block is reported when the member after the f fastest has executed it', () => {
  const plan = planSizeRun({ shards: 1, size: 7 })
  const genesis = createSizeGenesis(plan)
  const run = new ShardRun(plan, genesis, 0)
  run.runUntil(1_000)
  const [hash] = run.chain.log.final
  const logged = hash && run.chain.log.answer({ kind: 'proposal', hash })
  assert.ok(hash && logged?.kind === 'proposal')
  const reportedAtMs: number[] = []
  const tally = new Tally(plan)
  tally.onReported = (_event, atMs) => void reportedAtMs.push(atMs)
  const chain = new ShardChain(genesis, 0, tally)
  const proposal = { ...logged.proposal, body: { batches: [], imports: [] } }
  const effect = { kind: 'commit', hash, proposal, certificate: null } as const
  for (const times of [[12, 11], [19, 13], [25]]) {
    chain.commit(effect).doneAtMs.push(...times)
    chain.settle()
  }
  assert.deepEqual(reportedAtMs, [13])
  assert.throws(
    () => chain.commit({ ...effect, hash: genesis.networkId }),
    /two blocks at height 1/,
  )
})

test('money that appears breaks a promise', () => {
  const { plan, shards } = runHere({ shards: 1, size: 4, loadMs: 1_000 })
  const richer = shards.map((shard) => ({ ...shard, balances: shard.balances + 1n }))
  const { broken } = resultOf(plan, richer, { effort: EFFORT, broken: [] })
  assert.match(broken.join(), /the supply is \d+1, not \d+0/)
})

test('overload is not steady, and the resource that is full is named', () => {
  const base = { shards: 1, size: 4, rate: 1_000, loadMs: 9_000 }
  const easy = runHere(base).result
  assert.deepEqual([easy.steadiness, easy.limit], ['steady', 'offeredRate'])
  assert.ok(Math.abs(easy.committedPerSecond - 1_000) < 60)
  // Each bound follows from a price: 0.094 ms a transfer, and 3 x 168 bytes from one entry.
  const cases = [
    { change: { cores: 0.07 }, limit: 'processor', rateMax: 745 },
    { change: { sharedCores: 0.28 }, limit: 'processor', rateMax: 745 },
    { change: { uplinkMbit: 2, entries: 1 }, limit: 'uplink', rateMax: 500 },
  ]
  for (const { change, limit, rateMax } of cases) {
    const { result } = runHere({ ...base, ...change })
    assert.deepEqual([result.steadiness, result.limit], ['notSteady', limit])
    const rate = result.counts.committed / 9
    assert.ok(rate > 0 && rate < rateMax, `${rate}/s at ${limit}`)
  }
})

test('a run that stops committing late in its window is not steady', () => {
  const { plan, shards, result } = runHere({ shards: 1, size: 4, rate: 200, loadMs: 18_000 })
  assert.equal(result.steadiness, 'steady')
  for (const { counts } of shards) counts.committedSeries.fill(0, 15_000 / SLICE_MS)
  const stopped = resultOf(plan, shards, { effort: EFFORT, broken: [] })
  assert.deepEqual([stopped.steadiness, stopped.limit], ['notSteady', 'waiting'])
})

test('the ups and downs of blocks are no trend, and growth among them is one', () => {
  const blocks = Array.from({ length: 48 }, (_, slice) => 1_000 * (slice % 8))
  assert.ok(trendOf(blocks).slope > 20 && !trendOf(blocks).isCertain)
  assert.ok(trendOf(blocks.map((backlog, slice) => backlog + 150 * slice)).isCertain)
})

test('a size beyond memory is refused with the estimate', async () => {
  const run = runSize(planSizeRun({ shards: 112, size: 370 }), { megabytesMax: 1_000 })
  await assert.rejects(run, (error) => {
    assert.ok(error instanceof InputError)
    assert.match(error.message, /--size: 112x370 .* about \d{4} MB of memory, and 1000 MB are free/)
    return true
  })
})

test('flags of a size run become its plan, and every wrong one is named', () => {
  const { task } = parseArguments('--size=112x370 --rate 120000 --cross 50% --for 1m'.split(' '))
  assert.ok(task.kind === 'size')
  const choices = { shards: 112, size: 370, rate: 120_000, crossShare: 0.5, loadMs: 60_000 }
  assert.deepEqual(task.plan, planSizeRun(choices))
  const flagsOf = (words: string) => linesOf(words).map((line) => line.split(':')[0])
  assert.deepEqual(flagsOf('--size 2x3 --cross 0.5 --for 60 --rate --machine toString --trace'), [
    '--size',
    '--cross',
    '--for',
    '--rate',
    '--machine',
    '--trace',
  ])
  assert.deepEqual(flagsOf('--size 1x4 --cross 5% --entries 5 --warmup 1m --shared 2 --cores 1'), [
    '--cross',
    '--entries',
    '--warmup',
    '--shared',
  ])
})
