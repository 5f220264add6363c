import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SignatureCheck } from '../../src/runtime/batches/signature-check.ts'
import { SignaturePool } from '../../src/host/crypto/signature-pool.ts'
import { createSignaturePort, processClock } from '../../src/host/validator/runtime-ports.ts'

/** Transactions of a new connection. */
function runOf(count: number) {
  const submission = {
    client: { isOpen: true, owner: 'host' },
    bytes: new Uint8Array(count * 200),
    count,
    firstReference: 0,
    listener: { onRefused: () => undefined, onAcknowledged: () => undefined },
  }
  return { submission, reference: 0, start: 0, length: 200, places: 1, count }
}

test('unauthenticated clients exceed the capacity for checked transactions by one job at most', async (context) => {
  const pool = SignaturePool.start({ workers: 1, jobsMax: 16 })
  context.after(() => pool.close())
  const firstJob = Promise.withResolvers<number>()
  const check = new SignatureCheck(new Uint8Array(32), {
    clock: processClock,
    signatures: createSignaturePort(pool),
    capacity: () => -250,
    neededInMs: () => 0,
    takeNonce: () => true,
    accept: () => undefined,
    checked: (valid, invalid) => firstJob.resolve(valid + invalid),
    fatal: firstJob.reject,
  })
  check.queue.add(runOf(20))
  check.start()
  const count = await firstJob.promise
  check.close()
  assert.equal(count, 256 - 250)
})

test('known clients get as many checks beyond the capacity as new connections take', (context) => {
  const pool = SignaturePool.start({ workers: 1, jobsMax: 16 })
  context.after(() => pool.close())
  const check = new SignatureCheck(new Uint8Array(32), {
    clock: processClock,
    signatures: createSignaturePort(pool),
    capacity: () => 0,
    neededInMs: () => 0,
    takeNonce: () => true,
    accept: () => undefined,
    checked: () => undefined,
    fatal: assert.ifError,
  })
  const known = runOf(20)
  check.queue.add(known)
  for (const first of check.queue.takeUnauthenticated(1, 0)) check.queue.settle(first, true)
  check.queue.add(runOf(5))
  check.startAt(0)
  check.startAt(0)
  check.close()
  assert.equal(check.queue.checking, 5 + 5)
})
