/**
 * Admission of bundles, the proved messages of other shards. Shards relay them to each other, where
 * Atomix of OmniLedger (Kokoris-Kogias et al., S&P 2018) has the client carry the proofs. See
 * docs/explanation/cross-shard.md.
 */
import { type BundleRejection, checkImportBundle } from '../../crossshard/check-import-bundle.ts'
import { must } from '../../primitives/errors.ts'
import type { Hash } from '../../primitives/hash.ts'
import type { ImportRange, ImportReference } from '../../wire/block.ts'
import { type ImportBundle, importDigestOf, importRangeOf } from '../../wire/import-bundle.ts'
import type { Replica } from '../replica.ts'
import { ImportEntry } from '../state/import-pool.ts'
import type { Payer } from '../state/import-shares.ts'
import { hasTaken } from '../state/ordering.ts'
import {
  type AdmissionViolation,
  type ImportViolation,
  NOTHING_NEW,
  type NothingNew,
} from '../violation.ts'
import { announceImport, PUSHED_MESSAGES_MAX } from './announce.ts'
import { excludeHolder } from './fetch.ts'
import { trustOf } from '../parameters.ts'

/**
 * Messages above the next one that a bundle may start at: what the pair's window can hold, and then
 * some.
 */
const AHEAD_MAX = 262_144

/**
 * How long a member of another shard is not listened to after a bundle that proves nothing: no
 * honest one makes such.
 */
const SILENCE_MS = 1_000

/**
 * A bundle that a member of its source shard pushed. What can be refused by its place costs no
 * hashing and no signature.
 */
export function onForeignImport(
  replica: Replica,
  from: number,
  bundle: ImportBundle,
): ImportViolation | null {
  const payer: Payer = `source ${from}`
  const range = importRangeOf(bundle)
  const violation = checkAdmission(replica, range, payer)
  if (violation !== null) return violation === 'old' ? null : violation
  if (replica.imports.isSilenced(range.source, from, replica.nowMs)) return 'silenced'
  const alike = replica.imports.alikeOf(range, bundle.header)
  if (alike !== null) {
    // Who gave it to us first may have given it to nobody else.
    if (replica.parameters.isLarge && !alike.isFromSource) {
      alike.onSentBySource()
      announceImport(replica, alike)
    }
    return null
  }
  const code = takeChecked(replica, bundle, payer)
  if (code !== null) replica.imports.silence(range.source, from, replica.nowMs + SILENCE_MS)
  return code
}

/**
 * A bundle from a member of our shard: accepted if we requested it, or if it is a small one in a
 * large committee.
 */
export function onImport(
  replica: Replica,
  from: number,
  bundle: ImportBundle,
): ImportViolation | NothingNew | null {
  const digest = importDigestOf(bundle)
  const isPushed = replica.parameters.isLarge && bundle.count <= PUSHED_MESSAGES_MAX
  // An honest member passes on what a Byzantine member of the source chose, so it is not charged
  // for a small bundle that comes twice or finds no capacity.
  if (replica.imports.get(digest) !== undefined) return isPushed ? null : NOTHING_NEW
  if (replica.fetches.isWanted(digest))
    return excludingSender(replica, bundle, from, takeChecked(replica, bundle, null))
  if (!isPushed && !replica.hints.isWanted(digest)) return 'notAsked'
  const payer: Payer = `member ${from}`
  const violation = checkAdmission(replica, importRangeOf(bundle), payer)
  if (violation === null)
    return excludingSender(replica, bundle, from, takeChecked(replica, bundle, payer))
  replica.hints.settle(digest)
  replica.imports.forgetAnnounced(digest)
  return violation === 'old' || isPushed ? null : violation
}

/**
 * The digest does not cover the certificate, so another member may have a bundle that proves what
 * this one does not.
 */
function excludingSender(
  replica: Replica,
  bundle: ImportBundle,
  from: number,
  code: BundleRejection | null,
): BundleRejection | null {
  return code === null ? null : excludeHolder(replica, importDigestOf(bundle), from, code)
}

