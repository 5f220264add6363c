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

/** Any fault. Only the simulator injects those that are listed here by name. */
export type FaultName =
  | (typeof FAULT_ACTIONS)[number]
  | (typeof DISK_FAULTS)[number]
  | 'slowDisk'
  | 'jumpClock'
  | 'wipe'
