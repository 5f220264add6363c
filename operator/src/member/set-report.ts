import type {
  V1PodDisruptionBudgetSpec,
  V1PodDisruptionBudgetStatus,
  V1StatefulSetSpec,
  V1StatefulSetStatus,
} from '@kubernetes/client-node'
import { AGENT_CONTAINER } from '../api/agent-config.ts'
import type { Wire } from '../api/schema/wire.ts'
import type { KubernetesObject } from '../api/kubernetes-object.ts'
import type { SetReport } from '../plan/shard/shard-snapshot.ts'
import type { BudgetReport } from '../plan/shard/shard-status.ts'

export function readStatefulSetStatus(set: KubernetesObject): Partial<Wire<V1StatefulSetStatus>> {
  return set['status'] ?? {}
}

/**
 * Summarises a StatefulSet: its pod counts, image and revision, and whether its status is current.
 */
export function summariseStatefulSet(set: KubernetesObject): SetReport {
  const {
    observedGeneration = 0,
    readyReplicas = 0,
    updatedReplicas = 0,
  } = readStatefulSetStatus(set)
  const isCurrent = observedGeneration >= (set.metadata.generation ?? 0)
  const { template } = (set['spec'] ?? {}) as Partial<Wire<V1StatefulSetSpec>>
  // In a program's pod, shardnet's image only brings the agent.
  const installer = template?.spec?.initContainers?.find(({ name }) => name === AGENT_CONTAINER)
  const image = (installer ?? template?.spec?.containers?.[0])?.image
  const { updateRevision: revision, replicas: pods = 0 } = readStatefulSetStatus(set)
  return { pods, ready: readyReplicas, updated: updatedReplicas, isCurrent, image, revision }
}

/** Whether a StatefulSet has pods of an older revision. */
export function hasOutdatedPods(set: KubernetesObject): boolean {
  const { replicas = 0, updatedReplicas = 0 } = readStatefulSetStatus(set)
  // Until its controller has seen the change, it would recreate pods from the old template.
  return summariseStatefulSet(set).isCurrent && replicas > updatedReplicas
}

/** Reads a PodDisruptionBudget's status. It is current once it reflects `maxUnavailable`. */
export function readDisruptionBudgetStatus(
  budget: KubernetesObject,
  maxUnavailable: number,
): BudgetReport {
  const spec = (budget['spec'] ?? {}) as Wire<V1PodDisruptionBudgetSpec>
  const { observedGeneration = 0, currentHealthy = 0 } = budgetStatus(budget)
  const isSeen = observedGeneration >= (budget.metadata.generation ?? 0)
  return { isCurrent: isSeen && spec.maxUnavailable === maxUnavailable, healthy: currentHealthy }
}

/**
 * Reads the times of the evictions that a PodDisruptionBudget has granted, by pod name. The API
 * server records an eviction before it deletes the pod, and the budget drops the entry once the pod
 * leaves. If the request was cut off in between, the entry stays for two minutes.
 */
export function readGrantedEvictions(budget: KubernetesObject): Readonly<Record<string, string>> {
  return budgetStatus(budget).disruptedPods ?? {}
}

function budgetStatus(budget: KubernetesObject): Partial<Wire<V1PodDisruptionBudgetStatus>> {
  return budget['status'] ?? {}
}
