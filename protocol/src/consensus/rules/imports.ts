/**
 * Admission of bundles, the proved messages of other shards. Shards relay them to each other, where
 * Atomix of OmniLedger (Kokoris-Kogias et al., S&P 2018) has the client carry the proofs;
 * protocol/docs/cross-shard.md has the protocol.
 *
 * A member of another shard can make any number of valid bundles, and checking them is costly. So
 * bundles that no block names go through a bounded queue with a fixed share of the thread
 * (../state/import-queue.ts), which gets a bundle's cost back when a final block orders it. One
 * that we fetch because a block names it bypasses the queue. A bundle that we accept is announced
 * (announce.ts) and waits in memory (../state/import-pool.ts). It is logged only with a block that
 * names it.
 */
import { type BundleRejection, checkImportBundle } from '../../crossshard/check-import-bundle.ts'
import { must } from '../../primitives/errors.ts'
import type { Hash } from '../../primitives/hash.ts'
import type { ImportRange, ImportReference } from '../../wire/block.ts'
import {
  type ImportBundle,
  importDigestOf,
  importRangeOf,
  MESSAGES_PER_BUNDLE_MAX,
} from '../../wire/import-bundle.ts'
import { buildReplicaTrust } from '../parameters.ts'
import type { Replica } from '../replica.ts'
import {
  estimateBundleBytes,
  type Claim,
  computeBundleSenderKey,
  type Sender,
} from '../state/import-claims.ts'
import { ImportEntry, buildImportReference } from '../state/import-pool.ts'
import type { QueuedBundle } from '../state/import-queue.ts'
import { isBundleObsolete } from '../state/ordering.ts'
import { BYTES_PER_COST } from '../state/peer-budgets.ts'
import { AGGREGATE_COST } from '../state/signature-checks.ts'
import { type AdmissionViolation, NOTHING_NEW, type NothingNew } from '../violation.ts'
import { announceImport } from './announce.ts'
import { excludeFetchSource, serveFromMemory } from './fetch.ts'
import { isConfigurationUsable } from './reconfigure.ts'

/**
 * The furthest that a bundle may start beyond the next expected message of its source shard, in
 * messages. It is more than a default outbox window holds.
 */
const AHEAD_MAX = 262_144
/** The number of messages that can be hashed in the time of one Ed25519 check. */
const MESSAGES_PER_COST = 50
/**
 * The most queued bundles and offers that one step serves, since even cheap ones take some time.
 */
const TURNS_PER_STEP_MAX = 32

/**
 * Queues a bundle that a member of its source shard pushed. Nothing of it is hashed before its
 * turn.
 */
export function onRelayedBundle(
  replica: Replica,
  seat: number,
  bundle: ImportBundle,
): AdmissionViolation | null {
  if (!isConfigurationUsable(replica, bundle.header.configuration)) return null
  const sender = { isRelay: true, seat }
  return enqueue(replica, { sender, range: importRangeOf(bundle), bundle, digest: null })
}

/**
 * Handles a bundle from a member of our shard. It is checked at once if a block names it, and
 * otherwise queued.
 */
export function onImport(
  replica: Replica,
  seat: number,
  bundle: ImportBundle,
): BundleRejection | NothingNew | null {
  const range = buildImportReference(bundle)
  const { digest, source } = range
  const { imports, importQueue, fetches } = replica
  if (imports.get(digest) !== undefined) return NOTHING_NEW
  const offer = importQueue
    .listWaiting(source)
    .find((one) => one.digest === digest && one.sender.seat === seat)
  const { configuration } = bundle.header
  if (!isConfigurationUsable(replica, configuration)) {
    // The digest covers the header, so every other holder would send the same.
    fetches.postpone(digest, configuration)
    if (offer !== undefined) importQueue.update(offer, { configuration })
    return NOTHING_NEW
  }
  if (fetches.isWanted({ ...range, kind: 'import' })) {
    const code = verifyAndAddBundle(replica, bundle, null, 0)
    // The digest does not cover the certificate, so another member may have a valid one.
    return code === null ? null : excludeFetchSource(replica, digest, seat, code)
  }
  importQueue.drop((one) => one === offer, source)
  const sender = { isRelay: false, seat }
  enqueue(replica, { paid: offer?.paid ?? 0, sender, range, bundle, digest })
  return null
}

/**
 * Handles a first receiver's offer of a bundle: if we would keep the bundle, we request it from
 * that member once. Other holders only acknowledge, or else one member could make all the others
 * forward its bundles.
 */
