/**
 * The handover from one epoch to the next. An epoch's last final block certifies the whole state,
 * like a state block of OmniLedger (Kokoris-Kogias et al., S&P 2018). The committee changes only
 * in a reconfiguration. See protocol/docs/epochs.md.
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
import { buildReplicaTrust } from '../parameters.ts'
import type { Replica } from '../replica.ts'
import { NOTHING_NEW, type NothingNew } from '../violation.ts'
import { signBatch, listUnorderedOwnBatches } from './batches.ts'
import { acceptCertificate } from './certificate.ts'
import { enterView } from './enter-view.ts'
import { adoptEpochLink } from './finalize.ts'
import { beginStaleLogCheck } from './log-check.ts'
import { isReconfiguring, resolveNextSeat } from './reconfigure.ts'
import { findFirstVotingEpoch } from './rejoin.ts'
import { locateOwnParcels } from './send-parcel.ts'

/**
 * The time for which we keep asking for blocks that a member reports as `gone`, in network delays
 * per member.
 */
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
  // A committee that was replaced long ago must not halt us with a second end of a past epoch.
  if (link.header.configuration < configuration - 1) return 'wrongContext'
  const violation = checkEpochLink(link, shard, buildReplicaTrust(replica.parameters))
  // mutant: unchecked-link
  if (violation !== null) return violation
  if (known !== null || link.mark.previous !== base.hash) {
    replica.halt(`epoch ${known === null ? ended - 1 : ended} has a second end`, [link.certificate])
    return null
  }
  acceptCertificate(replica, link.certificate)
  replica.budgets.waive()
  adoptEpochLink(replica, link)
  return null
}

/**
 * Asks a member that is in a later epoch for our epoch's link. It does so even if we have the link,
 * because the answer also tells us when the blocks that we still lack are pruned.
 */
export function askForEpochLink(replica: Replica, member: number): void {
  const pauseMs = 5 * replica.parameters.timing.networkDelayMs
  if (replica.handover.requests.take(replica.nowMs, pauseMs, member))
    replica.send([member], 'sync', { kind: 'fetchLink' })
}

/**
 * Handles a member's report that it has pruned our epoch, and asks the host for a snapshot after f
 * + 1 reports, since one of them is honest. After a reconfiguration as few as f honest members hear
 * us, but the link proves that the next epoch exists. Then one report is enough, once the others
 * have had time to send the blocks.
 */
export function onEpochPruned(replica: Replica, from: number): void {
  const { handover, parameters, nowMs } = replica
  const { link } = handover
  const isBehind = link !== null && replica.final.deliveredHeight < link.header.height
  const isLastEpoch = isBehind && isReconfiguring(link)
  // The members will repeat the report. A join now would continue an unchecked log in a later
  // epoch.
  if (isLastEpoch ? resolveNextSeat(replica, link) !== 'ours' : replica.logCheck.isPending) return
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
export function tryBeginNextEpoch(replica: Replica): void {
  const { link } = replica.handover
  const { isPending } = replica.logCheck
  if (link === null || !prepareHandover(replica, link)) return
  // mutant: early-handover
  if (replica.final.deliveredHeight < link.header.height) return
  if (replica.tip.hash !== blockHashOf(link.header))
    return replica.halt(`epoch ${link.header.epoch} ends on a second chain`, [link.certificate])
  const { inNext, acknowledged } = replica.finalOrdering
  const start = { link, inNext, acknowledged }
  const unordered = listUnorderedOwnBatches(replica)
  const records = buildEpochStartRecords(replica, start)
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
      locateOwnParcels(replica, entry)
      // mutant: late-renewal
      replica.logBatch(entry)
    }
  }
  shareLink(replica, link)
  enterView(replica, link.header.view + 1, 'commit')
  // mutant: check-ends-early
  if (isPending) beginStaleLogCheck(replica)
}

/**
 * Returns whether we may begin the next epoch, and leaves if our seat is taken. We then do not wait
 * for blocks, since the remaining members no longer hear us. A pending log check delays every
 * handover except one to another committee, where it begins anew, because too few of the old
 * members may be left to answer.
 */
function prepareHandover(replica: Replica, link: EpochLink): boolean {
  const seat = resolveNextSeat(replica, link)
  if (seat === 'taken' && replica.handover.leave()) {
    shareLink(replica, link)
    replica.emit({ kind: 'leave', link })
  }
  // mutant: check-in-old-committee
  return seat === 'ours' && (!replica.logCheck.isPending || isReconfiguring(link))
}

/**
 * Builds the group of records that begins an epoch's part of the log. No later record refers to an
 * earlier one, so the group repeats the activation record, our unordered batches (signed for the
 * new epoch), and our shares of a running draw.
 */
export function buildEpochStartRecords(replica: Replica, start: EpochStart): readonly LogRecord[] {
  const { networkId, shard, self } = replica.parameters
  const epoch = start.link.header.epoch + 1
  const first = { kind: 'epochStart', ...start } as const
  // mutant: pruned-share
  const shares = [...replica.shares.held.values()]
  if (findFirstVotingEpoch(replica) === null) return [first, ...shares]
  // A log that may be an old copy signs nothing.
  const unordered = replica.logCheck.isPending ? [] : listUnorderedOwnBatches(replica)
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

/**
 * Sends the epoch link to all members on the stream of the votes, so that it precedes the next
 * epoch's proposals. In a large committee only the next two proposers do.
 */
function shareLink(replica: Replica, link: EpochLink): void {
  const { size, self, isLarge } = replica.parameters
  const isEarlyProposer = [1, 2].some((turn) => proposerOf(link.header.view + turn, size) === self)
  if (!isLarge || isEarlyProposer) replica.send('all', 'consensus', { kind: 'link', link })
}
