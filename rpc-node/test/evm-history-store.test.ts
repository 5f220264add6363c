import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { HistoryStore } from '../src/evm/history-store.ts'

/** Opens the store with more and more free file descriptors, and prints each attempt's outcome. */
const OPEN_WITH_FEW_FILES = `
import { closeSync, openSync } from 'node:fs'
const { HistoryStore } = await import(process.argv[1])
const held = []
try { for (;;) held.push(openSync('/dev/null')) } catch {}
const outcomes = []
while (outcomes.at(-1) !== 'opened') {
  closeSync(held.pop())
  const opening = HistoryStore.open(process.argv[2], () => true)
  outcomes.push(await opening.then((store) => store.close().then(() => 'opened'), () => 'failed'))
}
held.forEach((file) => closeSync(file))
console.log(outcomes.join())
`

test('a lack of file descriptors does not delete a history', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'history-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const [key, value] = [Buffer.from('key'), Buffer.from('value')]
  const first = await HistoryStore.open(folder, () => true)
  await first.write([[key, value]])
  await first.close()
  const store = import.meta.resolve('../src/evm/history-store.ts')
  const node = [process.execPath, '--input-type=module', '-e', OPEN_WITH_FEW_FILES, store, folder]
  const output = execFileSync('sh', ['-c', 'ulimit -n 128 && exec "$@"', 'sh', ...node])
  assert.match(String(output), /failed,opened/)
  const again = await HistoryStore.open(folder, () => true)
  assert.deepEqual(again.get(key), value)
  await again.close()
})

test('damage that only a compaction meets makes the store start anew', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'history-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const key = Buffer.from('key')
  const open = () => HistoryStore.open(folder, () => true)
  const first = await open()
  await first.write([[key, key]])
  await first.compact(key, key)
  await first.close()
  for (const table of globSync(join(folder, '*.ldb')))
    writeFileSync(table, readFileSync(table).fill(0))
  const second = await open()
  await second.write([[key, key]])
  await second.compact(key, key)
  await assert.rejects(second.write([[key, key]]), /is damaged/)
  await second.close()
  const third = await open()
  assert.equal(third.get(key), null)
  await third.close()
})
