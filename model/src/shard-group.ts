import type { Tally, TallyRecord } from '@shardnet/load-generator/counting'
import { WorkloadError } from '@shardnet/load-generator/schema'
import { type Hash, must } from '@shardnet/protocol/primitives'
import type { InjectedFault } from './faults.ts'
import { InvariantViolation } from './shard-chain.ts'
import type { CrossFrame } from './shard-context.ts'
import { type ShardOutcome, ShardRun } from './shard-run.ts'
import { createLargeScaleGenesis } from './genesis.ts'
import { type LargeScalePlan, computeSyncWindowMs } from './plan.ts'
import { countOpenTransfersAndMoves, createThreadTallyAndDraws } from './tally.ts'

/** The first message to a worker thread: the plan, and the shards that the thread simulates. */
export interface GroupSetup {
  readonly plan: LargeScalePlan
  readonly shards: readonly number[]
}

/**
 * An order to a worker thread: accept these frames of other threads, begin these faults, and run
 * until `endMs`.
 */
export interface WindowOrder {
  readonly endMs: number
  readonly frames: readonly CrossFrame[]
  readonly hits?: readonly InjectedFault[]
}

export interface WindowReport {
  /** The network frames that a worker thread's shards have sent to the shards of other threads. */
  readonly frames: readonly CrossFrame[]
  /**
   * The transfers sent in this thread's shards minus those that ended in them. Only the sum over
   * all threads is meaningful.
   */
  readonly open: number
  /** The message of a protocol invariant that a worker thread found violated, if any. */
  readonly violation: string | null
  /** The error message of a user's workload profile, if it has failed to generate a transfer. */
  readonly refusal?: string
  /** In a run with faults: each shard with its newest view. */
  readonly views?: readonly (readonly [number, number])[]
}

/** The outcome of the shards of one thread. */
export interface GroupOutcome {
  readonly networkId: Hash
  readonly tally: TallyRecord
  readonly shards: readonly ShardOutcome[]
}

/**
 * The shards that one worker thread simulates. Each runs alone through a whole synchronisation
 * window.
 */
export class ShardGroup {
  readonly #runs: ReadonlyMap<number, ShardRun>
  readonly #networkId: Hash
  readonly #tally: Tally
  readonly #windowMs: number
  readonly #hasFaults: boolean
  /** The frames that this thread's shards sent to each other in the last synchronisation window. */
  #own: readonly CrossFrame[] = []
  #nowMs = 0

  constructor({ plan, shards }: GroupSetup) {
    const genesis = createLargeScaleGenesis(plan)
    this.#networkId = genesis.networkId
    const shared = createThreadTallyAndDraws(plan, shards)
    this.#tally = shared.tally
    this.#windowMs = computeSyncWindowMs(plan)
    this.#hasFaults = plan.faults.length > 0
    this.#runs = new Map(shards.map((at) => [at, new ShardRun(plan, genesis, at, shared)]))
  }

  /**
   * Simulates a worker thread's shards up to a given time, which may lie more than one
   * synchronisation window ahead only if no other thread has shards.
   */
  run({ endMs, frames, hits = [] }: WindowOrder): WindowReport {
    for (const hit of hits) for (const run of this.#runs.values()) run.apply(hit)
    try {
      let foreign = frames
      while (this.#nowMs < endMs) foreign = this.#runWindow(foreign, endMs)
      const report = {
        frames: foreign,
        open: countOpenTransfersAndMoves(this.#tally),
        violation: null,
      }
      if (!this.#hasFaults) return report
      return { ...report, views: [...this.#runs].map(([shard, run]) => [shard, run.view]) }
    } catch (error) {
      if (error instanceof WorkloadError)
        return { frames: [], open: 0, violation: null, refusal: error.message }
      if (!(error instanceof InvariantViolation)) throw error
      return { frames: [], open: 0, violation: error.message }
    }
  }

  /**
   * Simulates the thread's shards for one synchronisation window, and returns the frames for other
   * threads. Frames are accepted in the order of their sending shards, so the number of threads
   * does not matter.
   */
  #runWindow(foreign: readonly CrossFrame[], endMs: number): readonly CrossFrame[] {
    for (const frame of [...this.#own, ...foreign].sort((a, b) => a.from.shard - b.from.shard))
      must(this.#runs.get(frame.to.shard), 'our shard').accept(frame)
    this.#nowMs = Math.min(endMs, this.#nowMs + this.#windowMs)
    const sent = [...this.#runs.values()].flatMap((run) => run.runUntil(this.#nowMs))
    this.#own = sent.filter(({ to }) => this.#runs.has(to.shard))
    return sent.filter(({ to }) => !this.#runs.has(to.shard))
  }

  outcome(): GroupOutcome {
    const shards = [...this.#runs.values()].map((run) => run.outcome())
    return { networkId: this.#networkId, tally: this.#tally.record(), shards }
  }
}
