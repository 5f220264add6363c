/**
 * Consensus within one shard: Simplex (Chan and Pass, TCC 2023) as a deterministic state machine.
 * The members of a committee have to agree on one chain while up to f of them lie and any of them
 * may crash. The faults of such a protocol show only in rare orders of messages and crashes, which
 * code that awaits sockets and disks cannot reproduce. So a replica does no I/O. `step` takes one
 * input (input.ts) with the time, changes the replica in place, and returns effects for its host to
 * run (effect.ts).
 *
 * A step first hands the input to its handler. Then `progress` tries the actions that the new state
 * may allow: finalizing and delivering blocks, ending the epoch, voting and proposing. Those rules
 * check their own conditions, so a block, its data and its certificates may arrive in any order.
 *
 * A vote, a proposal or a batch of our own is sent only when its log record is on disk, so that a
 * restart cannot make the replica contradict itself. A bad message of a peer must not throw;
 * violation.ts has the codes with which one is refused. The replica halts when it finds that safety
 * is violated.
 *
 * The rules are functions in rules/: enter-view.ts (R0, with the timeouts), propose.ts (R1),
 * prepare.ts (R2), commit.ts (R3), skip.ts (R4), certificate.ts (R5), finalize.ts (R6),
 * anti-entropy.ts (R7) and evidence.ts (R8). protocol/docs/consensus.md states them with the
 * argument for safety. Beside them, batches.ts spreads transactions, send-parcel.ts is the direct
 * path, ping.ts finds dead proposers, imports.ts takes messages of other shards, and epoch-end.ts
 * hands over to the next epoch. The state is in replica.ts and state/, shared constants are in
 * parameters.ts, and recovery.ts rebuilds a replica from its log.
 *
 * `ReplicaDriver` of node/src/runtime steps the replica of a validator, in a process and in the
 * simulator. `MemoryReplica` and the large-scale simulation call `step` without it.
 */
import { batchDigestOf } from '../wire/batch.ts'
import type { ImportReference } from '../wire/block.ts'
import { type PeerMessage, findMessageEpoch } from '../wire/peer-message.ts'
import type { Proposal } from '../wire/proposal.ts'
import type { Effect } from './effect.ts'
import type { Clock, Input, TimerName } from './input.ts'
import type { Replica } from './replica.ts'
import {
  reannounceOverdueData,
  announceToNextProposer,
  onBundleOffersDue,
} from './rules/announce.ts'
import { onTick, resendViewMessages } from './rules/anti-entropy.ts'
import {
  onBatch,
  onBatchAck,
  onBatchChecked,
  onBatchDurable,
  createOwnBatch,
  requestAnnouncedBatches,
} from './rules/batches.ts'
import { acceptCertificate } from './rules/certificate.ts'
import { onChunk } from './rules/chunks.ts'
import { tryCommitVotes } from './rules/commit.ts'
import { revealSharesOfFixedDraw, isDrawNear, onDrawShares, sendProposal } from './rules/draw.ts'
import { resendOverdueVote } from './rules/early-repair.ts'
import { enterView, noticeProposerWork } from './rules/enter-view.ts'
import {
  sendDueFetches,
  excludeFetchSource,
  onCertificates,
  serveCertificates,
  serveFromMemory,
} from './rules/fetch.ts'
import { extendFinalChain, deliverCommitted } from './rules/finalize.ts'
import {
  onRelayedBundle,
  onImport,
  onImportAck,
  onImportDurable,
  onImportQueueTimer,
  onBundleOffer,
  sendHeldImport,
} from './rules/imports.ts'
import {
  answerLastSigned,
  repeatLogCheckQuestion,
  beginStaleLogCheck,
  onLastSigned,
  onLogCheckTimer,
} from './rules/log-check.ts'
import { markMemberHeard, onPing, pingOrSkipLateProposer } from './rules/ping.ts'
import { tryPrepare } from './rules/prepare.ts'
import { hasKnownWork, tryPropose } from './rules/propose.ts'
import { checkNextFetchedBlocks, onBlocks } from './rules/range-sync.ts'
import { listAuthorChosenBatches, onParcel, onParcelChecked } from './rules/receive-parcel.ts'
import { onProposal } from './rules/receive-proposal.ts'
import { retryOmittedParcels, onOwnParcel, onParcelTimer } from './rules/send-parcel.ts'
import { onViewDeadline } from './rules/skip.ts'
import { onBlockAwaited, onAwake, trySleep, wakeAllAtStart, wakeProposer } from './rules/sleep.ts'
import { onPartialCertificate, onVoteTreeTimer } from './rules/tree-up.ts'
import { onOwnVoteDurable, onVote } from './rules/votes.ts'
import type { BlockEntry } from './state/block-tree.ts'
import { BYTES_PER_COST } from './state/peer-budgets.ts'
import type { AfterPersist } from './state/step-output.ts'
import {
  askForEpochLink,
  onEpochPruned,
  onEpochLink,
  tryBeginNextEpoch,
} from './rules/epoch-end.ts'
import { answerWhetherEpochOpen, askWhetherEpochOpen, onEpochOpen } from './rules/rejoin.ts'
import { NOTHING_NEW, type NothingNew, type RequestViolation, type Violation } from './violation.ts'

