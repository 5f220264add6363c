import { setTimeout as delay } from 'node:timers/promises'
import type { LocalTestnet } from '@shardnet/cli/testing'
import { HONEST } from './setup.ts'
import type { ChainClient } from './chain-client.ts'

const SEND_EVERY_MS = 200
const PAYEE = `0x${'ab'.repeat(20)}`
const TRANSFER = { to: PAYEE, value: 1n, gas: 21_000n }

/** An Ethereum client that sends transfers of one wei, and never repeats one that was accepted. */
export class HonestClient {
  /** The hashes of the accepted transfers, by nonce. */
  readonly accepted: string[] = []
  readonly problems = new Set<string>()
  readonly #chain: ChainClient
  #isSending = false
  #loop = Promise.resolve()

  constructor(chain: ChainClient) {
    this.#chain = chain
  }

  start(): void {
    this.#isSending = true
    this.#loop = this.#send()
  }

  async stop(): Promise<void> {
    this.#isSending = false
    await this.#loop
  }

  /** The number of its transfers that have taken effect; null if the RPC node does not say. */
  async landed(): Promise<number | null> {
    const { result } = await this.#chain.call('eth_getBalance', [PAYEE, 'latest'])
    return result === undefined ? null : Number(result)
  }

  /**
   * Waits until every accepted transfer has taken effect, and checks the receipts.
   * @throws {StuckError} if progress stops.
   */
  async drain(testnet: LocalTestnet): Promise<void> {
    let landed: number | null = null
    const isAll = async () => (landed = await this.landed()) === this.accepted.length
    await testnet.until(`${this.accepted.length} accepted transfers land`, isAll, {
      progress: () => `(${landed} have)`,
    })
    for (const hash of this.accepted) {
      const answer = await this.#chain.call<{ status: string } | null>(
        'eth_getTransactionReceipt',
        [hash],
      )
      if (answer.result?.status !== '0x1') this.problems.add(`${hash} has no good receipt`)
    }
  }

  async #send(): Promise<void> {
    while (this.#isSending) {
      const raw = this.#chain.sign(HONEST, this.accepted.length, TRANSFER)
      const { result, error } = await this.#chain.call('eth_sendRawTransaction', [raw])
      if (error === undefined) this.accepted.push(result)
      else this.problems.add(`the honest Ethereum client was refused: ${error}`)
      await delay(SEND_EVERY_MS)
    }
  }
}
