/**
 * R2, the vote rule of Simplex (Chan and Pass, TCC 2023): vote PREPARE for the first proposal of
 * the current view if its parent is certified and every view in between was skipped. Further
 * checks, such as those of time, execution roots and availability, are our additions.
 * Coq (verification/proof/Rules.v): `R2`.
 */
import { must } from '../../primitives/errors.ts'
import {
  EXECUTION_LAG_MAX,
  isSameRoots,
  type ImportRange,
  type BatchReference,
} from '../../wire/block.ts'
import { signersOf } from '../../wire/certificate.ts'
import type { Proposal } from '../../wire/proposal.ts'
import { CLOCK_AHEAD_MAX_MS } from '../parameters.ts'
import type { Replica } from '../replica.ts'
import type { BlockEntry } from '../state/block-tree.ts'
import type { BlockViolation } from '../violation.ts'
import { isInWindow } from './batch-quota.ts'
import { checkSpace, isUnderWay, missingOf, orderingOf, wasLastTurnSkipped } from './block-body.ts'
import { keepShare } from './draw.ts'
import { askForCertificates, missingSkips } from './fetch.ts'
import { nextProofOf, offerConfiguration } from './reconfigure.ts'
import { castVote } from './sign.ts'
import type { BatchHeader } from '../../wire/batch.ts'

/** `wait`: something that the verdict depends on has not arrived yet. */
type Verdict = 'valid' | 'wait' | BlockViolation

/**
 * Votes PREPARE if the block of this view is valid. The vote is logged in one group with the block.
 */
export function tryPrepare(replica: Replica): void {
  const { view } = replica
  if (!replica.canVote || view <= replica.committedView) return
  // mutant: block-of-other-view
  const hash = replica.tree.ofView.get(view)
  const entry = hash === undefined ? undefined : replica.blocks.get(hash)
  if (!entry?.proposal) return
  const own = replica.own.open(view)
  if (own.prepare !== null || own.skip) return
  const verdict = checkBlock(replica, entry, entry.proposal)
  if (verdict === 'wait') return
  if (verdict !== 'valid') return refuseOnce(replica, entry, verdict)
  const { proof } = entry.body
  // Stored first, so that f + 1 honest members can hand over and serve it, with or without shard 0.
  if (proof !== undefined && nextProofOf(replica) === null)
    return void offerConfiguration(replica, proof)
  // mutant: vote-without-share
  if (!keepShare(replica, entry.proposal)) return
  // mutant: unlogged-block
  replica.logBlock(entry)
  // mutant: unprepared-commit
  castVote(replica, 'prepare', view, entry.hash)
}

function refuseOnce(replica: Replica, entry: BlockEntry, code: BlockViolation): void {
  if (!replica.own.open(entry.view).refuse(entry.hash)) return
  const from = must(entry.proposal, 'only the base has no proposal').header.proposer
  replica.emit({ kind: 'note', note: { kind: 'refused', from, message: 'proposal', code } })
}

/**
 * Whether a block's time is above its parent's and not far ahead of our clock. The parent's time
 * plus one is always allowed: wrong clocks may have made a block of the future final, and the chain
 * must not stall until they get there.
 */
function isTimeAllowed(replica: Replica, entry: BlockEntry, parent: BlockEntry): boolean {
  // mutant: own-clock
  const latestMs = Math.max(parent.timeMs + 1, replica.wallMs + CLOCK_AHEAD_MAX_MS)
  return entry.timeMs > parent.timeMs && entry.timeMs <= latestMs
}

/** Runs the checks of R2 in order, and requests what they miss. */
function checkBlock(replica: Replica, entry: BlockEntry, proposal: Proposal): Verdict {
  const parent = replica.blocks.get(entry.parentHash)
  const justification = checkParent(replica, entry, proposal)
  if (justification !== 'valid') return justification
  if (parent === undefined) {
    replica.fetches.want(
      { kind: 'proposal', digest: entry.parentHash },
      holdersOfParent(replica, proposal),
    )
    return 'wait'
  }
  // mutant: any-height
  if (entry.height !== parent.height + 1) return 'wrongHeight'
  if (!isTimeAllowed(replica, entry, parent)) return 'badTime'
  if (
    parent.ordering === null &&
    orderingOf(replica, parent, holdersOfParent(replica, proposal)) === null
  )
    return 'wait'
  if (orderingOf(replica, entry) === null) return 'badOrder'
  if (entry.body.lostBytes !== undefined && !wasLastTurnSkipped(replica, entry.view, parent))
    return 'overstatedLoss'
  const roots = checkRoots(replica, entry, parent)
  return roots === 'valid' ? checkBody(replica, entry, proposal) : roots
}

/**
 * The parent is certified, at or above the committed view, and every view in between is certified
 * as skipped.
 */
