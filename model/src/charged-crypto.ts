import type { CryptoPort, PublicKeys } from '@shardnet/protocol/primitives'
import { isVoteList } from '@shardnet/protocol/wire'

/**
 * The CPU time of the real calls (blst, node:crypto), in milliseconds on a 2.0 GHz core. The time
 * for an aggregate grows with its number of signers.
 */
const VERIFY_AGGREGATE_MS = 2.5
const ADD_KEY_MS = 0.005
const ADD_SIGNATURE_MS = 0.22
const SIGN_VOTE_MS = 0.9
const VERIFY_PEER_MS = 0.3
const SIGN_PEER_MS = 0.1
const VERIFY_LIST_MS = 0.12
const VERIFY_LISTED_VOTE_MS = 0.05

/** The number of Ed25519 checks that one check of an aggregate signature counts as. */
export const AGGREGATE_CHECKS = 10

/** Wraps a `CryptoPort` and adds up the CPU time that its calls would take in a real process. */
export class ChargedCrypto implements CryptoPort {
  readonly #port: CryptoPort
  #chargedMs = 0
  #checks = 0

  constructor(port: CryptoPort) {
    this.#port = port
  }

  /**
   * Returns the CPU milliseconds charged for a validator's cryptography since the previous call,
   * and resets the total.
   */
  takeChargedMs(): number {
    const chargedMs = this.#chargedMs
    this.#chargedMs = 0
    return chargedMs
  }

  /**
   * The number of signatures that a simulated validator has verified so far, counted in Ed25519
   * checks.
   */
  get checks(): number {
    return this.#checks
  }

  /**
   * Adds the CPU time of other work to the total that a simulated validator is charged for the
   * cryptography of its current step.
   */
  charge(costMs: number): void {
    this.#chargedMs += costMs
  }

  signVote(preimage: Uint8Array): Uint8Array {
    const vote = this.#port.signVote(preimage)
    this.#chargedMs += isVoteList(vote) ? SIGN_PEER_MS : SIGN_VOTE_MS
    return vote
  }

  verifyAggregate(
    signers: readonly PublicKeys[],
    preimage: Uint8Array,
    signature: Uint8Array,
  ): boolean {
    this.#chargedMs += isVoteList(signature)
      ? VERIFY_LIST_MS + signers.length * VERIFY_LISTED_VOTE_MS
      : VERIFY_AGGREGATE_MS + signers.length * ADD_KEY_MS
    this.#checks += AGGREGATE_CHECKS
    return this.#port.verifyAggregate(signers, preimage, signature)
  }

  aggregate(signatures: readonly Uint8Array[]): Uint8Array | null {
    if (!signatures.every(isVoteList)) this.#chargedMs += signatures.length * ADD_SIGNATURE_MS
    return this.#port.aggregate(signatures)
  }

  signPeer(message: Uint8Array): Uint8Array {
    this.#chargedMs += SIGN_PEER_MS
    return this.#port.signPeer(message)
  }

  verifyPeer(peerKey: string, message: Uint8Array, signature: Uint8Array): boolean {
    this.#chargedMs += VERIFY_PEER_MS
    this.#checks++
    return this.#port.verifyPeer(peerKey, message, signature)
  }
}
