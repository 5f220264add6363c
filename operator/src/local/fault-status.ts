import { z } from 'zod'
import { FaultPlan } from '../api/fault.ts'

/** Most faults that one request may ask for, and that a supervisor remembers. */
export const FAULTS_MAX = 1_000

/** The state of one fault of a local testnet. Times are Unix milliseconds. */
export const FaultStatus = z.strictObject({
  id: z.string(),
  fault: FaultPlan,
  /** `failed`: no validator could be hit while its window was open. */
  state: z.enum(['scheduled', 'active', 'over', 'cleared', 'failed']),
  /** How many validators its selector chose; absent before its time. */
  selected: z.number().optional(),
  /** Names of the validators that it hit. */
  targets: z.array(z.string()),
  startsAtMs: z.number(),
  endsAtMs: z.number(),
  /** When it really began and ended; null before. */
  appliedAtMs: z.number().nullable(),
  endedAtMs: z.number().nullable(),
  /** What people should know: it stops a shard, or some of its validators could not be hit. */
  notes: z.array(z.string()),
})

/** A value that passed the schema {@link FaultStatus}. */
export type FaultStatus = z.infer<typeof FaultStatus>
