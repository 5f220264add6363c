import type { V1Secret } from '@kubernetes/client-node'
import { deriveShardSecret } from '@shardnet/node/config'
import type { DrainOrder, DrainRequest } from '../../api/resharding.ts'
import type { Shard } from '../../api/shard.ts'
import { withoutUndefined } from '../../api/schema/wire.ts'
import {
  ENDING_ANNOTATION,
  NETWORK_ID_ANNOTATION,
  readStartedSets,
} from '../../objects/genesis-config-map.ts'
import {
  type KubernetesObject,
  type Manifest,
  type ObjectMetadata,
  buildOwnerReference,
} from '../../api/kubernetes-object.ts'
import { IDENTITY, TESTNET_UID } from '../../objects/labels.ts'
import { buildShardSecret, withActivations } from '../../objects/shard-secret.ts'
import type { Action } from '../../plan/network/action.ts'
import type { ApplyShard } from '../../plan/testnet/budget-lending.ts'
import { buildHubShard } from '../../plan/network/hub-shard.ts'
import type { NetworkPlan } from '../../plan/network/network-plan.ts'
import { toShardObject } from '../../plan/network/shard-object.ts'
import { placementKey, type ShardPlan } from '../../plan/network/shard-plan.ts'
import type { Plan } from '../../plan/testnet/plan-testnet.ts'
import { isApiError } from '../../client/api-error.ts'
import type { Attempts } from '../clusters/attempts.ts'
import { findOwnerKeyProblem, signDrainOrder } from '../keys/drain-orders.ts'
import type { GenesisCache } from '../keys/genesis-cache.ts'
import { deriveTokenSecrets } from '../keys/genesis.ts'
import {
  type FoundShard,
  readRecordedNetworkId,
  type TestnetSnapshot,
} from '../clusters/hub-snapshot.ts'
import type { MemberCluster } from '../clusters/member-clusters.ts'
import type { NetworkReconciler } from './network-reconciler.ts'
import {
  ensureRootKey,
  readRootKey,
  readRootSecret,
  retireGeneration,
} from '../keys/root-secret.ts'

export interface HubActionsOptions {
  readonly own: MemberCluster
  readonly genesisCache: GenesisCache
  readonly networks: NetworkReconciler
}

/**
 * The time after which the deletion of an unchanged terminating object is repeated, in case its
 * watch event was lost.
 */
const ASK_AGAIN_MS = 30_000
/**
 * The time that a member cluster needs to notice a Shard's new key Secret. Until then a report of
 * missing keys is stale.
 */
const KEYS_READ_WITHIN_MS = 30_000
/**
 * The field manager under which the hub restores a Shard's key Secret. Applying as the original
 * manager would remove the `activations` key that it owns.
 */
const KEYS_MANAGER = 'shardnet-hub-keys'

/**
 * Executes the actions of a hub plan. Each is idempotent and can be repeated after an interruption.
 */
export class HubActions {
  readonly #options: HubActionsOptions
  readonly #networks: NetworkReconciler
  /**
   * The time at which each cached version of a Kubernetes object that is being deleted was first
   * seen.
   */
  readonly #going = new WeakMap<KubernetesObject, number>()
  /** The times at which Shards were recently given keys, by their UIDs. */
  readonly #keysGivenMs = new Map<string, number>()

  constructor(options: HubActionsOptions) {
    this.#options = options
    this.#networks = options.networks
  }

  async carryOut(
    action: Action,
    snapshot: TestnetSnapshot,
    plan: Plan,
    attempts: Attempts,
  ): Promise<void> {
    switch (action.kind) {
      case 'createNetwork':
        return this.#networks.record(action.network, snapshot)
      case 'applyShard':
        return this.#applyShard(action, snapshot, plan.sets)
      case 'recordAttempt':
        return this.#networks.recordAttempt(action.network, action.record, snapshot)
      case 'requestDrain':
        return this.#requestDrain(action.shard, action.request, snapshot)
      case 'removeShard':
        return this.#removeShard(action.shard, snapshot, plan)
      case 'removeNetwork':
        return this.#removeNetwork(action.network, snapshot, plan, attempts)
    }
  }

