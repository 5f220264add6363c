import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type LoadFigures, LoadResult, judgeRun } from '@shardnet/load-generator'
import { exampleFigures, exampleSearchResult } from '@shardnet/load-generator/testing'
import { Fault } from '../../src/api/fault.ts'
import { Observations } from '../../src/api/observations.ts'
import { type Testnet, ValidatorPod } from '../../src/api/testnet.ts'
import { buildExampleTestnet } from '../../src/objects/golden.ts'
import { formatTimestampMs } from '../../src/plan/faults/fault-order.ts'
import { planFreshNetwork } from '../../src/plan/network/network-plan.ts'
import { planShardSets, listShardValidators } from '../../src/plan/network/shard-plan.ts'
import { readFaultOutcome } from '../../src/plan/faults/fault-account.ts'
import {
  type Census,
  type ClusterObservation,
  recordClusterObservation,
  type SeenPod,
  addSetupFactsAndCost,
} from '../../src/plan/loads/cluster-observation.ts'
import {
  collectLoadRunEvents,
  IS_DEVIATION,
  PRIVATE_FIELDS,
} from '../../src/plan/loads/timeline.ts'

const example = exampleFigures({ events: [], cost: null })
/** It lasts 30.4 s, and passes. */
const FIGURES: LoadFigures = {
  ...example,
  counts: { ...example.counts, failed: 0, failedByCode: {} },
  configuration: { ...example.configuration, facts: [] },
}
const at = (seconds: number): number => Date.parse(FIGURES.startedAt) + seconds * 1_000
const TESTNET = buildExampleTestnet()
const VICTIM = 'demo-g1-shard-1-2'
const digest = (letter: string): string => `sha256:${letter.repeat(64)}`
const HEALTHY: SeenPod = {
  createdMs: at(-600),
  isReady: true,
  changedMs: at(-590),
  lastEnd: null,
  digest: digest('a'),
}

interface Look extends Partial<Omit<ClusterObservation, 'spec'>> {
  readonly spec?: object
  readonly generation?: number
  /** What differs of one pod; null if it is gone. */
  readonly victim?: Partial<SeenPod> | null
  readonly pods?: Partial<SeenPod>
  readonly second?: Census
}

/** Two shards, each in a cluster of its own, of which the first has a price. */
function sightAt(
  seconds: number,
  { victim = {}, pods = {}, generation = 1, ...look }: Look = {},
): ClusterObservation {
  const testnet: Testnet = { ...TESTNET, spec: { ...TESTNET.spec, ...look.spec } }
  const plans = planShardSets(TESTNET, planFreshNetwork(TESTNET, generation))
  const censuses = plans.map((plan): [string, Census] => {
    const seen = listShardValidators(plan).flatMap(({ name }): [string, SeenPod][] => {
      if (name !== VICTIM) return [[name, { ...HEALTHY, ...pods }]]
      return victim === null ? [] : [[name, { ...HEALTHY, ...pods, ...victim }]]
    })
    const machine = plan.shard === 0 ? { text: 'n2-standard-8', region: null } : null
    const census = { version: 'v1.34.3', pods: new Map(seen), machines: [machine, machine] }
    return [plan.cluster ?? '', (plan.shard === 1 && look.second) || census]
  })
  return {
    observer: 'first',
    nowMs: at(seconds),
    revision: 1,
    status: { generation },
    faults: [],
    sets: plans.map((plan) => ({ plan, status: {} })),
    clusters: [
      { name: 'one', cloud: 'gcp', region: 'europe-west4', pricePerHour: '3.6' },
      { name: 'two', cloud: 'other', region: '' },
    ],
    censuses: new Map(censuses),
    ...look,
    spec: testnet.spec,
  }
}

type Looks = readonly (readonly [seconds: number, look?: Look])[]

/** Between two looks all is kept as a status keeps it, so any of them may be a new operator's. */
function resultAfter(...looks: Looks): LoadResult {
  let seen: Observations | undefined
  for (const [seconds, look] of looks)
    seen = Observations.parse(
      JSON.parse(JSON.stringify(recordClusterObservation(seen, sightAt(seconds, look)))),
    )
  const parts = sightAt(0).sets.map(({ plan }) => plan)
  const events = collectLoadRunEvents(seen, { planned: [], seen: [] }, FIGURES)
  return LoadResult.parse(
    judgeRun(addSetupFactsAndCost(FIGURES, seen, { facts: [], parts }), events),
  )
}

