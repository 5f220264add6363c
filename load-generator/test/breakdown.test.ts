import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseMetrics } from '@shardnet/node/metrics'
import { must } from '@shardnet/protocol/primitives'
import { breakDownStage } from '../src/analysis/breakdown.ts'
import { Tally } from '../src/counting/tally.ts'
import { compareRuns } from '../src/report/compare.ts'
import { renderReport } from '../src/report/render-report.ts'
import { extractValidatorReading, type Reading } from '../src/resources/reading.ts'
import { Breakdown, VALIDATOR_ROWS_MAX } from '../src/result/breakdown-shape.ts'
import { describeStandout } from '../src/result/breakdown-text.ts'
import { TallyShape } from '../src/runs/tally-shape.ts'
import { judgeRun } from '../src/verdict/verdict.ts'
import { exampleFigures } from './example-result.ts'

/** A healthy validator's second. */
const USUAL = {
  cpu: 0.1,
  cpuWait: 0.02,
  fsyncMs: 2,
  roundTripMs: 10,
  skips: 0,
  lag: 0,
  entered: 50,
  latencyMs: 100,
  admissionMs: 20,
  batchingMs: 10,
  relayMs: 30,
  answersUntil: Infinity,
  restartsAt: Infinity,
  isOld: false,
}
type Behaviour = typeof USUAL
const SECONDS = 12
const window = { fromMs: 0, toMs: 1_000 * SECONDS }

function writeMetrics(of: Behaviour, second: number): string {
  const age = second < of.restartsAt ? second + 100 : second - of.restartsAt
  const waits = (step: string, ms: number) =>
    `shardnet_batches_transaction_wait_seconds_total{step="${step}"} ${(age * of.entered * ms) / 1_000}`
  const added = [
    `shardnet_process_cpu_wait_seconds_total ${age * of.cpuWait}`,
    `shardnet_consensus_own_prepare_seconds_count ${age}`,
    `shardnet_consensus_own_prepare_seconds_sum ${(age * of.roundTripMs) / 1_000}`,
    waits('admission', of.admissionMs),
    waits('batching', of.batchingMs),
    waits('execution', 5),
  ]
  return [
    `shardnet_process_start_time_seconds ${second - age}`,
    `shardnet_process_cpu_seconds_total ${age * of.cpu}`,
    `shardnet_log_fsyncs_total ${age * 5}`,
    `shardnet_log_fsync_seconds_sum ${(age * 5 * of.fsyncMs) / 1_000}`,
    `shardnet_consensus_skips_total{proposer="self"} ${age * of.skips}`,
    `shardnet_consensus_proposals_total ${age * (2 - of.skips)}`,
    `shardnet_ledger_executed_height ${100 + 8 * second - of.lag}`,
    `shardnet_ledger_results_total ${age * of.entered}`,
    `shardnet_rpc_acknowledged_transactions_total ${age * of.entered}`,
    ...(of.isOld ? [] : added),
  ].join('\n')
}

/** Breaks down a run on shards of four, in which those whose id matches a pattern differ. */
function breakDown(changes: Record<string, Partial<Behaviour>>, shards = 2, readEvery = 1) {
  const all = Array.from({ length: 4 * shards }, (_, number) => {
    const seat = { shard: number >> 2, validator: number % 4 }
    const own = Object.entries(changes)
      .filter(([pattern]) => new RegExp(`^${pattern}$`).test(`${seat.shard}/${seat.validator}`))
      .map(([, change]) => change)
    const behaviour: Behaviour = Object.assign({}, USUAL, ...own)
    return { ...seat, ...behaviour, number }
  })
  const polled = all.filter(({ number }) => number % readEvery === 0)
  const readings = Array.from({ length: SECONDS + 1 }, (_, second): Reading => {
    const validators = polled.map((of) =>
      second > of.answersUntil
        ? null
        : extractValidatorReading(of, parseMetrics(writeMetrics(of, second))),
    )
    const cpu = { generatorCpuSeconds: 0, machineCpuSeconds: null }
    return { atMs: 1_000 * second, validators, polled, ...cpu }
  })
  const entries = all.map(({ number, shard, entered, latencyMs, relayMs }) => {
    const count = SECONDS * entered
    const sums = { unsentMs: count, sentMs: count * (latencyMs - 1), relayMs: count * relayMs }
    return { validator: number, shard, count, ...sums }
  })
  const counts = Array.from({ length: shards }, (_, shard) => {
    const sent = 4 * (entries[4 * shard]?.count ?? 0)
    return { shard, heightFirst: 0, heightLast: 0, sent, committed: sent, credited: 0 }
  })
  const stage = { window, shards: counts, validatorsPerShard: 4 }
  return Breakdown.parse(breakDownStage(stage, readings, entries))
}

