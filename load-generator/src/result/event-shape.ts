import { z } from 'zod'
import { ms } from './shapes.ts'

/** The kinds of event that a backend reports of its testnet. */
export const testnetEventKinds = [
  'fault',
  'restart',
  'eviction',
  'outage',
  'edit',
  'gap',
  'note',
] as const

const Effect = z
  .strictObject({
    lowestPerSecond: z
      .number()
      .min(0)
      .describe(
        'The lowest committed rate of an interval, or of as many as span two blocks, from its start until shortly after its end, or until the backlog was gone if that is later.',
      ),
    blockGapMs: ms
      .nullable()
      .describe(
        'The longest gap between two blocks of a loaded shard, from its start until shortly after its end; a real run looks every 100 ms. Null if one made none before the load ended.',
      ),
    catchUpMs: ms
      .nullable()
      .describe(
        'Time from the start until the lag, averaged over a block interval, was at most about twice its level before. 0 if it never was higher, and null if it still was when the load ended.',
      ),
  })
  .describe(
    'For a fault, restart or eviction: what the load saw of it. Events that overlap share their effect. Absent unless the load ran both before and after its start.',
  )

export const RunEvent = z
  .strictObject({
    kind: z
      .enum([
        ...testnetEventKinds,
        'pause',
        'epoch',
        'reconfiguration',
        'connection',
        'stall',
        'lateBlocks',
      ])
      .describe(
        'restart: a validator or the RPC node ended unasked. eviction: a validator lost its pod or its machine. outage: a validator was not ready, or a fault killed it. edit: the Testnet was changed. gap: the testnet was not observed. pause: a resharding paused the testnet. connection: the load generator did not see a shard. stall, lateBlocks: an Ethereum or other chain showed no block, or showed them late.',
      ),
    atMs: ms,
    untilMs: ms.optional().describe('End of the event; absent if it has no duration.'),
    text: z.string(),
    deviation: z
      .literal(true)
      .optional()
      .describe('Set if the event makes the run differ from its specification.'),
    unplanned: z.literal(true).optional().describe('Set for a fault that is not in the LoadTest.'),
    plan: z
      .record(z.string(), z.unknown())
      .optional()
      .describe('For such a fault: its fields, as an entry of a LoadTest’s faults has them.'),
    process: z.literal('rpcNode').optional().describe('For a restart: set unless of a validator.'),
    fault: z.string().optional().describe('For an outage: the Fault that caused it.'),
    stopped: z
      .array(z.string())
      .optional()
      .describe(
        'The validators, as shard/validator, that the run’s own fault or upgrade, or an eviction, stopped or cut off during the event.',
      ),
    effect: Effect.optional(),
  })
  .describe('Something that happened during the run.')
/** An event on a run's timeline, such as a fault, in milliseconds since the run's start. */
export type RunEvent = z.infer<typeof RunEvent>

/** An event as every backend reports it: on the wall clock, and whether or not a load ran then. */
export interface TestnetEvent extends Pick<RunEvent, 'text' | 'stopped' | 'process' | 'plan'> {
  readonly kind: (typeof testnetEventKinds)[number]
  /** The start of the event, in ISO 8601. */
  readonly from: string
  /** The end of the event, in ISO 8601; absent while it lasts. */
  readonly until?: string | undefined
  readonly fault?: string | undefined
  readonly deviation?: boolean | undefined
  readonly unplanned?: boolean | undefined
}
