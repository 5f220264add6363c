import type { V1Job } from '@kubernetes/client-node'
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { parseAllDocuments } from 'yaml'
import { LoadTest } from '../../src/api/load-test.ts'
import { Testnet } from '../../src/api/testnet.ts'
import { buildExampleTestnet } from '../../src/objects/golden.ts'
import { buildLoadObjects } from '../../src/objects/load-job.ts'
import { buildSafetyObjects } from '../../src/objects/safety-job.ts'
import { findMemoryLimitProblem } from '../../src/plan/network/evm-chains.ts'
import { planFreshNetwork } from '../../src/plan/network/network-plan.ts'
import { estimateSafetyCheckBudget } from '../../src/plan/loads/safety-plan.ts'

const CONTEXT = { namespace: 'default', owner: null }
const loaded = {
  network: planFreshNetwork(buildExampleTestnet(), 1),
  book: { local: [], exposedValidators: [] },
}

function documentsOf(file: string): readonly unknown[] {
  const text = readFileSync(new URL(`../../../examples/${file}`, import.meta.url), 'utf8')
  return parseAllDocuments(text).map((document): unknown => document.toJS())
}

for (const file of ['testnet.yaml', 'erc20.yaml'])
  test(`the validators of ${file} have the limits that a quota may demand, and fit them`, () => {
    const testnet = Testnet.parse(documentsOf(file)[0])
    const { limits } = testnet.spec.resources
    assert.ok(limits?.cpu && limits.memory)
    assert.equal(findMemoryLimitProblem(planFreshNetwork(testnet, 1), limits.memory), null)
  })

for (const file of ['loadtest.yaml', 'long-load.yaml', 'erc20.yaml'])
  test(`both Jobs of ${file} have every request and limit that a quota may demand`, () => {
    const loadTest = LoadTest.parse(documentsOf(file).at(-1))
    const safety = {
      name: 'safety',
      testnet: 'demo',
      labels: {},
      dataSecret: '',
      image: 'image',
      pod: loadTest.spec,
      networks: [loaded],
      serving: 1,
      orderedMs: 0,
      budget: estimateSafetyCheckBudget([{ blocks: 0, transactions: 0 }], loaded.network, [
        loaded.network,
      ]),
    }
    const jobs = [
      buildLoadObjects(loadTest, loaded, 'image', CONTEXT),
      buildSafetyObjects(safety, CONTEXT),
    ]
    for (const objects of jobs) {
      const { spec } = objects.at(-1) as unknown as V1Job
      const { requests, limits } = spec?.template.spec?.containers[0]?.resources ?? assert.fail()
      for (const amounts of [requests, limits]) assert.ok(amounts?.['cpu'] && amounts['memory'])
    }
  })
