import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { storageClassPath } from '../../cluster/api/paths.ts'
import { type Cluster, newFolder, startCluster, takeDown } from '../../cluster/cluster.ts'
import { capture } from '../../cluster/process/capture.ts'
import type { Processes } from '../../cluster/process/processes.ts'
import { apiAddressOf, Internet } from '../../cluster/real-nodes/internet.ts'
import { shardnetImage } from '../../image/image-archive.ts'
import { CloudMachines, type CloudSite } from '../../pulumi/cloud-machines.ts'
import { CloudRegistry, OFFLINE } from '../../pulumi/cloud-registry.ts'
import { exampleConfig, makeProject } from '../../pulumi/pulumi-project.ts'
import { PulumiStack, succeeded } from '../../pulumi/pulumi-stack.ts'
import { RecordedClouds } from '../../pulumi/recorded-clouds.ts'
import { ABROAD, checkFaults, FAULTS } from './faults-abroad.ts'

const LOAD_MAX = '--timeout=600s'

/** What each cloud's clusters have before anybody asks: on EKS no class is the default one. */
const CLOUDS = [
  {
    name: 'aws-us-east-1',
    cloud: 'aws',
    pools: ['floor', 'hub'],
    disks: { name: 'gp2', provisioner: 'ebs.csi.aws.com', isDefault: false },
  },
  {
    name: 'gcp-europe-west4',
    cloud: 'gcp',
    pools: ['floor'],
    disks: { name: 'standard-rwo', provisioner: 'pd.csi.storage.gke.io', isDefault: true },
  },
  {
    name: 'azure-westeurope',
    cloud: 'azure',
    pools: ['floor'],
    disks: { name: 'default', provisioner: 'disk.csi.azure.com', isDefault: true },
  },
] as const

/** What two cores carry. */
const CUT = {
  monitoring: false,
  // Nobody in the emulated internet has such an address.
  apiAllowedCidrs: ['198.51.100.0/24'],
  testnet: {
    name: 'demo',
    shards: 2,
    validatorsPerShard: 4,
    genesis: { seed: 'demo', accountsPerShard: 100 },
    protocol: {
      viewTimeoutMs: 8_000,
      idleBlockIntervalMs: 4_000,
      networkDelayMs: 500,
      blockIntervalMs: 1_000,
      batchAgeMs: 1_000,
    },
  },
  load: {
    workload: { crossShard: '30%' },
    arrivals: { schedule: [{ rate: 10, for: '55s' }] },
    criteria: { lostMax: 0 },
    faults: FAULTS,
  },
} as const

/**
 * The example stack, cut to what two cores carry, under the real engine: real API servers and pods,
 * with the public addresses, firewalls, disks and taints of three clouds. Each cluster's machines
 * reach the registry of their own cloud alone.
 */
describe('the example stack', () => {
  let folder: string
  let outside: Processes
  let sites: CloudSite[] = []
  const registries: CloudRegistry[] = []
  let machines: CloudMachines
  let stack: PulumiStack

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'shardnet-clouds-'))
    outside = await newFolder('internet')
    const internet = await Internet.lay(outside)
    const project = {
      ...(await makeProject(folder)),
      networkNamespace: internet.namespace,
    }
    const imageArchive = await shardnetImage(folder)
    for (const [index, { name, cloud, pools, disks }] of CLOUDS.entries()) {
      const site = { internet, index }
      const cluster = await startCluster({ name, realNodes: { count: pools.length, site } })
      sites.push({ name, cluster, site, pools })
      const registry = await CloudRegistry.start(cloud, outside)
      registries.push(registry)
      registry.attach(internet.namespace, 'user')
      for (const { namespace } of cluster.nodes?.nodes ?? []) registry.attach(namespace, 'machine')
      await addDisks(cluster, disks)
    }
    const clouds = new RecordedClouds(project.clouds)
    await clouds.standIn(
      Object.fromEntries(sites.map((each) => [each.name, accessTo(each)])),
      registries.map(({ host }) => host),
    )
    machines = new CloudMachines(clouds, sites)
    stack = await PulumiStack.init(project, 'mine')
    const example = await exampleConfig()
    assert.ok(Array.isArray(example['clouds']))
    // With equal weights, the two shards go to the first two clusters.
    const equal = example['clouds'].map((cloud: object) => ({ ...cloud, weight: 1 }))
    await stack.configure({ ...example, clouds: equal, ...OFFLINE, ...CUT, imageArchive })
  })
  after(async () => {
    try {
      await machines?.stop()
    } finally {
      for (const registry of registries) registry.close()
      await outside?.stopAll()
      // The last one started saw the kernel's settings as the others had left them.
      for (const { cluster } of sites.toReversed()) await cluster.stop()
      if (outside !== undefined) await takeDown(outside)
      await rm(folder, { recursive: true, force: true })
    }
  })

  const inHub = (...words: readonly string[]): Promise<string> => {
    const [hub] = sites
    assert.ok(hub !== undefined)
    return hub.cluster.mustRun('kubectl', ['--namespace', 'shardnet', ...words])
  }
  const account = async (): Promise<string> =>
    `${await inHub('get', 'tn,shards,loadtests,faults,pods', '-o', 'wide')}\n${await inHub('get', 'events')}`

  test('ends in a testnet that carries its load', async () => {
    const run = await stack.up()
    assert.equal(run.code, 0, `${run.said}\n${await account()}`)
    const verdict = '--for=jsonpath={.status.verdict}'
    await inHub('wait', verdict, 'loadtest/demo', LOAD_MAX)
    const words = ['get', 'loadtest', 'demo', '-o', 'jsonpath={.status.verdict}']
    assert.equal(await inHub(...words), 'Passed', await account())
  })

  test('has lost nothing while an exposed validator was down and a cluster was cut off', async () => {
    const [hub, member] = sites
    assert.ok(hub !== undefined && member?.name === ABROAD)
    await checkFaults(hub.cluster, member.cluster)
  })

  test('has exposed validators whose RPC a stranger cannot call, unlike their port for peers', async () => {
    const exposed = '{.items[0].status.exposedValidators[0]'
    const text = await inHub('get', 'shards', `-o=jsonpath=${exposed}.address} ${exposed}.http}`)
    const opens = async (address: string): Promise<boolean> => {
      const inside = `--net=/run/netns/${sites[0]?.site.internet.namespace}`
      const open = `exec 3<>/dev/tcp/${address.replace(':', '/')}`
      return (await capture('nsenter', [inside, 'timeout', '3', 'bash', '-c', open])).code === 0
    }
    assert.deepEqual(await Promise.all(text.split(' ').map(opens)), [true, false], text)
  })

  test('is taken down whole', async () => {
    succeeded(await stack.destroy())
    assert.deepEqual(await stack.resources(), [])
  })
})

/** As everybody reaches its API server, and not this machine alone. */
function accessTo({ cluster, site }: CloudSite) {
  const { access, ports } = cluster.controlPlane
  return { ...access, url: `https://${apiAddressOf(site)}:${ports.api}` }
}

async function addDisks(
  { api }: Cluster,
  {
    name,
    provisioner,
    isDefault,
  }: { readonly name: string; readonly provisioner: string; readonly isDefault: boolean },
): Promise<void> {
  const annotations = { 'storageclass.kubernetes.io/is-default-class': String(isDefault) }
  const disks = {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name, annotations },
    provisioner,
    volumeBindingMode: 'WaitForFirstConsumer',
  }
  await api.apply(storageClassPath(disks), disks)
}
