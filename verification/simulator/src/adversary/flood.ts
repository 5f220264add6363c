import { hashOfBytes, type Hash, type Random } from '@shardnet/protocol/primitives'
import type { PeerMessage } from '@shardnet/protocol/wire'

/** What a flooder knows of the shard that it floods. */
export interface Flooded {
  readonly view: number
  readonly height: number
  readonly size: number
  readonly shards: number
}

/** Further than any window of the protocol reaches. */
const AHEAD_MAX = 200

/** A random message that is cheap to send and asks the receiver to store, search or answer. */
export function drawFlood(random: Random, flooded: Flooded): PeerMessage {
  const digest = hashOfBytes(random.bytes(32))
  const { view, height, size, shards } = flooded
  switch (random.below(8)) {
    case 0:
      return {
        kind: 'batchAck',
        author: random.below(size),
        sequence: 1 + random.below(AHEAD_MAX),
        digest,
      }
    case 1:
      return {
        kind: 'importAck',
        reference: {
          source: random.below(shards),
          first: random.below(AHEAD_MAX),
          count: random.below(AHEAD_MAX),
          acknowledged: random.below(AHEAD_MAX),
          digest,
        },
      }
    case 2:
      return { kind: 'fetchBatch', digest }
    case 3:
      return { kind: 'fetchProposal', hash: digest }
    case 4:
      return { kind: 'fetchBlocks', fromHeight: random.below(height + AHEAD_MAX) }
    case 5: {
      const first = random.below(view + AHEAD_MAX)
      return { kind: 'fetchCertificates', first, last: first + random.below(AHEAD_MAX) }
    }
    case 6:
      return drawOfEpochs(random)
    default:
      return floodingVote(random, view, digest)
  }
}

/** What only members send that are far behind or wiped, and answers to them. */
export function drawOfEpochs(random: Random): PeerMessage {
  const nonce = random.uint32()
  return random.pick<PeerMessage>([
    { kind: 'fetchLink' },
    { kind: 'gone' },
    { kind: 'askEpochOpen', nonce },
    { kind: 'epochOpen', nonce },
    { kind: 'askLastSigned', nonce },
    { kind: 'awake', view: nonce % AHEAD_MAX },
    { kind: 'ping', view: nonce % AHEAD_MAX },
    { kind: 'pong' },
    // For any snapshot.
    { kind: 'fetchState', bytes: new Uint8Array(9) },
  ])
}

function floodingVote(random: Random, view: number, value: Hash): PeerMessage {
  const kind = random.pick(['prepare', 'commit', 'skip'] as const)
  const signature = random.bytes(96)
  const vote = { kind, view: view + random.below(AHEAD_MAX), value, executedHeight: 0, signature }
  return { kind: 'vote', vote }
}
