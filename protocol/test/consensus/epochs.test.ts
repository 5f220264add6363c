import assert from 'node:assert/strict'
import { test } from 'node:test'
import { buildReplicaTrust } from '../../src/consensus/parameters.ts'
import { Recovery } from '../../src/consensus/recovery.ts'
import { findFirstVotingEpoch } from '../../src/consensus/rules/rejoin.ts'
import { must } from '../../src/primitives/errors.ts'
import { ZERO_HASH } from '../../src/primitives/hash.ts'
import { batchDigestOf } from '../../src/wire/batch.ts'
import { blockHashOf, EMPTY_BODY, type BlockBody } from '../../src/wire/block.ts'
import { checkEpochLink, type EpochLink } from '../../src/wire/epoch-link.ts'
import type { LogRecord } from '../../src/wire/log-record.ts'
import type { Proposal } from '../../src/wire/proposal.ts'
import { Cluster, type Machine } from './cluster.ts'
import { Forge } from './forge.ts'

function clusterOf(seed: number, epochBlocks = 4, epochBytes = 2 ** 30): Cluster {
  return new Cluster(4, seed, [], { epochBlocks, epochBytes })
}

function recordsOf<Kind extends LogRecord['kind']>({ disk }: Machine, kind: Kind) {
  return disk.filter((record): record is Extract<LogRecord, { kind: Kind }> => record.kind === kind)
}

const epochOf = (cluster: Cluster, index: number) => cluster.machine(index).replica.parameters.epoch
const linksOf = (machine: Machine) => recordsOf(machine, 'epochStart').map(({ link }) => link)

const skipsOf = (machine: Machine) =>
  recordsOf(machine, 'vote').filter(({ vote }) => vote.kind === 'skip')

function chainOf(machine: Machine): Proposal[] {
  const all = recordsOf(machine, 'proposal').map(({ proposal }) => proposal)
  const byHash = new Map(all.map((proposal) => [blockHashOf(proposal.header), proposal]))
  return machine.committed.flatMap((hash) => byHash.get(hash) ?? [])
}

/** Every validator gets a batch each 25 ms. */
function load(cluster: Cluster, durationMs: number): void {
  for (let ms = 0; ms < durationMs; ms += 25) {
    for (const index of cluster.machines.keys()) cluster.pack(index, `${index} ${cluster.nowMs}`)
    cluster.run(25)
  }
}

function assertEachBodyOrderedOnce(cluster: Cluster): void {
  const headers = cluster.machines
    .flatMap((one) => recordsOf(one, 'batch'))
    .map(({ signed }) => signed.header)
  const bodyOf = new Map(headers.map((header) => [batchDigestOf(header), header.bodyHash]))
  const named = chainOf(cluster.machine(0)).flatMap(({ body }) => body.batches)
  const ordered = named.map(({ digest }) => must(bodyOf.get(digest), 'a logged batch'))
  assert.deepEqual(ordered.toSorted(), [...new Set(bodyOf.values())].toSorted())
  assert.ok(bodyOf.size > ordered.length, 'some batches were signed anew')
}

test('a busy epoch ends right behind its last block, and each end names the one before', () => {
  const cluster = clusterOf(1)
  load(cluster, 3_500)
  const links = linksOf(cluster.machine(0))
  assert.ok(links.length >= 4, `${links.length} epochs`)
  let previous = cluster.machine(0).replica.parameters.genesisHash
  for (const [epoch, link] of links.entries()) {
    assert.equal(link.header.height, 5 * (epoch + 1))
    assert.equal(link.header.executed.height, link.header.height - 1)
    assert.equal(link.mark.previous, previous)
    assert.equal(checkEpochLink(link, 0, buildReplicaTrust(cluster.optionsOf(0))), null)
    previous = blockHashOf(link.header)
  }
  cluster.run(4_000)
  assertEachBodyOrderedOnce(cluster)
  for (const { replica } of cluster.machines) assert.equal(replica.votes.suspects.size, 0)
})

