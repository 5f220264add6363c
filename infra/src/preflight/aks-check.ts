import { z } from 'zod'
import { describeSystemPool } from '../clusters/pools.ts'
import { formatConfigKey, type Problem } from '../config/problem.ts'
import { clusterNameOf, hasPublicAddresses, type StackConfig } from '../config/stack-config.ts'

const State = z.object({
  deployment: z.object({
    resources: z.array(z.object({ type: z.string(), inputs: z.unknown().optional() })).default([]),
  }),
})

const ManagedCluster = z.object({
  resourceName: z.string(),
  location: z.string(),
  agentPoolProfiles: z.tuple([z.object({ vmSize: z.string(), enableNodePublicIP: z.boolean() })]),
})

const OR_REPLACE = 'To replace the cluster instead, give its entry another `name`'

function findSystemPool(name: string, region: string, state: string) {
  return State.parse(JSON.parse(state))
    .deployment.resources.filter(({ type }) => type.endsWith('containerservice:ManagedCluster'))
    .map(({ inputs }) => ManagedCluster.parse(inputs))
    .find((each) => each.resourceName === name && each.location === region)?.agentPoolProfiles[0]
}

const AzureEntry = z.looseObject({
  cloud: z.literal('azure'),
  region: z.string(),
  name: z.string().optional(),
})

/**
 * Returns unparsed settings in which each AKS cluster that exists has the size of its system pool,
 * unless they name one. The default follows `machineType`, and AKS cannot change that pool.
 */
export function withDeployedSystemPools(raw: Record<string, unknown>, state: string) {
  if (!Array.isArray(raw['clouds'])) return raw
  const clouds = raw['clouds'].map((given: unknown) => {
    const entry = AzureEntry.safeParse(given).data
    const found = entry && findSystemPool(clusterNameOf(entry), entry.region, state)
    return found === undefined ? given : { systemMachineType: found.vmSize, ...entry }
  })
  return { ...raw, clouds }
}

/**
 * Returns a problem for each change to the system pool of an AKS cluster that Azure would refuse
 * midway, because the provider sends it as an update. A cluster that was never created binds
 * nothing.
 * @param state the text of `pulumi stack export`.
 */
export function checkAksSystemPoolChanges(config: StackConfig, state: string): readonly Problem[] {
  return config.clouds.flatMap((cloud, index) => {
    const name = clusterNameOf(cloud)
    if (cloud.cloud !== 'azure') return []
    const found = findSystemPool(name, cloud.region, state)
    if (found === undefined) return []
    const { vmSize, enableNodePublicIP } = found
    const problems: Problem[] = []
    if (vmSize !== describeSystemPool(cloud).machineType)
      problems.push({
        key: formatConfigKey(['clouds', index, 'systemMachineType']),
        text: `set it to ${vmSize}: AKS cannot resize the system pool of ${name}. ${OR_REPLACE}`,
      })
    if (enableNodePublicIP !== hasPublicAddresses(cloud, config))
      problems.push({
        key: formatConfigKey(['clouds', index, 'publicAddresses']),
        text: enableNodePublicIP
          ? `set it to true: AKS cannot take the public addresses from the machines of ${name}`
          : `${name} was created without public addresses, which other clusters need and AKS cannot add. ${OR_REPLACE}`,
      })
    return problems
  })
}
