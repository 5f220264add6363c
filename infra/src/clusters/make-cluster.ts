import { normalizeRange } from '../../../operator/src/api/schema/address-range.ts'
import { createHash } from 'node:crypto'
import * as pulumi from '@pulumi/pulumi'
import type { Expiry } from '../config/expiry.ts'
import {
  resolveBudget,
  clusterNameOf,
  hasLoadBalancer,
  hasPublicAddresses,
  resolveNetworkIndex,
  type ManagedCloud,
  type StackConfig,
} from '../config/stack-config.ts'
import { listRpcAllowedCidrs } from '../platform/reach.ts'
import type { DeployedPools } from '../preflight/deployed-pools.ts'
import type { ZoneCounts } from '../preflight/zones.ts'
import { STACK_TAG, type Cluster, type ClusterArgs } from './cluster.ts'
import { bootDiskGib } from './disk-size.ts'
import {
  planNodePools,
  buildHubPool,
  describeSystemOrHubMachines,
  describeSystemPool,
  lookUpVcpus,
} from './pools.ts'

/** A cluster that the stack uses but did not create. */
class ExistingCluster implements Cluster {
  readonly cloud = 'other'
  readonly ready: readonly pulumi.Resource[] = []
  readonly controlPlane = null
  readonly hubExit = null
  readonly disks = null
  readonly image = null
  readonly region: string
  readonly kubeconfig: pulumi.Output<string>

  constructor(region: string, kubeconfig: string) {
    this.region = region
    this.kubeconfig = pulumi.secret(kubeconfig)
  }
}

/** A cluster's relation to the hub: it is the hub, or must admit it. */
export type HubPart =
  | { readonly isHub: true }
  | { readonly isHub: false; readonly exit: Cluster['hubExit'] }

/**
 * The expiry and the zones that an `up` has chosen for all clusters, and the pools that it found.
 */
export interface SharedClusterSettings {
  readonly end: Expiry
  readonly zones: ZoneCounts
  readonly pools: DeployedPools
}

/**
 * Declares the cluster of one entry of `clouds`, or wraps an existing one. The SDK of its cloud is
 * loaded here and not before.
 */
export async function createCluster(
  config: StackConfig,
  index: number,
  { kubeconfig, hub }: { readonly kubeconfig: string | undefined; readonly hub: HubPart },
  { end, zones, pools, archive }: SharedClusterSettings & Pick<ClusterArgs, 'archive'>,
): Promise<Cluster> {
  const cloud = config.clouds[index]
  if (cloud === undefined) throw new Error(`no entry ${index} in shardnet:clouds`)
  const name = clusterNameOf(cloud)
  if (cloud.cloud === 'existing') return new ExistingCluster(cloud.region, kubeconfig ?? '')
  const args = { ...buildClusterArgs(config, { cloud, index, hub }), end, archive }
  switch (cloud.cloud) {
    case 'aws': {
      const { AwsCluster } = await import('./aws/aws-cluster.ts')
      return new AwsCluster(name, { ...args, admins: config.admins, zones: zones[name] ?? 1 })
    }
    case 'gcp': {
      const { GcpCluster } = await import('./gcp/gcp-cluster.ts')
      const { project, billingAccount = '' } = cloud
      const countZones = (pool: string): number => zones[`${name}/${pool}`] ?? 1
      return new GcpCluster(name, { ...args, project, billingAccount, countZones })
    }
    case 'azure': {
      const { AzureCluster } = await import('./azure/azure-cluster.ts')
      const budgetFrom = config.budget?.from ?? `${new Date().toISOString().slice(0, 7)}-01`
      return new AzureCluster(name, {
        ...args,
        subscription: cloud.subscription,
        systemMachineType: describeSystemPool(cloud).machineType,
        deployedPools: pools,
        systemDiskGib: bootDiskGib(lookUpVcpus(describeSystemPool(cloud))),
        hasPublicAddresses: hasPublicAddresses(cloud, config),
        serviceRanges: hasLoadBalancer(cloud, config)
          ? listRpcAllowedCidrs(config).map(normalizeRange)
          : [],
        budgetFrom,
      })
    }
  }
}

/**
 * The second byte of the first cluster network's address block, 10.16, because lower ranges are
 * often in use.
 */
const FIRST_NETWORK = 16

function buildClusterArgs(
  config: StackConfig,
  {
    cloud,
    index,
    hub,
  }: { readonly cloud: ManagedCloud; readonly index: number; readonly hub: HubPart },
): Omit<ClusterArgs, 'end' | 'archive'> {
  return {
    region: cloud.region,
    networkIndex: FIRST_NETWORK + resolveNetworkIndex(cloud, index),
    pools: planNodePools(cloud),
    hubPool: buildHubPool(describeSystemOrHubMachines(cloud, config)),
    // A hub without members needs no fixed outbound address.
    isHub: hub.isHub && config.clouds.length > 1,
    opensNodePorts: config.clouds.length > 1,
    apiAllowedCidrs:
      hub.isHub || hub.exit === null
        ? config.apiAllowedCidrs
        : [...config.apiAllowedCidrs, hub.exit],
    budget: resolveBudget(config, cloud),
    tags: {
      testnet: config.testnet.name,
      owner: config.owner,
      [STACK_TAG]: computeStackTag(config),
    },
  }
}

/**
 * Computes the value of `STACK_TAG`. It shortens and hashes the stack's name, which may be too long
 * for a label of Google Cloud or have other characters.
 */
function computeStackTag({ owner }: StackConfig): string {
  const stack = pulumi.getStack()
  const hash = createHash('sha256').update(`${owner}/${stack}`).digest('hex')
  const readable = stack.toLowerCase().replaceAll(/[^-_a-z0-9]/g, '-')
  return `${readable.slice(0, 54)}-${hash.slice(0, 8)}`
}
