import { bytesOfHex, FormatError, hexOf } from '@shardnet/protocol/primitives'
import {
  ADDRESS_BYTES,
  deriveAccountAddress,
  readAmount,
  arenaOf,
  computeDealId,
  decodeLock,
  offsetOf,
  PAYEE_BYTES,
  PAYEES_MAX,
  computeTransactionId,
  transactionKind,
  readTransactionLength,
  readTransactionTag,
} from '@shardnet/protocol/wire'

/** A payer or payee; the address is hexadecimal text. */
export interface Party {
  readonly address: string
  readonly amount: number
}

/** The fields of a transaction that the page shows, decoded from its bytes. */
export interface TransactionFields {
  readonly id: string
  readonly tag: string
  readonly kind: string
  readonly fee: number
  readonly payer: Party
  readonly payees: readonly Party[]
  /** For a lock: its deal's id and payers, and whether it is the lock of the first payer. */
  readonly deal: {
    readonly id: string
    readonly payers: readonly Party[]
    readonly isFirst: boolean
  } | null
}

const KINDS = new Map<number, string>(
  Object.entries(transactionKind).map(([name, code]) => [code, name]),
)

/** Splits a batch's body into its transactions, as views of it. */
export function splitBatchBody(body: Uint8Array): Uint8Array[] {
  const arena = arenaOf(body)
  const all = [] as Uint8Array[]
  for (
    let offset = 0, length;
    (length = readTransactionLength(arena, offset)) > 0;
    offset += length
  )
    all.push(body.subarray(offset, offset + length))
  return all
}

/**
 * Reads a transaction, without checking its signature. The result is null for malformed bytes, and
 * for the envelope of an Ethereum transaction, which its chain's history has.
 */
export function parseTransactionFields(
  networkId: string,
  bytes: Uint8Array,
): TransactionFields | null {
  const arena = arenaOf(bytes)
  const kind = KINDS.get(bytes[offsetOf.kind] ?? 0)
  const count = bytes[offsetOf.payeeCount] ?? 0
  if (kind === undefined || kind === 'evm' || count > PAYEES_MAX) return null
  if (readTransactionLength(arena, 0) !== bytes.length) return null
  const readParty = (offset: number): Party => ({
    address: hexOf(bytes.subarray(offset, offset + ADDRESS_BYTES)),
    amount: readAmount(arena, offset + ADDRESS_BYTES),
  })
  const payees = Array.from({ length: count }, (_, at) =>
    readParty(offsetOf.items + at * PAYEE_BYTES),
  )
  const network = bytesOfHex(networkId)
  let amount = payees.reduce((sum, payee) => sum + payee.amount, 0)
  let deal: TransactionFields['deal'] = null
  if (kind === 'lock') {
    const lock = decodeLockOrNull(bytes)
    const own = lock?.terms.payers[lock.index]
    if (lock === null || own === undefined) return null
    amount = own.amount
    const payers = lock.terms.payers.map((each) => ({ ...each, address: hexOf(each.address) }))
    deal = { id: hexOf(computeDealId(network, lock.terms)), payers, isFirst: lock.index === 0 }
  }
  if (!Number.isSafeInteger(amount)) return null
  const key = bytes.subarray(offsetOf.payerKey, offsetOf.nonce)
  const address = hexOf(deriveAccountAddress(arena.view.getUint16(offsetOf.payerSlot), key))
  const id = computeTransactionId(network, bytes)
  const tag = readTransactionTag(bytes)
  const fee = arena.view.getUint32(offsetOf.fee)
  return { id, tag, kind, fee, payer: { address, amount }, payees, deal }
}

function decodeLockOrNull(bytes: Uint8Array) {
  try {
    return decodeLock(bytes)
  } catch (error) {
    if (error instanceof FormatError) return null
    throw error
  }
}
