import { must } from '@shardnet/protocol/primitives'
import type { AttemptRecord, CutRecord } from '../../api/resharding.ts'
import { listSourceRanges } from '../../api/testnet.ts'
import { isApiError } from '../../client/api-error.ts'
import {
  buildAddressBookConfigMaps,
  countAddressBooks,
  describePredecessorAddressBooks,
} from '../../objects/address-book-config-map.ts'
import type { BuildContext } from '../../objects/build-context.ts'
import { findDrift } from '../../objects/drift.ts'
import {
  ATTEMPT_ANNOTATION,
  CUT_ANNOTATION,
  ENDING_ANNOTATION,
  buildGenesisConfigMaps,
  buildGenesisAnnotationPatch,
  countGenesisParts,
  NETWORK_ID_ANNOTATION,
  type NetworkGenesis,
  OVERRIDDEN_ANNOTATION,
  PLACEMENT_ANNOTATION,
  STARTED_ANNOTATION,
} from '../../objects/genesis-config-map.ts'
import {
  objectKey,
  type KubernetesObject,
  buildOwnerReference,
} from '../../api/kubernetes-object.ts'
import { LABEL, TESTNET_UID } from '../../objects/labels.ts'
import { buildHolderMarks, RELEASED } from '../../objects/ledger-holder.ts'
import { addressBookName, genesisName, networkName } from '../../objects/names.ts'
import { readAdmittedMachines, buildValidatorNetworkPolicy } from '../../objects/network-policy.ts'
import { buildAddressBook } from '../../plan/network/address-book.ts'
import { listOverriddenFields, type NetworkPlan } from '../../plan/network/network-plan.ts'
import type { ShardPlan } from '../../plan/network/shard-plan.ts'
import { listUsedClusters } from '../../plan/network/used-clusters.ts'
import type { Attempts } from '../clusters/attempts.ts'
import type { GenesisCache } from '../keys/genesis-cache.ts'
import {
  isGenerationEnding,
  readRecordedNetworkId,
  listGenerationShardParts,
  type TestnetSnapshot,
} from '../clusters/hub-snapshot.ts'
import type { KindInformers } from '../../client/kind-informers.ts'
import { listRangesSeenBy, MachineAddresses, NO_RANGES } from '../clusters/machine-addresses.ts'
import type { MemberCluster } from '../clusters/member-clusters.ts'
import { isConfigMapAsWanted } from '../clusters/network-informers.ts'
import { refreshJobMounts } from '../clusters/validator-marks.ts'
import { RESOURCES } from '../../client/resource.ts'

export interface NetworkReconcilerOptions {
  readonly own: MemberCluster
  readonly genesisCache: GenesisCache
}

const ENDING_MANAGER = 'shardnet-hub-ending'
const ATTEMPT_MANAGER = 'shardnet-hub-attempt'
const CUT_MANAGER = 'shardnet-hub-cut'
/** How many deleted testnets are remembered, to clean up late writes for them. */
const REMOVED_MAX = 1_000

/** Reconciles the genesis, NetworkPolicy and address books of a network in each cluster. */
export class NetworkReconciler {
  readonly #options: NetworkReconcilerOptions
  /** The UIDs of testnets whose removal this process has seen. */
  readonly #removed = new Set<string>()
  readonly #machines = new MachineAddresses()

  constructor(options: NetworkReconcilerOptions) {
    this.#options = options
  }

