import { computePrometheusMib } from '../../../dashboards/src/chart/size.ts'
import { findRegionPrices } from '../../../load-generator/src/cost/cost.ts'
import {
  clusterNameOf,
  hasPublicAddresses,
  hubNameOf,
  type AzureCloud,
  type ManagedCloud,
  type StackConfig,
} from '../config/stack-config.ts'
import type { NodePool } from './cluster.ts'
import { bootDiskGib } from './disk-size.ts'

/**
 * The types of the machine that runs the operator's two pods and Prometheus in the hub of several
 * clusters, smallest first, with their vCPUs and GiB of memory.
 */
const HUB_MACHINES = {
  aws: [
    ['t3.medium', 2, 4],
    ['t3.large', 2, 8],
    ['t3.xlarge', 4, 16],
    ['t3.2xlarge', 8, 32],
  ],
  gcp: [
    ['e2-standard-2', 2, 8],
    ['e2-standard-4', 4, 16],
    ['e2-standard-8', 8, 32],
  ],
} as const
/** The memory of a hub's machine that is left for the system and the operator. */
const HUB_RESERVE_GIB = 2

type HubSettings = Pick<StackConfig, 'clouds' | 'hub' | 'hubMachineType' | 'testnet' | 'monitoring'>

/** The number of machines in the system pool of AKS; Microsoft requires two. */
export const AZURE_SYSTEM_MACHINES = 2
/**
 * Addresses in a public prefix of AKS. A pool's is the largest that Azure grants, and the system
 * pool's has room for the machines that replace its two in an upgrade.
 */
export const AZURE_PREFIX_ADDRESSES = { pool: 16, system: 4 } as const

/** The vCPUs of one machine of an entry of `clouds`; 0 if unknown. */
export function lookUpVcpus({ cloud, region, machineType, vcpus = 0 }: ManagedCloud): number {
  const machines = findRegionPrices(cloud, region)?.machines ?? []
  return machines.find((each) => each.machineType === machineType)?.cores ?? vcpus
}

/**
 * Lists the sizes of the public IP prefixes that an entry of `clouds` reserves, which only AKS has.
 */
export function listPublicIpPrefixSizes(
  cloud: ManagedCloud,
  config: Pick<StackConfig, 'clouds'>,
): readonly number[] {
  if (cloud.cloud !== 'azure' || !hasPublicAddresses(cloud, config)) return []
  return [
    AZURE_PREFIX_ADDRESSES.system,
    ...planNodePools(cloud).map(() => AZURE_PREFIX_ADDRESSES.pool),
  ]
}

/**
 * Describes the machines that an entry of `clouds` has beside those of its `machineType`: the
 * system pool of AKS, which carries validators too, or else the machine of a hub of several
 * clusters.
 */
export function describeSystemOrHubMachines(
  cloud: ManagedCloud,
  config: HubSettings,
): ManagedCloud {
  if (cloud.cloud === 'azure') return describeSystemPool(cloud)
  const isHub = clusterNameOf(cloud) === hubNameOf(config) && config.clouds.length > 1
  const [machineType, vcpus] =
    findHubMachine(cloud.cloud, config.hubMachineType) ?? chooseHubMachine(cloud.cloud, config)
  return { ...cloud, machineType, vcpus, machines: isHub ? 1 : 0 }
}

/** Returns the row of a type that a hub's machine may have in that cloud. */
export function findHubMachine(cloud: string, machineType: string | undefined) {
  if (cloud !== 'aws' && cloud !== 'gcp') return undefined
  return HUB_MACHINES[cloud].find(([each]) => each === machineType)
}

/** Chooses the smallest machine on which Prometheus has room to double, or else the largest. */
function chooseHubMachine(cloud: 'aws' | 'gcp', config: HubSettings) {
  const neededGib = HUB_RESERVE_GIB + 2 * computePrometheusGib(config)
  return [...HUB_MACHINES[cloud]].reduce((chosen, next) => (chosen[2] < neededGib ? next : chosen))
}

function computePrometheusGib({ monitoring, testnet }: HubSettings): number {
  return monitoring ? computePrometheusMib(testnet) / 1_024 : 0
}

/** Returns the reason why the hub's machine cannot be of its type, or null. */
export function checkHubMachine(config: HubSettings): string | null {
  const { hubMachineType: given, clouds } = config
  const cloud = clouds.find((each) => clusterNameOf(each) === hubNameOf(config))?.cloud
  if (cloud !== 'aws' && cloud !== 'gcp')
    return given === undefined ? null : 'only a hub on aws or gcp has a machine of its own'
  const chosen = chooseHubMachine(cloud, config)
  const machine = given === undefined ? chosen : findHubMachine(cloud, given)
  if (machine === undefined) return `one of ${HUB_MACHINES[cloud].map(([type]) => type).join(', ')}`
  // Kubernetes keeps back a share of a machine's memory.
  const gib = computePrometheusGib(config)
  if (clouds.length === 1 || HUB_RESERVE_GIB + 1.25 * gib <= machine[2]) return null
  const cure =
    machine === chosen
      ? 'Set monitoring to false'
      : `Set it to ${chosen[0]}, which replaces that machine and no validator`
  return `the hub’s ${machine[0]} has no room for this testnet’s Prometheus of ${gib.toFixed(1)} GiB. ${cure}`
}

