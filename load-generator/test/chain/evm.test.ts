import { Random } from '@shardnet/protocol/primitives'
import * as fc from 'fast-check'
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inspect } from 'node:util'
import * as Secp256k1 from 'ox/Secp256k1'
import * as TxEnvelopeEip1559 from 'ox/TxEnvelopeEip1559'
import { summariseGas } from '../../src/analysis/chain-limit.ts'
import { Amount, formatWei, parseWei } from '../../src/common/amount.ts'
import { ChainInputError } from '../../src/workload/profiles/chain-spec.ts'
import { computeFundingBudget } from '../../src/drivers/evm/plan.ts'
import { Key, parsePrivateKey, portableCurve } from '../../src/drivers/evm/signing.ts'

const SECRET = parsePrivateKey('46'.repeat(32))

test('both signers give the example of EIP-155', () => {
  const fee = { cap: parseWei('20gwei'), tip: null }
  const draft = {
    to: `0x${'35'.repeat(20)}`,
    value: parseWei('1ether'),
    gas: 21_000n,
    fee,
  } as const
  for (const key of [new Key(SECRET, 1), new Key(SECRET, 1, portableCurve)]) {
    assert.equal(key.address, '0x9d8a62f656a8d1615c1294fd71e9cfb3e4855a4f')
    assert.equal(
      key.sign(draft, 9).wire,
      '0xf86c098504a817c800825208943535353535353535353535353535353535353535880de0b6b3a76400008025a028ef61340bd939bc2195fe537567866003e1a15d3c71ff63e1590620aa636276a067cbe9d8997f761aecb703304b3800ccf555c9f3dc64214b297fb1966a3b6d83',
    )
  }
})

test('a draft that is signed again has the bytes of ox, also where r or s begins with zero', () => {
  const key = new Key(SECRET, 5)
  const privateKey = SECRET
  const chainId = 5
  const call = { to: key.address, data: '0x0001', gas: 30_000n } as const
  const draft = { ...call, fee: { cap: 9n, tip: 0n } }
  let short = 0
  for (let nonce = 0; nonce < 300; nonce++) {
    const unsigned = TxEnvelopeEip1559.from({
      ...call,
      chainId,
      nonce: BigInt(nonce),
      maxFeePerGas: 9n,
    })
    const payload = TxEnvelopeEip1559.getSignPayload(unsigned)
    const signature = Secp256k1.sign({ payload, privateKey, extraEntropy: false })
    assert.equal(key.sign(draft, nonce).wire, TxEnvelopeEip1559.serialize(unsigned, { signature }))
    if ([signature.r, signature.s].some((each) => BigInt(each) < 2n ** 248n)) short++
  }
  assert.ok(short > 0)
})

test('a sender keeps its address, has another on another chain, and shows no secret', () => {
  const sender = new Key(SECRET, 1).derive(0)
  assert.equal(inspect(sender), "Key { address: '0xa1a257f8ad3a92cbb82aef52e6a1e6f7b2f832e6' }")
  assert.notEqual(new Key(SECRET, 2).derive(0).address, sender.address)
})

test('a formatted amount parses again, and is rounded up by at most a thousandth', async () => {
  assert.deepEqual([10n ** 19n, 1_500_000_000n, 0n].map(formatWei), ['10ether', '1.5gwei', '0wei'])
  await fc.assert(
    fc.property(fc.bigInt(0n, 10n ** 9n), fc.bigInt(0n, 20n), (digits, zeros) => {
      const wei = digits * 10n ** zeros
      const typed = parseWei(Amount.parse(formatWei(wei)))
      return typed >= wei && typed - wei <= wei / 1_000n
    }),
  )
})

test('a budget pays for its load, and exceeds neither spendMax nor the balance', async () => {
  const wei = fc.bigInt(0n, 10n ** 10n)
  const upTo = (max: number) => fc.integer({ min: 1, max })
  const volumes = fc.record({
    peakRate: upTo(500),
    count: upTo(50_000),
    runs: upTo(24),
    generators: upTo(3),
    hasSpare: fc.boolean(),
  })
  const gas = 21_000n
  const cap = 10n
  const fixed = {
    draft: { gas, fee: { cap, tip: 1n } },
    gasUsed: gas,
    fundingGas: gas,
    tokenGas: 0n,
    extraFee: 500n,
  }
  const chain = { blockMs: 1_000, funder: '' }
  await fc.assert(
    fc.property(wei, wei, volumes, (balance, spendMax, volume) => {
      const prices = { ...fixed, profile: 'transfer', gasLimit: 3e7, balance } as const
      try {
        const { accounts, perSender } = computeFundingBudget(prices, volume, chain, {
          spendMax: `${spendMax}wei`,
        })
        // The funder makes up to two trial transfers.
        const own = (volume.hasSpare ? 3n : 2n) * (gas * cap + 500n)
        const leaves = own + BigInt(accounts) * (perSender + gas * cap + 500n)
        assert.ok(leaves <= spendMax && leaves <= balance)
        assert.ok(
          BigInt(accounts) * perSender >= BigInt(volume.count + accounts) * (gas * cap + 500n),
        )
      } catch (error) {
        if (!(error instanceof ChainInputError)) throw error
        fc.pre(false)
      }
    }),
  )
})

/**
 * Twenty blocks with Poisson arrivals and a target of 100 transactions, by the rule of EIP-1559.
 */
function trendAt(rate: number, firstFee: number, elasticity: number, seed: number) {
  const random = new Random(seed, 'blocks')
  let nextBaseFee = firstFee
  const blocks = Array.from({ length: 20 }, (_, height) => {
    let used = 0
    for (let time = random.exponential(1); time < rate; time += random.exponential(1)) used++
    const baseFee = nextBaseFee
    const change = Math.trunc((baseFee * (used - 100)) / 800)
    nextBaseFee += used > 100 ? Math.max(1, change) : change
    return {
      height,
      atMs: 0,
      transactions: used,
      used,
      limit: 100 * elasticity,
      baseFee,
      nextBaseFee,
    }
  })
  return summariseGas(blocks, 1_000, Infinity)?.baseFee?.trend
}

test('the base fee counts as rising only above the gas target, even at a few wei', () => {
  for (const fee of [7, 1e9])
    for (const elasticity of [2, 6])
      for (let seed = 0; seed < 20; seed++) {
        const trends = [92, 115].map((rate) => trendAt(rate, fee, elasticity, seed))
        assert.deepEqual(trends, ['level', 'rising'], `${fee} wei, seed ${seed}`)
      }
})
