/**
 * R5, and the first half of R6: a quorum of votes becomes a certificate, which moves the view.
 * These are the notarizations and finalizations of Simplex (Chan and Pass, TCC 2023), here as one
 * aggregate each.
 *
 * Checking each vote would cost n checks, so the votes are aggregated unverified and the result is
 * verified once. If it is invalid, bisection finds one bad vote. Its sender is charged for the
 * search, and its later votes of the epoch are verified one by one.
 *
 * The replica halts when it finds two valid certificates that exclude each other. But anybody can
 * replay a certificate at or below the committed view, so `acceptCertificate` verifies such a one
 * only if it contradicts the final chain, or names a vote of ours of which we have no record.
 * Coq (verification/proof/Rules.v): `take`, `R5_alarm`, `R6_old_ignored`.
 */
import { type Hash, ZERO_HASH } from '../../primitives/hash.ts'
import {
  encodeSignerBitmap,
  type Certificate,
  decodeSignerBitmap,
  type VoteKind,
} from '../../wire/certificate.ts'
import { proposerOf } from '../../wire/committee.ts'
import type { Vote } from '../../wire/peer-message.ts'
import type { Replica } from '../replica.ts'
import { AGGREGATE_COST } from '../state/signature-checks.ts'
import { listVoteCollectors } from '../vote-tree.ts'
import { isCertificateValid, isAggregateValid } from './check-signature.ts'
import { recordTurnEnd, enterView, isShardLive, rearmViewDeadline } from './enter-view.ts'
import { hasUnknownOwnVote, stopIfOwnVoteUnknown } from './sign.ts'
import { sendDownVoteTree } from './tree-down.ts'

/**
 * Verifies and adopts a certificate from a peer. Returns false if it is found invalid. Two valid
 * certificates that exclude each other halt the replica, because more than f members are Byzantine.
 */
export function acceptCertificate(replica: Replica, certificate: Certificate): boolean {
  // This applies even if we hold the same statement by other signers, or no longer need it.
  if (hasUnknownOwnVote(replica, certificate)) {
    if (!isCertificateValid(replica, certificate)) return false
    stopIfOwnVoteUnknown(replica, certificate)
  }
  const known = replica.certificates.of(certificate.kind).get(certificate.view)
  if (known !== undefined && known.value === certificate.value) return true
  // mutant: old-vote-1
  if (certificate.view <= replica.committedView) return acceptOldCertificate(replica, certificate)
  // mutant: unchecked-certificate
  if (!isCertificateValid(replica, certificate)) return false
  if (known !== undefined)
    replica.halt(`two ${certificate.kind} certificates in view ${certificate.view}`, [
      known,
      certificate,
    ])
  else adoptCertificate(replica, certificate)
  return true
}

/**
 * Handles a certificate at or below the committed view. It changes nothing, so it is verified only
 * if it would prove a second chain: replaying an old certificate is free, while a check is not.
 */
function acceptOldCertificate(replica: Replica, certificate: Certificate): boolean {
  const other = findContradiction(replica, certificate)
  if (other === null) return true
  if (!isCertificateValid(replica, certificate)) return false
  const reason =
    certificate.kind === 'skip'
      ? `view ${certificate.view} is both committed and skipped`
      : `a second chain is certified at view ${certificate.view}`
  replica.halt(reason, [...other, certificate])
  return true
}

/**
 * Returns our certificates that contradict a received certificate of an old view, which may be none
 * if the final chain alone contradicts it; null if nothing does.
 */
function findContradiction(replica: Replica, certificate: Certificate): Certificate[] | null {
  const { kind, view, value } = certificate
  const final = findFinalHash(replica, view)
  if (kind === 'skip') {
    // A block of a skipped view is still final if a later one was committed on it, so only its own
    // commit certificate contradicts the skip.
    const commit =
      replica.certificates.of('commit').get(view) ??
      (final === undefined ? null : replica.blocks.get(final)?.certificate)
    // mutant: final-in-skipped-view
    return commit ? [commit] : null
  }
  if (kind === 'prepare' || final === undefined || final === value) return null
  const tip = replica.certificates.of('commit').get(replica.committedView)
  return tip === undefined ? [] : [tip]
}

/**
 * Returns the hash of a view's final block; ZERO_HASH if the final chain skipped the view;
 * undefined if it is no longer in memory.
 */
function findFinalHash(replica: Replica, view: number): Hash | undefined {
  const { base } = replica.parameters
  if (view === base.view) return base.hash
  if (view === replica.committedView) return replica.certificates.committedHash
  const { tip } = replica.final
  const newest = replica.final.findNewestThrough(view)
  if (newest?.view === view) return newest.hash
  return newest !== undefined && view < tip.view ? ZERO_HASH : undefined
}

/** Stores a certificate that is known to be valid, and applies rules R3, R5 and R6 to it. */
export function adoptCertificate(replica: Replica, certificate: Certificate): void {
  const { kind, view } = certificate
  stopIfOwnVoteUnknown(replica, certificate)
  replica.certificates.add(certificate)
  replica.budgets.waive(AGGREGATE_COST)
  // mutant: unlogged-certificate
  replica.log({ kind: 'certificate', certificate })
  if (kind !== 'prepare' && haltIfContradictory(replica, view)) return
  if (replica.parameters.hasTree) sendDownVoteTree(replica, certificate)
  recordTurnEnd(replica, view, kind === 'skip')
  if (kind === 'skip') {
    const proposer = proposerOf(view, replica.parameters.size)
    replica.emit({ kind: 'note', note: { kind: 'skipped', view, proposer } })
  }
  if (kind === 'prepare') onPrepared(replica, certificate)
  if (kind === 'commit') onCommitted(replica, certificate)
  if (view >= replica.view) enterView(replica, view + 1, kind)
}

