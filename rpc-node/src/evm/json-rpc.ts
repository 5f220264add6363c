/** Parses and answers JSON-RPC 2.0 calls and batches. It is modelled on geth, as tools expect. */
import { isJsonWithin } from '@shardnet/node/rpc'
import type { Budget } from './budget.ts'
import { EncodedList, errorCode } from './eth/answers.ts'
import type { EthAnswer } from './eth/index.ts'

/** The host that schedules and executes the calls of one JSON-RPC request. */
export interface RequestHost {
  /** The client's IP address. */
  readonly client: string
  /**
   * The memory budget, in bytes, for the answers that all clients' unfinished JSON-RPC batches
   * hold.
   */
  readonly answerMemory: Budget
  /** Runs work in the client's turn. It skips the work if the client has gone. */
  inTurn(work: () => void): Promise<void>
  /** Runs work at once, and charges its time to the client. */
  charged<T>(work: () => T): T
  /** Carries out one call. It never rejects. */
  call(method: string, params: unknown): Promise<EthAnswer>
}

/**
 * The id of a JSON-RPC call. An object is the result of `JSON.rawJSON`: a number that is written as
 * it was read.
 */
type Id = string | number | object | null

/** The global `JSON`, typed with the parts of ES2026 that Node has and the types of ES2025 lack. */
const json = JSON as unknown as {
  parse(
    text: string,
    revive: (key: string, value: unknown, at: { source: string }) => unknown,
  ): unknown
  rawJSON(text: string): object
  isRawJSON(value: unknown): boolean
}

const BATCH_CALLS_MAX = 1_000
/**
 * The maximum number of JSON values in a request. Parsing cannot be interrupted, and takes up to
 * half a microsecond for each.
 */
const VALUES_MAX = 65_536
/**
 * The maximum length of the answer to one request, not counting the errors that replace responses
 * beyond it.
 */
const ANSWER_BYTES_MAX = 16 * 2 ** 20
/** An answer of up to this length is about as small as the error that would replace it. */
const SMALL_ANSWER_BYTES = 256
/**
 * Matches a field's number that a double may not reproduce as it was written, such as 1.0 or 2^53 +
 * 1.
 */
const INEXACT_NUMBER = /:\s*(?:-0|-?\d+[.eE]|-?\d{16})/
const decoder = new TextDecoder()

/**
 * Answers a call or a batch; the result is null if no answer is due. The calls of a batch begin in
 * order, each in a turn of its own, and none waits for the result of another.
 */
export async function answerJsonRpcRequest(
  body: Uint8Array,
  host: RequestHost,
): Promise<string | null> {
  const answers: Promise<string | null>[] = []
  const { client, answerMemory } = host
  let calls = [] as readonly unknown[]
  let isBatch = false
  let bytes = 0
  let heldBytes = 0
  const answer = async (call: unknown): Promise<string | null> => {
    const { id, method, params, jsonrpc } = Object(call) as Record<string, unknown>
    if (jsonrpc !== '2.0' || typeof method !== 'string' || !(id === undefined || isId(id)))
      return formatErrorResponse(isId(id) ? id : null, errorCode.invalidRequest, 'invalid request')
    const outcome = bytes > ANSWER_BYTES_MAX ? null : await host.call(method, params)
    if (id === undefined) return null
    const text = outcome && host.charged(() => formatResponse(id, outcome))
    bytes += text?.length ?? 0
    if (text === null || bytes > ANSWER_BYTES_MAX)
      return formatErrorResponse(id, errorCode.tooLarge, 'response too large')
    if (!isBatch || text.length <= SMALL_ANSWER_BYTES) return text
    if (!answerMemory.hasRoom(client, text.length))
      return formatErrorResponse(
        id,
        errorCode.limitExceeded,
        'too many large batches are under way',
      )
    answerMemory.take(client, text.length)
    heldBytes += text.length
    return text
  }
  await host.inTurn(() => {
    const parsed = parseCalls(body)
    if (typeof parsed === 'string') return void answers.push(Promise.resolve(parsed))
    ;({ calls, isBatch } = parsed)
    answers.push(answer(calls[0]))
  })
  for (const call of calls.slice(1)) await host.inTurn(() => void answers.push(answer(call)))
  const text = (await Promise.all(answers)).filter((each) => each !== null).join(',')
  answerMemory.take(client, -heldBytes)
  if (text === '') return null
  return isBatch ? `[${text}]` : text
}

function formatResponse(id: Id, outcome: EthAnswer): string {
  if ('result' in outcome && outcome.result instanceof EncodedList)
    return `{"jsonrpc":"2.0","id":${JSON.stringify(id)},"result":${outcome.result.text}}`
  return JSON.stringify({ jsonrpc: '2.0', id, ...outcome })
}

/** Formats a JSON-RPC error response. `id` is null if the call's id is unknown. */
export function formatErrorResponse(id: Id, code: number, message: string): string {
  return JSON.stringify({ jsonrpc: '2.0', id, error: { code, message } })
}

/** Parses a request into its calls, or returns the error response that refuses it as a whole. */
function parseCalls(body: Uint8Array): { calls: readonly unknown[]; isBatch: boolean } | string {
  if (!isJsonWithin(body, Infinity, VALUES_MAX))
    return formatErrorResponse(
      null,
      errorCode.invalidRequest,
      `more than ${VALUES_MAX} JSON values`,
    )
  let value: unknown
  try {
    value = parseKeepingIds(decoder.decode(body))
  } catch {
    return formatErrorResponse(null, errorCode.parse, 'parse error')
  }
  if (!Array.isArray(value)) return { calls: [value], isBatch: false }
  if (value.length === 0) return formatErrorResponse(null, errorCode.invalidRequest, 'empty batch')
  if (value.length <= BATCH_CALLS_MAX) return { calls: value, isBatch: true }
  const id: unknown = Reflect.get(Object(value[0]), 'id')
  return `[${formatErrorResponse(isId(id) ? id : null, errorCode.invalidRequest, 'batch too large')}]`
}

/**
 * Parses JSON and keeps numeric ids exactly as written. A reviver makes parsing several times
 * slower, so only a text that may need it gets one.
 */
function parseKeepingIds(text: string): unknown {
  if (!INEXACT_NUMBER.test(text)) return JSON.parse(text)
  return json.parse(text, (key, value, { source }) =>
    key === 'id' && typeof value === 'number' ? json.rawJSON(source) : value,
  )
}

function isId(id: unknown): id is Id {
  return id === null || typeof id === 'string' || typeof id === 'number' || json.isRawJSON(id)
}
