import { must, type Hash } from '@shardnet/protocol/primitives'
import type { PackedBatch } from './packed-batch.ts'

/** Transactions of our clients in a batch, from its transaction `index` on. */
export interface Placed {
  readonly packed: PackedBatch
  readonly index: number
}

/**
 * The batches and parcels that the replica has, until a block has executed them. Clients are
 * answered from here: when their batch is on our disk, or their parcel in a final block.
 */
export class UnderWay {
  /** Batches that are not yet on disk, in order. */
  readonly #unlogged: PackedBatch[] = []
  /** Batches on disk, by digest. */
  readonly #logged = new Map<Hash, PackedBatch>()
  /** Parcels that no final block has, by number. */
  readonly #parcels = new Map<number, PackedBatch>()
  /** The others, by the digest of a proposer's batch. */
  readonly #ordered = new Map<Hash, readonly Placed[]>()
  #nextParcel = 1

  get batchCount(): number {
    return this.#unlogged.length + this.#logged.size
  }

  addBatch(packed: PackedBatch): void {
    this.#unlogged.push(packed)
  }

  /** Returns its number. */
  addParcel(packed: PackedBatch): number {
    this.#parcels.set(this.#nextParcel, packed)
    return this.#nextParcel++
  }

  /** Our next batch is on disk, or one that `replaces` a batch of an epoch that ended. */
  onBatchLogged(digest: Hash, replaces: Hash | null): void {
    const packed = replaces === null ? this.#unlogged.shift() : this.#logged.get(replaces)
    if (packed === undefined) return
    this.#logged.set(digest, packed)
    if (replaces === null) acknowledge(packed)
    else this.#logged.delete(replaces)
  }

  onParcelOrdered(id: number, digest: Hash, index: number): void {
    const packed = this.takeParcel(id)
    this.#ordered.set(digest, [...(this.#ordered.get(digest) ?? []), { packed, index }])
    acknowledge(packed)
  }

  takeParcel(id: number): PackedBatch {
    const packed = must(this.#parcels.get(id), 'a parcel ends once')
    this.#parcels.delete(id)
    return packed
  }

  /** Forgets and returns what an executed batch of any author has of ours. */
  takeExecuted(digest: Hash): readonly Placed[] {
    const own = this.#logged.get(digest)
    const parcels = this.#ordered.get(digest) ?? []
    this.#logged.delete(digest)
    this.#ordered.delete(digest)
    return own === undefined ? parcels : [{ packed: own, index: 0 }, ...parcels]
  }
}

function acknowledge({ awaited }: PackedBatch): void {
  for (const { listener, reference, count } of awaited) listener.onAcknowledged(reference, count)
}
