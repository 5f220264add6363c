/**
 * The handover from one epoch to the next. An epoch's last final block certifies the whole state,
 * like a state block of OmniLedger (Kokoris-Kogias et al., S&P 2018). The committee changes only
 * in a reconfiguration. See docs/explanation/epochs.md.
 */
import { must } from '../../primitives/errors.ts'
import { batchDigestOf } from '../../wire/batch.ts'
import { blockHashOf } from '../../wire/block.ts'
import { proposerOf } from '../../wire/committee.ts'
import {
  checkEpochLink,
  type EpochLink,
  type EpochStart,
  type LinkRejection,
} from '../../wire/epoch-link.ts'
import type { LogRecord } from '../../wire/log-record.ts'
import { trustOf } from '../parameters.ts'
import type { Replica } from '../replica.ts'
import { NOTHING_NEW, type NothingNew } from '../violation.ts'
import { signBatch, unorderedOwnBatches } from './batches.ts'
import { acceptCertificate } from './certificate.ts'
import { enterView } from './enter-view.ts'
import { adoptLink } from './finalize.ts'
import { beginLogCheck } from './log-check.ts'
import { isReconfiguring, seatAfter } from './reconfigure.ts'
import { votingEpochOf } from './rejoin.ts'
import { findParcels } from './send-parcel.ts'

/** In network delays for each member: how long we ask for blocks that some member calls `gone`. */
const GONE_DELAYS = 16

/** Verifies and adopts a peer's epoch link, which proves that the epoch end is final. */
export function onEpochLink(replica: Replica, link: EpochLink): LinkRejection | NothingNew | null {
  const { epoch, base, shard, configuration } = replica.parameters
  const ended = link.header.epoch
  const held = replica.handover.link
  const known = ended === epoch ? held && blockHashOf(held.header) : replica.ends.get(ended)
  if (known === undefined || known === blockHashOf(link.header)) return NOTHING_NEW
  // The committee of another configuration has no say in this epoch.
  if (ended === epoch && link.header.configuration !== configuration) return 'wrongContext'
  // Nor can one that has long ended halt us by a second end of a past epoch.
  if (link.header.configuration < configuration - 1) return 'wrongContext'
  const violation = checkEpochLink(link, shard, trustOf(replica.parameters))
  // mutant: unchecked-link
  if (violation !== null) return violation
  if (known !== null || link.mark.previous !== base.hash) {
    replica.halt(`epoch ${known === null ? ended - 1 : ended} has a second end`, [link.certificate])
    return null
  }
  acceptCertificate(replica, link.certificate)
  replica.budgets.waive()
  adoptLink(replica, link)
  return null
}

/**
 * Asks a member that is in a later epoch for our epoch's link. It does so even if we have the link,
 * because the answer also tells us when the blocks that we still lack are pruned.
 */
export function askForLink(replica: Replica, member: number): void {
  const pauseMs = 5 * replica.parameters.timing.networkDelayMs
  if (replica.handover.requests.take(replica.nowMs, pauseMs, member))
    replica.send([member], 'sync', { kind: 'fetchLink' })
}

/**
 * One of f + 1 members that pruned our epoch is honest, and has a snapshot of a later one. After a
 * reconfiguration as few as f honest members hear us, but the link proves that the next epoch
 * exists. Then one member's word is enough, once the others have had time to send the blocks.
 */
export function onEpochGone(replica: Replica, from: number): void {
  const { handover, parameters, nowMs } = replica
  const { link } = handover
  const isBehind = link !== null && replica.final.deliveredHeight < link.header.height
  const isLastEpoch = isBehind && isReconfiguring(link)
  // The members say it again. A join would continue an unchecked log in a later epoch.
  if (isLastEpoch ? seatAfter(replica, link) !== 'ours' : replica.logCheck.isPending) return
  handover.onGone(from)
  const patienceMs = GONE_DELAYS * parameters.size * parameters.timing.networkDelayMs
  const isOverdue = isLastEpoch && handover.waitedForBlocksMs(nowMs) >= patienceMs
  if ((handover.gone.size > parameters.faultyMax || isOverdue) && handover.leave())
    replica.emit({ kind: 'needState' })
}

