import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import * as Rlp from 'ox/Rlp'
import { must } from '@shardnet/protocol/primitives'
import {
  ALICE,
  at,
  bytesOf,
  hashOf,
  type Hex,
  hex,
  type Json,
  openChain,
  sign,
  signEveryKind,
  words,
} from './eth-chain.ts'
import { STANDARD_METHODS } from './eth-standard.ts'

const REFERENCE = readFileSync(new URL('../../docs/reference/evm.md', import.meta.url), 'utf8')

function sectionOf(title: string): string {
  const sections = REFERENCE.split(/^## /m)
  return must(
    sections.find((each) => each.startsWith(`${title}\n`)),
    `there is a section ${title}`,
  )
}

function methodsIn(text: string): string[] {
  return text.match(/(?<=`)[a-z0-9]+_[\w*]+(?=`)/g) ?? []
}

test('each standard method is served and listed, or named among the differences', async (t) => {
  const { answer } = await openChain(t)
  const listed = methodsIn(sectionOf('Methods').replaceAll(/^[^|].*/gm, ''))
  const differences = methodsIn(sectionOf('Differences from Ethereum'))
  const problems = []
  for (const method of new Set([...STANDARD_METHODS, ...listed])) {
    const isServed = !JSON.stringify(await answer(method, [])).includes('does not exist')
    if (isServed !== listed.includes(method))
      problems.push(`${method} is ${isServed ? 'served but not listed' : 'listed but not served'}`)
    if (!isServed && !differences.includes(method)) problems.push(`${method} is named nowhere`)
  }
  assert.deepEqual(problems, [])
})

test('the fees and the coinbase are those that a contract sees', async (t) => {
  const { ask } = await openChain(t)
  const opcodes = { eth_coinbase: '41', eth_baseFee: '48', eth_blobBaseFee: '4a' }
  const call = { from: ALICE, gasPrice: await ask('eth_gasPrice'), to: at.store }
  for (const [method, opcode] of Object.entries(opcodes)) {
    const code = { [at.store]: { code: `0x${opcode}5f5260205ff3` } }
    const seen = await ask<Hex>('eth_call', call, 'latest', code)
    assert.equal(BigInt(await ask<Hex>(method)), BigInt(seen), method)
  }
  assert.equal(
    await ask('web3_sha3', '0x68656c6c6f20776f726c64'),
    '0x47173285a8d7341e5e972fc677286384f802f8ef42a5ec5f03bbfa254cb01fad',
  )
})

test('the raw methods give the encodings of a block and its parts', async (t) => {
  const { ask, mine, refusal } = await openChain(t)
  const raws = signEveryKind()
  await mine(...raws)
  const { hash, size } = await ask('eth_getBlockByNumber', '0x1')
  const header = await ask<Hex>('debug_getRawHeader', '0x1')
  assert.equal(hashOf(header), hash)
  const block = await ask<Hex>('debug_getRawBlock', hash)
  const body = raws.map((raw) => (bytesOf(raw).readUInt8() < 0x80 ? raw : Rlp.toHex(raw)))
  assert.deepEqual(Rlp.toHex(block), [Rlp.toHex(header), body, [], []])
  assert.equal(hex(bytesOf(block).length), size)
  const [receipt = '0x'] = await ask<Hex[]>('debug_getRawReceipts', 'latest')
  const [json] = await ask<Json[]>('eth_getBlockReceipts', 'latest')
  assert.equal(Rlp.toHex(receipt)[2], json?.['logsBloom'])
  const waiting = sign(9)
  await ask('eth_sendRawTransaction', waiting)
  for (const raw of [...raws, waiting])
    assert.equal(await ask('debug_getRawTransaction', hashOf(raw)), raw)
  assert.equal(await ask('debug_getRawTransaction', words(1)), null)
  assert.equal(await refusal('debug_getRawBlock', '0x2'), '-32000 header not found')
})

test('several slots are read at once, up to a number', async (t) => {
  const { ask, mine, refusal } = await openChain(t)
  await mine(sign(0, { to: at.store, data: words(5) }))
  const asked = { [at.store]: ['0x1', '0x0'] }
  assert.deepEqual(await ask('eth_getStorageValues', asked), { [at.store]: [words(0), words(5)] })
  assert.deepEqual(await ask('eth_getStorageValues', asked, '0x0'), {
    [at.store]: [words(0), words(0)],
  })
  const many = { ...asked, [at.clock]: Array(1_023).fill('0x0') }
  assert.match(await refusal('eth_getStorageValues', many), /too many slots/)
})
