/**
 * An EKS cluster with its node groups, its add-ons and an optional budget. It uses plain resources,
 * because the packaged component would hide them from tests. EKS marks no storage class as the
 * default, so the cluster tells the platform which one to create.
 *
 * `aws-network.ts` has public subnets, and for the hub of several clusters a private one behind a
 * NAT gateway with a fixed address. `aws-roles.ts` has the roles and administrators, and
 * `aws-registry.ts` the ECR repository. `aws-end.ts` has the timers that scale the node groups to
 * zero when the stack expires. A timer is created before its group, and finds it by name. An `up`
 * that renews an expired stack raises a number in that name, and so replaces the group.
 */

import * as pulumi from '@pulumi/pulumi'
import { Budget } from '@pulumi/aws/budgets/index.js'
import { LaunchTemplate } from '@pulumi/aws/ec2/index.js'
import * as eks from '@pulumi/aws/eks/index.js'
import { Provider } from '@pulumi/aws/provider.js'
import {
  BUDGET_THRESHOLDS,
  POOL_LABEL,
  STACK_TAG,
  TAINTS,
  type Cluster,
  type ClusterArgs,
  type NodePool,
} from '../cluster.ts'
import { buildExecUser, renderKubeconfig } from '../kubeconfig.ts'
import { VPC_TAG } from '../leftover-scripts.ts'
import { createLeftoverCleanup } from '../leftovers.ts'
import { createAwsTimerFactory } from './aws-end.ts'
import { AwsNetwork } from './aws-network.ts'
import { createAwsRegistry } from './aws-registry.ts'
import { createAwsRole, grantEksAdmin } from './aws-roles.ts'

/**
 * EKS add-ons for networking, DNS, pod identity and disks, with the settings that their defaults
 * lack.
 */
const ADDONS = {
  'vpc-cni': {
    // Without it network policies are stored and not enforced.
    enableNetworkPolicy: 'true',
    // A machine reserves a few addresses, not a whole interface's: a subnet then has enough for
    // thousands of machines.
    env: { MINIMUM_IP_TARGET: '6', WARM_IP_TARGET: '2' },
  },
  coredns: null,
  'kube-proxy': null,
  'eks-pod-identity-agent': null,
  'aws-ebs-csi-driver': null,
} as const

/** The arguments of an EKS cluster: the common ones, its administrators and its number of zones. */
export interface AwsClusterArgs extends ClusterArgs {
  /** ARNs of the roles and users that administer the cluster, in addition to its creator. */
  readonly admins: readonly string[]
  /**
   * The number of zones for the validators' machines. A volume stays in its zone, so with more
   * zones than machines a new machine could not mount the old one's volume.
   */
  readonly zones: number
}

export class AwsCluster extends pulumi.ComponentResource implements Cluster {
  readonly cloud = 'aws'
  readonly region: string
  readonly kubeconfig: pulumi.Output<string>
  readonly controlPlane: pulumi.Resource
  readonly image: pulumi.Output<string> | null
  readonly ready: readonly pulumi.Resource[]
  readonly hubExit: pulumi.Output<string> | null
  readonly disks = {
    provisioner: 'ebs.csi.aws.com',
    parameters: { type: 'gp3', encrypted: 'true' },
  }
  readonly #own: { readonly parent: pulumi.Resource; readonly provider: Provider }

