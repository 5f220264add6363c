import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'

/** How long bytes may wait for the wire before their sender is no longer read. */
const BUFFER_MS = 50

/** What a {@link Wire} does to bytes. */
export interface WireShape {
  /** One way. */
  readonly delayMs: number
  readonly bitsPerSecond: number
  /** The longest piece that arrives at once. */
  readonly pieceBytes?: number
  /** Pieces arrive together at multiples of this, so that one read has several. */
  readonly burstMs?: number
}

/** One direction of a link. Connections that share a wire share its rate. */
export class Wire {
  /** Bytes that have arrived at the far end. */
  bytes = 0
  readonly #shape: WireShape
  #freeAtMs = 0

  constructor(shape: WireShape) {
    this.#shape = shape
  }

  /**
   * Carries all that `from` gives. It stops reading while the wire or `to` is behind, so that TCP
   * slows the sender down. When `from` has closed, `to` ends behind the last byte.
   */
  carry(from: Socket, to: Socket): void {
    const { delayMs, bitsPerSecond, pieceBytes = 16_384, burstMs = 1 } = this.#shape
    const pieces: { readonly dueMs: number; readonly bytes: Buffer }[] = []
    let timer: NodeJS.Timeout | undefined
    const advance = (): void => {
      clearTimeout(timer)
      // The wire of the other direction ends `from`, behind what it still carries.
      if (to.destroyed) {
        pieces.length = 0
        return void from.resume()
      }
      const nowMs = performance.now()
      const due = pieces.findLastIndex(({ dueMs }) => dueMs <= nowMs) + 1
      for (const { bytes } of pieces.splice(0, due)) {
        this.bytes += bytes.length
        to.write(bytes)
      }
      const waitMs = (pieces.at(-1)?.dueMs ?? 0) - delayMs - nowMs
      if (waitMs > BUFFER_MS || to.writableNeedDrain) from.pause()
      else from.resume()
      if (pieces[0] !== undefined) timer = setTimeout(advance, Math.ceil(pieces[0].dueMs - nowMs))
      else if (from.destroyed) to.end()
    }
    from.on('data', (read: Buffer) => {
      this.#freeAtMs = Math.max(this.#freeAtMs, performance.now())
      for (let at = 0; at < read.length; at += pieceBytes) {
        const bytes = read.subarray(at, at + pieceBytes)
        this.#freeAtMs += (8_000 * bytes.length) / bitsPerSecond
        pieces.push({ dueMs: Math.ceil((this.#freeAtMs + delayMs) / burstMs) * burstMs, bytes })
      }
      advance()
    })
    from.on('close', advance)
    to.on('drain', advance).on('close', advance)
  }
}

/** The address to which a {@link TcpRelay} forwards, and the simulated link in each direction. */
export interface RelayRoute {
  /** Asked for each connection; null refuses it. */
  readonly target: () => { readonly host: string; readonly port: number } | null
  /** From the dialler to the target. */
  readonly forth: Wire
  readonly back: Wire
}

/**
 * A TCP relay on a free loopback port, with delay and a bounded rate. Unlike the link shaper, it
 * lies below encryption and flow control, so windows close and sockets fill as on a real link.
 */
export class TcpRelay {
  /** Connections that were passed on. */
  connections = 0
  readonly #server: Server
  readonly #sockets = new Set<Socket>()

  private constructor({ target, forth, back }: RelayRoute) {
    this.#server = createServer({ noDelay: true }, (dialler) => {
      const place = target()
      if (place === null) return void dialler.destroy()
      this.connections++
      const listener = connect({ ...place, noDelay: true })
      for (const socket of [dialler, listener]) {
        this.#sockets.add(socket)
        // An error closes the socket, which the wires pass on.
        socket.on('error', () => undefined).on('close', () => this.#sockets.delete(socket))
      }
      forth.carry(dialler, listener)
      back.carry(listener, dialler)
    })
  }

  static async start(route: RelayRoute): Promise<TcpRelay> {
    const relay = new TcpRelay(route)
    await once(relay.#server.listen(0, '127.0.0.1'), 'listening')
    return relay
  }

  /** `host:port`, to be dialled in place of the target. */
  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  stop(): void {
    this.#server.close()
    for (const socket of this.#sockets) socket.destroy()
  }
}
