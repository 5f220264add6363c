import type { Shard } from '../api/shard.ts'
import type { ShardStatus } from '../api/testnet-status.ts'
import type { KubernetesObject } from '../api/kubernetes-object.ts'
import { exposedServiceName } from '../objects/names.ts'
import { shardPlanOf } from '../plan/network/shard-object.ts'
import type { ApiClient } from '../client/api-client.ts'
import { isApiError } from '../client/api-error.ts'
import type { KindInformers } from '../client/kind-informers.ts'
import type { PodPolling } from './pod-polling.ts'
import type { V1Node, V1ServiceSpec } from '@kubernetes/client-node'
import type { Wire } from '../api/schema/wire.ts'
import { type ShardPlan, validatorsOf } from '../plan/network/shard-plan.ts'
import { objectPath, RESOURCES } from '../client/resource.ts'

export interface ExposedSources {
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
export async function exposedValidatorsOf(
  shard: Shard,
  set: KubernetesObject | undefined,
  sources: ExposedSources,
): Promise<ShardStatus['exposedValidators'] | null> {
  const wanted = shard.spec.exposedValidators ?? 0
  if (wanted === 0 || set === undefined) return []
  const { polling } = sources
  const of = exposedVersions(shard, set, sources)
  if (polling.exposed !== null && polling.lookupDueInMs(of) > 0) return polling.exposed.addresses
  const addresses = await fetchExposedAddresses(shard, set, sources)
  const isPartial = (addresses?.length ?? 0) < wanted
  polling.exposed = { of, atMs: performance.now(), addresses, isPartial }
  return addresses
}

/**
 * A key that changes whenever an exposed validator's address may: the resource versions of the
 * StatefulSet and the NodePort Services, and the nodes of the pods.
 */
function exposedVersions(
  shard: Shard,
  { metadata }: KubernetesObject,
  { services, machines }: ExposedSources,
): string {
  const plan = shardPlanOf(shard)
  const versions = Array.from({ length: shard.spec.exposedValidators ?? 0 }, (_, index) => {
    const name = exposedServiceName(plan, plan.ordinals.start + index)
    return services.get(`${metadata.namespace ?? ''}/${name}`)?.metadata.resourceVersion
  })
  return [metadata.resourceVersion, ...versions, ...machines.values()].join()
}

async function fetchExposedAddresses(
  shard: Shard,
  { metadata: { namespace } }: KubernetesObject,
  { client, services, machines }: ExposedSources,
): Promise<NonNullable<ShardStatus['exposedValidators']> | null> {
  const own = services.all().filter(({ metadata }) => metadata.namespace === namespace)
  try {
    return await exposedAddresses(client, own, shardPlanOf(shard), machines)
  } catch (error) {
    if (isApiError(error, 403)) return null
    throw error
  }
}

/** What a machine is called from outside, the best first. */
const ADDRESS_TYPES = ['ExternalIP', 'ExternalDNS', 'InternalIP'] as const

/**
 * Where other clusters reach the exposed validators of a set: the machine that each runs on, at its
 * Service's port.
 */
async function exposedAddresses(
  client: ApiClient,
  services: readonly KubernetesObject[],
  shard: ShardPlan,
  machines: ReadonlyMap<string, string>,
): Promise<NonNullable<ShardStatus['exposedValidators']>> {
  const ports = new Map(services.map((service) => [service.metadata.name, portsOf(service)]))
  const addresses = new Map<string, string | null>()
  const found: NonNullable<ShardStatus['exposedValidators']> = []
  for (const { name, validator } of validatorsOf(shard)) {
    const { p2p, http } = ports.get(exposedServiceName(shard, validator)) ?? {}
    const machine = machines.get(name)
    if (p2p === undefined || machine === undefined) continue
    if (!addresses.has(machine)) addresses.set(machine, await fetchNodeAddress(client, machine))
    const host = addresses.get(machine)
    if (host === undefined || host === null) continue
    const forClients = http === undefined ? {} : { http: `${host}:${http}` }
    found.push({ validator, address: `${host}:${p2p}`, ...forClients })
  }
  return found
}

async function fetchNodeAddress(client: ApiClient, name: string): Promise<string | null> {
  const path = objectPath(RESOURCES.nodes, { name })
  const { status } = (await client.request({ verb: 'get', path })) as Wire<V1Node>
  const of = (type: string) => status?.addresses?.find((each) => each.type === type)?.address
  const host = ADDRESS_TYPES.map(of).find((address) => address !== undefined) ?? null
  return host?.includes(':') ? `[${host}]` : host
}

/** A Service's NodePorts by port name. The one for clients may be missing. */
function portsOf(service: KubernetesObject): Readonly<Record<string, number | undefined>> {
  const { ports = [] } = service['spec'] as Wire<V1ServiceSpec>
  return Object.fromEntries(ports.map(({ name = '', nodePort }) => [name, nodePort]))
}
