import { z } from 'zod'
import { convertZodIssues } from '../../config/problems.ts'
import type { Json } from '../common/json.ts'
import { parseRpcRequestJson, REQUEST_DEPTH_MAX, REQUEST_VALUES_MAX } from './request-json.ts'

/** Codes of JSON-RPC 2.0 and, from -32001 on, ours. */
export const rpcErrorCode = {
  parse: -32_700,
  invalidRequest: -32_600,
  methodNotFound: -32_601,
  invalidParams: -32_602,
  internal: -32_603,
  /** The admission queue refused the transaction; `data.code` has the reason. */
  refused: -32_001,
  /** A queue is full; `data.retryAfterMs` says when to come back. Over HTTP also status 429. */
  busy: -32_005,
  /** The transaction was accepted, but did not become durable in time. It still may. */
  notAcknowledged: -32_006,
  /** The validator is fetching the state; another one can answer. */
  joining: -32_007,
  /** Only another shard can answer; `data.shard` names it. */
  wrongShard: -32_008,
  /** The heights in question are no longer here; `data.lowestHeight` is the first that is. */
  pruned: -32_009,
  /** A signed call is for another validator, which did not answer or has no address here. */
  notForwarded: -32_010,
  /** The RPC node's index lacks the transaction; `data` says what the index covers. */
  notIndexed: -32_011,
} as const

export type RpcErrorCode = (typeof rpcErrorCode)[keyof typeof rpcErrorCode]

/** The outcome of one JSON-RPC call: a result or an error. */
export type RpcResult =
  /**
   * A successful JSON-RPC call's result as JSON text, so that the handler decides when to spend the
   * time on encoding it.
   */
  | { readonly kind: 'ok'; readonly json: string }
  | {
      readonly kind: 'error'
      readonly code: RpcErrorCode
      readonly message: string
      readonly data?: Json
    }

/**
 * Carries out one call that is a valid JSON-RPC request. Never rejects for anything that a client
 * can cause.
 */
export type RpcDispatch = (method: string, params: unknown) => Promise<RpcResult>

/** The reply to one body, as JSON text: null when it held nothing but notifications. */
export interface RpcReply {
  readonly body: string | null
  /** The longest wait that a call was told because a queue was full; null if none was. */
  readonly retryAfterMs: number | null
}

const RequestObject = z.strictObject({
  jsonrpc: z.literal('2.0'),
  method: z.string().min(1).max(128),
  params: z.unknown().optional(),
  id: z.union([z.string().max(256), z.number(), z.null()]).optional(),
})

/**
 * The responses collected so far for each unfinished batch of one connection. They stay in memory
 * until the batch's slowest call ends, so the connection counts them towards its buffer limit, and
 * discards them when it closes.
 */
export type UnfinishedBatches = Set<(string | null)[]>

/**
 * Answers the bytes of one request or batch as JSON-RPC 2.0 says.
 * @param limit the maximum number of calls, which may depend on what they are.
 */
export async function answerRpc(
  bytes: Uint8Array,
  limit: number | ((calls: readonly unknown[]) => number),
  dispatch: RpcDispatch,
  unfinished: UnfinishedBatches = new Set(),
): Promise<RpcReply> {
  const parsed = parseRpcRequestJson(bytes)
  if (parsed.kind === 'malformed')
    return plainReply(formatFailure(null, rpcErrorCode.parse, 'the body is not JSON in UTF-8'))
  if (parsed.kind === 'excessive') {
    const bounds = `at most ${REQUEST_DEPTH_MAX} levels and ${REQUEST_VALUES_MAX} values`
    return plainReply(
      formatFailure(null, rpcErrorCode.invalidRequest, `no request is that large: ${bounds}`),
    )
  }
  const calls: readonly unknown[] = Array.isArray(parsed.value) ? parsed.value : [parsed.value]
  if (calls.length === 0)
    return plainReply(formatFailure(null, rpcErrorCode.invalidRequest, 'an empty batch'))
  const callsMax = typeof limit === 'number' ? limit : limit(calls)
  if (calls.length > callsMax) {
    const reason = `a batch of ${calls.length} calls, at most ${callsMax}`
    return plainReply(formatFailure(null, rpcErrorCode.invalidRequest, reason))
  }
  const responses: (string | null)[] = calls.map(() => null)
  const waitsMs: number[] = []
  const answer = async (call: unknown, at: number) => {
    const { response, retryAfterMs } = await answerOne(call, dispatch)
    if (unfinished.has(responses)) responses[at] = response
    if (retryAfterMs !== null) waitsMs.push(retryAfterMs)
  }
  unfinished.add(responses)
  await Promise.all(calls.map(answer)).finally(() => unfinished.delete(responses))
  const retryAfterMs = waitsMs.length === 0 ? null : Math.max(...waitsMs)
  const text = responses.filter((response) => response !== null).join(',')
  if (text === '') return { body: null, retryAfterMs }
  return { body: Array.isArray(parsed.value) ? `[${text}]` : text, retryAfterMs }
}

interface Answer {
  readonly response: string | null
  readonly retryAfterMs: number | null
}

async function answerOne(call: unknown, dispatch: RpcDispatch): Promise<Answer> {
  const request = RequestObject.safeParse(call)
  if (!request.success) {
    const data = {
      problems: convertZodIssues(request.error, call).map((problem) => ({ ...problem })),
    }
    const message = 'not a JSON-RPC 2.0 request'
    const response = formatFailure(readRequestId(call), rpcErrorCode.invalidRequest, message, data)
    return { response, retryAfterMs: null }
  }
  const { method, params, id } = request.data
  const result = await dispatch(method, params)
  const retryAfterMs = readRetryAfterMs(result)
  // A call without an id is a notification: carried out, never answered.
  if (id === undefined) return { response: null, retryAfterMs }
  const response =
    result.kind === 'ok'
      ? `{"jsonrpc":"2.0","id":${JSON.stringify(id)},"result":${result.json}}`
      : formatFailure(id, result.code, result.message, result.data)
  return { response, retryAfterMs }
}

function readRetryAfterMs(result: RpcResult): number | null {
  if (result.kind === 'ok' || result.code !== rpcErrorCode.busy) return null
  const data = z.object({ retryAfterMs: z.number() }).safeParse(result.data)
  return data.success ? data.data.retryAfterMs : 1000
}

function readRequestId(call: unknown): string | number | null {
  const parsed = z.object({ id: z.union([z.string().max(256), z.number()]) }).safeParse(call)
  return parsed.success ? parsed.data.id : null
}

function plainReply(body: string): RpcReply {
  return { body, retryAfterMs: null }
}

function formatFailure(
  id: string | number | null,
  code: RpcErrorCode,
  message: string,
  data?: Json,
): string {
  return JSON.stringify({ jsonrpc: '2.0', id, error: { code, message, data } })
}
