import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Effect } from '../../src/consensus/effect.ts'
import { blockHashOf } from '../../src/wire/block.ts'
import { Cluster } from './cluster.ts'
import { Forge } from './forge.ts'
import { CLOCK, voter, votesIn } from './voter.ts'

function haltIn(effects: readonly Effect[]): string | null {
  const halt = effects.find((effect) => effect.kind === 'halt')
  return halt?.kind === 'halt' ? halt.reason : null
}

test('a view that was skipped although its block was prepared may become final through a later block, and stops nobody', () => {
  const cluster = new Cluster(4, 31)
  const forge = new Forge(cluster)
  const { replica, feed } = voter(cluster, 0)
  const first = forge.proposal(1)
  const firstHash = blockHashOf(first.header)
  const prepared = forge.certificate([1, 2, 3], 'prepare', 1, firstHash)
  const second = forge.proposal(
    2,
    { height: 2, parentHash: firstHash, parentView: 1 },
    { parentCertificate: prepared },
  )
  const secondHash = blockHashOf(second.header)
  feed({ kind: 'proposal', proposal: first }, 1)
  feed({ kind: 'proposal', proposal: second }, 2)
  const committed = forge.certificate([1, 2, 3], 'commit', 2, secondHash)
  feed({ kind: 'certificate', certificate: committed }, 2)
  assert.equal(replica.tip.height, 2)
  const skipped = forge.certificate([0, 2, 3], 'skip', 1)
  assert.equal(haltIn(feed({ kind: 'certificate', certificate: skipped }, 3)), null)
  const contradiction = forge.certificate([0, 2, 3], 'skip', 2)
  assert.match(
    haltIn(feed({ kind: 'certificate', certificate: contradiction }, 3)) ?? '',
    /view 2 is both committed and skipped/,
  )
})

test('a request for blocks from height 0 is refused as badHeight', () => {
  const cluster = new Cluster(4, 32)
  const { feed } = voter(cluster, 0)
  const effects = feed({ kind: 'fetchBlocks', fromHeight: 0 }, 1)
  assert.equal(
    effects.some(({ kind }) => kind === 'serve'),
    false,
  )
  const notes = effects.flatMap((effect) => (effect.kind === 'note' ? [effect.note] : []))
  assert.ok(notes.some((note) => note.kind === 'refused' && note.code === 'badHeight'))
})

test('after a final block with a future time, only a block one millisecond later gets a PREPARE', () => {
  const cluster = new Cluster(4, 33)
  const forge = new Forge(cluster)
  const { feed } = voter(cluster, 0)
  const futureMs = CLOCK.wallMs + 3_600_000
  const first = forge.proposal(1, { timeMs: futureMs })
  const firstHash = blockHashOf(first.header)
  const committed = forge.certificate([1, 2, 3], 'commit', 1, firstHash)
  const above = (timeMs: number) =>
    forge.proposal(
      2,
      { height: 2, parentHash: firstHash, parentView: 1, timeMs },
      { parentCertificate: committed },
    )
  assert.deepEqual(votesIn(feed({ kind: 'proposal', proposal: first }, 1)), [])
  feed({ kind: 'certificate', certificate: committed }, 1)
  assert.deepEqual(votesIn(feed({ kind: 'proposal', proposal: above(futureMs + 1) }, 2)), [
    'prepare 2',
  ])
  const other = voter(cluster, 3)
  other.feed({ kind: 'proposal', proposal: first }, 1)
  other.feed({ kind: 'certificate', certificate: committed }, 1)
  assert.deepEqual(votesIn(other.feed({ kind: 'proposal', proposal: above(futureMs + 2) }, 2)), [])
})

test('a block on which the votes split between COMMIT and SKIP does not wait for an idle block', () => {
  // The next proposer is among the two that skip, or it is not.
  for (const offsets of [
    [1, 2],
    [2, 3],
  ]) {
    const cluster = new Cluster(4, 5)
    cluster.run(3_500)
    let split = 0
    cluster.tamper = (from, to, message) => {
      if (message.kind === 'proposal' && split === 0) split = message.proposal.header.view
      if (message.kind !== 'vote' || message.vote.view !== split) return [message]
      const { viewTimerSequence: sequence, replica } = cluster.machine(from)
      const isLate = offsets.some((offset) => from === (split + offset) % 4)
      if (isLate && replica.view === split)
        cluster.at(0, () => cluster.feed(from, { kind: 'timer', name: 'view', sequence }))
      // The late members see the others' PREPARE only after their own deadline.
      cluster.at(20, () => cluster.feed(to, { kind: 'message', from, message }))
      return []
    }
    const { replica } = cluster.machine(0)
    const { height } = replica.tip
    cluster.pack(0, 'a payment')
    cluster.run(300)
    const skips = cluster.machines.filter((_, index) =>
      cluster.ownVotesOf(index).some(({ kind, view }) => kind === 'skip' && view === split),
    )
    assert.equal(skips.length, 2)
    assert(replica.tip.height > height, `offsets ${offsets.join()}`)
  }
})
