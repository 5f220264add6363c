import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as ContractAddress from 'ox/ContractAddress'
import * as Rlp from 'ox/Rlp'
import * as Transaction from 'ox/Transaction'
import * as TxEnvelope from 'ox/TxEnvelope'
import { EVM_BASE_FEE } from '@shardnet/protocol/evm'
import {
  ALICE,
  at,
  bytesOf,
  CHAIN_ID,
  code,
  hashOf,
  type Hex,
  hex,
  type Json,
  openChain,
  sign,
  signEveryKind,
  words,
} from './eth-chain.ts'

const HEADER_FIELDS = `parentHash sha3Uncles miner stateRoot transactionsRoot receiptsRoot logsBloom
  difficulty number gasLimit gasUsed timestamp extraData mixHash nonce baseFeePerGas withdrawalsRoot
  blobGasUsed excessBlobGas parentBeaconBlockRoot requestsHash`.split(/\s+/)

/** A field of an answer as RLP holds it. DATA stays as it is, and a QUANTITY gets whole bytes. */
function itemOf(value: unknown): Hex {
  const digits = value === '0x0' ? '' : String(value).slice(2)
  return `0x${digits.length % 2 === 0 ? '' : '0'}${digits}`
}

test("a block's JSON encodes to its hash, its size and its signed transactions", async (t) => {
  const { ask, mine } = await openChain(t)
  const raws = signEveryKind()
  await mine(...raws)
  const block = await ask('eth_getBlockByNumber', 'latest', true)
  const header = HEADER_FIELDS.map((name) => itemOf(block[name]))
  assert.equal(hashOf(Rlp.fromHex(header)), block['hash'])
  const body = raws.map((raw) => (bytesOf(raw).readUInt8() < 0x80 ? raw : Rlp.toHex(raw)))
  assert.equal(block['size'], hex(bytesOf(Rlp.fromHex([header, body, [], []])).length))
  const transactions = block['transactions'] as Json[]
  const encoded = transactions.map((json) => {
    const fields = { ...Transaction.fromRpc(json as Transaction.Rpc), data: json['input'] }
    return TxEnvelope.serialize(fields)
  })
  assert.deepEqual(encoded, raws)
  assert.doesNotMatch(JSON.stringify(transactions), /"(nonce|gas|value|r|s|v|type)":"0x0[^"]/)
  const byHash = await ask('eth_getBlockByHash', block['hash'], false)
  assert.deepEqual(byHash, { ...block, transactions: raws.map(hashOf) })
  const third = transactions[2]
  assert.deepEqual(await ask('eth_getTransactionByHash', third?.['hash']), third)
  assert.deepEqual(await ask('eth_getTransactionByBlockNumberAndIndex', '0x1', '0x2'), third)
  assert.equal(await ask('eth_getTransactionByBlockHashAndIndex', block['hash'], '0x7'), null)
  assert.equal(await ask('eth_getBlockTransactionCountByNumber', 'finalized'), '0x7')
  assert.equal(await ask('eth_getBlockByNumber', '0x2', false), null)
  assert.equal(await ask('eth_getBlockReceipts', words(1)), null)
})

