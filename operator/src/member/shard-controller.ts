/**
 * The member role's controller of Shards, which turns each Shard of this cluster into a StatefulSet
 * and reports its status. It reads nothing from the hub, so it keeps working while the hub is away.
 * `member-role.ts` connects it to its informers, together with the controller of Faults
 * (`fault-controller.ts`, which injects through `pod-faults.ts`).
 *
 * Unless the Shard is suspended, a reconcile carries out the steps of `planShard`
 * until one ends it, usually the report. `shard-children.ts` applies the StatefulSet, Services and
 * disruption budget, and `shard-disks.ts` grows volumes. `shard-rollout.ts` replaces outdated pods,
 * and `shard-recovery.ts` those whose volume claim was deleted. Both ask for evictions, which the
 * API server checks against the same PodDisruptionBudget as a node drain. `shard-activations.ts`
 * records which validators may still vote from an empty disk.
 *
 * Pods come from a cache that holds a summary of each (`shard-pods.ts`), and `pod-polling.ts`
 * decides when to search them for the reason why one does not start. Ready pods do not show that a
 * shard commits, so `shard-sampler.ts` polls some of the validators; `seat-watch.ts` finds a
 * committee's pods if its members are drawn at random. `exposed-validators.ts` finds the addresses
 * for other clusters, and `shard-places.ts` counts the validators by machine and zone.
 *
 * In a resharding, `resharding-watch.ts` reports a successor's standby, and `drain-watch.ts`
 * submits the hub's signed request and verifies the proofs of the drain. It also submits the cancel
 * after a timeout, so a network can resume without its hub.
 */
import { parseServedDocument, parseServedStatus } from '../api/cluster-object.ts'
import type { Shard } from '../api/shard.ts'
import { ShardStatus } from '../api/testnet-status.ts'
import type { ClusterSession } from '../client/cluster-session.ts'
import { buildSpecRefusedEvent } from '../client/refusal-events.ts'
import type { EventRecorder } from '../client/event-recorder.ts'
import type { KindInformers } from '../client/kind-informers.ts'
import type { OperatorMetrics } from '../client/operator-metrics.ts'
import { StatusThrottle } from '../client/status-throttle.ts'
import type { Writer } from '../client/writer.ts'
import { objectKey, type KubernetesObject } from '../api/kubernetes-object.ts'
import { TESTNET_UID } from '../objects/labels.ts'
import { resolveMaxUnavailable } from '../objects/shard-children.ts'
import { listConditionEvents } from '../plan/kubernetes/conditions.ts'
import {
  type PodProblem,
  findWorstPodProblem,
  podsNotCreatedProblem,
} from '../plan/kubernetes/pod-problem.ts'
import { toShardPlan } from '../plan/network/shard-object.ts'
import type { ReshardingReport } from '../plan/shard/shard-phase.ts'
import { NO_FIGURES, type SeatsReport, type ShardSnapshot } from '../plan/shard/shard-snapshot.ts'
import { isActivated } from '../plan/shard/shard-health.ts'
import {
  pickUrgentShardFields,
  buildShardStatus,
  computeShardConditions,
  buildSuspendedStatus,
} from '../plan/shard/shard-status.ts'
import {
  nextReconcileMs,
  planShard,
  type ShardObservation,
  type ShardStep,
} from '../plan/shard/shard-steps.ts'
import { GenesisTrustCache } from './drain-watch.ts'
import { needsBudgetForNodeDrain } from './machine-drains.ts'
import { NodeAddresses } from './node-addresses.ts'
import { PodPolling } from './pod-polling.ts'
import { FailedCreateEvents } from '../client/failed-create-events.ts'
import { ReshardingWatch } from './resharding-watch.ts'
import { SeatWatch } from './seat-watch.ts'
import { readDisruptionBudgetStatus, hasOutdatedPods } from './set-report.ts'
import { readShardKeys, ShardActivations, type ShardKeysFound } from './shard-activations.ts'
import { type ChildInformers, ShardChildren } from './shard-children.ts'
import { resolveExposedValidators } from './exposed-validators.ts'
import { countByMachineAndZone } from './shard-places.ts'
import { mapPodsToNodes, type Pod, listShardPods } from './shard-pods.ts'
import { addVolumeNode } from './shard-disks.ts'
import { ShardRecovery } from './shard-recovery.ts'
import { replaceOutdatedPods } from './shard-rollout.ts'
import { ShardSampler } from './shard-sampler.ts'