  constructor(name: string, args: AwsClusterArgs, options?: pulumi.ComponentResourceOptions) {
    super('shardnet:aws:Cluster', name, {}, options)
    this.region = args.region
    const provider = new Provider(
      name,
      { region: args.region, defaultTags: { tags: { ...args.tags } } },
      { parent: this },
    )
    this.#own = { parent: this, provider }
    const network = new AwsNetwork(
      `${name}-network`,
      {
        networkIndex: args.networkIndex,
        hasHub: args.isHub,
        opensNodePorts: args.opensNodePorts,
        provider,
      },
      { parent: this },
    )
    this.hubExit = network.hub?.exit ?? null
    const place = { region: args.region, networkId: network.vpcId }
    this.image = args.archive && createAwsRegistry(name, args.archive, place, this.#own)
    const cluster = this.#createControlPlane(name, args, network)
    this.controlPlane = cluster
    const pools = this.#createPools(name, args, cluster, network)
    const addons = this.#createAddons(name, cluster, pools, {
      ...args.tags,
      [VPC_TAG]: network.vpcId,
    })
    if (args.budget !== null) this.#createBudget(name, args.budget, args.tags)
    this.kubeconfig = renderKubeconfig({
      name,
      server: cluster.endpoint,
      authority: cluster.certificateAuthority.apply(({ data }) => data ?? ''),
      user: cluster.name.apply((clusterName) =>
        buildExecUser('aws', [
          'eks',
          'get-token',
          '--cluster-name',
          clusterName,
          '--region',
          args.region,
          // Without it the command follows the user's setting, such as `text`.
          '--output',
          'json',
        ]),
      ),
    })
    const admins = args.admins.map((arn) => grantEksAdmin(name, cluster, arn, this.#own))
    // An admin who destroys the stack keeps access until nothing is left on the cluster.
    this.ready = [...pools, ...addons, ...admins]
    this.registerOutputs({ kubeconfig: this.kubeconfig, region: this.region })
  }

  #createControlPlane(name: string, args: ClusterArgs, network: AwsNetwork): eks.Cluster {
    const role = createAwsRole(
      `${name}-control`,
      'eks.amazonaws.com',
      ['AmazonEKSClusterPolicy'],
      this.#own,
    )
    const place = { cloud: 'aws', REGION: args.region, VPC: network.vpcId } as const
    const swept = createLeftoverCleanup(name, place, { parent: this, dependsOn: [network] })
    const versions = eks.getClusterVersionsOutput({ defaultOnly: true }, this.#own)
    return new eks.Cluster(
      name,
      {
        version: versions.clusterVersions.apply(([newest]) => newest?.clusterVersion ?? ''),
        // The control plane is upgraded when standard support ends: extended support costs six
        // times as much.
        upgradePolicy: { supportType: 'STANDARD' },
        roleArn: role.arn,
        accessConfig: {
          authenticationMode: 'API',
          bootstrapClusterCreatorAdminPermissions: true,
        },
        // No logs: they would cost after the end, in a log group that outlives the cluster.
        vpcConfig: {
          subnetIds: network.subnetIds,
          endpointPublicAccess: true,
          endpointPrivateAccess: true,
          publicAccessCidrs: [...args.apiAllowedCidrs],
        },
      },
      // A version upgrade by EKS is not drift.
      { ...this.#own, dependsOn: [...role.attachments, swept], ignoreChanges: ['version'] },
    )
  }

  #createPools(
    name: string,
    args: AwsClusterArgs,
    cluster: eks.Cluster,
    network: AwsNetwork,
  ): readonly eks.NodeGroup[] {
    const role = createAwsRole(
      `${name}-nodes`,
      'ec2.amazonaws.com',
      // The add-ons' images are in repositories of AWS, so pulling is not limited to the cluster's.
      ['AmazonEKSWorkerNodePolicy', 'AmazonEKS_CNI_Policy', 'AmazonEC2ContainerRegistryPullOnly'],
      this.#own,
    )
    const clusterGroup = cluster.vpcConfig.clusterSecurityGroupId
    const pools = network.hub === null ? args.pools : [...args.pools, args.hubPool]
    const createTimer = createAwsTimerFactory(name, { cluster, end: args.end }, this.#own)
    const subnets = {
      floor: network.subnetIds.slice(0, args.zones),
      spot: network.subnetIds,
      hub: network.hub === null ? [] : [network.hub.id],
    }
    return pools.map((pool) => {
      // The timer has to know the name. A new name replaces the group, as is needed after an
      // expiry.
      const nodeGroupName = `${pool.name}-${pool.machineType.replace('.', '-')}-${args.end.starts}`
      const timer = createTimer(nodeGroupName)
      const template = new LaunchTemplate(
        `${name}-${pool.name}`,
        {
          vpcSecurityGroupIds: [clusterGroup, network.nodeSecurityGroupId],
          metadataOptions: { httpTokens: 'required', httpPutResponseHopLimit: 1 },
          blockDeviceMappings: [
            {
              deviceName: '/dev/xvda',
              ebs: { encrypted: 'true', volumeSize: pool.diskGib, volumeType: 'gp3' },
            },
          ],
          tagSpecifications: ['instance', 'volume', 'network-interface'].map((resourceType) => ({
            resourceType,
            tags: { ...args.tags, Name: `${name}-${pool.name}` },
          })),
        },
        this.#own,
      )
      return new eks.NodeGroup(
        `${name}-${pool.name}`,
        {
          clusterName: cluster.name,
          nodeGroupName,
          nodeRoleArn: role.arn,
          subnetIds: subnets[pool.kind],
          launchTemplate: { id: template.id, version: template.latestVersion.apply(String) },
          ...buildNodeGroupSettings(pool),
        },
        { ...this.#own, dependsOn: [...role.attachments, timer], deleteBeforeReplace: false },
      )
    })
  }

  #createAddons(
    name: string,
    cluster: eks.Cluster,
    pools: readonly eks.NodeGroup[],
    extraVolumeTags: Readonly<Record<string, pulumi.Input<string>>>,
  ): readonly eks.Addon[] {
    const disks = createAwsRole(
      `${name}-disks`,
      'pods.eks.amazonaws.com',
      ['service-role/AmazonEBSCSIDriverPolicy'],
      this.#own,
    )
    return Object.entries(ADDONS).map(([addonName, values]) => {
      const ofDisks =
        addonName === 'aws-ebs-csi-driver'
          ? {
              configurationValues: pulumi.jsonStringify({ controller: { extraVolumeTags } }),
              podIdentityAssociations: [
                { roleArn: disks.arn, serviceAccount: 'ebs-csi-controller-sa' },
              ],
            }
          : {}
      return new eks.Addon(
        `${name}-${addonName}`,
        {
          clusterName: cluster.name,
          addonName,
          resolveConflictsOnCreate: 'OVERWRITE',
          ...(values === null ? {} : { configurationValues: JSON.stringify(values) }),
          ...ofDisks,
        },
        { ...this.#own, dependsOn: [...pools, ...disks.attachments] },
      )
    })
  }

  #createBudget(
    name: string,
    budget: NonNullable<ClusterArgs['budget']>,
    tags: ClusterArgs['tags'],
  ): Budget {
    const alert = (notificationType: string, threshold: number) => ({
      comparisonOperator: 'GREATER_THAN',
      thresholdType: 'PERCENTAGE',
      threshold,
      notificationType,
      subscriberEmailAddresses: [budget.email],
    })
    return new Budget(
      name,
      {
        budgetType: 'COST',
        limitAmount: String(budget.amount),
        limitUnit: 'USD',
        timeUnit: 'MONTHLY',
        costFilters: [{ name: 'TagKeyValue', values: [`user:${STACK_TAG}$${tags[STACK_TAG]}`] }],
        notifications: [
          alert('ACTUAL', BUDGET_THRESHOLDS.actual),
          alert('FORECASTED', BUDGET_THRESHOLDS.forecast),
        ],
      },
      this.#own,
    )
  }
}

function buildNodeGroupSettings({ kind, machineType, count, countMax }: NodePool) {
  return {
    capacityType: kind === 'spot' ? 'SPOT' : 'ON_DEMAND',
    instanceTypes: [machineType],
    scalingConfig: {
      minSize: count,
      desiredSize: count,
      maxSize: countMax,
    },
    updateConfig: { maxUnavailable: 1 },
    labels: { [POOL_LABEL]: kind },
    taints: TAINTS[kind].map((taint) => ({ ...taint, effect: 'NO_SCHEDULE' })),
  }
}