export function onBundleOffer(replica: Replica, seat: number, range: ImportReference): null {
  const { digest, source } = range
  const { importQueue, evidence, nowMs } = replica
  // The request is charged by this count.
  if (evidence.isFaulty(seat) || range.count > MESSAGES_PER_BUNDLE_MAX) return null
  const isExpired = ({ expiresAtMs = Number.POSITIVE_INFINITY, configuration }: QueuedBundle) =>
    configuration === undefined
      ? expiresAtMs <= nowMs
      : isConfigurationUsable(replica, configuration)
  importQueue.drop(isExpired, source)
  const sender = { isRelay: false, seat }
  const isKnown = (one: QueuedBundle) =>
    one.digest === digest &&
    (computeBundleSenderKey(one.sender) === seat || one.configuration !== undefined)
  if (!importQueue.listWaiting(source).some(isKnown))
    enqueue(replica, { sender, range, bundle: null, digest })
  return null
}

function enqueue(replica: Replica, waiting: QueuedBundle): AdmissionViolation | null {
  const violation = checkAdmission(replica, waiting)
  if (violation === 'old' || settleIfHeld(replica, waiting)) return null
  if (violation !== null) return violation
  if (!replica.importQueue.add(waiting, readNextInSequence(replica, waiting.range)))
    return 'tooManyBundles'
  serveImports(replica)
  return null
}

/**
 * Checks whether a bundle that no block names may be kept, by its range and sender alone. Returns
 * the violation, null, or `old` if no block can name it any more.
 */
function checkAdmission(replica: Replica, claim: Claim): AdmissionViolation | 'old' | null {
  const { source, first, count } = claim.range
  const ordering = replica.finalOrdering
  const next = ordering.inNext[source]
  if (next === undefined || source === replica.parameters.shard) return 'unknownSource'
  if (isBundleObsolete(ordering, claim.range)) return 'old'
  if (count > 0 && first > next + AHEAD_MAX) return 'tooFarAhead'
  return replica.imports.hasCapacity(claim, next) ? null : 'tooManyBundles'
}

function readNextInSequence(replica: Replica, { source }: ImportRange): number {
  return must(replica.finalOrdering.inNext[source], 'a source is a shard')
}

/**
 * Returns whether we have the bundle already. If a relay sends one that a member gave us first, we
 * announce it as its first receiver, because that member may have given it to nobody else.
 */
function settleIfHeld(replica: Replica, { range, bundle, digest }: QueuedBundle): boolean {
  if (digest !== null) return replica.imports.get(digest) !== undefined
  const entry = bundle === null ? null : replica.imports.findEquivalent(range, bundle.header)
  if (entry?.isRelayed === false) {
    entry.onRelayed()
    announceImport(replica, entry)
  }
  return entry !== null
}

export function onImportQueueTimer(replica: Replica): void {
  replica.importQueue.onTimer()
  serveImports(replica)
}

/**
 * Serves the queue of incoming bundles and offers, and sets the timer for its next turn. One step
 * checks at most one bundle.
 */
function serveImports(replica: Replica): void {
  const { importQueue, nowMs } = replica
  for (let turn = 0; turn < TURNS_PER_STEP_MAX; turn++) {
    const waiting = importQueue.next(replica.finalOrdering.inNext, nowMs)
    if (waiting === null) break
    if (settleIfHeld(replica, waiting) || checkAdmission(replica, waiting) !== null)
      importQueue.drop((one) => one === waiting, waiting.range.source)
    else if (waiting.bundle === null) requestOffered(replica, waiting)
    else {
      checkWaiting(replica, waiting, waiting.bundle)
      break
    }
  }
  const delayMs = importQueue.takeTimerDelay(nowMs)
  if (delayMs !== null) replica.setTimer('imports', delayMs)
}

/**
 * Requests an offered bundle, and charges the queue for reading it. While it is on its way from
 * another member, the offer waits, but only once: f silent members may have offered it first.
 */
function requestOffered(replica: Replica, offer: QueuedBundle): void {
  const { importQueue, nowMs } = replica
  const { sender, range } = offer
  const digest = must(offer.digest, 'an offer has a digest')
  const answerAtMs = nowMs + 4 * replica.parameters.timing.networkDelayMs
  const isUnderWay = (one: QueuedBundle) => one.digest === digest && one.paid !== undefined
  if (offer.dueAtMs === undefined && importQueue.listWaiting(range.source).some(isUnderWay))
    return importQueue.update(offer, { dueAtMs: answerAtMs })
  const paid = 1 + estimateBundleBytes(range) / BYTES_PER_COST
  importQueue.update(offer, { paid, dueAtMs: Number.POSITIVE_INFINITY, expiresAtMs: answerAtMs })
  importQueue.charge(offer, paid, nowMs)
  replica.budgets.expect(sender.seat, { ...range, digest, kind: 'import' })
  replica.send([sender.seat], 'sync', { kind: 'fetchImport', digest })
}

