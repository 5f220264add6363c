import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { LoadResult } from '@shardnet/load-generator'
import { until } from '@shardnet/node/until'
import { storageClassPath } from '../../cluster/api/paths.ts'
import { type Cluster, newFolder, startCluster, takeDown } from '../../cluster/cluster.ts'
import { apiAddressOf, blockCalls, Internet } from '../../cluster/real-nodes/internet.ts'
import { shardnetImage } from '../../image/image-archive.ts'
import { buildMonitoringImages } from '../../monitoring/monitoring-images.ts'
import { CloudMachines, type CloudSite } from '../../pulumi/cloud-machines.ts'
import { CloudRegistry, OFFLINE } from '../../pulumi/cloud-registry.ts'
import { exampleConfig, makeProject } from '../../pulumi/pulumi-project.ts'
import { PulumiStack } from '../../pulumi/pulumi-stack.ts'
import { RecordedClouds } from '../../pulumi/recorded-clouds.ts'

/** The names of the clusters. The first is the hub. */
export const AWS = 'aws-us-east-1'
export const GCP = 'gcp-europe-west4'
export const AZURE = 'azure-swedencentral'

/** The defaults of a new cluster in each cloud. EKS has no default StorageClass. */
const CLOUDS = [
  {
    name: AWS,
    cloud: 'aws',
    pools: ['floor', 'hub'],
    disks: { name: 'gp2', provisioner: 'ebs.csi.aws.com', isDefault: false },
  },
  {
    name: GCP,
    cloud: 'gcp',
    pools: ['floor'],
    disks: { name: 'standard-rwo', provisioner: 'pd.csi.storage.gke.io', isDefault: true },
  },
  {
    name: AZURE,
    cloud: 'azure',
    pools: ['floor'],
    disks: { name: 'default', provisioner: 'disk.csi.azure.com', isDefault: true },
  },
] as const

/** A testnet that two cores carry beside three control planes. */
export const TESTNET = {
  name: 'demo',
  validatorsPerShard: 4,
  genesis: { seed: 'demo', accountsPerShard: 100 },
  protocol: {
    viewTimeoutMs: 8_000,
    idleBlockIntervalMs: 4_000,
    networkDelayMs: 500,
    blockIntervalMs: 1_000,
    batchAgeMs: 1_000,
  },
} as const

/** The time within which the status names a broken link, and forgets a repaired one. */
const LINK_MS = 60_000
/** The time for a step whose speed is not under test. */
export const STEP_MS = 600_000

/** The settings in which the suites differ. */
export interface Variant {
  readonly monitoring: boolean
  readonly testnet: {
    readonly shards: number
    readonly spread: 'Shards' | 'Validators'
    readonly program?: object
  }
  readonly load: object
}

/**
 * The example stack, cut to what two cores carry, under the real engine: real API servers and pods,
 * with the public addresses, firewalls, disks and taints of three clouds. Each cluster's machines
 * reach the registry of their own cloud alone.
 */
export class ExampleStack {
  readonly #sites = new Map<string, CloudSite>()
  readonly #started = new AsyncDisposableStack()
  #pulumi: PulumiStack | undefined

  get pulumi(): PulumiStack {
    return this.#pulumi ?? assert.fail('the stack is not prepared')
  }

