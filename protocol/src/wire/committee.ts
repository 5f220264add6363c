import { mustHold } from '../primitives/errors.ts'
import { bytesOfHex } from '../primitives/bytes.ts'
import { ByteWriter } from '../primitives/byte-writer.ts'
import type { PublicKeys } from '../primitives/crypto-port.ts'
import { domainHash, type Hash } from '../primitives/hash.ts'
import { memoize } from '../primitives/memoize.ts'

/** A position in a network: a shard, and an index in that shard's committee. */
export interface Seat {
  readonly shard: number
  /** Index into {@link Committee.members}. */
  readonly validator: number
}

/**
 * A validator's permanent identity: its shard and index in the genesis, which with a dealer is also
 * its first seat. It names its pod, folder and address wherever it sits.
 */
export type ValidatorId = Seat

/** A seat as text, `shard/validator`, for map keys and logs. */
export function seatName({ shard, validator }: Seat): string {
  return `${shard}/${validator}`
}

/** The public keys of the validator in a seat, as lower-case hexadecimal text. */
export type CommitteeMember = PublicKeys

/** The validators of one shard in one epoch, in the order that votes and bitmaps use. */
export interface Committee {
  readonly shard: number
  readonly epoch: number
  readonly members: readonly CommitteeMember[]
  /** The id of each seat's holder, if a ceremony drew this first committee. It is not hashed. */
  readonly ids?: readonly ValidatorId[]
}

// The key is shared by all epochs. With a committee as the key, each would keep the next one alive.
const shareCommittee = memoize(
  (_members: Committee['members'], wanted: Committee): Committee => wanted,
  (last, { shard, epoch, ids }) => last.shard === shard && last.epoch === epoch && last.ids === ids,
)

/**
 * Returns the same committee with another epoch number. Repeated calls return the same object, so
 * that it is hashed once.
 */
export function withCommitteeEpoch(known: Committee, epoch: number): Committee {
  return known.epoch === epoch ? known : shareCommittee(known.members, { ...known, epoch })
}

/** f = ⌊(n − 1) / 3⌋: the most Byzantine members that a committee of n tolerates. */
export function faultyMaxOf(size: number): number {
  return Math.floor((size - 1) / 3)
}

/**
 * The quorum n − f. Any two quorums share an honest member, and the honest members alone are one.
 * 2f + 1 would be too small at n = 5 and 6.
 */
export function quorumOf(size: number): number {
  mustHold(size >= 1, 'a committee has at least one member')
  // mutant: small-quorum
  return size - faultyMaxOf(size)
}

/** Hash of shard, epoch and all members' keys; it binds signatures to exactly this committee. */
export const committeeHashOf = memoize((committee: Committee): Hash => {
  const writer = new ByteWriter(32 + 80 * committee.members.length)
  // mutant: any-epoch-2, any-shard-2
  writer.u16(committee.shard).u64(committee.epoch).u16(committee.members.length)
  for (const member of committee.members)
    writer.raw(bytesOfHex(member.blsKey)).raw(bytesOfHex(member.peerKey))
  return domainHash('shardnet/committee/v1', writer.finish())
})

/**
 * Computes the range of the 65,536 slots that a shard owns: first <= slot < end, from owner[slot] =
 * floor(slot x shards / 65,536).
 */
export function computeSlotRange(shard: number, shards: number): SlotRange {
  return {
    first: Math.ceil((shard * SLOTS) / shards),
    end: Math.ceil(((shard + 1) * SLOTS) / shards),
  }
}

/** The slots from `first` up to, but without, `end`. */
export interface SlotRange {
  readonly first: number
  readonly end: number
}

const SLOTS = 65_536
/** The most shards of a network. */
export const SHARDS_MAX = 1_024

/**
 * Finds the range of shards, in a network of `others` shards, whose slots overlap those of `shard`
 * in a network of `shards`. In a resharding it leaves its accounts to these shards, or gets them
 * from these.
 */
export function findOverlappingShards(
  shard: number,
  shards: number,
  others: number,
): { readonly first: number; readonly last: number } {
  const { first, end } = computeSlotRange(shard, shards)
  return { first: ownerOfSlot(first, others), last: ownerOfSlot(end - 1, others) }
}

/** The shard that owns a slot. */
export function ownerOfSlot(slot: number, shards: number): number {
  return Math.floor((slot * shards) / SLOTS)
}

/** The index of the member that proposes in a view: round robin. */
export function proposerOf(view: number, size: number): number {
  return view % size
}

/** The shard of an address, a cell's key or a deal's id: each begins with its slot. */
export function shardOfKey(key: Uint8Array, shards: number): number {
  return ownerOfSlot(((key[0] ?? 0) << 8) | (key[1] ?? 0), shards)
}
