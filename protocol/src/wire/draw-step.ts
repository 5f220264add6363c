import { type ByteReader, FormatError } from '../primitives/byte-reader.ts'
import type { ByteWriter } from '../primitives/byte-writer.ts'
import type { Hash } from '../primitives/hash.ts'

/**
 * Most contributions that one block reveals: for each, every validator computes all shares again.
 */
export const REVEALS_PER_BLOCK_MAX = 4
/**
 * The largest threshold, f + 1 of a committee of 512. It bounds the contributions of a draw, and
 * the shares that reveal one.
 */
const THRESHOLD_MAX = 171
const PATH_LENGTH_MAX = 9

/**
 * One member's part of a contributor's seed, with its Merkle path to the root of the contribution.
 */
export interface ContributedShare {
  /** The value of a secret share in a randomness draw: 16 elements of GF(2^16). */
  readonly value: Hash
  readonly path: readonly Hash[]
}

/** A secret share in a randomness draw, with the Merkle root of its contribution. */
export interface RootedShare extends ContributedShare {
  readonly root: Hash
}

/** A secret share in a randomness draw, with the seat of its holder. */
export interface MemberShare extends ContributedShare {
  readonly member: number
}

/** A contributor's revealed secret seed, with that contributor's seat. */
export interface RevealedSeed {
  readonly contributor: number
  readonly seed: Hash
}

/**
 * A step that a block of shard 0 adds to the randomness draw that `context` names. One that does
 * not fit the ledger's state has no effect. See protocol/docs/reconfiguration.md.
 */
export type DrawStep = { readonly context: Hash } & (
  | /** The proposer commits to a secret. A member votes only with its share on disk. */
    { readonly kind: 'contribution'; readonly root: Hash }
  | { readonly kind: 'seeds'; readonly seeds: readonly RevealedSeed[] }
  /**
   * A step of a randomness draw with f + 1 shares, by ascending seat, which prove that no seed
   * gives the root of a contribution.
   */
  | { readonly kind: 'void'; readonly contributor: number; readonly shares: readonly MemberShare[] }
)

function writeShare(writer: ByteWriter, { value, path }: ContributedShare): void {
  writer.hash(value).list(path, (to, node) => to.hash(node))
}

function readShare(reader: ByteReader): ContributedShare {
  return { value: reader.hash(), path: reader.list(PATH_LENGTH_MAX, (from) => from.hash()) }
}

export function writeRootedShare(writer: ByteWriter, share: RootedShare): void {
  writeShare(writer.hash(share.root), share)
}

export function readRootedShare(reader: ByteReader): RootedShare {
  return { root: reader.hash(), ...readShare(reader) }
}

export function readRootedShares(reader: ByteReader): RootedShare[] {
  return reader.list(REVEALS_PER_BLOCK_MAX, readRootedShare)
}

export function writeDrawStep(writer: ByteWriter, step: DrawStep): void {
  writer.hash(step.context)
  if (step.kind === 'contribution') writer.u8(1).hash(step.root)
  else if (step.kind === 'seeds')
    writer.u8(2).list(step.seeds, (to, { contributor, seed }) => to.u16(contributor).hash(seed))
  else {
    writer.u8(3).u16(step.contributor)
    writer.list(step.shares, (to, share) => writeShare(to.u16(share.member), share))
  }
}

export function readDrawStep(reader: ByteReader): DrawStep {
  const context = reader.hash()
  const tag = reader.u8()
  if (tag === 1) return { context, kind: 'contribution', root: reader.hash() }
  if (tag === 2) {
    const readSeed = () => ({ contributor: reader.u16(), seed: reader.hash() })
    return { context, kind: 'seeds', seeds: reader.list(REVEALS_PER_BLOCK_MAX, readSeed) }
  }
  if (tag !== 3) throw new FormatError(`draw step ${tag}`)
  const contributor = reader.u16()
  const shares = reader.list(THRESHOLD_MAX, (from) => ({ member: from.u16(), ...readShare(from) }))
  return { context, kind: 'void', contributor, shares }
}

/** The most bytes that a draw's step takes in a log, including a member's share of a seed. */
export function estimateDrawStepBytes(step: DrawStep | undefined): number {
  if (step === undefined) return 0
  return 512 * (step.kind === 'void' ? step.shares.length : 1)
}
