import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { KubernetesObject } from '../../src/api/kubernetes-object.ts'
import type { ClusterSession } from '../../src/client/cluster-session.ts'
import { PodEvictions } from '../../src/hub/loads/pod-evictions.ts'

type Listener = (key: string, pod: KubernetesObject) => void

test('the eviction of a validator is remembered beyond its pod, but only if it took effect', () => {
  let notify = (_pod: KubernetesObject): void => assert.fail('nothing is watched')
  const follow = (
    _: unknown,
    { project }: { project: (pod: KubernetesObject) => KubernetesObject },
  ) => ({
    onChange: (listener: Listener) => (notify = (pod) => listener('', project(pod))),
  })
  const evictions = new PodEvictions({ follow } as unknown as ClusterSession)
  const lastTransitionTime = '2026-01-01T00:00:00Z'
  const target = {
    type: 'DisruptionTarget',
    status: 'True',
    reason: 'EvictionByEvictionAPI',
    lastTransitionTime,
  }
  const show = (conditions: readonly object[], more: object = {}) => {
    const metadata = { name: 'demo-0', namespace: 'lab', ...more }
    notify({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata,
      spec: { nodeName: 'n4' },
      status: { conditions },
    })
  }
  show([target])
  assert.equal(evictions.listOfValidators('lab').size, 0)
  show([target], { deletionTimestamp: lastTransitionTime })
  show([])
  const eviction = {
    node: 'n4',
    cause: 'EvictionByEvictionAPI',
    atMs: Date.parse(lastTransitionTime),
  }
  assert.deepEqual([...evictions.listOfValidators('lab')], [['demo-0', eviction]])
  assert.equal(evictions.listOfValidators('other').size, 0)
})
