import assert from 'node:assert/strict'
import { rm } from 'node:fs/promises'
import { after, before, describe, test } from 'node:test'
import { type Cluster, newFolder, takeDown } from '../../cluster/cluster.ts'
import type { Processes } from '../../cluster/process/processes.ts'
import { twoPlatformArchive } from '../../image/two-platforms.ts'
import { CloudRegistry, LOGINS, OFFLINE } from '../../pulumi/cloud-registry.ts'
import { InfraFixture } from '../../pulumi/infra-fixture.ts'
import { objectVersions, written } from '../../pulumi/object-versions.ts'
import { exampleConfig } from '../../pulumi/pulumi-project.ts'
import { RecordedClouds } from '../../pulumi/recorded-clouds.ts'
import { changes, PulumiStack, succeeded } from '../../pulumi/pulumi-stack.ts'

const NAMES = ['aws-us-east-1', 'gcp-europe-west4', 'azure-swedencentral'] as const
const POOL = 'gcp:container/nodePool:NodePool::gcp-europe-west4-floor'
const NETWORK = 'aws:ec2/vpc:Vpc::aws-us-east-1-network'
/** What the EBS driver would make for the claim of Prometheus, whose release waits for its pod. */
const METRICS_VOLUME = {
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: 'metrics' },
  spec: {
    storageClassName: 'shardnet',
    capacity: { storage: '1Ti' },
    accessModes: ['ReadWriteOnce'],
    hostPath: { path: '/metrics' },
  },
}

/**
 * The example stack under the real engine. The clouds are recorded: they answer as the real ones do
 * and keep what they made in files. The clusters that they claim to have made are real API servers,
 * reached as kubeconfigs of that cloud say, and their registries are real too.
 */
