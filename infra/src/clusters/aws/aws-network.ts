import * as pulumi from '@pulumi/pulumi'
import * as ec2 from '@pulumi/aws/ec2/index.js'
import { getAvailabilityZonesOutput } from '@pulumi/aws/getAvailabilityZones.js'
import { NODE_PORTS, ZONES_WITHOUT_EKS } from '../cluster.ts'

const ZONES = 3

/**
 * The arguments of a cluster's VPC: the index of its address block, whether it has a hub, and the
 * provider.
 */
export interface AwsNetworkArgs {
  readonly networkIndex: number
  readonly hasHub: boolean
  readonly opensNodePorts: boolean
  readonly provider: pulumi.ProviderResource
}

/** The private subnet in which the operator of a hub runs. */
interface HubSubnet {
  readonly id: pulumi.Output<string>
  /** The CIDR block of the outbound address of the hub's private subnet. */
  readonly exit: pulumi.Output<string>
}

/**
 * A VPC with public subnets in three zones. Validators talk across clouds, so machines have public
 * addresses.
 */
export class AwsNetwork extends pulumi.ComponentResource {
  readonly vpcId: pulumi.Output<string>
  readonly subnetIds: pulumi.Output<string>[]
  readonly nodeSecurityGroupId: pulumi.Output<string>
  /** The private AWS subnet in which the hub's operator runs; null unless the cluster is a hub. */
  readonly hub: HubSubnet | null

  constructor(name: string, args: AwsNetworkArgs, options?: pulumi.ComponentResourceOptions) {
    super('shardnet:aws:Network', name, {}, options)
    const own = { parent: this, provider: args.provider }
    const block = `10.${args.networkIndex}`
    const vpc = new ec2.Vpc(
      name,
      { cidrBlock: `${block}.0.0/16`, enableDnsHostnames: true, enableDnsSupport: true },
      own,
    )
    this.vpcId = vpc.id
    const gateway = new ec2.InternetGateway(name, { vpcId: vpc.id }, own)
    const routes = new ec2.RouteTable(
      name,
      { vpcId: vpc.id, routes: [{ cidrBlock: '0.0.0.0/0', gatewayId: gateway.id }] },
      own,
    )
    const zones = getAvailabilityZonesOutput(
      {
        state: 'available',
        excludeZoneIds: ZONES_WITHOUT_EKS,
        // Local zones have to be opted into.
        filters: [{ name: 'opt-in-status', values: ['opt-in-not-required'] }],
      },
      own,
    ).names
    this.subnetIds = Array.from({ length: ZONES }, (_, index) => {
      const subnet = new ec2.Subnet(
        `${name}-${index}`,
        {
          vpcId: vpc.id,
          cidrBlock: `${block}.${index * 64}.0/18`,
          availabilityZone: zones.apply((names) => names[index % names.length] ?? ''),
          mapPublicIpOnLaunch: true,
          tags: { 'kubernetes.io/role/elb': '1' },
        },
        own,
      )
      return new ec2.RouteTableAssociation(
        `${name}-${index}`,
        { subnetId: subnet.id, routeTableId: routes.id },
        own,
      ).subnetId.apply((id) => id ?? '')
    })
    this.nodeSecurityGroupId = this.#createExposureGroup(name, vpc.id, args.opensNodePorts, own).id
    const place = { vpcId: vpc.id, zone: zones.apply(([first = '']) => first), block }
    this.hub = args.hasHub ? this.#createHubSubnet(`${name}-hub`, place, own) : null
    this.registerOutputs({ subnetIds: this.subnetIds })
  }

  /**
   * Creates the hub's private subnet, whose machines reach the internet through a NAT gateway with
   * a fixed address.
   */
  #createHubSubnet(
    name: string,
    place: {
      readonly vpcId: pulumi.Output<string>
      readonly zone: pulumi.Output<string>
      readonly block: string
    },
    own: pulumi.CustomResourceOptions,
  ): HubSubnet {
    const { vpcId, zone, block } = place
    const address = new ec2.Eip(name, { domain: 'vpc' }, own)
    const [publicSubnet = ''] = this.subnetIds
    const nat = new ec2.NatGateway(
      name,
      { allocationId: address.allocationId, subnetId: publicSubnet },
      own,
    )
    const routes = new ec2.RouteTable(
      name,
      { vpcId, routes: [{ cidrBlock: '0.0.0.0/0', natGatewayId: nat.id }] },
      own,
    )
    const subnet = new ec2.Subnet(
      name,
      { vpcId, cidrBlock: `${block}.192.0/24`, availabilityZone: zone },
      own,
    )
    const route = new ec2.RouteTableAssociation(
      name,
      { subnetId: subnet.id, routeTableId: routes.id },
      own,
    )
    return {
      id: route.subnetId.apply((id) => id ?? ''),
      exit: pulumi.interpolate`${address.publicIp}/32`,
    }
  }

  /**
   * Creates the AWS security group that opens the exposed validators' ports and nothing else; the
   * cluster's own group admits traffic between its pods. A single cluster has the group without a
   * rule, so that adding a second cluster replaces no machine.
   */
  #createExposureGroup(
    name: string,
    vpcId: pulumi.Output<string>,
    opensNodePorts: boolean,
    own: pulumi.CustomResourceOptions,
  ): ec2.SecurityGroup {
    const nodePorts = {
      description: 'Validators of other clusters',
      protocol: 'tcp',
      fromPort: NODE_PORTS.from,
      toPort: NODE_PORTS.to,
      cidrBlocks: ['0.0.0.0/0'],
    }
    return new ec2.SecurityGroup(
      `${name}-exposure`,
      {
        vpcId,
        description: 'Validators exposed to other clusters',
        ingress: opensNodePorts ? [nodePorts] : [],
        egress: [
          { description: 'Out', protocol: '-1', fromPort: 0, toPort: 0, cidrBlocks: ['0.0.0.0/0'] },
        ],
      },
      own,
    )
  }
}
