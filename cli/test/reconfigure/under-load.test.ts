import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { mustHaveLedger, mustPassAudit, upWithLedger } from '../reshard/steps.ts'
import { LocalTestnet } from '../local-testnet.ts'

const LOAD = 'load --rate 10 --cross-shard 50% --duration 60s --out out'

/** Loads follow each other until they have met so many, however slow the machine is. */
async function pass(configurations: number, testnet: LocalTestnet, context: TestContext) {
  for (let met = 0; met < configurations;) {
    context.signal.throwIfAborted()
    const text = await testnet.expect(LOAD, /^Reconfigured /m)
    const { counts, reconfigurations = [] } = testnet.resultIn('out')
    assert.ok(counts.sent > 0 && counts.committed === counts.sent, text)
    context.diagnostic(`${counts.committed} committed. ${/^Reconfigured .*/m.exec(text)?.[0]}`)
    met += reconfigurations.length
  }
}

test('two shards of four pass 20 configurations, and prove a balance from the genesis', async (context) => {
  const testnet = await upWithLedger(context, { reconfiguration: { every: '1s' } })
  await pass(20, testnet, context)
  await mustHaveLedger(testnet)
  await mustPassAudit(testnet)
})

test('two shards pass 20 configurations with one validator dead, which then rejoins', async (context) => {
  const testnet = await upWithLedger(context, { reconfiguration: { every: '1s' } })
  await testnet.expect('fault kill --validator 0/1 --for 1h', /^0 /)
  await pass(20, testnet, context)
  await testnet.expect('fault clear', /^0 /)
  await mustHaveLedger(testnet)
  await mustPassAudit(testnet)
})

test('two shards of 16 validators pass ten configurations', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  await testnet.expect(
    'up --detach --shards 2 --validators 16 --mode dense --set protocol.reconfiguration.every=5s',
    /^0 .*tolerates 5 faulty validators in total, not 5 in each\s+shard/s,
  )
  await pass(10, testnet, context)
  await mustPassAudit(testnet)
})
