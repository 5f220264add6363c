import { decodeWith, bytesOfHash } from '@shardnet/protocol/primitives'
import {
  batchDigestOf,
  readBatchHeader,
  blockHashOf,
  readBlockHeader,
  votePreimage,
  type LogRecord,
  type VoteEvidence,
} from '@shardnet/protocol/wire'
import { isSignedByPeer } from '../formats/ed25519.ts'
import type { ShardRules } from '../formats/network.ts'
import { hasValidVoteSignature } from '../formats/vote-signatures.ts'

type Evidence = Extract<LogRecord, { kind: 'evidence' }>

/**
 * Returns why an evidence record is invalid; null if it proves that its validator made two
 * signatures that exclude each other.
 */
export function findEvidenceProblem(evidence: Evidence, rules: ShardRules): string | null {
  const { first, second, validator, view } = evidence
  if (validator >= rules.size) return 'the accused validator has no seat'
  if (!excludeEachOther(first, second)) return 'the two signatures do not exclude each other'
  const forged = [first, second].find(
    (side) => !hasValidSignature(side, { validator, view }, rules),
  )
  return forged === undefined ? null : `the accused validator did not sign the ${forged.kind}`
}

function excludeEachOther(first: VoteEvidence, second: VoteEvidence): boolean {
  if (first.kind === second.kind) return first.value !== second.value
  const kinds = new Set([first.kind, second.kind])
  return kinds.has('commit') && kinds.has('skip')
}

function hasValidSignature(
  side: VoteEvidence,
  by: { validator: number; view: number },
  rules: ShardRules,
): boolean {
  if (side.kind === 'proposal' || side.kind === 'batch') {
    const key = rules.committee.members[by.validator]?.peerKey
    return (
      key !== undefined &&
      hasMatchingHeader(side, by, rules) &&
      isSignedByPeer(key, bytesOfHash(side.value), side.signature)
    )
  }
  const preimage = votePreimage(rules.context, side.kind, by.view, side.value)
  return hasValidVoteSignature(rules, preimage, {
    signers: [by.validator],
    signature: side.signature,
  })
}

/**
 * Whether a signed hash in equivocation evidence is that of a block or batch header by the accused
 * validator, at the stated view or sequence number. Headers at two different positions do not
 * conflict.
 */
function hasMatchingHeader(
  { kind, value, header }: VoteEvidence,
  { validator, view }: { validator: number; view: number },
  rules: ShardRules,
): boolean {
  if (kind === 'proposal') {
    const decoded = decodeWith(header, readBlockHeader)
    if (decoded.kind === 'malformed' || blockHashOf(decoded.value) !== value) return false
    const { context, proposer, view: at } = decoded.value
    return context === rules.context && proposer === validator && at === view
  }
  const decoded = decodeWith(header, readBatchHeader)
  if (decoded.kind === 'malformed' || batchDigestOf(decoded.value) !== value) return false
  const { networkId, shard, epoch, author, sequence } = decoded.value
  return (
    networkId === rules.networkId &&
    shard === rules.shard &&
    epoch === rules.epoch &&
    author === validator &&
    sequence === view
  )
}
