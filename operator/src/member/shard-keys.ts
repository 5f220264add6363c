import type { V1Secret } from '@kubernetes/client-node'
import type { Shard } from '../api/shard.ts'
import type { KubernetesObject, Manifest, ObjectMetadata } from '../api/kubernetes-object.ts'
import { shardSecretName } from '../objects/names.ts'
import { SHARD_SECRET_KEYS } from '../objects/shard-secret.ts'
import type { ApiClient } from '../client/api-client.ts'
import { RESOURCES } from '../client/resource.ts'

/** The Secret with a Shard's keys as it was found. */
export interface ShardKeysFound {
  readonly metadata: ObjectMetadata
  /** What it says of activations; null when nobody said it yet. */
  readonly activations: string | null
}

/** Null when it is not there, or holds no keys. */
export async function readShardKeys(
  client: ApiClient,
  { metadata, spec }: KubernetesObject,
): Promise<ShardKeysFound | null> {
  const { name, namespace = '' } = metadata
  const hasDealer = (spec as Shard['spec']).network.keys === undefined
  const named = { namespace, name: shardSecretName({ name }) }
  const secret = await client.find<Manifest<V1Secret>>(RESOURCES.secrets, named)
  if (secret?.data?.[SHARD_SECRET_KEYS[hasDealer ? 'secret' : 'admin']] === undefined) return null
  const activations = secret.data[SHARD_SECRET_KEYS.activations]
  return {
    metadata: secret.metadata,
    activations: activations === undefined ? null : Buffer.from(activations, 'base64').toString(),
  }
}
