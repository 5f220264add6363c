import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { test } from 'node:test'
import { RpcClient, signedAnswerDigest } from '@shardnet/client/rpc'
import { ByteWriter, bytesOfHex, ZERO_HASH } from '@shardnet/protocol/primitives'
import { resultCode, writeCommitEvent } from '@shardnet/protocol/wire'
import { createPeerSigner, PeerVerifier } from '../../src/host/crypto/peer-signatures.ts'
import { CommitRing, RING_RULES } from '../../src/host/rpc/commit-ring.ts'
import { CommitteeCalls } from '../../src/host/rpc/committee-calls.ts'
import { createTagLookups } from '../../src/host/rpc/tag-lookups.ts'
import { keysOf } from '../wire/support/fixed-testnet.ts'
import { FakeApi, NETWORK_ID, startServer } from './fixture.ts'

const requestOf = (method: string) => JSON.stringify({ jsonrpc: '2.0', id: 'fresh', method })
const SIGNER = { networkId: NETWORK_ID, shard: 1 }
const STATUS = { shard: 1, validator: 3, request: requestOf('shardnet_status') }
const NOT_FORWARDED = {
  failure: { kind: 'rpc', code: -32_010, data: undefined, retryAfterMs: null },
}

/** A validator of shard 1, whose book has validator 3 at that port. */
async function startValidator(validator: number, rpcPort?: number) {
  const api = new FakeApi()
  api.identity.validator = validator
  api.identity.id.validator = validator
  const book = (port = rpcPort) => ({
    peers: [{ shard: 1, validator: 3, address: '127.0.0.1:1', rpcPort: port }],
    entryPoints: [],
  })
  const committee = new CommitteeCalls(
    book(),
    createPeerSigner(keysOf(1, validator).peerSeed.reveal()),
  )
  const { address, port } = await startServer({}, { api, committee })
  return {
    client: new RpcClient(address, { timeoutMs: 600_000 }),
    port,
    leadTo: (to: number) => (committee.book = book(to)),
  }
}

test('a call for another validator is forwarded, and comes back with that one’s signature', async () => {
  const { port } = await startValidator(3)
  const { client } = await startValidator(0, port)
  const { addresses } = await client.call('shardnet_getEndpoints', { shard: 1 })
  assert.deepEqual(addresses, [null, null, null, `127.0.0.1:${port}`, null, null, null])
  const { response, signature } = await client.call('shardnet_callSigned', STATUS)
  assert.partialDeepStrictEqual(JSON.parse(response), { id: 'fresh', result: { validator: 3 } })
  const digest = signedAnswerDigest(SIGNER, STATUS.request, response)
  assert.ok(new PeerVerifier().verifyPeer(keysOf(1, 3).peerKey, digest, bytesOfHex(signature)))
})

test('a signature is for one network, one shard, one request and one response', () => {
  const digests = [
    signedAnswerDigest(SIGNER, 'ab', 'c'),
    signedAnswerDigest({ ...SIGNER, shard: 0 }, 'ab', 'c'),
    signedAnswerDigest({ ...SIGNER, networkId: ZERO_HASH }, 'ab', 'c'),
    signedAnswerDigest(SIGNER, 'a', 'c'),
    signedAnswerDigest(SIGNER, 'ab', 'bc'),
    signedAnswerDigest(SIGNER, 'a', 'bc'),
  ]
  assert.equal(new Set(digests.map(String)).size, digests.length)
})

test('no call goes round in a circle, to a seat outside of the book, or into another signed call', async () => {
  const { client, port, leadTo } = await startValidator(0)
  await assert.rejects(client.call('shardnet_callSigned', STATUS), NOT_FORWARDED)
  leadTo(port)
  await assert.rejects(client.call('shardnet_callSigned', STATUS), NOT_FORWARDED)
  for (const method of ['shardnet_callSigned', 'shardnet_fetchState', 'shardnet_getBlock']) {
    const own = { shard: 1, validator: 0, request: requestOf(method) }
    assert.match((await client.call('shardnet_callSigned', own)).response, /"code":-32601/)
  }
})

