/**
 * Checks the rules of a proposal, for the blocks in the folders that are committed or that a quorum
 * voted PREPARE for. A block belongs to this committee and is signed by the proposer of its view.
 * Its height is its parent's plus one, and its view and time are later. It carries certificates for
 * its parent and its last committed ancestor, if those are of its epoch. Each view between the
 * parent's and its own needs a skip certificate, which is demanded where the logs are complete. Its
 * executed height does not fall and is not above that ancestor, and a block that is too far ahead
 * of execution orders nothing. The rules of an epoch's end and of stated losses come from
 * `../read/epoch-rules.ts` and `allowances.ts`.
 */
import { bytesOfHash, ZERO_HASH, type Hash } from '@shardnet/protocol/primitives'
import {
  EXECUTION_LAG_MAX,
  type BlockHeader,
  type Certificate,
  proposerOf,
} from '@shardnet/protocol/wire'
import { findOverstatedLostBytes } from './allowances.ts'
import { blockAt, type Chain } from '../read/chain.ts'
import { ClosingCheck } from '../read/epoch-rules.ts'
import { isSignedByPeer } from '../formats/ed25519.ts'
import type { FindingSink } from '../findings/finding-log.ts'
import type { FindingCode } from '../findings/report.ts'
import type { RecordedBlock, ProposalCopy, EpochRecords } from '../read/epoch-records.ts'

/** The fields of a block's parent that its header is checked against. */
interface Parent {
  readonly view: number
  readonly height: number
  readonly timeMs: number
  readonly executedHeight: number
}

/**
 * A callback that adds a finding about the block being checked. `copy` is given if only one
 * validator's copy of the proposal has the fault.
 */
type Report = (code: FindingCode, message: string, copy?: ProposalCopy) => void

export function checkProposalRules(
  records: EpochRecords,
  chain: Chain,
  findings: FindingSink,
): void {
  const { shard } = records.rules
  const certified = [...records.votes.certified('prepare'), ...records.votes.certified('commit')]
  const blocks = new Set(chain.blocks)
  for (const { value } of certified) {
    const block = records.blocks.get(value)
    if (block !== undefined) blocks.add(block)
  }
  const closing = new ClosingCheck(records.rules, chain.base)
  for (const block of [...blocks].toSorted((a, b) => a.header.height - b.header.height)) {
    const { height } = block.header
    const report: Report = (code, message, copy) =>
      findings.add({ code, shard, height, message, ...(copy && { validator: copy.validator }) })
    checkIdentity(block, records, report)
    const parent = findParent(block, records, chain)
    // A missing parent is reported where the chain is walked.
    if (parent === null) continue
    checkHeader(block, parent, report)
    for (const copy of block.copies.values()) {
      const ofCopy: Report = (code, message) => report(code, message, copy)
      checkJustification(block.header, copy, { records, chain, report: ofCopy })
    }
    const misplaced = closing.take(block)
    if (misplaced !== null) report('epochEndWrong', `block ${block.hash}: ${misplaced}`)
    const overstated = findOverstatedLostBytes(block, chain, records.rules)
    if (overstated !== null) report('lossOverstated', `block ${block.hash}: ${overstated}`)
    if (!chain.isPruned) checkSkips(block.header, records, report)
    checkLag(block, report)
    checkExecuted(block, { records, chain, report })
  }
}

function findParent({ header }: RecordedBlock, records: EpochRecords, chain: Chain): Parent | null {
  if (header.parentHash === chain.base.hash) {
    return { ...chain.base, executedHeight: chain.base.height }
  }
  const parent = records.blocks.get(header.parentHash)
  if (parent === undefined) return null
  const { view, height, timeMs, executed } = parent.header
  return { view, height, timeMs, executedHeight: executed.height }
}

function checkIdentity(
  { hash, header, copies }: RecordedBlock,
  records: EpochRecords,
  report: Report,
): void {
  const { rules } = records
  if (
    header.context !== rules.context ||
    header.shard !== rules.shard ||
    header.epoch !== rules.epoch ||
    header.configuration !== rules.configuration
  ) {
    report(
      'contextWrong',
      `block ${hash} belongs to shard ${header.shard}, epoch ${header.epoch}, configuration ${header.configuration}, context ${header.context}`,
    )
  }
  const proposer = proposerOf(header.view, rules.size)
  if (header.proposer !== proposer) {
    report(
      'proposerWrong',
      `the proposer of view ${header.view} is validator ${proposer}, not ` +
        `validator ${header.proposer}`,
    )
  }
  const key = rules.committee.members[header.proposer]?.peerKey
  for (const copy of copies.values()) {
    if (!copy.hasNamedBody)
      report('bodyRootWrong', `the body of block ${hash} does not match its header`, copy)
    const isSigned = key !== undefined && isSignedByPeer(key, bytesOfHash(hash), copy.signature)
    if (!isSigned)
      report(
        'proposalForged',
        `block ${hash}: the signature of proposer ${header.proposer} is invalid`,
        copy,
      )
  }
}

