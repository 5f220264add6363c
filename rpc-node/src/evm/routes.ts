import { type IncomingMessage, type ServerResponse, STATUS_CODES } from 'node:http'
import { type WebSocket, WebSocketServer } from 'ws'
import {
  FairSlots,
  type HttpClient,
  limitsOf,
  pathOf,
  sendText,
  serveRpcRoute,
} from '@shardnet/node/rpc'
import type { EvmConnection, ThreadAnswer } from './chain-thread.ts'
import type { Chains } from './chains.ts'
import { errorText } from './json-rpc.ts'

interface Load {
  requests: number
  bytes: number
}

const LIMITS = limitsOf({ bodyBytesMax: 2 * 2 ** 20 })
const WEB_SOCKETS_MAX = 512
/** A WebSocket is closed when more than this waits for it to read. */
const UNSENT_BYTES_MAX = 24 * 2 ** 20
/** Requests under way. A WebSocket at its bound is not read; beyond the others they are refused. */
const UNDER_WAY_MAX = {
  webSocket: { requests: 1_024, bytes: 2 * 2 ** 20 },
  address: { requests: 8_192, bytes: 16 * 2 ** 20 },
  all: { requests: 32_768, bytes: 64 * 2 ** 20 },
}
const BUSY = { code: -32_005, message: 'too many requests are under way', retryAfterMs: 1_000 }
const SERVER_ERROR = -32_000
const CLOSE_CODE = { serverError: 1_011, tryAgainLater: 1_013 }

/** The index in a path `/evm/i`: -1 if it is no number, and null for a path outside `/evm`. */
export function chainOfPath(path: string): number | null {
  if (path !== '/evm' && !path.startsWith('/evm/')) return null
  return Number(/^\/evm\/(\d{1,5})\/?$/.exec(path)?.[1] ?? -1)
}

/**
 * Serves `/evm/i` by HTTP and WebSocket. Pages of every origin may call, as wallets and dapps need:
 * these routes hold no key, and all that they answer is public on the chain.
 */
