/**
 * The root group that draws the first committees of a network without a dealer, and the seats that
 * follow from its draw, after RapidChain's bootstrapping (Zamani, Movahedi and Raykova, CCS 2018).
 * See protocol/docs/bootstrapping.md.
 */
import { bytesOfHex } from '../primitives/bytes.ts'
import { bytesOfHash, domainHash, type Hash } from '../primitives/hash.ts'
import type { CommitteeMember, ValidatorId } from '../wire/committee.ts'
import { Draws } from './cuckoo.ts'

/**
 * The maximum size of the root group, the validators that draw a ceremony's first seats. It is that
 * of the largest committee.
 */
const ROOT_GROUP_MAX = 512

/**
 * The most validators of a ceremony. Among more, whoever can try many registries finds one whose
 * root group has too many faulty members.
 */
export const CEREMONY_VALIDATORS_MAX = 2_048

/**
 * Selects the validators that draw a ceremony's first seats: the 512 key records whose peer key,
 * hashed with the registry, gives the lowest values.
 */
export function selectRootGroup<KeyRecord extends CommitteeMember>(
  registryHash: Hash,
  keyRecords: readonly KeyRecord[],
): KeyRecord[] {
  const hashRank = ({ peerKey }: KeyRecord): Hash =>
    domainHash('shardnet/root-group/v1', bytesOfHash(registryHash), bytesOfHex(peerKey))
  return keyRecords
    .map((keyRecord) => ({ keyRecord, rank: hashRank(keyRecord) }))
    .sort((a, b) => (a.rank < b.rank ? -1 : 1))
    .slice(0, ROOT_GROUP_MAX)
    .map(({ keyRecord }) => keyRecord)
}

/**
 * Assigns all validator ids to the seats of configuration 0 from a ceremony's randomness, by shard
 * and index. `Draws`, seeded with D("shardnet/first-seats/v1", randomness), picks them.
 */
export function drawFirstSeats(randomness: Hash, shards: number, size: number): ValidatorId[][] {
  const draws = new Draws(domainHash('shardnet/first-seats/v1', bytesOfHash(randomness)))
  const ids = Array.from({ length: shards * size }, (_, at) => ({
    shard: Math.floor(at / size),
    validator: at % size,
  }))
  return Array.from({ length: shards }, () => draws.take(ids, size))
}
