import assert from 'node:assert/strict'
import { test } from 'node:test'
import { AbiEvent, AbiFunction } from 'ox'
import { LocalTestnet } from '@shardnet/cli/testing'
import {
  ALICE,
  BOB,
  type Hex,
  hexOf,
  signTransaction,
  TEST_PARAMETERS,
  type TransactionFields,
} from '@shardnet/node/evm-fixtures'
import { until } from '@shardnet/node/until'
import { EVM_GATEWAY } from '@shardnet/protocol/evm'
import { assertReadable, openTab, searchFor, untilShown } from './open-page.ts'

const { chains, chainId, alloc } = TEST_PARAMETERS
const SWITCH = `0x${'d1'.repeat(20)}`
const REPEATER = `0x${'d2'.repeat(20)}`
const PROGRAMS = {
  // It accepts calls only after a transaction without data has switched it on.
  [SWITCH]: {
    balance: '0x0',
    code: '0x3660095760015f55005b5f546012575f5ffd5b632432ef2660e01b5f5260205ff3',
  },
  // It passes its input to the gateway 150 times.
  [REPEATER]: {
    balance: '0x0',
    code: `0x365f5f3760965b5f5f365f5f73${EVM_GATEWAY.slice(2)}5af1506001900380600657`,
  },
}
const FAILED = AbiEvent.from(
  'event Failed(bytes32 indexed id, uint256 source, bytes message, bool)',
)
const VALUE = 25n * 10n ** 16n

const encode = (signature: string, ...values: unknown[]) =>
  AbiFunction.encodeData(AbiFunction.from(signature) as AbiFunction.AbiFunction, values)

/** The fields of a transaction that sends a call without payload to chain 1. */
function callTo(address: string, gas: bigint): TransactionFields {
  const recipient = `0x0001000002${(chainId + 1).toString(16)}14${address.slice(2)}`
  const attributes = [encode('function gasLimit(uint256)', gas)]
  return {
    to: EVM_GATEWAY,
    data: encode('function sendMessage(bytes,bytes,bytes[])', recipient, '0x', attributes),
  }
}

