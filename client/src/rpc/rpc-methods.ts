/**
 * The table of a validator's JSON-RPC methods. Each row has a description and the schemas of the
 * parameters and of the result. The server in `node/src/host/rpc` parses parameters with it and
 * takes the types of its handlers from it, `rpc-client.ts` checks results with it, and
 * `npm run generate` lists the methods in docs/reference/rpc.md from it. So a new row of
 * `rpcMethods` without a handler does not compile.
 *
 * The other files named `*-methods.ts` hold the rows of one subject each, and `rpc-shapes.ts` has
 * the schemas that they share. `refusal-code.ts` lists the reasons for refusing a transaction.
 * `rpc-client.ts` calls one address over HTTP, and checks the form of an answer but not its truth,
 * which is the task of `testnet/` and `proofs/`.
 */
import * as z from 'zod'
import { bytesOfHex, hashOfBytes } from '@shardnet/protocol/primitives'
import { TRANSACTION_BYTES_MAX } from '@shardnet/protocol/wire'
import { GenesisDocument } from '../genesis/genesis-document.ts'
import { committeeMethods } from './committee-methods.ts'
import {
  configurationMethods,
  configurationStatusSchemas,
  keyReplacementsSchema,
} from './configuration-methods.ts'
import { dealMethods, lockDealField } from './deal-methods.ts'
import { evmMethods } from './evm-methods.ts'
import { proofMethods } from './proof-methods.ts'
import { drainSchema, reshardingMethods, reshardingStatusSchemas } from './resharding-methods.ts'
import {
  accountSchema,
  bytes32,
  boundedBytes,
  hash,
  hex,
  listOf,
  searchedFrom,
  whole,
} from './rpc-shapes.ts'
import { watchMethods } from './watch-methods.ts'

/** The description and the schemas of one JSON-RPC method. */
export interface MethodDefinition<Params = z.ZodType, Result = z.ZodType> {
  /** A JSON-RPC method's description, in Markdown. */
  readonly text: string
  /** The schema against which the server validates a JSON-RPC method's parameters. */
  readonly params: Params
  /**
   * The schema against which clients validate a JSON-RPC method's result. It is lazy, so that
   * validators start without building it.
   */
  readonly result: Result
  /** The schema of a subscription's notifications, by topic. */
  readonly notices?: Readonly<Record<string, z.ZodType>>
}

const height = z.int().min(0)
const certificate = () =>
  z
    .object({
      kind: z.enum(['prepare', 'commit', 'skip']),
      view: whole,
      value: hash.describe('the hash of the block'),
      signers: listOf(whole).meta({ title: 'indices of validators' }),
      signerBitmap: hex,
      signature: hex,
    })
    .meta({ title: '[certificate](#shardnet_getcertificate)' })
const testnet = () => {
  const { shards, validatorsPerShard } = GenesisDocument.unwrap().shape
  return { networkId: hash, shards, validatorsPerShard }
}

