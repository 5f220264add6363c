import {
  ArrivalsSpec,
  CriteriaSpec,
  GENERATORS_MAX,
  SearchSpec,
  WorkloadSpec,
} from '@shardnet/load-generator/schema'
import { SHARDS_MAX, VALIDATORS_PER_SHARD_MAX } from '@shardnet/node/config'
import { z } from 'zod'
import {
  API_VERSION,
  duration,
  regionNameSchema,
  resourceNameSchema,
  wholeNumberSchema,
} from './schema/field.ts'
import { FaultPlan } from './fault.ts'
import { defaultChainName, LoadChain, TARGET_EXPECTED } from './load-chain.ts'
import { Metadata } from './metadata.ts'
import { PodFields } from './pod.ts'

/** The schema of `spec.arrivals`, with the default schedule. */
export const Arrivals = ArrivalsSpec.extend({
  schedule: ArrivalsSpec.shape.schedule
    .unwrap()
    .optional()
    .describe('Phases, one after the other; by default 500 a second for 30s.'),
}).transform(({ schedule, ...rest }): ArrivalsSpec => {
  return { ...rest, schedule: schedule ?? [{ rate: 500, for: '30s' }] }
})

/** The maximum number of faults in a LoadTest. */
export const LOAD_FAULTS_MAX = 100

const PlannedResharding = z.strictObject({
  at: duration().describe('Time from the start of the load at which the resharding is asked for.'),
  until: duration()
    .optional()
    .describe(
      'Time at which it is expected to end; by default at. Faults from then on are for the new network, and are put off by as long as that is late.',
    ),
  shards: wholeNumberSchema(1, SHARDS_MAX).describe('Number of shards after it.'),
  validatorsPerShard: wholeNumberSchema(4, VALIDATORS_PER_SHARD_MAX).describe(
    'Number of validators of each shard after it.',
  ),
})

const Fields = z.strictObject({
  testnet: resourceNameSchema()
    .optional()
    .describe(
      'Name of the target Testnet; required without chain. With chain, the name of that chain in metrics, by default its kind and id. LoadTests of one name run in turn.',
    ),
  chain: LoadChain.optional().describe(
    'A running EVM or CometBFT chain to load in place of a Testnet. Of workload only the seed applies, and there is no safety check. Needs the chart value otherChains.',
  ),
  workload: WorkloadSpec.prefault({}).describe('The mix of transactions to send.'),
  arrivals: Arrivals.prefault({}).describe('Arrival process and rate schedule.'),
  entries: wholeNumberSchema(1, VALIDATORS_PER_SHARD_MAX)
    .optional()
    .describe(
      'Validators of each shard that get new transactions, or all of a smaller shard; by default the larger of 4 and f + 1, and in a shard of more than 30 as few as carry the rate, from 10 to f + 1. Others take over from one that fails. Ethereum transactions and chain do not use it.',
    ),
  criteria: CriteriaSpec.prefault({}).describe(
    'Pass criteria. Progress always counts, and so does the safety check unless it is turned off.',
  ),
  safetyCheck: z
    .boolean()
    .default(true)
    .describe(
      'After the load, the logs of the validators are checked, in a cluster by a Job. A finding fails the run, and one that could not be checked is Undecided. With false the run can pass unchecked.',
    ),
  search: SearchSpec.optional().describe(
    'Searches for the highest rate instead of following arrivals. Needs one generator and no faults.',
  ),
  generators: wholeNumberSchema(1, GENERATORS_MAX)
    .default(1)
    .describe(
      'Number of load generator pods. They divide the accounts and the schedule. Kubernetes only.',
    ),
  keepResults: wholeNumberSchema(1, 10_000)
    .optional()
    .describe(
      'Number of runs to keep among those that have this field and the same name or generateName. Older ones lose their result and their LoadTest. By default all stay. Kubernetes only.',
    ),
  workloadConfigMap: resourceNameSchema()
    .optional()
    .describe(
      'ConfigMap whose keys are the files that `workload` names; without it, `shardnet load --cluster` sends local files. Kubernetes only.',
    ),
  region: regionNameSchema()
    .optional()
    .describe(
      'Emulated region of the load generator: one of the Testnet’s placement.regions, by default the first. Only for a local testnet.',
    ),
  faults: z
    .array(FaultPlan)
    .max(LOAD_FAULTS_MAX, { error: `at most ${LOAD_FAULTS_MAX} faults` })
    .default([])
    .describe('Faults to inject during the load; their times count from its start.'),
  reshardings: z
    .array(PlannedResharding)
    .max(100, { error: 'at most 100 reshardings' })
    .optional()
    .describe('Reshardings to make during the load, in their order. Only for a local testnet.'),
  ...PodFields.shape,
})

/** The schema of a LoadTest's spec. It derives a missing `testnet` from `chain`. */
const Spec = Fields.transform(({ testnet: given, ...rest }, context) => {
  const testnet = given ?? (rest.chain && defaultChainName(rest.chain))
  if (testnet !== undefined) return { testnet, ...rest }
  context.addIssue({ code: 'custom', path: ['testnet'], message: TARGET_EXPECTED })
  return z.NEVER
})

/** Schema of a `LoadTest`: workload, arrival schedule, faults and pass criteria of one run. */
export const LoadTest = z.strictObject({
  apiVersion: z.literal(API_VERSION).describe('API group and version.'),
  kind: z.literal('LoadTest').describe('Kind of the object.'),
  metadata: Metadata.describe('Name of the load test.'),
  spec: Spec.describe('The load and its pass criteria.'),
})

/** A validated `LoadTest` document: workload, arrival schedule, faults and pass criteria. */
export type LoadTest = z.infer<typeof LoadTest>
