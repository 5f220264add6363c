import { must } from '@shardnet/protocol/primitives'
import { setTimeout as delay } from 'node:timers/promises'
import { BenchError } from '../bench-error.ts'
import { TRANSFER_BYTES } from '../load-settings.ts'
import { type Sample, takeSample } from '../window.ts'
import {
  type Chain,
  parseAcceptedCount,
  parseMempoolCount,
  withBlocks,
} from './cometbft-answers.ts'
import { callOf, type CometbftNetwork, post } from './cometbft-network.ts'
import type { Tuning } from './cometbft-settings.ts'

/** As many as the other side has accounts, so that both states stay as large as they begin. */
const KEYS = 10_000
/** Transactions in one request to one node: enough that HTTP costs neither end much. */
const CALLS_MAX = 250
const CALLS_MIN = 10
const POLL_EVERY_MS = 50
/** Blocks that CometBFT lists in one answer. */
const BLOCKS_MAX = 20

/** The transaction with this number, for the kvstore application: as long as a transfer. */
export function kvTransactionOf(number: number): Buffer {
  return Buffer.from(`${number % KEYS}=${number}`.padEnd(TRANSFER_BYTES, '.'))
}

/** The number of a transaction of `kvTransactionOf`. */
export function kvNumberOf(transaction: Buffer): number {
  return Number(/=(\d+)/.exec(transaction.toString('latin1'))?.[1])
}

/**
 * A closed loop on CometBFT: what a block commits is replaced at once, in equal parts at all nodes.
 * Transactions count when they stand in a committed block.
 */
export class CometbftLoad {
  readonly #network: CometbftNetwork
  readonly #tuning: Tuning
  readonly #signal: AbortSignal
  readonly #startMs = performance.now()
  #chain: Chain = { height: 1, committed: 0 }
  #made = 0
  #accepted = 0

  constructor(network: CometbftNetwork, tuning: Tuning, signal: AbortSignal) {
    this.#network = network
    this.#tuning = tuning
    this.#signal = signal
  }

  /**
   * Loads for so long after the construction; resolves with a sample for each reading of the chain.
   * @throws {BenchError} when a node does not answer, or refuses a transaction for its form.
   */
  async run(forMs: number): Promise<readonly Sample[]> {
    const [samples] = await Promise.all([this.#follow(forMs), this.#feed(forMs)])
    if (this.#chain.committed > this.#accepted)
      throw new BenchError('CometBFT committed transactions twice; its cache is too small')
    return samples
  }

  #elapsedMs(): number {
    return performance.now() - this.#startMs
  }

  async #follow(forMs: number): Promise<Sample[]> {
    const address = must(this.#network.rpcAddresses[0], 'a network has nodes')
    const samples: Sample[] = []
    while (this.#elapsedMs() < forMs) {
      // From the newest known block on: a range that begins above the chain is an error.
      const { height } = this.#chain
      const range = { minHeight: String(height), maxHeight: String(height + BLOCKS_MAX - 1) }
      const answer = await post(address, callOf('blockchain', range), this.#signal)
      this.#chain = withBlocks(this.#chain, answer)
      const progress = { elapsedMs: this.#elapsedMs(), committed: this.#chain.committed }
      samples.push(takeSample(this.#network.pids, progress))
      await delay(POLL_EVERY_MS, undefined, { signal: this.#signal })
    }
    return samples
  }

  async #feed(forMs: number): Promise<void> {
    const { rpcAddresses } = this.#network
    while (this.#elapsedMs() < forMs) {
      const count = Math.floor((await this.#capacity()) / rpcAddresses.length)
      if (count < CALLS_MIN) await delay(POLL_EVERY_MS, undefined, { signal: this.#signal })
      else await Promise.all(rpcAddresses.map((each) => this.#send(each, count)))
    }
  }

  /**
   * How many transactions may leave now. A block is stored before the mempools let go of it, and
   * refusing transactions would cost CometBFT time, so the mempools are asked as well.
   */
  async #capacity(): Promise<number> {
    const { rpcAddresses } = this.#network
    const missing = this.#tuning.inFlightMax - (this.#accepted - this.#chain.committed)
    if (missing < CALLS_MIN * rpcAddresses.length) return 0
    const answers = await Promise.all(
      rpcAddresses.map((each) => post(each, callOf('num_unconfirmed_txs'), this.#signal)),
    )
    const fullest = Math.max(...answers.map(parseMempoolCount))
    return Math.min(missing, this.#tuning.settings['mempool.size'] - fullest)
  }

  async #send(address: string, count: number): Promise<void> {
    for (let left = count; left > 0; left -= CALLS_MAX) {
      const calls = Array.from({ length: Math.min(left, CALLS_MAX) }, () =>
        callOf('broadcast_tx_async', { tx: kvTransactionOf(this.#made++).toString('base64') }),
      )
      const answer = await post(address, `[${calls.join(',')}]`, this.#signal)
      this.#accepted += parseAcceptedCount(answer)
    }
  }
}
