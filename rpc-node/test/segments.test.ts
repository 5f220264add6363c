import assert from 'node:assert/strict'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Segments } from '../src/index/segments.ts'
import { machineFor } from './machine.ts'

test('the store drops its oldest entries at its bound, and keeps the rest over a restart', async (context) => {
  const machine = machineFor(context)
  const folder = join(machine.folder, 'index')
  const first = await Segments.open(machine, 100)
  const begunAtMs = first.fromMs
  for (let at = 0; at < 8; at++) await first.write([[`k/${at}`, Buffer.alloc(100, at)]])
  await assert.rejects(Segments.open(machine), { code: 'inUse' })
  await first.close()
  const second = await Segments.open(machine, Infinity)
  const keys = (await second.scan('k/', 10)).map(([key]) => key)
  assert.deepEqual(keys, ['k/7', 'k/6', 'k/5', 'k/4'])
  assert.deepEqual([second.get('k/3'), second.get('k/4')?.[0]], [undefined, 4])
  assert.ok(second.fromMs > begunAtMs)
  assert.equal(readdirSync(folder).length, 4)
  await second.close()
})

test('a damaged store is set aside whole, and no longer claims the time before', async (context) => {
  const machine = machineFor(context)
  const folder = join(machine.folder, 'index')
  const first = await Segments.open(machine)
  await first.write([['key', Buffer.of(1)]])
  const { fromMs } = first
  await first.close()
  writeFileSync(join(folder, String(fromMs), 'CURRENT'), 'damaged')
  const openedAtMs = Date.now()
  const second = await Segments.open(machine)
  assert.equal(second.get('key'), undefined)
  assert.ok(second.fromMs >= openedAtMs)
  const kept = /set aside as (index\/\S+), because/.exec(machine.logged.join())?.[1] ?? ''
  assert.equal(readFileSync(join(machine.folder, kept, 'CURRENT'), 'utf8'), 'damaged')
  assert.match(readFileSync(join(machine.folder, kept, '000003.log'), 'latin1'), /key/)
  await second.close()
})

for (const read of ['get', 'scan'] as const)
  test(`damage that only a ${read} finds gives no wrong value, and the store goes on`, async (context) => {
    const machine = machineFor(context)
    const folder = join(machine.folder, 'index')
    const first = await Segments.open(machine)
    const database = join(folder, String(first.fromMs))
    await first.write([['key', Buffer.from('a true value')]])
    await first.close()
    // Opening moves the entries from LevelDB's log to a table.
    await (await Segments.open(machine)).close()
    const table = join(database, readdirSync(database).find((name) => name.endsWith('.ldb')) ?? '')
    writeFileSync(table, readFileSync(table, 'latin1').replace('true', 'fake'), 'latin1')
    const openedAtMs = Date.now()
    const store = await Segments.open(machine)
    assert.equal(read === 'get' ? store.get('key') : (await store.scan('k', 1))[0], undefined)
    assert.ok(store.fromMs >= openedAtMs)
    await store.write([['key', Buffer.of(2)]])
    assert.deepEqual(store.get('key'), Buffer.of(2))
    await store.close()
  })
