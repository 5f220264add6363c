import { BOOK_FOLDER, LoadPod, WORKLOAD_FOLDER } from '@shardnet/load-generator/pod'
import { followHttpAddresses } from '@shardnet/node/cluster-book'
import { until } from '@shardnet/node/until'
import assert from 'node:assert/strict'
import { mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { LoadTest } from '../../src/api/load-test.ts'
import { buildAddressBookConfigMaps } from '../../src/objects/address-book-config-map.ts'
import { buildExampleTestnet } from '../../src/objects/golden.ts'
import { buildLoadObjects } from '../../src/objects/load-job.ts'
import type { AddressBook } from '../../src/plan/network/address-book.ts'
import { planFreshNetwork } from '../../src/plan/network/network-plan.ts'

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
  const network = planFreshNetwork(buildExampleTestnet(), 1)
  return buildLoadObjects(loadTest, { network, book }, 'localhost/shardnet', CONTEXT)
}

/** Shard 0 is local, and these validators of shard 1 are exposed on one host. */
function bookWith(host: string, validators: readonly number[]): AddressBook {
  const exposedValidators = validators.map((validator) => {
    return { shard: 1, validator, address: `${host}:30000`, rpcPort: 31_000 + validator }
  })
  return { local: [{ shard: 0, start: 0, count: 4 }], exposedValidators }
}

/** Replaces the book in a mounted folder as a kubelet does, by swapping a link. */
function mountBook(folder: string, text: string): void {
  const data = mkdtempSync(join(folder, '..version'))
  writeFileSync(join(data, 'peers.json'), text)
  symlinkSync(data, join(folder, '..data_tmp'))
  renameSync(join(folder, '..data_tmp'), join(folder, '..data'))
}

test('a generator finds the exposed validators in the address book of the network, and follows its changes', async (t) => {
  const mapWith = (book: AddressBook) =>
    buildAddressBookConfigMaps(planFreshNetwork(buildExampleTestnet(), 1), book, CONTEXT)[0] ??
    assert.fail()
  const first = bookWith('192.0.2.7', [0, 1])
  const job = objectsOf({}, first)[0] ?? assert.fail()
  const { template } = job['spec'] as JobSpec
  const { containers, volumes } = template.spec
  const mount = containers[0].volumeMounts.find(({ mountPath }) => mountPath === BOOK_FOLDER)
  const volume = volumes.find(({ name }) => name === mount?.name)
  assert.ok(JSON.stringify(volume).includes(mapWith(first).metadata.name))
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-book-'))
  t.after(() => rmSync(folder, { recursive: true }))
  mountBook(folder, mapWith(first).data?.['peers.json'] ?? '')
  symlinkSync('..data/peers.json', join(folder, 'peers.json'))
  const { httpHost } = LoadPod.parse(JSON.parse(containers[0].env[0].value))
  const size = { shards: 2, validatorsPerShard: 4 }
  const errors: unknown[] = []
  const list = await followHttpAddresses(folder, size, httpHost, (error) => errors.push(error))
  const addresses = () => list().map(({ address }) => address)
  const local = [0, 1, 2, 3].map((index) => `demo-g1-shard-0-${index}.demo-g1-shard-0:8080`)
  assert.deepEqual(addresses(), [...local, '192.0.2.7:31000', '192.0.2.7:31001'])
  mountBook(folder, 'no JSON')
  await until('the complaint', () => errors.length > 0)
  mountBook(folder, mapWith(bookWith('192.0.2.8', [1, 2])).data?.['peers.json'] ?? '')
  await until('the new host', () => addresses().includes('192.0.2.8:31001'))
  assert.deepEqual(addresses(), [...local, '192.0.2.7:31000', '192.0.2.8:31001', '192.0.2.8:31002'])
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

test('a load through a driver has the time to read its blocks again', () => {
  const chain = { kind: 'log.js', chainId: 'log', endpoints: ['http://log:1'] }
  const arrivals = { schedule: [{ rate: 1, for: '1h' }] }
  const [job] = objectsOf({ testnet: undefined, chain, arrivals, workloadConfigMap: 'driver' })
  assert.ok(job && (job['spec'] as JobSpec).activeDeadlineSeconds > 2 * 3_600)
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
