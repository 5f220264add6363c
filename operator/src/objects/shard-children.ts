/**
 * This folder builds most Kubernetes objects that the operator writes. Its builders are pure
 * functions, and their callers apply the results. `drift.ts` tells whether an existing object still
 * has the wanted fields, and `golden.ts` renders some of the objects for a committed file, so that
 * a review shows how they change.
 *
 * This file lists the objects that the member keeps for one Shard: a headless Service, a NodePort
 * Service for each exposed validator, a PodDisruptionBudget, and the StatefulSet
 * (`stateful-set.ts`, with `disk-claims.ts`). Where committees are drawn at random, any two pods
 * may be in the same one, so a single budget, kept with shard 0, covers the network. Each Shard has
 * its own headless Service because one for the whole network would make Kubernetes reread all pods
 * whenever one changes. `kept-template.ts` keeps a pod template while its settings and image stay
 * the same, so that a newer operator, which might build it differently, need not replace the
 * validators.
 *
 * The hub gives each Shard a Secret (`shard-secret.ts`). For a network see `genesis-config-map.ts`,
 * `network-policy.ts` and `address-book-config-map.ts`, for a testnet `rpc-node.ts`, and for a
 * LoadTest `load-job.ts`, `load-faults.ts`, `safety-job.ts` and `result-config-map.ts`.
 * `program-pod.ts` has the pods of `spec.program`, and `cluster-access.ts` the objects
 * that `shardnet join` writes.
 *
 * `pod-fields.ts` adapts a user's pod fields for the pods built here, and `pod-security.ts` has
 * their security contexts. Shared names and labels are in `names.ts` and `labels.ts`.
 */
import type { Shard } from '../api/shard.ts'
import { pickValidatorPod } from '../api/testnet.ts'
import type { BuildContext } from './build-context.ts'
import { resolveClaimTemplates, withDiskSize } from './disk-claims.ts'
import { disruptionBudgetOwnerName, buildDisruptionBudget } from './disruption-budget.ts'
import { buildExposedService } from './exposed-service.ts'
import { buildHeadlessService } from './headless-service.ts'
import { withRecordedPodTemplate } from './kept-template.ts'
import type { KubernetesObject } from '../api/kubernetes-object.ts'
import { pickPodProgram } from './program-pod.ts'
import { buildStatefulSet } from './stateful-set.ts'
import { resolveClusterImage } from '../plan/kubernetes/cluster-image.ts'
import { countTolerated } from '../plan/network/network-plan.ts'
import { toShardPlan } from '../plan/network/shard-object.ts'

/**
 * Builds all objects that the member keeps for one Shard, in the order in which they are applied.
 * @param set the existing StatefulSet, if any
 */
export function buildShardChildren(
  shard: Shard,
  defaultImage: string,
  context: BuildContext & { readonly operatorImage?: string },
  set?: KubernetesObject,
): readonly KubernetesObject[] {
  const plan = toShardPlan(shard)
  const { start } = plan.ordinals
  const { image = defaultImage } = plan
  const program = plan.program && pickPodProgram(plan.program)
  const claims = resolveClaimTemplates(shard, set)
  const exposedServices = Array.from({ length: shard.spec.exposedValidators ?? 0 }, (_, index) =>
    buildExposedService(plan, start + index, context),
  )
  // The repository of a digest is no setting: an operator from another one replaces no validator.
  const parts = { image: resolveClusterImage(image, context.operatorImage ?? ''), claims }
  const built = withDiskSize(buildStatefulSet(plan, parts, context), plan.storage.size)
  return [
    buildHeadlessService(plan, context),
    ...exposedServices,
    ...(disruptionBudgetOwnerName(plan) === plan.name
      ? [buildDisruptionBudget(plan, resolveMaxUnavailable(shard), context)]
      : []),
    withRecordedPodTemplate(built, { ...pickValidatorPod(plan), image, program }, set),
  ]
}

/** Returns the number of a Shard's validators that may be taken down at a time; f by default. */
export function resolveMaxUnavailable({ spec }: Shard): number {
  return spec.maxUnavailable ?? countTolerated(spec.network)
}
