import { z } from 'zod'
import { bytesOfHex, hashOfBytes } from '@shardnet/protocol/primitives'
import { TRANSACTION_BYTES_MAX } from '@shardnet/protocol/wire'
import { GenesisDocument } from '../config/genesis-document.ts'
import { dealMethods, dealOfLock } from './deal-methods.ts'
import { proofMethods } from './proof-methods.ts'
import { amount, bits, bytes32, bytesUpTo, hash, hex, listOf, whole } from './rpc-shapes.ts'

/**
 * A method, written down once: server, clients and docs/reference/rpc.md (by `npm run generate`)
 * have it from here.
 */
export interface MethodDefinition<Params = z.ZodType, Result = z.ZodType> {
  /** Markdown. */
  readonly text: string
  /** Parameters to try it with, as JSON. */
  readonly example?: string
  /** The server checks by it. */
  readonly params: Params
  /** Clients check by it. Lazy in each, as validators start without the schemas of results. */
  readonly result: Result
  /** What a subscription brings, by topic. */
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
    text: 'Who answers, and where it stands.',
    params: z.strictObject({}),
    result: z.lazy(() =>
      z.object({
        ...testnet(),
        shard: whole,
        validator: whole,
        softwareVersion: z.string(),
        view: whole,
        committedHeight: whole,
        executedHeight: whole,
        epoch: whole,
        votesFromEpoch: whole
          .nullable()
          .describe(
            '`epoch` for a voter; the next one for an observer that may vote then, else null',
          ),
        notReady: z.string().nullable().describe('the sentence of `/readyz`, null when ready'),
      }),
    ),
  },
  shardnet_getNetwork: {
    text: 'What all validators of the testnet agree on.',
    params: z.strictObject({}),
    result: z.lazy(() =>
      z.object({
        ...testnet(),
        parameters: GenesisDocument.unwrap()
          .pick({ protocol: true, accounts: true, seed: true, instance: true })
          .meta({ title: '`protocol`, `accounts`, `seed` and `instance` of the genesis' }),
      }),
    ),
  },
  shardnet_getPeers: {
    text: 'Every other validator, as this one sees it. Where other shards have more than 256 validators, only those of them with a link.',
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
      'An account as it was executed. A committed header whose `executed.height` is `height` ' +
      'shows the state root that the proof is under; headers pass over some heights, so ask ' +
      'again when none does. `shardnet_getProof` brings the header too, and proves absence.',
    example: '{"address":"…64 digits…","proof":true}',
    params: z.strictObject({ address: bytes32, proof: z.boolean().default(false) }),
    result: z.lazy(() =>
      z
        .object({
          height: whole.describe('of the executed state'),
          balance: amount,
          nonceBase: whole.describe('the lowest nonce that is not used'),
          nonceBitmap: bits.describe('bit i: nonceBase + i is used'),
          proof: hex.nullable().describe('an [account proof](wire-format.md#state), if asked for'),
        })
        .nullable()
        .describe('null when this shard has no such account'),
    ),
  },
  shardnet_getCell: {
    text:
      "A cell in this validator's state at this moment; to read in the order of all writes, " +
      'send a `get`. Headers show the state root of `height` as for accounts. ' +
      '`decodeCellProof` and `verifyCellProof` of `@shardnet/node/client` check the proof, of ' +
      'the value or of its absence.',
    example: '{"key":"…64 digits…","proof":true}',
    params: z.strictObject({ key: bytes32, proof: z.boolean().default(false) }),
    result: z.lazy(() =>
      z
        .object({
          height: whole.describe('of the executed state'),
          value: hex.transform(bytesOfHex).describe('empty when there is no such cell'),
          proof: hex.nullable().describe('a [cell proof](wire-format.md#state), if asked for'),
        })
        .nullable()
        .describe('null when the key is of another shard'),
    ),
  },
  ...proofMethods,
  shardnet_sendTransaction: {
    text:
      'Sends one signed transaction. The answer comes when it is **durable in this ' +
      "validator's log**, which is not a commit. Errors: `-32001` with the refusal in " +
      '`data.code`, `-32005` when the queue is full, `-32006` when it was taken but not ' +
      'durable within 10 s (it may still be).',
    example: '{"transaction":"0101…"}',
    params: z.strictObject({ transaction: bytesUpTo(TRANSACTION_BYTES_MAX) }),
    result: z.lazy(() => z.object({ id: hash, tag: hex.describe('its name in commit events') })),
  },
  shardnet_getTransaction: {
    text:
      'What became of a transaction. The last 130,000 are remembered, of at most 4,096 blocks, ' +
      "and none from before the validator's start or from a pruned part of its log. " +
      'One validator may say anything: ' +
      '`awaitOutcome` of `@shardnet/node/client` waits until f + 1 say the same, and ' +
      '`verifyTransactionProof` checks a receipt against the committee alone. A receipt holds ' +
      'a whole batch: who polls leaves it out. A `STALE` says nothing about a copy that was ' +
      'executed earlier: the first result with an effect stands.',
    example: '{"id":"…64 digits…","receipt":false}',
    params: z.strictObject({
      id: bytes32.transform(hashOfBytes).meta({ title: '32 bytes' }),
      receipt: z.boolean().default(true),
    }),
    result: z.lazy(() =>
      z
        .object({
          status: z.literal('executed'),
          height: whole,
          blockHash: hash,
          result: z.string().describe('a [result](wire-format.md#results-and-receipts)'),
          read: hex
            .nullable()
            .describe('what a `get` that ended OK read, empty: no such cell; null for all others'),
          deal: dealOfLock(),
          receipt: hex
            .nullable()
            .describe(
              'a [transaction proof](wire-format.md#results-and-receipts), once a certified header shows the result',
            ),
        })
        .nullable()
        .describe('null when this validator does not know it'),
    ),
  },
  ...dealMethods,
  shardnet_getBlock: {
    text: 'A committed block with everything that it orders ([its fields](wire-format.md#block)).',
    example: '{"height":5}',
    params: z.strictObject({ height }),
    result: z.lazy(() =>
      z
        .object({
          hash,
          context: hash,
          shard: whole,
          epoch: whole,
          view: whole,
          height: whole,
          parentHash: hash,
          parentView: whole,
          proposer: whole,
          timeMs: whole,
          executed: z.object({ height: whole, state: hash, outbox: hash, result: hash }),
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
              previous: hash.optional().describe('of an end'),
              committee: hash.optional().describe('of an end'),
            })
            .nullable()
            .describe('of the last blocks of an epoch, which change nothing'),
          proposerSignature: hex,
          parentCertificate: certificate().nullable(),
          certificate: certificate()
            .nullable()
            .describe("its own; null when only a descendant's is here"),
        })
        .nullable()
        .describe('null when this validator has no such block, or has pruned it'),
    ),
  },
  shardnet_getCertificate: {
    text: 'The commit certificate of a block.',
    example: '{"height":5}',
    params: z.strictObject({ height }),
    result: z.lazy(() =>
      certificate().nullable().describe('null when this validator has none of its own'),
    ),
  },
} as const satisfies Readonly<Record<string, MethodDefinition<z.ZodObject, z.ZodLazy>>>

