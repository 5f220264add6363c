import { once } from 'node:events'
import type { Server } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import { ByteWriter, decodeWith, type Hash } from '@shardnet/protocol/primitives'
import { type CommitEvent, readCommitEvent, writeCommitEvent } from '@shardnet/protocol/wire'
import { WebSocket, WebSocketServer } from 'ws'
import type { BlockExchange } from '../common/network.ts'

const PATH = '/v1/blocks'
const AGAIN_MS = 1_000
/** The unsent bytes at which a generator counts as not reading, and is left to its own streams. */
const BUFFERED_BYTES_MAX = 16 * 2 ** 20
/** The longest time for which a generator that is done serves those that still await statuses. */
const SERVES_ON_MS = 10_000

/** Exchanges confirmed blocks among the pods of one load, over a WebSocket from each to each. */
export class BlockSockets implements BlockExchange {
  readonly #run: string
  readonly #peers: readonly string[]
  readonly #server: WebSocketServer
  readonly #stop = new AbortController()

  /**
   * Serves this generator's blocks on its HTTP server, to callers that know the run.
   * @param peers the `host:port` of each other generator.
   */
  constructor(server: Server, run: string, peers: readonly string[]) {
    this.#run = run
    this.#peers = peers
    const verifyClient: WebSocket.VerifyClientCallbackSync = ({ req }) =>
      req.headers['shardnet-run'] === run
    this.#server = new WebSocketServer({ server, path: PATH, verifyClient })
    this.#server.on('connection', (socket) => socket.on('error', () => undefined))
  }

  publish(networkId: Hash, event: CommitEvent): void {
    const writer = new ByteWriter().hash(networkId)
    writeCommitEvent(writer, event)
    const bytes = writer.finish()
    for (const socket of this.#server.clients)
      if (socket.bufferedAmount > BUFFERED_BYTES_MAX) socket.terminate()
      else socket.send(bytes)
  }

  listen(onEvent: (networkId: Hash, event: CommitEvent) => void): void {
    for (const peer of this.#peers) void this.#follow(peer, onEvent)
  }

  async finish(signal: AbortSignal): Promise<void> {
    this.#stop.abort()
    const untilMs = performance.now() + SERVES_ON_MS
    while (this.#server.clients.size > 0 && !signal.aborted && performance.now() < untilMs)
      await delay(50)
    for (const socket of this.#server.clients) socket.terminate()
  }

  async #follow(peer: string, onEvent: Parameters<BlockExchange['listen']>[0]): Promise<void> {
    const { signal } = this.#stop
    while (!signal.aborted) {
      const socket = new WebSocket(`ws://${peer}${PATH}`, {
        headers: { 'shardnet-run': this.#run },
      })
      socket.on('error', () => undefined)
      socket.on('message', (bytes: Buffer) => {
        const read = decodeWith(bytes, (from) => [from.hash(), readCommitEvent(from)] as const)
        if (read.kind !== 'malformed') onEvent(...read.value)
      })
      // Without its peer a generator follows the validators itself, so no failure is an error.
      await once(socket, 'close', { signal }).catch(() => socket.terminate())
      await delay(AGAIN_MS, undefined, { signal }).catch(() => undefined)
    }
  }
}
