import { testnetEventKinds } from '@shardnet/load-generator/schema'
import { z } from 'zod'
import { timestampSchema, observedGeneration } from './condition.ts'
import { FaultPlan } from './fault.ts'
import { stringEnumSchema, wholeNumberSchema } from './schema/field.ts'

/**
 * The longest lists, and the longest texts, in the {@link Observations} of a LoadTest's
 * status. They keep it small whatever happens to a testnet.
 */
export const OBSERVED_MAX = {
  events: 100,
  transitions: 240,
  faults: 64,
  targets: 64,
  facts: 128,
  text: 512,
  value: 1_024,
} as const

const atomic = { 'x-kubernetes-list-type': 'atomic' } as const
const name = z.string().max(64)
const value = z.string().max(OBSERVED_MAX.value)

const ObservedEvent = z.strictObject({
  kind: stringEnumSchema(testnetEventKinds).describe('The kind of event, as in a result.'),
  subject: z
    .string()
    .max(128)
    .describe('The validator, field, Fault or cluster that the event is about.'),
  from: timestampSchema().describe('When the event began.'),
  until: timestampSchema().optional().describe('When the event ended; absent while it lasts.'),
  text: z.string().max(OBSERVED_MAX.text).describe('The event, in words.'),
  deviation: z.boolean().optional().describe('Whether it makes the run invalid.'),
  unplanned: z.boolean().optional().describe('Whether it is a Fault of somebody else.'),
  plan: FaultPlan.optional().describe('The spec of such a Fault, without its testnet.'),
  fault: z
    .string()
    .max(253)
    .optional()
    .describe('The Fault that caused an outage; only 0.5 wrote it.'),
})
export type ObservedEvent = z.infer<typeof ObservedEvent>

const index = wholeNumberSchema(0, 1_000_000)

const Transition = z.strictObject({
  name: z.string().max(128).describe('Name of the validator.'),
  shard: index.describe('Shard of its id.'),
  validator: index.describe('Index of its id.'),
  kind: stringEnumSchema(['outage', 'eviction', 'restart', 'recovery']).describe(
    'outage: it is not ready. eviction: it lost its pod. restart: it ended unasked. recovery: it is ready, or no longer needed.',
  ),
  at: timestampSchema().describe('When the transition happened.'),
  text: z.string().max(OBSERVED_MAX.text).optional().describe('The transition, in words.'),
})
/** A change of one validator's state, without a cause. */
export type Transition = z.infer<typeof Transition>

const ObservedFault = z.strictObject({
  id: z.string().max(128).describe('Its uid.'),
  name: z.string().max(253).describe('Its name.'),
  kills: z.boolean().describe('Whether it kills validators.'),
  from: timestampSchema().describe('When it began.'),
  until: timestampSchema().optional().describe('When it ended; absent while it lasts.'),
  targets: z
    .array(z.string().max(16))
    .max(OBSERVED_MAX.targets)
    .meta(atomic)
    .describe('The first validators that it hit, as shard/validator.'),
})
/** A Fault as a possible cause of outages, which is remembered beyond its deletion. */
export type ObservedFault = z.infer<typeof ObservedFault>

const ObservedFact = z.strictObject({
  name: name.describe('Name of the fact.'),
  value: value.describe('The observed value.'),
  since: timestampSchema().describe('When the value was first observed.'),
})
export type ObservedFact = z.infer<typeof ObservedFact>

const ClusterPrice = z.strictObject({
  name: name.describe('Name of the Cluster.'),
  cloud: name.describe('Its provider.'),
  region: name.describe('Its region; empty if unknown.'),
  pricePerHour: name.optional().describe('Its hourly price in US dollars, if it has one.'),
})
export type ClusterPrice = z.infer<typeof ClusterPrice>

/**
 * The schema of the operator's observations of a testnet during a run. They are stored in the
 * LoadTest's status, so that a new leader can continue them.
 */
export const Observations = z.strictObject({
  observer: name.describe('Identifies the operator process that made the last observation.'),
  since: timestampSchema().describe('Time of the first observation.'),
  seenUntil: timestampSchema().describe('Time of the last observation.'),
  podsSeenAt: timestampSchema().optional().describe('When the validators’ pods were last listed.'),
  revision: observedGeneration().describe('The metadata.generation of the Testnet.'),
  generation: wholeNumberSchema(0, 2_147_483_647).describe('Generation of the serving network.'),
  generationSince: timestampSchema().describe('When that network was first observed.'),
  spec: z
    .array(z.strictObject({ name: name.describe('Field.'), value: value.describe('Value.') }))
    .max(32)
    .meta(atomic)
    .describe('The fields of the Testnet’s spec.'),
  facts: z
    .array(ObservedFact)
    .max(OBSERVED_MAX.facts)
    .meta(atomic)
    .describe('Facts about what ran in which cluster.'),
  clusters: z.array(ClusterPrice).max(128).meta(atomic).describe('The clusters that were used.'),
  events: z
    .array(ObservedEvent)
    .max(OBSERVED_MAX.events)
    .meta(atomic)
    .describe('The observed events, other than those of validators.'),
  transitions: z
    .array(Transition)
    .max(OBSERVED_MAX.transitions)
    .optional()
    .meta(atomic)
    .describe('The changes of the validators’ states, in their order for each validator.'),
  faults: z
    .array(ObservedFault)
    .max(OBSERVED_MAX.faults)
    .optional()
    .meta(atomic)
    .describe('The last Faults that hit the testnet.'),
  fullSince: timestampSchema()
    .optional()
    .describe('The time from which events were dropped, because a list was full.'),
  lossDroppedSince: timestampSchema()
    .optional()
    .describe('The time from which even restarts or evictions were dropped. The run cannot pass.'),
})
export type Observations = z.infer<typeof Observations>
