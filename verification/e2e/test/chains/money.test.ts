import { API_VERSION } from '@shardnet/operator/api'
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '@shardnet/node/until'
import { evm, startNode } from './evm.ts'
import { WAIT_MS } from './user.ts'

test('bad input ends with 2, its field and its remedy, before any money moves', async (context) => {
  const { node, user, key, address, ...chain } = await evm(
    context,
    'anvil',
    '--block-time 0.2 --slots-in-an-epoch 100000',
  )
  const otherId = await startNode(context, 'anvil', '--chain-id 5')
  const otherGenesis = await startNode(context, 'anvil', '--timestamp 5')
  const spec = { testnet: 'x', faults: [{ action: 'kill', selector: { all: true } }] }
  user.write(
    'faults.json',
    JSON.stringify({ apiVersion: API_VERSION, kind: 'LoadTest', metadata: { name: 'x' }, spec }),
  )
  user.write('damaged', `${key}0`)
  const cases = {
    [`--target ${otherId.url}`]: /--target: expected nodes of one chain.*31337 at.*chainId 5 at/,
    [`--target ${otherGenesis.url}`]: /--target: expected nodes of one chain.*genesis 0x/,
    '--chain-id 1': /--chain-id: expected 31337.* got 1/,
    '--spend-max 1gwei': /--spend-max: expected at least [\d.]+ether.* got 1gwei/,
    '--search --spend-max 1gwei': /--spend-max: expected at least.*highest rate/,
    '--duration 100h': /--key-file: expected an account with at least.* with 5000ether/,
    '--finality finalized': /--finality: expected a tag that advances/,
    '--slo p99=5s --duration 6s --confirmations 20': /--duration: expected at least .* 20 blocks/,
    '--fee-cap 1wei': /--fee-cap: expected at least the base fee/,
    '--fee-cap 5gwei --tip 6gwei': /--fee-cap: expected at least the base fee plus the tip/,
    'faults.json': /spec.faults: expected none with/,
    '--profile payments': /--profile: expected one of transfer, erc20, call, signed/,
    [`--profile call --contract ${address}`]: /--contract: expected a contract/,
    '--target https://node.invalid': /--chain-id: expected.*--spend-max: expected/s,
    [`--key-file 0x${key}`]: /--key-file: expected the name of a readable file/,
    [key]: /FILE: expected the name of a readable file/,
    key: /expected a document .* got plain text/,
    '--key-file damaged': /--key-file: expected a private key/,
    [`--target ${key}`]: /--target: expected an HTTP URL/,
  }
  for (const [flags, expected] of Object.entries(cases)) {
    const { code, output } = await chain.load(flags).ended
    assert.match(output, expected)
    assert.equal(code, 2, output)
    assert.ok(!output.includes(key), flags)
  }
  const { code, output } = await user.load(`--chain cometbft --target ${node.url}`).ended
  assert.match(
    `${code} ${output}`,
    /^2 .*--target: expected the JSON-RPC of a node of kind cometbft/,
  )
  assert.equal(await node.call('eth_getTransactionCount', address, 'pending'), '0x0')
})

test('a second load with the key is refused, and Ctrl-C pays back', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 1')
  const load = chain.load('--rate 20 --duration 10m')
  await chain.loaded(20)
  const second = await chain.load('--rate 20').ended
  assert.match(`${second.code} ${second.output}`, /^2 .*a key that nothing else uses/s)
  load.kill('SIGINT')
  const run = await load.report()
  assert.equal(run.code, 130)
  await chain.recount(run)
  assert.partialDeepStrictEqual(run.chain?.money?.wei, await chain.mustBePaidBack())
})

test('a load whose terminal is closed pays back', async (context) => {
  const { node, user, ...chain } = await evm(context, 'anvil', '--block-time 0.5')
  const flags = `--chain evm --target ${node.url} --key-file key --rate 20 --duration 5m`
  const terminal = user.typeInTerminal(`load ${flags} --out run`)
  await chain.loaded(20)
  terminal.kill('SIGKILL')
  await until('the report', () => user.has('run/report.html'), { withinMs: WAIT_MS / 5 })
  await chain.mustBePaidBack()
})

