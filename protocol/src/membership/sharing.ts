/**
 * Shamir's secret sharing (CACM 1979) of a seed of 32 bytes, under a Merkle root. The whole
 * polynomial follows from the seed, as in adept secret sharing (Bellare, Dai and Rogaway, PETS
 * 2020), so whoever recovers a seed can split it again and compare the root. Thus the root alone
 * fixes what any f + 1 shares reveal: one seed, or that the contribution is void.
 */
import {
  merkleDepthOf,
  merklePathsOf,
  merkleRootOf,
  packHashes,
  rootOfPath,
} from '../ledger/merkle.ts'
import { ByteWriter } from '../primitives/byte-writer.ts'
import { must } from '../primitives/errors.ts'
import { domainHash, hashOfBytes, type Hash } from '../primitives/hash.ts'
import { faultyMaxOf } from '../wire/committee.ts'
import type { MemberShare, RootedShare } from '../wire/draw-step.ts'
import { inverseOf, multiply } from './field.ts'

const ELEMENTS = 16

/** Who contributes, in which draw, to a committee of which size. */
export interface Sharing {
  readonly context: Hash
  readonly contributor: number
  readonly size: number
}

/** f + 1: the shares that reveal a seed, and the contributors among whom one is honest. */
export function thresholdOf(size: number): number {
  return faultyMaxOf(size) + 1
}

/** Splits a seed into one Shamir share per seat. Any f shares reveal nothing about it. */
export function split(sharing: Sharing, seed: Hash): RootedShare[] {
  return commitShares(sharing, valuesOf(sharing, seed))
}

/** Commits to one value per seat with a Merkle root, without checking that they are shares. */
export function commitShares(sharing: Sharing, values: readonly Hash[]): RootedShare[] {
  const leaves = leavesOf(sharing, values)
  const [root, paths] = [merkleRootOf(leaves), merklePathsOf(leaves)]
  return values.map((value, member) => ({ root, value, path: must(paths[member], 'a path') }))
}

/** Whether splitting this seed gives this root. It takes 16 n f multiplications. */
export function isSeedOf(sharing: Sharing, root: Hash, seed: Hash): boolean {
  // mutant: not-split-again
  return merkleRootOf(leavesOf(sharing, valuesOf(sharing, seed))) === root
}

/** Whether the contributor put this share for this member under the root. */
export function isShareOf(sharing: Sharing, root: Hash, share: MemberShare): boolean {
  const { member, value, path } = share
  if (member >= sharing.size || path.length !== merkleDepthOf(sharing.size)) return false
  // mutant: unchecked-share
  return rootOfPath(leafOf(sharing, member, value), member, path) === root
}

/** What f + 1 shares of different members reveal, each of which has passed {@link isShareOf}. */
export function recover(
  sharing: Sharing,
  root: Hash,
  shares: readonly MemberShare[],
): Hash | 'void' {
  const sum = new Uint16Array(ELEMENTS)
  for (const { member, value } of shares) {
    // Lagrange's basis polynomial of this share, at zero.
    let weight = 1
    for (const { member: other } of shares)
      if (other !== member)
        weight = multiply(multiply(weight, other + 1), inverseOf((other + 1) ^ (member + 1)))
    addProduct(sum, elementsOf(value), weight)
  }
  const seed = valueOf(sum)
  return isSeedOf(sharing, root, seed) ? seed : 'void'
}

/** Whether shares from anybody, by ascending seat, prove that no seed gives this root. */
export function isVoidProof(sharing: Sharing, root: Hash, shares: readonly MemberShare[]): boolean {
  if (shares.length !== thresholdOf(sharing.size)) return false
  if (shares.some(({ member }, at) => member <= (shares[at - 1]?.member ?? -1))) return false
  if (!shares.every((share) => isShareOf(sharing, root, share))) return false
  return recover(sharing, root, shares) === 'void'
}

/** The polynomial of a seed at 1 .. n. */
function valuesOf(sharing: Sharing, seed: Hash): Hash[] {
  const coefficients = Array.from({ length: thresholdOf(sharing.size) }, (_, degree) =>
    elementsOf(degree === 0 ? seed : boundHash('shardnet/coefficient/v1', sharing, degree, seed)),
  )
  return Array.from({ length: sharing.size }, (_, member) => {
    const sum = new Uint16Array(ELEMENTS)
    let power = 1
    for (const coefficient of coefficients) {
      addProduct(sum, coefficient, power)
      power = multiply(power, member + 1)
    }
    return valueOf(sum)
  })
}

function addProduct(sum: Uint16Array, elements: Uint16Array, factor: number): void {
  for (let i = 0; i < ELEMENTS; i++) sum[i] = (sum[i] ?? 0) ^ multiply(elements[i] ?? 0, factor)
}

function leavesOf(sharing: Sharing, values: readonly Hash[]): Uint8Array {
  return packHashes(values.map((value, member) => leafOf(sharing, member, value)))
}

function leafOf(sharing: Sharing, member: number, value: Hash): Hash {
  return boundHash('shardnet/share/v1', sharing, member, value)
}

/** With draw and contributor in every hash, nobody can pass off another contribution as its own. */
function boundHash(
  domain: string,
  { context, contributor }: Sharing,
  index: number,
  value: Hash,
): Hash {
  const writer = new ByteWriter(68).hash(context).u16(contributor).u16(index).hash(value)
  return domainHash(domain, writer.finish())
}

function elementsOf(value: Hash): Uint16Array {
  const elementAt = (at: number) => Number.parseInt(value.slice(4 * at, 4 * at + 4), 16)
  return Uint16Array.from({ length: ELEMENTS }, (_, at) => elementAt(at))
}

function valueOf(elements: Uint16Array): Hash {
  const writer = new ByteWriter(2 * ELEMENTS)
  for (const element of elements) writer.u16(element)
  return hashOfBytes(writer.finish())
}
