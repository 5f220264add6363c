import type { Shard } from '../api/shard.ts'
import type { ShardStatus } from '../api/testnet-status.ts'
import type { KubernetesObject } from '../api/kubernetes-object.ts'
import { gatewayName } from '../objects/names.ts'
import { shardPlanOf } from '../plan/network/shard-object.ts'
import type { ApiClient } from '../client/api-client.ts'
import { isApiError } from '../client/api-error.ts'
import { gatewayAddresses } from './gateway-addresses.ts'
import type { KindInformers } from '../client/kind-informers.ts'
import type { PodPolling } from './pod-polling.ts'

export interface GatewaySources {
  readonly client: ApiClient
  readonly services: KindInformers
  readonly polling: PodPolling
  /** The node of each scheduled pod, by the pod's name. */
  readonly machines: ReadonlyMap<string, string>
}

/**
 * The addresses at which other clusters reach a Shard's validators, cached until they may have
 * changed. Null if the operator may not read nodes.
 */
export async function gatewaysOfShard(
  shard: Shard,
  set: KubernetesObject | undefined,
  sources: GatewaySources,
): Promise<ShardStatus['gateways'] | null> {
  const wanted = shard.spec.gateways ?? 0
  if (wanted === 0 || set === undefined) return []
  const { polling } = sources
  const of = gatewayVersions(shard, set, sources)
  if (polling.gateways !== null && polling.gatewaysDueInMs(of) > 0)
    return polling.gateways.addresses
  const addresses = await fetchGatewayAddresses(shard, set, sources)
  const isPartial = (addresses?.length ?? 0) < wanted
  polling.gateways = { of, atMs: performance.now(), addresses, isPartial }
  return addresses
}

/**
 * A key that changes whenever a gateway's address may: the resource versions of the StatefulSet and
 * the gateway Services, and the nodes of the pods.
 */
function gatewayVersions(
  shard: Shard,
  { metadata }: KubernetesObject,
  { services, machines }: GatewaySources,
): string {
  const plan = shardPlanOf(shard)
  const versions = Array.from({ length: shard.spec.gateways ?? 0 }, (_, index) => {
    const name = gatewayName(plan, plan.ordinals.start + index)
    return services.get(`${metadata.namespace ?? ''}/${name}`)?.metadata.resourceVersion
  })
  return [metadata.resourceVersion, ...versions, ...machines.values()].join()
}

async function fetchGatewayAddresses(
  shard: Shard,
  { metadata: { namespace } }: KubernetesObject,
  { client, services, machines }: GatewaySources,
): Promise<NonNullable<ShardStatus['gateways']> | null> {
  const own = services.all().filter(({ metadata }) => metadata.namespace === namespace)
  try {
    return await gatewayAddresses(client, own, shardPlanOf(shard), machines)
  } catch (error) {
    if (isApiError(error, 403)) return null
    throw error
  }
}