const cases: readonly (readonly [string, Record<string, Partial<Behaviour>>, RegExp | null])[] = [
  ['a healthy testnet', {}, null],
  ['a full machine', { '.*': { cpuWait: 0.9, fsyncMs: 400, latencyMs: 9_000, skips: 1 } }, null],
  [
    'a wait that grows with the work',
    { '.*': { cpuWait: 0.2 }, '0/1': { cpu: 0.3, cpuWait: 0.6 } },
    null,
  ],
  [
    'a large factor of a small time',
    { '0/1': { fsyncMs: 15, cpuWait: 0.2, latencyMs: 190 } },
    null,
  ],
  ['a slow entry of few transactions', { '0/1': { entered: 2, latencyMs: 900 } }, null],
  ['a hot shard that is not slower', { '1/.': { entered: 500 } }, null],
  ['a restart', { '0/1': { restartsAt: 6 } }, null],
  [
    'a starved validator, whose syncs seem slow',
    { '1/2': { cpuWait: 0.8, fsyncMs: 90, skips: 1 } },
    /^Validator 1\/2 was short of CPU: .* 80 % of the time, against 2 % at the others\.$/,
  ],
  [
    'two slow disks',
    { '0/1': { fsyncMs: 80 }, '1/3': { fsyncMs: 150 } },
    /^Validator 1\/3, like 1 more, had a slow disk: one sync took 150 ms, against 2.0 ms/,
  ],
  [
    'a distant validator',
    { '0/2': { skips: 2, lag: 4, latencyMs: 1_200 } },
    /^Validator 0\/2 .* its network: 24 of its 24 turns .* 1.20 s, against 100 ms .* 4 blocks/,
  ],
  ['a slow link', { '1/1': { roundTripMs: 210 } }, /1\/1 .* network: .* 210 ms, against 10 ms/],
  [
    'a starved validator on a full machine',
    { '.*': { cpuWait: 0.8 }, '0/0': { cpu: 0.03, cpuWait: 0.96 } },
    /^Validator 0\/0 was short of CPU/,
  ],
  ['a flooded validator', { '0/2': { cpu: 0.95, lag: 9 } }, /^Validator 0\/2 was late and busy/],
  ['a long queue', { '0/2': { latencyMs: 900, admissionMs: 800 } }, /^Validator 0\/2 was late: /],
  ['a dead validator', { '0/2': { answersUntil: 3 } }, /^Validator 0\/2 was down, .* 69 % /],
  ['a hot shard', { '1/.': { entered: 450, latencyMs: 300 } }, /^Shard 1 was hot: it had 90 %/],
  ['a slow shard', { '0/.': { latencyMs: 900 } }, /^Shard 0 was slow: it had 50 %/],
  ['late batches', { '.*': { batchingMs: 500, latencyMs: 600 } }, /“batching” took 500 ms of/],
  ['a slow relay', { '.*': { relayMs: 900 } }, /“relay” took 900 ms of the mean latency of 1.00 s/],
]

for (const [name, changes, expected] of cases)
  test(`${name} ${expected === null ? 'is blamed on nobody' : 'is named'}`, () => {
    const sentence = describeStandout(breakDown(changes))
    if (expected === null) assert.equal(sentence, null)
    else assert.match(sentence ?? '', expected)
  })