  /** Starts the clusters and configures the stack, without `up`. */
  async prepare(variant: Variant): Promise<void> {
    const started = this.#started
    const folder = await mkdtemp(join(tmpdir(), 'shardnet-clouds-'))
    started.defer(() => rm(folder, { recursive: true, force: true }))
    const outside = started.adopt(await newFolder('internet'), takeDown)
    const internet = await Internet.lay(outside)
    const project = { ...(await makeProject(folder)), networkNamespace: internet.namespace }
    const imageArchive = await shardnetImage(folder)
    const hosts: string[] = []
    for (const [index, { name, cloud, pools, disks }] of CLOUDS.entries()) {
      const site = { internet, index }
      const cluster = await startCluster({ name, realNodes: { count: pools.length, site } })
      started.defer(() => cluster.stop())
      this.#sites.set(name, { name, cluster, site, pools })
      const registry = await CloudRegistry.start(cloud, outside)
      started.defer(() => registry.close())
      hosts.push(registry.host)
      registry.attach(internet.namespace, 'user')
      for (const { namespace } of cluster.nodes?.nodes ?? []) registry.attach(namespace, 'machine')
      await addDisks(cluster, disks)
    }
    started.defer(() => outside.stopAll())
    for (const archive of variant.monitoring ? await buildMonitoringImages(folder) : [])
      await this.site(AWS).cluster.nodes?.load(archive)
    const sites = [...this.#sites.values()]
    const clouds = new RecordedClouds(project.clouds)
    await clouds.standIn(
      Object.fromEntries(sites.map((each) => [each.name, accessTo(each)])),
      hosts,
    )
    started.adopt(new CloudMachines(clouds, sites), (machines) => machines.stop())
    this.#pulumi = await PulumiStack.init(project, 'mine')
    const example = await exampleConfig()
    assert.ok(Array.isArray(example['clouds']))
    await this.#pulumi.configure({
      ...example,
      // With equal weights, the first clusters get the shards or the odd validator.
      clouds: example['clouds'].map((cloud: object) => ({ ...cloud, weight: 1 })),
      ...OFFLINE,
      // Nobody in the emulated internet has such an address.
      apiAllowedCidrs: ['198.51.100.0/24'],
      ...variant,
      testnet: { ...TESTNET, ...variant.testnet },
      imageArchive,
    })
  }

  /** Stops everything in reverse order, since each cluster has changed the kernel's settings. */
  stop(): Promise<void> {
    return this.#started.disposeAsync()
  }

  site(name: string): CloudSite {
    return this.#sites.get(name) ?? assert.fail(`no cluster ${name}`)
  }

  /** Runs kubectl in the hub. */
  kubectl(...words: readonly string[]): Promise<string> {
    return this.site(AWS).cluster.mustRun('kubectl', ['--namespace', 'shardnet', ...words])
  }

  /** The hub's objects and events, for the message of a failure. */
  async describe(): Promise<string> {
    const objects = await this.kubectl('get', 'tn,shards,loadtests,faults,pods', '-o', 'wide')
    return `${objects}\n${await this.kubectl('get', 'events')}`
  }

  async readStatus(kind = 'testnet', name = 'demo'): Promise<Record<string, unknown>> {
    const path = `/apis/shardnet.dev/v1alpha1/namespaces/shardnet/${kind}s/${name}`
    const object = await this.site(AWS).cluster.api.must({ path })
    return (object as { status?: Record<string, unknown> }).status ?? {}
  }

  /** Waits until a field of a status matches, and prints how long that took. */
  async waitFor(field: string, wanted: RegExp, withinMs: number, ...object: [string?, string?]) {
    const startMs = Date.now()
    const read = async () => {
      const value = (await this.readStatus(...object))[field]
      return wanted.test(JSON.stringify(value) ?? '') && value
    }
    const explain = () => this.describe()
    const value = await until(`${field} ${wanted}`, read, { withinMs, everyMs: 1_000, explain })
    console.log(`After ${Math.round((Date.now() - startMs) / 1_000)} s, ${field}:`, value)
  }

  /** Waits for the result of a LoadTest, and asserts that it passed and lost nothing. */
  async expectPassed(name: string): Promise<LoadResult> {
    await this.waitFor('verdict', /\w/, STEP_MS, 'loadtest', name)
    const map = String((await this.readStatus('loadtest', name))['result'])
    const stored = await this.kubectl('get', 'configmap', map, '-o', 'jsonpath={.binaryData.*}')
    const result = LoadResult.parse(
      JSON.parse(gunzipSync(Buffer.from(stored, 'base64')).toString()),
    )
    const { verdict, events, counts, latency } = result
    console.log(verdict, events, counts, latency.summary)
    assert.equal(verdict.kind, 'passed')
    // Transactions that meet the stop of a resharding expire, and no others may.
    const stopped = (result.resharding?.pauses ?? []).reduce((sum, { expired }) => sum + expired, 0)
    assert.equal(counts.committed + stopped, counts.sent)
    return result
  }

  /**
   * Cuts links, asserts that the status names the cut in time, repairs them, and asserts that it is
   * healthy again in time.
   * @param directions pairs of the calling and the called cluster.
   */
  async expectCutNamed(
    directions: readonly (readonly [string, string])[],
    expected: { readonly state: string; readonly message: RegExp },
    meanwhile?: () => Promise<void>,
  ): Promise<void> {
    {
      await using repairs = new AsyncDisposableStack()
      for (const [from, to] of directions)
        for (const { namespace } of this.site(from).cluster.nodes?.nodes ?? [])
          repairs.defer(await blockCalls(namespace, this.site(to).site))
      // The state may follow the message, since it takes two validators to report a partition.
      await Promise.all([
        this.waitFor('message', expected.message, LINK_MS),
        this.waitFor('state', new RegExp(`^"${expected.state}"$`), LINK_MS),
      ])
      await meanwhile?.()
    }
    await this.waitFor('state', /^"(Available|Ends in \w+)"$/, LINK_MS)
  }
}

/** As everybody reaches its API server, and not this machine alone. */
function accessTo({ cluster, site }: Pick<CloudSite, 'cluster' | 'site'>) {
  const { access, ports } = cluster.controlPlane
  return { ...access, url: `https://${apiAddressOf(site)}:${ports.api}` }
}

/** Adds a StorageClass, as a cloud has one. */
export async function addDisks(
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
