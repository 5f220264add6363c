import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ReplicaOptions } from '../../src/consensus/parameters.ts'
import type { Hash } from '../../src/primitives/hash.ts'
import { Random } from '../../src/primitives/random.ts'
import { Cluster } from './cluster.ts'
import { NEIGHBOUR, Neighbour } from './neighbour.ts'

class SleepingCluster extends Cluster {
  override optionsOf(self: number): ReplicaOptions {
    const options = super.optionsOf(self)
    return { ...options, timing: { ...options.timing, sleepMs: 8_000 } }
  }
}

/** A shard that has slept for two seconds, and the seats from its next proposer on. */
function asleep(size = 4) {
  const cluster = new SleepingCluster(size, 1, [NEIGHBOUR])
  const { replica } = cluster.machine(0)
  msUntil(cluster, () => replica.sleep.stateIn(replica.view) === 'asleep')
  cluster.run(2_000)
  const { view } = replica
  return { cluster, seat: (after: number) => (view + after) % size }
}

function msUntil(cluster: Cluster, isDone: () => boolean): number {
  const { nowMs } = cluster
  while (!isDone()) {
    assert(cluster.nowMs < nowMs + 60_000, 'it did not happen')
    cluster.run(10)
  }
  return cluster.nowMs - nowMs
}

function msUntilBlock(cluster: Cluster): number {
  const height = cluster.checkAgreement()
  return msUntil(cluster, () => cluster.checkAgreement() > height)
}

function msUntilOrdered(cluster: Cluster, author: number): number {
  assert(cluster.pack(author, 'after a sleep'))
  const { replica } = cluster.machine(author)
  return msUntil(cluster, () => replica.finalOrdering.lastSequence[author] === 1)
}

function assertNoSkip({ machines }: Cluster): void {
  for (const { notes } of machines) assert(!notes.includes('skipped'))
}

for (const size of [4, 7]) {
  test(`a sleeping shard of ${size} makes a block every nine seconds, and sends nothing else`, () => {
    const { cluster } = asleep(size)
    msUntilBlock(cluster)
    for (let block = 0; block < 3; block++) {
      cluster.run(100)
      cluster.tamper = (_from, _to, { kind }) => assert.fail(`a ${kind} during the sleep`)
      cluster.run(8_800)
      cluster.tamper = (_from, _to, message) => [message]
      assert(msUntilBlock(cluster) < 200)
    }
    assertNoSkip(cluster)
  })

  test(`a sleeping shard of ${size} orders a batch at once, or in a view timeout if its proposer is dead`, () => {
    const healthy = asleep(size)
    assert(msUntilOrdered(healthy.cluster, healthy.seat(2)) < 100)
    const { cluster, seat } = asleep(size)
    cluster.kill(seat(0))
    assert(msUntilOrdered(cluster, seat(2)) < 2_100)
  })

  test(`dead proposers of ${size} do not lengthen the view timeout while others had no work`, () => {
    const { cluster, seat } = asleep(size)
    const random = new Random(size, 'pauses')
    const dead = Math.trunc((size - 1) / 3)
    for (let after = 0; after < dead; after++) cluster.kill(seat(after))
    const { replica } = cluster.machine(seat(dead))
    for (let sequence = 1; sequence <= 30; sequence++) {
      assert(cluster.pack(seat(dead), `batch ${sequence}`))
      msUntil(cluster, () => replica.finalOrdering.lastSequence[seat(dead)] === sequence)
      assert((replica.proposerStats.usualMs ?? 0) < 500)
      cluster.run(random.pick([10, 200, 1_500, 9_500]))
    }
  })
}

test('a bundle wakes a shard', () => {
  const { cluster, seat } = asleep()
  const bundle = new Neighbour(cluster.optionsOf(0).networkId, 5).bundle({ count: 5 })
  cluster.feed(seat(1), { kind: 'foreignImport', from: 0, bundle })
  assert(msUntilBlock(cluster) < 100)
})

test('with a dead member a sleeping shard is never more than eleven seconds without a block', () => {
  const { cluster, seat } = asleep()
  cluster.kill(seat(1))
  for (let block = 0; block < 12; block++) assert(msUntilBlock(cluster) < 11_100)
})

test('a client that waits at one member gets a block within the idle interval, whenever it asks', () => {
  const { cluster } = asleep()
  for (const afterMs of [0, 3_000, 7_990, 8_500, 8_990]) {
    msUntilBlock(cluster)
    cluster.run(afterMs)
    cluster.feed(2, { kind: 'awaited' })
    assert(msUntilBlock(cluster) < 1_100, `after ${afterMs} ms`)
  }
  assertNoSkip(cluster)
})

test('a lost wake-up message to the proposer is resent before the view times out', () => {
  const { cluster, seat } = asleep()
  cluster.connected = () => false
  cluster.feed(seat(1), { kind: 'awaited' })
  cluster.connected = () => true
  assert(msUntilBlock(cluster) < 1_500)
})

test('a member that wakes everybody but the proposer causes no skipped view', () => {
  const { cluster, seat } = asleep()
  const message = { kind: 'awake', view: cluster.machine(0).replica.view } as const
  for (const to of [1, 2]) cluster.feed(seat(to), { kind: 'message', from: seat(3), message })
  assert(msUntilBlock(cluster) < 1_100)
  assertNoSkip(cluster)
})

test('an open escrow keeps the blocks coming', () => {
  const { cluster } = asleep()
  for (const machine of cluster.machines) {
    const feed = machine.feed.bind(machine)
    machine.feed = (input) =>
      feed(input.kind === 'executed' ? { ...input, hasDeadlines: true } : input)
  }
  msUntilBlock(cluster)
  for (let block = 0; block < 5; block++) assert(msUntilBlock(cluster) < 1_100)
})

test('what the last deadline puts into an outbox is shown before the shard sleeps', () => {
  const { cluster } = asleep()
  const deadline = cluster.checkAgreement() + 3
  const outbox = 'ab'.repeat(32) as Hash
  for (const machine of cluster.machines) {
    const feed = machine.feed.bind(machine)
    machine.feed = (input) => {
      if (input.kind !== 'executed') return feed(input)
      const isOpen = input.height < deadline
      feed({
        ...input,
        hasDeadlines: isOpen,
        roots: { ...input.roots, ...(!isOpen && { outbox }) },
      })
    }
  }
  const { replica } = cluster.machine(0)
  msUntil(cluster, () => replica.tip.height === deadline)
  const isShown = () => replica.blocks.get(replica.tip.hash)?.executed.roots.outbox === outbox
  assert(msUntil(cluster, isShown) < 1_100)
  assert(msUntilBlock(cluster) + msUntilBlock(cluster) > 8_000)
})

test('a member that restarts catches up at once, and the shard sleeps again', () => {
  const { cluster, seat } = asleep()
  cluster.kill(seat(3))
  for (let block = 0; block < 2; block++) msUntilBlock(cluster)
  const { length } = cluster.machine(seat(0)).committed
  cluster.run(2_000)
  cluster.boot(seat(3))
  assert(msUntil(cluster, () => cluster.checkAgreement() >= length) < 100)
  cluster.run(5_000)
  msUntilBlock(cluster)
  assert(msUntilBlock(cluster) > 8_000)
  assertNoSkip(cluster)
})
