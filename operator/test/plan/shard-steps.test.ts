import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { Shard } from '../../src/api/index.ts'
import { exampleShardSpec } from '../../src/api/rules.ts'
import { isActivated } from '../../src/plan/shard/shard-health.ts'
import {
  nextReconcileMs,
  planShard,
  type ShardObservation,
  type ShardStep,
} from '../../src/plan/shard/shard-steps.ts'

const shard = Shard.parse({
  apiVersion: 'shardnet.dev/v1alpha1',
  kind: 'Shard',
  metadata: { name: 'demo-g1-shard-0' },
  spec: exampleShardSpec({}),
})
const setWith = (ready: number) => ({ ready, updated: 4, isCurrent: true })

/** A Shard that came up long ago and of which nothing is due. */
const STEADY: ShardObservation = {
  shard,
  before: { activated: true },
  set: setWith(4),
  hadSet: true,
  hasOutdatedPods: false,
  hasKeys: true,
  activations: undefined,
  arePodsDue: false,
  ageMs: 60_000,
  defaultImage: 'image',
  done: new Set(),
}
const NEW = { before: {}, set: null, hadSet: false, activations: 'open', ageMs: 0 }

/**
 * The steps of one reconciliation. `moves` are what is observed otherwise before the first, the
 * second, … step.
 */
function stepsFrom(
  changes: Partial<ShardObservation>,
  moves: readonly Partial<ShardObservation>[] = [],
): readonly ShardStep[] {
  const steps: ShardStep[] = []
  for (;;) {
    const done = new Set(steps.map(({ kind }) => kind))
    const moved = moves[steps.length] ?? moves.at(-1)
    const step = planShard({ ...STEADY, ...changes, ...moved, done })
    assert.ok(!done.has(step.kind), `${step.kind} comes twice`)
    steps.push(step)
    if (['setActivations', 'wait', 'report'].includes(step.kind)) return steps
  }
}

const kindsFrom = (...snapshot: Parameters<typeof stepsFrom>) =>
  stepsFrom(...snapshot).map(({ kind }) => kind)

test('an up-to-date Shard only applies its children, checks its claims and reports', () => {
  assert.deepEqual(stepsFrom({}), [
    { kind: 'applyChildren' },
    { kind: 'recover' },
    { kind: 'report', problem: null },
  ])
})

test('a Shard waits for its first keys for a while, and is then reported without a child', () => {
  const keyless = { ...NEW, hasKeys: false, activations: undefined }
  assert.deepEqual(kindsFrom({ ...keyless, ageMs: 9_000 }), ['wait'])
  const [step] = stepsFrom({ ...keyless, ageMs: 11_000 })
  assert.ok(step?.kind === 'report' && step.problem?.reason === 'KeysMissing')
  // It is no longer new: its keys were lost.
  assert.deepEqual(kindsFrom({ hasKeys: false, ageMs: 0 }), ['report'])
})

test('without an image nothing is applied, but outdated pods are still rolled out', () => {
  const steps = stepsFrom({ defaultImage: '', hasOutdatedPods: true })
  assert.deepEqual(steps[0], { kind: 'rollOut' })
  assert.ok(steps[1]?.kind === 'report' && steps[1].problem?.reason === 'ImageMissing')
})

test('unset activations are opened only while no validator can have voted', () => {
  const activationsOf = (changes: Partial<ShardObservation>) => {
    const [step] = stepsFrom({ activations: null, ...changes })
    return step?.kind === 'setActivations' ? step.activations : null
  }
  assert.equal(activationsOf({ before: {}, set: null }), 'open')
  assert.equal(activationsOf({ before: {}, set: setWith(0) }), 'open')
  assert.equal(activationsOf({ before: {}, set: setWith(1) }), 'closed')
  assert.equal(activationsOf({ set: null }), 'closed', 'its set was lost, its disks may not be')
  assert.equal(
    activationsOf({ activations: 'open' }),
    'closed',
    'an operator died before it closed them',
  )
  assert.equal(activationsOf({ before: {}, activations: '2 3' }), null)
  assert.equal(activationsOf({ activations: 'closed' }), null)
})

test('pods are inspected when that is due, and never once all of them are ready', () => {
  const starting = { before: {}, set: setWith(3), activations: '3' }
  assert.deepEqual(kindsFrom(starting), ['applyChildren', 'report'])
  const due = { ...starting, arePodsDue: true }
  assert.deepEqual(kindsFrom(due), ['applyChildren', 'inspectPods', 'report'])
  assert.deepEqual(kindsFrom({ arePodsDue: true }), ['applyChildren', 'recover', 'report'])
  assert.deepEqual(kindsFrom({ ...NEW, arePodsDue: true }), ['applyChildren', 'report'])
})

test('a StatefulSet that first becomes ready gets its budget and closed activations before the report', () => {
  const completed = ['applyChildren', 'completeChildren', 'closeActivations', 'report']
  assert.deepEqual(kindsFrom({ before: {}, activations: 'open' }), completed)
  assert.deepEqual(kindsFrom(NEW, [{}, { set: setWith(4) }]), completed, 'while we apply')
  const again = completed.toSpliced(-1, 0, 'recover')
  assert.deepEqual(kindsFrom({ hadSet: false }), again, 'a set that was lost and came back')
})

const anyMove = fc.record({
  set: fc.constantFrom(null, setWith(0), setWith(3), setWith(4), setWith(4)),
  hasOutdatedPods: fc.boolean(),
  arePodsDue: fc.boolean(),
  ageMs: fc.constantFrom(0, 60_000),
})
const anyStart = fc.record({
  before: fc.constantFrom({}, { activated: true }),
  hadSet: fc.boolean(),
  hasKeys: fc.boolean(),
  activations: fc.constantFrom(undefined, null, 'open', '3', 'closed'),
  defaultImage: fc.constantFrom('', 'image'),
})

test('whatever changes between its steps, a reconciliation ends, and reports a first activation after activations were closed', async () => {
  await fc.assert(
    fc.property(anyStart, fc.array(anyMove, { minLength: 9, maxLength: 9 }), (start, moves) => {
      const steps = stepsFrom(start, moves)
      const set = moves[steps.length - 1]?.set ?? null
      const isFirstActivation = isActivated({ shard, set }) && start.before.activated !== true
      if (steps.at(-1)?.kind !== 'report' || !isFirstActivation) return
      assert.ok(steps.some(({ kind }) => kind === 'closeActivations'))
      const isApplied = steps.some(({ kind }) => kind === 'applyChildren')
      assert.equal(
        steps.some(({ kind }) => kind === 'completeChildren'),
        isApplied,
      )
    }),
  )
})

test('a shard is polled often while validators come up or are replaced, and seldom when it only works', () => {
  const due = { podsInMs: 60_000, lookupInMs: null }
  assert.equal(nextReconcileMs(STEADY, due), 30_000)
  assert.equal(nextReconcileMs({ shard, set: { ...setWith(4), updated: 3 } }, due), 1_000)
  assert.equal(nextReconcileMs({ shard, set: setWith(3) }, due), 5_000)
  assert.equal(nextReconcileMs({ shard, set: setWith(3) }, { ...due, podsInMs: -1 }), 500)
  assert.equal(nextReconcileMs(STEADY, { ...due, lookupInMs: 7_000 }), 7_000)
})
