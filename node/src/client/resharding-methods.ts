import { z } from 'zod'
import { DRAIN_ROUND_NAMES } from '@shardnet/protocol/wire'
import { amount, hash, listOf, whole } from './rpc-shapes.ts'

/** The fields of `shardnet_status` about a resharding: one validator's word, without a proof. */
export function reshardingStatus() {
  return {
    accounts: whole.describe('in the executed state'),
    drain: z
      .object({
        attempt: whole,
        round: z.enum(DRAIN_ROUND_NAMES),
        successor: hash,
        escrows: whole.describe('still to be timed out'),
        overfullShard: whole.nullable().describe('of the successor, if that ended the attempt'),
        waitsFor: listOf(whole).describe('shards that the next round waits for'),
      })
      .nullable()
      .describe("the shard's latest [attempt](../explanation/resharding.md); null if none"),
    standby: z
      .object({
        phase: z.enum(['connecting', 'standingBy', 'inheriting']),
        waitsFor: z.string().describe('a sentence'),
      })
      .nullable()
      .describe("of a successor's validator that has no state yet; else null"),
    inherited: z
      .object({ accounts: whole, cells: whole, balance: amount.describe('of all these accounts') })
      .nullable()
      .describe('what this validator took from the predecessor; else null'),
  }
}
