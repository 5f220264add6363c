import type { V1Job } from '@kubernetes/client-node'
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { must } from '@shardnet/protocol/primitives'
import { LoadTest } from '../../src/api/load-test.ts'
import { quantityBytes } from '../../src/api/schema/quantity.ts'
import { buildExampleTestnet } from '../../src/objects/golden.ts'
import { PORTS } from '../../src/objects/names.ts'
import { buildValidatorNetworkPolicy } from '../../src/objects/network-policy.ts'
import { buildSafetyObjects } from '../../src/objects/safety-job.ts'
import { planFreshNetwork } from '../../src/plan/network/network-plan.ts'
import { estimateSafetyCheckBudget } from '../../src/plan/loads/safety-plan.ts'

const CONTEXT = { namespace: 'default', owner: null }
const NETWORKS = [1, 2].map((generation) => ({
  network: planFreshNetwork(buildExampleTestnet(), generation),
  book: { local: [], exposedValidators: [] },
}))

function jobAfter(sent: number, spec: object = {}) {
  const loadTest = LoadTest.parse({
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'LoadTest',
    metadata: { name: 'light' },
    spec: { testnet: 'demo', ...spec },
  })
  const { network } = must(NETWORKS[0], 'a network')
  const budget = estimateSafetyCheckBudget([{ blocks: 0, transactions: sent }], network, [network])
  const names = { name: 'light-safety', testnet: 'demo', labels: {} }
  const plan = {
    ...names,
    pod: loadTest.spec,
    networks: NETWORKS,
    dataSecret: '',
    image: 'image',
    budget,
  }
  const job = buildSafetyObjects({ ...plan, serving: 2, orderedMs: 0 }, CONTEXT).at(
    -1,
  ) as unknown as V1Job
  const { template, activeDeadlineSeconds = 0 } = must(job.spec, 'a spec')
  const { requests = {}, limits = {} } =
    template.spec?.containers[0]?.resources ?? assert.fail('no resources')
  return { labels: template.metadata?.labels, activeDeadlineSeconds, requests, limits }
}

test('the NetworkPolicy of every generation admits the pod of a safety check to the HTTP port', () => {
  const labels = jobAfter(0).labels ?? {}
  for (const { network } of NETWORKS) {
    const rule = buildValidatorNetworkPolicy(network, false, CONTEXT).spec?.ingress?.find(
      ({ ports }) => ports?.[0]?.port === PORTS.http,
    )
    const selectors = (rule?.from ?? []).map(({ podSelector }) => podSelector?.matchLabels)
    const isMet = (one: object) =>
      Object.entries(one).every(([key, value]) => labels[key] === value)
    assert.ok(
      selectors.some((one) => one !== undefined && isMet(one)),
      JSON.stringify(selectors),
    )
  }
})

test('a safety check gets more time, memory and disk after a larger run', () => {
  const figures = [0, 1e7, 1e9].map((sent) => {
    const { activeDeadlineSeconds, requests, limits } = jobAfter(sent, {
      resources: { limits: { memory: '1Mi' } },
    })
    const [asked = 0, most = 0, disk = 0] = [
      requests['memory'],
      limits['memory'],
      requests['ephemeral-storage'],
    ].map((one) => quantityBytes(one ?? 0))
    assert.ok(asked <= most && asked <= 2 ** 31, 'a machine has that much')
    return [activeDeadlineSeconds, most, disk]
  })
  const [small = [], large = []] = figures
  for (const [at, figure] of small.entries()) assert.ok(figure < (large[at] ?? 0), `figure ${at}`)
  const { requests, limits } = jobAfter(0, { resources: { limits: { cpu: '50m', memory: '9Gi' } } })
  assert.deepEqual([requests['cpu'], limits], ['50m', { cpu: '50m', memory: '9Gi' }])
})

test('a pod of a safety check gets what its own shard needs, however many shards there are', () => {
  const estimate = (shards: number) => {
    const network = planFreshNetwork(buildExampleTestnet({ shards }), 1)
    const work = Array.from({ length: shards }, () => ({ blocks: 1_000, transactions: 1e6 }))
    const { seconds: _, ...budget } = estimateSafetyCheckBudget(work, network, [network])
    return budget
  }
  assert.deepEqual(estimate(64), { ...estimate(1), pieces: 64 })
})