  /**
   * Records a generation by writing its first genesis ConfigMap, before anything else is applied.
   */
  async record(network: NetworkPlan, snapshot: TestnetSnapshot): Promise<void> {
    const { own, genesisCache } = this.#options
    const built = await genesisCache.get(network, snapshot)
    // The files of a setup cannot be made again, so all their parts are stored before the record.
    if (network.setup !== undefined)
      await replaceGenesisMaps(own, this.#buildGenesisMaps(own, built, snapshot).slice(1))
    await this.publish(built, snapshot)
  }

  /**
   * Writes the first genesis ConfigMap of a generation. It fails if that ConfigMap was created or
   * changed since it was observed.
   */
  async publish(built: NetworkGenesis, snapshot: TestnetSnapshot): Promise<void> {
    const { own } = this.#options
    const found = snapshot.records.get(built.network.generation) ?? null
    const [first] = this.#buildGenesisMaps(own, built, snapshot)
    const { metadata, ...map } = must(first, 'a genesis has a first part')
    const placement =
      found?.annotations?.[PLACEMENT_ANNOTATION] ?? JSON.stringify(snapshot.desired.spec.placement)
    const overridden =
      found?.annotations?.[OVERRIDDEN_ANNOTATION] ??
      listOverriddenFields(snapshot.desired, built.network).join()
    const annotations = {
      ...metadata.annotations,
      [PLACEMENT_ANNOTATION]: placement,
      [OVERRIDDEN_ANNOTATION]: overridden,
      [STARTED_ANNOTATION]: found?.annotations?.[STARTED_ANNOTATION] ?? '',
    }
    const record = { ...map, metadata: { ...metadata, annotations } }
    own.networks.configMaps.note(await own.writer.apply(record, found))
  }

  /**
   * Stores a successor's drain attempt on its genesis ConfigMap, unless another operator has stored
   * one or marked the successor for removal since it was observed. A deleted ConfigMap is restored
   * first, by `reconcile`.
   */
  async recordAttempt(
    network: NetworkPlan,
    record: AttemptRecord,
    snapshot: TestnetSnapshot,
  ): Promise<void> {
    if (!snapshot.records.has(network.generation)) return
    const marks = { [ATTEMPT_ANNOTATION]: JSON.stringify(record) }
    await this.#mark(network, marks, ATTEMPT_MANAGER, snapshot)
  }

  /**
   * Stores the result of checking a successor's cut on its genesis ConfigMap, unless that is
   * missing or has changed since it was observed.
   */
  async recordCut(
    network: NetworkPlan,
    record: CutRecord,
    snapshot: TestnetSnapshot,
  ): Promise<void> {
    if (!snapshot.records.has(network.generation)) return
    await this.#mark(network, { [CUT_ANNOTATION]: JSON.stringify(record) }, CUT_MANAGER, snapshot)
  }

  /**
   * Marks a generation for removal, before any of its objects is deleted; from then on none is
   * recreated. It fails if an attempt was recorded since the generation was observed.
   */
  async markEnding(network: NetworkPlan, snapshot: TestnetSnapshot): Promise<void> {
    if (
      isGenerationEnding(network, snapshot.object.metadata, this.#options.own.networks.configMaps)
    )
      return
    await this.#mark(network, { [ENDING_ANNOTATION]: 'true' }, ENDING_MANAGER, snapshot)
  }

  async #mark(
    network: NetworkPlan,
    marks: Readonly<Record<string, string>>,
    manager: string,
    snapshot: TestnetSnapshot,
  ): Promise<void> {
    const { own } = this.#options
    const patch = buildGenesisAnnotationPatch(network, marks, this.#buildContext(own, snapshot))
    const mark = withHolder(patch, snapshot)
    const observed = snapshot.records.get(network.generation) ?? null
    own.networks.configMaps.note(await own.session.writer(manager).apply(mark, observed))
  }

  /**
   * Applies a network's missing or drifted objects in a cluster. It writes nothing if all match.
   * @param sets all Shards of the plan.
   */
  async reconcile(
    member: MemberCluster,
    network: NetworkPlan,
    snapshot: TestnetSnapshot,
    sets: readonly ShardPlan[],
  ): Promise<void> {
    // Load generators call from the hub's cluster.
    const isAlone = this.#isOwn(member) && sets.every(({ cluster }) => cluster === sets[0]?.cluster)
    await this.#reconcilePolicy(member, network, snapshot, isAlone)
    await this.#reconcileGenesis(member, network, snapshot)
    await this.reconcileAddresses(member, network, snapshot)
  }

  async #reconcilePolicy(
    member: MemberCluster,
    network: NetworkPlan,
    snapshot: TestnetSnapshot,
    isAlone: boolean,
  ): Promise<void> {
    const { networkPolicies } = member.networks
    const context = this.#buildContext(member, snapshot)
    const found = networkPolicies.get(`${context.namespace}/${networkName(network)}`)
    const lists = isAlone ? [] : await this.#listMachineAddresses(snapshot)
    // If a cluster's machines cannot be listed, the addresses that are already in the policy stay.
    const kept = lists.some(({ ranges }) => ranges === null) ? readAdmittedMachines(found) : []
    const called = lists.find(({ of }) => of === member)?.ranges ?? null
    const seen = lists.flatMap(({ ranges }) => (ranges ? listRangesSeenBy(called, ranges) : []))
    const machines = [...kept, ...seen].sort()
    const callers = { listed: listSourceRanges(snapshot.desired), machines }
    const policy = this.#annotateOwner(
      member,
      buildValidatorNetworkPolicy(network, !isAlone, context, callers),
      snapshot,
    )
    if (found === undefined || findDrift(policy, found) !== null)
      await applyAtCachedVersion(networkPolicies, member, policy)
    const refused = lists.find(({ of, error }) => error && of === member)
    if (refused?.error) throw refused.error
  }

