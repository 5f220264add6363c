import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { LoadResult } from '@shardnet/load-generator'
import { AccountLayout, SchedulePart, WHOLE } from '@shardnet/load-generator/counting'
import { MOVE_AT_RANDOM } from '@shardnet/load-generator/testing/traces'
import { resolvePlannedLoad } from '@shardnet/load-generator/schema'
import { defaultLoadTest, defaultTestnet, LoadTest, Testnet } from '@shardnet/operator/api'
import { planSimulation, simulate } from '../src/index.ts'

const REGIONS = {
  spread: 'Validators',
  regions: ['aws-us-east-1', 'aws-eu-west-1', 'aws-ap-northeast-1'],
}

/** The documents of a run on 2 x 4 in three regions, whose workload has one file with this text. */
function runOf(
  load: object,
  { file = '', ...fields }: { file?: string } & Record<string, unknown> = {},
) {
  const testnet = Testnet.parse({ ...defaultTestnet(), spec: { placement: REGIONS, ...fields } })
  const arrivals = { schedule: [{ rate: 100, for: '4s' }] }
  const spec = { testnet: 'a', arrivals, ...load }
  const loadTest = LoadTest.parse({ ...defaultLoadTest('a'), spec })
  const input = resolvePlannedLoad(loadTest.spec, () => [Buffer.from(file)], testnet.spec)
  return { testnet, loadTest, input }
}

const simulated = (run: ReturnType<typeof runOf>, workers = 1) =>
  simulate(run, { command: '', workers })

const TRACE = Array.from({ length: 300 }, (_, at) => `${at % 17},a${at % 5},${at * 7}`).join('\n')
const profileOf = (draw: string) => `export default () => (timeMs) => (${draw})`
const TRANSFER = "{ kind: 'transfer', from: [0, 0], to: [timeMs < 1000 ? 0 : 2, 1], amount: 1 }"

test('a simulation sends what the load generator draws, for every profile of transfers', async () => {
  const ramp = { process: 'constant', schedule: [{ rate: 10, to: 200, for: '2500ms' }] }
  const replay = { profile: 'replay', files: ['a.csv'] }
  for (const [load, file] of [
    [{ workload: { accounts: 'zipf' }, arrivals: ramp }],
    [{ workload: { profile: 'hot-account' } }],
    [{ workload: { profile: 'synthetic-ethereum' } }],
    [{ workload: { ...replay, accountPlacement: 'clpa' } }, `from,to,other\n${TRACE}`],
    [{ workload: replay }, `from,to,timeMs\n${TRACE}`],
    [{ workload: { profile: 'module', file: 'a.js' } }, profileOf(TRANSFER)],
  ] as const) {
    const run = runOf(load, { shards: 3, file: file ?? '' })
    const layout = new AccountLayout({ shards: 3, accounts: { shards: 3, perShard: 10_000 } })
    const schedule = new SchedulePart(run.input.workload, run.input.arrivals, layout, WHOLE)
    const drawn = [0, 1, 2].map(() => ({ committed: 0, credited: 0 }))
    for (let next = schedule.next(); next !== null; next = schedule.next()) {
      const payer = drawn[next.draft.payerShard]
      const payee = drawn[next.draft.payeeShard]
      assert.ok(payer && payee)
      payer.committed += 1
      if (payee !== payer) payee.credited += 1
    }
    const { shards } = await simulated(run, 2)
    const counted = shards.map(({ committed, credited }) => ({ committed, credited }))
    assert.deepEqual(counted, drawn, JSON.stringify(load))
  }
})

test('a draw that is no transfer is refused by its kind, also if it comes late', async () => {
  const drawing = (fromMs: number, rate: number) => {
    const file = profileOf(
      `timeMs < ${fromMs} ? ${TRANSFER} : { kind: 'get', from: [0, 0], cell: 1 }`,
    )
    const arrivals = { schedule: [{ rate, for: '4s' }] }
    return runOf({ workload: { profile: 'module', file: 'a.js' }, arrivals }, { shards: 3, file })
  }
  const refusal = { name: 'InputError', message: /^a\.js: the draw at \d+ ms: .* got get$/ }
  assert.throws(() => planSimulation(drawing(500, 100)), refusal)
  const late = drawing(3_000, 4_000)
  planSimulation(late)
  await assert.rejects(simulated(late), refusal)
})

const underFault = (fault: object, fields = {}, rate = 100) => {
  const faults = [{ at: '6s', for: '8s', ...fault }]
  return runOf({ arrivals: { schedule: [{ rate, for: '30s' }] }, faults }, fields)
}
const effectOf = ({ events }: LoadResult) => events[0]?.effect ?? assert.fail('no effect')
const PROPOSER = { role: 'Proposer', shards: [0] }

test('a killed proposer costs a skipped view and no timeout', async () => {
  const kill = { action: 'kill', selector: PROPOSER }
  const result = await simulated(underFault(kill))
  // The proposer may be the validator in Tokyo, without which a quorum needs no long link.
  const { blockGapMs } = effectOf(result)
  const skippedMs = 1.5 * (result.steadyState.blockIntervalMs ?? assert.fail('no blocks'))
  assert.ok(blockGapMs !== null && blockGapMs > skippedMs && blockGapMs < 700, `${blockGapMs} ms`)
  assert.deepEqual(
    result.events.map(({ kind, atMs }) => [kind, atMs]),
    [
      ['fault', 6_000],
      ['outage', 6_000],
    ],
  )
  assert.deepEqual([result.window.fromMs, result.safety.kind], [6_000, 'notChecked'])
  assert.ok(result.verdict.criteria.every(({ name }) => name !== 'following'))
  const slow = await simulated(underFault(kill, { protocol: { viewTimeoutMs: 6_000 } }))
  assert.ok(Number(effectOf(slow).blockGapMs) < 700)
})

