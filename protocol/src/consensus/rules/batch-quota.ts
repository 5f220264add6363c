/**
 * Which batches of an author a member takes before a block names them. This is local policy, apart
 * from the quota of unordered batches, which R2 checks too. See docs/explanation/batches.md.
 */
import { must } from '../../primitives/errors.ts'
import type { BatchAck } from '../../wire/peer-message.ts'
import { UNORDERED_BATCHES_MAX } from '../parameters.ts'
import type { Replica } from '../replica.ts'
import type { PlaceViolation } from '../violation.ts'

/** Last sequence of an author that the final chain has ordered. */
export function orderedOf(replica: Replica, author: number): number {
  return must(replica.finalOrdering.lastSequence[author], 'an author is a member')
}

/** How many more batches of our own the quota allows; 0 while we may sign or log none. */
export function ownBatchSpace(replica: Replica): number {
  const { self } = replica.parameters
  if (!replica.canVote || replica.logCheck.isPending || replica.diskLevel !== 'ample') return 0
  return Math.max(
    0,
    orderedOf(replica, self) + UNORDERED_BATCHES_MAX - (replica.batches.ownNext - 1),
  )
}

/**
 * The quota: true while an author may have a batch of this sequence under way. It holds for what we
 * take, for what we name, and for what a block names that we vote for; else a proposer could have
 * everybody write down what no quota admits.
 */
export function isInWindow(replica: Replica, author: number, sequence: number): boolean {
  const ordered = orderedOf(replica, author)
  return sequence > ordered && sequence <= ordered + UNORDERED_BATCHES_MAX
}

/**
 * Why a batch that no block names would not be logged, at its author's expense; null if it would.
 * This one function decides what we request on acknowledgements and what we take.
 */
export function checkPlace(
  replica: Replica,
  { author, sequence, digest }: BatchAck,
): PlaceViolation | null {
  // mutant: shared-bound
  if (!isInWindow(replica, author, sequence)) return 'outOfWindow'
  // mutant: unpaid-author-1
  if (replica.evidence.isFaulty(author)) return 'faultyAuthor'
  if (replica.batches.digestsAt(author, sequence).some((other) => other !== digest))
    return 'secondBatch'
  // mutant: unpaid-author-2
  if (!replica.diskShares.hasSpaceForAuthor(author)) return 'noSpace'
  return replica.diskLevel === 'ample' ? null : 'noSpace'
}
