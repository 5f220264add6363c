import type { V1Secret } from '@kubernetes/client-node'
import { deriveBearerToken, type TokenHolder } from '@shardnet/node/config'
import { RESOURCES } from '../client/resource.ts'
import { fetchCpuProfile } from '../common/fetch-profile.ts'
import { PORTS, shardSecretName } from '../objects/names.ts'
import { SHARD_SECRET_KEYS } from '../objects/shard-secret.ts'
import { ClusterError, type UserCluster } from './user-cluster.ts'

/**
 * Records a CPU profile of a validator's pod through a port-forward, as `fetchCpuProfile` does. The
 * admin token comes from its shard's Secret.
 */
export async function profileValidatorPod(
  cluster: UserCluster,
  pod: TokenHolder & { readonly name: string },
  forMs: number,
): Promise<string> {
  const { name } = pod
  const secretName = shardSecretName({ name: name.slice(0, name.lastIndexOf('-')) })
  const secret = await cluster.find(RESOURCES.secrets, secretName)
  const encoded = (secret?.['data'] as V1Secret['data'])?.[SHARD_SECRET_KEYS.admin]
  if (encoded === undefined) throw new ClusterError(`its Secret ${secretName} is missing`)
  const token = deriveBearerToken(Buffer.from(encoded, 'base64').toString(), pod)
  return cluster.askPod({ namespace: cluster.namespace, name }, PORTS.admin, (target) =>
    fetchCpuProfile(target, token, forMs),
  )
}
