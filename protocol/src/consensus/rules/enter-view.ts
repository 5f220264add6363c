/**
 * R0, the view change of Simplex (Chan and Pass, TCC 2023): a certificate of view v moves a replica
 * to v + 1, and sets the deadline after which it votes SKIP. Safety does not depend on deadlines,
 * so replicas may disagree on them.
 *
 * The paper's fixed timeout would be too short on slow links, and would cost its whole length in
 * each turn of a dead proposer. Here the full timeout, which a proposer gets unless it is
 * suspected, doubles after each n views without a commit, up to a limit. But a commit resets the
 * doubling, so on slow links it alone would lose n views for each block. The replica therefore also
 * measures how long voting takes, in skipped views too, because on slow links all are skipped
 * (../state/proposer-stats.ts), and fits the full timeout to that. It also times the proposers'
 * turns, from when it knows of work to order. That does not enter the full timeout, since a faulty
 * member can show work to us and hide it from the proposer.
 *
 * Timeouts are cut only while the shard commits. A proposer is suspected if its last turn was
 * skipped or its turns are much slower than the others'. In a busy shard it then gets only the time
 * of a few usual turns, or what it needs at its distance to learn of hidden work. Of the members
 * with two or more timeouts in a row, the f with the most get a timeout of zero, except in
 * probation turns, which become as rare as one in 16. These follow from the number of the turn, so
 * that a member that returns finds a quorum waiting in the same view. A proposer that does not
 * answer at all is skipped before any of these deadlines (ping.ts).
 * Coq (verification/proof/Rules.v): `R0_current_view`.
 */
import { proposerOf } from '../../wire/committee.ts'
import { STRETCHED_PAUSE_MS_MAX } from '../parameters.ts'
import type { Replica } from '../replica.ts'
import type { Ordering } from '../state/ordering.ts'

/**
 * The multiple of the usual duration of a proposer's turn above which a proposer is suspected as
 * slow, and to which its time is then limited.
 */
const USUAL_TURNS = 4
/**
 * The multiple of the measured voting time, itself at least one network delay, that every view
 * deadline allows.
 */
const VOTING_TIMES = 3
/**
 * The turn of a proposer from which work was hidden. It takes one round trip for our ping and its
 * proposal, and one to fetch the parent. The usual turns cover its pause and the votes.
 */
const HIDDEN_WORK = { roundTrips: 2, usualTurns: 2 }
/** The rounds of proposers for which a shard counts as busy after a block that orders something. */
const BUSY_ROUNDS = 2
/**
 * The longest duration of a view that counts in the proposer statistics, as a multiple of
 * `viewTimeoutMs`.
 */
const MEASURED_TIMEOUTS_MAX = 4
/** The longest timeout of a view, as a multiple of `viewTimeoutMs`. */
export const TIMEOUTS_MAX = 64
const TICK_GROWTH = 1.5

/**
 * Enters a higher view and arms its deadline. The rules that the new view enables are tried at the
 * end of the step.
 */
export function enterView(
  replica: Replica,
  view: number,
  reason: 'start' | 'prepare' | 'skip' | 'commit',
): void {
  if (view < replica.view || (view === replica.view && reason !== 'start')) return
  const hasSlept = replica.sleep.stateIn(replica.view) === 'asleep'
  replica.pacemaker.enter(view, replica.nowMs)
  if (reason === 'skip') replica.pacemaker.forgetAnnounced()
  replica.proposerStats.begin()
  replica.fetches.forgetNamed()
  replica.direct.dropHeldBelow(view)
  // The block of the view that we leave may be prepared, and then needs its batches.
  replica.batches.dropUnloggedBelow(view - 1)
  replica.emit({ kind: 'note', note: { kind: 'enteredView', view, reason } })
  replica.setTimer('view', computeViewTimeoutMs(replica))
  // A tick that is not late keeps running. The views of a busy shard are shorter than a tick, so
  // lost data would otherwise never be requested.
  if (reason !== 'start' && !hasSlept && replica.pacemaker.ticks === 0) return
  replica.pacemaker.restartTicks()
  replica.setTimer('tick', computeTickDelayMs(replica))
}

/**
 * Moves the time from which this view's timers count: ahead for a sleep, back to now at its end. A
 * sleep that nothing ends has no tick before the proposal is due.
 */