test('a skipped view whose quorum needs the farthest validator lasts as long as in a real run', async () => {
  for (const seat of [0, 1]) {
    const selector = { shards: [0], validators: [seat] }
    const { blockGapMs } = effectOf(await simulated(underFault({ action: 'kill', selector })))
    // Real validators in these regions have gaps of 300 to 700 ms.
    assert.ok(blockGapMs !== null && blockGapMs > 300 && blockGapMs < 700, `${blockGapMs} ms`)
  }
})

test('under each fault every transfer commits once, and a shard stalls only without a quorum', async () => {
  const [one, two] = [[1], [1, 2]].map((validators) => ({ shards: [0], validators }))
  for (const [fault, gapMinMs, gapMaxMs] of [
    [{ action: 'pause', selector: one }, 700, 1_400],
    [{ action: 'partition', selector: one }, 700, 1_400],
    [{ action: 'partition', selector: one, direction: 'Outbound' }, 700, 1_400],
    [{ action: 'partition', selector: two }, 7_500, 13_000],
    [{ action: 'pause', selector: two }, 7_500, 10_000],
    [{ action: 'kill', selector: { all: true } }, 9_000, 14_000],
    [{ action: 'delay', latency: '300ms', jitter: '100ms' }, 600, 3_000],
  ] as const) {
    const result = await simulated(underFault(fault, {}, 300))
    const { counts, verdict } = result
    const { blockGapMs, catchUpMs } = effectOf(result)
    const text = JSON.stringify({ fault, blockGapMs, catchUpMs, counts })
    assert.deepEqual([verdict.kind, counts.committed], ['passed', counts.sent], text)
    assert.ok(blockGapMs !== null && blockGapMs > gapMinMs && blockGapMs < gapMaxMs, text)
    assert.notEqual(catchUpMs, null, text)
  }
})

test('a shard that is cut off makes blocks, and its credits wait until the end of the fault', async () => {
  const result = await simulated(underFault({ action: 'partition', selector: { shards: [1] } }))
  const [inside, across] = result.latency.byKind.map(({ summary }) => summary.maxMs)
  assert.ok(Number(inside) < 2_000 && Number(across) > 7_000, `${inside} and ${across} ms`)
})

test('credits that a partition held up arrive soon after it, whenever the relay would resend', async () => {
  const fault = { action: 'partition', selector: { shards: [1] }, for: '10s' }
  const result = await simulated(underFault(fault))
  const [, across] = result.latency.byKind.map(({ summary }) => summary.maxMs)
  assert.ok(Number(across) > 9_000 && Number(across) < 14_000, `${across} ms`)
})

test('clients turn from a paused validator to another, and do not wait for its return', async () => {
  const selector = { shards: [0], validators: [1] }
  const { latency, admission } = await simulated(
    underFault({ action: 'pause', for: '20s', selector }),
  )
  assert.ok(Number(latency.summary?.maxMs) < 4_000, `${latency.summary?.maxMs} ms`)
  assert.ok(admission.resent > 5 && admission.resent < 50, `${admission.resent} copies`)
})

test('faults give the same figures with any number of threads', async () => {
  const run = underFault({ action: 'partition', at: '3333ms', selector: { role: 'Proposer' } })
  const one = await simulated(run, 1)
  const two = await simulated(run, 2)
  assert.deepEqual([two.series, two.events], [one.series, one.events])
})

test('a move is a transfer across shards that is no load, and its address waits for it', async () => {
  // The first address changes its shard before every 20th transfer, and only pays inside a shard.
  const rows = Array.from({ length: 100 }, (_, at) => {
    const shard = Math.floor(at / 20) % 2
    return at % 20 === 0 ? `a,b${shard},${shard},${shard}` : 'c,d,0,0'
  })
  const arrivals = { process: 'constant', schedule: [{ rate: 20, for: '5s' }] }
  const load = { workload: { profile: 'replay', files: ['a.csv'], epoch: 50 }, arrivals }
  const file = `from,to,fromShard,toShard\n${rows.join('\n')}\n`
  const { counts, moves, epochs, latency, verdict } = await simulated(runOf(load, { file }), 2)
  assert.deepEqual([verdict.kind, counts.committed, counts.committedCrossShard], ['passed', 100, 0])
  assert.deepEqual([moves, epochs?.map((each) => each.moves)], [{ sent: 4, confirmed: 4 }, [2, 2]])
  // A transfer across shards takes at least twice as long as one inside.
  assert.ok(Number(latency.summary?.maxMs) > 2.5 * Number(latency.summary?.p50Ms))
  const longer = { ...load, arrivals: { schedule: [{ rate: 50, for: '5s' }] } }
  const searched = { ...load, search: { rateMin: 50 } }
  assert.throws(() => planSimulation(runOf(searched, { file })), /is sent only once/)
  assert.throws(() => planSimulation(runOf(longer, { file })), /is sent only once/)
})

test('moves that cannot be confirmed fail a run', async () => {
  const workload = { profile: 'synthetic-ethereum', accountPlacement: 'a.js', epoch: 100 }
  const faults = [
    { action: 'kill', selector: { shards: [1], validators: [0, 1] }, at: '2s', for: '1m' },
  ]
  const run = runOf({ workload, faults }, { file: MOVE_AT_RANDOM, simulation: { drain: '2s' } })
  const { verdict } = await simulated(run)
  assert.equal(verdict.criteria.find(({ name }) => name === 'moves')?.outcome, 'missed')
})
