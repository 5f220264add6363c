import assert from 'node:assert/strict'
import { test } from 'node:test'
import { must } from '../../src/primitives/errors.ts'
import { blockHashOf } from '../../src/wire/block.ts'
import { Cluster } from './cluster.ts'
import { Forge } from './forge.ts'

/** The same keys on a chain of their own, as more than f Byzantine members can make one. */
function chainOf(seed: number, epochBlocks: number, durationMs: number): Cluster {
  const cluster = new Cluster(4, seed, [], { epochBlocks, epochBytes: 2 ** 30 })
  cluster.run(durationMs)
  return cluster
}

const links = chainOf(1, 2, 12_000)
  .machine(0)
  .disk.flatMap((record) => (record.kind === 'epochStart' ? record.link : []))

/** Why a validator stops when it gets the other chain's link of an epoch. */
function haltAt(cluster: Cluster, epoch: number): string | null {
  const link = must(links[epoch], 'the other chain got so far')
  cluster.feed(0, { kind: 'message', from: 1, message: { kind: 'link', link } })
  return cluster.machine(0).halt
}

test('another end of an epoch that is long over stops the replica', () => {
  assert.equal(haltAt(chainOf(2, 2, 10_000), 1), 'epoch 1 has a second end')
})

test('an end that names another one before it stops the replica', () => {
  const cluster = chainOf(2, 2, 4_000)
  const { epoch } = cluster.machine(0).replica.parameters
  assert.equal(haltAt(cluster, epoch), `epoch ${epoch - 1} has a second end`)
})

test('no epoch begins with an end at whose height another block is final', () => {
  const cluster = chainOf(2, 100, 4_000)
  // In a later view, so that its certificate alone contradicts nothing.
  const other = must(links[0], 'an epoch ended')
  const header = { ...other.header, view: 9 }
  const certificate = new Forge(cluster).certificate([1, 2, 3], 'commit', 9, blockHashOf(header))
  const link = { ...other, header, certificate }
  cluster.feed(0, { kind: 'message', from: 1, message: { kind: 'link', link } })
  const { isHalted, parameters } = cluster.machine(0).replica
  assert.deepEqual([isHalted, parameters.epoch], [true, 0])
})
