import assert from 'node:assert/strict'
import { readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { LocalTestnet } from '@shardnet/cli/testing'
import { API_VERSION, Testnet } from '@shardnet/operator/api'
import { mustCapture } from '../../cluster/process/capture.ts'
import { packedFilesIn } from '../../packages/packed-files.ts'
import { ensurePreviousRelease } from '../../release/previous-release.ts'

/** While one validator of either release is away, every quorum has members of both. */
const FAULTS = [
  { action: 'kill', at: '4s', for: '5s', selector: { shards: [0], validators: [0] } },
  { action: 'partition', at: '4s', for: '5s', selector: { shards: [1], validators: [3] } },
  { action: 'kill', at: '22s', for: '5s', selector: { shards: [0], validators: [2] } },
  { action: 'partition', at: '22s', for: '5s', selector: { shards: [1], validators: [1] } },
]

const head = { apiVersion: API_VERSION, metadata: { name: 'mixed' } }

/** Launches a testnet in which two validators of each shard run the previous release. */
async function launchMixed(context: TestContext, shards: number): Promise<LocalTestnet> {
  const program = join(import.meta.dirname, '../../release/mixed-validator.ts')
  const testnet = LocalTestnet.forTest(context, { name: 'mixed', program })
  const { command } = packedFilesIn((await ensurePreviousRelease()).folder)
  await mustCapture('npm', ['install', '--ignore-scripts', '--prefix', testnet.home, command])
  const previous = realpathSync(join(testnet.home, 'node_modules', 'shardnet'))
  process.env['PREVIOUS_PROGRAMS'] = join(previous, 'programs')

  const document = Testnet.parse({ ...head, kind: 'Testnet', spec: { shards } })
  await testnet.launch(document, context.signal)
  // Each release loads the add-on of its own installation.
  const isPrevious = (pid: number | null) =>
    readFileSync(`/proc/${pid}/maps`, 'utf8').includes(join(previous, '..'))
  const { validators } = await testnet.status()
  assert.deepEqual(
    validators.map(({ pid }) => isPrevious(pid)),
    Array.from({ length: shards }, () => [true, true, false, false]).flat(),
  )
  return testnet
}

test('shards with validators of the previous release and of this build commit under faults', async (context) => {
  const testnet = await launchMixed(context, 2)
  const arrivals = { schedule: [{ rate: 40, for: '40s' }] }
  const load = { ...head, kind: 'LoadTest', spec: { testnet: 'mixed', arrivals, faults: FAULTS } }
  writeFileSync(join(testnet.home, 'load.json'), JSON.stringify(load))
  await testnet.expect('load load.json --name mixed --out out', /^0 .*PASSED/s)
  const { counts, events } = testnet.resultIn('out')
  assert.equal(counts.lost, 0)
  assert.ok(counts.committedCrossShard > 0)
  assert.equal(events.filter(({ kind }) => kind === 'fault').length, FAULTS.length)
  await testnet.expect('check --name mixed', /^0 /)
})

// At this rate the previous release makes batches, while this build may still send parcels.
test('a shard with validators of both releases commits 2,000 transfers a second', async (context) => {
  const testnet = await launchMixed(context, 1)
  const load = 'load --name mixed --rate 2000 --duration 20s --set entries=4 --out out'
  await testnet.expect(load, /^0 .*PASSED/s)
  const { counts, committedPerSecond, safety } = testnet.resultIn('out')
  assert.equal(counts.committed, counts.scheduled)
  assert.ok(committedPerSecond > 1_900, `${committedPerSecond} a second`)
  assert.equal(safety.kind, 'passed')
})
