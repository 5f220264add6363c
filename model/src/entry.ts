import { hash } from 'node:crypto'
import {
  type Effect,
  type Input,
  ownBatchCapacity,
  parcelCapacity,
  type Replica,
  type Uplink,
} from '@shardnet/protocol/consensus'
import type { EventQueue } from '@shardnet/protocol/memory'
import { copyHash, type Hash, joinBytes, must } from '@shardnet/protocol/primitives'
import {
  ADDRESS_BYTES,
  arenaOf,
  encodeTransfer,
  offsetOf,
  PAYEE_BYTES,
  SIGNATURE_BYTES,
  TRANSACTION_HEADER_BYTES,
  VALIDITY_HEIGHTS_MAX,
} from '@shardnet/protocol/wire'
import { AGE_GROWTH, blockDueAtMs, parcelDueAtMs, LEAD_MS } from '@shardnet/node/runtime'
import { COSTS } from './costs.ts'
import type { ShardContext } from './shard-context.ts'
import { ACCOUNTS_PER_SHARD, ROW_BYTES } from './genesis.ts'
import { writeSendTimeTag } from './tally.ts'

/** The encoded length of a simulated transfer in bytes. */
export const TRANSFER_BYTES = TRANSACTION_HEADER_BYTES + PAYEE_BYTES + SIGNATURE_BYTES

/** The validator that clients send to. */
interface EntryHost {
  readonly replica: Replica
  readonly queue: EventQueue
  readonly clientDelayMs: number
  /** Simulates checking `count` client signatures, and returns the time in ms at which it ends. */
  check(count: number): number
  at(atMs: number, run: () => void): void
  feed(input: Input, costMs: number): void
  readUplink(): Uplink | null
}

/** A transfer before it is encoded. All its copies have one nonce, so a block executes one. */
export interface Transfer {
  readonly scheduledMs: number
  /** The index of the receiving account among the accounts of all shards. */
  readonly payee: number
  /** The index of the paying account in this shard's account table. */
  readonly payer: number
  readonly nonce: number
}

/**
 * The count of numbers that store one queued transfer: its arrival time and the fields of
 * `Transfer`.
 */
const COLUMNS = 5

/**
 * The admission queue of one validator, which packs batches and parcels by the host's rules. It
 * refuses nothing, so under overload transfers wait here.
 */
export class Entry {
  readonly #context: ShardContext
  readonly #host: EntryHost
  readonly #batchCountMax: number
  /**
   * The transfers queued at an entry validator, as rows of numbers. Those from `#taken` on are in
   * no batch yet, and those before `#arrived` have reached the validator.
   */
  #waiting: number[] = []
  #taken = 0
  #arrived = 0
  /**
   * The number of queued transfers at which an entry validator wakes up to pack them, while clients
   * have sent fewer; otherwise 0.
   */
  #awaited = 0
  #checking = 0
  /** The number of this validator's batches that no executed block contains yet. */
  #underWay = 0
  /**
   * The digests of the validator's unexecuted batches that are in the log. Batches made of parcels
   * are not included.
   */
  readonly #logged = new Set<Hash>()
  /** Transactions sent to a proposer on the direct path that await an outcome, by parcel id. */
  readonly #parcels = new Map<number, Uint8Array>()
  #parcelsMade = 0
  #parcelAtMs = -Infinity
  /** Verified transfers that the direct path did not take. They go first into the next batch. */
  #returned: { readonly body: Uint8Array; readonly sinceMs: number }[] = []
  #packedForMs = -1
  #wakesAtMs = Infinity

  constructor(context: ShardContext, host: EntryHost) {
    this.#context = context
    this.#host = host
    this.#batchCountMax = Math.floor(context.plan.batchBytesMax / TRANSFER_BYTES)
  }

