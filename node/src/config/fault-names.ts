/** The actions of a `Fault`, for pods and local processes (docs/how-to/faults.md). */
export const FAULT_ACTIONS = ['kill', 'pause', 'partition', 'delay', 'loss', 'bandwidth'] as const

/** Faults of a validator's data folder, which chaos runs and the simulator inject. */
export const DISK_FAULTS = [
  'tearTail',
  'truncateTail',
  'corruptMiddle',
  'fillDisk',
  'failSync',
] as const

/**
 * The name of any fault: an action of a `Fault`, a disk fault, or one of three that only the
 * simulator injects.
 */
export type FaultName =
  | (typeof FAULT_ACTIONS)[number]
  | (typeof DISK_FAULTS)[number]
  | 'slowDisk'
  | 'jumpClock'
  | 'wipe'
