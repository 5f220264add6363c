import type { ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { must } from '@shardnet/protocol/primitives'
import { deriveRateLimitKey } from '../common/connection-limit.ts'
import type { FairScheduler } from '../common/fair-scheduler.ts'
import { FairSlots } from '../../runtime/fair-slots.ts'
import type { UnfinishedBatches } from './json-rpc.ts'
import type { RpcLimits } from './rpc-limits.ts'
import { chooseClientSchedulingGroup, SocketReader } from './socket-reader.ts'
import type { ClientConnection } from '../../runtime/batches/submission.ts'

/**
 * Memory that a part (a WebSocket message, a ping, or the piece of a body in one socket read) and
 * an unsent write take besides their bytes. One socket read can have ten thousand parts.
 */
const OVERHEAD_BYTES = { part: 1_024, write: 256 }
/** Maximum queued parts per client. It fits a body of 2 MiB in reads of 512 bytes. */
const PARTS_MAX = 4_096
/**
 * Estimated milliseconds of a socket read, which comes before the client's turn: the system call,
 * and the copy.
 */
const READ_MS = { call: 0.02, byte: 0.15 / 2 ** 16 }
/** The milliseconds that Node spends on a request or message besides reading and parsing it. */
export const MESSAGE_MS = 0.05

/** One client's connection to the RPC port, with the bookkeeping for its memory and its turns. */
export class HttpClient implements ClientConnection {
  readonly socket: Socket
  readonly owner: string
  readonly reader: SocketReader
  readonly batches: UnfinishedBatches = new Set()
  /** The HTTP response to the client's latest request. */
  response: ServerResponse | null = null
  /**
   * The number of the client's queued WebSocket messages and pings, or of its request body's
   * pieces.
   */
  parts = 0
  isWebSocket = false
  /** The number of the client's received bytes that have been handled. */
  #doneBytes = 0

  /**
   * Creates the bookkeeping for one client's socket.
   * @param inTurn runs the parsing of the bytes that the socket has received.
   */
  constructor(socket: Socket, inTurn: (parse: () => void) => void) {
    this.socket = socket
    this.owner = deriveRateLimitKey(socket.remoteAddress)
    this.reader = new SocketReader(socket, inTurn)
    socket.once('close', () => {
      for (const responses of this.batches) responses.fill(null)
      this.batches.clear()
    })
  }

  get isOpen(): boolean {
    return !this.socket.destroyed
  }

  /** The name of the scheduling group with whose connections this one shares turns. */
  get group(): string {
    const unhandled = this.socket.bytesRead - this.#doneBytes
    // A backlog of small messages must not count as large, or it would lose its turns and grow.
    return chooseClientSchedulingGroup(
      this.owner,
      unhandled - (this.isWebSocket ? this.reader.heldBytes : 0),
    )
  }

  /** The bytes held for this client: of requests that are not answered, and of unsent answers. */
  get heldBytes(): number {
    const unsent = [...this.batches].flat().reduce((sum, text) => sum + (text?.length ?? 0), 0)
    const writes = (this.socket as { writableBuffer?: unknown[] }).writableBuffer?.length ?? 0
    const overhead = this.parts * OVERHEAD_BYTES.part + writes * OVERHEAD_BYTES.write
    return this.socket.bytesRead - this.#doneBytes + unsent + this.socket.writableLength + overhead
  }

  /** Records that all of the client's bytes that were parsed so far have been handled. */
  onDone(): void {
    this.#doneBytes = this.socket.bytesRead - this.reader.heldBytes
  }
}

const BUFFERS_CHECK_MS = 250

/** Tracks all connections of the RPC port, and bounds their number and the bytes held for them. */
export class Connections {
  readonly #clients = new Map<Socket, HttpClient>()
  readonly #slots: FairSlots<HttpClient>
  readonly #turns: FairScheduler
  readonly #hangUp: (socket: Socket) => void
  readonly #bufferBytesMax: number
  #partsAdmitted = 0
  /** The timer that checks the bytes held for RPC clients, while there is a connection. */
  #timer: NodeJS.Timeout | undefined

  /**
   * Creates the tracker of the RPC port's connections.
   * @param turns the scheduler in which the bytes of all connections wait to be parsed.
   * @param hangUp closes a connection that has to go.
   */
  constructor(limits: RpcLimits, turns: FairScheduler, hangUp: (socket: Socket) => void) {
    const { connectionsMax, subscribersMax, streamsMax } = limits
    this.#turns = turns
    this.#hangUp = (socket) => {
      const request = this.#clients.get(socket)?.response?.req
      hangUp(socket)
      // Unread chunks would stay in memory until all other sockets have been read.
      while (request?.read() instanceof Uint8Array);
    }
    this.#bufferBytesMax = limits.bufferBytesMax
    const httpMax = Math.max(1, connectionsMax - subscribersMax - streamsMax)
    this.#slots = new FairSlots(httpMax, ({ socket }) => this.#hangUp(socket))
  }

  /** The number of connections that are not WebSockets. */
  get httpCount(): number {
    return this.#slots.size
  }

  open(socket: Socket): void {
    // Node accepts one connection in each turn of the event loop, and hundreds more may be waiting.
    this.#turns.skipStretch()
    const client: HttpClient = new HttpClient(socket, (parse) => {
      this.#slots.touch(client, client.group)
      void this.#turns.run(client, parse, READ_MS.call + READ_MS.byte * client.reader.heldBytes)
    })
    this.#clients.set(socket, client)
    this.#timer ??= setInterval(() => this.#boundBuffers(), BUFFERS_CHECK_MS).unref()
    this.#slots.take(client, client.owner)
    socket.once('close', () => {
      this.#clients.delete(socket)
      this.#slots.leave(client)
      if (this.#clients.size === 0) this.stop()
    })
  }

  /**
   * Registers a request, and returns its client; null if the connection's previous request is still
   * unanswered.
   */
  onRequest(socket: Socket, response: ServerResponse): HttpClient | null {
    const client = this.#requireClient(socket)
    if (client.response?.writableEnded === false) return null
    client.response = response
    // A request that has been read stays in memory until it is answered.
    response.once('close', () => {
      // A request or an upgrade that follows at once has parts of its own.
      if (client.response === response) client.parts = 0
      client.onDone()
    })
    return client
  }

  /**
   * Counts a received WebSocket message, ping or piece of a body against the memory limits, which
   * may disconnect this client or others. Returns whether this client is still connected.
   */
  admitPart(socket: Socket): boolean {
    const client = this.#clients.get(socket)
    if (client?.isOpen !== true) return false
    if (++client.parts > PARTS_MAX) this.#hangUp(socket)
    // All sockets may be read before the timer fires.
    else if (++this.#partsAdmitted % PARTS_MAX === 0) this.#boundBuffers()
    return client.isOpen
  }

  /**
   * Marks a connection as a WebSocket, which frees its HTTP slot: WebSockets have their own limits.
   * @param head the bytes that followed the request, which the WebSocket gets in a later turn.
   */
  onUpgrade(socket: Socket, head: Buffer): HttpClient {
    const client = this.#requireClient(socket)
    this.#slots.leave(client)
    client.response = null
    client.parts = 0
    client.isWebSocket = true
    client.reader.unshift(head)
    return client
  }

  stop(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
  }

  #requireClient(socket: Socket): HttpClient {
    return must(this.#clients.get(socket), 'only an open socket is parsed')
  }

  /**
   * Bounds the bytes held for all clients, unread answers and unfinished requests alike. The
   * address that holds the most loses its largest connection first.
   */
  #boundBuffers(): void {
    const open = [...this.#clients.values()].filter(({ isOpen }) => isOpen)
    const clients = open.map((client) => ({
      socket: client.socket,
      owner: client.owner,
      bytes: client.heldBytes,
    }))
    let total = clients.reduce((sum, { bytes }) => sum + bytes, 0)
    if (total <= this.#bufferBytesMax) return
    const owners = [...Map.groupBy(clients, ({ owner }) => owner).values()].map((own) => ({
      own: own.sort((a, b) => a.bytes - b.bytes),
      bytes: own.reduce((sum, { bytes }) => sum + bytes, 0),
    }))
    while (total > this.#bufferBytesMax) {
      const most = owners.reduce((a, b) => (b.bytes > a.bytes ? b : a))
      const longest = most.own.pop()
      if (longest === undefined) return
      this.#hangUp(longest.socket)
      most.bytes -= longest.bytes
      total -= longest.bytes
    }
  }
}
