import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  COSTS,
  createLargeScaleGenesis,
  createThreadTallyAndDraws,
  type CrossFrame,
  FACTORS,
  type LargeScaleChoices,
  type LargeScaleResult,
  planLargeScale,
  buildLargeScaleResult,
  runLargeScale,
  ShardChain,
  ShardGroup,
  ShardRun,
  ShardTally,
  computeSyncWindowMs,
} from '../../src/parts/index.ts'
import { InputError } from '@shardnet/node/config'

const END = {
  startedAt: new Date(0),
  elapsedMs: 0,
  violations: [],
  hits: [],
  effort: { workers: 1, wallSeconds: 0, processorSeconds: 0, megabytes: 0 },
}

/** Runs the load on this thread, without a drain; `pass` decides which frames reach their shard. */
function runHere(choices: LargeScaleChoices, pass = (_frame: CrossFrame) => true) {
  const plan = planLargeScale(choices)
  const groups = Array.from(
    { length: plan.wholeShards },
    (_, at) => new ShardGroup({ plan, shards: [at] }),
  )
  let frames: readonly CrossFrame[] = []
  for (let endMs = 0; endMs < plan.loadMs;) {
    endMs = Math.min(endMs + computeSyncWindowMs(plan), plan.loadMs)
    const reports = groups.map((group, at) =>
      group.run({ endMs, frames: frames.filter(({ to }) => to.shard === at) }),
    )
    assert.deepEqual(
      reports.flatMap(({ violation }) => violation ?? []),
      [],
    )
    frames = reports.flatMap((report) => report.frames).filter(pass)
  }
  const outcomes = groups.map((group) => group.outcome())
  const outcome = {
    ...(outcomes[0] ?? assert.fail()),
    shards: outcomes.flatMap(({ shards }) => shards),
  }
  return { outcome, ...buildLargeScaleResult(plan, outcomes, END) }
}

function figuresOf({ effort: _effort, figures: _unjudged, load, ...figures }: LargeScaleResult) {
  return { ...figures, load: { ...load, startedAt: null, latency: load.latency.bins } }
}

test('forwarded bundles take more frames, and none is refused', () => {
  const [direct, xor] = (['direct', 'xor'] as const).map((routing) =>
    runHere({ shards: 5, size: 4, rate: 50, crossShare: 1, loadMs: 2_000, routing }),
  )
  assert.ok(direct && xor)
  assert.ok((xor.frames['import'] ?? 0) > 1.1 * (direct.frames['import'] ?? Infinity))
  assert.ok(xor.load.counts.committed > 0.7 * direct.load.counts.committed)
  assert.ok(Object.keys(xor.refusals).every((name) => !name.startsWith('routed bundle')))
})

test('one and two threads give the same result, in which every transfer counts once', async () => {
  const plan = planLargeScale({ shards: 3, size: 17, rate: 300, loadMs: 1_000 })
  const [one, two] = await Promise.all([1, 2].map((workers) => runLargeScale(plan, { workers })))
  assert.ok(one !== undefined && two !== undefined)
  assert.deepEqual([one.effort.workers, two.effort.workers], [1, 2])
  assert.deepEqual(figuresOf(two), figuresOf(one))
  const { sent, committed, failed, lost } = one.load.counts
  assert.ok(sent > 250 && sent < 350, `${sent} sent`)
  assert.deepEqual([committed, failed, lost], [sent, 0, 0])
  assert.deepEqual(one.load.safety.findings, [])
})

test('a cross-shard transfer counts as committed only with its credit, but in the 2018 count without it', () => {
  const choices = { shards: 2, size: 4, rate: 200, crossShare: 1, loadMs: 3_000 }
  const cut = runHere(choices, () => false)
  assert.equal(cut.load.counts.committed, 0)
  assert.equal(cut.load.latency.summary, null)
  assert.ok((cut.load.counting.style2018?.perSecond ?? 0) > 0, 'the debits were executed')
  const { load, outcome, trace } = runHere(choices)
  const credited = outcome.shards.flatMap(({ totalIn }) => totalIn).reduce((sum, one) => sum + one)
  assert.ok(load.counts.committed > 150 && load.counts.committed <= credited)
  assert.notEqual(trace, cut.trace)
})