function checkParent(replica: Replica, entry: BlockEntry, proposal: Proposal): Verdict {
  const { parentView, parentHash, proposer } = proposal.header
  // mutant: parent-below-committed
  if (parentView < replica.committedView) return 'parentBelowCommitted'
  if (parentView === replica.committedView && parentHash !== replica.certificates.committedHash)
    return 'wrongParent'
  // mutant: uncertified-parent-2
  if (
    parentView > replica.parameters.base.view &&
    replica.certificates.forParent(parentView)?.value !== parentHash
  )
    return 'wrongParent'
  const gap = missingSkips(replica, parentView, entry.view)
  if (gap === null) return 'valid'
  askForCertificates(replica, gap, proposer === replica.parameters.self ? 'all' : proposer)
  return 'wait'
}

/**
 * The executed ancestor never moves back, is final and not too far behind, and its roots equal
 * those that we computed.
 */
function checkRoots(replica: Replica, entry: BlockEntry, parent: BlockEntry): Verdict {
  const { height, roots } = entry.executed
  if (height < parent.executed.height) return 'executedMovedBack'
  const isEmpty = entry.body.batches.length === 0 && entry.body.imports.length === 0
  if (entry.height - height > EXECUTION_LAG_MAX && !isEmpty) return 'ordersWhileBehind'
  const final = finalAncestorHeight(replica, entry)
  if (final === 'wait') return 'wait'
  if (final === null || height > final) return 'executedNotFinal'
  const own =
    height === parent.executed.height ? parent.executed.roots : replica.execution.roots.get(height)
  if (own === undefined) return 'wait'
  return isSameRoots(own, roots) ? 'valid' : 'wrongRoots'
}

/**
 * Height of header.lastCommitted when it is on the block's own branch, which the final chain is
 * part of.
 */
function finalAncestorHeight(replica: Replica, entry: BlockEntry): number | null | 'wait' {
  const named = entry.proposal?.header.lastCommitted
  if (named === undefined) return null
  if (replica.certificates.committedHash !== replica.tip.hash) return 'wait'
  const final = replica.final.newestThrough(named.view)
  return final?.view === named.view && final.hash === named.hash ? final.height : null
}

/**
 * Every named batch is checked and in our log, every named import checked and here; what never
 * came is asked of the proposer, whose word alone it stands on: it is wanted as long as the view
 * lasts, within its author's quota and the proposer's allowance. What no author pays for stays in
 * memory until all has come.
 */
function checkBody(replica: Replica, entry: BlockEntry, proposal: Proposal): Verdict {
  const { header, body } = proposal
  if (!replica.diskShares.isLossPossible(body)) return 'overstatedLoss'
  for (const batch of body.batches) {
    if (!isInWindow(replica, batch.author, batch.sequence)) return 'overQuota'
    if (!replica.batches.mayBeNamed(batch, header.proposer)) return 'secondBatch'
    const known = replica.batches.get(batch.digest)
    if (known?.status === 'bad') return 'badBatch'
    if (known !== undefined && !isSameBatch(known.signed.header, batch)) return 'wrongReference'
  }
  for (const item of body.imports) {
    const known = replica.imports.get(item.digest)
    if (known !== undefined && !isSameRange(known.range, item)) return 'wrongReference'
  }
  const space = checkSpace(replica, proposal)
  if (space !== 'valid') return space
  // What is being written lies in front of the vote in the one log, so both may share a sync.
  const missing = missingOf(replica, body).filter(
    ({ kind, digest }) => kind !== 'batch' || replica.batches.get(digest)?.status !== 'logging',
  )
  if (missing.length === 0) return 'valid'
  const holders = header.proposer === replica.parameters.self ? [] : [header.proposer]
  for (const item of missing)
    if (!isUnderWay(replica, item)) replica.fetches.wantNamed(item, holders)
  const statuses = missing.map(({ kind, digest }) =>
    kind === 'batch' ? replica.batches.get(digest)?.status : undefined,
  )
  if (statuses.every((status) => status === 'held')) replica.logBlock(entry)
  return 'wait'
}

function isSameBatch(a: BatchHeader, b: BatchReference): boolean {
  return a.author === b.author && a.sequence === b.sequence && a.length === b.length
}

function isSameRange(a: ImportRange, b: ImportRange): boolean {
  const isSameMessages = a.source === b.source && a.first === b.first && a.count === b.count
  return isSameMessages && a.acknowledged === b.acknowledged
}

/**
 * The proposer, and the quorum that certified the parent: a Byzantine proposer may name it and
 * withhold it.
 */
function holdersOfParent(replica: Replica, { header }: Proposal): number[] {
  const certificate = replica.certificates.forParent(header.parentView)
  const signers = certificate === undefined ? [] : signersOf(certificate.signers)
  const { self } = replica.parameters
  return [...new Set([header.proposer, ...signers])].filter((holder) => holder !== self)
}
