import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { createGenesisOrderingState, ImportOrder } from '@shardnet/protocol/consensus'
import { must } from '@shardnet/protocol/primitives'
import { supplyOf, testAccount } from '@shardnet/protocol/testing'
import { importRangeOf } from '@shardnet/protocol/wire'
import { ComparedShard } from './support/compared-shard.ts'
import { type AccountName, FixtureNetwork } from './support/fixture-network.ts'
import { codesOf, run } from './support/run.ts'

const ACCOUNTS = 5

const payee = fc.record({
  shard: fc.nat(2),
  index: fc.nat(ACCOUNTS - 1),
  amount: fc.integer({ min: 1, max: 400 }),
})
const cheap = payee.map((one) => ({ ...one, amount: 1 }))
const value = fc.constantFrom(...[1, 2, 128].map((length) => new Uint8Array(length).fill(length)))
/** Few cells and values, so that comparisons hold now and then; null: a transfer. */
const operation = fc.oneof(
  { weight: 2, arbitrary: fc.constant(null) },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constantFrom('put', 'compareAndSet', 'get'),
      cell: fc.nat(5),
      expected: fc.oneof(value, fc.constant(new Uint8Array(0))),
      value,
    }),
  },
)
const transaction = fc.record({
  operation,
  index: fc.nat(ACCOUNTS - 1),
  nonce: fc.oneof({ weight: 6, arbitrary: fc.nat(5) }, { weight: 1, arbitrary: fc.nat(70) }),
  fee: fc.oneof(fc.nat(30), fc.integer({ min: 99, max: 101 })),
  validUntil: fc.oneof(
    { weight: 6, arbitrary: fc.constant(1000) },
    { weight: 1, arbitrary: fc.integer({ min: 1, max: 4 }) },
  ),
  payees: fc.oneof(
    { weight: 4, arbitrary: fc.array(payee, { minLength: 1, maxLength: 3 }) },
    { weight: 1, arbitrary: fc.array(cheap, { minLength: 9, maxLength: 16 }) },
  ),
  payload: fc.uint8Array({ maxLength: 9 }),
})
const turn = fc.record({
  shard: fc.nat(2),
  batches: fc.array(
    fc.record({
      author: fc.nat(3),
      transactions: fc.array(transaction, { minLength: 1, maxLength: 6 }),
    }),
    { maxLength: 2 },
  ),
  skips: fc.oneof(
    { weight: 4, arbitrary: fc.constant(0) },
    { weight: 1, arbitrary: fc.integer({ min: 1, max: 2 }) },
  ),
  /** Messages that the next import brings once more. */
  repeated: fc.nat(2),
  importMax: fc.oneof(fc.constant(4096), fc.integer({ min: 0, max: 2 })),
})
type Turn = typeof turn extends fc.Arbitrary<infer T> ? T : never

/**
 * Runs turns on three shards; each imports what the others can prove by then. The node's own
 * ledger gives the roots.
 */
function buildNetwork(turns: readonly Turn[]): FixtureNetwork {
  const network = new FixtureNetwork({
    shards: 3,
    accounts: ACCOUNTS,
    balance: 1000,
    outboxWindow: 16,
  })
  const orderings = network.shards.map(() => createGenesisOrderingState(4, 3))
  for (const { shard, batches, skips, importMax, repeated } of turns) {
    const fixture = network.shard(shard)
    const order = new ImportOrder(must(orderings[shard], 'an ordering state'))
    const imports = network.shards.flatMap((source) => {
      if (source === fixture || source.tip.header === null) return []
      const next = order.state.inNext[source.index] ?? 0
      const first = Math.max(next - repeated, source.ledger.acknowledgedOf(shard))
      const pair = source.ledger.pairAt(source.tip.header.executed.height, shard)
      if (pair === null || pair.outSequence < first) return []
      const bundle = source.bundle(shard, first, importMax)
      if (order.check(importRangeOf(bundle)) !== null) return []
      order.take(importRangeOf(bundle))
      return [bundle]
    })
    orderings[shard] = { ...createGenesisOrderingState(4, 3), ...order.state }
    const made = batches.map(({ author, transactions }) => {
      return fixture.batch(
        author,
        transactions.map(({ index, operation: drawn, payees, ...rest }) => {
          const plan = { payer: { shard, index }, ...rest }
          if (drawn === null) return network.transfer({ ...plan, payees })
          const beside = { shard, index: drawn.cell % ACCOUNTS }
          const cell = network.cellBeside(beside, `cell ${drawn.cell}`)
          return network.cellTransaction({ ...plan, operation: { ...drawn, cell } })
        }),
      )
    })
    fixture.extend({ batches: made, imports, skips })
  }
  for (const fixture of network.shards) fixture.extend()
  return network
}

