import assert from 'node:assert/strict'
import { test } from 'node:test'
import { must } from '@shardnet/protocol/primitives'
import { DealCheck } from '../src/deal-check.ts'
import { checkBatchForm, type ExecutedDecision } from '../src/index.ts'
import { readMessage } from '../src/replay-message.ts'
import { flipped } from './support/corruption.ts'
import { handOver, marked, prune } from './support/epochs.ts'
import { FixtureNetwork, type PledgePlan } from './support/fixture-network.ts'
import type { FixtureShard } from './support/fixture-shard.ts'
import { codesOf, run } from './support/run.ts'

/** Account `at` of shard 0 pays 10, that of shard 1 its share; account 7 of each shard is paid. */
function dealOf(at: number, deadline: number, share = 20): Omit<PledgePlan, 'index'> {
  const parties = (index: number) => [
    { shard: 0, index, amount: 10 },
    { shard: 1, index, amount: share },
  ]
  return { payers: parties(at), payees: parties(7), deadline }
}

/** A closing block: its header shows the roots of the height below the closing one. */
function close(shard: FixtureShard): void {
  const { executed } = must(shard.tip.header, 'a block')
  const { bend } = marked({ kind: 'closing' })
  shard.extend({ bend: { ...bend, header: (header) => ({ ...header, executed }) } })
}

/**
 * Epoch 0 of shard 0 closes at height 3 and ends at 5, with four open pots. One of them has the
 * deadline 3, which passes only at height 6. There one settles and one is refused; one stays open.
 */
function playDeals(): FixtureNetwork {
  const network = new FixtureNetwork({ epochLimits: { epochBlocks: 3 } })
  const [zero, one] = [network.shard(0), network.shard(1)]
  const [late, paid, poor] = [dealOf(0, 3), dealOf(1, 6), dealOf(2, 9, 5_000_000)]
  const [open, tooFar, cheap] = [dealOf(3, 1_001), dealOf(4, 1_002), dealOf(5, 9)]
  const first = [late, paid, poor, open, tooFar].map((deal) =>
    network.pledge({ ...deal, index: 0 }),
  )
  zero.extend({
    batches: [zero.batch(0, [...first, network.pledge({ ...cheap, index: 0, fee: 99 })])],
  })
  zero.extend()
  zero.extend()
  close(zero)
  handOver(zero)
  const second = [paid, poor, late].map((deal) => network.pledge({ ...deal, index: 1 }))
  one.extend({ batches: [one.batch(0, second)] })
  one.extend()
  zero.extend({ imports: [one.bundle(0, 0)] })
  zero.extend()
  one.extend({ imports: [zero.bundle(1, 0, 1)] })
  return network
}

for (const epoch of [0, 1]) {
  test(`deals replayed from epoch ${epoch} come to the ledger's roots and the supply`, async () => {
    const network = playDeals()
    if (epoch > 0) prune(network.shard(0), epoch)
    const decided: ExecutedDecision[] = []
    const report = await run(network, { onDecided: (one) => decided.push(one) })
    assert.deepEqual(report.findings, [])
    assert.deepEqual([report.supply.pots, report.supply.inFlight], ['10', '20'])
    const { roots, replayedFrom, openPots, decisions, results } = must(
      report.perShard[0],
      'shard 0',
    )
    assert.deepEqual(
      [roots, replayedFrom.epoch, openPots],
      [network.shard(0).ledger.roots, epoch, 1],
    )
    assert.deepEqual(decisions, { SETTLED: 1, REFUSED: epoch === 0 ? 3 : 1, TIMED_OUT: 1 })
    assert.deepEqual([results['PLEDGED'], results['DECLINED']], epoch === 0 ? [4, 1] : [0, 0])
    assert.deepEqual(
      decided.slice(-3).map(({ height, decision }) => `${decision} at ${height}`),
      ['SETTLED at 6', 'REFUSED at 6', 'TIMED_OUT at 6'],
    )
  })
}

test('a snapshot with another amount in a pot is found', async () => {
  const network = playDeals()
  const files = must(network.shard(0).snapshots[0], 'snapshots')
  const lastOfFirstPot = 68 + 2 + 2 + 4 * 40 + 95
  files.set(1, flipped(must(files.get(1), 'a snapshot'), lastOfFirstPot))
  const report = await run(network)
  assert.deepEqual(codesOf(report), ['snapshotWrong'])
  assert.match(report.findings[0]?.message ?? '', /its outbox root/)
})

