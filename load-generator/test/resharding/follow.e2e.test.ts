import assert from 'node:assert/strict'
import { test } from 'node:test'
import { must } from '@shardnet/protocol/primitives'
import { decisionCode, drainRound, isStopped, type CommitEvent } from '@shardnet/protocol/wire'
import { planOpenLoop, buildRunConfiguration } from '../../src/engine/run.ts'
import {
  PartReport,
  buildGeneratorReport,
  mergeGeneratorFigures,
} from '../../src/runs/part-report.ts'
import { runLoad, measureLoadShare, runSearch } from '../../src/runs/runs.ts'
import { planSearch, resolveSearchRequest, SearchSpec } from '../../src/search/search-spec.ts'
import { groupFailures } from '../../src/verdict/failures.ts'
import { judgeRun } from '../../src/verdict/verdict.ts'
import { Generations, progressWatch, sumOf } from './generations.ts'

test('a load goes on from 2 to 4 to 3 shards, and every arrival is sent and counted once', async (t) => {
  const net = await Generations.start(t)
  const progress = progressWatch()
  const run = runLoad({ ...net.optionsOf(4_000), onProgress: progress.onProgress }).then(judgeRun)
  await net.afterOrdered(200)
  await net.drain(4)
  const paused = await progress.when(({ isPaused }) => isPaused)
  const later = await progress.when(({ scheduled }) => scheduled > paused.scheduled + 100)
  assert.equal(later.sent, paused.sent, 'arrivals wait, and are offered all the same')
  await net.inherit({ shards: 4, validatorsPerShard: 1 })
  await net.afterOrdered(300)
  await net.reshard(3)
  const result = await run
  const { stages, pauses } = net.mustAgreeWith(result)
  assert.equal(result.verdict.kind, 'passed', result.verdict.reasons.join('; '))
  const { scheduled, sent, failed, lost, expired } = result.counts
  assert.deepEqual(
    { scheduled, sent, failed, lost, expired },
    { scheduled: 1_200, sent: 1_200, failed: 0, lost: 0, expired: 0 },
  )
  assert.deepEqual(
    stages.map(({ networkId, shards, validatorsPerShard }) => [
      networkId,
      shards.length,
      validatorsPerShard,
    ]),
    net.all.map(({ network }) => [network.networkId, network.shards, network.validatorsPerShard]),
  )
  assert.ok(stages.every(({ shards }) => shards.every(({ committed }) => committed > 0)))
  for (const [i, { stage, outcome, fromMs, drainedMs, resumedMs, untilMs }] of pauses.entries()) {
    assert.deepEqual([stage, outcome], [i, 'resharded'])
    const times = [fromMs, drainedMs ?? -1, resumedMs ?? -1, untilMs]
    assert.deepEqual(
      times,
      times.toSorted((a, b) => a - b),
    )
  }
  const [first] = pauses
  assert.ok(first !== undefined && first.waited > 100)
  assert.ok((first.latencyMaxMs ?? 0) > 300, 'their latency counts from the schedule')
  assert.equal(result.generator.lateness?.count, sent - sumOf(pauses.map(({ waited }) => waited)))
  assert.equal(result.events.filter(({ kind }) => kind === 'pause').length, 2)
  assert.equal(result.admission.connectionsLost, 0)
})

test('deals and transfers that are under way are settled, timed out or signed again', async (t) => {
  const net = await Generations.start(t)
  const run = runLoad(net.optionsOf(2_000, { deals: 0.5 })).then(judgeRun)
  await net.afterOrdered(200)
  // Shard 0 opens escrows whose second deposits cannot come before the stop.
  net.newest.standing.add(1)
  await net.afterOrdered(40)
  const stopped = net.when(({ drain }) => isStopped(drain))
  const resharded = net.reshard(3)
  await stopped
  net.newest.standing.clear()
  await resharded
  const result = await run
  const [pause] = net.mustAgreeWith(result).pauses
  assert.equal(result.counts.lost, 0)
  assert.equal(result.counts.sent, 600)
  assert.equal(result.counts.expired, 0)
  assert.ok(pause?.signedAgain !== undefined && pause.signedAgain > 0)
  assert.ok(pause.dealsTimedOut > 0)
  assert.equal(pause.dealsTimedOut, result.counts.failedByCode['TIMED_OUT'])
  const settled = (index: number) =>
    sumOf(
      must(net.all[index]?.shards, 'ledgers').events.map(
        ({ decisions }) => decisions.filter(({ code }) => code === decisionCode.settled).length,
      ),
    )
  assert.ok(settled(1) > 0)
  assert.equal(result.counts.committedDeals, settled(0) + settled(1))
  assert.equal(result.verdict.kind, 'passed', result.verdict.reasons.join('; '))
})

