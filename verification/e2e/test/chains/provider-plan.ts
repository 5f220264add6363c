import { Random } from '@shardnet/protocol/primitives'

const BATCH_FORMS = ['oneError', 'eachError', 'cut', 'tooLarge', '413', '400', 'reset'] as const
const RATE_FORMS = ['429', '429Date', '429Page', '503', '503Page', 'oneError', 'eachError'] as const
const NOISE = ['502', 'reset', 'page', 'cutJson', 'null', 'empty', 'stale', 'timedOut'] as const
const OPTIONAL = ['eth_getBlockReceipts', 'eth_maxPriorityFeePerGas', 'web3_clientVersion']
const REQUIRED = ['eth_sendRawTransaction', 'eth_getBalance', 'eth_getTransactionReceipt']

/** The behaviour of a provider, and the settings of the load that is sent through it. */
export type Plan = ReturnType<typeof planOf>

/** Draws the plan of a seed. Each part has its own stream, so a new one changes no other. */
export function planOf(seed: number) {
  const part = <T>(name: string, share: number, draw: (random: Random) => T): T | null => {
    const random = new Random(seed, `provider/${name}`)
    return random.chance(share) ? draw(random) : null
  }
  return {
    /** The credential that the provider demands beside the token in its path. */
    access: part('access', 0.6, (random) => random.pick(['user', 'header', 'agent'] as const)),
    batch: part('batch', 0.45, (random) => {
      return { callsMax: random.pick([1, 3, 10, 50]), form: random.pick(BATCH_FORMS) }
    }),
    rate: part('rate', 0.4, (random) => {
      const of = random.pick(['requests', 'calls', 'sends'] as const)
      const perSecond = of === 'sends' ? 3 + random.below(4) : 25 + random.below(36)
      return { of, perSecond, form: random.pick(RATE_FORMS) }
    }),
    lacks: part('lacks', 0.4, (random) => random.sample(OPTIONAL, 1 + random.below(3))) ?? [],
    /** The way in which one of the provider's methods is incomplete. */
    gap: part('gap', 0.25, (random) =>
      random.pick(['receiptsByNumber', 'receiptsCut', 'noPending', 'noGenesis'] as const),
    ),
    /** A share of the requests goes to a node that is behind. */
    lag: part('lag', 0.3, (random) => {
      return { blocks: 1 + random.below(3), share: random.pick([0.2, 0.5]) }
    }),
    /** A node that is mining answers with the next block's nonces, as anvil does. */
    hasEarlyNonces: part('earlyNonces', 0.2, () => true) ?? false,
    /** The base fee of a spike. Senders of plain transfers can pay only the lower one. */
    spikeGwei: new Random(seed, 'provider/spike').pick([5, 50]),
    fee: part('fee', 0.3, (random) =>
      random.pick(['leastTip', 'legacyOnly', 'dataFee', 'briefSpike', 'lastingSpike'] as const),
    ),
    /** The pool refuses or drops one transaction in eight, on average. */
    pool: part('pool', 0.25, (random) => random.pick(['full', 'drops'] as const)),
    noise: part('noise', 0.35, (random) => {
      return { share: random.pick([0.03, 0.1]), forms: random.sample(NOISE, 1 + random.below(3)) }
    }),
    /** The reason why no load can run through this provider. */
    obstacle: part('obstacle', 0.08, (random) =>
      random.pick(['wrongToken', 'quotaUsedUp', 'noSafeTag', ...REQUIRED]),
    ),
    profile: part('profile', 0.25, () => 'erc20' as const) ?? ('transfer' as const),
    confirmations: part('confirmations', 0.15, () => 2),
  }
}
