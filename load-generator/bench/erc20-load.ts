import { setTimeout as delay } from 'node:timers/promises'
import { must } from '@shardnet/protocol/primitives'
import { driverOf, engineOptionsOf, type Session } from '../src/runs/session.ts'
import { ALONE } from '../src/runs/team.ts'
import { connect, fundedSessions } from '../src/runs/evm-load.ts'
import { Endpoint } from '../src/drivers/chain/endpoint.ts'
import { fileSource } from '../src/drivers/chain/signed-file.ts'
import { evmChain } from '../src/drivers/evm/evm-chain.ts'
import { type EngineOptions, runClosedLoop, runOpenLoop } from '../src/engine/run.ts'
import { LoadError } from '../src/common/network.ts'
import type { LoadFigures } from '../src/result/result.ts'

const LOAD = { spec: { kind: 'evm', profile: 'erc20' }, seed: 1 } as const
/** The senders are funded for this load, which exceeds all runs on one chain together. */
const FUNDED = { process: 'constant', schedule: [{ rate: 10_000, forMs: 100_000 }] } as const
const HEADERS = { 'content-type': 'application/json' }

type Run = Pick<EngineOptions, 'criteria' | 'onProgress'> & { readonly forMs: number }

/** Token transfers on one EVM chain, with the senders and the driver of `load --profile erc20`. */
export class Erc20Load implements Disposable {
  readonly #url: string
  readonly #endpoint: Endpoint
  readonly #session: Session
  readonly #signal: AbortSignal

  private constructor(url: string, endpoint: Endpoint, session: Session, signal: AbortSignal) {
    this.#url = url
    this.#endpoint = endpoint
    this.#session = session
    this.#signal = signal
  }

  /**
   * Deploys the token and funds the senders from account 9 of the test mnemonic.
   * @throws LoadError when the chain does not answer, or that account has no ether.
   */
  static async prepare(url: string, signal: AbortSignal): Promise<Erc20Load> {
    const options = { spec: LOAD.spec, say: () => undefined, signal }
    const endpoint = new Endpoint(new URL(url), evmChain.callsMax, options)
    try {
      const network = await connect(endpoint, LOAD.spec, 1, options.say)
      const [session] = await fundedSessions(
        [network],
        options,
        { arrivals: FUNDED, runs: 1 },
        ALONE,
      )
      return new Erc20Load(url, endpoint, must(session, 'the chain has a session'), signal)
    } catch (error) {
      endpoint.close()
      throw error
    }
  }

  /** Keeps a number of transfers in flight, and signs them as it sends. */
  saturate(inFlightMax: number, { forMs, ...run }: Run): Promise<LoadFigures> {
    const loop = { inFlightMax, transactions: 0, signsMore: true, warmUpMs: 0, forMsMax: forMs }
    const engine = { ...engineOptionsOf(LOAD, this.#session), signal: this.#signal }
    return runClosedLoop(driverOf(LOAD, this.#session), { ...run, ...loop, ...engine })
  }

  /** Offers transfers that were signed before, and does not wait for those that are left over. */
  async offer(rate: number, { forMs, ...run }: Run): Promise<LoadFigures> {
    const signed = await this.#sign(Math.ceil((rate * forMs) / 1_000) + 1)
    const session = { ...this.#session, source: fileSource(signed) }
    return runOpenLoop(driverOf(LOAD, session), {
      ...{ ...run, ...engineOptionsOf(LOAD, session), signal: this.#signal, drainMsMax: 0 },
      arrivals: { process: 'constant', schedule: [{ rate, forMs }] },
    })
  }

  /** The times in ms that Poisson arrivals of `eth_sendRawTransactionSync` take, in their order. */
  async timeReceipts(rate: number, forMs: number): Promise<number[]> {
    const signed = await this.#sign(Math.ceil((rate * forMs) / 1_000))
    let dueMs = performance.now()
    const calls = signed.map(async ({ wire }) => {
      dueMs -= (1_000 * Math.log(1 - Math.random())) / rate
      await delay(dueMs - performance.now(), undefined, { signal: this.#signal })
      const sentMs = performance.now()
      const call = { jsonrpc: '2.0', id: 1, method: 'eth_sendRawTransactionSync', params: [wire] }
      const request = { method: 'POST', headers: HEADERS, body: JSON.stringify(call) }
      // An endpoint has few connections, and calls that wait for a receipt would queue for them.
      const response = await fetch(this.#url, request)
      const answer = await response.text()
      if (!answer.includes('"status":"0x1"'))
        throw new LoadError('unreachable', `A transfer got HTTP ${response.status}: ${answer}`)
      return performance.now() - sentMs
    })
    return Promise.all(calls)
  }

  [Symbol.dispose](): void {
    this.#endpoint.close()
  }

  async #sign(count: number) {
    const { source } = this.#session
    const obstacle = await source.begin(count, this.#signal)
    if (obstacle !== null) throw new LoadError('accounts', obstacle)
    return Array.from({ length: count }, () => must(source.next(), 'senders never run out'))
  }
}
