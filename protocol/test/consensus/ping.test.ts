import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { PeerMessage } from '../../src/wire/peer-message.ts'
import { Cluster } from './cluster.ts'

/** The cluster's assumed bound of a network delay. Its view timeout is twenty times as long. */
const DELAY_MS = 100
const STEP_MS = 10

/** Packs a batch every 50 ms. Returns the longest time in which `witness` saw no new block. */
function load(cluster: Cluster, durationMs: number, witness: number): number {
  const { committed } = cluster.machine(witness)
  let height = committed.length
  let gapMs = 0
  let longestMs = 0
  for (let step = 0; step < durationMs / STEP_MS; step++) {
    if (step % 5 === 0) cluster.pack((step / 5) % cluster.machines.length, `${cluster.nowMs}`)
    cluster.run(STEP_MS)
    gapMs = committed.length > height ? 0 : gapMs + STEP_MS
    height = committed.length
    longestMs = Math.max(longestMs, gapMs)
  }
  cluster.checkAgreement()
  return longestMs
}

/** A shard that has timed its votes. `seed` also shifts the moment in the round of proposers. */
function startBusy(size: number, seed: number): Cluster {
  const cluster = new Cluster(size, seed)
  load(cluster, 1_000 + 30 * seed, 0)
  return cluster
}

/** Collects the proposers of the views for which a member votes SKIP from now on. */
function watchSkips(cluster: Cluster, tamper: Cluster['tamper'], faulty: number): Set<number> {
  const proposers = new Set<number>()
  cluster.tamper = (from, to, message) => {
    if (from !== faulty && message.kind === 'vote' && message.vote.kind === 'skip')
      proposers.add(message.vote.view % cluster.machines.length)
    return tamper(from, to, message)
  }
  return proposers
}

for (const [size, dead, delays] of [
  [4, [0], 5],
  [7, [0, 1], 6],
  [19, [0, 1, 2, 3, 4, 5], 10],
] as const)
  test(`${dead.length} dead neighbours among ${size} cost ${delays} network delays at most`, () => {
    for (let seed = 1; seed <= (size > 7 ? 2 : 6); seed++) {
      const cluster = startBusy(size, seed)
      for (const seat of dead) cluster.kill(seat)
      const gapMs = load(cluster, 3_000, size - 1)
      assert(gapMs <= delays * DELAY_MS, `seed ${seed}: ${gapMs} ms`)
    }
  })

test('a member whose connections close costs no wait, and loses no turn once it is heard', () => {
  for (const isDead of [true, false]) {
    const cluster = startBusy(4, 1)
    if (isDead) cluster.kill(0)
    for (const seat of [1, 2, 3]) cluster.feed(seat, { kind: 'disconnected', from: 0 })
    assert(load(cluster, 1_000, 3) <= DELAY_MS)
    const skipped = watchSkips(cluster, (_, __, message) => [message], 0)
    load(cluster, 1_000, 3)
    assert.deepEqual([...skipped], isDead ? [0] : [])
  }
})

test('a single batch in an idle shard gets past a dead proposer within a second', () => {
  const cluster = new Cluster(4, 1)
  cluster.run(5_100)
  const { view } = cluster.machine(0).replica
  const entry = (view + 2) % 4
  cluster.kill(view % 4)
  cluster.pack(entry, 'waits')
  cluster.run(1_000)
  assert.equal(cluster.machine(entry).replica.finalOrdering.lastSequence[entry], 1)
})

test('what was packed during a partition is ordered within a few delays of its end', () => {
  for (let seed = 1; seed <= 4; seed++) {
    const cluster = startBusy(4, seed)
    cluster.connected = (from, to) => from < 2 === to < 2
    load(cluster, 15_000 + 300 * seed, 0)
    cluster.connected = () => true
    cluster.run(5 * DELAY_MS)
    for (const [seat, { replica }] of cluster.machines.entries())
      assert.equal(replica.finalOrdering.lastSequence[seat], replica.batches.ownNext - 1)
  }
})

test('a member that is catching up answers no ping, so nobody waits for it', () => {
  const cluster = startBusy(4, 1)
  cluster.kill(0)
  load(cluster, 2_000, 3)
  const sent: PeerMessage['kind'][] = []
  cluster.tamper = (from, to, message) => {
    if (from === 0) sent.push(message.kind)
    return to === 0 && message.kind !== 'ping' && message.kind !== 'lastSigned' ? [] : [message]
  }
  cluster.boot(0)
  assert(load(cluster, 4_000, 3) <= DELAY_MS)
  assert(cluster.machine(0).replica.canVote && !sent.includes('pong'))
})

