import { computePrometheusMib } from '../../../dashboards/src/chart/size.ts'
import { findRegionPrices } from '../../../load-generator/src/cost/cost.ts'
import { estimateEvmMemoryBytes } from '../../../node/src/config/evm-budget.ts'
import { quantityBytes, formatQuantity } from '../../../operator/src/api/schema/quantity.ts'
import { estimateGeneratorMib } from '../../../operator/src/plan/network/part-memory.ts'
import { computeRpcNodeSize } from '../../../rpc-node/src/size.ts'
import { describeSystemOrHubMachines, lookUpVcpus } from '../clusters/pools.ts'
import { computeMonitoredSize, SCRAPED_SINGLY_MAX } from '../platform/monitored-size.ts'
import { buildStackTestnetSpec, listValidatorMachines, readShardsAndEvmSettings } from './layout.ts'
import { clusterNameOf, hubNameOf, type ManagedCloud, type StackConfig } from './stack-config.ts'

const AMOUNTS = ['pods', 'volumes', 'vCPUs', 'GiB of memory'] as const
type Amounts = readonly [pods: number, volumes: number, vcpus: number, memoryGib: number]

/** The resource requests of the charts' pods, and of the safety Job at its largest. */
export const PODS = {
  operator: [1, 0, 0.1, 0.1875],
  prometheus: [1, 1, 0.2, 0.5],
  grafana: [1, 0, 0.1, 0.375],
  safety: [1, 0, 0.1, 2],
} as const satisfies Record<string, Amounts>

/**
 * The resources that are set aside for the cloud's own pods (network, DNS and the drivers of
 * disks), per machine and per cluster.
 */
const SYSTEM = { machine: [4, 0, 0.3, 0.4], cluster: [4, 0, 0.5, 0.5] } as const
/** The least memory in GiB that is counted for a validator when pods are fitted to machines. */
const VALIDATOR_MEMORY_GIB = 0.25

/**
 * The pod limits of small machine types on EKS, where each pod takes one of the machine's few
 * addresses.
 */
const EKS_PODS: Readonly<Record<string, number>> = {
  't3.micro': 4,
  't3.small': 11,
  't3.medium': 17,
  't3.large': 35,
  't3.xlarge': 58,
  't3.2xlarge': 58,
}
const PODS_MAX = 110

/**
 * Checks that the on-demand machines of an entry of `clouds` have room for its validators and all
 * other pods. Returns a text about the first resource that is short, or null.
 */
export function findResourceShortage(
  config: StackConfig,
  cloud: ManagedCloud,
  validators: number,
): string | null {
  const groups = listValidatorMachines(cloud).map((each) => ({
    count: each.machinesMax ?? each.machines,
    type: each.machineType,
    machine: computeAllocatable(each),
  }))
  const chainsGib = estimateEvmMemoryBytes(readShardsAndEvmSettings(config)) / 2 ** 30
  const validator = computePodRequests(config.testnet, 1, VALIDATOR_MEMORY_GIB + chainsGib)
  const others = listOtherPods(config, cloud)
  const named = groups.map(({ count, type }) => `${count} × ${type}`).join(' and ')
  for (const [index, what] of AMOUNTS.entries()) {
    const pickAmount = (amounts: Amounts): number => amounts[index] ?? 0
    const each = pickAmount(validator)
    const overMachines = (of: (free: number) => number): number =>
      groups.reduce(
        (sum, { count, machine }) =>
          sum + count * of(pickAmount(machine) - pickAmount(SYSTEM.machine)),
        0,
      )
    const needed = others.reduce((sum, pod) => sum + pickAmount(pod), validators * each)
    const room = overMachines((free) => Math.max(0, free))
    const text = `${named} leave ${round(room)} ${what}`
    if (needed > room)
      return `${text}, and ${validators} validators with the other pods need ${round(needed)}`
    const largest = Math.max(...others.map(pickAmount))
    if (groups.every(({ machine }) => pickAmount(machine) < largest))
      return `${text}, and no machine has room for one pod of ${round(largest)}`
    if (each > 0 && validators > overMachines((free) => Math.floor(free / each)))
      return `${text}, which do not divide into ${validators} validators of ${round(each)}`
  }
  return null
}