const methods = {
  shardnet_status: {
    text: "The validator's identity and progress. It wakes no sleeping shard.",
    params: z.strictObject({}),
    result: z.lazy(() =>
      z.object({
        ...testnet(),
        shard: whole.describe('the shard of its seat'),
        validator: whole.describe('the index of its seat'),
        ...configurationStatusSchemas(),
        softwareVersion: z.string(),
        view: whole,
        committedHeight: whole,
        executedHeight: whole,
        quietMs: whole.describe('the time since it executed a block, or else since its start'),
        timeoutMs: whole.describe(
          'its view timeout as fitted to its links, without the doubling while nothing commits',
        ),
        lowestBlockHeight: whole.describe('blocks and certificates below it are [pruned](#pruned)'),
        lowestResultHeight: whole.describe('the same for results, receipts and decisions'),
        lowestEventHeight: whole.describe('the same for commit events'),
        epoch: whole,
        epochStartHeight: whole,
        votesFromEpoch: whole
          .nullable()
          .describe(
            '`epoch` for a voter; the next one for an observer that may vote then, else null',
          ),
        disk: z
          .enum(['ample', 'low', 'full', 'exhausted'])
          .describe('unless it is `ample`, transactions are refused with DISK_LOW'),
        cpuWait: z
          .number()
          .optional()
          .describe('the share of the last 30 seconds in which it waited for a processor'),
        unreachable: listOf(
          z.object({ shard: whole, validator: whole, address: z.string(), forMs: whole }),
        )
          .optional()
          .describe('up to 16 peers that it cannot connect to; it tries only while it is polled'),
        notReady: z.string().nullable().describe('the reason of `/readyz`, null when ready'),
        notReadyCode: z
          .enum(['joining', 'standby', 'starting', 'unconnected', 'disk', 'lagging', 'observing'])
          .nullable()
          .describe('the same for programs'),
        counters: z
          .object({
            blocks: whole,
            results: whole,
            committed: whole.describe('results OK, and settled deals'),
            batches: listOf(whole).describe(
              'its own ordered batches in each bucket of `shardnet_batches_order_seconds`',
            ),
          })
          .describe('what it has executed since it started in its seat'),
        ...reshardingStatusSchemas(),
        messages: z
          .object({ sent: whole, imported: whole })
          .optional()
          .describe(
            'how many messages its shard has sent to all others and executed from them; absent without a state',
          ),
      }),
    ),
  },
  shardnet_getNetwork: {
    text: "The testnet's layout and parameters.",
    params: z.strictObject({}),
    result: z.lazy(() =>
      z.object({
        ...testnet(),
        parameters: GenesisDocument.unwrap()
          .pick({
            protocol: true,
            accounts: true,
            seed: true,
            instance: true,
            predecessor: true,
            snapshots: true,
          })
          .meta({
            title:
              '`protocol`, `accounts`, `seed`, `instance`, `predecessor` and `snapshots` of the genesis',
          }),
      }),
    ),
  },
  shardnet_getPeers: {
    text:
      'The other validators, by id. Where other shards have more than 256 validators, it lists only ' +
      'the linked ones of those.',
    params: z.strictObject({}),
    result: z.lazy(() =>
      listOf(
        z.object({
          shard: whole,
          validator: whole,
          address: z.string().nullable(),
          isConnected: z.boolean(),
          queuedBytes: whole,
          lastError: z.string().nullable(),
        }),
      ),
    ),
  },
  shardnet_getAccount: {
    text:
      'An account in the executed state. The proof is under the state root of a header whose ' +
      '`executed.height` is `height`; not every height has one. `shardnet_getProof` also ' +
      'returns the header, and proves absence. A shard that has drained for a resharding answers ' +
      'with its frozen state, which the successor may have changed: see `drain` in the status.',
    params: z.strictObject({ address: bytes32, proof: z.boolean().default(false) }),
    result: z.lazy(() =>
      accountSchema()
        .extend({
          proof: hex
            .nullable()
            .describe('an [account proof](../../protocol/spec/wire-format.md#state), if asked for'),
        })
        .nullable()
        .describe('null when this shard has no such account'),
    ),
  },
  shardnet_getCell: {
    text:
      'A cell in the executed state, with a proof as for accounts. ' +
      'For a linearizable read, send a `get` transaction. A drained shard answers with ' +
      'its frozen state.',
    params: z.strictObject({ key: bytes32, proof: z.boolean().default(false) }),
    result: z.lazy(() =>
      z
        .object({
          height: whole.describe('height of the executed state'),
          value: hex.transform(bytesOfHex).describe('empty when there is no such cell'),
          proof: hex
            .nullable()
            .describe('a [cell proof](../../protocol/spec/wire-format.md#state), if asked for'),
        })
        .nullable()
        .describe('null when the key is of another shard'),
    ),
  },
  ...proofMethods,
  ...configurationMethods,
  shardnet_sendTransaction: {
    text:
      "Submits a signed transaction, and answers when it is **durable in this validator's " +
      'log**: in a batch of its own, which is not yet a commit, or at light load in a final block.',
    params: z.strictObject({ transaction: boundedBytes(TRANSACTION_BYTES_MAX) }),
    result: z.lazy(() =>
      z.object({ id: hash, tag: hex.describe('identifies it in commit events') }),
    ),
  },
  shardnet_getTransaction: {
    text:
      "A transaction's result, unless it is [pruned](#pruned). The client's `follow` waits for f + 1 " +
      'equal answers; `proveTransaction` checks a receipt. A receipt holds a whole ' +
      'batch, so omit it when polling. `STALE` does not exclude that an earlier copy took ' +
      'effect, nor `STOPPED` that a later one will, if the resharding is cancelled.',
    params: z.strictObject({
      id: bytes32.transform(hashOfBytes).meta({ title: '32 bytes' }),
      receipt: z.boolean().default(true),
      fromHeight: searchedFrom,
    }),
    result: z.lazy(() =>
      z
        .object({
          status: z.literal('executed'),
          height: whole,
          blockHash: hash,
          result: z
            .string()
            .describe('a [result](../../protocol/spec/wire-format.md#results-and-receipts)'),
          read: hex
            .nullable()
            .describe('what a `get` that ended OK read, empty: no such cell; null for all others'),
          deal: lockDealField(),
          receipt: hex
            .nullable()
            .describe(
              'a [transaction proof](../../protocol/spec/wire-format.md#results-and-receipts), once a certified header shows the result',
            ),
        })
        .nullable()
        .describe('null when it was not executed from `fromHeight` on'),
    ),
  },
  ...dealMethods,
  ...committeeMethods,
  ...watchMethods,
  ...reshardingMethods,
  ...evmMethods,
  shardnet_getBlock: {
    text: 'A committed block with everything that it orders ([its fields](../../protocol/spec/wire-format.md#block)), unless it is [pruned](#pruned).',
    params: z.strictObject({ height }),
    result: z.lazy(() =>
      z
        .object({
          hash,
          context: hash,
          shard: whole,
          epoch: whole,
          configuration: whole.describe('the configuration of its signers'),
          view: whole,
          height: whole,
          parentHash: hash,
          parentView: whole,
          proposer: whole,
          timeMs: whole,
          executed: z.object({
            height: whole,
            state: hash,
            outbox: hash,
            result: hash,
            drain: drainSchema()
              .extend({ shards: whole.describe("the successor's number of shards") })
              .nullable()
              .describe('after that height; null before the first attempt'),
            next: z
              .object({ number: whole, randomness: hash, replacements: keyReplacementsSchema() })
              .optional()
              .describe('the newest configuration that the shard knows, from the first draw on'),
          }),
          lastCommitted: z.object({ view: whole, hash }),
          bodyRoot: hash,
          imports: listOf(
            z.object({
              source: whole,
              first: whole,
              count: whole,
              acknowledged: whole,
              digest: hash,
            }),
          ),
          batches: listOf(
            z.object({ author: whole, sequence: whole, length: whole, digest: hash }),
          ),
          mark: z
            .object({
              kind: z.enum(['closing', 'end']),
              previous: hash.optional().describe('only for an epoch end'),
              committee: hash.optional().describe('only for an epoch end'),
            })
            .nullable()
            .describe('marks the last blocks of an epoch, which change nothing'),
          proposerSignature: hex,
          parentCertificate: certificate().nullable(),
          certificate: certificate()
            .nullable()
            .describe("the block's own commit certificate; null when only a descendant's is here"),
        })
        .nullable()
        .describe('null when it is not committed here yet'),
    ),
  },
  shardnet_getCertificate: {
    text: 'The commit certificate of a block, unless it is [pruned](#pruned).',
    params: z.strictObject({ height }),
    result: z.lazy(() =>
      certificate()
        .nullable()
        .describe('null when the block is not committed here yet, or only by a descendant'),
    ),
  },
} as const satisfies Readonly<Record<string, MethodDefinition<z.ZodObject, z.ZodLazy>>>

