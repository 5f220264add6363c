import assert from 'node:assert/strict'
import { test } from 'node:test'
import { must } from '@shardnet/protocol/primitives'
import { catalogue, parseMetrics } from '@shardnet/node/metrics'
import { compareRuns } from '../src/report/compare.ts'
import { Tally } from '../src/counting/tally.ts'
import { renderReport } from '../src/report/render-report.ts'
import { extractValidatorReading, type Reading } from '../src/resources/reading.ts'
import { assembleFigures } from '../src/analysis/assemble.ts'
import type { Criteria } from '../src/analysis/criteria.ts'
import { prepareRun } from '../src/verdict/judged-run.ts'
import { hasStalled } from '../src/verdict/progress.ts'
import { listStageCaveats } from '../src/result/resharding-text.ts'
import { LoadResult } from '../src/result/result.ts'
import { listWorkloadRows } from '../src/result/workload-text.ts'
import { judgeRun } from '../src/verdict/verdict.ts'
import { END, REQUEST } from './example-result.ts'
import { chartsOf } from './page-world.ts'
import { resultOf } from './scripted-run.ts'

/** Metrics of one validator of a stage, which uses one core for each number of the stage. */
function reading(stage: number, atMs: number): Reading {
  const text = `${catalogue.cpuSeconds.name} ${((stage + 1) * atMs) / 1_000}`
  const validators = [extractValidatorReading({ shard: 0, validator: 0 }, parseMetrics(text))]
  return { atMs, stage, validators, generatorCpuSeconds: 0, machineCpuSeconds: null }
}

/** 100/s at 400 ms on 2 shards, a pause from 12 s to 16 s, then 200/s at 100 ms on 4 shards. */
function reshardedResult(
  criteria: Partial<Criteria> = {},
  lastShardMs = 0,
  expiringFromMs = Infinity,
): LoadResult {
  const tally = new Tally(2, { fromMs: 0, toMs: 30_000 })
  const commit = (scheduledMs: number, sentMs: number, takesMs: number): void => {
    const payerShard =
      tally.sent % Math.min(sentMs < lastShardMs ? 3 : 4, tally.stage.sentByShard.length)
    tally.onScheduled(scheduledMs)
    tally.onSent(payerShard, scheduledMs, sentMs)
    const status = { kind: scheduledMs < expiringFromMs ? 'committed' : 'expired' } as const
    tally.onFinalStatus({
      status,
      payerShard,
      crossShard: false,
      scheduledMs,
      nowMs: sentMs + takesMs,
    })
  }
  for (let ms = 0; ms <= 11_600; ms += 10) commit(ms, ms, 400)
  tally.pauses.begin(0, 12_000)
  Object.assign(must(tally.pauses.open, 'a pause'), { drainedMs: 13_000, resumedMs: 15_900 })
  tally.stage.heightsLast = [50, 50]
  tally.beginStage({ networkId: 'cd'.repeat(32), shards: 4, validatorsPerShard: 7 }, 15_900)
  for (let ms = 12_000; ms < 30_000; ms += 5) commit(ms, Math.max(ms, 15_900), 100)
  const readings = [reading(0, 0), reading(0, 12_000), reading(1, 17_000), reading(1, 30_000)]
  const asked = {
    committedPerSecondMin: 90,
    p99MaxMs: 500,
    blockGapMaxMs: null,
    lostMax: 0,
    failedShareMax: 0,
    steady: true,
    ...criteria,
  }
  return judgeRun(
    assembleFigures(
      { ...REQUEST, criteria: asked },
      tally,
      { ...END, heightsLast: [9, 9, 9, 9] },
      { readings, cores: 8, substitutions: 0 },
    ),
  )
}

test('each stage has figures of its own, without the pause, and the result has those of the last', () => {
  const result = LoadResult.parse(reshardedResult())
  const { stages, pauses, mainStage } = must(result.resharding, 'stages')
  assert.deepEqual(
    stages.map(({ committedPerSecond, latencyByKind, steadyState, resources }) => [
      committedPerSecond,
      Math.round(latencyByKind[0]?.summary.p99Ms ?? 0),
      steadyState.kind,
      resources?.cpuSeconds,
    ]),
    [
      [100, 400, 'steady', 12],
      [200, 100, 'steady', 26],
    ],
  )
  const times = { fromMs: 12_000, drainedMs: 13_000, untilMs: 16_000, latencyMaxMs: 4_000 }
  assert.partialDeepStrictEqual(pauses, [{ outcome: 'resharded', waited: 780, ...times }])
  assert.deepEqual([mainStage, result.committedPerSecond, result.configuration.shards], [1, 200, 4])
  // A stage's window begins with the first whole time slice after its warm-up.
  assert.ok(result.window.fromMs >= result.steadyState.warmUpMs)
  assert.equal(result.counting.perValidatorPerSecond, 200 / 28)
  assert.equal(result.generator.wasLimit, false, 'waiting for the testnet is no lateness')
})

