import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { parse } from 'yaml'
import { LoadTest } from '../../src/api/load-test.ts'
import { buildExampleKubernetesObjects, buildExampleTestnet } from '../../src/objects/golden.ts'
import type { KubernetesObject } from '../../src/api/kubernetes-object.ts'
import { buildLoadObjects } from '../../src/objects/load-job.ts'
import { planFreshNetwork } from '../../src/plan/network/network-plan.ts'

const charts = join(import.meta.dirname, '../../../charts')
const textOf = (path: string): string => readFileSync(join(charts, path), 'utf8')
const monitoring = (name: string): string => textOf(`shardnet-monitoring/generated/${name}.yaml`)

type Labels = Readonly<Record<string, string>>
interface Scrape {
  readonly jobs: readonly {
    readonly name: string
    readonly port: string
    readonly match: Labels
  }[]
}
interface Workload {
  readonly template: {
    readonly metadata: { readonly labels: Labels }
    readonly spec: {
      readonly containers: readonly {
        readonly ports: readonly { readonly name: string; readonly containerPort: number }[]
      }[]
    }
  }
}
interface Policy {
  readonly podSelector: { readonly matchLabels: Labels }
  readonly ingress: readonly {
    readonly from?: readonly { readonly namespaceSelector?: { readonly matchLabels?: Labels } }[]
    readonly ports: readonly { readonly port: number }[]
  }[]
}

const { jobs } = parse(monitoring('scrape')) as Scrape
const fits = (wanted: Labels, labels: Labels): boolean =>
  Object.entries(wanted).every(([name, value]) => labels[name] === value)

/**
 * Everything that is made for a testnet and a load of several pods, by the functions that make it
 * in a cluster.
 */
function madeObjects(): readonly KubernetesObject[] {
  const loadTest = LoadTest.parse({
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'LoadTest',
    metadata: { name: 'light' },
    spec: { testnet: 'demo', generators: 2 },
  })
  const network = planFreshNetwork(buildExampleTestnet(), 1)
  const owner = {
    apiVersion: loadTest.apiVersion,
    kind: loadTest.kind,
    name: 'light',
    uid: 'a-uid',
  }
  const context = { namespace: 'default', owner }
  const book = { local: [], exposedValidators: [] }
  return [
    ...buildExampleKubernetesObjects(),
    ...buildLoadObjects(loadTest, { network, book }, 'image', context),
  ]
}

const objects = madeObjects()
const workloads = objects.filter(({ spec }) => (spec as Partial<Workload>)?.template !== undefined)
const policies = objects
  .filter(({ kind }) => kind === 'NetworkPolicy')
  .map(({ spec }) => spec as Policy)

/** Whether a monitoring namespace, labelled as the chart's README says, reaches the port. */
function isAdmitted({ ingress }: Policy, port: number): boolean {
  return ingress.some(
    ({ from, ports }) =>
      ports.some((each) => each.port === port) &&
      // A rule that names nobody lets everybody in.
      (from === undefined ||
        from.some(
          ({ namespaceSelector }) =>
            namespaceSelector !== undefined &&
            fits(namespaceSelector.matchLabels ?? {}, { 'shardnet.dev/access': 'true' }),
        )),
  )
}

test('each pod is scraped once, at a port that it has and that no policy shuts', () => {
  const scraped = workloads.flatMap((object) => {
    const { metadata, spec } = (object['spec'] as Workload).template
    const found = jobs.filter(({ match }) => fits(match, metadata.labels))
    assert.equal(found.length, 1, `${object.metadata.name}: ${JSON.stringify(found)}`)
    const [job] = found
    if (job === undefined) return []
    const ports = spec.containers.flatMap((container) => container.ports)
    const port = ports.find(({ name }) => name === job.port)?.containerPort
    assert.ok(port !== undefined, `${object.metadata.name} has a port ${job.port}`)
    for (const policy of policies) {
      if (!fits(policy.podSelector.matchLabels, metadata.labels)) continue
      assert.ok(isAdmitted(policy, port), `${object.metadata.name}: ${port} is shut`)
    }
    return job.name
  })
  const operator = jobs.find(({ name }) => name === 'shardnet-operator')
  // A program's own metrics are a second job on its validators' port.
  assert.deepEqual(
    new Set([...scraped, operator?.name, 'shardnet-program']),
    new Set(jobs.map(({ name }) => name)),
  )
  // Its pods are the chart's.
  assert.match(textOf('shardnet-operator/templates/deployment.yaml'), /name: http, containerPort/)
  const [label] = Object.entries(operator?.match ?? {})
  assert.ok(textOf('shardnet-operator/templates/_helpers.tpl').includes(label?.join(': ') ?? '?'))
})

test('rules and alerts ask for jobs that are scraped', () => {
  const names = new Set(jobs.map(({ name }) => name))
  const asked = [
    ...`${monitoring('alerts')}${monitoring('recording-rules')}`.matchAll(/job="([^"]+)"/g),
  ]
  assert.ok(asked.length > 0)
  for (const [, name = ''] of asked) assert.ok(names.has(name), name)
})
