import { quorumOf } from '@shardnet/protocol/wire'
import type { Shard } from '../api/shard.ts'
import type { ShardStatus } from '../api/testnet-status.ts'

/** The part of a Shard's status that its validators report about a resharding. */
export type ReshardingReport = Pick<ShardStatus, 'standby' | 'drain' | 'drainSeen' | 'inherited'>

/** The PHASE column of a Shard with this status. */
export function phaseOf({ spec }: Shard, status: ShardStatus): NonNullable<ShardStatus['phase']> {
  const { drain, standby, activated = false, readyValidators = 0 } = status
  if (drain?.round === 'decided' || drain?.round === 'drained') return 'Drained'
  if (drain !== undefined && drain.round !== 'open') return 'Draining'
  const { validatorsPerShard } = spec.network
  // A part of a shard cannot see the others: one ready validator shows that they commit.
  const least = spec.ordinals.count < validatorsPerShard ? 1 : quorumOf(validatorsPerShard)
  if (readyValidators >= least) return 'Serving'
  if (activated) return 'Unavailable'
  if (standby?.isInheriting === true) return 'Inheriting'
  return (standby?.validators ?? 0) >= spec.ordinals.count ? 'Standby' : 'Starting'
}
