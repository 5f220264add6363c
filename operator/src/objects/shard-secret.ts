import type { V1Secret, V1Volume } from '@kubernetes/client-node'
import { type Secret, tokenHashesOf, type TokenSecrets } from '@shardnet/node/config'
import { mayBeActivated } from '@shardnet/node/pod'
import { hexOf } from '@shardnet/protocol/primitives'
import type { Wire } from '../api/schema/wire.ts'
import { type ShardPlan, validatorsOf } from '../plan/network/shard-plan.ts'
import { type BuildContext, metadataOf } from './build-context.ts'
import { READ_BY_GROUP } from './genesis-volume.ts'
import type { Manifest } from '../api/kubernetes-object.ts'
import { LABEL, shardLabels } from './labels.ts'
import { shardSecretName } from './names.ts'

/** Keys of a shard's Secret. */
export const SHARD_SECRET_KEYS = {
  secret: 'secret',
  activations: 'activations',
  tokenHashes: 'token-hashes',
  /** For the operator that injects faults. No pod mounts it. */
  admin: 'admin-secret',
} as const

/**
 * Which validators may write an activation record to an empty disk: `open` (all), `closed` (none),
 * or their indexes separated by spaces.
 */
export type Activations = string

/** What a shard's Secret is made from. */
export interface ShardKeys {
  /** All keys of the shard's validators come from it; null without a dealer. */
  readonly secret: Secret | null
  readonly tokens: TokenSecrets
}

/**
 * The Secret of one shard, of which its pods mount a part. Whether an empty disk may still be
 * activated is in it too: the hub makes it `open` together with the Shard, and the member's
 * controller closes it, under a manager of its own.
 */
export function shardSecret(
  shard: ShardPlan,
  keys: ShardKeys,
  context: BuildContext,
): Manifest<V1Secret> {
  const { generation, validatorsPerShard } = shard.network
  const hashes = Array.from({ length: validatorsPerShard }, (_, validator) =>
    tokenHashesOf(keys.tokens, { generation, shard: shard.shard, validator }),
  )
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: metadataOf(
      shardSecretName(shard),
      { ...shardLabels(shard), [LABEL.part]: 'keys' },
      context,
    ),
    type: 'Opaque',
    data: {
      ...(keys.secret && { [SHARD_SECRET_KEYS.secret]: btoa(hexOf(keys.secret.reveal())) }),
      [SHARD_SECRET_KEYS.tokenHashes]: btoa(JSON.stringify(hashes)),
      [SHARD_SECRET_KEYS.admin]: btoa(keys.tokens.admin),
    },
  }
}

/** The part of a shard's Secret that its pods mount. They do not start without their keys. */
export function keysVolume(shard: ShardPlan): Wire<V1Volume> {
  const { secret, tokenHashes, activations } = SHARD_SECRET_KEYS
  const projectionOf = (keys: readonly string[]) => {
    return { name: shardSecretName(shard), items: keys.map((key) => ({ key, path: key })) }
  }
  const hasDealer = shard.network.keys === undefined
  const sources = [
    { secret: projectionOf(hasDealer ? [secret, tokenHashes] : [tokenHashes]) },
    // A Secret that was restored lacks this key until the member writes it.
    { secret: { ...projectionOf([activations]), optional: true } },
  ]
  return { name: 'keys', projected: { defaultMode: READ_BY_GROUP, sources } }
}

/** Adds the `activations` key to a shard's Secret. */
export function withActivations(
  secret: Manifest<V1Secret>,
  activations: Activations,
): Manifest<V1Secret> {
  return {
    ...secret,
    data: { ...secret.data, [SHARD_SECRET_KEYS.activations]: btoa(activations) },
  }
}

/**
 * Removes the validators that were seen ready, by name, from those that may be activated. They may
 * have voted, so an empty disk would mean forgotten votes.
 */
export function activationsAfter(
  activations: Activations,
  shard: ShardPlan,
  ready: ReadonlySet<string>,
): Activations {
  const before = validatorsOf(shard).filter(({ validator }) =>
    mayBeActivated(activations, validator),
  )
  const left = before.filter(({ name }) => !ready.has(name))
  if (left.length === 0) return 'closed'
  return left.length === before.length
    ? activations
    : left.map(({ validator }) => validator).join(' ')
}

/** A server-side apply patch that sets only the `activations` key of a shard's Secret. */
export function activationsOfShard(
  shard: ShardPlan,
  activations: Activations,
  namespace: string,
): Manifest<V1Secret> {
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: shardSecretName(shard), namespace },
    data: { [SHARD_SECRET_KEYS.activations]: btoa(activations) },
  }
}
