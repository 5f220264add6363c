// Test equipment: the rules by which the real providers replace resources, and by which the clouds
// refuse them. `infra/FACTS.md` names the sources.
import { isDeepStrictEqual } from 'node:util'

type Properties = Readonly<Record<string, unknown>>

/** The inputs that a provider cannot change in place, by type. The first is the name. */
const REPLACING: Readonly<Record<string, readonly string[]>> = {
  'aws:eks/nodeGroup:NodeGroup': [
    'nodeGroupName',
    'capacityType',
    'clusterName',
    'instanceTypes',
    'nodeRoleArn',
    'subnetIds',
  ],
  'aws:eks/cluster:Cluster': ['name', 'roleArn'],
  'aws:ec2/vpc:Vpc': ['name', 'cidrBlock'],
  'aws:ec2/subnet:Subnet': ['name', 'availabilityZone', 'cidrBlock', 'vpcId'],
  'gcp:container/cluster:Cluster': [
    'name',
    'datapathProvider',
    'initialNodeCount',
    'ipAllocationPolicy',
    'location',
    'network',
    'subnetwork',
  ],
  'gcp:container/nodePool:NodePool': ['name', 'cluster', 'initialNodeCount', 'location'],
  'azure-native:containerservice:ManagedCluster': [
    'resourceName',
    'dnsPrefix',
    'location',
    'networkProfile',
    'resourceGroupName',
  ],
  'azure-native:containerservice:AgentPool': [
    'agentPoolName',
    'resourceGroupName',
    'resourceName',
    'vmSize',
  ],
  'kubernetes:helm.sh/v3:Release': ['name', 'namespace'],
  'command:local:Command': ['name', 'triggers'],
}

/** Inputs whose last value stays when the program leaves them out. */
const COMPUTED: ReadonlySet<string> = new Set(['initialNodeCount', 'machines'])

const listReplacing = (type: string): readonly string[] => REPLACING[type] ?? ['name']

/** The name that the program gives a resource; undefined if Pulumi or the cloud chooses one. */
export function nameOf(type: string, inputs: Properties): unknown {
  return inputs[listReplacing(type)[0] ?? '']
}

/** Whether two sets of inputs are of the same resource, and not of one and its replacement. */
export function isSameResource(type: string, kept: Properties, other: Properties): boolean {
  const isSame = (key: string) =>
    kept[key] === undefined || isDeepStrictEqual(kept[key], other[key])
  return listReplacing(type).every(isSame)
}

/** What a provider answers to `Diff`. */
export function diffInputs(type: string, before: Properties, news: Properties) {
  const changed = Object.keys({ ...before, ...news })
    .filter((key) => key in news || !COMPUTED.has(key))
    .filter((key) => !isDeepStrictEqual(before[key], news[key]))
  const replaces = changed.filter((key) => listReplacing(type).includes(key))
  const isNamed = type.startsWith('azure-native:') && nameOf(type, news) !== undefined
  return { changes: changed.length > 0, replaces, deleteBeforeReplace: isNamed }
}

/**
 * Adds to a GKE pool the number of `machines` that it has. The autoscaler's minimum adds none.
 * @param before null at its creation.
 */
export function withMachines(
  type: string,
  before: Properties | null,
  news: Properties,
): Properties {
  if (type !== 'gcp:container/nodePool:NodePool') return news
  const { nodeCount, initialNodeCount, nodeLocations } = news
  if (before === null && nodeCount !== undefined && initialNodeCount !== undefined)
    throw new Error('Cannot set both initial_node_count and node_count')
  const eachZone = nodeCount ?? (before === null ? initialNodeCount : undefined)
  const zones = Array.isArray(nodeLocations) ? nodeLocations.length : 0
  return {
    ...news,
    machines: eachZone === undefined ? before?.['machines'] : Number(eachZone) * zones,
  }
}
