import * as z from 'zod'
import {
  bytesOfHash,
  ByteWriter,
  domainHash,
  type Hash,
  sha256,
} from '@shardnet/protocol/primitives'
import { PEER_SIGNATURE_BYTES } from '@shardnet/protocol/wire'
import {
  hexTextSchema,
  SeatNumber,
  ShardNumber,
  VALIDATORS_PER_SHARD_MAX,
} from '../genesis/shapes.ts'
import { hash, hex, listOf, whole } from './rpc-shapes.ts'

/**
 * Maximum number of entry points in an answer: addresses at which clients may find the testnet
 * after a resharding.
 */
export const ENTRY_POINTS_MAX = 8
/** Maximum number of JSON-RPC calls in one request of `shardnet_callSigned`. */
export const SIGNED_CALLS_MAX = 3
/** The same, if all of them are calls of `shardnet_sendTransaction`. */
export const SIGNED_SUBMISSIONS_MAX = 64
/** Maximum length of a signed request: twice the largest transaction as text. */
export const REQUEST_CHARACTERS_MAX = 262_144
/** Maximum hexadecimal digits of an epoch link. Two headers and a certificate have under 6 KB. */
const LINK_DIGITS_MAX = 12_288

/** Schema of `host:port`. It has no path or user, so a validator cannot choose what is fetched. */
const address = z
  .string()
  .regex(/^(?:\[[0-9a-fA-F:.]{2,45}\]|[A-Za-z0-9.-]{1,253}):\d{1,5}$/)
  .meta({ title: '`host:port`' })

/**
 * The definitions of the JSON-RPC methods with which a client finds and queries whole committees.
 */
export const committeeMethods = {
  shardnet_getEndpoints: {
    text:
      "Where a shard's validators take clients, as this validator reaches them. Only `succession` " +
      'can be verified; who answers at an address shows in the signature of `shardnet_callSigned`.',
    params: z.strictObject({ shard: ShardNumber.default(0) }),
    result: z.lazy(() =>
      z.object({
        networkId: hash,
        shard: whole.nullable().describe("the shard in this validator's id; null from an RPC node"),
        validator: whole.nullable(),
        addresses: z
          .array(address.nullable())
          .max(VALIDATORS_PER_SHARD_MAX)
          .readonly()
          .describe(
            'addresses of the validators whose ids have the requested shard; null where none is known',
          ),
        entryPoints: listOf(address)
          .refine(({ length }) => length <= ENTRY_POINTS_MAX)
          .describe('where the testnet may answer after a resharding'),
        newestConfiguration: whole.describe('as `newest` of `shardnet_getConfigurations`'),
        succession: hex
          .max(LINK_DIGITS_MAX)
          .nullable()
          .describe(
            "the epoch link in which the predecessor's shard 0 decided for this network, if this validator has inherited",
          ),
      }),
    ),
  },
  shardnet_callSigned: {
    text:
      `Has the validator with this id answer a JSON-RPC request of at most ${SIGNED_CALLS_MAX} calls, or of ${SIGNED_SUBMISSIONS_MAX} that all submit a transaction, and sign ` +
      'the response with its peer key. Any other validator forwards the call to that one, so one ' +
      'address reaches all. The signature is over the domain hash `shardnet/answer/v1` of the ' +
      'network id, the shard in which it sits (u16) ' +
      'and the SHA-256 of both texts; a random `id` in the request makes it fresh. ' +
      'The calls may be those of this page but for blocks of either kind, certificates, peers, genesis, ' +
      '`shardnet_getReceipts`, `shardnet_fetchState`, `shardnet_fetchCopy` and this one.',
    params: z.strictObject({
      shard: ShardNumber,
      validator: SeatNumber,
      request: z.string().max(REQUEST_CHARACTERS_MAX),
      forward: z.boolean().default(true).describe('whether another validator may forward it'),
    }),
    result: z.lazy(() =>
      z.object({
        response: z.string(),
        signature: hexTextSchema(PEER_SIGNATURE_BYTES).meta({ title: '64 bytes' }),
      }),
    ),
  },
} as const

/**
 * Computes the digest of request and response that a validator signs for `shardnet_callSigned`.
 * `shard` is that of its present seat, so that a validator that has moved does not answer for its
 * former shard.
 */
export function signedAnswerDigest(
  { networkId, shard }: { readonly networkId: Hash; readonly shard: number },
  request: string,
  response: string,
): Uint8Array {
  const texts = [request, response].map((text) => sha256(new TextEncoder().encode(text)))
  const signer = new ByteWriter(34).hash(networkId).u16(shard).finish()
  return bytesOfHash(domainHash('shardnet/answer/v1', signer, ...texts))
}
