import assert from 'node:assert/strict'
import { test } from 'node:test'
import { refusalCode } from '@shardnet/client/rpc'
import type { LoadProgress } from '../src/engine/send-loop.ts'
import { resolveCriteria, CriteriaSpec } from '../src/analysis/criteria.ts'
import { chooseEntryCount, chooseEntrySeats } from '../src/counting/entries.ts'
import { runLoad, runSaturation, runSearch, type LoadOptions } from '../src/runs/runs.ts'
import { LoadResult } from '../src/result/result.ts'
import { judgeRun } from '../src/verdict/verdict.ts'
import { fakeTestnet, type FakeTestnet } from './fake-testnet.ts'

const PAUSES = { unansweredMs: 800, acknowledgedMs: 1_500, lostMs: 50, refusedMs: 100 }

function load(testnet: FakeTestnet, overrides: Partial<LoadOptions> = {}): Promise<LoadResult> {
  return runLoad({
    network: testnet.network,
    targets: testnet.targets,
    workload: {
      profile: 'payments',
      crossShard: 0.4,
      accounts: 'uniform',
      payloadBytes: 0,
      fee: 1,
      validityHeights: 1_000,
      seed: 7,
    },
    arrivals: { process: 'poisson', schedule: [{ rate: 300, forMs: 1_500 }] },
    criteria: resolveCriteria(CriteriaSpec.parse({})),
    signal: new AbortController().signal,
    pauses: PAUSES,
    ...overrides,
  }).then(judgeRun)
}

test('a run against four honest validators a shard commits every transaction once', async (t) => {
  const testnet = await fakeTestnet(t)
  const heights: number[] = []
  const result = await load(testnet, {
    onProgress: (progress) => heights.push(progress.heights[0] ?? 0),
  })
  assert.deepEqual(LoadResult.parse(result), result)
  assert.equal(result.counts.lost, 0)
  assert.equal(result.counts.committed, result.counts.scheduled)
  assert.equal(result.counts.committed, testnet.executedOk.size)
  assert.ok(
    result.counts.scheduled > 350 && result.counts.scheduled < 550,
    `${result.counts.scheduled}`,
  )
  const share = result.counts.committedCrossShard / result.counts.committed
  assert.ok(share > 0.3 && share < 0.5, `${share}`)
  assert.equal(result.verdict.kind, 'passed')
  assert.ok((result.latency.summary?.p50Ms ?? 0) >= 5)
  assert.deepEqual(
    result.latency.byKind.map(({ kind, legs }) => [kind, legs?.means.length, legs?.clampedShare]),
    [
      ['inside', 2, 1],
      ['across', 4, 1],
    ],
    'the blocks of this testnet are dated 1970, so all their times are clamped',
  )
  // Progress is told by the clock, so a busy machine tells it less often.
  assert.ok(heights.length > 1, 'progress is told more than once')
})

test('a Byzantine validator that sends the whole events is outvoted and replaced', async (t) => {
  const testnet = await fakeTestnet(t, { byzantine: [0] })
  const result = await load(testnet)
  assert.equal(result.counts.lost, 0)
  assert.equal(result.counts.committed, result.counts.scheduled)
})

test('one validator lies and one is down: the f + 1 others are enough', async (t) => {
  const testnet = await fakeTestnet(t, { byzantine: [1] })
  await testnet.validator(0, 2).stop()
  const result = await load(testnet)
  assert.equal(result.counts.lost, 0)
  assert.equal(result.counts.committed, result.counts.scheduled)
})

test('a load gets past the entries of a large shard, if all are down or die under it', async (t) => {
  const testnet = await fakeTestnet(t, { validatorsPerShard: 40 })
  const entries = chooseEntrySeats(40, chooseEntryCount(40, 150))
  const stop = (shard: number) =>
    Promise.all(entries.map((seat) => testnet.validator(shard, seat).stop()))
  await stop(0)
  const result = await load(testnet, { onProgress: at(300, () => void stop(1)) })
  assert.ok(result.admission.connectionsLost >= entries.length)
  assert.ok(result.admission.resent > 0)
  assert.equal(result.counts.lost, 0)
  assert.equal(result.counts.committed, result.counts.scheduled)
  everyNonceOnceAndInItsWindow(testnet)
})

test('a validator that restarts during the load costs no transaction', async (t) => {
  const testnet = await fakeTestnet(t)
  let restart = Promise.resolve()
  const onProgress = at(300, () => void (restart = restartLater(testnet, [0], 400)))
  const result = await load(testnet, { onProgress })
  await restart
  assert.equal(result.counts.lost, 0)
  assert.equal(result.counts.committed, result.counts.scheduled)
  assert.ok(result.admission.connectionsLost >= 2)
  assert.ok(result.admission.resent > 0)
  everyNonceOnceAndInItsWindow(testnet)
})