test('a stage labels the generator’s lateness as that of the whole run', () => {
  const textOf = ({ bottleneck }: Pick<LoadResult, 'bottleneck'>): string =>
    must(
      bottleneck.loads.find(({ kind }) => kind === 'generator'),
      'a generator',
    ).text
  for (const stage of must(reshardedResult().resharding, 'stages').stages)
    assert.match(textOf(stage), /^over the whole run, 1 % of the transactions/)
  assert.match(textOf(resultOf({})), /^1 % of the transactions/)
})

test('the warm-up of a stage is a fifth of it, however late its first commits are', () => {
  for (const lastShardMs of [0, 20_000]) {
    const stages = must(reshardedResult({}, lastShardMs).resharding, 'stages').stages
    assert.deepEqual(
      stages.map(({ steadyState }) => steadyState.warmUpMs),
      [12_000 / 5, 15_900 + 14_100 / 5],
    )
  }
})

test('every stage has to meet the criteria, and the verdict tells of the pause', () => {
  const { verdict } = reshardedResult()
  assert.equal(verdict.kind, 'passed')
  assert.match(
    verdict.notes.join('\n'),
    /^Resharding 2 → 4 shards: paused for 4.00 s \(drain 1.00 s\)/m,
  )
  assert.equal(reshardedResult({ committedPerSecondMin: 150 }).verdict.kind, 'failed')
  assert.equal(reshardedResult({ p99MaxMs: 300 }).verdict.kind, 'failed')
})

test('a run does not pass by its first stage when the second commits nothing', () => {
  const { verdict } = reshardedResult({ failedShareMax: 1 }, 0, 12_000)
  assert.equal(verdict.kind, 'undecided')
  assert.match(verdict.notes.join('\n'), /^Nothing was measured in stage 2/m)
})

test('report and comparison name the stage of each figure', () => {
  const result = reshardedResult()
  const page = renderReport(result)
  const headline = page.slice(
    page.indexOf('aria-label="Key figures"'),
    page.indexOf('id="resharding"'),
  )
  assert.match(headline, /Stage 1: 2 shards[^]*100\/s[^]*Stage 2: 4 shards[^]*200\/s[^]*4.00 s/)
  assert.doesNotMatch(headline, /Committed per second/)
  assert.match(page, /Steady state <small class="quiet">in stage 2 \(4 shards × 7 validators\)/)
  const [rate] = chartsOf(page)
  assert.equal(rate?.windows?.length, 2)
  assert.partialDeepStrictEqual(rate.rules, [{ from: 12, to: 16, name: 'Resharding 2 → 4 shards' }])
  const side = [{ name: 'run', result }]
  assert.match(
    compareRuns(side, side, { tolerance: 0.05 }).warnings.join('\n'),
    /^run .* stage 2 of 2 is compared/m,
  )
})

test('a window lasts until the pause, so that it includes a standby', () => {
  assert.equal(reshardedResult().resharding?.stages[0]?.window.toMs, 12_000)
})

test('the stalls of all stages add up, and only a pause and the time to resume excuse them', () => {
  const result = reshardedResult()
  const { stages, ...resharding } = must(result.resharding, 'stages')
  /** Shard 1 stands for 11 s of the first stage, and in some seconds of a second until 90 s. */
  const judge = (from: number, until: number) => {
    const gaps = [
      { shard: 1, fromMs: 500, untilMs: 11_500 },
      { shard: 1, fromMs: 1_000 * from, untilMs: 1_000 * until },
    ]
    const parts = stages.map((stage, index) => {
      const window = index === 0 ? stage.window : { ...stage.window, toMs: 90_000 }
      return { ...stage, window, blockGaps: gaps.slice(index, index + 1) }
    })
    return hasStalled(prepareRun({ ...result, resharding: { ...resharding, stages: parts } }))
  }
  assert.equal(judge(16, 40), false)
  assert.equal(judge(20, 40), true)
  assert.equal(judge(50, 65), false)
  assert.equal(judge(50, 70), true)
})

test('a report says when its stages compare no capacity', () => {
  const result = reshardedResult()
  assert.match(renderReport(result), /compare latency, not capacity/)
  const stages = must(result.resharding, 'stages').stages.map((stage, index) => ({
    ...stage,
    offeredPerSecond: index === 0 ? 200 : stage.offeredPerSecond,
  }))
  assert.deepEqual(listStageCaveats({ stages }), [])
})

test('the first sentence of a report names the stage of a rate if another has none', () => {
  const result = reshardedResult()
  assert.match(renderReport(result), /Passed:<\/strong> 100, then 200 committed a second,/)
  const last = must(result.resharding?.stages[1], 'a second stage')
  last.window = { ...last.window, toMs: last.window.fromMs }
  assert.match(renderReport(result), /Passed:<\/strong> 100 committed a second in stage 1,/)
})

test('a summary says that a placement was not made for the shards of a later stage', () => {
  const result = reshardedResult()
  const facts = { name: 'clpa', sha256: '', transfers: 9, placedShare: 1 }
  result.configuration.workload.placement = { ...facts, trainedOn: 'earlier' }
  result.configuration.workload.profile = 'synthetic-ethereum'
  assert.match(
    listWorkloadRows(result).join('\n'),
    /100 % of the addresses; it did not run again when the number of shards changed$/,
  )
  assert.match(listWorkloadRows({ ...result, resharding: null }).join('\n'), /of the addresses$/)
})