  /**
   * Reconciles a network's Kubernetes objects, with current addresses, in every cluster that has
   * Shards of it. The hub's own cluster has the address books in any case, for its Jobs.
   */
  async refresh(
    network: NetworkPlan,
    snapshot: TestnetSnapshot,
    parts: readonly ShardPlan[],
    attempts: Attempts,
  ): Promise<void> {
    const shards = snapshot.shards.filter(
      ({ plan }) => plan.network.generation === network.generation,
    )
    if (shards.length > 0 && !shards.some(({ member }) => this.#isOwn(member)))
      await this.refreshOwnAddresses(network, snapshot, attempts)
    for (const member of new Set(shards.map((shard) => shard.member))) {
      if (!member.isReachable) continue
      await attempts.run(member.name, () =>
        this.#networks.reconcile(member, network, snapshot, parts),
      )
    }
    // The Shards of a ceremony are older than their network id.
    const networkId = snapshot.records.get(network.generation)?.annotations?.[NETWORK_ID_ANNOTATION]
    if (network.keys === undefined || networkId === undefined) return
    for (const { plan: shard, member, spec } of shards) {
      if (spec.networkId !== undefined) continue
      await attempts.run(member.name, async () => {
        await this.#writeShard({ shard, member }, { ...spec, networkId }, snapshot)
      })
    }
  }

  /** Updates a network's address books in the hub's own cluster. */
  async refreshOwnAddresses(
    network: NetworkPlan,
    snapshot: TestnetSnapshot,
    attempts: Attempts,
  ): Promise<void> {
    const { own } = this.#options
    await attempts.run(null, () => this.#networks.reconcileAddresses(own, network, snapshot))
  }

  async #applyShard(
    { shard, maxUnavailable }: ApplyShard,
    snapshot: TestnetSnapshot,
    parts: readonly ShardPlan[],
  ): Promise<void> {
    const member = findMember(snapshot, shard.cluster)
    if (member === null) return
    const found = findShard(snapshot, shard)
    if (found === undefined) await this.#networks.reconcile(member, shard.network, snapshot, parts)
    const { metadata } = snapshot.object
    const { configMaps } = this.#options.own.networks
    // Recorded before any Shard is applied: a genesis takes minutes where there are many
    // validators.
    const recorded = readRecordedNetworkId(shard.network, metadata.namespace ?? '', configMaps)
    const networkId =
      recorded ?? (await this.#options.genesisCache.get(shard.network, snapshot)).networkId
    const isRemote = !this.#isOwn(member)
    const { spec } = buildHubShard(shard, { networkId, parts, isRemote, maxUnavailable })
    const drain = found?.spec.drain
    const applied = await this.#writeShard({ shard, member }, { ...spec, drain }, snapshot)
    if (found === undefined) await this.giveKeys(shard, member, applied, snapshot)
  }

  async #requestDrain(
    shard: ShardPlan,
    request: DrainRequest | null,
    snapshot: TestnetSnapshot,
  ): Promise<void> {
    const found = findShard(snapshot, shard)
    if (found === undefined) return
    const drain =
      request === null ? undefined : await this.#resolveDrainOrder(request, found, snapshot)
    await this.#writeShard({ shard, member: found.member }, { ...found.spec, drain }, snapshot)
  }

  /**
   * Returns a drain request with the owner's signed transactions. Existing ones are reused, so a
   * cancellation needs no root Secret.
   */
  async #resolveDrainOrder(
    request: DrainRequest,
    { plan, spec }: FoundShard,
    snapshot: TestnetSnapshot,
  ): Promise<DrainOrder> {
    const signed = snapshot.shards
      .flatMap((each) => each.spec.drain ?? [])
      .filter(({ attempt }) => attempt === request.attempt)
      .find(({ successor }) => successor.networkId === request.successor.networkId)
    if (signed !== undefined) return { ...signed, ...request }
    const { generation } = plan.network
    const root = await readRootKey(this.#options.own.session.client, snapshot.object)
    const problem = findOwnerKeyProblem(snapshot, generation, root)
    if (root !== null && problem === undefined)
      return signDrainOrder(request, spec.networkId ?? '', root)
    throw new RangeError(
      `generation ${generation} cannot be asked to drain: ${problem ?? 'there is no root Secret'}`,
    )
  }

  async #writeShard(
    { shard, member }: { readonly shard: ShardPlan; readonly member: MemberCluster },
    spec: Shard['spec'],
    snapshot: TestnetSnapshot,
  ): Promise<KubernetesObject> {
    const { metadata } = snapshot.object
    const { identity } = snapshot
    const wanted = toShardObject(shard)
    const object: KubernetesObject = {
      ...wanted,
      spec: withoutUndefined<Shard['spec']>(spec),
      metadata: withoutUndefined<ObjectMetadata>({
        name: wanted.metadata.name,
        labels: wanted.metadata.labels ?? {},
        namespace: metadata.namespace ?? '',
        annotations: {
          [TESTNET_UID]: metadata.uid ?? '',
          ...(identity !== metadata.uid && { [IDENTITY]: identity }),
        },
        ownerReferences: this.#isOwn(member) ? [buildOwnerReference(snapshot.object)] : undefined,
      }),
    }
    const observed = findShard(snapshot, shard)?.object.metadata ?? null
    const applied = await member.writer.apply(object, observed)
    member.shards.note(applied)
    return applied
  }

  /** Gives a Shard its keys again, when its member reports that they are missing. */
  async restoreKeys(
    { plan, member, object }: FoundShard,
    snapshot: TestnetSnapshot,
  ): Promise<void> {
    const givenMs = this.#keysGivenMs.get(object.metadata.uid ?? '') ?? Number.NEGATIVE_INFINITY
    if (performance.now() - givenMs < KEYS_READ_WITHIN_MS) return
    const writer = member.session.writer(KEYS_MANAGER)
    const keys = await this.#buildKeySecret(plan, object, snapshot)
    await writer.apply(hasSetRun(plan, snapshot) ? withActivations(keys, 'closed') : keys)
    this.#noteKeys(object)
  }

  #noteKeys({ metadata }: KubernetesObject): void {
    const nowMs = performance.now()
    for (const [uid, givenMs] of this.#keysGivenMs) {
      if (nowMs - givenMs >= KEYS_READ_WITHIN_MS) this.#keysGivenMs.delete(uid)
    }
    this.#keysGivenMs.set(metadata.uid ?? '', nowMs)
  }

