import { addressOfKey, hashInDomain } from './own-hash.ts'

const HEADER_BYTES = 64
const SIGNATURE_BYTES = 64
/** The size of one party of a deal: address (32 bytes) and amount (u64). */
export const PARTY_BYTES = 40
/**
 * The size in bytes of a lock transaction's deadline (u32) and the nonce of lock 0 (u64), which
 * precede its payers.
 */
const HEAD_BYTES = 12
const PARTIES_MAX = 16
const SAFE_MAX = BigInt(Number.MAX_SAFE_INTEGER)

/** The terms of a deal as one lock has them. Parties are views of 40 bytes each. */
export interface LockParts {
  readonly index: number
  readonly deadline: number
  readonly firstNonce: bigint
  readonly payees: readonly Buffer[]
  readonly payers: readonly Buffer[]
}

/**
 * Reads the deal's terms from a lock transaction, whose data must be long enough for its payers.
 */
export function readLock(lock: Buffer): LockParts {
  const head = HEADER_BYTES + lock.readUInt8(60) * PARTY_BYTES
  return {
    index: lock.readUInt8(62),
    deadline: lock.readUInt32BE(head),
    firstNonce: lock.readBigUInt64BE(head + 4),
    payees: splitRows(lock.subarray(HEADER_BYTES), lock.readUInt8(60), PARTY_BYTES),
    payers: splitRows(lock.subarray(head + HEAD_BYTES), lock.readUInt8(61), PARTY_BYTES),
  }
}

/** Computes the 32-byte id of a lock's deal. */
export function computeLockDealId(lock: Buffer, networkId: Uint8Array): Buffer {
  const terms = [networkId, lock.subarray(60, 62), lock.subarray(64, -SIGNATURE_BYTES)]
  const firstPayer = HEADER_BYTES + lock.readUInt8(60) * PARTY_BYTES + HEAD_BYTES
  const digest = hashInDomain('shardnet/deal/v1', terms)
  return Buffer.concat([lock.subarray(firstPayer, firstPayer + 2), digest.subarray(0, 30)])
}

/**
 * Returns the rule of protocol/spec/wire-format.md, "Lock", that a lock transaction breaks, or
 * null.
 */
export function findLockProblem(lock: Buffer, payloadBytesMax: number): string | null {
  const [payees = 0, payers = 0, index = 0, reserved] = lock.subarray(60, 64)
  if (payees < 1 || payees > PARTIES_MAX) return `${payees} payees`
  if (payers < 2 || payers > PARTIES_MAX) return `${payers} payers`
  if (index >= payers) return `lock index ${index} is out of range for ${payers} payers`
  if (reserved !== 0) return 'reserved bytes are not zero'
  const payload = lock.readUInt32BE(56) - HEAD_BYTES - payers * PARTY_BYTES
  if (payload < 0) return 'the list of payers is longer than the data'
  return payload > payloadBytesMax ? 'payload too long' : findTermsProblem(lock)
}

function findTermsProblem(lock: Buffer): string | null {
  const { index, firstNonce, payees, payers } = readLock(lock)
  if ([...payees, ...payers].some((party) => readPartyAmount(party) === 0n))
    return 'an amount of zero'
  if (sumPartyAmounts(payers) !== sumPartyAmounts(payees))
    return 'payers and payees have different sums'
  if (sumPartyAmounts(payers) > SAFE_MAX) return 'amounts above 2^53 - 1'
  if (firstNonce > SAFE_MAX) return 'nonce of lock 0 too large'
  if (index === 0 && lock.readBigUInt64BE(40) !== firstNonce)
    return 'lock 0 has another nonce than its terms'
  const addresses = payers.map(readPartyAddress)
  if (addresses[index] !== addressOfKey(lock.subarray(2, 4), lock.subarray(8, 40)))
    return `payer ${index} is not the signer`
  return new Set(addresses).size === payers.length ? null : 'a payer is listed twice'
}

/** Reads the address of a payer or payee as latin1 text. */
export function readPartyAddress(party: Buffer): string {
  return party.toString('latin1', 0, 32)
}

export function readPartyAmount(party: Buffer): bigint {
  return party.readBigUInt64BE(32)
}

export function sumPartyAmounts(parties: readonly Buffer[]): bigint {
  return parties.reduce((sum, party) => sum + readPartyAmount(party), 0n)
}

/** Splits the start of a buffer into views of a given number of fixed-size rows. */
export function splitRows(bytes: Buffer, count: number, rowBytes: number): Buffer[] {
  const rows: Buffer[] = []
  for (let at = 0; at < count; at++) rows.push(bytes.subarray(at * rowBytes, (at + 1) * rowBytes))
  return rows
}
