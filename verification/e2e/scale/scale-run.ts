import { parseMetrics, type Scrape } from '@shardnet/node/metrics'
import { findFreePorts } from '@shardnet/operator/ports'
import { once } from 'node:events'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { until } from '@shardnet/node/until'
import { kubeconfigText } from '../cluster/api/kubeconfig.ts'
import type { ApiClient } from '../cluster/api/api-client.ts'
import { type Cluster, startCluster } from '../cluster/cluster.ts'
import { E2eError } from '../cluster/e2e-error.ts'
import { buildApplicationTree } from '../image/application-tree.ts'
import { install, NAMESPACE, operatorToken, RELEASE } from '../operator/install.ts'
import { OperatorProcess } from '../operator/operator-process.ts'
import { TestnetHandle } from '../operator/testnets.ts'
import { appliedBetween, appliedIn } from './applied.ts'
import type { Layout } from './layout.ts'
import { processUse } from './process-use.ts'
import { applyByHand, type Manifest, manifestsOf, podTimes, type PodTimes, warmUp } from './sets.ts'

/** The parameters of a scale run. */
export interface ScaleRun extends Layout {
  readonly clusters: 1 | 3
  readonly say: (line: string) => void
  readonly signal: AbortSignal
}

/** What operators did and took, all of them together but for the memory of the largest. */
export interface OperatorFigures {
  readonly cpuSeconds: number
  readonly residentBytesMax: number
  readonly callsPerValidator: number
  readonly writesPerShard: number
  /** Objects applied on the way to ready, by resource; all Shards together. */
  readonly applied: Readonly<Record<string, number>>
  /** Seconds from the start until the Testnet was Ready; null if it never was. */
  readonly readySeconds: number | null
  /**
   * Calls in half a minute before the Testnet called itself steady: all, and writes but for the
   * lease.
   */
  readonly steadyCalls: number
  readonly steadyWrites: number
}

/** The objects that the operators created, for each cluster. */
export type ManifestsByCluster = readonly (readonly Manifest[])[]

export interface ScaleResult extends PodTimes {
  readonly operator: OperatorFigures
  readonly manifests: ManifestsByCluster
  /** The versions of Kubernetes and etcd, in words. */
  readonly versions: string
}

const TESTNET = 'scale'
const PODS_PER_NODE = 250
const SPARE_NODES = 4
/** Of 41,440 validators on three API servers, some 9,300 are exposed in each. */
const NODE_PORTS = 22_768
export const PROPORTIONS = {
  nodePorts: `${32_768 - NODE_PORTS}-32767`,
  isFrugal: true,
  bindsVolumes: false,
}
/** Control planes that share two cores with everything else take seconds to answer. */
export const LEASE_SECONDS = '60'
const PODS_MAX_MS = 60 * 60_000
const READY_MAX_MS = 20 * 60_000
/** A Testnet calls itself steady a minute after it became ready. */
const STEADY_MAX_MS = 5 * 60_000
const COUNT_EVERY_MS = 5_000
/** Half a minute of counts: every Shard is looked at for its figures once in that time. */
const STEADY_COUNTS = 6
const WRITES = ['create', 'patch', 'delete'] as const

interface Watched {
  readonly pid: number
  readonly metrics: string
}

/**
 * Lets operators reconcile one Testnet on fake nodes, and measures them.
 * @param meanwhile runs during the minute in which the Testnet is idle.
 */
export async function runAtScale(
  run: ScaleRun,
  meanwhile: (manifests: ManifestsByCluster) => Promise<void>,
): Promise<ScaleResult> {
  const { shards, validatorsPerShard, say, signal } = run
  const validators = shards * validatorsPerShard
  const clusters: Cluster[] = []
  try {
    await bringUp(run, clusters)
    signal.throwIfAborted()
    const [hub] = clusters
    if (hub === undefined) throw new RangeError('there is no cluster')
    const application = await buildApplicationTree(join(hub.folder, 'image'))
    const operators = await startOperators(clusters, await findShippedOperator(hub, application))
    if (clusters.length > 1) await joinAll(hub, clusters)
    const before = await counted(operators)
    const apis = clusters.map(({ api }) => api)
    const appliedBefore = await appliedIn(apis)
    const handle = new TestnetHandle(hub.api, NAMESPACE, TESTNET)
    const placement =
      clusters.length > 1 ? { clusters: names(clusters).map((name) => ({ name })) } : {}
    say(`a Testnet of ${shards} x ${validatorsPerShard} on ${clusters.length} API servers`)
    // What is deleted with its set gets an owner: two more writes of the cluster's own for each
    // validator.
    const storage = { retention: 'Retain' }
    const startMs = performance.now()
    await handle.apply({ shards, validatorsPerShard, placement, storage })
    const times = await podTimes(apis, { pods: validators, maxMs: PODS_MAX_MS, say, signal })
    const isReady = await becomesReady(handle, say, signal)
    const readySeconds = (performance.now() - startMs) / 1_000
    const after = await counted(operators)
    const applied = appliedBetween(appliedBefore, await appliedIn(apis))
    const uses = operators.map(({ pid }) => processUse(pid))
    const manifests = await Promise.all(apis.map(manifestsOf))
    say('until the Testnet is steady')
    const stillness = isReady
      ? handle.becomes('Steady', 'True', STEADY_MAX_MS)
      : delay((STEADY_COUNTS + 2) * COUNT_EVERY_MS, undefined, { signal })
    const [steady] = await Promise.all([
      steadyState(operators, stillness, signal),
      meanwhile(manifests),
    ])
    return {
      ...times,
      manifests,
      versions: await versionsOf(hub),
      operator: {
        cpuSeconds: uses.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0),
        residentBytesMax: Math.max(...uses.map(({ residentBytesMax }) => residentBytesMax)),
        callsPerValidator: (after.calls - before.calls) / validators,
        writesPerShard: (after.writes - before.writes) / shards,
        applied,
        readySeconds: isReady ? readySeconds : null,
        ...steady,
      },
    }
  } finally {
    for (const cluster of clusters) await cluster.stop()
  }
}

