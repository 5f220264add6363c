/** The public keys of a validator, as lower-case hexadecimal text. */
export interface PublicKeys {
  /** BLS12-381 public key, 48 bytes compressed. */
  readonly blsKey: string
  /** ed25519 public key, 32 bytes: signs proposals and batch headers, and is the peer identity. */
  readonly peerKey: string
}

/**
 * The signature schemes that the host supplies, bound to one validator's secret keys and to its
 * network's `CertificateScheme`. All methods are synchronous and deterministic.
 */
export interface CryptoPort {
  /** Signs a vote: 96 bytes with the BLS key, or 64 bytes with the peer key. */
  signVote(preimage: Uint8Array): Uint8Array
  /**
   * True when `signature` is the aggregate of one vote on `preimage` by each of `signers`, who are
   * in the order of their seats. A single vote is its own aggregate.
   */
  verifyAggregate(
    signers: readonly PublicKeys[],
    preimage: Uint8Array,
    signature: Uint8Array,
  ): boolean
  /**
   * Aggregates votes that are in the order of their seats; null when one of them is malformed. The
   * result counts only after `verifyAggregate`.
   */
  aggregate(signatures: readonly Uint8Array[]): Uint8Array | null
  /** ed25519 signature (64 bytes) by this validator's peer key. */
  signPeer(message: Uint8Array): Uint8Array
  verifyPeer(peerKey: string, message: Uint8Array, signature: Uint8Array): boolean
}
