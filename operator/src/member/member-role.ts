import { servedStatus } from '../api/cluster-object.ts'
import { ShardStatus } from '../api/testnet-status.ts'
import { objectKey, type KubernetesObject } from '../api/kubernetes-object.ts'
import { COMPONENT, LABEL } from '../objects/labels.ts'
import { shardNameOf } from '../plan/network/shard-plan.ts'
import { OURS } from '../client/cluster-session.ts'
import { controllerQueue } from '../client/controller-queue.ts'
import { FaultController } from './fault-controller.ts'
import type { KindInformers } from '../client/kind-informers.ts'
import { RESOURCES } from '../client/resource.ts'
import { Controlled, type Role, type RoleOptions } from '../client/role.ts'
import { setStatus } from './set-report.ts'
import { ShardController } from './shard-controller.ts'
import { claimSummary } from './shard-disks.ts'
import { podSummary } from './shard-pods.ts'
import { noteUnclaimed } from './unclaimed-faults.ts'

const START_DELAY_MS_PER_VALIDATOR = 2

/**
 * The member role: Shards of this cluster, and faults of their validators.
 * @param hasHub this process has the hub role too.
 */
export function memberRole(
  options: RoleOptions,
  shards: KindInformers,
  hasHub = false,
): readonly Role[] {
  return [shardRole(options, shards), faultRole(options, shards, hasHub)]
}

function faultRole(options: RoleOptions, shards: KindInformers, hasHub: boolean): Role {
  const faults = options.session.follow(RESOURCES.faults)
  const controller = new FaultController({ ...options, faults, shards })
  const reconcile = async (key: string) =>
    (await controller.reconcile(key)) ?? (hasHub ? null : noteUnclaimed(key, faults, options))
  const queue = controllerQueue({ ...options, name: 'fault', reconcile })
  const role = new Controlled(queue, () => faults.all().map(objectKey))
  faults.onChange((key) => role.add(key))
  return role
}

function shardRole(options: RoleOptions, shards: KindInformers): Role {
  const { session } = options
  const labelSelector = `${LABEL.testnet},app.kubernetes.io/component=${COMPONENT.validator}`
  const informers = {
    shards,
    statefulSets: session.follow(RESOURCES.statefulSets, { labelSelector: OURS }),
    services: session.follow(RESOURCES.services, { labelSelector: OURS }),
    budgets: session.follow(RESOURCES.budgets, { labelSelector: OURS }),
    claims: session.follow(RESOURCES.persistentVolumeClaims, {
      labelSelector,
      project: claimSummary,
    }),
    // Pod events trigger no reconcile, because the StatefulSet's status reports them in batches.
    pods: session.follow(RESOURCES.pods, { labelSelector, project: podSummary }),
  }
  const controller = new ShardController({ ...options, informers, wake: (key) => role.add(key) })
  const reconcile = (key: string) => controller.reconcile(key)
  const queue = controllerQueue({ ...options, name: 'shard', reconcile })
  const role: Controlled = new Controlled(queue, () => shards.all().map(objectKey))
  shards.onChange((key) => role.add(key))
  for (const informer of [informers.statefulSets, informers.services, informers.budgets]) {
    informer.onChange((_key, object) => {
      const key = ownerKey(object)
      if (key !== null)
        role.add(key, eventDelayMs(shards.get(key), informers.statefulSets.get(key)))
    })
  }
  informers.claims.onChange((_key, claim) => role.add(shardOfDeleted(claim)))
  return role
}

/**
 * How long a change of a Shard's objects may wait for its reconcile. During the first start, the
 * statuses of the StatefulSet and its budget change with nearly every pod, so these changes are
 * batched. The last ready pod, and every change after it, is handled at once.
 */
function eventDelayMs(shard?: KubernetesObject, set?: KubernetesObject): number {
  if (shard === undefined || set === undefined) return 0
  const { replicas = 0, readyReplicas = 0 } = setStatus(set)
  const isStarting = readyReplicas < replicas && servedStatus(ShardStatus, shard).activated !== true
  return isStarting ? replicas * START_DELAY_MS_PER_VALIDATOR : 0
}

/** `namespace/name` of the Shard of a claim that was deleted; null for any other. */
function shardOfDeleted({ metadata }: KubernetesObject): string | null {
  const { namespace = '', labels = {}, deletionTimestamp } = metadata
  if (deletionTimestamp === undefined) return null
  const testnet = labels[LABEL.testnet] ?? ''
  const generation = Number(labels[LABEL.generation])
  return `${namespace}/${shardNameOf({ testnet, generation }, Number(labels[LABEL.shard]))}`
}

/** `namespace/name` of the Shard that an object belongs to. */
function ownerKey({ metadata }: KubernetesObject): string | null {
  const owner = metadata.ownerReferences?.find(({ kind }) => kind === 'Shard')
  return owner === undefined ? null : `${metadata.namespace ?? ''}/${owner.name}`
}
