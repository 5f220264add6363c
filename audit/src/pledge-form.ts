import { addressOfKey, domainHashOf } from './own-hash.ts'

const HEADER_BYTES = 64
const SIGNATURE_BYTES = 64
/** Address (32) and amount (u64). */
export const PARTY_BYTES = 40
/** Deadline (u32) and the nonce of pledge 0 (u64). */
const HEAD_BYTES = 12
const PARTIES_MAX = 16
const SAFE_MAX = BigInt(Number.MAX_SAFE_INTEGER)

/** The terms of a deal as one pledge has them. Parties are views of 40 bytes each. */
export interface PledgeParts {
  readonly index: number
  readonly deadline: number
  readonly firstNonce: bigint
  readonly payees: readonly Buffer[]
  readonly payers: readonly Buffer[]
}

/** Reads a whole pledge whose data is long enough for its payers. */
export function readPledge(pledge: Buffer): PledgeParts {
  const head = HEADER_BYTES + pledge.readUInt8(60) * PARTY_BYTES
  return {
    index: pledge.readUInt8(62),
    deadline: pledge.readUInt32BE(head),
    firstNonce: pledge.readBigUInt64BE(head + 4),
    payees: cut(pledge.subarray(HEADER_BYTES), pledge.readUInt8(60), PARTY_BYTES),
    payers: cut(pledge.subarray(head + HEAD_BYTES), pledge.readUInt8(61), PARTY_BYTES),
  }
}

/** The id of a pledge's deal, 32 bytes. */
export function dealOf(pledge: Buffer, networkId: Uint8Array): Buffer {
  const terms = [networkId, pledge.subarray(60, 62), pledge.subarray(64, -SIGNATURE_BYTES)]
  const firstPayer = HEADER_BYTES + pledge.readUInt8(60) * PARTY_BYTES + HEAD_BYTES
  const digest = domainHashOf('shardnet/deal/v1', terms)
  return Buffer.concat([pledge.subarray(firstPayer, firstPayer + 2), digest.subarray(0, 30)])
}

/** Which rule of docs/wire-format.md, "Pledge", a whole transaction of kind 5 breaks; else null. */
export function pledgeProblem(pledge: Buffer, payloadBytesMax: number): string | null {
  const [payees = 0, payers = 0, index = 0, reserved] = pledge.subarray(60, 64)
  if (payees < 1 || payees > PARTIES_MAX) return `${payees} payees`
  if (payers < 2 || payers > PARTIES_MAX) return `${payers} payers`
  if (index >= payers) return `pledge ${index} of ${payers}`
  if (reserved !== 0) return 'reserved bytes are not zero'
  const payload = pledge.readUInt32BE(56) - HEAD_BYTES - payers * PARTY_BYTES
  if (payload < 0) return 'payers longer than the data'
  return payload > payloadBytesMax ? 'payload too long' : termsProblem(pledge)
}

function termsProblem(pledge: Buffer): string | null {
  const { index, firstNonce, payees, payers } = readPledge(pledge)
  if ([...payees, ...payers].some((party) => amountOf(party) === 0n)) return 'an amount of zero'
  if (sumOf(payers) !== sumOf(payees)) return 'payers and payees have different sums'
  if (sumOf(payers) > SAFE_MAX) return 'amounts above 2^53 - 1'
  if (firstNonce > SAFE_MAX) return 'nonce of pledge 0 too large'
  if (index === 0 && pledge.readBigUInt64BE(40) !== firstNonce)
    return 'pledge 0 has another nonce than its terms'
  const addresses = payers.map(addressOf)
  if (addresses[index] !== addressOfKey(pledge.subarray(2, 4), pledge.subarray(8, 40)))
    return `payer ${index} is not the signer`
  return new Set(addresses).size === payers.length ? null : 'a payer stands there twice'
}

/** A party's address as latin1 text. */
export function addressOf(party: Buffer): string {
  return party.toString('latin1', 0, 32)
}

export function amountOf(party: Buffer): bigint {
  return party.readBigUInt64BE(32)
}

export function sumOf(parties: readonly Buffer[]): bigint {
  return parties.reduce((sum, party) => sum + amountOf(party), 0n)
}

/** Views of the first `count` rows. */
export function cut(bytes: Buffer, count: number, rowBytes: number): Buffer[] {
  return Array.from({ length: count }, (_, at) =>
    bytes.subarray(at * rowBytes, (at + 1) * rowBytes),
  )
}
