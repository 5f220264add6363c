import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ZERO_HASH } from '@shardnet/protocol/primitives'
import { decisionCode, outboxMessageKind, resultCode, type Seat } from '@shardnet/protocol/wire'
import { BLOCK_ROWS_MAX, LiveStats, TRANSACTION_ROWS_MAX } from '../../src/host/live/live-stats.ts'
import { liveView } from '../../src/host/live/live-view.ts'
import type { LiveReading } from '../../src/host/live/live-reading.ts'
import { executionOf, peerOf, readingOf } from './fixture.ts'

interface Shown {
  readonly throughput: { readonly perSecond: readonly number[]; readonly committedTotal: number }
  readonly latency: {
    readonly commit: unknown
    readonly ownBatches: {
      readonly count: number
      readonly medianMs: number
      readonly p99Ms: number
    }
  }
  readonly shardList: readonly Readonly<Record<string, number | null>>[]
  readonly peers: readonly Readonly<Record<string, unknown>>[]
  readonly blocks: readonly { readonly height: number; readonly transactions: number }[]
  readonly transactions: readonly Readonly<Record<string, unknown>>[]
}

/** As a reader of the endpoint gets it. */
const shown = (reading: LiveReading): Shown => JSON.parse(JSON.stringify(liveView(reading)))

test('committed transactions are counted by whole second, and the second under way is not shown', () => {
  let nowMs = 10_500
  const stats = new LiveStats(() => nowMs)
  stats.onExecuted(executionOf(1, 30, { stale: 4 }))
  nowMs = 11_100
  stats.onExecuted(executionOf(2, 5))
  nowMs = 11_900
  stats.onExecuted(executionOf(3, 5))
  nowMs = 12_300
  stats.onExecuted(executionOf(4, 99))
  const { perSecond, committedTotal } = shown(readingOf(stats)).throughput
  assert.deepEqual(perSecond, [30, 10])
  assert.equal(committedTotal, 139)
})

test('throughput covers one minute and forgets what is older', () => {
  let nowMs = 0
  const stats = new LiveStats(() => nowMs)
  for (let second = 0; second < 200; second++) {
    nowMs = 1000 * second + 1
    stats.onExecuted(executionOf(second, 1 + (second % 2)))
  }
  const { perSecond } = shown(readingOf(stats)).throughput
  assert.equal(perSecond.length, 60)
  assert.deepEqual(new Set(perSecond), new Set([1, 2]))
  assert.ok(stats.record.committedBySecond.size <= 61)
  nowMs += 60_000
  assert.deepEqual(
    shown(readingOf(stats)).throughput.perSecond.filter((value) => value > 0),
    [2],
    'only the newest second is left, a minute later',
  )
})

test('latency is that of the last minute, and null without any', () => {
  let nowMs = 0
  const stats = new LiveStats(() => nowMs)
  stats.onOwnBatch(9_999)
  stats.onCommitted(null)
  nowMs = 70_000
  for (let ms = 1; ms <= 100; ms++) stats.onOwnBatch(ms)
  const { commit, ownBatches } = shown(readingOf(stats)).latency
  assert.equal(commit, null)
  assert.deepEqual(ownBatches, { count: 100, medianMs: 50, p99Ms: 99 })
})

test('blocks and transactions come newest first, with what failed and what came from elsewhere', () => {
  const stats = new LiveStats(() => 1000)
  for (let height = 1; height <= 30; height++) stats.onExecuted(executionOf(height, 1))
  stats.onExecuted(executionOf(31, 1, { stale: 1, importsFrom: 2 }))
  const { blocks, transactions, shardList } = shown(readingOf(stats))
  assert.equal(blocks.length, BLOCK_ROWS_MAX)
  assert.deepEqual(
    blocks.slice(0, 3).map(({ height, transactions: count }) => [height, count]),
    [
      [31, 2],
      [30, 1],
      [29, 1],
    ],
  )
  assert.equal(transactions.length, TRANSACTION_ROWS_MAX)
  assert.deepEqual(transactions.slice(0, 4), [
    { kind: 'ordered', tag: '1f01000000000000', height: 31, author: 3, result: 'STALE' },
    { kind: 'ordered', tag: '1f00000000000000', height: 31, author: 3, result: 'OK' },
    { kind: 'credit', tag: '0909090909090909', height: 31, source: 2 },
    { kind: 'ordered', tag: '1e00000000000000', height: 30, author: 3, result: 'OK' },
  ])
  assert.deepEqual(
    shardList.map(({ shard, height }) => [shard, height]),
    [
      [1, 8],
      [0, null],
      [2, 77],
    ],
    'its own shard first; another one only as far as it proved something here',
  )
})

