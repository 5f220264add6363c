/**
 * Admits clients' transactions, and packs them into this validator's batches, or at light load into
 * parcels for the proposer's batch. Checking a signature is the expensive step, and clients can
 * send more than a shard executes. A queue of fixed length would hold a second's work on one
 * machine and a minute's on another, and clients resend transactions that wait too long to a second
 * validator, which doubles the work. So the capacity follows the measured pace
 * (admission-limit.ts), and the excess is refused unchecked, with a time to retry
 * (retry-schedule.ts).
 *
 * `Runtime.submit` calls `submit`, which checks the form at once, and the payer and nonce against
 * the executed state (payer-admission.ts, or envelope-admission.ts for Ethereum transactions).
 * Transactions then wait in a queue that connections share (check-queue.ts), until their signatures
 * are checked many at a time (signature-check.ts). Only a valid signature reserves its payer's
 * nonce (pending-nonces.ts), since anybody can name a payer. A request of the network's owner is
 * checked at once (owner-requests.ts), and gets a batch of its own.
 *
 * Other batches gather (packed-batch.ts) until full, or until old enough with the next block near.
 * A batch leaves when the replica has room. A client gets its acknowledgement once the batch is
 * on our disk, or the parcel is in a final block (under-way.ts). Execution frees the nonce, unless
 * the transaction came too early for its nonce and is packed again.
 *
 * The batches and parcels of other members take another way, through batch-checker.ts.
 */
import { hash } from 'node:crypto'
import { refusalCode, type RefusalCode } from '@shardnet/client/rpc'
import type { Effect } from '@shardnet/protocol/consensus'
import { bytesOfHash, type Hash } from '@shardnet/protocol/primitives'
import {
  resultCode,
  arenaOf,
  checkTransactionForm,
  isStopped,
  offsetOf,
  readTransactionLength,
  type Arena,
} from '@shardnet/protocol/wire'
import type { ClientConnection, Submission, SubmitAnswer, SubmitListener } from './submission.ts'
import type { ClockPort, Timer } from '../ports.ts'
import { AdmissionLimit } from './admission-limit.ts'
import type { AdmissionOptions, AdmissionPorts } from './admission-ports.ts'
import type { CheckCapacity } from './check-queue.ts'
import { findEnvelopeRefusal, isEnvelope } from './envelope-admission.ts'
import { isOwnerRequest, OwnerRequests } from './owner-requests.ts'
import { type AwaitedRange, BatchPacker, type PackedBatch } from './packed-batch.ts'
import { PayerAdmission } from './payer-admission.ts'
import { PendingNonces } from './pending-nonces.ts'
import { SignatureCheck } from './signature-check.ts'
import { StayMeter } from './stay-meter.ts'
import {
  continuesTransactionRun,
  PLACE_BYTES,
  dropRefusedTransactions,
  computeAdmissionQueueCost,
  type UncheckedRun,
} from './unchecked.ts'
import { UnderWay } from './under-way.ts'

/**
 * The factor by which the wait before packing a batch grows, for each own batch that is not
 * executed yet.
 */
export const AGE_GROWTH = 1.5

/**
 * Milliseconds by which a batch is sent before the next block is due, so that a quorum of slow
 * machines can check and log it in time.
 */
export const LEAD_MS = 100

/**
 * Capacity of the admission queue while the backlog of unexecuted own batches is full: enough for
 * clients to take turns. With more, transactions would wait until their clients send copies to
 * other validators.
 */
const PLACES_BEHIND_BACKLOG = 256

export class AdmissionQueue {
  readonly #options: AdmissionOptions
  readonly #ports: AdmissionPorts
  readonly #clock: ClockPort
  readonly #nonces: PendingNonces
  readonly #payers: PayerAdmission
  readonly #requests: OwnerRequests
  readonly #check: SignatureCheck
  readonly #packer: BatchPacker
  readonly #limit: AdmissionLimit
  /** The number of transactions that are checked and not yet in a batch. */
  #checked = 0
  #placesChecked = 0
  /** The due time of the block that our last batch was packed for. */
  #packedForMs = 0
  #ageTimer: Timer | null = null
  /**
   * Full batches that wait for the replica's capacity, in order; those with a request of the
   * testnet's owner come first.
   */
  readonly #sealed: PackedBatch[] = []
  readonly #underWay = new UnderWay()
  readonly #stays = { admission: new StayMeter(), batching: new StayMeter() }
  #isClosed = false

