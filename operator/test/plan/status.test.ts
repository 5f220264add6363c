import assert from 'node:assert/strict'
import { test } from 'node:test'
import { catalogue } from '@shardnet/node/metrics'
import { Shard } from '../../src/api/index.ts'
import { exampleShardSpec } from '../../src/api/rules.ts'
import { ShardStatus } from '../../src/api/testnet-status.ts'
import {
  mergeConditions,
  findChangedConditions,
  type ConditionUpdate,
} from '../../src/plan/kubernetes/conditions.ts'
import {
  describePodProblem,
  type PodReport,
  findWorstPodProblem,
} from '../../src/plan/kubernetes/pod-problem.ts'
import { computeShardFigures, type ShardReading } from '../../src/plan/shard/shard-figures.ts'
import { isActivated } from '../../src/plan/shard/shard-health.ts'
import {
  resolveDefaultImage,
  isBudgetInForce,
  needsDisruptionBudget,
  pickUrgentShardFields,
  computeShardConditions,
  computeShardStatusFields,
} from '../../src/plan/shard/shard-status.ts'
import { NO_FIGURES, type ShardSnapshot } from '../../src/plan/shard/shard-snapshot.ts'
import { planStatusWriteMs } from '../../src/plan/kubernetes/status-writing.ts'
import { pickUrgentTestnetFields } from '../../src/plan/status/testnet-status.ts'

const shard = Shard.parse({
  apiVersion: 'shardnet.dev/v1alpha1',
  kind: 'Shard',
  metadata: { name: 'demo-g1-shard-0' },
  spec: exampleShardSpec({}),
})

function snapshotWith(changes: Partial<ShardSnapshot>): ShardSnapshot {
  const set = { ready: 4, updated: 4, isCurrent: true }
  const known = {
    podProblem: null,
    polls: null,
    recovery: null,
    figures: NO_FIGURES,
    exposedValidators: [],
    isDraining: false,
    before: {},
  }
  return { shard, set, ...known, defaultImage: 'new', ...changes }
}

test("a pod's problem does not hide a deleted claim, for which a suspension waits", () => {
  const podProblem = { reason: 'ValidatorFails', message: 'It exits.' } as const
  const reportWith = (reason: 'VolumeLost' | 'ValidatorJoining') => {
    const snapshot = snapshotWith({ podProblem, recovery: { reason, note: 'Lost.' } })
    const degraded = computeShardConditions(snapshot).find(({ type }) => type === 'Degraded')
    return [degraded?.reason, computeShardStatusFields(snapshot).deletedClaim]
  }
  assert.deepEqual(reportWith('VolumeLost'), ['ValidatorFails', true])
  assert.deepEqual(reportWith('ValidatorJoining'), ['ValidatorFails', undefined])
})

test('an operator of another version replaces no validator that has worked', () => {
  const set = { ready: 4, updated: 4, isCurrent: true, image: 'old' }
  const imageAfter = (before: ShardStatus, changes: Partial<ShardSnapshot> = {}) =>
    resolveDefaultImage(snapshotWith({ set, before, ...changes }), 'new')
  const down = { set: { ...set, ready: 0 } }
  assert.equal(imageAfter({}, down), 'new', 'a wrong image is put right by another one')
  assert.equal(imageAfter({}, { set: { ...set, ready: 3 } }), 'old', 'one has never come up')
  assert.equal(imageAfter({ lastCommitTime: '2026-01-01T00:00:00Z' }, down), 'old', 'all are down')
  assert.equal(imageAfter({ activated: true }), 'old', 'also where nobody reported it yet')
  const { defaultImage } = computeShardStatusFields(snapshotWith({ defaultImage: 'old' }))
  assert.equal(
    imageAfter({ activated: true, defaultImage }, { set: null }),
    'old',
    'or the set is gone',
  )
  const named = { ...shard, spec: { ...shard.spec, image: 'named' } }
  const rolled = { shard: named, set: { ...set, image: 'named' } }
  assert.equal(imageAfter({ activated: true, defaultImage }, rolled), 'old', 'what it goes back to')
})

