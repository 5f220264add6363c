/**
 * Acknowledgements of batches and bundles, by which a proposer learns what a quorum holds. Unlike
 * the signed ones of Narwhal (Danezis et al., EuroSys 2022) they are hints, on which no vote
 * depends. See docs/explanation/consensus.md.
 */
import { must } from '../../primitives/errors.ts'
import { proposerOf } from '../../wire/committee.ts'
import { ACKS_PER_MESSAGE_MAX, type BatchAck, type PeerMessage } from '../../wire/peer-message.ts'
import type { Replica } from '../replica.ts'
import type { BatchEntry } from '../state/batch-pool.ts'
import type { Held } from '../state/held-acks.ts'
import type { ImportEntry } from '../state/import-pool.ts'
import type { Payer } from '../state/import-shares.ts'
import { hasTaken, type Ordering } from '../state/ordering.ts'

/** The most messages of a bundle that is sent to the members of a large committee unasked. */
export const PUSHED_MESSAGES_MAX = 64
/**
 * The part of a block interval between two messages to one proposer. The first leaves when the
 * block before is seen, so the second is there in time, and a third would come too late.
 */
const HOLD_PER_INTERVAL = 2 / 3

/** Announces a batch of another author that has just reached our disk. */
export function announceBatch(replica: Replica, entry: BatchEntry): void {
  announce(replica, entry, false)
}

/**
 * Announces a bundle that has just been checked. Only its first receivers offer it to all members,
 * who then fetch it. In a large committee one of them sends a small bundle itself instead, and the
 * other one offers that only if it waits too long.
 */
export function announceImport(replica: Replica, entry: ImportEntry): void {
  const { bundle } = entry
  const pauseMs = 4 * replica.parameters.timing.networkDelayMs
  const isSpread = spreadsAtOnce(replica, entry) && mayOffer(replica, entry)
  const isSmall = bundle !== null && isPushable(replica, entry)
  const isPushed = isSpread && isSmall && replica.imports.pushes.take(replica.nowMs, pauseMs)
  entry.announcements.take(replica.nowMs, 0)
  if (isPushed) replica.send('all', 'data', { kind: 'import', bundle })
  announce(replica, entry, isSpread && !isPushed)
}

/**
 * A relay sent a bundle that is here. Whoever gave it to us first may have given it to nobody else,
 * or may be a relay that keeps its budget used up.
 */
export function onRelayedAgain(replica: Replica, entry: ImportEntry, relay: Payer): void {
  if (entry.relay === null) {
    entry.onSentBy(relay)
    announceImport(replica, entry)
  } else if (!entry.isOffered && mayOffer(replica, entry, relay) && spreadsAtOnce(replica, entry))
    announceImport(replica, entry)
}

function isPushable({ parameters }: Replica, { bundle, range }: ImportEntry): boolean {
  return parameters.isLarge && bundle !== null && range.count <= PUSHED_MESSAGES_MAX
}

function spreadsAtOnce(replica: Replica, entry: ImportEntry): boolean {
  return !isPushable(replica, entry) || hasTurnToPush(replica, entry)
}

/**
 * Whether we offer a bundle to all members. A Byzantine relay can give each of us other valid
 * bundles, so what we offer for it is limited to a share of its budget.
 */
function mayOffer(replica: Replica, entry: ImportEntry, relay = entry.relay): boolean {
  if (relay === null || entry.isOffered) return entry.isOffered
  if (!replica.parameters.testing?.isLean) {
    if (!replica.importCosts.tryOffer(entry.range, relay, replica.nowMs)) return false
    entry.onCharged(relay)
  }
  entry.onOffered()
  return true
}

/**
 * First receivers are half of the seats apart, so one of them sits in each half; the middle seat of
 * an odd committee counts for both.
 */
function hasTurnToPush({ parameters: { self, size } }: Replica, { range }: ImportEntry): boolean {
  const fromMiddle = 2 * self + 1 - size
  return (range.source + range.first) % 2 === 0 ? fromMiddle <= 0 : fromMiddle >= 0
}

/**
 * Acknowledgements may be lost, and a restarted member has forgotten those of others: what waits
 * too long is announced again. Without it, batches that were logged before `kill -9` of all would
 * never be named. In a large committee the member that brought a batch or a bundle announces it to
 * all, so that those without it fetch it.
 */
