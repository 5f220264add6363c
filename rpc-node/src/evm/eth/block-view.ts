import { keccak } from '@shardnet/node/evm'
import { EVM_GATEWAY, EVM_SYSTEM_SENDER } from '@shardnet/protocol/evm'
import { must } from '@shardnet/protocol/primitives'
import type { ChainTransaction } from '../../views.ts'
import { selectorOf } from '../calls/gateway.ts'
import type { StoredBlock } from '../ports.ts'
import { dataOf, quantityOf } from './answers.ts'
import {
  blockSizeOf,
  createdAddressOf,
  decodeHeader,
  decodeReceipt,
  decodeTransaction,
  type HeaderJson,
  type Receipt,
} from './decoding.ts'

/** A log in JSON. Only the fields that filters read are named here. */
export interface LogJson {
  readonly address: string
  readonly topics: readonly string[]
  readonly data: string
}

/** The gas and the number of logs of all earlier transactions of a block. */
interface Totals {
  readonly gas: number
  readonly logs: number
}

/**
 * Makes the JSON of a block and its parts. It remembers hashes and running totals, so a further
 * receipt costs only its own decoding. It keeps no JSON, which is several times larger.
 */
export class BlockView {
  /** The approximate memory that the view holds. */
  readonly bytes: number
  readonly count: number
  readonly #block: StoredBlock
  readonly #header: HeaderJson
  readonly #hash: string
  readonly #number: string
  readonly #hashes: (string | undefined)[]
  readonly #totalsBefore: Totals[] = [{ gas: 0, logs: 0 }]

  constructor(block: StoredBlock) {
    this.#block = block
    this.#header = decodeHeader(block.header)
    this.#hash = `0x${block.hash}`
    this.#number = quantityOf(block.number)
    this.count = block.transactions.length
    this.#hashes = Array.from({ length: this.count })
    const parts = [...block.transactions.map(({ raw }) => raw), ...block.receipts]
    this.bytes = parts.reduce((sum, part) => sum + part.length + 256, 4_096)
  }

  /** The encoded transactions with their senders. */
  get transactions(): StoredBlock['transactions'] {
    return this.#block.transactions
  }

  /** The header with its hash, as `newHeads` sends it. */
  header(): object {
    return { ...this.#header, hash: this.#hash }
  }

  /** The block with its whole transactions, or with their hashes. */
  block(isFull: boolean): object {
    const { header, transactions } = this.#block
    return {
      ...this.header(),
      size: quantityOf(blockSizeOf(header, transactions)),
      transactions: transactions.map((_, i) => (isFull ? this.transactionAt(i) : this.hashAt(i))),
      uncles: [],
      withdrawals: [],
    }
  }

  /** The block as the history has it, whose parts are in Ethereum's encodings. */
  get stored(): StoredBlock {
    return this.#block
  }

  hashAt(index: number): string {
    return (this.#hashes[index] ??= dataOf(keccak(this.#sentAt(index).raw)))
  }

  transactionAt(index: number): object {
    return Object.assign(decodeTransaction(this.#sentAt(index), this.hashAt(index)), {
      blockHash: this.#hash,
      blockNumber: this.#number,
      blockTimestamp: this.#header.timestamp,
      transactionIndex: quantityOf(index),
    })
  }

  receiptAt(index: number): object {
    const sent = this.#sentAt(index)
    const { type, hash, from, to, nonce, gasPrice } = decodeTransaction(sent, this.hashAt(index))
    const receipt = this.#decodeReceiptAt(index)
    return {
      type,
      status: receipt.status,
      transactionHash: hash,
      transactionIndex: quantityOf(index),
      blockHash: this.#hash,
      blockNumber: this.#number,
      from,
      to,
      contractAddress: to === null ? createdAddressOf(sent.sender, nonce) : null,
      gasUsed: quantityOf(receipt.cumulativeGas - this.#totalsAt(index).gas),
      cumulativeGasUsed: quantityOf(receipt.cumulativeGas),
      effectiveGasPrice: gasPrice,
      logs: this.#logsOf(receipt, index),
      logsBloom: dataOf(receipt.bloom),
    }
  }

  /** What a list shows of a transaction. Unlike a receipt, it decodes no earlier one. */
  summaryAt(index: number): Omit<ChainTransaction, 'timeMs'> {
    const { hash, from, to } = decodeTransaction(this.#sentAt(index), this.hashAt(index))
    const receipt = decodeReceipt(must(this.#block.receipts[index], 'the index is in the block'))
    return { hash, block: this.#block.number, from, to, status: statusOf(from, receipt) }
  }

  receipts(): object[] {
    return this.#block.receipts.map((_, index) => this.receiptAt(index))
  }

  logs(): LogJson[] {
    return this.#block.receipts.flatMap((_, i) => this.#logsOf(this.#decodeReceiptAt(i), i))
  }

  #logsOf(receipt: Receipt, index: number): LogJson[] {
    const first = this.#totalsAt(index).logs
    return receipt.logs.map(([address, topics, data], offset) => ({
      address: dataOf(address),
      topics: topics.map(dataOf),
      data: dataOf(data),
      blockHash: this.#hash,
      blockNumber: this.#number,
      blockTimestamp: this.#header.timestamp,
      transactionHash: this.hashAt(index),
      transactionIndex: quantityOf(index),
      logIndex: quantityOf(first + offset),
      removed: false,
    }))
  }

  #totalsAt(index: number): Totals {
    while (this.#totalsBefore.length <= index) this.#decodeReceiptAt(this.#totalsBefore.length - 1)
    return must(this.#totalsBefore[index], 'the totals were just computed')
  }

  #decodeReceiptAt(index: number): Receipt {
    const receipt = decodeReceipt(must(this.#block.receipts[index], 'the index is in the block'))
    const logs = this.#totalsAt(index).logs + receipt.logs.length
    this.#totalsBefore[index + 1] ??= { gas: receipt.cumulativeGas, logs }
    return receipt
  }

  #sentAt(index: number) {
    return must(this.#block.transactions[index], 'the index is in the block')
  }
}

/** A delivery succeeds as a transaction even if its call fails, so only its logs tell. */
function statusOf(from: string, { status, logs }: Receipt): ChainTransaction['status'] {
  const has = (event: string) =>
    logs.some(
      ([address, [topic]]) =>
        dataOf(address) === EVM_GATEWAY && topic && dataOf(topic) === selectorOf(event),
    )
  if (status !== '0x1') return 'reverted'
  if (from === EVM_SYSTEM_SENDER) return has('Failed') ? 'failedDelivery' : 'delivery'
  return has('Posted') ? 'call' : 'ok'
}
