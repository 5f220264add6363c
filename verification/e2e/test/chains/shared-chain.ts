import { EvmNode } from '@shardnet/bench/peers'
import { Agent, request } from 'node:http'
import { json } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'

const POLL_MS = 25

/** A JSON-RPC call. */
export interface Call {
  readonly id?: number
  readonly method: string
  readonly params: readonly string[]
}

/** The answer to a call. */
export interface Answer {
  readonly result?: object | string | null | undefined
  readonly error?: { readonly code: number; readonly message: string }
}

/** A transaction of a block. */
export interface Mined {
  readonly height: number
  readonly from: string
  readonly to: string | null
  readonly isSuccess: boolean
}

interface Receipt extends Pick<Mined, 'from' | 'to'> {
  readonly status: string
}

/**
 * An anvil that many loads share, and the record of its blocks. To be cheap, it polls the head for
 * all of them, and sends the calls of one turn of the event loop as one batch.
 */
export class SharedChain implements AsyncDisposable {
  /** The newest block that is in `mined`. */
  head = 0
  readonly mined: Mined[] = []
  readonly #node: EvmNode
  readonly #agent = new Agent({ keepAlive: true })
  readonly #following: Promise<void>
  #queue: { readonly call: object; readonly resolve: (answer: Answer) => void }[] = []
  #isClosed = false

  static async start(signal: AbortSignal): Promise<SharedChain> {
    return new SharedChain(await EvmNode.start('anvil', '--block-time 1 --base-fee 1000', signal))
  }

  private constructor(node: EvmNode) {
    this.#node = node
    this.#following = this.#follow()
  }

  call(method: string, params: readonly unknown[]): Promise<Answer> {
    if (this.#queue.length === 0) setImmediate(() => void this.#flush())
    const call = { jsonrpc: '2.0', id: this.#queue.length, method, params }
    return new Promise((resolve) => void this.#queue.push({ call, resolve }))
  }

  async balanceOf(address: string): Promise<bigint> {
    return BigInt(await this.#node.call('eth_getBalance', address, 'latest'))
  }

  /** Resolves when so many more blocks are recorded. */
  async blocks(count: number): Promise<void> {
    for (const height = this.head + count; this.head < height && !this.#isClosed;)
      await delay(POLL_MS)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true
    await this.#following
    this.#agent.destroy()
    this.#node[Symbol.dispose]()
  }

  async #follow(): Promise<void> {
    for (; !this.#isClosed; await delay(POLL_MS)) {
      const { result: newest } = await this.call('eth_blockNumber', [])
      // All at once, or on a busy machine the record would fall further and further behind.
      const heights = Array.from(
        { length: Number(newest) - this.head },
        (_, i) => this.head + 1 + i,
      )
      const asked = heights.map((height) =>
        this.call('eth_getBlockReceipts', [`0x${height.toString(16)}`]),
      )
      for (const { result } of await Promise.all(asked)) {
        if (!Array.isArray(result)) break
        const height = ++this.head
        for (const { from, to, status } of result as Receipt[])
          this.mined.push({ height, from, to, isSuccess: status === '0x1' })
      }
    }
  }

  async #flush(): Promise<void> {
    const queue = this.#queue
    this.#queue = []
    const options = {
      method: 'POST',
      agent: this.#agent,
      headers: { 'content-type': 'application/json' },
    }
    const answers = await new Promise((resolve, reject) => {
      request(this.#node.url, options, (response) => resolve(json(response)))
        .on('error', reject)
        .end(JSON.stringify(queue.map(({ call }) => call)))
    }).catch((error: unknown) => (this.#isClosed ? [] : Promise.reject(error)))
    for (const { id, ...answer } of answers as (Answer & { id: number })[])
      queue[id]?.resolve(answer)
  }
}
