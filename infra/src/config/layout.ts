import { z } from 'zod'
import type { EvmFactors } from '../../../node/src/config/evm-budget.ts'
import { quantityBytes } from '../../../operator/src/api/schema/quantity.ts'
import { type Placed, computePlacement } from '../../../operator/src/plan/network/placement.ts'
import { computeRpcNodeSize } from '../../../rpc-node/src/size.ts'
import { METRICS_GIB } from '../clusters/disk-size.ts'
import { planNodePools, describeSystemPool, lookUpVcpus } from '../clusters/pools.ts'
import { withCrdDefaults } from './kind-schema.ts'
import {
  formatCloudAccount,
  clusterNameOf,
  hubNameOf,
  isManagedCloud,
  resolveNetworkIndex,
  type CloudConfig,
  type ManagedCloud,
  type StackConfig,
} from './stack-config.ts'

/** The number of validators that one vCPU carries under load. */
export const VALIDATORS_PER_VCPU = 2
const WEIGHT_MAX = 100

/** Computes the number of validators that the machines of an entry of `clouds` can run. */
export function computeValidatorCapacity(cloud: CloudConfig): number {
  if (!isManagedCloud(cloud)) return cloud.validatorsMax
  const vcpus = listValidatorMachines(cloud).reduce(
    (sum, each) => sum + each.machines * lookUpVcpus(each),
    0,
  )
  return vcpus * VALIDATORS_PER_VCPU
}

/** Lists the groups of machines of an entry of `clouds` on which validators may run. */
export function listValidatorMachines(cloud: ManagedCloud): readonly ManagedCloud[] {
  return cloud.cloud === 'azure' ? [cloud, describeSystemPool(cloud)] : [cloud]
}

/** The `spec` of the stack's Testnet. */
export function buildStackTestnetSpec(config: StackConfig): Readonly<Record<string, unknown>> {
  const { name: _name, spread, ...spec } = config.testnet
  const placed = config.clouds.filter(({ weight }) => weight !== 0)
  const largest = Math.max(1, ...placed.map(computeValidatorCapacity))
  const clusters = placed.map((cloud) => ({
    name: clusterNameOf(cloud),
    weight:
      cloud.weight ??
      Math.max(1, Math.round((computeValidatorCapacity(cloud) / largest) * WEIGHT_MAX)),
  }))
  const { image } = config
  return {
    ...spec,
    ...(image === undefined ? {} : { image }),
    placement: { spread, clusters },
  }
}

/** Counts the validators that a Testnet's `spec` places in a cluster. */
export function countPlacedValidators(cluster: string, spec: Placed['spec']): number {
  return computePlacement({ spec })
    .filter((part) => part.cluster === cluster)
    .reduce((sum, { ordinals }) => sum + ordinals.count, 0)
}

/** The number of shards and the Ethereum chains of a configuration that was checked. */
export function readShardsAndEvmSettings(config: StackConfig): EvmFactors {
  type Spec = { readonly shards: number; readonly genesis?: Pick<EvmFactors, 'evm'> }
  const { shards, genesis } = withCrdDefaults('testnets', buildStackTestnetSpec(config)) as Spec
  return { shards, evm: genesis?.evm }
}

/**
 * The size of all volumes in an entry's cluster, of a configuration that was checked: `steady` with
 * one generation, and `peak` during a resharding to twice the shards. The operator starts no
 * validator beyond the cluster's capacity, which therefore bounds the peak.
 */
export function computeVolumesGib(
  config: StackConfig,
  cloud: CloudConfig,
): { readonly steady: number; readonly peak: number } {
  type Spec = Placed['spec'] & { readonly storage: { readonly size: string } }
  const spec = withCrdDefaults('testnets', buildStackTestnetSpec(config)) as Spec
  const name = clusterNameOf(cloud)
  const { volumeGib } = computeRpcNodeSize(readShardsAndEvmSettings(config).evm)
  const ofHub = volumeGib + (config.monitoring ? METRICS_GIB : 0)
  const others = name === hubNameOf(config) ? ofHub : 0
  const each = Math.ceil(quantityBytes(spec.storage.size) / 2 ** 30)
  const running = countPlacedValidators(name, spec)
  const successors =
    config.testnet.reshard === 'Never'
      ? 0
      : countPlacedValidators(name, { ...spec, shards: 2 * spec.shards })
  const both = Math.min(running + successors, computeValidatorCapacity(cloud))
  return { steady: running * each + others, peak: both * each + others }
}

/** The annotation of a Cluster object that records its `ClusterLayout` for the next `up`. */
export const LAYOUT_ANNOTATION = 'shardnet.dev/layout'

/**
 * The properties of a cluster that a running ledger depends on, which the next `up` compares with
 * its settings.
 */
export const ClusterLayout = z.strictObject({
  name: z.string(),
  isHub: z.boolean(),
  /**
   * The cluster's location: cloud, account and region, or an existing cluster's address. A change
   * means a new cluster.
   */
  place: z.string(),
  /**
   * The number of the cluster's network; null for an existing cluster. A change replaces the
   * network, and with it the cluster.
   */
  network: z.int().nullable(),
  capacity: z.int(),
  machineType: z.string().nullable(),
  /** The minimum and maximum number of machines of each pool that carries validators. */
  pools: z.array(z.tuple([z.int(), z.int()])),
})
export type ClusterLayout = z.infer<typeof ClusterLayout>

/**
 * Builds the layout of each cluster of a configuration.
 * @param servers API servers of the existing clusters, by the index of their entry.
 */
export function buildClusterLayouts(
  config: StackConfig,
  servers: ReadonlyMap<number, string>,
): readonly ClusterLayout[] {
  return config.clouds.map((cloud, index) => {
    const name = clusterNameOf(cloud)
    const common = {
      name,
      isHub: name === hubNameOf(config),
      capacity: computeValidatorCapacity(cloud),
    }
    if (!isManagedCloud(cloud)) {
      const place = servers.get(index) ?? ''
      return { ...common, place, network: null, machineType: null, pools: [] }
    }
    return {
      ...common,
      place: `${formatCloudAccount(cloud)}/${cloud.region}`,
      network: resolveNetworkIndex(cloud, index),
      machineType: cloud.machineType,
      pools: planNodePools(cloud)
        .filter(({ kind }) => kind === 'floor')
        .map(({ count, countMax }) => [count, countMax]),
    }
  })
}
