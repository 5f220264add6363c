import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Fault } from '../../src/api/index.ts'
import { goldenTestnet } from '../../src/objects/golden.ts'
import { mergeConditions } from '../../src/plan/conditions.ts'
import {
  type FaultAction,
  isToBeKilled,
  type ObservedFault,
  planAfterInjection,
  planFaultAction,
} from '../../src/plan/fault-actions.ts'
import { networkPlanOf } from '../../src/plan/network-plan.ts'
import { shardPlansOf } from '../../src/plan/shard-plan.ts'

const testnet = goldenTestnet()
const parts = shardPlansOf(testnet, networkPlanOf(testnet, 1))
const CREATED = Date.parse('2026-01-01T00:00:00Z')

const HERE = { uid: 'one', sinceMs: CREATED - 1_000 }
const NOWHERE = { parts: [], testnet: null }

/** A Fault a second after it was made, on a testnet that runs here. */
function observed(spec: object, changes: Partial<ObservedFault> = {}): ObservedFault {
  const fault = Fault.parse({
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'Fault',
    metadata: { name: 'f' },
    spec: { testnet: 'demo', ...spec },
  })
  const nowMs = CREATED + 1_000
  const known = {
    fault,
    status: {},
    createdMs: CREATED,
    nowMs,
    isDeleted: false,
    hasFinalizer: true,
  }
  return { ...known, parts, testnet: HERE, proposers: null, ...changes }
}

/** The action, which has to be a report. */
function reportOf(action: FaultAction) {
  assert.ok(action.kind === 'report', action.kind)
  return action
}

const PAUSE = { action: 'pause', for: '20s', selector: { shards: [0], validators: [1] } }

test('a fault is held before it is written down, and written down before anybody is hit', () => {
  assert.equal(planFaultAction(observed(PAUSE, { hasFinalizer: false })).kind, 'addFinalizer')
  const begun = reportOf(planFaultAction(observed(PAUSE)))
  assert.equal(begun.status.state, 'Active')
  assert.deepEqual(begun.status.targets, ['0/1'])
  assert.equal(begun.againMs, 0)
  const hit = planFaultAction(observed(PAUSE, { status: begun.status }))
  assert.ok(hit.kind === 'inject')
  assert.deepEqual(hit.steps, [{ kind: 'pause', target: { shard: 0, validator: 1 } }])
  assert.equal(hit.window.endMs - hit.window.startMs, 20_000)
})

test('a proposer is asked for once: whoever was hit is hit and spared again, although the view moves on', () => {
  const spec = { action: 'pause', for: '20s', selector: { shards: [0], role: 'Proposer' } }
  assert.equal(planFaultAction(observed(spec)).kind, 'askProposers')
  const begun = reportOf(planFaultAction(observed(spec, { proposers: new Map([[0, 3]]) })))
  const steps = [{ kind: 'pause', target: { shard: 0, validator: 3 } }]
  const later = { status: begun.status, nowMs: CREATED + 60_000 }
  assert.deepEqual(planFaultAction(observed(spec, later)), {
    kind: 'undo',
    steps,
    isDeleted: false,
  })
  const nobody = reportOf(planFaultAction(observed(spec, { proposers: new Map() })))
  assert.equal(nobody.status.state, 'Failed', 'no validator answered')
})

test('a deleted Fault is undone and released, one that was never begun without touching anybody', () => {
  const begun = reportOf(planFaultAction(observed(PAUSE)))
  const undo = planFaultAction(observed(PAUSE, { isDeleted: true, status: begun.status }))
  assert.ok(undo.kind === 'undo' && undo.isDeleted)
  assert.equal(undo.steps.length, 1)
  const early = planFaultAction(observed(PAUSE, { isDeleted: true }))
  assert.deepEqual(early, { kind: 'undo', steps: [], isDeleted: true })
  const released = planFaultAction(observed(PAUSE, { isDeleted: true, hasFinalizer: false }))
  assert.deepEqual(released, { kind: 'wait', ms: null })
})

test('a Fault whose testnet is elsewhere says so once, and begins when a part of it comes here', () => {
  const elsewhere = reportOf(planFaultAction(observed(PAUSE, NOWHERE)))
  assert.equal(elsewhere.status.state, 'Waiting')
  assert.ok(elsewhere.againMs !== null)
  const conditions = [...mergeConditions([], [elsewhere.condition], 1, CREATED)]
  const status = { ...elsewhere.status, conditions }
  assert.equal(planFaultAction(observed(PAUSE, { ...NOWHERE, status })).kind, 'wait')
  assert.equal(reportOf(planFaultAction(observed(PAUSE, { status }))).status.state, 'Active')
})

