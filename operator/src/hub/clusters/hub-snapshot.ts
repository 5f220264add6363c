/**
 * The hub's view of its clusters, and of one testnet across all of them.
 *
 * The hub calls the members' API servers, so a member needs no address or credentials of the hub.
 * `member-clusters.ts` opens sessions from the kubeconfigs of Clusters, with informers for Shards,
 * Faults and the objects of networks (`network-informers.ts`). `cluster-controller.ts` polls the
 * members' API servers and reports whether they are reachable, and `cluster-finalizer.ts` says
 * which testnets hold up the deletion of a Cluster. A cluster that was not asked yet would look as
 * if its Shards were missing, so the controllers of Testnets and Faults wait for
 * `areAllClustersProbed`.
 *
 * `takeTestnetSnapshot` reads those caches, without a request, into the input of `planHub` for the
 * Testnet controller. It finds a generation by its first genesis ConfigMap in the hub or by any of
 * its Shards. The annotations of that ConfigMap hold the generation's plan and the progress of its
 * resharding and removal, so a new leader reads them from there. Owner references do not cross
 * clusters, so a Shard belongs to a Testnet by an annotation with the Testnet's UID. A Shard of an
 * earlier Testnet of the same name is an orphan.
 *
 * `capacity-tracker.ts` and `idle-watch.ts` keep reserved capacity and idle time in memory.
 * `attempts.ts` collects the failures of independent steps, so that a reconcile can go on in the
 * other clusters. `machine-addresses.ts` lists nodes' addresses for NetworkPolicies, and
 * `validator-marks.ts` annotates pods and volume claims.
 */
import { crc32 } from 'node:zlib'
import { DEFAULT_PROTOCOL } from '@shardnet/node/config'
import type { RpcNodeReport } from '@shardnet/rpc-node/description'
import { parseServedDocument, parseServedStatus } from '../../api/cluster-object.ts'
import { ShardStatus, TestnetStatus } from '../../api/testnet-status.ts'
import { FaultStatus } from '../../api/fault-status.ts'
import { AttemptRecord, CutRecord } from '../../api/resharding.ts'
import type { Shard } from '../../api/shard.ts'
import { StoredPlacement, type Testnet } from '../../api/testnet.ts'
import {
  ATTEMPT_ANNOTATION,
  CUT_ANNOTATION,
  ENDING_ANNOTATION,
  NETWORK_ANNOTATION,
  NETWORK_ID_ANNOTATION,
  OVERRIDDEN_ANNOTATION,
  PLACEMENT_ANNOTATION,
} from '../../objects/genesis-config-map.ts'
import type { KubernetesObject, ObjectMetadata } from '../../api/kubernetes-object.ts'
import { LABEL, TESTNET_UID } from '../../objects/labels.ts'
import { isHeldBy, readShardIdentity } from '../../objects/ledger-holder.ts'
import { genesisName } from '../../objects/names.ts'
import type { PartFound } from '../../plan/network/address-book.ts'
import { DISCARD_ANNOTATION } from '../../plan/resharding/cut-check.ts'
import type { HubSnapshot, ObservedCluster } from '../../plan/testnet/hub-plan.ts'
import type { NetworkPlan } from '../../plan/network/network-plan.ts'
import type {
  ObservedGeneration,
  ObservedShard,
  ObservedTestnet,
} from '../../plan/network/observed.ts'
import { toShardPlan } from '../../plan/network/shard-object.ts'
import { placementKey, type ShardPlan } from '../../plan/network/shard-plan.ts'
import { computePlacement } from '../../plan/network/placement.ts'
import { listPlacedClusters } from '../../plan/network/used-clusters.ts'
import type { IdleWatch } from './idle-watch.ts'
import type { KindInformers } from '../../client/kind-informers.ts'
import type { MemberCluster, MemberClusters } from './member-clusters.ts'

/**
 * The annotation with a comma-separated list of clusters that a deleted testnet need not clean up.
 */
const ABANDON = 'shardnet.dev/abandon-clusters'

export interface HubInformers {
  readonly testnets: KindInformers
  readonly clusters: KindInformers
  readonly faults: KindInformers
  /** The Services by which clients find testnets. */
  readonly rpcServices: KindInformers
  /** The informers of the RPC nodes' StatefulSets. */
  readonly rpcSets: KindInformers
  /** The informers of the RPC nodes' volume claims. */
  readonly rpcClaims: KindInformers
}

/** A cluster of a testnet's namespace, with the hub's connection to it and its price. */
export interface KnownCluster extends ObservedCluster {
  readonly member: MemberCluster | null
  readonly pricePerHour: number | null
}

/**
 * A Shard of a testnet, with the cluster in which it was found and its parsed spec, plan and
 * status.
 */
