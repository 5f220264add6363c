/** JSON-RPC 2.0 with the errors and the tolerance of geth, on which Ethereum's tools rely. */
import type { EthAnswer } from './eth/index.ts'

/** Carries out the calls of one request. */
export interface RequestHost {
  /** Runs work in the client's turn. It skips the work if the client has gone. */
  inTurn(work: () => void): Promise<void>
  /** Runs work at once, and charges its time to the client. */
  charged<T>(work: () => T): T
  /** Never rejects. */
  call(method: string, params: unknown): Promise<EthAnswer>
}

type Id = string | number | null

const BATCH_CALLS_MAX = 1_000
/** The maximum length of the answer to one request, without the errors for what exceeds it. */
const ANSWER_BYTES_MAX = 16 * 2 ** 20
const CODE = { parse: -32_700, invalidRequest: -32_600, tooLarge: -32_003 }
const decoder = new TextDecoder()

/**
 * Answers a call or a batch; the result is null if no answer is due. The calls of a batch begin in
 * order, each in a turn of its own, and none waits for the result of another.
 */
export async function answerRequest(body: Uint8Array, host: RequestHost): Promise<string | null> {
  const answers: Promise<string | null>[] = []
  let [calls, isBatch, bytes] = [[] as readonly unknown[], false, 0]
  const answer = async (call: unknown): Promise<string | null> => {
    const { id, method, params, jsonrpc } = Object(call) as Record<string, unknown>
    if (jsonrpc !== '2.0' || typeof method !== 'string' || !(id === undefined || isId(id)))
      return errorText(isId(id) ? id : null, CODE.invalidRequest, 'invalid request')
    const outcome = bytes > ANSWER_BYTES_MAX ? null : await host.call(method, params)
    if (id === undefined) return null
    const text = outcome && host.charged(() => JSON.stringify({ jsonrpc, id, ...outcome }))
    bytes += text?.length ?? 0
    return bytes > ANSWER_BYTES_MAX ? errorText(id, CODE.tooLarge, 'response too large') : text
  }
  await host.inTurn(() => {
    const parsed = parseCalls(body)
    if (typeof parsed === 'string') return void answers.push(Promise.resolve(parsed))
    ;({ calls, isBatch } = parsed)
    answers.push(answer(calls[0]))
  })
  for (const call of calls.slice(1)) await host.inTurn(() => void answers.push(answer(call)))
  const text = (await Promise.all(answers)).filter((each) => each !== null).join(',')
  if (text === '') return null
  return isBatch ? `[${text}]` : text
}

/** The answer to a request whose id is unknown, or to the call with this id. */
export function errorText(id: Id, code: number, message: string): string {
  return JSON.stringify({ jsonrpc: '2.0', id, error: { code, message } })
}

/** The calls of a request, or the answer that refuses it as a whole. */
function parseCalls(body: Uint8Array): { calls: readonly unknown[]; isBatch: boolean } | string {
  let value: unknown
  try {
    value = JSON.parse(decoder.decode(body))
  } catch {
    return errorText(null, CODE.parse, 'parse error')
  }
  if (!Array.isArray(value)) return { calls: [value], isBatch: false }
  if (value.length === 0) return errorText(null, CODE.invalidRequest, 'empty batch')
  if (value.length <= BATCH_CALLS_MAX) return { calls: value, isBatch: true }
  const id: unknown = Reflect.get(Object(value[0]), 'id')
  return `[${errorText(isId(id) ? id : null, CODE.invalidRequest, 'batch too large')}]`
}

function isId(id: unknown): id is Id {
  return id === null || typeof id === 'string' || typeof id === 'number'
}
