/** `examples/cosmos.yaml`, on an application made of the modules of the Cosmos SDK. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { IS_EXHAUSTIVE, type Scenario, start } from './program.ts'

const WITHOUT_HALT = '--set program.env.HALT=0'

const scenarios: Record<string, Scenario> = {
  // On busy cores the chain itself can fail transfers here:
  // verification/findings/cometbft-mempool-order.sh.
  'a partition': {
    flags: WITHOUT_HALT,
    upgrades: [],
    faults: ['action: partition, selector: { validators: [0, 1] }, at: 10s, for: 15s'],
  },
  // Until its next block, a node that has just started refuses good signatures.
  'a rolling restart': {
    flags: WITHOUT_HALT,
    upgrades: [0, 1, 2, 3].map(
      (index) => `validators: [${index}], at: ${5 + 11 * index}s, env: {}`,
    ),
  },
  'an upgrade at a halt height': { flags: '' },
}

describe('a chain of the Cosmos SDK passes', { concurrency: 2 }, () => {
  for (let round = 1; round <= (IS_EXHAUSTIVE ? 3 : 1); round++) {
    for (const [name, scenario] of Object.entries(scenarios))
      test(`${name}, round ${round}`, async (context) => {
        const { report } = await start(context, { example: 'cosmos', ...scenario })
        const { code, output, counts, chain } = await report()
        assert.deepEqual(
          [code, counts.committed, chain?.recovery?.silent],
          [0, counts.sent, []],
          output,
        )
      })
  }
})
