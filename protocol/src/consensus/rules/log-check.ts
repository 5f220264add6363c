/**
 * The check of a voter's log when it starts. A log cannot show that it is not an old copy, so the
 * replica asks the members for its own newest signatures, and signs nothing until it has the
 * answers of a quorum, itself included. If it finds in them a signature beyond the end of the log,
 * it gives up voting (see rejoin.ts). The rule is the project's own and outside the Coq model.
 * protocol/docs/epochs.md has its assumption.
 */
import { bytesOfHash, type Hash } from '../../primitives/hash.ts'
import { batchDigestOf } from '../../wire/batch.ts'
import { blockHashOf } from '../../wire/block.ts'
import {
  encodeSignerBitmap,
  contextHashOf,
  decodeSignerBitmap,
  votePreimage,
} from '../../wire/certificate.ts'
import { withCommitteeEpoch, committeeHashOf } from '../../wire/committee.ts'
import type { LastSigned } from '../../wire/last-signed.ts'
import type { Replica } from '../replica.ts'
import { type LogEnd, computeVotePosition } from '../state/log-check.ts'
import { answerLaggingPeer } from './anti-entropy.ts'
import { isPeerSignatureValid } from './check-signature.ts'
import { stopSigning } from './sign.ts'

/**
 * The pause between two questions to the members on whether our log is an old copy, in network
 * delays. `GRACE_DELAYS` is the wait for members beyond a quorum.
 */
const REPEAT_DELAYS = 4
const GRACE_DELAYS = 2

/**
 * Begins the check that our log is not an old copy, unless the replica signs nothing anyway or has
 * nobody to ask.
 */
export function beginStaleLogCheck(replica: Replica): void {
  const { own, committedView, parameters } = replica
  if (!replica.canVote || replica.nonce === null || parameters.size === 1) return
  let votePlace = computeVotePosition({ kind: 'commit', view: committedView })
  let proposedView = committedView
  for (const [view, { durable, proposed }] of own.all) {
    for (const vote of durable.values()) votePlace = Math.max(votePlace, computeVotePosition(vote))
    if (proposed !== null) proposedView = Math.max(proposedView, view)
  }
  replica.logCheck.begin({ votePlace, proposedView })
  askAgain(replica)
}

/**
 * Ends the check that our log is no old copy if a quorum has answered, and else asks the members
 * again.
 */
export function onLogCheckTimer(replica: Replica): void {
  const { logCheck, parameters } = replica
  if (!logCheck.isPending) return
  // We count ourselves, because with f members dead no more could answer.
  if (logCheck.answered.size + 1 >= parameters.quorum) logCheck.finish()
  else askAgain(replica)
}

function askAgain(replica: Replica): void {
  const { size, timing } = replica.parameters
  ask(replica, [...Array(size).keys()])
  replica.setTimer('logCheck', REPEAT_DELAYS * timing.networkDelayMs)
}

/** Repeats the question of the log check to a member that has just shown itself reachable. */
export function repeatLogCheckQuestion(replica: Replica, member: number): void {
  const { logCheck, nowMs, parameters } = replica
  if (
    logCheck.isPending &&
    logCheck.questions.take(nowMs, parameters.timing.networkDelayMs, member)
  )
    ask(replica, [member])
}

function ask(replica: Replica, members: readonly number[]): void {
  const { logCheck, nonce, parameters } = replica
  const to = members.filter((one) => one !== parameters.self && !logCheck.answered.has(one))
  if (nonce !== null && to.length > 0)
    replica.send(to, 'consensus', { kind: 'askLastSigned', nonce })
}

/** Tells a member its newest signatures, even during our own check: all may start at once. */
export function answerLastSigned(replica: Replica, to: number, nonce: number): void {
  const { logCheck, nowMs, parameters } = replica
  if (!logCheck.answers.take(nowMs, parameters.timing.networkDelayMs, to)) return
  // Ahead of the answer on its stream, so that the member signs in no view that we have left.
  answerLaggingPeer(replica, to)
  replica.send([to], 'consensus', { kind: 'lastSigned', nonce, ...findLastSigned(replica, to) })
}

