import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { signedDraftLength } from '../src/drivers/shardnet/plan-row.ts'
import { draftKind, type Draft, type Field } from '../src/workload/api/profile.ts'
import { simpleProfileNames, simpleProfiles } from '../src/workload/profiles/table.ts'
import { computeTransactionBytesMax } from '../src/drivers/shardnet/transaction-bytes.ts'
import { isEvmProfile } from '../src/workload/profiles/evm.ts'
import {
  computePayloadBytesMax,
  profileNames,
  resolveProfileSettings,
  createDraftSource,
  WorkloadSpec,
  resolveWorkload,
  type ProfileName,
  type Workload,
} from '../src/workload/workload.ts'
import { EXAMPLE_MODULE, exampleReplay } from './example-files.ts'

const BASE: Workload = { profile: 'payments', fee: 1, validityHeights: 1_200, seed: 1 }
const REPLAY = exampleReplay()

function workload(changes: Partial<Workload>): Workload {
  return { ...BASE, replay: REPLAY, module: EXAMPLE_MODULE, ...changes }
}

function draw(of: Workload, space = { shards: 4, accountsPerShard: 100 }, count = 50): Draft[] {
  const source = createDraftSource(of, space)
  return Array.from({ length: count }, (_, i) => source.next(i * 10))
}

const profileArbitrary = fc.constantFrom(...profileNames.filter((name) => !isEvmProfile(name)))

test('the same seed draws the same transactions, another seed draws others, whatever the profile', async () => {
  await fc.assert(
    fc.property(
      profileArbitrary,
      fc.nat(),
      fc.integer({ min: 1, max: 8 }),
      (profile, seed, shards) => {
        const space = { shards, accountsPerShard: 100 }
        const of = (value: number): Draft[] => draw(workload({ profile, seed: value }), space)
        assert.deepEqual(of(seed), of(seed))
        assert.notDeepEqual(of(seed), of(seed + 1))
      },
    ),
    { numRuns: 60 },
  )
})

test('every transaction has a payer and what its kind needs, inside the space and the bounds', async () => {
  await fc.assert(
    fc.property(
      fc.record({
        profile: profileArbitrary,
        seed: fc.nat(),
        shards: fc.integer({ min: 1, max: 5 }),
        accountsPerShard: fc.integer({ min: 2, max: 40 }),
        accounts: fc.constantFrom('uniform' as const, 'zipf' as const),
        blobBytesMax: fc.integer({ min: 0, max: 65_536 }),
      }),
      ({ profile, seed, shards, accountsPerShard, accounts, blobBytesMax }) => {
        const of = workload({ profile, seed, accounts, blobBytesMax, cellsPerShard: 9 })
        const limits = {
          payload: computePayloadBytesMax(of),
          bytes: computeTransactionBytesMax(of),
        }
        for (const draft of draw(of, { shards, accountsPerShard }, 60)) {
          assert.ok(draft.payerShard < shards && draft.payerIndex < accountsPerShard)
          assert.ok(
            draft.payloadBytes <= limits.payload && signedDraftLength(draft) <= limits.bytes,
          )
          if (draft.kind === draftKind.transfer) mustBeTransfer(draft, { shards, accountsPerShard })
          else mustBeOnCell(draft, 9)
        }
      },
    ),
  )
})

function mustBeTransfer(
  draft: Draft,
  { shards, accountsPerShard }: { readonly shards: number; readonly accountsPerShard: number },
): void {
  assert.ok(draft.payeeShard < shards && draft.payeeIndex < accountsPerShard)
  assert.ok(draft.payerShard !== draft.payeeShard || draft.payerIndex !== draft.payeeIndex)
  assert.ok(draft.amount >= 1)
}

/** A cell's key starts with a slot of the payer's shard, so nothing else of it leaves the shard. */
function mustBeOnCell(draft: Draft, cellsPerShard: number): void {
  assert.equal(draft.payeeShard, draft.payerShard)
  assert.equal(draft.amount, 0)
  assert.ok(draft.cell < cellsPerShard)
  assert.equal(draft.value > 0, draft.kind !== draftKind.get)
  if (draft.kind !== draftKind.compareAndSet) assert.equal(draft.expected, 0)
}

function share(drafts: readonly Draft[], holds: (draft: Draft) => boolean): number {
  return drafts.filter(holds).length / drafts.length
}

function near(measured: number, expected: number, draws: number): void {
  const tolerance = 5 * Math.sqrt((expected * (1 - expected)) / draws) + 1e-9
  assert.ok(Math.abs(measured - expected) <= tolerance, `${measured}, expected ${expected}`)
}

