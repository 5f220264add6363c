import type {
  CoreV1Event,
  V1ConfigMap,
  V1Container,
  V1EnvVar,
  V1Pod,
} from '@kubernetes/client-node'
import { gunzipSync } from 'node:zlib'
import { parseServedStatus } from '../api/cluster-object.ts'
import { TestnetStatus } from '../api/testnet-status.ts'
import type { Wire } from '../api/schema/wire.ts'
import { objectPath, type Resource, RESOURCES } from '../client/resource.ts'
import { Masks } from '../logs/masks.ts'
import { DRAFT_KEY, GENESIS_KEY, NETWORK_ANNOTATION } from '../objects/genesis-config-map.ts'
import type { KubernetesObject } from '../api/kubernetes-object.ts'
import { COMPONENT, LABEL, METRICS_PODS } from '../objects/labels.ts'
import type { NetworkPlan } from '../plan/network/network-plan.ts'
import { findOperators, isWatching, OPERATORS } from './operator-search.ts'
import { listResults, readResult } from './stored-results.ts'
import { listOtherClusters } from './served-testnet.ts'
import { PRIVATE_FIELDS } from '../plan/loads/timeline.ts'
import { ClusterError, type UserCluster } from './user-cluster.ts'

/** The folder that a dump is written to. A failed read is recorded, and the dump continues. */
export interface DumpTarget {
  /**
   * Returns the result of `read`. If that fails, it lists `what` as missing from the diagnostic
   * dump, and returns null.
   */
  attempt<Value>(what: string, read: () => Value | Promise<Value>): Promise<Value | null>
  /**
   * Writes the result of `read` to a file of the diagnostic dump, an object as JSON, or lists the
   * file as missing.
   */
  save(file: string, read: () => string | object | Promise<string | object>): Promise<void>
  /** Lists something as missing from the diagnostic dump, with the reason. */
  miss(what: string, why: string): void
}

const core = (kind: string, plural: string): Resource => ({ apiVersion: 'v1', kind, plural })
const EVENTS = core('Event', 'events')
/**
 * The Kubernetes kinds of which a dump saves every object, because they apply to the whole
 * namespace.
 */
const OF_NAMESPACE = [
  RESOURCES.clusters,
  core('ResourceQuota', 'resourcequotas'),
  core('LimitRange', 'limitranges'),
]
/** The kinds that carry a testnet's label. Secrets are never read. */
const LABELLED = [
  RESOURCES.shards,
  RESOURCES.statefulSets,
  RESOURCES.jobs,
  RESOURCES.pods,
  RESOURCES.persistentVolumeClaims,
  RESOURCES.services,
  RESOURCES.configMaps,
  RESOURCES.networkPolicies,
  RESOURCES.budgets,
]
const OWN_CONTAINERS = new Set<string>([...Object.values(COMPONENT), 'operator'])
/**
 * Matches the annotations whose values a dump keeps: those of shardnet and Kubernetes, except the
 * two that hold a copy of the object.
 */
const PUBLIC_ANNOTATION =
  /^(?:[^/]+\.)?(?:shardnet\.dev|kubernetes\.io)\/(?!last-applied|pod-template)/
