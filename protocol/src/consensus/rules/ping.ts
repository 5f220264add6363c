/**
 * A failure detector, so that a dead or cut-off proposer costs a few network delays and not the
 * timeout of a view. That timeout has to allow for an idle proposer, and cannot simply be cut while
 * we know of work: a faulty member can show work to us and hide it from the proposer. So a replica
 * whose view is overdue pings the proposer. One that answers keeps its whole timeout, and one that
 * does not is _silent_: its view is skipped now, and its later ones at once, until it is heard
 * again. Under synchrony an honest member always answers in time, regardless of the others.
 *
 * A member gets more time for its answer if its last one was slow, up to a limit, since a faulty
 * member chooses its own round trip.
 *
 * A ping also asks the view's proposer for its block. A suspected proposer, whose deadline is short
 * in a busy shard (enter-view.ts), is pinged as soon as its time runs, so it never misses hidden
 * work. In an idle shard a proposer obeys one ping in n idle intervals, so that pings can at most
 * double the empty blocks.
 *
 * Only a member that could propose answers, so the others do not wait for one that is catching up.
 * The new holder of a seat begins as silent, and a member whose connection closes is silent at
 * once. Neighbouring seats often fail together, so the next proposer is pinged as well. While our
 * SKIP makes no certificate, so are the members whose SKIP is missing, and the first answer after a
 * partition starts the repair (`resendToReturnedMember`).
 *
 * While the shard does not commit, the links may have become slow, so no member is newly found
 * silent, and each honest one gets its full timeout again after one answer. All this decides when
 * R4 is tried and nothing else, so Coq has no rule for it.
 */
import { proposerOf } from '../../wire/committee.ts'
import { ALL_TO_ALL_SIZE_MAX } from '../parameters.ts'
import type { Replica } from '../replica.ts'
import { sendProposerCertificates, resendToReturnedMember } from './anti-entropy.ts'
import { readLastOrderedBatchNumber } from './batch-quota.ts'
import { isProposerSuspected, isShardLive } from './enter-view.ts'
import { onViewDeadline } from './skip.ts'

/**
 * The wait before an overdue proposer is first pinged, as multiples of the network delay and of the
 * measured voting time. The longer one counts.
 */
const OVERDUE = { delays: 1, votingTimes: 1.5 }
/**
 * The wait for the answer to a ping, as multiples of the network delay and of the measured voting
 * time. The longer one counts.
 */
const ANSWER = { delays: 2, votingTimes: 3 }
/** The wait for a distant member's answer, as a multiple of its measured round trip. */
const ANSWER_ROUND_TRIPS = 1.5
/** The longest wait that a member's round trip earns it, in network delays. */
const ANSWER_DELAYS_MAX = 8
/** The number of upcoming proposers that are pinged before our SKIP, but at most f. */
const PROPOSERS_PINGED = 2

/** Pings the proposer of an overdue view, and votes SKIP once the view cannot succeed. */
export function pingOrSkipLateProposer(replica: Replica): void {
  if (!isCaughtUp(replica)) return
  const { detector, view, nowMs } = replica
  const proposer = proposerOf(view, replica.parameters.size)
  if (!isShardLive(replica)) return skipIfSilent(replica, proposer)
  beginWatch(replica, proposer)
  if (detector.isSilent(proposer, nowMs) || lacksQuorum(replica)) onViewDeadline(replica)
  if (nowMs >= detector.pingAtMs(view)) sendPings(replica)
  const timesMs = [detector.pingAtMs(view), detector.silentFromMs(proposer), findIdleEndMs(replica)]
  const nextMs = Math.min(...timesMs.filter((atMs) => atMs > nowMs))
  if (detector.planTimer(nextMs)) replica.setTimer('ping', nextMs - nowMs)
}

/** Answers a ping, unless we could not propose in the sender's view. */
export function onPing(replica: Replica, from: number, view: number): null {
  const { size, self, timing } = replica.parameters
  const isNear = view === replica.view || view === replica.view + 1
  if (isNear && proposerOf(view, size) === self)
    replica.pacemaker.askForBlock(view, replica.nowMs, size * timing.idleBlockIntervalMs)
  if (isCaughtUp(replica) && view - replica.view <= size)
    replica.send([from], 'consensus', { kind: 'pong' })
  if (replica.view - view <= size) markMemberHeard(replica, from)
  return null
}

/** Records that a member takes part: it has sent a ping, an answer, a PREPARE or a proposal. */
export function markMemberHeard(replica: Replica, member: number): void {
  if (replica.detector.hear(member, replica.nowMs)) resendToReturnedMember(replica, member)
}

/** Skips the view of a silent proposer, and pings it once so that it can show that it is back. */
function skipIfSilent(replica: Replica, proposer: number): void {
  const { detector, view, nowMs } = replica
  if (!detector.isSilent(proposer, nowMs) || replica.own.of(view)?.skip === true) return
  onViewDeadline(replica)
  if (replica.own.of(view)?.skip === true) ping(replica, [proposer])
}

/** Whether we vote, and have the final blocks up to the last round of proposers. */
function isCaughtUp({ canVote, logCheck, committedView, tip, parameters }: Replica): boolean {
  return canVote && !logCheck.isPending && committedView - tip.view <= parameters.size
}

/**
 * Plans the first ping of a view's proposer when a block is expected, and again when its proposal
 * comes.
 */
