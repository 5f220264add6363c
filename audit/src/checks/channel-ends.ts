/** Compares the two ends of the channel from one shard to another. */
import { must } from '@shardnet/protocol/primitives'
import type { ShardEnd } from '../findings/piece-report.ts'

const TOTALS_MODULUS = 2n ** 53n

/** The state of a channel where the replays of its source and its destination end. */
export interface ChannelGap {
  readonly sent: number
  readonly taken: number
  /** The money sent and not taken; negative if the destination's replay has taken more. */
  readonly inFlight: bigint
  readonly hasFragmentsInFlight: boolean
  /** Whether the destination has taken up to a message that the source's replay has not seen. */
  readonly isApart: boolean
}

/**
 * The money in flight is that of the messages which the destination's next sequence number shows as
 * not taken, so a message taken with another amount breaks the supply. If the destination is
 * outside the source's open messages, the two replays are of different moments, and only their
 * totals tell.
 */
export function measureChannel(source: ShardEnd, destination: ShardEnd): ChannelGap {
  const out = must(source.channels[destination.report.shard], 'a channel to each shard')
  const { taken, totalTaken } = must(destination.channels[source.report.shard], 'a channel')
  const { first, sent, fragmentsEnd, open, totalSent } = out
  const untaken = sent - taken
  const sign = BigInt(Math.sign(untaken))
  const inFlight =
    untaken >= 0 && untaken <= open.length
      ? open.slice(open.length - untaken).reduce((sum, amount) => sum + BigInt(amount), 0n)
      : sign * ((sign * BigInt(totalSent - totalTaken) + TOTALS_MODULUS) % TOTALS_MODULUS)
  return {
    sent,
    taken,
    inFlight,
    hasFragmentsInFlight: taken < fragmentsEnd,
    isApart: taken > sent || taken < first,
  }
}
