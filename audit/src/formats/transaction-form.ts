import type { EvmParameters } from '@shardnet/protocol/evm'
import { must } from '@shardnet/protocol/primitives'
import { findEnvelopeProblem } from './envelope-form.ts'
import type { ShardRules } from './network.ts'
import { findLockProblem } from './lock-form.ts'
import { isSystemCellKey, SHARDS_MAX } from './system-cells.ts'

/**
 * The layout of a version 1 transaction, read here from its description and not through
 * `protocol/src/wire`, so that a mistake in the shared reader cannot hide itself: header of 64
 * bytes, payees of 40 (address 32, amount u64), data, signature 64. The data of a transfer is its
 * payload; that of a cell kind is key 32, expected value, new value, payload; that of a resharding
 * request is the successor's id and its number of shards, u16. `lock-form.ts`,
 * `replay/registrations.ts` and `envelope-form.ts` have the other kinds.
 */
const HEADER_BYTES = 64
const PAYEE_BYTES = 40
const SIGNATURE_BYTES = 64
const REGISTER_BYTES = 404
const PAYEES_MAX = 16
const CELL_KEY_BYTES = 32
const CELL_VALUE_BYTES_MAX = 128
const SAFE_MAX = 9_007_199_254_740_991n
const NONCES_ABOVE_BASE = 64n

export const kinds = {
  transfer: 1,
  put: 2,
  compareAndSet: 3,
  get: 4,
  lock: 5,
  reshard: 6,
  register: 7,
  envelope: 8,
} as const

/** The offsets of a transaction's fields from its start, and the sizes of some, in bytes. */
export const transactionLayout = {
  kind: 1,
  payerSlot: 2,
  payerKey: 8,
  nonce: 40,
  validUntil: 48,
  fee: 52,
  payees: HEADER_BYTES,
  payeeBytes: PAYEE_BYTES,
  keyBytes: 32,
  signatureBytes: SIGNATURE_BYTES,
  expectedLength: 61,
  valueLength: 62,
  cellKey: HEADER_BYTES,
  cellKeyBytes: CELL_KEY_BYTES,
  successor: HEADER_BYTES,
  successorShards: HEADER_BYTES + 32,
} as const

/** Offsets and lengths of a batch's transactions, in order: offset 0, length 0, offset 1, …. */
interface BatchForm {
  readonly kind: 'valid'
  readonly rows: Uint32Array
}

/** A static rule that a batch breaks, with the offending transaction named in the message. */
interface FormProblem {
  readonly kind: 'invalid'
  readonly message: string
}

/** The network parameters that are needed to check the form of a transaction. */
export interface FormFacts extends Pick<
  ShardRules,
  'networkTag' | 'slotFirst' | 'slotEnd' | 'payloadBytesMax'
> {
  /** The only key that may request a resharding or register keys. Without it nobody may. */
  readonly ownerKey?: Uint8Array
  /** The Ethereum chains, if any. They allow envelopes, and rule out cell transactions. */
  readonly evm?: { readonly parameters: EvmParameters } | undefined
}

/**
 * Checks a batch body against the audit's own version of the static rules: `count` transactions
 * back to back, each of this network and with a payer in this shard.
 */
export function checkBatchForm(
  body: Uint8Array,
  count: number,
  rules: FormFacts,
): BatchForm | FormProblem {
  const view = new DataView(body.buffer, body.byteOffset, body.byteLength)
  const rows = new Uint32Array(2 * count)
  let offset = 0
  for (let index = 0; index < count; index++) {
    const length = readLength(view, offset)
    if (length === null)
      return { kind: 'invalid', message: `transaction ${index} of ${count} is cut off` }
    const problem = findProblem(view, offset, length, rules)
    if (problem !== null) return { kind: 'invalid', message: `transaction ${index}: ${problem}` }
    rows[2 * index] = offset
    rows[2 * index + 1] = length
    offset += length
  }
  if (offset !== body.length)
    return {
      kind: 'invalid',
      message: `${body.length - offset} extra bytes follow the last transaction`,
    }
  return { kind: 'valid', rows }
}

/**
 * Splits a batch's body into views of its transactions, by the offsets and lengths that
 * {@link checkBatchForm} returns.
 */
export function splitTransactions(body: Uint8Array, rows: Uint32Array): Buffer[] {
  const bytes = Buffer.from(body.buffer, body.byteOffset, body.length)
  const transactions: Buffer[] = []
  for (let at = 0; at < rows.length; at += 2) {
    const offset = must(rows[at], 'a row has an offset')
    transactions.push(bytes.subarray(offset, offset + must(rows[at + 1], 'a row has a length')))
  }
  return transactions
}

function isAllowed(kind: number, { evm }: FormFacts): boolean {
  if (kind >= kinds.put && kind <= kinds.get) return evm === undefined
  return kind === kinds.envelope
    ? evm !== undefined
    : kind >= kinds.transfer && kind <= kinds.register
}

function readLength(view: DataView, offset: number): number | null {
  if (offset + HEADER_BYTES > view.byteLength) return null
  const length =
    HEADER_BYTES +
    view.getUint8(offset + 60) * PAYEE_BYTES +
    view.getUint32(offset + 56) +
    SIGNATURE_BYTES
  return offset + length > view.byteLength ? null : length
}

