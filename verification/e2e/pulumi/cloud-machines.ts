import { setTimeout as delay } from 'node:timers/promises'
import type { Cluster } from '../cluster/cluster.ts'
import type { RealNode } from '../cluster/real-nodes/addresses.ts'
import {
  machineAddressOf,
  openPorts,
  type PortRange,
  replaceAddress,
  type Site,
} from '../cluster/real-nodes/internet.ts'
import type { Properties, RecordedClouds } from './recorded-clouds.ts'

const POLL_EVERY_MS = 500
/** Of a Pulumi place: `aws:eks/nodeGroup:NodeGroup::aws-us-east-1-floor`. */
const POOL = /(?:NodeGroup|NodePool|AgentPool)::(.+)$/

/** A cluster of real nodes that stands in for one of a cloud. */
export interface CloudSite {
  /** As `infra/` calls it: `aws-us-east-1`. */
  readonly name: string
  readonly cluster: Cluster
  readonly site: Site
  /** Kinds of pools, one for each node. */
  readonly pools: readonly string[]
}

interface Machine {
  readonly labels: Readonly<Record<string, string>>
  readonly taints: readonly { readonly key: string; readonly value: string }[]
}

/**
 * Emulates what a cloud does with its resources: the machines of a pool join with the requested
 * labels and taints, and firewalls open the requested ports. It reads each cloud's own fields, so a
 * wrong one leaves a pod unscheduled or a port closed.
 */
export class CloudMachines {
  readonly #clouds: RecordedClouds
  readonly #sites: readonly CloudSite[]
  readonly #done = new Set<string>()
  readonly #end = new AbortController()
  readonly #work: Promise<void>

  constructor(clouds: RecordedClouds, sites: readonly CloudSite[]) {
    this.#clouds = clouds
    this.#sites = sites
    this.#work = this.#run()
  }

  /** @throws what went wrong meanwhile. */
  async stop(): Promise<void> {
    this.#end.abort()
    await this.#work
  }

  async #run(): Promise<void> {
    const { signal } = this.#end
    while (!signal.aborted) {
      const resources = await this.#clouds.resources()
      for (const site of this.#sites) {
        await this.#once(`ports of ${site.name}`, portsOf(site.name, resources), (ranges) =>
          this.#open(site, ranges),
        )
        for (const [index, kind] of site.pools.entries())
          await this.#once(`${site.name}/${index}`, poolOf(site.name, kind, resources), (machine) =>
            join(site, index, machine),
          )
      }
      await delay(POLL_EVERY_MS, undefined, { signal }).catch(() => undefined)
    }
  }

  async #once<T>(key: string, found: T | null, act: (found: T) => Promise<void>): Promise<void> {
    if (found === null || this.#done.has(key)) return
    this.#done.add(key)
    await act(found)
  }

  async #open({ cluster }: CloudSite, ranges: readonly PortRange[]): Promise<void> {
    for (const { namespace } of cluster.nodes?.nodes ?? []) await openPorts(namespace, ranges)
  }
}

/** Gives each machine of a site a public address that it has not had, as a replacement does. */
export async function renumberMachines(site: CloudSite): Promise<void> {
  const nodes = site.cluster.nodes?.nodes ?? []
  for (const [index, node] of nodes.entries()) {
    const address = machineAddressOf(site.site, nodes.length + index)
    await replaceAddress(node.namespace, machineAddressOf(site.site, index), address)
    await reportAddresses(site.cluster, node, address)
  }
}

/** Gives a node the addresses that its cloud would report. */
export async function reportAddresses(
  { api }: Cluster,
  node: RealNode,
  external: string | null,
): Promise<void> {
  const addresses = [
    { type: 'Hostname', address: node.name },
    { type: 'InternalIP', address: node.address },
    ...(external === null ? [] : [{ type: 'ExternalIP', address: external }]),
  ]
  await api.merge(`/api/v1/nodes/${node.name}/status`, { status: { addresses } })
}

/** A machine is told its addresses and its zone by its cloud, and takes pods from then on. */
async function join(where: CloudSite, index: number, machine: Machine): Promise<void> {
  const { name, cluster, site } = where
  const node = cluster.nodes?.nodes[index]
  if (node === undefined) return
  await reportAddresses(cluster, node, machineAddressOf(site, index))
  const labels = { ...machine.labels, 'topology.kubernetes.io/zone': `${name}-${index}` }
  const taints = machine.taints.map((taint) => ({ ...taint, effect: 'NoSchedule' }))
  await cluster.api.merge(`/api/v1/nodes/${node.name}`, { metadata: { labels }, spec: { taints } })
}

/** What a pool's machines are to be like, in the words of its cloud; null while there is none. */
function poolOf(
  name: string,
  kind: string,
  resources: ReadonlyMap<string, Properties>,
): Machine | null {
  const found = [...resources].find(([place]) => POOL.exec(place)?.[1] === `${name}-${kind}`)
  if (found === undefined) return null
  const [place, inputs] = found
  if (place.startsWith('azure')) {
    const taints = (inputs['nodeTaints'] ?? []) as readonly string[]
    return {
      labels: (inputs['nodeLabels'] ?? {}) as Machine['labels'],
      taints: taints.map((text) => {
        const [, key = '', value = ''] = /^([^=]+)=([^:]*):/.exec(text) ?? []
        return { key, value }
      }),
    }
  }
  const { labels, taints } = (place.startsWith('gcp') ? inputs['nodeConfig'] : inputs) as {
    readonly labels?: Machine['labels']
    readonly taints?: Machine['taints']
  }
  return {
    labels: labels ?? {},
    taints: (taints ?? []).map(({ key, value }) => ({ key, value })),
  }
}

/** What a cloud's firewall lets in from everywhere; null while it is not made. */
function portsOf(
  name: string,
  resources: ReadonlyMap<string, Properties>,
): readonly PortRange[] | null {
  for (const [place, inputs] of resources) {
    if (!place.split('::')[1]?.startsWith(name)) continue
    const ranges = rangesIn(place, inputs)
    if (ranges.length > 0) return ranges
  }
  return null
}

function rangesIn(place: string, inputs: Properties): readonly PortRange[] {
  if (place.includes('securityGroup:SecurityGroup')) {
    const rules = (inputs['ingress'] ?? []) as readonly { fromPort: number; toPort: number }[]
    return rules.map(({ fromPort, toPort }) => ({ from: fromPort, to: toPort }))
  }
  if (place.includes('firewall:Firewall')) {
    const allows = (inputs['allows'] ?? []) as readonly { ports?: readonly string[] }[]
    return allows.flatMap(({ ports = [] }) =>
      ports.map((text) => {
        const [from = 0, to = from] = text.split('-').map(Number)
        return { from, to }
      }),
    )
  }
  const { allowedHostPorts = [] } = (inputs['networkProfile'] ?? {}) as {
    readonly allowedHostPorts?: readonly { portStart: number; portEnd: number }[]
  }
  return allowedHostPorts.map(({ portStart, portEnd }) => ({ from: portStart, to: portEnd }))
}