/**
 * Whether a bundle that no block names may be kept, by its range and its sender alone. `old`: the
 * final chain has taken all of it.
 */
function checkAdmission(
  replica: Replica,
  range: ImportRange,
  payer: Payer,
): AdmissionViolation | 'old' | null {
  const { source, first, count } = range
  const ordering = replica.finalOrdering
  const next = ordering.inNext[source]
  if (next === undefined || source === replica.parameters.shard) return 'unknownSource'
  if (hasTaken(ordering, range)) return 'old'
  if (count > 0 && first > next + AHEAD_MAX) return 'tooFarAhead'
  if (!replica.imports.isHeard(source, payer, replica.nowMs)) return 'overBudget'
  return replica.imports.hasCapacity(range, payer, next) ? null : 'tooManyBundles'
}

/**
 * Validity follows from the bytes and the genesis alone. A valid bundle waits in memory for a block
 * that names it, and we announce it to our shard.
 */
function takeChecked(
  replica: Replica,
  bundle: ImportBundle,
  payer: Payer | null,
): BundleRejection | null {
  const { shard, self, testing } = replica.parameters
  const { networkId, committees, verifyAggregate } = trustOf(replica.parameters)
  const context = { ourShard: shard, networkId, committees, verifyAggregate }
  const verdict = checkImportBundle(bundle, context)
  if (verdict.kind === 'invalid') return verdict.code
  const { digest } = verdict
  const others = replica.hints.holdersOf(digest)
  const holders = others.length === 0 ? [self] : [...new Set([self, ...others])]
  if (payer !== null && !testing?.isLean)
    replica.imports.charge(importRangeOf(bundle), payer, replica.nowMs)
  const entry = new ImportEntry(bundle, { payer, view: replica.view, holders })
  replica.imports.add(
    entry,
    must(replica.finalOrdering.inNext[entry.range.source], 'a source is a shard'),
  )
  replica.fetches.settle(digest)
  replica.hints.settle(digest)
  // mutant: logged-on-arrival
  announceImport(replica, entry)
  return null
}

/** A bundle of our own log: some block named it. */
export function addLoggedImport(replica: Replica, bundle: ImportBundle): void {
  if (replica.imports.get(importDigestOf(bundle)) !== undefined) return
  const holders = [replica.parameters.self]
  const entry = new ImportEntry(bundle, { payer: null, view: 0, holders })
  entry.onDurable()
  replica.imports.add(entry, 0)
}

/** The bundle is on disk with a block that names it. */
export function onImportDurable(replica: Replica, digest: Hash): void {
  replica.imports.get(digest)?.onDurable()
}

/**
 * A member has a bundle; if we never saw it, we fetch it there: only its first receivers got it
 * from the other shard.
 */
export function onImportAck(
  replica: Replica,
  from: number,
  reference: ImportReference,
): AdmissionViolation | null {
  const { digest } = reference
  const known = replica.imports.get(digest)
  if (known !== undefined) {
    known.addHolder(from)
    return null
  }
  const violation = checkAdmission(replica, reference, `member ${from}`)
  if (violation === null || replica.hints.isWanted(digest)) {
    replica.hints.want('import', digest, [from])
    if (replica.hints.isWanted(digest)) replica.imports.noteAnnounced(reference)
  }
  return violation === 'unknownSource' ? violation : null
}

/**
 * Sends a member a bundle that only our memory has, once in a while; false when the log may have
 * it.
 */
export function sendHeldImport(replica: Replica, to: number, digest: Hash): boolean {
  const entry = replica.imports.get(digest)
  if (entry === undefined || entry.bundle === null) return false
  if (entry.answers.take(replica.nowMs, 2 * replica.parameters.timing.networkDelayMs, to))
    replica.send([to], 'sync', { kind: 'import', bundle: entry.bundle })
  return true
}
