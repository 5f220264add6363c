/**
 * The documents of a genesis ceremony (protocol/docs/bootstrapping.md). A draft is a genesis
 * without `ceremony`: without committees it is the parameters, and with them the registry.
 */
import { type Genesis, GENESIS_EPOCH, computeNetworkId } from '@shardnet/client/genesis'
import { selectRootGroup } from '@shardnet/protocol/ceremony'
import { Configurations } from '@shardnet/protocol/configurations'
import {
  asciiBytes,
  bytesOfHash,
  bytesOfHex,
  ByteWriter,
  decodeWith,
  domainHash,
  type Hash,
  hexOf,
} from '@shardnet/protocol/primitives'
import {
  type CommitteeMember,
  readCertifiedHeader,
  type ValidatorId,
} from '@shardnet/protocol/wire'
import { BlsVerifier } from './bls.ts'
import { areAllPossessionsProven, isPossessionProven, provePossession } from './possession.ts'
import { type Problem, describeValue } from './problems.ts'
import type { ValidatorKeys } from './validator-keys.ts'

/** A validator's public keys, with its proof of possession over the ceremony id. */
export type KeyRecord = Genesis['committees'][number]['members'][number]

/**
 * Computes a ceremony's id: the hash of its parameters, without any keys. Proofs of possession sign
 * it.
 */
export function computeCeremonyId(draft: Genesis): Hash {
  const parameters = { ...draft, committees: [], ceremony: undefined }
  return domainHash('shardnet/ceremony/v1', bytesOfHash(computeNetworkId(parameters)))
}

/**
 * Hashes a ceremony's registry: its parameters and all public keys. The hash is the network id of
 * the root group.
 */
export function hashRegistry(draft: Genesis): Hash {
  const registry = { ...draft, ceremony: undefined }
  return domainHash('shardnet/registry/v1', bytesOfHash(computeNetworkId(registry)))
}

/**
 * Returns the id that the proofs of possession of a genesis sign: the network id, or with a
 * ceremony its id, since those proofs are made before the network id exists.
 */
export function resolvePossessionContext(genesis: Genesis, networkId: Hash): Hash {
  return genesis.ceremony === undefined ? networkId : computeCeremonyId(genesis)
}

/**
 * Creates a validator's key record for a ceremony's registry: its public keys and proof of
 * possession.
 */
export function createKeyRecord(draft: Genesis, keys: ValidatorKeys): KeyRecord {
  const proof = provePossession(computeCeremonyId(draft), keys, keys.blsSecret)
  return { blsKey: keys.blsKey, peerKey: keys.peerKey, proofOfPossession: hexOf(proof) }
}

/**
 * Builds the bytes that a validator signs with its peer key to show the coordinator that a key
 * record is its own. Anybody can read a key record and show a copy.
 */
export function keyRecordPreimage(
  ceremonyId: Hash,
  id: ValidatorId,
  keys: CommitteeMember,
): Uint8Array {
  return new ByteWriter()
    .raw(asciiBytes('shardnet/entry/v1'))
    .hash(ceremonyId)
    .u16(id.shard)
    .u16(id.validator)
    .raw(bytesOfHex(keys.blsKey + keys.peerKey))
    .finish()
}

/**
 * Lists the public keys of all validators in a ceremony's registry, with their ids and in that
 * order.
 */
export function listKeyRecords({ committees }: Genesis): (KeyRecord & { id: ValidatorId })[] {
  return committees.flatMap(({ shard, members }) =>
    members.map((keyRecord, validator) => ({ ...keyRecord, id: { shard, validator } })),
  )
}

/** Finds the validators of a registry whose proof of possession is invalid. */
export function findUnprovenValidators(registry: Genesis): ValidatorId[] {
  const context = computeCeremonyId(registry)
  const claims = listKeyRecords(registry).map((member) => {
    return { member, proof: bytesOfHex(member.proofOfPossession) }
  })
  if (areAllPossessionsProven(context, claims)) return []
  return claims
    .filter(({ member, proof }) => !isPossessionProven(context, member, proof))
    .map(({ member }) => member.id)
}

/**
 * Creates a function that verifies an untrusted proof of a ceremony's draw, as hexadecimal text, at
 * the cost of one pairing. It returns the randomness that the root group drew, or null. The
 * registry's proofs of possession must have been checked.
 */
export function createDrawCheck(registry: Genesis): (proof: string) => Hash | null {
  const networkId = hashRegistry(registry)
  const members = selectRootGroup(networkId, listKeyRecords(registry))
  const committees = [{ shard: 0, epoch: GENESIS_EPOCH, members }]
  const chain = new Configurations({ networkId, committees })
  const verifier = new BlsVerifier()
  return (proof) => {
    const decoded = decodeWith(bytesOfHex(proof), readCertifiedHeader)
    if (decoded.kind === 'malformed') return null
    if (chain.check(decoded.value, verifier.verifyAggregate.bind(verifier)) !== null) return null
    return decoded.value.header.executed.roots.next?.randomness ?? null
  }
}

/**
 * Verifies the draw of a genesis. Returns no problem if the genesis has a dealer, or its randomness
 * is the one that its root group drew.
 */
export function checkCeremonyDraw(genesis: Genesis): Problem[] {
  if (genesis.ceremony === undefined) return []
  const { randomness, proof } = genesis.ceremony
  const drawn = createDrawCheck(genesis)(proof)
  if (drawn === null) {
    const expected = 'the first draw of the root group of these validators, with its certificate'
    return [{ path: 'ceremony.proof', expected, got: 'something else' }]
  }
  if (drawn === randomness) return []
  const expected = `${drawn}, which the root group drew`
  return [{ path: 'ceremony.randomness', expected, got: describeValue(randomness) }]
}