export function announceAgain(replica: Replica): void {
  const { isLarge, self, timing } = replica.parameters
  // Few members hear of it in a large committee, but each new proposer does.
  const blocksMs = isLarge ? 2 * timing.blockIntervalMs * replica.pacemaker.stretch : 0
  for (const entry of waitingOf(replica)) {
    if (!entry.announcements.take(replica.nowMs, 4 * timing.networkDelayMs + blocksMs)) continue
    announce(replica, entry, 'range' in entry ? mayOffer(replica, entry) : entry.author === self)
  }
}

/**
 * In a large committee: announces to each proposer in turn what the block before its own leaves
 * out. This leaves before our vote on that block, so it is there when the turn begins. What comes
 * later is collected: a proposer could not read a message for each batch, bundle and member.
 */
export function announceToNextProposer(replica: Replica): void {
  const { heldAcks, pacemaker, nowMs } = replica
  const { isLarge, self, size, timing } = replica.parameters
  if (!isLarge) return
  const view = nextViewOf(replica)
  if (pacemaker.announceFor(view)) heldAcks.restart(waitingOf(replica))
  if (heldAcks.isEmpty || nowMs < heldAcks.dueAtMs) return
  const holdMs = Math.floor(HOLD_PER_INTERVAL * timing.blockIntervalMs * pacemaker.stretch)
  const entries = heldAcks.take(nowMs + holdMs)
  const proposer = proposerOf(view, size)
  if (proposer === self) return
  for (let first = 0; first < entries.length; first += ACKS_PER_MESSAGE_MAX) {
    const part = entries.slice(first, first + ACKS_PER_MESSAGE_MAX)
    replica.send([proposer], 'consensus', acksOf(part))
  }
}

function acksOf(entries: readonly Held[]): PeerMessage {
  const batches = entries.filter((entry) => 'author' in entry).map(batchAckOf)
  const imports = entries.filter((entry) => 'range' in entry).map(({ range }) => range)
  return { kind: 'acks', batches, imports }
}

/** The first view whose proposal we have not seen. */
function nextViewOf({ view, tree }: Replica): number {
  return tree.ofView.has(view) ? view + 1 : view
}

/**
 * An offer goes to all members. So does an acknowledgement, except in a large committee, where it
 * goes to the next proposer that can still name the entry.
 */
function announce(replica: Replica, entry: Held, isOffer: boolean): void {
  if (isOffer || !replica.parameters.isLarge)
    return replica.send('all', 'consensus', messageOf(entry, isOffer))
  const { heldAcks, nowMs } = replica
  if (heldAcks.isEmpty && nowMs < heldAcks.dueAtMs)
    replica.setTimer('acks', heldAcks.dueAtMs - nowMs)
  heldAcks.add(entry)
}

function messageOf(entry: Held, isOffer: boolean): PeerMessage {
  if ('author' in entry) return { kind: 'batchAck', ...batchAckOf(entry) }
  return isOffer ? { kind: 'importAck', reference: entry.range } : acksOf([entry])
}

function batchAckOf({ author, sequence, digest }: BatchEntry): BatchAck {
  return { author, sequence, digest }
}

/** The batches on our disk and the bundles that a next block could take. */
function* waitingOf(replica: Replica): Generator<Held> {
  const final = replica.finalOrdering
  const named = replica.parameters.isLarge ? (proposedOrdering(replica) ?? final) : null
  // mutant: silent-batches
  for (const entry of replica.batches.entries()) {
    const isNamed =
      named !== null &&
      entry.sequence <= must(named.lastSequence[entry.author], 'an author is a member')
    if (entry.status === 'durable' && !isNamed) yield entry
  }
  for (const entry of replica.imports.foremost(final.inNext))
    if (named === null || !hasTaken(named, entry.range)) yield entry
}

/** The ordering state after the proposal of this view, once we have checked that. */
function proposedOrdering({ view, tree, blocks }: Replica): Ordering | null {
  const hash = tree.ofView.get(view)
  return (hash === undefined ? null : blocks.get(hash)?.ordering) ?? null
}
