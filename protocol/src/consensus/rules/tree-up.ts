/**
 * The tree of votes, upwards: the head of each group aggregates its votes for the collectors. The
 * groups follow ByzCoinX of OmniLedger (Kokoris-Kogias et al., S&P 2018). Unlike there, the tree
 * carries only votes and certificates, and a late vote goes to the collectors directly. See
 * docs/explanation/large-committees.md.
 */
import type { Vote } from '../../wire/peer-message.ts'
import type { Replica } from '../replica.ts'
import { AGGREGATE_COST } from '../state/signature-checks.ts'
import type { Climb } from '../state/vote-aggregator.ts'
import { collectorsOf, groupOf, groupWaitMsOf, headOf } from '../vote-tree.ts'
import { badSignersOf, refuseVote, type Summand, sumOf } from './certificate.ts'
import { isSumValid } from './check-signature.ts'

/**
 * Our durable PREPARE or COMMIT goes to our head. A collector has none, and a head whose last turn
 * as proposer was skipped is probably dead: then the vote goes to the collectors at once.
 */
export function sendUpTree(replica: Replica, vote: Vote): void {
  const { self, size, timing, fallbackMs } = replica.parameters
  const head = headOf(self, vote.view, size)
  if (head === null || (head !== self && replica.proposerStats.isSuspected(head, Infinity)))
    return sendToCollectors(replica, vote)
  if (head !== self) replica.send([head], 'consensus', { kind: 'vote', vote })
  const sumAtMs = head === self ? replica.nowMs + groupWaitMsOf(timing.networkDelayMs) : Infinity
  replica.partials.setClimb({ vote, fallbackAtMs: replica.nowMs + fallbackMs, sumAtMs, summed: 0 })
  setTreeTimer(replica)
}

/** A head sends the sum of its group as soon as that is complete. */
export function trySumGroup(replica: Replica, counted: Vote): void {
  const { self, size } = replica.parameters
  if (headOf(self, counted.view, size) !== self) return
  const climb = replica.partials.climbOf(counted)
  if (climb === undefined || isCertified(replica, counted)) return
  if (agreeingWith(replica, climb.vote).length === groupOf(self, counted.view, size).length)
    sendPartial(replica, climb)
}

/** Sends the partials that are due, and overdue votes directly to the collectors. */
export function onTreeTimer(replica: Replica): void {
  const { partials, nowMs } = replica
  for (const climb of partials.climbs) {
    if (isCertified(replica, climb.vote)) partials.endClimb(climb.vote)
    else if (nowMs >= climb.fallbackAtMs) {
      partials.endClimb(climb.vote)
      sendToCollectors(replica, climb.vote)
    } else if (nowMs >= climb.sumAtMs) sendPartial(replica, climb)
  }
  setTreeTimer(replica)
}

/**
 * Sends the sum of all votes of the group that agree with ours, if there are more than last time.
 * It is checked first, because the collectors blame us for a bad one.
 */
function sendPartial(replica: Replica, climb: Climb): void {
  const { size, timing } = replica.parameters
  const votes = agreeingWith(replica, climb.vote)
  if (votes.length > climb.summed) {
    const partial = sumOf(replica, votes)
    if (partial !== null && isSumValid(replica, partial)) {
      replica.budgets.waive(AGGREGATE_COST)
      replica.send(collectorsOf(partial.view, size), 'consensus', { kind: 'partial', partial })
    } else {
      const bad = [...badSignersOf(replica, votes)]
      replica.budgets.chargeChecks(bad, 'vote', replica.nowMs)
      for (const signer of bad) refuseVote(replica, signer, climb.vote)
      if (bad.length > 0) return sendPartial(replica, climb)
    }
  }
  const sumAtMs = replica.nowMs + groupWaitMsOf(timing.networkDelayMs)
  replica.partials.setClimb({ ...climb, sumAtMs, summed: Math.max(climb.summed, votes.length) })
}

function agreeingWith(replica: Replica, { kind, view, value }: Vote): Summand[] {
  const { self, size } = replica.parameters
  const votes = replica.votes.of(view, kind)
  return groupOf(self, view, size).flatMap((member) => {
    const vote = votes.get(member)
    return vote?.value === value ? [[member, vote] as const] : []
  })
}

function isCertified({ committedView, certificates }: Replica, { kind, view }: Vote): boolean {
  return view <= committedView || certificates.of(kind).has(view)
}

function sendToCollectors(replica: Replica, vote: Vote): void {
  const { self, size } = replica.parameters
  const others = collectorsOf(vote.view, size).filter((collector) => collector !== self)
  replica.send(others, 'consensus', { kind: 'vote', vote })
}

function setTreeTimer(replica: Replica): void {
  let atMs = Infinity
  for (const climb of replica.partials.climbs)
    atMs = Math.min(atMs, climb.sumAtMs, climb.fallbackAtMs)
  if (atMs < Infinity) replica.setTimer('tree', Math.max(1, Math.ceil(atMs - replica.nowMs)))
}
