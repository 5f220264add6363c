import blst from '@chainsafe/blst'
import { must } from '@shardnet/protocol/primitives'
import { isSignedByZip215 } from './ed25519.ts'
import type { ShardRules } from './network.ts'

const ED25519_BYTES = 64

/** The signature of a vote or a certificate, with the seats of its signers in ascending order. */
export interface Signed {
  readonly signers: readonly number[]
  readonly signature: Uint8Array
}

/**
 * Whether a signature is its signers' valid vote on the given bytes, in the shard's signature
 * scheme.
 */
export function hasValidVoteSignature(
  rules: ShardRules,
  preimage: Uint8Array,
  signed: Signed,
): boolean {
  if (rules.certificates === 'bls') return isValidAggregate(rules, preimage, signed)
  return (
    splitVotes(signed)?.every(([signer, vote]) => isValidVote(rules, signer, preimage, vote)) ??
    false
  )
}

/**
 * Verifies every vote of these certificates, which are lists of Ed25519 signatures. If the result
 * is false, `hasValidVoteSignature` finds the forged ones.
 */
export function areVoteListsSigned(
  rules: ShardRules,
  preimage: Uint8Array,
  all: Iterable<Signed>,
): boolean {
  // The lists in all logs repeat the same few votes.
  const distinct = new Map<string, ListedVote>()
  for (const signed of all) {
    const votes = splitVotes(signed)
    if (votes === null) return false
    for (const one of votes) distinct.set(`${one[0]} ${one[1].toString('latin1')}`, one)
  }
  return distinct.values().every(([signer, vote]) => isValidVote(rules, signer, preimage, vote))
}

type ListedVote = readonly [signer: number, vote: Buffer]

/**
 * Splits a certificate's list of Ed25519 signatures into its votes; null if its length does not fit
 * its signers.
 */
function splitVotes({ signers, signature }: Signed): readonly ListedVote[] | null {
  if (signature.length !== signers.length * ED25519_BYTES) return null
  const bytes = Buffer.from(signature)
  return signers.map((signer, at) => [
    signer,
    bytes.subarray(at * ED25519_BYTES, (at + 1) * ED25519_BYTES),
  ])
}

function isValidAggregate(
  rules: ShardRules,
  preimage: Uint8Array,
  { signers, signature }: Signed,
): boolean {
  const keys = signers.map((signer) => must(rules.blsKeys[signer], 'a signer has a key'))
  try {
    return blst.fastAggregateVerify(preimage, keys, blst.Signature.fromBytes(signature, true, true))
  } catch {
    // Bytes that are no point of the group are not a signature.
    return false
  }
}

function isValidVote(
  rules: ShardRules,
  signer: number,
  preimage: Uint8Array,
  vote: Buffer,
): boolean {
  const { peerKey } = must(rules.committee.members[signer], 'a signer is a member')
  return isSignedByZip215(Buffer.from(peerKey, 'hex'), preimage, vote)
}
