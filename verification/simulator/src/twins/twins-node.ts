import { ChargedCrypto } from '@shardnet/model/parts'
import type { Effect, Input, ReplicaOptions } from '@shardnet/protocol/consensus'
import { type EventQueue, MemoryReplica } from '@shardnet/protocol/memory'
import type { Random } from '@shardnet/protocol/primitives'
import type { LogRecord, PeerMessage, Seat } from '@shardnet/protocol/wire'
import { MainThread } from '../world/main-thread.ts'
import type { TwinsCheck, WatchedNode } from './twins-check.ts'

const DISK_MEAN_MS = 0.5

/** What a node needs of its scenario. */
export interface NodePorts {
  readonly queue: EventQueue
  readonly random: Random
  readonly check: TwinsCheck
  send(from: TwinsNode, to: 'all' | readonly number[], message: PeerMessage): void
  onSkipped(): void
}

/** One process of a scenario; a twin's seat has two. */
export class TwinsNode extends MemoryReplica implements WatchedNode {
  readonly node: number
  readonly name: string
  readonly seat: Seat
  readonly isTwin: boolean
  readonly #ports: NodePorts
  readonly #crypto: ChargedCrypto
  /** Signing and checking keep it busy, and everybody else waits. */
  #thread: MainThread

  constructor(
    { node, isTwin }: { readonly node: number; readonly isTwin: boolean },
    options: ReplicaOptions,
    ports: NodePorts,
  ) {
    const crypto = new ChargedCrypto(options.crypto)
    super({ ...options, crypto }, ports.queue)
    this.node = node
    this.name = `node ${node}`
    this.seat = { shard: options.shard, validator: options.self }
    this.isTwin = isTwin
    this.#ports = ports
    this.#crypto = crypto
    this.#thread = new MainThread(ports.queue)
  }

  override feed(input: Input): void {
    if (!this.isAlive) return
    if (this.#thread.isFree) this.#step(input)
    else this.#thread.hold(() => this.#step(input))
  }

  #step(input: Input): void {
    // Whoever meets its own signature on what it never signed stops voting; a twin goes on.
    if (this.isTwin) this.replica.own.onActivation(true)
    try {
      super.feed(input)
    } catch (error) {
      if (!(error instanceof Error)) throw error
      this.isAlive = false
      this.#ports.check.onDefect(this, error)
    } finally {
      this.#thread.compute(this.#crypto.takeChargedMs())
    }
  }

  /** Reading the log is part of the start, and delays nobody. */
  protected override recover(): void {
    this.#thread.end()
    this.#thread = new MainThread(this.queue)
    super.recover()
    this.#crypto.takeChargedMs()
  }

  protected override send(to: 'all' | readonly number[], message: PeerMessage): void {
    this.#ports.send(this, to, message)
  }

  protected override writtenAtMs(earlierMs: number): number {
    return Math.max(this.queue.nowMs, earlierMs) + this.#ports.random.exponential(DISK_MEAN_MS)
  }

  protected override onDurable(records: readonly LogRecord[]): readonly LogRecord[] {
    this.#ports.check.onDurable(this, records)
    return records
  }

  protected override onEffect(effect: Effect): void {
    const { check } = this.#ports
    if (effect.kind === 'commit') {
      const { height } = effect.proposal.header
      if (height !== this.committed.length + 1)
        check.onDefect(
          this,
          new Error(`height ${height} is delivered after ${this.committed.length}`),
        )
      check.onCommit(this, effect)
    }
    if (effect.kind === 'halt') check.onHalt(this, effect.reason)
    if (effect.kind !== 'note') return
    if (effect.note.kind === 'skipped') this.#ports.onSkipped()
    if (effect.note.kind === 'evidence') check.onEvidence(this, effect.note.validator)
  }
}