test('an epoch closes with the block that brings its bytes to the limit', () => {
  const cluster = clusterOf(2, 1_000, 10 * (80 + 256))
  load(cluster, 500)
  const first = chainOf(cluster.machine(0)).filter(({ header }) => header.epoch === 0)
  const countOf = (blocks: Proposal[]) => blocks.flatMap(({ body }) => body.batches).length
  assert.equal(first.at(-1)?.body.mark?.kind, 'end')
  assert.ok(countOf(first.slice(0, -2)) < 10 && countOf(first) >= 10)
})

for (const [limit, epochBlocks, epochBytes] of [
  ['one block', 1, 2 ** 30],
  ['three blocks', 3, 2 ** 30],
  ['the bytes of one batch', 1_000, 80 + 256],
] as const)
  test(`a fast author does not use up epochs of ${limit} before a slow batch has spread`, () => {
    const cluster = clusterOf(2, epochBlocks, epochBytes)
    cluster.tamper = (from, to, message) => {
      if (from !== 3 || message.kind !== 'batch') return [message]
      cluster.at(700, () => cluster.feed(to, { kind: 'message', from, message }))
      return []
    }
    for (let ms = 0; ms < 5_000; ms += 10) {
      cluster.pack(0, `fast ${ms}`)
      if (ms === 1_000) assert.ok(cluster.pack(3, 'slow'))
      cluster.run(10)
    }
    const named = chainOf(cluster.machine(0)).flatMap(({ body }) => body.batches)
    assert.equal(named.filter(({ author }) => author === 3).length, 1)
    assert.ok(epochOf(cluster, 0) >= 4, 'epochs went on')
    for (const machine of cluster.machines) assert.deepEqual(skipsOf(machine), [])
  })

test('kills of all and lost messages at epoch ends lose and double no batch', () => {
  for (const seed of [1, 2, 3]) {
    const cluster = clusterOf(seed, seed)
    const calm = cluster.faults
    cluster.faults = { ...calm, dropRate: 0.05, persistMaxMs: 10 }
    for (let kill = 0; kill < 10; kill++) {
      load(cluster, 50)
      cluster.run(cluster.random.between(0, 600))
      for (const index of cluster.machines.keys()) cluster.boot(index)
    }
    cluster.faults = calm
    cluster.run(12_000)
    cluster.checkAgreement()
    assertEachBodyOrderedOnce(cluster)
  }
})

test('an end that only a filler proves is followed, also behind blocks without certificates', () => {
  const cluster = clusterOf(4)
  cluster.kill(3)
  // No COMMIT arrives for six blocks; then only that of the closing height, and that of fillers.
  const held: (() => void)[] = []
  cluster.tamper = (from, to, message) => {
    if (message.kind !== 'vote' || message.vote.kind !== 'commit' || message.epoch) return [message]
    const block = cluster.machine(from).replica.blocks.get(message.vote.value)
    if (block === undefined) return [message]
    if (block.height === 4) held.push(() => cluster.feed(to, { kind: 'message', from, message }))
    if (block.height >= 9) for (const deliver of held.splice(0)) cluster.at(0, deliver)
    return block.body.mark?.kind === 'filler' ? [message] : []
  }
  cluster.run(50_000)
  const link = must(linksOf(cluster.machine(0))[0], 'the epoch ended')
  assert.ok(link.filler !== null && link.header.height >= 10)
  assert.ok(chainOf(cluster.machine(0)).every(({ body }) => body.mark?.kind !== 'filler'))
  const epoch = epochOf(cluster, 0)
  assert.ok(epoch >= 3)
  cluster.boot(3)
  cluster.run(10_000)
  cluster.checkAgreement()
  assert.ok(epochOf(cluster, 3) >= epoch && cluster.machine(3).replica.canVote)
})

