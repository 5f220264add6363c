import { z } from 'zod'
import { CHAIN_KIND_NAMES } from '../common/chain-kinds.ts'
import { RunEvent } from './event-shape.ts'
import { ProgramResult, Recovery } from './program-shape.ts'
import { count, ms } from './shapes.ts'

const amount = z.number().min(0)
const wei = z.string().regex(/^-?\d{1,90}$/)

/** Schema of the settings of a chain and its load, which are known before a run. */
const ChainSetting = z.strictObject({
  kind: z.enum(CHAIN_KIND_NAMES),
  chainId: z.string(),
  endpoints: z.array(
    z.strictObject({
      name: z
        .string()
        .describe(
          'Scheme, host and port, or the validator of a program. An HTTPS host is cut to its domain.',
        ),
      client: z.string().describe('The client name and version that the node reports.'),
    }),
  ),
  quorum: count.describe('Number of endpoints that had to report a block.'),
  finality: z.string().describe('latest, safe, finalized, or a number of confirmations.'),
  isFinal: z
    .boolean()
    .describe(
      'Whether committed means final. If false, it means included in the chain when the run ended.',
    ),
  isIdle: z
    .boolean()
    .describe('Whether the chain makes blocks only on demand, or made none while it was watched.'),
  pollMs: ms.describe(
    'Interval between polls of the chain’s head, which is the resolution of latency.',
  ),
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
  baseFee: amount.nullable(),
  nextBaseFee: amount.nullable(),
})
export type BlockSample = z.infer<typeof BlockSample>

const EndpointLimit = z.strictObject({
  endpoint: z.string().describe('Scheme, host and port.'),
  words: z.string().describe('The endpoint’s message.'),
  sends: count.describe('Number of times that it turned a transaction away.'),
  reads: count.describe('Number of other calls that it turned away.'),
  waitedMs: ms.describe('Time for which requests paused; 0 if smaller batches were enough.'),
})
/** The limits on requests that one endpoint applied during a run. */
export type EndpointLimit = z.infer<typeof EndpointLimit>

const Finalized = z.strictObject({
  heightFirst: count,
  heightLast: count,
  head: count.describe('The newest block at the end of the run.'),
  longestPauseMs: ms.describe('The longest time in which it did not advance.'),
})
/** The progress of a chain's finalized block during a run: its heights and its longest pause. */
export type Finalized = z.infer<typeof Finalized>

const Surplus = z.strictObject({
  count,
  first: z
    .strictObject({
      id: z.string(),
      height: count,
      submitted: count.describe('Number of times that it had been submitted.'),
    })
    .nullable(),
})
/** The entries of a driver's blocks that no submission of the load explains. */
export type Surplus = z.infer<typeof Surplus>

const counted = {
  testnet: z
    .strictObject({
      shards: count.describe('Number of its shards when the load began.'),
      chains: z
        .array(count)
        .describe('The chains that took load. Each is one entry of the result’s shards.'),
      behindShare: amount
        .nullable()
        .describe('Share of the time in which the RPC node was a second behind the validators.'),
    })
    .optional()
    .describe(
      'Set for the Ethereum chains of a testnet. chainId, senders and gas are then those of the first chain.',
    ),
  limits: z.array(EndpointLimit).describe('The endpoints that limited requests during the run.'),
  reorganisations: count,
  dropped: count.describe(
    'Number of times that a node accepted a resent transaction as new, so it had dropped it.',
  ),
  repeated: count.describe(
    'Number of transactions that succeeded more than once. Each counts once.',
  ),
  surplus: Surplus.optional().describe(
    'Set for a driver: the writes that blocks listed more often than they were submitted.',
  ),
  finalized: Finalized.optional().describe(
    'The block with the tag finalized, or with safe if that counts; absent on a chain without it.',
  ),
  lostByCause: z.record(z.string(), count),
  firstFailure: z
    .string()
    .optional()
    .describe(
      'Hash of a chain’s first failure; for an application also function, chain and reason.',
    ),
  answerP90Ms: ms
    .nullable()
    .describe('90th percentile of the time from a transaction’s arrival to a node’s answer.'),
}