test('all validators die at once and come back: the load goes on and nothing is lost', async (t) => {
  const testnet = await fakeTestnet(t)
  let restart = Promise.resolve()
  const onProgress = at(300, () => void (restart = restartLater(testnet, [0, 1, 2, 3], 500)))
  const result = await load(testnet, { onProgress })
  await restart
  assert.equal(result.counts.lost, 0)
  assert.equal(result.counts.committed, result.counts.scheduled)
  assert.equal(result.counts.committed, testnet.executedOk.size)
  everyNonceOnceAndInItsWindow(testnet)
})

test('the progress has each latency once, and the age of what waits in a stall', async (t) => {
  const testnet = await fakeTestnet(t)
  testnet.isStalled = true
  const seen: LoadProgress[] = []
  await load(testnet, {
    onProgress: (progress) => {
      seen.push(progress)
      if (progress.elapsedMs >= 750) testnet.isStalled = false
    },
  })
  const stalled = seen.find(({ elapsedMs }) => elapsedMs >= 750) ?? assert.fail('no progress')
  // Arrivals are spread evenly, so they have waited half of the time on average.
  const share = stalled.inFlightAgeMs / stalled.elapsedMs
  assert.ok(share > 0.35 && share < 0.75, `${share}`)
  const last = seen.at(-1) ?? assert.fail('no progress')
  assert.ok(last.committed > 0)
  const latenciesMs = seen.flatMap(({ samples }) => Object.values(samples.latenciesMs).flat())
  assert.equal(latenciesMs.length, last.committed)
  assert.ok(Math.max(...latenciesMs) > 600)
  assert.equal(seen.flatMap(({ samples }) => samples.latenessesMs).length, last.sent)
})

test('a stall of the testnet shows in the latency of what was scheduled meanwhile', async (t) => {
  const testnet = await fakeTestnet(t)
  testnet.isStalled = true
  const onProgress = at(750, () => (testnet.isStalled = false))
  const result = await load(testnet, { warmUpMs: 0, onProgress })
  const summary = result.latency.summary
  assert.ok(summary !== null)
  // At least 750 of 1,500 ms are stalled: half of all wait, evenly up to all of it. Counted from
  // the actual sending after the stall, or by a client that waits for answers, p90 would be that of
  // a block.
  assert.ok(summary.maxMs > 600, `${summary.maxMs}`)
  assert.ok(Number(summary.p90Ms) > 400, `${summary.p90Ms}`)
})

test('a generator that is late says so, and its lateness is part of the latency', async (t) => {
  const testnet = await fakeTestnet(t)
  const onProgress = at(500, () => {
    const until = performance.now() + 600
    while (performance.now() < until);
  })
  const criteria = {
    committedPerSecondMin: 1,
    p99MaxMs: null,
    blockGapMaxMs: null,
    lostMax: 0,
    failedShareMax: 0,
    steady: true,
  }
  const result = await load(testnet, { warmUpMs: 0, onProgress, criteria })
  assert.ok((result.generator.lateness?.maxMs ?? 0) > 500)
  // Four tenths of the arrivals fall into the pause: counted from the actual sending they would
  // look quick.
  assert.ok((result.latency.summary?.p90Ms ?? 0) > 300)
  assert.equal(result.generator.wasLimit, true)
  assert.equal(result.verdict.kind, 'generatorLimited')
})

test('a testnet that stops for good loses what was in flight, and the run fails', async (t) => {
  const testnet = await fakeTestnet(t)
  const onProgress = at(700, () => (testnet.isStalled = true))
  const result = await load(testnet, { drainMsMax: 500, onProgress })
  assert.ok(result.counts.lost > 0)
  assert.equal(result.counts.lost + result.counts.committed, result.counts.sent)
  assert.equal(result.verdict.kind, 'failed')
})

test('one validator that refuses everything with a lasting code ends no transaction', async (t) => {
  const testnet = await fakeTestnet(t)
  testnet.validator(0, 1).refuseWith = refusalCode.BAD_SIGNATURE
  const result = await load(testnet)
  assert.equal(result.counts.refused, 0)
  assert.equal(result.counts.committed, result.counts.scheduled)
  assert.ok((result.admission.refusalsByCode['BAD_SIGNATURE'] ?? 0) > 0)
})

