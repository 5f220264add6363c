import http from 'node:http'
import https from 'node:https'
import { unescape } from 'node:querystring'
import { urlToHttpOptions } from 'node:url'
import { z } from 'zod'

/** One JSON-RPC call. */
export type Call = readonly [method: string, params: unknown]

/** The reply to one call. An error's text is the node's, without anything of the URL. */
export type Reply = { readonly result: unknown } | { readonly error: string }

/** The most concurrent requests with transactions to one endpoint. */
export const SENDS_MAX = 16
const READS_MAX = 8
const ANSWER_MS = 10_000
const ANSWER_BYTES_MAX = 256 * 2 ** 20
/** How long batches stay short after a refusal, which may be a passing error of a gateway. */
const SHORT_BATCHES_MS = 5_000
const TEXT_LENGTH_MAX = 200
/** The shortest part of a URL that is treated as a secret; `rpc`, for example, is not. */
const TOKEN_LENGTH_MIN = 6

const Envelope = z.object({
  id: z.unknown().optional(),
  result: z.unknown().optional(),
  error: z.object({ message: z.string(), data: z.unknown().optional() }).nullish(),
})

const Envelopes = z.array(Envelope)

/** A call without a usable result. The message may be shown: it has no secret. */
export class RpcError extends Error {
  override readonly name = 'RpcError'
  /** `silent`: no answer. `refused`: the node's own error. `malformed`: not the protocol's form. */
  readonly code: 'silent' | 'refused' | 'malformed'

  constructor(code: RpcError['code'], message: string) {
    super(message)
    this.code = code
  }
}

/** For `catch`: an {@link RpcError} becomes the value, and any other error goes on. */
export function rpcErrorOf(error: unknown): RpcError {
  if (error instanceof RpcError) return error
  throw error
}

/**
 * JSON-RPC 2.0 over HTTP to one node. User, password, path and query of its URL may be secrets, and
 * never leave this class. Reads have connections of their own, so that they never wait behind
 * sends.
 */
export class Endpoint {
  /** Scheme, host and port. */
  readonly name: string
  readonly #open: (agent: http.Agent) => http.ClientRequest
  readonly #secrets: readonly string[]
  readonly #agents: { readonly read: http.Agent; readonly send: http.Agent }
  readonly #callsMax: number
  #shortened = { callsMax: 1, untilMs: 0 }
  #isClosed = false

  /** @param callsMax calls in one request, unless the node has just shown that it takes fewer. */
  constructor(url: URL, callsMax: number) {
    const { Agent, request } = url.protocol === 'https:' ? https : http
    const agent = (maxSockets: number) => new Agent({ keepAlive: true, maxSockets })
    this.name = url.origin
    // Once: taking a URL apart is a large part of what a request costs.
    const { hostname, port, path, auth } = urlToHttpOptions(url)
    const headers = { 'content-type': 'application/json' }
    this.#open = (pool) =>
      request({ method: 'POST', hostname, port, path, auth, headers, agent: pool })
    this.#secrets = secretsOf(url)
    this.#agents = { read: agent(READS_MAX), send: agent(SENDS_MAX) }
    this.#callsMax = callsMax
  }

  get callsMax(): number {
    const { callsMax, untilMs } = this.#shortened
    return performance.now() < untilMs ? callsMax : this.#callsMax
  }

  /** @throws {RpcError} */
  async read<Result>(shape: z.ZodType<Result>, ...call: Call): Promise<Result> {
    const [reply] = await this.#batch([call], 'read')
    return resultOf(shape, call[0], reply)
  }

