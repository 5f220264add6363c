import type { Tally, TallyRecord } from '@shardnet/load-generator/counting'
import { type Hash, must } from '@shardnet/protocol/primitives'
import { InvariantViolation } from './shard-chain.ts'
import type { CrossFrame } from './shard-context.ts'
import { type ShardOutcome, ShardRun } from './shard-run.ts'
import { createLargeScaleGenesis } from './genesis.ts'
import type { LargeScalePlan } from './plan.ts'
import { createTally, openOf } from './tally.ts'

/** The first message to a worker thread: the plan, and the shards that the thread simulates. */
export interface GroupSetup {
  readonly plan: LargeScalePlan
  readonly shards: readonly number[]
}

/** Take these frames, in this order, and run to that time. */
export interface WindowOrder {
  readonly endMs: number
  readonly frames: readonly CrossFrame[]
}

export interface WindowReport {
  readonly frames: readonly CrossFrame[]
  /** Transfers sent here, less those that ended here; only the sum over groups has a meaning. */
  readonly open: number
  /** The invariant that does not hold, if any. */
  readonly violation: string | null
}

/** The outcome of the shards of one thread. */
export interface GroupOutcome {
  readonly networkId: Hash
  readonly tally: TallyRecord
  readonly shards: readonly ShardOutcome[]
}

/** The shards of one thread. Each runs alone through a whole window. */
export class ShardGroup {
  readonly #runs: ReadonlyMap<number, ShardRun>
  readonly #networkId: Hash
  readonly #tally: Tally

  constructor({ plan, shards }: GroupSetup) {
    const genesis = createLargeScaleGenesis(plan)
    this.#networkId = genesis.networkId
    this.#tally = createTally(plan)
    this.#runs = new Map(shards.map((at) => [at, new ShardRun(plan, genesis, at, this.#tally)]))
  }

  run({ endMs, frames }: WindowOrder): WindowReport {
    const runs = [...this.#runs.values()]
    for (const frame of frames) must(this.#runs.get(frame.to.shard), 'our shard').accept(frame)
    try {
      const outgoing = runs.flatMap((run) => run.runUntil(endMs))
      return { frames: outgoing, open: openOf(this.#tally), violation: null }
    } catch (error) {
      if (!(error instanceof InvariantViolation)) throw error
      return { frames: [], open: 0, violation: error.message }
    }
  }

  outcome(): GroupOutcome {
    const shards = [...this.#runs.values()].map((run) => run.outcome())
    return { networkId: this.#networkId, tally: this.#tally.record(), shards }
  }
}