test('a selector of what the testnet does not have fails with its path, and for good', () => {
  const failed = reportOf(planFaultAction(observed({ ...PAUSE, selector: { shards: [99] } })))
  assert.match(failed.condition.message, /^selector\.shards\[0\]: expected below/)
  const { status } = failed
  assert.deepEqual(planFaultAction(observed(PAUSE, { status })), { kind: 'removeFinalizer' })
  const released = planFaultAction(observed(PAUSE, { status, hasFinalizer: false }))
  assert.deepEqual(released, { kind: 'wait', ms: null })
})

test('a Fault that found no testnet for ten minutes fails, and one that comes later is spared', () => {
  for (const spec of [PAUSE, { ...PAUSE, at: '1h' }]) {
    const early = planFaultAction(observed(spec, { ...NOWHERE, nowMs: CREATED + 599_000 }))
    assert.notEqual('status' in early && early.status.state, 'Failed')
    const nowMs = CREATED + 600_000
    const forgotten = reportOf(planFaultAction(observed(spec, { ...NOWHERE, nowMs })))
    assert.equal(forgotten.status.state, 'Failed')
    assert.match(forgotten.condition.message, /"demo" appeared in this cluster within ten minutes/)
    const late = { testnet: { uid: 'two', sinceMs: nowMs }, nowMs: nowMs + 1_000 }
    assert.equal(reportOf(planFaultAction(observed(spec, late))).status.state, 'Failed')
    const unseen = observed(spec, { nowMs: CREATED + 3_600_000 })
    const { status } = reportOf(planFaultAction(unseen))
    assert.equal(status.state, 'Active', 'its testnet was there, only no operator')
  }
})

test('a Fault is for one testnet: the next one of that name is not hit, neither in time nor while it lasts', () => {
  const next = { testnet: { uid: 'two', sinceMs: CREATED + 30_000 }, nowMs: CREATED + 60_000 }
  const later = { ...PAUSE, at: '1m' }
  const bound = reportOf(planFaultAction(observed(later)))
  assert.deepEqual([bound.status.state, bound.status.testnetUid], ['Waiting', 'one'])
  const { status } = bound
  assert.equal(
    reportOf(planFaultAction(observed(later, { ...next, status }))).status.state,
    'Failed',
  )
  const long = { ...PAUSE, for: '10m' }
  const begun = reportOf(planFaultAction(observed(long)))
  const hit = planFaultAction(observed(long, { ...next, status: begun.status }))
  assert.deepEqual(hit.kind === 'inject' && hit.steps, [])
})

test('a kill ends when every pod was found or missed, and is tried again until then', () => {
  const kill = observed({ action: 'kill' })
  const once = { startMs: CREATED, endMs: CREATED }
  const done = reportOf(planAfterInjection(kill, once, { steps: 3, failures: [], absent: 1 }))
  assert.equal(done.condition.message, '2 validators were killed; 1 had no pod to kill.')
  const failed = planAfterInjection(kill, once, { steps: 3, failures: ['no answer'], absent: 0 })
  assert.equal(reportOf(failed).againMs, 1_000)
  assert.equal(reportOf(failed).status.state, undefined, 'it goes on')
})

test('a long pause is asked for again before the validator ends it by itself', () => {
  const window = { startMs: CREATED, endMs: CREATED + 300_000 }
  const outcome = { steps: 1, failures: [], absent: 0 }
  assert.equal(reportOf(planAfterInjection(observed(PAUSE), window, outcome)).againMs, 50_000)
  const late = observed(PAUSE, { nowMs: CREATED + 290_000 })
  assert.equal(reportOf(planAfterInjection(late, window, outcome)).againMs, 10_000)
})

test('a pod that took the place of a killed one is spared, unless its validator is to stay down', () => {
  const once = { startMs: CREATED, endMs: CREATED }
  assert.ok(isToBeKilled(CREATED, once), 'made in the second of the start')
  assert.ok(!isToBeKilled(CREATED + 1_000, once))
  assert.ok(isToBeKilled(CREATED + 1_000, { ...once, endMs: CREATED + 20_000 }))
})
