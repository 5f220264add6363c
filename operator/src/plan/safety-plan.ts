import type { LoadResult } from '@shardnet/load-generator'
import type { Cause } from './conditions.ts'
import {
  CHECKING,
  KEPT_FROM_START_MS_MAX,
  type LoadTestSnapshot,
  type ObservedJob,
} from './load-test-plan.ts'
import type { NetworkPlan } from './network-plan.ts'

/** The observed state from which the safety check of a load that has ended is decided. */
export interface SafetySnapshot {
  readonly isWanted: boolean
  readonly testnet: Pick<
    NonNullable<LoadTestSnapshot['testnet']>,
    'generation' | 'isInherited'
  > | null
  /** The generation that the load began on; null when its Job is gone. */
  readonly loaded: number | null
  /** The Job of the check's name. */
  readonly job: ObservedJob | null
}

/** The next step of a safety check. */
export type SafetyStep =
  | { readonly kind: 'skip' }
  | { readonly kind: 'createJob'; readonly loaded: number }
  | { readonly kind: 'wait'; readonly cause: Cause }
  | { readonly kind: 'readOutcome' }
  /** The Job's pods say why. */
  | { readonly kind: 'diagnoseFailure'; readonly failure: string }
  /** `reason` completes "not checked: …". */
  | { readonly kind: 'giveUp'; readonly reason: string }

/** Decides the next step of the safety check of a LoadTest. Pure. */
export function planSafety({ isWanted, testnet, loaded, job }: SafetySnapshot): SafetyStep {
  if (!isWanted) return { kind: 'skip' }
  if (job?.isOurs === true && job.isComplete) return { kind: 'readOutcome' }
  if (job?.isOurs === true) return whileItRuns(job)
  if (testnet === null) return giveUp('the testnet is gone')
  if (loaded === null) return giveUp('the Jobs of the LoadTest were removed')
  if (testnet.generation !== loaded && !testnet.isInherited)
    return giveUp(`generation ${testnet.generation} replaced the ledger that was loaded`)
  if (job === null) return { kind: 'createJob', loaded }
  return waitFor('The Job of an earlier load test of this name is not gone yet.')
}

function whileItRuns({ failure, podProblem, ageMs }: ObservedJob): SafetyStep {
  if (failure !== null) return { kind: 'diagnoseFailure', failure }
  if (podProblem === null) return { kind: 'wait', cause: CHECKING }
  if (ageMs < KEPT_FROM_START_MS_MAX) return waitFor(podProblem.message)
  const minutes = KEPT_FROM_START_MS_MAX / 60_000
  return giveUp(`its pod could not start within ${minutes} minutes. ${podProblem.message}`)
}

function waitFor(why: string): SafetyStep {
  return { kind: 'wait', cause: { ...CHECKING, message: `The safety check waits. ${why}` } }
}

function giveUp(reason: string): SafetyStep {
  return { kind: 'giveUp', reason }
}

/** What the Job of a safety check gets. */
export interface SafetyBudget {
  readonly memoryBytes: number
  readonly memoryBytesMax: number
  readonly diskBytes: number
  readonly diskBytesMax: number
  readonly seconds: number
}

const MEBIBYTE = 2 ** 20
const GIBIBYTE = 2 ** 30
/** The logs also hold earlier runs, of which the result says nothing. */
const HEADROOM = 4

/**
 * Sizes the check by the run: it copies every transaction and block from each validator of its
 * shard, verifies a transaction's signature once, and keeps accounts and blocks in memory.
 */
export function safetyBudgetOf(
  { counts, shards }: Pick<LoadResult, 'shards'> & { readonly counts: { readonly sent: number } },
  { validatorsPerShard, accounts, shards: count }: NetworkPlan,
): SafetyBudget {
  const heights = shards.reduce((sum, shard) => sum + shard.heightLast - shard.heightFirst, 0)
  const blocks = heights * validatorsPerShard
  const held = accounts.perShard * (accounts.shards ?? count)
  const memory = 256 * MEBIBYTE + 512 * held + 4_096 * blocks + 64 * counts.sent
  const disk =
    64 * MEBIBYTE + (256 * counts.sent + 192 * held) * validatorsPerShard + 2_048 * blocks
  return {
    // A larger request would find no machine, and the limit leaves room to try.
    memoryBytes: Math.min(memory, 2 * GIBIBYTE),
    memoryBytesMax: Math.max(HEADROOM * memory, 2 * GIBIBYTE),
    diskBytes: Math.min(disk, 8 * GIBIBYTE),
    diskBytesMax: Math.max(HEADROOM * disk, 16 * GIBIBYTE),
    seconds: 1_800 + Math.ceil(counts.sent / 1_000 + blocks / 100),
  }
}
