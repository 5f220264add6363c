import assert from 'node:assert/strict'
import { once } from 'node:events'
import { renameSync, rmSync, writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { join } from 'node:path'
import { test } from 'node:test'
import { Hash, type Hex, Secp256k1, TxEnvelopeEip1559 } from 'ox'
import { until } from '@shardnet/node/until'
import { findFreePorts } from '@shardnet/operator/local'
import type { Overview } from '@shardnet/rpc-node/views'
import { LocalTestnet } from './local-testnet.ts'

/** The key of the first account of the public test mnemonic. */
const KEY = '0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80'
const PAYEE = `0x${'ab'.repeat(20)}` as const
const JSON_TYPE = { 'content-type': 'application/json' }

interface Receipt {
  readonly status: string
  readonly blockNumber: string
}

/** A client of one chain, whose transfers each pay 1 wei to {@link PAYEE}. */
class Chain {
  readonly url: string
  readonly sent: Hex.Hex[] = []

  constructor(testnetUrl: string, index: number) {
    this.url = `${testnetUrl}/evm/${index}`
  }

  async batch<T>(calls: readonly (readonly [string, ...unknown[]])[]): Promise<T[]> {
    const all = calls.map(([method, ...params], id) => ({ jsonrpc: '2.0', id, method, params }))
    const body = JSON.stringify(all)
    const response = await fetch(this.url, { method: 'POST', headers: JSON_TYPE, body })
    const answers = (await response.json()) as { result: T; error?: unknown }[]
    assert.equal(response.status, 200, JSON.stringify(answers))
    return answers.map(({ result, error }) => (assert.equal(error, undefined), result))
  }

  async call<T = string>(...call: [string, ...unknown[]]): Promise<T> {
    return (await this.batch<T>([call]))[0] as T
  }

  async sign(count: number): Promise<Hex.Hex[]> {
    const chainId = Number(await this.call('eth_chainId'))
    const fields = { chainId, to: PAYEE, value: 1n, gas: 21_000n, maxFeePerGas: 10n ** 9n }
    return Array.from({ length: count }, () => {
      const envelope = TxEnvelopeEip1559.from({ ...fields, nonce: BigInt(this.sent.length) })
      const payload = TxEnvelopeEip1559.getSignPayload(envelope)
      const signature = Secp256k1.sign({ payload, privateKey: KEY })
      const raw = TxEnvelopeEip1559.serialize(envelope, { signature })
      this.sent.push(raw)
      return raw
    })
  }

  send(transactions: readonly Hex.Hex[]): Promise<string[]> {
    return this.batch(transactions.map((raw) => ['eth_sendRawTransaction', raw]))
  }

  /** The number of transfers in the head's state. */
  async paid(): Promise<number> {
    return Number(await this.call('eth_getBalance', PAYEE, 'latest'))
  }

  receipts(): Promise<(Receipt | null)[]> {
    return this.batch(this.sent.map((raw) => ['eth_getTransactionReceipt', Hash.keccak256(raw)]))
  }
}

test('Ethereum chains keep their URLs and histories through kills and reshardings', async (t) => {
  const local = LocalTestnet.forTest(t)
  const listen = `127.0.0.1:${(await findFreePorts(1, local.home, new Set())).join()}`
  local.writeTestnet('local', { shards: 1, genesis: { accountsPerShard: 10, evm: {} } })
  await local.expect(`up local.json --mode dense --listen ${listen} --detach`, /^0 /)
  const url = `http://${listen}`
  const [first, second] = [new Chain(url, 0), new Chain(url, 1)]
  const overview = async () => (await (await fetch(`${url}/api/overview`)).json()) as Overview

  /** Waits for all receipts, and checks the state of each block that has one. */
  const assertWhole = async (chain: Chain) => {
    const holds = (all: (Receipt | null)[]) => all.every((each) => each?.status === '0x1')
    const receipts = await until('all receipts', () => chain.receipts(), { holds })
    const counts = new Map(receipts.map((receipt, at) => [receipt?.blockNumber, at + 1]))
    const balances = await chain.batch(
      [...counts.keys()].map((at) => ['eth_getBalance', PAYEE, at]),
    )
    assert.deepEqual(balances.map(Number), [...counts.values()])
  }
  const pay = async () => {
    for (const chain of [first, second]) await chain.send(await chain.sign(3))
    for (const chain of [first, second]) await assertWhole(chain)
  }

  await t.test('a transfer gets its receipt on each chain', async () => {
    await pay()
    const { chains } = await until('the transfers in the chart', overview, {
      holds: (seen) => seen.series.committed.some((count) => (count ?? 0) > 0),
    })
    assert.equal(chains.length, 4)
    const chainId = Number(await second.call('eth_chainId'))
    assert.partialDeepStrictEqual(chains[1], { index: 1, chainId, shard: 0, failure: null })
  })

  await t.test('any page may call, and a chain that does not exist says so', async () => {
    const headers = { origin: 'https://dapp.example' }
    const preflight = await fetch(first.url, { method: 'OPTIONS', headers })
    assert.equal(preflight.headers.get('access-control-allow-origin'), headers.origin)
    const absent = await fetch(`${url}/evm/4`, { method: 'POST', headers: JSON_TYPE, body: '{}' })
    assert.match(`${absent.status} ${await absent.text()}`, /^404 .*\/evm\/0 to \/evm\/3/)
    const h2c = { ...JSON_TYPE, connection: 'Upgrade', upgrade: 'h2c' }
    const [offered] = await once(
      request(first.url, { method: 'POST', headers: h2c }).end('{}'),
      'response',
    )
    assert.equal(Reflect.get(offered, 'statusCode'), 200)
  })

  await t.test(
    'a subscriber gets blocks without transactions, also through a resharding',
    async () => {
      const socket = new WebSocket(second.url.replace('http', 'ws'))
      const numbers: number[] = []
      socket.addEventListener('message', ({ data }) => {
        const { params } = JSON.parse(String(data)) as { params?: { result: { number: string } } }
        if (params !== undefined) numbers.push(Number(params.result.number))
      })
      await once(socket, 'open')
      socket.send('{"jsonrpc":"2.0","id":1,"method":"eth_subscribe","params":["newHeads"]}')
      await local.until('two blocks', () => numbers.length >= 2)
      await local.expect('scale 2', /^0 /)
      await pay()
      const head = Number(await second.call('eth_blockNumber'))
      await local.until('the head', () => numbers.includes(head))
      socket.close()
      assert.deepEqual(
        numbers,
        numbers.map((_, at) => (numbers[0] ?? 0) + at),
      )
      assert.deepEqual(
        (await overview()).chains.map(({ shard }) => shard),
        [0, 1, 0, 1],
      )
    },
  )

  const restartRpcNode = async (justBefore: () => unknown) => {
    const pid = (await local.status()).rpcNode?.pid ?? assert.fail('no RPC node runs')
    await justBefore()
    process.kill(pid, 'SIGKILL')
    await local.untilStatus(
      'its restart',
      ({ rpcNode }) => rpcNode?.state === 'running' && rpcNode.pid !== pid,
    )
  }

  await t.test('the RPC node is killed under traffic', async () => {
    const before = first.sent.length
    const transactions = await first.sign(400)
    await restartRpcNode(async () => {
      await first.send(transactions)
      await until('the first of them', async () => (await first.paid()) > before, { everyMs: 5 })
    })
    assert.ok((await first.paid()) > before, 'what it had served is still there')
    // The pool is lost with the process.
    await first.send(transactions)
    await assertWhole(first)
  })

  await t.test('a chain whose thread fails says why, and returns from a snapshot', async () => {
    const folder = join(local.place.home, 'local/rpc-node/evm/1')
    await restartRpcNode(() => {
      renameSync(folder, join(local.home, 'lost'))
      writeFileSync(folder, 'no folder')
    })
    await assert.rejects(second.paid(), /its thread failed.*EEXIST/)
    const failed = await until('a new overview', overview, {
      holds: (seen) => Boolean(seen.chains[1]?.failure),
    })
    assert.match(failed.sentence, /does not serve chain \d: its thread failed/)
    assert.notEqual(failed.state, 'Available')
    rmSync(folder)
    const paid = () => second.paid().catch(() => null)
    await until('its state', paid, { holds: (seen) => seen === second.sent.length })
    const [raw] = await second.sign(1)
    const receipt = await second.call<Receipt>('eth_sendRawTransactionSync', raw)
    assert.equal(receipt.status, '0x1')
  })
})
