import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NEW_SEGMENT_NAME } from '@shardnet/protocol/log'
import { hexOf } from '@shardnet/protocol/primitives'
import { WriteAheadLog } from '../../src/host/storage/write-ahead-log.ts'
import { diskError, FaultyFiles, LOSES_ALL, LOSES_CONTENT } from './faulty-files.ts'
import { FOLDER, isLogError, NETWORK, openLog, recordOf, textsOf } from './open-log.ts'

const SEGMENT_BYTES_MAX = 300
const APPENDS = 8

/** A disk under a validator that stopped because one sync failed. */
interface Stopped {
  readonly files: FaultyFiles
  readonly acknowledged: readonly string[]
  /** False when the process made fewer syncs. */
  readonly hasFailed: boolean
}

/** Appends until the n-th sync fails; the disk gives up what that sync should have written. */
async function stopAtSync(failing: number): Promise<Stopped> {
  const files = new FaultyFiles()
  files.givesUpWrites = true
  let syncs = 0
  files.before = ({ kind }) => {
    if (kind === 'sync' && ++syncs === failing) throw diskError('EIO', 'fdatasync')
  }
  const { log } = await openLog(files, { segmentBytesMax: SEGMENT_BYTES_MAX })
  const acknowledged: string[] = []
  try {
    for (let index = 0; index < APPENDS; index++) {
      await log.append([recordOf(index)])
      acknowledged.push(hexOf(recordOf(index)))
    }
  } catch (error) {
    assert.ok(isLogError('sync')(error))
  }
  const hasFailed = acknowledged.length < APPENDS
  if (hasFailed) await log.close()
  return { files: files.restarted(), acknowledged, hasFailed }
}

test('after a failed sync, the next start makes the records durable before it returns them', async () => {
  let unreported = 0
  for (let failing = 1; ; failing++) {
    const { files, acknowledged, hasFailed } = await stopAtSync(failing)
    if (!hasFailed) break
    const restarted = await openLog(files, { segmentBytesMax: SEGMENT_BYTES_MAX })
    const reported = textsOf(restarted.records)
    assert.deepEqual(reported.slice(0, acknowledged.length), acknowledged, `sync ${failing}`)
    unreported += reported.length - acknowledged.length
    const afterPowerCut = await openLog(files.crash(LOSES_ALL))
    assert.deepEqual(textsOf(afterPowerCut.records), reported, `sync ${failing}`)
    await restarted.log.append([recordOf(100)])
    const later = await openLog(files.crash(LOSES_ALL))
    assert.deepEqual(textsOf(later.records), [...reported, hexOf(recordOf(100))], `sync ${failing}`)
  }
  assert.equal(
    unreported,
    APPENDS,
    'each group was once read before anybody knew that it is durable',
  )
})

test('a start that dies at any step of writing the segment again loses nothing and forgets nothing', async () => {
  for (let failing = 1; (await stopAtSync(failing)).hasFailed; failing++) {
    for (const isKilled of [true, false]) await dieAtEachStep(failing, isKilled)
  }
})

/**
 * Killed, or with its power; whatever the next process then reads and tells survives the next power
 * cut.
 */
async function dieAtEachStep(failing: number, isKilled: boolean): Promise<void> {
  for (let dieAt = 0; ; dieAt++) {
    const { files, acknowledged } = await stopAtSync(failing)
    files.before = (_, index) => {
      if (index >= dieAt) throw new Error('the process dies')
    }
    const started = await openLog(files).then(
      () => true,
      () => false,
    )
    const left = isKilled
      ? [files.restarted()]
      : [LOSES_ALL, LOSES_CONTENT].map((choice) => files.crash(choice))
    for (const next of left) {
      const { records } = await openLog(next)
      const where = `sync ${failing}, operation ${dieAt}`
      assert.deepEqual(textsOf(records).slice(0, acknowledged.length), acknowledged, where)
      assert.deepEqual(
        textsOf((await openLog(next.crash(LOSES_ALL))).records),
        textsOf(records),
        where,
      )
    }
    if (started) return
  }
}

test('recovery rewrites the bytes that it verified, even if they leave the page cache meanwhile', async () => {
  const { files, acknowledged } = await stopAtSync(3)
  const { recovered } = await WriteAheadLog.open({
    directory: FOLDER,
    networkId: NETWORK,
    files,
  })
  const reported: string[] = []
  for await (const { bytes } of recovered) {
    reported.push(hexOf(bytes))
    files.evict()
  }
  assert.equal(reported.length, acknowledged.length + 1, 'the group of the failed sync was read')
  assert.deepEqual(textsOf((await openLog(files.crash(LOSES_ALL))).records), reported)
})

test('a sync that fails during recovery fails the start, and the next start discards its temporary file', async () => {
  const { files } = await stopAtSync(3)
  files.before = ({ kind }) => {
    if (kind === 'sync') throw diskError('EIO', 'fdatasync')
  }
  await assert.rejects(openLog(files), isLogError('sync', /check the disk/))
  assert.ok(files.snapshot().has(`${FOLDER}/${NEW_SEGMENT_NAME}`), 'the try left its file')
  const next = files.restarted()
  const { records } = await openLog(next)
  assert.deepEqual(textsOf((await openLog(next.crash(LOSES_ALL))).records), textsOf(records))
  assert.ok(!next.snapshot().has(`${FOLDER}/${NEW_SEGMENT_NAME}`))
})

test('after an orderly end nothing is written again', async () => {
  const files = new FaultyFiles()
  const { log } = await openLog(files)
  await log.append([recordOf(0)])
  await log.close()
  const next = files.restarted()
  await openLog(next)
  assert.deepEqual(
    next.operations.map(({ kind }) => kind),
    ['sync', 'syncFolder', 'remove', 'syncFolder'],
  )
})
