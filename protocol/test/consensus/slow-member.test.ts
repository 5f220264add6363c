import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RoundTrips } from '../../src/consensus/state/round-trips.ts'
import type { PeerMessage } from '../../src/wire/peer-message.ts'
import { Cluster } from './cluster.ts'

/** The cluster's assumed bound of a network delay. */
const DELAY_MS = 100
const NEAR_MS = 2
const WITNESS = 2

/** A message's delay in milliseconds; null drops it. */
type Links = (from: number, to: number, message: PeerMessage) => number | null

function distant(seat: number, delayMs: number | null): Links {
  return (from, to) => (from === seat || to === seat ? delayMs : NEAR_MS)
}

/** A shard under load, on links that keep their order but for messages that are held back. */
class BusyShard {
  readonly cluster: Cluster
  /** Blocks a second on near links. */
  readonly healthyRate: number
  links: Links = () => NEAR_MS
  heldMs: (from: number, message: PeerMessage) => number = () => 0
  readonly #skipped = new Set<number>()
  readonly #lastMs = new Map<string, number>()

  constructor(size: number) {
    this.cluster = new Cluster(size, 1)
    this.cluster.tamper = (from, to, message) => {
      const heldMs = this.heldMs(from, message)
      if (heldMs === 0) this.#send(from, to, message)
      else this.cluster.at(heldMs, () => this.#send(from, to, message))
      return []
    }
    this.load(1_000)
    this.healthyRate = this.load(1_000)
  }

  /** Packs a batch every 50 ms, and returns the blocks a second. */
  load(durationMs: number): number {
    const { cluster } = this
    const { committed } = cluster.machine(WITNESS)
    const before = committed.length
    for (let batch = 0; batch < durationMs / 50; batch++) {
      cluster.pack(batch % cluster.machines.length, `${cluster.nowMs}`)
      cluster.run(50)
    }
    return ((committed.length - before) * 1_000) / durationMs
  }

  /** The share of the healthy rate of blocks that is left after the replicas have adapted. */
  measureKeptShare(): number {
    this.load(5_000)
    return this.load(4_000) / this.healthyRate
  }

  countLostTurns(seat: number): number {
    return [...this.#skipped].filter((view) => view % this.cluster.machines.length === seat).length
  }

  #send(from: number, to: number, message: PeerMessage): void {
    const { cluster } = this
    const delayMs = this.links(from, to, message)
    if (delayMs === null) return
    const afterMs = (this.#lastMs.get(`${from} ${to}`) ?? 0) + 0.001
    const atMs = Math.max(cluster.nowMs + delayMs + cluster.random.float(), afterMs)
    this.#lastMs.set(`${from} ${to}`, atMs)
    cluster.at(atMs - cluster.nowMs, () => {
      cluster.feed(to, { kind: 'message', from, message })
      const { certificates } = cluster.machine(WITNESS).replica
      for (const view of certificates.of('skip').keys()) this.#skipped.add(view)
    })
  }
}

for (const [size, late] of [
  [4, new Set([3])],
  [7, new Set([5, 6])],
] as const)
  test(`${late.size} of ${size} that hold their proposals for 280 ms leave most of the blocks`, () => {
    const shard = new BusyShard(size)
    shard.heldMs = (from, { kind }) => (late.has(from) && kind === 'proposal' ? 280 : 0)
    const share = shard.measureKeptShare()
    assert(share >= 0.7, `${share}`)
  })

test('a member that also holds its pongs gets four network delays and a few usual turns', () => {
  for (const [pongMs, proposalMs, keepsTurns] of [
    [190, 400, true],
    [190, 500, false],
    [700, 400, false],
  ] as const) {
    const shard = new BusyShard(4)
    const held: Partial<Record<PeerMessage['kind'], number>> = {
      pong: pongMs,
      proposal: proposalMs,
    }
    shard.heldMs = (from, { kind }) => (from === 3 ? (held[kind] ?? 0) : 0)
    const share = shard.measureKeptShare()
    assert(
      keepsTurns ? share > 0.15 && share < 0.3 : share > 0.6,
      `${pongMs}, ${proposalMs}: ${share}`,
    )
  }
})

test('an honest member on links slower than the network delay leaves most of the blocks', () => {
  for (const delayMs of [110, 130, 200, 250]) {
    const shard = new BusyShard(4)
    shard.links = distant(1, delayMs)
    const share = shard.measureKeptShare()
    assert(share >= 0.7, `${delayMs} ms: ${share}`)
  }
})

test('a slow member has its turns back once its links are within the network delay', () => {
  const shard = new BusyShard(4)
  shard.links = distant(1, 130)
  shard.load(4_000)
  shard.links = distant(1, 80)
  shard.load(5_000)
  const lost = shard.countLostTurns(1)
  shard.load(3_000)
  assert(lost > 0)
  assert.equal(shard.countLostTurns(1), lost)
})

test('with one member dead and another on links of 200 ms, a near proposer keeps its turns', () => {
  const shard = new BusyShard(4)
  shard.links = distant(1, 200)
  shard.cluster.kill(3)
  shard.load(10_000)
  const lost = shard.countLostTurns(0)
  shard.load(20_000)
  assert.equal(shard.countLostTurns(0), lost)
})

test('a member within the network delay keeps its turns although its predecessor ignores it', () => {
  for (const [delayMs, blockIntervalMs] of [
    [NEAR_MS, 2],
    [30, 20],
    [90, 20],
  ] as const) {
    const shard = new BusyShard(4)
    for (const { replica } of shard.cluster.machines)
      Object.assign(replica.parameters.timing, { blockIntervalMs })
    const links = distant(1, delayMs)
    shard.links = links
    shard.load(3_000)
    shard.links = (from, to, message) => (from === 0 && to === 1 ? null : links(from, to, message))
    shard.load(6_000)
    assert.equal(shard.countLostTurns(1), 0, `${delayMs} ms`)
  }
})

test('a member that was slow to answer is found silent within eight network delays', () => {
  const shard = new BusyShard(4)
  const { replica } = shard.cluster.machine(WITNESS)
  replica.detector.roundTrips.onPingSent(1, replica.nowMs - 60_000)
  replica.detector.roundTrips.onPong(1, replica.nowMs)
  shard.links = distant(1, null)
  shard.load(10 * DELAY_MS)
  assert(replica.detector.isSilent(1, replica.nowMs))
})

test('a round trip is exact only by a pong that leaves no ping unanswered', () => {
  const trips = new RoundTrips()
  const read = () => [trips.exactMsOf(1), trips.atMostMsOf(1)]
  trips.onPong(1, 0)
  for (const atMs of [100, 200]) trips.onPingSent(1, atMs)
  trips.onPong(1, 400)
  assert.deepEqual(read(), [null, 300])
  trips.onPong(1, 490)
  assert.deepEqual(read(), [290, 290])
  // The first of these is lost.
  for (const atMs of [1_000, 1_500]) trips.onPingSent(1, atMs)
  trips.onPong(1, 1_550)
  assert.deepEqual(read(), [290, 550])
})

test('a member within the network delay has its turns back after pings to it were lost', () => {
  for (const size of [4, 7]) {
    const shard = new BusyShard(size)
    shard.links = distant(1, 80)
    shard.load(2_000)
    shard.links = distant(1, null)
    shard.load(1_000)
    shard.links = distant(1, 80)
    shard.load(8_000)
    const lost = shard.countLostTurns(1)
    shard.load(3_000)
    assert.equal(shard.countLostTurns(1), lost)
  }
})

test('the pings of a member at most double the log of an idle shard', () => {
  const cluster = new Cluster(4, 1)
  const countRecords = (): number => {
    const before = cluster.machine(0).disk.length
    cluster.run(40_000)
    return cluster.machine(0).disk.length - before
  }
  cluster.run(10_000)
  const idle = countRecords()
  const ping = (): void => {
    const { view } = cluster.machine(3).replica
    cluster.send(3, [view % 4], { kind: 'ping', view })
    cluster.at(10, ping)
  }
  ping()
  const pinged = countRecords()
  assert(pinged > idle && pinged <= 2 * idle, `${pinged} records, against ${idle}`)
})

test('links that close twice a second cost under a fifth of the blocks', () => {
  const shard = new BusyShard(4)
  const { cluster } = shard
  const flap = (a: number, b: number): void =>
    cluster.at(1_000 * cluster.random.float(), () => {
      cluster.feed(a, { kind: 'disconnected', from: b })
      cluster.feed(b, { kind: 'disconnected', from: a })
      flap(a, b)
    })
  for (let a = 0; a < 4; a++) for (let b = 0; b < a; b++) flap(a, b)
  assert(shard.load(5_000) >= 0.8 * shard.healthyRate)
})
