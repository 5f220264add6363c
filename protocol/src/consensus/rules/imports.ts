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
import { ImportEntry, referenceOf } from '../state/import-pool.ts'
import type { Payer } from '../state/import-shares.ts'
import { isObsolete } from '../state/ordering.ts'
import {
  type AdmissionViolation,
  type ImportViolation,
  NOTHING_NEW,
  type NothingNew,
} from '../violation.ts'
import { announceImport, onRelayedAgain, PUSHED_MESSAGES_MAX } from './announce.ts'
import { excludeHolder, serveHeld } from './fetch.ts'
import { isCheckable } from './reconfigure.ts'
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
  const violation = checkAdmission(replica, range, payer) ?? checkBudget(replica, range, payer)
  if (violation !== null) return violation === 'old' ? null : violation
  if (replica.imports.isSilenced(range.source, from, replica.nowMs)) return 'silenced'
  if (!isCheckable(replica, bundle.header.configuration)) return null
  const alike = replica.imports.alikeOf(range, bundle.header)
  if (alike !== null) {
    onRelayedAgain(replica, alike, payer)
    return null
  }
  const code = takeChecked(replica, bundle, payer)
  if (code !== null) replica.imports.silence(range.source, from, replica.nowMs + SILENCE_MS)
  else if (!replica.parameters.testing?.isLean)
    replica.importCosts.chargePushed(range, payer, replica.nowMs)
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
  const reference = { ...referenceOf(bundle), kind: 'import' } as const
  const { digest } = reference
  if (replica.imports.get(digest) !== undefined) return NOTHING_NEW
  const { configuration } = bundle.header
  if (!isCheckable(replica, configuration)) {
    // The digest covers the header, so every other holder would send the same.
    for (const queue of [replica.fetches, replica.hints]) queue.postpone(digest, configuration)
    return NOTHING_NEW
  }
  if (replica.fetches.isWanted(reference))
    return excludingSender(replica, bundle, from, takeChecked(replica, bundle, null))
  const payer: Payer = `member ${from}`
  const admission = checkAdmission(replica, reference, payer)
  // A request is charged when it is made.
  const isOffered = replica.hints.isWanted(reference)
  if (!isOffered) {
    const isPushed = replica.parameters.isLarge && bundle.count <= PUSHED_MESSAGES_MAX
    if (!isPushed) return admission === 'old' ? NOTHING_NEW : 'notAsked'
    if ((admission ?? checkBudget(replica, reference, payer)) !== null) return NOTHING_NEW
    chargeFetched(replica, reference, payer)
  }
  if (admission !== null) {
    replica.hints.settle(digest)
    return NOTHING_NEW
  }
  const code = takeChecked(replica, bundle, payer)
  if (!isOffered && !replica.parameters.testing?.isLean)
    replica.imports.get(digest)?.onCharged(payer)
  return excludingSender(replica, bundle, from, code)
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
 * Whether a bundle that no block names may be kept, by its range and its sender alone. `old`: no
 * block can name it any more.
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
  // mutant: obsolete-bundle
  if (isObsolete(ordering, range)) return 'old'
  if (count > 0 && first > next + AHEAD_MAX) return 'tooFarAhead'
  return replica.imports.hasCapacity(range, payer, next) ? null : 'tooManyBundles'
}

function checkBudget(replica: Replica, { source }: ImportRange, payer: Payer): 'overBudget' | null {
  return replica.importCosts.isOver(source, payer, replica.nowMs) ? 'overBudget' : null
}

function chargeFetched(replica: Replica, range: ImportRange, payer: Payer): void {
  if (!replica.parameters.testing?.isLean)
    replica.importCosts.chargeFetched(range, payer, replica.nowMs)
}

/** Where the acknowledgements of a bundle are kept: above the messages that make it obsolete. */
function placeOf({ first, count }: ImportRange): number {
  return first + Math.max(1, count)
}

/**
 * Validity follows from the bytes and the committees alone. A valid bundle waits in memory for a
 * block that names it, and we announce it to our shard.
 */
function takeChecked(
  replica: Replica,
  bundle: ImportBundle,
  payer: Payer | null,
): BundleRejection | null {
  const { shard, self } = replica.parameters
  const { networkId, committees, configurations, verifyAggregate } = trustOf(replica.parameters)
  const context = { ourShard: shard, networkId, committees, configurations, verifyAggregate }
  const verdict = checkImportBundle(bundle, context)
  if (verdict.kind === 'invalid') return verdict.code
  const { digest } = verdict
  // The budgets for bundles, or the allowance of a proposer, bound these checks.
  replica.budgets.waive()
  const range = referenceOf(bundle)
  const others = replica.importAcks.membersOf(range.source, placeOf(range), digest)
  const holders = [self, ...others]
  const entry = new ImportEntry(bundle, { payer, view: replica.view, holders })
  replica.imports.add(
    entry,
    must(replica.finalOrdering.inNext[entry.range.source], 'a source is a shard'),
  )
  // Whoever brought it, these members paid for our requests.
  for (const member of replica.hints.askedFor({ ...range, kind: 'import' }))
    entry.onCharged(`member ${member}`)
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

/** A member has a bundle, which may not have reached us yet. */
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
  else if (!isObsolete(replica.finalOrdering, reference))
    replica.importAcks.add(source, placeOf(reference), digest, from)
  return null
}

/**
 * A first receiver offers a bundle: if we would keep it, we fetch it there. Other holders only
 * acknowledge, or one member could make all the others pass on its bundles.
 */
export function onOffer(replica: Replica, from: number, offered: ImportReference): null {
  const reference = { ...offered, kind: 'import' } as const
  const { hints, imports, evidence } = replica
  if (imports.get(reference.digest) !== undefined || evidence.isFaulty(from)) return null
  const payer: Payer = `member ${from}`
  const isNew = !hints.isWanted(reference)
  if (isNew && (checkAdmission(replica, offered, payer) ?? checkBudget(replica, offered, payer)))
    return null
  hints.want(reference, [from])
  if (isNew && hints.isWanted(reference)) chargeFetched(replica, reference, payer)
  return null
}

/**
 * Sends a member a bundle that only our memory has, once in a while; false when the log may have
 * it.
 */
export function sendHeldImport(replica: Replica, to: number, digest: Hash): boolean {
  const entry = replica.imports.get(digest)
  if (entry === undefined || entry.bundle === null) return false
  serveHeld(replica, to, entry.answers, { kind: 'import', bundle: entry.bundle })
  return true
}
