import type { Shard } from '../api/shard.ts'
import type { KubernetesObject } from '../api/kubernetes-object.ts'
import { type Activations, activationsAfter, activationsOfShard } from '../objects/shard-secret.ts'
import { shardPlanOf } from '../plan/network/shard-object.ts'
import type { ApiClient } from '../client/api-client.ts'
import { readShardKeys, type ShardKeysFound } from './shard-keys.ts'
import type { Writer } from '../client/writer.ts'

/**
 * Maintains, in a Shard's Secret, which validators may still write an activation record to an empty
 * disk. The set only shrinks.
 */
export class ShardActivations {
  readonly #client: ApiClient
  readonly #writer: Writer

  constructor(client: ApiClient, writer: Writer) {
    this.#client = client
    this.#writer = writer
  }

  /** Writes the activations at the version that was read, so a late write cannot reopen them. */
  async set({ metadata }: ShardKeysFound, shard: Shard, activations: Activations): Promise<void> {
    const { namespace = '' } = metadata
    await this.#writer.apply(
      activationsOfShard(shardPlanOf(shard), activations, namespace),
      metadata,
    )
  }

  /** Rereads the Secret and closes its activations. */
  async close(object: KubernetesObject, shard: Shard): Promise<void> {
    const keys = await readShardKeys(this.#client, object)
    if (keys !== null && keys.activations !== 'closed') await this.set(keys, shard, 'closed')
  }

  /**
   * Closes the activations of the ready validators, which may have votes that they must not forget.
   */
  async closeFor(ready: ReadonlySet<string>, keys: ShardKeysFound, shard: Shard): Promise<void> {
    if (keys.activations === null) return
    const activations = activationsAfter(keys.activations, shardPlanOf(shard), ready)
    if (activations !== keys.activations) await this.set(keys, shard, activations)
  }
}
