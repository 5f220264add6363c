import * as Rlp from 'ox/Rlp'
import { type EvmTransaction, keccak } from '@shardnet/node/evm'
import { EVM_BASE_FEE, type SentTransaction } from '@shardnet/protocol/evm'
import { must } from '@shardnet/protocol/primitives'
import { asBuffer, prefixHex, toHexData, toHexQuantity } from './answers.ts'
import { RlpCursor } from './rlp-cursor.ts'

/**
 * A decoded RLP item: bytes, or a list of items. The EVM has checked or made everything that this
 * file decodes.
 */
type Item = Buffer | readonly Item[]
/** The fields of an RLP list in order, each with its name in JSON and its encoding there. */
type Layout = readonly (readonly [name: string, encode: (item: Item) => unknown])[]

const data = (item: Item) => prefixHex((item as Buffer).toString('hex'))
const quantity = (item: Item) => {
  const digits = (item as Buffer).toString('hex')
  return `0x${digits.startsWith('0') ? digits.slice(1) : digits || '0'}`
}
const recipient = (item: Item) => (item.length === 0 ? null : data(item))
const dataList = (item: Item) => (item as Item[]).map(data)
const listEncoder = (layout: Layout) => (item: Item) =>
  (item as Item[]).map((each) => decodeFields(layout, each))
const named = (encode: Layout[number][1], ...names: string[]): Layout =>
  names.map((name) => [name, encode])

const HEADER: Layout = [
  ...named(data, 'parentHash', 'sha3Uncles', 'miner', 'stateRoot'),
  ...named(data, 'transactionsRoot', 'receiptsRoot', 'logsBloom'),
  ...named(quantity, 'difficulty', 'number', 'gasLimit', 'gasUsed', 'timestamp'),
  ...named(data, 'extraData', 'mixHash', 'nonce'),
  ['baseFeePerGas', quantity],
  ['withdrawalsRoot', data],
  ...named(quantity, 'blobGasUsed', 'excessBlobGas'),
  ...named(data, 'parentBeaconBlockRoot', 'requestsHash'),
]
const TIMESTAMP_INDEX = HEADER.findIndex(([name]) => name === 'timestamp')
/** The fields before a header's bloom have fixed lengths, so it is always at this offset. */
const BLOOM_OFFSET = 192
const BLOOM_BYTES = 256
const NOT_IN_A_BLOCK = { blockHash: null, blockNumber: null, transactionIndex: null }

const CALL: Layout = [
  ['gas', quantity],
  ['to', recipient],
  ['value', quantity],
  ['input', data],
]
const ACCESS_LIST = named(
  listEncoder([...named(data, 'address'), ...named(dataList, 'storageKeys')]),
  'accessList',
)
const SIGNATURE = named(quantity, 'yParity', 'r', 's')
const AUTHORIZATION: Layout = [
  ['chainId', quantity],
  ['address', data],
  ['nonce', quantity],
  ...SIGNATURE,
]
const DYNAMIC_FEE: Layout = [
  ...named(quantity, 'chainId', 'nonce', 'maxPriorityFeePerGas', 'maxFeePerGas'),
  ...CALL,
  ...ACCESS_LIST,
]
const TRANSACTION_BY_TYPE: Readonly<Record<number, Layout>> = {
  0: [...named(quantity, 'nonce', 'gasPrice'), ...CALL, ...named(quantity, 'v', 'r', 's')],
  1: [...named(quantity, 'chainId', 'nonce', 'gasPrice'), ...CALL, ...ACCESS_LIST, ...SIGNATURE],
  2: [...DYNAMIC_FEE, ...SIGNATURE],
  4: [...DYNAMIC_FEE, ['authorizationList', listEncoder(AUTHORIZATION)], ...SIGNATURE],
}

/**
 * An Ethereum block header's 21 fields in JSON. Only those that the RPC node reads are named here.
 */
export type HeaderJson = Readonly<
  Record<
    | 'parentHash'
    | 'miner'
    | 'transactionsRoot'
    | 'extraData'
    | 'gasLimit'
    | 'gasUsed'
    | 'timestamp'
    | 'mixHash',
    string
  >
>

/** A transaction in JSON. Only the fields that the methods read or add are named here. */
export interface TransactionJson {
  type: string
  hash: string
  from: string
  to: string | null
  nonce: string
  gas: string
  value: string
  gasPrice: string
  maxFeePerGas?: string
  maxPriorityFeePerGas?: string
  chainId?: string
  v: string
  yParity?: string
}

/** A log's own fields in JSON. */
export interface LogJson {
  readonly address: string
  readonly topics: readonly string[]
  readonly data: string
}

/** A receipt's own fields. */
export interface Receipt {
  readonly status: string
  readonly cumulativeGas: number
  readonly logs: readonly LogJson[]
}

/** Decodes a header in RLP. */
export function decodeHeader(header: Uint8Array): HeaderJson {
  return decodeFields(HEADER, decodeList(header)) as HeaderJson
}

/** Returns the logs bloom filter of an RLP-encoded header, as a view. */
export function sliceLogsBloom(header: Uint8Array): Uint8Array {
  return header.subarray(BLOOM_OFFSET, BLOOM_OFFSET + BLOOM_BYTES)
}

/**
 * Decodes a signed transaction. Its `gasPrice` is the price that it pays at the constant base fee.
 */
