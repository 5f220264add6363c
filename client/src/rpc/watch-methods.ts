import * as z from 'zod'
import { hashOfBytes } from '@shardnet/protocol/primitives'
import { TAG_BYTES } from '@shardnet/protocol/wire'
import { hexTextSchema } from '../genesis/shapes.ts'
import { drainSchema } from './resharding-methods.ts'
import { accountSchema, bytes32, hash, hex, listOf, whole } from './rpc-shapes.ts'

/** Maximum number of questions in one call of `shardnet_watch`. */
export const WATCH_QUESTIONS_MAX = 64
const WATCH_WAIT_MS_MAX = 1_000

const tag = hexTextSchema(TAG_BYTES).meta({ title: '8 bytes' })
const fromHeight = z.int().min(0).default(0)
const outcomeSchema = () =>
  z.object({
    height: whole,
    blockHash: hash,
    result: z.string().regex(/^[A-Z_]{1,32}$/),
    read: hex.nullable(),
  })

const tagSearchSchema = () =>
  z.object({
    fromHeight: whole.describe('higher than was asked for if older events are gone'),
    toHeight: whole,
    executed: outcomeSchema()
      .nullable()
      .describe('as in `shardnet_getTransaction`, of the copy that used the nonce'),
    credits: z
      .object({ count: whole, height: whole })
      .nullable()
      .describe('for how many payees money arrived, and the height of the last one'),
    forfeited: whole.describe(
      'new payees whose money went to the fee account because the shard is full; also those of a deal that it decided',
    ),
  })

/** The definitions of the JSON-RPC methods with which a client waits for its transactions. */
export const watchMethods = {
  shardnet_findTag: {
    text:
      "What this shard's [commit events](../../protocol/spec/wire-format.md#commit-event) say of a transaction's tag: " +
      'its result, or its credits from another shard. The search is complete between the two ' +
      'heights of the result, so it also shows that a transaction had no effect there. It covers ' +
      'the events that a subscription could still get.',
    params: z.strictObject({ tag, fromHeight }),
    result: z.lazy(tagSearchSchema),
  },
  shardnet_watch: {
    text:
      `Answers up to ${WATCH_QUESTIONS_MAX} questions at once. Each may name an \`address\` as for ` +
      '`shardnet_getAccount`, a `tag` and `fromHeight` as for `shardnet_findTag`, and an `id` as ' +
      'for `shardnet_getTransaction`. The validator first waits for a block that has one of ' +
      'the tags, for at most `waitMs`. The work of one call is bounded, so the wait and a search ' +
      'may end early, and an outcome may be missing although its transaction was executed.',
    params: z.strictObject({
      questions: z
        .array(
          z.strictObject({
            address: bytes32.optional(),
            tag: tag.optional(),
            fromHeight,
            id: bytes32.transform(hashOfBytes).optional(),
          }),
        )
        .max(WATCH_QUESTIONS_MAX),
      waitMs: z.int().min(0).max(WATCH_WAIT_MS_MAX).default(0),
    }),
    result: z.lazy(() =>
      z.object({
        status: z.object({
          executedHeight: whole,
          notReady: z.string().nullable(),
          drain: drainSchema().nullable(),
        }),
        answers: listOf(
          z.object({
            account: accountSchema().nullable(),
            found: tagSearchSchema().nullable(),
            outcome: outcomeSchema().nullable(),
          }),
        ),
      }),
    ),
  },
} as const
