import { bytesOfHex, FormatError, hexOf } from '@shardnet/protocol/primitives'
import {
  ADDRESS_BYTES,
  addressOf,
  amountAt,
  arenaOf,
  dealIdOf,
  decodeLock,
  offsetOf,
  PAYEE_BYTES,
  PAYEES_MAX,
  transactionIdOf,
  transactionKind,
  transactionLengthAt,
  transactionTagOf,
} from '@shardnet/protocol/wire'

/** A payer or payee; the address is hexadecimal text. */
export interface Party {
  readonly address: string
  readonly amount: number
}

/** What the page shows of a transaction's bytes. */
export interface TransactionFields {
  readonly id: string
  readonly tag: string
  readonly kind: string
  readonly fee: number
  readonly payer: Party
  readonly payees: readonly Party[]
  /** For a lock: its deal's id, and whether it is the lock of the first payer. */
  readonly deal: { readonly id: string; readonly isFirst: boolean } | null
}

const KINDS = new Map<number, string>(
  Object.entries(transactionKind).map(([name, code]) => [code, name]),
)

/** The transactions of a batch's body, as views of it. */
export function transactionsIn(body: Uint8Array): Uint8Array[] {
  const [arena, all] = [arenaOf(body), [] as Uint8Array[]]
  for (let offset = 0, length; (length = transactionLengthAt(arena, offset)) > 0; offset += length)
    all.push(body.subarray(offset, offset + length))
  return all
}

/**
 * Reads a transaction, without checking its signature. The result is null for malformed bytes, and
 * for the envelope of an Ethereum transaction, which its chain's history has.
 */
export function transactionFieldsOf(
  networkId: string,
  bytes: Uint8Array,
): TransactionFields | null {
  const arena = arenaOf(bytes)
  const kind = KINDS.get(bytes[offsetOf.kind] ?? 0)
  const count = bytes[offsetOf.payeeCount] ?? 0
  if (kind === undefined || kind === 'evm' || count > PAYEES_MAX) return null
  if (transactionLengthAt(arena, 0) !== bytes.length) return null
  const partyAt = (offset: number): Party => ({
    address: hexOf(bytes.subarray(offset, offset + ADDRESS_BYTES)),
    amount: amountAt(arena, offset + ADDRESS_BYTES),
  })
  const payees = Array.from({ length: count }, (_, at) =>
    partyAt(offsetOf.items + at * PAYEE_BYTES),
  )
  const network = bytesOfHex(networkId)
  let amount = payees.reduce((sum, payee) => sum + payee.amount, 0)
  let deal: TransactionFields['deal'] = null
  if (kind === 'lock') {
    const lock = decodeLockOrNull(bytes)
    const own = lock?.terms.payers[lock.index]
    if (lock === null || own === undefined) return null
    amount = own.amount
    deal = { id: hexOf(dealIdOf(network, lock.terms)), isFirst: lock.index === 0 }
  }
  if (!Number.isSafeInteger(amount)) return null
  const key = bytes.subarray(offsetOf.payerKey, offsetOf.nonce)
  const address = hexOf(addressOf(arena.view.getUint16(offsetOf.payerSlot), key))
  const [id, tag] = [transactionIdOf(network, bytes), transactionTagOf(bytes)]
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
