import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LoadResult, renderReport, type Trial } from '@shardnet/load-generator'
import {
  listFigureCaveats,
  resolveSearchRequest,
  SearchSpec,
} from '@shardnet/load-generator/schema'
import { InputError } from '@shardnet/node/config'
import { defaultLoadTest, defaultTestnet, LoadTest, Testnet } from '@shardnet/operator/api'
import { describePlan, planSimulation, simulate } from '../src/index.ts'

const THREE_REGIONS = {
  spread: 'Validators',
  regions: ['aws-us-east-1', 'aws-eu-west-1', 'aws-ap-northeast-1'],
}

const MICROS = { cloud: 'aws', region: 'us-east-1', machineType: 't3.micro', machines: 8 }

const SAMPLE = { simulation: { wholeShards: 1 } }
const KILL = { action: 'kill', selector: { all: true } }

function documentsOf(testnet: object, loadTest: object) {
  return {
    testnet: Testnet.parse({ ...defaultTestnet(), spec: testnet }),
    loadTest: LoadTest.parse({ ...defaultLoadTest('a'), spec: { testnet: 'a', ...loadTest } }),
  }
}

test('the plan has the size, the protocol values and the load of the documents', () => {
  const timing = {
    blockIntervalMs: 70,
    idleBlockIntervalMs: 900,
    networkDelayMs: 150,
    viewTimeoutMs: 5_000,
  }
  const limits = { batchAgeMs: 20, batchBytesMax: 200_000, outboxWindow: 999, routing: 'xor' }
  const plan = planSimulation(
    documentsOf(
      { shards: 3, validatorsPerShard: 7, protocol: { ...timing, ...limits } },
      {
        workload: { crossShard: '80%', seed: 9 },
        arrivals: { schedule: [{ rate: 40, for: '1m' }] },
      },
    ),
  )
  assert.equal(plan.workload.crossShard, 0.8)
  const load = { seed: 9, rate: 40, loadMs: 60_000 }
  assert.deepEqual(plan, { ...plan, shards: 3, size: 7, timing, ...limits, ...load })
})

test('regions give the links their delays, and the timeouts follow from them', () => {
  const roundTrips = 'a,b,roundTripMs\nnear,far,300\n'
  const placement = { spread: 'Validators', regions: ['near', 'far'], roundTrips }
  const { sites, timing } = planSimulation(documentsOf({ shards: 1, placement }, { region: 'far' }))
  const delaysMs = [
    [1, 150],
    [150, 1],
  ]
  assert.deepEqual(sites, { delaysMs, ofValidators: [[0, 1, 0, 1]], ofClients: 1 })
  assert.deepEqual([timing.networkDelayMs, timing.viewTimeoutMs], [300, 4_000])
})

test('spec.simulation sets the machines, the links and the sample', () => {
  const planWith = (simulation: object) =>
    planSimulation(documentsOf({ shards: 6, simulation }, {}))
  const plain = { uplinkMbit: 9, delayMs: 200, wholeShards: 3 }
  const plan = planWith({ ...plain, cores: '250m', warmUp: '4s', drain: '2m' })
  assert.partialDeepStrictEqual(plan, { ...plain, cores: 0.25, warmUpMs: 4_000, drainMs: 120_000 })
  assert.equal(plan.timing.networkDelayMs, 400)
  const baseline = planWith({ machine: 't3.micro-baseline' })
  assert.partialDeepStrictEqual(baseline, { cores: 0.2, uplinkMbit: 64, delayMs: 0 })
  assert.partialDeepStrictEqual(planWith({ sharedCores: 12 }), { sharedCores: 12, cores: 0.5 })
})

