import { BOOK_FOLDER, LoadPod, WORKLOAD_FOLDER } from '@shardnet/load-generator/pod'
import { addressesIn, ClusterAddressBook } from '@shardnet/node/cluster-book'
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LoadTest } from '../../src/api/load-test.ts'
import { goldenTestnet } from '../../src/objects/golden.ts'
import { loadObjects } from '../../src/objects/load-job.ts'
import type { AddressBook } from '../../src/plan/network/address-book.ts'
import { networkPlanOf } from '../../src/plan/network/network-plan.ts'

const CONTEXT = {
  namespace: 'default',
  owner: { apiVersion: 'shardnet.dev/v1alpha1', kind: 'LoadTest', name: 'light', uid: 'a-uid' },
}

interface JobSpec {
  readonly activeDeadlineSeconds: number
  readonly completionMode: string
  readonly completions: number
  readonly parallelism: number
  readonly backoffLimit: number
  readonly template: {
    readonly metadata: { readonly labels: object }
    readonly spec: {
      readonly subdomain?: string
      readonly volumes: readonly { readonly name: string }[]
      readonly containers: readonly [
        {
          readonly env: readonly [{ readonly value: string }]
          readonly ports: readonly [{ readonly containerPort: number }]
          readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[]
        },
      ]
    }
  }
}

const NO_BOOK: AddressBook = { local: [], exposedValidators: [] }

function objectsOf(spec: object, book = NO_BOOK) {
  const loadTest = LoadTest.parse({
    apiVersion: 'shardnet.dev/v1alpha1',
    kind: 'LoadTest',
    metadata: { name: 'light' },
    spec: { testnet: 'demo', ...spec },
  })
  const network = networkPlanOf(goldenTestnet(), 1)
  return loadObjects(loadTest, { network, book }, 'localhost/shardnet', CONTEXT)
}

test('validators of other clusters are found if a book names them as exposed, and no others are tried', () => {
  const exposedValidators = [0, 1].map((validator) => {
    return { shard: 1, validator, address: `192.0.2.7:${31_000 + validator}` }
  })
  const book = { local: [{ shard: 0, start: 0, count: 4 }], exposedValidators }
  const [map, job] = objectsOf({}, book)
  assert.ok(map?.kind === 'ConfigMap' && job?.kind === 'Job')
  const { template } = job['spec'] as JobSpec
  const { containers, volumes } = template.spec
  const mount = containers[0].volumeMounts.find(({ mountPath }) => mountPath === BOOK_FOLDER)
  const volume = volumes.find(({ name }) => name === mount?.name)
  assert.ok(JSON.stringify(volume).includes(map.metadata.name))
  const [text = ''] = Object.values(map['data'] as Readonly<Record<string, string>>)
  const { httpHost } = LoadPod.parse(JSON.parse(containers[0].env[0].value))
  const shape = { shards: 2, validatorsPerShard: 4 }
  const found = addressesIn(shape, httpHost, ClusterAddressBook.parse(JSON.parse(text)))
  assert.deepEqual(
    found.map(({ address }) => address),
    [0, 1, 2, 3]
      .map((validator) => `demo-g1-shard-0-${validator}.demo-g1-shard-0:8080`)
      .concat(exposedValidators.map(({ address }) => address)),
  )
})

test('several generators are one Indexed Job whose pods find the first one by name', () => {
  const [service, policy, job] = objectsOf({ generators: 3 })
  assert.ok(service?.kind === 'Service' && policy?.kind === 'NetworkPolicy' && job?.kind === 'Job')
  const spec = job['spec'] as JobSpec
  assert.partialDeepStrictEqual(spec, {
    completionMode: 'Indexed',
    completions: 3,
    parallelism: 3,
    backoffLimit: 0,
  })
  const { selector } = service['spec'] as { readonly selector: object }
  assert.partialDeepStrictEqual(spec.template.metadata.labels, selector)
  assert.partialDeepStrictEqual(service['spec'], { publishNotReadyAddresses: true })
  assert.equal(spec.template.spec.subdomain, service.metadata.name)
  const [{ env, ports }] = spec.template.spec.containers
  const pod = LoadPod.parse(JSON.parse(env[0].value))
  assert.equal(pod.generators, 3)
  assert.equal(pod.run, 'a-uid')
  const host = `${job.metadata.name}-0.${service.metadata.name}`
  assert.equal(pod.coordinator, `${host}:${ports[0].containerPort}`)
})

test('a search is one pod, which is told of it and given the time that it may take', () => {
  const [job, ...others] = objectsOf({ search: { rateMax: 400, trial: '10s' } })
  assert.ok(job?.kind === 'Job' && others.length === 0)
  const { activeDeadlineSeconds, completions, template } = job['spec'] as JobSpec
  assert.equal(completions, 1)
  assert.ok(activeDeadlineSeconds > 24 * (10 + 60), 'so many trials, each of them drained')
  const pod = LoadPod.parse(JSON.parse(template.spec.containers[0].env[0].value))
  assert.deepEqual(pod.search, { rateMin: 100, rateMax: 400, trial: '10s', overload: true })
})

test('one generator needs only a Job, and no Service', () => {
  const [job, ...others] = objectsOf({ generators: 1 })
  assert.equal(job?.kind, 'Job')
  assert.equal(others.length, 0)
})

test('a generator that answers seconds late is still seen to have started', () => {
  const [job] = objectsOf({})
  const readinessProbe = { httpGet: { path: '/started' }, timeoutSeconds: 10 }
  assert.partialDeepStrictEqual(job?.['spec'], {
    template: { spec: { containers: [{ readinessProbe }] } },
  })
})

test('the files of a replay are keys of a ConfigMap', () => {
  const [job] = objectsOf({
    workload: { profile: 'replay', files: ['day.csv'] },
    workloadConfigMap: 'recorded',
  })
  assert.ok(job !== undefined)
  const { template } = job['spec'] as JobSpec
  assert.partialDeepStrictEqual(template.spec.volumes.at(-1), { configMap: { name: 'recorded' } })
  const [{ volumeMounts, env }] = template.spec.containers
  assert.partialDeepStrictEqual(volumeMounts.at(-1), {
    name: 'workload',
    mountPath: WORKLOAD_FOLDER,
  })
  assert.deepEqual(LoadPod.parse(JSON.parse(env[0].value)).workload.files, ['day.csv'])
})

test('the scheduling fields and labels of a LoadTest reach its pods, beside the operator’s labels', () => {
  const place = {
    nodeSelector: { pool: 'load' },
    tolerations: [{ key: 'load', operator: 'Exists' }],
    imagePullSecrets: [{ name: 'registry' }],
    priorityClassName: 'high',
  }
  const resources = { requests: { cpu: '2' } }
  const podMetadata = { labels: { team: 'a' }, annotations: { note: 'b' } }
  const [job] = objectsOf({ ...place, resources, podMetadata })
  assert.ok(job !== undefined)
  const { template } = job['spec'] as JobSpec
  assert.partialDeepStrictEqual(template.spec, { ...place, containers: [{ resources }] })
  assert.partialDeepStrictEqual(template.metadata, podMetadata)
  assert.partialDeepStrictEqual(template.metadata.labels, { 'shardnet.dev/loadtest': 'light' })
})
