import { must, ZERO_HASH } from '@shardnet/protocol/primitives'
import { shardOf, shardOfSlot } from '../formats/message.ts'
import type { Replay, ReplayState } from './replay.ts'
import { firstSlotOf } from '../formats/system-cells.ts'

/**
 * Lists the old shards from which a new shard inherits accounts, in a resharding from `before`
 * shards to `shards`.
 */
export function listSourceShards(before: number, shard: number, shards: number): number[] {
  const first = shardOfSlot(firstSlotOf(shard, shards), before)
  const last = shardOfSlot(firstSlotOf(shard + 1, shards) - 1, before)
  return Array.from({ length: last - first + 1 }, (_, at) => first + at)
}

/**
 * Computes the state that `shard` of a successor with `shards` shards has to start with, from the
 * replays of its drained predecessor, by shard. That is the accounts and clients' cells of its
 * slots, and nothing else. The rows are read from the replays on demand.
 * @example
 * const replay = new Replay(rules, hooks, computeInheritedState(drained, rules.shard,
 * rules.shards))
 */
export function computeInheritedState(
  predecessor: readonly (Replay | undefined)[],
  shard: number,
  shards: number,
): ReplayState {
  const sources = listSourceShards(predecessor.length, shard, shards).map((source) =>
    must(predecessor[source], 'a source was replayed'),
  )
  const isOwn = (key: string) => shardOf(key, shards) === shard
  return {
    height: 0,
    result: ZERO_HASH,
    accounts: {
      *[Symbol.iterator]() {
        for (const { accounts } of sources)
          for (const key of accounts.keys()) if (isOwn(key)) yield accounts.encodeRow(key)
      },
    },
    cells: {
      *[Symbol.iterator]() {
        for (const { cells } of sources)
          for (const key of cells.clientKeys()) if (isOwn(key)) yield cells.encodeRow(key)
      },
    },
    escrows: [],
    channels: [],
  }
}
