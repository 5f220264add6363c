/**
 * Batch dissemination. If blocks carried their transactions, the uplink of one proposer would limit
 * the whole shard. So members send their clients' transactions ahead as the authors of batches, and
 * proposals order their digests, as in Narwhal (Danezis et al., EuroSys 2022). Unlike in Narwhal,
 * acknowledgements are unsigned, and the prepare certificate proves availability.
 *
 * `createOwnBatch` gives a body the author's next sequence number, signs it and logs it. It is sent
 * only when it is on disk, since a forgotten number would be used twice. It travels whole or in
 * chunks (chunks.ts). A receiver checks the header and the author's signature, and has its host
 * check the body; batch-quota.ts limits the batches that it takes before a block names them.
 * Acknowledgements (announce.ts) let a proposer choose batches that a quorum has logged
 * (choose-batches.ts). The direct path (send-parcel.ts) saves the wait for them.
 *
 * Only checked bytes are logged. A body that does not match its hash counts against the member that
 * sent it, while a matching but invalid one marks its author as faulty. A received batch that its
 * author's disk allowance does not cover is logged only with a block that names it. Fetches that
 * rest only on acknowledgements have a queue of their own, so that false claims cannot displace the
 * requests that a vote waits for.
 */
import { must } from '../../primitives/errors.ts'
import { bytesOfHash, type Hash } from '../../primitives/hash.ts'
import {
  batchDigestOf,
  type BatchHeader,
  encodeBatchHeader,
  type SignedBatchHeader,
} from '../../wire/batch.ts'
import type { VoteEvidence } from '../../wire/log-record.ts'
import { TRANSACTION_HEADER_BYTES } from '../../wire/transaction.ts'
import { findChunkCarrier, chooseChunkCode, encodeChunks } from '../chunk-code.ts'
import type { BatchVerdict } from '../input.ts'
import type { BatchAck } from '../../wire/peer-message.ts'
import type { Replica } from '../replica.ts'
import type { BatchEntry } from '../state/batch-pool.ts'
import { AGGREGATE_COST } from '../state/signature-checks.ts'
import type { BatchHeaderViolation, BatchViolation } from '../violation.ts'
import { announceBatch } from './announce.ts'
import {
  checkBatchAdmission,
  isInBatchWindow,
  readLastOrderedBatchNumber,
  countOwnBatchSlots,
} from './batch-quota.ts'
import { isPeerSignatureValid } from './check-signature.ts'
import { requestOvertakenBatches } from './early-repair.ts'
import { recordEvidence } from './evidence.ts'
import { excludeFetchSource } from './fetch.ts'
import { locateOwnParcels } from './send-parcel.ts'
import { stopSigning } from './sign.ts'

/**
 * Returns the number of further batches that the host may pack now. While parcels are pending, one
 * place is reserved for the batch that a step may make of them.
 */
export function ownBatchCapacity(replica: Replica): number {
  return Math.max(0, countOwnBatchSlots(replica) - (replica.direct.isEmpty ? 0 : 1))
}

/**
 * Handles a pushed or fetched batch. Checks the header, then the author's signature; the host
 * checks the body.
 */
export function onBatch(
  replica: Replica,
  from: number,
  signed: SignedBatchHeader,
  body: Uint8Array,
): BatchViolation | null {
  const { author, sequence, length } = signed.header
  const digest = batchDigestOf(signed.header)
  const violation =
    checkBatchHeader(replica, signed.header) ?? (body.length === length ? null : 'wrongLength')
  if (violation !== null) return excludeFetchSource(replica, digest, from, violation)
  if (from === author) replica.transit.onArrived(author, sequence, replica.nowMs)
  const isKnown = replica.batches.get(digest) !== undefined
  if (!isKnown) {
    const reference = { kind: 'batch', author, sequence, length, digest } as const
    const refusal = replica.fetches.isWanted(reference)
      ? null
      : checkBatchAdmission(replica, reference)
    if (refusal === 'outOfWindow') return excludeFetchSource(replica, digest, from, refusal)
    // A second batch is evidence, and one with our signature tells that our log is incomplete.
    const isOwn = author === replica.parameters.self
    if (refusal !== null && refusal !== 'secondBatch' && !isOwn) return refusal
    if (!isPeerSignatureValid(replica, author, bytesOfHash(digest), signed.signature))
      return excludeFetchSource(replica, digest, from, 'badSignature')
    // We hold all our unordered batches, so this one was made in a run that the log does not know,
    // or by another process.
    if (isOwn) stopSigning(replica)
    recordSecondBatch(replica, digest, signed)
    if (refusal !== null) return refusal
    replica.budgets.waive()
    replica.batches.ensure(digest, signed).receive(body, from)
    replica.emit({ kind: 'checkBatch', signed, digest, body })
  }
  if (from === author) replica.batchAcks.add(author, sequence, digest, from)
  return null
}