const lines = ({ events }: LoadResult): readonly string[] =>
  events.map(
    ({ kind, atMs, untilMs = atMs, text }) => `${kind} ${atMs / 1_000}-${untilMs / 1_000} ${text}`,
  )

const factsOf = ({ configuration }: LoadResult) =>
  Object.fromEntries(configuration.facts.map(({ name, value }) => [name, value]))

test('a quiet run passes, and its result says what ran where, what it cost and what is unknown', () => {
  const result = resultAfter([-5], [10], [31])
  assert.equal(result.verdict.kind, 'passed')
  assert.deepEqual([result.events, result.deviations], [[], []])
  assert.partialDeepStrictEqual(factsOf(result), {
    keys: 'Dealer',
    image: 'registry.example/shardnet:1.0',
    'image digest': digest('a'),
    Kubernetes: 'one: v1.34.3; two: v1.34.3',
    clusters: 'one (gcp, europe-west4); two (other, no region named)',
    placement: 'spread Shards: 4 validators of shard 0 in one; 4 validators of shard 1 in two',
    requests: '{cpu: 500m, memory: 512Mi}',
    limits: '{memory: 1Gi}',
    blockIntervalMs: String(TESTNET.spec.protocol.blockIntervalMs),
  })
  assert.match(factsOf(result)['machines'] ?? '', /^one: 2 x n2-standard-8; two: 2 x unknown type/)
  assert.equal(result.cost?.actual?.machinesPerHour, 3.6)
  assert.match(result.cost.notes.join(), /The price of two is unknown/)
  const free = [{ name: '', cloud: 'other', region: '' }]
  assert.equal(resultAfter([-5, { clusters: free }]).cost, null)
})

test('an edit of any field is an event, and one that replaces pods makes the run invalid', () => {
  for (const field of Object.keys(IS_DEVIATION)) {
    const edited = { revision: 2, spec: { [field]: { ...TESTNET.spec.placement, other: 1 } } }
    const result = resultAfter([-5], [10, edited], [31, edited])
    assert.match(
      lines(result).join('\n'),
      new RegExp(
        `^edit 10-10 .* spec.${field} was changed${PRIVATE_FIELDS.has(field) ? '' : ' from .*'}$`,
      ),
    )
    assert.equal(result.verdict.kind, field in ValidatorPod.shape ? 'invalid' : 'passed', field)
    const late = resultAfter([-5], [20], [32, edited])
    assert.equal(late.verdict.kind, result.verdict.kind, 'a deviation counts whatever its time is')
  }
})

test('another notation of the same quantity is no deviation, but another quantity is', () => {
  const deviationsWith = (cpu: number, size: string) => {
    const resources = { requests: { cpu, memory: '0.5Gi' }, limits: { memory: '1024Mi' } }
    const edited = { revision: 2, spec: { resources, storage: { ...TESTNET.spec.storage, size } } }
    return resultAfter([-5], [10, edited], [31, edited]).deviations.join('\n')
  }
  assert.equal(deviationsWith(0.5, '10240Mi'), '')
  assert.match(deviationsWith(2, '10G'), /cpu: 500m.* to .*cpu: 2,.*\n.*from size: 10Gi to/)
})

function faultAt(seconds: number, action: string, isPlanned: boolean): Look {
  const selector = { shards: [1], validators: [2] }
  const { apiVersion } = TESTNET
  const given = { testnet: 'demo', action, selector, for: '2s' }
  const { spec } = Fault.parse({ apiVersion, kind: 'Fault', metadata: { name: 'f' }, spec: given })
  const times = {
    startTime: formatTimestampMs(at(seconds)),
    endTime: formatTimestampMs(at(seconds + 2)),
  }
  const course = readFaultOutcome(spec, { ...times, targets: ['1/2'], count: 1 }, undefined)
  return { faults: [{ name: 'f', id: 'u', plan: spec, index: isPlanned ? 0 : null, course }] }
}

const replaced = { victim: { createdMs: at(12), changedMs: at(15) } }
const REBOOT = { atMs: at(4), reason: 'Unknown', isByMachine: true }
const rolling = { type: 'Progressing', status: 'True', reason: 'RollingOut', message: '' } as const
const conditions = [{ ...rolling, observedGeneration: 1, lastTransitionTime: '' }]
const successor = { generation: 2, pods: { createdMs: at(5), changedMs: at(9) } }
const link = { from: 'one', to: 'two', caller: 'a', target: 'b', address: '192.0.2.7:31002' }
const linkDown: Look = { status: { generation: 1, brokenLinks: [link] } }

