import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { test } from 'node:test'
import { computeParcelShareBytes } from '../../src/consensus/parameters.ts'
import { parcelCapacity } from '../../src/consensus/rules/send-parcel.ts'
import { joinBytes } from '../../src/primitives/bytes.ts'
import { type Hash, ZERO_HASH } from '../../src/primitives/hash.ts'
import { batchDigestOf } from '../../src/wire/batch.ts'
import { proposerOf } from '../../src/wire/committee.ts'
import { encodePeerMessage } from '../../src/wire/peer-message.ts'
import { encodeTransfer } from '../../src/wire/transaction.ts'
import { Cluster } from './cluster.ts'
import { Forge } from './forge.ts'

function transfer(nonce: number, payload: Uint8Array = new Uint8Array(0)): Uint8Array {
  const key = new Uint8Array(32)
  const header = { networkId: ZERO_HASH, payerSlot: 0, payerKey: key, nonce, validUntil: 9, fee: 1 }
  return encodeTransfer({ ...header, payees: [{ address: key, amount: 1 }], payload })
}

function started(size = 4, epochBlocks = 0): Cluster {
  const cluster = new Cluster(size, 3, [], { epochBlocks, epochBytes: 2 ** 30 })
  cluster.run(200)
  return cluster
}

/** Runs until the parcel of one transfer has ended; says how, and after how long. */
function deliver(cluster: Cluster, entry: number, id: number): { end: string; ms: number } {
  const sinceMs = cluster.nowMs
  const { parcels } = cluster.machine(entry)
  cluster.feed(entry, { kind: 'parcel', id, body: transfer(id), count: 1 })
  while (!parcels.has(id) && cluster.nowMs < sinceMs + 2_000) cluster.run(1)
  return { end: parcels.get(id) ?? 'none', ms: cluster.nowMs - sinceMs }
}

/** A view whose proposal is still to come, and its proposer. */
function nextTurn(cluster: Cluster): { view: number; proposer: number } {
  const { view } = cluster.machine(0).replica
  return { view, proposer: proposerOf(view, cluster.machines.length) }
}

for (const size of [1, 4, 17])
  test(`parcels of ${size} members are ordered once each`, () => {
    const cluster = started(size)
    for (let id = 0; id < 5; id++) {
      const { end, ms } = deliver(cluster, id % size, id)
      assert.equal(end, 'parcelOrdered')
      assert(ms < 80, `${ms} ms`)
    }
    cluster.run(50)
    const batches = cluster.machine(0).disk.filter((record) => record.kind === 'batch')
    assert(batches.length === 5 && batches.every(({ signed }) => signed.header.count === 1))
    cluster.checkAgreement()
  })

test('a proposer logs batch, block and PREPARE as one group', () => {
  const cluster = started()
  const { proposer } = nextTurn(cluster)
  const { disk } = cluster.machine(proposer)
  const before = disk.length
  cluster.feed(proposer, { kind: 'parcel', id: 1, body: transfer(1), count: 1 })
  while (disk.length === before) cluster.queue.runNext(Infinity)
  assert.deepEqual(
    disk.slice(before).map(({ kind }) => kind),
    ['batch', 'proposal', 'vote'],
  )
})

test('a parcel that a proposer leaves out goes to the next one', () => {
  const cluster = started()
  const { proposer } = nextTurn(cluster)
  cluster.tamper = (_, to, message) =>
    to === proposer && message.kind === 'parcel' ? [] : [message]
  cluster.pack(proposer, 'other work')
  const { end, ms } = deliver(cluster, (proposer + 2) % 4, 1)
  assert.equal(end, 'parcelOrdered')
  assert(ms < 150, `${ms} ms`)
})

test('a parcel comes back when its proposer is dead, and later ones pass that member over', () => {
  const cluster = started()
  const { proposer: dead } = nextTurn(cluster)
  const entry = (dead + 2) % 4
  cluster.kill(dead)
  assert.equal(deliver(cluster, entry, 0).end, 'parcelReturned')
  assert.equal(parcelCapacity(cluster.machine(entry).replica, cluster.nowMs), 0)
  for (let at = 0; at < 60; at++) {
    cluster.pack(entry, `${at}`)
    cluster.run(100)
  }
  const times = Array.from({ length: 12 }, (_, at) => deliver(cluster, entry, at + 1))
  const quick = times.filter(({ end, ms }) => end === 'parcelOrdered' && ms < 100)
  assert(quick.length >= 10, JSON.stringify(times))
})

test('in a large committee a parcel waits for a skipped view, and becomes no batch', () => {
  const cluster = new Cluster(64, 3)
  // The first f + 1 views after a start have twice the timeout.
  for (const { replica } of cluster.machines)
    for (let view = 0; view < 22; view++) replica.proposerStats.measureVoting(view, 5)
  cluster.run(200)
  const { proposer: dead } = nextTurn(cluster)
  cluster.kill(dead)
  assert.equal(deliver(cluster, (dead + 9) % 64, 0).end, 'parcelOrdered')
})

test('a parcel in a batch that no final block names is not reported as ordered', () => {
  const cluster = started()
  const { proposer } = nextTurn(cluster)
  const entry = (proposer + 1) % 4
  cluster.tamper = (from, to, message) =>
    from !== proposer || (to === entry && message.kind === 'batch') ? [message] : []
  cluster.connected = (from) => from !== entry || cluster.machine(entry).replica.batches.size === 0
  assert.equal(deliver(cluster, entry, 1).end, 'parcelReturned')
  assert.equal(cluster.machine(entry).replica.batches.size, 1)
})