test('the result is that of any load, says that it is a sample, and has the price of its places', async () => {
  const arrivals = { schedule: [{ rate: 120, for: '2s' }] }
  const simulation = { wholeShards: 2, places: [{ ...MICROS, machines: 30, diskGigabytes: 0 }] }
  const documents = documentsOf({ shards: 6, simulation }, { arrivals })
  assert.match(describePlan(planSimulation(documents)).join(), /^SIMULATED BY SAMPLING: 6 x 4/)
  const made = await simulate(documents, { command: 'the command', workers: 1 })
  const result = LoadResult.parse(JSON.parse(JSON.stringify(made)))
  const { simulated, configuration, cost, committedPerSecond } = result
  assert.partialDeepStrictEqual(simulated, { shards: 6, sampledShards: 2 })
  assert.partialDeepStrictEqual(configuration, { shards: 6, command: 'the command' })
  assert.ok(Math.abs(result.offeredPerSecond - 120) < 40 && result.counts.sent < 120)
  assert.match(renderReport(result), /simulated, not measured[^]*2 of 6 shards were simulated/)
  // Amazon's list price is $0.0104 an hour.
  assert.equal(cost?.estimate?.perHour.toFixed(4), (30 * 0.0104).toFixed(4))
  const perMillion = (1e6 * 30 * 0.0104) / (3_600 * committedPerSecond)
  assert.equal(cost.estimate.perMillionCommitted?.toFixed(4), perMillion.toFixed(4))
})

/** Simulates 10,000 transfers a second, of which each is sent to six members by its entry. */
async function simulateEntries(entries: number, simulation: object = {}) {
  const arrivals = { schedule: [{ rate: 10_000, for: '8s' }] }
  const documents = documentsOf(
    { shards: 1, validatorsPerShard: 7, simulation: { warmUp: '1s', ...simulation } },
    { arrivals, entries },
  )
  const result = LoadResult.parse(await simulate(documents, { command: '', workers: 1 }))
  return { result, usage: result.simulated?.usage ?? assert.fail('it is simulated') }
}

test('a validator that sends more than its machine sustains marks the figures, whatever the mean', async () => {
  // 10,000 x 6 x 168 bytes are 81 Mbit/s, give or take a batch at each end of the window.
  const { result, usage } = await simulateEntries(1)
  const { uplinkMbitMax = 0, coresMax = 0 } = usage
  assert.ok(uplinkMbitMax > 75 && uplinkMbitMax < 87, `${uplinkMbitMax}`)
  assert.ok(usage.uplinkMbit < 15 && coresMax > usage.cores)
  assert.equal(usage.uplinkMbitSustained, 64)
  assert.ok(listFigureCaveats(result).includes('uplink not sustained'))
  const note = /The busiest validator sent [\d.]+ Mbit\/s, but its machine sustains only 64/
  assert.match(result.verdict.notes.join(), note)
  assert.match(renderReport(result), note)
})

test('with more entries, a faster uplink or no uplink, the same load has no such mark', async () => {
  for (const { result } of [
    await simulateEntries(2),
    await simulateEntries(1, { uplinkMbit: 1_000 }),
    await simulateEntries(1, { sharedCores: 14 }),
  ]) {
    const report = renderReport(result)
    assert.match(report, /Mbit\/s on average, [\d.]+ at the busiest validator/)
    assert.doesNotMatch(report, /not sustained|sustains only/)
  }
})

test('a search finds the rate that an uplink allows', async () => {
  // One entry sends 3 x 168 bytes for each transfer: 1 Mbit/s are fewer than 248 a second.
  const simulation = { uplinkMbit: 1, delayMs: 50 }
  const protocol = { blockIntervalMs: 300, batchAgeMs: 150, viewTimeoutMs: 3_000 }
  const documents = documentsOf({ shards: 1, protocol, simulation }, { entries: 1 })
  const search = resolveSearchRequest(SearchSpec.parse({ rateMin: 140, p50Max: '1h' }))
  const result = await simulate(documents, { command: '', search })
  const rate = result.search?.knee?.value ?? 0
  assert.ok(rate > 190 && rate < 265, `${rate}/s`)
  assert.deepEqual([result.counts.lost, result.bottleneck.kind, result.cost], [0, 'network', null])
  assert.ok(!listFigureCaveats(result).includes('uplink not sustained'))
})

