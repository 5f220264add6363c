import type { V1Job } from '@kubernetes/client-node'
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { parse } from 'yaml'
import { LoadTest } from '../../src/api/load-test.ts'
import { goldenTestnet } from '../../src/objects/golden.ts'
import { loadObjects } from '../../src/objects/load-job.ts'
import { safetyObjects } from '../../src/objects/safety-job.ts'
import { networkPlanOf } from '../../src/plan/network-plan.ts'
import { safetyBudgetOf } from '../../src/plan/safety-plan.ts'

const CONTEXT = { namespace: 'default', owner: null }
const loaded = { network: networkPlanOf(goldenTestnet(), 1), book: { local: [], gateways: [] } }

for (const file of ['load.yaml', 'long-load.yaml'])
  test(`both Jobs of ${file} have every request and limit that a quota may demand`, () => {
    const text = readFileSync(new URL(`../../examples/${file}`, import.meta.url), 'utf8')
    const loadTest = LoadTest.parse(parse(text))
    const safety = {
      ...{ name: 'safety', testnet: 'demo', labels: {}, dataSecret: '', image: 'image' },
      ...{ pod: loadTest.spec, networks: [loaded], serving: 1 },
      budget: safetyBudgetOf({ counts: { sent: 0 }, shards: [] }, loaded.network),
    }
    const jobs = [loadObjects(loadTest, loaded, 'image', CONTEXT), safetyObjects(safety, CONTEXT)]
    for (const objects of jobs) {
      const { spec } = objects.at(-1) as unknown as V1Job
      const { requests, limits } = spec?.template.spec?.containers[0]?.resources ?? assert.fail()
      for (const amounts of [requests, limits]) assert.ok(amounts?.['cpu'] && amounts['memory'])
    }
  })
