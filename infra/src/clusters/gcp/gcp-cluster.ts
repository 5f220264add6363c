/**
 * A regional GKE cluster with its node pools and an optional budget. A new project has the APIs
 * disabled, so the stack enables those that it needs, and leaves them enabled at a deletion.
 * Service accounts and roles belong to the project, which stacks may share, so their names have a
 * hash of the network's name.
 *
 * `gcp-network.ts` has the network and its firewall, and for the hub of several clusters a NAT with
 * a fixed address. `gcp-registry.ts` has the repository of Artifact Registry. `gcp-end.ts` has the
 * timers that delete the node pools when the stack expires, because an autoscaler would fill a pool
 * that was only emptied. An `up` that renews an expired stack raises a number in the pools' names,
 * and so creates new pools.
 */

import { createHash } from 'node:crypto'
import * as pulumi from '@pulumi/pulumi'
import { Budget } from '@pulumi/gcp/billing/index.js'
import { getZonesOutput } from '@pulumi/gcp/compute/index.js'
import * as container from '@pulumi/gcp/container/index.js'
import { getProjectOutput } from '@pulumi/gcp/organizations/index.js'
import { IAMMember, Service } from '@pulumi/gcp/projects/index.js'
import { Provider } from '@pulumi/gcp/provider.js'
import { Account } from '@pulumi/gcp/serviceaccount/index.js'
import {
  BUDGET_THRESHOLDS,
  ORDINARY_GCP_ZONE,
  POOL_LABEL,
  STACK_TAG,
  TAINTS,
  type Cluster,
  type ClusterArgs,
  type NodePool,
} from '../cluster.ts'
import { buildExecUser, renderKubeconfig } from '../kubeconfig.ts'
import { createLeftoverCleanup } from '../leftovers.ts'
import { createGcpTimerFactory } from './gcp-end.ts'
import { createGcpNetwork, type GcpNetwork } from './gcp-network.ts'
import { createGcpRegistry } from './gcp-registry.ts'

/** The Google Cloud APIs to enable; a new project has none of them. */
const APIS = ['compute', 'container', 'iam', 'cloudresourcemanager', 'cloudscheduler']

/**
 * Keeps GKE from upgrading machines while their version is supported, which is longer than a stack
 * may last. The provider takes an exclusion only with a window.
 */
const NO_UPGRADES = {
  dailyMaintenanceWindow: { startTime: '03:00' },
  maintenanceExclusions: [
    {
      exclusionName: 'testnet',
      startTime: '2026-01-01T00:00:00Z',
      exclusionOptions: {
        scope: 'NO_MINOR_OR_NODE_UPGRADES',
        endTimeBehavior: 'UNTIL_END_OF_SUPPORT',
      },
    },
  ],
}

/** The arguments of a GKE cluster: the common ones, its project and its billing account. */
export interface GcpClusterArgs extends ClusterArgs {
  readonly project: string
  readonly billingAccount: string
  /** The number of zones of a pool, by its name. It divides the pool's size. */
  readonly countZones: (pool: string) => number
}

interface Place {
  readonly network: GcpNetwork
  readonly zones: pulumi.Output<string[]>
}

