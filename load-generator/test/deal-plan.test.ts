import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findLoadProblems } from '../src/drivers/shardnet/feasibility.ts'
import {
  PLAN_COLUMNS,
  planColumn,
  readPlannedTransactionField,
} from '../src/drivers/shardnet/plan-row.ts'
import { Planner } from '../src/drivers/shardnet/planner.ts'
import { draftKind } from '../src/workload/api/profile.ts'
import { createDraftSource, resolveWorkload, WorkloadSpec } from '../src/workload/workload.ts'
import { layoutOf } from './layout.ts'

const SPACE = { shards: 3, accountsPerShard: 100 }
const workload = (fields: object) => resolveWorkload(WorkloadSpec.parse(fields))

test('deals take the place of some transfers, cross shards, and leave the rest as drawn', () => {
  for (const profile of ['payments', 'blob', 'hot-account', 'mix']) {
    const plain = createDraftSource(workload({ profile }), SPACE)
    const mixed = createDraftSource(workload({ profile, deals: '20%' }), SPACE)
    let deals = 0
    for (let i = 0; i < 2_000; i++) {
      const without = plain.next(i)
      const draft = mixed.next(i)
      assert.notEqual(without.kind, draftKind.deal)
      if (draft.kind !== draftKind.deal) assert.deepEqual(draft, without)
      else assert.notEqual(draft.payerShard, draft.payeeShard)
      deals += Number(draft.kind === draftKind.deal)
    }
    assert.ok(deals > (profile === 'hot-account' ? 50 : 280) && deals < 460, `${profile} ${deals}`)
  }
})

test('a deal is planned shortly before its time, with a deadline from the height of then', () => {
  const clock = { nextMs: 0, horizonMs: 2_000 }
  const planner = new Planner(workload({ deals: '100%' }), layoutOf(SPACE), {
    nextMs: () => (clock.nextMs += 1_000),
    horizonMs: () => clock.horizonMs,
  })
  assert.equal(planner.plan(256, [0, 0, 0]).length, 2 * PLAN_COLUMNS)
  assert.equal(planner.plan(256, [0, 0, 0]).length, 0)
  clock.horizonMs = 3_000
  const rows = planner.plan(256, [70, 70, 70])
  assert.equal(rows.length, PLAN_COLUMNS)
  assert.equal(readPlannedTransactionField(rows, 0, planColumn.validUntil), 4_070)
})

test('deals beyond the signers or the balances are refused before the start', () => {
  const place = { ...SPACE, payloadBytesMax: 0, blockIntervalMs: 50, cores: 1, balance: 10_000 }
  const expected = (rate: number, forMs: number) =>
    findLoadProblems(
      workload({ deals: '100%' }),
      { process: 'constant', schedule: [{ rate, forMs }] },
      place,
    )
      .map((problem) => problem.expected)
      .join()
  assert.equal(expected(100, 100_000), '')
  assert.match(expected(100, 200_000), /^deals whose fees a balance of 10000 covers/)
  assert.match(expected(9_000, 500), /^a rate of at most 8000\/s/)
})

test('a shard whose accounts have no nonce left holds up no other', () => {
  const space = { shards: 3, accountsPerShard: 4 }
  const planner = new Planner(workload({ deals: '20%' }), layoutOf(space), { horizonMs: () => 0 })
  for (let account = 0; account < 4; account++) while (planner.nonces.take(account) !== null);
  let rows = 0
  for (let turn = 0; turn < 30; turn++) rows += planner.plan(10, [0, 0, 0]).length / PLAN_COLUMNS
  assert.ok(rows >= 20, `${rows} rows`)
})
