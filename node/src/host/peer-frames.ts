import { decodeWith } from '@shardnet/protocol/primitives'
import {
  isImportFrame,
  readPeerMessage,
  type ImportBundle,
  type PeerMessage,
} from '@shardnet/protocol/wire'
import { committeesOf } from '../config/genesis.ts'
import type { NodeSetup } from '../config/node-setup.ts'
import { parseHostPort } from './network/peer-address.ts'
import { PeerNetwork } from './network/peer-network.ts'
import type { RuleLinkShaper } from './network/rule-link-shaper.ts'
import type { Seat } from './network/seat.ts'

/** Where the frames of peers go; `from` is a seat in the sender's committee. */
export interface FramePorts {
  /** False when the frames of this peer are not even read. */
  isHeard(from: Seat): boolean
  /** From our shard. */
  message(from: number, message: PeerMessage): void
  /** From the bundle's source shard. */
  bundle(from: number, bundle: ImportBundle): void
  malformed(from: Seat, bytes: number): void
}

/** The network of a validator, not yet started, with its frames decoded. */
export function createNetwork(
  setup: NodeSetup,
  shaper: RuleLinkShaper,
  ports: FramePorts,
): PeerNetwork {
  const { config, genesis, networkId, keys, peers } = setup
  const network = new PeerNetwork({
    self: { shard: config.shard, validator: config.validator },
    peerSeed: keys.peerSeed.reveal(),
    networkId,
    committees: committeesOf(genesis),
    listen: parseHostPort(config.listen.p2p),
    addressBook: peers,
    shaper,
  })
  network.onFrame((from, purpose, frame) => {
    if (!ports.isHeard(from)) return
    const isOurShard = from.shard === config.shard
    // Members of other shards have no reason to send us anything else, and long messages cost time
    // to read.
    if (!isOurShard && (purpose !== 'crossshard' || !isImportFrame(frame)))
      return ports.malformed(from, frame.length)
    const decoded = decodeWith(frame, readPeerMessage)
    if (decoded.kind === 'malformed') return ports.malformed(from, frame.length)
    const message = decoded.value
    if (isOurShard) return ports.message(from.validator, message)
    if (message.kind !== 'import' || message.bundle.header.shard !== from.shard)
      return ports.malformed(from, frame.length)
    ports.bundle(from.validator, message.bundle)
  })
  return network
}
