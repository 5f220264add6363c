/**
 * A validator has to reach validators of other shards, but need not know or connect to all of them.
 * Its XOR table, as in Kademlia and RapidChain, names a few contacts. Shard numbers are the ids.
 * For each bit, a bucket holds up to three shards whose highest bit that differs from the own
 * shard's is that one, and up to three seats of each. A hop towards a shard matches at least one
 * more of its leading bits, so at most ⌈log₂ shards⌉ hops reach any shard.
 *
 * Contacts are drawn from the network id and the owner's peer key in the genesis. So anybody can
 * compute anybody's table, and check that an answer or a route follows it.
 *
 * `seat-finder.ts` uses the tables to look up addresses, and `forwarder.ts` to carry bundles.
 * `messages.ts` has the frames of both, and `budget.ts` the token buckets that limit their peers.
 * See protocol/docs/routing.md.
 */
import { must } from '../primitives/errors.ts'
import type { Hash } from '../primitives/hash.ts'
import { Random } from '../primitives/random.ts'
import type { CommitteeMember, Seat } from '../wire/committee.ts'

/**
 * The network id and the genesis committees, from which anybody can compute any seat's XOR table.
 */
export interface Membership {
  readonly networkId: Hash
  /** One committee per shard, in order of shard. */
  readonly committees: readonly { readonly members: readonly CommitteeMember[] }[]
}

const SHARDS_PER_BUCKET = 3
const SEATS_PER_SHARD = 3
export const CONTACTS_PER_BUCKET_MAX = SHARDS_PER_BUCKET * SEATS_PER_SHARD

/** Packs a seat into one number, as a key for maps. Both parts are u16 on the wire. */
export function packSeatKey({ shard, validator }: Seat): number {
  return shard * 65_536 + validator
}

/** Whether both are the same validator of the same shard. */
export function isSameSeat(a: Seat, b: Seat): boolean {
  return a.shard === b.shard && a.validator === b.validator
}

/** The ed25519 key that a seat has in the genesis; null where there is no such seat. */
export function findGenesisPeerKey(
  { committees }: Membership,
  { shard, validator }: Seat,
): string | null {
  return committees[shard]?.members[validator]?.peerKey ?? null
}

/** All seats of a shard, in order. */
export function listGenesisSeats({ committees }: Membership, shard: number): Seat[] {
  return committees[shard]?.members.map((_, validator) => ({ shard, validator })) ?? []
}

/** Computes the XOR table of a seat: its contacts in other shards, the nearest bucket first. */
export function computeXorContacts(membership: Membership, owner: Seat): Seat[] {
  const bits = 32 - Math.clz32(membership.committees.length - 1)
  return Array.from({ length: bits }, (_, bit) => drawBucket(membership, owner, bit)).flat()
}

/**
 * Lists the contacts of `owner` on the way to a shard of the genesis, the closest to it first. Each
 * shares at least one more leading bit with that shard than the owner does. Empty only for the
 * owner's own shard.
 */
export function listContactsToward(membership: Membership, owner: Seat, shard: number): Seat[] {
  if (shard === owner.shard) return []
  const bucket = drawBucket(membership, owner, 31 - Math.clz32(owner.shard ^ shard))
  return bucket.sort((a, b) => (a.shard ^ shard) - (b.shard ^ shard))
}

/**
 * Draws the contacts of one bucket of an XOR table, among the shards whose highest bit that differs
 * from the owner's is `bit`.
 */
function drawBucket(membership: Membership, owner: Seat, bit: number): Seat[] {
  const { networkId, committees } = membership
  const key = must(findGenesisPeerKey(membership, owner), 'the owner of a table has a seat')
  const random = new Random(bit, `table ${networkId} ${key}`)
  const first = ((owner.shard >> bit) ^ 1) << bit
  // Where the number of shards is no power of two, the last range is short or empty.
  const shards = Math.min(2 ** bit, committees.length - first)
  return drawDistinctIntegers(random, SHARDS_PER_BUCKET, shards).flatMap((offset) => {
    const shard = first + offset
    const { length } = must(committees[shard], 'a drawn shard exists').members
    return drawDistinctIntegers(random, SEATS_PER_SHARD, length).map((validator) => ({
      shard,
      validator,
    }))
  })
}

/** Draws up to `count` different integers in [0, end). */
export function drawDistinctIntegers(random: Random, count: number, end: number): number[] {
  const drawn = new Set<number>()
  while (drawn.size < Math.min(count, end)) drawn.add(random.below(end))
  return [...drawn]
}
