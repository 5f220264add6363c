import assert from 'node:assert/strict'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout as delay } from 'node:timers/promises'
import type { LoadResult } from '@shardnet/load-generator'
import { LocalTestnet, unwrapped } from './local-testnet.ts'

/** A limit that no machine misses, and one that a stall of eight seconds does. */
const EASY = '60s'
const TIGHT = '5s'

/**
 * Few blocks and batches, so that slow cores have time left: a verdict is about a testnet that has
 * spare capacity.
 */
const TESTNET = `apiVersion: shardnet.dev/v1alpha1
kind: Testnet
metadata: {name: v}
spec: {shards: 1, validatorsPerShard: 4, protocol: {blockIntervalMs: 200, batchAgeMs: 200}}
`

function loadTest(spec: string): string {
  return `apiVersion: shardnet.dev/v1alpha1\nkind: LoadTest\nmetadata: {name: v}\nspec: {testnet: v, ${spec}}\n`
}

/** Verdicts that say nothing of a testnet: its machine was busy with something else. */
const UNTOLD = new Set<LoadResult['verdict']['kind']>(['generatorLimited', 'undecided'])

/**
 * Loads once more when a run has told nothing; a verdict that is wrong both times fails the test.
 */
async function load(
  testnet: LocalTestnet,
  name: string,
  spec: string,
  untold = UNTOLD,
): Promise<LoadResult> {
  writeFileSync(join(testnet.home, `${name}.yaml`), loadTest(spec))
  const once = async () => {
    const { output, errors } = await testnet.run(['load', `${name}.yaml`, '--out', name])
    return resultIn(testnet, name, errors + output)
  }
  const first = await once()
  return untold.has(first.verdict.kind) ? once() : first
}

function resultIn(testnet: LocalTestnet, name: string, report: string): LoadResult {
  assert.match(report, /Report/)
  return testnet.resultIn(name)
}

const STEADY = '[{rate: 60, for: 24s}]'
/** On slow and busy cores 45 s tell the rate to 13 %, and a verdict needs 10 %. */
const LONG = '[{rate: 60, for: 60s}]'
/**
 * From 20/s to 110/s: never the same for long, and nothing that a testnet could not carry. Above
 * 64 s a run is cut into whole seconds. Shorter slices of a busy machine hold one block or none,
 * which hides the trend.
 */
const CLIMBING = `[${Array.from({ length: 10 }, (_, i) => `{rate: ${20 + 10 * i}, for: 7s}`).join(', ')}]`

test('a clean run, one that is never steady, one with a fault and one with a slow generator get the four right verdicts', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  writeFileSync(join(testnet.home, 'testnet.yaml'), TESTNET)
  const up = await testnet.run(['up', '--detach', 'testnet.yaml'])
  assert.equal(up.code, 0, up.errors)

  const clean = await load(
    testnet,
    'clean',
    `arrivals: {process: constant, schedule: ${LONG}}, criteria: {p99Max: ${EASY}, steady: true}`,
    // Other programs that start or end during the run move its backlog, and the verdict says so.
    new Set([...UNTOLD, 'notSteady']),
  )
  assert.equal(
    clean.verdict.kind,
    'passed',
    JSON.stringify([clean.verdict, clean.steadyState.reasons]),
  )
  assert.equal(clean.steadyState.kind, 'steady')
  assert.ok((clean.counting.style2018?.blocks ?? 0) > 0)
  assert.equal(clean.resources?.validators, 4)
  assert.ok((clean.counting.signatureChecks ?? 0) >= 4 * 60)

  const climbing = await load(
    testnet,
    'climbing',
    `arrivals: {process: constant, schedule: ${CLIMBING}}`,
  )
  assert.equal(climbing.verdict.kind, 'passed', JSON.stringify(climbing.verdict))
  assert.equal(climbing.steadyState.kind, 'notSteady')
  // A busy machine lags behind a load that climbs.
  assert.match(climbing.verdict.notes.join(), /the committed rate rises|the backlog grows/)

  const faults = '[{action: pause, selector: {validators: [0, 1]}, at: 8s, for: 8s}]'
  const broken = await load(
    testnet,
    'broken',
    `arrivals: {process: constant, schedule: ${STEADY}}, criteria: {p99Max: ${TIGHT}}, faults: ${faults}`,
  )
  assert.equal(broken.verdict.kind, 'failed', JSON.stringify(broken.verdict))
  assert.match(broken.verdict.reasons.join(), /The p99 latency was .*, and has to be at most 5s/)
  assert.ok(
    broken.events.some(({ kind }) => kind === 'fault'),
    'the fault stands on the time line',
  )
  assert.equal(broken.steadyState.isDisturbed, true)
  assert.equal(broken.counts.lost, 0)

  // Stopped as a machine stops that is busy with something else: the schedule goes on, the
  // generator does not.
  writeFileSync(
    join(testnet.home, 'slow.yaml'),
    loadTest(`arrivals: {process: constant, schedule: ${STEADY}}, criteria: {p99Max: ${EASY}}`),
  )
  const slow = testnet.start(['load', 'slow.yaml', '--out', 'slow'])
  await slow.says(/ s of 24 s/)
  slow.child.kill('SIGSTOP')
  await delay(4_000)
  slow.child.kill('SIGCONT')
  const { output, errors } = await slow.ended
  const late = resultIn(testnet, 'slow', errors + output)
  assert.equal(late.verdict.kind, 'generatorLimited', JSON.stringify(late.verdict))
  // Other programs come first on a machine that they fill.
  assert.match(late.bottleneck.kind, /^(generator|otherPrograms)$/)
})