const round = (amount: number): number => Math.round(amount * 10) / 10

function listOtherPods(config: StackConfig, cloud: ManagedCloud): readonly Amounts[] {
  const { monitoring, load } = config
  const isHub = clusterNameOf(cloud) === hubNameOf(config)
  const isApart = cloud.cloud !== 'azure' && describeSystemOrHubMachines(cloud, config).machines > 0
  const { millicores, memoryMib } = computeRpcNodeSize(readShardsAndEvmSettings(config).evm)
  const rpcNode: Amounts = [1, 1, millicores.request / 1_000, memoryMib.request / 1_024]
  const size = computeMonitoredSize(
    buildStackTestnetSpec(config),
    isHub ? undefined : clusterNameOf(cloud),
  )
  const isLarge = size.shards * size.validatorsPerShard > SCRAPED_SINGLY_MAX
  const [pods, volumes, vcpus] = PODS.prometheus
  const prometheus: Amounts = [pods, volumes, vcpus, computePrometheusMib(size) / 1_024]
  const length = Number(load?.['generators'] ?? 1)
  const generatorMib = estimateGeneratorMib(size.shards * size.validatorsPerShard, length)
  const generators = Array.from({ length }, () =>
    computePodRequests(load ?? {}, 0, generatorMib / 1_024),
  )
  return [
    SYSTEM.cluster,
    ...(isApart ? [] : [PODS.operator, PODS.operator]),
    ...(isHub ? [rpcNode] : []),
    ...(isHub && monitoring ? [PODS.grafana, ...(isApart ? [] : [prometheus])] : []),
    ...(!isHub && monitoring && isLarge ? [prometheus] : []),
    ...(isHub && load !== undefined && cloud.spotMachines === 0
      ? [...generators, PODS.safety]
      : []),
  ]
}

/**
 * Computes the resources that a pod of a validated spec requests. Kubernetes takes a limit without
 * a request as the request.
 */
function computePodRequests(spec: object, volumes: number, memoryGib: number): Amounts {
  type Some = Readonly<Partial<Record<'cpu' | 'memory', string | number>>>
  const { resources } = spec as { readonly resources?: { requests?: Some; limits?: Some } }
  const { cpu = 0, memory = 0 } = { ...resources?.limits, ...resources?.requests }
  const text = formatQuantity(cpu)
  const vcpus = text.endsWith('m') ? Number.parseInt(text) / 1_000 : quantityBytes(cpu)
  return [1, volumes, vcpus, Math.max(memoryGib, quantityBytes(memory) / 2 ** 30)]
}

/**
 * Computes the resources of one machine that Kubernetes can allocate. Memory is unlimited for a
 * type that the price table lacks.
 */
function computeAllocatable(cloud: ManagedCloud): Amounts {
  const vcpus = lookUpVcpus(cloud)
  const known = findRegionPrices(cloud.cloud, cloud.region)?.machines.find(
    ({ machineType }) => machineType === cloud.machineType,
  )
  const volumes = { aws: 23, gcp: 127, azure: countAzureDisks(cloud.machineType, vcpus) }[
    cloud.cloud
  ]
  const memory = known === undefined ? Infinity : allocatableGib(known.memoryGigabytes)
  return [EKS_PODS[cloud.machineType] ?? PODS_MAX, volumes, vcpus - 0.1, memory]
}

/** The data disks that a machine of Azure takes at least. From v6 on they attach by NVMe. */
function countAzureDisks(machineType: string, vcpus: number): number {
  if (!/^Standard_[DE].*_v[6-9]$/.test(machineType)) return Math.min(2 * vcpus, 32)
  return Math.min(Math.max(8, 3 * vcpus), 64)
}

/**
 * Computes a machine's allocatable memory after the reserve of GKE: 25 % of the first 4 GiB, 20 %
 * of the next 4, 10 % of the next 8, and 6 % beyond.
 */
function allocatableGib(gib: number): number {
  const above = (from: number): number => Math.max(0, gib - from)
  return gib - (0.25 * gib - 0.05 * above(4) - 0.1 * above(8) - 0.04 * above(16)) - 0.1
}