test('Ctrl-C while senders are funded pays back those in the pool too', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 1 --gas-limit 420000')
  const load = chain.load('--rate 10 --duration 10m --accounts 100')
  const paid = () => chain.node.call('eth_getTransactionCount', chain.address, 'latest')
  // The first transaction is the trial transfer.
  await until('a payment', async () => Number(await paid()) > 1, { withinMs: WAIT_MS })
  load.kill('SIGINT')
  assert.equal((await load.ended).code, 130)
  assert.deepEqual(await chain.node.call('txpool_status'), { pending: '0x0', queued: '0x0' })
  await chain.mustBePaidBack()
})

test('--refund does that later what a killed load has left', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 0.5')
  const load = chain.load('--rate 20 --duration 1h --accounts 250')
  await chain.loaded(20)
  load.kill('SIGKILL')
  await load.ended
  await assert.rejects(chain.mustBePaidBack())
  assert.equal((await chain.load('--refund').ended).code, 0)
  await chain.mustBePaidBack()
})

test('a smaller load pays back all that a second Ctrl-C has left', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 1')
  const load = chain.load('--rate 20 --duration 1h --accounts 30')
  await chain.loaded(20)
  chain.node.child.kill('SIGSTOP')
  const presses = setInterval(() => load.kill('SIGINT'), 200)
  const { code, output } = await load.ended.finally(() => clearInterval(presses))
  chain.node.child.kill('SIGCONT')
  assert.match(`${code} ${output}`, /^130 .*--refund does that later/s)
  await assert.rejects(chain.mustBePaidBack())
  const run = await chain.load('--rate 20 --duration 4s --accounts 10').report()
  assert.equal(run.counts.committed, run.counts.sent)
  assert.equal(run.chain?.money?.wei?.left, (await chain.mustBePaidBack()).left)
})

test('a refund pays no more than the fee cap, and says when it cannot', async (context) => {
  const { node, ...chain } = await evm(context, 'anvil', '--block-time 1')
  const setBaseFee = async (wei: number) => {
    await node.call('anvil_setNextBlockBaseFeePerGas', `0x${wei.toString(16)}`)
    await node.call('anvil_mine', 1)
  }
  const load = chain.load('--rate 20 --duration 1h --fee-cap 2gwei')
  await chain.loaded(20)
  load.kill('SIGKILL')
  await load.ended
  // It falls by an eighth with each empty block, and so stays above the cap for a minute.
  await setBaseFee(1e13)
  const { code, output } = await chain.load('--refund --fee-cap 2gwei').ended
  assert.match(`${code} ${output}`, /^3 .*NOT PAID BACK.*above the fee cap of 2gwei/s)
  await setBaseFee(4e9)
  assert.equal((await chain.load('--refund --fee-cap 2gwei').ended).code, 0)
  await chain.mustBePaidBack(2e9)
})

test('a search stops at --spend-max, even if its senders have funds from an earlier load', async (context) => {
  const chain = await evm(context, 'anvil', '--block-time 0.3')
  const killed = chain.load('--rate 2 --duration 1h --fee-cap 1gwei')
  await chain.loaded(1)
  killed.kill('SIGKILL')
  await killed.ended
  const search = '--search --rate 20 --set search.rateMax=21 --set search.trial=8s --fee-cap 1gwei'
  const run = await chain.load(`${search} --spend-max 0.007ether`).report()
  assert.equal(run.code, 3)
  assert.match(run.output, /The search could not go on. A sender has/)
  assert.equal(run.search?.trials.length, 1)
  const { spent, left } = await chain.mustBePaidBack(1e9)
  assert.ok(BigInt(spent) + BigInt(left) <= 7n * 10n ** 15n)
})
