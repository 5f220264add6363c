import { z } from 'zod'

/**
 * How a local testnet runs its validators: each as a process of its own, or (`dense`) all of a
 * generation in one process.
 */
export const Mode = z.enum(['processes', 'dense'])
/** A value that passed the schema {@link Mode}. */
export type Mode = z.infer<typeof Mode>

/** So many validators run well as processes on any machine. */
const PROCESSES_MIN = 12
const PROCESSES_PER_CORE = 4

/** The mode for a testnet of so many validators in all, on a machine with so many cores. */
export function modeBySize(validators: number, cores: number): Mode {
  return validators > Math.max(PROCESSES_MIN, PROCESSES_PER_CORE * cores) ? 'dense' : 'processes'
}
