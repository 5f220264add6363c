import type { SubmitListener } from './submission.ts'

/** Transactions of a batch whose client waits for the answer, by their consecutive references. */
export interface Awaited {
  readonly listener: SubmitListener
  readonly reference: number
  readonly count: number
  /** What they take of the admission queue's capacity. */
  readonly places: number
}

/** Checked client transactions that go into one batch. */
export interface PackedBatch {
  readonly body: Uint8Array
  readonly count: number
  /** Without transactions that are packed again: their clients have their answers already. */
  readonly awaited: readonly Awaited[]
  readonly packedAtMs: number
  /** It holds a parcel that came back, which a proposer may have put into a block all the same. */
  readonly hasReturned: boolean
}

/** Gathers transactions until a batch is full or old enough. */
export class BatchPacker {
  readonly #bytesMax: number
  #body: Uint8Array
  #length = 0
  #count = 0
  #awaited: Awaited[] = []
  #firstAtMs = 0
  #hasReturned = false

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
    this.#body = new Uint8Array(Math.min(bytesMax, 65_536))
  }

  get count(): number {
    return this.#count
  }

  /** Monotonic milliseconds at which the oldest transaction came. */
  get firstAtMs(): number {
    return this.#firstAtMs
  }

  /** Whether it holds a parcel that came back, and so has to become a batch. */
  get hasReturned(): boolean {
    return this.#hasReturned
  }

  get byteLength(): number {
    return this.#length
  }

  get freeBytes(): number {
    return this.#bytesMax - this.#length
  }

  /** @param awaited null for one transaction that is packed again. */
  add(transactions: Uint8Array, awaited: Awaited | null, nowMs: number): void {
    if (this.#count === 0) this.#firstAtMs = nowMs
    this.#append(transactions, awaited?.count ?? 1)
    if (awaited !== null) this.#awaited.push(awaited)
  }

  /** Takes a parcel back, which is as old as it was. */
  addReturned({ body, count, awaited, packedAtMs }: PackedBatch): void {
    this.#firstAtMs = this.#count === 0 ? packedAtMs : Math.min(this.#firstAtMs, packedAtMs)
    this.#append(body, count)
    this.#awaited.push(...awaited)
    this.#hasReturned = true
  }

  /** What was gathered; the packer is empty afterwards. */
  take(nowMs: number): PackedBatch {
    const packed: PackedBatch = {
      body: this.#body.slice(0, this.#length),
      count: this.#count,
      awaited: this.#awaited,
      packedAtMs: nowMs,
      hasReturned: this.#hasReturned,
    }
    this.#length = 0
    this.#count = 0
    this.#awaited = []
    this.#hasReturned = false
    return packed
  }

  #append(transactions: Uint8Array, count: number): void {
    const end = this.#length + transactions.length
    if (end > this.#body.length) this.#grow(end)
    this.#body.set(transactions, this.#length)
    this.#length = end
    this.#count += count
  }

  #grow(needed: number): void {
    const grown = new Uint8Array(Math.min(this.#bytesMax, Math.max(needed, this.#body.length * 2)))
    grown.set(this.#body.subarray(0, this.#length))
    this.#body = grown
  }
}