test('a stall and a crash that no fault has planned fail their runs', async (context) => {
  const testnet = LocalTestnet.forTest(context, { name: 'v' })
  writeFileSync(join(testnet.home, 'testnet.yaml'), TESTNET)
  const up = await testnet.run(['up', '--detach', '--mode', 'processes', 'testnet.yaml'])
  assert.equal(up.code, 0, up.errors)
  const { validators } = await testnet.status()
  const pids = validators.map(({ pid }) => pid ?? assert.fail())
  const loadWhile = async (name: string, disturb: () => Promise<unknown>) => {
    const words = `load --rate 60 --duration 24s --slo p99=1500ms --out ${name}`
    const running = testnet.start(words.split(' '))
    await running.says(/^(?:[5-9]|1\d) s of 24 s/m)
    await disturb()
    assert.equal((await running.ended).code, 1)
    return testnet.resultIn(name).verdict
  }

  const stalled = await loadWhile('stalled', async () => {
    for (const pid of pids.slice(0, 2)) process.kill(pid, 'SIGSTOP')
    await delay(4_000) // The length of the stall.
    for (const pid of pids.slice(0, 2)) process.kill(pid, 'SIGCONT')
  })
  assert.match(stalled.reasons.join(), /^The p99 latency was \d.* s, and has to be at most 1/)
  assert.match(stalled.notes.join(), /Shard 0 confirmed no block for [3-9]\.\d+ s/)

  const crashed = await loadWhile('crashed', async () => process.kill(pids[3] ?? NaN, 'SIGKILL'))
  assert.match(crashed.reasons[0] ?? '', /^A validator ended unasked at .*shard-0-3 exited/)
})

test('a validator that hangs in the last seconds, or loses its disk in a kill, fails its run', async (context) => {
  const testnet = LocalTestnet.forTest(context, { name: 'v' })
  writeFileSync(join(testnet.home, 'testnet.yaml'), TESTNET)
  const up = await testnet.run(['up', '--detach', '--mode', 'processes', 'testnet.yaml'])
  assert.equal(up.code, 0, up.errors)
  const { folder, validators } = await testnet.status()
  const pid = validators[2]?.pid ?? assert.fail()

  const hung = testnet.start(
    'load --rate 20 --duration 8s --set safetyCheck=false --out hung'.split(' '),
  )
  await hung.says(/^[3-8] s of 8 s/m)
  process.kill(pid, 'SIGSTOP')
  const { code } = await hung.ended
  process.kill(pid, 'SIGCONT')
  assert.equal(code, 1)
  assert.match(testnet.resultIn('hung').verdict.reasons.join(), /^Validator 0\/2 did not answer/)

  const fault = 'faults[0]={action: kill, selector: {validators: [3]}, at: 2s, for: 4s}'
  const wiped = testnet.start([
    ...'load --rate 20 --duration 12s --out wiped --set'.split(' '),
    fault,
  ])
  await testnet.untilStatus('the kill', (status) => status.validators[3]?.pid === null)
  rmSync(join(folder, 'generation-1/shard-0/validator-3/data'), { recursive: true })
  assert.equal((await wiped.ended).code, 1)
  assert.match(testnet.resultIn('wiped').verdict.reasons.join(), /^Validator 0\/3 does not vote/)
})

test('accounts without money fail a load and a search, with that cause; a run whose fault hit nobody is invalid', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  const poor = TESTNET.replace(
    'shards: 1,',
    "shards: 1, genesis: {accountsPerShard: 20, balance: '40'},",
  )
  writeFileSync(join(testnet.home, 'testnet.yaml'), poor)
  const up = await testnet.run(['up', '--detach', 'testnet.yaml'])
  assert.equal(up.code, 0, up.errors)

  for (const words of ['--rate 20 --duration 4s', '--search --set search.trial=8s --rate 20']) {
    const { code, output } = await testnet.run([
      'load',
      ...words.split(' '),
      '--price-per-hour',
      '2',
    ])
    assert.equal(code, 1, output)
    assert.match(output, /Cost .*\$2\.00 an hour/)
    assert.match(
      unwrapped(output),
      /FAILED: \d+ failed: INSUFFICIENT \(the accounts have too little money/,
    )
    assert.doesNotMatch(output, /2018-style|no block/)
  }

  // A validator that is down cannot be paused.
  const last = 'selector: {validators: [3]}'
  const faults = `[{action: kill, ${last}, for: 5s}, {action: pause, ${last}, at: 2s, for: 1s}]`
  const spec = `arrivals: {schedule: [{rate: 20, for: 8s}]}, faults: ${faults}`
  writeFileSync(join(testnet.home, 'missed.yaml'), loadTest(spec))
  const { code, output } = await testnet.run([
    'load',
    'missed.yaml',
    '--set',
    'criteria.failedMax=100%',
  ])
  assert.equal(code, 3, output)
  assert.match(output, /INVALID: faults\[1\] \(pause for 1s\) hit nobody/)
})
