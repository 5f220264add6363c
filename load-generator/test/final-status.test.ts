import { ConfirmationTracker } from '@shardnet/node/follow'
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { hash } from 'node:crypto'
import { ByteWriter, hashOfBytes } from '@shardnet/protocol/primitives'
import {
  decisionCode,
  resultCode,
  writeCommitEvent,
  type CommitEvent,
} from '@shardnet/protocol/wire'
import type { FinalStatus } from '../src/counting/final-status.ts'
import { FinalStatusTracker } from '../src/drivers/shardnet/final-status-tracker.ts'
import { FlightTable } from '../src/drivers/shardnet/flight-table.ts'

const BYTES = 168

/** A client's view of a testnet, in the words of the protocol. */
class Fixture {
  readonly flight = new FlightTable({
    capacity: 16,
    transactionBytesMax: BYTES,
    bytesMax: 1_048_576,
  })
  readonly statuses: (FinalStatus & { readonly name: string })[] = []
  readonly nonces: string[] = []
  readonly #names = new Map<number, string>()
  readonly counter = new FinalStatusTracker(
    this.flight,
    {
      onFinalStatus: (row, status) =>
        this.statuses.push({ ...status, name: this.#names.get(row) ?? '' }),
      onNonce: (row, spent) =>
        this.nonces.push(`${this.#names.get(row)} ${spent ? 'spent' : 'free'}`),
      onTraceless: () => undefined,
    },
    { usedByOthers: 0 },
  )

  send(
    name: string,
    options: {
      readonly credits?: number
      readonly validUntil?: number
      readonly shard?: number
    } = {},
  ): void {
    const { credits = 0, validUntil = 100, shard = 0 } = options
    const bytes = new Uint8Array(BYTES)
    bytes.set(tag(name), BYTES - 64)
    const outgoing = { bytes, offset: 0, length: BYTES, account: 0, payerShard: shard, nonce: 0 }
    const row = this.flight.add({ ...outgoing, validUntil, creditsLeft: credits }, 0)
    this.#names.set(row, name)
  }

  /** The first payer lives in shard 0, the second one, who is paid too, in shard 1. */
  sendDeal(name: string): void {
    const lock = (label: string, payerShard: number) => {
      const bytes = new Uint8Array(BYTES)
      bytes.set(tag(label), BYTES - 64)
      const signed = { bytes, offset: 0, length: BYTES, account: payerShard, nonce: 0 }
      return { ...signed, payerShard, validUntil: 100, creditsLeft: 1 - payerShard }
    }
    const row = this.flight.add({ ...lock(name, 0), second: lock('second', 1) }, 0)
    this.#names.set(row, name).set(this.flight.partner[row] ?? 0, 'second')
  }

  statusesInWords(): string[] {
    return this.statuses.map(
      (status) =>
        `${status.name} ${'code' in status ? `${status.kind} ${status.code}` : status.kind}`,
    )
  }
}

function tag(name: string): Uint8Array {
  return new Uint8Array(Buffer.from(hash('sha256', name), 'hex')).subarray(0, 8)
}

interface EventOptions {
  readonly height?: number
  readonly shard?: number
  readonly orders?: Readonly<Record<string, number>>
  readonly credits?: readonly string[]
  readonly from?: number
}

function eventOf({
  height = 1,
  shard = 0,
  orders = {},
  credits = [],
  from = 0,
}: EventOptions): CommitEvent {
  const names = Object.keys(orders)
  const batch = {
    author: 0,
    sequence: height,
    count: names.length,
    tags: new Uint8Array(Buffer.concat(names.map(tag))),
    results: Uint8Array.from(Object.values(orders)),
    reads: new Uint8Array(0),
  }
  const credit = {
    source: from,
    first: 0,
    count: credits.length,
    tags: new Uint8Array(Buffer.concat(credits.map(tag))),
  }
  const blockHash = hashOfBytes(new Uint8Array(32).fill(height))
  return {
    shard,
    height,
    view: height,
    blockHash,
    timeMs: height,
    batches: names.length > 0 ? [batch] : [],
    credits: credits.length > 0 ? [credit] : [],
    configuration: 0,
    forfeits: new Uint8Array(0),
    decisions: [],
  }
}

function bytesOf(event: CommitEvent): Uint8Array {
  const writer = new ByteWriter(256)
  writeCommitEvent(writer, event)
  return writer.finish()
}

function digestOf(event: CommitEvent): string {
  return hash('sha256', bytesOf(event))
}

const fixed = (length: number) => () => Array.from({ length }, (_, validator) => validator)

test('only the committee of an event’s configuration confirms it, never an earlier one', () => {
  const committees = [
    [0, 1, 2, 3],
    [0, 1, 2, 7],
  ]
  const tracker = new ConfirmationTracker((number) => committees[number] ?? null, 0)
  const confirms = (height: number, configuration: number, reporters: number[]) => {
    for (const each of reporters)
      tracker.reportEvent(each, 0, bytesOf({ ...eventOf({ height }), configuration }))
    return tracker.takeConfirmed() !== null
  }
  assert.equal(confirms(1, 1, [3, 7]), false, 'a leaver and a newcomer')
  assert.equal(confirms(1, 1, [0]), true)
  assert.equal(confirms(2, 0, [3, 2]), false, 'the former committee')
  assert.equal(confirms(2, 2, [0, 1]), false, 'a configuration without a proof')
  committees.push([0, 1, 5, 7])
  assert.equal(tracker.takeConfirmed()?.configuration, 2)
})

test('one validator of four says that a block committed: that confirms nothing', () => {
  const tracker = new ConfirmationTracker(fixed(4), 0)
  const event = eventOf({ orders: { a: 0 } })
  tracker.reportEvent(2, 0, bytesOf(event))
  tracker.reportDigest(2, 1, digestOf(event))
  tracker.reportEvent(2, 0, bytesOf(event))
  assert.equal(tracker.takeConfirmed(), null)
  tracker.reportDigest(3, 1, digestOf(event))
  assert.deepEqual(tracker.takeConfirmed()?.height, 1)
})

test('f + 1 agree against a Byzantine validator that sent its whole event first', () => {
  const tracker = new ConfirmationTracker(fixed(4), 0)
  const lie = eventOf({ orders: { a: resultCode.ok } })
  const truth = eventOf({ orders: { a: resultCode.insufficient } })
  tracker.reportEvent(0, 0, bytesOf(lie))
  tracker.reportDigest(1, 1, digestOf(truth))
  tracker.reportDigest(2, 1, digestOf(truth))
  assert.equal(tracker.takeConfirmed(), null, 'the true bytes are still missing')
  assert.deepEqual(tracker.missing(), { height: 1, agreeing: [1, 2] })
  tracker.reportEvent(1, 0, bytesOf(truth))
  assert.equal(tracker.takeConfirmed()?.batches[0]?.results[0], resultCode.insufficient)
})

test('seven validators need three reports, and a contradiction by one of them counts once', () => {
  const tracker = new ConfirmationTracker(fixed(7), 0)
  const event = eventOf({})
  tracker.reportEvent(0, 0, bytesOf(event))
  tracker.reportDigest(1, 1, 'ff')
  tracker.reportDigest(1, 1, digestOf(event))
  assert.equal(tracker.takeConfirmed(), null)
  assert.deepEqual([...tracker.contradictions], [1])
  tracker.reportDigest(2, 1, digestOf(event))
  assert.equal(tracker.takeConfirmed(), null)
  tracker.reportDigest(3, 1, digestOf(event))
  assert.equal(tracker.takeConfirmed()?.height, 1)
})

test('a gap in the heights holds up what is above it', () => {
  const tracker = new ConfirmationTracker(fixed(4), 4)
  for (const height of [6, 7]) {
    const event = eventOf({ height })
    tracker.reportEvent(0, 0, bytesOf(event))
    tracker.reportDigest(1, height, digestOf(event))
  }
  assert.equal(tracker.takeConfirmed(), null)
  assert.equal(tracker.highestAgreed, 7)
  assert.deepEqual(tracker.missing(), { height: 5, agreeing: [] })
  const event = eventOf({ height: 5 })
  tracker.reportEvent(2, 0, bytesOf(event))
  tracker.reportEvent(3, 0, bytesOf(event))
  assert.deepEqual(
    [5, 6, 7].map(() => tracker.takeConfirmed()?.height),
    [5, 6, 7],
  )
  assert.equal(tracker.height, 7)
})

test('reports for heights far above the confirmed one are not stored', () => {
  const tracker = new ConfirmationTracker(fixed(4), 0)
  for (let height = 1_000; height < 3_000; height++) tracker.reportDigest(0, height, 'ff')
  assert.equal(tracker.highestAgreed, 0)
  for (const height of [1_024, 1_025]) tracker.reportDigest(1, height, 'ff')
  assert.equal(tracker.highestAgreed, 1_024, 'no report above it was kept')
  assert.deepEqual(tracker.missing(), { height: 1, agreeing: [] })
  assert.equal(tracker.reportEvent(0, 1, bytesOf(eventOf({}))), null, 'an event of another shard')
  assert.equal(tracker.reportEvent(0, 0, new Uint8Array(5)), null, 'no event at all')
})

test('a transfer inside a shard is committed with its debit', () => {
  const fixture = new Fixture()
  fixture.send('a')
  fixture.counter.onEvent(eventOf({ orders: { a: resultCode.ok } }))
  assert.deepEqual(fixture.statusesInWords(), ['a committed'])
  assert.deepEqual(fixture.nonces, ['a spent'])
  assert.equal(fixture.flight.count, 0)
})

test('a cross-shard transfer is committed when the last credit arrived, debit or credit first', () => {
  const fixture = new Fixture()
  fixture.send('a', { credits: 1 })
  fixture.send('b', { credits: 1 })
  fixture.counter.onEvent(eventOf({ orders: { a: resultCode.ok } }))
  assert.deepEqual(fixture.nonces, ['a spent'], 'the nonce is free before the credit')
  fixture.counter.onEvent(eventOf({ shard: 1, credits: ['b'] }))
  assert.deepEqual(fixture.statusesInWords(), [])
  fixture.counter.onEvent(eventOf({ shard: 1, height: 2, credits: ['a'] }))
  fixture.counter.onEvent(eventOf({ height: 2, orders: { b: resultCode.ok } }))
  assert.deepEqual(fixture.statusesInWords(), ['a committed', 'b committed'])
})

test('a transfer keeps the times of its two blocks, and of the confirmation of the first', () => {
  const fixture = new Fixture()
  fixture.send('a', { credits: 1 })
  fixture.counter.onEvent(eventOf({ orders: { a: resultCode.ok } }), 100, 60)
  fixture.counter.onEvent(eventOf({ height: 2, orders: { a: resultCode.stale } }), 200, 60)
  fixture.counter.onEvent(eventOf({ shard: 1, credits: ['a'] }), 300, 70)
  assert.deepEqual(fixture.flight.legEndsOf(0), { proposedMs: 40, executedMs: 100, relayedMs: 230 })
})

test('a debit whose credit never arrives is lost, not committed', () => {
  const fixture = new Fixture()
  fixture.send('a', { credits: 1 })
  fixture.counter.onEvent(eventOf({ orders: { a: resultCode.ok } }))
  fixture.counter.expire([500, 500])
  assert.deepEqual(fixture.statusesInWords(), [], 'what was debited cannot expire')
  fixture.counter.close(() => true)
  assert.deepEqual(fixture.statusesInWords(), ['a lost'])
})

test('the same bytes in two batches: the stale duplicate changes nothing', () => {
  const fixture = new Fixture()
  fixture.send('a')
  fixture.counter.onEvent(eventOf({ orders: { a: resultCode.ok } }))
  fixture.counter.onEvent(eventOf({ height: 2, orders: { a: resultCode.stale } }))
  assert.deepEqual(fixture.statusesInWords(), ['a committed'])
})

test('the stale duplicate of a cross-shard transfer on its way changes nothing either', () => {
  const fixture = new Fixture()
  fixture.send('a', { credits: 1 })
  fixture.counter.onEvent(eventOf({ orders: { a: resultCode.ok } }))
  fixture.counter.onEvent(eventOf({ height: 2, orders: { a: resultCode.stale } }))
  fixture.counter.onEvent(eventOf({ shard: 1, credits: ['a'] }))
  assert.deepEqual(fixture.statusesInWords(), ['a committed'])
  assert.deepEqual(fixture.nonces, ['a spent'])
})

test('each result that is not OK fails with its code, and only some of them use the nonce', () => {
  const fixture = new Fixture()
  for (const name of ['stale', 'poor', 'busy', 'late']) fixture.send(name)
  const { stale, insufficient, busy, expired } = resultCode
  fixture.counter.onEvent(eventOf({ orders: { stale, poor: insufficient, busy, late: expired } }))
  assert.deepEqual(fixture.statusesInWords(), [
    'stale failed STALE',
    'poor failed INSUFFICIENT',
    'busy failed BUSY',
    'late failed EXPIRED',
  ])
  assert.deepEqual(fixture.nonces, ['stale spent', 'poor spent', 'busy spent', 'late free'])
})

test('a transaction that was AHEAD may still commit in a later block, and fails if it expires first', () => {
  const fixture = new Fixture()
  fixture.send('a', { validUntil: 5 })
  fixture.send('b', { validUntil: 5 })
  fixture.counter.onEvent(eventOf({ orders: { a: resultCode.ahead, b: resultCode.ahead } }))
  assert.deepEqual(fixture.statusesInWords(), [])
  fixture.counter.onEvent(eventOf({ height: 2, orders: { a: resultCode.ok } }))
  fixture.counter.expire([6])
  assert.deepEqual(fixture.statusesInWords(), ['a committed', 'b failed AHEAD'])
})

test('expired needs a confirmed block above validUntil: at it, the transaction may still come', () => {
  const fixture = new Fixture()
  fixture.send('a', { validUntil: 10 })
  fixture.counter.expire([10])
  assert.deepEqual(fixture.statusesInWords(), [])
  fixture.counter.expire([11])
  assert.deepEqual(fixture.statusesInWords(), ['a expired'])
  assert.deepEqual(fixture.nonces, ['a free'])
})

test('the heights of another shard expire nothing', () => {
  const fixture = new Fixture()
  fixture.send('a', { validUntil: 10, shard: 1 })
  fixture.counter.expire([99, 10])
  assert.deepEqual(fixture.statusesInWords(), [])
})

test('an order from another shard than the payer’s, or a credit from the payer’s, is ignored', () => {
  const fixture = new Fixture()
  fixture.send('a', { credits: 1 })
  fixture.counter.onEvent(eventOf({ shard: 1, orders: { a: resultCode.ok } }))
  fixture.counter.onEvent(eventOf({ shard: 1, credits: ['a'], from: 2 }))
  fixture.counter.onEvent(eventOf({ shard: 0, orders: { a: resultCode.ok } }))
  assert.deepEqual(fixture.statusesInWords(), [])
  fixture.counter.onEvent(eventOf({ shard: 1, credits: ['a'] }))
  assert.deepEqual(fixture.statusesInWords(), ['a committed'])
})

test('what has no final status at the end is lost, each once', () => {
  const fixture = new Fixture()
  fixture.send('a')
  fixture.send('b', { credits: 1 })
  fixture.counter.close(() => true)
  fixture.counter.close(() => true)
  assert.deepEqual(fixture.statusesInWords(), ['a lost', 'b lost'])
})

function decided(name: string, code: keyof typeof decisionCode, shard = 0): CommitEvent {
  const decision = { deal: new Uint8Array(32), tag: tag(name), code: decisionCode[code] }
  return { ...eventOf({ shard }), decisions: [decision] }
}

const LOCKED = eventOf({ orders: { deal: resultCode.locked } })
const PAID = eventOf({ shard: 1, credits: ['deal'], from: 0 })

test('a deal commits with the last of lock, decision and credit, in any order of shards', () => {
  const settled = decided('deal', 'settled')
  const orders = [
    [LOCKED, settled, PAID],
    [LOCKED, PAID, settled],
    [PAID, LOCKED, settled],
  ]
  for (const events of orders) {
    const fixture = new Fixture()
    fixture.sendDeal('deal')
    for (const event of events) {
      assert.deepEqual(fixture.statusesInWords(), [])
      fixture.counter.onEvent(event)
    }
    assert.deepEqual(fixture.statusesInWords(), ['deal committed'])
  }
})

test('money that arrives under the tag of a deal that is not settled is no credit', () => {
  const fixture = new Fixture()
  fixture.sendDeal('deal')
  for (const event of [LOCKED, PAID, decided('deal', 'settled', 1), decided('deal', 'timedOut')])
    fixture.counter.onEvent(event)
  assert.deepEqual(fixture.statusesInWords(), ['deal failed TIMED_OUT'])
})

test('a deal whose second lock lost its nonce to another client does not count as timed out', () => {
  const fixture = new Fixture()
  fixture.sendDeal('deal')
  fixture.counter.onEvent(LOCKED)
  const orders = { theirs: resultCode.ok, second: resultCode.stale }
  fixture.counter.onEvent(eventOf({ shard: 1, orders }))
  fixture.counter.onEvent(decided('deal', 'timedOut'))
  assert.equal(fixture.statusesInWords().at(-1), 'deal failed DISPLACED')
})

test('a deal without a decision is lost, or fails with the code of its failed lock', () => {
  const ends = [
    [resultCode.locked, 'deal lost'],
    [resultCode.busy, 'deal failed BUSY'],
  ] as const
  for (const [code, status] of ends) {
    const fixture = new Fixture()
    fixture.sendDeal('deal')
    fixture.counter.onEvent(LOCKED)
    fixture.counter.onEvent(eventOf({ shard: 1, orders: { second: code } }))
    assert.equal(fixture.flight.openCount, 1)
    fixture.counter.close(() => true)
    assert.equal(fixture.statusesInWords().at(-1), status)
    assert.deepEqual(fixture.nonces, ['deal spent', 'second spent'])
  }
})
