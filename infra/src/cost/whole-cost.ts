import { diskPerGigabyteMonth } from '../../../load-generator/src/cost/price-table.ts'
import {
  describeSystemOrHubMachines,
  listPublicIpPrefixSizes,
  planNodePools,
} from '../clusters/pools.ts'
import type { Expiry } from '../config/expiry.ts'
import { computeVolumesGib } from '../config/layout.ts'
import {
  hasLoadBalancer,
  isManagedCloud,
  type ManagedCloud,
  type StackConfig,
} from '../config/stack-config.ts'
import { type Estimate, formatUsd, requireCostEstimate } from './estimate.ts'

/**
 * The hourly cost of all of a stack's resources in US dollars, before and after its machines
 * expire.
 */
export interface WholeCost {
  readonly running: number
  readonly ended: number
}

const HOURS_PER_MONTH = 730
/**
 * The hourly prices of cloud resources such as control planes and addresses, in US dollars. They
 * are estimated from list prices of regions in the USA, without free tiers.
 */
const PRICES = {
  controlPlane: 0.1,
  address: 0.005,
  awsNat: 0.045,
  gcpTimer: 0.1 / HOURS_PER_MONTH,
  azureLoadBalancer: 0.025,
  azurePrefixAddress: 0.006,
} as const
/**
 * The hourly cost of a registry in US dollars. ECR and Artifact Registry bill each GB, and one
 * holds several images; ACR Basic bills days.
 */
const REGISTRY = { aws: 0.1 / HOURS_PER_MONTH, gcp: 0.1 / HOURS_PER_MONTH, azure: 0.1666 / 24 }
/**
 * The hourly cost in US dollars of the load balancer of `testnet.service`, which outlasts the
 * machines. On AWS it has an address in up to three zones, and on Azure it is the cluster's own.
 */
const SERVICE_BALANCER = { aws: 0.0225 + 3 * PRICES.address, gcp: 0.025, azure: PRICES.address }

/**
 * Estimates a stack's whole hourly cost: its machines plus control planes, addresses, registries
 * and volumes.
 */
export function estimateWholeCost(config: StackConfig, machines: Estimate): WholeCost {
  return config.clouds.filter(isManagedCloud).reduce(
    (sum, cloud) => {
      const perGib = diskPerGigabyteMonth[cloud.cloud] / HOURS_PER_MONTH
      const registry = config.image === undefined ? REGISTRY[cloud.cloud] : 0
      const volumes = computeVolumesGib(config, cloud).steady * perGib
      const balancer = hasLoadBalancer(cloud, config) ? SERVICE_BALANCER[cloud.cloud] : 0
      const lasting = computePersistentCost(cloud, config) + registry + volumes + balancer
      // A stopped AKS has no control plane, and its machines' addresses are those of the prefixes.
      const ending =
        cloud.cloud === 'azure'
          ? PRICES.controlPlane
          : (cloud.machines + cloud.spotMachines) * PRICES.address
      return { running: sum.running + lasting + ending, ended: sum.ended + lasting }
    },
    { running: machines.usdPerHour, ended: 0 },
  )
}

/** Estimates a stack's cost over a time in US dollars, with every autoscaler at its maximum. */
export function estimateCostAtMost(config: StackConfig, durationMs: number): number {
  const clouds = config.clouds.map((cloud) =>
    isManagedCloud(cloud) ? { ...cloud, machines: cloud.machinesMax ?? cloud.machines } : cloud,
  )
  const grown = { ...config, clouds }
  return (estimateWholeCost(grown, requireCostEstimate(grown)).running * durationMs) / 3_600_000
}

function computePersistentCost(cloud: ManagedCloud, config: StackConfig): number {
  const hubs = describeSystemOrHubMachines(cloud, config).machines
  const pools = planNodePools(cloud).length
  switch (cloud.cloud) {
    case 'aws':
      return PRICES.controlPlane + hubs * (PRICES.awsNat + PRICES.address)
    case 'gcp':
      return PRICES.controlPlane + (pools + hubs) * PRICES.gcpTimer + hubs * PRICES.address
    case 'azure': {
      const reserved = listPublicIpPrefixSizes(cloud, config).reduce((sum, size) => sum + size, 0)
      return PRICES.azureLoadBalancer + PRICES.address + reserved * PRICES.azurePrefixAddress
    }
  }
}

/** Formats the whole cost and the expiry for the preview. */
export function formatWholeCost({ running, ended }: WholeCost, end: Expiry, nowMs: number): string {
  const hours = (Date.parse(end.at) - nowMs) / 3_600_000
  return [
    `With control planes, addresses, load balancers, registries and volumes: about ${formatUsd(running)} an hour.`,
    `The machines expire at ${end.at}; until then that is about ${formatUsd(running * hours)}.`,
    `The rest costs about ${formatUsd(ended)} an hour, ${formatUsd(ended * HOURS_PER_MONTH)} a month, until \`pulumi destroy\`.`,
  ].join('\n')
}