test('a part of the log restores a replica without the parts in front of it', () => {
  const cluster = clusterOf(5)
  load(cluster, 700)
  const machine = cluster.machine(1)
  machine.boot()
  assert.ok(linksOf(machine).length > 0, 'an epoch ended')
  for (const [at, { kind }] of machine.disk.entries()) {
    if (kind !== 'epochStart') continue
    const recovery = new Recovery(cluster.optionsOf(1), [])
    const effects = machine.disk.slice(at).flatMap((record) => recovery.take(record))
    const hashes = effects.flatMap((effect) => (effect.kind === 'commit' ? effect.hash : []))
    assert.deepEqual(hashes, machine.committed.slice(machine.committed.length - hashes.length))
    const { tip, canVote } = recovery.finish()
    assert.deepEqual([tip, canVote], [machine.replica.tip, true])
  }
})

test('voters refuse a missing or wrong mark at an epoch end, and any mark before it', () => {
  const end = { kind: 'end', previous: ZERO_HASH } as const
  const forgeries: ((body: BlockBody) => BlockBody | null)[] = [
    ({ mark }) => (mark ? EMPTY_BODY : null),
    ({ mark }) =>
      mark?.kind === 'end' ? { ...EMPTY_BODY, mark: { ...mark, previous: ZERO_HASH } } : null,
    ({ mark }) => (mark ? null : { ...EMPTY_BODY, mark: end }),
    ({ mark }) => (mark ? null : { ...EMPTY_BODY, mark: { kind: 'filler', end: ZERO_HASH } }),
  ]
  for (const forgery of forgeries) {
    const cluster = clusterOf(6)
    const forge = new Forge(cluster)
    cluster.tamper = (from, _, message) => {
      if (from !== 1 || message.kind !== 'proposal') return [message]
      const body = forgery(message.proposal.body)
      return [body ? { ...message, proposal: forge.changed(message.proposal, body) } : message]
    }
    cluster.run(12_000)
    assert.ok(cluster.machine(0).notes.includes('refused:badOrder'))
    assert.ok(epochOf(cluster, 0) >= 1)
  }
})

test('voters refuse a batch that is named shorter than it is', () => {
  const cluster = clusterOf(7, 100)
  const forge = new Forge(cluster)
  cluster.tamper = (from, _, message) => {
    if (from !== 1 || message.kind !== 'proposal') return [message]
    const batches = message.proposal.body.batches.map((batch) => ({ ...batch, length: 1 }))
    return [{ ...message, proposal: forge.changed(message.proposal, { imports: [], batches }) }]
  }
  load(cluster, 300)
  assert.ok(cluster.machine(0).notes.includes('refused:wrongReference'))
})

test('a link proves only a committed end, and a second end stops the replica', () => {
  const cluster = clusterOf(8)
  const forge = new Forge(cluster)
  cluster.run(4_000)
  const link = must(linksOf(cluster.machine(0))[0], 'the epoch ended')
  const signed = (header: EpochLink['header'], signers = [1, 2, 3]) =>
    forge.certificate(signers, 'commit', header.view, blockHashOf(header))
  const plain = must(chainOf(cluster.machine(0))[0], 'a block').header
  const other = { ...link.header, timeMs: link.header.timeMs + 1 }
  const check = (change: Partial<EpochLink>) =>
    checkEpochLink({ ...link, ...change }, 0, buildReplicaTrust(cluster.optionsOf(0)))
  assert.equal(check({ header: plain, certificate: signed(plain) }), 'noEpochEnd')
  assert.equal(check({ header: other, filler: plain, certificate: signed(plain) }), 'wrongFiller')
  assert.equal(check({ header: other }), 'wrongCertificate')
  assert.equal(check({ header: other, certificate: signed(other, [1, 2]) }), 'noQuorum')
  const second = { ...link, header: other, certificate: signed(other) }
  cluster.feed(0, { kind: 'message', from: 1, message: { kind: 'link', link: second } })
  assert.equal(cluster.machine(0).halt, 'epoch 0 has a second end')
})

test('a validator fetches the state only after f + 1 members report its epoch as gone', () => {
  const cluster = clusterOf(9)
  const needsAfter = (from: number, epoch = 0) => {
    cluster.feed(0, { kind: 'message', from, message: { kind: 'gone', epoch } })
    return cluster.machine(0).notes.includes('needState')
  }
  assert.deepEqual(
    [needsAfter(1), needsAfter(1), needsAfter(2, 1), needsAfter(2)],
    [false, false, false, true],
  )
})