function findLastSigned(replica: Replica, member: number): LastSigned {
  let proposal: LastSigned['proposal'] = null
  let batch: LastSigned['batch'] = null
  for (const { proposal: next, view } of replica.blocks.values())
    if (next?.header.proposer === member && view > (proposal?.header.view ?? 0))
      proposal = { header: next.header, signature: next.signature }
  for (const { author, sequence, signed } of replica.batches.entries())
    if (author === member && sequence > (batch?.header.sequence ?? 0)) batch = signed
  const seen = replica.logCheck.seenOf(member)
  if (seen === undefined) return { vote: null, proposal, batch }
  const { kind, view, value, signature } = seen.vote
  const signers =
    'signers' in seen.vote
      ? seen.vote.signers
      : encodeSignerBitmap([member], replica.parameters.size)
  const sum = { kind, view, value, signers, signature }
  return { vote: { epoch: seen.epoch, sum }, proposal, batch }
}

/**
 * Handles a member's answer to the log check, once per member. Only our own signature proves that
 * the log is old, so a Byzantine member can hide something but cannot silence us.
 */
export function onLastSigned(
  replica: Replica,
  from: number,
  answer: LastSigned & { readonly nonce: number },
): void {
  const { logCheck, parameters } = replica
  const { end, answered } = logCheck
  if (end === null || answer.nonce !== replica.nonce || answered.has(from)) return
  const isOld =
    hasLaterVote(replica, end, answer) ||
    hasLaterProposal(replica, end, answer) ||
    hasLaterBatch(replica, answer)
  // mutant: trusted-old-log
  if (isOld) return stopSigning(replica)
  // A later epoch may have a committee that we cannot check yet. Such an answer confirms nothing.
  const epoch = Math.max(answer.vote?.epoch ?? 0, answer.proposal?.header.epoch ?? 0)
  if (parameters.configurations !== undefined && epoch > parameters.epoch) return
  logCheck.onAnswer(from)
  if (answered.size + 1 === parameters.size) logCheck.finish()
  else if (answered.size + 1 === parameters.quorum)
    replica.setTimer('logCheck', GRACE_DELAYS * parameters.timing.networkDelayMs)
}

function hasLaterVote(replica: Replica, end: LogEnd, { vote }: LastSigned): boolean {
  if (vote === null || !isLater(replica, vote.epoch, computeVotePosition(vote.sum) - end.votePlace))
    return false
  const { committee, self, crypto } = replica.parameters
  const { kind, view, value, signature } = vote.sum
  const signers = decodeSignerBitmap(vote.sum.signers)
  const keys = signers.flatMap((signer) => committee.members[signer] ?? [])
  if (!signers.includes(self) || keys.length < signers.length) return false
  const preimage = votePreimage(deriveEpochContext(replica, vote.epoch), kind, view, value)
  return crypto.verifyAggregate(keys, preimage, signature)
}

function hasLaterProposal(replica: Replica, end: LogEnd, { proposal }: LastSigned): boolean {
  if (proposal === null) return false
  const { header, signature } = proposal
  return (
    isLater(replica, header.epoch, header.view - end.proposedView) &&
    header.context === deriveEpochContext(replica, header.epoch) &&
    isOwn(replica, blockHashOf(header), signature)
  )
}

function hasLaterBatch(replica: Replica, { batch }: LastSigned): boolean {
  if (batch === null) return false
  const { header, signature } = batch
  const { networkId, shard } = replica.parameters
  return (
    isLater(replica, header.epoch, header.sequence + 1 - replica.batches.ownNext) &&
    header.networkId === networkId &&
    header.shard === shard &&
    isOwn(replica, batchDigestOf(header), signature)
  )
}

/**
 * Whether a signature of ours that a member shows is later than the end of our log, which is in the
 * current epoch.
 */
function isLater({ parameters }: Replica, epoch: number, aheadBy: number): boolean {
  return (epoch - parameters.epoch || aheadBy) > 0
}

function isOwn(replica: Replica, hash: Hash, signature: Uint8Array): boolean {
  return isPeerSignatureValid(replica, replica.parameters.self, bytesOfHash(hash), signature)
}

function deriveEpochContext({ parameters }: Replica, epoch: number): Hash {
  const { networkId, shard, committee } = parameters
  return contextHashOf(
    networkId,
    shard,
    epoch,
    committeeHashOf(withCommitteeEpoch(committee, epoch)),
  )
}
