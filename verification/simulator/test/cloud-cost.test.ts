import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { planLargeScale } from '@shardnet/large-scale/parts'
import { renderReport } from '@shardnet/load-generator'
import { loadMachines, priceOf } from '../src/large-scale/cloud-cost.ts'
import { performLargeScale } from '../src/large-scale/task.ts'
import { parseOptions } from '../src/run/options.ts'

const folder = mkdtempSync(join(tmpdir(), 'shardnet-layout-'))
after(() => rmSync(folder, { recursive: true }))
const plan = planLargeScale({ shards: 2, size: 4, rate: 100, loadMs: 3_000 })

function layoutWith(place: object): string {
  const file = join(folder, 'layout.yaml')
  const where = { cloud: 'aws', region: 'us-east-1', machineType: 't3.micro', diskGigabytes: 0 }
  const run = { shards: 9, validators: 99, for: '1m', committedPerSecond: 1 }
  const places = [{ ...where, machines: 10, ...place }]
  writeFileSync(file, JSON.stringify({ kind: 'Layout', name: 'ten', ...run, places }))
  return file
}

test('a run is priced on the machines of its layout, by what it committed', async () => {
  const lines: string[] = []
  const layout = layoutWith({ pricePerHour: 0.5 })
  const task = { mode: 'run', plan, workers: 1, command: '', layout } as const
  const { load } = await performLargeScale(task, (line) => lines.push(line))
  const { cost, committedPerSecond } = load
  const price = cost?.estimate
  assert.equal(price?.perHour, 5)
  const perMillion = 5e6 / (3_600 * committedPerSecond)
  assert.ok(Math.abs((price.perMillionCommitted ?? 0) - perMillion) < 1e-6)
  assert.match(lines.join('\n'), /price +\$5\.00 an hour, \$[\d.]+ a million committed: ten/)
})

test('a price and the figure of 2018 appear only when they are asked for', async () => {
  const outputOf = async (flags: string) => {
    const { task } = parseOptions(`--size 2x4 --rate 50 --for 2s --workers 1${flags}`.split(' '))
    assert.ok(task.kind === 'largeScale')
    const lines: string[] = []
    const { load } = await performLargeScale(task, (line) => lines.push(line))
    return [lines.join('\n'), renderReport(load).replaceAll(/<script>.*?<\/script>/gs, '')]
  }
  for (const text of await outputOf('')) assert.doesNotMatch(text, /2018-style|\$\d/)
  for (const text of await outputOf(' --historical')) assert.match(text, /\$\d[^]*2018-style/)
})

test('without a layout each validator has a t3.micro, and other machines have no price', () => {
  const machines = loadMachines(plan, null)
  assert.ok(machines !== null)
  // Amazon's list price is $0.0104 an hour; 8 GB of disk add less than a tenth.
  const { perHour = 0, perMillionCommitted } = priceOf(plan, machines, 0)?.estimate ?? {}
  assert.ok(perHour > 8 * 0.0104 && perHour < 8 * 0.0115, `$${perHour}`)
  assert.equal(perMillionCommitted, null)
  for (const other of [{ cores: 8 }, { sharedCores: 16 }])
    assert.equal(loadMachines(planLargeScale({ shards: 2, size: 4, ...other }), null), null)
})

test('a layout that cannot be priced is refused before the run', () => {
  const cases = [
    [{ machines: 7 }, /--layout: expected at least 8 machines, got 7/],
    [{ region: 'moon' }, /--layout: places\[0\]\.region: expected one of .*, got moon/],
    [{ machines: 'many' }, /--layout: places\.0\.machines/],
  ] as const
  for (const [place, problem] of cases)
    assert.throws(() => loadMachines(plan, layoutWith(place)), problem)
  assert.throws(() => loadMachines(plan, folder), /--layout: expected a YAML file/)
})
