import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { judgeRun } from '@shardnet/load-generator'
import { exampleFigures } from '@shardnet/load-generator/testing'
import { defaultTestnet } from '@shardnet/operator/api'
import type { FaultStatus, TestnetStatus } from '@shardnet/operator/local'
import { collectLoadRunEvents, type Timeline, extendLoadTimeline } from '@shardnet/operator/plan'
import {
  buildTimelineObservation,
  RunWatch,
  buildTimelineFault,
} from '../../src/backends/run-watch.ts'

const FIGURES = exampleFigures({ events: [] })
const at = (seconds: number): number => Date.parse(FIGURES.startedAt) + seconds * 1_000
const VICTIM = 'my-net-g1-shard-1-3'
const VICTIM_ID = { name: VICTIM, shard: 1, validator: 3 }
const document = defaultTestnet()
const FIRST = {
  document,
  networkId: 'a',
  supervisor: { pid: 1, startTime: '1' },
  network: null,
  generations: [],
  validators: [],
  otherValidators: [],
  faults: [],
} as unknown as TestnetStatus
const KILL: FaultStatus = {
  id: 'f1',
  fault: { action: 'kill', for: '5s', selector: { role: 'Proposer' } },
  state: 'over',
  selected: 2,
  targets: ['my-net-g1-shard-1-0', VICTIM],
  notes: [],
  startsAtMs: at(5),
  endsAtMs: at(10),
  appliedAtMs: at(5),
  endedAtMs: at(10),
}

/** The result of a load whose supervisor reports a change at second 20. `f1` is its own fault. */
function resultWith(change: object, faults: readonly FaultStatus[] = []) {
  const seen = faults.map((fault) => buildTimelineFault(fault, ['f1']))
  const before: Timeline = extendLoadTimeline(
    undefined,
    buildTimelineObservation(FIRST, FIRST, [], at(-1)),
  )
  const after = extendLoadTimeline(
    before,
    buildTimelineObservation(FIRST, { ...FIRST, ...change }, seen, at(20)),
  )
  const planned = seen.filter(({ index }) => index !== null).map(({ plan }) => plan)
  return judgeRun(FIGURES, collectLoadRunEvents(after, { planned, seen }, FIGURES))
}

test('an exit is a restart, unless a fault killed the validator', () => {
  const back = { ...VICTIM_ID, lastEnd: 'signal SIGKILL', exitedAtMs: at(5), upAtMs: at(11) }
  const text = `${VICTIM} exited (signal SIGKILL)`
  assert.partialDeepStrictEqual(resultWith({ validators: [back] }).events, [
    { kind: 'restart', atMs: 5_000, untilMs: 11_000, text },
  ])
  const { events, verdict } = resultWith({ validators: [{ ...back, wasKilled: true }] }, [KILL])
  assert.match(
    verdict.reasons.filter((reason) => reason.startsWith('Meanwhile')).join('\n'),
    /^.* kill for 5s on 1\/0, 1\/3\. Lowest rate: \S+\/s; longest gap between blocks: .+; load caught up: .+$/,
  )
  assert.partialDeepStrictEqual(events, [
    { kind: 'fault', text: 'kill for 5s on 1/0, 1/3', untilMs: 10_000, stopped: ['1/0', '1/3'] },
    {
      kind: 'outage',
      atMs: 5_000,
      untilMs: 11_000,
      text: `${text}, under Fault f1`,
      stopped: ['1/3'],
    },
  ])
})

test('a validator that came back from a kill and exits soon after the fault has restarted', () => {
  const look = (before: Timeline | undefined, seconds: number, validators: readonly object[]) => {
    const status = { ...FIRST, validators } as TestnetStatus
    const faults = [buildTimelineFault(KILL, ['f1'])]
    return extendLoadTimeline(before, buildTimelineObservation(FIRST, status, faults, at(seconds)))
  }
  const killed = { ...VICTIM_ID, lastEnd: 'signal SIGKILL', exitedAtMs: at(5), upAtMs: at(11) }
  const crashed = { ...VICTIM_ID, lastEnd: 'exit code 1', exitedAtMs: at(15), upAtMs: at(17) }
  const timeline = look(look(look(undefined, -1, []), 12, [{ ...killed, wasKilled: true }]), 20, [
    crashed,
  ])
  const events = collectLoadRunEvents(timeline, { planned: [], seen: [] }, FIGURES)
  assert.deepEqual(
    events.map(({ kind, fault }) => [kind, fault]),
    [
      ['outage', 'f1'],
      ['restart', undefined],
    ],
  )
})

