/**
 * The interface that all clouds' clusters share. `make-cluster.ts` turns an entry of `clouds` into
 * a `Cluster`, on which the platform is installed. It wraps a cluster that exists, or passes
 * `ClusterArgs` to the folder `aws`, `gcp` or `azure`. A cloud's SDK is large, so it is loaded on
 * demand.
 *
 * The clusters that the stack creates are alike in three ways. In a stack of several, validators
 * call each other across clouds, so their machines have public addresses and open NodePorts. API
 * servers admit only listed addresses, so a hub of several clusters has fixed outgoing ones.
 * Machines must not outlast a forgotten stack, so a timer in the cloud, created before them, ends
 * them when it expires.
 *
 * `pools.ts` divides an entry's machines into pools that its cloud accepts, and `registry.ts` names
 * a cluster's registry and pushes the image there. `leftovers.ts` deletes disks and the like that
 * Kubernetes leaves behind on AWS and GCP.
 */

import type * as pulumi from '@pulumi/pulumi'
import type { Expiry } from '../config/expiry.ts'
import type { ImageArchive } from '../image/archive.ts'

/**
 * The purpose of a pool's machines: `floor` carries validators, `spot` load generators, and `hub`
 * the operator that other clusters' APIs have to admit.
 */
export type PoolKind = 'floor' | 'spot' | 'hub'

/** A pool of machines of one kind and type, with its minimum and maximum size. */
export interface NodePool {
  /** A node pool's name: its kind, with a number from the second pool of that kind on. */
  readonly name: string
  readonly kind: PoolKind
  readonly machineType: string
  readonly diskGib: number
  readonly count: number
  readonly countMax: number
}

/** The tag that tells a stack's costs from those of others in the same account. */
export const STACK_TAG = 'shardnet-stack'

/** The inputs that the clusters of all clouds share. */
export interface ClusterArgs {
  readonly region: string
  /**
   * The second byte of the network's address block, `10.N.0.0`, so that clusters do not overlap.
   */
  readonly networkIndex: number
  readonly pools: readonly NodePool[]
  /** The pool that a hub has besides, on AWS and Google Cloud. */
  readonly hubPool: NodePool
  /**
   * Whether the cluster is a hub, whose operator reaches the APIs of other clusters, which let in
   * fixed addresses only.
   */
  readonly isHub: boolean
  /** Whether the stack has other clusters, whose validators call this one's NodePorts. */
  readonly opensNodePorts: boolean
  readonly apiAllowedCidrs: readonly pulumi.Input<string>[]
  /**
   * The monthly budget in the currency of the account, and the address for alerts; null for no
   * alerts.
   */
  readonly budget: { readonly amount: number; readonly email: string } | null
  /**
   * The stack's expiry. The cloud's timer for it is created before the first machine, and deleted
   * after the last.
   */
  readonly end: Expiry
  /**
   * The tags of every resource. The expiry is not among them, because changed tags would replace
   * the machines.
   */
  readonly tags: Readonly<Record<'testnet' | 'owner' | typeof STACK_TAG, string>>
  /** The image archive to push to the cluster's registry; null for none. */
  readonly archive: ImageArchive | null
}

/** The outputs that the clusters of all clouds share. */
export interface Cluster {
  readonly cloud: 'aws' | 'gcp' | 'azure' | 'other'
  readonly region: string
  readonly kubeconfig: pulumi.Output<string>
  /**
   * The resource whose deletion also removes all objects in the cluster, so that nobody has to
   * reach its API server to delete them; null if the cluster is not the stack's.
   */
  readonly controlPlane: pulumi.Resource | null
  /**
   * The image's name in the cluster's own registry, known once it is pushed; null without a
   * registry.
   */
  readonly image: pulumi.Output<string> | null
  /**
   * The Pulumi resources that must exist before anything is installed on a cluster, including its
   * machines.
   */
  readonly ready: readonly pulumi.Resource[]
  /** The CIDR block of the outbound addresses of pods on `hub` machines; null if there are none. */
  readonly hubExit: pulumi.Output<string> | null
  /** The default storage class to create, if the cloud marks none as the default; else null. */
  readonly disks: {
    readonly provisioner: string
    readonly parameters: Record<string, string>
  } | null
}

/** A taint as Kubernetes writes it. */
interface Taint {
  readonly key: string
  readonly value: string
  readonly effect: 'NoSchedule'
}

/**
 * The taints of each kind of pool, which keep other pods off its machines. Spot machines can vanish
 * at any time, and no validator tolerates their taint.
 */
export const TAINTS: Readonly<Record<PoolKind, readonly Taint[]>> = {
  floor: [],
  spot: [{ key: 'shardnet.dev/spot', value: 'true', effect: 'NoSchedule' }],
  // The clouds' own pods tolerate this one.
  hub: [{ key: 'CriticalAddonsOnly', value: 'true', effect: 'NoSchedule' }],
}

/** The node label by which pods choose machines; its value is the kind of the node pool. */
export const POOL_LABEL = 'shardnet.dev/pool'

/**
 * The tolerations and affinity that put load generators on spot machines if there are any,
 * including those that AKS taints.
 */
export const SPOT_PLACEMENT = {
  tolerations: [
    ...TAINTS.spot,
    { key: 'kubernetes.azure.com/scalesetpriority', value: 'spot', effect: 'NoSchedule' },
  ],
  affinity: {
    nodeAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [
        {
          weight: 100,
          preference: {
            matchExpressions: [{ key: POOL_LABEL, operator: 'In', values: ['spot'] }],
          },
        },
      ],
    },
  },
} as const

/** Monthly budget alerts, in percent: at 80 % spent, and at a forecast of 100 %. */
export const BUDGET_THRESHOLDS = { actual: 80, forecast: 100 } as const

/**
 * The ports that a stack of several clusters opens to the internet: the whole NodePort range.
 * Managed clusters fix that range, so a narrower one would cut off exposed validators. The
 * testnet's NetworkPolicies decide who may call an RPC there.
 */
export const NODE_PORTS = { from: 30_000, to: 32_767 } as const

/**
 * The CIDR block of a cluster's pods. Each machine gets a /24, which is enough for 8,192 machines.
 * It does not overlap the machines' networks.
 */
export const PODS_BLOCK = '10.128.0.0/11'

/**
 * Zones of us-east-1, ca-central-1 and us-west-1 that take no control plane of EKS. Letters differ
 * by account, ids do not.
 */
export const ZONES_WITHOUT_EKS = ['use1-az3', 'cac1-az3', 'usw1-az2']

/** An ordinary zone of GCP. AI zones, such as europe-west4-ai1a, are for accelerators. */
export const ORDINARY_GCP_ZONE = /-[a-z]$/