export function decodeTransaction({ sender, raw }: SentTransaction, hash: string): TransactionJson {
  const type = readTransactionType(raw)
  const layout = must(TRANSACTION_BY_TYPE[type], 'the engine accepts only known types')
  const json = decodeFields(layout, decodeList(raw)) as TransactionJson
  json.type = toHexQuantity(type)
  json.hash = hash
  json.from = toHexData(sender)
  if (json.yParity !== undefined) json.v = json.yParity
  else if (BigInt(json.v) >= 35n) json.chainId = toHexQuantity((BigInt(json.v) - 35n) / 2n)
  if (json.maxFeePerGas !== undefined) {
    const offered = BigInt(EVM_BASE_FEE) + BigInt(json.maxPriorityFeePerGas ?? 0)
    json.gasPrice = offered < BigInt(json.maxFeePerGas) ? toHexQuantity(offered) : json.maxFeePerGas
  }
  return json
}

/** Decodes a transaction of the pool. Its `gasPrice` is its fee cap, as in geth. */
export function decodePoolTransaction(transaction: EvmTransaction): TransactionJson {
  const json = decodeTransaction(transaction, `0x${transaction.hash}`)
  return { ...json, gasPrice: json.maxFeePerGas ?? json.gasPrice, ...NOT_IN_A_BLOCK }
}

/** Decodes a receipt in the encoding of EIP-2718. */
export function decodeReceipt(receipt: Uint8Array): Receipt {
  const cursor = new RlpCursor(receipt)
  cursor.enterList()
  const status = toHexQuantity(cursor.readNumber())
  const cumulativeGas = cursor.readNumber()
  cursor.skip(1)
  const logs: LogJson[] = []
  for (const end = cursor.enterList(); cursor.position < end;) {
    cursor.enterList()
    const address = cursor.readData()
    const topics: string[] = []
    for (const last = cursor.enterList(); cursor.position < last;) topics.push(cursor.readData())
    logs.push({ address, topics, data: cursor.readData() })
  }
  return { status, cumulativeGas, logs }
}

/** Reads the cumulative gas and the number of logs of a receipt, and decodes no log. */
export function measureReceipt(receipt: Uint8Array): { cumulativeGas: number; logs: number } {
  const cursor = new RlpCursor(receipt)
  cursor.enterList()
  cursor.skip(1)
  const cumulativeGas = cursor.readNumber()
  cursor.skip(1)
  let logs = 0
  for (const end = cursor.enterList(); cursor.position < end; logs++) cursor.skip(1)
  return { cumulativeGas, logs }
}

/** Returns the logs bloom filter of a receipt in the encoding of EIP-2718, as a view. */
export function sliceReceiptBloom(receipt: Uint8Array): Uint8Array {
  const cursor = new RlpCursor(receipt)
  cursor.enterList()
  cursor.skip(2)
  return cursor.readBytes()
}

/** Reads the time of an RLP-encoded header, as a QUANTITY. */
export function readTimestamp(header: Uint8Array): string {
  const cursor = new RlpCursor(header)
  cursor.enterList()
  cursor.skip(TIMESTAMP_INDEX)
  return toHexQuantity(cursor.readNumber())
}

/** Computes the address of the contract that a transaction without a recipient creates. */
export function computeContractAddress(sender: Uint8Array, nonce: string): string {
  return toHexData(keccak(Rlp.fromBytes([sender, encodeRlpInteger(BigInt(nonce))])).subarray(12))
}

/** Encodes an integer as RLP holds it: big-endian without leading zeros, and empty for 0. */
export function encodeRlpInteger(value: bigint): Uint8Array {
  const digits = value === 0n ? '' : value.toString(16)
  return Buffer.from(digits.length % 2 === 0 ? digits : `0${digits}`, 'hex')
}

/** Encodes a block in Ethereum's RLP, with empty lists of uncles and withdrawals. */
export function encodeBlock(
  header: Uint8Array,
  transactions: readonly SentTransaction[],
): Uint8Array {
  const body = transactions.map(({ raw }) =>
    readTransactionType(raw) === 0 ? decodeList(raw) : raw,
  )
  return Rlp.fromBytes([Rlp.toBytes(header), body, [], []])
}

/** Computes the length of the result of {@link encodeBlock}, without encoding the block. */
export function computeBlockSize(
  header: Uint8Array,
  transactions: readonly SentTransaction[],
): number {
  const prefixed = (length: number) =>
    length + 1 + (length < 56 ? 0 : Math.ceil(length.toString(16).length / 2))
  let body = 0
  for (const { raw } of transactions)
    body += readTransactionType(raw) === 0 ? raw.length : prefixed(raw.length)
  return prefixed(header.length + prefixed(body) + 2)
}

function readTransactionType([first = 0]: Uint8Array): number {
  return first < 0x80 ? first : 0
}

/** Decodes an RLP list, after the type byte of EIP-2718 if there is one. */
function decodeList(bytes: Uint8Array): Item {
  return Rlp.toBytes(asBuffer(bytes).subarray(readTransactionType(bytes) === 0 ? 0 : 1)) as Item
}

function decodeFields(layout: Layout, list: Item): object {
  const json: Record<string, unknown> = {}
  layout.forEach(([name, encode], index) => (json[name] = encode(list[index] as Item)))
  return json
}
