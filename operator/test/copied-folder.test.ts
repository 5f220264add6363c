import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { cpSync, mkdtempSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { defaultTestnet } from '../src/api/index.ts'
import { launchTestnet } from '../src/local/launch.ts'
import { lockTestnetFolder, transferFolderLock } from '../src/local/state/claim.ts'
import { isRunning, readProcessIdentity } from '../src/local/state/process-identity.ts'
import { testnetFolder } from '../src/local/state/testnet-folder.ts'
import { createTestnetState, saveTestnetState } from '../src/local/state/testnet-state.ts'
import { fetchLocalStatus, takeDownTestnet } from '../src/local/take-down.ts'

test('a copy of a running testnet’s folder reaches none of its processes, and the moved folder does', async (context) => {
  const scratch = mkdtempSync(join(tmpdir(), 'shardnet-copy-'))
  context.after(() => rmSync(scratch, { recursive: true }))
  const placeAt = (name: string) => ({ home: join(scratch, name), cacheFolder: '', program: '' })
  const startProcess = () => {
    const child = spawn(process.execPath, ['--eval', 'setInterval(() => {}, 1000)'])
    context.after(() => child.kill())
    return readProcessIdentity(child.pid ?? 0) ?? assert.fail()
  }
  const supervisor = startProcess()
  const rpcNode = startProcess()
  const document = defaultTestnet()
  const original = testnetFolder(placeAt('original').home, 'local')
  assert.equal(lockTestnetFolder(original.root), null)
  const state = createTestnetState(document, false)
  saveTestnetState(original.stateFile, {
    ...state,
    rpcNode: { ...state.rpcNode, process: rpcNode },
  })
  transferFolderLock(original.root, supervisor)

  const copy = placeAt('copy')
  cpSync(placeAt('original').home, copy.home, { recursive: true })
  assert.equal((await fetchLocalStatus(copy, 'local')).state, 'stopped')
  assert.throws(() => launchTestnet(copy, { document, isEphemeral: false }), {
    message: /is a copy of .*original.local, which runs/,
  })
  assert.equal((await takeDownTestnet(copy, 'local', true)).processes, 0)
  assert.deepEqual([supervisor, rpcNode].map(isRunning), [true, true])

  renameSync(placeAt('original').home, placeAt('moved').home)
  assert.equal((await takeDownTestnet(placeAt('moved'), 'local', false)).processes, 2)
  assert.deepEqual([supervisor, rpcNode].map(isRunning), [false, false])
})