test('f + 1 validators that refuse with a lasting code end a transaction as refused', async (t) => {
  const testnet = await fakeTestnet(t)
  for (const validator of [0, 1, 2, 3])
    testnet.validator(0, validator).refuseWith = refusalCode.BAD_SIGNATURE
  const result = await load(testnet)
  assert.ok(result.counts.refused > 0)
  assert.deepEqual(Object.keys(result.counts.refusedByCode), ['BAD_SIGNATURE'])
  assert.equal(result.counts.refused + result.counts.committed, result.counts.sent)
  assert.equal(result.verdict.kind, 'failed')
  assert.match(result.verdict.reasons[0] ?? '', /^\d+ refused: BAD_SIGNATURE /)
})

test('a validator that is paused, connection and all, is passed by after a while', async (t) => {
  const testnet = await fakeTestnet(t)
  const paused = testnet.validator(0, 1)
  paused.isPaused = true
  let ignored = 0
  const schedule = [{ rate: 200, forMs: 5_000 }]
  const result = await load(testnet, {
    arrivals: { process: 'poisson', schedule },
    onProgress: at(4_000, () => (ignored = paused.ignored)),
  })
  assert.equal(result.counts.committed, result.counts.scheduled)
  assert.ok(ignored > 0 && result.admission.resent > 0, 'at first its accounts wait for it')
  assert.equal(paused.ignored, ignored, 'in the end they do not')
})

test('BUSY is counted and the same bytes are sent again after the pause', async (t) => {
  const testnet = await fakeTestnet(t)
  for (const validator of [0, 1, 2, 3]) testnet.validator(0, validator).busyLeft = 3
  const result = await load(testnet)
  assert.ok(result.admission.busy >= 12)
  assert.ok(result.admission.resent > 0)
  assert.equal(result.counts.committed, result.counts.scheduled)
})

test('too few accounts for the rate: the generator says that it was the limit', async (t) => {
  const testnet = await fakeTestnet(t, { accountsPerShard: 2, blockMs: 400 })
  const result = await load(testnet, {
    arrivals: { process: 'constant', schedule: [{ rate: 2_000, forMs: 1_000 }] },
    criteria: {
      committedPerSecondMin: 10,
      p99MaxMs: null,
      blockGapMaxMs: null,
      lostMax: 0,
      failedShareMax: 0,
      steady: true,
    },
  })
  assert.equal(result.generator.wasLimit, true)
  assert.equal(result.verdict.kind, 'generatorLimited')
  assert.equal(result.counts.lost, 0)
  everyNonceOnceAndInItsWindow(testnet)
})

test('a stall that uses up the room in flight is not blamed on the generator', async (t) => {
  const testnet = await fakeTestnet(t, { accountsPerShard: 2 })
  testnet.isStalled = true
  const result = await load(testnet, {
    arrivals: { process: 'constant', schedule: [{ rate: 400, forMs: 3_000 }] },
    criteria: resolveCriteria(CriteriaSpec.parse({ committedPerSecondMin: 10 })),
    onProgress: at(2_600, () => (testnet.isStalled = false)),
  })
  assert.equal(result.generator.wasHeldBack, true)
  assert.notEqual(result.bottleneck.kind, 'generator')
  const { kind, reasons, notes } = result.verdict
  // It is overloaded unless the queue commits in the schedule's last moments.
  assert.match(kind, /^(overloaded|notSteady)$/)
  assert.match([...reasons, ...notes].join(), /testnet left so many transactions open/)
})

test('an interrupted run reports what was measured', async (t) => {
  const testnet = await fakeTestnet(t)
  const abort = new AbortController()
  const onProgress = at(700, () => abort.abort())
  const result = await load(testnet, {
    arrivals: { process: 'poisson', schedule: [{ rate: 300, forMs: 60_000 }] },
    signal: abort.signal,
    onProgress,
  })
  assert.equal(result.interrupted, true)
  assert.equal(result.verdict.kind, 'aborted')
  assert.ok(result.counts.committed > 0)
  assert.equal(result.counts.lost, 0)
  assert.ok(result.window.toMs < 60_000)
})

test('a testnet of another network is refused in one sentence', async (t) => {
  const testnet = await fakeTestnet(t)
  const network = {
    ...testnet.network,
    networkId: testnet.network.networkId.replace(/^../, '00') as never,
  }
  await assert.rejects(load(testnet, { network }), { name: 'LoadError', code: 'wrongNetwork' })
})

test('saturation keeps the asked number in flight and counts everything', async (t) => {
  const testnet = await fakeTestnet(t)
  const result = await runSaturation({
    network: testnet.network,
    targets: testnet.targets,
    workload: {
      profile: 'payments',
      crossShard: 0,
      accounts: 'zipf',
      payloadBytes: 0,
      fee: 1,
      validityHeights: 1_000,
      seed: 3,
    },
    criteria: resolveCriteria(CriteriaSpec.parse({})),
    signal: new AbortController().signal,
    transactions: 3_000,
    inFlightMax: 200,
    warmUpMs: 50,
    forMsMax: 600_000,
  })
  assert.equal(result.counts.committed, 3_000)
  assert.ok(Math.max(...result.series.inFlight) <= 200)
  everyNonceOnceAndInItsWindow(testnet)
})

