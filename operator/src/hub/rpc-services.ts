import type { TestnetStatus } from '../api/testnet-status.ts'
import { isApiError } from '../client/api-error.ts'
import { type ClusterSession, OURS } from '../client/cluster-session.ts'
import type { KindInformers } from '../client/kind-informers.ts'
import { RESOURCES } from '../client/resource.ts'
import type { Writer } from '../client/writer.ts'
import { driftOf } from '../objects/drift.ts'
import { objectKey, type KubernetesObject, ownerOf } from '../objects/kubernetes-object.ts'
import { LABEL } from '../objects/labels.ts'
import { endpointsOf, RPC_PART, rpcService } from '../objects/rpc-service.ts'
import type { Plan } from '../plan/plan-testnet.ts'
import type { HubSources, TestnetSnapshot } from './hub-snapshot.ts'

export function followRpcServices(session: ClusterSession): KindInformers {
  const labelSelector = `${OURS},${LABEL.part}=${RPC_PART}`
  return session.follow(RESOURCES.services, { labelSelector })
}

/** Keeps the Service by which clients find a testnet, whichever of its networks serves. */
export async function reconcileRpcService(
  testnet: KubernetesObject,
  { serving, ending }: Plan,
  services: KindInformers,
  writer: Writer,
): Promise<void> {
  if (ending !== null) return
  const { namespace = '' } = testnet.metadata
  const wanted = rpcService(serving, { namespace, owner: ownerOf(testnet) })
  const apply = async (): Promise<void> => {
    const found = services.get(objectKey(wanted))
    if (found !== undefined && driftOf(wanted, found) === null) return
    services.note(await writer.apply(wanted, found?.metadata ?? null))
  }
  try {
    await apply()
  } catch (error) {
    if (!isApiError(error, 409)) throw error
    try {
      // The cache was stale, and has been refreshed.
      await apply()
    } catch (again) {
      // A Service of this name that is not ours belongs to somebody: it stays, and the testnet runs
      // without one.
      if (services.get(objectKey(wanted)) !== undefined || !isApiError(again, 409)) throw again
    }
  }
}

/**
 * The `endpoints` of a status; absent without the Service, or without validators in this cluster.
 */
export function endpointsIn(
  { object: { metadata }, shards }: TestnetSnapshot,
  { serving, ending }: Plan,
  { informers, members }: Pick<HubSources, 'informers' | 'members'>,
): Pick<TestnetStatus, 'endpoints'> {
  const { namespace = '', name } = metadata
  const isHere = shards.some(
    ({ plan, member }) =>
      member.session === members.own.session && plan.network.generation === serving.generation,
  )
  const isThere = informers.rpcServices.get(`${namespace}/${name}`) !== undefined
  return ending === null && isHere && isThere ? { endpoints: endpointsOf(serving, namespace) } : {}
}
