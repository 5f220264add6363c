import assert from 'node:assert/strict'
import { test } from 'node:test'
import { hexOf } from '@shardnet/protocol/primitives'
import { ACCOUNT_ROW_BYTES } from '../src/common/network.ts'
import { readNonceWindows } from '../src/drivers/shardnet/account-nonces.ts'
import { NonceTracker } from '../src/drivers/shardnet/nonces.ts'
import { WHOLE } from '../src/workload/share.ts'
import { fakeTestnet } from './fake-testnet.ts'

const ACCOUNTS = 150

for (const [seat, kind] of ['a watch', 'single calls'].entries()) {
  test(`each account gets its own nonce from a validator that answers ${kind}`, async (t) => {
    const testnet = await fakeTestnet(t, { shards: 1, accountsPerShard: ACCOUNTS })
    const { network, targets } = testnet
    const accounts = Array.from({ length: ACCOUNTS }, (_, account) => account)
    const addresses = accounts.map((account) => {
      const end = (account + 1) * ACCOUNT_ROW_BYTES
      return hexOf(network.accountTable.subarray(end - 32, end))
    })
    testnet.validator(0, seat).nonceBaseAt = (address) => 1 + addresses.indexOf(address)
    const nonces = new NonceTracker(ACCOUNTS)
    const asked = targets.filter(({ validator }) => validator === seat)
    await readNonceWindows(network, asked, { nonces, share: WHOLE }, t.signal)
    assert.deepEqual(
      accounts.map((account) => nonces.take(account)),
      accounts.map((account) => account + 1),
    )
  })
}
