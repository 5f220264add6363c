import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SEGMENT_FULL_BYTES } from '@shardnet/protocol/log'
import { must, ZERO_HASH } from '@shardnet/protocol/primitives'
import { Join, SNAPSHOT_HEAD_BYTES } from '@shardnet/protocol/snapshot'
import { drainRound, EMPTY_BODY, type Drain, type Proposal } from '@shardnet/protocol/wire'
import { ChainIndex } from '../../src/runtime/chain/chain-index.ts'
import { openLog } from '../../src/host/chain/opened-chain.ts'
import { WriteAheadLog } from '../../src/host/storage/write-ahead-log.ts'
import { SuccessorOffers } from '../../src/host/snapshot/successor-offers.ts'
import { Retention } from '../../src/host/snapshot/retention.ts'
import { SnapshotFolder } from '../../src/host/snapshot/snapshot-folder.ts'
import { SnapshotManager } from '../../src/host/snapshot/snapshot-manager.ts'
import { diskError, FaultyFiles, KEEPS_ALL } from '../log/faulty-files.ts'
import { context, ledger, snapshotOf, startOf } from './epoch-ends.ts'
import { SnapshotPace } from '../../src/host/snapshot/snapshot-pace.ts'
import { tableHash } from '../../src/host/crypto/table-hash.ts'

async function managerOf({
  diskBytesMax = 2 ** 20,
  partsMax = 0,
  pruneBytes = 0,
  isSuccessor = false,
  files = new FaultyFiles(),
  freeBytes = (): number => Infinity,
} = {}) {
  const options = { directory: '/log', networkId: ZERO_HASH, files }
  const { log, recovered } = await WriteAheadLog.open(options)
  assert.ok((await recovered[Symbol.asyncIterator]().next()).done)
  const index = new ChainIndex(tableHash)
  const folder = new SnapshotFolder('/snapshot', files)
  const retention = new Retention(
    { context, index, ledger, log, diskBytesMax, pruneBytes, partsMax, freeBytes, isSuccessor },
    await folder.open(),
  )
  const warnings: string[] = []
  const pace = new SnapshotPace(() => true)
  const manager = new SnapshotManager({ context, folder, retention, log }, pace, (one) =>
    warnings.push(one),
  )
  const endEpochs = async (count: number, drain?: Drain): Promise<void> => {
    for (let left = count; left > 0; left--) {
      const start = startOf(index.height + 1, drain)
      const { header, mark } = start.link
      const [position] = await log.append([Uint8Array.of(1)], 'newSegment')
      index.addFinal({ height: header.height, hash: ZERO_HASH })
      index.add({ kind: 'epochStart', ...start }, must(position, 'a position'))
      retention.onExecuted({ header, body: { ...EMPTY_BODY, mark } } as Proposal)
      await manager.work()
    }
  }
  const names = () => files.list(folder.path)
  return { files, folder, index, log, retention, manager, warnings, endEpochs, names }
}

