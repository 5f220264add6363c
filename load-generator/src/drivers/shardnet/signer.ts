import { createPrivateKey, sign, type KeyObject } from 'node:crypto'
import { createRequire } from 'node:module'
import { CELL_CREATION_FEE } from '@shardnet/protocol/ledger'
import { bytesOfHash, must, Random } from '@shardnet/protocol/primitives'
import {
  ADDRESS_BYTES,
  encodeTransfer,
  deriveCellKey,
  encodeCellTransaction,
  encodeLock,
  LOCK_FEE,
  SIGNATURE_BYTES,
  computeSlotRange,
  type CellOperation,
  type HeaderFields,
} from '@shardnet/protocol/wire'
import { ACCOUNT_ROW_BYTES } from '../../common/network.ts'
import {
  isPlannedDeal,
  PLAN_COLUMNS,
  planColumn,
  readPlannedTransactionField,
  type PlanRows,
} from './plan-row.ts'
import { CELL_VALUE_BYTES, draftKind } from '../../workload/api/profile.ts'
import type { EncodedJob, SignedFor, SigningJob, SigningSettings, Unsigned } from './signing-job.ts'

const KEY_BYTES = 32
/** The most keys of OpenSSL that are cached. A key object costs as much to make as a signature. */
const KEYS_MAX = 65_536

/** Writes the signature of a message. The secret key is the seed, then the public key. */
type SignDetached = (signature: Uint8Array, message: Uint8Array, secretKey: Uint8Array) => void

/** libsodium signs three times as fast as OpenSSL. Null on a system for which it has no build. */
function loadSodium(): SignDetached | null {
  try {
    return createRequire(import.meta.url)('sodium-native').crypto_sign_detached
  } catch {
    return null
  }
}

/** Encodes and signs planned transactions: same plan, same bytes. */
export class Signer {
  readonly #settings: SigningSettings
  readonly #table: Uint8Array
  readonly #noise: Uint8Array
  readonly #keys = new Map<number, KeyObject>()
  readonly #secretKey = Buffer.allocUnsafeSlow(2 * KEY_BYTES)
  readonly #signWithSodium = loadSodium()

  constructor(settings: SigningSettings) {
    this.#settings = settings
    this.#table = new Uint8Array(settings.accountTable)
    this.#noise = generateNoise(settings)
  }

  sign({ network, rows, seeds }: SigningJob): Uint8Array<ArrayBuffer> {
    const unsigned: Unsigned[] = []
    for (let i = 0; i < rows.length / PLAN_COLUMNS; i++)
      unsigned.push(...this.#buildUnsigned(network, rows, i))
    return this.signEncoded({ network, unsigned, seeds })
  }

  /** Signs encoded transactions, and returns their bytes concatenated. */
  signEncoded({ network, unsigned, seeds }: EncodedJob): Uint8Array<ArrayBuffer> {
    const networkBytes = bytesOfHash(network.networkId)
    const bytes = unsigned.reduce((sum, { transaction }) => sum + transaction.length, 0)
    const transactions = new Uint8Array(bytes)
    const message = Buffer.allocUnsafe(networkBytes.length + bytes)
    message.set(networkBytes)
    let offset = 0
    let seedAt = 0
    for (const { payer, transaction } of unsigned) {
      message.set(transaction, networkBytes.length)
      transactions.set(transaction, offset)
      offset += transaction.length
      this.#signInto(
        transactions.subarray(offset - SIGNATURE_BYTES, offset),
        message.subarray(0, networkBytes.length + transaction.length - SIGNATURE_BYTES),
        payer,
        seeds.subarray(seedAt, (seedAt += KEY_BYTES)),
      )
    }
    return transactions
  }

