import { bootDiskGib } from '../clusters/disk-size.ts'
import {
  describeSystemOrHubMachines,
  listPublicIpPrefixSizes,
  lookUpVcpus,
} from '../clusters/pools.ts'
import { computeVolumesGib } from '../config/layout.ts'
import { hasLoadBalancer, type ManagedCloud, type StackConfig } from '../config/stack-config.ts'

/** The amount of one quota that an entry of `clouds` needs. */
export interface QuotaNeed {
  /** The cloud's name for the quota. */
  readonly name: string
  /** The field of `quotas` that overrides the quota's limit. */
  readonly field: keyof StackConfig['quotas'][string]
  readonly amount: number
  /** The part of the amount for new machines that start beside those which they replace. */
  readonly replacing?: number
  /** Set if a cloud quota counts all regions together. */
  readonly isGlobal?: true
}

/** Service and code of AWS' quotas. */
export const AWS_QUOTAS = {
  vcpus: 'ec2/L-1216C47A',
  spotVcpus: 'ec2/L-34B43A08',
  addresses: 'ec2/L-0263D0A3',
  networks: 'vpc/L-F678F1CE',
  diskGib: 'ebs/L-7A658B76',
} as const

/** Types of EC2 that share the quotas of standard instances. */
export const AWS_STANDARD = /^(?:[acdhimrtz]|im|is)\d/

interface Machines {
  readonly type: string
  readonly count: number
  readonly vcpus: number
  readonly diskGib: number
  readonly isSpot: boolean
  /** The vCPUs of those that start beside machines of another type. */
  readonly replacing: number
}

/**
 * Lists the amounts of cloud quotas that an entry of `clouds` needs, with the volumes of a
 * resharding, which `kubectl scale` starts without this check. One quota may come several times.
 * Without a quota for spot machines, Google Cloud counts them as it does the others.
 */
export function listQuotaNeeds(
  config: StackConfig,
  cloud: ManagedCloud,
  { hasSpotQuota, isRetyped }: { readonly hasSpotQuota: boolean; readonly isRetyped: boolean },
): readonly QuotaNeed[] {
  const extra = describeSystemOrHubMachines(cloud, config)
  const hubs = extra.machines
  const describeMachines = (of: ManagedCloud, count: number, isSpot = false): Machines => {
    const diskGib = count * bootDiskGib(lookUpVcpus(of))
    // GKE replaces one machine at a time, and the others a whole pool.
    const atOnce = cloud.cloud === 'gcp' ? Math.min(count, 1) : count
    const replacing = isRetyped && of === cloud ? atOnce * lookUpVcpus(of) : 0
    const vcpus = count * lookUpVcpus(of)
    return { type: of.machineType, count, isSpot, vcpus, diskGib, replacing }
  }
  const machines = [
    describeMachines(cloud, cloud.machines),
    describeMachines(cloud, cloud.spotMachines, true),
    describeMachines(extra, hubs),
  ]
  const count = cloud.machines + cloud.spotMachines + hubs
  const disks = machines.reduce(
    (sum, each) => sum + each.diskGib,
    computeVolumesGib(config, cloud).peak,
  )
  const balancers = hasLoadBalancer(cloud, config) ? 1 : 0
  const reserved = listPublicIpPrefixSizes(cloud, config).reduce((sum, size) => sum + size, 0)
  const listVcpuNeeds = (list: (each: Machines) => QuotaNeed[]): QuotaNeed[] =>
    machines.flatMap((each) => list(each).map((need) => ({ ...need, replacing: each.replacing })))
  const needs = {
    aws: (): readonly QuotaNeed[] => [
      ...listVcpuNeeds((each) => [buildAwsVcpuNeed(each)]),
      // Only the address of the NAT gateway is an Elastic IP.
      { name: AWS_QUOTAS.addresses, field: 'addresses', amount: hubs },
      { name: AWS_QUOTAS.networks, field: 'networks', amount: 1 },
      { name: AWS_QUOTAS.diskGib, field: 'diskGib', amount: disks },
    ],
    gcp: (): readonly QuotaNeed[] => [
      ...listVcpuNeeds((each) => listGcpVcpuNeeds(each, hasSpotQuota)),
      { name: 'IN_USE_ADDRESSES', field: 'addresses', amount: count + balancers },
      { name: 'NETWORKS', field: 'networks', amount: 1, isGlobal: true },
      // Balanced disks count as SSD.
      { name: 'SSD_TOTAL_GB', field: 'diskGib', amount: disks },
    ],
    azure: (): readonly QuotaNeed[] => [
      ...listVcpuNeeds(listAzureVcpuNeeds),
      // The cluster leaves by one address, and a prefix counts with all of its own.
      { name: 'PublicIPAddresses', field: 'addresses', amount: 1 + reserved + balancers },
      { name: 'VirtualNetworks', field: 'networks', amount: 1 },
    ],
  }
  return needs[cloud.cloud]().filter(({ amount }) => amount > 0)
}

function buildAwsVcpuNeed({ type, vcpus: amount, isSpot }: Machines): QuotaNeed {
  const field = isSpot ? 'spotVcpus' : 'vcpus'
  if (AWS_STANDARD.test(type)) return { name: AWS_QUOTAS[field], field, amount }
  return { name: `${field} of ${type}`, field: isSpot ? field : 'familyVcpus', amount }
}

function listGcpVcpuNeeds(
  { type, vcpus: amount, isSpot }: Machines,
  hasSpotQuota: boolean,
): QuotaNeed[] {
  const all = { name: 'CPUS_ALL_REGIONS', field: 'globalVcpus', amount, isGlobal: true } as const
  if (isSpot && hasSpotQuota) return [all, { name: 'PREEMPTIBLE_CPUS', field: 'spotVcpus', amount }]
  const family = type.replace(/-.*/, '').toUpperCase()
  return family === 'E2' || family === 'N1'
    ? [all, { name: 'CPUS', field: 'vcpus', amount }]
    : [all, { name: `${family}_CPUS`, field: 'familyVcpus', amount }]
}

function listAzureVcpuNeeds({ type, vcpus: amount, isSpot }: Machines): QuotaNeed[] {
  if (isSpot) return [{ name: 'lowPriorityCores', field: 'spotVcpus', amount }]
  const [, series = type, features = '', version = ''] =
    /^Standard_([A-Z]+)[-\d]+([a-z]*)(?:_(v\d+))?$/.exec(type) ?? []
  // Sizes with more or less memory, such as B4ms, share the quota of their family.
  const ofFamily = series === 'B' && version === '' ? 's' : features
  const family = `standard${series}${ofFamily.toUpperCase()}${version}Family`
  return [
    { name: 'cores', field: 'vcpus', amount },
    { name: family, field: 'familyVcpus', amount },
  ]
}
