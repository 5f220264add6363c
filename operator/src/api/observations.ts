import { z } from 'zod'
import { moment, observedGeneration } from './condition.ts'
import { oneOf, wholeNumber } from './field.ts'

/** Bounds of {@link Observations}, which keep a status small whatever happens to a testnet. */
export const OBSERVED_MAX = { events: 100, facts: 128, text: 512, value: 1_024 } as const

const atomic = { 'x-kubernetes-list-type': 'atomic' } as const
const name = z.string().max(64)
const value = z.string().max(OBSERVED_MAX.value)

const ObservedEvent = z.strictObject({
  kind: oneOf([
    'Deviation',
    'Change',
    'Restart',
    'NotReady',
    'Ordered',
    'Fault',
    'Unseen',
  ]).describe(
    'Ordered is a Restart or NotReady that a Fault caused; Unseen is a time that the operator missed.',
  ),
  subject: z.string().max(128).describe('The validator, field, Fault or cluster that it is about.'),
  from: moment().describe('When it began.'),
  until: moment().optional().describe('When it ended; absent while it lasts.'),
  text: z.string().max(OBSERVED_MAX.text).describe('What happened.'),
})
export type ObservedEvent = z.infer<typeof ObservedEvent>

const ObservedFact = z.strictObject({
  name: name.describe('What it is about.'),
  value: value.describe('What was seen.'),
  since: moment().describe('When it was seen first.'),
})
export type ObservedFact = z.infer<typeof ObservedFact>

const ClusterPrice = z.strictObject({
  name: name.describe('Name of the Cluster.'),
  cloud: name.describe('Its provider.'),
  region: name.describe('Its region; empty if unknown.'),
  pricePerHour: name.optional().describe('Its hourly price in US dollars, if it has one.'),
})
export type ClusterPrice = z.infer<typeof ClusterPrice>

/** What the operator has seen of a testnet during a run. The next operator goes on from it. */
export const Observations = z.strictObject({
  observer: name.describe('Identifies the operator process that looked last.'),
  since: moment().describe('The first look.'),
  seenUntil: moment().describe('The last look.'),
  podsSeenAt: moment().optional().describe('The last look at the validators’ pods.'),
  revision: observedGeneration().describe('The metadata.generation of the Testnet.'),
  generation: wholeNumber(0, 2_147_483_647).describe('Generation of the serving network.'),
  generationSince: moment().describe('The first look at that network.'),
  spec: z
    .array(z.strictObject({ name: name.describe('Field.'), value: value.describe('Value.') }))
    .max(32)
    .meta(atomic)
    .describe('The fields of the Testnet’s spec.'),
  facts: z.array(ObservedFact).max(OBSERVED_MAX.facts).meta(atomic).describe('What ran where.'),
  clusters: z.array(ClusterPrice).max(128).meta(atomic).describe('The clusters that were used.'),
  events: z.array(ObservedEvent).max(OBSERVED_MAX.events).meta(atomic).describe('What happened.'),
  fullSince: moment().optional().describe('From when on events were left out, for lack of room.'),
})
export type Observations = z.infer<typeof Observations>
