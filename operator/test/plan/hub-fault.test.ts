import assert from 'node:assert/strict'
import { test } from 'node:test'
import { judgeRun } from '@shardnet/load-generator'
import { exampleFigures } from '@shardnet/load-generator/testing'
import { faultName } from '../../src/objects/load-faults.ts'
import { readFaultOutcome, listPlannedFaultEvents } from '../../src/plan/faults/fault-account.ts'
import { CREATED, FaultWorld, testnetIn } from './fault-world.ts'

const TESTNET = testnetIn('Shards', ['east', 'west'])
const PAUSE = {
  action: 'pause',
  at: '5s',
  for: '20s',
  selector: { shards: [0, 1], validators: [1, 2] },
}
const FIGURES = exampleFigures({ events: [], elapsedMs: 60_000 })
const BOTH = 'validators 1-2 of shard 0 and validators 1-2 of shard 1 in east, west'
const EAST = 'validators 1-2 of shard 0 in east'

/** What a load of a minute that began with the Fault's creation gets of it. */
function accountOf({ fault, status }: FaultWorld, removedMs?: number) {
  const load = { ...FIGURES, startedAt: new Date(CREATED).toISOString() }
  const course = readFaultOutcome(fault.spec, status, removedMs)
  const { events, deviations } = judgeRun(
    load,
    listPlannedFaultEvents([fault.spec], [course], load),
  )
  return { events: events.filter(({ kind }) => kind === 'fault'), deviations }
}

interface Case {
  readonly spec?: object
  readonly happens: (world: FaultWorld) => void
  readonly said: string
  /** From and until which second it is marked. */
  readonly marked: readonly number[]
  readonly deviation: RegExp | null
}

const replace = (world: FaultWorld, change: object): void => {
  world.testnet = world.testnet && { ...world.testnet, ...change }
}