export function rescheduleViewStart(replica: Replica, atMs: number): void {
  const aheadMs = atMs - replica.nowMs
  const idleMs = aheadMs > 0 ? replica.parameters.timing.idleBlockIntervalMs : 0
  replica.pacemaker.beginAt(atMs)
  replica.setTimer('view', Math.max(0, aheadMs + computeViewTimeoutMs(replica)))
  replica.setTimer('tick', Math.max(0, aheadMs + idleMs + computeTickDelayMs(replica)))
}

/**
 * Records that the proposer of this view has work from now on, unless the view is skipped without a
 * wait. A suspected proposer then gets less time, so the deadline may come sooner.
 */
export function noticeProposerWork(replica: Replica): void {
  const beforeMs = computeViewTimeoutMs(replica)
  if (beforeMs === 0) return
  replica.proposerStats.noticeWork(replica.nowMs)
  if (computeViewTimeoutMs(replica) < beforeMs) rearmViewDeadline(replica)
}

/**
 * Counts the rounds of n views, in which every member had a turn, that have ended without a commit.
 */
function roundsWithoutCommit({ view, committedView, parameters }: Replica): number {
  return Math.max(0, Math.floor((view - committedView - 1) / parameters.size))
}

/** Whether a block was committed within the last round of proposers. */
export function isShardLive(replica: Replica): boolean {
  return roundsWithoutCommit(replica) === 0
}

/** Sets the current view's timer anew, after its timeout has become shorter. */
export function rearmViewDeadline(replica: Replica): void {
  const deadlineMs = replica.pacemaker.enteredAtMs + computeViewTimeoutMs(replica)
  replica.setTimer('view', Math.max(0, deadlineMs - replica.nowMs))
}

/**
 * Measures the view that a certificate ends, whether a block came of it or not. A duration counts
 * as one full timeout at most, because an outage says nothing about the links after it.
 */
export function recordTurnEnd(replica: Replica, view: number, isSkipped: boolean): void {
  const { proposerStats, pacemaker, nowMs } = replica
  const { idleBlockIntervalMs, viewTimeoutMs } = replica.parameters.timing
  if (isSkipped) pacemaker.rounds.noticeTrouble()
  if (view === replica.view) {
    const longestMs = Math.min(
      computeFullViewTimeoutMs(replica),
      MEASURED_TIMEOUTS_MAX * viewTimeoutMs,
    )
    const since = (atMs: number) => Math.max(0, Math.min(nowMs - atMs, longestMs))
    // Voting is not timed from work, which a faulty member could hide from the proposer.
    const hash = replica.tree.ofView.get(view)
    const proposedAtMs = (hash && replica.blocks.get(hash)?.receivedAtMs) ?? nowMs
    const idleEndMs = pacemaker.enteredAtMs + idleBlockIntervalMs
    const votingAtMs = Math.max(pacemaker.enteredAtMs, Math.min(proposedAtMs, idleEndMs))
    // mutant: unmeasured-idle-turn
    proposerStats.measureVoting(view, since(votingAtMs))
    // While nothing commits, no proposer is to blame.
    if (proposerStats.workSinceMs !== null && isShardLive(replica))
      proposerStats.measureTurn(view, since(proposerStats.workSinceMs))
  }
  proposerStats.end(view, isSkipped)
}

/** Whether the last turn of this view's proposer was skipped, or its turns are unusually long. */
export function isProposerSuspected({ proposerStats, view }: Replica): boolean {
  return proposerStats.isSuspected(view, USUAL_TURNS * (proposerStats.usualMs ?? Infinity))
}

/**
 * Whether the block at `height` closely follows one that ordered something. Only then do voters cut
 * a suspected proposer's time, and only then does a proposer obey every ping.
 */
export function isShardBusy({ parameters }: Replica, height: number, before: Ordering): boolean {
  return height - before.contentHeight <= BUSY_ROUNDS * parameters.size
}

/**
 * Computes the time of a suspected proposer's turn with work, in milliseconds. One whose round trip
 * exceeds two network delays gets no time for its distance, since it would slow the whole shard.
 */