/** The JSON-RPC methods for subscriptions, which only a WebSocket serves. */
export const subscriptionMethods = {
  shardnet_subscribe: {
    text:
      'Starts one of at most 5 subscriptions on a WebSocket. Notices arrive as `{"method": ' +
      '"shardnet_subscription", "params": {"subscription", "result"}}`. Commits have no gaps, ' +
      'and start at `fromHeight`; one that is [pruned](#pruned) is an error. A prepared block may still be ' +
      'skipped, and a throttled client gets only the newest.',
    params: z.strictObject({
      topic: z.enum(['commits', 'prepared']),
      fromHeight: height.default(0).describe('0 begins with the next one'),
    }),
    result: z.lazy(() => z.string().describe('the subscription id')),
    notices: {
      commits: z.lazy(() =>
        z.object({
          height: whole,
          blockHash: hash,
          digest: hash.describe('digest of the event'),
          event: hex.describe('a [commit event](../../protocol/spec/wire-format.md#commit-event)'),
        }),
      ),
      prepared: z.lazy(() => z.object({ height: whole, view: whole, blockHash: hash })),
    },
  },
  shardnet_unsubscribe: {
    text: 'Ends a subscription of this WebSocket.',
    params: z.strictObject({ subscription: z.string().max(32) }),
    result: z.lazy(() => z.boolean().describe('whether the subscription existed')),
  },
} as const satisfies Readonly<Record<string, MethodDefinition<z.ZodObject, z.ZodLazy>>>

type Methods = typeof methods
/** The name of a JSON-RPC method, without those of subscriptions. */
export type RpcMethod = keyof Methods
/** A method's parameters as a client sends them. */
export type RpcParams<M extends RpcMethod> = z.input<Methods[M]['params']>
/** A method's parameters after the server has parsed them. */
export type ReadParams<M extends RpcMethod> = z.output<Methods[M]['params']>
/** A method's result as the server sends it. */
export type WrittenResult<M extends RpcMethod> = z.input<Methods[M]['result']>
/** A method's result after the client has parsed it; amounts are bigints. */
export type RpcReply<M extends RpcMethod> = z.output<Methods[M]['result']>

/** The methods that a validator serves over HTTP and WebSocket, with their schemas. */
export const rpcMethods: {
  readonly [M in RpcMethod]: MethodDefinition<
    z.ZodType<ReadParams<M>, RpcParams<M>>,
    z.ZodType<RpcReply<M>, WrittenResult<M>>
  >
} = methods

type Notices = (typeof subscriptionMethods)['shardnet_subscribe']['notices']
/** The topic of a WebSocket subscription: `commits` or `prepared`. */
export type Topic = keyof Notices
/** A subscription's notification as the server sends it. */
export type WrittenNotice<T extends Topic> = z.input<Notices[T]>