const crosses = (draft: Draft): boolean => draft.payerShard !== draft.payeeShard

test('payments: the cross-shard share is what was asked, within five standard deviations', () => {
  for (const crossShard of [0, 0.3, 0.6, 0.9, 1])
    near(
      share(draw(workload({ crossShard, seed: 11 }), undefined, 20_000), crosses),
      crossShard,
      20_000,
    )
})

test('with one shard no transaction is cross-shard', () => {
  for (const draft of draw(workload({}), { shards: 1, accountsPerShard: 10 }, 500))
    assert.equal(draft.payeeShard, 0)
})

test('zipf: the most popular account pays twice as often as the second and ten times as often as the tenth', () => {
  const draws = 200_000
  const space = { shards: 1, accountsPerShard: 1_000 }
  const drafts = draw(workload({ accounts: 'zipf', seed: 5 }), space, draws)
  const harmonic = Array.from({ length: 1_000 }, (_, i) => 1 / (i + 1)).reduce(
    (sum, term) => sum + term,
  )
  for (const rank of [1, 2, 10])
    near(
      share(drafts, ({ payerIndex }) => payerIndex === rank - 1),
      1 / rank / harmonic,
      draws,
    )
})

test('hot-account: one account is paid by the asked share, from all shards, each bid above the last', () => {
  const drafts = draw(
    workload({ profile: 'hot-account', hotShare: 0.8, seed: 6 }),
    undefined,
    20_000,
  )
  const isBid = (draft: Draft): boolean => draft.payeeShard === 2 && draft.payeeIndex === 0
  // Ordinary payments reach the account too: one in 400 of the others.
  near(share(drafts, isBid), 0.8 + 0.2 / 400, 20_000)
  assert.deepEqual(
    [...new Set(drafts.filter(isBid).map((draft) => draft.payerShard))].toSorted((a, b) => a - b),
    [0, 1, 2, 3],
  )
  const bids = drafts.filter((draft) => isBid(draft) && draft.amount > 100).map((bid) => bid.amount)
  assert.ok(bids.length >= 500, `${bids.length} bids`)
  assert.ok(bids.slice(0, 500).every((bid, i) => i === 0 || bid === (bids[i - 1] ?? 0) + 1))
})

test('cells: shares of kinds, values that name their write, expectations that follow the plan', () => {
  const of = workload({ profile: 'cells', gets: 0.5, compareAndSets: 0.4, cellsPerShard: 5 })
  const drafts = draw(of, undefined, 20_000)
  near(
    share(drafts, ({ kind }) => kind === draftKind.get),
    0.5,
    20_000,
  )
  near(
    share(drafts, ({ kind }) => kind === draftKind.compareAndSet),
    0.2,
    20_000,
  )
  const held = new Map<string, number>()
  const seen = new Set<number>()
  for (const { kind, payerShard, cell, value, expected } of drafts) {
    if (kind === draftKind.get) continue
    const key = `${payerShard}/${cell}`
    if (kind === draftKind.compareAndSet) assert.equal(expected, held.get(key) ?? 0)
    assert.ok(!seen.has(value), 'no value is written twice')
    seen.add(value)
    held.set(key, value)
  }
})

test('blob: every size between the bounds is as likely', () => {
  const of = workload({ profile: 'blob', blobBytesMin: 1_000, blobBytesMax: 1_099 })
  const counts = new Float64Array(100)
  for (const { payloadBytes } of draw(of, undefined, 50_000)) {
    assert.ok(payloadBytes >= 1_000 && payloadBytes <= 1_099)
    counts[payloadBytes - 1_000] = (counts[payloadBytes - 1_000] ?? 0) + 1
  }
  // Chi-squared with 99 degrees of freedom: standard deviation 14.
  const chiSquared = counts.reduce((sum, count) => sum + (count - 500) ** 2 / 500, 0)
  assert.ok(Math.abs(chiSquared - 99) < 5 * 14.1, `${chiSquared}`)
})

test('mix: weights hold within their phase and change with it, and the first phase comes again', () => {
  const phases = [
    { forMs: 1_000, weights: { payments: 3, cells: 1 } },
    { forMs: 500, weights: { blob: 1 } },
  ]
  const of = workload({ profile: 'mix', phases, payloadBytes: 0, blobBytesMin: 1 })
  const source = createDraftSource(of, { shards: 2, accountsPerShard: 50 })
  const at = (timeMs: number): Draft[] => Array.from({ length: 8_000 }, () => source.next(timeMs))
  const isCell = ({ kind }: Draft): boolean => kind !== draftKind.transfer
  near(share(at(0), isCell), 0.25, 8_000)
  near(share(at(999), isCell), 0.25, 8_000)
  assert.ok(at(1_000).every(({ payloadBytes }) => payloadBytes > 0))
  assert.ok(at(1_499).every(({ payloadBytes }) => payloadBytes > 0))
  near(share(at(1_500), isCell), 0.25, 8_000)
})