test('a validator that crashes before it is back from a kill fails the run', () => {
  const look = (before: Timeline, seconds: number, exitedAt: number) => {
    const wasKilled = exitedAt === 5
    const down = { ...VICTIM_ID, lastEnd: 'any', exitedAtMs: at(exitedAt), upAtMs: null, wasKilled }
    const status = { ...FIRST, validators: [down] } as unknown as TestnetStatus
    return extendLoadTimeline(before, buildTimelineObservation(FIRST, status, seen, at(seconds)))
  }
  const seen = [buildTimelineFault(KILL, ['f1'])]
  const judge = (timeline: Timeline) =>
    judgeRun(FIGURES, collectLoadRunEvents(timeline, { planned: [KILL.fault], seen }, FIGURES))
      .verdict
  const killed = look(
    extendLoadTimeline(undefined, buildTimelineObservation(FIRST, FIRST, [], at(-1))),
    6,
    5,
  )
  assert.equal(judge(killed).kind, 'passed')
  for (const second of [6, 11, 15])
    assert.match(judge(look(killed, 16, second)).reasons[0] ?? '', /^A validator ended unasked at/)
})

test('a fault from outside the LoadTest is unplanned, and an event only if it overlapped the run', () => {
  const before = { ...KILL, id: 'f2', appliedAtMs: at(-10), endedAtMs: at(-5) }
  const waiting = { ...KILL, id: 'f3', targets: [], appliedAtMs: null, endedAtMs: null }
  const [event, ...others] = resultWith({}, [before, { ...KILL, id: 'f4' }, waiting]).events
  assert.partialDeepStrictEqual(event, { atMs: 5_000, untilMs: 10_000, unplanned: true })
  assert.deepEqual(others, [])
})

test('a testnet that is replaced, edited or taken down under load makes the run invalid, and a resharding does not', () => {
  const changed = (spec: object) => ({ ...document, spec: { ...document.spec, ...spec } })
  const heir = { networkId: 'b', network: { predecessor: { networkId: 'a' } } }
  const cases = [
    [{}, /^$/],
    [{ document: changed({ shards: 5 }), networkId: 'b', generations: [heir] }, /^$/],
    [{ document: changed({ shards: 5 }), networkId: 'b' }, /replaced/],
    [{ document: changed({ corsOrigins: ['*'] }) }, /spec\.corsOrigins was changed/],
    [{ supervisor: null }, /taken down/],
    [{ regions: { names: ['far'] }, networkId: 'b', generations: [heir] }, /regions were changed/],
  ] as const
  for (const [change, words] of cases) assert.match(resultWith(change).deviations.join(), words)
})

test('a slow supervisor is asked only once', (context) => {
  context.mock.timers.enable({ apis: ['setInterval'] })
  const readStatus = context.mock.fn(() => Promise.withResolvers<TestnetStatus>().promise)
  using _ = new RunWatch(FIRST, { faults: [] }, readStatus)
  context.mock.timers.tick(20_000)
  assert.equal(readStatus.mock.callCount(), 1)
})

test('an RPC node that ends unasked fails the run', async (context) => {
  context.mock.timers.enable({ apis: ['setInterval'] })
  const withRpcNode = (pid: number | null, lastEnd: string | null, change = {}) =>
    ({ ...FIRST, rpcNode: { pid, lastEnd }, ...change }) as TestnetStatus
  const first = withRpcNode(7, 'an end before the load')
  const judge = async (...statuses: TestnetStatus[]) => {
    // Without a supervisor, the last observation asks for no faults.
    const gone = withRpcNode(null, null, { supervisor: null })
    using watch = new RunWatch(first, { faults: [] }, async () => statuses.shift() ?? gone)
    while (statuses.length > 0) {
      context.mock.timers.tick(500)
      await setImmediate()
    }
    return judgeRun(FIGURES, await watch.events(FIGURES)).verdict
  }
  const { kind, reasons } = await judge(
    first,
    withRpcNode(null, 'SIGKILL'),
    withRpcNode(8, 'SIGKILL'),
  )
  assert.equal(kind, 'failed')
  assert.match(reasons.join('\n'), /^The RPC node ended unasked at .*: it exited \(SIGKILL\)$/m)
  assert.notEqual((await judge(first, first)).kind, 'failed')
})