  /** Queues a transfer that a client sends at `sentMs`. */
  add(sentMs: number, { scheduledMs, payee, payer, nonce }: Transfer): void {
    const arrivesAtMs = sentMs + this.#host.clientDelayMs
    const rows = this.#waiting.push(arrivesAtMs, scheduledMs, payee, payer, nonce) / COLUMNS
    if (rows - this.#taken === this.#awaited) this.#wakeAt(arrivesAtMs)
  }

  onBatchLogged(digest: Hash): void {
    this.#logged.add(digest)
  }

  onBatchesExecuted(batches: readonly { readonly digest: Hash }[]): void {
    for (const { digest } of batches) if (this.#logged.delete(digest)) this.#underWay--
    this.tryPack()
  }

  onParcelEnded({ kind, id }: Extract<Effect, { kind: 'parcelOrdered' | 'parcelReturned' }>): void {
    const body = must(this.#parcels.get(id), 'a parcel ends once')
    this.#parcels.delete(id)
    if (kind === 'parcelOrdered') return
    this.#returned.push({ body, sinceMs: this.#host.queue.nowMs })
    this.#wakeAt(this.#host.queue.nowMs)
  }

  /** Packs waiting transfers as capacity allows: a parcel once due, a batch once full or due. */
  tryPack(): void {
    const { plan } = this.#context
    const { queue } = this.#host
    while ((this.#arrivalMsOf(this.#arrived) ?? Infinity) <= queue.nowMs) this.#arrived++
    while (ownBatchCapacity(this.#host.replica) > this.#checking) {
      const count = this.#arrived - this.#taken
      if (count === 0 && this.#returned.length === 0) return this.#wakeFor(1)
      if (this.#returned.length === 0 && this.#fitsParcel(count)) return this.#tryParcel(count)
      const firstMs = Math.min(
        this.#arrivalMsOf(this.#taken) ?? Infinity,
        this.#returned[0]?.sinceMs ?? Infinity,
      )
      const missing = this.#batchCountMax - count
      const dueMs = blockDueAtMs(this.#host.replica)
      const leavesMs = Math.max(
        firstMs + plan.batchAgeMs * AGE_GROWTH ** this.#underWay,
        dueMs + (this.#packedForMs === dueMs ? LEAD_MS : -LEAD_MS),
      )
      if (missing > 0 && leavesMs > queue.nowMs) {
        this.#wakeFor(this.#batchCountMax)
        return this.#wakeAt(leavesMs)
      }
      if (missing > 0) this.#packedForMs = dueMs
      this.#packBatch()
    }
  }

  #tryParcel(count: number): void {
    const dueMs = parcelDueAtMs(this.#host.replica, this.#parcelAtMs)
    if (dueMs > this.#host.queue.nowMs) this.#wakeAt(dueMs)
    else if (this.#checking === 0) this.#packParcel(count)
  }

  #fitsParcel(count: number): boolean {
    const { replica, queue } = this.#host
    return count * TRANSFER_BYTES <= parcelCapacity(replica, Math.floor(queue.nowMs))
  }

  #arrivalMsOf(row: number): number | undefined {
    return this.#waiting[row * COLUMNS]
  }

  /**
   * Schedules an entry validator's wake-up for the time at which a given number of transfers are
   * waiting to be packed.
   */
  #wakeFor(count: number): void {
    const atMs = this.#arrivalMsOf(this.#taken + count - 1)
    this.#awaited = atMs === undefined ? count : 0
    if (atMs !== undefined) this.#wakeAt(atMs)
  }

  #wakeAt(atMs: number): void {
    const { queue } = this.#host
    if (this.#wakesAtMs <= atMs) return
    this.#wakesAtMs = atMs
    // Node's timers have a resolution of 1 ms.
    this.#host.at(Math.max(queue.nowMs + 1, atMs), () => {
      if (this.#wakesAtMs !== atMs) return
      this.#wakesAtMs = Infinity
      this.tryPack()
    })
  }

  #packParcel(count: number): void {
    this.#parcelAtMs = this.#host.queue.nowMs
    const body = this.#take(count)
    this.#check(count, (costMs) => {
      if (ownBatchCapacity(this.#host.replica) > this.#checking && this.#fitsParcel(count)) {
        const id = this.#parcelsMade++
        this.#parcels.set(id, body)
        this.#host.feed({ kind: 'parcel', id, body, count }, costMs)
      } else this.#returned.push({ body, sinceMs: this.#host.queue.nowMs })
    })
  }

  #packBatch(): void {
    const bodies: Uint8Array[] = []
    let free = this.#batchCountMax
    for (const { body } of this.#returned) {
      if (body.length > free * TRANSFER_BYTES) break
      bodies.push(body)
      free -= body.length / TRANSFER_BYTES
    }
    this.#returned = this.#returned.slice(bodies.length)
    const fresh = this.#take(free)
    const body = bodies.length === 0 ? fresh : joinBytes([...bodies, fresh])
    // Only a real validator, which the calibration replays to, checks the hash of a whole body.
    const isReplayed = this.#context.genesis.signer.signTransfer !== undefined
    const hashed = isReplayed ? body : body.subarray(0, TRANSFER_BYTES)
    const bodyHash = hash('sha256', hashed, 'hex') as Hash
    const count = body.length / TRANSFER_BYTES
    this.#underWay++
    this.#check(fresh.length / TRANSFER_BYTES, (costMs) => {
      const packed = { body, bodyHash, count, uplink: this.#host.readUplink() }
      this.#host.feed({ kind: 'packed', ...packed }, costMs)
    })
  }

  /**
   * Simulates an entry validator's check of client signatures, then calls back with the CPU time of
   * admitting those transactions.
   */
  #check(count: number, onChecked: (costMs: number) => void): void {
    this.#checking++
    this.#host.at(this.#host.check(count), () => {
      this.#checking--
      onChecked(count * COSTS.admitTransactionMs)
      this.tryPack()
    })
  }

  /** Dequeues at most `countMax` of the oldest waiting transfers, and returns them encoded. */
  #take(countMax: number): Uint8Array {
    const count = Math.min(countMax, this.#arrived - this.#taken)
    const body = this.#encodeBody(this.#taken, count)
    this.#taken += count
    if (2 * COLUMNS * this.#taken >= this.#waiting.length) {
      this.#waiting = this.#waiting.slice(COLUMNS * this.#taken)
      this.#arrived -= this.#taken
      this.#taken = 0
    }
    return body
  }

  #encodeBody(first: number, count: number): Uint8Array {
    const { genesis, shard } = this.#context
    const accounts = genesis.accounts.map((rows) => arenaOf(rows).view)
    const own = must(accounts[shard], 'a shard has accounts')
    const { bytes, view } = arenaOf(Buffer.alloc(count * TRANSFER_BYTES, this.#template()))
    for (let i = 0; i < count; i++) {
      const at = i * TRANSFER_BYTES
      const row = (first + i) * COLUMNS
      const payer = (this.#waiting[row + 3] ?? 0) * ROW_BYTES
      const nonce = this.#waiting[row + 4] ?? 0
      const account = this.#waiting[row + 2] ?? 0
      const to = Math.floor(account / ACCOUNTS_PER_SHARD)
      const payee = (account % ACCOUNTS_PER_SHARD) * ROW_BYTES + 32
      const theirs = must(accounts[to], 'a shard has accounts')
      copyHash(view, at + offsetOf.payerKey, own, payer)
      copyHash(view, at + offsetOf.items, theirs, payee)
      view.setUint16(at + offsetOf.payerSlot, own.getUint16(payer + 32))
      view.setUint32(at + offsetOf.nonce + 4, nonce)
      writeSendTimeTag(
        view,
        at + TRANSFER_BYTES - SIGNATURE_BYTES,
        this.#waiting[row + 1] ?? 0,
        to !== shard,
      )
      genesis.signer.signTransfer?.(
        shard,
        payer / ROW_BYTES,
        bytes.subarray(at, at + TRANSFER_BYTES),
      )
    }
    return bytes
  }

  /** Encodes a transfer with a blank payer, nonce and payee. */
  #template(): Uint8Array {
    const { genesis, chain } = this.#context
    const nobody = new Uint8Array(ADDRESS_BYTES)
    return encodeTransfer({
      networkId: genesis.networkId,
      payerSlot: 0,
      payerKey: nobody,
      nonce: 0,
      validUntil: chain.ledger.height + VALIDITY_HEIGHTS_MAX,
      fee: 1,
      payees: [{ address: nobody, amount: 1 }],
      payload: new Uint8Array(0),
    })
  }
}