export interface ShardControllerOptions {
  readonly session: ClusterSession
  readonly informers: ChildInformers & Readonly<Record<'shards' | 'pods', KindInformers>>
  readonly events: EventRecorder
  readonly metrics: OperatorMetrics
  readonly defaultImage: string
  readonly programs?: boolean
  /** Asks for another reconciliation of a Shard. */
  readonly wake: (key: string) => void
}

const MANAGER = 'shardnet-member'
const POLL_PAUSE_MS_MIN = 500
const START_MS = 30_000

export class ShardController {
  readonly #options: ShardControllerOptions
  readonly #writer: Writer
  readonly #activations: ShardActivations
  readonly #children: ShardChildren
  readonly #samplers = new Map<string, ShardSampler>()
  readonly #throttle = new StatusThrottle()
  readonly #polling = new Map<string, PodPolling>()
  readonly #recoveries = new Map<string, ShardRecovery>()
  readonly #watches = new Map<string, ReshardingWatch>()
  readonly #trusts = new GenesisTrustCache()
  readonly #seats = new SeatWatch(this.#trusts)
  readonly #failedCreates: FailedCreateEvents
  readonly #nodeAddresses: NodeAddresses

  constructor(options: ShardControllerOptions) {
    this.#options = options
    const { client } = options.session
    this.#writer = options.session.writer(MANAGER)
    this.#activations = new ShardActivations(client, this.#writer)
    this.#children = new ShardChildren({ ...options, client, writer: this.#writer })
    this.#failedCreates = new FailedCreateEvents(client, 'StatefulSet')
    this.#nodeAddresses = new NodeAddresses(client)
  }

  /** Observes a Shard and carries out the steps of `planShard`, one at a time. */
  async reconcile(key: string): Promise<number | null> {
    const object = this.#options.informers.shards.get(key)
    if (object === undefined || object.metadata.deletionTimestamp !== undefined) {
      this.#forgetPods(key)
      this.#seats.forget(key)
      this.#throttle.forget(key)
      this.#children.forget(key)
      return null
    }
    const shard = parseServedDocument(object)
    if (shard === null) await this.#options.events.report(object, buildSpecRefusedEvent(object))
    if (shard?.kind !== 'Shard') return null
    if (awaitsAdoption(object, shard)) return null
    if (shard.spec.suspend === true) return this.#suspend(object, shard)
    const run = await this.#begin(object, shard)
    for (;;) {
      const observed = this.#observe(run)
      const step = planShard(observed)
      const againMs = await this.#carryOut(step, run, observed)
      if (againMs !== null) return Math.min(againMs, run.watch.dueInMs)
      run.done.add(step.kind)
    }
  }

  #forgetPods(key: string): void {
    for (const known of [this.#samplers, this.#polling, this.#recoveries, this.#watches])
      known.delete(key)
  }

  /** Scales the StatefulSet to zero, which keeps its claims. No validator is asked meanwhile. */
  async #suspend(object: KubernetesObject, shard: Shard): Promise<null> {
    this.#forgetPods(objectKey(object))
    const before = parseServedStatus(ShardStatus, object)
    await this.#children.apply(object, shard, before)
    const { generation = 0 } = object.metadata
    const set = this.#children.setReport(object)
    const status = buildSuspendedStatus({ shard, set, before }, { generation, nowMs: Date.now() })
    if (status.phase !== before.phase || before.observedGeneration !== generation)
      this.#options.informers.shards.note(await this.#writer.applyStatus(object, status))
    return null
  }