function findProblem(
  view: DataView,
  offset: number,
  length: number,
  rules: FormFacts,
): string | null {
  if (view.getUint8(offset) !== 1) return `version ${view.getUint8(offset)}`
  const kind = view.getUint8(offset + 1)
  if (!isAllowed(kind, rules)) return `kind ${kind}`
  if (view.getUint32(offset + 4) !== rules.networkTag) return 'it has the tag of another network'
  const slot = view.getUint16(offset + 2)
  if (slot < rules.slotFirst || slot >= rules.slotEnd)
    return `payer slot ${slot} belongs to another shard`
  if (view.getBigUint64(offset + 40) > SAFE_MAX - NONCES_ABOVE_BASE) return 'nonce too large'
  if (kind === kinds.transfer) return findTransferProblem(view, offset, rules)
  const bytes = Buffer.from(view.buffer, view.byteOffset + offset, length)
  if (kind === kinds.lock) return findLockProblem(bytes, rules.payloadBytesMax)
  if (kind === kinds.envelope && rules.evm !== undefined)
    return findEnvelopeProblem(bytes, rules.evm.parameters, rules.payloadBytesMax)
  if (kind >= kinds.reshard) return findRequestProblem(bytes, rules)
  const key = bytes.toString('latin1', HEADER_BYTES, HEADER_BYTES + CELL_KEY_BYTES)
  return findCellProblem(view, offset, rules) ?? (isSystemCellKey(key) ? 'a reserved key' : null)
}

function findRequestProblem(bytes: Buffer, { ownerKey }: FormFacts): string | null {
  const at = transactionLayout
  if (ownerKey === undefined || !bytes.subarray(at.payerKey, at.nonce).equals(ownerKey))
    return 'a request that does not come from the owner'
  if (bytes.readUInt16BE(at.payerSlot) !== 0) return 'a request outside of slot 0'
  if (bytes.readUInt32BE(at.validUntil) !== 2 ** 32 - 1 || bytes.readUInt32BE(at.fee) !== 0)
    return 'a request that expires, or has a fee'
  if (bytes.readUInt32BE(60) !== 0) return 'reserved bytes are not zero'
  const attempt = bytes.readBigUInt64BE(at.nonce)
  if (bytes[at.kind] === kinds.register)
    return attempt === 0n && bytes.length === REGISTER_BYTES ? null : 'a malformed registration'
  if (attempt < 1n || attempt >= 2n ** 32n) return `attempt ${attempt}`
  if (bytes.length !== at.successorShards + 2 + SIGNATURE_BYTES)
    return `a resharding request of ${bytes.length} bytes`
  const shards = bytes.readUInt16BE(at.successorShards)
  if (bytes.subarray(at.successor, at.successorShards).every((byte) => byte === 0))
    return shards === 0 ? null : 'a cancel with a number of shards'
  return shards >= 1 && shards <= SHARDS_MAX ? null : `a successor of ${shards} shards`
}

function findTransferProblem(view: DataView, offset: number, rules: FormFacts): string | null {
  if (view.getUint32(offset + 56) > rules.payloadBytesMax) return 'payload too long'
  if ((view.getUint32(offset + 60) & 0xff_ffff) !== 0) return 'reserved bytes are not zero'
  const payees = view.getUint8(offset + 60)
  if (payees < 1 || payees > PAYEES_MAX) return `${payees} payees`
  let total = BigInt(view.getUint32(offset + 52))
  for (let payee = 0; payee < payees; payee++) {
    const amount = view.getBigUint64(offset + HEADER_BYTES + payee * PAYEE_BYTES + 32)
    if (amount === 0n) return `payee ${payee} gets nothing`
    total += amount
  }
  return total > SAFE_MAX ? 'amounts above 2^53 - 1' : null
}

function findCellProblem(view: DataView, offset: number, rules: FormFacts): string | null {
  const kind = view.getUint8(offset + 1)
  const expected = view.getUint8(offset + transactionLayout.expectedLength)
  const value = view.getUint8(offset + transactionLayout.valueLength)
  if (view.getUint8(offset + 60) !== 0 || view.getUint8(offset + 63) !== 0)
    return 'reserved bytes are not zero'
  if (kind !== kinds.compareAndSet && expected !== 0)
    return 'an expected value outside of a compareAndSet'
  if (kind === kinds.get && value !== 0) return 'a get with a value'
  if (kind !== kinds.get && value === 0) return 'an empty value'
  if (Math.max(expected, value) > CELL_VALUE_BYTES_MAX) return 'value too long'
  const payload = view.getUint32(offset + 56) - (CELL_KEY_BYTES + expected + value)
  if (payload < 0) return 'values longer than the data'
  if (payload > rules.payloadBytesMax) return 'payload too long'
  const slot = view.getUint16(offset + HEADER_BYTES)
  return slot >= rules.slotFirst && slot < rules.slotEnd
    ? null
    : `cell slot ${slot} belongs to another shard`
}
