import blst from '@chainsafe/blst'
import type { ProvenKeys } from '../../config/proven-keys.ts'
import type { ValidatorKeys } from '../../config/validator-keys.ts'
import type { CryptoPort } from '@shardnet/protocol/primitives'
import { aggregateSignatures, BlsVerifier } from '../../config/bls.ts'
import { createPeerSigner, PeerVerifier } from './peer-signatures.ts'

/** The part of `CryptoPort` that needs no secret key: it verifies and aggregates signatures. */
export type CryptoVerifier = Pick<CryptoPort, 'verifyAggregate' | 'aggregate' | 'verifyPeer'>

/**
 * Creates a verifier of BLS (blst) and Ed25519 (node:crypto) signatures, with its own key cache.
 */
export function createCryptoVerifier(): CryptoVerifier {
  const votes = new BlsVerifier()
  const peers = new PeerVerifier()
  return {
    verifyAggregate: (blsKeys, preimage, signature) =>
      votes.verifyAggregate(blsKeys, preimage, signature),
    aggregate: aggregateSignatures,
    verifyPeer: (peerKey, message, signature) => peers.verifyPeer(peerKey, message, signature),
  }
}

/**
 * Wraps a crypto port so that it aggregates only keys whose proofs of possession hold.
 * @throws ConfigError from `verifyAggregate` if a proof is wrong, which stops the validator.
 */
export function withProvenKeys(crypto: CryptoPort, provenKeys: ProvenKeys): CryptoPort {
  return {
    ...crypto,
    verifyAggregate: (blsKeys, preimage, signature) => {
      provenKeys.require(blsKeys)
      return crypto.verifyAggregate(blsKeys, preimage, signature)
    },
  }
}

/** The replica's `CryptoPort` over a validator's keys: BLS12-381 and Ed25519. */
export function createCrypto(keys: ValidatorKeys): CryptoPort {
  const voteKey = blst.SecretKey.fromBytes(keys.blsSecret.reveal())
  return {
    ...createCryptoVerifier(),
    signVote: (preimage) => voteKey.sign(preimage).toBytes(),
    signPeer: createPeerSigner(keys.peerSeed.reveal()),
  }
}
