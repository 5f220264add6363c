import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { FaultStatus } from '../../src/api/testnet-status.ts'
import type { KubernetesObject } from '../../src/objects/kubernetes-object.ts'
import { momentText } from '../../src/plan/conditions.ts'
import { NAME, startMember } from './member-fixture.ts'
import { waitUntil } from '../wait-until.ts'

const FAULT = '/apis/shardnet.dev/v1alpha1/namespaces/default/faults/strike'
const PODS = '/api/v1/namespaces/default/pods'

test('a kill is written down before its pod goes, and is over once it went', async (context) => {
  const server = await startMember(context)
  const { apiVersion, kind } = { apiVersion: 'shardnet.dev/v1alpha1', kind: 'Fault' }
  const creationTimestamp = momentText(Date.now())
  const metadata = { namespace: 'default', creationTimestamp }
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { ...metadata, name: `${NAME}-2` } }
  server.put(`${PODS}/${NAME}-2`, pod)
  const spec = { testnet: 'demo', action: 'kill', selector: { validators: [1, 2] } }
  server.put(FAULT, { apiVersion, kind, metadata: { ...metadata, name: 'strike' }, spec })
  const status = (): Partial<FaultStatus> => server.get(FAULT)?.['status'] ?? {}
  await waitUntil(() => status().state === 'Undone', 'its end')
  const isReleased = (): boolean => server.get(FAULT)?.metadata.finalizers?.length === 0
  await waitUntil(isReleased, 'its release, so that nobody has to be there when it is deleted')
  assert.deepEqual(status().targets, ['0/1', '0/2'])
  assert.equal(status().conditions?.[0]?.message, '1 validator was killed; 1 had no pod to kill.')
  const writes = server.requests.filter((request) =>
    /^(PATCH|DELETE) .*(faults|pods)/.test(request),
  )
  assert.deepEqual(writes, [
    `PATCH ${FAULT}`,
    `PATCH ${FAULT}/status`,
    `DELETE ${PODS}/${NAME}-2`,
    `PATCH ${FAULT}/status`,
    `PATCH ${FAULT}`,
  ])
})

test('a Fault that is deleted before its time is released', async (context) => {
  const server = await startMember(context)
  const spec = { testnet: 'demo', action: 'kill', for: '1h', selector: { validators: [1] } }
  const metadata = {
    name: 'strike',
    namespace: 'default',
    creationTimestamp: momentText(Date.now()),
  }
  server.put(FAULT, { apiVersion: 'shardnet.dev/v1alpha1', kind: 'Fault', metadata, spec })
  const state = (): unknown => (server.get(FAULT)?.['status'] as Partial<FaultStatus>)?.state
  await waitUntil(() => state() === 'Active', 'its begin')
  const fault = server.get(FAULT) as KubernetesObject
  const deletionTimestamp = new Date().toISOString()
  server.put(FAULT, { ...fault, metadata: { ...fault.metadata, deletionTimestamp } })
  await waitUntil(() => server.get(FAULT)?.metadata.finalizers?.length === 0, 'its release')
})
