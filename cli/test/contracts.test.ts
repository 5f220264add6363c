import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { launch } from '../src/library/launch.ts'
import { LocalTestnet, unwrapped } from './local-testnet.ts'

const COUNTER = `0x${'c0'.repeat(20)}`
/** Adds 1 to storage slot 0. */
const COUNTER_CODE = '0x60015f54015f55'
const FUNDER = '0xa0Ee7A142d267C1f36714E4a8F75612F20a79720'

async function ask(url: string, method: string, ...params: readonly string[]): Promise<number> {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params })
  const headers = { 'content-type': 'application/json' }
  const reply = await (await fetch(url, { method: 'POST', headers, body })).json()
  return Number((reply as { result: string }).result)
}

test('token transfers on all chains outlast a killed validator and a resharding, and are audited', async (context) => {
  const testnet = LocalTestnet.forTest(context)
  const up = await testnet.expect('up --detach --shards 1 --evm-chains 2', /^0 .*are public/s)
  const [, url = '', id] = /Chain 1 +(\S+), id (\d+), on shard 0/.exec(up) ?? []
  assert.equal(await ask(url, 'eth_chainId'), Number(id))
  await testnet.expect('load --profile cells', /^2 .*without put, compareAndSet and get/s)

  // The load outlasts the resharding however slow the machine is, since Ctrl-C ends it.
  const load = testnet.start('load --profile erc20 --rate 10 --duration 1h --out long')
  await load.says(/committed/)
  await testnet.expect('fault kill 0/1', /^0 /)
  await load.during(testnet.expect('scale 2', /^0 /))
  const height = await ask(url, 'eth_blockNumber')
  await testnet.until('more blocks', async () => (await ask(url, 'eth_blockNumber')) > height + 20)
  load.child.kill('SIGINT')
  await load.ended
  const { counts, events } = testnet.resultIn('long')
  assert.deepEqual([counts.failed, counts.refused, counts.lost], [0, 0, 0])
  assert.equal(counts.committed, counts.sent - counts.unobserved)
  assert.ok(events.some(({ text }) => text.includes('1 → 2 shards')))
  await testnet.expect('status', RegExp(`Chain 1 +${url}, id ${id}, on shard 1`))

  const summary = await testnet.expect(
    'load --profile erc20 --rate 20 --duration 10s --out short',
    /^0 /,
  )
  assert.match(unwrapped(summary), /Chains +0, 1 \(ids /)
  const result = testnet.resultIn('short')
  assert.equal(result.safety.kind, 'passed')
  assert.equal(result.counts.committed, result.counts.sent)
  assert.equal(result.configuration.shards, 2)
  assert.equal(result.shards.length, 2)
  for (const { committed } of result.shards) assert.ok(committed > result.counts.sent / 4)
  const report = readFileSync(join(testnet.home, 'short', 'report.html'), 'utf8')
  assert.match(report, /Erc20 at 20\/s on 2 shards.*safety checked/is)
})

test('launch refuses `evm` beside `genesis.evm`, instead of ignoring one of them', async () => {
  const launching = launch({ evm: true, shards: 0, genesis: { evm: { chains: 1 } } })
  await assert.rejects(launching, /evm: expected either this option or genesis.evm, got both/)
})

test('a load by URL calls a contract of the alloc as often as it reports', async (context) => {
  const alloc = { [COUNTER]: { code: COUNTER_CODE }, [FUNDER]: { balance: '0xffffffffffffffffff' } }
  const size = { shards: 1, mode: 'dense', genesis: { accountsPerShard: 10 } } as const
  await using launched = await launch({ ...size, evm: { chains: 1, chainId: 4_242, alloc } })
  const url = `${launched.url}/evm/0`
  assert.deepEqual([launched.evm?.chains, launched.evm?.account], [[{ url, chainId: 4_242 }], null])
  const client = LocalTestnet.forTest(context)
  const call = `load --target ${launched.url} --rate 10 --duration 5s --out calls --profile call`
  await client.expect(`${call} --contract ${FUNDER}`, /^2 .*no code on any chain/s)
  await client.expect(`${call} --contract ${COUNTER}`, /Report /)
  const { committed } = client.resultIn('calls').counts
  assert.ok(committed > 0)
  assert.equal(await ask(url, 'eth_getStorageAt', COUNTER, '0x0', 'latest'), committed)
})
