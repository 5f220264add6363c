import type { MachineWatch } from '../world/machine-watch.ts'

/** What a liar's machines do is nobody's promise. */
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
