import assert from 'node:assert/strict'
import { test } from 'node:test'
import { REVEAL_BLOCKS_MAX } from '../../src/membership/draw.ts'
import { outboxMessageKind } from '../../src/wire/outbox-message.ts'
import { request } from './support/drain.ts'
import { DrawingShards, seedOf } from './support/drawing-shards.ts'
import { Shards } from './support/shards.ts'
import { seeded } from './support/world.ts'

const nextOf = (network: Shards) => network.ledgers.map(({ roots }) => roots.next)
const drawn = () => new DrawingShards().begin().fix().finish()

test('a draw begins by block time, and never in a closing block', () => {
  const network = new DrawingShards()
  network.idle(0, 10)
  network.execute(0, { isClosing: true })
  assert.deepEqual(network.progress, { kind: 'waiting', dueAtMs: 11_000 })
  assert.equal(network.execute(0, {}).drawProgress?.kind, 'drawing')
})

test('a draw takes the first f + 1 contributions of different members, and no seed before them', () => {
  const network = new DrawingShards().begin()
  network.contribute(1)
  network.reveal(1)
  for (const contributor of [1, 3, 2]) network.contribute(contributor)
  network.reveal(3, seedOf(0))
  assert.deepEqual(
    network.draw.contributions.map(({ contributor, seed }) => `${contributor} ${seed}`),
    ['1 null', '3 null'],
  )
})

test('the order of the reveals does not change the randomness', () => {
  const network = new DrawingShards().begin().fix()
  for (const contributor of [2, 1]) network.reveal(contributor)
  assert.equal(nextOf(network)[0]?.number, 1)
  assert.deepEqual(nextOf(network), nextOf(drawn()))
})

test('no draw begins until every shard has applied the configuration, and then only after half a period', () => {
  const network = drawn().apply([0, 1], 1)
  network.idle(0, 99)
  assert.deepEqual(network.progress, { kind: 'applying', waitsFor: [2] })
  network.apply([2], 1)
  assert.deepEqual(network.progress, { kind: 'waiting', dueAtMs: 105_000 })
  const [next] = nextOf(network)
  assert.deepEqual(nextOf(network), [next, next, next])
  assert.equal(network.supply, new DrawingShards().supply)
})

test('a contribution does not count for the next configuration', () => {
  const network = new DrawingShards().begin()
  const { context } = network.draw
  network.fix().finish().apply([0, 1, 2], 1).begin().contribute(1, context)
  assert.deepEqual(network.draw.contributions, [])
})

test('contributions that nobody can reveal are given up, and do not count for the next attempt', () => {
  const network = new DrawingShards().begin().fix()
  const { context } = network.draw
  network.idle(0, network.at(0).height + REVEAL_BLOCKS_MAX - 2)
  assert.equal(network.draw.contributions.length, 2)
  network.execute(0, {})
  network.contribute(1, context)
  assert.deepEqual(network.draw.contributions, [])
  assert.equal(nextOf(network.fix().finish())[0]?.number, 1)
})

test('a resharding is BUSY until the last report, but a cancel is not', () => {
  const network = drawn().apply([0, 1], 1)
  assert.deepEqual([request(network, 1, 2), request(network, 1, 0)], ['BUSY', 'OK'])
  assert.equal(request(network.apply([2], 1), 2, 2), 'OK')
})

test('stopping a shard pauses a draw without changing its randomness', () => {
  const network = new DrawingShards().begin().fix()
  assert.equal(request(network, 1, 2), 'OK')
  network.finish().idle(0, REVEAL_BLOCKS_MAX + 100)
  assert.equal(nextOf(network)[0], undefined)
  request(network, 1, 0)
  assert.deepEqual(nextOf(network.finish()), nextOf(drawn()))
})

test('a configuration goes through no outbox, and a report counts only for the newest one', () => {
  const network = drawn()
  assert.equal(network.at(0).unacknowledgedOf(1), 0)
  const fields = { index: 0, tag: new Uint8Array(8), nonce: 0, amount: 0, source: 1 }
  const body = { ...fields, kind: outboxMessageKind.report, from: seeded(''), to: seeded('') }
  const report = (deadline: number) => network.forge(1, 0, [{ ...body, deadline }]).drawProgress
  assert.deepEqual(report(2), { kind: 'applying', waitsFor: [0, 1, 2] })
  assert.deepEqual(report(1), { kind: 'applying', waitsFor: [0, 2] })
})

test('a ledger takes no configuration where committees are fixed', () => {
  const fixed = new Shards()
  assert.equal(fixed.execute(1, { next: nextOf(drawn())[0] }).roots.next, undefined)
  assert.equal(fixed.execute(0, {}).drawProgress, null)
  assert.deepEqual([fixed.at(0).cellCount, fixed.at(1).cellCount], [0, 0])
})

test('shards that are restored from a checkpoint after every block reach the same roots', () => {
  const [kept, restored] = [false, true].map((isRestoring) => {
    const network = Object.assign(new DrawingShards(), { isRestoring })
    for (const number of [1, 2]) network.begin().fix().finish().apply([1, 0, 2], number)
    return network.ledgers.map(({ roots }) => roots)
  })
  assert.equal(kept?.[2]?.next?.number, 2)
  assert.deepEqual(restored, kept)
})