export interface FoundShard {
  readonly object: KubernetesObject
  readonly member: MemberCluster
  readonly spec: Shard['spec']
  readonly plan: ShardPlan
  readonly status: ShardStatus
}

/** Everything that the hub knows of one testnet. */
export interface TestnetSnapshot {
  readonly object: KubernetesObject
  readonly desired: Testnet
  /** The identity of its ledger as its Shards name it, until the root Secret was asked. */
  readonly identity: string
  readonly before: TestnetStatus
  readonly clusters: readonly KnownCluster[]
  readonly shards: readonly FoundShard[]
  /** Shards of an earlier testnet of the same name. */
  readonly orphans: readonly FoundShard[]
  /**
   * The metadata of the first genesis ConfigMap of each generation, as it was when the testnet was
   * observed: drain attempts and removal marks are written conditionally on these versions.
   */
  readonly records: ReadonlyMap<number, ObjectMetadata>
  readonly hub: HubSnapshot
  /** The RPC node's report: null if it does not answer, and absent if the hub has not asked. */
  readonly rpcReport?: RpcNodeReport | null | undefined
}

export interface HubSources {
  readonly informers: HubInformers
  readonly members: MemberClusters
  readonly idle: IdleWatch
}

/**
 * The hub's caches, and the session of the cluster from which a testnet's validators are reached.
 */
export type TestnetSources = Omit<HubSources, 'idle'> & Pick<MemberCluster, 'session'>

/** Collects the observed state of a testnet from the informer caches of all clusters. */
export function takeTestnetSnapshot(
  object: KubernetesObject,
  desired: Testnet,
  sources: HubSources,
  nowMs: number,
): TestnetSnapshot {
  const before = parseServedStatus(TestnetStatus, object)
  const isDeleted = object.metadata.deletionTimestamp !== undefined
  const abandoned = listAbandonedClusters(object)
  const clusters = listKnownClusters(object, sources).filter(
    ({ name }) => !abandoned.has(name ?? ''),
  )
  const all = findShards(object, clusters)
  const uid = object.metadata.uid ?? ''
  const shards = all.filter((each) => readTestnetUid(each.object) === uid)
  const plans = shards.map(({ plan }) => plan)
  const placed = listPlacedClusters(before, plans).difference(abandoned)
  const createdMs = Date.parse(object.metadata.creationTimestamp ?? '')
  const recorded = listRecordedNetworks(object.metadata, sources.members.own.networks.configMaps)
  const records = new Map(recorded.map(([{ generation }, record]) => [generation, record]))
  const networks = [...plans.map(({ network }) => network), ...recorded.map(([network]) => network)]
  const observed = {
    generations: observedGenerations(networks, shards, records),
    revision: object.metadata.generation ?? 0,
    ageMs: nowMs - createdMs,
    // The API server counts whole seconds, and testnets of the same second need other chain ids.
    launchedAtMs: createdMs + (crc32(object.metadata.uid ?? '') % 1_000),
    ...measureIdleness({ uid, desired, shards, ended: before.ended }, sources.idle),
    discarded: Number(object.metadata.annotations?.[DISCARD_ANNOTATION] ?? 0),
    isDeleted,
    hasFaults: sources.informers.faults.all().some((fault) => isOpenFault(uid, fault)),
    hasDeletedClaims: shards.some(({ status }) => status.deletedClaim === true),
  }
  return {
    object,
    desired,
    identity: shards[0] === undefined ? uid : readShardIdentity(shards[0].object.metadata),
    before,
    clusters,
    shards,
    records,
    orphans: all.filter((each) => readTestnetUid(each.object) !== uid),
    hub: { observed, clusters, progress: shards.map(describeProgress), placed },
  }
}

/** Whether a Fault was ordered in the testnet with the given UID, and is not undone yet. */
function isOpenFault(uid: string, fault: KubernetesObject): boolean {
  const { state, testnetUid } = parseServedStatus(FaultStatus, fault)
  return testnetUid === uid && ['Injecting', 'Active', 'Unknown'].includes(state ?? '')
}

/**
 * Returns the time for which all Shards of the newest generation have been idle. If some are
 * missing, it adds the recorded reason why the testnet ended.
 */
function measureIdleness(
  { uid, desired, shards, ended }: IdleFacts,
  watch: IdleWatch,
): Pick<ObservedTestnet, 'idleMs' | 'ended'> {
  const there = shards.filter(({ object }) => object.metadata.deletionTimestamp === undefined)
  const newest = Math.max(0, ...shards.map(({ plan }) => plan.network.generation))
  const wanted = computePlacement(desired).map((part) => `${newest}/${placementKey(part)}`)
  const reports = there.map(({ plan, status }) => {
    return { set: `${plan.network.generation}/${placementKey(plan)}`, ...status }
  })
  const idleMs = watch.idleMs(uid, { reports, wanted })
  const sets = new Set(reports.map(({ set }) => set))
  return wanted.every((set) => sets.has(set)) ? { idleMs } : { idleMs, ended }
}

