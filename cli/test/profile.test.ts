import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { LocalTestnet } from './local-testnet.ts'

test('profile writes a file for each validator, and overwrites none', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  await testnet.expect('up --detach --shards 1 --mode processes', /^0 /)
  await testnet.expect('profile --for 1s --out all', /^0 (.*\.cpuprofile\n){4}Recording/)
  const names = [0, 1, 2, 3].map((index) => `local-g1-shard-0-${index}.cpuprofile`)
  assert.deepEqual(readdirSync(join(testnet.home, 'all')), names)
  const profile = JSON.parse(readFileSync(join(testnet.home, 'all', names[2] ?? ''), 'utf8'))
  assert.equal(profile.nodes[0].callFrame.functionName, '(root)')
  assert.equal(profile.samples.length, profile.timeDeltas.length)
  assert.ok(profile.endTime - profile.startTime >= 1_000_000)

  await testnet.expect('profile 0/2 --out all', /^2 .*--out: expected a new file/)
  await testnet.expect('profile 0/4', /^2 .*VALIDATOR: expected a validator of local/)
  await testnet.expect('profile --for 6m', /^2 .*--for: expected at most 5m/)
  await testnet.expect('fault kill 0/3 --for 5m', /^0 /)
  await testnet.untilStatus('the kill', ({ validators }) => validators[3]?.state === 'down')
  const partial = /^3 .*shard-0-0\.cpuprofile.*no profile of local-g1-shard-0-3/s
  await testnet.expect('profile 0/0 0/3 --for 1s --out some', partial)
})

test('the validators of a dense process share one profile', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  await testnet.expect('up --detach --shards 1 --mode dense', /^0 /)
  await testnet.expect('profile --for 1s --out all', /^0 /)
  assert.deepEqual(readdirSync(join(testnet.home, 'all')), ['local-g1-dense.cpuprofile'])
})
