import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LocalTestnet } from '@shardnet/cli/testing'
import { keccak } from '@shardnet/node/evm'
import {
  ALICE,
  BOB,
  hexOf,
  signTransaction,
  TEST_PARAMETERS,
  TOKEN_CODE,
  tokenTransferOf,
  type TransactionFields,
} from '@shardnet/node/evm-fixtures'
import { assertReadable, openTab, searchFor, untilShown } from './open-page.ts'

test('the page shows Ethereum chains, their transactions and logs', async (context) => {
  const { page, complaints } = await openTab(context)
  const testnet = LocalTestnet.forTest(context)
  const { chains, chainId, alloc } = TEST_PARAMETERS
  const genesis = { accountsPerShard: 10, evm: { chains, chainId, alloc } }
  testnet.writeTestnet('local', { shards: 1, genesis })
  await testnet.expect('up local.json --detach --mode dense', /^0 /)
  const url = (await testnet.status()).url ?? assert.fail('the testnet has no URL')
  const send = async (fields: TransactionFields) => {
    const raw = signTransaction(ALICE, { chainId: chainId + 1, ...fields })
    const call = { jsonrpc: '2.0', id: 1, method: 'eth_sendRawTransaction', params: [hexOf(raw)] }
    await page.request.post(`${url}/evm/1`, { data: call, failOnStatusCode: true })
    return hexOf(keccak(raw))
  }
  const showWholeTestnet = () => page.getByRole('link', { name: 'Whole testnet' }).click()
  const chainRequests: string[] = []
  page.on(
    'request',
    (request) => /\/evm\//.test(request.url()) && chainRequests.push(request.url()),
  )

  await page.goto(url)
  await untilShown(page, '#chains tr', new RegExp(`${url}/evm/1\\s*${chainId + 1}[^]*up to date`))
  await assertReadable(page, 'chains-unused')
  const creation = await send({ data: TOKEN_CODE })
  await untilShown(page, '#newest li', /chain 1[^]*OK[^]*new contract/)
  assert.deepEqual(chainRequests, [], 'the overview asks no chain')
  await page.getByRole('link', { name: creation.slice(0, 8) }).click()
  await page.locator('dt:text("New contract") + dd a').click()
  await untilShown(page, '#result table', /0\s*0 ETH\s*0\s*none\s*1\s*0 ETH\s*1\s*938 bytes/)
  const token = await page.getByRole('searchbox').inputValue()

  // The transfer waits for nonce 1, which reverts.
  const transfer = await send({ nonce: 2n, to: token, data: tokenTransferOf(BOB.address, 1_500n) })
  await page.goto(`${url}/?q=${transfer}`)
  await untilShown(page, '.outcome', /Waiting[^]*chain 1/)
  const reverted = await send({ nonce: 1n, to: token, value: 25n * 10n ** 16n })
  await untilShown(page, '.outcome', /Done[^]*of chain 1/)
  await untilShown(page, '.log', new RegExp(`1,500 units[^]*${ALICE.address}[^]*${BOB.address}`))
  await assertReadable(page, 'chain-transfer')
  await searchFor(page, reverted)
  await untilShown(page, '#result', /Failed[^]*reverted without a reason[^]*0\.25 ETH/)
  await searchFor(page, ALICE.address)
  await untilShown(page, '#result table', /1,000,000 ETH[^]*999,999\.999\d+ ETH\s*3/)
  await searchFor(page, token)
  await untilShown(page, '#result .transactions', /OK[^]*reverted/)
  await assertReadable(page, 'chain-address')
  await searchFor(page, `0x${'0'.repeat(64)}`)
  await untilShown(page, '#result', 'No Ethereum chain has a transaction')
  const refusal = await testnet.expect('send put --cell note --value hello', /^1 /)
  await searchFor(page, /\b[0-9a-f]{64}\b/.exec(refusal)?.[0] ?? assert.fail(refusal))
  await untilShown(page, '.outcome', /^Refused\. The validators refused it with [A-Z_]+/)
  await assertReadable(page, 'refused')

  await showWholeTestnet()
  for (const validator of [1, 2])
    await testnet.expect(`fault kill --shard 0 --validator ${validator} --for 30m`, /^0 /)
  await send({ nonce: 3n, to: BOB.address })
  await untilShown(page, '[data-name=State]', 'shard: no quorum')
  await untilShown(page, '[data-name=Waiting]', '1')
  await untilShown(page, '#newest', /OK[^]*reverted[^]*new contract/)
  await assertReadable(page, 'chains-stalled')
  assert.deepEqual(complaints, [])
})
