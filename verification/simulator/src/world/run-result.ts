import type { Violation } from '../checkers/verdict.ts'
import type { PeakReadings } from '../meters/peaks.ts'
import type { WorldPlan } from './world-plan.ts'

/** The outcome of one seed. `violation` is null when every invariant held. */
export interface RunResult {
  readonly seed: number
  readonly kind: WorldPlan['kind']
  readonly violation: Violation | null
  readonly traceHash: string
  readonly events: number
  readonly simulatedMs: number
  /** Least and greatest committed height over the shards. */
  readonly heightMin: number
  readonly heights: number
  /** Votes that were held against the proved rules. */
  readonly votes: number
  readonly submitted: number
  readonly acknowledged: number
  readonly committed: number
  readonly faults: Readonly<Record<string, number>>
  readonly peaks: PeakReadings
}