test('with signsMore, a saturation run continues beyond the transactions signed in advance', async (t) => {
  const testnet = await fakeTestnet(t)
  const enough = new AbortController()
  const result = await runSaturation({
    network: testnet.network,
    targets: testnet.targets,
    workload: {
      profile: 'payments',
      crossShard: 0,
      accounts: 'uniform',
      payloadBytes: 0,
      fee: 1,
      validityHeights: 1_000,
      seed: 4,
    },
    criteria: resolveCriteria(CriteriaSpec.parse({})),
    signal: enough.signal,
    transactions: 200,
    signsMore: true,
    inFlightMax: 200,
    warmUpMs: 0,
    forMsMax: 600_000,
    onProgress: ({ committed }) => (committed > 600 ? enough.abort() : undefined),
  })
  assert.ok(result.counts.committed > 600)
  everyNonceOnceAndInItsWindow(testnet)
})

/** Does something once when the run's own clock has passed a time. */
function at(elapsedMs: number, act: () => void): (progress: LoadProgress) => void {
  let isDone = false
  return (progress) => {
    if (isDone || progress.elapsedMs < elapsedMs) return
    isDone = true
    act()
  }
}

async function restartLater(
  testnet: FakeTestnet,
  validators: readonly number[],
  downMs: number,
): Promise<void> {
  const all = [0, 1].flatMap((shard) =>
    validators.map((validator) => testnet.validator(shard, validator)),
  )
  // No block takes what they have: it dies with them.
  testnet.isStalled = true
  await Promise.all(all.map((validator) => validator.whenPooled()))
  await Promise.all(all.map((validator) => validator.stop()))
  testnet.isStalled = false
  await new Promise((resolve) => setTimeout(resolve, downMs))
  await Promise.all(all.map((validator) => validator.start()))
}

/**
 * The order in which a payer's nonces executed never left the window of 64 that validators accept.
 */
function everyNonceOnceAndInItsWindow(testnet: FakeTestnet): void {
  for (const nonces of testnet.noncesSeen.values()) {
    const done = new Set<number>()
    let base = 0
    for (const nonce of nonces) {
      assert.ok(nonce >= base && nonce < base + 64, `nonce ${nonce} with base ${base}`)
      assert.ok(!done.has(nonce), 'no two transactions have one nonce')
      done.add(nonce)
      while (done.has(base)) base += 1
    }
  }
}

test('the trials of a search continue with the nonces that the one before left', async (t) => {
  const { network, targets } = await fakeTestnet(t, { accountsPerShard: 4 })
  const objective = { p50MaxMs: null, p99MaxMs: null, committedShareMin: 0.1 }
  const { search, counts } = await runSearch({
    network,
    targets,
    workload: { profile: 'payments', fee: 1, validityHeights: 1_000, seed: 7 },
    criteria: resolveCriteria(CriteriaSpec.parse({})),
    signal: new AbortController().signal,
    search: {
      objective,
      rateMin: 50,
      rateMax: 400,
      trialMs: 1_000,
      trialsMax: 2,
      precision: 0.05,
    },
    overload: null,
    drainMsMax: 10_000,
  })
  assert.equal(search?.trials.length, 2)
  assert.ok(counts.sent > 0)
  assert.equal(counts.committed, counts.sent)
})

test('an overload goes on to its end when the nonce windows cannot hold it in advance', async (t) => {
  const { network, targets } = await fakeTestnet(t, { accountsPerShard: 4 })
  const objective = { p50MaxMs: null, p99MaxMs: null, committedShareMin: 0.1 }
  const { search } = await runSearch({
    network,
    targets,
    workload: { profile: 'payments', fee: 1, validityHeights: 100_000, seed: 7 },
    criteria: resolveCriteria(CriteriaSpec.parse({})),
    signal: new AbortController().signal,
    process: 'constant',
    search: { objective, rateMin: 50, rateMax: 100, trialMs: 1_000, trialsMax: 2, precision: 0.05 },
    overload: { beforeMs: 0, factor: 20, forMs: 1_000, ordinaryShare: 1, afterMs: 3_000 },
    drainMsMax: 10_000,
  })
  const { knee, overload } = search ?? assert.fail()
  const offered = (overload?.afterOfferedPerSecond ?? 0) / (knee?.value ?? 0)
  assert.ok(offered > 0.75 && offered < 1.25, `${offered} of the knee is offered afterwards`)
  assert.ok((overload?.goodputAfterPerSecond ?? 0) > 0)
})
