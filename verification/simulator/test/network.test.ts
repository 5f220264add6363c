import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Seat, seatName } from '@shardnet/protocol/wire'
import { FaultCounts } from '../src/faults/fault-counts.ts'
import { drawShardPartition } from '../src/faults/partition.ts'
import { EventQueue } from '@shardnet/protocol/memory'
import { Frame } from '../src/world/frame.ts'
import { CUT, LinkFault, linksBetween } from '../src/world/link-fault.ts'
import { HEALTHY_NETWORK } from '../src/world/network-plan.ts'
import { Network } from '../src/world/network.ts'
import { Random } from '@shardnet/protocol/primitives'

const [a, b, c]: Seat[] = [0, 1, 2].map((validator) => ({ shard: 0, validator }))
assert.ok(a && b && c)

function createNetwork() {
  const queue = new EventQueue()
  const counts = new FaultCounts()
  const arrived: string[] = []
  const network = new Network({
    plan: HEALTHY_NETWORK,
    queue,
    random: new Random(1, 'network'),
    counts,
    shards: 2,
    size: 4,
    deliver: (from, to) => arrived.push(`${seatName(from)} -> ${seatName(to)}`),
  })
  const send = (from: Seat, to: Seat) => {
    network.send(from, to, new Frame(Uint8Array.of(1), true))
    while (queue.runNext(queue.nowMs + 10_000));
    return arrived.splice(0).length
  }
  return { network, counts, send, queue }
}

test('a link fault is counted once, when it first affects a message', () => {
  const { network, counts, send } = createNetwork()
  const fault = new LinkFault('partition', [
    [a, b],
    [b, a],
  ])
  network.impose(fault)
  assert.equal(send(a, c), 1)
  assert.deepEqual(counts.entries(), {})
  assert.equal(send(a, b) + send(b, a), 0)
  assert.deepEqual(counts.entries(), { 'cut message': 2, partition: 1 })
  network.lift(fault)
  assert.equal(send(a, b), 1)
})

test('of several faults on a link, only the worst applies and is counted', () => {
  const { network, counts, send } = createNetwork()
  const slow = new LinkFault('slow', [[a, b]], 10)
  const cut = new LinkFault('cut', [[a, b]], CUT)
  network.impose(slow)
  network.impose(cut)
  assert.equal(send(a, b), 0)
  assert.deepEqual(counts.entries(), { 'cut message': 1, cut: 1 })
  network.lift(cut)
  assert.equal(send(a, b), 1)
  assert.deepEqual(counts.entries(), { 'cut message': 1, 'slow message': 1, cut: 1, slow: 1 })
})

test('heal restores all links except those of the exempted seats', () => {
  const { network, send } = createNetwork()
  network.impose(new LinkFault('all', [...linksBetween(a, [b, c]), ...linksBetween(b, [c])]))
  network.heal(HEALTHY_NETWORK, (seat) => seatName(seat) === seatName(a))
  assert.equal(send(a, b) + send(b, a) + send(a, c) + send(c, a), 0)
  assert.equal(send(b, c) + send(c, b), 2)
  network.heal(HEALTHY_NETWORK, () => false)
  assert.equal(send(a, b) + send(c, a), 2)
})

test('a shard partition cuts both directions, one direction, or all but one relay', () => {
  const seatsOf = (shard: number) => [0, 1, 2, 3].map((validator) => ({ shard, validator }))
  const linksOf = (shape: 'apart' | 'oneWay' | 'oneRelay') =>
    drawShardPartition(shape, seatsOf(0), seatsOf(1), new Random(2, 'shape'))
  assert.equal(linksOf('apart').length, 32)
  assert.ok(linksOf('oneWay').every(([from]) => from.shard === 0))
  const named = linksOf('oneRelay').flatMap(([from, to]) => [seatName(from), seatName(to)])
  const cut = new Set(named.filter((name) => name.startsWith('0/')))
  assert.equal(cut.size, 3)
  assert.equal(named.length, 2 * 24)
})
