import type { V1Node, V1ServiceSpec } from '@kubernetes/client-node'
import type { ShardStatus } from '../api/testnet-status.ts'
import type { Wire } from '../api/schema/wire.ts'
import type { KubernetesObject } from '../api/kubernetes-object.ts'
import { exposedServiceName } from '../objects/names.ts'
import { type ShardPlan, validatorsOf } from '../plan/network/shard-plan.ts'
import type { ApiClient } from '../client/api-client.ts'
import { objectPath, RESOURCES } from '../client/resource.ts'

/** What a machine is called from outside, the best first. */
const ADDRESS_TYPES = ['ExternalIP', 'ExternalDNS', 'InternalIP'] as const

/**
 * Where other clusters reach the exposed validators of a set: the machine that each runs on, at its
 * Service's port.
 */
export async function exposedAddresses(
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
