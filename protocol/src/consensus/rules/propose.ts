/**
 * R1, the leader's proposal of Simplex (Chan and Pass, TCC 2023): the proposer of a view extends
 * the highest certified block. Unlike in the paper, a proposal orders digests, carries only the
 * newest certificates in place of a chain, and is on disk before it is sent. Coq has no rule for
 * it: safety holds for any proposer.
 */
import { must } from '../../primitives/errors.ts'
import { bytesOfHash } from '../../primitives/hash.ts'
import {
  BATCHES_PER_BLOCK_MAX,
  type BlockBody,
  blockHashOf,
  type BlockHeader,
  bodyRootOf,
  EMPTY_BODY,
  EXECUTION_LAG_MAX,
  type ImportReference,
  IMPORTS_PER_BLOCK_MAX,
  type Roots,
} from '../../wire/block.ts'
import type { Certificate } from '../../wire/certificate.ts'
import { proposerOf } from '../../wire/committee.ts'
import { isSameDrain, isStopped } from '../../wire/drain.ts'
import { type Proposal, SKIPS_PER_PROPOSAL_MAX } from '../../wire/proposal.ts'
import { BLOCK_BYTES_TARGET } from '../parameters.ts'
import type { Replica } from '../replica.ts'
import { type BlockEntry, createBlockEntry } from '../state/block-tree.ts'
import { estimateBundleBytes } from '../state/import-claims.ts'
import { ImportOrder, type Ordering } from '../state/ordering.ts'
import { computeBlockOrderingState, wasLastTurnSkipped } from './block-body.ts'
import { chooseBatches } from './choose-batches.ts'
import { chooseDrawStep } from './draw.ts'
import { computeProposalPauseMs, isShardBusy } from './enter-view.ts'
import { askForCertificates, findMissingSkipCertificates } from './fetch.ts'
import { hasParcels, packParcels } from './receive-parcel.ts'
import { findNextConfigurationProof } from './reconfigure.ts'
import { buildEpochClosingBody } from '../state/epoch-progress.ts'

/**
 * The most blocks by which an honest proposer's executed height may exceed the height that a quorum
 * is known to have executed.
 */
const HINT_LEAD_MAX = 4

/**
 * Proposes once per view: as soon as the pace allows when there is work, else after the idle
 * interval.
 */
export function tryPropose(replica: Replica): void {
  const { view } = replica
  const { self, size, timing, isLarge } = replica.parameters
  if (!replica.canVote || proposerOf(view, size) !== self || view <= replica.committedView) return
  const own = replica.own.open(view)
  if (own.proposed !== null || own.skip) return
  const parent = chooseParent(replica)
  if (parent === null) return
  const ordering = must(
    computeBlockOrderingState(replica, parent),
    'chooseParent returns ordered blocks',
  )
  const pacedMs = parent.receivedAtMs + computeProposalPauseMs(replica)
  const idleMs = replica.pacemaker.enteredAtMs + timing.idleBlockIntervalMs
  // Hundreds of votes and acknowledgements come meanwhile, and no draft is needed for each.
  if (isLarge && replica.nowMs < Math.min(pacedMs, idleMs))
    return scheduleProposal(replica, Math.min(pacedMs, idleMs))
  const draft = draftBlock(replica, parent, ordering)
  // Only the end of the epoch frees our disk.
  const isPressed = replica.diskLevel !== 'ample' && replica.parameters.epochLimits.epochBlocks > 0
  // Voters do not count this as work, because they may have the proof before the proposer does.
  const hasProof = ordering.epoch.kind === 'open' && findNextConfigurationProof(replica) !== null
  // Our lost bytes may be all that keeps us from ordering the work that voters wait for.
  const hasLoss = addLostBytes(replica, parent, draft.body).lostBytes !== undefined
  const isAwaited =
    obeysPing(replica, parent, ordering) || isCommitInDoubt(replica, parent, ordering)
  const isNeeded = isPressed || hasProof || hasLoss || isAwaited
  // The first block is proposed at once: it shows that the committee is up. So is a successor's
  // second, which is the first that can hold transactions, and ends the pause of a resharding.
  const isFirst = parent.height <= 1 && parent.height === replica.parameters.base.height
  const earliestMs =
    isFirst || draft.hasWork || isNeeded || hasParcels(replica)
      ? Math.max(pacedMs, workDueAtMs(replica, parent, ordering))
      : idleMs
  if (replica.nowMs >= earliestMs || draft.isUnpaced) propose(replica, draft)
  else scheduleProposal(replica, earliestMs)
}

