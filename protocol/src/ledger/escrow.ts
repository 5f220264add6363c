import { ByteReader, FormatError } from '../primitives/byte-reader.ts'
import { ByteWriter } from '../primitives/byte-writer.ts'
import { joinBytes } from '../primitives/bytes.ts'
import { bytesOfHash, domainHash, HASH_BYTES, ZERO_HASH, type Hash } from '../primitives/hash.ts'
import { readParties, writeParties } from '../wire/deal.ts'
import {
  OUTBOX_MESSAGE_BYTES,
  readOutboxMessage,
  writeOutboxMessage,
  type OutboxMessage,
} from '../wire/outbox-message.ts'
import { PAYEE_BYTES, PAYEES_MAX, LOCKS_MAX, type Payee } from '../wire/transaction.ts'

/** The maximum number of escrows, one for each undecided deal, that a shard holds at a time. */
export const ESCROWS_MAX = 16_384
/** The number of escrow places that are hashed, and sent in a snapshot, as one group. */
export const GROUP_PLACES = 32
export const GROUPS_MAX = ESCROWS_MAX / GROUP_PLACES
const ESCROW_BYTES_MAX =
  10 + (PAYEES_MAX + LOCKS_MAX) * PAYEE_BYTES + LOCKS_MAX * OUTBOX_MESSAGE_BYTES
export const GROUP_BYTES_MAX = GROUP_PLACES * (2 + ESCROW_BYTES_MAX)

/**
 * When an escrow was opened or, once it has them, got its terms: the height, and how many escrows
 * did either earlier in that block.
 */
export interface EscrowStart {
  readonly height: number
  readonly ordinal: number
}

/** The deposits of one deal, which its coordinator shard holds until the deal is decided. */
export interface Escrow {
  /** Both are empty until the first payer's lock brings the terms. */
  readonly payees: readonly Payee[]
  readonly payers: readonly Payee[]
  /** At least one, in the order of their arrival; all name the same deal and deadline. */
  readonly deposits: readonly OutboxMessage[]
}

/** Encoded escrows by place; null is a free place. */
export type EscrowPlaces = readonly (Uint8Array | null)[]

/** u32 height, u32 ordinal, u8 payees, u8 payers, the payees, the payers, the deposits. */
export function encodeEscrow({ payees, payers, deposits }: Escrow, start: EscrowStart): Uint8Array {
  const writer = new ByteWriter().u32(start.height).u32(start.ordinal)
  writer.u8(payees.length).u8(payers.length)
  writeParties(writeParties(writer, payees), payers)
  for (const deposit of deposits) writeOutboxMessage(writer, deposit)
  return writer.finish()
}

/**
 * The fields are views of the bytes.
 * @throws FormatError
 */
export function decodeEscrow(bytes: Uint8Array): Escrow & { readonly start: EscrowStart } {
  const reader = new ByteReader(bytes)
  const start = { height: reader.u32(), ordinal: reader.u32() }
  const [payeeCount, payerCount] = [reader.u8(), reader.u8()]
  const payees = readParties(reader, payeeCount)
  const payers = readParties(reader, payerCount)
  const deposits = [readOutboxMessage(reader)]
  while (reader.left > 0) deposits.push(readOutboxMessage(reader))
  return { start, payees, payers, deposits }
}

export function escrowLeafOf(escrow: Uint8Array | null): Uint8Array {
  return escrow === null
    ? new Uint8Array(HASH_BYTES)
    : bytesOfHash(domainHash('shardnet/escrow/v2', escrow))
}

/** Over the 32 packed leaves of a group; zero when all its places are free. */
export function groupHashOf(leaves: Uint8Array): Hash {
  return leaves.some((byte) => byte !== 0)
    ? domainHash('shardnet/escrow-group/v1', leaves)
    : ZERO_HASH
}

/** Over the hashes of the groups up to the last one that has an escrow; zero without any escrow. */
export function escrowsRootOf(groups: readonly Hash[]): Hash {
  const used = groups.slice(0, groups.findLastIndex((hash) => hash !== ZERO_HASH) + 1)
  if (used.length === 0) return ZERO_HASH
  return domainHash('shardnet/escrows/v1', bytesOfHash(used.join('') as Hash))
}

/**
 * A group in a snapshot: each place as u16 length and escrow. No bytes when all places are free.
 */
export function encodeGroup(places: EscrowPlaces, group: number): Uint8Array {
  const escrows = Array.from({ length: GROUP_PLACES }, (_, i) => places[group * GROUP_PLACES + i])
  if (!escrows.some(Boolean)) return new Uint8Array(0)
  const writer = new ByteWriter()
  for (const escrow of escrows) writer.u16(escrow?.length ?? 0).raw(escrow ?? new Uint8Array(0))
  return writer.finish()
}

/** Copies of the escrows of a group that has some. */
export function readGroup(reader: ByteReader): EscrowPlaces {
  const escrows = Array.from({ length: GROUP_PLACES }, () => {
    const length = reader.u16()
    return length === 0 ? null : reader.copy(length)
  })
  if (escrows.every((escrow) => escrow === null)) throw new FormatError('a group has no escrow')
  return escrows
}

/** The hash of a group by its 32 places. */
export function hashOfPlaces(escrows: EscrowPlaces): Hash {
  return groupHashOf(joinBytes(escrows.map(escrowLeafOf)))
}