test('the page follows calls between chains', async (context) => {
  const { page, complaints } = await openTab(context)
  const testnet = LocalTestnet.forTest(context)
  const evm = { chains, chainId, alloc: { ...alloc, ...PROGRAMS } }
  testnet.writeTestnet('local', { shards: 2, genesis: { accountsPerShard: 10, evm } })
  await testnet.expect('up local.json --detach --mode dense', /^0 /)
  const url = (await testnet.status()).url ?? assert.fail('the testnet has no URL')
  const ask = async (chain: number, method: string, ...params: unknown[]) => {
    const data = { jsonrpc: '2.0', id: 1, method, params }
    const reply = await (await page.request.post(`${url}/evm/${chain}`, { data })).json()
    return reply.result ?? assert.fail(JSON.stringify(reply))
  }
  const nonces = [0n, 0n]
  const send = (chain: 0 | 1, fields: TransactionFields): Promise<string> => {
    const nonce = nonces[chain] ?? 0n
    nonces[chain] = nonce + 1n
    const raw = signTransaction(ALICE, { chainId: chainId + chain, nonce, ...fields })
    return ask(chain, 'eth_sendRawTransaction', hexOf(raw))
  }
  const follow = async (step: string, heading: string) => {
    await page.locator(`dt:text-is("${step}") + dd a`).click()
    await untilShown(page, '#result h2', heading)
  }
  await page.goto(url)

  await context.test('from a payment to its delivery, and back', async () => {
    const hash = await send(0, { ...callTo(BOB.address, 50_000n), value: VALUE })
    await untilShown(page, '#newest li', /chain 1[^]*delivery/)
    await assertReadable(page, 'call-listed')
    await searchFor(page, hash)
    const call = `chain 0 to chain 1[^]*Delivered[^]*${BOB.address}[^]*0.25 ETH`
    await untilShown(page, '#result', new RegExp(call))
    await follow('Delivery', 'Delivery from another chain')
    await assertReadable(page, 'call-delivered')
    await follow('Sent', 'Ethereum transaction')
    assert.equal(page.url(), `${url}/?q=${hash}`)
  })

  await context.test('through a failure, its refund and a retry', async () => {
    const hash = await send(0, { ...callTo(SWITCH, 50_000n), value: VALUE })
    await page.goto(url)
    await untilShown(page, '#newest .bad', 'failed delivery')
    await assertReadable(page, 'call-failed-listed')
    await searchFor(page, hash)
    await untilShown(page, '.outcome', /Failed\..*reverted without a reason\. Anybody can retry/)
    await untilShown(page, '#result h3', 'Posted of the gateway')
    await page.locator('summary').click()
    await assertReadable(page, 'call-reverted')
    await follow('Refund', 'Delivery from another chain')
    await untilShown(page, '.call + dl', new RegExp(`${ALICE.address}[^]*${SWITCH}`))
    await assertReadable(page, 'call-failed')
    const filter = { fromBlock: '0x0', topics: [AbiEvent.getSelector(FAILED)] }
    const [log] = await ask(1, 'eth_getLogs', filter)
    const { message } = AbiEvent.decode(FAILED, log) as { message: Hex }
    await send(1, { to: SWITCH })
    const data = encode('function retry(uint256,bytes)', BigInt(chainId), message)
    const retry = await send(1, { to: EVM_GATEWAY, data, value: VALUE })
    await untilShown(page, '.call', 'accepted it at a retry')
    await follow('Retry', 'Ethereum transaction')
    assert.equal(page.url(), `${url}/?q=${retry}`)
    await untilShown(page, '.call + dl', /Sent[^]*Delivery[^]*Refund[^]*of chain 0[^]*Retry/)
    await assertReadable(page, 'call-retried')
  })

  await context.test('it says what a call waits for', async () => {
    await testnet.expect('fault pause --chain 1 --for 30m', /^0 /)
    await send(0, { ...callTo(BOB.address, 20_000n), to: REPEATER, gas: 16_000_000n })
    await searchFor(page, await send(0, callTo(BOB.address, 20_000n)))
    await untilShown(page, '.call', /shard 1, its destination, which has no quorum.*150 earlier/)
    await assertReadable(page, 'call-waiting')
    await testnet.expect('fault clear', /^0 /)
    await untilShown(page, '.call', 'Delivered')
  })

  await context.test('150 calls take a few requests, and then one for each poll', async () => {
    const logs = await ask(0, 'eth_getLogs', { fromBlock: '0x0', address: EVM_GATEWAY })
    let requests = 0
    page.on('request', (request) => request.url().includes('/api/search') && requests++)
    await searchFor(page, logs.at(-3).transactionHash)
    await page.locator('.call', { hasText: 'Delivered' }).nth(149).waitFor()
    const settled = requests
    assert.ok(settled > 0 && settled < 20, `${settled} requests`)
    for (let polls = 0; polls < 3; polls++) await page.waitForResponse(/overview/)
    // The search of a fourth poll may have begun.
    assert.ok(requests - settled <= 4, `${requests - settled} requests in three polls`)
  })

  await context.test('the validators count deliveries and their gas', async () => {
    const { httpAddress } = await testnet.validator({ shard: 1, validator: 0 })
    const metrics = async () => (await fetch(`http://${httpAddress}/metrics`)).text()
    const holds = (text: string) => /^shardnet_evm_deliveries_total\S* 153$/m.test(text)
    const text = await until('153 deliveries', metrics, { holds })
    assert.ok(Number(/^shardnet_evm_gas_used_total\S* (\d+)$/m.exec(text)?.[1]) > 153 * 21_000)
  })

  assert.deepEqual(complaints, [])
})