test('whatever the model would ignore or cannot follow is refused by name', () => {
  const cases: readonly (readonly [string, object, object])[] = [
    ['protocol.reconfiguration', { protocol: { reconfiguration: { every: '20s' } } }, {}],
    ['protocol.epochBlocks', { protocol: { epochBlocks: 50 } }, {}],
    ['genesis.keys', { genesis: { keys: 'Distributed' } }, {}],
    ['placement.clusters', { placement: { clusters: [{ name: 'a' }] } }, {}],
    [
      'placement.spread',
      { shards: 30, validatorsPerShard: 100, placement: { regions: ['aws-us-east-1'] } },
      {},
    ],
    ['simulation.wholeShards', { simulation: { wholeShards: 3 } }, {}],
    [
      'simulation.wholeShards',
      { protocol: { routing: 'xor' }, simulation: { wholeShards: 1 } },
      {},
    ],
    ['simulation.warmUp', { simulation: { warmUp: '30s' } }, {}],
    ['simulation.warmUp', { simulation: { warmUp: '1500ms' } }, {}],
    ['simulation.delayMs', { placement: THREE_REGIONS, simulation: { delayMs: 5 } }, {}],
    ['simulation.cores', { simulation: { cores: 0 } }, {}],
    ['simulation.cores', { simulation: { cores: 1, sharedCores: 2 } }, {}],
    ['simulation.machine', { simulation: { machine: 't3.micro', sharedCores: 2 } }, {}],
    ['simulation.places', { simulation: { places: [{ ...MICROS, machines: 7 }] } }, {}],
    [
      'simulation.places[0].region',
      { simulation: { places: [{ ...MICROS, region: 'moon' }] } },
      {},
    ],
    ['simulation.warmUp', { simulation: { warmUp: '1s' } }, { search: {} }],
    ['simulation.drain', { simulation: { drain: '1s' } }, { search: {} }],
    ['workload.deals', {}, { workload: { deals: '20%' } }],
    ['workload.profile', {}, { workload: { profile: 'market' } }],
    ['workload.profile', {}, { workload: { profile: 'cells' } }],
    ['workload.payloadBytes', {}, { workload: { payloadBytes: 9 } }],
    ['simulation.wholeShards', SAMPLE, { workload: { profile: 'hot-account' } }],
    ['simulation.wholeShards', SAMPLE, { faults: [KILL] }],
    ['faults[0].action', {}, { faults: [{ ...KILL, action: 'loss', share: '5%', for: '1s' }] }],
    ['faults[0].at', {}, { faults: [{ ...KILL, at: '1h' }] }],
    ['faults[0].selector.shards[0]', {}, { faults: [{ ...KILL, selector: { shards: [2] } }] }],
  ]
  for (const [field, testnet, loadTest] of cases)
    assert.throws(
      () => planSimulation(documentsOf(testnet, loadTest)),
      (error) =>
        error instanceof InputError &&
        error.lines.length === 1 &&
        error.message.includes(`spec.${field}: expected`),
      field,
    )
})

test('a search reports its trials as a real one does, and its latency limit steers it', async () => {
  const documents = documentsOf({ shards: 1 }, {})
  const searchWithin = (p99MaxMs: number, onTrial = (_trial: Trial) => {}) => {
    const limits = { p50MaxMs: null, p99MaxMs }
    const search = { limits, rateMin: 200, rateMax: 400, trialMs: 8_000, hasOverload: true }
    return simulate(documents, { command: '', search, onTrial })
  }
  const heard: Trial[] = []
  const met = LoadResult.parse(await searchWithin(2_000, (trial) => void heard.push(trial)))
  assert.deepEqual(met.search?.trials, heard)
  assert.deepEqual([met.search?.limit, met.search?.knee?.carried], ['ceiling', 400])
  assert.deepEqual([met.verdict.kind, met.search?.overload], ['passed', null])
  const { search, verdict } = await searchWithin(1)
  assert.deepEqual([search?.limit, search?.knee, verdict.kind], ['floor', null, 'failed'])
  assert.match(search?.endedBecause ?? '', /^Even 200\/s missed the objective: p99/)
})

