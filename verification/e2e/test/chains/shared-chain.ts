import { EvmNode } from '@shardnet/bench/peers'
import { Agent, request } from 'node:http'
import { json } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { VirtualClock } from './virtual-clock.ts'

const BLOCK_MS = 1_000
/** The step of the clock. A timer that is due within a step runs at its end. */
const TICK_MS = 25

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
 * An anvil that many loads share, with a record of its blocks. It runs the process on a
 * {@link VirtualClock}, and mines a block for each second of that clock. The calls of one turn of
 * the event loop go to anvil as one batch, which saves processor time.
 */
export class SharedChain implements AsyncDisposable {
  /** The height of the newest block. */
  head = 0
  /** When the newest block was mined, by `performance.now`. */
  minedMs = 0
  /** The transactions of all blocks. */
  readonly mined: Mined[] = []
  readonly #node: EvmNode
  readonly #agent = new Agent({ keepAlive: true })
  readonly #running: Promise<void>
  #queue: { readonly call: object; readonly resolve: (answer: Answer) => void }[] = []
  #isClosed = false

  static async start(signal: AbortSignal): Promise<SharedChain> {
    return new SharedChain(await EvmNode.start('anvil', '--no-mining --base-fee 1000', signal))
  }

  private constructor(node: EvmNode) {
    this.#node = node
    this.#running = this.#run()
  }

  call(method: string, params: readonly unknown[]): Promise<Answer> {
    if (this.#queue.length === 0) setImmediate(() => void this.#flush())
    const call = { jsonrpc: '2.0', id: this.#queue.length, method, params }
    return new Promise((resolve) => void this.#queue.push({ call, resolve }))
  }

  async balanceOf(address: string): Promise<bigint> {
    return BigInt((await this.call('eth_getBalance', [address, 'latest'])).result as string)
  }

  /** Resolves when `count` more blocks are mined. */
  async blocks(count: number): Promise<void> {
    for (const height = this.head + count; this.head < height;) await delay(TICK_MS)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true
    await this.#running
    this.#agent.destroy()
    this.#node[Symbol.dispose]()
  }

  async #run(): Promise<void> {
    using clock = new VirtualClock()
    while (!this.#isClosed) {
      for (let ms = 0; ms < BLOCK_MS && !this.#isClosed; ms += TICK_MS) await clock.advance(TICK_MS)
      await this.call('evm_mine', [])
      const { result } = await this.call('eth_getBlockReceipts', ['latest'])
      this.head += 1
      this.minedMs = performance.now()
      for (const { from, to, status } of result as Receipt[])
        this.mined.push({ height: this.head, from, to, isSuccess: status === '0x1' })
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
    })
    for (const { id, ...answer } of answers as (Answer & { id: number })[])
      queue[id]?.resolve(answer)
  }
}
