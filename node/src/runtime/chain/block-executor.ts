import { performance } from 'node:perf_hooks'
import type { CommittedBlock, ExecutedBlock, Ledger } from '@shardnet/protocol/ledger'
import type { Hash } from '@shardnet/protocol/primitives'
import type { Certificate, ImportBundle, Proposal } from '@shardnet/protocol/wire'
import type { CommitNotice } from './final-block.ts'
import type { BodyCache } from './body-cache.ts'
import type { ChainReader } from '../../host/chain/chain-reader.ts'
import { executeFinal, gatherBlock, type CommitEffect, findUnexecuted } from './final-block.ts'

/** A final block with its execution. */
export interface Execution {
  readonly hash: Hash
  readonly proposal: Proposal
  readonly certificate: Certificate | null
  readonly imports: readonly ImportBundle[]
  readonly executed: ExecutedBlock
  readonly notice: CommitNotice
  readonly seconds: number
}

/** The source of block bodies, and the listeners for executed blocks. */
export interface ExecutorPorts {
  readonly ledger: Ledger
  readonly reader: ChainReader
  readonly bodies: BodyCache<Uint8Array>
  readonly bundles: BodyCache<ImportBundle>
  executed(execution: Execution): void
  fatal(error: unknown): void
}

/**
 * Executes final blocks one after the other; bodies that are no longer in memory come from the log.
 */
export class BlockExecutor {
  readonly #ports: ExecutorPorts
  readonly #queue: CommitEffect[] = []
  #draining: Promise<void> | null = null
  #isStopped = false

  constructor(ports: ExecutorPorts) {
    this.#ports = ports
  }

  enqueue(block: CommitEffect): void {
    this.#queue.push(block)
    this.#draining ??= this.#drain()
  }

  /** Executes the final blocks that the log has above the ledger's height, before any other. */
  async catchUp(): Promise<void> {
    const { reader, ledger } = this.#ports
    while (!this.#isStopped) {
      const block = await reader.run(findUnexecuted(reader.index, ledger))
      if (block === null) return
      this.enqueue(block)
      await this.#draining
    }
  }

  /** Ends after the block that is being executed. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#draining
  }

  async #drain(): Promise<void> {
    try {
      for (
        let next = this.#queue.shift();
        next !== undefined && !this.#isStopped;
        next = this.#queue.shift()
      ) {
        const { reader } = this.#ports
        const block = await reader.run(gatherBlock(next, { ...this.#ports, index: reader.index }))
        this.#execute(next, block)
      }
    } catch (error) {
      this.#isStopped = true
      this.#ports.fatal(error)
    } finally {
      this.#draining = null
    }
  }

  #execute({ hash, proposal, certificate }: CommitEffect, block: CommittedBlock): void {
    const startMs = performance.now()
    const { executed, notice } = executeFinal(this.#ports.ledger, block)
    const seconds = (performance.now() - startMs) / 1000
    this.#ports.executed({
      hash,
      proposal,
      certificate,
      imports: block.imports,
      executed,
      notice,
      seconds,
    })
  }
}
