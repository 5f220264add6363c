import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { test } from 'node:test'
import {
  parseEndpointList,
  findChainProblems,
  findMoneyProblems,
} from '../../src/workload/profiles/chain-spec.ts'
import { Endpoint } from '../../src/drivers/chain/endpoint.ts'
import { parseSignedFile } from '../../src/drivers/chain/signed-file.ts'
import { cometbftChain } from '../../src/drivers/cometbft/cometbft-chain.ts'

test('what a proxy repeats of a URL is not shown, nor are its control characters', async () => {
  await using server = createServer(({ url, headers }, response) => {
    const message = `\u001B[2J${url} ${decodeURIComponent(url ?? '')} ${headers.authorization}`
    response.end(JSON.stringify({ error: { message } }))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const endpoint = new Endpoint(
    new URL(`http://me:pw@127.0.0.1:${port}/v3/secret1?key=secret%2B2`),
    1,
  )
  const replies = await endpoint.send([['any', []]])
  endpoint.close()
  assert.deepEqual(replies, [{ error: ' [2J/v3/…?key=… /v3/…?key=… Basic …' }])
})

test('a chain id and spendMax are required at once for an endpoint that is not on loopback', () => {
  const missing = (url: string) =>
    findChainProblems({ kind: 'evm' }, { endpoints: [url], funder: '' }).map(({ path }) => path)
  for (const url of ['localhost:8545', 'http://127.0.0.2', 'https://[::1]:1/a'])
    assert.deepEqual(missing(url), [])
  for (const url of ['http://127.0.0.1.example.org', 'http://localhost@example.org', 'node:8545'])
    assert.deepEqual(missing(url), ['chainId', 'spendMax'])
})

test('on loopback they are required unless every node is one for development', () => {
  const count = (...nodes: string[]) => {
    const identities = nodes.map((node) => {
      const [chainId = '', client = ''] = node.split(' ')
      return { chainId, client }
    })
    return findMoneyProblems({ kind: 'evm' }, identities, true).length
  }
  const free = ['1337 Geth/v1.17', '31337 unknown', '1 anvil/v1.7.1', '170000001 shardnet/v0.5.0']
  for (const node of free) assert.equal(count(node), 0, node)
  for (const node of ['1 Geth/v1.17', '8453 unknown', '56 Geth/anvil/v1.17'])
    assert.equal(count(node), 2, node)
  assert.equal(count('1 anvil/v1.7.1', '1 Geth/v1.17'), 2)
  const real = [{ chainId: '1', client: 'Geth' }]
  assert.deepEqual(findMoneyProblems({ kind: 'evm', profile: 'none' }, real, true), [])
})

test('a file of signed transactions is refused at its first bad line', () => {
  const parse = (line: string) =>
    parseSignedFile(`{"raw":"0x61","sender":"A"}\r\n\n${line}\n`, cometbftChain)
  const wanted = [
    { wire: 'YQ==', sender: 0 },
    { wire: 'Yg==', sender: 0 },
  ]
  assert.partialDeepStrictEqual(parse('{"raw":"Yg==","sender":"a"}'), wanted)
  assert.throws(() => parse('{"raw":"YQ=="}'), /the transaction of line 1 again in line 3$/)
  for (const line of ['{"raw":"0x6"}', '{"raw":"0x"}', '{"raw":"a b"}', '{}', '0x62'])
    assert.throws(() => parse(line), /got an invalid entry in line 3$/)
})

test('addresses are taken as the tools of a chain write them, or the flaw is named', () => {
  const { endpoints, headers } = parseEndpointList('tcp://0.0.0.0:26657 [::1]:1\nX-Key: a b\r\n')
  assert.deepEqual(headers, ['X-Key: a b'])
  assert.deepEqual(findChainProblems({ kind: 'cometbft' }, { endpoints, headers }), [])
  const bad = { endpoints: ['wss://host/secret', '/data/geth.ipc'], headers: ['secret'] }
  const got = findChainProblems({ kind: 'cometbft' }, bad).map((problem) => problem.got)
  assert.match(got.join(), /^a WebSocket URL.*a socket file.*something else at position 1$/)
})

test('a token in the name of an HTTPS host is in no message', () => {
  const endpoint = new Endpoint(new URL('https://hush.eth.provider.example:8443/v1'), 1)
  assert.equal(endpoint.name, 'https://….provider.example:8443')
  assert.doesNotMatch(endpoint.printable('no plan for hush.eth.provider.example'), /hush/)
  for (const url of ['https://10.0.0.7', 'https://node.example', 'http://node-0.chain.svc:8545'])
    assert.equal(new Endpoint(new URL(url), 1).name, url)
})
