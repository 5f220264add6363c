import type { Shard } from '../api/shard.ts'
import { ValidatorPod } from '../api/testnet.ts'
import type { BuildContext } from './build-context.ts'
import { claimTemplates, withDiskSize } from './disk-claims.ts'
import { budgetOwnerOf, disruptionBudget } from './disruption-budget.ts'
import { exposedService } from './exposed-service.ts'
import { headlessService } from './headless-service.ts'
import { withKeptTemplate } from './kept-template.ts'
import type { KubernetesObject } from '../api/kubernetes-object.ts'
import { statefulSet } from './stateful-set.ts'
import { imageInCluster } from '../plan/kubernetes/cluster-image.ts'
import { faultyMax } from '../plan/network/placement.ts'
import { shardPlanOf } from '../plan/network/shard-object.ts'

/**
 * Everything that the member's controller keeps for one Shard, in the order in which it is made.
 * @param set the StatefulSet, where it is there
 */
export function shardChildren(
  shard: Shard,
  defaultImage: string,
  context: BuildContext & { readonly operatorImage?: string },
  set?: KubernetesObject,
): readonly KubernetesObject[] {
  const plan = shardPlanOf(shard)
  const { start } = plan.ordinals
  const { image = defaultImage } = plan
  const claims = claimTemplates(shard, set)
  const exposedServices = Array.from({ length: shard.spec.exposedValidators ?? 0 }, (_, index) =>
    exposedService(plan, start + index, context),
  )
  // The repository of a digest is no setting: an operator from another one replaces no validator.
  const parts = { image: imageInCluster(image, context.operatorImage ?? ''), claims }
  const built = withDiskSize(statefulSet(plan, parts, context), plan.storage.size)
  return [
    headlessService(plan, context),
    ...exposedServices,
    ...(budgetOwnerOf(plan) === plan.name
      ? [disruptionBudget(plan, budgetIn(shard), context)]
      : []),
    withKeptTemplate(built, { ...ValidatorPod.parse(plan), image }, set),
  ]
}

/** Validators of a Shard that may be taken down at a time. */
export function budgetIn({ spec }: Shard): number {
  return spec.maxUnavailable ?? faultyMax(spec.network.validatorsPerShard)
}
