import assert from 'node:assert/strict'
import { createWalletClient, encodeFunctionData, http, publicActions } from 'viem'
import { generatePrivateKey, privateKeyToAccount } from 'viem/accounts'
import { abi, bytecode, ETH_RPC_URL, KEY, PAYEE } from './shared.js'

const account = privateKeyToAccount(KEY)
// On a slow machine a resharding pauses the chain for longer than viem's default of 10 s.
const timeout = 60_000
const transport = http(ETH_RPC_URL, { timeout })
const client = createWalletClient({ account, transport }).extend(publicActions)
const balanceAt = (address, owner) =>
  client.readContract({ address, abi, functionName: 'balanceOf', args: [owner] })
const mint = encodeFunctionData({ abi, functionName: 'mint' })

const hash = await client.deployContract({ abi, bytecode })
const { contractAddress: address } = await client.waitForTransactionReceipt({ hash })
assert.equal(
  (await client.sendTransactionSync({ to: address, data: mint, timeout })).status,
  'success',
)
const transfer = (amount) =>
  client.writeContract({ address, abi, functionName: 'transfer', args: [PAYEE, amount] })
const { blockNumber } = await client.waitForTransactionReceipt({ hash: await transfer(7n) })
assert.equal(await balanceAt(address, PAYEE), 7n)
await assert.rejects(transfer(94n), ({ cause }) => cause.reason === 'too few tokens')
const logs = await client.getContractEvents({ address, abi, fromBlock: blockNumber })
assert.deepEqual(
  logs.map(({ args }) => args.amount),
  [7n],
)

// EIP-7702: an account without ether takes on the token's code, and is called in the same step.
const delegator = privateKeyToAccount(generatePrivateKey())
const authorization = await client.signAuthorization({ account: delegator, address })
const call = { to: delegator.address, data: mint, authorizationList: [authorization], timeout }
assert.equal((await client.sendTransactionSync(call)).type, 'eip7702')
assert.equal(await client.getCode(delegator), `0xef0100${address.slice(2)}`)
assert.equal(await balanceAt(delegator.address, account.address), 100n)