function computeSuspectedTurnMs({ proposerStats, detector, view, parameters }: Replica): number {
  const usualMs = proposerStats.usualMs ?? Infinity
  const nearMs = Math.max(USUAL_TURNS * usualMs, VOTING_TIMES * (proposerStats.votingMs ?? 0))
  const boundMs = 2 * parameters.timing.networkDelayMs
  const roundTripMs = detector.roundTrips.atMostMsOf(proposerOf(view, parameters.size)) ?? boundMs
  // mutant: patient-with-distant
  if (roundTripMs > boundMs) return nearMs
  return Math.max(nearMs, HIDDEN_WORK.roundTrips * roundTripMs + HIDDEN_WORK.usualTurns * usualMs)
}

/**
 * Computes the current view's timeout, in milliseconds from its entry. While blocks are committed,
 * a proposer that is given up gets no time. In a busy shard a suspected one gets a short turn, plus
 * the idle interval until there is work.
 */
function computeViewTimeoutMs(replica: Replica): number {
  const { proposerStats, view, tip, pacemaker, parameters } = replica
  const fullMs = computeFullViewTimeoutMs(replica)
  if (!isShardLive(replica)) return fullMs
  if (proposerStats.isGivenUp(view)) return 0
  if (!isProposerSuspected(replica)) return fullMs
  // This view's block is no higher, so its proposer finds the shard busy whenever we do.
  if (!isShardBusy(replica, tip.height + view - tip.view, replica.finalOrdering)) return fullMs
  const { idleBlockIntervalMs, blockIntervalMs } = parameters.timing
  const idleMs =
    proposerStats.workSinceMs === null
      ? idleBlockIntervalMs
      : proposerStats.workSinceMs - pacemaker.enteredAtMs
  // An honest proposer waits for the block interval, which the measured turns may not include.
  const dueMs = Math.max(Math.min(idleMs, idleBlockIntervalMs), blockIntervalMs * pacemaker.stretch)
  return Math.min(fullMs, computeSuspectedTurnMs(replica) + dueMs + parameters.fallbackMs)
}

/**
 * Computes our pause before a proposal with work, in milliseconds. Voters allow a suspected
 * proposer their own pause, which is shorter on faster machines, so one that may be suspected waits
 * a usual turn at most. It uses half of their threshold, because every replica measures other
 * durations.
 */
export function computeProposalPauseMs({
  proposerStats,
  view,
  pacemaker,
  parameters,
}: Replica): number {
  const { blockIntervalMs } = parameters.timing
  const { usualMs } = proposerStats
  const pauseMs = blockIntervalMs * pacemaker.stretch
  if (!proposerStats.isSuspected(view, (USUAL_TURNS / 2) * (usualMs ?? Infinity))) return pauseMs
  return Math.min(pauseMs, Math.max(blockIntervalMs, usualMs ?? 0))
}

/** Computes a view's base timeout in milliseconds, fitted to the measured voting time. */
export function computeBaseViewTimeoutMs({
  parameters: { timing },
  proposerStats,
}: Replica): number {
  const { votingMs } = proposerStats
  // Until votes are timed the others may be starting too, on the same slow machine.
  const leastMs = votingMs === null ? 2 * timing.viewTimeoutMs : timing.viewTimeoutMs
  const dueMs = Math.max(timing.idleBlockIntervalMs, STRETCHED_PAUSE_MS_MAX)
  return Math.max(leastMs, dueMs + VOTING_TIMES * (votingMs ?? 0))
}

/**
 * Computes the view timeout in milliseconds for a proposer that is not suspected. It doubles with
 * each round without a commit, which guarantees progress even if replicas measure different times.
 */
export function computeFullViewTimeoutMs(replica: Replica): number {
  const { timing, fallbackMs } = replica.parameters
  const baseMs = computeBaseViewTimeoutMs(replica)
  // mutant: constant-timeout
  const grownMs = baseMs * 2 ** roundsWithoutCommit(replica)
  return Math.min(grownMs, TIMEOUTS_MAX * timing.viewTimeoutMs) + fallbackMs
}

/**
 * Computes the pause before the current view's messages are next resent. It grows by half each
 * time, up to the full timeout.
 */
export function computeTickDelayMs(replica: Replica): number {
  const grown =
    4 * replica.parameters.timing.networkDelayMs * TICK_GROWTH ** replica.pacemaker.ticks
  return Math.min(grown, computeFullViewTimeoutMs(replica))
}
