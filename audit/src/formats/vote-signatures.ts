import blst from '@chainsafe/blst'
import { ed25519 } from '@noble/curves/ed25519.js'
import { bytesOfHex, must } from '@shardnet/protocol/primitives'
import { verify } from 'node:crypto'
import type { ShardRules } from './network.ts'

const ED25519_BYTES = 64

/** The signature of a vote or a certificate, with the seats of its signers in ascending order. */
export interface Signed {
  readonly signers: readonly number[]
  readonly signature: Uint8Array
}

/** Whether each signature is its signers' valid vote on `preimage`, in the shard's scheme. */
export function areSigned(rules: ShardRules, preimage: Uint8Array, all: Iterable<Signed>): boolean {
  const isListed = rules.certificates === 'ed25519'
  // The lists in all logs repeat the same few votes.
  const valid = new Set<string>()
  return Iterator.from(all).every(({ signers, signature }) => {
    if (!isListed) return isSum(rules, preimage, { signers, signature })
    if (signature.length !== signers.length * ED25519_BYTES) return false
    return signers.every((signer, at) => {
      const vote = Buffer.from(signature.subarray(at * ED25519_BYTES, (at + 1) * ED25519_BYTES))
      const name = `${signer} ${vote.toString('latin1')}`
      if (!valid.has(name) && isVote(rules, signer, preimage, vote)) valid.add(name)
      return valid.has(name)
    })
  })
}

function isSum(rules: ShardRules, preimage: Uint8Array, { signers, signature }: Signed): boolean {
  const keys = signers.map((signer) => must(rules.blsKeys[signer], 'a signer has a key'))
  try {
    return blst.fastAggregateVerify(preimage, keys, blst.Signature.fromBytes(signature, true, true))
  } catch {
    // Bytes that are no point of the group are not a signature.
    return false
  }
}

/**
 * Verifies one Ed25519 vote by the rules of ZIP-215. OpenSSL is asked first because it is faster,
 * and accepts nothing that ZIP-215 refuses.
 */
function isVote(rules: ShardRules, signer: number, preimage: Uint8Array, vote: Buffer): boolean {
  if (verify(null, preimage, must(rules.peerKeys[signer], 'a signer has a key'), vote)) return true
  const { peerKey } = must(rules.committee.members[signer], 'a signer is a member')
  return ed25519.verify(vote, preimage, bytesOfHex(peerKey), { zip215: true })
}
