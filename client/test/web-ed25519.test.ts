import assert from 'node:assert/strict'
import { test } from 'node:test'
import { hexOf, ZERO_HASH } from '@shardnet/protocol/primitives'
import { AccountSigner, deriveSigningKey, signTransaction } from '../src/account-signer.ts'
import { verifySignature } from '../src/web-ed25519.ts'

for (const [seed, hasEd25519] of [true, false].entries())
  test(`signatures are the same ${hasEd25519 ? 'with' : 'without'} WebCrypto`, async (t) => {
    if (!hasEd25519)
      t.mock.method(crypto.subtle, 'importKey', () => Promise.reject(new Error('no')))
    const calls = [t.mock.method(crypto.subtle, 'sign'), t.mock.method(crypto.subtle, 'verify')]
    const key = deriveSigningKey(new Uint8Array(32).fill(seed))
    const pay = (signer: AccountSigner) =>
      signer.transfer({ nonce: 1, validUntil: 9, fee: 1 }, [{ address: key.publicKey, amount: 1 }])
    assert.deepEqual(
      await signTransaction(ZERO_HASH, { key, slot: 3 }, pay),
      pay(new AccountSigner(ZERO_HASH, key, 3)),
    )
    const verify = (byte: number) =>
      verifySignature(hexOf(key.publicKey), key.sign(Uint8Array.of(1)), Uint8Array.of(byte))
    assert.deepEqual([await verify(1), await verify(2)], [true, false])
    assert.deepEqual(
      calls.map(({ mock }) => mock.callCount()),
      hasEd25519 ? [1, 2] : [0, 0],
    )
  })
