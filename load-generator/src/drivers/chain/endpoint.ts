import {
  describeConnectionError,
  buildRequestHeaders,
  type HeaderValues,
  createRedactor,
  parseRetryAfterMs,
} from '@shardnet/client/rpc'
import http from 'node:http'
import https from 'node:https'
import { setTimeout as delay } from 'node:timers/promises'
import { urlToHttpOptions } from 'node:url'
import type { z } from 'zod'
import manifest from '../../../package.json' with { type: 'json' }
import { formatMs } from '../../result/number-text.ts'
import type { EndpointLimit } from '../../result/chain-shape.ts'
import { type Outcomes, interpretBatchResponse, type Reply, type Response } from './response.ts'
import { formatEndpointUrl } from '../../workload/profiles/chain-spec.ts'
import { Throttle, type Use } from './throttle.ts'

/** One JSON-RPC call. */
export type Call = readonly [method: string, params: unknown]

/**
 * The limit on concurrent requests with transactions to one endpoint. It is `near` for each `perMs`
 * of the quickest round trip, so that distance does not cap the rate.
 */
const SENDS_MAX = { near: 16, perMs: 25, far: 256 }
/** The longest wait for a rate limit while nothing is served. Per-minute quotas end within it. */
export const LIMIT_WAIT_MS = 90_000
const READS_MAX = 8
/** The maximum number of consecutive retries of failed RPC calls, and their maximum duration. */
const REPEATS = { max: 5, ms: 5_000 }
/** Matches the errors by which a proxy says that it got no answer from its node. */
const PROXY_WORDS = /timed? ?out|bad gateway|upstream|try again/i
const ANSWER_MS = 10_000
const ANSWER_BYTES_MAX = 256 * 2 ** 20
const TEXT_LENGTH_MAX = 200
/** Status 503 counts as a rate limit at first, and as a dead node once it has lasted this long. */
const UNAVAILABLE_MS = 3_000
/** The minimum time between equal reads under a rate limit, which saves quota for sends. */
const LIMITED_POLL_MS = 250
/** Sends are queued this long before a pause ends, so that reads do not use up the quota first. */
const PAUSE_AHEAD_MS = 100
const RESET = 'connection reset'
/** A call that changes nothing. A node that lacks the method answers it all the same. */
const PROBE = '{"jsonrpc":"2.0","id":0,"method":"web3_clientVersion","params":[]}'

/**
 * The error for an RPC call without a usable result. Its message has no secret and may be shown.
 */
export class RpcError extends Error {
  override readonly name = 'RpcError'
  /**
   * The cause: the node did not answer (`silent`), returned an error (`refused`), broke the
   * protocol (`malformed`), denied access (`denied`), or applied a rate limit for longer than a
   * call waits (`limited`).
   */
  readonly code: 'silent' | 'refused' | 'malformed' | 'denied' | 'limited'

  constructor(code: RpcError['code'], message: string) {
    super(message)
    this.code = code
  }
}

/**
 * A handler for `catch`: returns an {@link RpcError} as the value, and rethrows any other error.
 */
export function catchRpcError(error: unknown): RpcError {
  if (error instanceof RpcError) return error
  throw error
}

/** The options of an {@link Endpoint}. */
export interface EndpointOptions {
  readonly name?: string | undefined
  readonly headers?: HeaderValues
  /** Receives a warning when the endpoint first applies a rate limit. */
  readonly say?: (text: string) => void
}

/**
 * JSON-RPC 2.0 over HTTP to one node, within its limits. Headers, and user, password, path and
 * query of its URL may be secrets, and are in no message. Reads have connections of their own,
 * so that they never wait behind sends.
 */
export class Endpoint {
  /** An endpoint's name in messages: that of `formatEndpointUrl`, unless options give another. */
  readonly name: string
  /**
   * An abort signal for an endpoint's RPC calls. Once it is aborted, they throw its reason instead
   * of waiting or being sent.
   */
  signal: AbortSignal | undefined
  readonly #url: string
  readonly #open: (agent: http.Agent) => http.ClientRequest
  readonly #redact: (text: string) => string
  readonly #agents: Readonly<Record<Use, http.Agent>>
  readonly #throttle: Throttle
  #say: EndpointOptions['say']
  #answeredMs = performance.now()
  #lastRead = { text: '', atMs: 0 }
  #quickestSendMs: number | null = null
  #isClosed = false

