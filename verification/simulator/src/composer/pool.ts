import type { Ledger } from '@shardnet/protocol/ledger'
import { ZERO_HASH, type Hash, type Random } from '@shardnet/protocol/primitives'
import type { Certificate, BlockHeader, PeerMessage } from '@shardnet/protocol/wire'
import { hashOf } from '../world/message-hash.ts'

/** Of each kind. */
const HEARD_MAX = 32

/** A snapshot as the answers that bring it. */
export interface PooledSnapshot {
  readonly epoch: number
  readonly offer: PeerMessage
  readonly pieces: readonly PeerMessage[]
}

/** A committed header, and the ledger that has the outboxes which it proves. */
interface Outboxes {
  readonly header: BlockHeader
  readonly certificate: Certificate
  readonly ledger: Ledger
}

/** The true objects that the composers of a world have met. They share all of them. */
export class Pool {
  /** By shard. */
  readonly outboxes = new Map<number, Outboxes>()
  /** By shard, ascending. */
  readonly snapshots = new Map<number, PooledSnapshot[]>()
  /** Those of all shards of the predecessor. */
  readonly inheritedSnapshots: readonly PooledSnapshot[]
  readonly #heard: Map<PeerMessage['kind'], PeerMessage[]>

  constructor(predecessor: Pool | null) {
    this.#heard = new Map(predecessor === null ? [] : predecessor.#heard)
    this.inheritedSnapshots = [...(predecessor?.snapshots.values() ?? [])].flat()
  }

  hear(message: PeerMessage, random: Random): void {
    const heard = this.#heard.getOrInsertComputed(message.kind, () => [])
    if (heard.length < HEARD_MAX) heard.push(message)
    // The first half stays, so that the oldest epochs and the predecessor are never forgotten.
    else heard[HEARD_MAX / 2 + random.below(HEARD_MAX / 2)] = message
  }

  /** A message of a kind; without one, what is seldom heard as often as the rest. */
  any(random: Random, kind?: PeerMessage['kind']): PeerMessage | null {
    const lists = [...this.#heard].filter(([other]) => other === (kind ?? other))
    return lists.length === 0 ? null : random.pick(random.pick(lists)[1])
  }

  /** Of a batch, a bundle or a block. */
  anyHash(random: Random): Hash {
    const message = this.any(random, random.pick(['batch', 'import', 'proposal']))
    return (message && hashOf(message)) ?? ZERO_HASH
  }
}