export class GcpCluster extends pulumi.ComponentResource implements Cluster {
  readonly cloud = 'gcp'
  readonly region: string
  readonly kubeconfig: pulumi.Output<string>
  readonly controlPlane: pulumi.Resource
  readonly image: pulumi.Output<string> | null
  readonly ready: readonly pulumi.Resource[]
  readonly hubExit: pulumi.Output<string> | null
  readonly disks = null
  readonly #own: {
    readonly parent: pulumi.Resource
    readonly provider: Provider
    readonly dependsOn: pulumi.Resource[]
  }

  constructor(name: string, args: GcpClusterArgs, options?: pulumi.ComponentResourceOptions) {
    super('shardnet:gcp:Cluster', name, {}, options)
    this.region = args.region
    const { project, region } = args
    const provider = new Provider(
      name,
      {
        project,
        region,
        defaultLabels: { ...args.tags },
        // Budgets are refused to a person's credentials without a project that pays for the call.
        billingProject: project,
        userProjectOverride: true,
      },
      { parent: this },
    )
    // They stay enabled, because other stacks of the project may need them.
    const apis = [...APIS, ...(args.budget === null ? [] : ['billingbudgets'])].map(
      (api) =>
        new Service(
          `${name}-${api}`,
          { service: `${api}.googleapis.com`, disableOnDestroy: false },
          { parent: this, provider },
        ),
    )
    this.#own = { parent: this, provider, dependsOn: apis }
    const network = createGcpNetwork(name, args, this.#own)
    this.hubExit = network.hub?.exit ?? null
    const zones = getZonesOutput({ region }, this.#own).names.apply((names) =>
      names.filter((zone) => ORDINARY_GCP_ZONE.test(zone)),
    )
    const cluster = this.#createControlPlane(name, args, { network, zones })
    this.controlPlane = cluster
    const { pools, account } = this.#createPools(name, args, { network, zones, cluster })
    const place = { project, region, networkId: network.subnet.id, account: account.email }
    const { image, grant } = createGcpRegistry(name, args.archive, place, this.#own)
    this.image = image
    this.ready = [...pools, grant]
    if (args.budget !== null) this.#createBudget(name, args, args.budget.amount)
    this.kubeconfig = renderKubeconfig({
      name,
      server: pulumi.interpolate`https://${cluster.endpoint}`,
      authority: cluster.masterAuth.apply(({ clusterCaCertificate }) => clusterCaCertificate),
      user: buildExecUser('gke-gcloud-auth-plugin', []),
    })
    this.registerOutputs({ kubeconfig: this.kubeconfig, region: this.region })
  }

  #createControlPlane(name: string, args: GcpClusterArgs, place: Place): container.Cluster {
    const { subnet, name: NETWORK } = place.network
    const swept = createLeftoverCleanup(
      name,
      { cloud: 'gcp', PROJECT: args.project, NETWORK },
      { parent: this },
    )
    return new container.Cluster(
      name,
      {
        name: NETWORK,
        location: args.region,
        // The default pool, which is removed at once, then takes one machine's quota, not three.
        nodeLocations: place.zones.apply((names) => names.slice(0, 1)),
        network: subnet.network,
        subnetwork: subnet.id,
        networkingMode: 'VPC_NATIVE',
        ipAllocationPolicy: {
          clusterSecondaryRangeName: 'pods',
          servicesSecondaryRangeName: 'services',
        },
        removeDefaultNodePool: true,
        initialNodeCount: 1,
        deletionProtection: false,
        releaseChannel: { channel: 'REGULAR' },
        maintenancePolicy: NO_UPGRADES,
        workloadIdentityConfig: { workloadPool: `${args.project}.svc.id.goog` },
        masterAuthorizedNetworksConfig: {
          cidrBlocks: args.apiAllowedCidrs.map((cidrBlock) => ({
            cidrBlock,
            displayName: 'allowed',
          })),
        },
        enableShieldedNodes: true,
        datapathProvider: 'ADVANCED_DATAPATH',
        // Pools are ours: GKE adds none of its own. The other profile's scheduler packs pods onto
        // few machines, against the spreading of a shard.
        clusterAutoscaling: { enabled: false, autoscalingProfile: 'BALANCED' },
        resourceLabels: { ...args.tags },
      },
      {
        ...this.#own,
        dependsOn: [...this.#own.dependsOn, swept],
        ignoreChanges: ['nodeLocations'],
      },
    )
  }

  #createPools(
    name: string,
    args: GcpClusterArgs,
    { network, zones, cluster }: Place & { readonly cluster: container.Cluster },
  ): { readonly pools: readonly container.NodePool[]; readonly account: Account } {
    // Accounts and roles belong to the project, which other stacks may share.
    const unique = network.name.apply((text) =>
      createHash('sha256').update(text).digest('hex').slice(0, 12),
    )
    const createTimer = createGcpTimerFactory(name, args, { cluster, unique }, this.#own)
    const account = new Account(
      name,
      { accountId: pulumi.interpolate`machines-${unique}`, displayName: `Machines of ${name}` },
      this.#own,
    )
    const grant = new IAMMember(
      `${name}-machines`,
      {
        project: args.project,
        role: 'roles/container.defaultNodeServiceAccount',
        member: pulumi.interpolate`serviceAccount:${account.email}`,
      },
      this.#own,
    )
    const pools = network.hub === null ? args.pools : [...args.pools, args.hubPool]
    const before = [grant, ...(network.hub === null ? [] : [network.hub.nat])]
    const made = pools.map((pool) => {
      // The timer has to know the name. A new name replaces the pool, as is needed after an expiry.
      const poolName = `${pool.name}-${args.end.starts}`
      return new container.NodePool(
        `${name}-${pool.name}`,
        {
          name: poolName,
          cluster: cluster.id,
          location: args.region,
          ...buildNodePoolSettings(
            pool,
            zones.apply((names) => names.slice(0, args.countZones(pool.name))),
          ),
          management: { autoRepair: true, autoUpgrade: true },
          upgradeSettings: { maxSurge: 1, maxUnavailable: 0 },
          networkConfig: { enablePrivateNodes: pool.kind === 'hub' },
          nodeConfig: {
            ...buildNodeSettings(pool),
            serviceAccount: account.email,
            oauthScopes: ['https://www.googleapis.com/auth/cloud-platform'],
            diskSizeGb: pool.diskGib,
            diskType: 'pd-balanced',
            tags: [name],
            resourceLabels: { ...args.tags },
            shieldedInstanceConfig: { enableSecureBoot: true, enableIntegrityMonitoring: true },
            workloadMetadataConfig: { mode: 'GKE_METADATA' },
          },
        },
        { ...this.#own, dependsOn: [...before, createTimer(poolName)] },
      )
    })
    return { pools: made, account }
  }

  #createBudget(name: string, args: GcpClusterArgs, amount: number): Budget {
    const { number } = getProjectOutput({ projectId: args.project }, this.#own)
    return new Budget(
      name,
      {
        billingAccount: args.billingAccount,
        displayName: name,
        // Without a currency it is in that of the billing account, which takes no other.
        amount: { specifiedAmount: { units: String(Math.ceil(amount)) } },
        budgetFilter: {
          projects: [pulumi.interpolate`projects/${number}`],
          labels: { [STACK_TAG]: args.tags[STACK_TAG] },
        },
        thresholdRules: [
          { thresholdPercent: BUDGET_THRESHOLDS.actual / 100, spendBasis: 'CURRENT_SPEND' },
          { thresholdPercent: BUDGET_THRESHOLDS.forecast / 100, spendBasis: 'FORECASTED_SPEND' },
        ],
      },
      this.#own,
    )
  }
}

/**
 * Returns the zones and the size of a GKE node pool. The size is always stated, because the
 * autoscaler adds machines only for pending pods, even below its minimum.
 */
function buildNodePoolSettings({ count, countMax }: NodePool, zones: pulumi.Output<string[]>) {
  const autoscaling = {
    totalMinNodeCount: count,
    totalMaxNodeCount: countMax,
    locationPolicy: 'BALANCED',
  }
  return {
    nodeLocations: zones,
    nodeCount: zones.apply(({ length }) => count / length),
    // What the autoscaler does to the count is not drift.
    ...(countMax > count && { autoscaling, ignoreNodeCountChanges: true }),
  }
}

function buildNodeSettings({ kind, machineType }: NodePool) {
  return {
    machineType,
    spot: kind === 'spot',
    labels: { [POOL_LABEL]: kind },
    taints: TAINTS[kind].map((taint) => ({ ...taint, effect: 'NO_SCHEDULE' })),
  }
}