test('the steps add up to the mean latency, also when other clients wait longer', () => {
  const round = ({ stepsMs }: Breakdown) => Object.values(must(stepsMs, 'steps')).map(Math.round)
  assert.deepEqual(round(breakDown({})), [21, 10, 64, 5, 30])
  assert.deepEqual(round(breakDown({ '.*': { admissionMs: 282 } })), [95, 3, 0, 2, 30])
})

test('validators of 0.5.0 have rows, but no steps', () => {
  const { stepsMs, validators } = breakDown({ '.*': { isOld: true } })
  assert.equal(stepsMs, null)
  assert.partialDeepStrictEqual(validators[0], { name: '0/0', cpuWaitShare: null, turns: 24 })
})

test('a large testnet has a bounded table with the slow validator, whether it was read or not', () => {
  const read = breakDown({ '496/0': { fsyncMs: 150 } }, 512, 32)
  assert.equal(read.validators.length, VALIDATOR_ROWS_MAX)
  assert.match(describeStandout(read) ?? '', /^Validator 496\/0 had a slow disk: .* 150 ms/)
  const unread = breakDown({ '499/1': { latencyMs: 900 } }, 512, 32)
  assert.match(describeStandout(unread) ?? '', /^Validator 499\/1 was late: .* 900 ms/)
})

test('the report marks the slow validator, and does not blame the network for a pause', () => {
  const figures = { ...exampleFigures(), breakdown: breakDown({ '0/2': { latencyMs: 900 } }) }
  assert.match(renderReport(judgeRun(figures)), /its network.*<mark>0\/2<.*<mark>900 ms</s)
  const from = new Date(Date.parse(figures.startedAt) + 9_000).toISOString()
  const paused = judgeRun(figures, [{ kind: 'fault', from, text: 'pause', stopped: ['0/2'] }])
  assert.match(describeStandout(paused.breakdown) ?? '', /^Validator 0\/2 was stopped or cut off/)
})

test('the wait for the end of an outage is blamed on no step', () => {
  const breakdown = breakDown({ '.*': { batchingMs: 900, latencyMs: 1_000 } })
  const figures = { ...exampleFigures(), breakdown }
  const from = new Date(Date.parse(figures.startedAt) + 9_000).toISOString()
  const judge = (...stopped: string[]) =>
    judgeRun(figures, [{ kind: 'fault', from, text: 'partition', stopped }]).breakdown?.standout
  assert.deepEqual(judge('0/2'), { kind: 'step', step: 'batching' })
  assert.equal(judge('0/1', '0/2'), null)
})

test('a comparison shows the steps that changed, and the part that stood out', () => {
  const side = (changes: Parameters<typeof breakDown>[0]) => [
    { name: 'run', result: judgeRun({ ...exampleFigures(), breakdown: breakDown(changes) }) },
  ]
  const slow = side({ '0/1': { fsyncMs: 90 }, '.*': { batchingMs: 40, relayMs: 0 } })
  const { differences, metrics } = compareRuns(side({}), slow, { tolerance: 0.05 })
  assert.deepEqual(differences, [
    { name: 'slow part', before: ['none'], after: ['validator 0/1 (disk)'] },
  ])
  const { before, after } = must(
    metrics.find(({ name }) => name === 'batchingMs'),
    'batching',
  )
  assert.deepEqual([before, after].map(Number).map(Math.round), [10, 40])
})

test('the times of entries are those of the window, and add up over generators', () => {
  const tally = new Tally(1, { fromMs: 1_000, toMs: 2_000 })
  for (const scheduledMs of [0, 1_000])
    tally.onFinalStatus({
      status: { kind: 'committed' },
      payerShard: 0,
      crossShard: true,
      scheduledMs,
      nowMs: scheduledMs + 300,
      entry: { validator: 2, atMs: scheduledMs + 10 },
      legEnds: { proposedMs: 0, executedMs: scheduledMs + 100, relayedMs: 0 },
    })
  tally.add(TallyShape.parse(tally.record()))
  const sums = { count: 2, unsentMs: 20, sentMs: 180, relayMs: 400 }
  assert.deepEqual(tally.stage.entries.list(), [{ validator: 2, shard: 0, ...sums }])
})
