import assert from 'node:assert/strict'
import { test } from 'node:test'
import { evm } from './evm.ts'

test('an overloaded pool of geth leaves no transaction open, and no account stuck', async (context) => {
  const pool = '--txpool.globalslots 192 --txpool.globalqueue 64'
  const chain = await evm(
    context,
    'geth',
    `--dev.period 1 --dev.gaslimit 2100000 --miner.gaslimit 2100000 ${pool}`,
  )
  const first = await chain.load('--rate 300 --duration 8s --accounts 50').report()
  await chain.recount(first)
  assert.equal(first.counts.committed + first.counts.lost, first.counts.sent)
  assert.ok(first.admission.resent > 0)
  const second = await chain.load('--rate 30 --duration 8s --accounts 50').report()
  assert.equal(second.code, 0)
  await chain.recount(second)
  await chain.mustBePaidBack()
})

test('tokens move on geth, where a new storage slot costs three times as much', async (context) => {
  const chain = await evm(context, 'geth', '--dev.period 1 --rpc.batch-request-limit 7')
  const run = await chain.load('--rate 20 --duration 8s --profile erc20 --finality safe').report()
  assert.equal(run.code, 0)
  await chain.recount(run)
  assert.partialDeepStrictEqual(run.chain?.money?.wei, await chain.mustBePaidBack())
  const token = (await chain.loadOnChain()).at(-1)?.to
  const call = `--profile call --contract ${token} --data 0x01 --gas 21000`
  const { counts, output } = await chain.load(`--rate 20 --duration 3s ${call}`).report()
  assert.equal(counts.refused, counts.sent)
  assert.match(output, /refused: intrinsic gas too low/)
  await chain.mustBePaidBack()
})

test('geth’s minimum tip ends a load at once, and the advice works', async (context) => {
  const chain = await evm(context, 'geth', '--dev.period 1')
  await chain.node.call('miner_setGasPrice', `0x${(3e9).toString(16)}`)
  const { code, output } = await chain.load('--rate 10 --duration 3s --tip 1gwei').ended
  assert.match(`${code} ${output}`, /^2 .*--tip: expected a higher tip.*3000000000/s)
  assert.doesNotMatch(output, /NOT PAID BACK/)
  assert.equal((await chain.load('--rate 10 --duration 3s --tip 3gwei').report()).code, 0)
  await chain.mustBePaidBack()
})

test('--refund gets the money back after geth has raised its minimum tip', async (context) => {
  const chain = await evm(
    context,
    'geth',
    '--dev.period 1 --dev.gaslimit 420000 --miner.gaslimit 420000',
  )
  const load = chain.load('--rate 40 --duration 1h --accounts 2 --fee-cap 2gwei --tip 1gwei')
  await chain.loaded(20)
  await chain.node.call('miner_setGasPrice', `0x${(3e9).toString(16)}`)
  load.kill('SIGKILL')
  await load.ended
  const { code, output } = await chain.load('--refund').ended
  assert.equal(code, 0, output)
  await chain.mustBePaidBack()
})
