import { type Resource, RESOURCES } from '../client/resource.ts'
import { ClusterError, type UserCluster } from './user-cluster.ts'

/** A verb of the API server on a kind of object. */
type Right = readonly [verb: string, resource: Resource]

/** The rights that a command needs to start a load, follow it and read its result. */
export const LOAD_RIGHTS: readonly Right[] = [
  ['create', RESOURCES.loadTests],
  ['get', RESOURCES.loadTests],
  ['get', RESOURCES.configMaps],
]

/** The rights of a load whose files go into a ConfigMap, which it owns. */
export const PACKED_LOAD_RIGHTS: readonly Right[] = [
  ...LOAD_RIGHTS,
  ['create', RESOURCES.configMaps],
  ['patch', RESOURCES.configMaps],
]

/** The rights of a run on a Testnet of its own, which is removed afterwards. */
export const RUN_RIGHTS: readonly Right[] = [
  ...LOAD_RIGHTS,
  ['delete', RESOURCES.loadTests],
  ['delete', RESOURCES.testnets],
]

/**
 * Asks the API server for the user's rights before work that needs some of them only at its end.
 * @throws {ClusterError} with all that are missing.
 */
export async function requireRights(cluster: UserCluster, rights: readonly Right[]): Promise<void> {
  const refused = await Promise.all(rights.map((right) => cluster.isRefused(...right)))
  const missing = rights.flatMap(([verb, { plural }], at) =>
    refused[at] ? `${verb} ${plural}` : [],
  )
  if (missing.length === 0) return
  throw new ClusterError(
    `Not allowed in ${cluster.place}: ${missing.join(', ')}. Nothing was started. The ClusterRole shardnet-load runs loads on an existing Testnet; all else needs the role edit.`,
  )
}
