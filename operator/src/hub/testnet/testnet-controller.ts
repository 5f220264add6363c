/**
 * Reconciles a Testnet in the hub. A pass takes a snapshot from the caches, asks `planHub` for
 * actions, carries them out, and repairs the objects of the testnet's networks. A pass that took
 * actions usually leaves the status to the next one, which sees their effect. An action that an API
 * server refuses does not stop those that do not depend on it.
 *
 * `ledger-keeper.ts` comes first, and takes over a ledger that was retained or copied.
 * `hub-actions.ts` executes the actions, such as writing a Shard with its key Secret.
 * `network-reconciler.ts` keeps the objects that a whole network needs in each cluster: its
 * genesis, NetworkPolicy and address books. A generation is recorded in its first genesis ConfigMap
 * before any of its Shards is applied. The record of a resharding's attempt and the mark of a
 * generation's removal are annotations of that same object, and both are written conditionally on
 * the version that the plan saw. So if one leader plans the mark and another an attempt from the
 * same version, only one of the two is written.
 *
 * `program-setup.ts` runs the Job whose files are the genesis of a program, which has no RPC node.
 * `cut-checker.ts` runs the Job that checks a successor's inherited state. `rpc-nodes.ts` keeps the
 * RPC node in the hub's cluster. Its pod template names no generation, so that the pod can outlast
 * a resharding; the generations are in a ConfigMap (`rpc-description.ts`). `rpc-node-reports.ts`
 * polls the node in the background, for the condition `Ready` and the removal of a predecessor.
 *
 * Owner references do not reach other clusters, so a Testnet that uses a named Cluster has a
 * finalizer. One that has used none has no finalizer, and can be deleted without an operator.
 */
import { parseServedDocument } from '../../api/cluster-object.ts'
import type { TestnetStatus } from '../../api/testnet-status.ts'
import { objectKey, type KubernetesObject } from '../../api/kubernetes-object.ts'
import { LABEL } from '../../objects/labels.ts'
import {
  listConditionEvents,
  mergeConditions,
  truncateConditionMessage,
} from '../../plan/kubernetes/conditions.ts'
import { type Blocker, type HubPlan, planHub } from '../../plan/testnet/hub-plan.ts'
import type { NetworkPlan } from '../../plan/network/network-plan.ts'
import type { ObservedTestnet } from '../../plan/network/observed.ts'
import type { ShardPlan } from '../../plan/network/shard-plan.ts'
import { computeTestnetConditions } from '../../plan/status/testnet-conditions.ts'
import { describeStandstill, type Standstill } from '../../plan/testnet/takeover.ts'
import { listTestnetEvents } from '../../plan/testnet/testnet-events.ts'
import {
  resolveValidatorImage,
  computeTestnetRequeueMs,
  pickUrgentTestnetFields,
  computeTestnetStatus,
} from '../../plan/status/testnet-status.ts'
import { listUsedClusters } from '../../plan/network/used-clusters.ts'
import { listActiveFaults } from '../faults/active-faults.ts'
import { areAllClustersProbed } from '../clusters/cluster-controller.ts'
import { Attempts } from '../clusters/attempts.ts'
import { withOwnerKeyProblems } from '../keys/drain-orders.ts'
import type { EventRecorder } from '../../client/event-recorder.ts'
import { buildSpecRefusedEvent } from '../../client/refusal-events.ts'
import { FailedCreateEvents } from '../../client/failed-create-events.ts'
import type { KindInformers } from '../../client/kind-informers.ts'
import type { PodEvictions } from '../loads/pod-evictions.ts'
import { CutChecker } from './cut-checker.ts'
import { withDeletedClaims } from './deleted-claims.ts'
import { GenesisCache } from '../keys/genesis-cache.ts'
import { HubActions } from './hub-actions.ts'
import { ProgramSetup } from './program-setup.ts'
import { LedgerKeeper } from './ledger-keeper.ts'
import { findLockout } from './lockout.ts'
import { hasPodsOfEarlierTestnet } from './older-validators.ts'
import {
  type HubInformers,
  readRecordedNetworkId,
  type TestnetSnapshot,
  takeTestnetSnapshot,
} from '../clusters/hub-snapshot.ts'
import { IdleWatch } from '../clusters/idle-watch.ts'
import type { KeyCoordinatorOptions } from '../keys/key-coordinator.ts'
import { KeyCoordinators } from '../keys/key-coordinators.ts'
import type { MemberCluster, MemberClusters } from '../clusters/member-clusters.ts'
import { NetworkReconciler } from './network-reconciler.ts'
import { readRootSecret } from '../keys/root-secret.ts'
import { buildStatusRpcVolume } from './rpc-volume.ts'
import type { RpcNodeReports } from './rpc-node-reports.ts'
import {
  buildStatusEndpoints,
  reconcileRpcNode,
  diagnoseRpcNode,
  withRpcReport,
} from './rpc-nodes.ts'
import { CapacityTracker } from '../clusters/capacity-tracker.ts'
import { StatusThrottle } from '../../client/status-throttle.ts'
import type { Writer } from '../../client/writer.ts'

