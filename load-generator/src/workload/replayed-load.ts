import type { Arrivals } from './arrivals.ts'
import type { Trace } from './trace.ts'
import type { Workload } from './workload.ts'

/** A workload with its arrivals: which transactions are sent, and when. */
export interface PlannedLoad {
  readonly workload: Workload
  readonly arrivals: Arrivals
}

/** Returns a load that replays the transaction profiles and send times of a parsed trace. */
export function replayedLoad({ workload, arrivals }: PlannedLoad, trace: Trace): PlannedLoad {
  return { workload: { ...workload, trace }, arrivals: { ...arrivals, timesMs: trace.timesMs } }
}
