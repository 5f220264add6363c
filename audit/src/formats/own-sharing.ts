import { hashOfBytes, ZERO_HASH, type Hash } from '@shardnet/protocol/primitives'
import { faultyMaxOf, type DrawStep } from '@shardnet/protocol/wire'
import { hashInDomain, computeMerkleBranchRoot, computeMerkleLeavesRoot } from './own-hash.ts'

type Shares = Extract<DrawStep, { kind: 'void' }>['shares']

/** A contribution of protocol/docs/reconfiguration.md, as a final block has it. */
export interface CommittedContribution {
  readonly context: Hash
  readonly size: number
  readonly contributor: number
  readonly root: Hash
}

const SHARE_DOMAIN = 'shardnet/share/v1'
const VALUE_BYTES = 32

/**
 * Returns the seed that a step of the draw proves for a contribution: zeros if it is void, null if
 * nothing is proved.
 */
export function verifyRevealedSeed(
  step: DrawStep,
  contribution: CommittedContribution,
): Hash | null {
  if (step.kind === 'contribution') return null
  if (step.kind === 'void')
    return step.contributor === contribution.contributor && provesVoid(step.shares, contribution)
      ? ZERO_HASH
      : null
  const seed = step.seeds.find(({ contributor }) => contributor === contribution.contributor)?.seed
  return seed !== undefined && givesRoot(fromHex(seed), contribution) ? seed : null
}

function givesRoot(seed: Buffer, contribution: CommittedContribution): boolean {
  const highestFirst = [seed]
  for (let degree = 1; degree <= faultyMaxOf(contribution.size); degree++)
    highestFirst.unshift(hashIndexedValue('shardnet/coefficient/v1', contribution, degree, seed))
  const leaves = Array.from({ length: contribution.size }, (_, seat) => {
    const share = highestFirst.reduce((sum, next) => multiplyAdd(sum, seat + 1, next))
    return hashIndexedValue(SHARE_DOMAIN, contribution, seat, share)
  })
  return hashOfBytes(computeMerkleLeavesRoot(leaves)) === contribution.root
}

/**
 * Whether the given shares prove a contribution void: they are f + 1 shares under its Merkle root,
 * and interpolate to a seed that does not give that root.
 */
function provesVoid(shares: Shares, contribution: CommittedContribution): boolean {
  const { size, root } = contribution
  const areUnderRoot = shares.every(({ member, value, path }, at) => {
    if (member >= (shares[at + 1]?.member ?? size)) return false
    if (path.length !== Math.ceil(Math.log2(size))) return false
    const leaf = hashIndexedValue(SHARE_DOMAIN, contribution, member, fromHex(value))
    return hashOfBytes(computeMerkleBranchRoot(leaf, member, path.map(fromHex))) === root
  })
  if (!areUnderRoot || shares.length !== faultyMaxOf(size) + 1) return false
  let seed: Buffer = Buffer.alloc(VALUE_BYTES)
  for (const { member, value } of shares) {
    const others = shares.filter((one) => one.member !== member).map((one) => one.member + 1)
    const divisor = others.map((x) => x ^ (member + 1)).reduce(multiply, 1)
    seed = multiplyAdd(fromHex(value), multiply(others.reduce(multiply, 1), invert(divisor)), seed)
  }
  return !givesRoot(seed, contribution)
}

function hashIndexedValue(
  domain: string,
  contribution: CommittedContribution,
  index: number,
  value: Buffer,
): Buffer {
  const place = Buffer.of(
    contribution.contributor >> 8,
    contribution.contributor,
    index >> 8,
    index,
  )
  return Buffer.from(hashInDomain(domain, [fromHex(contribution.context), place, value]))
}

/** Computes value × factor + summand in GF(2^16), for each of the 16 elements of a secret share. */
function multiplyAdd(value: Buffer, factor: number, summand: Buffer): Buffer {
  const result = Buffer.allocUnsafe(VALUE_BYTES)
  for (let at = 0; at < VALUE_BYTES; at += 2)
    result.writeUInt16BE(multiply(value.readUInt16BE(at), factor) ^ summand.readUInt16BE(at), at)
  return result
}

/**
 * Multiplies in GF(2^16) modulo x^16 + x^12 + x^3 + x + 1. It works bit by bit, whereas validators
 * use tables.
 */
function multiply(a: number, b: number): number {
  let product = 0
  for (let shifted = a, bits = b; bits > 0; bits >>= 1) {
    if (bits & 1) product ^= shifted
    shifted = shifted < 0x8000 ? shifted << 1 : (shifted << 1) ^ 0x1_100b
  }
  return product
}

/** Inverts an element a of the field GF(2^16), as a^(2^16 − 2). */
function invert(a: number): number {
  let inverse = 1
  for (let bit = 1, square = a; bit < 16; bit++) {
    square = multiply(square, square)
    inverse = multiply(inverse, square)
  }
  return inverse
}

function fromHex(text: string): Buffer {
  return Buffer.from(text, 'hex')
}
