import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Relay, type RelayOrder } from '../../src/crossshard/relay.ts'
import { ZERO_HASH } from '../../src/primitives/hash.ts'
import type { PairState } from '../../src/wire/import-bundle.ts'
import {
  genesisLedger,
  headerOf,
  EMPTY_CERTIFICATE as certificate,
} from '../ledger/support/world.ts'

const PARAMETERS = {
  shard: 0,
  committeeSizes: [7, 4],
  outboxWindow: 800,
  resendFirstMs: 1000,
  resendMaxMs: 8000,
  acknowledgeMs: 1000,
}
const source = genesisLedger(0, 2)

function pairOf(outSequence: number, inNext = 0): PairState {
  return { accumulator: ZERO_HASH, outSequence, inNext, totalOut: 0, totalIn: 0, acknowledged: 0 }
}

/** The seven validators of shard 0, which all see the same. */
class Committee {
  readonly relays = Array.from(
    { length: 7 },
    (_, validator) => new Relay({ ...PARAMETERS, validator }),
  )

  commit(height: number, pair: PairState, nowMs: number): Sent[] {
    const header = headerOf(source, height)
    return this.#all((relay) =>
      relay.onCommitted({ header, certificate, pairs: [null, pair], nowMs }),
    )
  }

  acknowledge(inNext: number): void {
    for (const relay of this.relays) relay.onAcknowledged(1, inNext)
  }

  hear(by: 'block' | 'push', nowMs: number): Sent[] {
    return this.#all((relay) => relay.onHeard(1, by, nowMs))
  }

  tick(nowMs: number): Sent[] {
    return this.#all((relay) => relay.onTick(nowMs))
  }

  #all(ask: (relay: Relay) => RelayOrder[]): Sent[] {
    return this.relays.flatMap((relay, validator) =>
      ask(relay).map((order) => ({ ...order, by: validator })),
    )
  }
}

type Sent = RelayOrder & { readonly by: number }

function sendersOf(sent: readonly Sent[]): number[] {
  return [...new Set(sent.map(({ by }) => by))].toSorted((a, b) => a - b)
}

test('new messages are pushed by f + 1 validators, each to two of the destination', () => {
  const sent = new Committee().commit(5, pairOf(10), 0)
  assert.equal(sendersOf(sent).length, 3)
  for (const order of sent) {
    assert.equal(order.destination, 1)
    assert.equal(order.header.executed.height, 5)
    assert.deepEqual([order.first, order.countMax], [0, 4096])
    assert.equal(new Set(order.validators).size, 2)
    assert.ok(order.validators.every((validator) => validator >= 0 && validator < 4))
  }
  assert.equal(
    new Set(sent.flatMap(({ validators }) => validators)).size,
    4,
    'together they reach everybody here',
  )
})

test('each message is pushed once while acknowledgements come, and bundles follow each other without a gap', () => {
  const committee = new Committee()
  let next = 0
  for (let height = 1; height < 40; height++) {
    const sent = committee.commit(height, pairOf(height * 5), height * 50)
    assert.equal(sendersOf(sent).length, 3)
    assert.ok(sent.every(({ first }) => first === next))
    next = height * 5
    assert.deepEqual(committee.tick(height * 50), [])
    if (height > 4) committee.acknowledge((height - 4) * 5)
  }
})

test('nothing is pushed without new messages, for an older header, or for a height not yet executed', () => {
  const committee = new Committee()
  committee.commit(5, pairOf(10), 0)
  assert.deepEqual(committee.commit(5, pairOf(20), 10), [])
  assert.deepEqual(committee.commit(4, pairOf(20), 10), [])
  assert.deepEqual(committee.commit(6, pairOf(10), 10), [])
  const header = headerOf(source, 9)
  for (const relay of committee.relays) {
    assert.deepEqual(relay.onCommitted({ header, certificate, pairs: null, nowMs: 20 }), [])
  }
})

test('without an acknowledgement other validators push again after 1, 2, 4, 8 and 8 seconds, with the newest header', () => {
  const committee = new Committee()
  const senders = [sendersOf(committee.commit(5, pairOf(10), 0))]
  committee.commit(6, pairOf(10), 500)
  let nowMs = 0
  for (const waitMs of [1000, 2000, 4000, 8000, 8000]) {
    assert.deepEqual(committee.tick(nowMs + waitMs - 1), [])
    nowMs += waitMs
    const sent = committee.tick(nowMs)
    assert.ok(sent.every((order) => order.first === 0 && order.header.executed.height === 6))
    senders.push(sendersOf(sent))
  }
  assert.ok(senders.every((set) => set.length === 3))
  assert.deepEqual(
    new Set(senders.slice(0, 3).flat()).size,
    7,
    'three turns of three reach all seven',
  )
})

test('an acknowledgement moves the range and restarts the wait', () => {
  const committee = new Committee()
  committee.commit(5, pairOf(10), 0)
  committee.tick(900)
  committee.acknowledge(4)
  assert.deepEqual(committee.tick(1500), [])
  assert.deepEqual(
    committee.tick(1900).map(({ first }) => first),
    [4, 4, 4],
  )
  committee.acknowledge(10)
  assert.deepEqual(committee.tick(60_000), [])
  committee.acknowledge(3)
  assert.deepEqual(committee.tick(60_001), [])
})

test('acknowledgements of one message at a time put off a resend for a bounded time', () => {
  const committee = new Committee()
  committee.commit(5, pairOf(700), 0)
  const resendsMs: number[] = []
  for (let nowMs = 500; nowMs <= 20_000; nowMs += 500) {
    if (committee.tick(nowMs).length > 0) resendsMs.push(nowMs)
    committee.acknowledge(nowMs / 500)
  }
  assert.deepEqual(resendsMs, [8_000, 16_000])
})

