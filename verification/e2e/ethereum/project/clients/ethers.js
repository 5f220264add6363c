import assert from 'node:assert/strict'
import { ContractFactory, JsonRpcProvider, Wallet } from 'ethers'
import { abi, bytecode, ETH_RPC_URL, KEY, PAYEE } from './shared.js'

// With its cache, ethers gives two transactions in a row the same nonce.
const provider = new JsonRpcProvider(ETH_RPC_URL, undefined, { cacheTimeout: -1 })
const token = await new ContractFactory(abi, bytecode, new Wallet(KEY, provider)).deploy()
await token.waitForDeployment()
const heard = Promise.withResolvers()
await token.on(token.filters.Transfer(null, PAYEE), ({ args }) => heard.resolve(args.amount))
await (await token.mint()).wait()
const receipt = await (await token.transfer(PAYEE, 7)).wait()
assert.equal(receipt.logs[0].args.amount, 7n)
assert.equal(await token.balanceOf(PAYEE), 7n)
await assert.rejects(token.transfer(PAYEE, 94), { reason: 'too few tokens' })
assert.equal(await heard.promise, 7n)
provider.destroy()
