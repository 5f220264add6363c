import type { NetworkPlan } from '../plan/network/network-plan.ts'
import type { ShardPlan } from '../plan/network/shard-plan.ts'

/** The value of the label `app.kubernetes.io/managed-by` on the operator's objects. */
export const MANAGED_BY = 'shardnet-operator'

/** Keys of the labels that the operator sets on its objects. */
export const LABEL = {
  testnet: 'shardnet.dev/testnet',
  generation: 'shardnet.dev/generation',
  shard: 'shardnet.dev/shard',
  loadTest: 'shardnet.dev/loadtest',
  /** The label of a Job that checks a resharding's cut; its value is the successor's generation. */
  cut: 'shardnet.dev/cut',
  /** The label that names an object's purpose, such as genesis, keys or peers. */
  part: 'shardnet.dev/part',
  /** The label of a namespace whose pods may read metrics and call validators, if it is `true`. */
  access: 'shardnet.dev/access',
} as const

/**
 * Annotation with the UID of the owning Testnet; unlike an owner reference it works across
 * clusters.
 */
export const TESTNET_UID = 'shardnet.dev/testnet-uid'

/**
 * Annotation of a Shard whose Testnet took over the ledger of another: the identity in the root
 * Secret, which is then not that Testnet's UID.
 */
export const IDENTITY = 'shardnet.dev/identity'

/** Annotation of a Shard that a Testnet found and adopted, and whose validators may have run. */
export const ADOPTED = 'shardnet.dev/adopted'

/**
 * The label that keeps Velero from copying an object. Objects with addresses in other clusters have
 * it, because restored pods start before the operator could rewrite them.
 */
export const NOT_BACKED_UP = { 'velero.io/exclude-from-backup': 'true' } as const

/** Annotation of a Fault that a hub has replicated to a member: the UID of the hub's Fault. */
export const FAULT_UID = 'shardnet.dev/fault-uid'

/** The values of the label `app.kubernetes.io/component`, one for each kind of pod. */
export const COMPONENT = {
  validator: 'validator',
  load: 'load',
  safety: 'safety',
  rpc: 'rpc',
  setup: 'setup',
} as const

/** The label of the validators' pods that run a program. */
export const PROGRAM_LABEL = { 'shardnet.dev/program': 'true' } as const

/**
 * Label selector, port name and path of each kind of pod that exports metrics. The scrape
 * configuration of the monitoring chart is generated from it.
 */
export const METRICS_PODS = {
  validator: {
    match: {
      'app.kubernetes.io/name': 'shardnet',
      'app.kubernetes.io/component': COMPONENT.validator,
    },
    port: 'http',
    path: '/metrics',
  },
  program: { match: PROGRAM_LABEL, port: 'http', path: '/program/metrics' },
  load: {
    match: { 'app.kubernetes.io/name': 'shardnet', 'app.kubernetes.io/component': COMPONENT.load },
    port: 'metrics',
    path: '/metrics',
  },
  rpcNode: {
    match: { 'app.kubernetes.io/name': 'shardnet', 'app.kubernetes.io/component': COMPONENT.rpc },
    port: 'http',
    path: '/metrics',
  },
  operator: {
    match: { 'app.kubernetes.io/name': 'shardnet-operator' },
    port: 'http',
    path: '/metrics',
  },
} as const

/** Labels of everything that belongs to a testnet. */
export function testnetLabels(testnet: string): Readonly<Record<string, string>> {
  return {
    'app.kubernetes.io/name': 'shardnet',
    'app.kubernetes.io/instance': testnet,
    'app.kubernetes.io/managed-by': MANAGED_BY,
    [LABEL.testnet]: testnet,
  }
}

/** Labels of everything that belongs to one generation of a testnet. */
export function networkLabels({
  testnet,
  generation,
}: Pick<NetworkPlan, 'testnet' | 'generation'>): Readonly<Record<string, string>> {
  return { ...testnetLabels(testnet), [LABEL.generation]: String(generation) }
}

/** The labels that select the pods of one StatefulSet. */
export function shardSelector(shard: ShardPlan): Readonly<Record<string, string>> {
  return {
    [LABEL.testnet]: shard.network.testnet,
    [LABEL.generation]: String(shard.network.generation),
    [LABEL.shard]: String(shard.shard),
    'app.kubernetes.io/component': COMPONENT.validator,
  }
}

/** The labels of a shard's StatefulSet and of its pods. */
export function shardLabels(shard: ShardPlan): Readonly<Record<string, string>> {
  return { ...networkLabels(shard.network), ...shardSelector(shard) }
}
