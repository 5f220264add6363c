/**
 * The validator's port for clients: JSON-RPC over HTTP and WebSocket, the binary stream, probes and
 * metrics. `Validator` starts it, and it reaches the shard through `ValidatorApi`, which can be
 * replaced while the port stays open. It uses plain node:http and ws, because a testnet starts many
 * validators on one machine, where start-up time and memory count.
 *
 * Anybody may connect, and the server shares its thread with consensus. So clients take turns at
 * the thread in a `FairScheduler`, even for the parsing of their bytes (`socket-reader.ts`), and
 * connections and buffers are bounded (`rpc-limits.ts`). Refusing newcomers at a bound would let
 * one client lock all others out. Instead, the server makes room by closing connections, starting
 * with addresses that hold many connections or bytes (`connections.ts`). An exception that a
 * call throws ends that call or its connection, and not the validator.
 *
 * A JSON-RPC call over HTTP goes through `http-routes.ts` and `json-rpc.ts` to `methods.ts`, which
 * checks its parameters against the table in `client/src/rpc` and submits transactions. The methods
 * that read the chain are in `lookups.ts` and the files named `*-lookups.ts`. `committee-calls.ts`
 * answers or forwards calls that ask for a signed answer. `data-export.ts` serves the log to the
 * audit, which needs a token and first asks for TLS (`tls-upgrade.ts`).
 *
 * `web-sockets.ts` gives each WebSocket a `client-guard.ts`, and a `subscribe-session.ts` or a
 * `stream-session.ts`. Their commit events come from one bounded ring (`commit-ring.ts`) at each
 * client's pace (`event-feed.ts`), and a subscriber that falls behind the ring is disconnected.
 *
 * The RPC node builds its own port from the parts in `index.ts`.
 */
import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Duplex } from 'node:stream'
import type { NodeCatalogue } from '../metrics/catalogue.ts'
import type { Metrics } from '../metrics/create-metrics.ts'
import { FairScheduler } from '../common/fair-scheduler.ts'
import type { CommitteeCalls } from './committee-calls.ts'
import { Connections, MESSAGE_MS } from './connections.ts'
import { CachedValue } from '../common/cached-value.ts'
import type { DataExport } from './data-export.ts'
import { serveHttp } from './http-routes.ts'
import { createHttpServer, listen } from './http-server.ts'
import { answerRpc, rpcErrorCode, type RpcDispatch, type RpcResult } from './json-rpc.ts'
import { createRpcDispatch } from './methods.ts'
import { resolveRpcLimits, type RpcLimits } from './rpc-limits.ts'
import { createRpcMeter, type RpcMeter } from './rpc-meter.ts'
import { acceptTlsUpgrade, isTlsUpgrade } from './tls-upgrade.ts'
import type { ClientConnection } from '../../runtime/batches/submission.ts'
import type { ValidatorApi } from './validator-api.ts'
import { refuseUpgrade, WebSockets } from './web-sockets.ts'

/** The API, address and limits of an {@link RpcServer}. */
export interface RpcServerOptions {
  readonly api: ValidatorApi
  readonly metrics: Metrics<NodeCatalogue>
  /** The address to listen on. Port 0 takes a free port; see `address`. */
  readonly listen: { readonly host?: string; readonly port: number }
  readonly limits?: Partial<RpcLimits>
  readonly committee: CommitteeCalls
  /** The origins of web pages that may call the server, or `*` for all; none by default. */
  readonly corsOrigins?: readonly string[]
  /**
   * The service through which the validator's log and snapshots are downloaded. Without it they are
   * not served.
   */
  readonly data?: DataExport | undefined
  /**
   * Is called with an internal error that occurred while a client was served. The client gets no
   * details.
   */
  readonly onError: (error: unknown) => void
}

const LOOPBACK = '127.0.0.1'
/**
 * The shares of the thread's time: for messages from clients, for lookups, and for block events.
 * Consensus has the rest. Block events have their own, because each is a moment's work for a client
 * that may be waiting for its transaction, and a lookup may be a long one.
 */
