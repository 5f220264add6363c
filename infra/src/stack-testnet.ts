/** Turns a stack's settings and clusters into the arguments of the component `Testnet`. */
import { type Cluster, POOL_LABEL, TAINTS } from './clusters/cluster.ts'
import { buildStackTestnetSpec, type ClusterLayout, LAYOUT_ANNOTATION } from './config/layout.ts'
import { buildStackLoadSpec, type CloudConfig, type StackConfig } from './config/stack-config.ts'
import { parseImageReference } from './image/reference.ts'
import { buildTestnetService } from './platform/reach.ts'
import type { TestnetArgs, TestnetCluster } from './platform/testnet-args.ts'
import { type DeployedTestnet, WAITS_ANNOTATION } from './preflight/deployed.ts'
import { mayAdoptObjects } from './preflight/namespace-check.ts'

/** A configuration with the image that the pods run, and with `my-address` written out. */
export type CheckedConfig = StackConfig & { readonly image: string }

/** One cluster that takes part in the testnet. */
export interface Member {
  readonly cloud: CloudConfig
  readonly cluster: Cluster
  readonly layout: ClusterLayout
  readonly usdPerHour: number
}

const ON_HUB_MACHINE = { nodeSelector: { [POOL_LABEL]: 'hub' }, tolerations: TAINTS.hub }

/** Builds the arguments of the stack's testnet. */
export function buildTestnetArgs(
  config: CheckedConfig,
  { hub, members }: { readonly hub: Member; readonly members: readonly Member[] },
  deployed: DeployedTestnet | null,
): TestnetArgs {
  const { image, imageCredentials, load, testnet, alertmanager, grafanaPassword } = config
  const service = buildTestnetService(config, hub.cluster)
  // The state has the status with which the last wait ended, and the testnet has gone on since.
  const waits = (deployed?.waits ?? 1) + (deployed?.outcome === 'unknown' ? 1 : 0)
  const monitoring = { budget: config.budget?.usd, alertmanager, grafanaPassword }
  return {
    clusters: members.map(describeCluster),
    hub: hub.layout.name,
    spec: { ...buildStackTestnetSpec(config), ...(service && { service }) },
    load: load && buildStackLoadSpec(load, testnet.name),
    image,
    imageCredentials: imageCredentials && {
      ...imageCredentials,
      registry: parseImageReference(image).host,
    },
    monitoring: config.monitoring ? monitoring : undefined,
    // After `kubectl scale`, an apply of `shards` would conflict. The provider takes over the
    // fields that `kubectl patch` has set, and would then remove them.
    leftToKubectl: ['shards', ...['suspend', 'paused'].filter((field) => !(field in testnet))],
    annotations: { [WAITS_ANNOTATION]: String(waits), ...buildAbandonAnnotation(members) },
  }
}

function describeCluster({ cloud, cluster, layout, usdPerHour }: Member): TestnetCluster {
  return {
    name: layout.name,
    kubeconfig: cluster.kubeconfig,
    spec: {
      cloud: cluster.cloud,
      region: cluster.region,
      capacity: { validators: layout.capacity },
      ...(cloud.cloud === 'existing' && { nodePorts: cloud.nodePorts }),
      pricePerHour: Number(usdPerHour.toFixed(4)),
    },
    annotations: { [LAYOUT_ANNOTATION]: JSON.stringify(layout) },
    image: cluster.image ?? undefined,
    storageClass: cluster.disks ?? undefined,
    operatorPlacement: cluster.hubExit === null ? undefined : ON_HUB_MACHINE,
    dependsOn: cluster.ready,
    deletedWith: cluster.controlPlane ?? undefined,
    adoptsObjects: mayAdoptObjects(cloud),
  }
}

/**
 * Builds the annotation that lets an existing hub delete the Testnet without waiting for the
 * stack's clusters, whose machines may have expired. It has no effect before the deletion.
 */
function buildAbandonAnnotation(members: readonly Member[]): Readonly<Record<string, string>> {
  const made = members.filter(({ cloud }) => cloud.cloud !== 'existing').map(({ layout }) => layout)
  if (made.length === 0 || made.some(({ isHub }) => isHub)) return {}
  return { 'shardnet.dev/abandon-clusters': made.map(({ name }) => name).join(',') }
}
