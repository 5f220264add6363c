import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { AdmissionLimit } from '../../src/runtime/batches/admission-limit.ts'

const connectionOf = (owner: string) => ({ isOpen: true, owner })
const client = connectionOf('client')

/** The limit after some seconds at a pace per second, packed ten times a second. */
function after(pace: number, seconds: number, limit = new AdmissionLimit(8_192)): AdmissionLimit {
  for (let i = 1; i <= seconds * 10; i++) limit.onLeft(pace / 10, i * 100)
  return limit
}

test('an idle admission limit is 2,048 transactions, or the configured limit if that is smaller', () => {
  assert.equal(new AdmissionLimit(8_192).count, 2_048)
  assert.equal(new AdmissionLimit(500).count, 500, 'a smaller configured limit wins')
})

test('the admission limit grows to 1.5 s of throughput, up to the configured limit', () => {
  assert.equal(after(500, 30).count, 2_048)
  const quick = after(3_000, 30).count
  assert.ok(quick > 4_200 && quick < 4_800, `${quick}`)
  assert.equal(after(50_000, 30).count, 8_192)
})

test('the admission limit shrinks when throughput falls', () => {
  const limit = after(5_000, 30)
  for (let i = 1; i <= 300; i++) limit.onLeft(10, 30_000 + i * 100)
  assert.equal(limit.count, 2_048)
})

test('each refused submission is told to retry after those that were refused before it', () => {
  const limit = after(1_000, 30)
  limit.refuse(client, 1, 2_048, 30_000)
  for (let i = 1; i <= 50; i++) limit.onLeft(100, 30_000 + i * 100)
  const waits = Array.from({ length: 5 }, () => limit.refuse(client, 1_000, 2_048, 35_000))
  assert.ok(waits[0] !== undefined && waits[0] >= 500 && waits[0] < 520, waits.join())
  waits.forEach((wait, i) =>
    assert.ok(Math.abs(wait - (waits[0] ?? 0) - 1_000 * i) < 20, waits.join()),
  )
  assert.ok(limit.refuse(client, 1, 2_048, 45_000) < 520, 'an old reservation holds nobody up')
})

test('the low throughput of an idle validator does not lengthen the retry delay', () => {
  assert.ok(after(2, 30).refuse(client, 1, 2_048, 30_000) < 500)
})

test('a queue that is empty while a client waits does not tell it to wait longer each time', () => {
  const limit = new AdmissionLimit(1)
  const client = connectionOf('host')
  for (let round = 0, nowMs = 0; round < 10; round++) {
    const waitMs = limit.refuse(client, 1, 1, nowMs)
    assert.equal(waitMs, 250)
    limit.onLeft(1, nowMs + 20, true)
    nowMs += 5_000
  }
})

test('low throughput under load lengthens the retry delay, up to 30 s', () => {
  const limit = new AdmissionLimit(8_192)
  for (let i = 1; i <= 300; i++) {
    limit.refuse(client, 1, 2_048, i * 100)
    limit.onLeft(2, i * 100)
  }
  const waits = limit.refuse(client, 1, 2_048, 30_000)
  assert.ok(waits >= 25_600 && waits < 25_700, `${waits}`)
  limit.refuse(client, 1_000, 2_048, 30_000)
  assert.equal(limit.refuse(client, 1, 2_048, 30_000), 30_000)
})

test('the admission limit and the retry delay stay within their bounds for any traffic', async () => {
  const steps = fc.array(fc.record({ count: fc.nat(10_000), gapMs: fc.nat(5_000) }), {
    maxLength: 100,
  })
  await fc.assert(
    fc.property(steps, fc.integer({ min: 1, max: 20_000 }), (all, countMax) => {
      const limit = new AdmissionLimit(countMax)
      let nowMs = 0
      for (const { count, gapMs } of all) {
        nowMs += gapMs
        limit.onLeft(count, nowMs)
        assert.ok(limit.count >= 1 && limit.count <= countMax)
        const retryMs = limit.refuse(client, count, limit.count, nowMs)
        assert.ok(retryMs >= 250 && retryMs <= 30_000, `${retryMs}`)
      }
    }),
  )
})

