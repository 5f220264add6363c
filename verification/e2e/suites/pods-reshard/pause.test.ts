import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PodFixture } from '../pods/pod-fixture.ts'
import { scaleUnderLoad } from '../pods/scaled-under-load.ts'

test('from 2 to 4 to 2 shards nothing expires, and the URL pauses for as long as is reported', async (t) => {
  const fixture = await PodFixture.create('pods-pause')
  t.after(() => fixture.stop())
  const spec = { shards: 2, genesis: { accountsPerShard: 1_000 }, storage: { size: '1Gi' } }
  await fixture.apply('Testnet', 'demo', spec)
  await fixture.until('condition=Ready', 'testnet/demo')
  for (const { statusMs, resultMs = statusMs, heldMs } of await scaleUnderLoad(fixture, [4, 2])) {
    assert.ok(heldMs <= statusMs + 1_000, `held for ${heldMs} ms in a pause of ${statusMs} ms`)
    assert.ok(Math.abs(resultMs - statusMs) <= 50, `${resultMs} ms and ${statusMs} ms`)
  }
})
