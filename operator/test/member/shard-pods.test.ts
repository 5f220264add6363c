import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ApiClient } from '../../src/client/api-client.ts'
import type { KindInformers } from '../../src/client/kind-informers.ts'
import { NodeAddresses } from '../../src/member/node-addresses.ts'
import { addVolumeNode, summariseVolumeClaim } from '../../src/member/shard-disks.ts'
import { summarisePod } from '../../src/member/shard-pods.ts'
import { findWorstPodProblem } from '../../src/plan/kubernetes/pod-problem.ts'

const BULK = 'x'.repeat(5_000)

function summaryOf(status: object, more = {}) {
  const labels = { 'controller-revision-hash': 'one', other: BULK }
  const metadata = { name: 'demo-0', namespace: 'default', labels, ...more }
  const spec = { nodeName: 'machine', containers: [{ name: BULK }] }
  return summarisePod({ apiVersion: 'v1', kind: 'Pod', metadata, spec, status })
}

test('a healthy pod is cached in a few hundred bytes, however large it is', () => {
  const pod = summaryOf({
    conditions: [{ type: 'Ready', status: 'True', message: BULK }],
    containerStatuses: [{ ready: true, imageID: BULK, state: { running: {} } }],
  })
  assert.deepEqual([pod.isReady, pod.machine, pod.revision], [true, 'machine', 'one'])
  assert.ok(JSON.stringify(pod).length < 300)
})

test('a cached pod still shows why it does not start, unless it is being deleted', () => {
  const crashing = {
    containerStatuses: [
      {
        state: { waiting: { reason: 'CrashLoopBackOff' } },
        lastState: { terminated: { exitCode: 3, message: 'no genesis' } },
      },
    ],
  }
  const unscheduled = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }
  const problemOf = (status: object, more = {}) => findWorstPodProblem([summaryOf(status, more)], 0)
  assert.match(problemOf(crashing)?.message ?? '', /exited with code 3: no genesis/)
  assert.equal(problemOf({ conditions: [unscheduled] })?.reason, 'Unschedulable')
  // The scheduler of Kubernetes 1.34 says this after a drain.
  const message =
    "1 node(s) didn't match PersistentVolume's node affinity, 1 node(s) were unschedulable."
  assert.match(problemOf({ conditions: [{ ...unscheduled, message }] })?.message ?? '', /uncordon/)
  assert.equal(problemOf(crashing, { deletionTimestamp: '2026-01-01T00:00:00Z' }), null)
})

test('a pod that is marked unready over ready containers names its lost node', () => {
  const findProblem = (ready: boolean, reason?: string) => {
    const conditions = [{ type: 'Ready', status: 'False', reason }]
    return findWorstPodProblem([summaryOf({ conditions, containerStatuses: [{ ready }] })], 0)
  }
  assert.match(findProblem(true)?.message ?? '', /^Node machine, which has demo-0, is not ready/)
  assert.equal(findProblem(false, 'ContainersNotReady'), null)
  assert.equal(findProblem(true, 'ReadinessGatesNotReady'), null)
})

test('a pod whose volume was on a deleted node names that node and the claims to delete', async () => {
  const describe = async (message: string, find: () => Promise<object>) => {
    const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }]
    const pods = ['demo-0', 'demo-1'].map((name) => {
      const spec = {
        volumes: [{ name: 'data', persistentVolumeClaim: { claimName: `data-${name}` } }],
      }
      return summarisePod({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name },
        spec,
        status: { conditions },
      })
    })
    const metadata = { name: 'data', annotations: { 'volume.kubernetes.io/selected-node': 'n4' } }
    const claim = summariseVolumeClaim({
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata,
    })
    const claims = { get: () => claim } as unknown as KindInformers
    const nodes = new NodeAddresses({ find } as unknown as ApiClient)
    const reports = await Promise.all(pods.map((pod) => addVolumeNode(pod, claims, nodes)))
    return findWorstPodProblem(reports, 0)?.message ?? ''
  }
  const deleted = () => Promise.resolve(null as never)
  const present = () => Promise.resolve({})
  const gone =
    /^Node n4, which had the volumes of demo-0, demo-1, is gone\. .* claims \(data-demo-0, data-demo-1\)/
  // Kubernetes 1.31 and 1.34 word the conflict differently.
  for (const conflict of [
    'had volume node affinity conflict',
    "didn't match PersistentVolume's node affinity",
  ]) {
    const everyNode = `0/3 nodes are available: 3 node(s) ${conflict}. preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling.`
    const someNodes = `0/3 nodes are available: 1 node(s) were unschedulable, 2 node(s) ${conflict}.`
    assert.match(await describe(everyNode, present), gone)
    assert.match(await describe(someNodes, deleted), gone)
    assert.match(
      await describe(someNodes, present),
      /tied to node n4 or its zone: uncordon .* If the node is gone/,
    )
  }
})
