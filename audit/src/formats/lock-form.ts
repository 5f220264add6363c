import { addressOfKey, domainHashOf } from './own-hash.ts'

const HEADER_BYTES = 64
const SIGNATURE_BYTES = 64
/** Address (32) and amount (u64). */
export const PARTY_BYTES = 40
/** Deadline (u32) and the nonce of lock 0 (u64). */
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

/** Reads a whole lock whose data is long enough for its payers. */
export function readLock(lock: Buffer): LockParts {
  const head = HEADER_BYTES + lock.readUInt8(60) * PARTY_BYTES
  return {
    index: lock.readUInt8(62),
    deadline: lock.readUInt32BE(head),
    firstNonce: lock.readBigUInt64BE(head + 4),
    payees: cut(lock.subarray(HEADER_BYTES), lock.readUInt8(60), PARTY_BYTES),
    payers: cut(lock.subarray(head + HEAD_BYTES), lock.readUInt8(61), PARTY_BYTES),
  }
}

/** The id of a lock's deal, 32 bytes. */
export function dealOf(lock: Buffer, networkId: Uint8Array): Buffer {
  const terms = [networkId, lock.subarray(60, 62), lock.subarray(64, -SIGNATURE_BYTES)]
  const firstPayer = HEADER_BYTES + lock.readUInt8(60) * PARTY_BYTES + HEAD_BYTES
  const digest = domainHashOf('shardnet/deal/v1', terms)
  return Buffer.concat([lock.subarray(firstPayer, firstPayer + 2), digest.subarray(0, 30)])
}

/**
 * Which rule of protocol/spec/wire-format.md, "Lock", a whole transaction of kind 5 breaks; else
 * null.
 */
export function lockProblem(lock: Buffer, payloadBytesMax: number): string | null {
  const [payees = 0, payers = 0, index = 0, reserved] = lock.subarray(60, 64)
  if (payees < 1 || payees > PARTIES_MAX) return `${payees} payees`
  if (payers < 2 || payers > PARTIES_MAX) return `${payers} payers`
  if (index >= payers) return `lock index ${index} is out of range for ${payers} payers`
  if (reserved !== 0) return 'reserved bytes are not zero'
  const payload = lock.readUInt32BE(56) - HEAD_BYTES - payers * PARTY_BYTES
  if (payload < 0) return 'the list of payers is longer than the data'
  return payload > payloadBytesMax ? 'payload too long' : termsProblem(lock)
}

function termsProblem(lock: Buffer): string | null {
  const { index, firstNonce, payees, payers } = readLock(lock)
  if ([...payees, ...payers].some((party) => amountOf(party) === 0n)) return 'an amount of zero'
  if (totalAmountOf(payers) !== totalAmountOf(payees))
    return 'payers and payees have different sums'
  if (totalAmountOf(payers) > SAFE_MAX) return 'amounts above 2^53 - 1'
  if (firstNonce > SAFE_MAX) return 'nonce of lock 0 too large'
  if (index === 0 && lock.readBigUInt64BE(40) !== firstNonce)
    return 'lock 0 has another nonce than its terms'
  const addresses = payers.map(addressOf)
  if (addresses[index] !== addressOfKey(lock.subarray(2, 4), lock.subarray(8, 40)))
    return `payer ${index} is not the signer`
  return new Set(addresses).size === payers.length ? null : 'a payer is listed twice'
}

/** A party's address as latin1 text. */
export function addressOf(party: Buffer): string {
  return party.toString('latin1', 0, 32)
}

export function amountOf(party: Buffer): bigint {
  return party.readBigUInt64BE(32)
}

export function totalAmountOf(parties: readonly Buffer[]): bigint {
  return parties.reduce((sum, party) => sum + amountOf(party), 0n)
}

/** Views of the first `count` rows. */
export function cut(bytes: Buffer, count: number, rowBytes: number): Buffer[] {
  return Array.from({ length: count }, (_, at) =>
    bytes.subarray(at * rowBytes, (at + 1) * rowBytes),
  )
}
