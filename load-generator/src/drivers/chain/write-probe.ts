import { must } from '@shardnet/protocol/primitives'
import { setTimeout as delay } from 'node:timers/promises'
import type { Spares } from '../../workload/profiles/chain-spec.ts'
import { awaitAnswerBriefly } from './catch-up.ts'
import type { Chain, Encoded } from './chain.ts'
import { type Endpoint, RpcError } from './endpoint.ts'

const POLL_MS = 100
/** The time for which an accepted write may be in no block, before another one follows. */
const PATIENCE_MS = 3_000
/** Makes a driver number the probe's writes from a billion on, so that none repeats the load's. */
const AFTER_LOAD = { index: 1_000_000_000, of: 1 }

/**
 * Shows that a chain still orders transactions after a load, which new blocks alone do not. It
 * writes to each node in turn until a block has one of its writes.
 */
export class WriteProbe {
  /** The height of the block that has one of the writes; null until that was read. */
  writtenHeight: number | null = null
  /** The new block that the probe could not read, with the error; null once it has been read. */
  unreadBlock: { readonly height: number; readonly problem: string } | null = null
  readonly #chain: Chain
  readonly #endpoints: readonly Endpoint[]
  readonly #next: (attempt: number) => Encoded | null | undefined
  /** The ids of the writes, each with whether a node has taken it. */
  readonly #ids = new Map<string, boolean>()
  /** The height of the last block that has none of the writes; null until a node has answered. */
  #height: number | null = null
  #attempts = 0
  #failedReads = 0
  #dueMs = 0

  /** Creates a probe for a chain's nodes; null if there is nothing to write. */
  static open(chain: Chain, endpoints: readonly Endpoint[], spares: Spares): WriteProbe | null {
    if (spares !== 'unsigned') {
      const repeat = (attempt: number) => spares[attempt % spares.length]
      return spares.length === 0 ? null : new WriteProbe(chain, endpoints, repeat)
    }
    const source = must(chain.openSource?.(AFTER_LOAD), 'the chain makes its own transactions')
    return new WriteProbe(chain, endpoints, () => source.next())
  }

  private constructor(
    chain: Chain,
    endpoints: readonly Endpoint[],
    next: (attempt: number) => Encoded | null | undefined,
  ) {
    this.#chain = chain
    this.#endpoints = endpoints
    this.#next = next
  }

  /** Returns whether a write came into a block before `mayWait` returned false. */
  async commit(mayWait: () => boolean): Promise<boolean> {
    for (; ; await delay(POLL_MS)) {
      if (await this.#readNewBlocks()) return true
      if (!mayWait()) return false
      if (this.#height === null || performance.now() < this.#dueMs) continue
      if (await this.#write()) return true
    }
  }

  /**
   * Submits a write. Returns whether a node says that an earlier copy has used its nonce, since a
   * reorganisation may have put that into a block at a height that was already read.
   */
  async #write(): Promise<boolean> {
    const endpoint = this.#endpoints[this.#attempts % this.#endpoints.length]
    const transaction = this.#next(this.#attempts++)
    if (endpoint === undefined || !transaction) return false
    const wasTaken = this.#ids.getOrInsert(transaction.id, false)
    const answers = await awaitAnswerBriefly(this.#chain.submit(endpoint, [transaction]))
    const kind = answers instanceof RpcError ? undefined : answers[0]?.kind
    if (kind === 'accepted' || kind === 'known') {
      this.#ids.set(transaction.id, true)
      this.#dueMs = performance.now() + PATIENCE_MS
    }
    return wasTaken && kind === 'nonceUsed'
  }

  /** Searches the chain's new blocks for the probe's transactions. Returns whether it found one. */
  async #readNewBlocks(): Promise<boolean> {
    const reads = this.#endpoints.map(async (endpoint) => {
      const head = await awaitAnswerBriefly(this.#chain.head(endpoint))
      return head instanceof RpcError ? [] : [{ endpoint, head }]
    })
    const nodes = (await Promise.all(reads)).flat().sort((a, b) => b.head - a.head)
    const [best] = nodes
    if (best === undefined) return false
    for (this.#height ??= best.head; this.#height < best.head; this.#height++) {
      const height = this.#height + 1
      // After a failed read, the next node that has the block is asked.
      const holders = nodes.filter(({ head }) => head >= height)
      const { endpoint } = holders[this.#failedReads % holders.length] ?? best
      const ids = await awaitAnswerBriefly(this.#readIds(endpoint, height))
      if (ids instanceof RpcError) {
        this.#failedReads++
        this.unreadBlock = { height, problem: ids.message }
        return false
      }
      this.unreadBlock = null
      if (!ids.some((id) => this.#ids.has(id))) continue
      this.writtenHeight = height
      return true
    }
    return false
  }

  async #readIds(endpoint: Endpoint, height: number): Promise<readonly string[]> {
    const headers = await this.#chain.headers(endpoint, [height])
    if (headers[0]?.ids !== undefined) return headers[0].ids
    return (await this.#chain.outcomes(endpoint, headers)).flat().map(({ id }) => id)
  }
}