async function versionsOf({ api, controlPlane }: Cluster): Promise<string> {
  const { gitVersion } = (await api.must({ path: '/version' })) as { readonly gitVersion: string }
  const answer = await fetch(`http://127.0.0.1:${controlPlane.ports.etcd}/version`)
  const { etcdserver } = (await answer.json()) as { readonly etcdserver: string }
  return `Kubernetes ${gitVersion.replace(/^v/, '')}, etcd ${etcdserver}`
}

/** The baseline: the same objects, applied by hand to separate clusters without an operator. */
export class BaselineRun {
  readonly #run: ScaleRun
  readonly #clusters: Cluster[] = []

  constructor(run: ScaleRun) {
    this.#run = run
  }

  bringUp(): Promise<void> {
    return bringUp(this.#run, this.#clusters)
  }

  /** By then nothing else may be going on; a cluster that stands still may be there. */
  async measure(manifests: ManifestsByCluster): Promise<PodTimes> {
    const { shards, validatorsPerShard, say, signal } = this.#run
    const apis = this.#clusters.map(({ api }) => api)
    const pods = shards * validatorsPerShard
    say(`the same ${manifests.flat().length} objects by hand`)
    const [times] = await Promise.all([
      podTimes(apis, { pods, maxMs: PODS_MAX_MS, say, signal }),
      ...apis.map((api, index) => applyByHand(api, manifests[index] ?? [])),
    ])
    return times
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const cluster of this.#clusters) await cluster.stop()
  }
}

/** The fake nodes of a cluster with so many pods. */
export function planFakeNodes(pods: number) {
  const count = Math.ceil(pods / PODS_PER_NODE) + SPARE_NODES
  return { count, zones: 3, podsPerNode: PODS_PER_NODE }
}

async function bringUp(
  { clusters: count, shards, validatorsPerShard, say }: ScaleRun,
  clusters: Cluster[],
): Promise<void> {
  const fakeNodes = planFakeNodes(Math.ceil(shards / count) * validatorsPerShard)
  for (let index = 0; index < count; index++) {
    say(`API server ${index + 1} of ${count} with ${fakeNodes.count} fake nodes`)
    const cluster = await startCluster({
      name: `scale-${index}`,
      fakeNodes,
      proportions: PROPORTIONS,
    })
    clusters.push(cluster)
    const role = count === 1 || index === 0 ? 'both' : 'member'
    await install(cluster, { namespace: NAMESPACE, values: { role, exposeValidators: count > 1 } })
    // The chart's own pods would be a second operator on the fake nodes.
    const scale = ['scale', 'deployment', '--all', '--replicas=0', '--namespace', NAMESPACE]
    await cluster.mustRun('kubectl', scale)
    await warmUp(cluster.api)
  }
}

/**
 * Finds what Node is started with in the chart's pods, among the files of the image. The sources
 * would hold the whole of Kubernetes' client in memory.
 */
export async function findShippedOperator({ api }: Cluster, application: string) {
  const path = `/apis/apps/v1/namespaces/${NAMESPACE}/deployments/${RELEASE}`
  const { spec } = (await api.must({ path })) as {
    readonly spec: { readonly template: { readonly spec: PodSeen } }
  }
  const words = spec.template.spec.containers[0]?.args ?? []
  return words.map((word) => (word.startsWith('-') ? word : join(application, word)))
}

interface PodSeen {
  readonly containers: readonly { readonly args?: readonly string[] }[]
}

async function startOperators(
  clusters: readonly Cluster[],
  program: readonly string[],
): Promise<readonly Watched[]> {
  const watched: Watched[] = []
  for (const [index, cluster] of clusters.entries()) {
    const [port = 0] = await findFreePorts(1, `${cluster.folder}/operator`, new Set())
    const token = await operatorToken(cluster, NAMESPACE)
    const environment = {
      SHARDNET_ROLE: index === 0 ? 'both' : 'member',
      SHARDNET_HTTP_PORT: String(port),
      SHARDNET_LEASE_SECONDS: LEASE_SECONDS,
    }
    const operator = await OperatorProcess.start(cluster, {
      namespace: NAMESPACE,
      token,
      environment,
      program,
    })
    const pid = cluster.processes.identityOf(operator.name)?.pid ?? 0
    const base = `http://127.0.0.1:${port}`
    await until(`${operator.name} to be ready`, () => answers(`${base}/readyz`), {
      withinMs: 60_000,
    })
    watched.push({ pid, metrics: `${base}/metrics` })
  }
  return watched
}

async function answers(url: string): Promise<boolean> {
  try {
    return (await fetch(url)).ok
  } catch {
    // Not there yet.
    return false
  }
}

function names(clusters: readonly Cluster[]): readonly string[] {
  return clusters.map((_, index) => (index === 0 ? 'home' : `member-${index}`))
}

/** The hub is a member by a Cluster without a Secret, the others by kubeconfig. */
async function joinAll(hub: Cluster, clusters: readonly Cluster[]): Promise<void> {
  for (const [index, name] of names(clusters).entries()) {
    const cluster = clusters[index]
    if (cluster === undefined) continue
    if (index > 0) await giveKubeconfig(hub.api, name, cluster)
    const spec = { nodePorts: NODE_PORTS, ...(index > 0 && { kubeconfigSecret: { name } }) }
    const object = {
      apiVersion: 'shardnet.dev/v1alpha1',
      kind: 'Cluster',
      metadata: { name },
      spec,
    }
    const path = `/apis/shardnet.dev/v1alpha1/namespaces/${NAMESPACE}/clusters/${name}`
    await hub.api.apply(path, object, 'user')
  }
}

async function giveKubeconfig(api: ApiClient, name: string, cluster: Cluster): Promise<void> {
  const text = kubeconfigText(name, cluster.controlPlane.access)
  const data = { kubeconfig: Buffer.from(text).toString('base64') }
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name }, data }
  await api.apply(`/api/v1/namespaces/${NAMESPACE}/secrets/${name}`, secret, 'user')
}