const agreement = {
  findings: z
    .array(z.string())
    .describe('Disagreements between endpoints, and final blocks that changed.'),
  compared: count.describe('Number of heights at which two endpoints reported the same hash.'),
  openFork: z
    .string()
    .nullable()
    .describe(
      'A fork in the last blocks, or a head that moved back, still unresolved when the run ended.',
    ),
}

/**
 * Schema of a driver's observations of an EVM or CometBFT chain in one run, apart from the tally.
 */
export const ChainObservation = z.strictObject({
  setting: ChainSetting,
  blocks: z.array(BlockSample),
  events: z.array(RunEvent),
  ...counted,
  ...agreement,
})
export type ChainObservation = z.infer<typeof ChainObservation>

const Review = z.strictObject({
  blocks: count.describe('The blocks of the load, times the number of nodes.'),
  read: count.describe('Those that were read again.'),
  withinMs: ms.describe('The time limit of the reading.'),
  isLate: z.boolean().describe('Whether that time ran out.'),
})
/** The extent of the second reading of a driver's blocks, after the load. */
export type Review = z.infer<typeof Review>

/** Whether the second reading ended in time, but a node did not give all its blocks. */
export function isPartlyReviewed(review: Review | undefined): boolean {
  return review?.isLate === false && review.read < review.blocks
}

const Money = z.strictObject({
  funder: z.string().describe('Its address.'),
  wei: z
    .strictObject({
      spent: wei.describe('The amount by which the balances of funder and senders fell.'),
      refunded: wei,
      left: wei.describe('The amount that remains with the senders; the next load uses it.'),
    })
    .nullable()
    .describe('Null when the chain did not answer.'),
  problem: z.string().nullable().describe('Why the refund is incomplete.'),
})
/** The amounts of a funder's money that a run spent, refunded and left with the senders. */
export type Money = z.infer<typeof Money>

const Gas = z.strictObject({
  perSecond: amount,
  perTransaction: amount.nullable(),
  limit: amount.describe('Mean gas limit of a block.'),
  usedShare: amount,
  fullShare: amount.describe('Share of the blocks that had no room.'),
  fullBlocksPerSecond: amount
    .nullable()
    .describe('Transactions a second if every block were full; computed, not measured.'),
  baseFee: z
    .strictObject({
      firstWei: amount,
      lastWei: amount,
      raisingShare: amount.describe('Share of the blocks that raised the base fee.'),
      trend: z
        .enum(['level', 'rising', 'atCap'])
        .describe('Trend of the base fee; a falling base fee counts as level.'),
    })
    .nullable(),
})
export type Gas = z.infer<typeof Gas>

/** The part of a result that only a load on EVM or CometBFT chains has. */
export const ChainResult = z
  .strictObject({
    ...ChainSetting.shape,
    ...counted,
    agreement: z.strictObject(agreement),
    review: Review.optional().describe('Set for a driver: the second reading of its blocks.'),
    program: ProgramResult.optional().describe('Set for a run of spec.program.'),
    repeated: counted.repeated.optional(),
    recovery: Recovery.partial({ withinMs: true, lagging: true, finality: true })
      .optional()
      .describe('Set for such a run that was not interrupted.'),
    gas: Gas.nullable().describe(
      'Gas use of the blocks after the warm-up, including the transactions of other senders.',
    ),
    money: Money.nullable(),
  })
  .describe(
    'Results that are specific to an EVM or CometBFT chain. The rest of the result treats the chain as one shard, and its endpoints as validators.',
  )
export type ChainResult = z.infer<typeof ChainResult>

/** Whether a run sent nothing on purpose, and only watched the blocks. */
export function isWatchOnlyRun({ chain }: { readonly chain?: ChainResult | undefined }): boolean {
  return chain?.profile === 'none'
}
