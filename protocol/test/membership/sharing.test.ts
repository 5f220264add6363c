import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { invertFieldElement, multiplyFieldElements } from '../../src/membership/field.ts'
import {
  buildShareCommitment,
  splitSeed,
  isValidSeed,
  isValidShare,
  provesContributionVoid,
  recoverSeed,
  computeShareThreshold,
} from '../../src/membership/sharing.ts'
import { must } from '../../src/primitives/errors.ts'
import { hashOfBytes, ZERO_HASH } from '../../src/primitives/hash.ts'
import type { RootedShare } from '../../src/wire/draw-step.ts'

const hashes = fc.uint8Array({ minLength: 32, maxLength: 32 }).map(hashOfBytes)
const cases = fc.integer({ min: 4, max: 22 }).chain((size) => {
  const seats = Array.from({ length: size }, (_, at) => at)
  const length = computeShareThreshold(size)
  return fc.record({
    sharing: fc.record({ context: hashes, contributor: fc.nat(size - 1), size: fc.constant(size) }),
    seed: hashes,
    members: fc.subarray(seats, { minLength: length, maxLength: length }),
    victim: fc.nat(size - 1),
  })
})

function pick(allShares: readonly RootedShare[], members: readonly number[]) {
  const shares = members.map((member) => ({ ...must(allShares[member], 'a share'), member }))
  return { root: must(allShares[0], 'a share').root, shares }
}

test('every element of the field but zero has an inverse', () => {
  for (let element = 1; element <= 0xffff; element++)
    assert.equal(multiplyFieldElements(element, invertFieldElement(element)), 1)
  assert.equal(multiplyFieldElements(0x8000, 2), 0x100b)
})

test('any f + 1 shares give the seed, and f do not', async () => {
  await fc.assert(
    fc.property(cases, ({ sharing, seed, members }) => {
      const { root, shares } = pick(splitSeed(sharing, seed), members)
      assert(shares.every((share) => isValidShare(sharing, root, share)))
      assert.equal(recoverSeed(sharing, root, shares), seed)
      assert.notEqual(recoverSeed(sharing, root, shares.slice(1)), seed)
    }),
  )
})

test('a contribution with one false share is void, also for those who have only true ones', async () => {
  await fc.assert(
    fc.property(cases, ({ sharing, seed, members, victim }) => {
      const values = splitSeed(sharing, seed).map(({ value }) => value)
      const { root, shares } = pick(
        buildShareCommitment(sharing, values.with(victim, ZERO_HASH)),
        members,
      )
      assert(provesContributionVoid(sharing, root, shares))
      assert(!isValidSeed(sharing, root, seed))
    }),
  )
})

test('nobody can prove an honest contribution void, with few, repeated or changed shares', async () => {
  await fc.assert(
    fc.property(cases, ({ sharing, seed, members }) => {
      const { root, shares } = pick(splitSeed(sharing, seed), members)
      const first = must(shares[0], 'a share')
      const changed = shares.with(0, { ...first, value: ZERO_HASH })
      for (const proof of [shares, shares.slice(1), shares.with(1, first), changed])
        assert(!provesContributionVoid(sharing, root, proof))
    }),
  )
})

test('a share counts for no other member, contributor or draw', () => {
  const sharing = { context: ZERO_HASH, contributor: 1, size: 4 }
  const { root, ...share } = { ...must(splitSeed(sharing, ZERO_HASH)[2], 'a share'), member: 2 }
  assert(isValidShare(sharing, root, share))
  assert(!isValidShare(sharing, root, { ...share, member: 3 }))
  assert(!isValidShare({ ...sharing, contributor: 0 }, root, share))
  assert(!isValidShare({ ...sharing, context: root }, root, share))
})