/** Drains a network whose shard 1 holds transactions that it has not ordered. */
async function drainWithBacklog(net: Generations, shards: number, when: Promise<unknown>) {
  net.newest.standing.add(1)
  await when
  const stopped = net.when(({ drain }) => isStopped(drain))
  const drained = net.drain(shards)
  await stopped
  for (const seat of [0, 1, 2, 3]) net.newest.validator(1, seat).takePool()
  net.newest.standing.clear()
  await drained
}

test('what a drain leaves after the last arrival commits in the successor, late as that is', async (t) => {
  const net = await Generations.start(t)
  const progress = progressWatch()
  const options = { ...net.optionsOf(1_000, { validityHeights: 400 }), ...progress }
  const run = runLoad(options).then(judgeRun)
  await net.afterOrdered(100)
  await drainWithBacklog(
    net,
    3,
    progress.when(({ sent }) => sent === 300),
  )
  net.isHidden = true
  await net.inherit({ shards: 3, blockMs: 2 })
  await net.when(({ height }) => height > 400)
  net.isHidden = false
  const result = await run
  const [pause] = net.mustAgreeWith(result).pauses
  assert.deepEqual([result.counts.sent, result.counts.committed], [300, 300])
  assert.ok((pause?.signedAgain ?? 0) > 50 && pause?.waited === 0)
  const pausedMs = (pause.resumedMs ?? 0) - pause.fromMs
  assert.ok((pause.latencyMaxMs ?? 0) > pausedMs, 'latency counts from the first schedule')
})

test('a load that finds the successor a few blocks late still measures the pause by them', async (t) => {
  const net = await Generations.start(t, { shards: 1, blockMs: 200 })
  const run = runLoad(net.optionsOf(1_000))
  await net.afterOrdered(50)
  net.isHidden = true
  await net.reshard(1)
  await net.when(({ height }) => height === 3)
  net.isHidden = false
  const { resharding } = await run
  const [old = [], next = []] = net.all.map(({ shards }) => must(shards, 'ledgers').events)
  const stop = must(
    old.find(({ drain }) => isStopped(drain)),
    'a stop',
  )
  const open = must(
    next.find(({ height }) => height === 2),
    'a second block',
  )
  assert.equal(resharding?.pauses[0]?.lengthMs, open.timeMs - stop.timeMs)
})

test('an operation on a cell is signed again unless the cell has left its payer', async (t) => {
  const net = await Generations.start(t)
  const { workload, ...options } = net.optionsOf(2_000)
  const { fee, validityHeights, seed } = workload
  const cells = { profile: 'cells', cellsPerShard: 60_000, fee, validityHeights, seed } as const
  const run = runLoad({ ...options, workload: cells }).then(judgeRun)
  await net.afterOrdered(100)
  await drainWithBacklog(net, 4, net.afterOrdered(60))
  await net.inherit({ shards: 4 })
  const result = await run
  const [pause] = net.mustAgreeWith(result).pauses
  const { expired, refused, lost, failedByCode } = result.counts
  assert.deepEqual({ expired, refused, lost }, { expired: 0, refused: 0, lost: 0 })
  assert.ok((pause?.signedAgain ?? 0) > 0 && (failedByCode['CELL_MOVED'] ?? 0) > 0)
  assert.equal(result.verdict.kind, 'passed', result.verdict.reasons.join('; '))
})

