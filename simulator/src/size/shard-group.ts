import { must } from '@shardnet/protocol/primitives'
import { BrokenPromise } from './shard-chain.ts'
import type { CrossFrame } from './shard-context.ts'
import { type ShardOutcome, ShardRun } from './shard-run.ts'
import { createSizeGenesis } from './size-genesis.ts'
import type { SizePlan } from './size-plan.ts'

/** What a thread is started with. */
export interface GroupSetup {
  readonly plan: SizePlan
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
  /** The promise that does not hold, if any. */
  readonly broken: string | null
}

/** The shards of one thread. Each runs alone through a whole window. */
export class ShardGroup {
  readonly #runs: ReadonlyMap<number, ShardRun>

  constructor({ plan, shards }: GroupSetup) {
    const genesis = createSizeGenesis(plan)
    this.#runs = new Map(shards.map((shard) => [shard, new ShardRun(plan, genesis, shard)]))
  }

  run({ endMs, frames }: WindowOrder): WindowReport {
    const runs = [...this.#runs.values()]
    for (const frame of frames) must(this.#runs.get(frame.to.shard), 'our shard').accept(frame)
    try {
      const outgoing = runs.flatMap((run) => run.runUntil(endMs))
      const open = runs.reduce(
        (sum, { tally: { counts } }) => sum + counts.sent - counts.committed - counts.failed,
        0,
      )
      return { frames: outgoing, open, broken: null }
    } catch (error) {
      if (!(error instanceof BrokenPromise)) throw error
      return { frames: [], open: 0, broken: error.message }
    }
  }

  outcomes(): ShardOutcome[] {
    return [...this.#runs.values()].map((run) => run.outcome())
  }
}
