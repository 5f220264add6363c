import type { MachineWatch } from '../world/machine-watch.ts'

/** The observer of a Byzantine validator's machines: no invariant applies to them. */
export const UNWATCHED: MachineWatch = {
  onBoot: () => {},
  onServed: () => {},
  onUnreadable: () => {},
  onReceived: () => {},
  onStepped: () => {},
  onSent: () => {},
  onDurable: () => {},
  onFolder: () => {},
  onMembership: () => {},
  onCommit: () => {},
  onExecuted: () => {},
  onSubmitted: () => {},
  onAcknowledged: () => {},
  onStopped: () => {},
}
