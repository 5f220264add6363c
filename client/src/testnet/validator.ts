import { type Hash, hexOf } from '@shardnet/protocol/primitives'
import type { ValidatorId } from '@shardnet/protocol/wire'
import {
  parseJsonOrUndefined,
  parseRpcResult,
  RpcCallError,
  type RpcCallOptions,
  type RpcClient,
} from '../rpc/rpc-client.ts'
import type { RpcMethod, RpcParams, RpcReply } from '../rpc/rpc-methods.ts'
import { isSignedAnswer } from '../trust.ts'
import { raceStaggered, withAbortGrace } from '../waiting.ts'
import type { Directory } from './directory.ts'
import { randomBytes } from './inputs.ts'

/**
 * The wait before a second URL of a validator is tried, while the first is new or is known to have
 * worked.
 */
const STAGGER_MS = { new: 500, known: 3_000 }
/** Maximum size of an answer. A watch can have 75 KB as text; a receipt holds a whole batch. */
const ANSWER_BYTES_MAX = { usual: 131_072, receipt: 8 * 1_048_576 }

type Call = { [M in RpcMethod]: readonly [method: M, params: RpcParams<M>] }[RpcMethod]
type Replies<Calls extends readonly Call[]> = { [I in keyof Calls]: RpcReply<Calls[I][0]> }

interface Route {
  readonly url: string
  readonly client: RpcClient
}

/**
 * The network id, address directory and RPC client factory that all `Validator` objects of one
 * network share.
 */
export interface Access {
  readonly networkId: Hash
  readonly directory: Directory
  readonly clientOf: (url: string) => RpcClient
}

/**
 * The client of one committee member, at whichever URL it can be reached. Every answer carries the
 * member's signature over its shard and a fresh request, so it counts once, and no proxy or other
 * validator can change it. While the validator sits in another shard, it counts as unreachable.
 */
export class Validator {
  readonly id: ValidatorId
  readonly peerKey: string
  /**
   * The time at which a send last gave up on this validator and moved on. Later sends try the
   * others first.
   */
  passedOverAtMs = 0
  /**
   * The time at which a poll that asked this validator first was last decided without its answer.
   * Later polls ask the others first.
   */
  outrunAtMs = 0
  readonly #shard: number
  readonly #access: Access
  /** The URL that gave the latest signed answer, with its client. */
  #route: Route | null = null

  constructor(id: ValidatorId, shard: number, peerKey: string, access: Access) {
    this.id = id
    this.#shard = shard
    this.peerKey = peerKey
    this.#access = access
  }

  /**
   * Calls one method, like {@link RpcClient.call}, and verifies the validator's signature on the
   * answer.
   */
  async call<M extends RpcMethod>(
    method: M,
    params: RpcParams<M>,
    { signal = new AbortController().signal }: RpcCallOptions = {},
  ): Promise<RpcReply<M>> {
    const [reply] = await this.askEach([[method, params]], signal)
    return reply?.() as RpcReply<M>
  }

  /**
   * Makes several calls in one request, under one signature.
   * @throws RpcCallError: `unreachable` without a signed answer, else the validator's error.
   */
  async ask<const Calls extends readonly Call[]>(
    calls: Calls,
    signal: AbortSignal,
  ): Promise<Replies<Calls>> {
    // Each was checked against the schema of its method.
    return (await this.askEach(calls, signal)).map((reply) => reply()) as Replies<Calls>
  }

  /**
   * Makes several calls in one request, of which each may fail by itself.
   * @returns for each call a function that returns its result, or throws its error.
   */
  async askEach(
    calls: readonly (readonly [RpcMethod, object])[],
    signal: AbortSignal,
  ): Promise<(() => unknown)[]> {
    const id = hexOf(randomBytes(16))
    const request = JSON.stringify(
      calls.map(([method, params]) => ({ jsonrpc: '2.0', id, method, params })),
    )
    const hasReceipt = calls.some(
      ([method, params]) =>
        method === 'shardnet_getTransaction' && Reflect.get(params, 'receipt') !== false,
    )
    const response = await this.#deliver(
      request,
      ANSWER_BYTES_MAX[hasReceipt ? 'receipt' : 'usual'],
      signal,
    )
    const answers = Object(parseJsonOrUndefined(response)) as Readonly<Record<number, unknown>>
    return calls.map(
      ([method], index) =>
        () =>
          parseRpcResult(this.#name, method, answers[index]),
    )
  }

  async #deliver(request: string, answerBytesMax: number, parent: AbortSignal): Promise<string> {
    const { networkId } = this.#access
    const routes = this.#listRoutes(this.#route)
    const staggerMs = STAGGER_MS[this.#route === null ? 'new' : 'known']
    try {
      return await raceStaggered(routes, { signal: parent, staggerMs }, async (route, signal) => {
        const params = { ...this.id, request }
        const answer = await withAbortGrace(signal, (late) =>
          route.client.call('shardnet_callSigned', params, { signal: late, answerBytesMax }),
        )
        const question = { networkId, shard: this.#shard, peerKey: this.peerKey, request }
        if (!(await isSignedAnswer(answer, question)))
          throw new RpcCallError(`an answer is not signed by ${this.#name}`, { kind: 'badAnswer' })
        this.#route = route
        return answer.response
      })
    } catch (cause) {
      if (!(cause instanceof AggregateError)) throw cause
      this.#route = null
      throw new RpcCallError(`${this.#name}: unreachable`, { kind: 'unreachable' }, { cause })
    }
  }

  /** Yields the known route, and looks for the others only if that fails or is slow. */
  *#listRoutes(known: Route | null): Generator<Route> {
    const { directory, clientOf } = this.#access
    if (known !== null) yield known
    for (const url of directory.listRoutes(this.id))
      if (url !== known?.url) yield { url, client: clientOf(url) }
  }

  get #name(): string {
    return `validator ${this.id.shard}/${this.id.validator}`
  }
}