test('a view ends at once when its SKIP votes leave no quorum for a block', () => {
  const cluster = startBusy(4, 1)
  cluster.kill(0)
  load(cluster, 1_000, 3)
  // Member 3 misses one proposal and its proposer's answers, and the others get both.
  const view = 4 * Math.ceil(cluster.machine(3).replica.view / 4) + 5
  cluster.tamper = (from, to, message) =>
    from === 1 && to === 3 && cluster.machine(3).replica.view === view ? [] : [message]
  const gapMs = load(cluster, 3_000, 2)
  assert(gapMs > DELAY_MS && gapMs <= 5 * DELAY_MS, `${gapMs} ms`)
})

const ATTACKS: Readonly<Record<string, (cluster: Cluster) => Cluster['tamper']>> = {
  'hides its votes and batches from each proposer': (cluster) => (from, to, message) => {
    const view = message.kind === 'vote' ? message.vote.view + 1 : cluster.machine(3).replica.view
    const isHidden = message.kind === 'proposal' ? to === 2 : to === view % 4
    return from === 3 && isHidden ? [] : [message]
  },
  'answers no ping': () => (from, _, message) =>
    from === 3 && message.kind === 'pong' ? [] : [message],
  'talks to one member only': () => (from, to, message) =>
    from === 3 && to !== 1 ? [] : [message],
  'adds a SKIP to every vote': () => (from, _, message) => {
    if (from !== 3 || message.kind !== 'vote') return [message]
    const skip = { ...message.vote, kind: 'skip', view: message.vote.view + 1 } as const
    return [message, { kind: 'vote', vote: skip }]
  },
}

for (const [name, createTamper] of Object.entries(ATTACKS))
  test(`no honest member votes to skip another because a faulty one ${name}`, () => {
    for (let seed = 1; seed <= 4; seed++) {
      const cluster = new Cluster(4, seed)
      cluster.run(10_000)
      const skipped = watchSkips(cluster, createTamper(cluster), 3)
      for (let batch = 0; batch < 20; batch++) {
        cluster.pack(3, `${batch}`)
        cluster.run(1_500)
      }
      skipped.delete(3)
      assert.deepEqual([...skipped], [], `seed ${seed}`)
    }
  })

/**
 * Gives each link a delay in milliseconds, or drops its message at null. Links keep their order.
 */
function delayLinks(cluster: Cluster, findDelayMs: (from: number, to: number) => number | null) {
  const lastMs = new Map<string, number>()
  return (from: number, to: number, message: PeerMessage): PeerMessage[] => {
    const delayMs = findDelayMs(from, to)
    if (delayMs === null) return []
    const atMs = Math.max(cluster.nowMs + delayMs, (lastMs.get(`${from} ${to}`) ?? 0) + 0.001)
    lastMs.set(`${from} ${to}`, atMs)
    cluster.at(atMs - cluster.nowMs, () => cluster.feed(to, { kind: 'message', from, message }))
    return []
  }
}

test('a distant member keeps its turns although a faulty one hides work from it', () => {
  const cluster = new Cluster(4, 1)
  const links = delayLinks(cluster, (from, to) => {
    if (from === 3 && to === 1) return null
    return from === 1 || to === 1 ? 0.45 * DELAY_MS : 3
  })
  cluster.tamper = links
  cluster.run(9_000)
  const skipped = watchSkips(cluster, links, 3)
  for (let batch = 0; batch < 30; batch++) {
    cluster.pack(3, `${batch}`)
    cluster.run(700)
  }
  assert(!skipped.has(1))
})

test('a dead member costs no doubled timeout after a round of views without a commit', () => {
  const cluster = startBusy(4, 1)
  cluster.kill(0)
  load(cluster, 6_000, 2)
  const untilMs = cluster.nowMs + 5 * DELAY_MS
  cluster.tamper = (_, __, message) => {
    const isCommit = message.kind === 'vote' && message.vote.kind === 'commit'
    return isCommit && cluster.nowMs < untilMs ? [] : [message]
  }
  const gapMs = load(cluster, 6_000, 2)
  assert(gapMs >= 4 * DELAY_MS && gapMs <= 7 * DELAY_MS, `${gapMs} ms`)
})

test('a healthy shard sends no ping, whether it is busy or idle', () => {
  for (const size of [4, 7]) {
    const cluster = startBusy(size, 1)
    cluster.tamper = (_, __, message) => {
      assert.notEqual(message.kind, 'ping')
      return [message]
    }
    load(cluster, 2_000, 0)
    cluster.run(10_000)
  }
})