test('a long outbox is pushed as several bundles that follow each other', () => {
  const sent = new Committee()
    .commit(5, pairOf(10_000), 0)
    .filter((order, _, all) => order.by === all[0]?.by)
  assert.deepEqual(
    sent.map(({ first }) => first),
    [0, 4096, 8192],
  )
})

test('imports are acknowledged within a second, at once after an eighth of the window, and only when new', () => {
  const committee = new Committee()
  const early = committee.commit(3, pairOf(0, 5), 200)
  assert.deepEqual(early, [])
  assert.deepEqual(committee.tick(999), [])
  const reports = committee.tick(1000)
  assert.equal(sendersOf(reports).length, 3)
  assert.ok(reports.every((order) => order.countMax === 0 && order.first === 0))
  assert.deepEqual(committee.tick(9000), [])
  assert.deepEqual(committee.commit(4, pairOf(0, 5), 9100), [])
  assert.equal(sendersOf(committee.commit(5, pairOf(0, 6), 9200)).length, 3)
  assert.deepEqual(committee.commit(6, pairOf(0, 105), 9300), [])
  assert.equal(sendersOf(committee.commit(7, pairOf(0, 106), 9400)).length, 3)
})

test('a bundle with messages carries the acknowledgement, so none is sent separately', () => {
  const committee = new Committee()
  committee.commit(3, pairOf(4, 5), 2000)
  committee.acknowledge(4)
  assert.deepEqual(committee.tick(60_000), [])
})

test('an acknowledgement is the empty range behind all that its header shows', () => {
  const committee = new Committee()
  committee.commit(3, pairOf(4, 5), 2000)
  const reports = committee.commit(4, pairOf(4, 500), 2100)
  assert.ok(
    reports.length > 0 && reports.every(({ first, countMax }) => first === 4 && countMax === 0),
  )
})

test('a relay answers an already imported bundle with an empty acknowledgement, at most once a second', () => {
  const committee = new Committee()
  committee.commit(3, pairOf(8, 5), 5000)
  const [relay] = committee.relays
  const answer = relay?.onRepeated(1, 6100) ?? []
  assert.deepEqual(
    answer.map(({ first, countMax }) => [first, countMax]),
    [[8, 0]],
  )
  assert.deepEqual(relay?.onRepeated(1, 6200), [])
  assert.equal(relay?.onRepeated(1, 7100).length, 1)
  assert.deepEqual(relay?.onRepeated(9, 9200), [])
})

test('overdue messages are sent again when a silent shard is heard, at most once in a timeout', () => {
  for (const [by, senders] of [
    ['block', 3],
    ['push', 7],
  ] as const) {
    const committee = new Committee()
    committee.commit(3, pairOf(8), 5_000)
    assert.deepEqual(committee.hear(by, 5_500), [], 'nothing is overdue')
    for (const atMs of [6_000, 8_000, 12_000]) committee.tick(atMs)
    const sent = committee.hear(by, 13_000)
    assert.equal(sendersOf(sent).length, senders)
    assert.ok(sent.every(({ first, countMax }) => first === 0 && countMax > 0))
    for (let atMs = 13_100; atMs < 20_000; atMs += 900)
      assert.deepEqual(committee.hear(by, atMs), [], 'the shard is not silent')
    assert.equal(sendersOf(committee.tick(20_000)).length, 3, 'the timer was not postponed')
    committee.acknowledge(8)
    assert.deepEqual(committee.hear(by, 30_000), [], 'nothing waits')
  }
})

test('validators that saw certificates of different blocks still agree on whose turn it is', () => {
  const some = new Committee()
  const others = new Committee()
  some.commit(4, pairOf(0), 0)
  const a = sendersOf(some.commit(6, pairOf(9), 10))
  const b = sendersOf(others.commit(5, pairOf(9), 10))
  assert.deepEqual(a, b)
})

test('a long outbox has at most four unacknowledged bundles in flight', () => {
  const committee = new Committee()
  const long = pairOf(500_000)
  const bundlesOf = (sent: readonly Sent[]) => [...new Set(sent.map(({ first }) => first / 4096))]
  assert.deepEqual(bundlesOf(committee.commit(1, long, 0)), [0, 1, 2, 3])
  assert.deepEqual(committee.commit(2, long, 1), [])
  assert.deepEqual(bundlesOf(committee.tick(1000)), [0, 1, 2, 3])
  committee.acknowledge(2 * 4096)
  assert.deepEqual(bundlesOf(committee.commit(3, long, 1001)), [4, 5])
})

test('among many shards a few messages wait for the pace, and a large bundle does not', () => {
  const pushesOf = (messages: number, shards = 16) =>
    [0, 1, 2, 3].flatMap((validator) => {
      const committeeSizes = Array.from({ length: shards }, () => 4)
      const relay = new Relay({ ...PARAMETERS, outboxWindow: 16_384, committeeSizes, validator })
      const commit = (height: number, pair: PairState) => {
        const header = { ...headerOf(source, height), timeMs: 10 * height }
        return relay.onCommitted({ header, certificate, pairs: [null, pair], nowMs: 10 * height })
      }
      commit(2, pairOf(0))
      return commit(3, pairOf(messages))
    }).length
  assert.deepEqual([pushesOf(127), pushesOf(128)], [0, 2])
  assert.deepEqual([pushesOf(511, 64), pushesOf(512, 64)], [0, 2])
})
