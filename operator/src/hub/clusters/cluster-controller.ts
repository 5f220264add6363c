import { once } from 'node:events'
import { parseServedStatus } from '../../api/cluster-object.ts'
import { ClusterStatus, ShardStatus } from '../../api/testnet-status.ts'
import { objectKey, type KubernetesObject } from '../../api/kubernetes-object.ts'
import {
  mergeConditions,
  formatApiTimestamp,
  findChangedConditions,
  type ConditionUpdate,
} from '../../plan/kubernetes/conditions.ts'
import { isStatusStale } from '../../plan/status/staleness.ts'
import { errorMessage } from '../../common/error-message.ts'
import {
  ABANDON_CLUSTER,
  CLUSTER_FINALIZER,
  isClusterFinalized,
  listTestnetsUsingCluster,
} from './cluster-finalizer.ts'
import type { EventRecorder } from '../../client/event-recorder.ts'
import type { KindInformers } from '../../client/kind-informers.ts'
import type { HubSources } from './hub-snapshot.ts'
import type { MemberCluster, MemberClusters } from './member-clusters.ts'
import { isApiError } from '../../client/api-error.ts'
import type { Writer } from '../../client/writer.ts'

export interface ClusterControllerOptions {
  readonly clusters: KindInformers
  readonly testnets: KindInformers
  readonly members: MemberClusters
  readonly writer: Writer
  readonly events: EventRecorder
  /** Called when a cluster's reachability changes, so that its testnets are reconciled. */
  readonly onHealth: (namespace: string) => void
}

const ASK_EVERY_MS = 15_000
const SOON_MS = 2_000
const ANSWER_MS = 5_000
/** The interval at which `lastSeenTime` is written while nothing else changes. */
const SEEN_EVERY_MS = 300_000

/**
 * Reconciles Clusters: connects to each member, reports whether it is reachable, and manages the
 * finalizer.
 */
export class ClusterController {
  readonly #options: ClusterControllerOptions

  constructor(options: ClusterControllerOptions) {
    this.#options = options
  }

  async reconcile(key: string): Promise<number | null> {
    const { clusters, members, onHealth } = this.#options
    const object = clusters.get(key)
    if (object === undefined || isClusterFinalized(object)) {
      await members.leave(key)
      return null
    }
    const { member, problem } = await this.#join(key, object)
    const wasReachable = member?.isReachable ?? false
    const update = await this.#probe(member, problem)
    const isFirst = !members.wasProbed(key)
    members.markProbed(key)
    if (isFirst || wasReachable !== (member?.isReachable ?? false)) {
      onHealth(object.metadata.namespace ?? '')
    }
    if (object.metadata.deletionTimestamp !== undefined) {
      return this.#finalize(object, member, update)
    }
    const { finalizers = [] } = object.metadata
    if (!finalizers.includes(CLUSTER_FINALIZER)) {
      await this.#options.writer.setFinalizers(object, [...finalizers, CLUSTER_FINALIZER])
      return SOON_MS
    }
    await this.#report(object, member, update)
    return ASK_EVERY_MS
  }

