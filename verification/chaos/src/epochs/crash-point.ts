import { join } from 'node:path'

/** The steps from an epoch end to a pruned log, in order: each may be the last before a crash. */
export const CRASH_STEPS = [
  'epoch start logged',
  'snapshot written',
  'snapshot renamed',
  'old snapshot removed',
  'segment removed',
] as const

export type CrashStep = (typeof CRASH_STEPS)[number]

/**
 * At `step` the validator deletes the crash file, and stops these processes and itself with
 * SIGSTOP.
 */
export interface CrashPoint {
  readonly step: CrashStep
  readonly pids: readonly number[]
}

/** The file with a validator's `CrashPoint`, beside its configuration. */
export function crashFileOf(folder: string): string {
  return join(folder, 'crash.json')
}

/** In the data folder: copies of pruned segments, so that the whole history can be checked too. */
export const PRUNED_FOLDER = 'pruned'

/** Names the real program. To find it by itself, each validator would load the node's sources. */
export const PROGRAM_VARIABLE = 'SHARDNET_CHAOS_PROGRAM'