/**
 * Advances a replica by one input, by the rules of protocol/docs/consensus.md.
 *
 * It is deterministic and changes the replica in place. The host runs the effects in order, and may
 * step the next input before a `persist` has completed. A halted replica returns no effects.
 * @throws {Defect} if an invariant of the replica is broken. A bad message gives a `refused` note.
 * @example
 * const replica = recovery.finish()
 * for (const effect of step(replica, { kind: 'start' }, clock)) run(effect)
 */
export function step(replica: Replica, input: Input, clock: Clock): readonly Effect[] {
  if (replica.isHalted) return []
  replica.setClock(clock)
  // Do not charge this step's sender for the checks of earlier steps.
  replica.budgets.waive()
  const isStarting = input.kind === 'start' || replica.logCheck.isPending
  handle(replica, input)
  if (isStarting && !replica.logCheck.isPending) start(replica)
  progress(replica)
  // mutant: vote-before-disk
  return replica.output.take()
}

function handle(replica: Replica, input: Input): void {
  switch (input.kind) {
    case 'start':
      replica.setNonce(input.nonce ?? null)
      if (input.isLogNewest !== true) beginStaleLogCheck(replica)
      return
    case 'message':
      receive(replica, input.from, input.message)
      return repeatLogCheckQuestion(replica, input.from)
    case 'undecodable': {
      const cost = 1 + input.bytes / BYTES_PER_COST
      return replica.budgets.add(input.from, input.kind, cost, replica.nowMs)
    }
    case 'disconnected':
      return replica.detector.expect(input.from, replica.nowMs)
    case 'awaited':
      return onBlockAwaited(replica)
    case 'configured':
      if (input.link !== undefined) onEpochLink(replica, input.link)
      return
    case 'disk':
      return replica.setDiskLevel(input.level)
    case 'foreignImport':
      return refuse(
        replica,
        -1,
        'foreignImport',
        onRelayedBundle(replica, input.from, input.bundle),
      )
    case 'timer':
      if (replica.output.isCurrent(input.name, input.sequence)) onTimer(replica, input.name)
      return
    case 'paced':
      replica.pacemaker.setStretch(input.stretch)
      return
    case 'persisted':
      for (const after of replica.output.takeFollowUps(input.id)) onDurable(replica, after)
      return
    case 'batchChecked':
      return onBatchChecked(replica, input.digest, input.verdict)
    case 'packed':
      replica.load.setUplink(input.uplink ?? null)
      return void createOwnBatch(replica, input)
    case 'parcel':
      return onOwnParcel(replica, input)
    case 'parcelChecked':
      return onParcelChecked(replica, input, input.verdict)
    case 'executed':
      replica.execution.add(input.height, input.roots, input.hasDeliveries)
      revealSharesOfFixedDraw(replica, input)
      if (input.hasDeadlines || input.hasDeliveries || isDrawNear(replica, input))
        onBlockAwaited(replica)
      for (const batch of listAuthorChosenBatches(replica, input)) replica.standing.note(batch)
      return
  }
}

function onTimer(replica: Replica, name: TimerName): void {
  if (name === 'logCheck') return onLogCheckTimer(replica)
  // `start` sets both timers again when the log check ends.
  if (replica.logCheck.isPending && (name === 'view' || name === 'tick')) return
  if (name === 'view') return onViewDeadline(replica)
  if (name === 'tick') {
    wakeProposer(replica)
    return onTick(replica)
  }
  if (name === 'repeat') return resendOverdueVote(replica)
  if (name === 'range') return checkNextFetchedBlocks(replica)
  if (name === 'tree') return onVoteTreeTimer(replica)
  if (name === 'parcel') return onParcelTimer(replica)
  if (name === 'acks') return replica.heldAcks.onDue()
  if (name === 'imports') return onImportQueueTimer(replica)
  if (name === 'ping') return replica.detector.onTimer()
  if (name === 'offers') return onBundleOffersDue(replica)
  replica.pacemaker.onProposalDue()
}

/**
 * Enters the first view, or the one that the log ends in, and counts and resends our logged votes.
 */
