import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PUSHED_MESSAGES_MAX } from '../../src/consensus/rules/announce.ts'
import type { PeerMessage } from '../../src/wire/peer-message.ts'
import { Cluster, type Machine } from './cluster.ts'
import { NEIGHBOUR, Neighbour } from './neighbour.ts'

/** Counts the messages from now on, by kind. */
function countMessages(cluster: Cluster): (kind: PeerMessage['kind']) => number {
  const counts = new Map<string, number>()
  cluster.tamper = (_from, _to, message) => {
    counts.set(message.kind, (counts.get(message.kind) ?? 0) + 1)
    return [message]
  }
  return (kind) => counts.get(kind) ?? 0
}

function orderingOf({ replica }: Machine) {
  const ordering = replica.blocks.get(replica.tip.hash)?.ordering
  assert(ordering)
  return ordering
}

function assertOrdered(cluster: Cluster, author: number, sequence: number): void {
  for (const machine of cluster.machines.filter(({ isAlive }) => isAlive))
    assert.equal(orderingOf(machine).lastSequence[author], sequence)
  cluster.checkAgreement()
}

function withNeighbour(size: number, sent: number) {
  const cluster = new Cluster(size, 1, [NEIGHBOUR])
  cluster.run(100)
  return { cluster, neighbour: new Neighbour(cluster.optionsOf(0).networkId, sent) }
}

const SIZE = process.env['SHARDNET_EXHAUSTIVE'] === undefined ? 128 : 370

test(`a committee of ${SIZE} orders a batch with a few messages for each member`, (t) => {
  const cluster = new Cluster(SIZE, 1)
  const countOf = countMessages(cluster)
  const authors = [5, 64, 127]
  for (const author of authors) {
    cluster.run(30)
    assert(cluster.pack(author, `batch of ${author}`))
  }
  cluster.run(1_400)
  for (const author of authors) assertOrdered(cluster, author, 1)
  assert.equal(countOf('batch'), authors.length * (SIZE - 1))
  const acks = (countOf('batchAck') + countOf('acks')) / authors.length
  t.diagnostic(`${Math.round(acks)} messages with acknowledgements for each batch`)
  assert(acks <= 3 * SIZE, `${acks} messages`)
  const blocks = cluster.checkAgreement()
  for (const kind of ['vote', 'certificate'] as const)
    assert(
      countOf(kind) <= (blocks + 1) * 5 * SIZE,
      `${countOf(kind)} of ${kind}, ${blocks} blocks`,
    )
})

test('an idle large committee repeats nothing', () => {
  const cluster = new Cluster(20, 1)
  const countOf = countMessages(cluster)
  cluster.run(5_000)
  const blocks = cluster.checkAgreement()
  assert(blocks >= 4)
  assert(countOf('certificate') <= blocks * 4 * 20, `${countOf('certificate')} certificates`)
})

test('a batch that came too late for one proposer is named by the next, without a timer', () => {
  const cluster = new Cluster(20, 1)
  cluster.run(100)
  const { view } = cluster.machine(0).replica
  // Its proposer has work, and proposes before it hears of the second batch.
  cluster.tamper = (_from, to, message) =>
    message.kind === 'acks' && to === view % 20
      ? [{ ...message, batches: message.batches.filter(({ author }) => author !== 9) }]
      : [message]
  cluster.pack(8, 'early')
  cluster.pack(9, 'late')
  cluster.run(150)
  assertOrdered(cluster, 9, 1)
})

test('a batch that a skipped proposal named is named by the next proposer at once', () => {
  const cluster = new Cluster(20, 1)
  cluster.run(100)
  const { view } = cluster.machine(0).replica
  cluster.tamper = (_from, _to, message) =>
    message.kind === 'vote' && message.vote.kind === 'prepare' && message.vote.view === view
      ? []
      : [message]
  cluster.pack(9, 'named twice')
  while (cluster.machine(0).replica.view === view) cluster.run(10)
  cluster.run(100)
  assertOrdered(cluster, 9, 1)
})

test('a batch that reached nobody spreads from its author before the members have their turns', () => {
  const cluster = new Cluster(40, 1)
  cluster.run(100)
  cluster.connected = (from) => from !== 30
  cluster.pack(30, 'lost on its way')
  cluster.run(50)
  cluster.connected = () => true
  cluster.run(4_000)
  assertOrdered(cluster, 30, 1)
})

test('batches are ordered beside f dead members, after a fifth of all messages was lost', () => {
  const cluster = new Cluster(20, 2)
  for (const dead of [2, 3, 7, 11, 12, 19]) cluster.kill(dead)
  const calm = cluster.faults
  cluster.faults = { ...calm, dropRate: 0.2 }
  for (const author of [0, 5, 0, 5]) {
    assert(cluster.pack(author, `batch at ${cluster.nowMs}`))
    cluster.run(1_000)
  }
  cluster.faults = calm
  cluster.run(30_000)
  for (const author of [0, 5]) assertOrdered(cluster, author, 2)
})

