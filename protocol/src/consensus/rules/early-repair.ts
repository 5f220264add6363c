/**
 * The early part of R7. With f members dead every quorum needs all others, so each lost message
 * stops a view or an author, and the tick would come many blocks later. Only committees in which
 * everybody hears every vote and acknowledgement can tell what is missing.
 */
import type { Vote } from '../../wire/peer-message.ts'
import type { Replica } from '../replica.ts'
import type { BatchEntry } from '../state/batch-pool.ts'

/** A round is overdue after this many usual ones: its proposer's is twice that of the others. */
const USUAL_ROUNDS = 3
/** Early repetitions in one view; after them only the tick repeats. */
const REPEATS_MAX = 3

function isAllToAll({ parameters }: Replica): boolean {
  return !parameters.isLarge && !parameters.hasTree
}

/** Our vote has left. From now on the view should end within a round. */
export function watchRound(replica: Replica, vote: Vote): void {
  if (vote.kind === 'commit' || vote.view !== replica.view || !isAllToAll(replica)) return
  replica.pacemaker.rounds.begin(replica.nowMs)
  planRepeat(replica)
}

/**
 * A healthy shard has votes to spare, and one that commits nothing has lost more than a message.
 */
function planRepeat(replica: Replica): void {
  const { rounds } = replica.pacemaker
  const { size, timing } = replica.parameters
  if (!rounds.isWary || replica.view - replica.committedView > size) return
  if (rounds.repeats >= REPEATS_MAX) return
  const usualMs = USUAL_ROUNDS * (rounds.medianMs ?? timing.networkDelayMs)
  replica.setTimer('repeat', Math.max(timing.networkDelayMs, usualMs))
}

/**
 * Repeats our vote to all, because we cannot know who misses it. Members whose vote we miss may
 * lack our proposal, or have left the view: then they have its certificate.
 */
export function onRoundOverdue(replica: Replica): void {
  const { view, pacemaker, parameters } = replica
  const own = replica.own.of(view)
  const vote = own?.durable.get('skip') ?? own?.durable.get('prepare')
  if (!pacemaker.rounds.isOpen || vote === undefined || replica.handover.link !== null) return
  const heard = replica.votes.of(view, vote.kind)
  const silent = [...parameters.committee.members.keys()].filter((member) => !heard.has(member))
  const proposal = own?.proposed ? replica.blocks.get(own.proposed)?.proposal : undefined
  if (proposal && vote.kind === 'prepare')
    replica.send(silent, 'consensus', { kind: 'proposal', proposal })
  replica.send('all', 'consensus', { kind: 'vote', vote })
  replica.send(silent, 'sync', { kind: 'fetchCertificates', first: view, last: view })
  pacemaker.rounds.countRepeat()
  planRepeat(replica)
}

/**
 * An author sends its batches in order. So an earlier one that is neither here nor arriving in
 * chunks was lost, and is requested from the members that acknowledged it.
 */
export function wantOvertaken(replica: Replica, later: BatchEntry): void {
  if (!isAllToAll(replica) || later.bodyFrom !== later.author) return
  const { batches, batchAcks, chunks, finalOrdering } = replica
  const ordered = finalOrdering.lastSequence[later.author] ?? 0
  const { author } = later
  for (let sequence = later.sequence - 1; sequence > ordered; sequence--) {
    if (batches.digestsAt(author, sequence).length > 0) continue
    for (const { lane, place, digest, members } of batchAcks.announced()) {
      if (lane !== author || place !== sequence) continue
      if (!chunks.unfinished().some((one) => one.digest === digest))
        replica.hints.want({ kind: 'acknowledged', author, sequence, digest }, members)
    }
  }
}
