import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  type RpcMethod,
  rpcMethods,
  type RpcParams,
  subscriptionMethods,
} from '@shardnet/client/rpc'
import { withValidParams } from '../../src/host/rpc/methods.ts'
import { startServer } from './fixture.ts'

const KEY = 'ab'.repeat(32)

/** Every parameter of every method, in the order of the reference page, none with its default. */
const given: { readonly [M in RpcMethod]: Required<RpcParams<M>> } & Record<string, object> = {
  shardnet_status: {},
  shardnet_getNetwork: {},
  shardnet_getPeers: {},
  shardnet_getAccount: { address: KEY, proof: true },
  shardnet_getCell: { key: KEY, proof: true },
  shardnet_getConfigurations: { from: 3, ofPredecessor: true },
  shardnet_getGenesis: { fromShard: 3 },
  shardnet_getProof: { kind: 'cell', key: KEY, earlierRoots: [KEY] },
  shardnet_getNewestHeader: {},
  shardnet_getReceipts: { batches: [{ height: 5, index: 1 }] },
  shardnet_sendTransaction: { transaction: '01' },
  shardnet_getTransaction: { id: KEY, receipt: false, fromHeight: 7 },
  shardnet_getDeal: { id: KEY, fromHeight: 7 },
  shardnet_getEndpoints: { shard: 3 },
  shardnet_callSigned: { shard: 3, validator: 1, request: '[]', forward: false },
  shardnet_findTag: { tag: KEY.slice(0, 16), fromHeight: 7 },
  shardnet_watch: {
    questions: [{ address: KEY, tag: KEY.slice(0, 16), fromHeight: 7, id: KEY }],
    waitMs: 5,
  },
  shardnet_fetchCopy: { successor: KEY, request: '01', waitMs: 5 },
  shardnet_fetchState: { successor: KEY, request: '00', waitMs: 5 },
  shardnet_getEvmBlocks: { chain: 1, first: 5, count: 2, headers: true },
  shardnet_getBlock: { height: 5 },
  shardnet_getCertificate: { height: 5 },
  shardnet_subscribe: { topic: 'commits', fromHeight: 7 },
  shardnet_unsubscribe: { subscription: '0x1' },
}

test('every method takes its parameters by name, by position, and as one object in a list', async () => {
  for (const [method, { params }] of Object.entries({ ...rpcMethods, ...subscriptionMethods })) {
    const read = async (raw: unknown) => {
      let parsed: unknown = 'refused'
      await withValidParams(params, raw, (value) => {
        parsed = value
        return { kind: 'ok', json: 'null' }
      })
      return parsed
    }
    const named = given[method] ?? assert.fail(method)
    const values: unknown[] = Object.values(named)
    for (const form of [named, values, [named]])
      assert.deepEqual(await read(form), params.parse(named), method)
    const nulls = Object.fromEntries(Object.keys(named).map((name) => [name, null]))
    for (const form of [undefined, null, [], {}, [{}], [null], nulls, Object.values(nulls)])
      assert.deepEqual(await read(form), params.safeParse({}).data ?? 'refused', method)
    for (const form of [[...values, 1], [named, named], [[named]], 'text', 1, false])
      assert.equal(await read(form), 'refused', `${method} ${JSON.stringify(form)}`)
  }
})

test('the deepest form is answered in a batch, with each content type and kind of id', async () => {
  const { address } = await startServer()
  const calls = [0, 'a', null, 1.5].map((id) => {
    return { jsonrpc: '2.0', id, method: 'shardnet_getProof', params: [given.shardnet_getProof] }
  })
  for (const type of ['json', 'JSON; charset=utf-8', 'json-rpc', 'jsonrequest']) {
    const headers = { 'content-type': `application/${type}` }
    const body = JSON.stringify(calls)
    const response = await fetch(`http://${address}/`, { method: 'POST', headers, body })
    const expected = calls.map(({ id }) => ({ jsonrpc: '2.0', id, result: null }))
    assert.deepEqual(await response.json(), expected, type)
  }
})
