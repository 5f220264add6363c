import { LocalTestnet, textOf } from '@shardnet/cli/testing'
import { API_VERSION } from '@shardnet/operator/api'
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'

/** Each load loses a validator of one shard, while the other shard stands still for a time. */
const STALLS = {
  kitties: { action: 'pause', selector: { shards: [1] } },
  jackpot: { action: 'pause', selector: { shards: [0] } },
  poker: { action: 'partition', selector: { shards: [1], validators: [0, 1] } },
  market: { action: 'partition', selector: { shards: [0], validators: [0, 1] } },
  access: { action: 'pause', selector: { shards: [0] } },
  map: { action: 'partition', selector: { shards: [1], validators: [0, 1] } },
} as const

test('the applications hold through faults, and their chains pass the audit', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  await testnet.expect('up --detach --evm --shards 2', /^0 /)
  for (const [profile, stall] of Object.entries(STALLS))
    await context.test(profile, async () => {
      const victim = { shards: [1 - stall.selector.shards[0]], role: 'Proposer' }
      const spec = {
        testnet: testnet.name,
        workload: { profile },
        arrivals: { schedule: [{ rate: 30, for: '20s' }] },
        faults: [
          { action: 'kill', selector: victim, at: '3s', for: '5s' },
          { ...stall, at: '6s', for: '5s' },
        ],
      }
      const load = { apiVersion: API_VERSION, kind: 'LoadTest', metadata: { name: profile }, spec }
      writeFileSync(join(testnet.home, 'load.json'), JSON.stringify(load))
      context.diagnostic(textOf(await testnet.run(`load load.json --out ${profile}`)))
      const { scenario, safety, verdict, counts, events } = testnet.resultIn(profile)
      assert.deepEqual([scenario?.outcome, safety.kind], ['holds', 'passed'])
      assert.equal(verdict.kind, 'passed')
      assert.equal(counts.committed + (scenario?.contention ?? 0), counts.sent)
      assert.equal(events.filter(({ kind }) => kind === 'fault').length, 2)
    })
})