  /** The addresses of the machines of the hub's cluster and of those that a testnet uses. */
  #listMachineAddresses({ desired, clusters, hub }: TestnetSnapshot) {
    const used = listUsedClusters(desired, hub.placed)
    return Promise.all(
      clusters
        .filter(({ name }) => name === null || used.has(name))
        .map(({ name, member: of }) =>
          this.#machines.list(of).then(
            (ranges) => ({ of, ranges, error: null }),
            // A cluster without `exposeValidators` hides its nodes. A member then says so itself,
            // and for a hub `findLockout` names the address.
            (error: Error) =>
              isApiError(error, 403)
                ? { of, ranges: name === null ? NO_RANGES : null, error: null }
                : { of, ranges: null, error },
          ),
        ),
    )
  }

  async #reconcileGenesis(
    member: MemberCluster,
    network: NetworkPlan,
    snapshot: TestnetSnapshot,
  ): Promise<void> {
    const { own, genesisCache } = this.#options
    const { namespace = '' } = snapshot.object.metadata
    const { configMaps } = member.networks
    const networkId = readRecordedNetworkId(network, namespace, own.networks.configMaps)
    const isThere = (name: string): boolean => {
      const found = configMaps.get(`${namespace}/${name}`)
      if (found === undefined) return false
      return [null, found.metadata.annotations?.[NETWORK_ID_ANNOTATION]].includes(networkId)
    }
    const names = Array.from({ length: countGenesisParts(network) }, (_, part) =>
      genesisName(network, part),
    )
    const missing = new Set(names.filter((name) => !isThere(name)))
    if (missing.size === 0) return
    const maps = this.#buildGenesisMaps(member, await genesisCache.get(network, snapshot), snapshot)
    await replaceGenesisMaps(
      member,
      maps.filter(({ metadata }) => missing.has(metadata.name)),
    )
  }

  #buildGenesisMaps(member: MemberCluster, built: NetworkGenesis, snapshot: TestnetSnapshot) {
    return buildGenesisConfigMaps(built, this.#buildContext(member, snapshot)).map((map) =>
      this.#isOwn(member) ? withHolder(map, snapshot) : this.#annotateOwner(member, map, snapshot),
    )
  }

  /**
   * Writes a network's address books in one cluster. In the hub's own, load generators and safety
   * checks mount them too, and are shown a change at once.
   */
  async reconcileAddresses(
    member: MemberCluster,
    network: NetworkPlan,
    snapshot: TestnetSnapshot,
  ): Promise<void> {
    const book = buildAddressBook(
      listGenerationShardParts(member, network.generation, snapshot.shards),
      'address',
    )
    const isAlone = new Set(snapshot.shards.map(({ plan }) => plan.cluster)).size <= 1
    if (isAlone && book.exposedValidators.length === 0) return
    const { configMaps } = member.networks
    const context = this.#buildContext(member, snapshot)
    const maps = [...buildAddressBookConfigMaps(network, book, context)]
    const books = describePredecessorAddressBooks(network)
    const parts = listGenerationShardParts(
      member,
      network.predecessor?.generation ?? 0,
      snapshot.shards,
    )
    if (books !== null && parts.length > 0) {
      const clients = buildAddressBook(parts, 'http')
      maps.push(...buildAddressBookConfigMaps(books.network, clients, context, books.nameOf))
    }
    const changed = maps.filter((map) => {
      const found = configMaps.get(objectKey(map))
      return found === undefined || !isConfigMapAsWanted(map, found)
    })
    for (const map of changed)
      await applyAtCachedVersion(configMaps, member, this.#annotateOwner(member, map, snapshot))
    if (changed.length > 0 && this.#isOwn(member))
      await refreshJobMounts(member, { namespace: context.namespace, name: network.testnet })
  }

  /**
   * Deletes a network's objects from all clusters. The hub's own cluster is last, because it holds
   * the generation's record.
   * @param genesis `release` leaves the hub's genesis for a Testnet that takes the ledger over.
   */
  async remove(
    network: NetworkPlan,
    snapshot: TestnetSnapshot,
    attempts: Attempts,
    genesis: 'delete' | 'release',
  ): Promise<void> {
    const { own, genesisCache } = this.#options
    const used = listUsedClusters(snapshot.desired, snapshot.hub.placed)
    const members = new Map(
      snapshot.clusters
        .filter(({ name }) => used.has(name))
        .flatMap(({ member }) => (member === null ? [] : [[member.session, member]])),
    )
    members.delete(own.session)
    let isGone = true
    for (const member of members.values()) {
      const step = async (): Promise<void> => {
        await this.#removeNetworkObjects(member, network, snapshot)
        await this.#removeGenesis(member, network, snapshot)
      }
      if (!(await attempts.run(member.name, step))) isGone = false
    }
    if (!isGone) return
    await this.#removeNetworkObjects(own, network, snapshot)
    const record = snapshot.records.get(network.generation)
    if (genesis === 'delete') await this.#removeGenesis(own, network, snapshot)
    else if (record !== undefined) {
      const map = { apiVersion: 'v1', kind: 'ConfigMap', metadata: record }
      own.networks.configMaps.note(await own.writer.merge(map, { metadata: RELEASED }))
    }
    genesisCache.forget(network, snapshot)
  }

  async #removeNetworkObjects(
    { writer }: MemberCluster,
    network: NetworkPlan,
    { object }: TestnetSnapshot,
  ): Promise<void> {
    const { namespace = '' } = object.metadata
    await writer.removeNamed(RESOURCES.networkPolicies, namespace, networkName(network))
    for (let book = countAddressBooks(network) - 1; book >= 0; book--) {
      await writer.removeNamed(RESOURCES.configMaps, namespace, addressBookName(network, book))
    }
    const books = describePredecessorAddressBooks(network)
    if (books !== null) {
      for (let book = 0; book < countAddressBooks(books.network); book++)
        await writer.removeNamed(RESOURCES.configMaps, namespace, books.nameOf(book))
    }
  }

  async #removeGenesis(
    { writer }: MemberCluster,
    network: NetworkPlan,
    { object }: TestnetSnapshot,
  ): Promise<void> {
    const { namespace = '' } = object.metadata
    for (let part = countGenesisParts(network) - 1; part >= 0; part--) {
      await writer.removeNamed(RESOURCES.configMaps, namespace, genesisName(network, part))
    }
  }

  /**
   * Deletes objects that reached a member cluster after their network was removed, such as a late
   * write of a former leader. Owner references do not work across clusters.
   */
  async removeOrphans(
    { object, clusters, hub }: TestnetSnapshot,
    attempts: Attempts,
  ): Promise<void> {
    const { metadata } = object
    const living = new Set(hub.observed.generations.map(({ network }) => network.generation))
    const isOrphan = (found: KubernetesObject): boolean =>
      found.metadata.annotations?.[TESTNET_UID] !== metadata.uid ||
      !living.has(Number(found.metadata.labels?.[LABEL.generation]))
    for (const member of clusters.flatMap((cluster) => cluster.member ?? [])) {
      await attempts.run(member.name, () => this.#removeMatching([member], metadata, isOrphan))
    }
  }

  /** Remembers the UID of a removed testnet, so that late writes for it can be cleaned up. */
  noteRemoved({ metadata }: KubernetesObject): void {
    this.#removed.add(metadata.uid ?? '')
    const [oldest] = this.#removed
    if (this.#removed.size > REMOVED_MAX && oldest !== undefined) this.#removed.delete(oldest)
  }

  /** Deletes the objects that reached member clusters after their testnet was removed. */
  async removeOrphansOfRemoved(
    members: readonly MemberCluster[],
    testnet: { readonly namespace?: string; readonly name: string },
  ): Promise<void> {
    if (this.#removed.size === 0) return
    await this.#removeMatching(members, testnet, ({ metadata }) =>
      this.#removed.has(metadata.annotations?.[TESTNET_UID] ?? ''),
    )
  }

  async #removeMatching(
    members: readonly MemberCluster[],
    { namespace, name }: { readonly namespace?: string; readonly name: string },
    isOrphan: (object: KubernetesObject) => boolean,
  ): Promise<void> {
    for (const member of members) {
      if (this.#isOwn(member) || !member.isReachable) continue
      const { configMaps, networkPolicies } = member.networks
      const orphans = [...configMaps.all(), ...networkPolicies.all()]
        .filter(({ metadata }) => metadata.namespace === namespace)
        .filter(({ metadata }) => metadata.labels?.[LABEL.testnet] === name)
        .filter(({ metadata }) => metadata.annotations?.[TESTNET_UID] !== undefined)
        .filter(isOrphan)
      for (const orphan of orphans) await member.writer.remove(orphan)
    }
  }

  /**
   * Annotates an object for another cluster with its testnet's UID, in place of an owner reference.
   */
  #annotateOwner(
    member: MemberCluster,
    object: KubernetesObject,
    { object: testnet }: TestnetSnapshot,
  ): KubernetesObject {
    if (this.#isOwn(member)) return object
    const { annotations } = object.metadata
    const marks = { ...annotations, [TESTNET_UID]: testnet.metadata.uid ?? '' }
    return { ...object, metadata: { ...object.metadata, annotations: marks } }
  }

  #buildContext(member: MemberCluster, { object }: TestnetSnapshot): BuildContext {
    const { namespace = '' } = object.metadata
    return { namespace, owner: this.#isOwn(member) ? buildOwnerReference(object) : null }
  }

  #isOwn(member: MemberCluster): boolean {
    return member.session === this.#options.own.session
  }
}

async function replaceGenesisMaps(
  { writer, networks: { configMaps } }: MemberCluster,
  maps: readonly KubernetesObject[],
): Promise<void> {
  for (const map of maps) {
    // A genesis is immutable, so an existing one of this name belongs to a removed network.
    const found = configMaps.get(objectKey(map))
    if (found !== undefined) await writer.remove(found)
    configMaps.note(await writer.apply(map, null))
  }
}

/** Ties a genesis ConfigMap of the hub's cluster to its Testnet, as `storage.retention` asks. */
function withHolder(map: KubernetesObject, snapshot: TestnetSnapshot): KubernetesObject {
  const marks = buildHolderMarks(snapshot)
  const annotations = { ...map.metadata.annotations, ...marks.annotations }
  return { ...map, metadata: { ...map.metadata, ...marks, annotations } }
}

/** Applies an object at its cached version. A conflict leads to another reconcile. */
async function applyAtCachedVersion(
  informers: KindInformers,
  { writer }: MemberCluster,
  object: KubernetesObject,
): Promise<void> {
  const found = informers.get(objectKey(object))
  informers.note(await writer.apply(object, found?.metadata ?? null))
}
