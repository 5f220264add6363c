import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import {
  bundleBytesOf,
  ImportShares,
  type Claim,
  type Payer,
} from '../../src/consensus/state/import-shares.ts'

/** The next message that is taken of the source. */
const NEXT = 1_000
const CAPACITY_BYTES = 16 * 1_048_576

function claimOf(payer: Payer, first: number, count: number, acknowledged = 0): Claim {
  return { payer, range: { source: 1, first, count, acknowledged } }
}

/** Takes claims as the pool does; also returns those that stay. */
function fill(claims: Iterable<Claim>): { shares: ImportShares<Claim>; held: Set<Claim> } {
  const shares = new ImportShares<Claim>()
  const held = new Set<Claim>()
  for (const claim of claims) {
    const displaced = shares.displacedBy(claim, NEXT)
    if (displaced === null) continue
    for (const other of displaced) {
      shares.delete(other)
      held.delete(other)
    }
    shares.add(claim)
    held.add(claim)
  }
  return { shares, held }
}

/** Valid bundles, a thousand of each, with which one payer would keep others out. */
const floods: Readonly<Record<string, (payer: Payer, at: number) => Claim>> = {
  'bundles without messages': (payer, at) => claimOf(payer, NEXT, 0, at),
  'bundles of one message': (payer, at) => claimOf(payer, NEXT + at, 1),
  'overlapping bundles of the largest size': (payer) => claimOf(payer, NEXT, 4_096),
  'bundles that reach further and further': (payer, at) => claimOf(payer, NEXT - at, 2 * at + 1),
  'bundles far ahead': (payer, at) => claimOf(payer, NEXT + 5_000 + at, 4_096),
}

for (const [name, make] of Object.entries(floods)) {
  test(`${name} by one member of each shard fill no capacity that an honest one needs`, () => {
    const byzantine: readonly Payer[] = ['source 3', 'member 2']
    const { shares, held } = fill(
      Array.from({ length: 2_000 }, (_, at) => make(byzantine[at % 2] ?? 'source 3', at >> 1)),
    )
    assert.ok(held.size <= 256 + byzantine.length, `${held.size} are kept`)
    const honest = [claimOf('source 0', NEXT, 1), claimOf('source 0', NEXT + 1, 4_096)]
    const displaced = honest.map((claim) => shares.displacedBy(claim, NEXT))
    assert.ok(displaced.every((claims) => claims?.every(({ payer }) => byzantine.includes(payer))))
    assert.deepEqual(shares.displacedBy(claimOf('member 1', 0, 0, 1), NEXT), [])
  })
}

const drawClaim = fc
  .record({
    payer: fc.constantFrom<Payer>('source 0', 'source 1', 'member 0', 'member 1'),
    first: fc.nat(3_000),
    count: fc.oneof(fc.constant(0), fc.constant(4_096), fc.nat(4_096)),
    acknowledged: fc.nat(5),
  })
  .map(({ payer, first, count, acknowledged }) => claimOf(payer, first, count, acknowledged))

test('whatever comes, the capacity is never exceeded', () => {
  fc.assert(
    fc.property(fc.array(drawClaim, { minLength: 40, maxLength: 120 }), (claims) => {
      const held = [...fill(claims).held]
      const messages = held.filter(({ range }) => range.count > 0)
      assert.ok(
        messages.reduce((sum, { range }) => sum + bundleBytesOf(range), 0) <= CAPACITY_BYTES,
      )
      assert.ok(held.length - messages.length <= 4, 'one acknowledgement for each')
    }),
    { numRuns: 40 },
  )
})
