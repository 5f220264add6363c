import { z } from 'zod'
import { PlacementFacts, ReplayFacts } from './replay-shape.ts'
import { count, Fact, ms } from './shapes.ts'

const rate = z.number().min(0)

const Phase = z.strictObject({
  rate: rate.describe('Transactions per second at the start of the phase.'),
  forMs: ms,
  toRate: rate
    .optional()
    .describe('Transactions per second at the end of the phase, if the rate changes.'),
  steps: count
    .optional()
    .describe('Number of equal steps in which the rate changes; absent for a linear ramp.'),
  burst: z.strictObject({ rate, everyMs: ms, forMs: ms }).optional(),
})

/** Schema of a run's configuration in its result: testnet size, workload, arrivals and criteria. */
export const Configuration = z.strictObject({
  networkId: z.string(),
  shards: count,
  validatorsPerShard: count,
  certificates: z
    .enum(['ed25519', 'bls'])
    .optional()
    .describe('The signature scheme of votes. Absent for another chain.'),
  entries: count
    .optional()
    .describe(
      'Validators of each shard to which transactions were sent at first. Absent for Ethereum transactions and other chains.',
    ),
  accountsPerShard: count.describe('Accounts of the genesis; on average after a resharding.'),
  mode: z
    .enum(['processes', 'dense'])
    .optional()
    .describe(
      'Dense: many validators ran in one process, so processor time, memory and latency are not those of real validators. Absent where no metrics of validators could be read.',
    ),
  shared: z
    .array(z.string())
    .optional()
    .describe('The resources that the validators shared in that mode.'),
  workload: z.strictObject({
    profile: z.string(),
    fee: count,
    validityHeights: count,
    seed: count,
    settings: z
      .record(z.string(), z.json())
      .describe(
        'Fields of the profile, as `workload` of a LoadTest has them; shares from 0 to 1. An option that is no short number is given as `<withheld DIGEST>`.',
      ),
    sha256: z
      .string()
      .optional()
      .describe(
        'SHA-256 of the file of the profile `module`, with its artefacts in place of their imports.',
      ),
    replay: ReplayFacts.optional().describe(
      'The data that the profile `replay` took from its files.',
    ),
    placement: PlacementFacts.optional().describe('The outcome of `accountPlacement`.'),
  }),
  arrivals: z.strictObject({
    process: z.enum(['poisson', 'constant', 'recorded', 'saturation']),
    schedule: z.array(Phase),
  }),
  // A field of `spec.criteria` that needs no conversion stays as it is.
  criteria: z
    .object({
      committedPerSecondMin: z.number().nullable(),
      p99MaxMs: z.number().nullable(),
      blockGapMaxMs: z.number().nullable().describe('Null unless the run set it.'),
      lostMax: count,
      failedShareMax: z.number().min(0).max(1).describe('failedMax, from 0 to 1.'),
      steady: z.boolean().describe('The run must be steady, and the generator fast enough.'),
    })
    .catchall(z.any()),
  facts: z
    .array(Fact)
    .describe('Other facts about the run: machine, versions, protocol parameters.'),
  command: z.string().nullable().describe('The command that repeats this run.'),
})