/** What a WebSocket answers beside them. */
export const subscriptionMethods = {
  shardnet_subscribe: {
    text:
      'Begins a subscription, over a WebSocket alone and at most 5 at once. Notices come as ' +
      '`{"method": "shardnet_subscription", "params": {"subscription", "result"}}`. Commits ' +
      'come without a gap, from `fromHeight` as far as the validator still has them (4,096 ' +
      'events or 4 MiB in memory, and up to 16 MiB for the newest 64; at most 256 survive a ' +
      'restart). A prepared block may still be ' +
      'skipped, and a client that has to wait for its turn gets the newest one only.',
    params: z.strictObject({
      topic: z.enum(['commits', 'prepared']),
      fromHeight: height.default(0).describe('0 begins with the next one'),
    }),
    result: z.lazy(() => z.string().describe('its name')),
    notices: {
      commits: z.lazy(() =>
        z.object({
          height: whole,
          blockHash: hash,
          digest: hash.describe('of the event'),
          event: hex.describe(
            'a [commit event](wire-format.md#commit-event), with results, credits and the decisions of deals',
          ),
        }),
      ),
      prepared: z.lazy(() => z.object({ height: whole, view: whole, blockHash: hash })),
    },
  },
  shardnet_unsubscribe: {
    text: 'Ends a subscription, over its WebSocket.',
    params: z.strictObject({ subscription: z.string().max(32) }),
    result: z.lazy(() => z.boolean().describe('whether there was one')),
  },
} as const satisfies Readonly<Record<string, MethodDefinition<z.ZodObject, z.ZodLazy>>>

type Methods = typeof methods
export type RpcMethod = keyof Methods
/** What a client says, and what the server reads of it. */
export type RpcParams<M extends RpcMethod> = z.input<Methods[M]['params']>
export type ReadParams<M extends RpcMethod> = z.output<Methods[M]['params']>
/** What the server writes, and what a client reads of it. */
export type WrittenResult<M extends RpcMethod> = z.input<Methods[M]['result']>
export type RpcReply<M extends RpcMethod> = z.output<Methods[M]['result']>

/** What a validator answers over HTTP and WebSocket. */
export const rpcMethods: {
  readonly [M in RpcMethod]: MethodDefinition<
    z.ZodType<ReadParams<M>, RpcParams<M>>,
    z.ZodType<RpcReply<M>, WrittenResult<M>>
  >
} = methods

type Notices = (typeof subscriptionMethods)['shardnet_subscribe']['notices']
export type Topic = keyof Notices
export type WrittenNotice<T extends Topic> = z.input<Notices[T]>