const MESSAGES = { share: { least: 0.3, most: 0.3 }, burstMs: 50 }
const LOOKUPS = { share: { least: 0.05, most: 0.3 }, burstMs: 50 }
const NOTICES = { share: { least: 0.1, most: 0.3 }, burstMs: 50 }
/** Maximum lookups that wait for the disk at once, since each may hold a batch. */
const LOOKUPS_AT_ONCE_MAX = 8

export class RpcServer {
  /**
   * The RPC server's options without the validator's API, which would keep the first shard's ledger
   * alive after a move.
   */
  readonly #options: Omit<RpcServerOptions, 'api'>
  readonly #limits: RpcLimits
  readonly #meter: RpcMeter
  readonly #messages = new FairScheduler(MESSAGES)
  readonly #lookups = new FairScheduler(LOOKUPS, LOOKUPS_AT_ONCE_MAX)
  readonly #notices = new FairScheduler(NOTICES)
  readonly #scrape: CachedValue<Promise<string>>
  readonly #fullScrape: CachedValue<Promise<string>>
  readonly #http: Server
  readonly #connections: Connections
  #api: ValidatorApi
  #webSockets: WebSockets

  constructor({ api, ...options }: RpcServerOptions) {
    this.#options = options
    this.#api = api
    const limits = resolveRpcLimits(options.limits)
    this.#limits = limits
    this.#meter = createRpcMeter(options.metrics)
    this.#scrape = new CachedValue(() => options.metrics.render())
    this.#fullScrape = new CachedValue(() => options.metrics.render('full'))
    this.#connections = new Connections(limits, this.#messages, (socket) => {
      this.#meter.disconnected('tooMany')
      socket.destroy()
    })
    this.#webSockets = this.#createWebSockets()
    this.#http = this.#createHttp()
    options.metrics.onScrape(() => this.#countConnections())
  }

  /** The host and port on which the server listens. It must have been started. */
  get address(): { readonly host: string; readonly port: number } {
    // Only a server on a pipe has another kind of address, and this one listens on TCP.
    const { address, port } = this.#http.address() as AddressInfo
    return { host: address, port }
  }

  /**
   * Binds the port.
   * @throws RpcError when the port cannot be bound.
   */
  start(): Promise<void> {
    const { host = LOOPBACK, port } = this.#options.listen
    return listen(this.#http, host, port)
  }

  /** Serves another API on the same port. WebSockets are closed: their events would have a gap. */
  use(api: ValidatorApi): void {
    this.#webSockets.stop()
    this.#api = api
    this.#webSockets = this.#createWebSockets()
  }

  /**
   * Pauses or resumes the server. While paused, it accepts connections, but begins no parsing,
   * answer or notice.
   */
  setPaused(isPaused: boolean): void {
    // A request that is not parsed would get a 408, which is an answer.
    this.#http.headersTimeout = isPaused ? 0 : this.#limits.headersTimeoutMs
    this.#http.requestTimeout = isPaused ? 0 : this.#limits.requestTimeoutMs
    for (const turns of [this.#messages, this.#lookups, this.#notices]) turns.setPaused(isPaused)
  }

  /** Closes all connections and the port. */
  async stop(): Promise<void> {
    this.#webSockets.stop()
    this.#options.committee.stop()
    const closed = new Promise<void>((resolve) => this.#http.close(() => resolve()))
    this.#http.closeAllConnections()
    this.#connections.stop()
    await closed
  }

  #createWebSockets(): WebSockets {
    return new WebSockets({
      api: this.#api,
      connections: this.#connections,
      meter: this.#meter,
      limits: this.#limits,
      messages: this.#messages,
      reads: this.#notices,
      corsOrigins: this.#options.corsOrigins ?? [],
      dispatchFor: (client) => this.#createMeteredDispatch(client),
      onError: this.#options.onError,
    })
  }

  #createHttp(): Server {
    const http = createHttpServer(this.#limits, this.#connections)
    http.on('request', (request, response) => this.#onRequest(request, response))
    http.on('upgrade', (request, socket, head) => this.#onUpgrade(request, socket, head))
    return http
  }

  #onRequest(request: IncomingMessage, response: ServerResponse): void {
    const { socket } = request
    const client = this.#connections.onRequest(socket, response)
    // A connection may have one request at a time, which bounds its memory.
    if (client === null) {
      this.#meter.disconnected('protocol')
      socket.destroy()
      return
    }
    const parts = {
      api: this.#api,
      data: this.#options.data,
      corsOrigins: this.#options.corsOrigins ?? [],
      limits: this.#limits,
      renderMetrics: (isFull: boolean) => (isFull ? this.#fullScrape : this.#scrape).get(),
      answer: (body: Uint8Array) =>
        this.#messages.run(client, () =>
          client.isOpen
            ? answerRpc(
                body,
                this.#limits.batchCallsMax,
                this.#createMeteredDispatch(client),
                client.batches,
              )
            : { body: null, retryAfterMs: null },
        ),
    }
    this.#serveInTurn(client, socket, () => serveHttp(parts, request, response))
  }

  #onUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    // Limits the effect of a socket error to this connection.
    socket.on('error', () => socket.destroy())
    const client = this.#connections.onUpgrade(request.socket, head)
    this.#serveInTurn(client, socket, () => {
      const { data } = this.#options
      if (!isTlsUpgrade(request)) return this.#webSockets.open(request, socket, client)
      if (data === undefined) return refuseUpgrade(socket, '401 Unauthorized')
      this.#http.emit('connection', acceptTlsUpgrade(socket, client, data.tokenHash))
    })
  }

  /** Serves a client in its turn. An error is reported here, and closes only this connection. */
  #serveInTurn(client: ClientConnection, socket: Duplex, serve: () => void | Promise<void>): void {
    const begin = (): void | Promise<void> => (client.isOpen ? serve() : undefined)
    this.#messages.run(client, begin, MESSAGE_MS).catch((error: unknown) => {
      this.#options.onError(error)
      socket.destroy()
    })
  }

  /**
   * Creates a dispatch that executes a client's calls, counts them, and turns a failure of our own
   * into "internal error".
   */
  #createMeteredDispatch(client: ClientConnection): RpcDispatch {
    const dispatch = createRpcDispatch(
      {
        api: this.#api,
        meter: this.#meter,
        reads: this.#lookups,
        messages: this.#messages,
        committee: this.#options.committee,
        acknowledgeTimeoutMs: this.#limits.acknowledgeTimeoutMs,
      },
      client,
    )
    return async (method, params) => {
      const startedMs = performance.now()
      const result = await dispatch(method, params).catch((error: unknown): RpcResult => {
        this.#options.onError(error)
        return { kind: 'error', code: rpcErrorCode.internal, message: 'internal error' }
      })
      const seconds = (performance.now() - startedMs) / 1000
      const mayWait =
        method === 'shardnet_fetchState' ||
        method === 'shardnet_fetchCopy' ||
        method === 'shardnet_watch'
      this.#meter.called(classifyOutcome(result), mayWait ? null : seconds)
      return result
    }
  }

  #countConnections(): void {
    const { rpcConnections } = this.#options.metrics.handles
    const { subscribe, stream } = this.#webSockets.counts
    rpcConnections.set(subscribe, { kind: 'subscribe' })
    rpcConnections.set(stream, { kind: 'stream' })
    rpcConnections.set(this.#connections.httpCount, { kind: 'http' })
  }
}

function classifyOutcome(result: RpcResult): 'ok' | 'error' | 'refused' | 'full' {
  if (result.kind === 'ok') return 'ok'
  if (result.code === rpcErrorCode.refused) return 'refused'
  return result.code === rpcErrorCode.busy ? 'full' : 'error'
}
