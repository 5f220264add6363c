import assert from 'node:assert/strict'
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import type { LoadResult } from '@shardnet/load-generator'
import { z } from 'zod'
import { LocalTestnet, runMeasured } from './local-testnet.ts'

const Status = z.looseObject({ validators: z.array(z.looseObject({ httpAddress: z.string() })) })
const Comparison = z.looseObject({
  metrics: z.array(
    z.looseObject({ name: z.string(), change: z.looseObject({ value: z.number() }).nullable() }),
  ),
})

/** A load that has to pass, with its result. */
async function load(
  testnet: LocalTestnet,
  name: string,
  seconds: number,
  wordsFor: (seconds: number) => string,
): Promise<LoadResult> {
  const { code, output, errors } = await runMeasured(seconds, (length) =>
    testnet.run(['load', ...wordsFor(length).split(' '), '--out', name]),
  )
  assert.equal(code, 0, errors + output)
  return testnet.resultIn(name)
}

/**
 * The same run at a multiple of its committed rate, with batches within 5 % of it: those of a busy
 * machine scatter so widely that even half of the rate is no certain change.
 */
function scaled(result: LoadResult, factor: number): LoadResult {
  const { batches } = result.steadyState
  assert.ok(batches !== null, 'the run is long enough for batch means')
  const committedPerSecond = batches.committedPerSecond.map(
    (_, i) => result.committedPerSecond * factor * (i % 2 === 0 ? 0.95 : 1.05),
  )
  return {
    ...result,
    committedPerSecond: result.committedPerSecond * factor,
    steadyState: { ...result.steadyState, batches: { ...batches, committedPerSecond } },
  }
}

test('every profile runs on a real testnet, by its name or by the addresses of its validators, and its results can be compared', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  const up = await testnet.run(['up', '--detach', '--name', 'w'])
  assert.equal(up.code, 0, up.errors)

  const cells = await load(testnet, 'cells', 6, (s) => `--profile cells --rate 60 --duration ${s}s`)
  assert.ok(cells.counts.committed > 200, `${cells.counts.committed}`)
  assert.equal(cells.counts.lost, 0)
  assert.equal(cells.counts.committedCrossShard, 0, 'cells stay in the shard of their payer')

  const blob = await load(testnet, 'blob', 6, (s) => `--profile blob --rate 8 --duration ${s}s`)
  assert.ok(blob.counts.committed > 20)
  const wire = (result: LoadResult) => result.counting.networkBytesPerTransaction ?? 0
  assert.ok(wire(blob) > 5 * wire(cells), `${wire(blob)} and ${wire(cells)} bytes on the wire`)

  const replay = await load(testnet, 'replay', 4.5, (seconds) => {
    const rows = Array.from(
      { length: 150 },
      (_, i) => `${(i * seconds * 1_000) / 150},a${i},b${i % 7}`,
    )
    writeFileSync(join(testnet.home, 'times.csv'), `timeMs,from,to\n0,a,None\n${rows.join('\n')}\n`)
    return `--replay times.csv --duration ${Math.ceil(seconds)}s`
  })
  assert.equal(replay.counts.committed, 150)
  assert.equal(replay.configuration.workload.replay?.skipped.noAddress, 1)

  const status = await testnet.run(['status', '--json', '-'])
  const { validators } = Status.parse(JSON.parse(status.output))
  const urls = validators.map(({ httpAddress }) => `http://${httpAddress}`)
  const target = `--target ${urls.join(' ')} --profile hot-account --rate 60`
  const hot = await load(testnet, 'target', 12, (s) => `${target} --duration ${s}s`)
  assert.equal(hot.counts.lost, 0)
  assert.ok(hot.counts.committed > 400)

  const priced = ['--rate', '40', '--duration', '60s', '--price-per-hour', '3600', '--budget', '4']
  const broke = await testnet.run([
    'load',
    ...priced,
    '--set',
    'safetyCheck=false',
    '--out',
    'priced',
  ])
  assert.equal(broke.code, 3, broke.errors + broke.output)
  assert.match(broke.output, /ABORTED: The budget was used up/)
  const { cost, elapsedMs, safety } = testnet.resultIn('priced')
  assert.deepEqual([cells.safety.kind, safety.kind], ['passed', 'notChecked'])
  assert.equal(cost?.budget?.endedTheRun, true)
  assert.ok(elapsedMs < 60_000, `ended before its schedule: ${elapsedMs} ms`)

  writeFileSync(join(testnet.home, 'half.json'), JSON.stringify(scaled(hot, 0.5)))
  writeFileSync(join(testnet.home, 'whole.json'), JSON.stringify(scaled(hot, 1)))
  /** Exit code, and the ratio of the committed rates, which does not decide. */
  const rateOf = async (a: string, b: string) => {
    const { code, output, errors } = await testnet.run(['report', 'diff', a, b, '--json', '-'])
    assert.equal(errors.includes('    at '), false, errors)
    const { metrics } = Comparison.parse(JSON.parse(output))
    const ratio = metrics.find(({ name }) => name === 'committedPerSecond')?.change?.value
    // A ratio is computed from logarithms, so its last digit varies.
    return [code, Number(ratio?.toFixed(12))]
  }
  assert.deepEqual(await rateOf('whole.json', 'half.json'), [0, 0.5])
  assert.deepEqual(await rateOf('half.json', 'whole.json'), [0, 2])
  mkdirSync(join(testnet.home, 'run [1]'))
  copyFileSync(join(testnet.home, 'half.json'), join(testnet.home, 'run [1]', 'result.json'))
  assert.deepEqual(await rateOf('whole.json', 'run [1]'), [0, 0.5])
  assert.deepEqual(await rateOf('whole.json', 'run*'), [0, 0.5])
  assert.deepEqual(await rateOf('target', 'target'), [3, 1], 'a run does not judge itself')
  const bad = await testnet.run(['report', 'diff', 'nowhere', 'times.csv', '--tolerance', 'some'])
  assert.equal(bad.code, 2)
  for (const part of [/A: expected/, /B: .*expected the JSON of a result/, /--tolerance: expected/])
    assert.match(bad.errors, part)
})
