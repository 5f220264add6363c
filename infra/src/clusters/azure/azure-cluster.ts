/**
 * An AKS cluster in a resource group of its own, with its agent pools and an optional budget. AKS
 * requires a system pool, which here carries validators too, and in the hub of several clusters the
 * operator. The machines reach their own API server from outside, so it admits their addresses,
 * which `azure-network.ts` reserves beforehand: the load balancer's, and prefixes if other clusters
 * have to reach the machines.
 *
 * `azure-registry.ts` has the ACR. `azure-end.ts` has the timer that stops the whole cluster when
 * the stack expires, and the command by which a later `up` starts it again. What Kubernetes creates
 * in Azure is deleted with the cluster, so no clean-up is needed here.
 */

import { createHash } from 'node:crypto'
import * as pulumi from '@pulumi/pulumi'
import { Budget } from '@pulumi/azure-native/consumption/index.js'
import * as container from '@pulumi/azure-native/containerservice/index.js'
import type { PublicIPPrefix } from '@pulumi/azure-native/network/index.js'
import { Provider } from '@pulumi/azure-native/provider.js'
import { ResourceGroup } from '@pulumi/azure-native/resources/index.js'
import type { DeployedPool, DeployedPools } from '../../preflight/deployed-pools.ts'
import {
  BUDGET_THRESHOLDS,
  NODE_PORTS,
  PODS_BLOCK,
  POOL_LABEL,
  TAINTS,
  type Cluster,
  type ClusterArgs,
  type NodePool,
} from '../cluster.ts'
import { AZURE_SYSTEM_MACHINES } from '../pools.ts'
import { createAzureTimer } from './azure-end.ts'
import { createAzureNetwork, type AzureNetwork, type AzureNetworkArgs } from './azure-network.ts'
import { createAzureRegistry } from './azure-registry.ts'

const PODS_PER_MACHINE = 110

/** The arguments of an AKS cluster: the common ones, and those specific to Azure. */
export interface AzureClusterArgs extends AzureNetworkArgs {
  readonly systemMachineType: string
  readonly systemDiskGib: number
  readonly deployedPools: DeployedPools
  /**
   * First day of the month from which an AKS cluster's cost budget counts; Azure refuses another
   * day.
   */
  readonly budgetFrom: string
}

export class AzureCluster extends pulumi.ComponentResource implements Cluster {
  readonly cloud = 'azure'
  readonly region: string
  readonly kubeconfig: pulumi.Output<string>
  readonly controlPlane: pulumi.Resource
  readonly image: pulumi.Output<string> | null
  readonly ready: readonly pulumi.Resource[]
  readonly hubExit: pulumi.Output<string> | null
  readonly disks = null
  readonly #own: { readonly parent: pulumi.Resource; readonly provider: Provider }

