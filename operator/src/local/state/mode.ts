import { z } from 'zod'

/**
 * How a local testnet runs its validators: each as a process of its own, or (`dense`) all of a
 * generation in one process.
 */
export const Mode = z.enum(['processes', 'dense'])
/** How a local testnet runs its validators: one process each, or (`dense`) all in one process. */
export type Mode = z.infer<typeof Mode>

/** Number of validators up to which any machine runs them as separate processes. */
const PROCESSES_MIN = 12
const PROCESSES_PER_CORE = 4

/** The default mode for a testnet's total number of validators and a machine's cores. */
export function modeBySize(validators: number, cores: number): Mode {
  return validators > Math.max(PROCESSES_MIN, PROCESSES_PER_CORE * cores) ? 'dense' : 'processes'
}
