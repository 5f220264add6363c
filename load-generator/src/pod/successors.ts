import { addressesIn, ClusterAddressBook } from '@shardnet/node/cluster-book'
import { seatName, SHARDS_MAX } from '@shardnet/protocol/wire'
import { z } from 'zod'
import type { Target } from '../network.ts'

const VALIDATORS_PER_SHARD_MAX = 4_096
const SUCCESSORS_MAX = 16

/** Where the operator sends {@link Successors} with `PUT`, and the header `shardnet-run`. */
export const SUCCESSORS_PATH = '/v1/successors'

/**
 * The networks that inherit from another one, oldest first, as the operator tells a generator's pod
 * of them. A mounted ConfigMap would reach it up to a minute late, in the middle of the pause.
 */
export const Successors = z
  .array(
    z.strictObject({
      predecessor: z.string().length(64).describe('Network id.'),
      shards: z.int().min(1).max(SHARDS_MAX),
      validatorsPerShard: z.int().min(1).max(VALIDATORS_PER_SHARD_MAX),
      httpHost: z.string().max(253).describe('With {shard} and {validator} in it.'),
      book: ClusterAddressBook,
    }),
  )
  .max(SUCCESSORS_MAX)
/** A value that passed the schema {@link Successors}. */
export type Successors = z.infer<typeof Successors>

/** Every seat of the newest successor of a network; none if it has no successor. */
export function successorTargets(successors: Successors, predecessor: string): readonly Target[] {
  const successor = successors.findLast((each) => each.predecessor === predecessor)
  if (successor === undefined) return []
  const { shards, validatorsPerShard, httpHost, book } = successor
  const known = new Map(addressesIn(successor, httpHost, book).map((at) => [seatName(at), at]))
  return Array.from({ length: shards * validatorsPerShard }, (_, i) => {
    const seat = { shard: Math.floor(i / validatorsPerShard), validator: i % validatorsPerShard }
    return { ...seat, httpAddress: known.get(seatName(seat))?.address ?? '' }
  })
}