  /**
   * Writes the key Secret of a Shard that was just created or found. Its activations are open,
   * unless its validators have run before.
   */
  async giveKeys(
    shard: ShardPlan,
    member: MemberCluster,
    owner: KubernetesObject,
    snapshot: TestnetSnapshot,
  ): Promise<void> {
    const keys = await this.#buildKeySecret(shard, owner, snapshot)
    try {
      if (hasSetRun(shard, snapshot)) await member.writer.apply(withActivations(keys, 'closed'))
      else await member.writer.apply(withActivations(keys, 'open'), null)
    } catch (error) {
      if (!isApiError(error, 409)) throw error
      // A Secret of this name exists already. Its activations are left for the member to decide.
      await member.writer.apply(keys)
    }
    this.#noteKeys(owner)
  }

  async #buildKeySecret(
    shard: ShardPlan,
    owner: KubernetesObject,
    snapshot: TestnetSnapshot,
  ): Promise<Manifest<V1Secret>> {
    const secret = await ensureRootKey(
      this.#options.own.session.client,
      this.#options.own.writer,
      snapshot,
    )
    const keys = {
      secret: shard.network.keys === undefined ? deriveShardSecret(secret, shard.shard) : null,
      tokens: deriveTokenSecrets(secret, shard.shard),
    }
    const { apiVersion, kind, metadata } = owner
    const reference = { apiVersion, kind, name: metadata.name, uid: metadata.uid ?? '' }
    const context = { namespace: metadata.namespace ?? '', owner: reference }
    return buildShardSecret(shard, keys, context)
  }

  async #removeShard(shard: ShardPlan, snapshot: TestnetSnapshot, plan: Plan): Promise<void> {
    const found = findShard(snapshot, shard)
    if (found === undefined) return
    // A testnet that was deleted does not come back.
    if (snapshot.hub.observed.isDeleted !== true && !isRetained(shard.network, snapshot, plan))
      await this.#networks.markEnding(shard.network, snapshot)
    if (found.object.metadata.deletionTimestamp !== undefined && !this.#isOverdue(found.object))
      return
    // Foreground deletion removes its children first, so a deleted Shard leaves nothing behind.
    await found.member.writer.remove(found.object, true)
  }

  /**
   * Whether a terminating Kubernetes object has been unchanged for so long that its watch event may
   * have been lost.
   */
  #isOverdue(object: KubernetesObject): boolean {
    const nowMs = performance.now()
    const sinceMs = this.#going.get(object) ?? nowMs
    const isOverdue = nowMs - sinceMs >= ASK_AGAIN_MS
    this.#going.set(object, isOverdue ? nowMs : sinceMs)
    return isOverdue
  }

  async #removeNetwork(
    network: NetworkPlan,
    snapshot: TestnetSnapshot,
    plan: Plan,
    attempts: Attempts,
  ): Promise<void> {
    const { own } = this.#options
    if (isRetained(network, snapshot, plan))
      return this.#networks.remove(network, snapshot, attempts, 'release')
    if (snapshot.hub.observed.isDeleted !== true) await this.#networks.markEnding(network, snapshot)
    const root = await readRootSecret(own.session.client, snapshot.object)
    await retireGeneration(own.writer, root, network.generation)
    await this.#networks.remove(network, snapshot, attempts, 'delete')
  }

  #isOwn(member: MemberCluster): boolean {
    return member.session === this.#options.own.session
  }
}

/** Whether the validators of a set have run, and so must not vote from an empty disk. */
function hasSetRun(set: ShardPlan, { records }: TestnetSnapshot): boolean {
  return readStartedSets(records.get(set.network.generation))?.has(placementKey(set)) === true
}

/**
 * Whether a generation is taken down so that it can run again: its testnet ends under
 * `retention: Retain`, and its own removal had not begun before.
 */
function isRetained(network: NetworkPlan, snapshot: TestnetSnapshot, { ending }: Plan): boolean {
  const mark = snapshot.records.get(network.generation)?.annotations?.[ENDING_ANNOTATION]
  return (
    ending !== null && snapshot.desired.spec.storage.retention === 'Retain' && mark === undefined
  )
}

function findMember({ clusters }: TestnetSnapshot, name: string | null): MemberCluster | null {
  return clusters.find((cluster) => cluster.name === name)?.member ?? null
}

function findShard({ shards }: TestnetSnapshot, shard: ShardPlan): FoundShard | undefined {
  return shards.find(({ plan }) => {
    return plan.cluster === shard.cluster && plan.name === shard.name
  })
}
