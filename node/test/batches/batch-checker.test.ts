import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type BatchCheck, BatchChecker } from '../../src/runtime/batches/batch-checker.ts'
import { SignaturePool } from '../../src/host/crypto/signature-pool.ts'
import { jobOf, signedRows } from '../signatures/signed-rows.ts'
import { signedBatch } from '../wire/support/block-vectors.ts'
import { fixedBatchBody } from '../wire/support/transaction-vectors.ts'
import { networkId as fixedNetworkId } from '../wire/support/fixed-testnet.ts'
import { shardZeroRules } from '@shardnet/protocol/testing/wire'
import { hashOfBytes, sha256 } from '@shardnet/protocol/primitives'
import { createSignaturePort } from '../../src/host/validator/runtime-ports.ts'

const formRules = shardZeroRules(fixedNetworkId)

function verdictOf(checker: BatchChecker, batch: Parameters<BatchChecker['check']>[0]) {
  return new Promise<BatchCheck>((done, failed) => checker.check(batch, { done, failed }))
}

test('a body received twice during its check is verified once, and both get the verdict', async () => {
  await using pool = SignaturePool.start({ workers: 1, jobsMax: 8 })
  const { networkId, count } = signedBatch.header
  const checker = new BatchChecker(createSignaturePort(pool), networkId, formRules)
  const batch = { signed: signedBatch, body: fixedBatchBody() }
  assert.deepEqual(await Promise.all([verdictOf(checker, batch), verdictOf(checker, batch)]), [
    { verdict: 'valid', signatures: count },
    { verdict: 'valid', signatures: 0 },
  ])
})

test('a batch for which the pool has no capacity is neither valid nor wrong, and is checked later', async () => {
  await using pool = SignaturePool.start({ workers: 1, jobsMax: 1 })
  const { networkId } = signedBatch.header
  const checker = new BatchChecker(createSignaturePort(pool), networkId, formRules)
  const batch = { signed: signedBatch, body: fixedBatchBody() }
  const earlier = Array.from({ length: 4 }, () =>
    pool.verify({ ...jobOf(signedRows(20)), verdict: 'all' }),
  )
  assert.deepEqual(await verdictOf(checker, batch), { verdict: 'unchecked', signatures: 0 })
  await Promise.all(earlier)
  assert.equal((await verdictOf(checker, batch)).verdict, 'valid')
})

test('a repeated valid body is not verified again, and its verdict applies to no other body', async () => {
  await using pool = SignaturePool.start({ workers: 1, jobsMax: 8 })
  const { header } = signedBatch
  const bodies = new BatchChecker(createSignaturePort(pool), header.networkId, formRules)
  const check = async (body: Uint8Array, changes: Partial<typeof header> = {}) => {
    const signed = { ...signedBatch, header: { ...header, ...changes } }
    const found = await verdictOf(bodies, { signed, body })
    return `${found.verdict} ${found.signatures}`
  }
  const good = fixedBatchBody()
  const forged = good.with(good.length - 40, (good.at(-40) ?? 0) ^ 1)
  assert.equal(await check(forged), 'badBody 0')
  assert.equal(await check(good), `valid ${header.count}`)
  assert.equal(await check(good, { epoch: header.epoch + 1 }), 'valid 0')
  assert.equal(await check(forged), 'badBody 0')
  assert.equal(await check(good, { count: header.count + 1 }), 'badForm 0')
  for (const epoch of [0, 1])
    assert.equal(
      await check(forged, { epoch, bodyHash: hashOfBytes(sha256(forged)) }),
      `badSignature ${header.count}`,
    )
})
