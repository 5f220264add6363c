import assert from 'node:assert/strict'
import { Hash, type Hex, Secp256k1, TxEnvelopeEip1559 } from 'ox'

/** The key of the first account of the public test mnemonic. */
const KEY = '0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80'
/** The receiver of all transfers. */
export const PAYEE = `0x${'ab'.repeat(20)}` as const
/** The headers of a JSON-RPC request. */
export const JSON_TYPE = { 'content-type': 'application/json' }

/** The fields of a receipt that the tests read. */
export interface Receipt {
  readonly status: string
  readonly blockNumber: string
}

/** A client of one chain, whose transfers each pay 1 wei to {@link PAYEE}. */
export class Chain {
  readonly url: string
  /** The hashes of the transactions that this client has signed, by nonce. */
  readonly hashes: Hex.Hex[] = []

  constructor(testnetUrl: string, index: number) {
    this.url = `${testnetUrl}/evm/${index}`
  }

  async batch<T>(calls: readonly (readonly [string, ...unknown[]])[]): Promise<T[]> {
    const all = calls.map(([method, ...params], id) => ({ jsonrpc: '2.0', id, method, params }))
    const body = JSON.stringify(all)
    const response = await fetch(this.url, { method: 'POST', headers: JSON_TYPE, body })
    const answers = (await response.json()) as { result: T; error?: unknown }[]
    assert.equal(response.status, 200, JSON.stringify(answers))
    return answers.map(({ result, error }) => (assert.equal(error, undefined), result))
  }

  async call<T = string>(...call: [string, ...unknown[]]): Promise<T> {
    return (await this.batch<T>([call]))[0] as T
  }

  /** Signs the next transfers. `changes` gives other fields for each one. */
  async sign(count: number, changes = () => ({})): Promise<Hex.Hex[]> {
    const chainId = Number(await this.call('eth_chainId'))
    const fields = { chainId, to: PAYEE, value: 1n, gas: 21_000n, maxFeePerGas: 10n ** 9n }
    return Array.from({ length: count }, () => {
      const nonce = BigInt(this.hashes.length)
      const envelope = TxEnvelopeEip1559.from({ ...fields, ...changes(), nonce })
      const payload = TxEnvelopeEip1559.getSignPayload(envelope)
      const signature = Secp256k1.sign({ payload, privateKey: KEY })
      const raw = TxEnvelopeEip1559.serialize(envelope, { signature })
      this.hashes.push(Hash.keccak256(raw))
      return raw
    })
  }

  send(transactions: readonly Hex.Hex[]): Promise<string[]> {
    return this.batch(transactions.map((raw) => ['eth_sendRawTransaction', raw]))
  }

  /** The number of transfers in the head's state. */
  async paid(): Promise<number> {
    return Number(await this.call('eth_getBalance', PAYEE, 'latest'))
  }

  receipts(): Promise<(Receipt | null)[]> {
    return this.batch(this.hashes.map((hash) => ['eth_getTransactionReceipt', hash]))
  }
}
