import { z } from 'zod'
import { DECISION_NAMES } from '@shardnet/protocol/wire'
import { bytes32, hash, whole } from './rpc-shapes.ts'

/** What `shardnet_getTransaction` adds for a lock. */
export const dealOfLock = () =>
  z
    .object({ id: hash, decision: z.enum(DECISION_NAMES).nullable() })
    .nullable()
    .describe(
      'of a lock, null for all others. Only the coordinator shard knows the decision: in ' +
        "another one it stays null, so ask the first payer's shard with `shardnet_getDeal`",
    )

/** The methods of `rpc-methods.ts` for deals. */
export const dealMethods = {
  shardnet_getDeal: {
    text:
      'How a [deal](../how-to/deals.md) ended. Ask the coordinator shard, that of the first payer: any ' +
      'other one answers `-32008` with the right shard in `data.shard`. At least the latest ' +
      '32,768 decisions are remembered; after a restart those of the last 256 heights, after a ' +
      'join none. A decision has no proof: `awaitDecision` of `@shardnet/node/client` waits ' +
      'until f + 1 validators report the same.',
    example: '{"id":"…64 digits…"}',
    params: z.strictObject({ id: bytes32 }),
    result: z.lazy(() =>
      z
        .object({
          decision: z.enum(DECISION_NAMES),
          height: whole.describe('of the block that decided'),
        })
        .nullable()
        .describe('null when the deal is open, unknown or forgotten'),
    ),
  },
} as const
