import { availableParallelism } from 'node:os'
import { Worker } from 'node:worker_threads'
import type { EvmParameters } from '@shardnet/protocol/evm'
import { HISTORIES_BYTES_MAX } from '../size.ts'
import type { ChainGroup } from './chains.ts'
import {
  type ChainUpdate,
  type ChainReport,
  type ConnectionId,
  type FromWorker,
  type ToWorker,
  describeUnservedChain,
  type WorkerSetup,
} from './messages.ts'

/**
 * A client's connection to the Ethereum chains, which can have sessions in several worker threads.
 */
export interface EvmConnection extends ConnectionId {
  /** Sends a notification of a subscription. */
  push(body: Uint8Array): void
  /** Is called when a subscription of the connection cannot go on. */
  onLost(): void
}

/** The answer to a request, or a sentence that says why the chain cannot answer at present. */
export type ThreadAnswer =
  | { readonly kind: 'answer'; readonly body: Uint8Array | null }
  | { readonly kind: 'unavailable'; readonly reason: string }

/** The delay before a failed thread is started again. It doubles with each failure in a row. */
const RESTART_MS = { least: 500, most: 30_000 }

/** Spreads a ledger's chains over worker threads, at most one for each core. */
export function startChainThreads(
  parameters: EvmParameters,
  folder: string,
  log: (line: string) => void,
): ChainThread[] {
  const indexes = Array.from({ length: parameters.chains }, (_, index) => index)
  const count = Math.min(parameters.chains, availableParallelism())
  const bytesMax = HISTORIES_BYTES_MAX / parameters.chains
  return indexes.slice(0, count).map((at) => {
    const chains = indexes.filter((index) => index % count === at)
    return new ChainThread({ parameters, bytesMax, chains, folder }, log)
  })
}

/** The main thread's side of a worker thread with some chains. It restarts a worker that fails. */
export class ChainThread implements ChainGroup {
  /** The last status report of each Ethereum chain of this worker thread. */
  reports: readonly ChainReport[] = []
  /**
   * The reason why the chains' last worker thread failed; null once its replacement has reported.
   */
  failure: string | null = null
  readonly #setup: WorkerSetup
  readonly #log: (line: string) => void
  readonly #requests = new Map<number, (answer: ThreadAnswer) => void>()
  readonly #connections = new Map<number, EvmConnection>()
  /**
   * The last message that told each chain where its shards are, which is sent again to a new worker
   * thread.
   */
  readonly #shards = new Map<number, ToWorker>()
  #worker: Worker | null = null
  #nextId = 0
  #restartMs = RESTART_MS.least
  #restartTimer: NodeJS.Timeout | undefined

  constructor(setup: WorkerSetup, log: (line: string) => void) {
    this.#setup = setup
    this.#log = log
    this.#start()
  }

  get chains(): readonly number[] {
    return this.#setup.chains
  }

  tell(message: ChainUpdate): void {
    if (message.kind === 'shards') this.#shards.set(message.chain, message)
    this.#post(message)
  }

  request(chain: number, from: EvmConnection, bytes: Uint8Array): Promise<ThreadAnswer> {
    if (this.#worker === null) return Promise.resolve(this.#unavailable())
    const connection = { id: from.id, owner: from.owner, isWebSocket: from.isWebSocket }
    // The bytes may be a view of a larger buffer, which would be cloned as a whole.
    const id = this.#nextId++
    const body = new Uint8Array(bytes)
    this.#connections.set(from.id, from)
    this.#post({ kind: 'request', id, chain, connection, body }, [body.buffer])
    return new Promise((resolve) => this.#requests.set(id, resolve))
  }

  onClosed({ id }: EvmConnection): void {
    if (this.#connections.delete(id)) this.#post({ kind: 'closed', connection: id })
  }

  /**
   * Terminates the worker thread of some Ethereum chains. Writes to a chain's history are atomic,
   * so none is left incomplete.
   */
  async stop(): Promise<void> {
    const worker = this.#worker
    clearTimeout(this.#restartTimer)
    this.#abandon('its thread was stopped')
    await worker?.terminate()
  }

  #start(): void {
    const worker = new Worker(new URL('chain-worker.ts', import.meta.url), {
      workerData: this.#setup,
    })
    const startedAtMs = performance.now()
    let cause: unknown = 'no error'
    this.#worker = worker
    worker.on('message', (message: FromWorker) => this.#onMessage(message))
    worker.on('error', (error) => (cause = error))
    worker.once('exit', () => {
      if (this.#worker !== worker) return
      const detail = cause instanceof Error ? cause.stack : String(cause)
      this.#log(`The thread of the chains ${this.#setup.chains.join(', ')} failed: ${detail}`)
      this.#abandon(`its thread failed and will be restarted (${String(cause)})`)
      if (performance.now() - startedAtMs > RESTART_MS.most) this.#restartMs = RESTART_MS.least
      this.#restartTimer = setTimeout(() => this.#start(), this.#restartMs)
      this.#restartMs = Math.min(RESTART_MS.most, 2 * this.#restartMs)
    })
    for (const message of this.#shards.values()) this.#post(message)
  }

  #abandon(failure: string): void {
    this.#worker = null
    this.failure = failure
    for (const resolve of this.#requests.values()) resolve(this.#unavailable())
    for (const connection of this.#connections.values()) connection.onLost()
    this.#requests.clear()
    this.#connections.clear()
  }

  #unavailable(): ThreadAnswer {
    return { kind: 'unavailable', reason: describeUnservedChain(this.failure ?? '') }
  }

  #post(message: ToWorker, transfer: readonly ArrayBuffer[] = []): void {
    this.#worker?.postMessage(message, transfer)
  }

  #onMessage(message: FromWorker): void {
    if (message.kind === 'log') this.#log(message.line)
    else if (message.kind === 'push') this.#connections.get(message.connection)?.push(message.body)
    else if (message.kind === 'lost') this.#connections.get(message.connection)?.onLost()
    else if (message.kind === 'reports') {
      this.reports = message.reports
      this.failure = null
    } else {
      this.#requests.get(message.id)?.({ kind: 'answer', body: message.body })
      this.#requests.delete(message.id)
    }
  }
}
