import { API_VERSION } from '../../api/schema/field.ts'
import type { Shard } from '../../api/shard.ts'
import { pickValidatorPod } from '../../api/testnet.ts'
import type { ShardPlan } from './shard-plan.ts'

/** Converts the plan of one set of validators to its Shard object. */
export function toShardObject(shard: ShardPlan): Shard {
  const { name, network, shard: index, cluster, ordinals, ...pod } = shard
  const { testnet, ...shared } = network
  return {
    apiVersion: API_VERSION,
    kind: 'Shard',
    metadata: { name, labels: shardObjectLabels(shard) },
    spec: {
      testnet,
      shard: index,
      ...(cluster === null ? {} : { cluster }),
      ordinals,
      network: shared,
      ...pod,
    },
  }
}

function shardObjectLabels({ network, shard }: ShardPlan): Readonly<Record<string, string>> {
  return {
    'app.kubernetes.io/name': 'shardnet',
    'app.kubernetes.io/component': 'shard',
    'app.kubernetes.io/instance': network.testnet,
    'app.kubernetes.io/managed-by': 'shardnet-operator',
    'shardnet.dev/testnet': network.testnet,
    'shardnet.dev/generation': String(network.generation),
    'shardnet.dev/shard': String(shard),
  }
}

/** Caches the plan of each Shard, since the hub reads all of them in every reconcile. */
const plans = new WeakMap<Shard, ShardPlan>()

/** Converts a Shard object back to the plan of its set of validators. The result is cached. */
export function toShardPlan(object: Shard): ShardPlan {
  const known = plans.get(object)
  if (known !== undefined) return known
  const { testnet, shard, cluster = null, ordinals, network, suspend } = object.spec
  const pod = { ...pickValidatorPod(object.spec), ...(suspend === true && { suspend }) }
  const { name } = object.metadata
  const plan = { ...pod, name, shard, cluster, ordinals, network: { testnet, ...network } }
  plans.set(object, plan)
  return plan
}
