import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Relay, type RelayOrder } from '../../src/crossshard/relay.ts'
import { ZERO_HASH } from '../../src/primitives/hash.ts'
import { Random } from '../../src/primitives/random.ts'
import {
  genesisLedger,
  headerOf,
  EMPTY_CERTIFICATE as certificate,
} from '../ledger/support/world.ts'

const TIMES = { resendFirstMs: 3_000, resendMaxMs: 12_000, acknowledgeMs: 1_000 }
const firstHeader = headerOf(genesisLedger(0, 2), 1)

type Sent = RelayOrder & { readonly by: number }

/** The relays of shard 0. All its pairs are in the same state. */
class Relays {
  readonly #relays: readonly Relay[]
  readonly #shards: number
  readonly #random = new Random(1, 'lateness')
  #height = 0

  constructor(shards: number, size: number) {
    const committeeSizes = Array.from({ length: shards }, () => size)
    const parameters = { shard: 0, committeeSizes, outboxWindow: 16_384, ...TIMES }
    this.#shards = shards
    this.#relays = Array.from(
      { length: size },
      (_, validator) => new Relay({ ...parameters, validator }),
    )
  }

  commit(
    nowMs: number,
    { outSequence = 0, inNext = 0, timeMs = 1e12 + nowMs, lateMaxMs = 0 },
  ): Sent[] {
    const executed = { ...firstHeader.executed, height: ++this.#height }
    const header = { ...firstHeader, height: this.#height + 1, timeMs, executed }
    const totals = { totalOut: 0, totalIn: 0, acknowledged: 0 }
    const pair = { accumulator: ZERO_HASH, outSequence, inNext, ...totals }
    const pairs = Array.from({ length: this.#shards }, () => pair)
    return this.ask((relay) =>
      relay.onCommitted({
        header,
        certificate,
        pairs,
        nowMs: nowMs + this.#random.float() * lateMaxMs,
      }),
    )
  }

  ask(question: (relay: Relay) => RelayOrder[]): Sent[] {
    return this.#relays.flatMap((relay, by) => question(relay).map((order) => ({ ...order, by })))
  }
}

const receiversOf = (sent: readonly Sent[]) => new Set(sent.flatMap(({ validators }) => validators))

test('three members of a large committee push a bundle, all to the same two', () => {
  for (const size of [17, 18, 19, 370]) {
    const relays = new Relays(2, size)
    for (let outSequence = 1; outSequence <= 30; outSequence++) {
      const sent = relays.commit(outSequence, { outSequence })
      assert.equal(sent.length, 3)
      assert.equal(receiversOf(sent).size, 2)
    }
  }
})

test('a bundle gets past f neighbours that are dead on both sides, at the first attempt', () => {
  const relays = new Relays(2, 40)
  const isAlive = (seat: number) => seat >= 13
  for (let outSequence = 1; outSequence <= 100; outSequence++) {
    const sent = relays.commit(outSequence, { outSequence })
    assert(sent.some(({ by, validators }) => isAlive(by) && validators.some(isAlive)))
  }
})

test('each attempt has other senders and receivers, and so has the answer to a repetition', () => {
  const relays = new Relays(2, 20)
  relays.commit(0, { outSequence: 5, inNext: 5 })
  const sent = Array.from({ length: 60 }, (_, attempt) =>
    relays.ask((relay) => relay.onTick((attempt + 1) * TIMES.resendMaxMs)),
  ).flat()
  assert.equal(new Set(sent.map(({ by }) => by)).size, 20)
  assert.equal(receiversOf(sent).size, 20)
  assert(receiversOf(relays.ask((relay) => relay.onRepeated(1, 1e6))).size > 6)
})

/** Blocks every 100 ms for 20 s in a network of 50 shards: how many bundles each block sends. */
function bundlesByBlock(stateAt: (block: number) => Parameters<Relays['commit']>[1]): number[] {
  const relays = new Relays(50, 4)
  relays.commit(0, stateAt(0))
  return Array.from({ length: 200 }, (_, at) => {
    const nowMs = (at + 1) * 100
    const sent = relays.commit(nowMs, stateAt(at + 1))
    return new Set(sent.map(({ destination }) => destination)).size
  })
}

const sumOf = (counts: readonly number[]) => counts.reduce((sum, count) => sum + count)

test('with many shards a pair gets one bundle in each period, spread evenly over the blocks', () => {
  for (const field of ['outSequence', 'inNext']) {
    const counts = bundlesByBlock((block) => ({ [field]: block }))
    assert(Math.abs(sumOf(counts) - 49 * 8) <= 49, `${field}: ${sumOf(counts)} bundles`)
    assert(Math.max(...counts) <= 3)
  }
})

test('a pair whose outbox would fill its window is relayed without pacing', () => {
  const counts = bundlesByBlock((block) => ({ outSequence: block < 30 ? 0 : 2_048 }))
  assert.equal(counts[29], 49)
})

test('bundles go on while the times of headers stand still', () => {
  const counts = bundlesByBlock((block) => ({ outSequence: block, timeMs: 1e12 + block }))
  assert(sumOf(counts) >= 49 * 4, `${sumOf(counts)} bundles`)
})

test('bundles delayed by pacing are sent on a tick, without waiting for the next block', () => {
  for (const field of ['outSequence', 'inNext']) {
    const relays = new Relays(9, 4)
    const destinationsOf = (sent: Sent[]) => sent.map(({ destination }) => destination)
    relays.commit(10_000, {})
    const atOnce = destinationsOf(relays.commit(10_020, { [field]: 1 }))
    assert(new Set(atOnce).size <= 1)
    assert.deepEqual(destinationsOf(relays.ask((relay) => relay.onTick(10_500))), [])
    const later = destinationsOf(relays.ask((relay) => relay.onTick(11_000)))
    assert.equal(new Set([...atOnce, ...later]).size, 8, field)
    assert.deepEqual(destinationsOf(relays.ask((relay) => relay.onTick(12_500))), [])
  }
})

test('a Byzantine member that lets one message pass at a time does not hold off the resend', () => {
  const relays = new Relays(2, 40)
  // Its three senders or its two receivers are faulty.
  relays.commit(0, { outSequence: 1_000 })
  const resent = Array.from({ length: 24 }, (_, at) =>
    relays.ask((relay) => {
      const orders = relay.onTick((at + 1) * 2_500)
      relay.onAcknowledged(1, at + 1)
      return orders
    }),
  ).flat()
  assert(resent.length >= 3 * 4, `${resent.length} pushes in a minute`)
  assert(receiversOf(resent).size > 4)
})

test('senders leave no gap while the times of headers stand still', () => {
  const relays = new Relays(9, 40)
  const isSent = Array.from({ length: 600 }, () => false)
  for (let block = 1; block <= isSent.length; block++) {
    const state = { outSequence: block, timeMs: 1e12 + block, lateMaxMs: 60 }
    for (const { destination, first } of relays.commit(10_000 + block * 100, state))
      if (destination === 1) isSent.fill(true, first, block)
  }
  assert.equal(isSent.slice(0, -20).filter((is) => !is).length, 0)
})
