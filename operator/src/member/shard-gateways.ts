import type { Shard } from '../api/shard.ts'
import type { ShardStatus } from '../api/testnet-status.ts'
import type { KubernetesObject } from '../objects/kubernetes-object.ts'
import { gatewayName } from '../objects/names.ts'
import { shardPlanOf } from '../plan/shard-object.ts'
import type { ApiClient } from '../client/api-client.ts'
import { isApiError } from '../client/api-error.ts'
import { gatewayAddresses } from './gateway-addresses.ts'
import type { KindInformers } from '../client/kind-informers.ts'
import type { PodPolling } from './pod-polling.ts'
import type { PodSurvey, Survey } from './pod-survey.ts'

export interface GatewaySources {
  readonly client: ApiClient
  readonly services: KindInformers
  readonly polling: PodPolling
  readonly survey: Survey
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
  const { polling, survey } = sources
  const of = gatewayVersions(shard, set, sources.services)
  if (polling.gateways !== null && polling.gatewaysDueInMs(of) > 0)
    return polling.gateways.addresses
  const addresses = await fetchGatewayAddresses(shard, set, await survey(), sources)
  const isPartial = (addresses?.length ?? 0) < wanted
  polling.gateways = { of, atMs: performance.now(), addresses, isPartial }
  return addresses
}

/** The resource versions of the set and its gateway Services, which change when an address may. */
function gatewayVersions(
  shard: Shard,
  { metadata }: KubernetesObject,
  services: KindInformers,
): string {
  const plan = shardPlanOf(shard)
  const versions = Array.from({ length: shard.spec.gateways ?? 0 }, (_, index) => {
    const name = gatewayName(plan, plan.ordinals.start + index)
    return services.get(`${metadata.namespace ?? ''}/${name}`)?.metadata.resourceVersion
  })
  return [metadata.resourceVersion, ...versions].join()
}

async function fetchGatewayAddresses(
  shard: Shard,
  { metadata: { namespace } }: KubernetesObject,
  { machines }: PodSurvey,
  { client, services }: GatewaySources,
): Promise<NonNullable<ShardStatus['gateways']> | null> {
  const own = services.all().filter(({ metadata }) => metadata.namespace === namespace)
  try {
    return await gatewayAddresses(client, own, shardPlanOf(shard), machines)
  } catch (error) {
    if (isApiError(error, 403)) return null
    throw error
  }
}
