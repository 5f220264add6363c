import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import {
  advanceOrderingState,
  createGenesisOrderingState,
  type Ordering,
} from '../../src/consensus/state/ordering.ts'
import { ZERO_HASH } from '../../src/primitives/hash.ts'
import type { BlockBody } from '../../src/wire/block.ts'
import { faultyMaxOf, quorumOf } from '../../src/wire/committee.ts'

const bodies = fc.record({
  imports: fc.array(
    fc.record({
      source: fc.nat(3),
      first: fc.nat(4),
      count: fc.nat(2),
      acknowledged: fc.nat(3),
      digest: fc.constant(ZERO_HASH),
    }),
    { maxLength: 4 },
  ),
  batches: fc.array(
    fc.record({
      author: fc.nat(4),
      sequence: fc.nat(3),
      length: fc.constant(80),
      digest: fc.constant(ZERO_HASH),
    }),
    { maxLength: 5 },
  ),
})

/**
 * The rule told naively: walk all names ever made, and every author and source must count 1, 2, 3
 * without a gap. An import may begin with messages that others brought, but brings some itself, or
 * else says that its source took more of ours.
 */
function isGapless(history: readonly BlockBody[], committeeSize: number, shards: number): boolean {
  const batches = history.flatMap((body) => body.batches)
  const imports = history.flatMap((body) => body.imports)
  const authorsOk = batches.every(({ author, sequence }, at) => {
    const before = batches.slice(0, at).filter((other) => other.author === author).length
    return author < committeeSize && sequence === before + 1
  })
  const sourcesOk = imports.every(({ source, first, count, acknowledged }, at) => {
    const before = imports.slice(0, at).filter((other) => other.source === source)
    const taken = new Set(
      before.flatMap((other) => Array.from({ length: other.count }, (_, i) => other.first + i)),
    )
    const isNews = before.every((other) => other.acknowledged < acknowledged) && acknowledged > 0
    const adds = count === 0 ? isNews : first <= taken.size && first + count > taken.size
    return source < shards && adds
  })
  const sorted = history.every((body) =>
    body.imports.every(
      ({ source }, at) => at === 0 || source >= (body.imports[at - 1]?.source ?? 0),
    ),
  )
  return authorsOk && sourcesOk && sorted
}

test('a chain of bodies is accepted exactly when every author and every source is gapless', async () => {
  await fc.assert(
    fc.property(fc.array(bodies, { maxLength: 4 }), (history) => {
      let ordering: Ordering = createGenesisOrderingState(4, 3)
      let accepted = true
      for (const [at, body] of history.entries()) {
        const next = advanceOrderingState(ordering, body, at + 1)
        if (typeof next === 'string') {
          accepted = false
          break
        }
        ordering = next
      }
      assert.equal(accepted, isGapless(history, 4, 3))
    }),
    { numRuns: 5_000 },
  )
})

test('the bundles of a block repeat at most 256 messages more than they add', () => {
  const chain = { ...createGenesisOrderingState(4, 2), inNext: [0, 1_000] }
  const verdictOf = (...ranges: readonly (readonly [first: number, end: number])[]) => {
    const imports = ranges.map(([first, end]) => {
      return { source: 1, first, count: end - first, acknowledged: 0, digest: ZERO_HASH }
    })
    const next = advanceOrderingState(chain, { imports, batches: [] }, 1)
    return typeof next === 'string' ? next : next.inNext[1]
  }
  assert.equal(verdictOf([743, 1_001]), 1_001)
  assert.equal(verdictOf([742, 1_001]), 'importRepeats')
  assert.equal(verdictOf([0, 1_744]), 1_744)
  assert.equal(verdictOf([0, 1_743]), 'importRepeats')
  assert.equal(verdictOf([900, 1_001], [900, 1_002]), 1_002)
  assert.equal(verdictOf([900, 1_001], [900, 1_002], [900, 1_003]), 'importRepeats')
})

test('any two quorums share an honest member, and the honest alone reach one, for every committee size', () => {
  for (let size = 1; size <= 1_024; size++) {
    const faulty = faultyMaxOf(size)
    assert(2 * quorumOf(size) - size > faulty, `overlap at ${size}`)
    assert(quorumOf(size) <= size - faulty, `reachable at ${size}`)
  }
})
