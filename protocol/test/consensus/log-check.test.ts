import assert from 'node:assert/strict'
import { test } from 'node:test'
import { bytesOfHash, must, ZERO_HASH } from '../../src/primitives/index.ts'
import { batchDigestOf } from '../../src/wire/batch.ts'
import { blockHashOf } from '../../src/wire/block.ts'
import type { LastSigned } from '../../src/wire/last-signed.ts'
import { Cluster } from './cluster.ts'
import { Forge } from './forge.ts'

const NOTHING: LastSigned = { vote: null, proposal: null, batch: null }

function clusterOf(seed: number, epochBlocks = 0): Cluster {
  return new Cluster(4, seed, [], { epochBlocks, epochBytes: 2 ** 30 })
}

/** Records with the validator's own signature. */
function signedBy(cluster: Cluster, index: number): number {
  return cluster.machine(index).disk.filter((record) => {
    if (record.kind === 'batch') return record.signed.header.author === index
    return record.kind === 'vote'
  }).length
}

test('after a kill of all, three of four commit again, and an ordinary restart signs at once', () => {
  const cluster = clusterOf(1, 4)
  for (let round = 0; round < 8; round++) {
    cluster.run(1_000 + 137 * round)
    const height = cluster.checkAgreement()
    const living = [0, 1, 2, 3].filter((index) => index !== round % 4)
    for (const machine of cluster.machines) machine.kill()
    for (const index of living) cluster.machine(index).boot(false)
    cluster.run(8_000)
    assert.ok(Math.max(...living.map((index) => cluster.machine(index).committed.length)) > height)
    const last = cluster.machine(round % 4)
    last.boot(false)
    cluster.run(2 * cluster.faults.delayMaxMs + 1)
    assert.ok(!last.replica.logCheck.isPending, 'one round trip')
    assert.ok(cluster.machines.every(({ replica }) => replica.canVote))
  }
})

for (const isAllKilled of [false, true])
  test(`a restored validator signs nothing before a new epoch${isAllKilled ? ', also after a kill of all' : ''}`, () => {
    for (const copyAgeMs of [1_500, 9_000]) {
      const cluster = clusterOf(copyAgeMs, 4)
      const machine = cluster.machine(1)
      cluster.run(2_100)
      const { length } = machine.disk
      // Without validator 3, every certificate has the signature of validator 1.
      cluster.kill(3)
      cluster.run(copyAgeMs + 3_000)
      const lostEpoch = machine.replica.parameters.epoch
      for (const one of isAllKilled ? cluster.machines : [machine]) one.kill()
      machine.disk.length = length
      const signed = signedBy(cluster, 1)
      // It hears nothing but the answers, and those of the one member that is behind come first.
      cluster.tamper = (_, to, message) => (to !== 1 || 'nonce' in message ? [message] : [])
      for (const index of [1, 3]) cluster.machine(index).boot(false)
      cluster.connected = (from, to) => from % 2 === to % 2
      cluster.pack(1, 'another batch')
      cluster.run(8_000)
      cluster.connected = () => true
      if (isAllKilled) for (const index of [0, 2]) cluster.machine(index).boot(false)
      cluster.run(1_000)
      assert.equal(signedBy(cluster, 1), signed)
      assert.ok(machine.notes.includes('signedElsewhere'))
      // Its log says so now, whatever the members remember.
      machine.boot()
      assert.ok(!machine.replica.canVote)
      cluster.tamper = (_, __, message) => [message]
      cluster.run(30_000)
      const epochs = machine.disk.flatMap((one) => (one.kind === 'activation' ? one.epoch : []))
      assert.ok(machine.replica.canVote)
      const again = machine.disk.slice(length).find((one) => one.kind === 'activation')
      assert.ok(must(again, 'it votes again').epoch > lostEpoch, epochs.join())
    }
  })

test('two old copies among four do not fork a shard while a member remembers their votes', () => {
  const cluster = clusterOf(2)
  cluster.run(1_100)
  cluster.kill(3)
  const lengths = cluster.machines.map(({ disk }) => disk.length)
  cluster.run(6_000)
  for (const index of [1, 2]) {
    cluster.kill(index)
    cluster.machine(index).disk.length = must(lengths[index], 'a length')
  }
  const signed = [1, 2].map((index) => signedBy(cluster, index))
  // The three that are behind are a quorum, and hear each other first.
  cluster.tamper = (from, _, message) => (from !== 0 || 'nonce' in message ? [message] : [])
  cluster.connected = (from, to) => from !== 0 && to !== 0
  for (const index of [1, 2, 3]) cluster.machine(index).boot(false)
  cluster.run(50)
  cluster.connected = () => true
  cluster.feed(1, { kind: 'message', from: 0, message: { kind: 'fetchLink' } })
  cluster.feed(2, { kind: 'message', from: 0, message: { kind: 'fetchLink' } })
  cluster.run(20_000)
  assert.deepEqual(
    [1, 2].map((index) => signedBy(cluster, index)),
    signed,
  )
  cluster.checkAgreement()
})

