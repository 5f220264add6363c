import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { accountSlot } from '@shardnet/node/config'
import { ownerOfSlot } from '@shardnet/protocol/wire'
import { Drafting } from '../src/drivers/shardnet/drafting.ts'
import {
  PLAN_COLUMNS,
  planColumn,
  readPlannedTransactionField,
} from '../src/drivers/shardnet/plan-row.ts'
import { Planner } from '../src/drivers/shardnet/planner.ts'
import { AccountLayout } from '../src/workload/account-layout.ts'
import { resolveWorkload, WorkloadSpec } from '../src/workload/workload.ts'

const network = fc.record({
  shards: fc.integer({ min: 1, max: 9 }),
  accounts: fc.record({
    shards: fc.integer({ min: 1, max: 5 }),
    perShard: fc.integer({ min: 2, max: 12 }),
  }),
})

test('on any successor, every planned payer and payee lies in the shard that the plan names', async () => {
  const fields = fc.constantFrom({}, { deals: '50%' }, { accounts: 'zipf' }, { profile: 'mix' })
  await fc.assert(
    fc.property(network, fields, ({ shards, accounts }, given) => {
      const layout = new AccountLayout({ shards, accounts })
      const shardOf = (account: number): number => {
        const first = Math.floor(account / accounts.perShard)
        const index = account % accounts.perShard
        return ownerOfSlot(accountSlot(first, accounts.shards, index), shards)
      }
      const rows = new Planner(resolveWorkload(WorkloadSpec.parse(given)), layout).plan(30, [])
      assert.equal(rows.length, 30 * PLAN_COLUMNS, 'no draft is left without a payer')
      for (let i = 0; i < 30; i++) {
        const at = (name: keyof typeof planColumn): number =>
          readPlannedTransactionField(rows, i, planColumn[name])
        assert.equal(shardOf(at('payer')), at('payerShard'))
        assert.equal(shardOf(at('payee')), at('payeeShard'))
      }
    }),
  )
})

test('an account stays with its generator, and each generator has its part of every new shard', () => {
  const accounts = { shards: 1, perShard: 1_024 }
  const before = new AccountLayout({ shards: 1, accounts })
  const after = new AccountLayout({ shards: 4, accounts })
  for (const generators of [2, 3, 4]) {
    for (const shard of after.populated) {
      const indexes = Array.from({ length: after.countIn(shard) }, (_, index) => index)
      const share = { index: 0, of: generators }
      const owned = indexes.filter((index) => after.isOwned(share, shard, index))
      assert.ok(owned.length > 256 / generators / 2, `${owned.length} of 256 with ${generators}`)
      assert.deepEqual(
        owned,
        indexes.filter((index) => before.isOwned(share, 0, after.accountOf(shard, index))),
      )
    }
  }
})

test('a later planner begins at the first arrival that was not sent', () => {
  let next = 0
  const drafting = new Drafting(resolveWorkload(WorkloadSpec.parse({})), () => next++)
  const layout = new AccountLayout({ shards: 1, accounts: { shards: 1, perShard: 2 } })
  let sent = 0
  for (const [ahead, leaving] of [
    [10, 4],
    [3, 0],
    [70_100, 70_000],
    [5, 5],
    [1, 1],
  ] as const) {
    const { nextMs } = drafting.createDrafts(layout)
    const times = Array.from({ length: ahead }, () => nextMs?.())
    assert.deepEqual([times[0], times.at(-1)], [sent, sent + ahead - 1])
    drafting.onSent(leaving)
    sent += leaving
  }
})

test('a replay has the same payers and payees whenever a resharding comes, and to whatever size', async () => {
  const pairs = Uint32Array.of(0, 1, 2, 3, 1, 2, 3, 0, 0, 2)
  const homes = Uint32Array.of(0, 1, 2, 3)
  const replay = { pairs, homes, moves: new Uint32Array(), timesMs: null, shardMax: null }
  const spec = WorkloadSpec.parse({ profile: 'replay', files: ['trace.csv'] })
  const accounts = { shards: 2, perShard: 6 }
  const listTransfers = (shards: number, sentBefore: number) => {
    const drafting = new Drafting({ ...resolveWorkload(spec), replay }, () => 0)
    return [
      [2, sentBefore],
      [shards, 12 - sentBefore],
    ].flatMap(([size = 0, count = 0]) => {
      const layout = new AccountLayout({ shards: size, accounts })
      const rows = new Planner(drafting.createDrafts(layout).workload, layout).plan(count, [])
      drafting.onSent(count)
      return Array.from({ length: count }, (_, row) =>
        [planColumn.payer, planColumn.payee].map((at) =>
          readPlannedTransactionField(rows, row, at),
        ),
      )
    })
  }
  const shards = fc.integer({ min: 1, max: 9 })
  await fc.assert(
    fc.property(shards, fc.nat(12), (count, sentBefore) =>
      assert.deepEqual(listTransfers(count, sentBefore), listTransfers(2, 12)),
    ),
  )
})
