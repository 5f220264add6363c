import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { looseEndsOf, type PodTemplate } from '../operator/restricted-pod.ts'

const held: PodTemplate = {
  securityContext: {
    runAsNonRoot: true,
    runAsUser: 65_532,
    seccompProfile: { type: 'RuntimeDefault' },
  },
  containers: [
    {
      name: 'one',
      securityContext: {
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: true,
        capabilities: { drop: ['ALL'] },
      },
      resources: { requests: { cpu: '1', memory: '1Gi' }, limits: { memory: '1Gi' } },
    },
  ],
}
const [container] = held.containers

describe('what is loose about a pod', () => {
  test('is empty for a fully restricted pod', () => assert.deepEqual(looseEndsOf(held), []))

  test('includes every restriction that the pod omits', () => {
    assert.deepEqual(looseEndsOf({ containers: [{ name: 'one' }] }), [
      'may run as root',
      'names no user but root',
      'has no seccomp profile',
      'one may gain privileges',
      'one may write its root',
      'one keeps capabilities',
      'one asks for no processor time',
      'one asks for no memory',
      'one has no limit of memory',
    ])
  })

  test('includes the host network and host path volumes', () => {
    const pod = { ...held, hostNetwork: true, volumes: [{ name: 'x', hostPath: { path: '/' } }] }
    const words = ['uses the network of its machine', 'mounts a folder of its machine']
    assert.deepEqual(looseEndsOf(pod), words)
  })

  test('covers every container, not only the first', () => {
    assert.ok(container !== undefined)
    const securityContext = { ...container.securityContext, privileged: true }
    const pod = { ...held, containers: [container, { ...container, name: 'two', securityContext }] }
    assert.deepEqual(looseEndsOf(pod), ['two is privileged'])
  })
})