/**
 * Verifies a queued bundle, and charges the cost to the import queue's CPU budget instead of a
 * peer's.
 */
function checkWaiting(replica: Replica, waiting: QueuedBundle, bundle: ImportBundle): void {
  const { sender, range, paid = 0 } = waiting
  const cost = AGGREGATE_COST + bundle.count / MESSAGES_PER_COST
  replica.importQueue.charge(waiting, cost, replica.nowMs)
  replica.importQueue.drop((one) => one === waiting, range.source)
  // The configuration may have changed while the bundle waited.
  if (!isConfigurationUsable(replica, bundle.header.configuration)) return
  const code = verifyAndAddBundle(replica, bundle, sender, paid + cost)
  replica.budgets.waive()
  if (code === null) return
  const [from, message] = sender.isRelay
    ? ([-1, 'foreignImport'] as const)
    : ([sender.seat, 'import'] as const)
  replica.emit({ kind: 'note', note: { kind: 'refused', from, message, code } })
}

/**
 * The key of a bundle's acknowledgements: the number of messages imported from its source shard at
 * which it becomes obsolete.
 */
function computeAckKey({ first, count }: ImportRange): number {
  return first + Math.max(1, count)
}

/**
 * Verifies a bundle, whose validity follows from its bytes and the committees alone. A valid one is
 * announced to our shard, and waits in memory for a block that names it. Returns the rejection, or
 * null.
 */
function verifyAndAddBundle(
  replica: Replica,
  bundle: ImportBundle,
  sender: Sender | null,
  cost: number,
): BundleRejection | null {
  const { shard, self, hashRows } = replica.parameters
  const context = { ourShard: shard, hashRows, ...buildReplicaTrust(replica.parameters) }
  const verdict = checkImportBundle(bundle, context)
  if (verdict.kind === 'invalid') return verdict.code
  const { digest } = verdict
  // The queue's share, or the allowance of a proposer, bounds these checks.
  replica.budgets.waive()
  const range = buildImportReference(bundle)
  const others = replica.importAcks.listAnnouncers(range.source, computeAckKey(range), digest)
  const holders = [self, ...others]
  const entry = new ImportEntry(bundle, { sender, cost, view: replica.view, holders })
  replica.imports.add(entry, readNextInSequence(replica, range))
  replica.fetches.settle(digest)
  replica.importQueue.drop((one) => one.digest === digest, range.source)
  // mutant: logged-on-arrival
  announceImport(replica, entry)
  return null
}

/** Restores a bundle from our own log, where it is because a block named it. */
export function addLoggedImport(replica: Replica, bundle: ImportBundle): void {
  if (replica.imports.get(importDigestOf(bundle)) !== undefined) return
  const holders = [replica.parameters.self]
  const entry = new ImportEntry(bundle, { sender: null, cost: 0, view: 0, holders })
  entry.onDurable()
  replica.imports.add(entry, 0)
}

/** Marks a bundle as on disk, where it was written with a block that names it. */
export function onImportDurable(replica: Replica, digest: Hash): void {
  replica.imports.get(digest)?.onDurable()
}

/** Records a member's acknowledgement of a bundle, which may not have reached us yet. */
export function onImportAck(
  replica: Replica,
  from: number,
  reference: ImportReference,
): 'unknownSource' | null {
  const { source, digest } = reference
  const { committees, shard } = replica.parameters
  if (source >= committees.length || source === shard) return 'unknownSource'
  const known = replica.imports.get(digest)
  if (known !== undefined) known.addHolder(from)
  else if (!isBundleObsolete(replica.finalOrdering, reference))
    replica.importAcks.add(source, computeAckKey(reference), digest, from)
  return null
}

/**
 * Sends a member a bundle from memory, at a limited rate. Returns false if it is not in memory, so
 * that the log may have it.
 */
export function sendHeldImport(replica: Replica, to: number, digest: Hash): boolean {
  const entry = replica.imports.get(digest)
  if (entry === undefined || entry.bundle === null) return false
  serveFromMemory(replica, to, entry.answers, { kind: 'import', bundle: entry.bundle })
  return true
}
