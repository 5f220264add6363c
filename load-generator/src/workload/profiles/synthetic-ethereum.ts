import { Random } from '@shardnet/protocol/primitives'
import { shareField } from '../api/fields.ts'
import { profileOf, unitTransfer } from '../api/profile.ts'

/**
 * The profile of random transfers with one hot payer and one hot payee. The default shares are
 * those of 11,392 plain transfers in mainnet blocks before the Merge (docs/how-to/load.md).
 */
export const syntheticEthereum = profileOf({
  summary: 'random transfers with a hot payer and a hot payee, as on Ethereum; not recorded data',
  fields: {
    hottestPayer: shareField('12%', 'Share of the transfers that the hottest payer sends.'),
    hottestPayee: shareField('11%', 'Share of the transfers that the hottest payee receives.'),
  },
  source: ({ hottestPayer, hottestPayee }, { seed, space }) => {
    const random = new Random(seed, 'synthetic-ethereum')
    const count = space.shards * space.accountsPerShard
    const otherThan = (account: number) => (account + 1 + random.below(count - 1)) % count
    const place = (account: number) =>
      [account % space.shards, Math.floor(account / space.shards)] as const
    const hotPayer = random.below(count)
    const hotPayee = otherThan(hotPayer)
    const next = () => {
      const payer = random.chance(hottestPayer) ? hotPayer : random.below(count)
      const payee = random.chance(hottestPayee) && payer !== hotPayee ? hotPayee : otherThan(payer)
      return unitTransfer(place(payer), place(payee), random.uint32())
    }
    return { next }
  },
  payloadBytesMax: () => 0,
})