test('peers are those of the shard, each with its state; other shards only count', () => {
  const stats = new LiveStats(() => 1000)
  stats.onExecuted(executionOf(2, 0))
  const { peers, shardList } = shown(readingOf(stats))
  assert.deepEqual(
    peers.map(({ validator, isConnected, lastError, proposedHeight }) => [
      validator,
      isConnected,
      lastError,
      proposedHeight,
    ]),
    [
      [1, true, null, null],
      [2, false, 'refused', 2],
      [3, true, null, null],
    ],
  )
  assert.deepEqual(
    shardList.map(({ shard, connectedPeers, inFlight }) => [shard, connectedPeers, inFlight]),
    [
      [1, 2, null],
      [0, 1, 5],
      [2, 0, 0],
    ],
  )
})

test('an answer stays below 64 KiB, whatever the size of the network and of its blocks', () => {
  const stats = new LiveStats(() => 1000)
  for (let height = 1; height < 40; height++)
    stats.onExecuted(executionOf(height, 250, { importsFrom: height }))
  const committee = Array.from({ length: 299 }, (_, index) => ({
    ...peerOf(1, index + 1, index !== 250),
    lastError: 'x'.repeat(10_000),
  }))
  const identity = { ...readingOf(stats).identity, shards: 400, validatorsPerShard: 300 }
  const reading = readingOf(stats, { identity, peers: committee })
  assert.ok(JSON.stringify(liveView(reading)).length < 65_536)
  assert.equal(shown(reading).peers[0]?.['validator'], 251, 'who is gone is never left out')
})

test('a settled deal is one committed transaction; a lock is none, and no failure', () => {
  const stats = new LiveStats(() => 0)
  const results = Uint8Array.of(
    resultCode.ok,
    resultCode.locked,
    resultCode.locked,
    resultCode.locked,
    resultCode.declined,
  )
  const resultCounts = Object.values(resultCode).map(
    (code) => results.filter((result) => result === code).length,
  )
  const event = {
    batches: [{ author: 3, count: 5, tags: new Uint8Array(40).fill(1), results }],
    credits: [{ source: 2, first: 0, count: 1, tags: new Uint8Array(8) }],
    decisions: Object.values(decisionCode).map((code) => ({ code })),
  }
  stats.onExecuted({ ...executionOf(1, 0), executed: { height: 1, event, resultCounts } })
  const { blocks, transactions, throughput } = shown(readingOf(stats))
  assert.partialDeepStrictEqual(blocks[0], { transactions: 5, committed: 2, failed: 1 })
  assert.equal(throughput.committedTotal, 2)
  assert.equal(transactions.at(-1)?.['kind'], 'dealMessage')
})

test('a marker is not shown as part of a deal', () => {
  const stats = new LiveStats(() => 0)
  const messages = new Uint8Array(3 * 96).fill(outboxMessageKind.marker, 2 * 96)
  const imports = [{ header: { shard: 2, height: 1 }, first: 4, messages }]
  const credits = [{ source: 2, first: 5, count: 2, tags: new Uint8Array(16) }]
  const executed = { height: 1, event: { batches: [], credits, decisions: [] }, resultCounts: [] }
  stats.onExecuted({ ...executionOf(1, 0), imports, executed })
  assert.deepEqual(
    stats.record.transactions.map(({ kind }) => kind),
    ['marker', 'dealMessage'],
  )
})

test('peers and committees are shown by the seats of the validator’s configuration', () => {
  const reading = readingOf(new LiveStats(() => 0))
  // 0/2 and 1/2 have changed places.
  const swap = ({ shard, validator }: Seat, number: number) => {
    return { shard: number > 0 && validator === 2 && shard < 2 ? 1 - shard : shard, validator }
  }
  const reconfiguration = { newest: 1, isDrawing: false, waitsFor: [] }
  const view = shown({
    ...reading,
    status: { ...reading.status, configuration: 1, reconfiguration },
    peers: [peerOf(0, 2), peerOf(1, 2, false)],
    configurations: {
      at: (number) => ({ number, randomness: ZERO_HASH }),
      idAt: swap,
      seatOf: swap,
    },
  })
  assert.partialDeepStrictEqual(view, {
    peers: [{ validator: 2, isConnected: true }],
    seating: {
      committees: [{ shard: 1, members: ['1/0', '1/1', '0/2', '1/3'], newcomers: ['0/2'] }],
    },
  })
  assert.partialDeepStrictEqual(shown(reading), { seating: null })
})
