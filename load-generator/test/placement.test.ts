import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { ArrivalsSpec } from '../src/workload/arrivals/arrivals.ts'
import { hashWorkloadFiles, resolvePlannedLoad } from '../src/workload/planned-load.ts'
import { createDraftSource, type Workload, WorkloadSpec } from '../src/workload/workload.ts'

import { describeSearchCeiling, limitSearchToTrace } from '../src/search/search.ts'
import { computeReplayEpochFigures, MoveGate } from '../src/workload/moves.ts'
import { findLoadProblems } from '../src/drivers/shardnet/feasibility.ts'
import { drawBursts, drawDriftingCommunities, formatTrace, MOVE_AT_RANDOM } from './traces.ts'

const arrivals = ArrivalsSpec.parse({ process: 'constant', schedule: [{ rate: 10, for: '1s' }] })
/** Transfer `i` goes from `ai` to `bi`, so no address comes twice. */
const TRACE = `from,to\n${Array.from({ length: 40 }, (_, i) => `a${i},b${i}\n`).join('')}`

/** The workload of a replay of `TRACE`, unless `fields` say otherwise, with `code` as mine.js. */
function placed(code: string, fields: object = {}, shards = 4, search?: object): Workload {
  const files = 'profile' in fields ? {} : { profile: 'replay', files: ['a.csv'] }
  const workload = WorkloadSpec.parse({ ...files, accountPlacement: 'mine.js', ...fields })
  const open = (file: string) => [Buffer.from(file.endsWith('.js') ? code : TRACE)]
  return resolvePlannedLoad({ workload, arrivals, search }, open, { shards }).workload
}

function drawn(workload: Workload, shards: number, count: number) {
  const source = createDraftSource(workload, { shards, accountsPerShard: 10_000 })
  return Array.from({ length: count }, () => source.next(0))
}

const ALL_LEARNED_TO_3 =
  'export default ({ transfers }) => ({ move: () => new Map(transfers.flat().map((each) => [each, 3])) })'

test('a placement learns from transfers that are not sent, and what it does not know goes by hash', () => {
  const mine = placed(ALL_LEARNED_TO_3)
  const hash = placed('', { accountPlacement: 'hash' })
  assert.partialDeepStrictEqual(mine.placement?.facts, {
    trainedOn: 'earlier',
    transfers: 20,
    placedShare: 0,
  })
  assert.deepEqual(drawn(mine, 4, 10), drawn(hash, 4, 10))
  const byNumber = 'export default () => ({ place: (address) => Number(address.slice(3) >= 30) })'
  const shards = drawn(placed(byNumber, { trainOn: '70%' }), 4, 5).map((each) => each.payerShard)
  assert.deepEqual(shards, [0, 0, 1, 1, 1])
})

test('with trainOn sent it learns from those that are sent, and the facts say so', () => {
  const workload = placed(ALL_LEARNED_TO_3, { trainOn: 'sent' })
  assert.partialDeepStrictEqual(workload.placement?.facts, {
    trainedOn: 'sent',
    transfers: 10,
    placedShare: 1,
  })
  assert.ok(drawn(workload, 4, 10).every((each) => each.payerShard === 3 && each.payeeShard === 3))
  const afterResharding = new Set(drawn(workload, 8, 10).map((each) => each.payerShard))
  assert.deepEqual(afterResharding, new Set([3, 7]))
})

test('a search takes the whole trace, whatever the schedule', () => {
  assert.equal(placed('', { accountPlacement: '' }, 4, {}).replay?.facts?.transfers, 40)
})

