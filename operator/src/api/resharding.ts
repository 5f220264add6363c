import { SHARDS_MAX } from '@shardnet/node/config'
import { DRAIN_ROUND_NAMES } from '@shardnet/protocol/wire'
import { z } from 'zod'
import { oneOf, wholeNumber } from './field.ts'

const NUMBER_MAX = 2_147_483_647
const whole = () => wholeNumber(0, Number.MAX_SAFE_INTEGER)
const shardIndex = () => wholeNumber(0, SHARDS_MAX - 1)

/** What the sets of a predecessor are asked to do in one attempt. */
export const DrainRequest = z.strictObject({
  attempt: wholeNumber(1, NUMBER_MAX).describe('Number of the attempt.'),
  successor: z
    .strictObject({
      generation: wholeNumber(1, NUMBER_MAX).describe('Generation of the successor.'),
      networkId: z.string().max(64).describe('Network id of the successor.'),
      shards: wholeNumber(1, SHARDS_MAX).describe('Shards of the successor.'),
    })
    .describe('The network that is to inherit the ledger.'),
  isCancelled: z.boolean().describe('Whether to submit the cancel in place of the request.'),
})
/** A value that passed the schema {@link DrainRequest}. */
export type DrainRequest = z.infer<typeof DrainRequest>

/** Where a shard stands in its latest attempt, as `verifyDrain` proved it. */
export const ProvedDrain = z.strictObject({
  attempt: wholeNumber(1, NUMBER_MAX).describe('Number of the attempt.'),
  round: oneOf(DRAIN_ROUND_NAMES).describe('Round of the drain.'),
  successor: z
    .string()
    .max(64)
    .describe('Network id of the successor; zeros if the attempt was cancelled before it began.'),
  overfullShard: shardIndex()
    .optional()
    .describe('Shard of the successor whose lack of room ended the attempt.'),
  waitsFor: z
    .array(shardIndex())
    .max(8)
    .optional()
    .meta({ 'x-kubernetes-list-type': 'atomic' })
    .describe('The first shards that it waits for, or last waited for, by one validator’s word.'),
  stoppedAtMs: whole()
    .optional()
    .describe('Time of the first block that was seen stopped, in milliseconds since 1970.'),
})
/** A value that passed the schema {@link ProvedDrain}. */
export type ProvedDrain = z.infer<typeof ProvedDrain>

/**
 * The latest attempt to hand the ledger to a successor. It is stored with that successor, and
 * decides whether the successor may be removed.
 */
export const AttemptRecord = z.strictObject({
  attempt: wholeNumber(1, NUMBER_MAX),
  /** `running` and `cancelling` have no proved outcome yet. All but `decided` ended open. */
  state: z.enum(['running', 'cancelling', 'decided', 'cancelled', 'timedOut', 'tooManyAccounts']),
  /** The testnet's age when the attempt began, or when it ended open. */
  atAgeMs: z.number(),
  /** `ObservedTestnet.revision` when the attempt began. */
  revision: whole(),
  /** Attempts of this revision that timed out, this one included if it did. */
  timeouts: whole(),
  /** What shard 0 last waited for (`timedOut`), or the new shard without room. */
  shards: z.array(shardIndex()).optional(),
  /** Of a decided attempt: see {@link ProvedDrain}. */
  stoppedAtMs: whole().optional(),
})
/** A value that passed the schema {@link AttemptRecord}. */
export type AttemptRecord = z.infer<typeof AttemptRecord>
