import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { RpcNode } from '../src/rpc-node.ts'
import { machineFor } from './machine.ts'

test('a data folder without a format number opens, and gets the number 1', async (context) => {
  const { folder, log } = machineFor(context)
  const descriptionFile = join(folder, 'testnet.json')
  const options = { descriptionFile, dataFolder: folder, host: '127.0.0.1', port: 0, log }
  await (await RpcNode.start(options)).stop()
  assert.equal(readFileSync(join(folder, 'format'), 'utf8'), '1\n')
})

test('a data folder of a later format is refused with exit code 2, and stays as it is', (context) => {
  const { folder } = machineFor(context)
  mkdirSync(join(folder, 'index', '1'), { recursive: true })
  writeFileSync(join(folder, 'index', '1', '000003.log'), 'a later layout')
  writeFileSync(join(folder, 'format'), '2\n')
  const before = readdirSync(folder, { recursive: true })
  const program = join(import.meta.dirname, '..', 'src', 'main.ts')
  const flags = ['--testnet', join(folder, 'none'), '--data', folder, '--listen', '127.0.0.1:0']
  const { status, stderr } = spawnSync(process.execPath, [program, ...flags], { encoding: 'utf8' })
  assert.match(stderr, /format: expected format 1, got "2": nothing in the folder was changed/)
  assert.equal(status, 2)
  assert.deepEqual(readdirSync(folder, { recursive: true }), before)
})
