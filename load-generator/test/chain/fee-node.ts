import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import type { TestContext } from 'node:test'
import * as Secp256k1 from 'ox/Secp256k1'
import * as Signature from 'ox/Signature'
import * as TxEnvelopeEip1559 from 'ox/TxEnvelopeEip1559'
import * as TxEnvelopeLegacy from 'ox/TxEnvelopeLegacy'
import { Endpoint } from '../../src/drivers/chain/endpoint.ts'
import { buildChainNetwork } from '../../src/drivers/chain/network.ts'
import { evmChain, encodeQuantity } from '../../src/drivers/evm/evm-chain.ts'
import { encodeSignedTransaction, type Hex } from '../../src/drivers/evm/signing.ts'

export const GWEI = 10n ** 9n
export const hashAt = (height: number) => `0x${String(height + 1).padStart(64, '0')}`

/** What a chain charges, beside a base fee. */
export interface Charges {
  readonly tipMin?: bigint
  readonly gas?: bigint
  /** A fee for each transaction that no receipt shows. */
  readonly dataFee?: bigint
  readonly isLegacyOnly?: boolean
  /** Whether every estimate fails. */
  readonly reverts?: boolean
  /** Methods that the node lacks. */
  readonly lacks?: readonly string[]
}

type Transfer = ReturnType<typeof transferOf>

/** A node for plain transfers, with blocks on demand and a pool that follows geth's rules. */
export class FeeNode {
  baseFee = GWEI
  readonly balances = new Map<string, bigint>()
  pool: Transfer[] = []
  /** The ids in each block after the genesis. */
  readonly blocks: string[][] = []
  /** Whether it leaves every transaction in the pool. */
  isWedged = false
  onMined = (id: string): unknown => this.blocks.push([id])
  /** Returns the HTTP status with which a proxy rejects a method, or null to let it through. */
  rejects: (method: string) => { status: number; retryAfter?: string } | null = () => null
  readonly #nonces = new Map<string, number>()
  readonly #receipts = new Map<string, object>()
  readonly #charges: Charges

  constructor(charges: Charges) {
    this.#charges = charges
  }

