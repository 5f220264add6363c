import * as z from 'zod'
import { hexOf } from '@shardnet/protocol/primitives'
import { runWithinLimits } from '../waiting.ts'
import {
  describeConnectionError,
  buildRequestHeaders,
  type HeaderValues,
  createRedactor,
  parseRetryAfterMs,
} from './http.ts'
import { rpcMethods, type RpcMethod, type RpcParams, type RpcReply } from './rpc-methods.ts'

/** The kind and details of a JSON-RPC call's failure. */
export type RpcFailure =
  /**
   * The validator answered with a JSON-RPC error; `data` has its details, for instance `{code:
   * 'BAD_SIGNATURE'}`.
   */
  | {
      readonly kind: 'rpc'
      readonly code: number
      readonly data: unknown
      readonly retryAfterMs: number | null
    }
  | { readonly kind: 'http'; readonly status: number; readonly retryAfterMs: number | null }
  | { readonly kind: 'unreachable' }
  | { readonly kind: 'timeout' }
  | { readonly kind: 'badAnswer' }

/**
 * The error of a failed JSON-RPC call. `failure` says whether the validator or the transport
 * failed.
 */
export class RpcCallError extends Error {
  override readonly name = 'RpcCallError'
  readonly failure: RpcFailure

  constructor(message: string, failure: RpcFailure, options?: ErrorOptions) {
    super(message, options)
    this.failure = failure
  }
}

/**
 * Returns null for an {@link RpcCallError}, and rethrows any other error. Use it as the `catch`
 * handler of a call.
 */
export function nullIfCallFailed(error: unknown): null {
  if (error instanceof RpcCallError) return null
  throw error
}

/** Options of one JSON-RPC call. An abort by `signal` rejects with its `AbortError`. */
export interface RpcCallOptions {
  readonly signal?: AbortSignal
  readonly timeoutMs?: number
  /**
   * Maximum size of a JSON-RPC call's answer; 32 MiB by default. A longer one fails as `badAnswer`.
   */
  readonly answerBytesMax?: number
}

/** Defaults for all calls of a client; `timeoutMs` is 10 s unless given. */
export interface RpcClientOptions {
  readonly timeoutMs?: number
  /** The `fetch` function to use instead of the global one. */
  readonly fetch?: typeof fetch | undefined
  /** Headers for every request, such as a proxy's token. No error shows their values. */
  readonly headers?: HeaderValues | undefined
}

const TIMEOUT_MS = 10_000
/** The error code for an unknown method (JSON-RPC 2.0, section 5.1). */
const METHOD_NOT_FOUND = -32_601
/** The delay that is assumed when a response has status 429 and no `Retry-After` header. */
const DEFAULT_RETRY_AFTER_MS = 1_000
/** The default maximum size of an answer: four times a validator's buffer for one client. */
const ANSWER_BYTES_MAX = 32 * 1_048_576
const Response = z.object({
  jsonrpc: z.literal('2.0'),
  result: z.unknown().optional(),
  error: z
    .object({ code: z.number(), message: z.string(), data: z.unknown().optional() })
    .optional(),
})

/**
 * JSON-RPC 2.0 client of one validator (docs/reference/rpc.md). It checks the shape of every
 * answer, not its truth: see `connect` for that. Calls throw {@link RpcCallError}.
 * @example
 * const client = new RpcClient('127.0.0.1:8545')
 * const block = await client.call('shardnet_getBlock', { height: 5 })
 */
export class RpcClient {
  readonly #url: string
  /**
   * The origin of a validator's URL, which errors show because the rest of the URL may be secret.
   */
  readonly #name: string
  readonly #headers: HeaderValues
  /** Removes secrets from an error message, in which a proxy may repeat the URL or a header. */
  readonly #redact: (text: string) => string
  readonly #timeoutMs: number
  readonly #fetch: typeof fetch | undefined
  #nextId = 1

