import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withContracts } from '../src/contracts/contract-plan.ts'
import { drawDirectedWorld } from '../src/reshard/generation-plans.ts'
import { runGenerations } from '../src/reshard/generations.ts'
import { parseOptions } from '../src/run/options.ts'
import { planOfSeed, reshardSeedAt } from '../src/run/seed-rule.ts'

function firstPlanOf(flags: string) {
  const { task } = parseOptions(flags.split(' '))
  assert(task.kind === 'seeds')
  return planOfSeed(task.isReshardOnly ? reshardSeedAt(task.first) : task.first)
}

test('--contracts adds chains to the worlds that the other flags choose', () => {
  for (const flags of ['--first 3', '--reshard --first 3', '--reconfigure --first 3']) {
    assert.equal(firstPlanOf(flags).evm, undefined)
    assert.deepEqual(firstPlanOf(`--contracts ${flags}`), withContracts(firstPlanOf(flags)))
  }
})

test('four chains pass from 2 to 4 to 1 shards with every result, and leave one trace', () => {
  const successors = [{ seed: 5, shards: 1, size: 4 }]
  const attempts = { beginMs: 2_000, cancels: [], ending: 'plain', hasManyEscrows: false } as const
  const focus = { shards: [2, 4], beginMs: 3_000, next: { ...attempts, successors } } as const
  const plan = withContracts(drawDirectedWorld(4, focus), { chains: 4, cellsMax: 150 })
  const { violation, faults, traceHash } = runGenerations(plan)
  assert.equal(violation, null)
  const results = 'OK REVERTED STALE AHEAD DEFERRED UNPAYABLE ABORTED CHAIN_FULL STOPPED'.split(' ')
  const wanted = [
    'reshard: generation 3 ran',
    'contracts: transactions carried to a successor',
    'contracts: calls delivered within a shard',
    'contracts: calls delivered across shards',
    ...results.map((result) => `contracts: result ${result}`),
  ]
  assert.deepEqual(
    wanted.filter((name) => faults[name] === undefined),
    [],
  )
  assert.equal(runGenerations(plan).traceHash, traceHash)
})