function beginWatch(replica: Replica, proposer: number): void {
  const { detector, pacemaker, view, nowMs } = replica
  const hasProposal = replica.tree.ofView.has(view)
  if (detector.isWatching(view, hasProposal)) return
  // A ping in each of its turns finds a silent member whose messages do not come our way.
  if (detector.isSilent(proposer, nowMs)) return detector.watch(view, hasProposal, nowMs)
  if (!hasProposal && !expectsBlock(replica)) return
  const pauseMs = replica.parameters.timing.blockIntervalMs * pacemaker.stretch
  const dueAtMs = hasProposal ? nowMs : Math.max(nowMs, pacemaker.enteredAtMs + pauseMs)
  const graceMs = !hasProposal && isProposerSuspected(replica) ? 0 : fitToLinks(replica, OVERDUE)
  detector.watch(view, hasProposal, Math.ceil(dueAtMs + graceMs))
}

/** The time at which a suspected proposer owes an empty block; infinite for any other. */
function findIdleEndMs(replica: Replica): number {
  if (!isProposerSuspected(replica)) return Infinity
  return replica.pacemaker.enteredAtMs + replica.parameters.timing.idleBlockIntervalMs
}

/** Whether anybody waits for this view's block. A false positive costs an empty block. */
function expectsBlock(replica: Replica): boolean {
  const { proposerStats, direct, batches, votes, view, parameters } = replica
  return (
    proposerStats.workSinceMs !== null ||
    direct.own.size > 0 ||
    batches.ownNext - 1 > readLastOrderedBatchNumber(replica, parameters.self) ||
    votes.of(view, 'skip').size > 0 ||
    replica.nowMs >= findIdleEndMs(replica)
  )
}

/**
 * Converts a wait to milliseconds: the longer of its multiples of the network delay and of the
 * measured voting time; infinite until voting has been timed.
 */
function fitToLinks({ parameters, proposerStats }: Replica, length: typeof ANSWER): number {
  const delaysMs = length.delays * parameters.timing.networkDelayMs
  return Math.max(delaysMs, length.votingTimes * (proposerStats.votingMs ?? Infinity))
}

/**
 * Whether too few members are left to commit this view's block, because the others have voted SKIP
 * or are silent. A view in which only some ran out of patience then ends without its timeout.
 */
function lacksQuorum({ votes, view, detector, nowMs, parameters }: Replica): boolean {
  const skips = votes.of(view, 'skip')
  if (skips.size === 0) return false
  const silent = detector.listSilent(nowMs).filter((seat) => !skips.has(seat))
  return parameters.size - skips.size - silent.length < parameters.quorum
}

/** The wait for a member's answer that its round trip earns it, in milliseconds; 0 if unknown. */
function fitToRoundTrip({ detector, parameters }: Replica, seat: number): number {
  const waitMs = Math.ceil(ANSWER_ROUND_TRIPS * (detector.roundTrips.exactMsOf(seat) ?? 0))
  return Math.min(waitMs, ANSWER_DELAYS_MAX * parameters.timing.networkDelayMs)
}

function ping(replica: Replica, seats: number[]): void {
  for (const seat of seats) {
    forgetLostPings(replica, seat)
    replica.detector.roundTrips.onPingSent(seat, replica.nowMs)
  }
  replica.send(seats, 'consensus', { kind: 'ping', view: replica.view })
}

function forgetLostPings({ detector, nowMs, parameters }: Replica, seat: number): void {
  const longestMs = ANSWER_DELAYS_MAX * parameters.timing.networkDelayMs
  detector.roundTrips.forgetBefore(seat, nowMs - longestMs)
}

/**
 * Whether a view's proposer is skipped as too distant, and still owes a pong. It gets one ping at a
 * time, since only that tells a long round trip from a lost ping.
 */
function isBeingTimed(replica: Replica, view: number): boolean {
  const { detector, proposerStats, parameters } = replica
  const seat = proposerOf(view, parameters.size)
  if (!proposerStats.isSuspected(view, Infinity)) return false
  if ((detector.roundTrips.atMostMsOf(seat) ?? 0) <= 2 * parameters.timing.networkDelayMs)
    return false
  forgetLostPings(replica, seat)
  return detector.roundTrips.owesPong(seat)
}

function sendPings(replica: Replica): void {
  const { detector, view, nowMs } = replica
  const { size, self, faultyMax } = replica.parameters
  const isStalled = detector.rounds > 0 && replica.own.of(view)?.skip === true
  const turns = isStalled
    ? Math.min(size, ALL_TO_ALL_SIZE_MAX)
    : Math.min(faultyMax, PROPOSERS_PINGED)
  const skips = replica.votes.of(view, 'skip')
  const isLeftOut = (at: number) =>
    isStalled ? skips.has(proposerOf(at, size)) : isBeingTimed(replica, at)
  const seats = Array.from({ length: turns }, (_, turn) => view + turn)
    .filter((at) => !isLeftOut(at))
    .map((at) => proposerOf(at, size))
    .filter((seat) => seat !== self)
  if (detector.rounds === 0) sendProposerCertificates(replica)
  const answerMs = Math.ceil(fitToLinks(replica, ANSWER))
  for (const seat of seats)
    detector.expect(seat, nowMs + Math.max(answerMs, fitToRoundTrip(replica, seat)))
  if (seats.length > 0) ping(replica, seats)
  detector.countRound(nowMs + answerMs * (isStalled ? 1 : 2 ** detector.rounds))
}
