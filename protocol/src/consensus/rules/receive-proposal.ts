/**
 * The first half of R2, the vote rule of Simplex (Chan and Pass, TCC 2023): checks a proposal's
 * form, signature and certificates, and picks at most one in a view for prepare.ts to vote on.
 * Coq (verification/proof/Rules.v): `R2_view_of_block`.
 */
import { bytesOfHash, type Hash } from '../../primitives/hash.ts'
import { blockHashOf, bodyRootOf, encodeBlockHeader } from '../../wire/block.ts'
import { proposerOf } from '../../wire/committee.ts'
import type { VoteEvidence } from '../../wire/log-record.ts'
import type { Proposal } from '../../wire/proposal.ts'
import type { Replica } from '../replica.ts'
import { entryOf } from '../state/block-tree.ts'
import { NOTHING_NEW, type NothingNew, type ProposalViolation } from '../violation.ts'
import { answerBehind } from './anti-entropy.ts'
import { checkCarriedCertificates, withSettledCertificates } from './carried-certificates.ts'
import { acceptCertificate } from './certificate.ts'
import { isPeerSignatureValid } from './check-signature.ts'
import { isStepAllowed } from './draw.ts'
import { recordEvidence } from './evidence.ts'
import { excludeHolder } from './fetch.ts'
import { isProofValid } from './reconfigure.ts'
import { noticeOwnProposal } from './sign.ts'

/**
 * A proposal from a peer, not necessarily its proposer. Returns why it is refused, NOTHING_NEW, or
 * null.
 */
export function onProposal(
  replica: Replica,
  from: number,
  proposal: Proposal,
): ProposalViolation | NothingNew | null {
  const { header } = proposal
  const { size, context, shard, epoch, configuration } = replica.parameters
  if (header.context !== context || header.shard !== shard || header.epoch !== epoch)
    return 'wrongContext'
  if (header.configuration !== configuration) return 'wrongContext'
  if (header.proposer !== proposerOf(header.view, size)) return 'wrongProposer'
  if (header.parentView >= header.view || header.lastCommitted.view > header.parentView)
    return 'badViews'
  const hash = blockHashOf(header)
  if (!isStepAllowed(replica, proposal.body.draw) || bodyRootOf(proposal.body) !== header.bodyRoot)
    return excludeHolder(replica, hash, from, 'wrongBody')
  const isWanted = replica.fetches.isWanted({ kind: 'proposal', digest: hash })
  if (!isWanted && header.view <= replica.committedView) {
    answerBehind(replica, from)
    return NOTHING_NEW
  }
  if (!isWanted && header.view > replica.view + 4 * size) return 'viewTooHigh'
  const isKnown = replica.blocks.has(hash)
  if (
    !isKnown &&
    !isPeerSignatureValid(replica, header.proposer, bytesOfHash(hash), proposal.signature)
  )
    return excludeHolder(replica, hash, from, 'badSignature')
  const violation = acceptCarried(replica, proposal)
  if (violation !== null) return excludeHolder(replica, hash, from, violation)
  if (isKnown) return NOTHING_NEW
  const { proof } = proposal.body
  if (proof !== undefined && !isProofValid(replica, proof)) return 'wrongBody'
  if (!admitView(replica, hash, proposal) && !isWanted) return 'secondProposal'
  const settled = withSettledCertificates(replica, proposal)
  if (settled === null) return excludeHolder(replica, hash, from, 'badCertificate')
  noticeOwnProposal(replica, hash, header)
  replica.tree.add(entryOf(hash, settled, replica.nowMs))
  replica.fetches.settle(hash)
  replica.budgets.waive()
  return null
}

/** The first validly signed proposal of a view takes its slot; another one is evidence. */
function admitView(replica: Replica, hash: Hash, proposal: Proposal): boolean {
  const { view, proposer } = proposal.header
  const knownHash = replica.tree.ofView.get(view)
  if (knownHash === undefined || knownHash === hash) {
    if (view > replica.committedView) replica.tree.admit(view, hash)
    return true
  }
  const known = replica.blocks.get(knownHash)?.proposal
  const accused = { validator: proposer, view }
  if (known) recordEvidence(replica, accused, sideOf(knownHash, known), sideOf(hash, proposal))
  return false
}

function sideOf(value: Hash, { header, signature }: Proposal): VoteEvidence {
  return { kind: 'proposal', value, signature, header: encodeBlockHeader(header) }
}

/** Certificates within a proposal count as much as those that arrive alone. */
function acceptCarried(replica: Replica, proposal: Proposal): ProposalViolation | null {
  const { parentCertificate, commitCertificate, skipCertificates } = proposal
  const violation = checkCarriedCertificates(replica, proposal)
  if (violation !== null) return violation
  for (const certificate of [commitCertificate, parentCertificate, ...skipCertificates])
    if (certificate !== null && !acceptCertificate(replica, certificate)) return 'badCertificate'
  return null
}
