/**
 * The validator's end of the upgrade to TLS that `client/data-tls.ts` asks for. The decrypted side
 * becomes a connection of the same HTTP server, so the port's slots and timeouts bound it from the
 * handshake on. The encrypted bytes still wait for their client's turn.
 */
import type { IncomingMessage } from 'node:http'
import { Duplex } from 'node:stream'
import { createSecureContext, type SecureContext, TLSSocket } from 'node:tls'
import { DATA_PATH } from '../../client/data-copy.ts'
import { TLS_OPTIONS, TLS_UPGRADE } from '../../client/data-tls.ts'
import type { HttpClient } from './connections.ts'
import { readRequestPath } from './http-routes.ts'

const SWITCHING = `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${TLS_UPGRADE}\r\n\r\n`

let secureContext: SecureContext | undefined

/** Whether a request asks for TLS on a plain connection. TLS within TLS could nest without end. */
export function isTlsUpgrade(request: IncomingMessage): boolean {
  const isAsked = readRequestPath(request) === DATA_PATH && request.headers.upgrade === TLS_UPGRADE
  return isAsked && !(request.socket instanceof TLSSocket)
}

/**
 * Accepts an upgrade, and returns the decrypted side of the connection.
 * @param tokenHash the hash of the data token, in hexadecimal.
 */
export function acceptTlsUpgrade(socket: Duplex, client: HttpClient, tokenHash: string): TLSSocket {
  socket.write(SWITCHING)
  // Given the socket itself, TLS would read from the system, past the client's turns.
  const wire = new Duplex({
    read: () => void socket.resume(),
    write: (bytes, _encoding, done) => void socket.write(bytes, done),
    final: (done) => void socket.end(done),
  })
  socket.on('data', (bytes: Buffer) => {
    if (!wire.push(bytes)) socket.pause()
    client.onDone()
  })
  secureContext ??= createSecureContext(TLS_OPTIONS)
  const pskCallback = () => Buffer.from(tokenHash, 'hex')
  const options = { isServer: true, secureContext, pskCallback }
  const secure = new TLSSocket(wire, options)
  socket.on('end', () => wire.push(null)).on('close', () => secure.destroy())
  secure.on('close', () => socket.destroy())
  // Slots and turns go by the client's address, which a wrapped stream does not have.
  return Object.defineProperty(secure, 'remoteAddress', { value: client.socket.remoteAddress })
}