  /**
   * Gathers the state for one reconcile of a Shard. Its key Secret is read again only when it is
   * due and not all validators are ready: a running validator has its keys, and a restarted one
   * mounts them anew.
   */
  async #begin(object: KubernetesObject, shard: Shard): Promise<Run> {
    const before = parseServedStatus(ShardStatus, object)
    const polling = this.#ensurePolling(object, shard)
    const set = this.#children.setReport(object)
    // This comes first, so that a drain is cancelled in time even if the API server refuses
    // everything else.
    const watch = this.#ensureWatch(object)
    if (before.activated === true || (set?.ready ?? 0) > 0)
      await this.#seats.follow(objectKey(object), shard)
    const seats = this.#seats.currentSeats(shard, before)
    const heirs = this.#seats.findFirstCommittee(shard)
    const resharding = watch.advance(shard, { ...before, ...seats }, set?.ready ?? 0, heirs)
    const { client } = this.#options.session
    let keys: ShardKeysFound | null = null
    if (before.activated === true && isActivated({ shard, set })) polling.hasKeys = true
    else if (polling.dueInMs <= 0) {
      keys = await readShardKeys(client, object)
      polling.hasKeys = keys !== null
    }
    const { namespace = '' } = object.metadata
    const pods = listShardPods(this.#options.informers.pods, namespace, toShardPlan(shard))
    const hadSet = set !== null
    const found = { object, shard, before, polling, keys, hadSet, pods, watch, resharding }
    return { ...found, seats, done: new Set(), refused: null }
  }

  #ensureWatch(object: KubernetesObject): ReshardingWatch {
    const key = objectKey(object)
    const { namespace = '' } = object.metadata
    const wake = (): void => this.#options.wake(key)
    const options = { namespace, trusts: this.#trusts, wake }
    const watch = this.#watches.get(key) ?? new ReshardingWatch(options)
    this.#watches.set(key, watch)
    return watch
  }