const STORIES: Readonly<Record<string, readonly [Looks, ...string[]]>> = {
  'a pod replaced between two looks': [
    [[-5], [20, replaced], [31, replaced]],
    `eviction 12-15 ${VICTIM} lost its pod and got a new one`,
  ],
  'a pod that is gone at one look': [
    [[-5], [10, { victim: null }], [20, replaced], [31, replaced]],
    `eviction 10-15 ${VICTIM} lost its pod or its machine`,
  ],
  'a machine that stopped answering': [
    [[-5], [31, { victim: { isReady: false, isDisplaced: true, changedMs: at(9) } }]],
    `eviction 9-30.4 ${VICTIM} lost its pod or its machine`,
  ],
  'a machine that was rebooted': [
    [[-5], [31, { victim: { changedMs: at(9), lastEnd: REBOOT } }]],
    `eviction 4-9 ${VICTIM} was evicted or lost its machine (Unknown)`,
  ],
  'a validator that is missing from the start': [
    [
      [-5, { victim: { isReady: false } }],
      [31, { victim: { isReady: false } }],
    ],
    `outage 0-30.4 ${VICTIM} was not ready`,
  ],
  'a kill of the load test itself': [
    [[-5], [13, replaced], [31, { ...replaced, ...faultAt(11, 'kill', true) }]],
    `outage 12-15 ${VICTIM} lost its pod and got a new one, under Fault f`,
  ],
  'a pod lost under a Fault that kills nobody': [
    [[-5], [31, { ...replaced, ...faultAt(11, 'partition', true) }]],
    `eviction 12-15 ${VICTIM} lost its pod and got a new one`,
  ],
  'a Fault of somebody else, deleted before the end': [
    [[-5], [10, faultAt(6, 'pause', false)], [12, faultAt(6, 'pause', false)], [31]],
    'fault 6-8 pause for 2s on validator 2 of shard 1 (Fault f, which does not belong to this load test)',
  ],
  'a Fault before the run': [[[-5, faultAt(-60, 'pause', false)], [31]]],
  'a rollout': [
    [[-5], [10, { status: { generation: 1, conditions } }], [20], [31]],
    'note 10-20 A rolling update replaced validators',
  ],
  'a resharding, whose new pods replace none': [[[-5], [10, successor], [31, successor]]],
  'a cluster out of sight': [
    [[-5], [10, { second: { problem: 'no answer' } }], [15, { censuses: null }], [20], [31]],
    'gap 10-20 The operator did not see the pods of two: no answer',
  ],
  'a broken link between clusters': [
    [[-5], [10, linkDown], [15, linkDown], [20], [31]],
    'note 10-20 Link down from one to two: a could not reach b at 192.0.2.7:31002',
  ],
  'another operator': [
    [[-5], [10], [20, { observer: 'second' }], [31, { observer: 'second' }]],
    'gap 10-20 The testnet was not observed in this period: the operator was restarted or replaced',
  ],
  'an operator that was held up': [
    [[-5], [10], [70]],
    'gap 10-30.4 The testnet was not observed in this period: no answer came in time',
  ],
  'an operator that came late': [
    [[20], [31]],
    'gap 0-20 The testnet was not observed in this period',
  ],
  'no operator at all': [[], 'gap 0-30.4 The testnet was not observed in this period'],
  'an edit that was taken back unseen': [
    [[-5], [10, { revision: 3 }]],
    'edit 10-10 The Testnet was edited 2 times, and the operator saw only the final spec',
  ],
}

for (const [story, [looks, ...events]] of Object.entries(STORIES)) {
  test(`what the result says of ${story}`, () => {
    const result = resultAfter(...looks)
    assert.deepEqual(lines(result), events)
    assert.equal(result.verdict.kind, 'passed', 'what merely happened fails no run')
  })
}

test('a container that exits fails the run, also behind an eviction or under a pause', () => {
  const crashed = { changedMs: at(18), lastEnd: { atMs: at(13), reason: 'OOMKilled' } }
  const paused = faultAt(11, 'pause', true)
  const stories: readonly Looks[] = [
    [[31, { victim: crashed }]],
    [[31, { victim: { ...crashed, createdMs: at(12) } }]],
    [
      [12, { ...paused, victim: { isReady: false, changedMs: at(12) } }],
      [31, { ...paused, victim: crashed }],
    ],
  ]
  for (const looks of stories) {
    const { kind, reasons } = resultAfter([-5], ...looks).verdict
    assert.equal(kind, 'failed')
    assert.match(reasons[0] ?? '', /^A validator ended unasked at 13\.0 s: .*\(OOMKilled\)/)
  }
})

