import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Application } from '../../src/workload/applications/application.ts'
import { token } from '../../src/workload/applications/token.ts'
import { runInMemory } from './memory-run.ts'

test('every transfer of the token arrives once, whichever chain is seen first', async () => {
  const { scenario, succeeded, failed } = await runInMemory(token, { chains: 3, arrivals: 40 })
  assert.deepEqual([scenario?.outcome, failed], ['holds', []], String(scenario?.example))
  assert.equal(scenario?.held, 1 + (succeeded['sendTo'] ?? NaN))
})

test('a token whose copy refuses its deliveries fails them, and breaks the invariant', async () => {
  const mislinked: Application = (context) =>
    token({ ...context, send: (calls) => context.send(calls.slice(1)) })
  const { scenario, failed } = await runInMemory(mislinked, { arrivals: 10, crossShard: 1 })
  assert.equal(failed.length, 10)
  assert.match(`${scenario?.outcome}: ${scenario?.example}`, /^broken: transfer .* arrived 0 times/)
})
