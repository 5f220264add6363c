import type { Replica } from '@shardnet/protocol/consensus'
import type { Hash } from '@shardnet/protocol/primitives'

/** How long ago a block's proposal came; null for one that came before this process started. */
export function secondsSinceArrival({ blocks }: Replica, hash: Hash, nowMs: number): number | null {
  const receivedAtMs = blocks.get(hash)?.receivedAtMs ?? 0
  return receivedAtMs === 0 ? null : Math.max(0, nowMs - receivedAtMs) / 1000
}

/**
 * When the next block may be proposed, on the monotonic clock: one block interval, as currently
 * stretched, after the newest proposal arrived.
 */
export function blockDueAtMs(replica: Replica): number {
  const { blocks, tree, tip, parameters, pacemaker } = replica
  let newestMs = 0
  for (const hash of [tip.hash, ...tree.ofView.values()])
    newestMs = Math.max(newestMs, blocks.get(hash)?.receivedAtMs ?? 0)
  return newestMs + parameters.timing.blockIntervalMs * pacemaker.stretch
}
