import assert from 'node:assert/strict'
import { test } from 'node:test'
import { accountOf } from '@shardnet/client'
import { ACCOUNTS_PER_SHARD } from '../../wire/support/fixed-testnet.ts'
import { BALANCE, FakeNetwork, genesisOf, PATIENT } from './fake-network.ts'

/** An account of shard 0 or 1 that nobody has paid. */
const newcomerIn = (shard: number, seed: number) =>
  accountOf(new Uint8Array(32).fill(seed), shard * 0x8000 + 1)

/** A shard always keeps one of its free places for the fee account. */
async function nearlyFull(places: number) {
  const network = new FakeNetwork(genesisOf(), undefined, ACCOUNTS_PER_SHARD + places)
  const testnet = await network.connect()
  return { network, testnet, from: testnet.fundedAccount(0, 1) }
}

test('a credit that a full shard gave to its fee account is forfeited, not credited', async () => {
  const { network, testnet, from } = await nearlyFull(2)
  const payees = [newcomerIn(1, 1), newcomerIn(1, 2), testnet.fundedAccount(1, 1)]
  const seen = []
  for (const to of payees) {
    const { id, credits } = await testnet.transfer({ from, to, amount: 5 }, PATIENT)
    assert.partialDeepStrictEqual(await testnet.find(id, PATIENT), { credits })
    seen.push([credits[0]?.status, network.balanceOf(to)])
  }
  assert.deepEqual(seen, [
    ['credited', 5],
    ['forfeited', 0],
    ['credited', BALANCE + 5],
  ])
})

test('a settled deal reports a payee of its own shard whose place was taken meanwhile', async () => {
  // The fee of the first lock creates the fee account, which takes one more.
  const { network, testnet, from } = await nearlyFull(3)
  const to = newcomerIn(0, 1)
  const payers = [from, testnet.fundedAccount(1, 1)].map((account) => ({ account, amount: 5 }))
  const locked = Promise.withResolvers<void>()
  network.isRelaying = false
  const deal = testnet.deal(
    { payers, payees: [{ account: to, amount: 10 }] },
    { ...PATIENT, onProgress: ({ locks }) => locks[1]?.result === 'LOCKED' && locked.resolve() },
  )
  await Promise.race([locked.promise, deal])
  await testnet.transfer({ from, to: newcomerIn(0, 2), amount: 1 }, PATIENT)
  network.relay()
  assert.partialDeepStrictEqual(await deal, {
    decision: 'SETTLED',
    credits: [{ shard: 0, payees: 1, status: 'forfeited' }],
  })
  assert.equal(network.balanceOf(to), 0)
})
