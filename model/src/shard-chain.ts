import { type CommitEffect, buildExecutedInput } from '@shardnet/node/runtime'
import { type Input, isBodyFull } from '@shardnet/protocol/consensus'
import type { CommittedBlock, ExecutedBlock, Ledger } from '@shardnet/protocol/ledger'
import { MemoryLog } from '@shardnet/protocol/memory'
import { must, mustHold } from '@shardnet/protocol/primitives'
import { faultyMaxOf } from '@shardnet/protocol/wire'
import { COSTS } from './costs.ts'
import { createLedger, type LargeScaleGenesis } from './genesis.ts'
import type { ShardTally } from './tally.ts'

/**
 * The wall-clock time of all validators at the start. It lies in the past, because a real validator
 * refuses blocks from the future.
 */
export const WALL_MS = 1_700_000_000_000

/** Thrown when an invariant of the protocol does not hold. The run ends with exit code 1. */
export class InvariantViolation extends Error {
  override readonly name = 'InvariantViolation'
}

/** A final block that not all members have executed yet. */
interface Execution {
  readonly block: CommittedBlock
  readonly executed: ExecutedBlock
  readonly input: Input
  /** The CPU time of executing a block, which is charged to each member. */
  readonly costMs: number
  /** For each member that has executed the block, the time at which its report reaches clients. */
  readonly doneAtMs: number[]
}

/**
 * The log and the ledger that all members of a shard share, since each would compute the same. Each
 * member is still charged the CPU time.
 */
export class ShardChain {
  readonly ledger: Ledger
  readonly log = new MemoryLog()
  fullBlocks = 0
  #reportedHeight = 0
  readonly #size: number
  /**
   * Counts the reported transfers. Null with real client signatures, whose tags do not hold the
   * sending time.
   */
  readonly #tally: ShardTally | null
  readonly #executions = new Map<number, Execution>()

  constructor(genesis: LargeScaleGenesis, shard: number, tally: ShardTally, outboxWindow: number) {
    this.ledger = createLedger(genesis, { shard, outboxWindow })
    this.#size = must(genesis.committeeSizes[shard], 'a shard has a size')
    this.#tally = genesis.signer.signTransfer === undefined ? tally : null
  }

  /**
   * Records a member's commit of a block, and executes the block if no member has committed it
   * before.
   * @throws InvariantViolation when another member committed another block at that height.
   */
  commit(effect: CommitEffect): Execution {
    const { height, shard } = effect.proposal.header
    const known = this.log.final[height - 1]
    if (known === undefined) return this.#execute(effect)
    if (known !== effect.hash)
      throw new InvariantViolation(`shard ${shard} has two blocks at height ${height}`)
    return must(this.#executions.get(height), 'a member commits a height once')
  }

  /**
   * Counts the blocks whose reports from f + 1 members have reached the clients, and forgets those
   * that all members have executed. Call it when all members have advanced to `nowMs`.
   */
  settle(nowMs: number): void {
    const faultyMax = faultyMaxOf(this.#size)
    for (const execution of this.#executions.values()) {
      const { block, executed, doneAtMs } = execution
      if (doneAtMs.length > faultyMax && block.height > this.#reportedHeight) {
        const atMs = must(doneAtMs.toSorted((a, b) => a - b)[faultyMax], 'f + 1 have executed')
        // A member that is closer to the clients may still overtake a report that is under way.
        if (atMs > nowMs && doneAtMs.length < this.#size) return
        this.#reportedHeight = block.height
        this.#tally?.onReported(executed.event, atMs, WALL_MS + atMs - block.timeMs)
      }
      if (doneAtMs.length === this.#size) this.#forget(execution)
    }
  }

  #forget({ block }: Execution): void {
    this.#executions.delete(block.height)
    this.log.forgetBlockData(block.hash)
  }

  #execute(effect: CommitEffect): Execution {
    const block = this.#gather(effect)
    const executed = this.ledger.executeBlock(block)
    const { batches, credits } = executed.event
    const costMs = sumCounts(batches) * COSTS.executeMs + sumCounts(credits) * COSTS.creditMs
    const input = buildExecutedInput(executed)
    const execution = { block, executed, input, costMs, doneAtMs: [] }
    if (isBodyFull(effect.proposal.body)) this.fullBlocks++
    this.log.final.push(effect.hash)
    this.#executions.set(block.height, execution)
    return execution
  }

  #gather({ hash, proposal: { header, body } }: CommitEffect): CommittedBlock {
    const imports = body.imports.map(({ digest }) => {
      const logged = this.log.answer({ kind: 'import', digest })
      mustHold(logged?.kind === 'import', 'a final import is in the log')
      return logged.bundle
    })
    const batches = body.batches.map(({ author, sequence, digest }) => {
      const logged = this.log.answer({ kind: 'batch', digest })
      mustHold(logged?.kind === 'batch', 'a final batch is in the log')
      return { author, sequence, digest, body: logged.body }
    })
    const { height, view, timeMs } = header
    return { height, view, hash, timeMs, isClosing: false, imports, batches }
  }
}

function sumCounts(parts: readonly { readonly count: number }[]): number {
  return parts.reduce((sum, { count }) => sum + count, 0)
}