interface Counted {
  readonly calls: number
  readonly writes: number
}

const CALLS = 'shardnet_operator_api_calls_total'

async function counted(operators: readonly Watched[]): Promise<Counted> {
  const scrapes: readonly Scrape[] = await Promise.all(
    operators.map(async ({ metrics }) => parseMetrics(await (await fetch(metrics)).text())),
  )
  const total = (labels?: Readonly<Record<string, string>>) =>
    scrapes.reduce((sum, scrape) => sum + scrape.total(CALLS, labels), 0)
  // Leases are the only things that are updated; everything else is applied.
  return { calls: total(), writes: WRITES.reduce((sum, verb) => sum + total({ verb }), 0) }
}

async function becomesReady(
  handle: TestnetHandle,
  say: (line: string) => void,
  signal: AbortSignal,
): Promise<boolean> {
  const stopped = once(signal, 'abort').then(() => signal.throwIfAborted())
  try {
    await Promise.race([handle.becomes('Ready', 'True', READY_MAX_MS), stopped])
    return true
  } catch (error) {
    signal.throwIfAborted()
    say(`not ready: ${error instanceof Error ? error.message.slice(0, 500) : String(error)}`)
    return false
  }
}

/**
 * What is called steady is the minute before: its last half a minute is counted. That ends a count
 * early, because the word `Steady` is a write as well.
 */
async function steadyState(
  operators: readonly Watched[],
  stillness: Promise<unknown>,
  signal: AbortSignal,
): Promise<Pick<OperatorFigures, 'steadyCalls' | 'steadyWrites'>> {
  const counts = [await counted(operators)]
  const end = stillness.then(() => 'end')
  while ((await Promise.race([end, delay(COUNT_EVERY_MS, 'next', { signal })])) === 'next')
    counts.push(await counted(operators))
  const before = counts.at(-2 - STEADY_COUNTS)
  const after = counts.at(-2)
  if (before === undefined || after === undefined)
    throw new E2eError('The Testnet called itself steady within half a minute.')
  return {
    steadyCalls: after.calls - before.calls,
    steadyWrites: after.writes - before.writes,
  }
}
