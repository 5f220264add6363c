import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { createLevelDisk } from '../src/host/level-disk.ts'
import { isLevelDbTableDamaged } from '../src/host/level-table.ts'
import { Store } from '../src/store.ts'
import { machineFor } from './machine.ts'

const KEY = Buffer.from('a key')

/** Opens the store with more and more free file descriptors, and prints each attempt's outcome. */
const OPEN_WITH_FEW_FILES = `
import { closeSync, openSync } from 'node:fs'
const { Store } = await import(process.argv[1] + '/store.ts')
const { createLevelDisk } = await import(process.argv[1] + '/host/level-disk.ts')
const store = new Store(createLevelDisk(process.argv[2], {}), 'store')
const held = []
try { for (;;) held.push(openSync('/dev/null')) } catch {}
const outcomes = new Set()
while (!outcomes.has('opened')) {
  closeSync(held.pop())
  outcomes.add(await store.open().then(() => 'opened', (error) => error.code))
}
held.forEach((file) => closeSync(file))
console.log([...outcomes].join())
`

/** A closed store with one entry, and a function that changes its files of one kind. */
async function written(t: TestContext) {
  const { disk, folder } = machineFor(t)
  const store = new Store(disk, 'store')
  await store.open()
  await store.write([[KEY, Buffer.from('value')]])
  await store.close()
  const edit = (pattern: string, change: (bytes: Buffer) => Buffer | null) => {
    const files = globSync(join(folder, 'store', pattern))
    assert.ok(files.length > 0, `there is no ${pattern}`)
    for (const file of files) {
      const bytes = change(readFileSync(file))
      if (bytes === null) rmSync(file)
      else writeFileSync(file, bytes)
    }
  }
  /** The store as another process finds it. */
  const reopened = () =>
    new Store(createLevelDisk(folder, { compression: true, cacheSize: 0 }), 'store')
  return { store, folder, edit, reopened }
}

test('a lack of file descriptors is no damage', async (t) => {
  const { store, folder } = await written(t)
  const source = import.meta.resolve('../src')
  const node = [process.execPath, '--input-type=module', '-e', OPEN_WITH_FEW_FILES, source, folder]
  const output = execFileSync('sh', ['-c', 'ulimit -n 128 && exec "$@"', 'sh', ...node])
  assert.equal(String(output), 'unavailable,opened\n')
  await store.open()
  assert.equal(String(store.get(KEY)), 'value')
})

for (const pattern of ['CURRENT', 'MANIFEST-*', '*.ldb'])
  test(`a database that has lost its file ${pattern} is damaged`, async (t) => {
    const { store, edit, folder } = await written(t)
    // Opening moves the log into a table.
    await store.open()
    await store.write([[Buffer.from('later'), KEY]])
    await store.close()
    edit(pattern, () => null)
    const tables = () => globSync(join(folder, 'store', '*.ldb'))
    const before = tables()
    await assert.rejects(store.open(), { code: 'damaged' })
    // A new database in that folder would have deleted the tables.
    assert.deepEqual(tables(), before)
  })

// classic-level 3.0.0 opens such a database without an error:
// verification/findings/classic-level-log-hole.sh.
test('a write that is lost between others is damage, and a lost end is none', async (t) => {
  const { store, edit } = await written(t)
  const fill = async () => {
    await store.open()
    for (let at = 0; at < 8; at++) await store.write([[Buffer.of(at), Buffer.alloc(20_000)]])
    await store.close()
  }
  await fill()
  edit('*.log', (bytes) => bytes.subarray(0, 70_000))
  await store.open()
  assert.equal(store.writes, 4)
  await fill()
  edit('*.log', (bytes) => bytes.fill(1, 70_000, 70_001))
  await assert.rejects(store.open(), { code: 'damaged', message: /has lost a write/ })
})

test('a table is refused whichever byte of its blocks has changed', async (t) => {
  const { store, edit, reopened } = await written(t)
  await store.open()
  // With so many blocks, their index is compressed too.
  await store.write(Array.from({ length: 99 }, (_, at) => [Buffer.of(at), Buffer.alloc(4_096)]))
  await store.open()
  await store.close()
  edit('*.ldb', (table) => {
    assert.equal(isLevelDbTableDamaged(table), false)
    const step = table.length > 1_000 ? 13 : 1
    for (let at = 0; at < table.length - 44; at += step) {
      const changed = Buffer.from(table).fill(table.readUInt8(at) ^ 4, at, at + 1)
      assert.ok(isLevelDbTableDamaged(changed), `byte ${at} of ${table.length}`)
    }
    return table.fill('b', 5, 6)
  })
  await assert.rejects(reopened().open(), { code: 'damaged', message: /ldb has a wrong checksum/ })
})

test('what a kill leaves of a database that was being created is no damage', async (t) => {
  const { store, edit } = await written(t)
  edit('{CURRENT,MANIFEST-*,*.log}', () => null)
  await store.open()
  assert.equal(store.writes, 0)
})
