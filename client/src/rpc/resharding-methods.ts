import * as z from 'zod'
import { hashOfBytes } from '@shardnet/protocol/primitives'
import { DRAIN_ROUND_NAMES, FRAME_BYTES_MAX } from '@shardnet/protocol/wire'
import { amount, bytes32, boundedBytes, hash, listOf, whole } from './rpc-shapes.ts'

/** Maximum `waitMs` of a call. It is below the time after which a connection counts as idle. */
const WAIT_MS_MAX = 10_000
const STATE_REQUEST_BYTES_MAX = 13
const COPY_REQUEST_BYTES_MAX = 57
/** Schema of a count of accounts or cells. Its bound keeps the sum over all shards exact. */
const rows = whole.max(2 ** 32)

/** Schema of a shard's drain, as a header and the status show it. */
export function drainSchema() {
  return z.object({
    attempt: whole,
    round: z.enum(DRAIN_ROUND_NAMES),
    successor: hash,
    escrows: whole.describe('number of escrows that have yet to time out'),
    overfullShard: whole
      .nullable()
      .describe("the successor's shard whose lack of room ended the attempt, if any"),
  })
}

function waitSchema(awaited: string) {
  const text = `how long to wait for ${awaited}, at most ${WAIT_MS_MAX}`
  return z.int().min(0).max(WAIT_MS_MAX).default(0).describe(text)
}

function stateReplySchema(text: string) {
  const state = z
    .string()
    .max(2 * FRAME_BYTES_MAX)
    .meta({ title: 'bytes in base64' })
  return z.object({
    networkId: hash,
    shard: whole,
    validator: whole,
    state: state.nullable().describe(text),
  })
}

/** The JSON-RPC methods that serve the state to a successor network and to the RPC node. */
export const reshardingMethods = {
  shardnet_fetchState: {
    text:
      "How a successor's validators and the RPC node fetch a snapshot: the payload of a " +
      '[`fetchState`](../../protocol/spec/snapshot-format.md) is answered with that of a `state`. With `successor` it ' +
      "offers only snapshots that show the last round of the shard's present attempt for that one. " +
      'Without it, only a testnet with Ethereum chains answers, and it offers every snapshot.',
    params: z.strictObject({
      successor: bytes32.transform(hashOfBytes).meta({ title: '32 bytes' }).optional(),
      request: boundedBytes(STATE_REQUEST_BYTES_MAX),
      waitMs: waitSchema('such a snapshot'),
    }),
    result: z.lazy(() =>
      stateReplySchema('null for a malformed request, or a snapshot that cannot be read'),
    ),
  },
  shardnet_fetchCopy: {
    text:
      "How a successor's validators keep an [early copy](../../protocol/spec/snapshot-format.md#the-early-copy) " +
      'of the state.',
    params: z.strictObject({
      successor: bytes32.transform(hashOfBytes).meta({ title: '32 bytes' }),
      request: boundedBytes(COPY_REQUEST_BYTES_MAX),
      waitMs: waitSchema("the drain's last round"),
    }),
    result: z.lazy(() => stateReplySchema('null for a malformed request')),
  },
} as const

/** Schemas of the fields of `shardnet_status` about a resharding, which come without a proof. */
export function reshardingStatusSchemas() {
  return {
    accounts: whole
      .nullable()
      .describe('number of accounts in the executed state; null without a state'),
    drain: drainSchema()
      .extend({ waitsFor: listOf(whole).describe('shards that the next round waits for') })
      .nullable()
      .describe("the shard's latest [attempt](../../protocol/docs/resharding.md); null if none"),
    standby: z
      .object({
        phase: z.enum(['connecting', 'standingBy', 'inheriting']),
        waitsFor: z.string().describe('a sentence'),
      })
      .nullable()
      .describe(
        "the standby state of a successor's validator that has no state yet, and so no block: its heights are 0; else null",
      ),
    inherited: z
      .object({
        accounts: rows,
        cells: rows,
        balance: amount.describe('total balance of these accounts'),
      })
      .nullable()
      .describe('what this validator took from the predecessor; else null'),
  }
}