/**
 * Checks a batch header's network, shard, epoch, author and size. Returns the violation, or null.
 */
export function checkBatchHeader(
  replica: Replica,
  header: BatchHeader,
): BatchHeaderViolation | null {
  const { networkId, shard, epoch, size, batchBytesMax } = replica.parameters
  if (header.networkId !== networkId || header.shard !== shard || header.epoch !== epoch)
    return 'wrongContext'
  if (header.author >= size || header.sequence < 1) return 'unknownAuthor'
  if (header.length > batchBytesMax || header.count < 1) return 'wrongSize'
  return header.count * TRANSACTION_HEADER_BYTES > header.length ? 'wrongSize' : null
}

/** Records the evidence if we have another batch of this author with this sequence. */
function recordSecondBatch(replica: Replica, digest: Hash, signed: SignedBatchHeader): void {
  const { author, sequence } = signed.header
  const toEvidence = ({ header, signature }: SignedBatchHeader): VoteEvidence => {
    return {
      kind: 'batch',
      value: batchDigestOf(header),
      signature,
      header: encodeBatchHeader(header),
    }
  }
  const others = replica.batches.digestsAt(author, sequence).filter((other) => other !== digest)
  for (const other of others) {
    const first = must(replica.batches.get(other), 'a digest at a place has an entry').signed
    recordEvidence(
      replica,
      { validator: author, view: sequence },
      toEvidence(first),
      toEvidence(signed),
    )
  }
}

/**
 * Handles the host's verdict on a batch's body. Only checked bytes are ever logged, so "in the log"
 * means "valid". A wrong body proves nothing about the batch: the search for it continues, without
 * the member that sent the body. A check for which there was no capacity proves nothing about
 * anybody.
 */
export function onBatchChecked(
  replica: Replica,
  digest: Hash,
  verdict: BatchVerdict | 'unchecked',
): void {
  const entry = replica.batches.get(digest)
  if (entry === undefined || entry.status !== 'checking') return
  // mutant: unchecked-is-defect
  if (verdict === 'unchecked') return replica.batches.remove(digest)
  if (verdict === 'badBody') {
    replica.batches.remove(digest)
    replica.budgets.add(entry.bodyFrom, 'batch', AGGREGATE_COST, replica.nowMs)
    return noteBadBatch(
      replica,
      entry.bodyFrom,
      excludeFetchSource(replica, digest, entry.bodyFrom, verdict),
    )
  }
  for (const queue of [replica.fetches, replica.hints]) queue.settle(digest)
  if (verdict === 'valid') locateOwnParcels(replica, entry)
  if (verdict === 'valid' && checkBatchAdmission(replica, entry) === null) {
    replica.diskShares.chargeAuthor(entry.reference)
    return replica.logBatch(entry)
  }
  replica.batches.keepForView(entry, replica.view)
  // mutant: logged-when-named
  if (verdict === 'valid') return entry.hold()
  entry.refuse()
  replica.evidence.markFaulty(entry.author)
  noteBadBatch(replica, entry.author, verdict)
}

function noteBadBatch(replica: Replica, from: number, code: BatchViolation): void {
  replica.emit({ kind: 'note', note: { kind: 'refused', from, message: 'batch', code } })
}

/**
 * Handles a batch that has reached our disk: acknowledges it, or sends it to all members if it is
 * our own.
 */
export function onBatchDurable(replica: Replica, digest: Hash): void {
  const entry = replica.batches.get(digest)
  if (entry === undefined) return
  const { self } = replica.parameters
  entry.onDurable(entry.author === self)
  replica.batchAcks.add(entry.author, entry.sequence, digest, self)
  entry.announcements.begin(replica.nowMs)
  replica.load.count(entry.signed.header.length, entry.author === self, replica.nowMs)
  if (entry.author === self && entry.bodyFrom === self) {
    sendOwnBatch(replica, entry)
    if (!entry.isDirect) replica.emit({ kind: 'batchLogged', digest, replaces: entry.replaces })
  } else if (!isProposedByAuthor(replica, entry)) announceBatch(replica, entry)
  requestOvertakenBatches(replica, entry)
}

/** Whether the batch's author has proposed it; our vote then replaces the acknowledgement. */
function isProposedByAuthor({ tree, blocks }: Replica, { author, digest }: BatchEntry): boolean {
  return tree.ofView.values().some((hash) => {
    const proposal = blocks.get(hash)?.proposal
    if (proposal?.header.proposer !== author) return false
    return proposal.body.batches.some((batch) => batch.digest === digest)
  })
}

/**
 * Records a member's acknowledgement that a batch is on its disk. Only proposers act on it, so the
 * authenticated channel is proof enough.
 */