for (const kind of ['create', 'write', 'sync', 'rename'])
  test(`a disk that is full at the ${kind} of a snapshot loses nothing`, async () => {
    const { files, retention, warnings, endEpochs, names } = await managerOf()
    await endEpochs(3)
    const before = files.snapshot()
    files.before = (operation) => {
      if (operation.kind === kind && operation.path.startsWith('/snapshot'))
        throw diskError('ENOSPC', kind)
    }
    await endEpochs(1)
    assert.match(warnings.join('\n'), /^\/snapshot: a snapshot is left out \(ENOSPC.*$/)
    assert.partialDeepStrictEqual(files.snapshot(), before)
    assert.deepEqual(await names(), ['00000002.state', '00000003.state'])
    assert.ok(!retention.isHoldingCheckpoint)
    files.before = () => {}
    await endEpochs(1)
    assert.deepEqual(await names(), ['00000003.state', '00000005.state'])
  })

test('half a snapshot is removed by a stop, and by the start after a kill', async () => {
  const { files, manager, endEpochs, names } = await managerOf()
  let killed = files
  files.before = ({ kind, path }) => {
    if (kind !== 'write' || path !== '/snapshot/new') return
    killed = files.crash(KEEPS_ALL)
    void manager.stop()
  }
  await endEpochs(1)
  assert.deepEqual(await names(), [])
  assert.deepEqual(await killed.list('/snapshot'), ['new'])
  assert.deepEqual(await new SnapshotFolder('/snapshot', killed).open(), [])
  assert.deepEqual(await killed.list('/snapshot'), [])
})

test('a snapshot above the budget is left out with a sentence, and its log stays', async () => {
  const { log, warnings, endEpochs, names } = await managerOf({
    diskBytesMax: snapshotOf(1).length,
  })
  await endEpochs(3)
  assert.match(warnings.join(), /epoch 3 \(\d+ bytes\) does not fit into diskBytesMax/)
  assert.deepEqual([await names(), log.earlier.length], [[], 2])
})

const drainOf = (attempt: number): Drain => ({
  attempt,
  round: drainRound.drained,
  successor: ZERO_HASH,
  shards: 3,
  escrows: 0,
  overfullShard: null,
})

const AWAITED = [
  ["a drained shard's snapshot", { isSuccessor: false }, drainOf(1)],
  ["a successor's first snapshot", { isSuccessor: true }, undefined],
] as const

for (const [name, options, drain] of AWAITED) {
  test(`${name} is written beyond the budget, and takes none of it from the log`, async () => {
    const { retention, warnings, endEpochs, names } = await managerOf({
      ...options,
      diskBytesMax: snapshotOf(1).length,
    })
    await endEpochs(1, drain)
    assert.deepEqual([await names(), warnings, retention.bytesUsed], [['00000001.state'], [], 0])
    await endEpochs(1)
    assert.match(warnings.join(), /epoch 2 .* does not fit/)
  })

  test(`${name} is tried until it is durable, and no checkpoint passes it`, async () => {
    let free = 0
    const { files, retention, manager, endEpochs, names } = await managerOf({
      ...options,
      freeBytes: () => free,
    })
    const state = async () => [await names(), retention.isOwing, retention.isHoldingCheckpoint]
    await endEpochs(1, drain)
    assert.deepEqual(await state(), [[], true, true])
    free = Infinity
    files.before = ({ kind, path }) => {
      if (kind === 'sync' && path === '/snapshot/new') throw diskError('EIO', kind)
    }
    await manager.work()
    assert.deepEqual(await state(), [[], true, true])
    files.before = () => {}
    await manager.work()
    assert.deepEqual(await state(), [['00000001.state'], false, false])
  })
}

test('a successor waits for a snapshot of the present attempt, and is offered no other', async () => {
  const { index, retention, endEpochs } = await managerOf({ partsMax: 16 })
  const drained = { parameters: ledger.parameters, roots: { ...ledger.roots, drain: drainOf(2) } }
  const offers = new SuccessorOffers({ ledger: drained, index, retention })
  const offered = (successor: string) => offers.selectFiles(successor).map(({ epoch }) => epoch)
  const ended: string[] = []
  const waits = [ZERO_HASH, 'other'].map((id) => offers.wait(id, 1e9).then(() => ended.push(id)))
  await endEpochs(1)
  await endEpochs(1, drainOf(1))
  offers.wake()
  await endEpochs(1, drainOf(2))
  assert.deepEqual([offered(ZERO_HASH), offered('other'), ended], [[3], [], []])
  offers.wake()
  await waits[0]
  await offers.wait(ZERO_HASH, 1e9)
  assert.deepEqual(ended, [ZERO_HASH])
})

test('a snapshot never takes the last bytes of the disk, which the log needs', async () => {
  let free = snapshotOf(1).length + 4_096
  const { files, warnings, endEpochs, names } = await managerOf({ freeBytes: () => free })
  files.before = ({ path }) => assert.notEqual(path, '/snapshot/new')
  await endEpochs(1)
  assert.match(warnings.join(), /epoch 1 \(\d+ bytes\) does not fit .* onto the disk/)
  files.before = () => {}
  free += 2 * 2 ** 20
  await endEpochs(1)
  assert.deepEqual(await names(), ['00000002.state'])
})

test('a start on a disk that half a snapshot has filled removes it, and nothing else', async () => {
  const kept = ['/snapshot/00000001.state', snapshotOf(1)] as const
  const files = new FaultyFiles(new Map([kept, ['/snapshot/new', snapshotOf(2)]]))
  const lock = files.lock.bind(files)
  files.lock = async (...folder) => {
    if ((await files.list('/snapshot')).includes('new')) throw diskError('ENOSPC', 'write')
    return lock(...folder)
  }
  const options = { directory: '/log', networkId: ZERO_HASH, files }
  await openLog(options, new SnapshotFolder('/snapshot', files))
  assert.deepEqual(await files.list('/snapshot'), ['00000001.state'])
})

test('old parts of the log never take the space of the next snapshot', async () => {
  const diskBytesMax = Math.floor(3.7 * snapshotOf(1).length)
  const { warnings, endEpochs } = await managerOf({ diskBytesMax, partsMax: 16 })
  await endEpochs(16)
  assert.deepEqual(warnings, [])
})

test('when space is short, old log parts are pruned first, then the older snapshot with its part', async () => {
  let capacity = Infinity
  const { log, retention, manager, endEpochs, names } = await managerOf({
    diskBytesMax: 2 ** 30,
    partsMax: 16,
    pruneBytes: 1_000,
    freeBytes: (): number => capacity - log.bytesUsed - retention.bytesUsed,
  })
  await endEpochs(5)
  const withSpace = async (bytes: number) => {
    capacity = 2 * SEGMENT_FULL_BYTES
    capacity += bytes - retention.spaceBytes
    const canFree = retention.canFreeSpace
    await manager.work()
    return [canFree, (await names()).length, log.earlier.length]
  }
  assert.deepEqual(await withSpace(1_000), [false, 2, 4])
  assert.deepEqual(await withSpace(999), [true, 2, 1])
  assert.deepEqual(await withSpace(999), [true, 1, 0])
  assert.deepEqual(await withSpace(999), [false, 1, 0])
})

test('free space excludes a reserve for the next snapshot, even before the first one', async () => {
  const { retention } = await managerOf({ diskBytesMax: 2 ** 20 })
  const keptBytes = 2 ** 20 - retention.spaceBytes
  const { length } = snapshotOf(1)
  assert.ok(keptBytes > length - 1_000 && keptBytes < 2 * length, `${keptBytes} for ${length}`)
})

test('a snapshot that somebody removed does not hold up pruning', async () => {
  const { files, folder, log, warnings, endEpochs } = await managerOf()
  await endEpochs(2)
  await files.remove(folder.pathOf(1))
  await endEpochs(1)
  assert.deepEqual([warnings, log.earlier.length], [[], 1])
})

test('a damaged snapshot is reported once, and a peer joins from the older one', async () => {
  const rotten = snapshotOf(2).fill(7, SNAPSHOT_HEAD_BYTES, SNAPSHOT_HEAD_BYTES + 8)
  for (const damaged of [rotten, snapshotOf(2).subarray(0, -1), Buffer.alloc(0)]) {
    const contents = new Map([
      ['/snapshot/00000001.state', snapshotOf(1)],
      ['/snapshot/00000002.state', damaged],
    ])
    const { manager } = await managerOf({ files: new FaultyFiles(contents) })
    const join = new Join({ ...context, self: 1, size: 2, epochMin: 1, timeoutMs: 1 })
    const errors: unknown[] = []
    for (let nowMs = 0; nowMs < 10; nowMs++)
      for (const { bytes } of join.requests(nowMs)) {
        const answer = await manager
          .answer(bytes)
          .catch((error: unknown) => void errors.push(error))
        if (answer?.kind === 'state') join.onAnswer(0, answer.bytes, nowMs)
      }
    assert.ok(join.draft !== null)
    assert.match(errors.join('\n'), /^.*00000002.state: the snapshot is damaged.*$/)
  }
})

test('a large snapshot uses a sixteenth of the thread until it is urgent; a small one is not paced', () => {
  let isUrgent = false
  const pace = new SnapshotPace(() => isUrgent)
  const write = (workMs: number) => pace.computePauseMs({ kind: 'write' }, workMs)
  assert.deepEqual([write(200), write(4), write(60_000)], [0, 60, 500])
  isUrgent = true
  assert.equal(write(4), 0)
  isUrgent = false
  assert.deepEqual([pace.computePauseMs({ kind: 'create' }, 4), write(4)], [0, 0])
})