test('a run in which more than f validators of a shard lose their pods at once is invalid', () => {
  const result = resultAfter([-5], [31, { pods: replaced.victim }])
  assert.equal(result.verdict.kind, 'invalid')
  assert.match(
    result.deviations.join(),
    /^At 12\.0 s, evictions or lost machines took .* from shard \d /,
  )
})

test('an image that changed while the operator was away, or behind its tag, makes the run invalid', () => {
  const edited = { observer: 'second', revision: 2, spec: { image: 'next' } }
  assert.deepEqual(resultAfter([-5], [10], [90, edited]).deviations, [
    'The Testnet’s spec.image was changed from registry.example/shardnet:1.0 to next',
  ])
  const pulled = resultAfter([-5], [20, { victim: { digest: digest('b') } }])
  assert.equal(pulled.verdict.kind, 'invalid')
  assert.equal(
    factsOf(pulled)['image digest'],
    `${digest('a')}, then ${digest('a')} and ${digest('b')}`,
  )
})

test('endless failures keep the recorded events and deviations within their limits', () => {
  const looks = Array.from({ length: 20 }, (_, second) => {
    return [
      second + 1,
      { pods: { createdMs: at(second + 0.5), changedMs: at(second + 1) } },
    ] as const
  })
  const result = resultAfter([-5], ...looks, [25, { spec: { image: 'x'.repeat(5_000) } }])
  assert.equal(result.verdict.kind, 'invalid')
  assert.match(lines(result).join(), /than could be recorded/)
})

const FLAPS: Readonly<Record<string, (isOn: boolean, seconds: number) => Look>> = {
  'a link': (isOn) => (isOn ? linkDown : {}),
  'the sight of a cluster': (isOn) => (isOn ? { second: { problem: 'no answer' } } : {}),
  'the readiness of a pod': (_, seconds) => ({ victim: { changedMs: at(seconds) } }),
}
for (const [subject, flap] of Object.entries(FLAPS))
  test(`${subject} that flaps leaves room for the loss of every pod`, () => {
    const flaps = Array.from({ length: 320 }, (_, step) => {
      return [1 + step / 20, flap(step % 2 === 0, 1 + step / 20)] as const
    })
    const lost = { pods: { createdMs: at(20), changedMs: at(25) } }
    const result = resultAfter([-5], ...flaps, [26, lost], [31, lost])
    assert.match(lines(result).join(), /than could be recorded/)
    assert.equal(result.events.filter(({ kind }) => kind === 'eviction').length, 8)
    assert.equal(result.verdict.kind, 'invalid')
  })

test('a lack of CPU is an event of the run, even if a Shard reports it only after the end', () => {
  const reportedAt = (seconds: number): Look => {
    const status = { cpuWaitPercent: 80, observedTime: formatTimestampMs(at(seconds)) }
    return { sets: sightAt(0).sets.map(({ plan }) => ({ plan, status })) }
  }
  const { verdict } = resultAfter([-5], [20], [45, reportedAt(40)], [55, reportedAt(50)])
  assert.equal(verdict.reasons.length, 1)
  assert.match(verdict.reasons.join(), /^Meanwhile, at 10\.0 s: .* short of CPU.*requests\.cpu/)
  assert.deepEqual(resultAfter([-5], [31], [70, reportedAt(65)]).events, [])
})

test('a search is not unobserved after its end, although it shows a late trial', () => {
  const search = { ...FIGURES, search: exampleSearchResult().search, elapsedMs: 300_000 }
  const gapsAfter = (seconds: number) => {
    const since = recordClusterObservation(undefined, sightAt(-270))
    const seen = { ...since, seenUntil: formatTimestampMs(at(seconds)) }
    return collectLoadRunEvents(seen, { planned: [], seen: [] }, search).map(({ kind }) => kind)
  }
  assert.deepEqual([gapsAfter(31), gapsAfter(-60)], [[], ['gap']])
})

/** The look at which the pods of the second cluster come with this knowledge of their past. */
function withPast(
  look: Look,
  past: Pick<Extract<Census, { pods: unknown }>, 'evictions' | 'formerNodes'>,
): Look {
  const census = sightAt(0, look).censuses?.get('two') ?? assert.fail('no census')
  return { ...look, second: { ...census, ...past } }
}

