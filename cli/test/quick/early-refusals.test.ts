import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { lockTestnetFolder } from '@shardnet/operator/claim'
import { readRunDocuments } from '../../src/arguments/flags.ts'
import { checkLoadFeasibility, deriveLoadLimits } from '../../src/arguments/load-input.ts'
import { PROJECT_ROOT } from '../../src/process/place.ts'
import { runHere } from '../run-here.ts'

const home = mkdtempSync(join(tmpdir(), 'shardnet-refusals-'))
after(() => rmSync(home, { recursive: true }))
process.env['SHARDNET_HOME'] = home
process.env['INIT_CWD'] = PROJECT_ROOT

const killAt = (at: string) => `faults=[{"action":"kill","at":"${at}","selector":{"all":true}}]`

const REFUSED: readonly (readonly [line: string, said: RegExp])[] = [
  ['start --set suspend=true', /spec\.suspend: expected false on this machine/],
  [
    'up --shards 150 --validators 400 --mode processes',
    /shards x validators: expected at most \d+ validators, which fit in .* got 60000/,
  ],
  ['start --shards 150 --validators 400 --mode processes', /which fit in .* of memory/],
  ['start --simulate --set suspend=true', /spec\.suspend: expected none in a simulation/],
  ['start --simulate --evm', /spec\.genesis\.evm: expected none in a simulation/],
  ['up examples/cometbft.yaml', /spec\.program: expected none/],
  [
    'load examples/cometbft.yaml',
    /spec\.program: expected none.* Use start, or --cluster with --name/,
  ],
  [`load --target 127.0.0.1:1 --set ${killAt('1s')}`, /expected no faults with --target/],
  [
    'start --set search.rateMax=5000 --random-faults 10s',
    /--random-faults: expected none in a search/,
  ],
  [`load --name a --duration 5s --set ${killAt('5s')}`, /at: expected a time before the load ends/],
  ['load --chain cometbft --target 127.0.0.1:1 --set region=far', /spec\.region: expected none/],
  ['load --cluster examples/anvil-load.yaml --cross-shard 7%', /spec\.workload: expected only/],
  ['down demo --cluster', /--cluster: expected a command that takes it, got down.*kubectl plugin/],
]

for (const [line, said] of REFUSED) {
  test(`${line} is refused before anything starts`, async (context) => {
    const { code, errors } = await runHere(context, line.split(' '))
    assert.match(errors, said)
    assert.equal(code, 2)
  })
}

test('a fault must begin before the last recorded time of a replay', () => {
  const file = join(home, 'day.csv')
  writeFileSync(file, 'timeMs,from,to\n0,a,b\n3000,b,a\n')
  readRunDocuments(undefined, { replay: [file], set: [killAt('2s')] })
  assert.throws(
    () => readRunDocuments(undefined, { replay: [file], set: [killAt('4s')] }),
    /ends at 3s/,
  )
})

test('a search is held against the payload limit of a testnet that runs', () => {
  const { testnet, loadTest } = readRunDocuments(undefined, { search: true, profile: 'blob' })
  const place = deriveLoadLimits(testnet)
  assert.deepEqual(checkLoadFeasibility(loadTest, place), [])
  assert.match(
    checkLoadFeasibility(loadTest, { ...place, payloadBytesMax: 100 }).join(),
    /at most 100/,
  )
})

test('a command for a testnet does not deny that a program of that name runs', async (context) => {
  // The files of this folder share a process, and others set the variable too.
  context.mock.property(process, 'env', { ...process.env, SHARDNET_HOME: home })
  assert.equal(lockTestnetFolder(join(home, '.programs', 'ours')), null)
  for (const command of ['down', 'status']) {
    const { code, errors } = await runHere(context, [command, 'ours'])
    assert.match(
      errors,
      new RegExp(`runs a program.* process ${process.pid}.*folder of its report`, 's'),
    )
    assert.equal(code, 2)
  }
})
