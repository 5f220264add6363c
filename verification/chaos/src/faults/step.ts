import type { Seat } from '@shardnet/protocol/wire'
import type { LocalTestnet } from '@shardnet/cli/testing'
import type { ExitWatch } from '../testnet/exit-watch.ts'
import type { Step } from './schedule.ts'
import type { SmallDisks } from './small-disk.ts'

/** What a step needs to inject its fault. */
export interface StepContext {
  readonly testnet: LocalTestnet
  /** Null where this machine does not let us mount. */
  readonly disks: SmallDisks | null
  readonly exits: ExitWatch
  /** Folder for copies of logs. */
  readonly copies: string
}

/** The outcome of a step. */
export interface StepOutcome {
  /** Whom it hit. */
  readonly victims: readonly Seat[]
  /** Whether the fault's effect was observed. Only then does the step count. */
  readonly hasFired: boolean
  /** The observation, as text. */
  readonly seen: string
  /** Recovery, in milliseconds; what does not apply is left out. */
  readonly longestGapMs?: number
  readonly inSyncMs?: number
  readonly firstCommitMs?: number
}

/** Injects one class of fault, and waits for recovery. */
export type StepRunner = (step: Step, tools: StepContext) => Promise<StepOutcome>

export function victimOf({ shard, victim }: Step): Seat {
  return { shard, validator: victim }
}

export function selectorOf({ shard, validator }: Seat) {
  return { shards: [shard], validators: [validator] }
}