interface IdleFacts extends Pick<TestnetSnapshot, 'desired' | 'shards'> {
  readonly uid: string
  readonly ended: string | undefined
}

/**
 * Lists the clusters that a deleted testnet's annotation excludes from cleanup. The annotation is
 * ignored before deletion.
 */
export function listAbandonedClusters({ metadata }: KubernetesObject): ReadonlySet<string | null> {
  const isGoing = metadata.deletionTimestamp !== undefined
  const names = (isGoing ? metadata.annotations?.[ABANDON]?.split(',') : undefined) ?? []
  return new Set(names.map((name) => name.trim()).filter((name) => name !== ''))
}

/** Returns the UID of the owning Testnet from an object's annotation; empty if there is none. */
export function readTestnetUid({ metadata }: KubernetesObject): string {
  return metadata.annotations?.[TESTNET_UID] ?? ''
}

function listKnownClusters(
  { metadata }: KubernetesObject,
  { informers, members }: { readonly informers: HubInformers; readonly members: MemberClusters },
): readonly KnownCluster[] {
  const own: KnownCluster = {
    name: null,
    isReachable: true,
    capacity: null,
    pricePerHour: null,
    member: members.own,
  }
  const others = informers.clusters
    .all()
    .filter((cluster) => cluster.metadata.namespace === metadata.namespace)
    .map((cluster): KnownCluster => {
      const { name, namespace = '' } = cluster.metadata
      const { capacity, nodePorts, pricePerHour, kubeconfigSecret } = (cluster['spec'] ?? {}) as {
        readonly kubeconfigSecret?: object
        readonly capacity?: { readonly validators: number }
        readonly nodePorts?: number
        // The API server keeps what an earlier schema admitted.
        readonly pricePerHour?: number | string
      }
      const member = members.get(`${namespace}/${name}`)
      return {
        name,
        isReachable: member?.isReachable ?? false,
        isRemote: kubeconfigSecret !== undefined,
        capacity: capacity?.validators ?? null,
        nodePorts,
        pricePerHour: pricePerHour === undefined ? null : Number(pricePerHour),
        member,
      }
    })
  return [own, ...others]
}

/** Finds the Shards of a testnet in all clusters. */
export function findShardsInAllClusters(
  testnet: KubernetesObject,
  sources: Omit<HubSources, 'idle'>,
): readonly FoundShard[] {
  const uid = testnet.metadata.uid ?? ''
  return findShards(testnet, listKnownClusters(testnet, sources)).filter(
    ({ object }) => readTestnetUid(object) === uid,
  )
}

/** Lists the Shards of a generation, each marked with whether it is in a given cluster. */
export function listGenerationShardParts(
  { session }: Pick<MemberCluster, 'session'>,
  generation: number,
  shards: readonly FoundShard[],
): readonly PartFound[] {
  return shards
    .filter(({ plan }) => plan.network.generation === generation)
    .map(({ plan, member, status: { exposedValidators } }) => {
      return { plan, isHere: member.session === session, exposedValidators }
    })
}

function findShards(
  { metadata }: KubernetesObject,
  clusters: readonly KnownCluster[],
): readonly FoundShard[] {
  return clusters.flatMap(({ name, member }) => {
    if (member === null) return []
    return member.shards.all().flatMap((object): readonly FoundShard[] => {
      if (object.metadata.namespace !== metadata.namespace) return []
      if (object.metadata.labels?.[LABEL.testnet] !== metadata.name) return []
      const shard = parseServedDocument(object)
      if (shard?.kind !== 'Shard') return []
      const plan = toShardPlan(shard)
      // The hub's own cluster may have a name too; each Shard is counted where it says it is.
      if (plan.cluster !== name) return []
      return [
        { object, member, spec: shard.spec, plan, status: parseServedStatus(ShardStatus, object) },
      ]
    })
  })
}

/**
 * Builds the observed generations. A generation exists while its genesis or any of its Shards does.
 */