function start(replica: Replica): void {
  if (replica.canVote) replica.emit({ kind: 'note', note: { kind: 'logConfirmed' } })
  enterView(replica, replica.view, 'start')
  for (const own of [...replica.own.all.values()]) {
    for (const vote of [...own.durable.values()]) onOwnVoteDurable(replica, vote)
  }
  resendViewMessages(replica)
  reannounceOverdueData(replica, 'start')
  wakeAllAtStart(replica)
}

/** Handles a message, and charges its work to the sender whatever the verdict. */
function receive(replica: Replica, from: number, message: PeerMessage): void {
  const { budgets, nowMs } = replica
  const { kind } = message
  if (budgets.isOver(from, kind, nowMs)) return refuse(replica, from, kind, 'overBudget')
  const code = onMessage(replica, from, message)
  // mutant: unpaid-acceptance
  budgets.chargeMessage(from, message, nowMs)
  if (code !== NOTHING_NEW) refuse(replica, from, kind, code)
}

function refuse(
  replica: Replica,
  from: number,
  message: PeerMessage['kind'] | 'foreignImport',
  code: Violation | null,
): void {
  if (code !== null) replica.emit({ kind: 'note', note: { kind: 'refused', from, message, code } })
}

/** The result of handling a peer message: the reason for refusing it, NOTHING_NEW, or null. */
type Outcome = Violation | NothingNew | null

function onMessage(replica: Replica, from: number, message: PeerMessage): Outcome {
  // mutant: open-in-any-epoch
  const epoch = findMessageEpoch(message) ?? replica.parameters.epoch
  if (message.kind === 'vote') replica.logCheck.onVote([from], epoch, message.vote)
  // mutant: vote-of-any-epoch
  if (epoch !== replica.parameters.epoch) return onOtherEpoch(replica, from, message, epoch)
  const outcome = dispatch(replica, from, message)
  if (isSignOfLife(replica, from, message)) markMemberHeard(replica, from)
  return outcome
}

/**
 * Whether a message shows that its sender is alive and in a current view, rather than catching up.
 */
function isSignOfLife({ view }: Replica, from: number, message: PeerMessage): boolean {
  if (message.kind === 'vote')
    return message.vote.kind === 'prepare' && message.vote.view + 1 >= view
  if (message.kind !== 'proposal') return message.kind === 'pong'
  const { header } = message.proposal
  return header.proposer === from && header.view + 1 >= view
}

function dispatch(replica: Replica, from: number, message: PeerMessage): Outcome {
  switch (message.kind) {
    case 'link':
      return onEpochLink(replica, message.link)
    case 'gone':
      onEpochPruned(replica, from)
      return null
    case 'askEpochOpen':
      answerWhetherEpochOpen(replica, from, message.nonce)
      return null
    case 'epochOpen':
      onEpochOpen(replica, from, message.nonce)
      return null
    case 'share':
    case 'revealedShares':
      return onDrawShares(replica, from, message)
    case 'awake':
      return onAwake(replica, from, message.view)
    case 'ping':
      return onPing(replica, from, message.view)
    case 'pong':
      replica.detector.roundTrips.onPong(from, replica.nowMs)
      return null
    case 'askLastSigned':
      answerLastSigned(replica, from, message.nonce)
      return null
    case 'lastSigned':
      onLastSigned(replica, from, message)
      return null
    case 'fetchLink':
    case 'fetchState':
    case 'state':
      return NOTHING_NEW
    case 'proposal':
      return onProposal(replica, from, message.proposal)
    case 'vote':
      return onVote(replica, from, message.vote)
    case 'partial':
      return onPartialCertificate(replica, from, message.partial)
    case 'certificate':
      return acceptCertificate(replica, message.certificate) ? null : 'badCertificate'
    case 'batch':
      return onBatch(replica, from, message.signed, message.body)
    case 'chunk':
      return onChunk(replica, from, message.chunk)
    case 'parcel':
      return onParcel(replica, from, message)
    case 'batchAck':
      return onBatchAck(replica, from, message)
    case 'acks':
      return onAcks(replica, from, message)
    case 'import':
      return onImport(replica, from, message.bundle)
    case 'importAck':
      return onOfferingAck(replica, from, message.reference)
    case 'certificates':
      return onCertificates(replica, message.certificates)
    case 'blocks':
      return onBlocks(replica, from, message)
    case 'fetchCertificates':
    case 'fetchBatch':
    case 'fetchImport':
    case 'fetchProposal':
    case 'fetchBlocks':
      return serve(replica, from, message)
  }
}

function onOfferingAck(replica: Replica, from: number, reference: ImportReference) {
  return onImportAck(replica, from, reference) ?? onBundleOffer(replica, from, reference)
}