test('a block times out 256 pots, by deadline and then by place', async () => {
  const network = new FixtureNetwork()
  const zero = network.shard(0)
  const pledges = Array.from({ length: 300 }, (_, at) => {
    const deal = dealOf(at % 8, at < 270 ? 2 : 1)
    return network.pledge({ ...deal, index: 0, nonce: Math.floor(at / 8) })
  })
  network.shard(1).extend()
  zero.extend({ batches: [zero.batch(0, pledges)] })
  zero.extend()
  zero.extend()
  const { findings, perShard } = await run(network)
  assert.deepEqual([findings, perShard[0]?.openPots], [[], 300 - 30 - 256])
  assert.deepEqual(perShard[0]?.roots, zero.ledger.roots)
})

test('each rule of the form refuses a pledge that breaks it', () => {
  const network = new FixtureNetwork()
  const good = Buffer.from(network.pledge({ ...dealOf(0, 9), index: 0 }))
  const rules = {
    networkTag: good.readUInt32BE(4),
    slotFirst: 0,
    slotEnd: 32_768,
    payloadBytesMax: 0,
  }
  const payers = 64 + 2 * 40 + 12
  const changes: Readonly<Record<string, (pledge: Buffer) => unknown>> = {
    '1 payers': (pledge) => pledge.writeUInt8(1, 61),
    'payers longer than the data': (pledge) => pledge.writeUInt8(3, 61),
    'pledge 2 of 2': (pledge) => pledge.writeUInt8(2, 62),
    'payer 1 is not the signer': (pledge) => pledge.writeUInt8(1, 62),
    'reserved bytes are not zero': (pledge) => pledge.writeUInt8(1, 63),
    'an amount of zero': (pledge) => pledge.writeUInt8(0, payers + 39),
    'payers and payees have different sums': (pledge) => pledge.writeUInt8(11, payers + 39),
    'amounts above 2^53 - 1': (pledge) => [64, payers].map((at) => pledge.writeUInt8(1, at + 32)),
    'nonce of pledge 0 too large': (pledge) => pledge.writeUInt8(1, payers - 8),
    'pledge 0 has another nonce than its terms': (pledge) => pledge.writeUInt8(1, 47),
    'a payer stands there twice': (pledge) => pledge.copyWithin(payers + 40, payers, payers + 32),
  }
  assert.equal(checkBatchForm(good, 1, rules).kind, 'valid')
  for (const [problem, change] of Object.entries(changes)) {
    const pledge = Buffer.from(good)
    change(pledge)
    const message = `transaction 0: ${problem}`
    assert.deepEqual(checkBatchForm(pledge, 1, rules), { kind: 'invalid', message })
  }
})

test('a deal that does not pay all or nobody is found, whatever the roots are', () => {
  const [deal, payer, payee] = ['d'.repeat(32), 'a'.repeat(32), 'b'.repeat(32)]
  const move = (from: string, to: string) => ({
    ...readMessage(Buffer.alloc(96)),
    from,
    to,
    amount: 5n,
  })
  const party = (address: string) => [Buffer.from(`${address}${'\0'.repeat(7)}\u0005`, 'latin1')]
  const steps = {
    deposit: (check: DealCheck) => check.onDeposit(move(payer, deal)),
    return: (check: DealCheck) => check.onReturn(move(deal, payer)),
    credit: (check: DealCheck) => check.onCredit(deal, move(payer, payee)),
    settle: (check: DealCheck) =>
      check.onDecision(deal, { payers: party(payer), payees: party(payee) }),
    refuse: (check: DealCheck) => check.onDecision(deal, null),
  }
  const problemsOf = (...names: (keyof typeof steps)[]) => {
    const check = new DealCheck()
    for (const name of names) steps[name](check)
    return check.problems([]).join()
  }
  assert.equal(problemsOf('deposit', 'credit', 'settle'), '')
  assert.equal(problemsOf('deposit', 'return', 'refuse'), '')
  assert.match(problemsOf('deposit', 'refuse'), /payer \w+ paid 5 too much/)
  assert.match(problemsOf('credit', 'settle'), /payer \w+ paid 5 too little/)
  assert.match(problemsOf('deposit', 'settle'), /payee \w+ got 5 too little/)
  assert.match(problemsOf('deposit', 'return', 'credit', 'refuse'), /payee \w+ got 5 too much/)
  assert.match(problemsOf('deposit', 'credit', 'settle', 'refuse'), /decided twice/)
})
