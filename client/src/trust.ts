import { bls12_381 } from '@noble/curves/bls12-381.js'
import { bytesOfHex, type Hash, type PublicKeys } from '@shardnet/protocol/primitives'
import { BLS_KEY_BYTES, BLS_SIGNATURE_BYTES } from '@shardnet/protocol/wire'
import type { Genesis } from './genesis/genesis-document.ts'
import { createTrust, type GenesisTrust } from './proofs/commit-proof.ts'
import { signedAnswerDigest } from './rpc/committee-methods.ts'
import { verifySignature } from './web-ed25519.ts'

const CIPHERSUITE = 'BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_POP_'
const { G1, G2, longSignatures } = bls12_381

type Key = typeof G1.Point.BASE

/** Verifies BLS12-381 signatures in plain JavaScript. It accepts the same ones as blst does. */
class PortableBls {
  /**
   * Caches decoded keys, since decoding checks the subgroup. The genesis and the proved
   * configurations bound their number.
   */
  readonly #keys = new Map<string, Key>()

  verifyAggregate(
    signers: readonly PublicKeys[],
    preimage: Uint8Array,
    bytes: Uint8Array,
  ): boolean {
    // The library would also take the uncompressed form: a second encoding of one value.
    if (bytes.length !== BLS_SIGNATURE_BYTES) return false
    try {
      const signature = G2.Point.fromBytes(bytes)
      const sum = signers.reduce(
        (all, { blsKey }) => all.add(this.#decodeKey(blsKey)),
        G1.Point.ZERO,
      )
      if (signature.is0() || sum.is0()) return false
      return longSignatures.verify(signature, longSignatures.hash(preimage, CIPHERSUITE), sum)
    } catch {
      // The library throws on every encoding that is not a point of its group.
      return false
    }
  }

  #decodeKey(blsKey: string): Key {
    const key = this.#keys.get(blsKey) ?? G1.Point.fromBytes(bytesOfHex(blsKey))
    if (key.is0() || blsKey.length !== 2 * BLS_KEY_BYTES)
      throw new RangeError('not a valid public key')
    this.#keys.set(blsKey, key)
    return key
  }
}

/**
 * Creates the trust anchor of a genesis, which verifies commit certificates of all shards and
 * epochs in plain JavaScript.
 */
export function createPortableTrust(genesis: Genesis): GenesisTrust {
  return createTrust(genesis, new PortableBls())
}

/** The text of a `shardnet_callSigned` request, and the validator that has to sign the answer. */
export interface SignedQuestion {
  readonly networkId: Hash
  /** The shard that the signed RPC request is about. */
  readonly shard: number
  /** The peer key of the validator that was asked, under the newest configuration. */
  readonly peerKey: string
  readonly request: string
}

/**
 * Whether the response carries a valid signature of the validator that was asked, over this
 * request, network and shard.
 */
export function isSignedAnswer(
  { response, signature }: { readonly response: string; readonly signature: string },
  { peerKey, request, ...signer }: SignedQuestion,
): Promise<boolean> {
  const digest = signedAnswerDigest(signer, request, response)
  return verifySignature(peerKey, bytesOfHex(signature), digest)
}
