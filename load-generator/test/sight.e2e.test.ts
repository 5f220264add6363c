import { type OpenStream, openWebSocketStream } from '@shardnet/node/follow'
import assert from 'node:assert/strict'
import { describe, test, type TestContext } from 'node:test'
import { must } from '@shardnet/protocol/primitives'
import { planOpenLoop, buildRunConfiguration } from '../src/engine/run.ts'
import type { LoadProgress } from '../src/engine/send-loop.ts'
import { PartReport, buildGeneratorReport, mergeGeneratorFigures } from '../src/runs/part-report.ts'
import { formatVerdictMessage } from '../src/result/verdict-shape.ts'
import { type LoadOptions, runLoad, measureLoadShare, runSearch } from '../src/runs/runs.ts'
import { judgeRun } from '../src/verdict/verdict.ts'
import { type FakeOptions, fakeTestnet } from './fake-testnet.ts'
import { ledgerTestnet } from './ledger-load.ts'

/** Shards of four, of which a load knows the first `given` of each. */
async function withExposed(t: TestContext, given: number, fake: Partial<FakeOptions> = {}) {
  const testnet = await fakeTestnet(t, fake)
  const options: LoadOptions = {
    network: testnet.network,
    targets: testnet.targets.filter(({ validator }) => validator < given),
    workload: { profile: 'payments', crossShard: 0.4, fee: 1, validityHeights: 9_000, seed: 7 },
    arrivals: { process: 'constant', schedule: [{ rate: 50, forMs: 1_500 }] },
    criteria: {
      committedPerSecondMin: null,
      p99MaxMs: null,
      blockGapMaxMs: null,
      steady: false,
      lostMax: 0,
      failedShareMax: 0,
    },
    pauses: { unansweredMs: 500, acknowledgedMs: 1_000, lostMs: 50, refusedMs: 100 },
    signal: new AbortController().signal,
    warmUpMs: 0,
  }
  return { testnet, options }
}

/** Takes each step once, in order, when its condition holds. */
function steps(...all: (readonly [(progress: LoadProgress) => boolean, () => unknown])[]) {
  return (progress: LoadProgress): void => {
    if (all[0]?.[0](progress) === true) void all.shift()?.[1]()
  }
}
const atOnce = () => true