function checkHeader({ header }: RecordedBlock, parent: Parent, report: Report): void {
  if (header.height !== parent.height + 1)
    report('heightWrong', `height ${header.height} follows the parent's height ${parent.height}`)
  if (header.parentView !== parent.view || header.view <= parent.view) {
    report(
      'viewWrong',
      `view ${header.view} names parent view ${header.parentView}, but the parent's view ` +
        `is ${parent.view}`,
    )
  }
  if (header.timeMs <= parent.timeMs)
    report(
      'timeNotAscending',
      `the block's time ${header.timeMs} is not after its parent's time ${parent.timeMs}`,
    )
  if (header.executed.height < parent.executedHeight) {
    report(
      'executedHeightWrong',
      `executed height falls from ${parent.executedHeight} to ${header.executed.height}`,
    )
  }
}

interface JustificationContext {
  readonly records: EpochRecords
  readonly chain: Chain
  readonly report: Report
}

/**
 * Checks the certificates of a proposal's parent and of its last committed ancestor. Each must be
 * null exactly if that block is the one that the epoch begins with.
 */
function checkJustification(
  header: BlockHeader,
  copy: ProposalCopy,
  context: JustificationContext,
): void {
  const { records, chain, report } = context
  const { parentCertificate, commitCertificate, skipCertificates } = copy
  const isParentProved =
    header.parentHash === chain.base.hash
      ? parentCertificate === null && header.parentView === chain.base.view
      : isCertificateMatch(parentCertificate, header.parentView, header.parentHash) &&
        parentCertificate?.kind !== 'skip' &&
        records.votes.isCertified(['prepare', 'commit'], header.parentView, header.parentHash)
  if (!isParentProved)
    report('parentUnjustified', `no prepare certificate of the parent in view ${header.parentView}`)
  const { view, hash } = header.lastCommitted
  const isCommittedProved =
    hash === chain.base.hash
      ? commitCertificate === null && view === chain.base.view
      : isCertificateMatch(commitCertificate, view, hash) &&
        commitCertificate?.kind === 'commit' &&
        records.votes.isCertified(['commit'], view, hash)
  if (!isCommittedProved)
    report('lastCommittedUnproved', `no commit certificate of ${hash} in view ${view}`)
  const foreign = skipCertificates.find(
    (skip) => skip.kind !== 'skip' || skip.view <= header.parentView || skip.view >= header.view,
  )
  if (foreign !== undefined)
    report(
      'skipMissing',
      `the block carries a ${foreign.kind} certificate of view ${foreign.view} where a skip ` +
        'certificate belongs',
    )
}

function isCertificateMatch(certificate: Certificate | null, view: number, value: Hash): boolean {
  return certificate !== null && certificate.view === view && certificate.value === value
}

/**
 * Checks that every view between the parent's and the block's has a verified skip certificate in
 * some log.
 */
function checkSkips(header: BlockHeader, records: EpochRecords, report: Report): void {
  for (let view = header.parentView + 1; view < header.view; view++) {
    if (!records.votes.isCertified(['skip'], view, ZERO_HASH)) {
      report(
        'skipMissing',
        `no skip certificate of view ${view}, between parent view ${header.parentView} and ${header.view}`,
      )
    }
  }
}

/**
 * Checks that the last committed block that a header names is on the chain, and that the executed
 * height is not above it.
 */
function checkExecuted({ header }: RecordedBlock, context: JustificationContext): void {
  const { records, chain, report } = context
  const { executed, lastCommitted } = header
  const isBase = lastCommitted.hash === chain.base.hash
  const committed = isBase ? undefined : records.blocks.get(lastCommitted.hash)
  const committedHeight = isBase ? chain.base.height : committed?.header.height
  const isGone =
    chain.isPruned && (committedHeight ?? Infinity) > chain.base.height + chain.blocks.length
  if (isGone) return
  if (committedHeight === undefined || committedHeight >= header.height) {
    report('lastCommittedUnproved', `${lastCommitted.hash} is not known as an ancestor`)
  } else {
    const onChain = isBase || blockAt(chain, committedHeight)?.hash === lastCommitted.hash
    if (!onChain)
      report('lastCommittedUnproved', `${lastCommitted.hash} is not on the committed chain`)
    if (executed.height > committedHeight) {
      report(
        'executedHeightWrong',
        `executed height ${executed.height} is above the committed height ${committedHeight}`,
      )
    }
  }
}

/** Checks that a block far ahead of execution orders nothing. */
function checkLag({ header, body }: RecordedBlock, report: Report): void {
  const { executed } = header
  const isEmpty = body.imports.length === 0 && body.batches.length === 0
  if (header.height - executed.height > EXECUTION_LAG_MAX && !isEmpty) {
    report(
      'orderedWhileLagging',
      `the block is ${header.height - executed.height} heights ahead of execution and is not ` +
        'empty',
    )
  }
}