  /** Removes the finalizer of a deleted Cluster, or reports which testnets still use it. */
  async #finalize(
    object: KubernetesObject,
    member: MemberCluster | null,
    update: ConditionUpdate,
  ): Promise<number | null> {
    const { testnets, writer } = this.#options
    const [first, ...more] = listTestnetsUsingCluster(
      object,
      testnets.all(),
      member?.shards ?? null,
    )
    if (first === undefined) {
      const { finalizers = [] } = object.metadata
      const others = finalizers.filter((each) => each !== CLUSTER_FINALIZER)
      await writer.setFinalizers(object, others)
      return null
    }
    await this.#report(object, member, inUseCondition(object, [first, ...more], update))
    return SOON_MS
  }

  async #join(
    key: string,
    object: KubernetesObject,
  ): Promise<{ readonly member: MemberCluster | null; readonly problem: string | null }> {
    const { members } = this.#options
    try {
      return { member: await members.join(key, object), problem: null }
    } catch (error) {
      const why = isApiError(error, 404)
        ? 'the Secret with its kubeconfig does not exist'
        : errorMessage(error)
      return { member: members.get(key), problem: why }
    }
  }

  async #probe(member: MemberCluster | null, problem: string | null): Promise<ConditionUpdate> {
    if (member === null || problem !== null) {
      if (member !== null) member.isReachable = false
      return unreachable(`The cluster cannot be reached: ${problem ?? 'it was not joined'}.`)
    }
    try {
      const signal = AbortSignal.timeout(ANSWER_MS)
      const version = (await member.session.client.request({
        verb: 'get',
        path: '/version',
        signal,
      })) as { readonly gitVersion?: string }
      member.version = version.gitVersion ?? null
      member.seenAtMs = Date.now()
      // The first list follows the first answer closely.
      const { shards, networks, faults } = member
      const informers = [shards, networks.configMaps, networks.networkPolicies, faults ?? []].flat()
      const synced = Promise.all(informers.map((informer) => informer.synced()))
      await Promise.race([synced, once(signal, 'abort')])
      // The existing objects have to be listed before anything is decided about them.
      const unknown = informers.filter(({ isSynced }) => !isSynced).map(({ kind }) => kind)
      member.isReachable = unknown.length === 0
      if (member.isReachable) return reachableCondition(member)
      return unreachable(
        `The cluster answers, but does not list every ${unknown.join(', ')}: is shardnet-crds ` +
          'installed there, and may the user of the kubeconfig list them?',
      )
    } catch (error) {
      member.isReachable = false
      return unreachable(
        `The cluster cannot be reached: ${errorMessage(error)}. Its validators keep running.`,
      )
    }
  }

  async #report(
    object: KubernetesObject,
    member: MemberCluster | null,
    update: ConditionUpdate,
  ): Promise<void> {
    const { writer, events } = this.#options
    const before = parseServedStatus(ClusterStatus, object)
    const { generation = 0 } = object.metadata
    const old = before.conditions ?? []
    const nowMs = Date.now()
    const seen = Date.parse(before.lastSeenTime ?? '')
    const isSeenTimeOld = !(nowMs - seen < SEEN_EVERY_MS)
    const changed = findChangedConditions(old, [update])
    const wasSeen = member !== null && member.seenAtMs > 0
    // Until a cluster's Shards are listed, the previous count is kept.
    const validators =
      member?.shards.isSynced === true
        ? member.shards.all().reduce((sum, shard) => sum + countValidators(shard), 0)
        : before.validators
    const isDue = isSeenTimeOld && update.status === 'True'
    if (changed.length === 0 && validators === before.validators && !isDue) return
    await writer.applyStatus(object, {
      observedGeneration: generation,
      ...(member?.version === null || member === null ? {} : { version: member.version }),
      ...(validators === undefined ? {} : { validators }),
      ...(wasSeen ? { lastSeenTime: formatApiTimestamp(member.seenAtMs) } : {}),
      conditions: mergeConditions(old, [update], generation, nowMs),
    })
    for (const { status, reason, message } of changed) {
      const type = status === 'True' ? 'Normal' : 'Warning'
      await events.report(object, { type, reason, action: 'Connect', note: message })
    }
  }
}

/**
 * Whether all Clusters of an object's namespace have been probed. Until then they look unreachable.
 */
export function areAllClustersProbed(
  { metadata }: KubernetesObject,
  { informers, members }: Omit<HubSources, 'idle'>,
): boolean {
  return informers.clusters
    .all()
    .filter((each) => each.metadata.namespace === metadata.namespace && !isClusterFinalized(each))
    .every((each) => members.wasProbed(objectKey(each)))
}

/** Describes the first Cluster that is not ready, and counts the others; null if there is none. */
export function describeUnreadyClusters(clusters: KindInformers): string | null {
  const unready = clusters.all().flatMap((object) => {
    const ready = parseServedStatus(ClusterStatus, object).conditions?.find(
      (c) => c.type === 'Ready',
    )
    return ready?.status === 'False' ? [`Cluster ${objectKey(object)}: ${ready.message}`] : []
  })
  const more = unready.length > 1 ? ` ${unready.length - 1} more Clusters are not ready.` : ''
  return unready[0] === undefined ? null : unready[0] + more
}

function inUseCondition(
  { metadata }: KubernetesObject,
  [first = '', ...more]: readonly string[],
  { status, message }: ConditionUpdate,
): ConditionUpdate {
  const others = more.length === 0 ? '' : ` and ${more.length} more`
  const away = status === 'True' ? '' : ` ${message}`
  return {
    type: 'Ready',
    status: 'False',
    reason: 'InUse',
    message:
      `The Cluster is being deleted, but is still used by testnet ${first}${others}: delete ` +
      'the testnet, or take this cluster out of its placement.clusters. To leave behind what ' +
      `is there: kubectl annotate tnc ${metadata.name} ${ABANDON_CLUSTER}=true.${away}`,
  }
}

/**
 * The `Ready` condition of a member cluster whose API server answers. It is False if all of its
 * Shards' statuses are stale.
 */
function reachableCondition({ shards }: MemberCluster): ConditionUpdate {
  const statuses = shards.all().map((shard) => parseServedStatus(ShardStatus, shard))
  const observed = statuses.filter(({ observedTime }) => observedTime !== undefined)
  if (observed.length > 0 && observed.every((status) => isStatusStale(status, Date.now()))) {
    const message =
      'Its API server answers, but its operator no longer reports on the Shards there.'
    return { type: 'Ready', status: 'False', reason: 'StatusStale', message }
  }
  const message = 'The API server is reachable.'
  return { type: 'Ready', status: 'True', reason: 'Reachable', message }
}

function unreachable(message: string): ConditionUpdate {
  return { type: 'Ready', status: 'False', reason: 'Unreachable', message }
}

function countValidators(shard: KubernetesObject): number {
  const spec = shard['spec'] as { readonly ordinals?: { readonly count?: number } } | undefined
  return spec?.ordinals?.count ?? 0
}
