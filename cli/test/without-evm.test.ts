import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'

// The audit always imports @ethereumjs/rlp, which is one small file without dependencies.
const OF_CONTRACTS = /evm\.wasm|chain-worker|node_modules\/(ox\/|secp256k1\/|@ethereumjs\/(?!rlp))/

// A bundle does not show which of its modules are loaded, so the programs run from their sources.
delete process.env['SHARDNET_PROGRAMS']
const { LocalTestnet } = await import('./local-testnet.ts')

test('a testnet without contracts loads neither the engine nor a library of Ethereum', async (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-loads-'))
  context.after(() => rmSync(folder, { recursive: true }))
  const env = {
    NODE_OPTIONS: `--import=${import.meta.resolve('./record-loads.ts')}`,
    LOADS_FILE: join(folder, 'loads'),
  }
  const testnet = LocalTestnet.forTest(context, { env })
  await testnet.expect('start --shards 1 --mode dense --rate 5 --duration 5s', /Report /)
  const loads = [...new Set(readFileSync(env.LOADS_FILE, 'utf8').split('\n'))]
  const expected = ['rpc-node/src/server.ts', 'shard-host.ts', 'audit/src/replay/replay.ts']
  assert.deepEqual(
    expected.filter((name) => !loads.some((url) => url.endsWith(name))),
    [],
  )
  assert.deepEqual(
    loads.filter((url) => OF_CONTRACTS.test(url)),
    [],
  )
})