  constructor(options: AdmissionOptions, ports: AdmissionPorts) {
    this.#options = options
    this.#ports = ports
    this.#clock = ports.clock
    this.#nonces = new PendingNonces(ports.processor.tableHash)
    this.#payers = new PayerAdmission(ports)
    this.#requests = new OwnerRequests(options.networkId)
    this.#packer = new BatchPacker(options.batchBytesMax)
    this.#limit = new AdmissionLimit(options.pendingTransactionsMax)
    this.#check = new SignatureCheck(bytesOfHash(options.networkId), {
      clock: ports.clock,
      signatures: ports.signatures,
      evm: options.rules.evm,
      capacity: () => this.#placesFree(),
      neededInMs: () => this.#leavesInMs(),
      // The signature holds: only now the nonce is the payer's own.
      takeNonce: (view, offset) => this.#nonces.take(view, offset),
      accept: (run, bytes) => this.#accept(run, bytes),
      checked: (valid, invalid) => {
        ports.checked(valid, invalid)
        this.#meter()
        this.tryPack()
      },
      fatal: (error) => ports.fatal(error),
    })
  }

  /** Transactions taken from clients and not yet in a batch. */
  get pending(): number {
    const { waiting, checking } = this.#check.queue
    return waiting + checking + this.#checked
  }

  /**
   * The number of admission queue places and nonces that checked transactions hold; 0 once all of
   * them are executed.
   */
  get held(): number {
    return this.#placesChecked + this.#nonces.size
  }

  /** The milliseconds that all transactions so far have waited for their check, or to leave. */
  waitedMs(step: 'admission' | 'batching'): number {
    return this.#stays[step].totalMs(this.#clock.nowMs())
  }

  /** The number of our batches that no executed block has ordered. */
  get batchesWaiting(): number {
    return this.#underWay.batchCount
  }

  /**
   * Takes a client's transactions while there is capacity. It applies the static rules and checks
   * nonces at once; those that pass wait for their signature check.
   */
  submit(submission: Submission): SubmitAnswer {
    const { client, bytes, count, firstReference, listener } = submission
    const { queue } = this.#check
    const arena = arenaOf(bytes)
    let capacity = this.#isClosed ? 0 : queue.capacityFor(client, this.#capacity())
    // A stopped shard stores nothing, and BUSY would make the client come back.
    if (!this.#isClosed && isStopped(this.#ports.drain())) capacity = Infinity
    if (capacity > 0) this.#payers.read(arena)
    // At most one owner's request for each submission, since its signature is checked on this
    // thread.
    let mayRequest = !this.#isClosed
    const taken: UncheckedRun[] = []
    let run: (UncheckedRun & { count: number }) | null = null
    let start = 0
    let index = 0
    for (; index < count; index++) {
      const isRequest = isOwnerRequest(bytes, start)
      if (isRequest ? !mayRequest : capacity <= 0) break
      const length = readTransactionLength(arena, start)
      const reference = (firstReference + index) >>> 0
      const refusal = isRequest
        ? this.#takeRequest(bytes.subarray(start, start + length), listener, reference)
        : this.#findRefusal(arena, start, index)
      if (isRequest) mayRequest = false
      if (refusal !== null) listener.onRefused(reference, refusal)
      else if (!isRequest) {
        const places = computeAdmissionQueueCost(arena, start, length)
        if (run !== null && continuesTransactionRun(run, reference, length, places)) run.count++
        else taken.push((run = { submission, reference, start, length, places, count: 1 }))
        capacity -= places
      }
      start += length
    }
    for (const kept of dropRefusedTransactions(submission, taken)) queue.add(kept)
    this.#meter()
    this.tryCheck()
    if (index === count) return { kind: 'taken' }
    const left = count - index
    const retryAfterMs = this.#limit.refuse(client, left, this.pending, this.#clock.nowMs())
    return { kind: 'full', taken: index, retryAfterMs }
  }

  /**
   * Returns the number of further transactions of `length` bytes that a client can submit without
   * being refused for lack of capacity. It is at least 1 for a client that has no transaction
   * waiting for its check.
   */
  roomFor(client: ClientConnection, length: number): number {
    // Checked transactions will be in the backlog by the time that the client's arrive.
    const backlogFree = Math.max(0, this.#backlogFree() - this.#placesChecked)
    const places = Math.min(this.#limit.count, backlogFree + PLACES_BEHIND_BACKLOG)
    return Math.ceil(this.#check.queue.roomFor(client, places) / Math.ceil(length / PLACE_BYTES))
  }

  /** Schedules the check of waiting signatures; called for each submission and proposal. */
  tryCheck(): void {
    if (this.#check.queue.waiting === 0 || this.#ports.parcelCapacity() <= 0) this.#check.start()
    else this.#check.startAt(this.#ports.parcelDueAtMs(this.#check.urgentAtMs))
  }

  /** Records that our next batch is on disk, or one that `replaces` a batch of an ended epoch. */
  onBatchLogged(digest: Hash, replaces: Hash | null): void {
    this.#underWay.onBatchLogged(digest, replaces)
  }

  /**
   * Handles the end of our parcel: a final block has it, or it came back and goes into our next
   * batch.
   */
  onParcelEnded(end: Extract<Effect, { kind: 'parcelOrdered' | 'parcelReturned' }>): void {
    if (end.kind === 'parcelOrdered')
      return this.#underWay.onParcelOrdered(end.id, end.digest, end.index)
    const packed = this.#underWay.takeParcel(end.id)
    this.#makeSpace(packed.body.length, this.#clock.nowMs())
    this.#packer.addReturned(packed)
    for (const awaited of packed.awaited) this.#enter(awaited)
    this.#meter()
    // Parcels that come back in the same step share the batch.
    this.#clock.setTimer(0, () => this.tryPack())
  }

  /**
   * Handles an executed batch: frees the nonces that we hold for it, and packs again a payment that
   * came too early. Returns the age in milliseconds of our transactions in it; null if it has none.
   */
  onBatchExecuted(digest: Hash, results: Uint8Array): number | null {
    const placed = this.#underWay.takeExecuted(digest, this.#clock.nowMs())
    for (const { packed, index: first } of placed) {
      const arena = arenaOf(packed.body)
      for (let index = first, start = 0; index < first + packed.count; index++) {
        if (isOwnerRequest(packed.body, start)) this.#requests.release(packed.body)
        else if (results[index] === resultCode.ahead) this.#repack(arena, start)
        else this.#nonces.release(arena.view, start)
        start += readTransactionLength(arena, start)
      }
    }
    if (placed[0] === undefined) return null
    this.tryPack()
    return this.#clock.nowMs() - placed[0].packed.packedAtMs
  }

  /**
   * Packs batches that are full or old enough while the replica has capacity; called when any of
   * that may have changed.
   */
  tryPack(): void {
    if (this.#isClosed) return
    if (isStopped(this.#ports.drain())) this.#refuseWaiting()
    for (
      let packed = this.#sealed[0];
      packed !== undefined && this.#ports.capacity() > 0;
      packed = this.#sealed[0]
    ) {
      this.#sealed.shift()
      this.#sendBatch(packed)
    }
    if (this.#packer.count === 0 || this.#ports.capacity() <= 0) return
    const nowMs = this.#clock.nowMs()
    if (!this.#packer.hasReturned && this.#packer.byteLength <= this.#ports.parcelCapacity())
      return this.#sendParcel(this.#packer.take(nowMs))
    const ageMs = nowMs - this.#packer.firstAtMs
    // The more of our batches are under way, the longer the next one gathers: few large ones cost
    // everybody less than many small.
    const ageMinMs = this.#options.batchAgeMs * AGE_GROWTH ** this.batchesWaiting
    const waitMs = Math.max(ageMinMs - ageMs, this.#leavesInMs())
    if (waitMs <= 0) {
      this.#packedForMs = this.#ports.blockDueAtMs()
      return this.#sendBatch(this.#packer.take(nowMs))
    }
    // The wait shrinks as our batches are executed, so an earlier timer may be far too long.
    this.#ageTimer?.cancel()
    this.#ageTimer = this.#clock.setTimer(waitMs, () => this.tryPack())
  }

  /**
   * Returns the milliseconds until the next batch should leave for its block; 0 or less means now.
   * A batch that leaves long before its block misses the transactions that arrive meanwhile. One
   * block takes one batch of ours, unless it is late.
   */
  #leavesInMs(): number {
    const dueAtMs = this.#ports.blockDueAtMs()
    const leadMs = this.#packedForMs === dueAtMs ? -LEAD_MS : LEAD_MS
    return dueAtMs - leadMs - this.#clock.nowMs()
  }

  /**
   * Closes the admission queue, and drops transactions that were not packed; their clients never
   * got an acknowledgement.
   */
  close(): void {
    this.#isClosed = true
    this.#check.close()
    this.#ageTimer?.cancel()
  }

  #capacity(): CheckCapacity {
    const backlogFree = Math.max(0, this.#backlogFree())
    const placesShared = this.#limit.count
    // mutant: fixed-admission-2
    const places = Math.min(placesShared, backlogFree + PLACES_BEHIND_BACKLOG)
    const { pendingTransactionsMax: placesMax } = this.#options
    return { places, placesShared, placesMax, placesChecked: places - this.#placesFree() }
  }

  /**
   * The admission queue's free capacity, in places, for transactions whose signatures are checked.
   */
  #placesFree(): number {
    return Math.min(this.#limit.count, this.#backlogFree()) - this.#placesChecked
  }

  /**
   * The number of further transactions that fit into the backlog of unexecuted own batches. The
   * replica's own limit would be a minute's work of a slow machine.
   */
  #backlogFree(): number {
    // A stopped shard must reach the waiting transactions, in order to refuse them.
    if (isStopped(this.#ports.drain())) return Infinity
    return this.#underWay.capacityWithin(this.#options.backlogMsMax)
  }

  /**
   * Checks a transaction's form, payer and nonce, and returns its refusal code or null.
   * @param index the transaction's index among those whose payers were read last.
   */
  #findRefusal(arena: Arena, offset: number, index: number): RefusalCode | null {
    const form = checkTransactionForm(arena, offset, this.#options.rules)
    if (typeof form === 'string') return refusalCode[form]
    if (isStopped(this.#ports.drain())) return refusalCode.RESHARDING
    // The genesis makes every transfer fit a batch, but a lock may be 652 bytes longer.
    if (form > this.#options.batchBytesMax) return refusalCode.TOO_LARGE
    const refusal = isEnvelope(arena, offset)
      ? findEnvelopeRefusal(arena, offset, this.#ports.readCell)
      : this.#payers.findRefusal(arena, offset, index)
    return refusal ?? (this.#nonces.isTaken(arena.view, offset) ? refusalCode.NONCE_TAKEN : null)
  }

  /**
   * Admits a request of the testnet's owner in a batch of its own, which is the next to leave; or
   * returns its refusal code.
   */
  #takeRequest(bytes: Uint8Array, listener: SubmitListener, reference: number): RefusalCode | null {
    const form = checkTransactionForm(arenaOf(bytes), 0, this.#options.rules)
    if (typeof form === 'string') return refusalCode[form]
    const refusal = this.#requests.take(bytes, this.#ports)
    if (refusal !== null) return refusal
    const awaited = [{ listener, reference, count: 1, places: 0 }]
    const packed = {
      body: new Uint8Array(bytes),
      count: 1,
      awaited,
      packedAtMs: this.#clock.nowMs(),
      hasReturned: false,
    }
    const behind = this.#sealed.findLastIndex(({ body }) => isOwnerRequest(body, 0))
    this.#sealed.splice(behind + 1, 0, packed)
    this.#checked += 1
    this.tryPack()
    return null
  }

  /**
   * Refuses the waiting transactions of a stopped shard, which would only end STOPPED, in blocks
   * that the drain waits for. A returned parcel stays, since it may be executed already, and a
   * refusal would deny that.
   */
  #refuseWaiting(): void {
    if (this.#packer.count > 0) this.#sealed.push(this.#packer.take(this.#clock.nowMs()))
    const last = this.#sealed.findLastIndex((it) => it.hasReturned || isOwnerRequest(it.body, 0))
    for (const packed of this.#sealed.splice(last + 1)) {
      const arena = arenaOf(packed.body)
      for (let at = 0; at < packed.body.length; at += readTransactionLength(arena, at))
        this.#nonces.release(arena.view, at)
      this.#leave(packed)
      for (const { listener, reference, count } of packed.awaited)
        for (let i = 0; i < count; i++) listener.onRefused(reference + i, refusalCode.RESHARDING)
    }
  }

  /** Packs a run of checked transactions. Those that do not fit begin the next batch. */
  #accept(run: UncheckedRun, bytes: Uint8Array): void {
    const { submission, length } = run
    const nowMs = this.#clock.nowMs()
    for (let from = 0; from < run.count;) {
      this.#makeSpace(length, nowMs)
      const count = Math.min(run.count - from, Math.floor(this.#packer.freeBytes / length))
      const reference = run.reference + from
      const places = count * run.places
      const awaited = { listener: submission.listener, reference, count, places }
      this.#packer.add(bytes.subarray(from * length, (from + count) * length), awaited, nowMs)
      this.#enter(awaited)
      from += count
    }
  }

  #makeSpace(bytes: number, nowMs: number): void {
    if (this.#packer.freeBytes < bytes) this.#sealed.push(this.#packer.take(nowMs))
  }

  #enter({ count, places }: AwaitedRange): void {
    this.#checked += count
    this.#placesChecked += places
  }

  /**
   * Frees the admission queue's capacity that a batch took; returns how many of its transactions
   * took some.
   */
  #leave({ awaited }: PackedBatch): number {
    const left = awaited.reduce((sum, each) => sum + each.count, 0)
    for (const { places } of awaited) this.#placesChecked -= places
    this.#checked -= left
    this.#meter()
    return left
  }

  #meter(): void {
    const nowMs = this.#clock.nowMs()
    this.#stays.admission.set(this.pending - this.#checked, nowMs)
    this.#stays.batching.set(this.#checked, nowMs)
  }

  #sendBatch(packed: PackedBatch): void {
    const { body, count } = packed
    this.#limit.onLeft(this.#leave(packed), this.#clock.nowMs(), this.pending === 0)
    this.#underWay.addBatch(packed, this.#clock.nowMs())
    this.#ports.pack({ body, bodyHash: hash('sha256', body, 'hex') as Hash, count })
  }

  #sendParcel(packed: PackedBatch): void {
    const { body, count } = packed
    this.#limit.onLeft(this.#leave(packed), this.#clock.nowMs(), this.pending === 0)
    this.#ports.sendParcel({ id: this.#underWay.addParcel(packed), body, count })
  }

  #repack(arena: Arena, offset: number): void {
    const validUntil = arena.view.getUint32(offset + offsetOf.validUntil)
    // An envelope never expires, so it could go round for ever. Its client sends it again.
    if (validUntil <= this.#ports.executedHeight() || isEnvelope(arena, offset))
      return this.#nonces.release(arena.view, offset)
    const length = readTransactionLength(arena, offset)
    const nowMs = this.#clock.nowMs()
    this.#makeSpace(length, nowMs)
    this.#packer.add(arena.bytes.subarray(offset, offset + length), null, nowMs)
  }
}