  async listen(context: TestContext) {
    const server = createServer((request, response) => {
      if (request.method !== 'POST') return void response.writeHead(404).end()
      void json(request).then((body) => {
        const calls = [body].flat() as { id: number; method: string; params: Hex[] }[]
        const { status, retryAfter } = this.rejects(calls[0]?.method ?? '') ?? {}
        if (retryAfter !== undefined) response.setHeader('retry-after', retryAfter)
        if (status !== undefined) return response.writeHead(status).end()
        const answers = calls.map(({ id, method, params }) => {
          const result = this.#answer(method, params)
          return result instanceof Error
            ? { id, error: { message: result.message } }
            : { id, result }
        })
        return response.end(JSON.stringify(Array.isArray(body) ? answers : answers[0]))
      })
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)
    const endpoint = new Endpoint(url, evmChain.callsMax)
    context.after(() => void (endpoint.close(), server.close()))
    const identities = [{ chainId: '1', genesis: null, client: '' }]
    const timing = { blockMs: 10, isTimed: true, isIdle: true, lagBlocks: 0 }
    const access = {
      chain: evmChain,
      endpoints: [endpoint],
      quorum: 1,
      tag: 'latest',
      confirmations: 0,
    } as const
    return buildChainNetwork({ ...access, ...timing, identities }, { kind: 'evm' })
  }

  /** Forgets all transactions, and has only this account's money. */
  rollBack(address: string, balance: bigint): void {
    for (const each of [this.balances, this.#nonces]) each.clear()
    this.balances.set(address, balance)
  }

  balanceOf(address: string): bigint {
    return this.balances.get(address) ?? 0n
  }

  #answer(method: string, [first = '0x', tag]: readonly string[]): unknown {
    const { gas = 21_000n, lacks = [], reverts = false } = this.#charges
    const head = encodeQuantity(this.blocks.length)
    const number = method === 'eth_getBlockByNumber' && first.startsWith('0x') ? first : head
    const waiting = tag === 'pending' ? this.pool.filter(({ from }) => from === first).length : 0
    const hashes = { hash: hashAt(Number(number)), parentHash: hashAt(Number(number) - 1) }
    const block = { number, ...hashes, gasUsed: '0x0', gasLimit: '0xffffff' }
    const results: Record<string, () => unknown> = {
      eth_chainId: () => '0x1',
      eth_blockNumber: () => head,
      eth_getBlockByNumber: () => ({
        ...block,
        baseFeePerGas: encodeQuantity(this.baseFee),
        transactions: this.blocks[Number(number) - 1] ?? [],
      }),
      eth_maxPriorityFeePerGas: () => encodeQuantity(GWEI),
      eth_gasPrice: () => encodeQuantity(this.baseFee + 2n * GWEI),
      eth_getCode: () => '0x00',
      eth_estimateGas: () => (reverts ? new Error('execution reverted') : encodeQuantity(gas)),
      eth_getBalance: () => encodeQuantity(this.balanceOf(first)),
      eth_getTransactionCount: () => encodeQuantity((this.#nonces.get(first) ?? 0) + waiting),
      eth_getTransactionReceipt: () => this.#receipts.get(first) ?? null,
      eth_sendRawTransaction: () => this.take(first),
    }
    return lacks.includes(method) ? new Error('Method not found') : results[method]?.()
  }

  take(raw: string): string | Error {
    const { gas = 21_000n, tipMin = 0n, isLegacyOnly = false } = this.#charges
    const sent = transferOf(raw as Hex)
    const own = this.pool.filter(({ from }) => from === sent.from)
    const old = own.find(({ nonce }) => nonce === sent.nonce)
    const costs = [sent, ...own.filter((each) => each !== old)].map((each) => this.#costOf(each))
    const missing = costs.reduce((sum, cost) => sum + cost) - this.balanceOf(sent.from)
    if (isLegacyOnly && raw.startsWith('0x02')) return new Error('transaction type not supported')
    if (sent.gas < gas) return new Error(`intrinsic gas too low: have ${sent.gas}, want ${gas}`)
    if (sent.tip < tipMin)
      return new Error(`gas price below minimum: tip cap ${sent.tip}, minimum needed ${tipMin}`)
    if (sent.nonce < (this.#nonces.get(sent.from) ?? 0)) return new Error('nonce too low')
    if (missing > 0n) return new Error(`insufficient funds${old ? `: overshot ${missing}` : ''}`)
    if (old && (10n * sent.cap < 11n * old.cap || 10n * sent.tip < 11n * old.tip))
      return new Error('replacement transaction underpriced')
    this.pool = [...this.pool.filter((each) => each !== old), sent].sort(
      (a, b) => a.nonce - b.nonce,
    )
    this.pool = this.pool.filter((each) => !this.#mine(each))
    return sent.id
  }

  #costOf({ gas, cap, value }: Transfer): bigint {
    return gas * cap + value + (this.#charges.dataFee ?? 0n)
  }

  #mine({ id, from, to, nonce, cap, tip, value }: Transfer): boolean {
    if (this.isWedged) return false
    if (cap < this.baseFee || nonce !== (this.#nonces.get(from) ?? 0)) return false
    const { gas = 21_000n, dataFee = 0n } = this.#charges
    const price = cap < this.baseFee + tip ? cap : this.baseFee + tip
    this.#nonces.set(from, nonce + 1)
    this.balances.set(from, this.balanceOf(from) - value - gas * price - dataFee)
    this.balances.set(to, this.balanceOf(to) + value)
    this.#receipts.set(id, {
      transactionHash: id,
      blockHash: hashAt(this.blocks.length + 1),
      blockNumber: '0x1',
      status: '0x1',
      gasUsed: encodeQuantity(gas),
      effectiveGasPrice: encodeQuantity(price),
    })
    this.onMined(id)
    return true
  }
}

function transferOf(raw: Hex) {
  const sent = raw.startsWith('0x02')
    ? TxEnvelopeEip1559.deserialize(`0x02${raw.slice(4)}`)
    : TxEnvelopeLegacy.deserialize(raw)
  const [payload, cap = 0n, tip = 0n] =
    sent.type === 'eip1559'
      ? [TxEnvelopeEip1559.getSignPayload(sent), sent.maxFeePerGas, sent.maxPriorityFeePerGas]
      : [TxEnvelopeLegacy.getSignPayload(sent), sent.gasPrice, sent.gasPrice]
  const signature = Signature.extract(sent)
  const from = signature ? Secp256k1.recoverAddress({ payload, signature }) : ''
  const { id } = encodeSignedTransaction(Buffer.from(raw.slice(2), 'hex'))
  const { gas = 0n, value = 0n, nonce = 0n, to } = sent
  return { id, from, to: to ?? '', nonce: Number(nonce), gas, value, cap, tip }
}