export function onBatchAck(
  replica: Replica,
  from: number,
  ack: BatchAck,
): BatchHeaderViolation | null {
  if (ack.author >= replica.parameters.size) return 'unknownAuthor'
  // mutant: endless-announcements-1
  if (!isInBatchWindow(replica, ack.author, ack.sequence)) return null
  replica.batchAcks.add(ack.author, ack.sequence, ack.digest, from)
  if (ack.digest === replica.direct.spread.timed) endSpreadIfHeld(replica, ack)
  return null
}

/** Ends the measurement of how long our own batch takes to reach a quorum, once it has. */
function endSpreadIfHeld(replica: Replica, { author, sequence, digest }: BatchAck): void {
  const holders = replica.batchAcks.listAnnouncers(author, sequence, digest)
  if (holders.length >= replica.parameters.quorum) replica.direct.spread.end(replica.nowMs)
}

/**
 * Requests batches that never arrived and that we would take, from members that announced them:
 * when their author is one of these (an author can only spoil its own sequence), or when there are
 * f + 1 of them, one of whom is honest. A batch that got a chunk within 4Δ is still on its way,
 * and so is one that is no later than its author's last. Called on the tick.
 */
export function requestAnnouncedBatches(replica: Replica): void {
  const { faultyMax, timing } = replica.parameters
  const sinceMs = replica.nowMs - 4 * timing.networkDelayMs
  const arriving = replica.chunks.unfinished().filter(({ grewAtMs }) => grewAtMs > sinceMs)
  const onTheWay = new Set(arriving.map(({ digest }) => digest))
  for (const { lane: author, place: sequence, digest, members } of replica.batchAcks.announced()) {
    const isLikely = members.length > faultyMax || members.includes(author)
    if (!isLikely || replica.batches.get(digest) !== undefined || onTheWay.has(digest)) continue
    const reference = { kind: 'acknowledged', author, sequence, digest } as const
    // mutant: wanted-refused-1
    if (checkBatchAdmission(replica, reference) !== null) continue
    if (replica.transit.isOverdue(author, sequence, replica.nowMs, 2 * timing.viewTimeoutMs))
      replica.hints.want(reference, members)
  }
}

/**
 * Turns a body of checked client transactions into our next batch: numbers, signs and logs it. It
 * is sent once it is on disk.
 */
export function createOwnBatch(
  replica: Replica,
  packed: {
    readonly body: Uint8Array
    readonly bodyHash: Hash
    readonly count: number
    readonly isDirect?: true
  },
): BatchEntry {
  const { networkId, shard, epoch, self, timing } = replica.parameters
  const header: BatchHeader = {
    networkId,
    shard,
    epoch,
    author: self,
    sequence: replica.batches.takeOwnNext(),
    count: packed.count,
    length: packed.body.length,
    bodyHash: packed.bodyHash,
  }
  const entry = replica.batches.ensure(batchDigestOf(header), signBatch(replica, header))
  entry.receive(packed.body, self)
  if (packed.isDirect) entry.markDirect()
  const pauseMs = timing.blockIntervalMs * replica.pacemaker.stretch
  replica.direct.onOwnBatch(entry, pauseMs, replica.nowMs)
  replica.logBatch(entry)
  locateOwnParcels(replica, entry)
  return entry
}

export function signBatch({ parameters }: Replica, header: BatchHeader): SignedBatchHeader {
  return { header, signature: parameters.crypto.signPeer(bytesOfHash(batchDigestOf(header))) }
}

/** Returns this voter's batches that no final block has ordered, by sequence. */
export function listUnorderedOwnBatches(replica: Replica): readonly BatchEntry[] {
  const { self } = replica.parameters
  if (!replica.canVote) return []
  const ordered = readLastOrderedBatchNumber(replica, self)
  return [...replica.batches.entries()].filter(
    ({ author, sequence }) => author === self && sequence > ordered,
  )
}

/**
 * Sends a batch of our own that is on our disk: whole to all, or a chunk to each member that
 * forwards one.
 */
function sendOwnBatch(replica: Replica, { signed, body, isDirect }: BatchEntry): void {
  // On the stream of the proposal that follows, so that no member finds it missing.
  if (isDirect) return replica.send('all', 'consensus', { kind: 'batch', signed, body })
  const { coder, crypto, self, timing } = replica.parameters
  const code = chooseChunkCode(replica.parameters, body.length)
  if (!coder || !code || !replica.load.areChunksFaster(code, body.length, timing.networkDelayMs))
    return replica.send('all', 'data', { kind: 'batch', signed, body })
  for (const [index, chunk] of encodeChunks({ coder, crypto }, code, { signed, body }).entries())
    replica.send([findChunkCarrier(code, self, index)], 'data', { kind: 'chunk', chunk })
  replica.emit({ kind: 'note', note: { kind: 'coded', outcome: 'sent' } })
}