test('a signed request has three calls, or many more if all submit a transaction', async () => {
  const { client } = await startValidator(0)
  const isAnswered = async (submissions: number, others: number) => {
    const methods = [
      ...Array.from({ length: submissions }, () => 'shardnet_sendTransaction'),
      ...Array.from({ length: others }, () => 'shardnet_status'),
    ]
    const params = { transaction: '00' }
    const request = JSON.stringify(
      methods.map((method) => ({ jsonrpc: '2.0', id: 1, method, params })),
    )
    const { response } = await client.call('shardnet_callSigned', {
      ...STATUS,
      validator: 0,
      request,
    })
    return response.startsWith('[')
  }
  const cases = [
    [64, 0],
    [65, 0],
    [2, 1],
    [3, 1],
  ] as const
  const answered = await Promise.all(cases.map(([many, others]) => isAnswered(many, others)))
  assert.deepEqual(answered, [true, false, true, false])
})

test('a malformed or incomplete response to a forwarded call is not passed to the client', async (t) => {
  const signed = (response: string) =>
    `{"jsonrpc":"2.0","id":1,"result":{"response":"${response}","signature":"${'0'.repeat(128)}"}}`
  let answer = (response: ServerResponse): unknown => response.end(signed('x'))
  const other = createServer((_request, response) => void answer(response)).listen(0, '127.0.0.1')
  t.after(() => other.close().closeAllConnections())
  await once(other, 'listening')
  const { client } = await startValidator(0, (other.address() as AddressInfo).port)
  assert.equal((await client.call('shardnet_callSigned', STATUS)).response, 'x')
  const answers: (typeof answer)[] = [
    (response) => response.end('[]'),
    (response) => response.end(signed('","more":[1],"x":"')),
    (response) => response.destroy(),
    (response) => response.write('without a length'),
    (response) => response.writeHead(200, { 'content-length': 2 ** 30 }).write('{'),
    (response) =>
      response.writeHead(200, { 'content-length': 9 }).write('{', () => response.destroy()),
  ]
  for (answer of answers)
    await assert.rejects(client.call('shardnet_callSigned', STATUS), NOT_FORWARDED)
})

test('a tag is found as a whole tag, by the copy that had an effect, between the heights that are named', () => {
  const ring = new CommitRing({ ...RING_RULES, noticesMax: 100 })
  const tag = '1122334455667788'
  const other = 'ff'.repeat(8)
  const push = (height: number, tags: string, result: number, credited = '') => {
    const count = tags.length / 16
    const batch = {
      author: 0,
      sequence: 0,
      count,
      tags: bytesOfHex(tags),
      results: new Uint8Array(count).fill(result),
      reads: new Uint8Array(0),
    }
    const credits = [
      { source: 1, first: 0, count: credited.length / 16, tags: bytesOfHex(credited) },
    ]
    const writer = new ByteWriter(256)
    const block = { height, blockHash: ZERO_HASH }
    writeCommitEvent(writer, {
      ...block,
      shard: 0,
      view: 0,
      timeMs: 0,
      batches: [batch],
      credits,
      configuration: 0,
      forfeits: new Uint8Array(0),
      decisions: [],
    })
    ring.push({ ...block, event: writer.finish(), digest: ZERO_HASH })
  }
  const find = (fromHeight: number, sought = tag) =>
    createTagLookups(ring, { height: 4 }).shardnet_findTag({ tag: sought, fromHeight })
  assert.deepEqual(find(1), {
    fromHeight: 5,
    toHeight: 4,
    executed: null,
    credits: null,
    forfeited: 0,
  })
  push(5, `00000000${tag}00000000`, resultCode.ok, `00${tag}00000000000000`)
  push(6, tag, resultCode.ahead, tag + other)
  push(7, other + tag, resultCode.insufficient, tag + tag)
  push(8, tag, resultCode.stale)
  const executed = { height: 7, blockHash: ZERO_HASH, result: 'INSUFFICIENT', read: null }
  assert.deepEqual(find(1), {
    fromHeight: 5,
    toHeight: 8,
    executed,
    credits: { count: 3, height: 7 },
    forfeited: 0,
  })
  assert.deepEqual(find(8), {
    fromHeight: 8,
    toHeight: 8,
    executed: null,
    credits: null,
    forfeited: 0,
  })
  for (let height = 9; height < 100; height++) push(height, other, resultCode.ok)
  assert.deepEqual(
    [find(9).toHeight, find(9, other).toHeight],
    [99, 72],
    'what is in every event ends it early',
  )
})
