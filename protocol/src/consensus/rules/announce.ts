import { must } from '../../primitives/errors.ts'
import { proposerOf } from '../../wire/committee.ts'
import type { PeerMessage } from '../../wire/peer-message.ts'
import type { Replica } from '../replica.ts'
import type { BatchEntry } from '../state/batch-pool.ts'
import type { ImportEntry } from '../state/import-pool.ts'
import { hasTaken, type Ordering } from '../state/ordering.ts'

/** The most messages of a bundle that is sent to the members of a large committee unasked. */
export const PUSHED_MESSAGES_MAX = 64

type Held = BatchEntry | ImportEntry

/** Announces a batch of another author that has just reached our disk. */
export function announceBatch(replica: Replica, entry: BatchEntry): void {
  announce(replica, entry, !replica.parameters.isLarge)
}

/**
 * Announces a bundle that has just been checked. In a large committee only its first receivers send
 * something to all members: the bundle itself if it is small, else the announcement.
 */
export function announceImport(replica: Replica, entry: ImportEntry): void {
  const { bundle, range, isFromSource } = entry
  const { isLarge, timing } = replica.parameters
  const isSmall = bundle !== null && range.count <= PUSHED_MESSAGES_MAX
  // A liar of the source has any number of valid bundles: members fetch within their budgets.
  const mayPush = () => replica.imports.pushes.take(replica.nowMs, 4 * timing.networkDelayMs)
  const isPushed = isLarge && isFromSource && isSmall && mayPush()
  entry.announcements.take(replica.nowMs, 0)
  if (isPushed) replica.send('all', 'data', { kind: 'import', bundle })
  announce(replica, entry, !isLarge || (isFromSource && !isPushed))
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
 * out. This leaves before our vote on that block, so it is there when the turn begins.
 */
export function announceToNextProposer(replica: Replica): void {
  if (!replica.parameters.isLarge || !replica.pacemaker.announceFor(nextViewOf(replica))) return
  for (const entry of waitingOf(replica)) announce(replica, entry, false)
}

/** The first view whose proposal we have not seen. */
function nextViewOf({ view, tree }: Replica): number {
  return tree.ofView.has(view) ? view + 1 : view
}

/** To all members, or to the next proposer that can still name it. */
function announce(replica: Replica, entry: Held, isToAll: boolean): void {
  const { self, size } = replica.parameters
  const proposer = proposerOf(nextViewOf(replica), size)
  if (isToAll || proposer !== self)
    replica.send(isToAll ? 'all' : [proposer], 'consensus', acknowledgementOf(entry))
}

function acknowledgementOf(entry: Held): PeerMessage {
  if ('range' in entry) return { kind: 'importAck', reference: entry.range }
  const { author, sequence, digest } = entry
  return { kind: 'batchAck', author, sequence, digest }
}

/** The batches on our disk and the bundles that a next block could take. */
function* waitingOf(replica: Replica): Generator<Held> {
  const final = must(replica.blocks.get(replica.tip.hash)?.ordering, 'the tip has its ordering')
  const named = replica.parameters.isLarge ? (proposedOrdering(replica) ?? final) : null
  // mutant: silent-batches
  for (const entry of replica.batches.entries()) {
    const isNamed = entry.sequence <= (named?.lastSequence[entry.author] ?? 0)
    if (entry.status === 'durable' && !isNamed) yield entry
  }
  for (const entry of replica.imports.foremost(final.inNext))
    if (named === null || !hasTaken(named, entry.range)) yield entry
}

/** The ordering state after the proposal of this view, once we have judged that. */
function proposedOrdering({ view, tree, blocks }: Replica): Ordering | null {
  const hash = tree.ofView.get(view)
  return (hash === undefined ? null : blocks.get(hash)?.ordering) ?? null
}