describe('a load whose validators do not all answer', { concurrency: true }, () => {
  test('with f + 1 given and one gone, nothing is lost and the run is undecided', async (t) => {
    const { testnet, options } = await withExposed(t, 2)
    const onProgress = steps([atOnce, () => testnet.validator(1, 1).stop()])
    const { counts, verdict } = judgeRun(
      await runLoad({ ...options, onProgress, drainMsMax: 3_000 }),
    )
    assert.equal(verdict.kind, 'undecided', formatVerdictMessage(verdict))
    assert.match(verdict.reasons[0] ?? '', /^Shard 1 was not .* 1 of the 2 .* and it needs 2$/)
    assert.equal(counts.unobserved + counts.committed, counts.sent)
  })

  test('a validator that claims a seat or a configuration without a proof is sent nothing', async (t) => {
    const { testnet, options } = await withExposed(t, 4)
    Object.assign(testnet.validator(0, 0), { claims: { validator: 1 }, busyLeft: 1 })
    Object.assign(testnet.validator(1, 0), { claims: { configuration: 7 }, busyLeft: 1 })
    const { counts, admission } = await runLoad(options)
    assert.deepEqual([counts.committed, admission.busy], [counts.scheduled, 0])
  })

  test('silent validators make a run undecided; a stalled shard that answers makes it fail', async (t) => {
    const run = async (isSilent: boolean) => {
      const { testnet, options } = await withExposed(t, 4)
      const interrupt = (): void => {
        testnet.standing.add(1)
        for (const index of [0, 1, 2, 3]) testnet.validator(1, index).isPaused = isSilent
      }
      // Nothing is sent again, so that only probes make a validator speak.
      const pauses = { unansweredMs: 60_000, acknowledgedMs: 60_000, lostMs: 50, refusedMs: 100 }
      const onProgress = steps([atOnce, interrupt])
      return runLoad({ ...options, pauses, onProgress, drainMsMax: 9_000 }).then(judgeRun)
    }
    const [silent, standing] = await Promise.all([run(true), run(false)])
    assert.deepEqual([silent.verdict.kind, silent.counts.lost], ['undecided', 0])
    assert.partialDeepStrictEqual(silent.unseen, [{ shard: 1, answered: 0, untilMs: null }])
    assert.deepEqual([standing.verdict.kind, standing.counts.unobserved], ['failed', 0])
  })

  test('one of f + 1 that is stuck leaves the shard unobserved, although it answers', async (t) => {
    const { options } = await withExposed(t, 2)
    const openStream: OpenStream = (target, handlers) =>
      openWebSocketStream(target, {
        onClosed: () => handlers.onClosed(),
        onFrame: (frame) => {
          const isStuck = target.shard === 1 && target.validator === 1
          const isBlock = frame.kind === 'event' || frame.kind === 'eventDigest'
          handlers.onFrame(
            isStuck && isBlock ? { kind: 'eventMissing', height: 1, lowestHeight: 1 } : frame,
          )
        },
      })
    const { counts, verdict } = judgeRun(
      await runLoad({ ...options, openStream, drainMsMax: 9_000 }),
    )
    assert.deepEqual([verdict.kind, counts.lost], ['undecided', 0])
    assert.match(formatVerdictMessage(verdict), /2 of the 2 .* but fewer than 2 reported the same/)
  })

  test('two generators with 2f + 1 addresses per shard pass although one validator of each is down', async (t) => {
    const { testnet, options } = await withExposed(t, 3)
    await testnet.validator(0, 0).stop()
    const onProgress = steps([atOnce, () => testnet.validator(1, 0).stop()])
    const [first, second] = await Promise.all(
      [0, 1].map((index) => measureLoadShare({ ...options, onProgress }, { index, of: 2 })),
    )
    const report = PartReport.parse(
      JSON.parse(JSON.stringify(buildGeneratorReport(must(second, 'a part')))),
    )
    const request = buildRunConfiguration(options, planOpenLoop(options))
    const { counts, verdict } = judgeRun(
      mergeGeneratorFigures(request, must(first, 'a part'), [report]),
    )
    const unmet = verdict.criteria.filter(({ outcome }) => outcome !== 'met')
    assert.deepEqual(
      unmet.map(({ name }) => name),
      // The load is too short to tell whether it was carried.
      ['safety', 'carried'],
      formatVerdictMessage(verdict),
    )
    assert.equal(counts.committed, testnet.executedOk.size)
  })

  test('a validator that was down at first takes the place of one that goes', async (t) => {
    const { testnet, options } = await withExposed(t, 2)
    const late = testnet.validator(0, 2)
    await late.stop()
    const swap = () => Promise.all([late.start(), testnet.validator(0, 0).stop()])
    const unplaced = [`127.0.0.1:${late.port}`]
    const { counts } = await runLoad({ ...options, unplaced, onProgress: steps([atOnce, swap]) })
    assert.equal(counts.committed, counts.scheduled)
  })

  test('a generator catches up on more blocks than it holds reports for', async (t) => {
    const { testnet, options } = await withExposed(t, 2, { shards: 1, blockMs: 5 })
    let height = 0
    testnet.onEvent = (event) => (height = event.height)
    const exposed = testnet.validator(0, 1)
    const { counts } = await runLoad({
      ...options,
      onProgress: steps(
        [atOnce, () => exposed.stop()],
        [({ heights: [seen = 0] }) => height > seen + 600, () => exposed.start()],
      ),
    })
    assert.equal(counts.committed, counts.scheduled)
  })

  test('transactions in flight at an interruption count as not observed, not as lost', async (t) => {
    const { testnet, options } = await withExposed(t, 4)
    const stop = new AbortController()
    const onProgress = steps(
      [atOnce, () => (testnet.isStalled = true)],
      [({ inFlight }) => inFlight > 10, () => stop.abort()],
    )
    const { counts } = await runLoad({ ...options, onProgress, signal: stop.signal })
    assert.deepEqual([counts.lost, counts.unobserved > 0], [0, true])
  })

  test('a search on accounts without money ends at once, and says so', async (t) => {
    const { optionsOf } = await ledgerTestnet(t, { balance: 40 })
    const objective = { p50MaxMs: null, p99MaxMs: null, committedShareMin: 0.98 }
    const plan = { rateMin: 50, rateMax: 400, trialMs: 1_000, trialsMax: 9, precision: 0.05 }
    const { verdict, search } = judgeRun(
      await runSearch({
        ...optionsOf({}),
        search: { objective, ...plan },
      }),
    )
    assert.deepEqual([verdict.kind, search?.limit], ['failed', 'spoilt'])
    assert.match(verdict.reasons[0] ?? '', /failed: INSUFFICIENT \(the accounts have too little/)
  })
})
