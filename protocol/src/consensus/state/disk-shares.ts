import type { Hash } from '../../primitives/hash.ts'
import type { BatchReference, BlockBody, ImportReference } from '../../wire/block.ts'
import { BLOCK_BYTES_TARGET, type ReplicaParameters, UNORDERED_BATCHES_MAX } from '../parameters.ts'
import { loggedBytesOf } from './epoch-progress.ts'

/** What the records of a full block take beside their transactions and messages. */
const BLOCK_OVERHEAD_BYTES = 131_072

/**
 * An author's disk allowance: the most bytes of its unordered batches that a validator logs unasked
 * in one epoch. It equals `UNORDERED_BATCHES_MAX` full batches.
 */
export function authorAllowanceOf(batchBytesMax: number): number {
  return UNORDERED_BATCHES_MAX * loggedBytesOf({ length: batchBytesMax })
}

/**
 * A proposer's disk allowance: the most bytes of unordered batches and bundles that its logged
 * blocks may name in one epoch. It equals the longest block of an honest proposer.
 */
export function proposerAllowanceOf(batchBytesMax: number): number {
  return BLOCK_BYTES_TARGET + batchBytesMax + BLOCK_OVERHEAD_BYTES
}

type Item = BatchReference | ImportReference

/** Unordered bytes by the member that is charged for them; several may be charged for one item. */
class Accounts {
  readonly #payers = new Map<Hash, { readonly member: number; readonly bytes: number }[]>()
  readonly #totals = new Map<number, number>()

  totalOf(member: number): number {
    return this.#totals.get(member) ?? 0
  }

  /** What a charge would add. */
  dueOf(member: number, item: Item): number {
    const isPaid = this.#payers.get(item.digest)?.some((payer) => payer.member === member)
    return isPaid === true ? 0 : loggedBytesOf(item)
  }

  charge(member: number, item: Item): void {
    const bytes = this.dueOf(member, item)
    if (bytes === 0) return
    this.#payers.set(item.digest, [...(this.#payers.get(item.digest) ?? []), { member, bytes }])
    this.#totals.set(member, this.totalOf(member) + bytes)
  }

  refund(digest: Hash): void {
    for (const { member, bytes } of this.#payers.get(digest) ?? []) {
      const total = this.totalOf(member) - bytes
      if (total === 0) this.#totals.delete(member)
      else this.#totals.set(member, total)
    }
    this.#payers.delete(digest)
  }
}

/**
 * Who pays for each byte in this epoch's part of the log until a final block orders it. An epoch
 * closes by ordered bytes, so these allowances bound the rest of the part.
 *
 * A proposer pays for all that its block names, also for what was on our disk before. So it knows
 * the most that any voter has charged it, and an honest one never exceeds its allowance.
 */
export class DiskShares {
  readonly #authors = new Accounts()
  #proposers = new Accounts()
  readonly #parameters: ReplicaParameters

  constructor(parameters: ReplicaParameters) {
    this.#parameters = parameters
  }

  /** Whether the allowance of an author has space for one more batch. */
  hasSpaceForAuthor(author: number): boolean {
    const { batchBytesMax } = this.#parameters
    const bytes = this.#authors.totalOf(author) + loggedBytesOf({ length: batchBytesMax })
    return bytes <= authorAllowanceOf(batchBytesMax)
  }

  chargeAuthor(batch: BatchReference): void {
    this.#authors.charge(batch.author, batch)
  }

  /** Whether the allowance of a proposer has space for all that a body names. */
  hasSpaceForProposer(proposer: number, body: BlockBody): boolean {
    let bytes = 0
    for (const item of itemsOf(body)) bytes += this.#proposers.dueOf(proposer, item)
    return bytes <= this.#spaceOf(proposer)
  }

  /** What fits a proposer's allowance of a body: of each source and author, a first part. */
  fitting(proposer: number, body: BlockBody): BlockBody {
    if (this.hasSpaceForProposer(proposer, body)) return body
    let space = this.#spaceOf(proposer)
    const ended = new Set<string>()
    const take = (item: Item, lane: string): boolean => {
      const bytes = this.#proposers.dueOf(proposer, item)
      if (bytes > space) ended.add(lane)
      if (ended.has(lane)) return false
      space -= bytes
      return true
    }
    return {
      imports: body.imports.filter((item) => take(item, `source ${item.source}`)),
      batches: body.batches.filter((item) => take(item, `author ${item.author}`)),
    }
  }

  chargeProposer(proposer: number, body: BlockBody): void {
    for (const item of itemsOf(body)) this.#proposers.charge(proposer, item)
  }

  /** A block is final: the epoch counts what it names. */
  onFinal(body: BlockBody, height: number): void {
    for (const { digest } of itemsOf(body)) {
      this.#authors.refund(digest)
      this.#proposers.refund(digest)
    }
    // Honest proposers lose bytes in skipped views too, and no new epoch would give them back.
    if (this.#parameters.epochLimits.epochBlocks === 0 && height % 4_096 === 0)
      this.#proposers = new Accounts()
  }

  #spaceOf(proposer: number): number {
    const { faultyMax, batchBytesMax } = this.#parameters
    if (faultyMax === 0) return Infinity
    return Math.max(0, proposerAllowanceOf(batchBytesMax) - this.#proposers.totalOf(proposer))
  }
}

function itemsOf({ imports, batches }: BlockBody): readonly Item[] {
  return imports.length === 0 ? batches : [...imports, ...batches]
}
