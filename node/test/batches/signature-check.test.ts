import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SignatureCheck } from '../../src/host/batches/signature-check.ts'
import { SignaturePool } from '../../src/host/signatures/signature-pool.ts'

test('unauthenticated clients exceed the capacity for checked transactions by one job at most', async (context) => {
  const pool = SignaturePool.start({ workers: 1, jobsMax: 16 })
  context.after(() => pool.close())
  const firstJob = Promise.withResolvers<number>()
  const check = new SignatureCheck(new Uint8Array(32), {
    pool,
    capacity: () => -250,
    neededInMs: () => 0,
    takeNonce: () => true,
    accept: () => undefined,
    checked: (valid, invalid) => firstJob.resolve(valid + invalid),
    fatal: firstJob.reject,
  })
  const submission = {
    client: { isOpen: true, owner: 'host' },
    bytes: new Uint8Array(20 * 200),
    count: 20,
    firstReference: 0,
    listener: { onRefused: () => undefined, onAcknowledged: () => undefined },
  }
  check.queue.add({ submission, reference: 0, start: 0, length: 200, count: 20 })
  check.start()
  const count = await firstJob.promise
  check.close()
  assert.equal(count, 256 - 250)
})