/**
 * Begins the next epoch once its end is delivered. Not earlier: a body that came later would lie in
 * the wrong part of the log.
 */
export function tryHandOver(replica: Replica): void {
  const { link } = replica.handover
  const { isPending } = replica.logCheck
  if (link === null || !mayHandOver(replica, link)) return
  // mutant: early-handover
  if (replica.final.deliveredHeight < link.header.height) return
  if (replica.tip.hash !== blockHashOf(link.header))
    return replica.halt(`epoch ${link.header.epoch} ends on a second chain`, [link.certificate])
  const { inNext, acknowledged } = replica.finalOrdering
  const start = { link, inNext, acknowledged }
  const unordered = unorderedOwnBatches(replica)
  const records = startRecordsOf(replica, start)
  const { members } = replica.parameters.committee
  replica.beginEpoch(start)
  // A newcomer has to fetch the state before it can propose.
  for (const [seat, { peerKey }] of replica.parameters.committee.members.entries())
    if (peerKey !== members[seat]?.peerKey) replica.detector.expect(seat, replica.nowMs)
  for (const record of records) {
    if (record.kind === 'activation') replica.own.onActivation(true)
    // mutant: unlogged-start
    if (record.kind !== 'batch') replica.log(record)
    else {
      const entry = replica.batches.ensure(batchDigestOf(record.signed.header), record.signed)
      entry.renew(must(unordered[replica.batches.takeOwnNext() - 1], 'one record for each batch'))
      findParcels(replica, entry)
      // mutant: late-renewal
      replica.logBatch(entry)
    }
  }
  shareLink(replica, link)
  enterView(replica, link.header.view + 1, 'commit')
  // mutant: check-ends-early
  if (isPending) beginLogCheck(replica)
}

/**
 * A member whose seat is taken leaves without waiting for blocks: those who stay no longer hear it.
 * The check of a log holds back every handover but that to another committee, in which it begins
 * anew, because too few of the old one may be left to answer.
 */
function mayHandOver(replica: Replica, link: EpochLink): boolean {
  const seat = seatAfter(replica, link)
  if (seat === 'taken' && replica.handover.leave()) {
    shareLink(replica, link)
    replica.emit({ kind: 'leave', link })
  }
  // mutant: check-in-old-committee
  return seat === 'ours' && (!replica.logCheck.isPending || isReconfiguring(link))
}

/**
 * The group that begins a part of the log. Nothing behind it refers to anything in front of it: it
 * repeats the activation record, our batches that no block ordered, signed for the new epoch, and
 * our shares of a running draw.
 */
export function startRecordsOf(replica: Replica, start: EpochStart): readonly LogRecord[] {
  const { networkId, shard, self } = replica.parameters
  const epoch = start.link.header.epoch + 1
  const first = { kind: 'epochStart', ...start } as const
  // mutant: pruned-share
  const shares = [...replica.shares.held.values()]
  if (votingEpochOf(replica) === null) return [first, ...shares]
  // A log that may be an old copy signs nothing.
  const unordered = replica.logCheck.isPending ? [] : unorderedOwnBatches(replica)
  const batches = unordered.map(({ signed, body }, at): LogRecord => {
    const header = { ...signed.header, epoch, sequence: at + 1 }
    return { kind: 'batch', signed: signBatch(replica, header), body }
  })
  return [
    first,
    { kind: 'activation', networkId, shard, validator: self, epoch },
    ...batches,
    ...shares,
  ]
}

/** Sends the link on the stream of the votes, so that it precedes the next epoch's proposals. */
function shareLink(replica: Replica, link: EpochLink): void {
  const { size, self, isLarge } = replica.parameters
  const isEarlyProposer = [1, 2].some((turn) => proposerOf(link.header.view + turn, size) === self)
  if (!isLarge || isEarlyProposer) replica.send('all', 'consensus', { kind: 'link', link })
}
