import type { ServeRequest } from '@shardnet/protocol/consensus'
import { LogError } from '@shardnet/protocol/log'
import type { PeerMessage } from '@shardnet/protocol/wire'
import { FairScheduler } from '../common/fair-scheduler.ts'
import type { ChainReader } from './chain-reader.ts'

/**
 * Requests of one peer that are served at the same time; further ones get no answer, and the peer
 * repeats them later.
 */
const AT_ONCE_MAX = 32
/**
 * The share of the thread's time that answers to peers' fetch requests may take. A request of a few
 * bytes may ask for 250 KB.
 */
const ANSWERS = { share: { least: 0.25, most: 0.25 }, burstMs: 50 }
/**
 * Milliseconds that answering a peer's fetch request takes after its first disk read, by kind of
 * request, on a slow core.
 */
const READ_MS = { batch: 0.5, import: 0.5, proposal: 0.5, link: 0.5, blocks: 3, state: 3 } as const
/** Maximum number of unreadable log positions that are reported, each once. */
const REPORTS_MAX = 64

/** The callbacks that send the answers to peers' fetch requests, and report errors. */
export interface AnswerPorts {
  reply(to: number, message: PeerMessage): void
  /**
   * Reports that a requested record can no longer be read, which the validator's operator has to
   * know.
   */
  unreadable(error: LogError): void
  fatal(error: unknown): void
}

interface Peer {
  /** The number of a peer's fetch requests that have not been answered yet. */
  underWay: number
}

/**
 * Serves other members' fetch requests from the log, with fair scheduling. A damaged record is
 * reported and is not fatal, because they can get it from another member.
 */
export class PeerAnswers {
  readonly #reader: ChainReader
  readonly #ports: AnswerPorts
  readonly #turns = new FairScheduler(ANSWERS)
  readonly #peers = new Map<number, Peer>()
  readonly #reported = new Set<string>()

  constructor(reader: ChainReader, ports: AnswerPorts) {
    this.#reader = reader
    this.#ports = ports
  }

  answer(to: number, request: ServeRequest): Promise<void> {
    return this.answerWith(to, request.kind, () => this.#reader.answer(request))
  }

  /**
   * Answers a peer's request with the message that `read` supplies. `read` may throw a LogError.
   */
  async answerWith(
    to: number,
    kind: keyof typeof READ_MS,
    read: () => Promise<PeerMessage | null>,
  ): Promise<void> {
    const peer = this.#peers.getOrInsertComputed(to, () => ({ underWay: 0 }))
    if (peer.underWay >= AT_ONCE_MAX) return
    peer.underWay++
    try {
      const message = await this.#turns.run(peer, read, READ_MS[kind])
      if (message !== null) this.#turns.timed(peer, () => this.#ports.reply(to, message))
    } catch (error) {
      if (error instanceof LogError) this.#report(error)
      else this.#ports.fatal(error)
    } finally {
      peer.underWay--
    }
  }

  #report(error: LogError): void {
    if (error.code === 'closed' || error.code === 'pruned' || this.#reported.has(error.message))
      return
    if (this.#reported.size >= REPORTS_MAX) return
    this.#reported.add(error.message)
    this.#ports.unreadable(error)
  }
}
