import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Logger } from 'pino'
import {
  HoldOrder,
  LINK_RULES_MAX,
  PauseOrder,
  PingOrder,
  ProfileOrder,
} from '../../client/link-rule.ts'
import type { HostPort } from '../../config/address.ts'
import { convertZodIssues } from '../../config/problems.ts'
import { hasToken } from '../../config/tokens.ts'
import { limitConnections } from '../common/connection-limit.ts'
import { readBody } from '../common/read-body.ts'
import type { PeerPings } from '../network/peer-pings.ts'
import { AdminError } from './admin-error.ts'
import type { HoldStore } from './hold-store.ts'
import type { LinkRuleStore } from './link-rule-store.ts'

/** The address, token and stores of an admin server. */
export interface AdminServerOptions {
  readonly listen: HostPort
  /** SHA-256 of the admin token, which authorises every request. */
  readonly tokenHash: string
  readonly links: LinkRuleStore
  readonly holds: HoldStore
  /** Whether the validator runs; false in a process that waits for its holds to end. */
  readonly isRunning: boolean
  readonly logger: Logger
  /** Returns the pinger for `POST /v1/pings`; undefined unless the validator emulates regions. */
  readonly pings?: () => PeerPings | undefined
  /** Carries out `POST /v1/pause`; `blockThread` by default. */
  readonly pause?: ((forMs: number) => void) | undefined
  /** Carries out `GET /v1/profile`; absent where this process is not the validator. */
  readonly profile?: (forMs: number, signal: AbortSignal) => Promise<object | null>
  /** Is awaited after a hold was put or ended, before the answer. */
  readonly onHold?: (isPut: boolean) => Promise<unknown>
}

/** Stops this thread, and with it the replica, the network and every server. */
function blockThread(forMs: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, forMs)
}

/** Maximum size of a request's body. It leaves room for rules with thousands of peers. */
const BODY_BYTES_MAX = 4_096 * LINK_RULES_MAX
const CONNECTIONS_MAX = 16
const REQUEST_MS_MAX = 5_000
const HEADER_BYTES_MAX = 8_192

/** Every request that the admin port serves. `ID` stands for the id of a rule or a hold. */
export const ADMIN_ROUTES = [
  'GET /v1/links',
  'PUT /v1/links',
  'DELETE /v1/links',
  'DELETE /v1/links/ID',
  'POST /v1/pause',
  'POST /v1/pings',
  'GET /v1/profile',
  'PUT /v1/holds/ID',
  'DELETE /v1/holds/ID',
] as const

interface Reply {
  readonly status: number
  readonly body: unknown
}

/**
 * The admin server: link faults, pauses, holds and CPU profiles. It has its own port and token, and
 * listens only when the configuration names both.
 */
export class AdminServer {
  readonly #options: AdminServerOptions
  readonly #http: Server