  /**
   * Creates a client for an http or https URL, or for the `host:port` of a validator's HTTP port.
   * A user in the URL is sent as basic authentication.
   */
  constructor(url: string, options: RpcClientOptions = {}) {
    // An invalid URL fails each call, like a host name that does not resolve.
    const parsed = parseHttpUrl(url)
    this.#url = parsed === null ? url : `${parsed.origin}${parsed.pathname}${parsed.search}`
    this.#name = parsed?.origin ?? 'an invalid URL'
    this.#headers = parsed === null ? {} : buildRequestHeaders(parsed, options.headers)
    this.#redact = (text) => (parsed === null ? text : createRedactor(parsed, this.#headers)(text))
    this.#timeoutMs = options.timeoutMs ?? TIMEOUT_MS
    this.#fetch = options.fetch
  }

  /** Calls `shardnet_status`. */
  status(options?: RpcCallOptions): Promise<RpcReply<'shardnet_status'>> {
    return this.call('shardnet_status', {}, options)
  }

  /** Calls `shardnet_getAccount`; `address` is 64 hexadecimal digits. */
  account(address: string, options?: RpcCallOptions): Promise<RpcReply<'shardnet_getAccount'>> {
    return this.call('shardnet_getAccount', { address }, options)
  }

  /**
   * Submits a signed transaction. Resolves when the validator has it on disk, which is not yet a
   * commit.
   */
  sendTransaction(
    transaction: Uint8Array,
    options?: RpcCallOptions,
  ): Promise<RpcReply<'shardnet_sendTransaction'>> {
    const params = { transaction: hexOf(transaction) }
    return this.call('shardnet_sendTransaction', params, options)
  }