for (const count of [PUSHED_MESSAGES_MAX, PUSHED_MESSAGES_MAX + 1]) {
  test(`a bundle of ${count} messages reaches a large committee through its first receivers`, () => {
    const { cluster, neighbour } = withNeighbour(40, count)
    const countOf = countMessages(cluster)
    const bundle = neighbour.bundle({ count })
    for (const receiver of [10, 30])
      cluster.feed(receiver, { kind: 'foreignImport', from: 0, bundle })
    cluster.run(150)
    for (const machine of cluster.machines) assert.equal(orderingOf(machine).inNext[1], count)
    const isPushed = count <= PUSHED_MESSAGES_MAX
    // A proposer fetches a bundle of which it hears first.
    assert(countOf('import') <= 41, `${countOf('import')} bundles`)
    assert(countOf('fetchImport') <= (isPushed ? 2 : 38))
    assert.equal(countOf('importAck'), isPushed ? 0 : 2 * 39)
    assert(countOf('acks') <= 2 * 40, `${countOf('acks')} messages with acknowledgements`)
  })
}

test('a small bundle reaches all members from either first receiver, one of which forwards it sooner', () => {
  const timesMs = [10, 30].map((receiver) => {
    const { cluster, neighbour } = withNeighbour(40, 5)
    const bundle = neighbour.bundle({ count: 5 })
    cluster.feed(receiver, { kind: 'foreignImport', from: 0, bundle })
    const isTaken = () => cluster.machines.every((machine) => orderingOf(machine).inNext[1] === 5)
    while (!isTaken() && cluster.nowMs < 5_000) cluster.run(50)
    assert(isTaken(), `from member ${receiver}`)
    return cluster.nowMs
  })
  assert(Math.min(...timesMs) <= 250 && Math.max(...timesMs) > 250, timesMs.join())
})

test('a proposer gets few messages from each member, however many batches they acknowledge', () => {
  const cluster = new Cluster(20, 1)
  cluster.run(100)
  const counts = new Map<string, number>()
  cluster.tamper = (from, to, message) => {
    const key = `${from} ${to}`
    if (message.kind === 'acks') counts.set(key, (counts.get(key) ?? 0) + 1)
    return [message]
  }
  for (let author = 0; author < 20; author++) {
    assert(cluster.pack(author, `batch of ${author}`))
    cluster.run(3)
  }
  cluster.run(200)
  for (let author = 0; author < 20; author++) assertOrdered(cluster, author, 1)
  assert(Math.max(...counts.values()) <= 3, `${Math.max(...counts.values())} messages`)
})

test('held acknowledgements leave with their timer, even if that is early by the clock', () => {
  const cluster = new Cluster(20, 1)
  cluster.run(100)
  const { replica } = cluster.machine(10)
  cluster.pack(8, 'sent at once')
  while (replica.heldAcks.dueAtMs <= replica.nowMs) cluster.run(1)
  cluster.pack(9, 'held')
  for (let ms = 0; ms < 100 && replica.heldAcks.isEmpty; ms++) cluster.run(1)
  assert(!replica.heldAcks.isEmpty)
  const countOf = countMessages(cluster)
  const sequence = [1, 2, 3].find((one) => replica.output.isCurrent('acks', one))
  assert(sequence !== undefined)
  cluster.feed(10, { kind: 'timer', name: 'acks', sequence })
  assert.deepEqual([replica.heldAcks.isEmpty, countOf('acks')], [true, 1])
})

test('a member that passes on the bundles of a Byzantine member is still heard', () => {
  const { cluster, neighbour } = withNeighbour(20, 10_000)
  const { replica } = cluster.machine(0)
  // Valid, and never next: more of them than a table holds, each of them three times.
  for (let first = 1_000; first < 1_400; first++) {
    const bundle = neighbour.bundle({ first, count: PUSHED_MESSAGES_MAX })
    const input = { kind: 'message', from: 1, message: { kind: 'import', bundle } } as const
    for (const again of [input, input, input]) cluster.feed(0, again)
  }
  assert(replica.imports.size <= 256)
  assert(!replica.budgets.isOver(1, 'import', replica.nowMs))
})

test('a large committee takes no bundle that proves nothing from a member', () => {
  const { cluster, neighbour } = withNeighbour(20, 100)
  const forged = neighbour.bundle({ count: 1 })
  forged.messages[95] = 7
  cluster.feed(0, { kind: 'message', from: 1, message: { kind: 'import', bundle: forged } })
  const { notes, replica } = cluster.machine(0)
  assert.equal(notes.at(-1), 'refused:badRangeProof')
  assert.equal(replica.imports.size, 0)
})

test('first receivers pass a bundle on although a member gave it to them first', () => {
  const { cluster, neighbour } = withNeighbour(20, 5)
  const countOf = countMessages(cluster)
  const bundle = neighbour.bundle({ count: 5 })
  for (const receiver of [5, 15]) {
    cluster.feed(receiver, { kind: 'message', from: 7, message: { kind: 'import', bundle } })
    for (const from of [0, 1, 2]) cluster.feed(receiver, { kind: 'foreignImport', from, bundle })
  }
  cluster.run(150)
  for (const machine of cluster.machines) assert.equal(orderingOf(machine).inNext[1], 5)
  assert(countOf('import') <= 2 * 20, `${countOf('import')} bundles`)
})

test('a first receiver broadcasts one bundle of a Byzantine relay, and only offers the others', () => {
  const { cluster, neighbour } = withNeighbour(20, 100)
  const countOf = countMessages(cluster)
  for (let first = 1; first <= 60; first += 2)
    cluster.feed(9, {
      kind: 'foreignImport',
      from: 0,
      bundle: neighbour.bundle({ first, count: 9 }),
    })
  assert.equal(countOf('import'), 19)
  assert.equal(countOf('importAck'), 29 * 19)
})
