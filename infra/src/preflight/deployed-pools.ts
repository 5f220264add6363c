/** The pools of machines that a stack's state has, and the rules for changing them. */
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import type { NodePool } from '../clusters/cluster.ts'
import { AZURE_PREFIX_ADDRESSES, findHubMachine, planNodePools } from '../clusters/pools.ts'
import { formatConfigKey, type Problem } from '../config/problem.ts'
import {
  clusterNameOf,
  hasPublicAddresses,
  isManagedCloud,
  type ManagedCloud,
  type StackConfig,
} from '../config/stack-config.ts'

/** A pool as an earlier `up` created it. A field that only one cloud needs is missing elsewhere. */
export interface DeployedPool {
  readonly machineType: string
  /** The number of its zones on GCP. */
  readonly zones?: number
  /** Its name on Azure. */
  readonly agentPoolName?: string
  /** Its largest size on Azure. */
  readonly maxCount?: number
}

/** Pools by the names of their resources, `CLUSTER-POOL`. */
export type DeployedPools = ReadonlyMap<string, DeployedPool>

const POOLS: Readonly<Record<string, z.ZodType<DeployedPool>>> = {
  'aws:eks/nodeGroup:NodeGroup': z
    .object({ instanceTypes: z.tuple([z.string()]) })
    .transform(({ instanceTypes: [machineType] }) => ({ machineType })),
  'gcp:container/nodePool:NodePool': z
    .object({
      nodeConfig: z.object({ machineType: z.string() }),
      nodeLocations: z.array(z.string()),
    })
    .transform(({ nodeConfig, nodeLocations }) => ({ ...nodeConfig, zones: nodeLocations.length })),
  'azure-native:containerservice:AgentPool': z
    .object({ vmSize: z.string(), agentPoolName: z.string(), maxCount: z.int() })
    .transform(({ vmSize, ...rest }) => ({ machineType: vmSize, ...rest })),
}

const Resource = z.object({
  urn: z.string().default(''),
  type: z.string(),
  delete: z.boolean().default(false),
  inputs: z.unknown().optional(),
})
const State = z.object({
  deployment: z.object({
    resources: z.array(Resource).default([]),
    pending_operations: z.array(z.object({ type: z.string(), resource: Resource })).default([]),
  }),
})

const nameOfUrn = (urn: string): string => urn.split('::').at(-1) ?? ''

/** @param state the text of `pulumi stack export`. */
export function parseDeployedPools(state: string): DeployedPools {
  const { resources } = State.parse(JSON.parse(state)).deployment
  return new Map(
    resources.flatMap(({ urn, type, inputs, delete: isReplaced }) => {
      const pool = isReplaced ? undefined : POOLS[type]?.parse(inputs)
      return pool === undefined ? [] : [[nameOfUrn(urn), pool]]
    }),
  )
}

const Placed = z.object({
  hub: z.string().optional(),
  clouds: z.array(
    z.object({
      cloud: z.enum(['aws', 'gcp', 'azure', 'existing']),
      region: z.string().default(''),
      name: z.string().optional(),
    }),
  ),
})

/**
 * Returns unparsed settings with the type of the hub's machine if that exists, unless they name
 * one. The default follows the testnet's size, and a change of that must not replace the machine.
 */
export function withDeployedHubMachine(raw: Record<string, unknown>, deployed: DeployedPools) {
  const { hub, clouds = [] } = Placed.safeParse(raw).data ?? {}
  const entry = clouds.find((each) => hub === undefined || clusterNameOf(each) === hub)
  const pool = entry && deployed.get(`${clusterNameOf(entry)}-hub`)
  const [hubMachineType] = findHubMachine(entry?.cloud ?? '', pool?.machineType) ?? []
  return hubMachineType === undefined ? raw : { hubMachineType, ...raw }
}

/** Resources that take minutes to create, and whose name is then taken or whose twin would cost. */
const SLOW =
  /^(?:aws|gcp|azure-native):.*(?:Cluster|NodeGroup|Pool|NatGateway)$|:helm.sh\/v3:Release$/

/**
 * Lists the slow resources, as `KIND NAME`, that a killed `up` was creating. They may exist, and
 * Pulumi would create them again.
 * @param state the text of `pulumi stack export`.
 */
export function listInterruptedCreations(state: string): readonly string[] {
  const { resources, pending_operations: pending } = State.parse(JSON.parse(state)).deployment
  // Pulumi keeps the note of an interruption after a later `up` has created the resource.
  const isCreated = ({ urn, inputs }: z.infer<typeof Resource>): boolean =>
    resources.some((each) => each.urn === urn && isDeepStrictEqual(each.inputs, inputs))
  return pending
    .filter(({ type, resource }) => type === 'creating' && SLOW.test(resource.type))
    .filter(({ resource }) => !isCreated(resource))
    .map(({ resource }) => `${resource.type.replace(/.*:/, '')} ${nameOfUrn(resource.urn)}`)
}

/** The deployed pools of an entry of `clouds`, each with the pool that the settings plan for it. */
export function pairPools(
  cloud: ManagedCloud,
  deployed: DeployedPools,
): readonly { readonly before: DeployedPool; readonly after: NodePool }[] {
  return planNodePools(cloud).flatMap((after) => {
    const before = deployed.get(`${clusterNameOf(cloud)}-${after.name}`)
    return before === undefined ? [] : [{ before, after }]
  })
}

/** Whether an `up` replaces the machines of an entry of `clouds` by those of another type. */
export function isRetyped(cloud: ManagedCloud, deployed: DeployedPools): boolean {
  return pairPools(cloud, deployed).some(({ before }) => before.machineType !== cloud.machineType)
}

/** Checks that an AKS pool and its replacement both find addresses in the pool's public prefix. */
export function checkPoolAddresses(
  config: StackConfig,
  deployed: DeployedPools,
): readonly Problem[] {
  return config.clouds.flatMap((cloud, index) => {
    if (cloud.cloud !== 'azure' || !hasPublicAddresses(cloud, config)) return []
    const needs = pairPools(cloud, deployed)
      .filter(({ before, after }) => before.machineType !== after.machineType)
      .map(({ before, after }) => (before.maxCount ?? 0) + after.countMax)
    const most = Math.max(0, ...needs)
    if (most <= AZURE_PREFIX_ADDRESSES.pool) return []
    const text = `the old and the new machines of a pool need ${most} public addresses, and it has ${AZURE_PREFIX_ADDRESSES.pool}. Use fewer machines, or add an entry with the new type and give this one \`weight: 0\``
    return [{ key: formatConfigKey(['clouds', index, 'machineType']), text }]
  })
}

/** Returns a warning for each cluster whose machines an `up` replaces by those of another type. */
export function warnOfRetyping(config: StackConfig, deployed: DeployedPools): readonly string[] {
  return config.clouds
    .filter(isManagedCloud)
    .filter((cloud) => isRetyped(cloud, deployed))
    .map(
      (cloud) =>
        `The machines of ${clusterNameOf(cloud)} are replaced by ${cloud.machineType}. The validators keep their volumes, but the cloud waits only so long for each to move, so shards may pause.`,
    )
}
