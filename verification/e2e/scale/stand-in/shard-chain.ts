import { hash } from 'node:crypto'
import { encodeServerFrame } from '@shardnet/node/client'
import { ByteWriter, type Hash } from '@shardnet/protocol/primitives'
import {
  type CommitEvent,
  resultCode,
  shardOfKey,
  SIGNATURE_BYTES,
  TAG_BYTES,
  TRANSACTION_HEADER_BYTES,
  writeCommitEvent,
} from '@shardnet/protocol/wire'

/** The frames in which validators report one block. */
export interface Block {
  readonly full: Uint8Array
  readonly digests: Uint8Array
}

/**
 * The blocks of one shard, without consensus, signatures or balances. A block orders the transfers
 * that have come since the last, executes each once, and credits those of other shards' blocks.
 */
export class ShardChain {
  /** The block of height h is at index h − 1. */
  readonly blocks: Block[] = []
  readonly pool: Uint8Array[] = []
  committed = 0
  madeAtMs = Date.now()
  isStalled = false
  readonly #shard: number
  readonly #all: readonly ShardChain[]
  readonly #executed = new Set<string>()
  /** The tags of the transfers that wait for their credit here, by the payer's shard. */
  readonly #inbox = new Map<number, Buffer[]>()

  constructor(shard: number, all: readonly ShardChain[]) {
    this.#shard = shard
    this.#all = all
  }

  makeBlock(): void {
    const height = this.blocks.length + 1
    const blockHash = hash('sha256', `${this.#shard}/${height}`) as Hash
    const credits = [...this.#inbox].map(([source, tags]) => {
      return { source, first: 0, count: tags.length, tags: Buffer.concat(tags) }
    })
    this.#inbox.clear()
    this.madeAtMs = Date.now()
    const writer = new ByteWriter()
    writeCommitEvent(writer, {
      shard: this.#shard,
      height,
      view: height,
      blockHash,
      timeMs: this.madeAtMs,
      configuration: 0,
      batches: this.pool.length === 0 ? [] : [this.#execute(this.pool.splice(0), height)],
      credits,
      forfeits: new Uint8Array(0),
      decisions: [],
    })
    const event = writer.finish()
    const digest = hash('sha256', event) as Hash
    this.blocks.push({
      full: encodeServerFrame({ kind: 'event', event }),
      digests: encodeServerFrame({ kind: 'eventDigest', height, blockHash, digest }),
    })
  }

  #execute(transfers: readonly Uint8Array[], sequence: number): CommitEvent['batches'][number] {
    const tags: Buffer[] = []
    const results = transfers.map((bytes) => {
      const tag = Buffer.from(bytes.subarray(-SIGNATURE_BYTES, TAG_BYTES - SIGNATURE_BYTES))
      tags.push(tag)
      if (this.#executed.has(tag.toString('hex'))) return resultCode.stale
      this.#executed.add(tag.toString('hex'))
      this.committed += 1
      const payee = bytes.subarray(TRANSACTION_HEADER_BYTES)
      const other = this.#all[shardOfKey(payee, this.#all.length)]
      if (other !== undefined && other !== this) other.#inbox.getOrInsert(this.#shard, []).push(tag)
      return resultCode.ok
    })
    return {
      author: 0,
      sequence,
      count: tags.length,
      tags: Buffer.concat(tags),
      results: Uint8Array.from(results),
      reads: new Uint8Array(0),
    }
  }
}
