// Ignition with its default of five confirmations, and hardhat-ethers. `hardhat run` starts this.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { network, tasks } from 'hardhat'

const { PAYEE, ROUND } = process.env
const deploymentId = `round-${ROUND}`
const modulePath = 'ignition/modules/Token.js'
await tasks.getTask(['ignition', 'deploy']).run({ modulePath, deploymentId })
const addresses = readFileSync(`ignition/deployments/${deploymentId}/deployed_addresses.json`)

const { ethers } = await network.create()
const token = await ethers.getContractAt('Token', JSON.parse(addresses)['Token#Token'])
const { blockNumber } = await (await token.transfer(PAYEE, 7)).wait()
assert.equal(await token.balanceOf(PAYEE), 7n)
await assert.rejects(token.transfer(PAYEE, 94), /too few tokens/)
const logs = await token.queryFilter('Transfer', blockNumber)
assert.deepEqual(
  logs.map(({ args }) => args.amount),
  [7n],
)
