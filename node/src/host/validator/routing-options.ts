import type { RoutingOptions } from '@shardnet/protocol/routing'
import type { NodeSetup } from '../../config/node-setup.ts'
import { createPeerSigner, PeerVerifier } from '../crypto/peer-signatures.ts'

/** The seat and the peer key with which a validator signs its address and its routed bundles. */
export function routingOptionsOf(
  setup: Omit<NodeSetup, 'provenKeys' | 'loadAccounts'>,
): RoutingOptions {
  const { config, genesis, networkId, keys } = setup
  const verifier = new PeerVerifier()
  return {
    networkId,
    committees: genesis.committees,
    self: { shard: config.shard, validator: config.validator },
    crypto: {
      signPeer: createPeerSigner(keys.peerSeed.reveal()),
      verifyPeer: (...signed) => verifier.verifyPeer(...signed),
    },
  }
}
