import * as pulumi from '@pulumi/pulumi'
import { CustomResource } from '@pulumi/kubernetes/apiextensions/index.js'
import { Secret } from '@pulumi/kubernetes/core/v1/index.js'
import { loadSpecOf, testnetSpecOf, type StackConfig } from '../config/stack-config.ts'
import { NAMESPACE, type Platform } from './platform.ts'

const API_VERSION = 'shardnet.dev/v1alpha1'

/** One cluster that takes part in the testnet. */
export interface Member {
  readonly name: string
  readonly cloud: 'aws' | 'gcp' | 'azure' | 'other'
  readonly region: string
  readonly validatorsMax: number
  readonly usdPerHour: number
  readonly platform: Platform
}

/** Creates the Cluster objects in the hub, then the Testnet. Deletion runs in reverse order. */
export class LaunchedTestnet extends pulumi.ComponentResource {
  readonly testnet: CustomResource

  constructor(
    name: string,
    args: {
      readonly config: StackConfig
      readonly members: readonly Member[]
      readonly hub: Platform
    },
    options?: pulumi.ComponentResourceOptions,
  ) {
    super('shardnet:platform:Testnet', name, {}, options)
    const { config, members, hub } = args
    const own = { parent: this, provider: hub.provider }
    const platforms = members.map(({ platform }) => platform)
    const clusters = members.map((member) => clusterObject(member, own, platforms))
    this.testnet = new CustomResource(
      name,
      {
        apiVersion: API_VERSION,
        kind: 'Testnet',
        // `up` ends when the testnet serves, or says what it waits for.
        metadata: {
          name,
          namespace: NAMESPACE,
          annotations: { 'pulumi.com/waitFor': 'condition=Ready' },
        },
        spec: {
          ...testnetSpecOf(config),
          placement: {
            spread: config.testnet.spread,
            clusters: members.map(({ name: cluster, validatorsMax }) => ({
              name: cluster,
              weight: weightOf(validatorsMax, members),
            })),
          },
        },
      },
      { ...own, dependsOn: clusters, customTimeouts: { create: '30m', update: '30m' } },
    )
    if (config.load !== undefined)
      new CustomResource(
        `${name}-load`,
        {
          apiVersion: API_VERSION,
          kind: 'LoadTest',
          metadata: { name, namespace: NAMESPACE },
          spec: loadSpecOf(config.load, name),
        },
        // A load test runs once: another one takes its place.
        {
          ...own,
          dependsOn: [this.testnet],
          replaceOnChanges: ['spec'],
          deleteBeforeReplace: true,
        },
      )
    this.registerOutputs({})
  }
}

const WEIGHT_MAX = 100

/** A cluster's placement weight, from 1 to 100, in proportion to its capacity. */
function weightOf(validatorsMax: number, members: readonly Member[]): number {
  const largest = Math.max(...members.map((member) => member.validatorsMax))
  return Math.max(1, Math.round((validatorsMax / largest) * WEIGHT_MAX))
}

function clusterObject(
  { name, cloud, region, validatorsMax, usdPerHour, platform }: Member,
  own: { readonly parent: pulumi.Resource; readonly provider: pulumi.ProviderResource },
  platforms: readonly Platform[],
): CustomResource {
  const access = platform.hubAccess
  const secret =
    access === null
      ? null
      : new Secret(
          `${name}-kubeconfig`,
          {
            metadata: { name: `${name}-kubeconfig`, namespace: NAMESPACE },
            stringData: { kubeconfig: access.kubeconfig },
          },
          { ...own, dependsOn: [...platforms] },
        )
  return new CustomResource(
    `${name}-cluster`,
    {
      apiVersion: API_VERSION,
      kind: 'Cluster',
      metadata: { name, namespace: NAMESPACE },
      spec: {
        cloud,
        region,
        capacity: { validators: validatorsMax },
        pricePerHour: usdPerHour.toFixed(4),
        ...(secret === null ? {} : { kubeconfigSecret: { name: secret.metadata.name } }),
      },
    },
    { ...own, dependsOn: [...platforms] },
  )
}
