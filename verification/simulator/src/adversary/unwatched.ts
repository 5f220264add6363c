import type { MachineWatch } from '../world/machine-watch.ts'

/** What a Byzantine validator's machines do is not checked. */
export const UNWATCHED: MachineWatch = {
  onBoot: () => {},
  onServed: () => {},
  onUnreadable: () => {},
  onStepped: () => {},
  onSent: () => {},
  onDurable: () => {},
  onFolder: () => {},
  onCommit: () => {},
  onExecuted: () => {},
  onAcknowledged: () => {},
  onStopped: () => {},
}
