/**
 * The rules for when a validator gives up its seat and its state. It has one seat and one log at a
 * time, and must never vote in an epoch whose votes it has forgotten. Nor may it leave early, or
 * its committee could lose its quorum before its last epoch ends.
 *
 * So a member that is one configuration behind moves only with its committee's last link, which
 * ends the last epoch under the old configuration. If it keeps its seat and is in that epoch, it
 * does not move, but hands over as at any epoch end. A member that is further behind needs no link,
 * and skips to the configuration before the newest. A replaced key does not move at all. A
 * validator with an empty disk follows these rules from its key's first seat. If it went straight
 * to its newest seat, it could vote there, lose its disk again, and regain the right to vote from a
 * former shard whose last epoch has not ended.
 *
 * `node/src/host/membership/mover.ts` calls `planMove`. See
 * protocol/docs/reconfiguration.md#a-move.
 */
import { isSameSeat } from '../routing/table.ts'
import { nextConfigurationNumber } from '../wire/block.ts'
import type { Seat, ValidatorId } from '../wire/committee.ts'
import type { EpochLink } from '../wire/epoch-link.ts'
import type { Moved } from '../wire/log-record.ts'
import type { Configurations } from './configurations.ts'

/** A seat, and the configuration under which a validator has it. */
export interface Assignment extends Seat {
  readonly configuration: number
}

/** A validator's identity, seat and voting status, from which its move is decided. */
export interface SeatedValidator extends Assignment {
  readonly id: ValidatorId
  /** The validator's own peer key, which may not have joined yet, or may have been replaced. */
  readonly peerKey: string
  /** The epoch that the validator's replica follows; null while it fetches a snapshot. */
  readonly epoch: number | null
  /**
   * Whether the validator has provably signed nothing in any later epoch of its shard
   * (`findFirstVotingEpoch`).
   */
  readonly mayVote: boolean
}

/** Whether an epoch link claims to end the last epoch of a shard under a configuration. */
export function isCommitteeLastLink(
  { header }: EpochLink,
  { shard, configuration }: Omit<Assignment, 'validator'>,
): boolean {
  return (
    header.shard === shard &&
    header.configuration === configuration &&
    nextConfigurationNumber(header) > configuration
  )
}

/**
 * Decides whether a validator changes seat now, and returns the log record for that, or null. It
 * needs proof that its committee has finished: that committee's last link, or a configuration drawn
 * after every shard had left the validator's. This holds for an empty disk too, which begins in its
 * seat of the genesis. A key that joins later begins in its first seat; a replaced one stays.
 * @param link a verified epoch link, or null.
 */
export function planMove(
  validator: SeatedValidator,
  link: EpochLink | null,
  configurations: Configurations,
): Moved | null {
  const { id, configuration, epoch } = validator
  const { newest } = configurations
  // mutant: arrives-with-vote, arrives-without-vote
  const { mayVote } = validator
  const buildMove = (next: number): Moved => {
    return { kind: 'moved', configuration: next, ...configurations.seatOf(id, next), mayVote }
  }
  const tenure = configurations.findTenure(id, validator.peerKey)
  // mutant: replaced-key-moves
  if (tenure === null || tenure.until !== null) return null
  // No earlier committee waits for this key, and none could confirm an epoch to it.
  // mutant: new-key-always-votes, new-key-never-votes
  if (configuration < tenure.from) return buildMove(Math.max(tenure.from, newest - 1))
  // Do not move to the newest configuration: the validator's shard in the one before may still be
  // open, and would confirm that to a later incarnation with an empty disk.
  // mutant: skips-to-newest, no-skip
  if (newest >= configuration + 2) return buildMove(newest - 1)
  if (newest === configuration) return null
  const move = buildMove(newest)
  // mutant: leaves-at-once
  if (link === null || !isCommitteeLastLink(link, validator)) return null
  // The replica of a member that stays hands over by itself, and may hold the only last blocks.
  return isSameSeat(move, validator) && epoch === link.header.epoch ? null : move
}