  /**
   * Creates the JSON-RPC client of one node.
   * @param callsMax the largest batch. Batches are smaller for a while after a refusal.
   */
  constructor(url: URL, callsMax: number, options: EndpointOptions = {}) {
    const { Agent, request } = url.protocol === 'https:' ? https : http
    const agent = (maxSockets: number) => new Agent({ keepAlive: true, maxSockets })
    this.name = options.name ?? formatEndpointUrl(url)
    this.#url = url.href.replace(/\/$/, '')
    // Parsed once, since that is a large part of the cost of a request.
    const { hostname, port, path } = urlToHttpOptions(url)
    const own = buildRequestHeaders(url, options.headers)
    const agentName = `shardnet/${manifest.version}`
    const headers = { 'content-type': 'application/json', 'user-agent': agentName, ...own }
    this.#open = (pool) => request({ method: 'POST', hostname, port, path, headers, agent: pool })
    const redact = createRedactor(url, own)
    const shown = formatEndpointUrl(url).replace(/^\w+:\/\/|:\d+$/g, '')
    this.#redact = (text) => redact(text).replaceAll(url.hostname, shown)
    this.#agents = { read: agent(READS_MAX), send: agent(SENDS_MAX.far) }
    this.#throttle = new Throttle(callsMax)
    this.#say = options.say
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  get callsMax(): number {
    return this.#throttle.callsMax(performance.now())
  }

  /**
   * The number of send requests that may run at once. It is 0 during a pause, and 1 under a rate
   * limit, so that transactions gather in few requests.
   */
  get sendsMax(): number {
    const nowMs = performance.now()
    if (this.#throttle.pauseMs('send', nowMs) > PAUSE_AHEAD_MS) return 0
    if (this.#throttle.isLimiting('send', nowMs)) return 1
    const factor = Math.max(1, (this.#quickestSendMs ?? 0) / SENDS_MAX.perMs)
    return Math.min(SENDS_MAX.far, Math.round(factor * SENDS_MAX.near))
  }

  /** The message of a rate limit that is holding reads back; null if there is none. */
  get readLimit(): string | null {
    return this.#throttle.pauseMs('read', performance.now() - LIMITED_POLL_MS) > 0
      ? this.#throttle.words
      : null
  }

  /**
   * Returns the rate and batch limits that an endpoint has applied since the last call; null if
   * there were none.
   */
  takeLimit(): EndpointLimit | null {
    const met = this.#throttle.take(performance.now())
    return met && { endpoint: this.name, ...met }
  }

  /** Calls a method, and waits out limits. @throws {RpcError} */
  async read<Result>(shape: z.ZodType<Result>, ...call: Call): Promise<Result> {
    const text = JSON.stringify(call)
    const last = this.#lastRead
    if (text === last.text && this.#throttle.isLimiting('read', performance.now()))
      await delay(Math.max(0, last.atMs + LIMITED_POLL_MS - performance.now()))
    this.#lastRead = { text, atMs: performance.now() }
    const [result] = await this.readAll(shape, call[0], [call[1]])
    return result as Result
  }

  /**
   * Calls one method once for each item of `params`, in batches, and waits out limits. Once a call
   * has succeeded, those that fail are repeated, so that a long list survives transient errors.
   * @throws {RpcError}
   */
  async readAll<Result>(
    shape: z.ZodType<Result>,
    method: string,
    params: readonly unknown[],
  ): Promise<Result[]> {
    const results: Result[] = []
    let open = [...params.keys()]
    for (let servedMs = performance.now(), failures = 0; open.length > 0;) {
      const part = open.slice(0, this.callsMax)
      const calls = part.map((index): Call => [method, params[index]])
      const outcomes = await this.#request(calls, 'read', servedMs).catch(catchRpcError)
      const errors = outcomes instanceof RpcError ? [outcomes] : []
      const again = part.filter((index, place) => {
        const outcome = outcomes instanceof RpcError ? undefined : outcomes[place]
        if (outcome === undefined || 'kind' in outcome) return true
        const read = parseReply(shape, method, outcome)
        if (read instanceof RpcError) errors.push(read)
        else results[index] = read
        return read instanceof RpcError
      })
      open = [...again, ...open.slice(part.length)]
      if (again.length < part.length) {
        servedMs = performance.now()
        failures = 0
      } else if (errors[0] !== undefined) {
        const isOver = ++failures > REPEATS.max || performance.now() - servedMs > REPEATS.ms
        if (isOver || open.length === params.length) throw errors[0]
      }
    }
    return results
  }

  /**
   * Sends each call at most once, in order, and stops after a request that met a limit. The caller
   * repeats the remaining calls, since it alone knows the meaning of a second answer.
   * @throws {RpcError}
   */
  async send(calls: readonly Call[]): Promise<Outcomes> {
    const outcomes: Outcomes[number][] = []
    while (outcomes.length < calls.length) {
      const part = calls.slice(outcomes.length, outcomes.length + this.callsMax)
      outcomes.push(...(await this.#request(part, 'send', performance.now())))
      const limit = outcomes.slice(-part.length).find((each) => 'kind' in each)
      if (limit !== undefined) return calls.map((_, index) => outcomes[index] ?? limit)
    }
    return outcomes
  }

  /** The URL with its secrets, for a user's driver, which makes its own requests. */
  revealUrl(): string {
    return this.#url
  }

  /** Makes a node's text safe to show: short, printable, and without secrets. */
  printable(text: string): string {
    return this.#redact(text)
      .slice(0, TEXT_LENGTH_MAX)
      .replaceAll(/\p{C}+/gu, ' ')
  }

  close(): void {
    this.#isClosed = true
    for (const agent of Object.values(this.#agents)) agent.destroy()
  }

  /**
   * Makes one HTTP request, after any pause for a rate limit.
   * @param sinceMs when the caller began to wait, which counts against `LIMIT_WAIT_MS`.
   */
  async #request(calls: readonly Call[], use: Use, sinceMs: number): Promise<Outcomes> {
    const throttle = this.#throttle
    for (let ms; !this.#isClosed && (ms = throttle.pauseMs(use, performance.now())) > 0;) {
      const waitedMs = performance.now() - sinceMs
      if (waitedMs + ms > LIMIT_WAIT_MS) {
        const wait = ms > waitedMs ? `it asks to wait ${formatMs(ms)}` : `for ${formatMs(waitedMs)}`
        throw new RpcError('limited', `${throttle.words}; ${wait}`)
      }
      await delay(Math.min(ms, PAUSE_AHEAD_MS))
      this.signal?.throwIfAborted()
    }
    this.signal?.throwIfAborted()
    const leftMs = performance.now()
    const outcomes = await this.#exchange(calls, use)
    if (use === 'send')
      this.#quickestSendMs = Math.min(this.#quickestSendMs ?? Infinity, performance.now() - leftMs)
    const limits = outcomes.filter((each) => 'kind' in each)
    const limit = limits.find(({ kind }) => kind === 'rate') ?? limits[0] ?? null
    const method = calls[0]?.[0] ?? ''
    const served = calls.length - limits.length
    throttle.onAnswer({ use, method, calls: calls.length, served }, limit, performance.now())
    if (limit?.kind === 'rate') {
      this.#say?.(`Warning: ${this.name} limits requests (${limit.words}), so they wait.`)
      this.#say = undefined
    }
    return outcomes
  }

  async #exchange(calls: readonly Call[], use: Use): Promise<Outcomes> {
    const batch = calls.map(([method, params], id) => ({ jsonrpc: '2.0', id, method, params }))
    const body = JSON.stringify(batch.length === 1 ? batch[0] : batch)
    const response = await this.#post(body, use).catch(catchRpcError)
    if (response instanceof RpcError) {
      // A proxy resets a batch that is too long, and also everything if its node is dead.
      const isLimit = batch.length > 1 && response.message === RESET
      if (!isLimit || (await this.#post(PROBE, 'read')).status >= 500) throw response
      return calls.map(() => ({ kind: 'size', words: 'it reset a batch', askedMs: null }))
    }
    const nowMs = performance.now()
    if (response.status !== 503 || response.askedMs !== null) this.#answeredMs = nowMs
    else if (nowMs - this.#answeredMs > UNAVAILABLE_MS) throw new RpcError('silent', 'HTTP 503')
    const outcomes = interpretBatchResponse(response, calls.length, (text) => this.printable(text))
    if ('code' in outcomes) throw new RpcError(outcomes.code, outcomes.words)
    return outcomes
  }

  #post(body: string, use: Use): Promise<Response> {
    if (this.#isClosed) return Promise.reject(new RpcError('silent', 'closed'))
    const { promise, resolve, reject } = Promise.withResolvers<Response>()
    const request = this.#open(this.#agents[use])
    const fail = (code: RpcError['code'], why: string): void => {
      reject(new RpcError(code, why))
      request.destroy()
    }
    const onError = (error: Error) =>
      fail('silent', describeConnectionError(error) ?? 'no connection')
    const timer = setTimeout(fail, ANSWER_MS, 'silent', `no answer in ${ANSWER_MS / 1_000} s`)
    request.on('error', onError).on('response', (response) => {
      const { statusCode: status = 0, headers } = response
      const chunks: Buffer[] = []
      let bytes = 0
      response.on('error', onError).on('data', (chunk: Buffer) => {
        chunks.push(chunk)
        bytes += chunk.length
        if (bytes > ANSWER_BYTES_MAX) fail('malformed', 'an answer of more than 256 MiB')
      })
      response.on('end', () => {
        const askedMs = parseRetryAfterMs(headers['retry-after'])
        resolve({ status, askedMs, body: Buffer.concat(chunks).toString() })
      })
    })
    request.end(body)
    return promise.finally(() => clearTimeout(timer))
  }
}

function parseReply<Result>(
  shape: z.ZodType<Result>,
  method: string,
  reply: Reply,
): Result | RpcError {
  if ('error' in reply)
    return new RpcError(
      PROXY_WORDS.test(reply.error) ? 'silent' : 'refused',
      `${method}: ${reply.error}`,
    )
  const parsed = shape.safeParse(reply.result)
  if (parsed.success) return parsed.data
  const field = parsed.error.issues[0]?.path.join('.') || 'format'
  const got = (reply.result ?? null) === null ? 'no result' : `a result with an unexpected ${field}`
  return new RpcError('malformed', `${method}: ${got}`)
}
