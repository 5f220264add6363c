/**
 * Prices the machines that a stack would create, without asking a cloud. It uses the load
 * generator's dated price table, as the report of a load does. An entry of `clouds` whose
 * `machineType` has no price there or in the settings is a problem of the configuration.
 * `whole-cost.ts` adds approximate prices for other resources, such as control planes and volumes,
 * and says how much the stack still costs after it has expired.
 */

// infra/ is not a workspace, so it imports the price table by path. That module is plain data and
// one pure function, and imports no package.
import {
  priceBill,
  findRegionPrices,
  type Bill,
  type MachineGroup,
} from '../../../load-generator/src/cost/cost.ts'
import { PRICES_AS_OF } from '../../../load-generator/src/cost/price-table.ts'
import { bootDiskGib } from '../clusters/disk-size.ts'
import { describeSystemOrHubMachines, lookUpVcpus } from '../clusters/pools.ts'
import {
  clusterNameOf,
  isManagedCloud,
  type ManagedCloud,
  type StackConfig,
} from '../config/stack-config.ts'

/** The hourly cost of one cluster, with its numbers of machines and vCPUs. */
export interface ClusterEstimate {
  readonly name: string
  readonly machines: number
  readonly vcpus: number
  readonly spotVcpus: number
  /** The hourly cost of one cluster's machines and their disks, in US dollars. */
  readonly usdPerHour: number
}

/** The estimated hourly cost of a stack's machines, in total and by cluster. */
export interface Estimate {
  readonly asOf: string
  readonly clusters: readonly ClusterEstimate[]
  readonly usdPerHour: number
  /** Notes on a cost estimate: the costs that it leaves out, and the figures that are guesses. */
  readonly notes: readonly string[]
}

/**
 * An entry of `clouds` without a price: its index among all entries, the key at fault, and an error
 * text.
 */
export interface Unpriced {
  readonly index: number
  readonly field: 'region' | 'machineType' | 'vcpus' | 'spotPricePerHour'
  readonly text: string
}

/** A stack's cost estimate, or the entries of `clouds` that have no price. */
export type EstimateResult =
  | { readonly kind: 'estimate'; readonly estimate: Estimate }
  | { readonly kind: 'unpriced'; readonly problems: readonly Unpriced[] }

type Stack = Pick<StackConfig, 'clouds' | 'hub' | 'hubMachineType' | 'testnet' | 'monitoring'>

/** Machines of one type, with the vCPUs of each. */
interface Machines extends MachineGroup {
  readonly vcpus: number
}

const HOUR_MS = 3_600_000
/**
 * The assumed price of a vCPU in a system pool whose size the price table lacks: about that of
 * Azure's D series.
 */
const USD_PER_VCPU_HOUR = 0.06
const TRAFFIC_NOTE =
  'Traffic between clouds is not in these figures either: it follows the load, and the report of a LoadTest estimates it.'

/**
 * Builds the bill for one hour of the stack's machines, as input for the load generator's pricing.
 */
export function buildStackBill(config: Stack): Bill {
  return buildHourlyBill(
    config.clouds.flatMap((cloud) =>
      isManagedCloud(cloud) ? listMachineGroups(cloud, config) : [],
    ),
  )
}

/** Prices a configuration by the dated table that reports use as well. */
export function estimateStackCost(config: Stack): EstimateResult {
  const problems = config.clouds.flatMap((cloud, index) =>
    isManagedCloud(cloud) ? findMissingPrices(cloud, index) : [],
  )
  const whole = priceBill(buildStackBill(config))
  if (problems.length > 0 || whole.kind === 'unpriced') return { kind: 'unpriced', problems }
  const clusters = config.clouds.filter(isManagedCloud).map((cloud): ClusterEstimate => {
    const groups = listMachineGroups(cloud, config)
    const own = priceBill(buildHourlyBill(groups))
    const countVcpus = (purchase: MachineGroup['purchase']): number =>
      sum(groups.map((group) => (group.purchase === purchase ? group.count * group.vcpus : 0)))
    const machines = sum(groups.map(({ count }) => count))
    return {
      name: clusterNameOf(cloud),
      machines,
      vcpus: countVcpus('onDemand'),
      spotVcpus: countVcpus('spot'),
      usdPerHour: own.kind === 'priced' ? own.figures.perHour : 0,
    }
  })
  return {
    kind: 'estimate',
    estimate: {
      asOf: PRICES_AS_OF,
      clusters,
      usdPerHour: whole.figures.perHour,
      notes: [...whole.notes, TRAFFIC_NOTE],
    },
  }
}

