// Checks the calls from chain 0 to chain 1 of the how-to page about calls, and reads a delivery.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { id, JsonRpcProvider } from 'ethers'
import { createPublicClient, http } from 'viem'

const { URL, ARRIVED } = process.env
const GATEWAY = '0x7786000000000000000000000000000000000000'
const SYSTEM_SENDER = '0x7786000000000000000000000000000000000001'
const url = `${URL}/evm/1`
const [source, destination] = [`${URL}/evm/0`, url].map((each) => new JsonRpcProvider(each))
const logsOf = (chain, event) =>
  chain.getLogs({ address: GATEWAY, fromBlock: 0, topics: [id(event)] })

const posted = await logsOf(source, 'Posted(uint256,bytes32,bytes)')
const delivered = await logsOf(destination, 'Delivered(bytes32)')
assert.deepEqual(
  delivered.map(({ topics }) => topics[1]),
  posted.map(({ topics }) => topics[2]),
)
assert.equal(delivered.length, Number(ARRIVED))
assert.ok(delivered.length > 10, 'tokens were sent during the reshardings')

const { blockNumber } = delivered.at(-1)
const viem = createPublicClient({ transport: http(url) })
const cast = execFileSync('cast', ['block', String(blockNumber), '--full', '--json', '-r', url])
const senders = [
  (await destination.getBlock(blockNumber, true)).prefetchedTransactions[0],
  (await viem.getBlock({ blockNumber: BigInt(blockNumber), includeTransactions: true }))
    .transactions[0],
  JSON.parse(cast).transactions[0],
].map(({ from }) => from)
assert.deepEqual(senders, [SYSTEM_SENDER, SYSTEM_SENDER, SYSTEM_SENDER])
console.log(`${delivered.length} tokens have arrived`)
