import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { type OpenStream, openWebSocketStream } from '@shardnet/node/follow'
import { PodServer } from '../../src/pod/pod-server.ts'
import { type LoadOptions, measureLoadShare } from '../../src/runs/runs.ts'
import { fakeTestnet } from '../fake-testnet.ts'

/** Of each shard's 40 validators, a generator follows 32 and sends to 10. */
const SIZE = { shards: 8, validatorsPerShard: 40, accountsPerShard: 20, blockMs: 200 }

/** Runs two generators, of which the second calls the first with the given name of the run. */
async function runBoth(t: TestContext, secondRun: string) {
  const testnet = await fakeTestnet(t, SIZE)
  const servers = ['run', secondRun].map((run) => new PodServer(run, null))
  const ports = await Promise.all(servers.map((server) => server.listen(0, '127.0.0.1')))
  t.after(() => servers.forEach((server) => server.close()))
  const runs = servers.map(async (server, index) => {
    let open = 0
    let fewest = Infinity
    const openStream: OpenStream = (target, handlers) => {
      open += 1
      const onClosed = (): void => {
        open -= 1
        handlers.onClosed()
      }
      return openWebSocketStream(target, { ...handlers, onClosed })
    }
    const options: LoadOptions = {
      network: testnet.network,
      targets: testnet.targets,
      workload: { profile: 'payments', crossShard: 0.8, fee: 1, validityHeights: 9_000, seed: 7 },
      arrivals: { process: 'constant', schedule: [{ rate: 50, forMs: 4_000 }] },
      criteria: {
        committedPerSecondMin: null,
        p99MaxMs: null,
        blockGapMaxMs: null,
        steady: false,
        lostMax: 0,
        failedShareMax: 0,
      },
      exchange: server.exchangeBlocks([`127.0.0.1:${ports[1 - index]}`]),
      openStream,
      onProgress: () => (fewest = Math.min(fewest, open)),
      signal: t.signal,
    }
    const { tally } = await measureLoadShare(options, { index, of: 2 })
    assert.equal(tally.committed, tally.sent)
    return { committed: tally.committed, fewest }
  })
  const results = await Promise.all(runs)
  const committed = results.reduce((sum, each) => sum + each.committed, 0)
  assert.deepEqual([committed, testnet.executedOk.size], [200, 200])
  return results.map(({ fewest }) => fewest)
}

test('two generators confirm half of the shards each, and count every transfer', async (t) => {
  for (const fewest of await runBoth(t, 'run')) assert.ok(fewest < 200, `${fewest} streams`)
})

test('generators that do not reach each other follow all shards themselves', async (t) => {
  for (const fewest of await runBoth(t, 'other')) assert.ok(fewest >= 256, `${fewest} streams`)
})
