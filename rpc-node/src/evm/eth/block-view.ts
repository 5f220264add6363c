import { hash as computeHash } from 'node:crypto'
import { EVM_GATEWAY, EVM_SYSTEM_SENDER } from '@shardnet/protocol/evm'
import { must } from '@shardnet/protocol/primitives'
import type { ChainTransaction } from '../../views.ts'
import { findGatewaySelector } from '../calls/gateway.ts'
import type { StoredBlock } from '../ports.ts'
import { prefixHex, toHexData, toHexQuantity } from './answers.ts'
import {
  computeBlockSize,
  computeContractAddress,
  decodeHeader,
  decodeReceipt,
  decodeTransaction,
  type LogJson,
  measureReceipt,
  readTimestamp,
  type Receipt,
  sliceReceiptBloom,
} from './decoding.ts'

/**
 * The gas used and the number of logs of all transactions before a given one in an Ethereum block.
 */
interface Totals {
  readonly gas: number
  readonly logs: number
}

/** A filter of logs. */
export interface LogMatcher {
  /** Whether a header or receipt with this bloom filter can have a matching log. */
  mayMatch(bloom: Uint8Array): boolean
  matches(log: LogJson): boolean
}

/**
 * Builds the JSON of a block and its parts. It remembers hashes and running totals, so a further
 * receipt costs only its own decoding. It keeps no JSON, which is several times larger.
 */
export class BlockView {
  /** The approximate bytes of memory that the cached block holds. */
  readonly bytes: number
  readonly count: number
  readonly #block: StoredBlock
  readonly #timestamp: string
  readonly #hash: string
  readonly #number: string
  readonly #hashes: (string | undefined)[]
  readonly #totalsBefore: Totals[] = [{ gas: 0, logs: 0 }]

  constructor(block: StoredBlock) {
    this.#block = block
    this.#timestamp = readTimestamp(block.header)
    this.#hash = prefixHex(block.hash)
    this.#number = toHexQuantity(block.number)
    this.count = block.transactions.length
    this.#hashes = block.transactions.map(() => undefined)
    this.bytes = block.transactions.reduce(
      (sum, { raw }, index) => sum + raw.length + (block.receipts[index]?.length ?? 0) + 512,
      4_096,
    )
  }

  /** The encoded transactions with their senders. */
  get transactions(): StoredBlock['transactions'] {
    return this.#block.transactions
  }

  /** The header with its hash, as `newHeads` sends it. */
  header(): object {
    return { ...decodeHeader(this.#block.header), hash: this.#hash }
  }

  /** The block with its whole transactions, or with their hashes. */
  block(isFull: boolean): object {
    const { header, transactions } = this.#block
    return {
      ...this.header(),
      size: toHexQuantity(computeBlockSize(header, transactions)),
      transactions: transactions.map((_, i) => (isFull ? this.transactionAt(i) : this.hashAt(i))),
      uncles: [],
      withdrawals: [],
    }
  }

  /** The block as stored in the history, with its parts in Ethereum's encodings. */
  get stored(): StoredBlock {
    return this.#block
  }

  hashAt(index: number): string {
    return (this.#hashes[index] ??= prefixHex(computeHash('keccak-256', this.#sentAt(index).raw)))
  }

  transactionAt(index: number): object {
    return Object.assign(decodeTransaction(this.#sentAt(index), this.hashAt(index)), {
      blockHash: this.#hash,
      blockNumber: this.#number,
      blockTimestamp: this.#timestamp,
      transactionIndex: toHexQuantity(index),
    })
  }

  receiptAt(index: number): object {
    const sent = this.#sentAt(index)
    const { type, hash, from, to, nonce, gasPrice } = decodeTransaction(sent, this.hashAt(index))
    const receipt = decodeReceipt(this.#encodedReceiptAt(index))
    return {
      type,
      status: receipt.status,
      transactionHash: hash,
      transactionIndex: toHexQuantity(index),
      blockHash: this.#hash,
      blockNumber: this.#number,
      from,
      to,
      contractAddress: to === null ? computeContractAddress(sent.sender, nonce) : null,
      gasUsed: toHexQuantity(receipt.cumulativeGas - this.#totalsAt(index).gas),
      cumulativeGasUsed: toHexQuantity(receipt.cumulativeGas),
      effectiveGasPrice: gasPrice,
      logs: this.#appendLogs([], receipt, index),
      logsBloom: toHexData(sliceReceiptBloom(this.#encodedReceiptAt(index))),
    }
  }

  /**
   * Returns a transaction's hash, block, parties and status, for a list. Unlike `receiptAt`, it
   * reads no earlier receipt.
   */
  summarizeTransaction(index: number): Omit<ChainTransaction, 'timeMs'> {
    const { hash, from, to } = decodeTransaction(this.#sentAt(index), this.hashAt(index))
    const receipt = decodeReceipt(this.#encodedReceiptAt(index))
    return { hash, block: this.#block.number, from, to, status: classifyTransaction(from, receipt) }
  }

  receipts(): object[] {
    return this.#block.receipts.map((_, index) => this.receiptAt(index))
  }

  /** The logs of the block, or those that a filter accepts. */
  logs(matcher?: LogMatcher): LogJson[] {
    const logs: LogJson[] = []
    for (const [index, receipt] of this.#block.receipts.entries()) {
      if (matcher?.mayMatch(sliceReceiptBloom(receipt)) === false) continue
      this.#appendLogs(logs, decodeReceipt(receipt), index, matcher)
    }
    return logs
  }

  #appendLogs(logs: LogJson[], receipt: Receipt, index: number, matcher?: LogMatcher): LogJson[] {
    const first = this.#totalsAt(index).logs
    for (const [offset, log] of receipt.logs.entries()) {
      if (matcher?.matches(log) === false) continue
      const placed = {
        address: log.address,
        topics: log.topics,
        data: log.data,
        blockHash: this.#hash,
        blockNumber: this.#number,
        blockTimestamp: this.#timestamp,
        transactionHash: this.hashAt(index),
        transactionIndex: toHexQuantity(index),
        logIndex: toHexQuantity(first + offset),
        removed: false,
      }
      logs.push(placed)
    }
    return logs
  }

  #totalsAt(index: number): Totals {
    const totals = this.#totalsBefore
    while (totals.length <= index) {
      const { cumulativeGas, logs } = measureReceipt(this.#encodedReceiptAt(totals.length - 1))
      totals.push({ gas: cumulativeGas, logs: (totals.at(-1)?.logs ?? 0) + logs })
    }
    return must(totals[index], 'the totals were just computed')
  }

  #encodedReceiptAt(index: number): Uint8Array {
    return must(this.#block.receipts[index], 'the index is in the block')
  }

  #sentAt(index: number) {
    return must(this.#block.transactions[index], 'the index is in the block')
  }
}

/**
 * Derives a transaction's status from its receipt. A delivery succeeds as a transaction even if its
 * call fails, so only its logs tell.
 */
function classifyTransaction(from: string, { status, logs }: Receipt): ChainTransaction['status'] {
  const has = (event: string) =>
    logs.some(
      ({ address, topics }) => address === EVM_GATEWAY && topics[0] === findGatewaySelector(event),
    )
  if (status !== '0x1') return 'reverted'
  if (from === EVM_SYSTEM_SENDER) return has('Failed') ? 'failedDelivery' : 'delivery'
  return has('Posted') ? 'call' : 'ok'
}
