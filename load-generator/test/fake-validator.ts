import { hash } from 'node:crypto'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { WebSocketServer, type WebSocket } from 'ws'
import {
  decodeClientFrame,
  encodeServerFrame,
  STREAM_PATH,
  type EventDetail,
  type ServerFrame,
  type StreamWelcome,
} from '@shardnet/node/client'
import {
  ByteReader,
  ByteWriter,
  bytesOfHex,
  hashOfBytes,
  type Hash,
} from '@shardnet/protocol/primitives'
import {
  arenaOf,
  readCommitEvent,
  readTransactionLength,
  writeCommitEvent,
  type CommitEvent,
} from '@shardnet/protocol/wire'

interface Call {
  readonly id: number
  readonly method: string
  readonly params: { address?: string; questions?: { address: string }[] }
}

interface Session {
  readonly socket: WebSocket
  detail: EventDetail
}

export interface Pooled {
  readonly bytes: Uint8Array
  readonly validator: number
}

export interface Block {
  readonly height: number
  readonly bytes: Uint8Array
}

/** One endpoint: accepts, acknowledges at once, and reports blocks. */
export class FakeValidator {
  /** After its welcome it neither takes nor says anything, as with SIGSTOP. */
  isPaused = false
  /** Submissions that reached it while it was paused. */
  ignored = 0
  /** Refusal code for everything, or 0. */
  refuseWith = 0
  /** Returns the refusal code for one transaction, or 0. */
  refuse: (bytes: Uint8Array) => number = () => 0
  /** The delay with which it reports blocks. */
  reportDelayMs = 0
  /** Submissions answered with BUSY before any is taken. */
  busyLeft = 0
  /** What it reports in place of an event. */
  lie: ((event: CommitEvent) => CommitEvent) | null = null
  /** What its welcome says in place of the truth. */
  claims: Partial<StreamWelcome> = {}
  nonceBaseAt: (address: string) => number = () => 0
  readonly #networkId: Hash
  readonly #shard: number
  readonly #validator: number
  readonly #chain: readonly Block[]
  readonly #isByzantine: boolean
  readonly #sessions = new Set<Session>()
  #pool: Pooled[] = []
  #onPooled: () => void = () => undefined
  #server: Server | null = null
  port = 0

  constructor(
    seat: { readonly networkId: Hash; readonly shard: number; readonly validator: number },
    chain: readonly Block[],
    isByzantine: boolean,
  ) {
    this.#networkId = seat.networkId
    this.#shard = seat.shard
    this.#validator = seat.validator
    this.#chain = chain
    this.#isByzantine = isByzantine
  }

  get isRunning(): boolean {
    return this.#server !== null
  }

