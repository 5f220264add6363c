import type { IncomingMessage } from 'node:http'
import type { Duplex } from 'node:stream'
import { WebSocketServer, type WebSocket } from 'ws'
import { STREAM_PATH, SUBMIT_BYTES_MAX } from '../../client/stream-protocol.ts'
import { ClientGuard } from './client-guard.ts'
import type { Connections, HttpClient } from './connections.ts'
import type { FairScheduler } from '../common/fair-scheduler.ts'
import { isAllowedOrigin, readRequestPath } from './http-routes.ts'
import type { RpcDispatch } from './json-rpc.ts'
import { NoticeTexts } from './notice-texts.ts'
import { FairSlots } from '../../runtime/fair-slots.ts'
import { buildWebSocketLimits, type RpcLimits } from './rpc-limits.ts'
import type { RpcMeter } from './rpc-meter.ts'
import { StreamSession } from './stream-session.ts'
import { SubscribeSession } from './subscribe-session.ts'
import type { ClientConnection } from '../../runtime/batches/submission.ts'
import type { ValidatorApi } from './validator-api.ts'

/** The services and limits with which {@link WebSockets} serves its clients. */
export interface WebSocketParts {
  readonly api: ValidatorApi
  readonly connections: Connections
  readonly meter: RpcMeter
  readonly limits: RpcLimits
  readonly corsOrigins: readonly string[]
  /** The scheduler in which clients' messages wait for their turn. */
  readonly messages: FairScheduler
  readonly reads: FairScheduler
  readonly dispatchFor: (client: ClientConnection) => RpcDispatch
  readonly onError: (error: unknown) => void
}

/** The WebSocket server of one URL path, with the slots of its clients. */
interface Endpoint {
  readonly server: WebSocketServer
  readonly places: FairSlots<ClientGuard>
}

const SUBMIT_FRAME_BYTES_MAX = SUBMIT_BYTES_MAX + 5

/** All WebSockets of the port: those with JSON and subscriptions, and the binary streams. */
export class WebSockets {
  readonly #parts: WebSocketParts
  readonly #texts = new NoticeTexts()
  readonly #subscribers: Endpoint
  readonly #streams: Endpoint

  constructor(parts: WebSocketParts) {
    this.#parts = parts
    const { bodyBytesMax, subscribersMax, streamsMax } = parts.limits
    this.#subscribers = createEndpoint(bodyBytesMax, subscribersMax)
    this.#streams = createEndpoint(SUBMIT_FRAME_BYTES_MAX, streamsMax)
  }

  get counts(): { readonly subscribe: number; readonly stream: number } {
    return { subscribe: this.#subscribers.places.size, stream: this.#streams.places.size }
  }

  /** Upgrades a connection to a WebSocket and starts its session, or refuses it. */
  open(request: IncomingMessage, socket: Duplex, connection: HttpClient): void {
    const path = readRequestPath(request)
    const endpoint = path === '/' ? this.#subscribers : path === STREAM_PATH ? this.#streams : null
    if (endpoint === null) return refuseUpgrade(socket, '404 Not Found')
    // Browsers name the page's origin, and apply no CORS to WebSockets.
    if (request.headers.origin !== undefined && !isAllowedOrigin(request, this.#parts.corsOrigins))
      return refuseUpgrade(socket, '403 Forbidden')
    endpoint.server.handleUpgrade(request, socket, Buffer.alloc(0), (client) => {
      const guard = this.#createGuard(client, endpoint, connection)
      endpoint.places.take(guard, connection.owner)
      client.once('close', () => endpoint.places.leave(guard))
      const { dispatchFor } = this.#parts
      const isPassive = request.url === `${STREAM_PATH}?passive`
      if (endpoint === this.#streams) return new StreamSession({ ...this.#parts, guard, isPassive })
      const dispatch = dispatchFor(guard)
      const own = { guard, dispatch, batches: connection.batches }
      return new SubscribeSession({ ...this.#parts, ...own, texts: this.#texts })
    })
  }

  /** Disconnects all clients. */
  stop(): void {
    for (const { places } of [this.#subscribers, this.#streams]) {
      for (const guard of places.holders()) {
        guard.disconnect('stopping')
        guard.socket.terminate()
      }
    }
  }

  #createGuard(socket: WebSocket, { places }: Endpoint, connection: HttpClient): ClientGuard {
    const { connections, limits, messages, meter, onError } = this.#parts
    const guard: ClientGuard = new ClientGuard(socket, {
      client: connection,
      connections,
      bufferBytesMax: limits.clientBufferBytesMax,
      pingIntervalMs: limits.pingIntervalMs,
      messages,
      onMessage: () => places.touch(guard),
      onDisconnect: (reason) => meter.disconnected(reason),
      onError,
    })
    return guard
  }
}

function createEndpoint(messageBytesMax: number, countMax: number): Endpoint {
  const server = new WebSocketServer({
    noServer: true,
    perMessageDeflate: false,
    clientTracking: false,
    // A guard answers pings when it is the client's turn.
    autoPong: false,
    ...buildWebSocketLimits(messageBytesMax),
  })
  return { server, places: new FairSlots(countMax, (guard) => guard.disconnect('tooMany')) }
}

/** Answers a request for an upgrade with an error status, and closes its connection. */
export function refuseUpgrade(socket: Duplex, status: string): void {
  const text = `HTTP/1.1 ${status}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`
  // Nobody reads from it any more, so it would never see the client's end.
  socket.end(text, () => socket.destroy())
}