/** Whether a member's ping for this view's block makes us propose without work. */
function obeysPing(replica: Replica, parent: BlockEntry, ordering: Ordering): boolean {
  const request = replica.pacemaker.blockRequest
  if (request === 'frequent') return isShardBusy(replica, parent.height + 1, ordering)
  return request === 'rare'
}

/**
 * Whether transaction results that no header shows yet wait for a parent block that may become
 * final only through a child, because a member voted SKIP in its view.
 */
function isCommitInDoubt(replica: Replica, parent: BlockEntry, ordering: Ordering): boolean {
  if (replica.votes.of(parent.view, 'skip').size === 0) return false
  return ordering.contentHeight > (replica.blocks.get(replica.tip.hash)?.executed.height ?? 0)
}

function scheduleProposal(replica: Replica, atMs: number): void {
  if (replica.pacemaker.planProposal(atMs)) replica.setTimer('propose', atMs - replica.nowMs)
}

/**
 * The block that we would propose on a parent, and whether it has work that is worth a block at
 * once.
 */
interface Draft {
  readonly parent: BlockEntry
  readonly body: BlockBody
  readonly executed: { readonly height: number; readonly roots: Roots }
  readonly hasWork: boolean
  /** Whether all transactions wait for it: it ends the epoch, or takes a drain a step further. */
  readonly isUnpaced: boolean
}

function draftBlock(replica: Replica, parent: BlockEntry, ordering: Ordering): Draft {
  // After the closing height, voters have nothing else to execute and send no votes with hints.
  const executed = chooseExecuted(
    replica,
    parent,
    ordering.epoch.kind === 'open' ? HINT_LEAD_MAX : Infinity,
  )
  const closing = buildEpochClosingBody(ordering.epoch, executed.height, replica.parameters)
  const isEnd = closing?.mark?.kind === 'end'
  // mutant: closing-orders-1
  if (closing !== null) return { parent, body: closing, executed, hasWork: isEnd, isUnpaced: isEnd }
  const body = chooseBody(replica, parent, ordering, executed.height)
  const showsResults =
    Math.min(computeResultsHeight(replica, ordering), executed.height) > parent.executed.height
  const orders = body.batches.length > 0 || body.imports.some(({ count }) => count > 0)
  // A drain moves on by empty blocks too: they time out escrows, and show markers to the relay.
  const { drain } = executed.roots
  // mutant: idle-drain
  const drains = !isSameDrain(drain, parent.executed.roots.drain) || (drain?.escrows ?? 0) > 0
  const hasWork =
    showsResults || orders || drains || hasReconfigurationWork(replica, parent, executed.roots)
  const takesMarkers = isStopped(drain) && body.imports.some(({ count }) => count > 0)
  return { parent, body, executed, hasWork, isUnpaced: drains || takesMarkers }
}

/**
 * The height up to which headers must soon show results. Empty blocks deliver messages between
 * chains too, and the block that shows one delivery makes the next.
 */
function computeResultsHeight({ execution }: Replica, { contentHeight }: Ordering): number {
  // mutant: idle-inbox
  return Math.max(contentHeight, execution.deliveryHeight)
}

/**
 * Whether a reconfiguration needs another block, even an empty one. Blocks run the draw and show
 * its result, the first one of an epoch reports it, and another one shows that report to the relay.
 */
function hasReconfigurationWork(
  replica: Replica,
  parent: BlockEntry,
  { next, outbox }: Roots,
): boolean {
  if (replica.shares.draw !== null) return true
  if (next === undefined) return false
  const shown = parent.executed.roots
  const isFirst = parent.height === replica.parameters.base.height
  return isFirst || next.number !== shown.next?.number || outbox !== shown.outbox
}

/**
 * Whether we would have something to order if the current view were ours. A member that hears no
 * acknowledgements knows only of results that no header shows yet.
 */
export function hasKnownWork(replica: Replica): boolean {
  const highest = findHighestCertifiedView(replica)
  const certificate = replica.certificates.forParent(highest)
  const parent = certificate && replica.blocks.get(certificate.value)
  if (!parent?.ordering || replica.nowMs < workDueAtMs(replica, parent, parent.ordering))
    return false
  if (replica.isAllToAll) return draftBlock(replica, parent, parent.ordering).hasWork
  const { epoch } = parent.ordering
  const resultsHeight = computeResultsHeight(replica, parent.ordering)
  const shownMax = Math.min(resultsHeight, replica.execution.height, replica.tip.height)
  return epoch.kind === 'open' && shownMax > parent.executed.height
}

/**
 * Returns the earliest time for the next block with work, so that an epoch lasts at least an idle
 * interval. An epoch's start makes every waiting batch spread anew, so the fastest author could
 * otherwise close each epoch before a slower batch has its quorum. Every block waits for its share
 * of the interval, not only the last one, whose proposer may always be the same Byzantine member.
 */