function haltIfContradictory(replica: Replica, view: number): boolean {
  const commit = replica.certificates.of('commit').get(view)
  const skip = replica.certificates.of('skip').get(view)
  if (commit === undefined || skip === undefined) return false
  replica.halt(`view ${view} is both committed and skipped`, [commit, skip])
  return true
}

function onPrepared(replica: Replica, certificate: Certificate): void {
  const { value } = certificate
  const entry = replica.blocks.get(value)
  if (!entry?.proposal) return
  const { spread } = replica.direct
  if (entry.body.batches.some(({ digest }) => digest === spread.timed)) spread.end(replica.nowMs)
  replica.emit({ kind: 'prepared', header: entry.proposal.header, hash: value })
}

function onCommitted(replica: Replica, certificate: Certificate): void {
  const wasLive = isShardLive(replica)
  if (!replica.certificates.commit(certificate)) return
  // The others may have known of this commit, and their SKIP makes no certificate without ours.
  if (!wasLive) rearmViewDeadline(replica)
  // Votes at or below the committed view are useless.
  replica.tree.closeViewsThrough(certificate.view)
  replica.votes.closeThrough(certificate.view)
  replica.partials.closeThrough(certificate.view)
}

/**
 * Aggregates the votes of one kind in one view as soon as a quorum agrees, verifies once, and
 * singles out bad ones on failure.
 */
export function tryCertify(replica: Replica, kind: VoteKind, view: number, value: Hash): void {
  if (replica.certificates.of(kind).has(view)) return
  const votes = replica.votes.of(view, kind)
  // mutant: double-signer-3
  if (votes.size < replica.parameters.quorum) return
  // mutant: double-signer-1
  const agreeing = [...votes].filter(([, vote]) => vote.value === value)
  // mutant: votes-of-all
  if (agreeing.length < replica.parameters.quorum) return
  const certificate = aggregateVotes(replica, agreeing)
  if (certificate !== null && isCertificateValid(replica, certificate)) {
    adoptCertificate(replica, certificate)
    shareAsCollector(replica, certificate)
    sendToNextProposer(replica, certificate)
    return
  }
  // Without one bad vote there is no quorum, so the search for the next can wait for another step.
  const [bad] = findBadSigners(replica, agreeing)
  if (bad === undefined) return
  replica.budgets.chargeChecks([bad], 'vote', replica.nowMs)
  refuseVote(replica, bad, { view, kind })
  tryCertify(replica, kind, view, value)
}

/** Discards a member's vote that has a bad signature, and marks the member as a suspect. */
export function refuseVote(
  replica: Replica,
  from: number,
  round: Pick<Vote, 'view' | 'kind'>,
  message: 'vote' | 'partial' = 'vote',
): void {
  replica.votes.refuse(from, round)
  replica.emit({ kind: 'note', note: { kind: 'refused', from, message, code: 'badSignature' } })
}

/**
 * An input of an aggregation, with its sender: a member's vote, or a group head's partial
 * certificate.
 */
export type SenderVote = readonly [sender: number, vote: Vote | Certificate]

/**
 * Aggregates votes into an unverified certificate; null if one of the signatures cannot be parsed.
 */
export function aggregateVotes(replica: Replica, votes: readonly SenderVote[]): Certificate | null {
  const { crypto, size } = replica.parameters
  const bySeat = votes.toSorted(([a], [b]) => a - b)
  const signature = crypto.aggregate(bySeat.map(([, vote]) => vote.signature))
  const [first] = votes
  if (signature === null || first === undefined) return null
  const { kind, view, value } = first[1]
  const signers: number[] = []
  for (const [sender, vote] of votes)
    if ('signers' in vote) signers.push(...decodeSignerBitmap(vote.signers))
    else signers.push(sender)
  return { kind, view, value, signers: encodeSignerBitmap(signers, size), signature }
}

/**
 * Finds the senders of the invalid votes in an invalid aggregate by bisection: one invalid vote
 * among n costs 2 log n checks instead of n. Yields at least one, and checks no more than the
 * caller asks for.
 */
export function* findBadSigners(replica: Replica, votes: readonly SenderVote[]): Generator<number> {
  const [only] = votes
  if (votes.length === 1 && only !== undefined) return yield only[0]
  const middle = votes.length >> 1
  for (const half of [votes.slice(0, middle), votes.slice(middle)]) {
    const sum = aggregateVotes(replica, half)
    if (sum === null || !isAggregateValid(replica, sum)) yield* findBadSigners(replica, half)
  }
}

/**
 * Sends a prepare or skip certificate to the next proposer if its vote is not in it. A faulty
 * proposer may have withheld both the block and its vote from that member, which cannot begin its
 * turn without the certificate.
 */
function sendToNextProposer(replica: Replica, certificate: Certificate): void {
  const { self, size } = replica.parameters
  const next = proposerOf(certificate.view + 1, size)
  if (
    certificate.kind === 'commit' ||
    next === self ||
    decodeSignerBitmap(certificate.signers).includes(next)
  )
    return
  replica.send([next], 'consensus', { kind: 'certificate', certificate })
}

/**
 * Sends a certificate to all members if we are one of its view's two collectors. Above six members
 * these may be the only ones that get the votes, and they cannot know whether each voter sends to
 * everybody.
 */
function shareAsCollector(replica: Replica, certificate: Certificate): void {
  const { size, self, isSmall, hasTree } = replica.parameters
  if (isSmall || hasTree || certificate.kind === 'skip') return
  if (listVoteCollectors(certificate.view, size).includes(self))
    replica.send('all', 'consensus', { kind: 'certificate', certificate })
}