describe('infra/ on three recorded clouds', () => {
  let fixture: InfraFixture
  let stack: PulumiStack
  let clouds: RecordedClouds
  let config: Record<string, unknown>
  let outside: Processes
  const registries: CloudRegistry[] = []
  let archive: Awaited<ReturnType<typeof twoPlatformArchive>>

  before(async () => {
    fixture = await InfraFixture.create(['aws', 'gcp', 'azure'])
    clouds = new RecordedClouds(fixture.project.clouds)
    outside = await newFolder('registries')
    for (const cloud of ['aws', 'gcp', 'azure'] as const)
      registries.push(await CloudRegistry.start(cloud, outside))
    archive = await twoPlatformArchive(fixture.folder)
    await clouds.standIn(
      Object.fromEntries(fixture.clusters.map(({ access }, index) => [NAMES[index], access])),
      registries.map(({ host }) => host),
    )
    // A cloud's pools label their machines; the hub's operator runs on those of a pool of its own.
    const [hub] = fixture.clusters as readonly [Cluster]
    await hub.mustRun('kubectl', ['label', 'nodes', '--all', 'shardnet.dev/pool=hub'])
    await hub.mustRun('kubectl', ['apply', '--filename', '-'], JSON.stringify(METRICS_VOLUME))
    stack = await PulumiStack.init(fixture.project, 'mine')
    config = { ...(await exampleConfig()), ...OFFLINE, imageArchive: archive.file }
    await stack.configure(config)
  })
  after(async () => {
    await fixture?.stop()
    for (const registry of registries) registry.close()
    if (outside !== undefined) await takeDown(outside)
  })

  const versions = (): Promise<readonly ReadonlyMap<string, string>[]> =>
    Promise.all(fixture.clusters.map(objectVersions))

  test('an `up` in which a cloud fails says where, and the next one goes on from there', async () => {
    await clouds.failOnce('create', POOL)
    const failed = await stack.up()
    assert.notEqual(failed.code, 0)
    assert.match(failed.said, /gcp-europe-west4-floor: the cloud is out of order/)
    const made = await clouds.calls()
    succeeded(await stack.up())
    const again = (await clouds.calls()).slice(made.length)
    assert.ok(again.some((call) => call.includes(POOL)))
    const twice = again.filter((call) => made.includes(call))
    assert.deepEqual(twice, [], 'nothing that was there is made again')
  })

  test('all clusters are members of one testnet', async () => {
    const [hub] = fixture.clusters as readonly [Cluster]
    const words = ['--namespace', 'shardnet', 'get', 'clusters.shardnet.dev', '-o', 'json']
    const { items } = JSON.parse(await hub.mustRun('kubectl', words)) as {
      readonly items: readonly {
        readonly metadata: { readonly name: string }
        readonly spec: { readonly cloud: string }
      }[]
    }
    assert.deepEqual(
      items.map(({ metadata, spec }) => [metadata.name, spec.cloud]),
      [
        ['aws-us-east-1', 'aws'],
        ['azure-swedencentral', 'azure'],
        ['gcp-europe-west4', 'gcp'],
      ],
    )
    const state = JSON.stringify(await stack.resources())
    for (const { controlPlane } of fixture.clusters)
      assert.ok(!state.includes(controlPlane.access.token), 'a token stands in the state')
  })

  test('each operator runs the archive from the registry of its cloud, which got it once', async () => {
    const words = ['-n', 'shardnet', 'get', 'deployment', 'shardnet-operator', '-o']
    for (const [index, { host, accepted }] of registries.entries()) {
      const image = await fixture.clusters[index]?.mustRun('kubectl', [
        ...words,
        'jsonpath={..image}',
      ])
      assert.match(image ?? '', new RegExp(`^${host}/\\S+@${archive.digest}$`))
      assert.equal(accepted.filter((line) => /^PUT .*manifests\/image-/.test(line)).length, 1)
    }
    const state = JSON.stringify(await stack.resources())
    for (const { password } of Object.values(LOGINS)) assert.ok(!state.includes(password), password)
  })

  test('`up` again and `refresh` change nothing, and nothing is written', async () => {
    const made = await versions()
    const calls = await clouds.calls()
    for (const run of [
      await stack.up('--expect-no-changes'),
      await stack.refresh('--expect-no-changes'),
      await stack.up('--expect-no-changes'),
    ]) {
      succeeded(run)
      assert.deepEqual(run.steps, [])
    }
    const now = await versions()
    assert.deepEqual(
      made.map((each, index) => written(each, now[index] ?? new Map())),
      [[], [], []],
    )
    assert.deepEqual(await clouds.calls(), calls)
  })

  test('another time to live changes the testnet and no cloud', async () => {
    const calls = await clouds.calls()
    config = { ...config, testnet: { ...(config['testnet'] as object), ttl: '9h' } }
    await stack.configure(config)
    const run = await stack.up()
    succeeded(run)
    assert.deepEqual(changes(run), ['update kubernetes:shardnet.dev/v1alpha1:Testnet::demo'])
    assert.deepEqual(await clouds.calls(), calls)
  })

  test('`refresh` sees what vanished from a cloud, and `up` makes it again', async () => {
    const budget = 'gcp:billing/budget:Budget::gcp-europe-west4'
    await clouds.vanish(budget)
    assert.notEqual((await stack.refresh('--expect-no-changes')).code, 0)
    const run = await stack.up()
    succeeded(run)
    assert.deepEqual(changes(run), [`create ${budget}`])
  })

  test('`destroy` needs no API server, takes networks last, over a failure, and leaves nothing', async () => {
    // No `up` would begin like this.
    await rm(archive.file)
    await stack.configure({ ...config, skipChecks: [] })
    for (const { processes } of fixture.clusters) await processes.stop('kube-apiserver', 0)
    await clouds.failOnce('delete', NETWORK)
    const failed = await stack.destroy()
    assert.notEqual(failed.code, 0)
    assert.match(failed.said, /aws-us-east-1-network: the cloud is out of order/)
    const again = await stack.destroy()
    succeeded(again)
    const order = [...changes(failed), ...changes(again)].map((step) => step.replace('delete ', ''))
    assert.deepEqual(order.slice(0, 2), [
      'command:local:Command::demo-reports',
      'kubernetes:shardnet.dev/v1alpha1:Testnet::demo',
    ])
    for (const name of NAMES) inOrder(order, name)
    assert.deepEqual(await stack.resources(), [])
    assert.deepEqual(await clouds.left(), [])
  })
})

/** In each cluster: what runs on it, its machines, itself, its network. */
function inOrder(order: readonly string[], name: string): void {
  const of = (pattern: RegExp): readonly number[] =>
    order.flatMap((place, index) => (place.includes(name) && pattern.test(place) ? [index] : []))
  const phases = [
    of(/^kubernetes:/),
    of(/(?:NodeGroup|NodePool|AgentPool)::/),
    of(/^(?:aws:eks\/cluster|gcp:container\/cluster|azure-native:containerservice:ManagedCluster)/),
    of(/(?:vpc:Vpc|network:Network|network:VirtualNetwork)::/),
  ]
  for (const [index, phase] of phases.entries()) {
    assert.ok(phase.length > 0, `${name}: phase ${index} is empty\n${order.join('\n')}`)
    const next = phases[index + 1] ?? []
    assert.ok(Math.max(...phase) < Math.min(...next, Infinity), `${name}: ${order.join('\n')}`)
  }
}
