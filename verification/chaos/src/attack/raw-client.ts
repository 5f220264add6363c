import { createConnection, type Socket } from 'node:net'

/** Above this a connection is asked to take nothing more. */
const WAITING_BYTES_MAX = 1_048_576
const UPGRADE = [
  'Connection: Upgrade',
  'Upgrade: websocket',
  'Sec-WebSocket-Version: 13',
  'Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==',
].join('\r\n')

/**
 * A connection that sends raw bytes and discards all responses: the cheapest way to load a
 * validator.
 */
class RawClient {
  readonly #socket: Socket

  constructor(address: string, opening: Uint8Array) {
    const [host, port] = address.split(':')
    this.#socket = createConnection({ host, port: Number(port) })
    this.#socket.on('error', () => undefined)
    this.#socket.resume()
    if (opening.length > 0) this.#socket.write(opening)
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed && !this.#socket.readableEnded
  }

  /** False when the other end is behind with what it got. */
  send(bytes: Uint8Array): boolean {
    if (this.#socket.writableLength > WAITING_BYTES_MAX) return false
    this.#socket.write(bytes)
    return true
  }
}

/** A fixed number of connections to one validator, reopened when it closes them. */
export class ConnectionPool {
  readonly #address: string
  readonly #size: number
  readonly #opening: Uint8Array
  readonly #clients: RawClient[] = []
  #turn = 0

  constructor(address: string, size: number, opening: Uint8Array) {
    this.#address = address
    this.#size = size
    this.#opening = opening
  }

  /** Looks at the next few places and opens what is closed there. Returns how many that were. */
  refill(placesMax: number): number {
    let opened = 0
    for (let tries = 0; tries < Math.min(placesMax, this.#size); tries++) {
      const place = this.#turn++ % this.#size
      if (this.#clients[place]?.isOpen === true) continue
      this.#clients[place] = new RawClient(this.#address, this.#opening)
      opened++
    }
    return opened
  }

  /** Sends this on the next connection. Returns how many took it. */
  send(message: Uint8Array): number {
    this.refill(1)
    const client = this.#clients[(this.#turn - 1) % this.#size]
    return client?.send(message) === true ? 1 : 0
  }
}

/** What turns a connection into a WebSocket; messages may follow at once. */
export function upgradeTo(path: string, messages: readonly Uint8Array[] = []): Uint8Array {
  return Buffer.concat([
    Buffer.from(`GET ${path} HTTP/1.1\r\nHost: validator\r\n${UPGRADE}\r\n\r\n`),
    ...messages,
  ])
}

/** A client's WebSocket message. Its mask is zero, which leaves the bytes as they are. */
export function messageOf(content: string | Uint8Array): Uint8Array {
  const bytes = Buffer.from(content)
  const head = Buffer.alloc(14)
  head[0] = typeof content === 'string' ? 0x81 : 0x82
  head[1] = 0x80 | 127
  head.writeBigUInt64BE(BigInt(bytes.length), 2)
  return Buffer.concat([head, bytes])
}