/**
 * Handles a list of a member's acknowledgements of batches and bundles one by one, and stops at the
 * first refusal.
 */
function onAcks(
  replica: Replica,
  from: number,
  { batches, imports }: Extract<PeerMessage, { kind: 'acks' }>,
): Violation | null {
  let code: Violation | null = null
  for (const ack of batches) code ??= onBatchAck(replica, from, ack)
  for (const reference of imports) code ??= onImportAck(replica, from, reference)
  // A member that was cut off lists the batches that never reached us.
  if (replica.detector.takeReturn(from)) requestAnnouncedBatches(replica)
  return code
}

/** Handles a message of another epoch, which shows whether we or the sender are behind. */
function onOtherEpoch(
  replica: Replica,
  from: number,
  message: PeerMessage,
  epoch: number,
): NothingNew {
  // A member can announce such a batch in our epoch, and then it is a wrong answer.
  if (message.kind === 'batch')
    excludeFetchSource(replica, batchDigestOf(message.signed.header), from, 'wrongContext')
  if (epoch > replica.parameters.epoch) askForEpochLink(replica, from)
  else if (message.kind === 'fetchLink')
    replica.emit({ kind: 'serve', to: from, request: { kind: 'link', epoch } })
  return NOTHING_NEW
}

type FetchMessage = Extract<
  PeerMessage,
  { kind: 'fetchCertificates' | 'fetchBatch' | 'fetchImport' | 'fetchProposal' | 'fetchBlocks' }
>

function serve(replica: Replica, to: number, message: FetchMessage): RequestViolation | null {
  switch (message.kind) {
    case 'fetchCertificates':
      serveCertificates(replica, to, message.first, message.last)
      return null
    case 'fetchBatch':
      replica.emit({ kind: 'serve', to, request: { kind: 'batch', digest: message.digest } })
      return null
    case 'fetchImport':
      if (sendHeldImport(replica, to, message.digest)) return null
      replica.emit({ kind: 'serve', to, request: { kind: 'import', digest: message.digest } })
      return null
    case 'fetchBlocks':
      // The genesis block, of height 0, is in nobody's log.
      if (message.fromHeight < 1) return 'badHeight'
      replica.emit({
        kind: 'serve',
        to,
        request: { kind: 'blocks', fromHeight: message.fromHeight },
      })
      return null
    case 'fetchProposal': {
      const entry = replica.blocks.get(message.hash)
      if (entry?.proposal) answerWithBlock(replica, to, entry, entry.proposal)
      else replica.emit({ kind: 'serve', to, request: { kind: 'proposal', hash: message.hash } })
      return null
    }
  }
}

function answerWithBlock(
  replica: Replica,
  to: number,
  entry: BlockEntry,
  proposal: Proposal,
): void {
  // Withhold our own block until it is on disk: its hash can be guessed, and a crash would make us
  // forget that we signed it.
  if (proposal.header.proposer === replica.parameters.self && entry.isBeingLogged) return
  serveFromMemory(replica, to, entry.answers, { kind: 'proposal', proposal })
}

function onDurable(replica: Replica, after: AfterPersist): void {
  switch (after.kind) {
    case 'vote':
      return onOwnVoteDurable(replica, after.vote)
    case 'batch':
      return onBatchDurable(replica, after.digest)
    case 'import':
      return onImportDurable(replica, after.digest)
    case 'proposal': {
      const entry = replica.blocks.get(after.hash)
      if (!entry?.proposal) return
      entry.onDurable()
      const isOwn = entry.proposal.header.proposer === replica.parameters.self
      if (isOwn && entry.view > replica.committedView) sendProposal(replica, 'all', entry.proposal)
    }
  }
}

/**
 * Tries the actions that the new state may allow: finalize, deliver, vote, propose. Each is safe to
 * try at any time.
 */
function progress(replica: Replica): void {
  extendFinalChain(replica)
  deliverCommitted(replica)
  if (replica.isHalted) return
  tryBeginNextEpoch(replica)
  if (!replica.logCheck.isPending && replica.handover.link === null) {
    tryCommitVotes(replica)
    if (replica.proposerStats.workSinceMs === null && hasKnownWork(replica))
      noticeProposerWork(replica)
    retryOmittedParcels(replica)
    trySleep(replica)
    tryPropose(replica)
    tryPrepare(replica)
    pingOrSkipLateProposer(replica)
    // Again, so that the parcels that this block left out are sent before our vote.
    retryOmittedParcels(replica)
    announceToNextProposer(replica)
    askWhetherEpochOpen(replica)
  }
  if (replica.fetches.size + replica.hints.size > 0) sendDueFetches(replica)
}