  constructor(options: AdminServerOptions) {
    this.#options = options
    this.#http = createServer(
      {
        maxHeaderSize: HEADER_BYTES_MAX,
        headersTimeout: REQUEST_MS_MAX,
        requestTimeout: REQUEST_MS_MAX,
        keepAliveTimeout: REQUEST_MS_MAX,
      },
      (request, response) => {
        this.#answer(request, response).then(
          ({ status, body }) => sendJson(response, status, body),
          (error: unknown) => {
            options.logger.error({ err: error }, 'an admin request failed')
            sendJson(response, 500, { message: 'internal error' })
          },
        )
      },
    )
    // Clients without a token must not lock out the client that has it.
    limitConnections(this.#http, CONNECTIONS_MAX)
  }

  /** The host and port on which the server listens. It must have been started. */
  get address(): HostPort {
    const { address, port } = this.#http.address() as AddressInfo
    return { host: address, port }
  }

  /**
   * Starts listening on the admin port.
   * @throws AdminError when the port cannot be bound.
   */
  start(): Promise<void> {
    const { host, port } = this.#options.listen
    return new Promise((resolve, reject) => {
      this.#http.once('error', (error) =>
        reject(
          new AdminError(`cannot listen on the admin port ${host}:${port}: ${error.message}`, {
            cause: error,
          }),
        ),
      )
      this.#http.listen({ host, port }, resolve)
    })
  }

  async stop(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#http.close(() => resolve()))
    this.#http.closeAllConnections()
    await closed
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<Reply> {
    if (!this.#isAllowed(request))
      return { status: 401, body: { message: 'expected Authorization: Bearer TOKEN' } }
    const [target = '/', query] = (request.url ?? '/').split('?')
    const [, parent, id = ''] = /^(\/v1\/[a-z]+)(?:\/([-a-z0-9]{1,63}))?$/.exec(target) ?? []
    const path = id === '' ? parent : `${parent}/ID`
    const route = ADMIN_ROUTES.find((each) => each === `${request.method} ${path}`)
    switch (route) {
      case 'GET /v1/links':
        return this.#rules()
      case 'PUT /v1/links':
        return this.#put(request)
      case 'DELETE /v1/links':
      case 'DELETE /v1/links/ID':
        await this.#options.links.clear(id === '' ? null : id)
        return this.#rules()
      case 'POST /v1/pause':
        return this.#pause(request)
      case 'POST /v1/pings':
        return this.#ping(request)
      case 'GET /v1/profile':
        return this.#profile(new URLSearchParams(query), response)
      case 'PUT /v1/holds/ID':
      case 'DELETE /v1/holds/ID':
        return this.#hold(id, request)
      case undefined: {
        const status = ADMIN_ROUTES.some((each) => each.endsWith(` ${path}`)) ? 405 : 404
        return { status, body: { message: ADMIN_ROUTES.join(', ') } }
      }
    }
  }

  #rules(): Reply {
    return { status: 200, body: { rules: this.#options.links.rules } }
  }

  async #put(request: IncomingMessage): Promise<Reply> {
    const body = await readJson(request)
    if (body.kind === 'bad') return body.reply
    const outcome = await this.#options.links.put(body.value)
    return outcome.kind === 'done' ? this.#rules() : badRequest(outcome.problems)
  }

  async #hold(id: string, request: IncomingMessage): Promise<Reply> {
    const { holds, isRunning, logger } = this.#options
    let forMs = 0
    if (request.method === 'PUT') {
      const body = await readJson(request)
      if (body.kind === 'bad') return body.reply
      const order = HoldOrder.safeParse(body.value)
      if (!order.success) return badRequest(convertZodIssues(order.error, body.value))
      forMs = order.data.forMs
    }
    if (!(await holds.set(id, forMs))) return { status: 400, body: { message: 'too many holds' } }
    logger.warn({ id, forMs }, forMs === 0 ? 'hold released' : 'hold put')
    await this.#options.onHold?.(forMs > 0)
    return { status: 200, body: { isRunning } }
  }

  async #ping(request: IncomingMessage): Promise<Reply> {
    const body = await readJson(request)
    if (body.kind === 'bad') return body.reply
    const order = PingOrder.safeParse(body.value)
    if (!order.success) return badRequest(convertZodIssues(order.error, body.value))
    const pings = this.#options.pings?.()
    if (pings === undefined)
      return { status: 400, body: { message: 'expected a running validator with linkDelays' } }
    const roundTripsMs = await Promise.all(order.data.peers.map((peer) => pings.measure(peer)))
    return { status: 200, body: { roundTripsMs } }
  }

  async #profile(query: URLSearchParams, response: ServerResponse): Promise<Reply> {
    const { profile, logger } = this.#options
    if (profile === undefined) return { status: 404, body: { message: 'there is no profiler' } }
    const asked = Object.fromEntries(query)
    const order = ProfileOrder.safeParse(asked)
    if (!order.success) return badRequest(convertZodIssues(order.error, asked))
    logger.info(order.data, 'a CPU profile is asked for')
    const left = new AbortController()
    response.once('close', () => left.abort())
    const body = await profile(order.data.forMs, left.signal)
    if (body === null) return { status: 409, body: { message: 'a profile is being recorded' } }
    return { status: 200, body }
  }

  /** Freezes the validator, as on a machine that hangs. */
  async #pause(request: IncomingMessage): Promise<Reply> {
    const body = await readJson(request)
    if (body.kind === 'bad') return body.reply
    const order = PauseOrder.safeParse(body.value)
    if (!order.success) return badRequest(convertZodIssues(order.error, body.value))
    const { forMs } = order.data
    this.#options.logger.warn({ forMs }, 'paused')
    // The pause begins after the response has been sent, and ends by itself.
    setTimeout(this.#options.pause ?? blockThread, 20, forMs)
    return { status: 202, body: { forMs } }
  }

  #isAllowed({ headers }: IncomingMessage): boolean {
    // Browsers send the origin of a page; no page may call this server.
    return headers.origin === undefined && hasToken(headers.authorization, this.#options.tokenHash)
  }
}

function badRequest(problems: readonly unknown[]): Reply {
  return { status: 400, body: { message: 'the body is not as expected', problems } }
}

type JsonBody =
  | { readonly kind: 'value'; readonly value: unknown }
  | { readonly kind: 'bad'; readonly reply: Reply }

async function readJson(request: IncomingMessage): Promise<JsonBody> {
  const body = await readBody(request, BODY_BYTES_MAX)
  if (body.kind !== 'body')
    return { kind: 'bad', reply: { status: 413, body: { message: 'the body is too large' } } }
  try {
    return { kind: 'value', value: JSON.parse(body.bytes.toString('utf8')) as unknown }
  } catch {
    return { kind: 'bad', reply: { status: 400, body: { message: 'expected JSON' } } }
  }
}

function sendJson(response: ServerResponse, status: number, body: unknown): void {
  const text = `${JSON.stringify(body)}\n`
  response.writeHead(status, {
    'content-type': 'application/json',
    'content-length': Buffer.byteLength(text),
    'cache-control': 'no-store',
    // A body that was not read to its end cannot be followed by another request.
    ...(status === 413 ? { connection: 'close' } : {}),
  })
  response.end(text)
}
