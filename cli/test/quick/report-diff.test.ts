import assert from 'node:assert/strict'
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { exampleResult } from '@shardnet/load-generator/testing'
import { LocalBackend } from '../../src/backends/local.ts'
import { runHere } from '../run-here.ts'

function buildRun(p50Ms: number) {
  const result = exampleResult()
  const estimate = { value: p50Ms, low: p50Ms, high: p50Ms, confidence: 0.95 }
  const byKind = result.latency.byKind.map((each) => ({ ...each, p50Ms: estimate }))
  return { ...result, latency: { ...result.latency, byKind } }
}

function writeRun(file: string, p50Ms: number): void {
  writeFileSync(file, JSON.stringify(buildRun(p50Ms)))
}

test('report diff exits with 1 for a run that is worse than its history, and names its rule', async (context) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'shardnet-diff-'))
  const at = (name: string) => join(folder.path, name)
  for (const p50Ms of [280, 290, 300, 310, 320]) writeRun(at(`old-${p50Ms}`), p50Ms)
  for (const p50Ms of [305, 450, 3_000]) writeRun(at(`new-${p50Ms}`), p50Ms)
  const diff = async (a: string, b: string) => {
    const { code, output } = await runHere(context, ['report', 'diff', at(a), at(b)])
    return `${code} ${output.replaceAll(/\s+/g, ' ')}`
  }
  assert.match(await diff('old-300', 'new-3000'), /^1 .*from a factor of 2 on.*B is worse than A/)
  assert.match(await diff('old-300', 'new-450'), /^0 .*from a factor of 2 on.*B is as expected/)
  assert.match(await diff('old-*', 'new-450'), /^1 .*interval of the 5 runs.*B is worse than A/)
  assert.match(await diff('old-*', 'new-305'), /^0 .*interval of the 5 runs.*B is as expected/)
  mkdirSync(at('new-305-refused'))
  writeFileSync(at('new-305-refused/summary.md'), 'An error')
  assert.match(await diff('old-*', 'new-305*'), /^2 /)
})

test('report ls has the dates and figures of the runs, the oldest first', async (context) => {
  // The reports of a clone are its user's, wherever SHARDNET_HOME points.
  context.mock.method(LocalBackend.prototype, 'reports', async () => [
    { name: 'a', bytes: 1, result: { ...buildRun(450), startedAt: '2026-01-03T02:00:00.000Z' } },
    { name: 'b', bytes: 1, result: { ...buildRun(300), startedAt: '2026-01-02T02:00:00.000Z' } },
  ])
  const { output } = await runHere(context, ['report', 'ls'])
  assert.match(output, /^b +2026-01-02 02:00 .* 300 ms .*\na +2026-01-03 02:00 .* 450 ms /m)
  const json = await runHere(context, ['report', 'ls', '--json', '-'])
  assert.partialDeepStrictEqual(JSON.parse(json.output), [
    { name: 'b', startedAt: '2026-01-02T02:00:00.000Z', figures: { insideP50Ms: 300 } },
    { name: 'a', startedAt: '2026-01-03T02:00:00.000Z', figures: { insideP50Ms: 450 } },
  ])
})
