import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { type ObservedPod, planRollout } from '../../src/plan/shard/rollout.ts'

const anyPod = fc.record({
  isReady: fc.boolean(),
  isLeaving: fc.boolean(),
  isUpdated: fc.boolean(),
  isHalfEvicted: fc.boolean(),
  height: fc.option(fc.integer({ min: 0, max: 100 })),
})

const anySet = fc
  .array(anyPod, { minLength: 1, maxLength: 16 })
  .map((pods) =>
    pods.map((pod, index): ObservedPod => ({ ...pod, name: `v${index}`, uid: `${index}` })),
  )

const SERVING = { isReady: true, isLeaving: false, isHalfEvicted: false, height: null }

function isServing(pod: ObservedPod, pods: readonly ObservedPod[]): boolean {
  const tip = Math.max(0, ...pods.flatMap(({ height }) => height ?? []))
  return pod.isReady && !pod.isLeaving && (pod.height === null || pod.height >= tip - 30)
}

test('no step takes the number of validators that serve below what the budget leaves', async () => {
  await fc.assert(
    fc.property(anySet, fc.integer({ min: 1, max: 5 }), (pods, available) => {
      const replaced = planRollout(pods, pods.length, available)
      const serving = pods.filter((pod) => isServing(pod, pods))
      const left = serving.filter((pod) => !replaced.includes(pod))
      const fewest = Math.min(serving.length, pods.length - available)
      assert.ok(left.length >= fewest, `${left.length} of ${serving.length} serve`)
      assert.ok(replaced.every((pod) => !pod.isUpdated && !pod.isLeaving))
    }),
  )
})

test('a rollout ends with every pod updated, whatever the start', async () => {
  await fc.assert(
    fc.property(anySet, fc.integer({ min: 1, max: 5 }), (start, available) => {
      let pods = start
      for (let turn = 0; turn < 40; turn++) {
        const replaced = new Set(planRollout(pods, pods.length, available).map(({ name }) => name))
        // Replaced and leaving pods come back updated, ready and caught up; others catch up
        // meanwhile.
        pods = pods.map((pod) => {
          const isNew = replaced.has(pod.name) || pod.isLeaving
          return {
            ...pod,
            isLeaving: false,
            isReady: true,
            isUpdated: pod.isUpdated || isNew,
            isHalfEvicted: pod.isHalfEvicted && !isNew,
            height: 100,
          }
        })
        if (pods.every(({ isUpdated }) => isUpdated)) return
      }
      assert.fail('some pod is never replaced')
    }),
  )
})

test('an updated validator that is behind delays the next replacement until it has caught up', () => {
  const pod = (name: string, isUpdated: boolean, height: number): ObservedPod => {
    return { ...SERVING, name, uid: name, isUpdated, height }
  }
  const behind = [
    pod('a', true, 20),
    pod('b', false, 100),
    pod('c', false, 100),
    pod('d', false, 100),
  ]
  assert.deepEqual(planRollout(behind, 4, 1), [])
  const caughtUp = [pod('a', true, 95), ...behind.slice(1)]
  assert.deepEqual(
    planRollout(caughtUp, 4, 1).map(({ name }) => name),
    ['b'],
  )
})

test('an image that cannot start takes down at most f validators, and a rollback replaces those first', () => {
  const pod = (name: string, isUpdated: boolean, isReady: boolean): ObservedPod => {
    return { ...SERVING, name, uid: name, isUpdated, isReady }
  }
  const stuck = [
    pod('a', true, false),
    pod('b', false, true),
    pod('c', false, true),
    pod('d', false, true),
  ]
  assert.deepEqual(planRollout(stuck, 4, 1), [])
  const mended = stuck.map((each) => ({ ...each, isUpdated: !each.isUpdated }))
  assert.deepEqual(
    planRollout(mended, 4, 1).map(({ name }) => name),
    ['a'],
  )
})

test('a pod with a granted but unfinished eviction is replaced first, unless another is leaving', () => {
  const pods = ['a', 'b', 'c', 'd'].map((name): ObservedPod => {
    return { ...SERVING, name, uid: name, isUpdated: false, isHalfEvicted: name === 'c' }
  })
  const replaced = (of: readonly ObservedPod[]) => planRollout(of, 4, 1).map(({ name }) => name)
  assert.deepEqual(replaced(pods), ['c'])
  assert.deepEqual(replaced(pods.map((pod) => ({ ...pod, isLeaving: pod.name === 'a' }))), [])
})
