import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { BALANCE, DEAD, FakeNetwork, PATIENT } from './fake-network.ts'

const PAYMENTS = 48

/** Pays to another shard many times at once, and returns the number of requests that it took. */
async function payAtOnce(network: FakeNetwork): Promise<number> {
  let requests = 0
  const testnet = await network.connect([1], {
    fetch: (...request) => {
      requests++
      return network.fetch(...request)
    },
  })
  const order = { from: testnet.fundedAccount(0, 1), to: testnet.fundedAccount(1, 1), amount: 5 }
  const paid = await Promise.all(
    Array.from({ length: PAYMENTS }, () => testnet.transfer(order, PATIENT)),
  )
  const ends = paid.map(({ result, credits }) => `${result} ${credits[0]?.status}`)
  assert.deepEqual(new Set(ends), new Set(['OK credited']))
  assert.equal(await testnet.balance(order.to, PATIENT), BigInt(BALANCE + 5 * PAYMENTS))
  return requests
}

test('payments share their requests, and those to validators of 0.5.0 do not', async () => {
  const old = new FakeNetwork()
  old.hasWatch = false
  const shared = await payAtOnce(new FakeNetwork())
  const single = await payAtOnce(old)
  assert.ok(single > 8 * PAYMENTS && shared < single / 2, `${shared} and ${single} requests`)
})

test('reads share the search for their shard, and outlast the abort of the one that began it', async () => {
  const network = new FakeNetwork()
  let searches = 0
  const testnet = await network.connect([1], {
    fetch: (url, init) => {
      if (JSON.parse(init?.body as string).method === 'shardnet_getEndpoints') searches++
      return network.fetch(url, init)
    },
  })
  const account = testnet.fundedAccount(1, 1)
  const first = new AbortController()
  const aborted = testnet.balance(account, { signal: first.signal })
  const others = Array.from({ length: PAYMENTS }, () => testnet.balance(account, PATIENT))
  first.abort()
  await assert.rejects(aborted)
  assert.deepEqual(new Set(await Promise.all(others)), new Set([BigInt(BALANCE)]))
  assert.ok(searches < PAYMENTS / 4, `${searches} searches`)
})

test('reads wait for a slow search of another only once, and then all search themselves', async () => {
  const network = new FakeNetwork()
  const everyoneSearches = Promise.withResolvers<void>()
  let searches = 0
  const testnet = await network.connect([1], {
    fetch: async (url, init) => {
      const { method, params } = JSON.parse(init?.body as string)
      if (method === 'shardnet_getEndpoints' && params.shard === 1) {
        if (++searches >= 10 * PAYMENTS) everyoneSearches.resolve()
        await everyoneSearches.promise
      }
      return network.fetch(url, init)
    },
  })
  const account = testnet.fundedAccount(1, 1)
  const reads = Array.from({ length: 10 * PAYMENTS }, () =>
    testnet.balance(account, { timeoutMs: 60_000 }),
  )
  assert.deepEqual(new Set(await Promise.all(reads)), new Set([BigInt(BALANCE)]))
})

test('a payment begins with f + 1 validators, and later ones leave out one that failed', async (t) => {
  // The order in which validators are asked is then that of their seats.
  t.mock.method(Math, 'random', () => 0)
  const network = new FakeNetwork()
  const asked: number[] = []
  const testnet = await network.connect([3], {
    fetch: (url, init) => {
      const { method, params } = JSON.parse(init?.body as string)
      if (method === 'shardnet_callSigned') asked.push(params.validator)
      return network.fetch(url, init)
    },
  })
  const order = { from: testnet.fundedAccount(0, 1), to: testnet.fundedAccount(0, 2), amount: 5 }
  const listAskedAtOnce = async () => {
    asked.length = 0
    const paying = testnet.transfer(order, PATIENT)
    while (asked.length === 0) await nextTurn()
    const first = [...asked]
    assert.equal((await paying).result, 'OK')
    return first
  }
  assert.deepEqual(await listAskedAtOnce(), [0, 1])
  network.conductOf = ({ validator }) => (validator === 0 ? DEAD : {})
  await listAskedAtOnce()
  assert.ok(!(await listAskedAtOnce()).includes(0))
})

test('a payment that follows at once reads no nonce, and pays once if another took it', async (t) => {
  t.mock.method(performance, 'now', () => 1)
  const network = new FakeNetwork()
  const testnet = await network.connect()
  const order = { from: testnet.fundedAccount(0, 1), to: testnet.fundedAccount(0, 2), amount: 5 }
  await testnet.transfer(order, PATIENT)
  network.pay([0, 1], [0, 2], 1, 100)
  const { result, nonce, earlierIds } = await testnet.transfer(order, PATIENT)
  assert.deepEqual([result, earlierIds.length], ['OK', 1])
  assert.ok(nonce !== null && nonce > 1)
  assert.equal(network.balanceOf(order.to), BALANCE + 110)
})
