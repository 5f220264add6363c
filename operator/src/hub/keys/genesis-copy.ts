/**
 * The second copy of a genesis without a dealer, which cannot be built again. It is a Secret, so
 * that it outlasts the deletion of all ConfigMaps. The generation's first Shard owns it, so it goes
 * with its network and needs no finalizer.
 */
import type { V1Secret } from '@kubernetes/client-node'
import {
  buildOwnerReference,
  type KubernetesObject,
  type Manifest,
} from '../../api/kubernetes-object.ts'
import { RESOURCES } from '../../client/resource.ts'
import { buildMetadata } from '../../objects/build-context.ts'
import {
  GENESIS_KEY,
  NETWORK_ID_ANNOTATION,
  type NetworkGenesis,
  OWNER_KEY_ANNOTATION,
  readPublishedGenesis,
} from '../../objects/genesis-config-map.ts'
import { LABEL, networkLabels } from '../../objects/labels.ts'
import { genesisCopyName } from '../../objects/names.ts'
import type { NetworkPlan } from '../../plan/network/network-plan.ts'
import type { MemberCluster } from '../clusters/member-clusters.ts'

/** Writes the copy of a ceremony's final genesis. @throws ApiError */
export async function saveGenesisCopy(
  { writer }: MemberCluster,
  { network, networkId, ownerKey, genesis }: NetworkGenesis,
  shard: KubernetesObject,
): Promise<void> {
  const labels = { ...networkLabels(network), [LABEL.part]: 'genesis' }
  const context = { namespace: shard.metadata.namespace ?? '', owner: buildOwnerReference(shard) }
  const annotations = { [NETWORK_ID_ANNOTATION]: networkId ?? '', [OWNER_KEY_ANNOTATION]: ownerKey }
  const copy: Manifest<V1Secret> = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { ...buildMetadata(genesisCopyName(network), labels, context), annotations },
    type: 'Opaque',
    data: { [GENESIS_KEY]: genesis.toBase64() },
  }
  await writer.apply(copy)
}

/** Reads the copy of a generation's genesis; null if there is none. @throws ApiError */
export async function loadGenesisCopy(
  { session }: MemberCluster,
  network: NetworkPlan,
  namespace: string,
): Promise<NetworkGenesis | null> {
  const named = { namespace, name: genesisCopyName(network) }
  const copy = await session.client.find<Manifest<V1Secret>>(RESOURCES.secrets, named)
  return copy && readPublishedGenesis({ ...copy, binaryData: copy.data }, network)
}