test('a placement that fails is refused with its file and what it did', () => {
  for (const [body, message] of [
    [
      '{\n throw new Error("no") }',
      /^mine\.js:2: with 4 shards, after 0 transfers: expected a placement that does not throw/,
    ],
    ['({ place: () => Math.random() })', /Math\.random is not deterministic/],
    ['({ move: () => Date.now() })', /after 20 transfers: .*Date is not deterministic/],
    ['({ place: () => 4 })', /expected a shard from 0 to 3 for 0xa0, got 4$/],
    ['({ move: () => new Map([["0xa1", 0.5]]) })', /from 0 to 3 for 0xa1, got 0\.5$/],
    ['({ move: () => new Map([["0xa39", 0]]) })', /expected moves of addresses that have appeared/],
    ['({ move: () => [["0xa1", 0]] })', /expected a Map from address to shard/],
    ['({ moves() {} })', /expected an object with the function place, move or both/],
    ['new Map()', /expected an object with the function place/],
    ['Promise.resolve(new Map())', /cannot be async/],
  ] as const)
    assert.throws(() => placed(`export default () => ${body}`), { name: 'WorkloadError', message })
  assert.throws(() => placed(ALL_LEARNED_TO_3, { options: { beta: '1' } }), /uses, got beta/)
})

test('the content of a load is its code and transfers, and not their names', () => {
  const hashOf = (...given: Parameters<typeof placed>) => hashWorkloadFiles(placed(...given))
  assert.equal(
    hashOf(ALL_LEARNED_TO_3),
    hashOf(ALL_LEARNED_TO_3, { accountPlacement: 'b.js', files: ['b'] }),
  )
  assert.notEqual(hashOf(ALL_LEARNED_TO_3), hashOf(ALL_LEARNED_TO_3.replace('3', '2')))
})

test('clpa finds the communities of synthetic-ethereum if there are any, also beside hot addresses', () => {
  const code = readFileSync(new URL('../../examples/clpa.js', import.meta.url), 'utf8')
  const figuresOf = (fields: object) => {
    const options = { tau: '10' }
    const drafts = drawn(
      placed(code, { profile: 'synthetic-ethereum', options, ...fields }, 16, { rateMax: 400 }),
      16,
      20_000,
    )
    const across = drafts.filter((each) => each.payerShard !== each.payeeShard).length / 20_000
    const sizes = Map.groupBy(
      drafts.flatMap((each) => [each.payerShard, each.payeeShard]),
      (shard) => shard,
    )
    return {
      across,
      least: sizes.size < 16 ? 0 : Math.min(...[...sizes.values()].map(({ length }) => length)),
    }
  }
  const found = figuresOf({ accountPlacement: 'clpa' })
  assert.ok(found.across < 0.45 && found.least > 1_000, JSON.stringify(found))
  assert.ok(figuresOf({ communityShare: '0%' }).across > 0.8)
})

/** Places a whole trace, of which `trainOn` is not sent, and returns its load. */
function placeTrace(trace: readonly (readonly number[])[], fields: object, code = '') {
  const workload = WorkloadSpec.parse({ profile: 'replay', files: ['a.csv'], ...fields })
  const open = (file: string) => [Buffer.from(file.endsWith('.js') ? code : formatTrace(trace))]
  const load = resolvePlannedLoad({ workload, arrivals, search: {} }, open, { shards: 4 })
  const replay = load.workload.replay ?? assert.fail()
  const epochs = computeReplayEpochFigures(replay, {
    shards: 4,
    epoch: workload.epoch ?? 0,
    sent: Infinity,
  })
  const sum = (name: 'transfers' | 'crossing' | 'moves') =>
    epochs.reduce((total, epoch) => total + epoch[name], 0)
  return { load, replay, epochs, share: (sum('crossing') + sum('moves')) / sum('transfers') }
}

test('a placement sees each transfer only at its turn, with the shards and loads so far', () => {
  const code = `export default ({ transfers, loads, shardOf }) => ({
    place(address, [from, to]) {
      const index = Number(address.slice(3))
      const isKnown = shardOf('0xa' + (index + 1)) !== undefined || shardOf(to) !== undefined
      if (isKnown || transfers.length !== index || loads[2] !== index) throw new Error(address)
      return shardOf(from) ?? 2
    },
  })`
  assert.ok(drawn(placed(code), 4, 10).every((each) => each.payerShard + each.payeeShard === 4))
})

test('move is called after each epoch, and is paid for only once the load has begun', () => {
  const code = `export default ({ transfers }) => ({
    move: () => new Map([['0x1', Math.ceil(transfers.length / 10) % 4]]),
  })`
  const trace = Array.from({ length: 50 }, () => [1, 2])
  const { replay } = placeTrace(trace, { accountPlacement: 'a.js', epoch: 10 }, code)
  // It is called after 5, 15 and 25 transfers that are not sent, and then after 35 and 45.
  assert.deepEqual([...replay.moves], [10, 0, 2, 20, 2, 3])
  assert.deepEqual(
    [0, 2, 3].map((account) => Number(replay.homes[account]) % 4),
    [3, 0, 1],
  )
})

