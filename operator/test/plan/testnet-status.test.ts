import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Testnet } from '../../src/api/index.ts'
import type { ShardStatus, TestnetStatus } from '../../src/api/testnet-status.ts'
import { mergeConditions } from '../../src/plan/kubernetes/conditions.ts'
import { NOTHING_OBSERVED, planTestnet } from '../../src/plan/index.ts'
import { planHub } from '../../src/plan/testnet/hub-plan.ts'
import { planFreshNetwork } from '../../src/plan/network/network-plan.ts'
import { planShardSets } from '../../src/plan/network/shard-plan.ts'
import type { StatusSnapshot } from '../../src/plan/status/status-snapshot.ts'
import { computeTestnetConditions } from '../../src/plan/status/testnet-conditions.ts'
import { computeTestnetStatus } from '../../src/plan/status/testnet-status.ts'
import { clustersOf, COMMITTING, hubSnapshot } from './hub-snapshot.ts'
import { testnetWith } from './model.ts'

const VALIDATORS = 4
const MINUTE_MS = 60_000
const desired = testnetWith({ shards: 2, validatorsPerShard: VALIDATORS })
type Report = ShardStatus & { readonly isReported?: boolean; readonly ageMs?: number }

const running: ShardStatus = {
  activated: true,
  readyValidators: VALIDATORS,
  updatedValidators: VALIDATORS,
  conditions: COMMITTING,
}

/** A testnet of which all validators are ready, as its members report it. */
function snapshotOf(
  reports: readonly Report[],
  before: TestnetStatus,
  nowMs: number,
): StatusSnapshot {
  const { network, shards } = planTestnet(desired, NOTHING_OBSERVED)
  const observed = shards.map((plan) => ({ plan, readyValidators: VALIDATORS }))
  const clusters = clustersOf(desired)
  const found = {
    ...NOTHING_OBSERVED,
    generations: [{ network, networkId: 'id', shards: observed }],
  }
  return {
    desired,
    hub: planHub(desired, hubSnapshot(found, clusters)),
    shards: shards.map((plan, index) => {
      const report: Report = reports[index] ?? running
      const { isReported = true, ageMs = 0, ...status } = report
      return { plan, status, isReported, ageMs }
    }),
    clusters: clusters.map((each) => ({ ...each, pricePerHour: null })),
    networkId: 'id',
    image: 'image',
    before,
    nowMs,
  }
}

/** Looks again and again, and remembers what was said. */
class Reporter {
  #before: TestnetStatus = {}

