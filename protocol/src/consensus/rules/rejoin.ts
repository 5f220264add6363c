/**
 * A validator that lost its log, or found it outdated, may vote again only in an epoch that
 * provably began after its process started. The rule is the project's own: by Coq's
 * `activation_record` such a member never votes again. See protocol/docs/epochs.md.
 */
import type { Replica } from '../replica.ts'

/**
 * Asks the members whether our epoch is still open, if this replica has no activation record. It
 * may have signed anything in any epoch that existed when it started, and peers that are behind or
 * Byzantine could show it an old epoch as the newest.
 */
export function askWhetherEpochOpen(replica: Replica): void {
  const { nonce, handover, parameters } = replica
  if (nonce === null || parameters.epochLimits.epochBlocks === 0) return
  if (findFirstVotingEpoch(replica) !== null) return
  if (handover.questions.take(replica.nowMs, 4 * parameters.timing.networkDelayMs))
    replica.send('all', 'sync', { kind: 'askEpochOpen', nonce })
}

/**
 * Tells a member that our epoch is open, if our log is complete and the epoch is open at our tip.
 * That shows that we have prepared no epoch end, which needs the closing height in our final chain
 * and log. No answer means "maybe".
 */
export function answerWhetherEpochOpen(replica: Replica, to: number, nonce: number): void {
  const isOpen = replica.finalOrdering.epoch.kind === 'open'
  const isWhole = replica.canVote && !replica.logCheck.isPending
  if (isWhole && isOpen) replica.send([to], 'sync', { kind: 'epochOpen', nonce })
}

/** Counts an answer that the epoch is open, if its nonce shows that it is for this process. */
export function onEpochOpen(replica: Replica, from: number, nonce: number): void {
  if (nonce === replica.nonce) replica.handover.onOpen(from)
}

/**
 * The first epoch in which this replica votes, from the current one on; null while unknown. An
 * observer may vote in the next epoch once a quorum has answered that this one is open. An epoch
 * end needs a quorum of PREPAREs, which shares an honest member with that quorum, so the next epoch
 * did not exist yet.
 */
export function findFirstVotingEpoch({ canVote, handover, parameters }: Replica): number | null {
  if (canVote) return parameters.epoch
  // mutant: unasked-rejoin
  return handover.open.size >= parameters.quorum ? parameters.epoch + 1 : null
}