test('a pause excuses no transaction that expires in it', async (t) => {
  const net = await Generations.start(t, { shards: 1, blockMs: 10 })
  const run = runLoad(net.optionsOf(600))
  await net.afterOrdered(100)
  await net.drain(2)
  await net.inherit({ shards: 2 })
  const figures = await run
  const overdue = { result: 'expired', count: 30, shards: [0] as number[] } as const
  const { fromMs, untilMs } = must(figures.resharding?.pauses[0], 'a pause')
  const counts = {
    ...figures.counts,
    expired: 30,
    overdue: [{ ...overdue, scheduledMs: fromMs, endedMs: untilMs }],
  }
  const failures = groupFailures({ ...figures, counts })
  assert.deepEqual(
    failures.map(({ kind, count }) => [kind, count]),
    [['unplanned', 30]],
  )
})

test('a cancelled attempt is a pause, after which the same bytes execute on the same network', async (t) => {
  const net = await Generations.start(t)
  const progress = progressWatch()
  const run = runLoad({ ...net.optionsOf(2_000), onProgress: progress.onProgress }).then(judgeRun)
  await net.afterOrdered(100)
  net.newest.standing.add(1)
  net.newest.request(1, 4)
  await progress.when(({ isPaused }) => isPaused)
  net.newest.request(1, null)
  await progress.when(({ isPaused }) => !isPaused)
  net.newest.standing.clear()
  const result = await run
  const { stages, pauses } = net.mustAgreeWith(result)
  assert.equal(stages.length, 1)
  assert.deepEqual(
    pauses.map(({ outcome, drainedMs }) => [outcome, drainedMs]),
    [['cancelled', null]],
  )
  assert.equal(result.counts.committed, 600)
  assert.equal(result.verdict.kind, 'passed')
})

test('validators that lie about a drain neither pause a load nor hold it back', async (t) => {
  const net = await Generations.start(t)
  const { newest } = net
  const byzantine = [newest.validator(0, 0), newest.validator(1, 0)]
  const claim = {
    attempt: 1,
    successor: newest.successorId,
    shards: 7,
    escrows: 0,
    overfullShard: null,
  }
  for (const validator of byzantine) {
    validator.lie = (event: CommitEvent) => {
      const { drain, ...rest } = event
      const round = event.shard === 0 ? drainRound.decided : drainRound.drained
      return drain === undefined ? { ...rest, drain: { ...claim, round } } : rest
    }
  }
  const progress = progressWatch()
  const run = runLoad({ ...net.optionsOf(3_000), onProgress: progress.onProgress }).then(judgeRun)
  await progress.when(({ committed, isPaused }) => committed > 100 || isPaused)
  await net.reshard(1)
  const result = await run
  const { stages, pauses } = net.mustAgreeWith(result)
  assert.deepEqual(
    stages.map(({ shards }) => shards.length),
    [2, 1],
  )
  assert.equal(pauses.length, 1)
  assert.deepEqual([result.counts.sent, result.counts.lost], [900, 0])
})

test('a load that starts on a drained network, and ends in the pause, sends everything', async (t) => {
  // Three accounts: two new shards have one each, one has none.
  const net = await Generations.start(t, { shards: 1, accountsPerShard: 3 })
  await net.drain(4)
  const progress = progressWatch()
  const run = runLoad({ ...net.optionsOf(1_000), onProgress: progress.onProgress }).then(judgeRun)
  await progress.when(({ elapsedMs }) => elapsedMs > 1_600)
  await net.inherit({ shards: 4 })
  const result = await run
  const { stages } = net.mustAgreeWith(result)
  assert.deepEqual([result.counts.sent, result.counts.lost, result.counts.failed], [300, 0, 0])
  assert.deepEqual(
    stages[1]?.shards.map(({ committed }) => committed > 0),
    [true, true, true, false],
  )
  assert.equal(result.verdict.kind, 'undecided', 'no window has a commit')
})

