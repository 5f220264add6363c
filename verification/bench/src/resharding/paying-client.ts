import { accountOf, connect, type Testnet } from '@shardnet/client'
import { randomBytes } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { BenchError } from '../bench-error.ts'

const FUNDS = 500_000
const REST_MS = 50
const PAYMENT_MS_MAX = 600_000

/** The waits of a client between the ends of its payments. */
export interface Waits {
  /** From its last payment on the old network to its first on the new one. */
  readonly pauseMs: number | null
  /** The longest of all others. */
  readonly otherMs: number
}

/** Pays again and again through a testnet's URL, from an account that no load uses. */
export class PayingClient {
  readonly #testnet: Testnet
  readonly #from = accountOf(randomBytes(32))

  private constructor(testnet: Testnet) {
    this.#testnet = testnet
  }

  /** Connects, and has an account of the genesis fund the client's own. No load may run yet. */
  static async open(url: string, signal: AbortSignal): Promise<PayingClient> {
    const testnet = await connect(url, { signal })
    const client = new PayingClient(testnet)
    const from = testnet.fundedAccount(0, 0)
    await client.#pay({ from, to: client.#from.address, amount: FUNDS }, signal)
    return client
  }

  /** Pays until `isOver` holds. With two shards, each payment needs both. */
  async payUntil(isOver: () => boolean, signal: AbortSignal): Promise<Waits> {
    const first = this.#testnet.layout.networkId
    const to = Buffer.from(this.#from.address, 'hex').map((byte) => byte ^ 0x80)
    let pauseMs: number | null = null
    let otherMs = 0
    for (let lastMs = performance.now(); !isOver(); await delay(REST_MS, undefined, { signal })) {
      const { networkId } = await this.#pay({ from: this.#from, to, amount: 1 }, signal)
      // The client has learnt of this payment only from the handover, so the pause is not over.
      if (networkId !== this.#testnet.layout.networkId) continue
      const waitMs = performance.now() - lastMs
      if (pauseMs === null && networkId !== first) pauseMs = waitMs
      else otherMs = Math.max(otherMs, waitMs)
      lastMs += waitMs
    }
    return { pauseMs, otherMs }
  }

  async #pay(order: Parameters<Testnet['transfer']>[0], signal: AbortSignal) {
    const payment = await this.#testnet.transfer(order, { signal, timeoutMs: PAYMENT_MS_MAX })
    if (payment.result !== 'OK') throw new BenchError(`a payment ended as ${payment.result}`)
    return payment
  }
}
