import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import type { ChainSpec } from '../../src/workload/profiles/chain-spec.ts'
import { deliverTransactions } from '../../src/drivers/evm/delivery.ts'
import { chooseNextFeeOffer } from '../../src/drivers/evm/fees.ts'
import { Funder } from '../../src/drivers/evm/funder.ts'
import { type Budget, readGasPrices } from '../../src/drivers/evm/plan.ts'
import { sweepBalances } from '../../src/drivers/evm/refund.ts'
import { Key, parsePrivateKey } from '../../src/drivers/evm/signing.ts'
import { type Charges, FeeNode, GWEI } from './fee-node.ts'

const ETHER = 10n ** 18n
const FUNDER = new Key(parsePrivateKey('46'.repeat(32)), 1)
const SENDER = FUNDER.derive(0)
const UNSET = { cap: null, tip: null, extraFee: null, baseFeeMax: null, loadFee: null }
const CHAINS: Record<string, Charges> = {
  'a fee for data': { dataFee: 300_000n * GWEI },
  'a minimum tip': { tipMin: 30n * GWEI },
  'dear transfers, and no estimates': { gas: 70_000n, lacks: ['eth_estimateGas'] },
  'only legacy transactions': { isLegacyOnly: true },
  'no suggestion of a price': { tipMin: GWEI, lacks: ['eth_maxPriorityFeePerGas', 'eth_gasPrice'] },
}

for (const [name, charges] of Object.entries(CHAINS))
  test(`money comes back from a chain with ${name}`, async (context) => {
    const node = new FeeNode(charges)
    node.balances.set(SENDER.address, ETHER)
    assert.equal(
      await sweepBalances(await node.listen(context), [SENDER], FUNDER.address, UNSET),
      null,
    )
    assert.ok(node.balanceOf(FUNDER.address) > (995n * ETHER) / 1_000n)
  })

test('a transfer is sent although a limit has delayed the first read by a minute', async (context) => {
  const node = new FeeNode({})
  node.balances.set(SENDER.address, ETHER)
  const network = await node.listen(context)
  const draft = { to: FUNDER.address, value: 5n, gas: 21_000n, fee: { cap: GWEI, tip: 0n } }
  const delivered = deliverTransactions(network, [
    { key: SENDER, from: 0, until: 1, buildDraft: () => draft },
  ])
  const laterMs = performance.now() + 60_000
  context.mock.method(performance, 'now', () => laterMs)
  assert.deepEqual(await delivered, [])
  assert.equal(node.balanceOf(FUNDER.address), 5n)
})

/** A sender whose transactions offer less than the base fee. */
function withWaiting(count: number, balance: bigint, charges: Charges = {}): FeeNode {
  const node = new FeeNode(charges)
  node.baseFee = 100n * GWEI
  node.balances.set(SENDER.address, balance)
  const draft = { to: SENDER.address, gas: 21_000n, fee: { cap: 90n * GWEI, tip: 20n * GWEI } }
  for (let nonce = 0; nonce < count; nonce++) node.take(SENDER.sign(draft, nonce).wire)
  assert.equal(node.pool.length, count)
  return node
}

test('a refund replaces what waits in the pool, whose fees it does not know', async (context) => {
  for (const count of [1, 5]) {
    const node = withWaiting(count, ETHER)
    assert.equal(
      await sweepBalances(await node.listen(context), [SENDER], FUNDER.address, UNSET),
      null,
    )
    assert.deepEqual(node.pool, [])
    assert.ok(node.balanceOf(FUNDER.address) > (95n * ETHER) / 100n)
  }
})

test('what a pool keeps back is reported, and a part comes back at once', async (context) => {
  const node = withWaiting(20, ETHER / 10n)
  assert.notEqual(
    await sweepBalances(await node.listen(context), [SENDER], FUNDER.address, UNSET),
    null,
  )
  // The pool keeps back 36 % of the balance for the 19 transactions behind the first.
  assert.ok(node.balanceOf(FUNDER.address) > (40n * (ETHER / 10n)) / 100n)
})

test('a refund replaces what waits, although the node suggests no tip', async (context) => {
  const balance = 21_000n * 600n * GWEI
  const node = withWaiting(1, balance, { lacks: ['eth_maxPriorityFeePerGas', 'eth_gasPrice'] })
  assert.equal(
    await sweepBalances(await node.listen(context), [SENDER], FUNDER.address, UNSET),
    null,
  )
  // The base fee and the tip of the replacement take at least a fifth.
  assert.ok(node.balanceOf(FUNDER.address) > (70n * balance) / 100n)
})