test('first contact crosses a tenth as often as a hash on bursts of new addresses, and stays even', () => {
  const trace = drawBursts(40_000)
  const hash = placeTrace(trace, { accountPlacement: 'hash', epoch: 2_000 })
  const first = placeTrace(trace, { accountPlacement: 'first-contact', epoch: 2_000 })
  assert.ok(first.share < hash.share / 10, `${first.share} and ${hash.share}`)
  const busiest = Math.max(...first.epochs.map(({ busiestShard }) => busiestShard))
  assert.ok(busiest <= 1.5, String(busiest))
})

test('on communities that drift, CLPA each epoch crosses less than CLPA once, moves included', () => {
  const trace = drawDriftingCommunities(60_000)
  const each = placeTrace(trace, { accountPlacement: 'clpa', epoch: 3_000 }).share
  const once = placeTrace(trace, { accountPlacement: 'clpa', epoch: 1_000_000 }).share
  assert.ok(each < 0.9 * once, `${each} and ${once}`)
})

test('a transfer waits for the moves of both its addresses, and a move for the one before it', () => {
  // Account 0 moves to 2 and on to 3 before the second transfer, and account 1 moves to 4.
  const gate = new MoveGate({
    pairs: Uint32Array.of(0, 1, 3, 4, 5, 6),
    homes: new Uint32Array(7),
    moves: Uint32Array.of(1, 0, 2, 1, 2, 3, 1, 1, 4),
  })
  const takeReady = () => gate.takeReady().map(({ from, to }) => `${from}>${to}`)
  for (const ms of [1, 2, 3]) gate.arrive(ms)
  assert.deepEqual(takeReady(), ['0>1', '0>2', '1>4', '5>6'])
  const released = [2, 3, 4].map((account) => (gate.confirm(account), takeReady()))
  assert.deepEqual(released, [['2>3'], [], ['3>4']])
  assert.deepEqual([gate.isExhausted, gate.listHeld()], [true, []])
})

test('a load that moves accounts ends within its trace, and has one generator', () => {
  const trace = drawDriftingCommunities(2_000)
  const fields = { accountPlacement: 'a.js', epoch: 100 }
  const { load, replay } = placeTrace(trace, fields, MOVE_AT_RANDOM)
  const space = {
    shards: 4,
    accountsPerShard: 10_000,
    payloadBytesMax: 0,
    blockIntervalMs: 50,
    cores: 2,
  }
  const checkRate = (rate: number) =>
    findLoadProblems(
      load.workload,
      { process: 'constant', schedule: [{ rate, forMs: 1_000 }] },
      space,
    )
  assert.deepEqual(checkRate(1_000), [])
  assert.match(checkRate(1_001)[0]?.expected ?? '', /moves accounts is sent only once/)
  // Half of a trace is for training, and a trace has at most five million transfers.
  assert.match(checkRate(2_400_000)[0]?.expected ?? '', /\(\d+ suffice/)
  assert.match(checkRate(2_600_000)[0]?.expected ?? '', /^a lower rate or duration .* 5000000/)
  const objective = { p50MaxMs: null, p99MaxMs: null, committedShareMin: 1 }
  const search = {
    objective,
    rateMin: 1,
    rateMax: 1e6,
    trialMs: 10_000,
    trialsMax: 1,
    precision: 1,
  }
  assert.match(describeSearchCeiling(limitSearchToTrace(search, replay)), /too short .* than 84\/s/)
  const workload = WorkloadSpec.parse({ profile: 'replay', files: ['a.csv'] })
  const file = [Buffer.from('from,to,fromShard,toShard\na,b,0,0\na,b,1,0\n')]
  assert.throws(
    () => resolvePlannedLoad({ workload, arrivals, generators: 2 }, () => file),
    /spec.generators: expected 1 for a load that moves accounts/,
  )
})
