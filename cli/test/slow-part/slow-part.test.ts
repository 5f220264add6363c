import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { describeStandout } from '@shardnet/load-generator/schema'
import { must } from '@shardnet/protocol/primitives'
import { type LocalTestnet, unwrapped } from '../local-testnet.ts'
import { causes, startTestnet } from './causes.ts'

async function runLoad(testnet: LocalTestnet, flags: string, out: string) {
  const { output } = await testnet.run(`load --duration 20s --out ${out} ${flags}`)
  const { breakdown, latency } = testnet.resultIn(out)
  const page = readFileSync(join(testnet.home, out, 'report.html'), 'utf8')
  return { output: unwrapped(output), page, latency, breakdown: must(breakdown, 'a breakdown') }
}

for (const [name, { up, load = '--rate 300', plant, expected }] of Object.entries(causes))
  test(`the report names ${name}`, async (context) => {
    const testnet = await startTestnet(context, up)
    await plant?.(testnet, context)
    const { output, page, breakdown } = await runLoad(testnet, load, 'run')
    assert.partialDeepStrictEqual(breakdown.standout, expected, JSON.stringify(breakdown))
    const sentence = must(describeStandout(breakdown), 'a sentence')
    assert.ok(output.includes(sentence), output)
    assert.ok(page.includes(sentence))
  })

test('ten healthy runs blame nobody, and their steps add up to the mean latency', async (context) => {
  const testnet = await startTestnet(context, '--shards 2')
  for (const [run, rate] of [20, 50, 100, 200, 300, 400, 500, 500, 750, 1000].entries()) {
    const flags = `--rate ${rate} --seed ${run}`
    const { output, breakdown, latency } = await runLoad(testnet, flags, `run-${run}`)
    assert.equal(breakdown.standout, null, JSON.stringify(breakdown))
    assert.doesNotMatch(output, /Slow part/)
    assert.equal(breakdown.validators.length, 8)
    const sumMs = Object.values(must(breakdown.stepsMs, 'steps')).reduce((sum, ms) => sum + ms)
    const { meanMs } = must(latency.summary, 'latencies')
    assert.ok(Math.abs(sumMs / meanMs - 1) < 0.01, `${sumMs} ms and ${meanMs} ms`)
  }
})
