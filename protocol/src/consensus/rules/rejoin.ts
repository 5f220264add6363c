/**
 * A validator that lost its log, or found it outdated, may vote again only in an epoch that
 * provably began after its process started. The rule is the project's own: by Coq's
 * `activation_record` such a member never votes again. See docs/explanation/epochs.md.
 */
import type { Replica } from '../replica.ts'

/**
 * A replica without an activation record may have signed anything in any epoch that existed when it
 * started. It asks the members whether the epoch that it follows is still open, because peers that
 * are behind or Byzantine could show it an old one as the newest.
 */
export function askWhetherOpen(replica: Replica): void {
  const { nonce, handover, parameters } = replica
  if (nonce === null || parameters.epochLimits.epochBlocks === 0) return
  if (votingEpochOf(replica) !== null) return
  if (handover.questions.take(replica.nowMs, 4 * parameters.timing.networkDelayMs))
    replica.send('all', 'sync', { kind: 'askEpochOpen', nonce })
}

/**
 * Whoever prepares an epoch end has the closing height in its final chain, and in its log. So a
 * member with a whole log and an open epoch at its tip has prepared none. Silence means "maybe".
 */
export function answerWhetherOpen(replica: Replica, to: number, nonce: number): void {
  const isOpen = replica.finalOrdering.epoch.kind === 'open'
  const isWhole = replica.canVote && !replica.logCheck.isPending
  if (isWhole && isOpen) replica.send([to], 'sync', { kind: 'epochOpen', nonce })
}

/** Counts an answer that the epoch is open, if its nonce shows that it is for this process. */
export function onEpochOpen(replica: Replica, from: number, nonce: number): void {
  if (nonce === replica.nonce) replica.handover.onOpen(from)
}

/**
 * The first epoch in which this replica votes, from the current one on; null while unknown. An end
 * needs a quorum of PREPAREs, which shares an honest member with a quorum that has sent none: the
 * next epoch did not exist when they answered.
 */
export function votingEpochOf({ canVote, handover, parameters }: Replica): number | null {
  if (canVote) return parameters.epoch
  // mutant: unasked-rejoin
  return handover.open.size >= parameters.quorum ? parameters.epoch + 1 : null
}