function wipe(cluster: Cluster, index: number): Machine {
  const machine = cluster.machine(index)
  machine.disk.length = 0
  machine.boot()
  return machine
}

test('a wiped validator votes again, in an epoch that did not exist when it was wiped', () => {
  const cluster = clusterOf(10)
  for (let round = 0; round < 3; round++) {
    cluster.run(7_300)
    const newest = epochOf(cluster, 0)
    const machine = wipe(cluster, 3)
    cluster.run(25_000)
    assert.ok(must(recordsOf(machine, 'activation')[0], 'it votes again').epoch > newest)
  }
  cluster.kill(0)
  const height = cluster.checkAgreement()
  cluster.run(10_000)
  assert.ok(cluster.checkAgreement() > height + 1, 'the shard needs its votes')
})

test('a wiped validator does not vote in an old epoch on lagging, Byzantine and replayed answers', () => {
  const cluster = clusterOf(11)
  cluster.connected = (from, to) => from !== 0 && to !== 0
  cluster.run(20_000)
  const old = must(cluster.machine(3).replica.nonce, 'a nonce')
  cluster.connected = (from, to) => from === 3 || to === 3
  cluster.tamper = (_, __, message) => (message.kind === 'link' ? [] : [message])
  const { replica } = wipe(cluster, 3)
  cluster.run(2_000)
  const answer = (from: number, nonce: number) =>
    cluster.feed(3, { kind: 'message', from, message: { kind: 'epochOpen', nonce } })
  answer(1, must(replica.nonce, 'a nonce'))
  answer(2, old)
  assert.deepEqual([[...replica.handover.open], findFirstVotingEpoch(replica)], [[0, 1], null])
})

test('members that may have prepared the end do not call their epoch open', () => {
  const cluster = clusterOf(12)
  cluster.tamper = (from, _, message) => {
    const isCommit = message.kind === 'vote' && message.vote.kind === 'commit'
    return isCommit && cluster.machine(from).replica.blocks.get(message.vote.value)?.body.mark
      ? []
      : [message]
  }
  cluster.run(6_000)
  const { replica } = wipe(cluster, 3)
  cluster.run(2_000)
  assert.deepEqual([epochOf(cluster, 0), replica.handover.open.size], [0, 0])
})

test('the view of a filler gets a second PREPARE, but only in the next epoch', () => {
  const cluster = clusterOf(1)
  const machine = cluster.machine(0)
  const blocksOf = (mark: string) =>
    recordsOf(machine, 'proposal').filter(({ proposal }) => proposal.body.mark?.kind === mark)
  const endView = () => blocksOf('end')[0]?.proposal.header.view
  cluster.tamper = (_, __, message) =>
    message.kind === 'vote' && message.vote.kind === 'commit' && message.vote.view === endView()
      ? []
      : [message]
  load(cluster, 2_000)
  const { view } = must(blocksOf('filler')[0], 'a filler').proposal.header
  const votes = cluster.ownVotesOf(0).filter((one) => one.kind === 'prepare' && one.view === view)
  assert.equal(new Set(votes.map(({ value }) => value)).size, 2)
  cluster.checkOwnVotes()
  cluster.checkAgreement()
  const [first] = votes
  machine.disk.unshift({ kind: 'vote', vote: { ...must(first, 'a vote'), value: ZERO_HASH } })
  assert.throws(() => cluster.checkOwnVotes(), /two prepare votes/)
})

test('an idle successor makes its first block for transactions at once, and then rests', () => {
  class Successor extends Cluster {
    override optionsOf(index: number) {
      return { ...super.optionsOf(index), isSuccessor: true }
    }
  }
  const cluster = new Successor(4, 1, [], { epochBlocks: 100, epochBytes: 2 ** 30 })
  cluster.run(cluster.optionsOf(0).timing.idleBlockIntervalMs / 2)
  for (const { committed } of cluster.machines) assert.equal(committed.length, 2)
})
