import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { test } from 'node:test'
import { judgeRun } from '@shardnet/load-generator'
import { PodServer } from '@shardnet/load-generator/pod'
import { exampleFigures } from '@shardnet/load-generator/testing'
import { dateByHubClock, measureClockAheadMs } from '../../src/hub/loads/generator-clock.ts'

const POD = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'a' },
  status: { podIP: '127.0.0.1' },
}

test('a generator with the hub’s own clock needs no correction', async (t) => {
  const server = new PodServer('the-run', null)
  t.after(() => server.close())
  const port = await server.listen(0, '127.0.0.1')
  assert.match(await (await fetch(`http://127.0.0.1:${port}/started`)).text(), /^\d{13}$/)
  assert.equal(await measureClockAheadMs(POD, port), undefined)
})

for (const skewMs of [-600_000, 600_000])
  test(`an event keeps its place in a run whose clock is off by ${skewMs} ms`, async (t) => {
    const server = createServer((_, response) => response.end(String(Date.now() + skewMs)))
    t.after(() => server.close())
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const aheadMs = await measureClockAheadMs(POD, (server.address() as AddressInfo).port)
    const hubTime = (ms: number) => new Date(Date.parse('2026-01-01T00:00:00Z') + ms).toISOString()
    const { generator } = exampleFigures()
    const figures = exampleFigures({
      events: [],
      startedAt: hubTime(skewMs),
      generator: { ...generator, clockJumps: [{ atMs: 1_000, byMs: 3_600_000 }] },
    })
    const fault = { kind: 'fault', from: hubTime(8_000), until: hubTime(9_000), text: '' } as const
    const [event] = judgeRun(dateByHubClock(figures, aheadMs), [fault]).events
    // The request that reads the clock takes at most two seconds.
    assert.ok(Math.abs((event?.atMs ?? Infinity) - 8_000) <= 2_000, JSON.stringify(event))
  })