function workDueAtMs(replica: Replica, parent: BlockEntry, { epoch }: Ordering): number {
  const { base, epochLimits, timing } = replica.parameters
  if (epoch.kind !== 'open' || base.height === 0) return 0
  const share = Math.max(
    (parent.height + 1 - base.height) / epochLimits.epochBlocks,
    (epoch.bytes + BLOCK_BYTES_TARGET) / epochLimits.epochBytes,
  )
  return replica.epochBeganAtMs + Math.min(1, share) * timing.idleBlockIntervalMs
}

/**
 * The highest view below the current one whose block is certified, or that of the block that the
 * epoch begins with.
 */
function findHighestCertifiedView(replica: Replica): number {
  let highest = replica.committedView
  for (const at of replica.certificates.of('prepare').keys())
    if (at < replica.view && at > highest) highest = at
  return highest
}

/**
 * Returns the block of the highest certificate below this view, if it is here and every view in
 * between is certified as skipped. Otherwise it requests the missing data and returns null.
 */
function chooseParent(replica: Replica): BlockEntry | null {
  if (replica.certificates.committedHash !== replica.tip.hash) return null
  const highest = findHighestCertifiedView(replica)
  const gap = findMissingSkipCertificates(replica, highest, replica.view)
  if (gap !== null) {
    askForCertificates(replica, gap, 'all')
    return null
  }
  const { base } = replica.parameters
  const hash =
    highest === base.view
      ? base.hash
      : must(replica.certificates.forParent(highest), 'a certificate').value
  const entry = replica.blocks.get(hash)
  if (entry !== undefined && entry.ordering !== null) return entry
  const others = replica.parameters.committee.members.flatMap((_, index) =>
    index === replica.parameters.self ? [] : [index],
  )
  if (entry === undefined) {
    replica.fetches.want({ kind: 'proposal', digest: hash }, others)
    return null
  }
  return computeBlockOrderingState(replica, entry, others) === null ? null : entry
}

/**
 * Chooses the executed height and roots for our header: our own height, limited to one that a
 * quorum can be expected to have executed, and never below the parent's.
 */
function chooseExecuted(
  replica: Replica,
  parent: BlockEntry,
  leadMax: number,
): { height: number; roots: Roots } {
  if (Math.min(replica.execution.height, replica.tip.height) <= parent.executed.height)
    return parent.executed
  const hints = replica.execution.hints.map((hint, index) =>
    index === replica.parameters.self ? replica.execution.height : hint,
  )
  // mutant: slowest-height
  const ofQuorum = must(
    hints.sort((a, b) => b - a)[replica.parameters.quorum - 1],
    'each member has a hint',
  )
  // Partial certificates carry no hints, which a group head could falsify for its whole group. The
  // parent's certificate proves as much: nobody prepares a block without the roots that it shows.
  const known = Math.max(ofQuorum, replica.parameters.hasTree ? parent.executed.height : 0)
  const height = Math.min(replica.execution.height, replica.tip.height, known + leadMax)
  const roots = replica.execution.roots.get(height)
  return height > parent.executed.height && roots !== undefined
    ? { height, roots }
    : parent.executed
}

function mayOrder(replica: Replica, parent: BlockEntry, executedHeight: number): boolean {
  if (replica.diskLevel !== 'ample') return false
  return parent.height + 1 - executedHeight <= EXECUTION_LAG_MAX
}

/**
 * Chooses a block's body: imports first, up to half of the block, then the authors' acknowledged
 * batches.
 */
function chooseBody(
  replica: Replica,
  parent: BlockEntry,
  ordering: Ordering,
  executedHeight: number,
): BlockBody {
  if (!mayOrder(replica, parent, executedHeight)) return EMPTY_BODY
  // mutant: executed-inbox-1
  const { imports, bytes } = chooseImports(replica, ordering)
  const batches = chooseBatches(replica, ordering, BLOCK_BYTES_TARGET - bytes)
  return replica.diskShares.trimToAllowance(replica.parameters.self, { imports, batches })
}

/** Whether a block body has reached an honest proposer's limit on batches or on imports. */
export function isBodyFull({ batches, imports }: BlockBody): boolean {
  const importBytes = imports.reduce((sum, range) => sum + estimateBundleBytes(range), 0)
  const bytes = batches.reduce((sum, { length }) => sum + length, importBytes)
  if (imports.length >= IMPORTS_PER_BLOCK_MAX || importBytes >= BLOCK_BYTES_TARGET / 2) return true
  return batches.length >= BATCHES_PER_BLOCK_MAX || bytes >= BLOCK_BYTES_TARGET
}

