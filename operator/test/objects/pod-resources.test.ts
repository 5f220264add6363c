import type { V1PodTemplateSpec } from '@kubernetes/client-node'
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LoadTest } from '../../src/api/load-test.ts'
import { buildExampleKubernetesObjects, buildExampleTestnet } from '../../src/objects/golden.ts'
import { buildLoadObjects } from '../../src/objects/load-job.ts'
import { buildSafetyObjects } from '../../src/objects/safety-job.ts'
import { podsNotCreatedProblem } from '../../src/plan/kubernetes/pod-problem.ts'
import { estimateSafetyCheckBudget } from '../../src/plan/loads/safety-plan.ts'
import { planFreshNetwork } from '../../src/plan/network/network-plan.ts'

const CONTEXT = { namespace: 'default', owner: null }

/** The pod templates of a Testnet and a LoadTest with the same pod fields, by container. */
function buildPods(fields: object, auxiliaryResources?: object) {
  const spec = { resources: {}, ...fields, auxiliaryResources }
  const testnet = buildExampleTestnet(spec)
  const loadTest = LoadTest.parse({
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'LoadTest',
    metadata: { name: 'light' },
    spec: { testnet: 'demo', ...fields },
  })
  const loaded = {
    network: planFreshNetwork(testnet, 1),
    book: { local: [], exposedValidators: [] },
  }
  const safety = {
    name: 'safety',
    testnet: 'demo',
    labels: {},
    dataSecret: '',
    image: 'image',
    pod: loadTest.spec,
    auxiliaryResources: testnet.spec.auxiliaryResources,
    networks: [loaded],
    serving: 1,
    orderedMs: 0,
    budget: estimateSafetyCheckBudget([{ blocks: 0, transactions: 50 }], loaded.network, [
      loaded.network,
    ]),
  }
  const objects = [
    ...buildExampleKubernetesObjects(spec),
    ...buildLoadObjects(loadTest, loaded, 'image', CONTEXT),
    ...buildSafetyObjects(safety, CONTEXT),
  ]
  const pods = objects.flatMap((object) => {
    const { template } = (object['spec'] ?? {}) as { template?: V1PodTemplateSpec }
    const container = template?.spec?.containers[0]
    if (container === undefined) return []
    const requests = container.resources?.requests
    const limits = container.resources?.limits
    const pod = { requests, limits, env: container.env, metadata: template?.metadata }
    return [[container.name, pod] as const]
  })
  assert.deepEqual(
    pods.map(([name]) => name),
    ['validator', 'rpc', 'load', 'safety'],
  )
  return Object.fromEntries(pods)
}

test('no pod has a limit that its user did not set, and each heap follows the real limit', () => {
  for (const [name, { limits, env }] of Object.entries(buildPods({}))) {
    assert.equal(limits, undefined, name)
    assert.match(JSON.stringify(env), /--max-old-space-size-percentage=60"/, name)
  }
})

test('the limits of a Testnet and a LoadTest hold for all their pods', () => {
  const limits = { cpu: '500m', memory: '1Gi' }
  for (const [name, pod] of Object.entries(buildPods({ resources: { limits } })))
    assert.deepEqual(pod.limits, limits, name)
})

test('an inherited limit grows to what the pod needs, and one of its own holds as it is', () => {
  const resources = { requests: { cpu: 1 }, limits: { cpu: 1, memory: '256Mi' } }
  const inherited = buildPods({ resources })['rpc']
  assert.deepEqual(inherited?.requests, { cpu: '50m', memory: '192Mi' })
  assert.deepEqual(inherited.limits, { cpu: 1, memory: '512Mi' })
  const pods = buildPods({ resources }, { requests: { cpu: 2 }, limits: { memory: '128Mi' } })
  for (const pod of [pods['rpc'], pods['safety']]) {
    assert.partialDeepStrictEqual(pod?.requests, { cpu: 2, memory: '128Mi' })
    assert.deepEqual(pod?.limits, { cpu: 2, memory: '128Mi' })
  }
  for (const pod of [pods['validator'], pods['load']])
    assert.deepEqual(pod?.limits, resources.limits)
})

test('Jobs ask autoscalers not to evict them, unless the user says otherwise', () => {
  const podMetadata = { annotations: { 'karpenter.sh/do-not-disrupt': 'false' } }
  for (const name of ['load', 'safety']) {
    assert.deepEqual(buildPods({})[name]?.metadata?.annotations, {
      'cluster-autoscaler.kubernetes.io/safe-to-evict': 'false',
      'karpenter.sh/do-not-disrupt': 'true',
    })
    assert.partialDeepStrictEqual(buildPods({ podMetadata })[name]?.metadata, podMetadata)
  }
})

test('a refusal is PodsForbidden only if waiting cannot cure it', () => {
  const forbidden = [
    'maximum memory usage per Container is 1Gi, but limit is 2Gi',
    'minimum cpu usage per Container is 100m, but request is 50m',
    'cpu max limit to request ratio per Container is 2, but provided ratio is 10.000000',
    'failed quota: team: must specify limits.cpu for: rpc',
    'Pod "a" is invalid: spec.containers[0].resources.requests: Invalid value: "2Gi"',
    'admission webhook "validate.kyverno.svc" denied the request: no',
    "ValidatingAdmissionPolicy 'a' with binding 'b' denied request: no",
  ]
  const passing = [
    'exceeded quota: team, requested: pods=1, used: pods=4, limited: pods=4',
    'status unknown for quota: team, resources: pods',
    'Internal error occurred: failed calling webhook "a": connection refused',
    'pvc data-demo-rpc-0 is being deleted',
  ]
  for (const words of forbidden)
    assert.equal(podsNotCreatedProblem(words).reason, 'PodsForbidden', words)
  for (const words of passing)
    assert.equal(podsNotCreatedProblem(words).reason, 'PodsRefused', words)
})