test('synthetic-ethereum: the hot accounts and the busiest shard have the shares of mainnet blocks', () => {
  const draws = 20_000
  const topShare = (keys: readonly unknown[]) =>
    Math.max(...[...Map.groupBy(keys, (key) => key).values()].map(({ length }) => length)) / draws
  const afterMerge = { hottestPayer: 0.01, hottestPayee: 0.14 }
  for (const [shards, across, busiest, given] of [
    [4, 0.75, 1.4, null],
    [16, 0.94, 2.7, null],
    [4, 0.75, 1.05, afterMerge],
    [16, 0.93, 1.25, afterMerge],
  ] as const) {
    const of = workload({ profile: 'synthetic-ethereum', ...given })
    const drafts = draw(of, { shards, accountsPerShard: 10_000 }, draws)
    const payers = drafts.map((each) => `${each.payerShard}/${each.payerIndex}`)
    const payees = drafts.map((each) => `${each.payeeShard}/${each.payeeIndex}`)
    near(topShare(payers), given?.hottestPayer ?? 0.12, draws)
    near(topShare(payees), given?.hottestPayee ?? 0.11, draws)
    assert.ok(Math.abs(share(drafts, crosses) - across) < 0.025)
    const overMean = shards * topShare(drafts.map((each) => each.payerShard))
    assert.ok(Math.abs(overMean / busiest - 1) < 0.12, `${overMean} with ${shards} shards`)
  }
})

test('profiles that share the name of a field share the field: a document has one of each', () => {
  const seen = new Map<string, Field>()
  for (const name of simpleProfileNames) {
    for (const [field, value] of Object.entries<Field>(simpleProfiles[name].fields)) {
      assert.equal(seen.get(field) ?? value, value, `${field} of ${name}`)
      seen.set(field, value)
    }
  }
})

test('a workload document has the fields of its profile with their fallbacks, and reads back', () => {
  assert.deepEqual(WorkloadSpec.parse({}), {
    profile: 'payments',
    crossShard: '30%',
    deals: '0%',
    accounts: 'uniform',
    payloadBytes: 0,
    fee: 1,
    validityHeights: 4_800,
    seed: 1,
  })
  const given: Readonly<Partial<Record<ProfileName, object>>> = { replay: { files: ['a.csv'] } }
  for (const profile of profileNames.filter((name) => !isEvmProfile(name))) {
    const once = WorkloadSpec.parse({ profile, ...given[profile] })
    assert.deepEqual(WorkloadSpec.parse(once), once)
    assert.deepEqual(
      Object.keys(resolveProfileSettings(resolveWorkload(once))).toSorted(),
      ownFields(once),
    )
  }
  assert.equal(resolveWorkload(WorkloadSpec.parse({ crossShard: '45%' })).crossShard, 0.45)
})

function ownFields(spec: WorkloadSpec): string[] {
  const common = new Set(['profile', 'fee', 'validityHeights', 'seed'])
  return Object.keys(spec)
    .filter((name) => !common.has(name))
    .toSorted()
}

function problemPaths(value: unknown): string[] {
  const issues = WorkloadSpec.safeParse(value).error?.issues ?? []
  return issues
    .flatMap((issue) => (issue.code === 'unrecognized_keys' ? issue.keys : [issue.path.join('.')]))
    .toSorted()
}

test('a workload document with every kind of mistake names each of them', () => {
  assert.deepEqual(
    problemPaths({ crossShard: '130%', accounts: 'all', payloadBytes: -1, sed: 1, gets: '5%' }),
    ['accounts', 'crossShard', 'gets', 'payloadBytes', 'sed'],
  )
  assert.deepEqual(problemPaths({ profile: 'swaps', fee: -1 }), ['fee', 'profile'])
  assert.deepEqual(problemPaths({ profile: 'cells', crossShard: '30%', cellsPerShard: 0 }), [
    'cellsPerShard',
    'crossShard',
  ])
  assert.deepEqual(problemPaths({ profile: 'blob', blobBytesMin: 9, blobBytesMax: 8 }), [
    'blobBytesMin',
  ])
  assert.deepEqual(
    problemPaths({
      profile: 'mix',
      phases: [
        { for: '0s', weights: { payments: 0 } },
        { for: '1s', weights: { mix: 1 } },
      ],
    }),
    ['mix', 'phases.0.for', 'phases.0.weights', 'phases.1.weights'],
  )
})
