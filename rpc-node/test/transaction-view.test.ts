import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseTransactionFields } from '../src/index/transaction-fields.ts'
import {
  type TransactionFacts,
  buildTransactionView,
  type WaitContext,
} from '../src/index/transaction-view.ts'

/** With two shards, the first of these is in shard 0 and the second in shard 1. */
const ANN = '00'.repeat(32)
const BOB = 'ff'.repeat(32)

function blockAt(timeMs: number) {
  const counts = { transactions: 1, credits: 0, skippedViews: 0, batches: 1 }
  return { height: timeMs / 100, timeMs, confirmedAtMs: timeMs + 50, hash: '', ...counts }
}

const mention = (kind: string, shard: number, timeMs: number, detail = '') => {
  return { kind, shard, block: blockAt(timeMs), detail }
}

const TRANSFER: TransactionFacts = {
  fields: {
    id: '',
    tag: '',
    kind: 'transfer',
    fee: 1,
    deal: null,
    payer: { address: ANN, amount: 5 },
    payees: [{ address: BOB, amount: 5 }],
  },
  network: { generation: 1, shards: 2 },
  receivedAtMs: 70,
  execution: { result: 'OK', block: blockAt(100), isDecisive: true },
}

function describe(facts: Partial<TransactionFacts>, context: Partial<WaitContext> = {}): string {
  const usual = { mentions: [], isResharded: false, hasGap: () => false, problemOf: () => null }
  const view = buildTransactionView({ ...TRANSFER, ...facts }, { ...usual, ...context })
  const legs = view.legs.map((leg) => `${leg.name}@${leg.shard} ${leg.fromMs}-${leg.untilMs}`)
  return `${view.state} [${legs.join(', ')}] ${view.sentence}`
}

test('a transfer has a leg for each step, and says what it waits for', () => {
  const credited = { mentions: [mention('credit', 1, 300)] }
  assert.match(
    describe({}, credited),
    /^done \[proposed@0 70-100, executed@0 100-150, relayed@1 150-300, credited@1 300-350\]/,
  )
  assert.match(describe({ receivedAtMs: null }, credited), /^done \[executed/)
  const problemOf = (shard: number) => `Shard ${shard} has stopped.`
  assert.match(
    describe({}, { problemOf }),
    /^waiting .*relayed@1 150-null\] .* its credit in shard 1\. Shard 1 has stopped\.$/,
  )
  assert.match(describe({ execution: null }, { problemOf }), /^waiting .* Shard 0 has stopped\.$/)
})

test('a transfer is not done unless all of its money was seen to arrive', () => {
  const credit = mention('credit', 1, 300)
  const payees = [TRANSFER.fields.payees, TRANSFER.fields.payees].flat()
  assert.match(describe({}, { hasGap: () => true }), /^unknown .* may have missed/)
  assert.match(describe({}, { mentions: [credit, mention('forfeit', 1, 300)] }), /^failed .* full/)
  assert.match(
    describe({ fields: { ...TRANSFER.fields, payees } }, { mentions: [credit] }),
    /^waiting/,
  )
  assert.match(
    describe({ execution: { result: 'INSUFFICIENT', block: blockAt(100), isDecisive: true } }),
    /^failed/,
  )
})

test('a refusal by one validator is a note, since the transaction can still be executed', () => {
  for (const refusal of ['BAD_SIGNATURE', 'DISK_LOW', 'UNKNOWN_PAYER']) {
    const submission = { refusal, taggedAtHeight: null }
    assert.match(
      describe({ execution: null }, { submission }),
      new RegExp(`^waiting .* ${refusal}`),
    )
  }
})

test('a transaction that may have run in a block which the index lacks has not failed', () => {
  const refused = (refusal: string | null) => ({ submission: { refusal, taggedAtHeight: null } })
  const stale = { result: 'STALE', block: blockAt(100), isDecisive: false }
  assert.match(describe({ execution: stale }), /^unknown .* STALE/)
  assert.match(describe({ execution: null }, refused('NONCE_USED')), /^unknown .* NONCE_USED/)
  for (const refusal of [null, 'OUTBOX_FULL'])
    assert.match(describe({ execution: null }, { ...refused(refusal), hasGap: () => true }), /^unk/)
})

test('a lock waits for the decision of its deal, and then for the credits', () => {
  const fields = { ...TRANSFER.fields, kind: 'lock', deal: { id: ANN, payers: [], isFirst: true } }
  const lock = { fields, execution: { result: 'LOCKED', block: blockAt(100), isDecisive: true } }
  const decided = (name: string) => mention('decision', 0, 200, name)
  assert.match(describe(lock), /^waiting .*decided@0 150-null/)
  assert.match(describe(lock, { mentions: [decided('REFUSED')] }), /^failed .* REFUSED/)
  const mentions = [decided('SETTLED'), mention('credit', 1, 400)]
  assert.match(describe(lock, { mentions }), /^done .*decided@0 150-250, relayed@1 250-400/)
})

test('bytes of a client that are no transaction are refused without an error', () => {
  for (let kind = 0; kind < 9; kind++) {
    for (const length of [0, 1, 63, 128, 168]) {
      const bytes = new Uint8Array(length).fill(kind, 1, 2).fill(length === 168 ? 1 : 0, 60, 62)
      const isWellFormed = length >= 128 && kind >= 1 && kind <= 7 && kind !== 5
      assert.equal(parseTransactionFields(ANN, bytes) !== null, isWellFormed, `${kind} ${length}`)
    }
  }
})
