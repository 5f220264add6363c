import { z } from 'zod'
import { count, ms } from './shapes.ts'

const end = z.union([z.int(), z.string()]).describe('The exit code, or the signal.')

const ProcessEnd = z.strictObject({
  validator: z.string().describe('Its index, with -twin for the second copy of a twin.'),
  isTwin: z.boolean(),
  atMs: z.number().describe('Time from the start of the load; negative before it.'),
  end,
  cause: z
    .enum(['unasked', 'kill', 'upgrade', 'height', 'shutdown'])
    .describe(
      'kill: a fault killed it. upgrade, shutdown: it was sent SIGTERM. height: it ended by itself at the height of its upgrade.',
    ),
  sinceUpgradeMs: ms.optional().describe('Time since an upgrade started this process.'),
})
/** The exit of one process of a validator: its time, its exit code or signal, and its cause. */
export type ProcessEnd = z.infer<typeof ProcessEnd>

const Executables = z
  .array(z.strictObject({ name: z.string(), sha256: z.string() }))
  .describe('The programs that served, and the scripts that they were given; empty if unknown.')
/** The executables and scripts that a validator's process ran, each with its SHA-256. */
export type Executables = z.infer<typeof Executables>

const VotingPowers = z.strictObject({
  atMs: ms,
  total: z.number().min(0).describe('Also that of validators which the run has not started.'),
  powers: z.array(z.number().min(0)).describe('By the index of the validator.'),
})
/** The voting powers of a chain from one moment on. */
export type VotingPowers = z.infer<typeof VotingPowers>

/** The part of a result that describes the processes of `spec.program`. */
export const ProgramResult = z.strictObject({
  tolerates: z.enum(['third', 'minority']).optional().describe('As in spec.program, if set there.'),
  ends: z.array(ProcessEnd).describe('Every end of a process, in order.'),
  upgrades: z.array(z.strictObject({ validator: count, before: Executables, after: Executables })),
  stops: z
    .array(
      z.strictObject({
        validator: count,
        atHeight: count.describe('The block at which it was to stop.'),
        lastBlock: count.describe('The last block that it was seen to have.'),
        hasEnded: z.boolean().describe('Whether its process ended by itself.'),
      }),
    )
    .optional()
    .describe('How the processes stopped that an upgrade at a height replaced.'),
  votingPowers: z
    .array(VotingPowers)
    .describe('At the start, and after each change; empty if the chain does not tell.'),
  check: z
    .strictObject({ end, message: z.string() })
    .nullable()
    .optional()
    .describe('The outcome of program.check; null if the validators had not recovered for it.'),
})
export type ProgramResult = z.infer<typeof ProgramResult>

/** The time by which a validator that has recovered may still follow the others. */
export const LAG_MS_MAX = 3_000

/**
 * Schema of the recovery of a program's validators after the load: whether they reached a common
 * block, vote and finalize again.
 */
export const Recovery = z.strictObject({
  withinMs: ms.describe('The time that they had.'),
  height: count.describe('The block that all had to reach after the load.'),
  hasWritten: z
    .boolean()
    .nullable()
    .optional()
    .describe('Whether a write after the load came into a block; null if none could be made.'),
  unreadBlock: z
    .strictObject({ height: count, problem: z.string() })
    .optional()
    .describe('The block that could not be read, so that it or a later one may have that write.'),
  reached: count.describe('Number of endpoints that did.'),
  lagging: z
    .array(
      z.strictObject({
        validator: count,
        head: z.union([count, z.string()]),
        round: z
          .union([count, z.literal('blocked')])
          .optional()
          .describe('Its round of consensus, or `blocked` if only that question got no answer.'),
      }),
    )
    .describe('Running validators that did not, each with its height or with why that is unknown.'),
  behind: z
    .array(z.strictObject({ validator: count, blocks: count }))
    .optional()
    .describe('Validators that reached it and never came within 3 s of the others.'),
  afterRestart: z
    .array(z.strictObject({ validator: count, loss: z.string() }))
    .optional()
    .describe('In a cluster: validators that lacked the agreed block after the last restart.'),
  silent: z
    .array(z.strictObject({ validator: count, isInSet: z.boolean(), lastSigned: count.nullable() }))
    .nullable()
    .describe(
      'Validators that reached it and signed no new block; null if votes were not checked.',
    ),
  finality: z
    .strictObject({ height: count, stuck: z.array(count) })
    .nullable()
    .describe(
      'The finalized block at the end of the load, and the validators that finalized no later one; null on a chain without that tag.',
    ),
  clients: z.array(z.string()).describe('The client version that each endpoint then reported.'),
  duplicateVotes: z
    .record(z.string(), count)
    .optional()
    .describe(
      'On CometBFT, with twins or evidence: the evidence, by the validator that it accuses.',
    ),
})
export type Recovery = z.infer<typeof Recovery>

/** The signal that asks a process to stop, and the exit code by which a shell reports it. */
const BY_SIGTERM = new Set<ProcessEnd['end']>(['SIGTERM', 143])

/** Whether a process exited unexpectedly, or with an error when it was asked to stop. */
export function isCrash({ cause, end: how }: Pick<ProcessEnd, 'cause' | 'end'>): boolean {
  if (cause === 'kill' || cause === 'height') return false
  return cause === 'unasked' || (how !== 0 && !BY_SIGTERM.has(how))
}

/** Formats an exit code or a signal. */
export function formatExitStatus(how: ProcessEnd['end']): string {
  return typeof how === 'number' ? `exit code ${how}` : how
}
