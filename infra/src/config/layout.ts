import { z } from 'zod'
import { poolsOf } from '../clusters/pools.ts'
import { vcpusOf } from '../cost/estimate.ts'
import {
  clusterNameOf,
  hubNameOf,
  isMade,
  networkOf,
  type CloudConfig,
  type StackConfig,
} from './stack-config.ts'

/** Validators that a vCPU carries under load. */
export const VALIDATORS_PER_VCPU = 2
const WEIGHT_MAX = 100

/** How many validators the machines of an entry of `clouds` can run. */
export function capacityOf(cloud: CloudConfig): number {
  if (!isMade(cloud)) return cloud.validatorsMax
  return cloud.machines * vcpusOf(cloud) * VALIDATORS_PER_VCPU
}

/** The `spec` of the stack's Testnet. */
export function testnetSpecOf(config: StackConfig): Readonly<Record<string, unknown>> {
  const { name: _name, spread, ...spec } = config.testnet
  const placed = config.clouds.filter(({ weight }) => weight !== 0)
  const largest = Math.max(1, ...placed.map(capacityOf))
  const clusters = placed.map((cloud) => ({
    name: clusterNameOf(cloud),
    weight: cloud.weight ?? Math.max(1, Math.round((capacityOf(cloud) / largest) * WEIGHT_MAX)),
  }))
  return { ...spec, image: config.image, placement: { spread, clusters } }
}

/** The annotation by which a Cluster object tells the next `up` what it stands for. */
export const LAYOUT_ANNOTATION = 'shardnet.dev/layout'

/** What of a cluster a ledger depends on. */
export const ClusterLayout = z.strictObject({
  name: z.string(),
  isHub: z.boolean(),
  /** Cloud, account and region, or the address of an existing cluster. Another is a new cluster. */
  place: z.string(),
  /** Null for an existing cluster. Another one replaces the network, and with it the cluster. */
  network: z.int().nullable(),
  capacity: z.int(),
  machineType: z.string().nullable(),
  /** The least and the most machines of each pool that carries validators. */
  pools: z.array(z.tuple([z.int(), z.int()])),
})
export type ClusterLayout = z.infer<typeof ClusterLayout>

/** @param servers API servers of the existing clusters, by the index of their entry. */
export function layoutsOf(
  config: StackConfig,
  servers: ReadonlyMap<number, string>,
): readonly ClusterLayout[] {
  return config.clouds.map((cloud, index) => {
    const name = clusterNameOf(cloud)
    const common = { name, isHub: name === hubNameOf(config), capacity: capacityOf(cloud) }
    if (!isMade(cloud)) {
      const place = servers.get(index) ?? ''
      return { ...common, place, network: null, machineType: null, pools: [] }
    }
    const account =
      cloud.cloud === 'gcp' ? [cloud.project] : cloud.cloud === 'azure' ? [cloud.subscription] : []
    return {
      ...common,
      place: [cloud.cloud, ...account, cloud.region].join('/'),
      network: networkOf(cloud, index),
      machineType: cloud.machineType,
      pools: poolsOf(cloud)
        .filter(({ kind }) => kind === 'floor')
        .map(({ count, countMax }) => [count, countMax]),
    }
  })
}
