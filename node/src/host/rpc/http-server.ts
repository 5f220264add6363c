import { createServer, IncomingMessage, type Server } from 'node:http'
import type { Socket } from 'node:net'
import type { Connections } from './connections.ts'
import { RpcError } from './rpc-error.ts'
import type { RpcLimits } from './rpc-limits.ts'

const CONNECTIONS_CHECK_MS = 1000

/** Creates an HTTP server with the timeouts of `limits`, whose sockets `connections` bounds. */
export function createHttpServer(limits: RpcLimits, connections: Connections): Server {
  // Node queues a body before anybody reads it, in one piece for each socket read.
  class CountedMessage extends IncomingMessage {
    override push(chunk: unknown): boolean {
      return (chunk === null || connections.admitPart(this.socket)) && super.push(chunk)
    }
  }
  const http = createServer({
    IncomingMessage: CountedMessage,
    maxHeaderSize: limits.headerBytesMax,
    headersTimeout: limits.headersTimeoutMs,
    requestTimeout: limits.requestTimeoutMs,
    keepAliveTimeout: limits.idleTimeoutMs,
    connectionsCheckingInterval: CONNECTIONS_CHECK_MS,
    noDelay: true,
  })
  http.setTimeout(limits.idleTimeoutMs)
  http.on('connection', (socket: Socket) => connections.open(socket))
  return http
}

/**
 * Binds a server to its port.
 * @throws RpcError when the port cannot be bound.
 */
export function listen(http: Server, host: string, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    http.once('error', (error) => reject(listenError(`${host}:${port}`, error)))
    http.listen({ host, port }, resolve)
  })
}

function listenError(address: string, error: NodeJS.ErrnoException): RpcError {
  if (error.code === 'EADDRINUSE') {
    return new RpcError('addressInUse', `the HTTP port ${address} is in use by another process`, {
      cause: error,
    })
  }
  return new RpcError('cannotListen', `cannot listen on ${address}: ${error.message}`, {
    cause: error,
  })
}
