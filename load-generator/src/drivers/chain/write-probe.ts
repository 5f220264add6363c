import { setTimeout as delay } from 'node:timers/promises'
import { awaitAnswerBriefly } from './catch-up.ts'
import type { Chain, Source } from './chain.ts'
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
  readonly #chain: Chain
  readonly #source: Source
  readonly #endpoints: readonly Endpoint[]
  readonly #ids = new Set<string>()
  /** The height of the last block that has none of the writes; null until a node has answered. */
  #height: number | null = null
  #dueMs = 0

  /** Creates a probe for a chain's nodes; null if its transactions need a funded account. */
  static open(chain: Chain, endpoints: readonly Endpoint[]): WriteProbe | null {
    const source = chain.openSource?.(AFTER_LOAD)
    return source === undefined ? null : new WriteProbe(chain, source, endpoints)
  }

  private constructor(chain: Chain, source: Source, endpoints: readonly Endpoint[]) {
    this.#chain = chain
    this.#source = source
    this.#endpoints = endpoints
  }

  /** Returns whether a write came into a block before `mayWait` returned false. */
  async commit(mayWait: () => boolean): Promise<boolean> {
    for (; ; await delay(POLL_MS)) {
      if (await this.#readNewBlocks()) return true
      if (!mayWait()) return false
      if (this.#height !== null && performance.now() >= this.#dueMs) await this.#write()
    }
  }

  async #write(): Promise<void> {
    const endpoint = this.#endpoints[this.#ids.size % this.#endpoints.length]
    const transaction = this.#source.next()
    if (endpoint === undefined || transaction === null) return
    this.#ids.add(transaction.id)
    const answers = await awaitAnswerBriefly(this.#chain.submit(endpoint, [transaction]))
    const isAccepted = !(answers instanceof RpcError) && answers[0]?.kind === 'accepted'
    if (isAccepted) this.#dueMs = performance.now() + PATIENCE_MS
  }

  /** Reads the unread blocks of the node that has the most. Returns whether one has a write. */
  async #readNewBlocks(): Promise<boolean> {
    const reads = this.#endpoints.map(async (endpoint) => {
      const head = await awaitAnswerBriefly(this.#chain.head(endpoint))
      return head instanceof RpcError ? [] : [{ endpoint, head }]
    })
    const [best] = (await Promise.all(reads)).flat().sort((a, b) => b.head - a.head)
    if (best === undefined) return false
    for (this.#height ??= best.head; this.#height < best.head; this.#height++) {
      const ids = await awaitAnswerBriefly(this.#readIds(best.endpoint, this.#height + 1))
      if (ids instanceof RpcError) return false
      if (ids.some((id) => this.#ids.has(id))) return true
    }
    return false
  }

  async #readIds(endpoint: Endpoint, height: number): Promise<readonly string[]> {
    const headers = await this.#chain.headers(endpoint, [height])
    return (await this.#chain.outcomes(endpoint, headers)).flat().map(({ id }) => id)
  }
}