test('a proposal for a view that has not begun holds no parcel back', () => {
  const cluster = started(19)
  const { view, proposer } = nextTurn(cluster)
  const forge = new Forge(cluster)
  cluster.tamper = (from, to, message) => {
    if (to !== proposer || message.kind !== 'parcel') return [message]
    const batch = forge.batch(proposer, 1, message.body)
    const digest = batchDigestOf(batch.signed.header)
    const batches = [{ author: proposer, sequence: 1, length: batch.body.length, digest }]
    const proposal = forge.proposal(view + 19, {}, { body: { imports: [], batches } })
    cluster.send(proposer, [from], batch)
    cluster.send(proposer, [from], { kind: 'proposal', proposal })
    return []
  }
  const { end, ms } = deliver(cluster, 0, 1)
  assert(cluster.machine(0).replica.tree.ofView.has(view + 19))
  assert(end === 'parcelReturned' && ms < 700, `${end} after ${ms} ms`)
})

test('a parcel inside the payload of another transaction is not reported as ordered', () => {
  const cluster = started(7)
  const { proposer } = nextTurn(cluster)
  cluster.tamper = (_, __, message) => (message.kind === 'parcel' ? [] : [message])
  const body = joinBytes([transfer(7), transfer(8, transfer(1))])
  const bodyHash = createHash('sha256').update(body).digest('hex') as Hash
  cluster.feed(proposer, { kind: 'packed', body, bodyHash, count: 2 })
  // The entry's own turn, in which it would order the parcel itself, comes after its last attempt.
  const entry = (proposer + 6) % 7
  assert.equal(deliver(cluster, entry, 1).end, 'parcelReturned')
  assert.equal(cluster.machine(entry).replica.finalOrdering.lastSequence[proposer], 1)
})

test('every parcel ends, although epochs do', () => {
  const cluster = started(4, 3)
  const ends = Array.from({ length: 8 }, (_, id) => deliver(cluster, id % 4, id).end)
  assert(!ends.includes('none') && ends.includes('parcelOrdered'), ends.join())
  assert(cluster.machine(0).replica.parameters.epoch >= 2)
})

test('a member gets its share of a turn, and is not heard after forged parcels', () => {
  const cluster = started()
  const { view, proposer } = nextTurn(cluster)
  const later = view + 1
  const holder = (proposer + 1) % 4
  const { replica, notes } = cluster.machine(holder)
  const send = (from: number, body: Uint8Array) =>
    cluster.feed(holder, {
      kind: 'message',
      from,
      message: { kind: 'parcel', view: later, count: 1, body },
    })
  for (let nonce = 0; nonce < 1_000; nonce++) send(proposer, transfer(nonce))
  const share = Math.floor(computeParcelShareBytes(replica.parameters) / transfer(0).length)
  assert.equal(replica.direct.held.size, share)
  const forger = (holder + 1) % 4
  for (let at = 0; at < 40; at++) {
    send(forger, transfer(at).fill(0x21, 0, 1))
    cluster.run(1)
  }
  assert.equal(replica.direct.held.size, share)
  assert(notes.includes('refused:badSignature') && notes.includes('refused:overBudget'))
})

test('the direct path closes under heavy load, and opens again after it', () => {
  const cluster = started()
  const capacity = () => parcelCapacity(cluster.machine(0).replica, cluster.nowMs)
  assert(capacity() > 0)
  for (let at = 0; at < 16; at++) cluster.pack(at % 4, `${at}`.padEnd(60_000))
  cluster.run(200)
  assert.equal(capacity(), 0)
  cluster.run(2_000)
  assert(capacity() > 0)
})

/** Makes each member send its messages one after the other, at this many bytes a second. */
function limitUplinks(cluster: Cluster, bytesPerSecond: number): void {
  const freeAtMs = new Map<number, number>()
  cluster.tamper = (from, to, message) => {
    const sendingMs = (1_000 * encodePeerMessage(message).length) / bytesPerSecond
    const sentAtMs = Math.max(freeAtMs.get(from) ?? 0, cluster.nowMs) + sendingMs
    freeAtMs.set(from, sentAtMs)
    const arrive = () => cluster.feed(to, { kind: 'message', from, message })
    cluster.at(sentAtMs - cluster.nowMs + 1, arrive)
    return []
  }
}

/**
 * Offers 400 kB a second for 10 s, as parcels wherever the path is open. Returns the share of the
 * last 5 s in which it was.
 */
function measureOpenShare(cluster: Cluster, firstId = 0): number {
  const open: boolean[] = []
  for (let id = firstId; id < firstId + 400; id++) {
    const body = transfer(id, new Uint8Array(9_800))
    const { replica } = cluster.machine(id % 4)
    if (parcelCapacity(replica, cluster.nowMs) < body.length)
      cluster.pack(id % 4, `${id}`.padEnd(body.length))
    else cluster.feed(id % 4, { kind: 'parcel', id, body, count: 1 })
    open.push(replica.direct.isLight(cluster.nowMs))
    cluster.run(25)
  }
  return open.slice(200).filter(Boolean).length / 200
}

for (const { links, shape, share } of [
  { links: 'quick links', shape: (it: Cluster) => it.delayEvenly(1), share: 1 },
  { links: 'links of 70 ms', shape: (it: Cluster) => it.delayEvenly(70), share: 0 },
  { links: 'uplinks of 5 Mbit/s', shape: (it: Cluster) => limitUplinks(it, 625_000), share: 0 },
])
  test(`at 400 kB a second, the path stays ${share ? 'open' : 'closed'} on ${links}`, () => {
    const cluster = started()
    shape(cluster)
    assert.equal(measureOpenShare(cluster), share)
  })

test('a closed path opens under the same load once the links are quick', () => {
  const cluster = started()
  limitUplinks(cluster, 625_000)
  assert.equal(measureOpenShare(cluster), 0)
  cluster.delayEvenly(1)
  assert.equal(measureOpenShare(cluster, 400), 1)
})
