/**
 * The signature schemes that the host supplies, bound to one validator's secret keys. All methods
 * are synchronous and deterministic. Public keys are lower-case hexadecimal text, as in a
 * committee.
 */
export interface CryptoPort {
  /** Signs with this validator's BLS12-381 key (96 bytes, min-pk, proof-of-possession suite). */
  signVote(preimage: Uint8Array): Uint8Array
  /**
   * True when `signature` is the aggregate of one signature on `preimage` by each of `blsKeys`;
   * subgroup and identity checked.
   */
  verifyAggregate(blsKeys: readonly string[], preimage: Uint8Array, signature: Uint8Array): boolean
  /**
   * Sum of signatures; null when one of them is no point of the curve. It may be zero or outside of
   * the subgroup, so it counts only after `verifyAggregate`.
   */
  aggregate(signatures: readonly Uint8Array[]): Uint8Array | null
  /** ed25519 signature (64 bytes) by this validator's peer key. */
  signPeer(message: Uint8Array): Uint8Array
  verifyPeer(peerKey: string, message: Uint8Array, signature: Uint8Array): boolean
}