/** Returns the cost estimate of a checked configuration, in which everything has a price. */
export function requireCostEstimate(config: Stack): Estimate {
  const estimated = estimateStackCost(config)
  if (estimated.kind === 'unpriced') throw new Error('a checked configuration has prices')
  return estimated.estimate
}

function findCores(cloud: string, region: string, machineType: string): number | undefined {
  const machines = findRegionPrices(cloud, region)?.machines ?? []
  return machines.find((each) => each.machineType === machineType)?.cores
}

/** Formats US dollars with cents: `$4.58`. */
export const formatUsd = (usd: number): string => `$${usd.toFixed(2)}`

/** Formats the cost estimate for the preview. */
export function formatCostEstimate({ asOf, clusters, usdPerHour, notes }: Estimate): string {
  return [
    `Estimate at the prices of ${asOf}:`,
    ...clusters.map(
      ({ name, machines, vcpus, spotVcpus, usdPerHour: each }) =>
        `  ${name}: ${machines} machines, ${vcpus} vCPUs on demand, ${spotVcpus} on spot: ${formatUsd(each)} an hour`,
    ),
    `  all machines: ${formatUsd(usdPerHour)} an hour, ${formatUsd(usdPerHour * 24)} a day`,
    ...notes.map((note) => `  ${note}`),
  ].join('\n')
}

function listMachineGroups(cloud: ManagedCloud, config: Stack): readonly Machines[] {
  const common = {
    place: clusterNameOf(cloud),
    cloud: cloud.cloud,
    region: cloud.region,
    machineType: cloud.machineType,
    vcpus: lookUpVcpus(cloud),
    diskGigabytes: bootDiskGib(lookUpVcpus(cloud)),
    pricePerHour: cloud.pricePerHour ?? null,
  }
  const floor = { ...common, purchase: 'onDemand', count: cloud.machines } as const
  const spot = {
    ...common,
    purchase: 'spot',
    count: cloud.spotMachines,
    pricePerHour: cloud.spotPricePerHour ?? null,
  } as const
  const extra = describeSystemOrHubMachines(cloud, config)
  const { machineType, machines: count } = extra
  const vcpus = lookUpVcpus(extra)
  const isListed = findCores(cloud.cloud, cloud.region, machineType) !== undefined
  const pricePerHour = isListed ? null : vcpus * USD_PER_VCPU_HOUR
  const diskGigabytes = bootDiskGib(vcpus)
  return [floor, spot, { ...floor, machineType, vcpus, diskGigabytes, pricePerHour, count }].filter(
    (group) => group.count > 0,
  )
}

function buildHourlyBill(machines: readonly MachineGroup[]): Bill {
  return { machines, traffic: [], runMs: HOUR_MS, committed: null }
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0)
}

function findMissingPrices(cloud: ManagedCloud, index: number): readonly Unpriced[] {
  const { region, machineType, pricePerHour, spotMachines, spotPricePerHour } = cloud
  const prices = findRegionPrices(cloud.cloud, region)
  if (prices === null)
    return [
      { index, field: 'region', text: `${cloud.cloud} has no region ${region} in the price table` },
    ]
  const machine = prices.machines.find((each) => each.machineType === machineType)
  const none = `of ${PRICES_AS_OF} for ${machineType} in ${region}`
  if (machine === undefined && pricePerHour === undefined) {
    const known = prices.machines.map((each) => each.machineType).join(', ')
    const text = `no price ${none}: one of ${known}, or set pricePerHour and vcpus`
    return [{ index, field: 'machineType', text }]
  }
  const missing: Unpriced[] = []
  if (lookUpVcpus(cloud) === 0)
    missing.push({ index, field: 'vcpus', text: `set the number of vCPUs of a ${machineType}` })
  if (spotMachines > 0 && (spotPricePerHour ?? machine?.spot ?? null) === null)
    missing.push({
      index,
      field: 'spotPricePerHour',
      text: `no spot price ${none}: set the hourly price of one machine`,
    })
  return missing
}