test('a condition keeps its time until its status changes, and names the generation it is about', () => {
  const say = (status: 'True' | 'False', reason: string): readonly ConditionUpdate[] => {
    return [{ type: 'Ready', status, reason, message: 'words' }]
  }
  const first = mergeConditions([], say('False', 'Starting'), 1, 1_000)
  const second = mergeConditions(first, say('False', 'Other'), 2, 60_000)
  const third = mergeConditions(second, say('True', 'Done'), 2, 120_000)
  assert.equal(second[0]?.lastTransitionTime, first[0]?.lastTransitionTime)
  assert.equal(second[0]?.observedGeneration, 2)
  assert.equal(third[0]?.lastTransitionTime, '1970-01-01T00:02:00Z')
  assert.equal(findChangedConditions(first, say('False', 'Starting')).length, 0)
  assert.equal(
    findChangedConditions(first, say('False', 'Other')).length,
    1,
    'another reason is a change',
  )
})

test('a shard is activated when all of its validators were ready at once, and stays activated', () => {
  assert.ok(isActivated(snapshotWith({})))
  assert.ok(!isActivated(snapshotWith({ set: { ready: 3, updated: 4, isCurrent: true } })))
  assert.ok(!isActivated(snapshotWith({ set: { ready: 4, updated: 4, isCurrent: false } })))
  const later = snapshotWith({
    set: { ready: 0, updated: 4, isCurrent: true },
    before: { activated: true },
  })
  assert.equal(computeShardStatusFields(later).activated, true)
})

test('a rollout lasts until its last validator is ready, and a pod that is lost later is none', () => {
  const reasonsOf = (ready: number, updated: number, revision: string) => {
    const set = { ready, updated, isCurrent: true, revision: 'new' }
    const conditions = computeShardConditions(
      snapshotWith({ set, before: { activated: true, revision } }),
    )
    return conditions.slice(2).map(({ reason }) => reason)
  }
  assert.deepEqual(reasonsOf(3, 4, 'old'), ['RollingOut', 'AsExpected'])
  assert.deepEqual(reasonsOf(4, 4, 'old'), ['UpToDate', 'AsExpected'])
  assert.deepEqual(reasonsOf(3, 3, 'new'), ['ValidatorsNotReady', 'ValidatorsNotReady'])
})

/** What a controller last wrote of an object, and whether it may write the next state of it. */
class WrittenStatus<Status extends object> {
  readonly #significantFields: (status: Status) => unknown
  #status: Status
  #atMs = 0
  writes = 0

  constructor(status: Status, significantFields: (status: Status) => unknown) {
    this.#status = status
    this.#significantFields = significantFields
  }

