import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CopyFile, decodeCopyFile } from '../../src/host/snapshot/copy-file.ts'
import { diskError, FaultyFiles, LOSES_ALL, LOSES_CONTENT } from '../log/faulty-files.ts'

const PATH = '/data/inheritance'
const recordOf = (mark: number) => Buffer.alloc(10, mark)

/** The first bytes of the records that a start would read; null if there is no finished file. */
function marksIn(files: FaultyFiles): number[] | null {
  const bytes = files.snapshot().get(PATH)
  if (bytes === undefined) return null
  const file = decodeCopyFile(bytes, PATH)
  assert.ok(file !== null, 'a finished file is whole')
  return [...file.pages, file.proof].map(([mark = 0]) => mark)
}

test('a power cut at any step leaves no copy or the whole one, which is there once finished', async () => {
  const files = new FaultyFiles()
  const left = new Set<string>()
  files.before = () => {
    for (const choice of [LOSES_ALL, LOSES_CONTENT]) left.add(String(marksIn(files.crash(choice))))
  }
  const file = new CopyFile('/data', files)
  void file.write({ isFresh: true, pages: [recordOf(1)] })
  void file.write({ isFresh: true, pages: [recordOf(2)] })
  void file.write({ isFresh: false, pages: [recordOf(3), recordOf(4)] })
  await file.finish(recordOf(5))
  assert.deepEqual(marksIn(files.crash(LOSES_ALL)), [2, 3, 4, 5])
  assert.deepEqual([...left], ['null', '2,3,4,5'])
})

test('a copy that has lost a page to a full disk is never finished', async () => {
  const files = new FaultyFiles()
  const file = new CopyFile('/data', files)
  await file.write({ isFresh: true, pages: [recordOf(1)] })
  files.before = () => Promise.reject(diskError('ENOSPC', 'write'))
  await assert.rejects(file.write({ isFresh: false, pages: [recordOf(2)] }), { code: 'diskFull' })
  files.before = () => {}
  await assert.rejects(file.finish(recordOf(3)), { code: 'diskFull' })
  await file.close()
  assert.deepEqual([...files.snapshot().keys()], [])
})
