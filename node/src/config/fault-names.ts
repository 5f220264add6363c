/**
 * The one vocabulary of faults (docs/how-to/faults.md). Each tester has a part of it: these are the
 * actions of a `Fault`, for pods and for processes.
 */
export const FAULT_ACTIONS = ['kill', 'pause', 'partition', 'delay', 'loss', 'bandwidth'] as const

/** Faults that need a hand on a validator's folder, as chaos runs and the simulator have. */
export const DISK_FAULTS = [
  'tearTail',
  'truncateTail',
  'corruptMiddle',
  'fillDisk',
  'failSync',
] as const

/** Any fault; only the simulator has those that are spelt out here. */
export type FaultName =
  | (typeof FAULT_ACTIONS)[number]
  | (typeof DISK_FAULTS)[number]
  | 'slowDisk'
  | 'jumpClock'
  | 'wipe'
