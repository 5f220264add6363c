import { servedDocument, servedStatus } from '../../api/cluster-object.ts'
import { TestnetStatus } from '../../api/testnet-status.ts'
import type { KubernetesObject } from '../../api/kubernetes-object.ts'
import { shardPlanOf } from '../../plan/network/shard-object.ts'
import type { ShardPlan } from '../../plan/network/shard-plan.ts'
import { placedClusters, usedClusters } from '../../plan/network/used-clusters.ts'
import { abandonedBy, uidOf } from './hub-snapshot.ts'
import type { KindInformers } from '../../client/kind-informers.ts'

/** The finalizer that keeps a Cluster, and so its credentials, while a testnet uses it. */
export const CLUSTER_FINALIZER = 'shardnet.dev/cluster'
/** The annotation that lets a Cluster be deleted and leaves its testnets' objects behind. */
export const ABANDON_CLUSTER = 'shardnet.dev/abandon'

/** Whether a Cluster is being deleted and our finalizer is already removed. */
export function hasLeft({ metadata }: KubernetesObject): boolean {
  const isOurs = metadata.finalizers?.includes(CLUSTER_FINALIZER) ?? false
  return metadata.deletionTimestamp !== undefined && !isOurs
}

/** Names of the testnets for which a Cluster has to stay. */
export function testnetsUsing(
  { metadata }: KubernetesObject,
  testnets: readonly KubernetesObject[],
  shards: KindInformers | null,
): readonly string[] {
  if (metadata.annotations?.[ABANDON_CLUSTER] === 'true') return []
  return testnets
    .filter((testnet) => testnet.metadata.namespace === metadata.namespace)
    .filter((testnet) => !abandonedBy(testnet).has(metadata.name))
    .filter((testnet) => isUsedBy(testnet, metadata.name, shards))
    .map((testnet) => testnet.metadata.name)
}

function isUsedBy(testnet: KubernetesObject, name: string, shards: KindInformers | null): boolean {
  const document = servedDocument(testnet)
  const desired = document?.kind === 'Testnet' ? document : null
  const found = (shards?.all() ?? []).flatMap((object): readonly ShardPlan[] => {
    const shard = uidOf(object) === testnet.metadata.uid ? servedDocument(object) : null
    return shard?.kind === 'Shard' ? [shardPlanOf(shard)] : []
  })
  const placed = placedClusters(servedStatus(TestnetStatus, testnet), found)
  return usedClusters(desired, placed).has(name)
}