  /**
   * Calls one method once for each item of `params`, in batches.
   * @throws {RpcError}
   */
  async readAll<Result>(
    shape: z.ZodType<Result>,
    method: string,
    params: readonly unknown[],
  ): Promise<Result[]> {
    const calls = params.map((each): Call => [method, each])
    return (await this.#batch(calls, 'read')).map((reply) => resultOf(shape, method, reply))
  }

  /** One reply for each call, in their order. @throws {RpcError} */
  send(calls: readonly Call[]): Promise<Reply[]> {
    return this.#batch(calls, 'send')
  }

  /** A text of the node as it may be shown: short, printable, and without parts of the URL. */
  printable(text: string): string {
    return this.#secrets
      .reduce((rest, secret) => rest.replaceAll(secret, '…'), text)
      .slice(0, TEXT_LENGTH_MAX)
      .replaceAll(/\p{C}+/gu, ' ')
  }

  close(): void {
    this.#isClosed = true
    for (const agent of Object.values(this.#agents)) agent.destroy()
  }

  async #batch(calls: readonly Call[], use: 'read' | 'send'): Promise<Reply[]> {
    const replies: Reply[] = []
    for (let { callsMax } = this; replies.length < calls.length;) {
      const part = calls
        .slice(replies.length, replies.length + callsMax)
        .map(([method, params], id) => ({ jsonrpc: '2.0', id, method, params }))
      const answer = await this.#post(JSON.stringify(part.length === 1 ? part[0] : part), use)
      const parsed = Envelopes.safeParse(Array.isArray(answer) ? answer : [answer])
      if (!parsed.success) throw new RpcError('malformed', 'an answer that is not JSON-RPC')
      const byId = new Map(parsed.data.map((each) => [part.length === 1 ? 0 : each.id, each]))
      const found = part.flatMap(({ id }) => byId.get(id) ?? [])
      if (found.length === part.length) replies.push(...found.map((each) => this.#replyOf(each)))
      else if (part.length === 1) throw new RpcError('malformed', 'an empty answer')
      else {
        // Nodes refuse a batch that is too long with one error, each in its own words.
        if (!parsed.data.some(({ error }) => error))
          throw new RpcError('malformed', 'too few answers')
        callsMax = Math.ceil(part.length / 2)
        this.#shortened = { callsMax, untilMs: performance.now() + SHORT_BATCHES_MS }
      }
    }
    return replies
  }

  #replyOf({ result, error }: z.infer<typeof Envelope>): Reply {
    if (error === undefined || error === null) return { result }
    const detail = typeof error.data === 'string' ? `: ${error.data}` : ''
    return { error: this.printable(`${error.message}${detail}`) }
  }

  #post(body: string, use: 'read' | 'send'): Promise<unknown> {
    if (this.#isClosed) return Promise.reject(new RpcError('silent', 'closed'))
    const { promise, resolve, reject } = Promise.withResolvers<unknown>()
    const request = this.#open(this.#agents[use])
    const fail = (code: RpcError['code'], why: string): void => {
      reject(new RpcError(code, why))
      request.destroy()
    }
    const onError = ({ code }: NodeJS.ErrnoException) => fail('silent', code ?? 'no connection')
    const timer = setTimeout(fail, ANSWER_MS, 'silent', `no answer in ${ANSWER_MS / 1_000} s`)
    request.on('error', onError).on('response', (response) => {
      const { statusCode = 0 } = response
      const chunks: Buffer[] = []
      let bytes = 0
      response.on('error', onError).on('data', (chunk: Buffer) => {
        chunks.push(chunk)
        bytes += chunk.length
        if (bytes > ANSWER_BYTES_MAX) fail('malformed', 'an answer of more than 256 MiB')
      })
      response.on('end', () => {
        if (statusCode === 429 || statusCode > 500) return fail('silent', `HTTP ${statusCode}`)
        try {
          resolve(JSON.parse(Buffer.concat(chunks).toString()))
        } catch {
          fail('malformed', `HTTP ${statusCode} without JSON`)
        }
      })
    })
    request.end(body)
    return promise.finally(() => clearTimeout(timer))
  }
}

function resultOf<Result>(shape: z.ZodType<Result>, method: string, reply?: Reply): Result {
  if (reply !== undefined && 'error' in reply)
    throw new RpcError('refused', `${method}: ${reply.error}`)
  const parsed = shape.safeParse(reply?.result)
  if (parsed.success) return parsed.data
  const got = (reply?.result ?? null) === null ? 'no result' : 'a result with an unexpected format'
  throw new RpcError('malformed', `${method}: ${got}`)
}

/** The parts of a URL to redact from errors, longest first since one may contain another. */
function secretsOf({ username, password, pathname, search }: URL): readonly string[] {
  const parts = `${username}/${pathname}/${search}`.split(/[/?&=]/)
  const basic = Buffer.from(unescape(`${username}:${password}`)).toString('base64')
  return [password, ...[...parts, basic].filter(({ length }) => length >= TOKEN_LENGTH_MIN)]
    .flatMap((part) => (part === '' ? [] : [part, unescape(part)]))
    .sort((a, b) => b.length - a.length)
}