function chooseImports(
  replica: Replica,
  ordering: Ordering,
): { imports: ImportReference[]; bytes: number } {
  const imports: ImportReference[] = []
  let bytes = 0
  const shards = ordering.inNext.length
  for (let turn = 0; turn < shards; turn++) {
    // Every view starts with another source, so that a busy one cannot starve those behind it.
    const source = (replica.view + turn) % shards
    if (!replica.imports.hasAnyOf(source)) continue
    const order = new ImportOrder(ordering)
    while (imports.length < IMPORTS_PER_BLOCK_MAX && bytes < BLOCK_BYTES_TARGET / 2) {
      // mutant: imports-of-all
      const entry = replica.imports.chooseNext(source, order, replica.parameters.quorum)
      if (entry === null) break
      order.take(entry.range)
      imports.push(entry.range)
      bytes += estimateBundleBytes(entry.range)
    }
  }
  return { imports: imports.sort((a, b) => a.source - b.source), bytes }
}

/**
 * Adds the batch of this view's parcels to a draft's body. Nobody has acknowledged that batch,
 * which puts only our own view at risk. If it cannot be named, it waits like any other batch.
 */
function addParcelBatch(replica: Replica, { parent, body, executed }: Draft): BlockBody {
  const batch = packParcels(replica)?.reference
  if (batch === undefined || body.mark !== undefined || isBodyFull(body)) return body
  if (!mayOrder(replica, parent, executed.height)) return body
  const ordering = must(parent.ordering, 'a parent is ordered')
  const last = body.batches.findLast(({ author }) => author === batch.author)?.sequence
  if ((last ?? ordering.lastSequence[batch.author]) !== batch.sequence - 1) return body
  return replica.diskShares.trimToAllowance(batch.author, {
    ...body,
    batches: [...body.batches, batch],
  })
}

/** Adds to a body the lost bytes of our earlier skipped blocks, while the epoch is open. */
function addLostBytes(replica: Replica, parent: BlockEntry, body: BlockBody): BlockBody {
  if (body.mark !== undefined) return body
  const { diskShares, parameters, view } = replica
  const lostBytes = diskShares.computeLostBytes(
    parameters.self,
    body,
    bodiesAboveTip(replica, parent),
  )
  return lostBytes > 0 && wasLastTurnSkipped(replica, view, parent) ? { ...body, lostBytes } : body
}

function* bodiesAboveTip({ blocks, tip }: Replica, newest: BlockEntry): Generator<BlockBody> {
  let block: BlockEntry | undefined = newest
  for (; block !== undefined && block.height > tip.height; block = blocks.get(block.parentHash))
    yield block.body
}

/** Signs and logs the proposal; it is sent when it is on disk. */
function propose(replica: Replica, draft: Draft): void {
  const { parameters, view } = replica
  const { parent, executed } = draft
  const ordered = addLostBytes(replica, parent, addParcelBatch(replica, draft))
  const isOpen = ordered.mark === undefined && mayOrder(replica, parent, executed.height)
  const draw = isOpen ? chooseDrawStep(replica) : null
  const proof = ordered.mark === undefined ? findNextConfigurationProof(replica) : null
  const body = draw ? { ...ordered, draw } : proof ? { ...ordered, proof } : ordered
  const header: BlockHeader = {
    context: parameters.context,
    shard: parameters.shard,
    epoch: parameters.epoch,
    configuration: parameters.configuration,
    view,
    height: parent.height + 1,
    parentHash: parent.hash,
    parentView: parent.view,
    proposer: parameters.self,
    timeMs: Math.max(parent.timeMs + 1, replica.wallMs),
    executed,
    lastCommitted: { view: replica.tip.view, hash: replica.tip.hash },
    bodyRoot: bodyRootOf(body),
  }
  const hash = blockHashOf(header)
  const proposal: Proposal = {
    header,
    body,
    parentCertificate: replica.certificates.forParent(parent.view) ?? null,
    skipCertificates: listLastSkips(replica, parent.view),
    commitCertificate: replica.certificates.of('commit').get(replica.tip.view) ?? null,
    signature: parameters.crypto.signPeer(bytesOfHash(hash)),
  }
  const entry = createBlockEntry(hash, proposal, replica.nowMs)
  replica.tree.add(entry)
  replica.tree.admit(view, hash)
  replica.own.open(view).propose(hash)
  replica.logBlock(entry)
}

function listLastSkips(replica: Replica, parentView: number): Certificate[] {
  const skips: Certificate[] = []
  const first = Math.max(parentView + 1, replica.view - SKIPS_PER_PROPOSAL_MAX)
  for (let at = first; at < replica.view; at++)
    // mutant: missing-skip-2
    skips.push(must(replica.certificates.of('skip').get(at), 'skips are complete'))
  return skips
}