  async start(port = this.port): Promise<void> {
    const server = createServer((request, response) => {
      json(request).then(
        (body) => response.end(JSON.stringify(this.#answer(body as Call | Call[]))),
        () => response.destroy(),
      )
    })
    const sockets = new WebSocketServer({ server, path: STREAM_PATH })
    sockets.on('connection', (socket) => this.#onConnection(socket))
    await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve))
    this.#server = server
    // A server that listens on a port has an address of this form.
    this.port = (server.address() as AddressInfo).port
  }

  /** Answers calls about accounts. Every other validator lacks the watch, as one of 0.5.0 does. */
  #answer(call: Call | Call[]): object {
    if (Array.isArray(call)) return call.map((each) => this.#answer(each)).toReversed()
    const { id, method, params } = call
    const height = this.#chain.length
    const accountAt = ({ address = '' }) => {
      const nonceBase = this.nonceBaseAt(address)
      return { height, balance: '0', nonceBase, nonceBitmap: '0x0', proof: null }
    }
    if (method === 'shardnet_getAccount') return { jsonrpc: '2.0', id, result: accountAt(params) }
    if (method !== 'shardnet_watch' || this.#validator % 2 === 1)
      return { jsonrpc: '2.0', id, error: { code: -32_601, message: 'no such method' } }
    const answers = params.questions?.map((each) => ({
      account: accountAt(each),
      found: null,
      outcome: null,
    }))
    const status = { executedHeight: height, notReady: null, drain: null }
    return { jsonrpc: '2.0', id, result: { status, answers } }
  }

  /** Dies as with kill -9: what it had taken and no block ordered is gone. */
  async stop(): Promise<void> {
    const server = this.#server
    if (server === null) return
    this.#server = null
    this.#pool = []
    for (const session of this.#sessions) session.socket.terminate()
    this.#sessions.clear()
    server.closeAllConnections()
    await new Promise<void>((resolve) => server.close(() => resolve()))
  }

  /** Resolves once it has taken something that no block ordered. */
  async whenPooled(): Promise<void> {
    if (this.#pool.length > 0) return
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#onPooled = resolve
    await promise
  }

  /** Takes a transaction for the next block. */
  pool(bytes: Uint8Array): void {
    this.#pool.push({ bytes, validator: this.#validator })
    this.#onPooled()
  }

  takePool(): readonly Pooled[] {
    const pool = this.#pool
    this.#pool = []
    return pool
  }

  announce(block: Block): void {
    const report = () => {
      for (const session of this.#sessions) this.#sendEvent(session, block)
    }
    if (this.reportDelayMs === 0) report()
    else setTimeout(report, this.reportDelayMs)
  }

  #onConnection(socket: WebSocket): void {
    const session: Session = { socket, detail: 'none' }
    this.#sessions.add(session)
    socket.on('close', () => this.#sessions.delete(session))
    socket.on('message', (data) => this.#onMessage(session, data as Buffer))
    const { length: height } = this.#chain
    const welcome = {
      id: { shard: this.#shard, validator: this.#validator },
      configuration: 0,
      shard: this.#shard,
      validator: this.#validator,
      networkId: this.#networkId,
      height,
    }
    send(session, { kind: 'welcome', ...welcome, ...this.claims })
  }

  #onMessage(session: Session, data: Buffer): void {
    const decoded = decodeClientFrame(new Uint8Array(data))
    if (decoded.kind === 'malformed') throw new Error(decoded.reason)
    const frame = decoded.value
    if (this.isPaused) {
      if (frame.kind === 'submit') this.ignored += 1
      return
    }
    switch (frame.kind) {
      case 'subscribe':
        session.detail = frame.detail
        for (const block of this.#chain)
          if (block.height >= frame.fromHeight) this.#sendEvent(session, block)
        return
      case 'eventRequest': {
        const block = this.#chain[frame.height - 1]
        if (block === undefined)
          return send(session, { kind: 'eventMissing', height: frame.height, lowestHeight: 1 })
        return send(session, { kind: 'event', event: this.#reported(block.bytes) })
      }
      case 'submit':
        return this.#onSubmit(session, frame.firstReference, frame.transactions)
    }
  }

  #onSubmit(session: Session, firstReference: number, bytes: Uint8Array): void {
    const transactions: Uint8Array[] = []
    for (let at = 0; at < bytes.length;)
      transactions.push(bytes.slice(at, (at += readTransactionLength(arenaOf(bytes), at))))
    const count = transactions.length
    send(session, { kind: 'grant', total: Number.MAX_SAFE_INTEGER })
    if (this.busyLeft > 0) {
      this.busyLeft -= 1
      return send(session, { kind: 'busy', firstReference, count, retryAfterMs: 50 })
    }
    const answers = transactions.map((each, i) => {
      return {
        each,
        reference: firstReference + i,
        code: (this.refuseWith || this.refuse(each)) as 0 | 1,
      }
    })
    const refusals = answers.flatMap(({ reference, code }) =>
      code === 0 ? [] : { reference, code },
    )
    if (refusals.length > 0) send(session, { kind: 'refused', refusals })
    const taken = answers.filter(({ code }) => code === 0)
    if (taken.length === 0) return
    for (const { each } of taken) this.pool(each)
    const ranges = taken.map(({ reference }) => ({ firstReference: reference, count: 1 }))
    send(session, {
      kind: 'acknowledged',
      ranges: refusals.length > 0 ? ranges : [{ firstReference, count }],
    })
  }

  #sendEvent(session: Session, block: Block): void {
    if (this.isPaused) return
    const bytes = this.#reported(block.bytes)
    if (session.detail === 'full') send(session, { kind: 'event', event: bytes })
    if (session.detail !== 'digests') return
    const digest = hashOfBytes(bytesOfHex(hash('sha256', bytes)))
    send(session, { kind: 'eventDigest', height: block.height, blockHash: digest, digest })
  }

  /** A Byzantine validator changes the time of the block: well-formed, and not what happened. */
  #reported(bytes: Uint8Array): Uint8Array {
    if (this.lie !== null) {
      const writer = new ByteWriter()
      writeCommitEvent(writer, this.lie(readCommitEvent(new ByteReader(bytes))))
      return writer.finish()
    }
    if (!this.#isByzantine) return bytes
    const changed = bytes.slice()
    changed[57] = (changed[57] ?? 0) ^ 1
    return changed
  }
}

function send(session: Session, frame: ServerFrame): void {
  if (session.socket.readyState === session.socket.OPEN)
    session.socket.send(encodeServerFrame(frame))
}
