import { answerWith } from '@shardnet/node/answers'
import { decodeClientFrame, encodeServerFrame, type ServerFrame } from '@shardnet/node/client'
import type { NetworkLayout } from '@shardnet/node/follow'
import { arenaOf, readTransactionLength, type Seat } from '@shardnet/protocol/wire'
import type { WebSocket } from 'ws'
import type { ShardChain } from './shard-chain.ts'

interface Subscription {
  readonly detail: 'digests' | 'full'
  next: number
}

/**
 * One validator as its clients see it. While a link rule cuts it off, its height stands still, and
 * the transfers that it takes are not ordered.
 */
export class StandInValidator {
  readonly seat: Seat
  readonly chain: ShardChain
  height = 0
  submitted = 0
  /** The link rules in force, by id. */
  readonly rules = new Map<string, { readonly isPartitioned?: boolean; readonly untilMs: number }>()
  readonly #network: NetworkLayout
  readonly #held: Uint8Array[] = []
  readonly #subscriptions = new Map<WebSocket, Subscription>()

  constructor(network: NetworkLayout, seat: Seat, chain: ShardChain) {
    this.#network = network
    this.seat = seat
    this.chain = chain
  }

  get isCutOff(): boolean {
    return this.rules.values().some((rule) => rule.isPartitioned && rule.untilMs > Date.now())
  }

  /** Hands the transfers that it holds to its shard. Call it before each block. */
  offer(): void {
    if (this.#held.length > 0 && !this.isCutOff) this.chain.pool.push(...this.#held.splice(0))
  }

  /** Reports the blocks that it has not reported yet. */
  catchUp(): void {
    if (!this.isCutOff) this.height = this.chain.blocks.length
    for (const [socket, each] of this.#subscriptions)
      for (; each.next <= this.height; each.next++)
        socket.send(this.chain.blocks[each.next - 1]?.[each.detail] ?? '')
  }

  status() {
    const { height, chain } = this
    return answerWith({
      ...this.#network,
      ...this.seat,
      id: this.seat,
      view: height,
      committedHeight: height,
      executedHeight: height,
      quietMs: Date.now() - chain.madeAtMs,
      epoch: 0,
      votesFromEpoch: 0,
      counters: {
        blocks: height,
        results: chain.committed,
        committed: chain.committed,
        batches: [],
      },
    })
  }

  serveStream(socket: WebSocket): void {
    const send = (frame: ServerFrame) => socket.send(encodeServerFrame(frame))
    const { networkId } = this.#network
    const { seat, height } = this
    send({ kind: 'welcome', networkId, id: seat, ...seat, configuration: 0, height })
    send({ kind: 'grant', total: Number.MAX_SAFE_INTEGER })
    socket.on('error', () => undefined).on('close', () => this.#subscriptions.delete(socket))
    socket.on('message', (data: Buffer) => {
      const decoded = decodeClientFrame(data)
      if (decoded.kind === 'malformed') throw new Error(decoded.reason)
      const frame = decoded.value
      if (frame.kind === 'submit') {
        const count = this.#take(frame.transactions)
        send({ kind: 'acknowledged', ranges: [{ firstReference: frame.firstReference, count }] })
      } else if (frame.kind === 'eventRequest') {
        const block = frame.height <= this.height ? this.chain.blocks[frame.height - 1] : undefined
        if (block !== undefined) socket.send(block.full)
        else send({ kind: 'eventMissing', height: frame.height, lowestHeight: 1 })
      } else if (frame.detail === 'none') this.#subscriptions.delete(socket)
      else {
        const next = frame.fromHeight || this.height + 1
        this.#subscriptions.set(socket, { detail: frame.detail, next })
        this.catchUp()
      }
    })
  }

  #take(bytes: Uint8Array): number {
    const before = this.#held.length
    for (let at = 0; at < bytes.length;)
      this.#held.push(bytes.subarray(at, (at += readTransactionLength(arenaOf(bytes), at))))
    this.submitted += this.#held.length - before
    return this.#held.length - before
  }
}
