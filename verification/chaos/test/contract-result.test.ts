import assert from 'node:assert/strict'
import { test } from 'node:test'
import { checkContracts, type ContractFacts } from '../src/contracts/contract-result.ts'

const CLEAN: ContractFacts = {
  attackMs: 60_000,
  effects: { 'looping calls': 40 },
  blocks: { all: 80, full: 70 },
  shardStates: { committing: 100, unknown: 2 },
  paymentMs: 10_000,
  transfers: { accepted: 200, landed: 20 },
}

test('a stall or slow payments are violations, and an attack without effect does not count', () => {
  assert.deepEqual(checkContracts(CLEAN), { violations: [], missing: [] })
  for (const [change, list, expected] of [
    [{ shardStates: { committing: 99, stalled: 1 } }, 'violations', /stalled in 1 polls/],
    [{ paymentMs: 10_100 }, 'violations', /10\.1 s/],
    [{ paymentMs: null }, 'violations', /no payment/],
    [{ effects: { 'looping calls': 0 } }, 'missing', /no looping calls/],
    [{ blocks: { all: 80, full: 39 } }, 'missing', /fewer than half/],
    [{ shardStates: { committing: 80, unknown: 20 } }, 'missing', /too few polls/],
    [{ shardStates: {} }, 'missing', /too few polls/],
    [{ transfers: { accepted: 0, landed: 0 } }, 'missing', /no honest transfer/],
  ] as const)
    assert.match(checkContracts({ ...CLEAN, ...change })[list].join(), expected)
})