  #signInto(signature: Uint8Array, message: Uint8Array, payer: number, seed: Uint8Array): void {
    if (this.#signWithSodium === null)
      return signature.set(sign(null, message, this.#ensurePrivateKey(payer, seed)))
    this.#secretKey.set(seed)
    this.#secretKey.set(this.#publicKeyOf(payer), KEY_BYTES)
    this.#signWithSodium(signature, message, this.#secretKey)
  }

  #buildUnsigned(network: SignedFor, rows: PlanRows, i: number): readonly Unsigned[] {
    const at = (column: number): number => readPlannedTransactionField(rows, i, column)
    const payer = at(planColumn.payer)
    const header = this.#buildHeader(
      network,
      payer,
      at(planColumn.nonce),
      at(planColumn.validUntil),
    )
    const payload = this.#slicePayload(at(planColumn.salt), at(planColumn.payloadBytes))
    if (!isPlannedDeal(rows, i))
      return [{ payer, transaction: this.#encodeRow(network, rows, i, { ...header, payload }) }]
    const second = at(planColumn.payee)
    const party = (account: number, column: number) => ({
      address: this.#addressOf(account),
      amount: at(column),
    })
    const terms = {
      payers: [party(payer, planColumn.amount), party(second, planColumn.value)],
      payees: [party(second, planColumn.amount), party(payer, planColumn.value)],
      deadline: header.validUntil,
      firstNonce: header.nonce,
      payload,
    }
    const lock = (fields: HeaderFields, index: number): Uint8Array =>
      encodeLock({ ...fields, fee: Math.max(fields.fee, LOCK_FEE) }, { terms, index })
    const other = this.#buildHeader(
      network,
      second,
      at(planColumn.secondNonce),
      at(planColumn.secondValidUntil),
    )
    return [
      { payer, transaction: lock(header, 0) },
      { payer: second, transaction: lock(other, 1) },
    ]
  }

  #buildHeader(
    { networkId }: SignedFor,
    payer: number,
    nonce: number,
    validUntil: number,
  ): HeaderFields {
    return {
      networkId,
      payerSlot: slotOf(this.#addressOf(payer)),
      payerKey: this.#publicKeyOf(payer),
      nonce,
      validUntil,
      fee: this.#settings.fee,
    }
  }

  #encodeRow(
    network: SignedFor,
    rows: PlanRows,
    i: number,
    header: HeaderFields & { readonly payload: Uint8Array },
  ): Uint8Array {
    const kind = readPlannedTransactionField(rows, i, planColumn.kind)
    if (kind !== draftKind.transfer) {
      const operation = this.#buildOperation(network, rows, i)
      const fee = operation.kind === 'get' ? header.fee : Math.max(header.fee, CELL_CREATION_FEE)
      return encodeCellTransaction({ ...header, fee, operation })
    }
    const payee = readPlannedTransactionField(rows, i, planColumn.payee)
    const amount = readPlannedTransactionField(rows, i, planColumn.amount)
    return encodeTransfer({
      ...header,
      payees: [{ address: this.#addressOf(payee), amount }],
    })
  }

  #buildOperation(network: SignedFor, rows: PlanRows, i: number): CellOperation {
    const shard = readPlannedTransactionField(rows, i, planColumn.payerShard)
    const cell = loadCellKeyOf(
      network,
      shard,
      readPlannedTransactionField(rows, i, planColumn.cell),
    )
    const value = encodeCellValue(readPlannedTransactionField(rows, i, planColumn.value))
    switch (readPlannedTransactionField(rows, i, planColumn.kind)) {
      case draftKind.put:
        return { kind: 'put', cell, value }
      case draftKind.compareAndSet: {
        const expected = encodeCellValue(readPlannedTransactionField(rows, i, planColumn.expected))
        return { kind: 'compareAndSet', cell, expected, value }
      }
      default:
        return { kind: 'get', cell }
    }
  }

  #publicKeyOf(account: number): Uint8Array {
    return this.#table.subarray(
      account * ACCOUNT_ROW_BYTES,
      account * ACCOUNT_ROW_BYTES + KEY_BYTES,
    )
  }

  #addressOf(account: number): Uint8Array {
    const from = account * ACCOUNT_ROW_BYTES + KEY_BYTES
    return this.#table.subarray(from, from + ADDRESS_BYTES)
  }

  #slicePayload(salt: number, length: number): Uint8Array {
    const from = length === 0 ? 0 : salt % (this.#noise.length - length)
    return this.#noise.subarray(from, from + length)
  }

  #ensurePrivateKey(account: number, seed: Uint8Array): KeyObject {
    const known = this.#keys.get(account)
    if (known !== undefined) return known
    if (this.#keys.size >= KEYS_MAX)
      this.#keys.delete(must(this.#keys.keys().next().value, 'a full map has a first key'))
    // A JWK is read a little faster than DER.
    const key = createPrivateKey({
      format: 'jwk',
      key: {
        kty: 'OKP',
        crv: 'Ed25519',
        d: Buffer.from(seed).toString('base64url'),
        x: Buffer.from(this.#publicKeyOf(account)).toString('base64url'),
      },
    })
    this.#keys.set(account, key)
    return key
  }
}

/** Random bytes, twice the longest payload, from which each payload is cut as a slice. */
function generateNoise(settings: SigningSettings): Uint8Array {
  const random = new Random(settings.seed, 'payload')
  const noise = new Uint8Array(2 * settings.payloadBytesMax + 1)
  for (let i = 0; i < noise.length; i++) noise[i] = random.uint32() & 0xff
  return noise
}

/**
 * The key of a numbered cell, spread over the slots of its shard. It includes the network id,
 * because a workload expects nothing in a cell that it has not written.
 */
function loadCellKeyOf({ networkId, shards }: SignedFor, shard: number, cell: number): Uint8Array {
  const { first, end } = computeSlotRange(shard, shards)
  return deriveCellKey(first + (cell % (end - first)), Buffer.from(`load/${networkId}/${cell}`))
}

function slotOf(address: Uint8Array): number {
  return ((address[0] ?? 0) << 8) | (address[1] ?? 0)
}

/**
 * Encodes a cell's number as 8 bytes; no bytes for 0, which stands for a cell that does not exist.
 */
function encodeCellValue(value: number): Uint8Array {
  if (value === 0) return new Uint8Array(0)
  const bytes = Buffer.alloc(CELL_VALUE_BYTES)
  bytes.writeBigUInt64BE(BigInt(value))
  return bytes
}
