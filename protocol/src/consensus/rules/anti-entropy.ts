/**
 * R7, anti-entropy: repeat our durable messages while a view makes no progress, and answer peers
 * that are behind. Simplex (Chan and Pass, TCC 2023) needs no such rule, because its network loses
 * no message. It serves liveness only, so Coq has no rule for it.
 *
 * `answerLaggingPeer` sends a peer our highest certificate of each kind, at most once in a network
 * delay. A peer that sends nothing is reached by a timer, the tick, whose pause begins at four
 * network delays and grows by half while the view lasts, up to a view's timeout. Each tick retries
 * overdue fetches and acknowledgements. Once the view is late, it also sends everybody our highest
 * certificates, our proposal, PREPARE and SKIP of this view, and our newest four COMMITs above the
 * committed view. early-repair.ts can repeat sooner in committees of up to 16.
 */
import { proposerOf } from '../../wire/committee.ts'
import type { Replica } from '../replica.ts'
import { reannounceOverdueData, announceUnorderedData } from './announce.ts'
import { requestAnnouncedBatches } from './batches.ts'
import { abandonStalledChunks } from './chunks.ts'
import { sendProposal } from './draw.ts'
import { computeTickDelayMs } from './enter-view.ts'
import { sendDueFetches } from './fetch.ts'

/** The maximum number of COMMIT votes of earlier views that are repeated, newest first. */
const COMMITS_RESENT_MAX = 4
/**
 * The multiple of the measured voting time after which, on top of the pause between blocks, a view
 * is late and its messages are resent.
 */
const VOTING_TIMES = 2

/**
 * Sends our durable messages of this view again, with the newest COMMITs and the highest
 * certificates.
 */
export function resendViewMessages(replica: Replica, to: 'all' | number[] = 'all'): void {
  const own = replica.own.of(replica.view)
  for (const kind of ['skip', 'prepare'] as const) {
    const vote = own?.durable.get(kind)
    if (vote !== undefined) replica.send(to, 'consensus', { kind: 'vote', vote })
  }
  const views = [...replica.own.all.keys()]
    .filter((view) => view > replica.committedView)
    .sort((a, b) => b - a)
  let commits = 0
  for (const view of views) {
    const vote = replica.own.of(view)?.durable.get('commit')
    if (vote === undefined || ++commits > COMMITS_RESENT_MAX) continue
    replica.send(to, 'consensus', { kind: 'vote', vote })
  }
  const proposed = own?.proposed ? replica.blocks.get(own.proposed) : undefined
  if (proposed?.proposal && proposed.isDurable) sendProposal(replica, to, proposed.proposal)
  sendHighestCertificates(replica, to)
}

/**
 * Resends our messages to a member that was silent and is back, without waiting for the back-off of
 * each repetition. Batches are only announced, since it may have them.
 */
export function resendToReturnedMember(replica: Replica, member: number): void {
  if (replica.logCheck.isPending) return
  resendViewMessages(replica, [member])
  announceUnorderedData(replica, member)
}

/** Sends our highest certificates to a peer that is behind, at most once per network delay. */
export function answerLaggingPeer(replica: Replica, peer: number): void {
  const { networkDelayMs } = replica.parameters.timing
  if (replica.catchUp.answers.take(replica.nowMs, networkDelayMs, peer))
    sendHighestCertificates(replica, [peer])
}

function sendHighestCertificates(replica: Replica, to: 'all' | number[]): void {
  for (const certificate of replica.certificates.highest()) {
    replica.send(to, 'consensus', { kind: 'certificate', certificate })
  }
}

/**
 * Returns the time that a view may take before its messages are repeated. Everybody repeats to
 * everybody, so a large committee first waits as long as an honest proposer may, and a slow one as
 * long as its views usually take. That wait is bounded, because views with a repetition are
 * measured too.
 */
function resendAfterMs({ parameters, pacemaker, proposerStats }: Replica): number {
  const { timing, isLarge } = parameters
  const pauseMs = timing.blockIntervalMs * pacemaker.stretch
  const usualMs = pauseMs + VOTING_TIMES * (proposerStats.votingMs ?? 0)
  const proposalMs = Math.max(timing.idleBlockIntervalMs, timing.blockIntervalMs)
  return Math.max(
    timing.viewTimeoutMs / 2,
    Math.min(usualMs, timing.viewTimeoutMs),
    isLarge ? proposalMs + 4 * timing.networkDelayMs : 0,
  )
}

/**
 * Sends our highest certificates to a proposer that has not proposed yet, except in a large
 * committee. Faulty members may have withheld their votes from it, so that it has not reached our
 * view.
 */
export function sendProposerCertificates(replica: Replica): void {
  const { view, tree, parameters } = replica
  const proposer = proposerOf(view, parameters.size)
  if (parameters.isLarge || tree.ofView.has(view)) return
  if (proposer !== parameters.self) sendHighestCertificates(replica, [proposer])
}

/** Repeats durable messages that may have been lost, with back-off, until the view is left. */
export function onTick(replica: Replica): void {
  abandonStalledChunks(replica)
  requestAnnouncedBatches(replica)
  reannounceOverdueData(replica, 'tick')
  sendDueFetches(replica)
  const waitedMs = replica.nowMs - replica.pacemaker.enteredAtMs
  if (waitedMs >= resendAfterMs(replica) + replica.parameters.fallbackMs) {
    resendViewMessages(replica)
    if (replica.pacemaker.rounds.isOpen) replica.pacemaker.rounds.noticeTrouble()
  }
  if (replica.pacemaker.ticks === 0) sendProposerCertificates(replica)
  replica.pacemaker.countTick()
  replica.setTimer('tick', computeTickDelayMs(replica))
}