test('the log check stops a validator from voting only for an own signature that its log lacks', () => {
  const cluster = clusterOf(3)
  cluster.run(3_500)
  cluster.pack(0, 'logged')
  cluster.run(50)
  cluster.connected = () => false
  const machine = cluster.machine(0)
  const forge = new Forge(cluster)
  const logged = machine.disk.slice()
  const voteOf = (signers: number[], view: number, epoch = 0) => ({
    vote: { epoch, sum: forge.certificate(signers, 'skip', view, ZERO_HASH) },
  })
  const own = must(
    logged.findLast((record) => record.kind === 'batch'),
    'a batch',
  ).signed
  const signedAs = (seat: number, hash: typeof ZERO_HASH) =>
    cluster.optionsOf(seat).crypto.signPeer(bytesOfHash(hash))
  const batchOf = (seat: number, change: Partial<typeof own.header>) => {
    const header = { ...own.header, sequence: 2, ...change }
    return { batch: { header, signature: signedAs(seat, batchDigestOf(header)) } }
  }
  const proposalOf = (seat: number, view: number, change = {}) => {
    const header = { ...forge.proposal(view).header, ...change }
    return { proposal: { header, signature: signedAs(seat, blockHashOf(header)) } }
  }
  const forged = { ...voteOf([1], 40).vote.sum, signers: Uint8Array.of(1) }
  const cases: [string, Partial<LastSigned>, boolean][] = [
    ['a later vote', voteOf([0], 40), true],
    ['a later vote in a certificate', voteOf([0, 2, 3], 40), true],
    ['a later proposal', proposalOf(0, 40), true],
    ['a later batch', batchOf(0, {}), true],
    ['a batch of a later epoch', batchOf(0, { epoch: 1, sequence: 1 }), true],
    ['a vote of a committed view', voteOf([0], 1), false],
    ["others' votes", voteOf([1, 2, 3], 40), false],
    ["another's vote under our seat", { vote: { epoch: 0, sum: forged } }, false],
    ['a vote under another epoch', voteOf([0], 1, 1), false],
    ["another's proposal", proposalOf(1, 41), false],
    ['a proposal of another network', proposalOf(0, 40, { context: ZERO_HASH }), false],
    ['a logged batch', { batch: own }, false],
    ["another's batch", batchOf(1, {}), false],
    ['a batch of another network', batchOf(0, { networkId: ZERO_HASH }), false],
    ['a batch of another shard', batchOf(0, { shard: 1 }), false],
  ]
  for (const [name, shown, stops] of cases) {
    machine.disk.splice(0, Infinity, ...logged)
    machine.boot(false)
    const nonce = must(machine.replica.nonce, 'a nonce')
    const answer = (from: number, change: object) => {
      const message = { kind: 'lastSigned', nonce, ...NOTHING, ...change } as const
      cluster.feed(0, { kind: 'message', from, message })
    }
    for (const from of [1, 2, 3]) answer(from, { nonce: nonce - 1 })
    for (const from of [1, 1, 2]) answer(from, {})
    assert.ok(machine.replica.logCheck.isPending, 'old and repeated answers do not count')
    answer(3, shown)
    const { canVote, logCheck } = machine.replica
    assert.deepEqual([canVote, logCheck.isPending], [!stops, false], name)
  }
})

test('a member that guesses the hash of a proposal does not get it before it is on disk', () => {
  const cluster = clusterOf(4)
  const machine = cluster.machine(2)
  const proposed = () => machine.replica.own.of(2)?.proposed ?? null
  while (proposed() === null) assert.ok(cluster.queue.runNext(10_000))
  const hash = must(proposed(), 'a proposal')
  // Only the time in its header is not known in advance.
  cluster.feed(2, { kind: 'message', from: 3, message: { kind: 'fetchProposal', hash } })
  machine.kill()
  cluster.run(20)
  machine.boot(false)
  cluster.run(100)
  assert.ok(machine.replica.canVote)
})