  #ensurePolling(object: KubernetesObject, { spec }: Shard): PodPolling {
    const key = objectKey(object)
    const polling = this.#polling.get(key) ?? new PodPolling(spec.ordinals.count)
    this.#polling.set(key, polling)
    return polling
  }

  #observe({ object, shard, before, polling, keys, hadSet, done }: Run): ShardObservation {
    const found = this.#children.set(object)
    const set = this.#children.setReport(object)
    if (set !== null) polling.recordReadiness(set.ready)
    return {
      shard,
      before,
      set,
      hadSet,
      done,
      hasOutdatedPods: found !== undefined && hasOutdatedPods(found),
      hasKeys: polling.hasKeys,
      activations: keys?.activations,
      arePodsDue: polling.dueInMs <= 0,
      ageMs: Date.now() - Date.parse(object.metadata.creationTimestamp ?? ''),
      programs: this.#options.programs,
      defaultImage: this.#children.defaultImage(object, shard, before),
    }
  }

  /**
   * Carries out one planned step of a Shard's reconcile. Returns the requeue delay if the step ends
   * the reconcile, or else null.
   */
  async #carryOut(step: ShardStep, run: Run, observed: ShardObservation): Promise<number | null> {
    const { object, shard, before, keys } = run
    switch (step.kind) {
      case 'setActivations':
        if (keys !== null) await this.#activations.set(keys, shard, step.activations)
        return 0
      case 'wait':
        return step.ms
      case 'applyChildren':
      case 'completeChildren':
        run.refused = await this.#children.apply(object, shard, before)
        return null
      case 'rollOut':
        await this.#rollOut(run)
        return null
      case 'inspectPods':
        await this.#inspectPods(run)
        return null
      case 'recover':
        await this.#recover(run)
        return null
      case 'closeActivations':
        await this.#activations.close(object, shard)
        return null
      case 'report':
        return this.#report(run, await this.#takeSnapshot(run, observed, step.problem))
    }
  }

  async #rollOut({ object, shard }: Run): Promise<void> {
    const { pods, statefulSets: sets } = this.#options.informers
    const parts = { writer: this.#writer, pods, sets }
    await replaceOutdatedPods(object, shard, {
      ...parts,
      budget: this.#children.budget(object, shard),
    })
  }

  async #inspectPods(run: Run): Promise<void> {
    const { object, shard, before, polling, pods } = run
    if (before.activated !== true) {
      const keys = run.keys ?? (await readShardKeys(this.#options.session.client, object))
      const ready = pods.filter((pod) => pod.areContainersReady).map((pod) => pod.metadata.name)
      if (keys !== null) await this.#activations.closeReady(new Set(ready), keys, shard)
    }
    polling.recordInspection(await this.#podProblem(run), pods.length)
  }

  async #recover({ object, shard, pods, done }: Run): Promise<void> {
    const set = this.#children.set(object)
    if (set === undefined || set.metadata.deletionTimestamp !== undefined) return
    const { informers, events } = this.#options
    const parts = { writer: this.#writer, claims: informers.claims, pods: informers.pods, events }
    const recovery = this.#recoveries.get(objectKey(object)) ?? new ShardRecovery(parts)
    this.#recoveries.set(objectKey(object), recovery)
    const inspected = done.has('inspectPods') ? pods : []
    const unready = [...mapPodsToNodes(inspected.filter((pod) => !pod.areContainersReady)).keys()]
    const committees = this.#seats.listFixedCommittees(shard)
    await recovery.advance({ object, shard, set, committees }, unready)
  }

  async #podProblem({ object, polling, pods }: Run): Promise<PodProblem | null> {
    const count = pods.length
    const { claims } = this.#options.informers
    const reports = await Promise.all(
      pods.map((pod) => addVolumeNode(pod, claims, this.#nodeAddresses)),
    )
    const problem = findWorstPodProblem(reports, Date.now(), polling.calmMs)
    const set = this.#children.set(object)
    if (set === undefined) return problem
    const { replicas = 0 } = (set['spec'] ?? {}) as { replicas?: number }
    if (problem !== null || count >= replicas || !polling.isStuckAt(count)) return problem
    const refusal = await this.#failedCreates.findLatest(set.metadata)
    return refusal === null ? null : podsNotCreatedProblem(refusal)
  }

  /** Collects the data for a Shard's status, including that from its validators and nodes. */
  async #takeSnapshot(
    { object, shard, before, polling, pods, refused, resharding, seats }: Run,
    { set, defaultImage }: ShardObservation,
    problem: PodProblem | null,
  ): Promise<ShardSnapshot> {
    if (set === null || isActivated({ shard, set })) polling.clearProblem()
    // Validators that cannot reach each other never become ready, and have to be asked why.
    const isUp = before.activated === true || (set?.ready ?? 0) > 0 || pods.some(isOverdue)
    const { session, informers } = this.#options
    const { client } = session
    const machines = mapPodsToNodes(pods)
    const sources = { nodes: this.#nodeAddresses, services: informers.services, polling, machines }
    const exposedValidators = await resolveExposedValidators(
      shard,
      this.#children.set(object),
      sources,
    )
    const recovery = this.#recoveries.get(objectKey(object))
    const sampler =
      this.#samplers.get(objectKey(object)) ?? new ShardSampler(object.metadata.namespace ?? '')
    this.#samplers.set(objectKey(object), sampler)
    const observed = isUp
      ? await sampler.observe({ shard, set, before, seats }, pods)
      : { figures: NO_FIGURES, polls: null }
    // A part without a budget borrows one for a lost disk as it does for a drain.
    const mayBorrow = resolveMaxUnavailable(shard) === 0 || before.draining === true
    const isBorrowing = mayBorrow && recovery?.needsBudget === true
    return {
      shard,
      set,
      before,
      defaultImage,
      resharding,
      seats,
      // Only a Shard in the hub's own cluster can have its Testnet as owner.
      remoteCluster: object.metadata.ownerReferences?.some(({ kind }) => kind === 'Testnet')
        ? undefined
        : (shard.spec.cluster ?? undefined),
      podProblem:
        problem ??
        polling.podProblem ??
        refused ??
        (exposedValidators === null ? EXPOSED_ADDRESSES_UNKNOWN : null),
      ...observed,
      recovery: recovery?.phase ?? null,
      exposedValidators: exposedValidators ?? before.exposedValidators ?? [],
      places: await countByMachineAndZone(shard, before, machines, this.#nodeAddresses),
      isDraining:
        isBorrowing || (await needsBudgetForNodeDrain(shard, before, { client, machines })),
    }
  }

  /** Writes a Shard's status if that is due, and an Event for each condition that changed. */
  async #report({ object, shard, before, polling }: Run, snapshot: ShardSnapshot): Promise<number> {
    const key = objectKey(object)
    const { generation = 0 } = object.metadata
    const budget = this.#children.budget(object, shard)
    const budgetReport =
      budget === undefined ? null : readDisruptionBudgetStatus(budget, resolveMaxUnavailable(shard))
    const status = buildShardStatus(snapshot, budgetReport, { generation, nowMs: Date.now() })
    const due = { podsInMs: polling.dueInMs, lookupInMs: polling.lookupAgainMs }
    const pollInMs = Math.max(POLL_PAUSE_MS_MIN, this.#samplers.get(key)?.dueInMs ?? Infinity)
    const againMs = Math.min(nextReconcileMs(snapshot, due), pollInMs)
    const dueMs = this.#throttle.dueInMs(key, {
      before,
      after: status,
      significantFields: pickUrgentShardFields,
    })
    if (dueMs === null) return againMs
    if (dueMs > 0) return Math.min(againMs, dueMs)
    this.#options.informers.shards.note(await this.#writer.applyStatus(object, status))
    this.#throttle.wrote(key)
    for (const event of listConditionEvents(
      before.conditions ?? [],
      computeShardConditions(snapshot),
    )) {
      // The Testnet reports the events of a start or a resumption.
      if (event.type === 'Warning' || (before.activated === true && before.suspended !== true))
        await this.#options.events.report(object, event)
    }
    return againMs
  }
}

/**
 * Whether a Shard of the hub's own cluster has lost its owner, as one that was restored has.
 * Nothing is started or replaced for it until a Testnet has checked the volumes and adopted it.
 */
function awaitsAdoption({ metadata }: KubernetesObject, { spec }: Shard): boolean {
  const isFromHub = metadata.annotations?.[TESTNET_UID] !== undefined
  return isFromHub && spec.cluster === undefined && metadata.ownerReferences === undefined
}

/** Whether a pod has had the time to become ready, and nothing keeps its container from running. */
function isOverdue({ metadata, machine, status }: Pod): boolean {
  const ageMs = Date.now() - Date.parse(metadata.creationTimestamp ?? '')
  return machine !== undefined && status === undefined && ageMs >= START_MS
}

/** The state of one reconciliation of a Shard. */
interface Run {
  readonly object: KubernetesObject
  readonly shard: Shard
  readonly before: ShardStatus
  readonly polling: PodPolling
  /** The Shard's key Secret; null if it was not read in this reconcile, or does not exist. */
  readonly keys: ShardKeysFound | null
  readonly hadSet: boolean
  /** The Shard's pods when the reconciliation began. */
  readonly pods: readonly Pod[]
  readonly watch: ReshardingWatch
  readonly resharding: ReshardingReport
  readonly seats: SeatsReport
  readonly done: Set<ShardStep['kind']>
  /** The API server's refusal of one of the Shard's objects, which does not stop the others. */
  refused: PodProblem | null
}

const EXPOSED_ADDRESSES_UNKNOWN: PodProblem = {
  reason: 'ExposedAddressesUnknown',
  message:
    'Other clusters cannot reach this shard: the operator may not read nodes. ' +
    'Install its chart here with --set exposeValidators=true.',
}