  constructor(name: string, args: AzureClusterArgs, options?: pulumi.ComponentResourceOptions) {
    super('shardnet:azure:Cluster', name, {}, options)
    this.region = args.region
    const provider = new Provider(name, { subscriptionId: args.subscription }, { parent: this })
    this.#own = { parent: this, provider }
    const group = new ResourceGroup(
      name,
      { location: args.region, tags: { ...args.tags } },
      this.#own,
    )
    const network = createAzureNetwork(name, args, { group, own: this.#own })
    const exit = network.exit.ipAddress.apply((address) => `${address ?? ''}/32`)
    this.hubExit = args.isHub ? (network.prefixes.get('system')?.ipPrefix ?? null) : null
    const prefixes = [...network.prefixes.values()]
    const ownAddresses = [exit, ...prefixes.map(({ ipPrefix }) => ipPrefix)]
    const cluster = this.#createControlPlane(name, args, { group, network, ownAddresses })
    this.controlPlane = cluster
    const pools = this.#createPools(name, args, { group, cluster, network })
    const registry = createAzureRegistry(name, args, { group, cluster }, this.#own)
    this.image = registry?.image ?? null
    this.ready = registry === null ? pools : [...pools, registry.grant]
    if (args.budget !== null)
      this.#createBudget(name, { ...args, ...args.budget }, [
        group.name,
        cluster.nodeResourceGroup.apply(String),
      ])
    const credentials = container.listManagedClusterUserCredentialsOutput(
      { resourceGroupName: group.name, resourceName: cluster.name },
      this.#own,
    )
    this.kubeconfig = pulumi.secret(
      credentials.apply(({ kubeconfigs }) =>
        Buffer.from(kubeconfigs[0]?.value ?? '', 'base64').toString('utf8'),
      ),
    )
    this.registerOutputs({ kubeconfig: this.kubeconfig, region: this.region })
  }

  #createControlPlane(
    name: string,
    args: AzureClusterArgs,
    {
      group,
      network,
      ownAddresses,
    }: {
      readonly group: ResourceGroup
      readonly network: AzureNetwork
      readonly ownAddresses: readonly pulumi.Output<string>[]
    },
  ): container.ManagedCluster {
    const timer = createAzureTimer(name, args, { group, own: this.#own })
    return new container.ManagedCluster(
      name,
      {
        resourceName: name,
        resourceGroupName: group.name,
        location: args.region,
        tags: { ...args.tags },
        dnsPrefix: name,
        identity: { type: 'UserAssigned', userAssignedIdentities: [network.identity.id] },
        sku: { name: 'Base', tier: 'Standard' },
        enableRBAC: true,
        // By default AKS replaces every machine's image once a week.
        autoUpgradeProfile: { upgradeChannel: 'none', nodeOSUpgradeChannel: 'None' },
        apiServerAccessProfile: {
          // The cluster's own machines also reach the API server from public addresses.
          authorizedIPRanges: [...args.apiAllowedCidrs, ...ownAddresses],
        },
        oidcIssuerProfile: { enabled: true },
        securityProfile: { workloadIdentity: { enabled: true } },
        autoScalerProfile: { expander: 'least-waste' },
        networkProfile: {
          networkPlugin: 'azure',
          networkPluginMode: 'overlay',
          networkPolicy: 'cilium',
          networkDataplane: 'cilium',
          podCidr: PODS_BLOCK,
          serviceCidr: '10.245.0.0/16',
          dnsServiceIP: '10.245.0.10',
          loadBalancerProfile: { outboundIPs: { publicIPs: [{ id: network.exit.id }] } },
        },
        agentPoolProfiles: [
          {
            name: 'system',
            mode: 'System',
            count: AZURE_SYSTEM_MACHINES,
            vmSize: args.systemMachineType,
            osDiskSizeGB: args.systemDiskGib,
            maxPods: PODS_PER_MACHINE,
            vnetSubnetID: network.subnetId,
            ...buildExposureSettings(network.prefixes.get('system')),
            // Without a taint, it carries validators too.
            nodeLabels: { [POOL_LABEL]: 'hub' },
            tags: { ...args.tags },
          },
        ],
      },
      { ...this.#own, dependsOn: [network.grant, timer] },
    )
  }

  #createPools(
    name: string,
    args: AzureClusterArgs,
    place: {
      readonly group: ResourceGroup
      readonly cluster: container.ManagedCluster
      readonly network: AzureNetwork
    },
  ): readonly container.AgentPool[] {
    return args.pools.map(
      (pool) =>
        new container.AgentPool(
          `${name}-${pool.name}`,
          {
            resourceGroupName: place.group.name,
            resourceName: place.cluster.name,
            agentPoolName: chooseAgentPoolName(
              pool,
              args.deployedPools.get(`${name}-${pool.name}`),
            ),
            mode: 'User',
            vnetSubnetID: place.network.subnetId,
            osDiskSizeGB: pool.diskGib,
            maxPods: PODS_PER_MACHINE,
            ...buildExposureSettings(place.network.prefixes.get(pool.name)),
            tags: { ...args.tags },
            ...buildAgentPoolSettings(pool),
          },
          // The autoscaler moves the count; it is not drift. A stopped cluster can be deleted, but
          // none of its pools. The provider would delete a pool before it creates its replacement.
          {
            ...this.#own,
            ignoreChanges: ['count'],
            deletedWith: place.cluster,
            deleteBeforeReplace: false,
          },
        ),
    )
  }

  /**
   * Creates an AKS cluster's monthly budget. AKS keeps the machines in a second resource group, so
   * the budget covers the subscription, filtered by the cluster's resource groups.
   */
  #createBudget(
    name: string,
    args: AzureClusterArgs & NonNullable<ClusterArgs['budget']>,
    groups: pulumi.Output<string>[],
  ): Budget {
    const alert = (thresholdType: string, threshold: number) => ({
      enabled: true,
      operator: 'GreaterThan',
      threshold,
      thresholdType,
      contactEmails: [args.email],
    })
    return new Budget(
      name,
      {
        scope: `/subscriptions/${args.subscription}`,
        filter: { dimensions: { name: 'ResourceGroupName', operator: 'In', values: groups } },
        category: 'Cost',
        amount: args.amount,
        timeGrain: 'Monthly',
        timePeriod: { startDate: args.budgetFrom },
        notifications: {
          actual: alert('Actual', BUDGET_THRESHOLDS.actual),
          forecast: alert('Forecasted', BUDGET_THRESHOLDS.forecast),
        },
      },
      // It begins in the month in which it is made.
      { ...this.#own, ignoreChanges: ['timePeriod'] },
    )
  }
}

/**
 * Chooses the name of a pool in Azure. It has a hash of the machine type, so that a pool of another
 * type can start beside the old one. A pool that exists keeps its name, whatever that is.
 */
function chooseAgentPoolName({ name, machineType }: NodePool, deployed?: DeployedPool): string {
  const kept = deployed?.machineType === machineType ? deployed.agentPoolName : undefined
  return kept ?? name + createHash('sha256').update(machineType).digest('hex').slice(0, 5)
}

/**
 * Returns the settings for public addresses and open ports, so that the machines of a pool can
 * carry exposed validators.
 */
function buildExposureSettings(prefix: PublicIPPrefix | undefined) {
  if (prefix === undefined) return { enableNodePublicIP: false }
  const ports = { portStart: NODE_PORTS.from, portEnd: NODE_PORTS.to, protocol: 'TCP' }
  return {
    enableNodePublicIP: true,
    nodePublicIPPrefixID: prefix.id,
    // AKS puts rules of its own on machines, beside those of the subnet.
    networkProfile: { allowedHostPorts: [ports] },
  }
}

function buildAgentPoolSettings({ kind, machineType, count, countMax }: NodePool) {
  const spot = {
    scaleSetPriority: 'Spot',
    scaleSetEvictionPolicy: 'Delete',
    // Up to the price on demand.
    spotMaxPrice: -1,
  }
  const regular = {
    scaleSetPriority: 'Regular',
    // The prefix may have no address for a machine more.
    upgradeSettings: { maxSurge: '0', maxUnavailable: '1' },
  }
  return {
    vmSize: machineType,
    count,
    // An update of a pool with autoscaling is refused without its type.
    type: 'VirtualMachineScaleSets',
    enableAutoScaling: true,
    minCount: count,
    maxCount: countMax,
    nodeLabels: { [POOL_LABEL]: kind },
    nodeTaints: TAINTS[kind].map(({ key, value, effect }) => `${key}=${value}:${effect}`),
    ...(kind === 'spot' ? spot : regular),
  }
}