export interface TestnetControllerOptions {
  readonly informers: HubInformers
  readonly members: MemberClusters
  readonly jobs: KindInformers
  readonly evictions: PodEvictions
  readonly writer: Writer
  readonly events: EventRecorder
  readonly defaultImage: string
  readonly programs?: boolean
  readonly cacheFolder: string
  readonly rpcReports: RpcNodeReports
  readonly addressOf?: KeyCoordinatorOptions['addressOf']
}

/** The finalizer that keeps a Testnet until nothing of it is left in other clusters. */
const FINALIZER = 'shardnet.dev/testnet'
const SOON_MS = 2_000
/** The poll interval while a Testnet waits for a Secret or claims, which the hub does not watch. */
const LOOK_AGAIN_MS = 5_000
const TOOK_OVER = {
  type: 'Normal',
  reason: 'TookOver',
  action: 'Restore',
  note: 'The ledger that was found under this name goes on, with its keys and volumes.',
} as const

export class TestnetController {
  readonly #options: TestnetControllerOptions
  readonly #actions: HubActions
  readonly #networks: NetworkReconciler
  readonly #keys: KeyCoordinators
  readonly #cuts: CutChecker
  readonly #setup: ProgramSetup
  readonly #ledger: LedgerKeeper
  readonly #refusedSets: FailedCreateEvents
  readonly #throttle = new StatusThrottle()
  readonly #idle = new IdleWatch()
  readonly #capacity = new CapacityTracker()