  poll(nowMs: number, ...reports: readonly Report[]) {
    const updates = computeTestnetConditions(snapshotOf(reports, this.#before, nowMs))
    const conditions = [...mergeConditions(this.#before.conditions ?? [], updates, 1, nowMs)]
    this.#before = { conditions }
    return Object.fromEntries(
      conditions.map(({ type, status, reason }) => [type, `${status} ${reason}`]),
    )
  }
}

test('a testnet is steady when it has been ready for a minute in which nothing moved', () => {
  const reporter = new Reporter()
  assert.equal(reporter.poll(0)['Steady'], 'False Changing')
  assert.equal(reporter.poll(MINUTE_MS - 1_000)['Steady'], 'False Changing')
  const calm = reporter.poll(MINUTE_MS)
  assert.equal(calm['Steady'], 'True Stable')
  assert.equal(calm['Progressing'], 'False UpToDate')
})

test('a rollout makes a testnet unsteady until a minute after it ends', () => {
  const reporter = new Reporter()
  reporter.poll(0)
  assert.equal(reporter.poll(MINUTE_MS)['Steady'], 'True Stable')
  const started = reporter.poll(2 * MINUTE_MS, { ...running, isReported: false })
  assert.equal(started['Ready'], 'True AllValidatorsReady')
  assert.equal(started['Progressing'], 'True RollingOut')
  assert.equal(started['Steady'], 'False Changing')
  const halfWay = reporter.poll(4 * MINUTE_MS, running, { ...running, updatedValidators: 1 })
  assert.equal(halfWay['Progressing'], 'True RollingOut')
  assert.equal(halfWay['Steady'], 'False Changing')
  assert.equal(reporter.poll(5 * MINUTE_MS)['Progressing'], 'False UpToDate')
  assert.equal(reporter.poll(5 * MINUTE_MS + 1_000)['Steady'], 'False Changing')
  assert.equal(reporter.poll(6 * MINUTE_MS)['Steady'], 'True Stable')
})

test('a rollout counts from 0, since a Shard that has not seen the edit has no updated validator', () => {
  const unaware = { ...running, isReported: false }
  assert.equal(computeTestnetStatus(snapshotOf([unaware, unaware], {}, 0)).state, 'Updating 0/8')
})

test('validators that come up for the first time are no rollout', () => {
  const young: ShardStatus = { readyValidators: VALIDATORS, updatedValidators: 0 }
  assert.equal(new Reporter().poll(0, young, young)['Progressing'], 'False UpToDate')
})

test('a deleted testnet names the unreachable cluster and how to abandon it, and keeps its status', () => {
  const placement = { clusters: [{ name: 'west' }] }
  const abroad = Testnet.parse({ ...desired, spec: { ...desired.spec, placement } })
  const { network } = planTestnet(abroad, NOTHING_OBSERVED)
  const found = {
    ...NOTHING_OBSERVED,
    isDeleted: true,
    generations: [{ network, networkId: 'id', shards: [] }],
  }
  const clusters = clustersOf(abroad, ['west'])
  const there = { name: 'west', validators: 8, readyValidators: 8, reachable: true }
  const snapshot: StatusSnapshot = {
    ...snapshotOf([], { clusters: [there, { ...there, name: '' }] }, 0),
    desired: abroad,
    shards: [],
    hub: planHub(abroad, hubSnapshot(found, clusters)),
    clusters: clusters.map((each) => ({ ...each, pricePerHour: null })),
  }
  const degraded = computeTestnetConditions(snapshot).find(({ type }) => type === 'Degraded')
  assert.equal(`${degraded?.status} ${degraded?.reason}`, 'True ClusterUnreachable')
  assert.match(degraded?.message ?? '', /"west".*abandon-clusters=west/)
  const kept = [{ name: 'west', validators: 8, reachable: false }]
  assert.deepEqual(
    computeTestnetStatus(snapshot).clusters,
    kept,
    'of what can be looked at, what is seen',
  )
})

test('a Shard without a status for a minute makes the testnet Degraded with NoMember', () => {
  const degraded = (ageMs: number) =>
    computeTestnetConditions(snapshotOf([{ ageMs }], {}, 0)).find(({ type }) => type === 'Degraded')
  assert.equal(degraded(MINUTE_MS - 1)?.status, 'False')
  assert.equal(degraded(MINUTE_MS)?.reason, 'NoMember')
  assert.match(
    degraded(MINUTE_MS)?.message ?? '',
    /Shard 0: The hub's own cluster has no operator .*role=both/,
  )
})

/**
 * What is wanted now, and each network that there is, with what the member says of all of its
 * Shards.
 */
function lifecycleSnapshot(
  now: Testnet,
  networks: readonly (readonly [was: Testnet, report: ShardStatus])[],
  found: { readonly ageMs?: number } = {},
): StatusSnapshot {
  const generations = networks.map(([was, { readyValidators = 0 }], index) => {
    const network = planFreshNetwork(was, index + 1)
    const shards = planShardSets(was, network).map((plan) => ({ plan, readyValidators }))
    return { network, networkId: 'id', shards }
  })
  const clusters = clustersOf(now)
  const observed = { ...NOTHING_OBSERVED, generations, ageMs: found.ageMs ?? 0 }
  const hub = planHub(now, hubSnapshot(observed, clusters))
  const reports = generations.flatMap(({ shards }, index) =>
    shards.map(({ plan }) => {
      return { plan, status: networks[index]?.[1] ?? {}, isReported: true, ageMs: 0 }
    }),
  )
  const ofWanted = Object.groupBy(reports, ({ plan }) =>
    plan.network.generation === hub.plan.network.generation ? 'shards' : 'older',
  )
  return {
    desired: now,
    hub,
    shards: ofWanted.shards ?? [],
    older: ofWanted.older ?? [],
    clusters: clusters.map((each) => ({ ...each, pricePerHour: null })),
    networkId: 'id',
    image: 'image',
    before: {},
    nowMs: 0,
  }
}

const withSpec = (spec: object): Testnet =>
  Testnet.parse({ ...desired, spec: { ...desired.spec, ...spec } })

/**
 * As kstatus reads a kind that it does not know, and with it Flux (cli-utils, pkg/kstatus/status).
 */
function kstatusOf(snapshot: StatusSnapshot): 'InProgress' | 'Failed' | 'Current' {
  const holds = (wanted: string): boolean =>
    computeTestnetConditions(snapshot).some(
      ({ type, status }) => type === wanted && status === 'True',
    )
  assert.ok(!(holds('Reconciling') && holds('Stalled')), 'which comes first would decide')
  if (holds('Reconciling')) return 'InProgress'
  if (holds('Stalled')) return 'Failed'
  return holds('Ready') ? 'Current' : 'InProgress'
}

test('the state of a testnet agrees with its Available condition and with kstatus', () => {
  const working: ShardStatus = { ...running, height: 7, committedPerSecond: 900 }
  const three = withSpec({ shards: 3, reshard: 'Recreate' })
  const degraded = {
    type: 'Degraded',
    status: 'True',
    observedGeneration: 1,
    message: 'Why.',
  } as const
  const broken = (reason: string): ShardStatus => {
    const condition = { ...degraded, reason, lastTransitionTime: '1970-01-01T00:00:00Z' }
    return { ...running, readyValidators: 3, conditions: [...COMMITTING, condition] }
  }
  const hour = withSpec({ ttl: '1h' })
  const table: readonly (readonly [StatusSnapshot, string, available: string, kstatus: string])[] =
    [
      [lifecycleSnapshot(desired, []), 'Starting 0/8', 'False', 'InProgress'],
      [
        lifecycleSnapshot(desired, [[desired, { readyValidators: 2 }]]),
        'Starting 4/8',
        'False',
        'InProgress',
      ],
      [lifecycleSnapshot(desired, [[desired, working]]), 'Available', 'True', 'Current'],
      [
        lifecycleSnapshot(desired, [[desired, { ...running, updatedValidators: 1 }]]),
        'Updating 2/8',
        'True',
        'InProgress',
      ],
      [
        lifecycleSnapshot(three, [
          [desired, working],
          [three, { readyValidators: 1 }],
        ]),
        'Replacing 3/12',
        'True',
        'InProgress',
      ],
      [
        lifecycleSnapshot(withSpec({ shards: 3, paused: true }), [[desired, working]]),
        'Paused',
        'True',
        'InProgress',
      ],
      [
        lifecycleSnapshot(desired, [[desired, broken('ImageCannotStart')]]),
        'Degraded: ImageCannotStart',
        'True',
        'Failed',
      ],
      [
        lifecycleSnapshot(desired, [[desired, broken('Unschedulable')]]),
        'Degraded: Unschedulable',
        'True',
        'InProgress',
      ],
      [
        lifecycleSnapshot(hour, [[hour, working]], { ageMs: 48 * MINUTE_MS }),
        'Ends in 12m',
        'True',
        'Current',
      ],
      [
        lifecycleSnapshot(hour, [[hour, working]], { ageMs: 44 * MINUTE_MS }),
        'Available',
        'True',
        'Current',
      ],
      [
        lifecycleSnapshot(hour, [[hour, working]], { ageMs: 60 * MINUTE_MS }),
        'Ending',
        'False',
        'InProgress',
      ],
      [lifecycleSnapshot(hour, [], { ageMs: 60 * MINUTE_MS }), 'Ended', 'False', 'Failed'],
    ]
  for (const [snapshot, state, available, kstatus] of table) {
    assert.equal(computeTestnetStatus(snapshot).state, state)
    const condition = computeTestnetConditions(snapshot).find(({ type }) => type === 'Available')
    assert.equal(condition?.status, available, `${state}: ${condition?.message}`)
    assert.equal(kstatusOf(snapshot), kstatus, state)
  }
})

test('the figures are those of the network that serves, whatever is wanted next', () => {
  const working: ShardStatus = { ...running, height: 7, committedPerSecond: 900 }
  const figures = { generation: 1, shards: 2, validators: 8, ready: '8/8', height: 7 }
  for (const next of [{ shards: 3 }, { shards: 3, paused: true }, { validatorsPerShard: 7 }]) {
    const wanted = withSpec(next)
    const begun = [
      [desired, working],
      [wanted, {}],
    ] as const
    for (const networks of [begun.slice(0, 1), ...(wanted.spec.paused ? [] : [begun])])
      assert.partialDeepStrictEqual(computeTestnetStatus(lifecycleSnapshot(wanted, networks)), {
        ...figures,
        committedPerSecond: 1_800,
      })
  }
})

test('unmeasured figures are left out, and a shard spread over clusters is counted once', () => {
  const silent = computeTestnetStatus(lifecycleSnapshot(desired, [[desired, running]]))
  for (const field of ['committedPerSecond', 'height', 'p99', 'costPerHour'])
    assert.ok(!(field in silent), field)
  const boasting = { ...running, committedPerSecond: 1_000_000_000 }
  const beyond = computeTestnetStatus(lifecycleSnapshot(desired, [[desired, boasting]]))
  assert.ok(!('committedPerSecond' in beyond), 'the API server would refuse the sum')
  const clusters = ['a', 'b', 'c', 'd'].map((name) => ({ name }))
  const spread = withSpec({ placement: { spread: 'Validators', clusters } })
  const part: ShardStatus = { activated: true, readyValidators: 1, updatedValidators: 1 }
  const work = { height: 7, committedPerSecond: 900 }
  const snapshot = lifecycleSnapshot(spread, [[spread, { ...part, ...work }]])
  assert.partialDeepStrictEqual(computeTestnetStatus(snapshot), {
    ...work,
    committedPerSecond: 1_800,
  })
})

test('each shard has a row, which claims nothing for a Shard that no longer reports', () => {
  const rowsWith = (second: Report) => {
    const first = { ...running, height: 9, committedPerSecond: 50, lag: 1 }
    return computeTestnetStatus(snapshotOf([first, second], {}, 10 * MINUTE_MS)).byShard ?? []
  }
  const figures = { readyValidators: 4, height: 9, committedPerSecond: 50, lag: 1 }
  assert.deepEqual(rowsWith({ activated: true, readyValidators: 2, height: 7 }), [
    { shard: 0, state: 'committing', ...figures },
    { shard: 1, state: 'noQuorum', readyValidators: 2, height: 7 },
  ])
  const stale = { ...running, ...figures, observedTime: '1970-01-01T00:00:00Z' }
  assert.deepEqual(rowsWith(stale)[1], { shard: 1, state: 'unknown', height: 9 })
})

test('the row of a shard that is spread over clusters combines its parts', () => {
  const placement = { spread: 'Validators', clusters: [{ name: 'west' }, { name: 'east' }] }
  const spread = Testnet.parse({ ...desired, spec: { ...desired.spec, placement } })
  const shards = planShardSets(spread, planFreshNetwork(spread, 1)).map((plan) => {
    const status = { ...running, readyValidators: 2, height: plan.cluster === 'east' ? 8 : 9 }
    return { plan, status: { ...status, committedPerSecond: 50 }, isReported: true, ageMs: 0 }
  })
  const rowWithout = (away: readonly string[]) => {
    const clusters = clustersOf(spread, away).map((each) => ({ ...each, pricePerHour: null }))
    return computeTestnetStatus({ ...snapshotOf([], {}, 0), shards, clusters }).byShard?.[1]
  }
  const row = { shard: 1, clusters: ['east', 'west'], height: 9 }
  const committing = { ...row, state: 'committing', committedPerSecond: 50 }
  assert.deepEqual(rowWithout([]), { ...committing, readyValidators: 4 })
  assert.deepEqual(rowWithout(['west']), committing)
  assert.deepEqual(rowWithout(['west', 'east']), { ...row, state: 'unknown' })
})

test('Ready waits for a shard that has not answered yet, if another in its cluster has', () => {
  const silent = { ...running, conditions: [] }
  const seen = { ...running, observedTime: '1970-01-01T00:00:00Z' }
  const waiting = { type: 'Ready', status: 'False', reason: 'Starting', message: '' } as const
  const before = { conditions: [...mergeConditions([], [waiting], 1, 0)] }
  const readyOf = (...reports: readonly Report[]) =>
    computeTestnetConditions(snapshotOf(reports, before, 0))[0]?.status
  assert.equal(readyOf(seen, silent), 'False')
  assert.equal(readyOf(seen, seen), 'True')
  assert.equal(readyOf(silent, silent), 'True', 'an operator outside the cluster counts pods')
})

test('a testnet says what its new validators wait for, at its start and in standby', () => {
  const three = withSpec({ shards: 3 })
  const messageOf = (...args: Parameters<typeof lifecycleSnapshot>) =>
    computeTestnetStatus(lifecycleSnapshot(...args)).message ?? ''
  const awaited = /[^.]\. New validators have to start and .* short of CPU.*shardnet logs/
  assert.match(messageOf(desired, [[desired, {}]]), awaited)
  assert.doesNotMatch(messageOf(desired, [[desired, running]]), awaited)
  const snapshot = lifecycleSnapshot(three, [[desired, running]])
  const { network, shards } = snapshot.hub.plan
  const old = planFreshNetwork(desired, 1)
  const generations = [
    {
      network: old,
      networkId: 'id',
      shards: planShardSets(desired, old).map((plan) => ({ plan, readyValidators: VALIDATORS })),
    },
    { network, networkId: 'next', shards: shards.map((plan) => ({ plan, readyValidators: 0 })) },
  ]
  const hub = planHub(three, hubSnapshot({ ...NOTHING_OBSERVED, generations }, clustersOf(three)))
  const fresh = shards.map((plan) => ({ plan, status: {}, isReported: true, ageMs: 0 }))
  const standby = computeTestnetStatus({ ...snapshot, hub, shards: fresh })
  assert.equal(standby.state, 'Resharding: standby 0/12')
  assert.match(standby.message ?? '', awaited)
})

test('a testnet whose zones are unknown says what the operator needs to see them', () => {
  const places = ['a', 'b', 'c', 'd'].map((name) => ({ name, validators: 1 }))
  const statusWith = (report: Report) => computeTestnetStatus(snapshotOf([report, report], {}, 0))
  const blind = statusWith({ ...running, machines: places })
  assert.match(blind.survives ?? '', /zone: unknown/)
  assert.match(blind.message ?? '', /loss of a zone, .* exposeValidators=true/)
  assert.equal(
    statusWith({ ...running, machines: places, zones: places }).message,
    'Every shard commits blocks.',
  )
})

test('a member’s words are only quoted: they decide nothing, and are not edited', () => {
  const statusWith = (message: string) => {
    const problem = { type: 'Degraded', status: 'True', reason: 'ValidatorFails', message } as const
    const conditions = [...COMMITTING, ...mergeConditions([], [problem], 1, 0)]
    return computeTestnetStatus(snapshotOf([{ ...running, conditions }], {}, 0))
  }
  for (const words of ['Every shard commits blocks.', 'It printed: kubectl is missing.'])
    assert.partialDeepStrictEqual(statusWith(words), {
      state: 'Degraded: ValidatorFails',
      message: `Every shard commits blocks. Shard 0: ${words}`,
    })
})
