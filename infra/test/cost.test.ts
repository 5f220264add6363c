import assert from 'node:assert/strict'
import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { pathToFileURL } from 'node:url'
import type { priceBill } from '../../load-generator/src/cost/cost.ts'
import { parseConfig } from '../src/config/parse-config.ts'
import type { StackConfig } from '../src/config/stack-config.ts'
import { buildStackBill, requireCostEstimate, formatCostEstimate } from '../src/cost/estimate.ts'
import { threeClouds, TODAY } from './example-config.ts'
import { stackOf } from './stack-file.ts'

function configOf(raw: unknown): StackConfig {
  const parsed = parseConfig(raw, TODAY)
  if (parsed.kind === 'problems') throw new Error(JSON.stringify(parsed.problems))
  return parsed.config
}

test('the prices of a stack’s clusters add up to its price', () => {
  for (const raw of [threeClouds, stackOf('example'), stackOf('testnet-2018')]) {
    const { clusters, usdPerHour } = requireCostEstimate(configOf(raw))
    assert.ok(usdPerHour > 1)
    const sum = clusters.reduce((total, cluster) => total + cluster.usdPerHour, 0)
    assert.ok(Math.abs(sum - usdPerHour) < 1e-6)
  }
})

test('an estimate is machines, spot machines, the hub’s and disks, and says what it leaves out', () => {
  const { clusters, usdPerHour, notes } = requireCostEstimate(configOf(threeClouds))
  const disks = (count: number, gigabytes: number, perMonth: number): number =>
    (count * gigabytes * perMonth) / 730
  const hub = 0.0416
  const system = 0.23
  const aws = 3 * 0.3328 + 2 * 0.1642 + hub + disks(5, 100, 0.08) + disks(1, 30, 0.08)
  const gcp = 3 * 0.29508 + disks(3, 100, 0.1)
  const azure = 3 * 0.46 + 2 * system + disks(3, 100, 0.075) + disks(2, 60, 0.075)
  const expected = [aws, gcp, azure]
  for (const [index, cluster] of clusters.entries())
    assert.ok(Math.abs(cluster.usdPerHour - (expected[index] ?? 0)) < 1e-9, cluster.name)
  assert.ok(Math.abs(usdPerHour - aws - gcp - azure) < 1e-9)
  assert.match(notes.join(' '), /Control planes.*Traffic between clouds/)
  assert.match(
    formatCostEstimate(requireCostEstimate(configOf(threeClouds))),
    /all machines: \$\d+\.\d\d an hour/,
  )
})

test('the price table and its function load without any installed package', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'shardnet-cost-'))
  try {
    const source = join(import.meta.dirname, '..', '..', 'load-generator', 'src')
    for (const name of ['cost/cost.ts', 'cost/price-table.ts', 'analysis/moments.ts'])
      cpSync(join(source, name), join(folder, name))
    const alone: { priceBill: typeof priceBill } = await import(
      pathToFileURL(join(folder, 'cost/cost.ts')).href
    )
    assert.equal(alone.priceBill(buildStackBill(configOf(threeClouds))).kind, 'priced')
  } finally {
    rmSync(folder, { recursive: true })
  }
})

test('existing clusters cost nothing that this program could know', () => {
  const existing = { cloud: 'existing', name: 'here', kubeconfigFile: 'k', validatorsMax: 100 }
  const config = configOf({ ...threeClouds, clouds: [existing] })
  assert.equal(requireCostEstimate(config).usdPerHour, 0)
})