/** Matches shardnet's variables, except those with a copy of a program or a workload. */
const PUBLIC_VARIABLE = /^SHARDNET_(?!(?:AGENT|PROGRAM|LOAD)$)/
const SCRIPTS = new Set(['setup', 'start', 'check'])
const URL_PATH = /\b((?:https?|tcp):\/\/[^\s/"]+)\/[^\s"]+/g
const OMITTED = '(omitted)'
const PODS_MAX = 200
const LOG_LINES_MAX = 20_000

/**
 * Saves a testnet's objects, events, genesis and results from one cluster, with the logs and
 * metrics of its pods and its operator.
 * @throws {ClusterError} when the namespace has neither the Testnet nor one of its Shards.
 * @throws {ApiError} when the API server does not answer. In both cases nothing is written.
 */
export async function dumpCluster(cluster: UserCluster, name: string, dump: DumpTarget) {
  const selector = `${LABEL.testnet}=${name}`
  const testnet = await cluster.find(RESOURCES.testnets, name)
  if (testnet === null && (await cluster.list(RESOURCES.shards, selector)).length === 0)
    throw new ClusterError(`There is no Testnet ${name} in ${cluster.place}.`)
  if (testnet === null) dump.miss('the Testnet', 'it is in the hub: dump that with --context')
  else await dump.save('objects/testnet.json', () => redactedJson(testnet))
  const status = testnet === null ? {} : parseServedStatus(TestnetStatus, testnet)
  const others = await dump.attempt('other clusters', () =>
    listOtherClusters(cluster, name, status),
  )
  for (const other of others ?? []) dump.miss(`cluster ${other}`, 'dump it with --context')

  const isOfTestnet = ({ spec }: KubernetesObject) =>
    (spec as { readonly testnet?: string } | undefined)?.testnet === name
  const readKind = async (kind: Resource, labels = '', isKept?: typeof isOfTestnet) => {
    const all = await dump.attempt(fileOf(kind), () => cluster.listWhole(kind, labels))
    return [kind, all?.filter((each) => isKept?.(each) ?? true) ?? []] as const
  }
  const found = new Map(
    await Promise.all([
      ...LABELLED.map((kind) => readKind(kind, selector)),
      ...[RESOURCES.loadTests, RESOURCES.faults].map((kind) => readKind(kind, '', isOfTestnet)),
      ...OF_NAMESPACE.map((kind) => readKind(kind)),
    ]),
  )
  const names = new Set([name, ...[...found.values()].flat().map(({ metadata }) => metadata.name)])
  const pods: readonly Wire<V1Pod>[] = found.get(RESOURCES.pods) ?? []
  // In a member, only the Shards have the private texts.
  const documents = [RESOURCES.shards, RESOURCES.loadTests].flatMap((kind) => found.get(kind) ?? [])
  const masks = new Masks([testnet, ...documents])
  await Promise.all([
    ...[...found]
      .filter(([, items]) => items.length > 0)
      .map(([kind, items]) => dump.save(fileOf(kind), () => redactedJson(items, masks))),
    dump.save('events.txt', () => eventsText(cluster, name, names)),
    dump.save('kubernetes-version.json', () => cluster.text('/version')),
    saveGenesis(found.get(RESOURCES.configMaps) ?? [], dump),
    dump.attempt('results', () => saveResults(cluster, name, dump)),
    dump.attempt('the operator', () => saveOperators(cluster, dump)),
    savePods(cluster, pods, dump, masks),
    saveNodes(cluster, pods, dump),
  ])
}

const fileOf = ({ plural }: Resource) => `objects/${plural}.json`

/**
 * Serialises objects as JSON, without managed fields and binary data. Settings of other software
 * may hold credentials, so its variables and annotations lose their values, and its containers keep
 * only name, image and resources. URLs lose their paths, where providers put tokens. A program's
 * scripts and variables and a workload's options are omitted, also where they are copied, and
 * masked where a message quotes them.
 */
function redactedJson(objects: object, masks = new Masks()): string {
  const replace = (key: string, value: unknown): unknown => {
    if (key === 'managedFields' || key === 'binaryData') return undefined
    if (key === 'annotations')
      return Object.fromEntries(
        Object.entries(value ?? {}).map(([name, text]) => [
          name,
          PUBLIC_ANNOTATION.test(name) ? text : OMITTED,
        ]),
      )
    if (typeof value === 'string')
      return (key === 'message' ? masks.maskText(value) : value).replaceAll(
        URL_PATH,
        `$1/${OMITTED}`,
      )
    if (key === 'program') return omitValues(value, (name) => SCRIPTS.has(name))
    if (!Array.isArray(value))
      return key === 'env' || key === 'options' ? omitValues(value, () => true) : value
    // The timeline of a load has the fields of its Testnet as texts.
    if (key === 'spec') return value.filter(({ name }) => !PRIVATE_FIELDS.has(name))
    if (/^(?:c|initC|ephemeralC)ontainers$/.test(key))
      return value.map((each: Wire<V1Container>) => {
        const { name, image, resources } = each
        return OWN_CONTAINERS.has(name) ? each : { name, image, resources }
      })
    if (key !== 'env') return value
    return value.map((each: Wire<V1EnvVar>) =>
      PUBLIC_VARIABLE.test(each.name) ? each : { ...each, value: each.value && OMITTED },
    )
  }
  return `${JSON.stringify(objects, replace, 2)}\n`
}

function omitValues(group: unknown, isOmitted: (name: string) => boolean): unknown {
  if (typeof group !== 'object' || group === null) return group
  const entries = Object.entries(group)
  return Object.fromEntries(
    entries.map(([name, value]) => [name, isOmitted(name) ? OMITTED : value]),
  )
}

/** The events of the testnet's objects, and of its pods that are gone, oldest first. */
async function eventsText(cluster: UserCluster, testnet: string, names: ReadonlySet<string>) {
  const events = (await cluster.listWhole(EVENTS, '')) as readonly Partial<Wire<CoreV1Event>>[]
  const ofGeneration = new RegExp(`^${testnet}-g\\d+-`)
  const lines = events.flatMap(({ involvedObject, type, reason, message, ...event }) => {
    const { kind, name = '' } = involvedObject ?? {}
    if (!names.has(name) && !ofGeneration.test(name)) return []
    const time = event.series?.lastObservedTime ?? event.lastTimestamp ?? event.eventTime
    const count = event.series?.count ?? event.count ?? 1
    return `${time}  ${type}  ${kind}/${name}  ${reason} (${count}x): ${message}\n`
  })
  return lines.sort().join('')
}

async function saveGenesis(maps: readonly KubernetesObject[], dump: DumpTarget): Promise<void> {
  const parts = maps
    .filter(({ metadata }) => metadata.labels?.[LABEL.part] === 'genesis')
    .sort((a, b) => a.metadata.name.localeCompare(b.metadata.name, 'en', { numeric: true }))
  if (parts.length === 0) dump.miss('the genesis', 'no ConfigMap with it was found')
  const byGeneration = Map.groupBy(parts, ({ metadata }) => metadata.labels?.[LABEL.generation])
  for (const [generation, own] of byGeneration) {
    // In place of a genesis, a program has its setup's files, which are sealed and hold its keys.
    if (own.some((map) => readRecordedSetup(map) !== undefined)) continue
    const bytes = own.map((map) => {
      const data = map['binaryData'] as V1ConfigMap['binaryData']
      return Buffer.from(data?.[GENESIS_KEY] ?? data?.[DRAFT_KEY] ?? '', 'base64')
    })
    const file = `generation-${generation}/genesis.json`
    await dump.save(file, () => gunzipSync(Buffer.concat(bytes)).toString())
  }
}

function readRecordedSetup({ metadata }: KubernetesObject): string | undefined {
  return (JSON.parse(metadata.annotations?.[NETWORK_ANNOTATION] ?? '{}') as NetworkPlan).setup
}

async function saveResults(cluster: UserCluster, testnet: string, dump: DumpTarget) {
  for (const { name, testnet: loaded } of await listResults(cluster))
    if (loaded === testnet) await dump.save(`results/${name}.json`, () => readResult(cluster, name))
}

async function saveOperators(cluster: UserCluster, dump: DumpTarget): Promise<void> {
  const { operators } = await findOperators(cluster)
  if (operators.length > 0)
    await dump.save('objects/operators.json', () =>
      redactedJson(operators.map((o) => o.deployment)),
    )
  const ours = operators.filter((each) => isWatching(each, cluster.namespace))
  if (ours.length === 0) dump.miss('the operator', 'none was found that watches this namespace')
  for (const home of new Set(ours.map(({ deployment }) => deployment.metadata?.namespace ?? '')))
    await savePods(
      cluster,
      await cluster.listWhole(RESOURCES.pods, OPERATORS, home),
      dump,
      new Masks(),
    )
}

/**
 * Saves to a diagnostic dump the Node objects on which the given pods run, for their capacity,
 * conditions and versions.
 */
async function saveNodes(cluster: UserCluster, pods: readonly Wire<V1Pod>[], dump: DumpTarget) {
  const names = new Set(pods.flatMap(({ spec }) => spec?.nodeName ?? []))
  if (names.size === 0) return
  await dump.save('objects/nodes.json', async () => {
    const nodes = await cluster.listWhole(RESOURCES.nodes, '', null)
    return redactedJson(nodes.filter(({ metadata }) => names.has(metadata.name)))
  })
}

/**
 * Saves the logs and metrics of a limited number of pods to a diagnostic dump. Unready and
 * restarted pods come first.
 */
async function savePods(
  cluster: UserCluster,
  pods: readonly Wire<V1Pod>[],
  dump: DumpTarget,
  masks: Masks,
) {
  const isWell = ({ status }: Wire<V1Pod>) =>
    status?.containerStatuses?.every(({ ready, restartCount }) => ready && restartCount === 0)
  const chosen = pods.toSorted((a, b) => Number(isWell(a) ?? 0) - Number(isWell(b) ?? 0))
  const left = chosen.splice(PODS_MAX).length
  if (left > 0) dump.miss(`logs and metrics of ${left} pods`, `a dump reads ${PODS_MAX} pods`)
  await Promise.all(chosen.map((pod) => savePod(cluster, pod, dump, masks)))
}

async function savePod(
  cluster: UserCluster,
  pod: Wire<V1Pod>,
  dump: DumpTarget,
  masks: Masks,
): Promise<void> {
  const { name = '', namespace = '', labels = {} } = pod.metadata ?? {}
  const path = objectPath(RESOURCES.pods, { namespace, name })
  // shardnet's container is named after the pod's component. Other containers are not read.
  const container = labels['app.kubernetes.io/component'] ?? ''
  const { ports = [] } = pod.spec?.containers.find((each) => each.name === container) ?? {}
  const { state, lastState } =
    pod.status?.containerStatuses?.find((c) => c.name === container) ?? {}
  const saveLog = (file: string, previous: boolean) => {
    const query = { container, previous: String(previous), tailLines: String(LOG_LINES_MAX) }
    return dump.save(`logs/${file}.log`, () =>
      cluster.text(`${path}/log`, query).then(masks.maskText),
    )
  }
  if (lastState?.terminated !== undefined) await saveLog(`${name}.previous`, true)
  if (state === undefined || state.waiting !== undefined)
    return dump.miss(`logs/${name}.log`, `it does not run (${state?.waiting?.reason ?? 'Pending'})`)
  await saveLog(name, false)
  const fits = ({ match }: { readonly match: object }) =>
    Object.entries(match).every(([label, value]) => labels[label] === value)
  // A port-forward leads to loopback, which an agent leaves to its program.
  if (fits(METRICS_PODS.program)) return
  const scrape = Object.values(METRICS_PODS).find(fits)
  if (scrape === undefined || state.running === undefined) return
  const port = ports.find((each) => each.name === scrape.port)?.containerPort
  if (port === undefined) return
  await dump.save(`metrics/${name}.txt`, () =>
    cluster.textOfPod({ namespace, name }, port, scrape.path),
  )
}
