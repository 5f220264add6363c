import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Cluster } from './cluster.ts'

function batchesOf(cluster: Cluster, seat: number): number {
  return cluster.machine(seat).disk.filter(({ kind }) => kind === 'batch').length
}

test('members that are low on disk take no batches, and end their epoch at the pace of a busy one', () => {
  const cluster = new Cluster(4, 71, [], { epochBlocks: 100, epochBytes: 2 ** 30 })
  for (const seat of [0, 1, 2, 3]) cluster.feed(seat, { kind: 'disk', level: 'low' })
  assert(!cluster.pack(0, 'refused'))
  cluster.run(4_000)
  assert.equal(cluster.machine(0).replica.parameters.epoch, 1)
})

test('one member that is low on disk logs only what is final', () => {
  const cluster = new Cluster(4, 72)
  cluster.feed(0, { kind: 'disk', level: 'low' })
  cluster.tamper = (_, __, message) =>
    ['batchAck', 'acks'].includes(message.kind) ? [] : [message]
  assert(cluster.pack(1, 'waits'))
  cluster.run(2_000)
  assert.deepEqual([batchesOf(cluster, 0), batchesOf(cluster, 2)], [0, 1])
  cluster.tamper = (_, __, message) => [message]
  cluster.run(3_000)
  assert.equal(batchesOf(cluster, 0), 1)
  assert.equal(cluster.machine(0).committed.length, cluster.machine(1).committed.length)
})

test('a member whose disk is full falls behind, and catches up when it has space', () => {
  const cluster = new Cluster(4, 73)
  cluster.feed(0, { kind: 'disk', level: 'full' })
  assert(cluster.pack(1, 'ordered by the others'))
  cluster.run(10_000)
  assert.equal(batchesOf(cluster, 0), 0)
  assert(cluster.machine(0).committed.length + 3 < cluster.machine(1).committed.length)
  cluster.feed(0, { kind: 'disk', level: 'ample' })
  cluster.run(3_000)
  assert(cluster.checkAgreement() + 1 >= cluster.machine(1).committed.length)
})
