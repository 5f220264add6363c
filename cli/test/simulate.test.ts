import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { LoadResult } from '@shardnet/load-generator'
import { LocalTestnet } from './local-testnet.ts'

test('start --simulate follows the manifest and the flags, and says that it is simulated', async (t) => {
  const testnet = LocalTestnet.forTest(t)
  testnet.writeTestnet('slow', { protocol: { blockIntervalMs: 200 } })
  const line = 'start slow.json --simulate --rate 50 --duration 3s'
  await testnet.expect(`${line} --out run --json run.json`, /^0 [^]*simulated, not measured/)
  const result = LoadResult.parse(JSON.parse(readFileSync(join(testnet.home, 'run.json'), 'utf8')))
  assert.partialDeepStrictEqual(result.simulated, { shards: 2, sampledShards: 2 })
  assert.ok(result.counts.sent > 100 && result.counts.committed === result.counts.sent)
  // The default interval would give about 90 blocks.
  assert.ok(result.shards.every(({ heightLast }) => heightLast > 5 && heightLast < 30))
  assert.ok(existsSync(join(testnet.home, 'run', 'report.html')))
})

test('start --simulate refuses by name what the model would ignore', async (t) => {
  const testnet = LocalTestnet.forTest(t)
  await testnet.expect(
    'start --simulate --mode dense',
    /^2 .*--mode: expected none with --simulate/,
  )
  await testnet.expect(
    'start --simulate --set workload.deals=20% --set protocol.reconfiguration.every=20s',
    /^2 [^]*spec\.protocol\.reconfiguration: expected none[^]*spec\.workload\.deals: expected "0%"/,
  )
})

test('the faults that a run has drawn are repeated from its file', async (t) => {
  const testnet = LocalTestnet.forTest(t)
  const line = 'start --simulate --shards 1 --rate 5 --duration 65s'
  await testnet.expect(`${line} --random-faults 10s --out one`, /^0 /)
  await testnet.expect(`${line} --set faults=@one/faults.yaml --out two`, /^0 /)
  const [one, two] = ['one', 'two'].map((name) => {
    const json = readFileSync(join(testnet.home, name, 'result.json'), 'utf8')
    return LoadResult.parse(JSON.parse(json)).events.filter(({ kind }) => kind === 'fault')
  })
  assert.deepEqual([one?.length, one], [3, two])
})
