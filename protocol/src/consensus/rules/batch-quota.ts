/**
 * The limits on the batches that a member accepts from an author before a block names them. This is
 * local policy, apart from the quota of unordered batches, which R2 checks too. See
 * protocol/docs/batches.md.
 */
import { must } from '../../primitives/errors.ts'
import type { BatchAck } from '../../wire/peer-message.ts'
import { UNORDERED_BATCHES_MAX } from '../parameters.ts'
import type { Replica } from '../replica.ts'
import type { BatchAdmissionViolation } from '../violation.ts'

/** Returns the sequence number of an author's last batch that the final chain has ordered. */
export function readLastOrderedBatchNumber(replica: Replica, author: number): number {
  return must(replica.finalOrdering.lastSequence[author], 'an author is a member')
}

/**
 * Returns the number of further batches of our own that the quota allows; 0 while we may not sign
 * or log any.
 */
export function countOwnBatchSlots(replica: Replica): number {
  const { self } = replica.parameters
  if (!replica.canVote || replica.logCheck.isPending || replica.diskLevel !== 'ample') return 0
  return Math.max(
    0,
    readLastOrderedBatchNumber(replica, self) +
      UNORDERED_BATCHES_MAX -
      (replica.batches.ownNext - 1),
  )
}

/**
 * Whether a batch's sequence number lies within its author's quota of unordered batches. The quota
 * applies to the batches that we accept, propose and vote for. Otherwise a proposer could make
 * everybody log batches beyond it.
 */
export function isInBatchWindow(replica: Replica, author: number, sequence: number): boolean {
  const ordered = readLastOrderedBatchNumber(replica, author)
  return sequence > ordered && sequence <= ordered + UNORDERED_BATCHES_MAX
}

/**
 * Checks whether a batch that no block names may be logged, at its author's expense. Returns the
 * violation, or null. It decides both which acknowledged batches we request and which batches we
 * accept.
 */
export function checkBatchAdmission(
  replica: Replica,
  { author, sequence, digest }: BatchAck,
): BatchAdmissionViolation | null {
  // mutant: shared-bound
  if (!isInBatchWindow(replica, author, sequence)) return 'outOfWindow'
  // mutant: unpaid-author-1
  if (replica.evidence.isFaulty(author)) return 'faultyAuthor'
  if (replica.batches.digestsAt(author, sequence).some((other) => other !== digest))
    return 'secondBatch'
  // mutant: unpaid-author-2
  if (!replica.diskShares.hasSpaceForAuthor(author)) return 'noSpace'
  return replica.diskLevel === 'ample' ? null : 'noSpace'
}