test('a drained validator is told with its eviction and its node', () => {
  const evictions = new Map([[VICTIM, { node: 'n4', cause: 'EvictionByEvictionAPI', atMs: at(8) }]])
  const drained = resultAfter(
    [-5],
    [10, withPast({ victim: null }, { evictions })],
    [31, withPast(replaced, { evictions })],
  )
  assert.deepEqual(lines(drained), [
    `eviction 8-15 ${VICTIM} lost its pod by an eviction from node n4 (EvictionByEvictionAPI)`,
  ])
  const unwatched = resultAfter(
    [-5],
    [31, withPast(replaced, { formerNodes: new Map([[VICTIM, 'n4']]) })],
  )
  assert.deepEqual(lines(unwatched), [
    `eviction 12-15 ${VICTIM} lost its pod and got a new one (it ran on node n4)`,
  ])
})

test('a pod that is lost while a pause holds its validator is an eviction of its own', () => {
  const paused = faultAt(9, 'pause', true)
  const result = resultAfter(
    [-5],
    [11, { ...paused, victim: { isReady: false, changedMs: at(10) } }],
    [31, { ...paused, ...replaced }],
  )
  assert.deepEqual(lines(result), [
    `outage 10-12 ${VICTIM} was not ready, under Fault f`,
    `eviction 12-15 ${VICTIM} lost its pod and got a new one`,
  ])
})

test('a Fault of somebody else explains an outage, although it is deleted before the end', () => {
  const result = resultAfter([-5], [12, faultAt(11, 'kill', false)], [20, replaced], [31, replaced])
  assert.equal(
    lines(result).at(-1),
    `outage 12-15 ${VICTIM} lost its pod and got a new one, under Fault f`,
  )
})

/** Looks at which every validator has had another outage, between two seconds of the run. */
function floodOf(
  fromSeconds: number,
  count: number,
  podsAt: (ms: number) => Partial<SeenPod>,
): Looks {
  return Array.from({ length: count }, (_, step) => {
    const seconds = fromSeconds + step / 10
    return [seconds, { pods: podsAt(at(seconds)) }] as const
  })
}

test('a full timeline hides no crash, and leaves no outage without its end', () => {
  const crash = (ms: number) => ({ changedMs: ms, lastEnd: { atMs: ms - 10, reason: 'Error' } })
  const flaps = floodOf(1, 40, (changedMs) => ({ changedMs }))
  const afterFlaps = resultAfter([-5], ...flaps, [20, { victim: crash(at(19)) }], [31])
  assert.equal(afterFlaps.verdict.kind, 'failed')
  const unfinished = afterFlaps.events.filter(
    ({ kind, untilMs = 0 }) => kind !== 'gap' && untilMs > 20_000,
  )
  assert.deepEqual(unfinished, [])
  const afterCrashes = resultAfter(
    [-20],
    ...floodOf(-15, 20, crash),
    [20, { victim: crash(at(19)) }],
    [31],
  )
  assert.match(afterCrashes.deviations.join(), /More validators crashed .* than could be recorded/)
})

test('a run that the operator of 0.5.0 began ends with the events that it would have had', () => {
  const {
    transitions: _transitions,
    faults: _faults,
    ...begun
  } = recordClusterObservation(undefined, sightAt(-5))
  const time = (seconds: number) => formatTimestampMs(at(seconds))
  const other = 'demo-g1-shard-0-1'
  const killed = `${VICTIM} lost its pod or its machine, under Fault f`
  const stored = Observations.parse({
    ...begun,
    seenUntil: time(12),
    events: [
      { kind: 'eviction', subject: other, from: time(1), until: time(3), text: 'Evicted' },
      { kind: 'restart', subject: other, from: time(5), until: time(6), text: 'Crashed' },
      { kind: 'outage', subject: VICTIM, from: time(12), text: killed, fault: 'f' },
    ],
  })
  const kill = faultAt(11, 'kill', true)
  const sight = sightAt(31, { ...kill, victim: { createdMs: at(13), changedMs: at(15) } })
  const eventsOf = (seen: Observations) =>
    collectLoadRunEvents(seen, { planned: [], seen: sight.faults }, FIGURES).map(
      ({ kind, from, until, stopped, text }) => [kind, from, until, stopped, text],
    )
  const closed = [
    ['eviction', time(1), time(3), ['0/1'], 'Evicted'],
    ['restart', time(5), time(6), undefined, 'Crashed'],
  ]
  assert.deepEqual(eventsOf(Observations.parse(recordClusterObservation(stored, sight))), [
    ...closed,
    ['outage', time(12), time(13), ['1/2'], killed],
    [
      'outage',
      time(13),
      time(15),
      ['1/2'],
      `${VICTIM} lost its pod and got a new one, under Fault f`,
    ],
  ])
  assert.deepEqual(eventsOf(stored).slice(0, 2), closed, 'also without another observation')
})