test('receipts account for every wei, in whatever order they are asked for', async (t) => {
  const { ask, mine } = await openChain(t)
  const raws = signEveryKind()
  await mine(...raws)
  const last = await ask('eth_getTransactionReceipt', raws.map(hashOf).at(-1))
  const receipts = await ask<Json[]>('eth_getBlockReceipts', '0x1')
  const column = (name: string) => receipts.map((receipt) => receipt[name])
  assert.deepEqual(receipts.at(-1), last)
  assert.equal(column('type').join(), '0x0,0x1,0x2,0x2,0x2,0x0,0x4')
  assert.equal(column('status').join(), '0x1,0x1,0x1,0x1,0x0,0x1,0x1')
  assert.equal(column('effectiveGasPrice')[2], hex(EVM_BASE_FEE + 7))
  const logs = column('logs').flat() as Json[]
  const places = logs.map((log) => [log['transactionIndex'], log['logIndex']].map(Number).join())
  assert.deepEqual(places, ['0,0', '1,1', '2,2', '2,3', '6,4'])
  const created = ContractAddress.fromCreate({ from: ALICE, nonce: 3n }).toLowerCase()
  assert.deepEqual(column('contractAddress'), [null, null, null, created, null, null, null])
  assert.equal(await ask('eth_getCode', created, 'pending'), '0xfe')
  const paid = receipts.reduce(
    (sum, each) => sum + BigInt(each['gasUsed'] as Hex) * BigInt(each['effectiveGasPrice'] as Hex),
    0n,
  )
  assert.equal(await ask('eth_getBalance', ALICE, 'latest'), hex(10n ** 21n - paid))
  assert.deepEqual(await ask('eth_feeHistory', 5, 'latest', [50]), {
    oldestBlock: '0x0',
    baseFeePerGas: [0, 1, 2].map(() => hex(EVM_BASE_FEE)),
    gasUsedRatio: [0, Number(last['cumulativeGasUsed']) / 20_000_000],
    reward: [['0x0'], ['0x0']],
  })
})

test('state is read at any block that is kept, and a pruned block says so', async (t) => {
  const { ask, refusal, mine, follower } = await openChain(t, { bytesMax: 8_000 })
  for (let i = 0; i < 8; i++) await mine(sign(i, { to: at.store, data: words(i + 1) }))
  const { hash } = await ask('eth_getBlockByNumber', '0x7', false)
  for (const name of ['0x7', hash, { blockNumber: '0x7' }, { blockHash: hash }]) {
    assert.equal(await ask('eth_getStorageAt', at.store, '0x0', name), words(7))
    assert.equal(await ask('eth_getTransactionCount', ALICE, name), '0x7')
  }
  assert.equal(await ask('eth_getStorageAt', at.store, words(1), 'safe'), words(0))
  assert.equal(await ask('eth_getCode', at.store), code.store)
  assert.equal((await ask('eth_getBlockByNumber', 'earliest'))['number'], '0x0')
  assert.equal(await refusal('eth_getBalance', ALICE, '0x9'), '-32000 header not found')
  assert.match(
    await refusal('eth_getBalance', ALICE, '0x1'),
    /not available: states are kept from block \d on/,
  )
  for (const [method, param] of [
    ['eth_getLogs', { fromBlock: '0x0' }],
    ['eth_getLogs', { fromBlock: 'earliest' }],
    ['eth_getBlockReceipts', '0x1'],
  ] as const) {
    assert.match(await refusal(method, param), /^4444 pruned history unavailable: block 1 /)
  }
  assert.equal(await ask('eth_syncing'), false)
  follower.confirmed = 100
  assert.equal((await ask('eth_syncing'))['highestBlock'], '0x64')
})

test("bad requests get geth's errors", async (t) => {
  const { ask, refusal, answer } = await openChain(t)
  assert.deepEqual([await ask('eth_chainId'), await ask('net_version')], [hex(CHAIN_ID), '7001'])
  for (const name of ['eth_fillTransaction', 'constructor']) {
    assert.equal(await refusal(name), `-32601 the method ${name} does not exist/is not available`)
  }
  const cases: [unknown, string][] = [
    [{}, 'non-array args'],
    [[], 'missing value for required argument 0'],
    [[ALICE, 'latest', 1], 'too many arguments, want at most 2'],
    [[ALICE.slice(2)], 'invalid argument 0: hex string without 0x prefix'],
    [['0x123'], 'invalid argument 0: hex string of odd length'],
    [['0x12'], 'invalid argument 0: hex string has length 2, want 40 for common.Address'],
    [[`${ALICE}zz`], 'invalid argument 0: invalid hex string'],
    [[ALICE, '0x01'], 'invalid argument 1: hex number with leading zero digits'],
    [[ALICE, hex(2n ** 64n)], 'invalid argument 1: hex number > 64 bits'],
  ]
  for (const [params, message] of cases) {
    assert.deepEqual(await answer('eth_getBalance', params), { error: { code: -32_602, message } })
  }
})