export function observedGenerations(
  networks: readonly NetworkPlan[],
  shards: readonly FoundShard[],
  records: TestnetSnapshot['records'],
): readonly ObservedGeneration[] {
  return [...new Map(networks.map((network) => [network.generation, network])).values()]
    .sort((one, other) => one.generation - other.generation)
    .map((network) => {
      const own = shards.filter(({ plan }) => plan.network.generation === network.generation)
      const annotations = records.get(network.generation)?.annotations ?? {}
      const [placement, attempt] = [PLACEMENT_ANNOTATION, ATTEMPT_ANNOTATION].map(
        (name): unknown => JSON.parse(annotations[name] ?? 'null') ?? undefined,
      )
      const [told = ''] = own.flatMap(({ spec }) => spec.networkId ?? [])
      const networkId = annotations[NETWORK_ID_ANNOTATION] ?? told
      const isInCeremony = network.keys !== undefined && networkId === ''
      return {
        network,
        networkId,
        ceremony: isInCeremony ? 'The ceremony waits for the validators to answer.' : undefined,
        shards: own.map(observedShard),
        placement: StoredPlacement.optional().parse(placement),
        overridden: annotations[OVERRIDDEN_ANNOTATION]?.split(','),
        attempt: AttemptRecord.optional().parse(attempt),
        cut: readCutRecord(records.get(network.generation)),
        isEnding: annotations[ENDING_ANNOTATION] !== undefined,
      }
    })
}

/** The record of a cut's check, from the metadata of its successor's first genesis ConfigMap. */
export function readCutRecord(record: ObjectMetadata | undefined): CutRecord | undefined {
  const text = record?.annotations?.[CUT_ANNOTATION]
  return text === undefined ? undefined : CutRecord.parse(JSON.parse(text))
}

/** Whether the removal of a generation has begun. */
export function isGenerationEnding(
  network: NetworkPlan,
  { namespace = '' }: KubernetesObject['metadata'],
  configMaps: KindInformers,
): boolean {
  const map = configMaps.get(`${namespace}/${genesisName(network, 0)}`)
  return map?.metadata.annotations?.[ENDING_ANNOTATION] !== undefined
}

function observedShard({ object, spec, plan, status }: FoundShard): ObservedShard {
  const { maxUnavailable, exposedValidators, drain: order } = spec
  const { readyValidators = 0, draining: isDraining = false, standby, accounts, drain } = status
  return {
    plan,
    readyValidators,
    maxUnavailable,
    exposedValidators,
    isDraining,
    accounts,
    drain,
    isGoing: object.metadata.deletionTimestamp !== undefined,
    isCommitting: status.conditions?.some(({ reason }) => reason === 'Committing') ?? false,
    hasResumed: status.inherited !== undefined,
    standbyValidators: standby?.validators,
    waitsFor: standby?.waitsFor,
    drainRequest: order && {
      attempt: order.attempt,
      successor: order.successor,
      isCancelled: order.isCancelled,
    },
  }
}

type Recorded = readonly [NetworkPlan, ObjectMetadata]

/**
 * Lists the generations of a testnet that have a genesis, each with the metadata of its first
 * genesis ConfigMap.
 */
export function listRecordedNetworks(
  testnet: ObjectMetadata,
  configMaps: KindInformers,
): readonly Recorded[] {
  return configMaps.all().flatMap((map): readonly Recorded[] => {
    if (map.metadata.namespace !== testnet.namespace || !isHeldBy(map, testnet)) return []
    const network = readRecordedNetwork(map)
    return network?.testnet === testnet.name ? [[network, map.metadata]] : []
  })
}

/** Reads the plan of a generation from its first genesis ConfigMap; null for any other. */
export function readRecordedNetwork({ metadata }: KubernetesObject): NetworkPlan | null {
  const text = metadata.annotations?.[NETWORK_ANNOTATION]
  if (text === undefined) return null
  const recorded = JSON.parse(text) as NetworkPlan
  // Its Testnet and Shards get the defaults of parameters that are newer than the record. Without
  // them here it would count as another network, and be replaced.
  const network = { ...recorded, protocol: { ...DEFAULT_PROTOCOL, ...recorded.protocol } }
  return metadata.name === genesisName(network, 0) ? network : null
}

/** Reads a network's id from its first genesis ConfigMap; null until the genesis is built. */
export function readRecordedNetworkId(
  network: NetworkPlan,
  namespace: string,
  configMaps: KindInformers,
): string | null {
  const map = configMaps.get(`${namespace}/${genesisName(network, 0)}`)
  return map?.metadata.annotations?.[NETWORK_ID_ANNOTATION] ?? null
}

function describeProgress({ object, plan, status }: FoundShard) {
  const { count } = plan.ordinals
  const isReported = status.observedGeneration === object.metadata.generation
  const { readyValidators = 0, updatedValidators, activated = false } = status
  // A successor's validators are not ready before the decision, and have no votes to take away.
  const isWaiting = plan.network.predecessor !== undefined && !activated && readyValidators === 0
  const isSettled =
    isReported && (isWaiting || (updatedValidators === count && readyValidators >= count))
  return { place: placementKey(plan), generation: plan.network.generation, isSettled }
}
