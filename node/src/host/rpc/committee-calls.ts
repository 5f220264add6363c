import {
  ENTRY_POINTS_MAX,
  type ReadParams,
  type RpcMethod,
  SIGNED_CALLS_MAX,
  SIGNED_SUBMISSIONS_MAX,
  signedAnswerDigest,
  type WrittenResult,
} from '@shardnet/client/rpc'
import { hexOf } from '@shardnet/protocol/primitives'
import { isSameSeat } from '@shardnet/protocol/routing'
import type { Seat } from '@shardnet/protocol/wire'
import { type AddressBook, rpcAddressOf } from '../../config/node-config.ts'
import type { FairScheduler } from '../common/fair-scheduler.ts'
import { Forwarder } from './forwarder.ts'
import { answerRpc, rpcErrorCode, type RpcDispatch, type RpcResult } from './json-rpc.ts'
import type { ClientConnection } from '../../runtime/batches/submission.ts'
import type { ValidatorApi } from './validator-api.ts'

/**
 * The methods that a signed request may call: none that waits for long, and none with a large
 * answer but a receipt.
 */
const SIGNABLE: ReadonlySet<string> = new Set<RpcMethod>([
  'shardnet_status',
  'shardnet_getNetwork',
  'shardnet_getAccount',
  'shardnet_getCell',
  'shardnet_getProof',
  'shardnet_getNewestHeader',
  'shardnet_getConfigurations',
  'shardnet_sendTransaction',
  'shardnet_getTransaction',
  'shardnet_getDeal',
  'shardnet_getEndpoints',
  'shardnet_findTag',
  'shardnet_watch',
])
/** The estimated milliseconds that Node spends on a forwarded call outside of the client's turn. */
const FORWARDING_MS = 0.5
/** The start of a validator's signed answer. */
const SIGNED_ANSWER = /^\{"jsonrpc":"2\.0","id":1,"result":\{"response":"/

/** The context of one client's call: the validator's API, the connection and the scheduler. */
export interface CommitteeCall {
  readonly api: ValidatorApi
  readonly client: ClientConnection
  /** The scheduler in which the work of a signed call waits for the client's turn. */
  readonly turns: FairScheduler
}

/**
 * Serves `shardnet_getEndpoints` and `shardnet_callSigned`, by which a client reaches all
 * validators through this one.
 */
export class CommitteeCalls {
  /** The address book, which is replaced when its file changes. */
  book: AddressBook
  readonly #sign: (digest: Uint8Array) => Uint8Array
  readonly #forwarder = new Forwarder()

  /**
   * Creates the handlers of the calls by which a client reaches other validators.
   * @param sign signs a digest with the validator's peer key.
   */
  constructor(book: AddressBook, sign: (digest: Uint8Array) => Uint8Array) {
    this.book = book
    this.#sign = sign
  }

  endpoints(api: ValidatorApi, asked: number): WrittenResult<'shardnet_getEndpoints'> {
    const { networkId, id, shards, validatorsPerShard } = api.identity
    const members = this.book.peers.filter((peer) => peer.shard === asked)
    const known = new Map(members.map((peer) => [peer.validator, rpcAddressOf(peer)]))
    const length = asked < shards ? validatorsPerShard : 0
    return {
      networkId,
      ...id,
      addresses: Array.from({ length }, (_, seat) => known.get(seat) ?? null),
      entryPoints: this.book.entryPoints.slice(0, ENTRY_POINTS_MAX),
      newestConfiguration: api.status().reconfiguration?.newest ?? 0,
      succession: api.succession(),
    }
  }

  /**
   * Handles `shardnet_callSigned`: answers a request for this validator and signs the answer, or
   * forwards a request for another.
   */
  async callSigned(
    params: ReadParams<'shardnet_callSigned'>,
    call: CommitteeCall,
    dispatch: RpcDispatch,
  ): Promise<RpcResult> {
    const { api, client, turns } = call
    if (!isSameSeat(params, api.identity.id)) return this.#forward(params, call)
    const { request } = params
    const { body } = await answerRpc(Buffer.from(request), limitSignedCalls, (method, inner) =>
      SIGNABLE.has(method) ? dispatch(method, inner) : Promise.resolve(NOT_SIGNABLE),
    )
    return turns.run(client, (): RpcResult => {
      if (!client.isOpen) return notForwarded(params)
      const response = body ?? ''
      const signature = hexOf(this.#sign(signedAnswerDigest(api.identity, request, response)))
      return { kind: 'ok', json: JSON.stringify({ response, signature }) }
    })
  }

  stop(): void {
    this.#forwarder.stop()
  }

  /**
   * Forwards a signed call to its validator. A call is forwarded at most once, so that a wrong
   * address book makes no loop.
   */
  async #forward(
    params: ReadParams<'shardnet_callSigned'>,
    { client, turns }: CommitteeCall,
  ): Promise<RpcResult> {
    const peer = params.forward
      ? this.book.peers.find((each) => isSameSeat(each, params))
      : undefined
    const address = peer === undefined ? null : rpcAddressOf(peer)
    if (address === null) return notForwarded(params)
    const call = {
      jsonrpc: '2.0',
      id: 1,
      method: 'shardnet_callSigned',
      params: { ...params, forward: false },
    }
    const body = await this.#forwarder.post(address, JSON.stringify(call), client.owner)
    const pass = (): RpcResult => {
      const json = body === null || !client.isOpen ? null : extractSignedAnswer(body.toString())
      return json === null ? notForwarded(params) : { kind: 'ok', json }
    }
    return turns.run(client, pass, FORWARDING_MS)
  }
}

function limitSignedCalls(calls: readonly unknown[]): number {
  const submits = (call: unknown) =>
    Reflect.get(Object(call), 'method') === 'shardnet_sendTransaction'
  return calls.every(submits) ? SIGNED_SUBMISSIONS_MAX : SIGNED_CALLS_MAX
}

const NOT_SIGNABLE: RpcResult = {
  kind: 'error',
  code: rpcErrorCode.methodNotFound,
  message: 'no such method in a signed request',
}

function notForwarded({ shard, validator }: Seat): RpcResult {
  const message = `validator ${validator} of shard ${shard} cannot be reached from here`
  return { kind: 'error', code: rpcErrorCode.notForwarded, message }
}

/**
 * Extracts the result from a validator's answer; null for any other text. The response is parsed as
 * one string, which bounds the memory used and keeps a batch well-formed.
 */
function extractSignedAnswer(text: string): string | null {
  const start = SIGNED_ANSWER.exec(text.slice(0, 64))?.[0].length
  const end = /","signature":"([0-9a-f]{128})"\}\}$/.exec(text.slice(-160))
  if (start === undefined || end === null) return null
  try {
    const response: unknown = JSON.parse(`"${text.slice(start, -end[0].length)}"`)
    return JSON.stringify({ response, signature: end[1] })
  } catch {
    // The response is not a single JSON string.
    return null
  }
}