test('whatever is sent, the replay and the ledger agree on every root, and no money is made or lost', async () => {
  const results = new Set<string>()
  let messages = 0
  await fc.assert(
    fc.property(fc.array(turn, { minLength: 6, maxLength: 14 }), async (turns) => {
      const report = await run(buildNetwork(turns))
      assert.deepEqual(report.findings, [])
      assert.equal(report.supply.genesis, String(3 * ACCOUNTS * 1000))
      assert.equal(
        BigInt(report.supply.balances) + BigInt(report.supply.inFlight),
        BigInt(report.supply.genesis),
      )
      assert.equal(report.checked.rootsCompared, report.checked.blocks)
      for (const { results: counts } of report.perShard) {
        for (const [name, count] of Object.entries(counts)) if (count > 0) results.add(name)
      }
      messages += report.checked.messages
    }),
    { numRuns: 16, seed: 20260101, endOnFailure: true },
  )
  assert.deepEqual([...results].toSorted(), [
    'AHEAD',
    'BUSY',
    'CAS_MISMATCH',
    'EXPIRED',
    'INSUFFICIENT',
    'OK',
    'STALE',
  ])
  assert.ok(messages > 20, `${messages} messages crossed`)
})

/** The last three of the accounts that a turn names do not exist at first, and two of them fit. */
const CROWDED = { shards: 3, count: ACCOUNTS - 3, balance: 1000, accountsMax: ACCOUNTS, window: 12 }
/** All accounts of a shard share two slots, so that the trees within a slot have branches. */
const SLOTS = 2

function crowdedAccount({ shard, index }: AccountName) {
  return testAccount(shard, CROWDED.shards, index, SLOTS)
}

/**
 * The key of a cell is an account's address, or differs from it in the slot, right behind the slot,
 * in the middle or in one of the last two bits.
 */
function crowdedCell(account: AccountName, variant: number): Uint8Array {
  const { address } = crowdedAccount(account)
  if (variant === 0) return address.with(1, (address[1] ?? 0) + 16)
  const bit = [16, 140, 254, 255][variant - 1]
  if (bit === undefined) return address
  return address.with(bit >> 3, (address[bit >> 3] ?? 0) ^ (0x80 >> (bit & 7)))
}

function crowdedBatches({ shard, batches }: Turn) {
  return batches.map(({ transactions }) =>
    transactions.map(({ index, operation: drawn, payees, ...rest }) => {
      const header = { ...rest, from: crowdedAccount({ shard, index }) }
      if (drawn === null) {
        const to = payees.map((one) => ({ ...crowdedAccount(one), amount: one.amount }))
        return { ...header, to }
      }
      const cell = crowdedCell({ shard, index: index % SLOTS }, drawn.cell)
      return { ...header, operation: { ...drawn, cell } }
    }),
  )
}

// The audit of files knows only the real limit of two million accounts, so this test calls its
// replay directly.
test('the replay and the ledger also agree when shards fill up, payers are unknown and the ledger restarts', async () => {
  const seen = new Set<string>()
  const storage = fc.constantFrom('nothing', 'checkpoint', 'restart')
  await fc.assert(
    fc.property(fc.array(fc.tuple(turn, storage), { minLength: 20, maxLength: 40 }), (turns) => {
      const shards = [0, 1, 2].map((at) => new ComparedShard(at, { ...CROWDED, spread: SLOTS }))
      for (const [drawn, afterwards] of turns) {
        const own = must(shards[drawn.shard], 'a shard')
        const sources = shards.filter((source) => source !== own)
        const imports = sources.map((source) => own.nextBundleFrom(source, drawn))
        const results = own.execute(crowdedBatches(drawn), imports)
        for (const name of results) seen.add(name)
        if (imports.some(({ count }) => count > 0)) seen.add('import')
        if (imports.some(({ pair }) => pair.inNext > 0)) seen.add('acknowledgement')
        if (own.restarts > 0 && results.includes('OK')) seen.add('OK after a restart')
        if (own.restarts > 0 && results.includes('FULL')) seen.add('FULL after a restart')
        if (afterwards === 'checkpoint') own.checkpoint()
        if (afterwards === 'restart') own.restart()
        const supply = supplyOf(shards.map(({ ledger }) => ledger))
        assert.equal(supply, BigInt(CROWDED.shards * CROWDED.count * CROWDED.balance))
      }
    }),
    { numRuns: 60, seed: 20260103, endOnFailure: true },
  )
  assert.deepEqual(
    seen,
    new Set([
      'OK',
      'EXPIRED',
      'STALE',
      'AHEAD',
      'UNKNOWN',
      'INSUFFICIENT',
      'CAS_MISMATCH',
      'BUSY',
      'FULL',
      'import',
      'acknowledgement',
      'OK after a restart',
      'FULL after a restart',
    ]),
  )
})

test('whichever header of a random network lies about whichever root, the audit says so', async () => {
  await fc.assert(
    fc.property(
      fc.array(turn, { minLength: 3, maxLength: 6 }),
      fc.constantFrom('state', 'outbox', 'result'),
      fc.nat(2),
      async (turns, root, shard) => {
        const network = buildNetwork(turns)
        network.shard(shard).extend({
          bend: {
            header: (header) => ({
              ...header,
              executed: {
                ...header.executed,
                roots: { ...header.executed.roots, [root]: header.bodyRoot },
              },
            }),
          },
        })
        assert.deepEqual(codesOf(await run(network)), [`${root}RootWrong`])
      },
    ),
    { numRuns: 6, seed: 20260102, endOnFailure: true },
  )
})
