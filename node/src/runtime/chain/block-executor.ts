/**
 * Executes final blocks, one at a time and in order of height. A block names its batches and
 * bundles by digest, so their bodies have to be gathered first (final-block.ts). They come from a
 * bounded cache of newly logged ones (body-cache.ts), or else from the log. After a block in which
 * contracts ran, the next one waits for a timer, so that votes are not held up by several such
 * blocks. `Runtime` enqueues each block that the replica commits. At a start, `catchUp` executes
 * the final blocks that the log has above the ledger's height.
 *
 * chain-index.ts knows where batches, bundles, proposals and commit certificates lie in the log,
 * and which block is final at each height. It is kept in memory (position-table.ts), and rebuilt at
 * each start. log-lookup.ts has searches that use it, such as the answers to peers' requests. They
 * are generators that yield positions and receive bytes, so that the same search runs on a real
 * disk and on a simulated one.
 */
import type { CommittedBlock, ExecutedBlock, Ledger } from '@shardnet/protocol/ledger'
import type { Hash } from '@shardnet/protocol/primitives'
import {
  batchDigestOf,
  importDigestOf,
  type Certificate,
  type ImportBundle,
  type LogRecord,
  type Proposal,
} from '@shardnet/protocol/wire'
import type { Completion, RuntimePorts } from '../ports.ts'
import { BodyCache } from './body-cache.ts'
import type { ChainIndex } from './chain-index.ts'
import {
  type BodySources,
  type CommitEffect,
  type CommitNotice,
  executeFinalBlock,
  findNextUnexecutedBlock,
  gatherBlockBodies,
} from './final-block.ts'

/** The memory that a bundle takes besides its messages. */
const BUNDLE_PROOF_BYTES = 2_048

/** A committed block together with the results of executing it. */
export interface Execution {
  readonly hash: Hash
  readonly proposal: Proposal
  readonly certificate: Certificate | null
  /** A committed block, with the bodies of the batches that it names. */
  readonly block: CommittedBlock
  readonly imports: readonly ImportBundle[]
  readonly executed: ExecutedBlock
  readonly notice: CommitNotice
  readonly seconds: number
  /** The time from its commit, which includes the wait for earlier blocks and for its bodies. */
  readonly secondsSinceCommit: number
}

interface Queued {
  readonly effect: CommitEffect
  readonly atMs: number
}

interface ExecutorOptions {
  readonly ledger: Ledger
  readonly index: ChainIndex
  readonly bodyBytesMax: number
}

interface ExecutorListener {
  executed(execution: Execution): void
  fatal(error: unknown): void
}

export class BlockExecutor {
  readonly #ledger: Ledger
  readonly #sources: BodySources
  readonly #ports: Pick<RuntimePorts, 'clock' | 'log'>
  readonly #listener: ExecutorListener
  readonly #queue: Queued[] = []
  /** The callbacks to run when no block is in execution any more. */
  readonly #onIdle: (() => void)[] = []
  #isBusy = false
  #isStopped = false

  constructor(
    { ledger, index, bodyBytesMax }: ExecutorOptions,
    ports: Pick<RuntimePorts, 'clock' | 'log'>,
    listener: ExecutorListener,
  ) {
    this.#ledger = ledger
    const bodies = new BodyCache<Uint8Array>(bodyBytesMax)
    this.#sources = { index, bodies, bundles: new BodyCache(bodyBytesMax) }
    this.#ports = ports
    this.#listener = listener
  }

  /** Keeps a logged batch or bundle in memory, which saves reading it for its execution. */
  keepBody(record: LogRecord): void {
    const { bodies, bundles } = this.#sources
    // No block will name the batches that an epoch left unordered, and the log has the bundles.
    if (record.kind === 'epochStart') for (const cache of [bodies, bundles]) cache.clear()
    if (record.kind === 'batch')
      bodies.put(batchDigestOf(record.signed.header), record.body, record.body.length)
    if (record.kind !== 'import') return
    const { bundle } = record
    bundles.put(importDigestOf(bundle), bundle, bundle.messages.length + BUNDLE_PROOF_BYTES)
  }

  enqueue(block: CommitEffect): void {
    this.#queue.push({ effect: block, atMs: this.#ports.clock.nowMs() })
    if (!this.#isBusy) this.#executeNext()
  }

  /**
   * Executes the final blocks that the log has above the ledger's height, before any other. It
   * completes early if the executor stops, and fails if the next block cannot be found.
   */
  catchUp(completion: Completion<void>): void {
    this.#ports.log.lookUp(findNextUnexecutedBlock(this.#sources.index, this.#ledger), {
      done: (block) => {
        if (block === null || this.#isStopped) return completion.done()
        this.#onIdle.push(() => this.catchUp(completion))
        this.enqueue(block)
      },
      failed: (error) => completion.failed(error),
    })
  }

  /** Calls back after the block that is being executed. No further block is executed. */
  stop(done: () => void): void {
    this.#isStopped = true
    if (this.#isBusy) this.#onIdle.push(done)
    else done()
  }

  #executeNext(): void {
    const next = this.#isStopped ? undefined : this.#queue.shift()
    this.#isBusy = next !== undefined
    if (next === undefined) {
      for (const run of this.#onIdle.splice(0)) run()
      return
    }
    this.#ports.log.lookUp(gatherBlockBodies(next.effect, this.#sources), {
      done: (block) => {
        const { evm } = this.#execute(next, block)
        // Contracts can take half a second, and votes must not wait for several such blocks.
        if (evm !== undefined && evm.work > 0)
          this.#ports.clock.setTimer(0, () => this.#executeNext())
        else this.#executeNext()
      },
      failed: (error) => {
        this.#isStopped = true
        this.#listener.fatal(error)
        this.#executeNext()
      },
    })
  }

  #execute({ effect, atMs }: Queued, block: CommittedBlock): ExecutedBlock {
    const { hash, proposal, certificate } = effect
    const { clock } = this.#ports
    const startMs = clock.nowMs()
    const result = executeFinalBlock(this.#ledger, block)
    const seconds = (clock.nowMs() - startMs) / 1000
    const { imports } = block
    const times = { seconds, secondsSinceCommit: seconds + (startMs - atMs) / 1000 }
    this.#listener.executed({ hash, proposal, certificate, block, imports, ...result, ...times })
    return result.executed
  }
}
