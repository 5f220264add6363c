import { z } from 'zod'
import { Mark } from './series-shape.ts'
import { count, ms } from './shapes.ts'

const amount = z.number().min(0)
const wei = z.string().regex(/^-?\d{1,90}$/)

/** What is known of a chain and its load before a run. */
const ChainSetting = z.strictObject({
  kind: z.enum(['evm', 'cometbft']),
  chainId: z.string(),
  endpoints: z.array(
    z.strictObject({
      name: z.string().describe('Scheme, host and port.'),
      client: z.string().describe('As the node names itself.'),
    }),
  ),
  quorum: count.describe('Endpoints that had to show a block.'),
  finality: z.string().describe('latest, safe, finalized, or a number of confirmations.'),
  isFinal: z.boolean().describe('False: committed means included when the run ended.'),
  isIdle: z.boolean().describe('It made no block while it had no load.'),
  pollMs: ms.describe('Between two polls of a head: the resolution of latency.'),
  profile: z.string(),
  call: z.strictObject({ to: z.string(), data: z.string() }).nullable(),
  senders: z
    .strictObject({ accounts: count, gas: count, feeCapWei: wei, signer: z.string() })
    .nullable()
    .describe('Null where the generator signs nothing.'),
})
export type ChainSetting = z.infer<typeof ChainSetting>

/** The gas of one block; fees are in wei. */
const BlockSample = z.strictObject({
  height: count,
  atMs: ms,
  transactions: count,
  used: amount,
  limit: amount,
  baseFee: amount,
  nextBaseFee: amount.nullable(),
})
export type BlockSample = z.infer<typeof BlockSample>

const counted = {
  reorganisations: count,
  dropped: count.describe('Times that a node took as new what it had taken before.'),
  lostByCause: z.record(z.string(), count),
  answerP90Ms: ms.nullable().describe('From the arrival of a transaction to a node’s answer.'),
}

const agreement = {
  findings: z.array(z.string()).describe('Endpoints that differ, or final blocks that changed.'),
  compared: count.describe('Heights at which two endpoints showed the same hash.'),
  openFork: z.string().nullable().describe('A fork in the last blocks, or a head that fell.'),
}

/** What a driver saw of a chain in one run, beside the tally. */
export const ChainObservation = z.strictObject({
  setting: ChainSetting,
  blocks: z.array(BlockSample),
  marks: z.array(Mark),
  ...counted,
  ...agreement,
})
export type ChainObservation = z.infer<typeof ChainObservation>

const Money = z.strictObject({
  funder: z.string().describe('Its address.'),
  wei: z
    .strictObject({
      spent: wei.describe('What funder and senders have less than before.'),
      refunded: wei,
      left: wei.describe('With the senders; the next load uses it.'),
    })
    .nullable()
    .describe('Null when the chain did not answer.'),
  problem: z.string().nullable().describe('Why not all was paid back.'),
})
/** What became of a funder's money. */
export type Money = z.infer<typeof Money>

const Gas = z.strictObject({
  perSecond: amount,
  perTransaction: amount.nullable(),
  limit: amount.describe('Of a block, on average.'),
  usedShare: amount,
  fullShare: amount.describe('Share of the blocks that had no room.'),
  fullBlocksPerSecond: amount
    .nullable()
    .describe('Transactions a second if every block were full; computed, not measured.'),
  baseFee: z
    .strictObject({
      firstWei: amount,
      lastWei: amount,
      raisingShare: amount.describe('Share of the blocks that raised it.'),
      trend: z.enum(['level', 'rising', 'atCap']).describe('A falling one counts as level.'),
    })
    .nullable(),
})
export type Gas = z.infer<typeof Gas>

/** The part of a result that only a chain other than shardnet's has. */
export const ChainResult = z
  .strictObject({
    ...ChainSetting.shape,
    ...counted,
    agreement: z.strictObject(agreement),
    gas: Gas.nullable().describe('Of the blocks after the warm-up, whoever filled them.'),
    money: Money.nullable(),
  })
  .describe(
    'Of an EVM or CometBFT chain. Elsewhere in the result it is one shard, and its endpoints are the validators.',
  )
export type ChainResult = z.infer<typeof ChainResult>