  constructor(options: TestnetControllerOptions) {
    this.#options = options
    const { cacheFolder, addressOf } = options
    const { own } = options.members
    this.#keys = new KeyCoordinators({
      own,
      addressOf,
      publish: (next, snapshot) => this.#networks.publish(next, snapshot),
    })
    const genesisCache = new GenesisCache(own, cacheFolder, this.#keys)
    this.#networks = new NetworkReconciler({ own, genesisCache })
    this.#actions = new HubActions({ own, genesisCache, networks: this.#networks })
    this.#ledger = new LedgerKeeper({ own, jobs: options.jobs, actions: this.#actions })
    const { session } = own
    const failedCreates = new FailedCreateEvents(session.client, 'Job')
    this.#refusedSets = new FailedCreateEvents(session.client, 'StatefulSet')
    this.#cuts = new CutChecker({ ...options, session, failedCreates }, this.#networks)
    this.#setup = new ProgramSetup({ ...options, session, failedCreates }, genesisCache)
  }

  async reconcile(key: string): Promise<number | null> {
    const { informers, members } = this.#options
    const object = informers.testnets.get(key)
    if (object === undefined) {
      this.#throttle.forget(key)
      this.#capacity.forget(key)
      this.#keys.forget(key)
      this.#ledger.forget(key)
      this.#options.rpcReports.forget(key)
      await this.#networks.removeOrphansOfRemoved(this.#listMembers(key), splitObjectKey(key))
      return null
    }
    const isDeleted = object.metadata.deletionTimestamp !== undefined
    const finalizers = object.metadata.finalizers ?? []
    if (isDeleted && !finalizers.includes(FINALIZER)) return null
    const desired = parseServedDocument(object)
    if (desired === null) await this.#options.events.report(object, buildSpecRefusedEvent(object))
    if (desired?.kind !== 'Testnet') return null
    if (!areAllClustersProbed(object, this.#options)) return SOON_MS
    const sources = { informers, members, idle: this.#idle }
    const cached = takeTestnetSnapshot(object, desired, sources, Date.now())
    const settlement = await this.#ledger.settle(cached)
    if (settlement.kind === 'wait') return this.#standStill(cached, settlement.standstill)
    if (settlement.kind === 'tookOver') await this.#options.events.report(object, TOOK_OVER)
    if (settlement.kind !== 'settled') return SOON_MS
    const settled = this.#keys.observe({ ...cached, identity: settlement.identity })
    return this.#advance(await withDeletedClaims(withRpcReport(settled, this.#options)))
  }

  /** Plans a Testnet that is tied to its ledger, carries out the actions, and reports. */
  async #advance(snapshot: TestnetSnapshot): Promise<number | null> {
    const { object } = snapshot
    const { members } = this.#options
    const isDeleted = snapshot.hub.observed.isDeleted === true
    if (!isDeleted && (await this.#setFinalizer(snapshot))) return SOON_MS
    if (snapshot.orphans.length > 0) return this.#removeOrphans(snapshot)
    if (await hasPodsOfEarlierTestnet(members.own.session.client, snapshot)) return SOON_MS
    const attempts = new Attempts()
    await this.#networks.removeOrphans(snapshot, attempts)
    const hub = await this.#plan(snapshot)
    if (!isDeleted && hub.actions.length > 0 && isStatusOutdated(snapshot, hub.plan)) {
      await this.#report(object, snapshot, hub)
    }
    // Clients go over to another network before the one that they use is removed.
    await attempts.run(null, () => reconcileRpcNode(snapshot, hub.plan, this.#options))
    await this.#carryOut(hub, snapshot, attempts)
    if (hub.plan.ending === null) await this.#restore(hub, snapshot, attempts)
    const keysMs = await this.#keys.advance(snapshot, hub.plan, attempts)
    const cutMs = await this.#cuts.advance(snapshot, hub.plan, attempts)
    await attempts.run(null, () => this.#ledger.recordStartedSets(snapshot))
    if (attempts.blockers.length > 0) {
      await this.#report(object, snapshot, {
        ...hub,
        blockers: [...attempts.blockers, ...hub.blockers],
      })
    }
    attempts.throwFirst()
    if (isDeleted && snapshot.hub.observed.generations.length === 0) {
      await this.#removeFinalizer(object)
      this.#networks.noteRemoved(object)
      return null
    }
    // The next reconciliation observes what these actions changed, and reports it.
    if (hub.actions.length === 0)
      return Math.min(keysMs, cutMs, await this.#report(object, snapshot, hub))
    if (isWaitingForRemovals(hub, snapshot)) await this.#report(object, snapshot, hub)
    return SOON_MS
  }

  /**
   * Reports why a Testnet does nothing. A deleted one has nothing to clean up, and must not touch
   * what it found.
   */
  async #standStill(snapshot: TestnetSnapshot, standstill: Standstill): Promise<number | null> {
    const { object, before } = snapshot
    const { generation = 0, deletionTimestamp } = object.metadata
    await this.#ledger.removeCopiedAddresses(snapshot)
    if (deletionTimestamp !== undefined) {
      await this.#removeFinalizer(object)
      return null
    }
    const { state, conditions: updates } = describeStandstill(standstill)
    const old = before.conditions ?? []
    const conditions = [...mergeConditions(old, updates, generation, Date.now())]
    const message = truncateConditionMessage(standstill.message)
    const status = { ...before, observedGeneration: generation, state, message, conditions }
    const waitMs = await this.#write(object, before, status)
    for (const event of listConditionEvents(old, updates))
      await this.#options.events.report(object, event)
    return Math.min(waitMs, standstill.isStalled ? LOOK_AGAIN_MS : SOON_MS)
  }

  async #removeFinalizer(object: KubernetesObject): Promise<void> {
    const others = (object.metadata.finalizers ?? []).filter((each) => each !== FINALIZER)
    await this.#options.writer.setFinalizers(object, others)
  }

  /**
   * Sets the finalizer only while a testnet uses other clusters, which owner references do not
   * reach. Without it a namespace can be deleted with no operator. Returns whether it wrote.
   */
  async #setFinalizer({ object, desired, hub }: TestnetSnapshot): Promise<boolean> {
    const { finalizers = [] } = object.metadata
    const isSet = finalizers.includes(FINALIZER)
    const isRemote = [...listUsedClusters(desired, hub.placed)].some((name) => name !== null)
    // The finalizer stays until an older generation's objects in other clusters are gone.
    if (isSet === isRemote || (isSet && hub.observed.generations.length > 1)) return false
    const others = finalizers.filter((each) => each !== FINALIZER)
    await this.#options.writer.setFinalizers(object, isRemote ? [...others, FINALIZER] : others)
    return true
  }

  async #carryOut(hub: HubPlan, snapshot: TestnetSnapshot, attempts: Attempts): Promise<void> {
    let unrecorded: number | null = null
    for (const action of hub.actions) {
      // No Shard is applied for a generation that is not recorded.
      if (action.kind === 'applyShard' && action.shard.network.generation === unrecorded) continue
      if (action.kind === 'createNetwork' && action.network.predecessor === undefined)
        await this.#announce(snapshot, action.network)
      const cluster = 'shard' in action ? action.shard.cluster : null
      const step = (): Promise<void> => this.#actions.carryOut(action, snapshot, hub.plan, attempts)
      const isDone = await attempts.run(cluster, step)
      if (action.kind === 'createNetwork' && !isDone) unrecorded = action.network.generation
    }
  }

  /**
   * Lists the connected member clusters in the namespace of a testnet's key, any of which it may
   * have used.
   */
  #listMembers(key: string): readonly MemberCluster[] {
    const { informers, members } = this.#options
    const { namespace } = splitObjectKey(key)
    return informers.clusters
      .all()
      .filter(({ metadata }) => metadata.namespace === namespace)
      .flatMap((cluster) => members.get(objectKey(cluster)) ?? [])
  }

  /**
   * Plans a testnet. A new generation or a resharding also needs the root Secret, which has the
   * last generation number and the owner's key.
   */
  async #plan(snapshot: TestnetSnapshot): Promise<HubPlan> {
    const key = objectKey(snapshot.object)
    const planned = (observed: ObservedTestnet, setup: Blocker | null = null): HubPlan => {
      const clusters = this.#capacity.withOthersUsage(key, snapshot.clusters)
      const hub = planHub(snapshot.desired, { ...snapshot.hub, clusters, observed, setup })
      this.#capacity.reserve(key, hub, observed)
      return hub
    }
    const hub = planned(snapshot.hub.observed)
    const isCreating = hub.actions.some(({ kind }) => kind === 'createNetwork')
    if (!isCreating && hub.plan.resharding?.phase !== 'standby') return hub
    const root = await readRootSecret(this.#options.members.own.session.client, snapshot.object)
    const observed = withOwnerKeyProblems(snapshot.hub.observed, snapshot, root?.secret ?? null)
    const numbered = { ...observed, lastGeneration: root?.retired ?? 0 }
    const next = planned(numbered)
    const { program } = snapshot.desired.spec
    const creation = next.actions.find((action) => action.kind === 'createNetwork')
    if (program === undefined || creation === undefined) return next
    return planned(numbered, await this.#setup.advance(creation.network, program, snapshot))
  }

  /**
   * Restores a testnet's keys, genesis and address books in its clusters, where they were deleted
   * or changed.
   */
  async #restore(hub: HubPlan, snapshot: TestnetSnapshot, attempts: Attempts): Promise<void> {
    const { sets, cutCheck } = hub.plan
    for (const network of new Set(sets.map((set) => set.network)))
      await this.#actions.refresh(network, snapshot, sets, attempts)
    // The check of a cut still calls the predecessor, which is no longer among the sets.
    const checked = cutCheck?.held?.from.network
    if (checked !== undefined) await this.#actions.refreshOwnAddresses(checked, snapshot, attempts)
    for (const shard of snapshot.shards) {
      const isMissing = shard.status.conditions?.some(
        ({ type, status, reason }) =>
          type === 'Degraded' && status === 'True' && reason === 'KeysMissing',
      )
      if (isMissing === true && shard.member.isReachable) {
        await attempts.run(shard.member.name, () => this.#actions.restoreKeys(shard, snapshot))
      }
    }
  }

  /**
   * Deletes the Shards that an earlier testnet of the same name left in a cluster that was
   * unreachable then.
   */
  async #removeOrphans({ orphans }: TestnetSnapshot): Promise<number> {
    for (const { object, member } of orphans) {
      if (object.metadata.deletionTimestamp === undefined && member.isReachable) {
        await member.writer.remove(object, true)
      }
    }
    return SOON_MS
  }

  async #announce({ object, hub }: TestnetSnapshot, network: NetworkPlan): Promise<void> {
    const older = hub.observed.generations.at(-1)
    if (older === undefined || older.ceremony !== undefined) {
      const note = `Generation ${network.generation} is being created (shards: ${network.shards}, validators in each: ${network.validatorsPerShard}).`
      const event = { type: 'Normal', reason: 'Creating', action: 'Create', note } as const
      return this.#options.events.report(object, event)
    }
    const { generation } = older.network
    await this.#options.events.report(object, {
      type: 'Warning',
      reason: 'Recreating',
      action: 'Recreate',
      note:
        older.isEnding === true
          ? `A new, empty generation of the network is being created: the removal of generation ${generation} had begun.`
          : `A new, empty generation of the network replaces generation ${generation} once it is ready: ` +
            'the ledger is not carried over.',
    })
  }

  async #report(
    object: KubernetesObject,
    snapshot: TestnetSnapshot,
    hub: HubPlan,
  ): Promise<number> {
    const { generation = 0, namespace = '' } = object.metadata
    const nowMs = Date.now()
    const { network } = hub.plan
    const reports = snapshot.shards.map(({ plan, status, object: { metadata } }) => {
      const ageMs = nowMs - Date.parse(metadata.creationTimestamp ?? '')
      return { plan, status, isReported: status.observedGeneration === metadata.generation, ageMs }
    })
    const isWanted = ({ plan }: { readonly plan: ShardPlan }): boolean =>
      plan.network.generation === network.generation
    const seen = {
      desired: snapshot.desired,
      hub,
      shards: reports.filter(isWanted),
      before: snapshot.before,
    }
    const statusSnapshot = {
      ...seen,
      older: reports.filter((each) => !isWanted(each)),
      clusters: snapshot.clusters,
      keyProblem: this.#keys.findProblem(snapshot),
      rpcProblem: await diagnoseRpcNode(object, this.#options.informers, this.#refusedSets),
      rpcReport: snapshot.rpcReport,
      lockout: await findLockout(snapshot, this.#options.members.own),
      hubCluster: snapshot.clusters.find(
        ({ member }) => member?.session === this.#options.members.own.session,
      )?.name,
      faults: listActiveFaults(object, this.#options.informers.faults.all()),
      networkId: readRecordedNetworkId(
        hub.plan.serving,
        namespace,
        this.#options.members.own.networks.configMaps,
      ),
      stoppedAtMs: snapshot.hub.observed.generations.find(
        (each) => each.network.generation === hub.plan.serving.generation,
      )?.attempt?.stoppedAtMs,
      image: resolveValidatorImage(seen, this.#options.defaultImage),
      nowMs,
    }
    const updates = computeTestnetConditions(statusSnapshot)
    const old = snapshot.before.conditions ?? []
    const conditions = mergeConditions(old, updates, generation, nowMs)
    const status: TestnetStatus = {
      observedGeneration: generation,
      ...computeTestnetStatus(statusSnapshot),
      ...buildStatusEndpoints(snapshot, hub.plan, this.#options),
      ...buildStatusRpcVolume(snapshot, hub.plan, this.#options.informers),
      conditions: [...conditions],
    }
    const waitMs = await this.#write(object, snapshot.before, status)
    const change = { before: snapshot.before, after: status }
    const events = listTestnetEvents(snapshot.desired, snapshot.hub.observed, change)
    for (const event of [...listConditionEvents(old, updates), ...events])
      await this.#options.events.report(object, event)
    // A Job does not change when its pod cannot start.
    const isSettingUp = snapshot.desired.spec.program !== undefined && reports.length === 0
    const setupMs = isSettingUp && hub.plan.ending === null ? LOOK_AGAIN_MS : Infinity
    return Math.min(computeTestnetRequeueMs(snapshot.desired, conditions), waitMs, setupMs)
  }

  /**
   * Writes a Testnet's status: at once for significant changes, and throttled if only measurements
   * changed.
   */
  async #write(
    object: KubernetesObject,
    before: TestnetStatus,
    after: TestnetStatus,
  ): Promise<number> {
    const key = objectKey(object)
    const dueMs = this.#throttle.dueInMs(key, {
      before,
      after,
      significantFields: pickUrgentTestnetFields,
    })
    if (dueMs !== 0) return dueMs ?? Number.POSITIVE_INFINITY
    const { informers, writer } = this.#options
    informers.testnets.note(await writer.applyStatus(object, after))
    this.#throttle.wrote(key)
    return Number.POSITIVE_INFINITY
  }

  /** The `namespace/name` of the testnet that an object belongs to, or null. */
  static keyOf({ metadata }: KubernetesObject): string | null {
    const testnet = metadata.labels?.[LABEL.testnet]
    return testnet === undefined ? null : `${metadata.namespace ?? ''}/${testnet}`
  }
}

/**
 * Whether a Testnet's status describes an older spec, another serving generation, or another reason
 * for ending than the plan. It is then written before acting, because a large genesis takes minutes
 * and a removal destroys the evidence of its cause.
 */
function isStatusOutdated(
  { object, before }: TestnetSnapshot,
  { serving, ending }: HubPlan['plan'],
): boolean {
  return (
    before.observedGeneration !== object.metadata.generation ||
    (before.ended ?? null) !== ending ||
    (ending === null && before.generation !== serving.generation)
  )
}

/**
 * Whether a testnet's plan only awaits the deletion of Shards, which must not hold back its status.
 */
function isWaitingForRemovals({ plan, actions }: HubPlan, { hub }: TestnetSnapshot): boolean {
  const sets = hub.observed.generations.flatMap(({ shards }) => shards)
  const going = new Set(sets.filter(({ isGoing }) => isGoing).map((set) => set.plan))
  const isWaiting = actions.every((each) => each.kind === 'removeShard' && going.has(each.shard))
  return plan.ending === null && isWaiting
}

function splitObjectKey(key: string): { readonly namespace: string; readonly name: string } {
  const [namespace = '', name = ''] = key.split('/')
  return { namespace, name }
}
