import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import {
  estimateBundleBytes,
  type Claim,
  chooseEvictedBundles,
  type Sender,
} from '../../src/consensus/state/import-claims.ts'

/** The next message that is taken of the source. */
const NEXT = 1_000
const CAPACITY_BYTES = 16 * 1_048_576

const relay = (seat: number): Sender => ({ isRelay: true, seat })
const member = (seat: number): Sender => ({ isRelay: false, seat })

function claimOf(sender: Sender, first: number, count: number, acknowledged = 0): Claim {
  return { sender, range: { source: 1, first, count, acknowledged } }
}

/** The claims that stay when these arrive one after another. */
function keptOf(claims: readonly Claim[]): Claim[] {
  let kept: Claim[] = []
  for (const claim of claims) {
    kept.push(claim)
    const overflow = chooseEvictedBundles(kept, NEXT)
    kept = kept.filter((one) => !overflow.includes(one))
  }
  return kept
}

/** Bundles with which one sender would keep others out. */
const floods: Readonly<Record<string, (sender: Sender, at: number) => Claim>> = {
  'bundles without messages': (sender, at) => claimOf(sender, NEXT, 0, at),
  'bundles of one message': (sender, at) => claimOf(sender, NEXT + at, 1),
  'overlapping bundles of the largest size': (sender) => claimOf(sender, NEXT, 4_096),
  'bundles that reach further and further': (sender, at) => claimOf(sender, NEXT - at, 2 * at + 1),
  'bundles far ahead': (sender, at) => claimOf(sender, NEXT + 5_000 + at, 4_096),
}

for (const [name, make] of Object.entries(floods)) {
  test(`${name} by one member of each shard fill no capacity that an honest one needs`, () => {
    const flood = Array.from({ length: 1_000 }, (_, at) => [
      make(relay(3), at),
      make(member(0), at),
    ])
    const honest = [claimOf(relay(0), NEXT, 1), claimOf(relay(0), NEXT + 1, 4_096)]
    const kept = keptOf([...flood.slice(0, 500).flat(), ...honest, ...flood.slice(500).flat()])
    assert.ok(kept.length <= 256, `${kept.length} are kept`)
    assert.ok(honest.every((claim) => kept.includes(claim)))
  })
}

test('a sender keeps its most useful bundle, also when each of many others has a full one', () => {
  const flood = Array.from({ length: 100 }, (_, seat) => claimOf(relay(seat + 1), NEXT, 4_096))
  const own = [NEXT + 4_096, NEXT, NEXT + 1].map((first) => claimOf(relay(0), first, 4_096))
  assert.deepEqual(keptOf([...flood, ...own]), [...flood, own[1]])
})

const drawClaim = fc
  .record({
    sender: fc.constantFrom(relay(0), relay(1), member(0), member(1)),
    first: fc.nat(3_000),
    count: fc.oneof(fc.constant(0), fc.constant(4_096), fc.nat(4_096)),
    acknowledged: fc.nat(5),
  })
  .map(({ sender, first, count, acknowledged }) => claimOf(sender, first, count, acknowledged))

test('whatever a few senders bring, the capacity is never exceeded', async () => {
  await fc.assert(
    fc.property(fc.array(drawClaim, { minLength: 100, maxLength: 200 }), (claims) => {
      const bytes = keptOf(claims).reduce((sum, { range }) => sum + estimateBundleBytes(range), 0)
      assert.ok(bytes <= CAPACITY_BYTES)
    }),
    { numRuns: 40 },
  )
})
