import { Agent, type IncomingMessage, request } from 'node:http'
import { json } from 'node:stream/consumers'
import type { EvmParameters } from '@shardnet/protocol/evm'
import {
  hexOf,
  signTransaction,
  type TestAccount,
  type TransactionFields,
} from '@shardnet/node/evm-fixtures'

/** The result of a call, or the message of its error. A call without an answer has an error too. */
export type Answer<Result = string> =
  | { readonly result: Result; readonly error?: undefined }
  | { readonly result?: undefined; readonly error: string }

const ANSWER_MS_MAX = 120_000
const HEADERS = { 'content-type': 'application/json' }

/** A client of one Ethereum chain of the RPC node, by HTTP. */
export class ChainClient {
  /** The RPC node shares its time by connection, and `fetch` would mix those of all clients. */
  readonly #agent = new Agent({ keepAlive: true, timeout: 2_000 })
  readonly #url: string
  readonly #chainId: number

  constructor(testnetUrl: string, { chainId }: Pick<EvmParameters, 'chainId'>, chain: number) {
    this.#url = `${testnetUrl}/evm/${chain}`
    this.#chainId = chainId + chain
  }

  /** Signs a transaction for this chain, and returns it in hexadecimal digits. */
  sign(account: TestAccount, nonce: number, fields: TransactionFields): string {
    const own = { chainId: this.#chainId, nonce: BigInt(nonce) }
    return hexOf(signTransaction(account, { ...fields, ...own }))
  }

  /** Makes one call, and never rejects. `signal` closes its connection. */
  async call<Result = string>(
    method: string,
    params: readonly unknown[],
    signal?: AbortSignal,
  ): Promise<Answer<Result>> {
    try {
      const signals = [AbortSignal.timeout(ANSWER_MS_MAX), ...(signal ? [signal] : [])]
      const options = { method: 'POST', headers: HEADERS, signal: AbortSignal.any(signals) }
      const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params })
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        request(this.#url, { ...options, agent: this.#agent }, resolve)
          .on('error', reject)
          .end(body)
      })
      const answer = (await json(response)) as { result: Result; error?: { message: string } }
      return answer.error ? { error: answer.error.message } : { result: answer.result }
    } catch (error) {
      return { error: `no answer (${String(error)})` }
    }
  }
}