test('a successor that never starts, and a drain that never ends, fail the run with the reason', async (t) => {
  const cases = [
    [/no validator of the successor is known/, (net: Generations) => net.drain(4)],
    [
      /reported no block in shard 2 of the successor/,
      async (net: Generations) => {
        await net.reshard(4)
        net.newest.standing.add(2)
      },
    ],
    [
      /the drain is not over \(shard 0 is stopped/,
      async (net: Generations) => {
        net.newest.request(1, 4)
        await net.when(({ drain }) => isStopped(drain))
        net.newest.standing.add(0)
      },
    ],
  ] as const
  const each = async ([reason, fault]: (typeof cases)[number]): Promise<void> => {
    const net = await Generations.start(t, { validatorsPerShard: 1, blockMs: 100 })
    const run = runLoad({ ...net.optionsOf(600_000), pauseMsMax: 4_000, drainMsMax: 100 }).then(
      judgeRun,
    )
    await net.afterOrdered(50)
    await fault(net)
    const { verdict, resharding, generator } = await run
    assert.equal(verdict.kind, 'failed')
    assert.match(verdict.reasons.join('; '), reason)
    assert.equal(resharding?.pauses[0]?.outcome, 'unfinished')
    assert.doesNotMatch(generator.reasons.join('; '), /could not be sent/)
  }
  await Promise.all(cases.map(each))
})

test('a load that cannot look the successor up and a search end as aborted', async (t) => {
  const search = planSearch(resolveSearchRequest(SearchSpec.parse({ rateMax: 200, trial: '60s' })))
  type Options = ReturnType<Generations['optionsOf']>
  const cases = [
    [
      /knows only the validators of the old/,
      (options: Options) => runLoad({ ...options, findSuccessor: undefined }).then(judgeRun),
    ],
    [
      /a search measures one network/,
      (options: Options) => runSearch({ ...options, ...search }).then(judgeRun),
    ],
  ] as const
  const each = async ([reason, start]: (typeof cases)[number]): Promise<void> => {
    const net = await Generations.start(t, { validatorsPerShard: 1 })
    const run = start(net.optionsOf(600_000))
    await net.afterOrdered(30)
    await net.reshard(4)
    const { verdict, counts } = await run
    assert.equal(verdict.kind, 'aborted', verdict.reasons.join('; '))
    assert.match(verdict.reasons[0] ?? '', reason)
    assert.equal(counts.lost, 0)
  }
  await Promise.all(cases.map(each))
})

test('a profile that draws a shard which the successor lacks ends as aborted', async (t) => {
  // The second fails only after the load has resumed.
  const each = async (draws: number): Promise<void> => {
    const net = await Generations.start(t, { validatorsPerShard: 1 })
    const options = net.optionsOf(600_000, { profile: 'module' })
    const text = `let drawn = 0
export default () => () =>
  ({ kind: 'transfer', from: [0, ++drawn % 20], to: [Number(drawn > ${draws}), 30], amount: 1 })`
    const { arrivals } = options
    const module = { file: 'mine.js', text, isApplication: false, sha256: '', arrivals }
    const run = runLoad({ ...options, workload: { ...options.workload, module } })
    await net.afterOrdered(30)
    const [figures] = await Promise.all([run, net.reshard(1)])
    const { verdict } = judgeRun(figures)
    assert.equal(verdict.kind, 'aborted', verdict.reasons.join('; '))
    assert.match(verdict.reasons[0] ?? '', /mine\.js: draw \d+ .*from 0 to 0, got 1/)
  }
  await Promise.all([0, 1_200].map(each))
})

test('two generators with deals keep their accounts across a resharding, and give one result', async (t) => {
  const net = await Generations.start(t, { shards: 1, validatorsPerShard: 1 })
  const ready = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const options = net.optionsOf(3_000, { deals: 0.2 })
  const parts = ready.map(({ resolve }, index) => {
    const beforeStart = async (): Promise<void> => {
      resolve()
      await Promise.all(ready.map(({ promise }) => promise))
    }
    return measureLoadShare({ ...options, beforeStart }, { index, of: 2 })
  })
  await net.afterOrdered(200)
  await net.reshard(4)
  const [first, second] = await Promise.all(parts)
  assert.ok(first !== undefined && second !== undefined)
  const report = PartReport.parse(JSON.parse(JSON.stringify(buildGeneratorReport(second))))
  const result = judgeRun(
    mergeGeneratorFigures(buildRunConfiguration(options, planOpenLoop(options)), first, [report]),
  )
  const { stages, pauses } = net.mustAgreeWith(result)
  assert.deepEqual([stages.length, pauses.length], [2, 1])
  assert.deepEqual([result.counts.sent, result.counts.lost], [900, 0])
  assert.ok(result.counts.committedCrossShard > 0, 'the share follows the present layout')
  assert.equal(result.verdict.kind, 'passed', result.verdict.reasons.join('; '))
})