test('a refund that no block includes raises a tip of zero to a usual one', () => {
  const offer = { gas: 21_000n, fee: { cap: 28n, tip: 0n }, extraFee: 0n }
  const context = { market: { gasLimit: 1e7, baseFee: 7n, tip: 0n }, balance: ETHER, tries: 0 }
  assert.equal(
    chooseNextFeeOffer(offer, { objection: 'stuck', words: null }, context)?.fee.tip,
    GWEI,
  )
})

test('a sender that cannot pay for a replacement is said to be too poor', async (context) => {
  const problemAt = async (baseFee: bigint) => {
    const node = withWaiting(1, 21_000n * 95n * GWEI)
    node.baseFee = baseFee
    return (await sweepBalances(await node.listen(context), [SENDER], FUNDER.address, UNSET)) ?? ''
  }
  assert.match(await problemAt(100n * GWEI), /^an account has too little .* base fee of 100gwei$/)
  assert.match(await problemAt(91n * GWEI), /^an account has too little .* higher fee.*underpriced/)
})

test('a refund offers no more than the fee cap, and says what the node wants', async (context) => {
  const node = new FeeNode({ tipMin: 30n * GWEI })
  node.balances.set(SENDER.address, ETHER)
  const terms = { ...UNSET, cap: 10n * GWEI }
  const problem = await sweepBalances(await node.listen(context), [SENDER], FUNDER.address, terms)
  assert.match(problem ?? '', /refused a transaction .*tip cap 10000000000, .* 30000000000/)
})

for (const [problem, befall] of [
  [null, () => undefined],
  [
    'the endpoints show a chain without the payments to the senders',
    (node: FeeNode) => node.rollBack(FUNDER.address, ETHER),
  ],
  [
    'the funding of 1 of the senders is not accounted for',
    (node: FeeNode) => node.balances.delete(SENDER.address),
  ],
] as const)
  test(`a refund says if ${problem ?? 'it has accounted for everything'}`, async (context) => {
    const node = new FeeNode({})
    const spec = { kind: 'evm' } as const
    node.balances.set(FUNDER.address, ETHER)
    const network = await node.listen(context)
    const funder = new Funder(network, FUNDER, spec, () => undefined)
    await funder.findSenders(context.signal)
    const budget = { accounts: 2, perSender: ETHER / 10n } as Budget
    await funder.fund(await readGasPrices(network, FUNDER, spec), budget, context.signal)
    befall(node)
    assert.equal((await funder.refund())?.problem, problem)
  })

async function prepare(context: TestContext, charges: Charges, settings: Partial<ChainSpec> = {}) {
  const node = new FeeNode(charges)
  const spec = { ...settings, kind: 'evm' } as const
  node.balances.set(FUNDER.address, ETHER)
  const network = await node.listen(context)
  const funder = new Funder(network, FUNDER, spec, () => undefined)
  return (await funder.prepare(await readGasPrices(network, FUNDER, spec), context.signal))[0]
}

test('a trial transfer finds the type, the price and the fee for data', async (context) => {
  const legacy = await prepare(context, { isLegacyOnly: true, lacks: ['eth_maxPriorityFeePerGas'] })
  assert.deepEqual([legacy.draft.fee, legacy.extraFee], [{ cap: 4n * GWEI, tip: null }, 0n])
  assert.equal((await prepare(context, { dataFee: 1_000n })).extraFee, 4_000n)
  assert.equal((await prepare(context, { dataFee: 1_000n }, { extraFee: '7wei' })).extraFee, 7n)
})

test('a refusal names the setting and the node’s numbers, and its advice works', async (context) => {
  const tipMin = 3n * GWEI
  await assert.rejects(prepare(context, { tipMin }), /tip: expected a higher tip.* 3000000000\)/)
  assert.equal((await prepare(context, { tipMin }, { tip: '3gwei' })).draft.fee.tip, tipMin)
  const dear = { gas: 70_000n, lacks: ['eth_estimateGas'] }
  await assert.rejects(prepare(context, dear), /gas: expected a higher gas limit.* want 70000/)
  assert.equal((await prepare(context, dear, { gas: 70_000 })).fundingGas, 70_000n)
})