test('a block is reported when the member after the f fastest has executed it', () => {
  const plan = planLargeScale({ shards: 1, size: 7 })
  const genesis = createLargeScaleGenesis(plan)
  const run = new ShardRun(plan, genesis, 0)
  run.runUntil(2_000)
  const [hash] = run.chain.log.final
  const logged = hash && run.chain.log.answer({ kind: 'proposal', hash })
  assert.ok(hash && logged?.kind === 'proposal')
  const tally = new ShardTally(plan, createThreadTallyAndDraws(plan, [0]), 0)
  const chain = new ShardChain(genesis, 0, tally, plan.outboxWindow)
  const proposal = { ...logged.proposal, body: { batches: [], imports: [] } }
  const effect = { kind: 'commit', hash, proposal, certificate: null } as const
  for (const times of [[12, 11], [19, 13], [25]]) {
    chain.commit(effect).doneAtMs.push(...times)
    chain.settle(20)
  }
  assert.deepEqual(
    tally.blocks.map(({ atMs }) => atMs),
    [13],
  )
  assert.throws(
    () => chain.commit({ ...effect, hash: genesis.networkId }),
    /two blocks at height 1/,
  )
})

test('shards make their blocks out of step, over the whole time between two blocks', () => {
  const choices = { shards: 8, size: 4, rate: 400, loadMs: 4_000 }
  const { shards } = runHere({ ...choices, blockIntervalMs: 300, delayMs: 100 }).outcome
  const timesMs = shards.flatMap(({ blocks }) => blocks.map(({ atMs }) => atMs))
  const lateMs = timesMs.filter((atMs) => atMs > 2_000).toSorted((a, b) => a - b)
  const longestMs = Math.max(...lateMs.map((atMs, at) => atMs - (lateMs[at - 1] ?? atMs)))
  // A shard has a block every 400 ms: its interval and one delay.
  assert.ok(lateMs.length > 30 && longestMs < 400 / 3, `${longestMs} ms without any block`)
})

test('money that appears violates an invariant', () => {
  const { plan, outcome } = runHere({ shards: 1, size: 4, loadMs: 1_000 })
  const shards = outcome.shards.map((shard) => ({ ...shard, balances: shard.balances + 1n }))
  const { safety } = buildLargeScaleResult(plan, [{ ...outcome, shards }], END).load
  assert.equal(safety.kind, 'failed')
  assert.match(safety.findings.join(), /the supply is \d+1, not \d+0/)
})

test('overload is not steady, and the resource that is full is named', () => {
  const base = { shards: 1, size: 4, rate: 1_000, loadMs: 15_000 }
  const easy = runHere({ ...base, loadMs: 45_000 }).load
  assert.deepEqual([easy.steadyState.kind, easy.bottleneck.kind], ['steady', 'none'])
  assert.ok(Math.abs(easy.committedPerSecond - 1_000) < 60)
  // Each bound follows from a cost: the CPU time of a transfer, and 3 x 168 bytes from one entry.
  const cores = 0.745 * (FACTORS.clients * COSTS.checkTransactionMs + COSTS.executeMs)
  const cases = [
    { change: { cores }, limit: 'cpu', rateMax: 745 },
    { change: { sharedCores: 4 * cores }, limit: 'cpu', rateMax: 745 },
    { change: { uplinkMbit: 2, entries: 1 }, limit: 'network', rateMax: 500 },
  ]
  for (const { change, limit, rateMax } of cases) {
    const { load } = runHere({ ...base, ...change })
    assert.deepEqual([load.steadyState.kind, load.bottleneck.kind], ['notSteady', limit])
    const rate = load.counts.committed / 15
    assert.ok(rate > 0 && rate < rateMax, `${rate}/s at ${limit}`)
  }
})

test('a size beyond memory is refused with the estimate', async () => {
  const run = runLargeScale(planLargeScale({ shards: 112, size: 370, wholeShards: 112 }), {
    megabytesMax: 1_000,
  })
  await assert.rejects(run, (error) => {
    assert.ok(error instanceof InputError)
    assert.match(error.message, /112x370 .* about \d{4} MB of memory, and 1000 MB are free/)
    return true
  })
})

/** All validators are at one site, and the clients at another. */
function sitesOf(validatorsMs: number, clientsMs: number) {
  const delaysMs = [
    [validatorsMs, clientsMs],
    [clientsMs, 0],
  ]
  return { delaysMs, ofValidators: [0, 1].map(() => [0, 0, 0, 0]), ofClients: 1 }
}

const LIGHT = { shards: 2, size: 4, rate: 100, loadMs: 12_000 }

test('distant clients wait a round trip longer, and all their transfers count', async () => {
  const [near, far] = await Promise.all(
    [0, 300].map((clientsMs) => {
      const plan = planLargeScale({ ...LIGHT, loadMs: 4_000, sites: sitesOf(20, clientsMs) })
      return runLargeScale(plan, { workers: 1 })
    }),
  )
  assert.ok(near && far)
  assert.deepEqual(far.load.counts, near.load.counts)
  const longerMs =
    (far.load.latency.byKind[0]?.summary.p50Ms ?? NaN) -
    (near.load.latency.byKind[0]?.summary.p50Ms ?? NaN)
  assert.ok(Math.abs(longerMs - 600) < 50, `${longerMs} ms longer`)
})