export class EvmRoutes {
  readonly #chains: Chains
  readonly #httpConnections = new WeakMap<HttpClient, EvmConnection>()
  readonly #places = new FairSlots<WebSocket>(WEB_SOCKETS_MAX, (socket) => socket.terminate())
  readonly #upgrades = new WebSocketServer({
    noServer: true,
    perMessageDeflate: false,
    clientTracking: false,
    maxPayload: LIMITS.bodyBytesMax,
  })
  readonly #all: Load = { requests: 0, bytes: 0 }
  readonly #byAddress = new Map<string, Load>()
  #nextId = 0

  constructor(chains: Chains) {
    this.#chains = chains
  }

  /** Answers an HTTP request for the chain with this index. */
  async serve(
    chain: number,
    client: HttpClient,
    [request, response]: readonly [IncomingMessage, ServerResponse],
  ): Promise<void> {
    const absence = request.method === 'OPTIONS' ? null : await this.#chains.absenceOf(chain)
    if (absence !== null) {
      response.setHeader('access-control-allow-origin', '*')
      const body = errorText(null, SERVER_ERROR, absence.reason)
      return sendText(response, absence.status, body, 'application/json')
    }
    if (request.method === 'GET' || request.method === 'HEAD')
      return sendText(response, 200, "POST or a WebSocket here speaks Ethereum's JSON-RPC\n")
    const answer = async (body: Uint8Array) => {
      if (!client.isOpen) return { body: null, retryAfterMs: null }
      const reply = await this.#request(chain, this.#connectionOf(client), body)
      if (reply === null) return { ...BUSY, body: errorText(null, BUSY.code, BUSY.message) }
      if (reply.kind === 'answer') return { body: reply.body, retryAfterMs: null }
      return { body: errorText(null, SERVER_ERROR, reply.reason), retryAfterMs: null, status: 503 }
    }
    return serveRpcRoute({ answer, limits: LIMITS, corsOrigins: ['*'] }, request, response)
  }

  /** Takes a connection over as a WebSocket, or refuses it. */
  async upgrade(request: IncomingMessage, head: Buffer, take: () => HttpClient): Promise<void> {
    const { socket } = request
    socket.on('error', () => socket.destroy())
    const chain = chainOfPath(pathOf(request))
    const elsewhere = { status: 404, reason: 'only /evm/0 and so on take WebSockets' }
    const absence = chain === null ? elsewhere : await this.#chains.absenceOf(chain)
    if (chain !== null && absence === null)
      return this.#upgrades.handleUpgrade(request, socket, head, (webSocket) =>
        this.#serveWebSocket(chain, take(), webSocket),
      )
    const { status, reason } = absence ?? elsewhere
    const headers = `Connection: close\r\nContent-Length: ${reason.length}`
    const text = `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${headers}\r\n\r\n${reason}`
    socket.end(text, () => socket.destroy())
  }

  stop(): void {
    for (const socket of this.#places.holders()) socket.terminate()
  }

  #connectionOf(client: HttpClient): EvmConnection {
    const known = this.#httpConnections.get(client)
    if (known !== undefined) return known
    const id = { id: this.#nextId++, owner: client.owner, isWebSocket: false }
    const connection = { ...id, push: () => undefined, onLost: () => undefined }
    this.#httpConnections.set(client, connection)
    client.socket.once('close', () => this.#chains.onClosed(connection))
    return connection
  }

  #serveWebSocket(chain: number, client: HttpClient, socket: WebSocket): void {
    const push = (body: Uint8Array): void => {
      if (socket.bufferedAmount > UNSENT_BYTES_MAX) socket.terminate()
      else socket.send(body, { binary: false })
    }
    const onLost = () => socket.close(CLOSE_CODE.serverError, 'the chain is not served at present')
    const connection = { id: this.#nextId++, owner: client.owner, isWebSocket: true, push, onLost }
    const load = { requests: 0, bytes: 0 }
    let hasAnswered = true
    const answer = async (body: Buffer): Promise<void> => {
      if (socket.readyState !== socket.OPEN) return
      this.#places.touch(socket)
      client.onDone()
      if (!count(load, body.length, UNDER_WAY_MAX.webSocket)) socket.pause()
      const reply = await this.#request(chain, connection, body)
      if (count(load, -body.length, UNDER_WAY_MAX.webSocket, -1)) socket.resume()
      // An error needs the call's id, which only the worker reads.
      if (reply === null) socket.close(CLOSE_CODE.tryAgainLater, BUSY.message)
      else if (reply.kind === 'unavailable') onLost()
      else if (reply.body !== null) push(reply.body)
    }
    const pings = setInterval(() => {
      if (!hasAnswered && !socket.isPaused) socket.terminate()
      hasAnswered = false
      socket.ping()
    }, LIMITS.pingIntervalMs)
    this.#places.take(socket, client.owner)
    socket.on('message', (body) => void answer(body as Buffer))
    socket.on('pong', () => (hasAnswered = true))
    socket.on('error', () => socket.terminate())
    socket.once('close', () => {
      clearInterval(pings)
      this.#places.leave(socket)
      this.#chains.onClosed(connection)
    })
  }

  /** Null if too many requests are under way. A request counts until its worker has let it go. */
  async #request(chain: number, from: EvmConnection, body: Uint8Array) {
    const own = this.#byAddress.get(from.owner) ?? { requests: 0, bytes: 0 }
    this.#byAddress.set(from.owner, own)
    const fitsOwn = count(own, body.length, UNDER_WAY_MAX.address)
    const fits = count(this.#all, body.length, UNDER_WAY_MAX.all) && fitsOwn
    const reply: ThreadAnswer | null = fits ? await this.#chains.request(chain, from, body) : null
    for (const load of [own, this.#all]) count(load, -body.length, UNDER_WAY_MAX.all, -1)
    if (own.requests === 0) this.#byAddress.delete(from.owner)
    return reply
  }
}

/** Adds to a load, and returns whether it is within its bound then. */
function count(load: Load, bytes: number, bound: Load, requests = 1): boolean {
  load.requests += requests
  load.bytes += bytes
  return load.requests <= bound.requests && load.bytes <= bound.bytes
}