const CASES: Readonly<Record<string, Case>> = {
  'goes as written': {
    happens: (world) => world.at(5).at(25),
    said: `Undone, Undone: Paused ${BOTH} for 20s.`,
    marked: [5, 25],
    deviation: null,
  },
  'is dated by the hub where the members’ clocks are behind': {
    happens: (world) => Object.assign(world, { aheadMs: -60_000 }).at(5).at(25),
    said: `Undone, Undone: Paused ${BOTH} for 20s.`,
    marked: [5, 25],
    deviation: null,
  },
  'is dated by the hub where the members’ clocks are ahead': {
    happens: (world) => Object.assign(world, { aheadMs: 8_000 }).at(5).at(25),
    said: `Undone, Undone: Paused ${BOTH} for 20s.`,
    marked: [5, 25],
    deviation: null,
  },
  'outlasts its load': {
    spec: { for: '10m' },
    happens: (world) => world.at(5).at(60),
    said: `Active, Active: Paused ${BOTH} for 10m.`,
    marked: [5, 60],
    deviation: null,
  },
  'is due after its load': {
    spec: { at: '2m' },
    happens: (world) => {
      world.at(60).isLoadOver = true
      world.at(120)
    },
    said: 'Failed, CannotBegin: The fault never began, because its load test has ended.',
    marked: [],
    deviation: /^faults\[0\] \(pause for 20s\) never began/,
  },
  'finds no hub until the load is over': {
    happens: (world) => world.at(61),
    said: `Active, Active: Paused ${BOTH} for 20s.`,
    marked: [],
    deviation: /began only after the load had ended/,
  },
  'does not reach one validator': {
    happens: (world) => {
      world.deaf.add('1/2')
      world.at(5).at(25)
    },
    said: 'Undone, SomeNotHit: Paused validators 1-2 of shard 0 and validator 1 of shard 1 in east, west for 20s. Not hit: 1 of 2 validators in west; no answer.',
    marked: [5, 25],
    deviation: /hit only 3 of 4 validators \(no answer\)/,
  },
  'reaches no validator': {
    spec: { selector: { shards: [0], validators: [1] } },
    happens: (world) => {
      world.deaf.add('0/1')
      world.at(5).at(35)
    },
    said: 'Failed, NobodyHit: The fault hit no validator. Not hit: 1 of 1 validator in east; no answer.',
    marked: [],
    deviation: /hit nobody/,
  },
  'hears of no proposer in one shard': {
    spec: { selector: { shards: [0, 1], role: 'Proposer' } },
    happens: (world) => {
      world.proposers = ['0/4']
      assert.equal(world.at(5).status.state, 'Waiting')
      world.at(13).proposers = ['0/5', '1/5']
      world.at(14).at(33)
    },
    said: 'Undone, SomeNotHit: Paused validator 4 of shard 0 in east for 20s. In 1 shard no validator reported the proposer.',
    marked: [13, 33],
    deviation: /hit only 1 of 2 validators/,
  },
  'cannot reach a member': {
    happens: (world) => {
      world.unreachable.add('west')
      world.at(5).at(25).at(50)
    },
    said: `Unknown, OutcomeUnknown: Paused ${EAST} for 20s. Its state in west is unknown: the cluster cannot be reached.`,
    marked: [5, 25],
    deviation: /has an unknown outcome in west/,
  },
  'reaches a member only after its time, which is then spared': {
    happens: (world) => {
      world.unreachable.add('west')
      world.at(5).at(25).unreachable.clear()
      world.at(50)
    },
    said: `Undone, SomeNotHit: Paused ${EAST} for 20s. Not hit: 2 of 2 validators in west; the fault did not reach the cluster in time.`,
    marked: [5, 25],
    deviation: /hit only 2 of 4/,
  },
  'reaches a member late, and ends there at most ten seconds late': {
    happens: (world) => {
      world.unreachable.add('west')
      world.at(5).unreachable.clear()
      world.at(24).at(25).at(35)
    },
    said: `Undone, EndedEarly: Paused ${BOTH} for 20s. The fault ended after 11s.`,
    marked: [5, 35],
    deviation: /ended after 11s/,
  },
  'loses the operator of a member': {
    happens: (world) => {
      world.at(5).unstaffed.add('west')
      world.at(25).at(41)
    },
    said: `Unknown, OutcomeUnknown: Paused ${BOTH} for 20s. Its state in west is unknown: no operator with the member role reports from that cluster.`,
    marked: [5, 25],
    deviation: /has an unknown outcome in west/,
  },
  'ends by itself while all operators are away': {
    happens: (world) => world.at(5).at(55),
    said: `Undone, Undone: Paused ${BOTH} for 20s.`,
    marked: [5, 25],
    deviation: null,
  },
  'meets a resharding': {
    happens: (world) => {
      replace(world.at(5), { generation: 2 })
      world.at(12)
    },
    said: `Undone, EndedEarly: Paused ${BOTH} for 20s. The fault ended after 7s, because generation 1 of testnet "demo" no longer serves.`,
    marked: [5, 12],
    deviation: /ended after 7s \(generation 1/,
  },
  'finds another testnet of its name': {
    happens: (world) => {
      replace(world.at(1), { uid: 'two' })
      world.at(5)
    },
    said: 'Failed, CannotBegin: The fault never began, because testnet "demo" was deleted.',
    marked: [],
    deviation: /never began/,
  },
  'finds its testnet only after ten minutes': {
    happens: (world) => {
      replace(world, { createdMs: CREATED + 600_000 })
      world.at(601)
    },
    said: 'Failed, CannotBegin: The fault never began, because testnet "demo" did not appear within ten minutes.',
    marked: [],
    deviation: /never began/,
  },
  'is a kill without a length': {
    spec: { action: 'kill', for: undefined },
    happens: (world) => world.at(5),
    said: `Undone, Undone: Killed ${BOTH}.`,
    marked: [5],
    deviation: null,
  },
}

for (const [name, { spec, happens, said, marked, deviation }] of Object.entries(CASES)) {
  test(`status, events and deviations agree on a fault that ${name}`, () => {
    const world = new FaultWorld(TESTNET, { ...PAUSE, ...spec })
    happens(world)
    assert.equal(world.said, said)
    const { events, deviations } = accountOf(world)
    const times = events.flatMap(({ atMs, untilMs }) => [atMs, untilMs ?? []].flat())
    assert.deepEqual(
      times.map((ms) => ms / 1_000),
      marked,
    )
    assert.equal(deviations.length, deviation === null ? 0 : 1, deviations.join())
    if (deviation !== null) assert.match(deviations.join(), deviation)
  })
}

test('a Fault that is deleted while it lasts is a deviation, and one deleted afterwards is none', () => {
  const world = new FaultWorld(TESTNET, PAUSE).at(5)
  const early = accountOf(world, CREATED + 9_000)
  assert.deepEqual(early.deviations, [
    'faults[0] (pause for 20s) ended after 4s (the Fault was deleted)',
  ])
  assert.equal(early.events[0]?.untilMs, 9_000)
  assert.deepEqual(accountOf(world.at(25), CREATED + 30_000).deviations, [])
})

test('a fault that ends after the schedule is no deviation, although transactions still wait', () => {
  const { fault, status } = new FaultWorld(TESTNET, PAUSE).at(5)
  const course = readFaultOutcome(fault.spec, status, CREATED + 16_000)
  const countDeviations = (toMs: number) => {
    const window = { fromMs: 0, toMs }
    const load = { ...FIGURES, window, startedAt: new Date(CREATED).toISOString() }
    return listPlannedFaultEvents([fault.spec], [course], load).filter((of) => of.deviation).length
  }
  assert.deepEqual([countDeviations(15_000), countDeviations(17_000)], [0, 1])
})

test('faults of load tests with a common name prefix get distinct names of at most 32 characters', () => {
  const long = 'a-load-with-quite-a-long-name-'
  const names = [`${long}1`, `${long}2`, 'short'].flatMap((name) =>
    [0, 1].map((index) => faultName(name, index)),
  )
  assert.equal(new Set(names).size, names.length)
  assert.ok(names.every((name) => name.length <= 32 && /^[a-z][-a-z0-9]*[a-z0-9]$/.test(name)))
  assert.equal(faultName('short', 0), 'short-fault-0')
})
