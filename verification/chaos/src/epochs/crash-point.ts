import { cpSync, existsSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** The steps from an epoch end to a pruned log, in order: each may be the last before a crash. */
export const CRASH_STEPS = [
  'epoch start logged',
  'snapshot written',
  'snapshot renamed',
  'old snapshot removed',
  'segment removed',
] as const

/** The same for a move to another seat. */
export const MOVE_STEPS = [
  'move decided',
  'move logged',
  'former segment removed',
  'new state fetched',
] as const

export type CrashStep = (typeof CRASH_STEPS | typeof MOVE_STEPS)[number]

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

export function saveCrashPoint(file: string, point: CrashPoint): void {
  writeFileSync(`${file}.new`, JSON.stringify(point))
  renameSync(`${file}.new`, file)
}

/** In the data folder: copies of pruned segments, so that the whole history can be checked too. */
export const PRUNED_FOLDER = 'pruned'

/** Puts the pruned segments of a stopped validator back into its log. */
export function restorePruned(dataDirectory: string): void {
  const pruned = join(dataDirectory, PRUNED_FOLDER)
  // A copy that a kill cut short still has its original.
  if (existsSync(pruned))
    cpSync(pruned, join(dataDirectory, 'log'), { recursive: true, force: false })
}

/** Names the real program. To find it by itself, each validator would load the node's sources. */
export const PROGRAM_VARIABLE = 'SHARDNET_CHAOS_PROGRAM'
