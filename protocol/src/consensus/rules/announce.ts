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
  announce(replica, entry, !replica.parameters.isLarge)
}

/**
 * Announces a bundle that has just been checked. In a large committee only its first receivers send
 * something to all members: one of them the bundle itself if it is small, else each the
 * announcement. The other one announces a small bundle only if it waits too long.
 */
export function announceImport(replica: Replica, entry: ImportEntry): void {
  const { bundle, range, isFromSource } = entry
  const { isLarge, timing } = replica.parameters
  const isSmall = bundle !== null && range.count <= PUSHED_MESSAGES_MAX
  // A Byzantine member of the source has any number of valid bundles: members fetch within their
  // budgets.
  const mayPush = () => replica.imports.pushes.take(replica.nowMs, 4 * timing.networkDelayMs)
  const isSpread = isLarge && isFromSource && (!isSmall || hasTurnToPush(replica, entry))
  const isPushed = isSpread && isSmall && mayPush()
  entry.announcements.take(replica.nowMs, 0)
  if (isPushed) replica.send('all', 'data', { kind: 'import', bundle })
  announce(replica, entry, !isLarge || (isSpread && !isPushed))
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
    const isOurs = 'range' in entry ? entry.isFromSource : entry.author === self
    announce(replica, entry, !isLarge || isOurs)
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
    const batches = part.filter((entry) => 'author' in entry).map(batchAckOf)
    const imports = part.filter((entry) => 'range' in entry).map(({ range }) => range)
    replica.send([proposer], 'consensus', { kind: 'acks', batches, imports })
  }
}

/** The first view whose proposal we have not seen. */
function nextViewOf({ view, tree }: Replica): number {
  return tree.ofView.has(view) ? view + 1 : view
}

/** To all members, or to the next proposer that can still name it. */
function announce(replica: Replica, entry: Held, isToAll: boolean): void {
  if (isToAll) return replica.send('all', 'consensus', acknowledgementOf(entry))
  const { heldAcks, nowMs } = replica
  if (heldAcks.isEmpty && nowMs < heldAcks.dueAtMs)
    replica.setTimer('acks', heldAcks.dueAtMs - nowMs)
  heldAcks.add(entry)
}

function acknowledgementOf(entry: Held): PeerMessage {
  if ('range' in entry) return { kind: 'importAck', reference: entry.range }
  return { kind: 'batchAck', ...batchAckOf(entry) }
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