  offer(after: Status, nowMs: number): void {
    const change = { before: this.#status, after, significantFields: this.#significantFields }
    const atMs = planStatusWriteMs(change, this.#atMs)
    if (atMs === null || atMs > nowMs) return
    this.#status = after
    this.#atMs = nowMs
    this.writes += 1
  }
}

const claim = (type: string, status: 'True' | 'False', reason: string, message: string) => ({
  type,
  status,
  observedGeneration: 1,
  lastTransitionTime: '1970-01-01T00:00:00Z',
  reason,
  message,
})

test('a shard gets its disruption budget once a quorum is ready, and keeps it after its activation', () => {
  const ready = (count: number, before: ShardSnapshot['before'] = {}) =>
    needsDisruptionBudget(
      snapshotWith({ set: { ready: count, updated: 4, isCurrent: true }, before }),
      1,
    )
  assert.deepEqual(
    [0, 1, 2, 3, 4].map((count) => ready(count)),
    [false, false, false, true, true],
  )
  assert.ok(ready(0, { activated: true }))
  assert.ok(!needsDisruptionBudget(snapshotWith({ set: null }), 1))
})

test('figures alone are written every half a minute, significant changes at once, and nothing when nothing changed', () => {
  const before = { height: 10, readyValidators: 4, observedTime: '2026-01-01T00:00:00Z' }
  const at = (after: object) =>
    planStatusWriteMs({ before, after, significantFields: pickUrgentShardFields }, 5_000)
  assert.equal(at({ observedTime: before.observedTime, readyValidators: 4, height: 10 }), null)
  assert.equal(at({ ...before, observedTime: '2026-01-01T00:00:40Z' }), 35_000)
  assert.equal(at({ ...before, observedTime: '2026-01-01T00:01:00Z' }), 0, 'before it is stale')
  assert.equal(at({ ...before, height: 11 }), 35_000)
  assert.equal(at({ ...before, readyValidators: 3 }), 35_000)
  assert.equal(at({ ...before, activated: true }), 0)
  assert.equal(at({ ...before, observedGeneration: 2 }), 0)
  assert.equal(at({ ...before, exposedValidators: [{ validator: 0, address: 'a:1' }] }), 0)
})

test('on the way to ready a status is written every half a minute, however many validators come', () => {
  const seconds = 120
  const count = (ready: number) => `${ready} of ${seconds} validators are ready.`
  const shardAt = (ready: number) => ({
    observedGeneration: 1,
    readyValidators: ready,
    ready: `${ready}/${seconds}`,
    conditions: [
      ready === seconds
        ? claim('Ready', 'True', 'AllValidatorsReady', count(ready))
        : claim('Ready', 'False', 'StartingValidators', count(ready)),
    ],
  })
  const testnetAt = (ready: number) => ({
    ...shardAt(ready),
    clusters: [{ name: '', validators: seconds, readyValidators: ready, reachable: true }],
    byShard: [{ shard: 0, state: 'starting' as const, readyValidators: ready }],
  })
  const shardWritten = new WrittenStatus(shardAt(0), pickUrgentShardFields)
  const testnetWritten = new WrittenStatus(testnetAt(0), pickUrgentTestnetFields)
  for (let second = 1; second <= seconds; second++) {
    shardWritten.offer(shardAt(second), second * 1_000)
    testnetWritten.offer(testnetAt(second), second * 1_000)
  }
  // At 30, 60, 90 and 120 seconds; that all are ready is the last of them.
  assert.deepEqual([shardWritten.writes, testnetWritten.writes], [4, 4])
})

test('a condition that turns is written at once, whatever was written a moment before', () => {
  const conditions = [claim('Ready', 'False', 'StartingValidators', '3 of 4')]
  const turned = [claim('Ready', 'True', 'AllValidatorsReady', '4 of 4')]
  const recounted = [claim('Ready', 'False', 'StartingValidators', '2 of 4')]
  for (const significantFields of [pickUrgentShardFields, pickUrgentTestnetFields]) {
    const at = (after: typeof conditions) =>
      planStatusWriteMs(
        { before: { conditions }, after: { conditions: after }, significantFields },
        5_000,
      )
    assert.equal(at(turned), 0)
    assert.equal(at(recounted), 35_000)
  }
})

test('in a shard without a quorum every lost validator is written at once', () => {
  const conditions = [claim('Available', 'False', 'QuorumMissing', '')]
  const before = { conditions, readyValidators: 1, ready: '1/4' }
  const after = { conditions, readyValidators: 0, ready: '0/4' }
  for (const significantFields of [pickUrgentShardFields, pickUrgentTestnetFields])
    assert.equal(planStatusWriteMs({ before, after, significantFields }, 5_000), 0)
})

test('a rate is rounded to what counts, so that flicker is not written', () => {
  const figures = { ...NO_FIGURES, committedPerSecond: 1_234.5, p99Ms: 250 }
  const status = computeShardStatusFields(snapshotWith({ figures }))
  assert.equal(status.committedPerSecond, 1_200)
  assert.equal(status.p99, '<250ms')
})

test('what keeps validators from starting is told with the next step', () => {
  const pod = (status: PodReport['status']): PodReport => {
    return { metadata: { name: 'demo-g1-shard-0-0' }, ...(status === undefined ? {} : { status }) }
  }
  const waiting = (reason: string, message: string) =>
    pod({ containerStatuses: [{ state: { waiting: { reason, message } } }] })
  const unscheduled = (message: string, lastTransitionTime: string) =>
    pod({
      conditions: [
        {
          type: 'PodScheduled',
          status: 'False',
          reason: 'Unschedulable',
          message,
          lastTransitionTime,
        },
      ],
    })
  const crashed = pod({
    containerStatuses: [
      {
        state: { waiting: { reason: 'CrashLoopBackOff' } },
        lastState: {
          terminated: { exitCode: 3, message: 'log\nthe folder is of another network' },
        },
      },
    ],
  })
  const old = '1970-01-01T00:00:00Z'
  const now = 3_600_000
  assert.match(
    findWorstPodProblem([waiting('ErrImagePull', 'not found')], now)?.message ?? '',
    /Check spec.image/,
  )
  assert.equal(
    findWorstPodProblem([unscheduled('0/3 nodes: Insufficient cpu', old)], now)?.reason,
    'Unschedulable',
  )
  assert.equal(
    findWorstPodProblem([unscheduled('unbound immediate PersistentVolumeClaims', old)], now)
      ?.reason,
    'VolumeUnbound',
  )
  assert.equal(
    findWorstPodProblem(
      [unscheduled('Insufficient cpu', new Date(now - 1_000).toISOString())],
      now,
    ),
    null,
    'one that waits for a moment is not reported',
  )
  assert.equal(
    findWorstPodProblem(
      [unscheduled('unbound immediate PersistentVolumeClaims', old)],
      now,
      10_000,
    ),
    null,
    'nor is one that waits while others of its set get what it waits for',
  )
  assert.equal(
    findWorstPodProblem([waiting('ErrImagePull', 'not found')], now, 10_000)?.reason,
    'ImageCannotStart',
    'an image that cannot be had is one all the same',
  )
  assert.match(
    describePodProblem(findWorstPodProblem([crashed], now) ?? assert.fail('no problem')).message,
    /code 3: the folder is of another network\. See: kubectl logs/,
  )
  assert.equal(findWorstPodProblem([pod(undefined), waiting('ContainerCreating', '')], now), null)
  const updates = computeShardConditions(
    snapshotWith({ set: null, podProblem: { reason: 'KeysMissing', message: 'No keys.' } }),
  )
  assert.deepEqual(
    updates.map(({ type, status, reason }) => `${type} ${status} ${reason}`),
    [
      'Ready False KeysMissing',
      'Available False Starting',
      'Progressing True KeysMissing',
      'Degraded True KeysMissing',
    ],
  )
})

test('figures are the difference of two readings, without validators that restarted or catch up', () => {
  const batchesOf = (count: number) =>
    catalogue.batchOrderSeconds.buckets.map((bound) =>
      bound === 0.1 || bound === 0.25 ? count / 2 : 0,
    )
  const reading = (
    atMs: number,
    rows: Readonly<Record<string, readonly [number, number]>>,
  ): ShardReading => ({
    atMs,
    of: new Map(
      Object.entries(rows).map(([name, [height, results]]) => [
        name,
        {
          committedHeight: height,
          executedHeight: height,
          accounts: null,
          epochStartHeight: 0,
          counters: {
            blocks: 1,
            results: 3 * results,
            committed: results,
            batches: batchesOf(results),
          },
        },
      ]),
    ),
  })
  const before = reading(0, { a: [10, 1_000], b: [10, 1_000], c: [10, 5_000] })
  const now = reading(10_000, { a: [30, 3_000], b: [25, 3_000], c: [29, 100] })
  const figures = computeShardFigures([before], now, NO_FIGURES)
  assert.deepEqual(figures, {
    epochStartHeight: 0,
    height: 30,
    lag: 5,
    committedPerSecond: 200,
    p99Ms: 250,
    lastCommitMs: 10_000,
  })
  const silent = computeShardFigures([now], reading(20_000, {}), figures)
  assert.deepEqual(silent, { ...NO_FIGURES, lastCommitMs: 10_000 })
  const ahead = reading(0, { a: [50, 5_000], b: [50, 5_000], c: [10, 1_000] })
  const behind = reading(9_000, { c: [10, 1_000] })
  const rateAt = (rows: Parameters<typeof reading>[1]) =>
    computeShardFigures([ahead, behind], reading(10_000, rows), NO_FIGURES).committedPerSecond
  assert.equal(rateAt({ a: [52, 5_200], c: [52, 5_200] }), 20)
  assert.equal(rateAt({ c: [52, 5_200] }), null)
})

test('a part’s disruption budget is in force once it is current and no pod is leaving', () => {
  const whole = snapshotWith({ before: { activated: true } })
  assert.ok(isBudgetInForce(whole, null), 'nobody lends to a shard that lies in one cluster')
  const ordinals = { start: 0, count: 2 }
  const part = Shard.parse({ ...shard, spec: { ...shard.spec, ordinals } })
  const set = { ready: 2, updated: 2, isCurrent: true }
  const snapshot = snapshotWith({ shard: part, set, before: { activated: true } })
  assert.ok(!isBudgetInForce(snapshot, null))
  assert.ok(
    isBudgetInForce({ ...snapshot, before: {} }, null),
    'before the activation there is none',
  )
  assert.ok(!isBudgetInForce(snapshot, { isCurrent: false, healthy: 2 }))
  assert.ok(!isBudgetInForce(snapshot, { isCurrent: true, healthy: 1 }), 'one is ready, and leaves')
  assert.ok(isBudgetInForce(snapshot, { isCurrent: true, healthy: 2 }))
})

test('no figure of a faulty validator makes a status that the API server refuses', () => {
  for (const value of [-1, 0.5, 2 ** 40, 1e300]) {
    const said = { height: value, lag: value, committedPerSecond: value, p99Ms: 1.1e8 * value }
    const status = computeShardStatusFields(snapshotWith({ figures: { ...NO_FIGURES, ...said } }))
    assert.equal(ShardStatus.safeParse(status).error, undefined, String(value))
  }
})