test('refused submissions of other clients delay a client only by its own share of throughput', () => {
  const limit = after(1_000, 30)
  for (let i = 0; i < 100; i++) limit.refuse(connectionOf(`other ${i}`), 5_000, 2_048, 30_000)
  for (let i = 0; i < 100; i++) limit.refuse(client, 5_000, 2_048, 30_000)
  assert.equal(limit.refuse(client, 1, 2_048, 30_000), 30_000)
  const other = connectionOf('other')
  const waits = [10, 10].map((count) => limit.refuse(other, count, 2_048, 30_000))
  assert.ok((waits[0] ?? 0) < 520 && (waits[1] ?? 0) < 520 + 10 * 102, waits.join())
})

/** How long a new connection waits when 100 of its transactions are turned away a second time. */
function secondWaitMs(limit: AdmissionLimit, owner: string, nowMs: number): number {
  const honest = connectionOf(owner)
  limit.refuse(honest, 100, 2_048, nowMs)
  return limit.refuse(honest, 100, 2_048, nowMs)
}

/** A limit that turned 2,000 connections away at time 0. */
function flooded(ownerAt: (index: number) => string, staysOpen: boolean) {
  const limit = new AdmissionLimit(8_192)
  const connections = Array.from({ length: 2_000 }, (_, index) => connectionOf(ownerAt(index)))
  for (const connection of connections) {
    limit.refuse(connection, 5_000, 2_048, 0)
    connection.isOpen = staysOpen
  }
  return { limit, connections }
}

const ALONE_MS = secondWaitMs(new AdmissionLimit(8_192), 'host', 0)

test('short connections delay nobody, not even a client of their own host', () => {
  const { limit } = flooded(() => 'host', false)
  assert.equal(secondWaitMs(limit, 'host', 0), ALONE_MS)
})

test('connections that close together are forgotten a moment later', () => {
  const { limit, connections } = flooded(() => 'host', true)
  for (const connection of connections) connection.isOpen = false
  assert.equal(secondWaitMs(limit, 'host', 50), ALONE_MS)
})

test('all connections of an address delay another address as much as one does', () => {
  const single = new AdmissionLimit(8_192)
  single.refuse(connectionOf('hostile'), 5_000, 2_048, 0)
  const { limit } = flooded(() => 'hostile', true)
  assert.equal(secondWaitMs(limit, 'host', 0), secondWaitMs(single, 'host', 0))
})

test('no reservation lasts longer than half a minute', () => {
  const { limit } = flooded(String, true)
  assert.equal(secondWaitMs(limit, 'host', 30_000), ALONE_MS)
})

test('reservations are bounded in number, and the address with most of them loses its oldest', () => {
  const { limit, connections } = flooded((index) => (index === 0 ? 'host' : 'hostile'), true)
  const [honest, hostile] = connections.slice(0, 2).map((one) => limit.refuse(one, 1, 2_048, 0))
  assert.deepEqual({ honest, hostile }, { honest: 4_037, hostile: 375 })
})

test('several connections of one host are together granted no more than the pace', () => {
  const limit = new AdmissionLimit(8_192)
  const connections = Array.from({ length: 4 }, () => connectionOf('host'))
  const round = () => connections.map((one) => limit.refuse(one, 512, 2_048, 0))
  round()
  // 2,048 transactions are a second and a half of work.
  const expected = round().map((waitMs) => waitMs + 1_500)
  assert.deepEqual(round(), expected)
})

test('the low throughput of an earlier overload does not lengthen the retry delay of the next', () => {
  const limit = new AdmissionLimit(8_192)
  for (let i = 1; i <= 300; i++) {
    limit.refuse(client, 1, 2_048, i * 100)
    limit.onLeft(2, i * 100)
  }
  assert.ok(limit.refuse(client, 1, 2_048, 60_000) > 25_000, 'a retry is of the same overload')
  assert.ok(limit.refuse(client, 1, 2_048, 121_000) < 500)
})