  /**
   * Calls a method of `rpc-methods.ts`. Unknown fields are removed from the result.
   * @throws RpcCallError if the call fails, or the result does not match the method's schema.
   */
  async call<M extends RpcMethod>(
    method: M,
    params: RpcParams<M>,
    options: RpcCallOptions = {},
  ): Promise<RpcReply<M>> {
    const body = JSON.stringify({ jsonrpc: '2.0', id: this.#nextId++, method, params })
    const init = {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...this.#headers },
      body,
    }
    const { response, text } = await this.#exchange(this.#url, init, options)
    const { status, headers } = response
    const json = parseJsonOrUndefined(text)
    const retryAfterMs = parseRetryAfterMs(headers.get('retry-after'))
    if (status !== 200 && !Response.safeParse(json).success)
      throw new RpcCallError(`${this.#name}: HTTP ${status}`, {
        kind: 'http',
        status,
        retryAfterMs,
      })
    const waitMs = retryAfterMs ?? (status === 429 ? DEFAULT_RETRY_AFTER_MS : null)
    return parseRpcResult(this.#name, method, json, { retryAfterMs: waitMs, redact: this.#redact })
  }

  /**
   * Fetches a validator's `/metrics`, `/livez` or `/readyz` by HTTP GET; `ok` is true for a status
   * of 2xx.
   */
  async get(
    path: '/metrics' | '/livez' | '/readyz',
    options: RpcCallOptions = {},
  ): Promise<{ ok: boolean; text: string }> {
    const url = appendUrlPath(this.#url, path)
    const init = { method: 'GET', headers: this.#headers }
    const { response, text } = await this.#exchange(url, init, options)
    return { ok: response.ok, text }
  }

  /** Makes one HTTP request. An abort by the caller is thrown unchanged. */
  #exchange(url: string, init: RequestInit, options: RpcCallOptions) {
    const { timeoutMs = this.#timeoutMs, answerBytesMax = ANSWER_BYTES_MAX } = options
    return runWithinLimits({ signal: options.signal, timeoutMs }, async (signal) => {
      try {
        // A redirection would let a validator send us to any resource.
        const response = await (this.#fetch ?? fetch)(url, { ...init, signal, redirect: 'manual' })
        return { response, text: await readBoundedText(response, answerBytesMax) }
      } catch (cause) {
        const isTimeout =
          signal.reason instanceof DOMException && signal.reason.name === 'TimeoutError'
        if (!isTimeout) signal.throwIfAborted()
        const problem = describeConnectionError(cause)
        const why = problem === null ? 'unreachable' : `unreachable (${problem})`
        const message = `${this.#name}: ${isTimeout ? 'no answer in time' : why}`
        throw new RpcCallError(message, { kind: isTimeout ? 'timeout' : 'unreachable' }, { cause })
      }
    })
  }
}

/** Builds the URL of a path such as `/metrics` from a validator's URL or `host:port`. */
export function appendUrlPath(address: string, path: string): string {
  const url = parseHttpUrl(address) ?? new URL(`http://${address}`)
  url.pathname = url.pathname.replace(/\/?$/, path)
  return url.href
}

/**
 * Normalizes `host:port`, or an http or https URL without credentials, to a URL. Returns null for
 * any other text.
 */
export function normalizeRpcUrl(text: string): string | null {
  const url = parseHttpUrl(text)
  return url?.username === '' && url.password === '' ? url.href : null
}

/** Parses `host:port`, or an http or https URL. Returns null for any other text. */
export function parseHttpUrl(text: string): URL | null {
  const whole = /^[^/]+:\d+(?:\/|$)/.test(text) ? `http://${text}` : text
  return /^https?:\/\//i.test(whole) && URL.canParse(whole) ? new URL(whole) : null
}

/**
 * The HTTP details that complete a JSON-RPC error: the retry delay, and the function that hides
 * secrets.
 */
export interface Transport {
  readonly retryAfterMs: number | null
  readonly redact: (text: string) => string
}

/**
 * Validates one JSON-RPC response and returns its result. `source` names the sender in errors.
 * @throws RpcCallError for an error response, or a result that does not match the method's schema.
 */
export function parseRpcResult<M extends RpcMethod>(
  source: string,
  method: M,
  json: unknown,
  { retryAfterMs, redact }: Transport = { retryAfterMs: null, redact: (text) => text },
): RpcReply<M> {
  const { data: response } = Response.safeParse(json)
  if (response?.error !== undefined) {
    const { code, message, data } = response.error
    throw new RpcCallError(`${source}: ${redact(message)}`, {
      kind: 'rpc',
      code,
      data,
      retryAfterMs,
    })
  }
  const parsed = rpcMethods[method].result.safeParse(response?.result)
  if (parsed.success) return parsed.data
  const message = `${source}: the answer to ${method} has an unexpected format`
  throw new RpcCallError(message, { kind: 'badAnswer' }, { cause: parsed.error })
}

/** Whether a call failed because the server does not know its method. */
export function isMethodNotFound(error: unknown): boolean {
  const failure = error instanceof RpcCallError ? error.failure : null
  return failure?.kind === 'rpc' && failure.code === METHOD_NOT_FOUND
}

/** Returns the `data.code` of a validator's error, such as `NONCE_TAKEN`; null if it has none. */
export function extractRpcErrorCode({ failure }: RpcCallError): string | null {
  const code: unknown = failure.kind === 'rpc' ? Reflect.get(Object(failure.data), 'code') : null
  return typeof code === 'string' ? code : null
}

/**
 * Reads an HTTP response's body as text. Returns an empty text if it exceeds a given number of
 * bytes.
 */
async function readBoundedText({ body }: globalThis.Response, bytesMax: number): Promise<string> {
  // Not every browser can iterate over a stream.
  const reader: ReadableStreamDefaultReader<Uint8Array> | undefined = body?.getReader()
  const decoder = new TextDecoder()
  let text = ''
  let bytes = 0
  for (let part = await reader?.read(); part?.done === false; part = await reader?.read()) {
    bytes += part.value.length
    if (bytes > bytesMax) {
      await reader?.cancel()
      return ''
    }
    text += decoder.decode(part.value, { stream: true })
  }
  return text
}

/** Parses JSON text; returns undefined if it is not JSON. */
export function parseJsonOrUndefined(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
