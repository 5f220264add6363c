import assert from 'node:assert/strict'
import { cpSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { until } from '@shardnet/node/until'
import { must } from '@shardnet/protocol/primitives'
import { MARK_EVERY_MS } from '../src/data-mark.ts'
import { RpcNode } from '../src/rpc-node.ts'
import { machineFor } from './machine.ts'

function prepare(context: TestContext) {
  const { folder, log, logged } = machineFor(context)
  const dataFolder = join(folder, 'data')
  const descriptionFile = join(folder, 'testnet.json')
  const start = () =>
    RpcNode.start({ descriptionFile, dataFolder, host: '127.0.0.1', port: 0, log })
  const runOnce = async () => {
    const node = await start()
    await node.stop()
    return node.report().data
  }
  return { dataFolder, copy: join(folder, 'copy'), logged, start, runOnce }
}

test('a restart keeps the id of the data, an older copy lowers its count, and an empty disk has another id', async (context) => {
  const { dataFolder, copy, runOnce } = prepare(context)
  const { id } = must(await runOnce(), 'a mark')
  cpSync(dataFolder, copy, { recursive: true })
  await runOnce()
  assert.deepEqual(await runOnce(), { id, count: 2 })
  rmSync(dataFolder, { recursive: true })
  cpSync(copy, dataFolder, { recursive: true })
  assert.deepEqual(await runOnce(), { id, count: 1 })
  rmSync(dataFolder, { recursive: true })
  assert.notEqual(must(await runOnce(), 'a mark').id, id)
})

test('a running RPC node advances the mark, and notices that its folder was emptied', async (context) => {
  const { dataFolder, start } = prepare(context)
  const intervals = context.mock.method(globalThis, 'setInterval')
  const node = await start()
  const call = intervals.mock.calls.find(({ arguments: [, ms] }) => ms === MARK_EVERY_MS)
  const passMinute = must(call?.arguments[0], 'a timer') as () => void
  try {
    const { id } = must(node.report().data, 'a mark')
    passMinute()
    await until('a higher count', () => node.report().data?.count === 1)
    rmSync(dataFolder, { recursive: true })
    passMinute()
    await until('another id', () => node.report().data?.id !== id)
  } finally {
    await node.stop()
  }
})

test('an RPC node that cannot write its mark starts, and reports none', async (context) => {
  const { dataFolder, logged, runOnce } = prepare(context)
  mkdirSync(join(dataFolder, 'mark'), { recursive: true })
  assert.equal(await runOnce(), undefined)
  assert.match(logged.join(), /mark of the data folder cannot be written/)
})
