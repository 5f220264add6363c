import type * as pulumi from '@pulumi/pulumi'
import { RoleAssignment } from '@pulumi/azure-native/authorization/index.js'
import { UserAssignedIdentity } from '@pulumi/azure-native/managedidentity/index.js'
import {
  NetworkSecurityGroup,
  PublicIPAddress,
  PublicIPPrefix,
  VirtualNetwork,
} from '@pulumi/azure-native/network/index.js'
import type { ResourceGroup } from '@pulumi/azure-native/resources/index.js'
import { NODE_PORTS, type ClusterArgs } from '../cluster.ts'

/** Role by which AKS uses a network that is not its own. */
const NETWORK_CONTRIBUTOR = '4d97b98b-1d4f-4787-a291-c67834d212e7'
/** A public IP prefix of 16 addresses, the largest that Azure grants. */
const PREFIX_LENGTH = 28
/** Four addresses: two machines of the system pool, and those that replace them in an upgrade. */
const SYSTEM_PREFIX_LENGTH = 30

/** The network of a cluster, and who may use it. */
export interface AzureNetwork {
  readonly subnetId: pulumi.Output<string>
  /** Addresses of each pool's machines, by its name. The API server has to let them in. */
  readonly prefixes: ReadonlyMap<string, PublicIPPrefix>
  /** The same for the system pool. A hub's operator runs there, and leaves by these addresses. */
  readonly systemPrefix: PublicIPPrefix
  /** The outbound address that AKS' load balancer has to have. */
  readonly exit: PublicIPAddress
  readonly identity: UserAssignedIdentity
  readonly grant: RoleAssignment
}

/** Creates a cluster's subnet and public addresses, and the identity that may use them. */
export function azureNetwork(
  name: string,
  args: ClusterArgs & { readonly subscription: string },
  { group, own }: { readonly group: ResourceGroup; readonly own: pulumi.CustomResourceOptions },
): AzureNetwork {
  const place = { resourceGroupName: group.name, location: args.region, tags: { ...args.tags } }
  const address = { ...place, sku: { name: 'Standard' } }
  const identity = new UserAssignedIdentity(name, place, own)
  return {
    subnetId: subnetOf(name, { place, networkIndex: args.networkIndex }, own),
    prefixes: new Map(
      args.pools.map((pool) => [
        pool.name,
        new PublicIPPrefix(
          `${name}-${pool.name}`,
          { ...address, prefixLength: PREFIX_LENGTH },
          own,
        ),
      ]),
    ),
    systemPrefix: new PublicIPPrefix(
      `${name}-system`,
      { ...address, prefixLength: SYSTEM_PREFIX_LENGTH },
      own,
    ),
    exit: new PublicIPAddress(
      `${name}-exit`,
      { ...address, publicIPAllocationMethod: 'Static' },
      own,
    ),
    identity,
    grant: new RoleAssignment(
      name,
      {
        scope: group.id,
        principalId: identity.principalId,
        principalType: 'ServicePrincipal',
        roleDefinitionId: `/subscriptions/${args.subscription}/providers/Microsoft.Authorization/roleDefinitions/${NETWORK_CONTRIBUTOR}`,
      },
      own,
    ),
  }
}

function subnetOf(
  name: string,
  {
    place,
    networkIndex,
  }: {
    readonly place: { readonly resourceGroupName: pulumi.Output<string>; readonly location: string }
    readonly networkIndex: number
  },
  own: pulumi.CustomResourceOptions,
): pulumi.Output<string> {
  const rules = new NetworkSecurityGroup(
    name,
    {
      ...place,
      securityRules: [
        {
          name: 'exposure',
          description: 'Validators of other clusters reach exposed validators',
          priority: 100,
          direction: 'Inbound',
          access: 'Allow',
          protocol: 'Tcp',
          sourceAddressPrefix: 'Internet',
          sourcePortRange: '*',
          destinationAddressPrefix: '*',
          destinationPortRange: `${NODE_PORTS.from}-${NODE_PORTS.to}`,
        },
      ],
    },
    own,
  )
  const network = new VirtualNetwork(
    name,
    {
      ...place,
      addressSpace: { addressPrefixes: [`10.${networkIndex}.0.0/16`] },
      subnets: [
        {
          name: 'nodes',
          addressPrefix: `10.${networkIndex}.0.0/17`,
          networkSecurityGroup: { id: rules.id },
        },
      ],
    },
    own,
  )
  return network.subnets.apply((subnets) => subnets?.[0]?.id ?? '')
}