/**
 * Describes the system pool of AKS in the form of an entry of `clouds`. Its vCPUs are read from the
 * name of its size.
 */
export function describeSystemPool(cloud: AzureCloud): ManagedCloud {
  const { systemMachineType: machineType = chooseSystemMachineType(cloud.machineType) } = cloud
  const vcpus = Number(/\d+/.exec(machineType)?.[0])
  const machines = AZURE_SYSTEM_MACHINES
  return { ...cloud, machineType, vcpus, machines, machinesMax: machines }
}

/**
 * Chooses the size of a system pool: the four vCPUs that AKS requires, in the series of the other
 * machines if that is a general one, because a subscription has its quota by series.
 */
function chooseSystemMachineType(machineType: string): string {
  const [, family = 'D', series = 's_v6'] =
    /^Standard_([DE])\d+([a-z]*_v[3-9])$/.exec(machineType) ?? []
  return `Standard_${family}4${series}`
}

/** Builds the node pool with the one machine on which a hub's operator runs. */
export function buildHubPool(machine: ManagedCloud): NodePool {
  const { machineType } = machine
  const diskGib = bootDiskGib(lookUpVcpus(machine))
  return { name: 'hub', kind: 'hub', machineType, diskGib, count: 1, countMax: 1 }
}

/** Types of machines with arm processors, as each cloud names them. */
const ARM_TYPES = {
  aws: /^(?:a1|[a-z]+\d+g[a-z]*)\./,
  gcp: /^(?:t2a|c4a|n4a)-/,
  azure: /^Standard_[A-Z]+\d+[-\d]*[a-z]*p[a-z]*_v/,
} as const

/**
 * Returns the reason why node pools cannot use the machine type of an entry of `clouds`, or null.
 * The cloud would report that only once the cluster exists.
 */
export function checkMachineType({ cloud, machineType }: ManagedCloud): string | null {
  if (ARM_TYPES[cloud].test(machineType))
    return 'has an arm processor, and the pools here are for amd64'
  if (cloud === 'gcp' && /^[a-z]4[a-z]?-/.test(machineType))
    return (
      'supports only Hyperdisks, and the disks here are pd-balanced: choose a series such as ' +
      'e2, n2 or c3'
    )
  if (cloud === 'azure' && /^Standard_[A-Z]+1(?!\d)/.test(machineType))
    return 'has one vCPU, and AKS needs two'
  return null
}

/** The maximum number of machines in a pool, and of pools in a cluster, by cloud. */
const LIMITS = {
  // Quotas of EKS' managed node groups.
  aws: { machines: 450, pools: 30 },
  gcp: { machines: 1_000, pools: 100 },
  // The addresses of a pool are one public prefix. One more pool is the system's.
  azure: { machines: AZURE_PREFIX_ADDRESSES.pool, pools: 99 },
} as const

/**
 * Divides the machines of an entry of `clouds` into as many node pools as its cloud's limits
 * require.
 */
export function planNodePools(cloud: ManagedCloud): readonly NodePool[] {
  const { machineType, machines, machinesMax = machines, spotMachines } = cloud
  const { machines: size } = LIMITS[cloud.cloud]
  const machine = { machineType, diskGib: bootDiskGib(lookUpVcpus(cloud)) }
  const floor = { ...machine, kind: 'floor', count: machines, countMax: machinesMax } as const
  const spot = { ...machine, kind: 'spot', count: spotMachines, countMax: spotMachines } as const
  return [...split(floor, size), ...split(spot, size)]
}

/**
 * Returns an error text if the machines of an entry of `clouds` exceed its cloud's limit for one
 * cluster, or else null.
 */
export function checkMachineCount(cloud: ManagedCloud): string | null {
  const { machines, pools } = LIMITS[cloud.cloud]
  return planNodePools(cloud).length <= pools
    ? null
    : `a cluster on ${cloud.cloud} has at most ${pools} pools of ${machines} machines: spread them over more entries`
}

function split(whole: Omit<NodePool, 'name'>, size: number): readonly NodePool[] {
  const parts = Math.ceil(whole.countMax / size)
  const share = (total: number, index: number): number => Math.floor((total + index) / parts)
  return Array.from({ length: parts }, (_, index) => ({
    ...whole,
    name: index === 0 ? whole.kind : `${whole.kind}${index + 1}`,
    count: share(whole.count, index),
    countMax: share(whole.countMax, index),
  }))
}