test('a simulation has the entries of a real load', () => {
  const countEntries = (load: object) =>
    planSimulation(documentsOf({ shards: 2, validatorsPerShard: 100 }, load)).entries
  assert.deepEqual([{}, { entries: 5 }, { entries: 101 }].map(countEntries), [10, 5, 100])
})

test('a search in regions samples shards, has a limit that follows them, and no false miss', async () => {
  const documents = documentsOf({ shards: 4, placement: THREE_REGIONS }, {})
  const search = resolveSearchRequest(SearchSpec.parse({ rateMin: 100, rateMax: 101, trial: '9s' }))
  const result = LoadResult.parse(await simulate(documents, { command: '', search }))
  assert.partialDeepStrictEqual(result.simulated, { shards: 4, sampledShards: 2 })
  assert.deepEqual([result.search?.objective.p99MaxMs, result.search?.knee?.carried], [4_100, 101])
  assert.ok(Math.abs(result.offeredPerSecond - 101) < 20, `${result.offeredPerSecond}/s`)
  const { members, pairs = [] } = result.regions ?? {}
  assert.deepEqual(
    members?.map(({ validators }) => validators),
    [8, 4, 4],
  )
  assert.deepEqual(pairs[4], {
    a: 'aws-eu-west-1',
    b: 'aws-ap-northeast-1',
    roundTripMs: 202.3,
    measuredMs: null,
  })
  assert.match(renderReport(result), /The simulation had regions/)
})

test('at light load, latency and CPU time are near those of real processes', async () => {
  // Measured on two cores with `start --shards 1 --rate 200 --mode processes` in these regions.
  const real = { p50Ms: 315, cores: 0.132 }
  const spec = { shards: 1, placement: THREE_REGIONS, simulation: { sharedCores: 2 } }
  const documents = documentsOf(spec, { arrivals: { schedule: [{ rate: 200, for: '30s' }] } })
  const { latency, simulated } = await simulate(documents, { command: '', workers: 1 })
  const p50Ms = latency.summary?.p50Ms ?? NaN
  const cores = simulated?.usage.cores ?? NaN
  assert.ok(Math.abs(p50Ms / real.p50Ms - 1) <= 0.15, `${p50Ms} ms`)
  assert.ok(Math.abs(cores / real.cores - 1) <= 0.25, `${cores} cores`)
})

test('the legs of a transfer across shards add up to its latency', async () => {
  const arrivals = { schedule: [{ rate: 100, for: '21s' }] }
  const documents = documentsOf({ shards: 2, placement: THREE_REGIONS }, { arrivals })
  const [, across] = (await simulate(documents, { command: '', workers: 1 })).latency.byKind
  assert.ok(across?.legs)
  const sumMs = across.legs.means.reduce((sum, { meanMs }) => sum + meanMs, 0)
  assert.ok(Math.abs(sumMs / across.summary.meanMs - 1) < 0.01)
})

test('an aborted simulation rejects with the reason, and does not go on', async () => {
  const documents = documentsOf({}, { arrivals: { schedule: [{ rate: 5, for: '1h' }] } })
  const controller = new AbortController()
  const { signal } = controller
  let windows = 0
  const onProgress = () => {
    assert.equal(++windows, 1)
    controller.abort('enough')
  }
  await assert.rejects(simulate(documents, { command: '', signal, onProgress }), /^enough$/)
  assert.equal(windows, 1)
})
