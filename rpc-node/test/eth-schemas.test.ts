import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { parse } from 'yaml'
import * as z from 'zod'
import { must } from '@shardnet/protocol/primitives'
import { ALICE, at, hashOf, type Json, openChain, signEveryKind, words } from './eth-chain.ts'
import { STANDARD_METHODS } from './eth-standard.ts'

/** A checkout of github.com/ethereum/execution-apis. */
const FOLDER = process.env['SHARDNET_EXECUTION_APIS']
const skip = FOLDER === undefined && 'SHARDNET_EXECUTION_APIS names no folder'

function readAll<T>(pattern: string): T[] {
  const files = globSync(join(FOLDER ?? '', 'src', pattern))
  return files.map((file) => parse(readFileSync(file, 'utf8')) as T)
}

/** The schema of each method's result, by the method's name. */
function loadResultSchemas(): Map<string, z.ZodType> {
  const components = Object.assign({}, ...readAll<Json>('schemas/*.yaml')) as Json
  const resolve = (schema: unknown): unknown =>
    JSON.parse(JSON.stringify(schema), (_, value: Json | null) => {
      const name = typeof value?.['$ref'] === 'string' && value['$ref'].split('/').at(-1)
      if (name) return resolve(components[name])
      // zod ignores the properties of a schema that does not name its type.
      return value?.['properties'] === undefined ? value : { type: 'object', ...value }
    })
  const methods = readAll<{ name: string; result: Json }[]>('{eth,txpool,debug}/*.yaml').flat()
  const schemaOf = (result: Json) =>
    z.lazy(() => z.fromJSONSchema(resolve(result['schema']) as Json))
  return new Map(methods.map(({ name, result }) => [name, schemaOf(result)]))
}

test('the list of standard methods is that of execution-apis', { skip }, () => {
  const methods = readAll<{ name?: string }>('**/*.yaml').flat()
  const names = methods.flatMap(({ name }) => name?.replace(/^engine_.*/, 'engine_*') ?? [])
  assert.deepEqual(new Set(names), new Set(STANDARD_METHODS))
})

test('every answer fits the schema of execution-apis', { skip }, async (t) => {
  const schemas = loadResultSchemas()
  const { ask, answer, mine, follower } = await openChain(t)
  const unchecked = new Set(schemas.keys())
  const problemsOf = (method: string, result: unknown) =>
    must(schemas.get(method), `${method} has a schema`).safeParse(result).error?.message
  const check = async (method: string, ...params: unknown[]) => {
    const result = await ask(method, ...params)
    assert.equal(problemsOf(method, result), undefined, `${method}: ${JSON.stringify(result)}`)
    unchecked.delete(method)
    return result
  }
  const logs = await check('eth_newFilter', { fromBlock: '0x0' })
  const others = [await check('eth_newBlockFilter'), await check('eth_newPendingTransactionFilter')]
  const raws = signEveryKind()
  for (const raw of raws) await check('eth_sendRawTransaction', raw)
  for (const name of ['status', 'content']) await check(`txpool_${name}`)
  await check('txpool_contentFrom', ALICE)
  await mine(...raws)
  for (const name of ['Header', 'Block', 'Receipts']) await check(`debug_getRaw${name}`, '0x1')
  await check('debug_getRawTransaction', raws.map(hashOf)[0])
  for (const id of [logs, ...others]) await check('eth_getFilterChanges', id)
  await check('eth_getFilterLogs', logs)
  await check('eth_uninstallFilter', logs)
  await check('eth_getLogs', {})
  const { hash } = await ask('eth_getBlockByNumber', '0x1', false)
  const blocks = { Number: ['0x0', '0x1', '0x2'], Hash: [hash, words(1)] }
  for (const [suffix, names] of Object.entries(blocks)) {
    for (const name of names) {
      for (const isFull of [false, true]) await check(`eth_getBlockBy${suffix}`, name, isFull)
      await check(`eth_getBlockTransactionCountBy${suffix}`, name)
      await check(`eth_getTransactionByBlock${suffix}AndIndex`, name, '0x1')
      await check('eth_getBlockReceipts', name)
    }
  }
  for (const each of [...raws.map(hashOf), words(1)]) {
    await check('eth_getTransactionByHash', each)
    await check('eth_getTransactionReceipt', each)
  }
  for (const name of ['Balance', 'Code', 'TransactionCount']) await check(`eth_get${name}`, ALICE)
  await check('eth_getStorageAt', at.store, '0x0')
  await check('eth_createAccessList', { to: at.store })
  const tracer = { tracer: 'callTracer', tracerConfig: { withLog: true } }
  for (const raw of raws) await check('debug_traceTransaction', hashOf(raw), tracer)
  await check('debug_traceBlockByNumber', '0x1', tracer)
  await check('debug_traceBlockByHash', hash, tracer)
  await check('eth_getStorageValues', { [at.store]: ['0x0'] })
  for (const name of ['call', 'estimateGas']) await check(`eth_${name}`, { to: at.clock })
  await check('eth_feeHistory', '0x2', 'latest', [25, 75])
  const plain = [
    'chainId',
    'accounts',
    'blockNumber',
    'coinbase',
    'gasPrice',
    'baseFee',
    'blobBaseFee',
    'maxPriorityFeePerGas',
    'syncing',
  ]
  for (const method of ['net_version', ...plain.map((name) => `eth_${name}`)]) await check(method)
  follower.confirmed = 100
  await check('eth_syncing')

  for (const method of unchecked) {
    assert.match(JSON.stringify(await answer(method, [])), /-32601/, `${method} is not checked`)
  }
  // The schemas do refuse something, also after their conversion to zod.
  for (const method of ['eth_getTransactionByHash', 'eth_getTransactionReceipt']) {
    const result = await ask(method, raws.map(hashOf)[2])
    for (const change of [{ blockHash: undefined }, { blockNumber: '0x01' }, { to: '0x1' }]) {
      assert.ok(problemsOf(method, { ...result, ...change }), JSON.stringify(change))
    }
  }
})
