import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LocalTestnet, textOf } from '../local-testnet.ts'

test('a load on real validators goes on from 1 to 2 shards, and the next one after it', async (t) => {
  const testnet = LocalTestnet.forTest(t)
  await testnet.expect('up --detach --shards 1', /^0 /)
  // It ends when it has seen both networks, however slow the machine is.
  const load = testnet.start('load --rate 100 --set workload.deals=10% --duration 1h --out across')
  await load.says(/1 shard +[1-9]\d+ committed\/s/)
  await testnet.expect('scale 2', /^0 /)
  // An interrupted run waits only ten seconds, so the backlog of the pause has to be gone.
  await load.says(/2 shards +[1-9]\d+ committed\/s .* [12]?\d?\d in flight/)
  load.child.kill('SIGINT')
  const output = textOf(await load.ended)
  const { counts, resharding, verdict, events } = testnet.resultIn('across')
  assert.equal(counts.lost, 0)
  assert.equal(counts.committed + counts.failed, counts.sent, output)
  assert.deepEqual(
    Object.keys(counts.failedByCode).filter((code) => code !== 'TIMED_OUT'),
    [],
  )
  assert.deepEqual(
    resharding?.pauses.map(({ outcome }) => outcome),
    ['resharded'],
  )
  assert.deepEqual(
    resharding.stages.map(({ shards }) => shards.filter(({ committed }) => committed > 0).length),
    [1, 2],
  )
  const { handover, url } = await testnet.status()
  const pauseMs = handover?.pauseMs ?? assert.fail('the status has no pause')
  assert.equal(resharding.pauses[0]?.lengthMs, pauseMs)
  const metrics = await (await fetch(`${url}/metrics`)).text()
  assert.ok(metrics.includes(`\nshardnet_rpcnode_resharding_pause_seconds ${pauseMs / 1_000}\n`))
  // A validator may answer a scrape too late. But each stage asks its own, and none has restarted.
  for (const { resources, shards } of resharding.stages.filter((each) => each.resources !== null))
    assert.equal(
      (resources?.validators ?? 0) + (resources?.validatorsMissing ?? 0),
      4 * shards.length,
    )
  assert.deepEqual(
    events.filter(({ kind }) => kind === 'restart'),
    [],
  )
  assert.match(verdict.reasons[0] ?? '', /interrupted/)
  assert.match(output, /Stage 2 +2 shards × 4 validators/)

  // The same seed draws the same payers: without their inherited nonces, nothing would commit.
  await testnet.run('load --rate 100 --duration 2s --out after')
  const after = testnet.resultIn('after')
  assert.equal(after.resharding, null)
  assert.equal(after.counts.committed, after.counts.sent)
  assert.ok(after.shards.length === 2 && after.shards.every(({ committed }) => committed > 0))
})
