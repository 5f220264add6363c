import { z } from 'zod'
import { OVERDUE_STRETCHES, overdueResults } from '../counting/overdue-log.ts'
import { ChainResult } from './chain-shape.ts'
import { Configuration } from './configuration-shape.ts'
import { Cost } from './cost-shape.ts'
import { Counting } from './counting-shape.ts'
import { Reconfigurations } from './reconfiguration-shape.ts'
import { Resharding } from './resharding-shape.ts'
import { Bottleneck, Resources } from './resources-shape.ts'
import { Search } from './search-shape.ts'
import { Mark, Series } from './series-shape.ts'
import { count, Fact, ms, ShardResult, Summary, Window } from './shapes.ts'
import { SteadyState } from './steady-state-shape.ts'
import { ScenarioResult } from './scenario-shape.ts'
import { Unseen } from './unseen-shape.ts'
import { Verdict } from './verdict-shape.ts'

/** Version of `result.json`; grows when a reader of the older one would misread it. */
export const RESULT_FORMAT = 5

const Safety = z.strictObject({
  advice: z.string().optional().describe('Of a run for which no check was due: how to make one.'),
  kind: z.enum(['passed', 'failed', 'notChecked']),
  findings: z.array(z.string()).describe('What the check objects to; empty when it passed.'),
  facts: z.array(Fact).describe('What the check inspected.'),
  reason: z
    .string()
    .optional()
    .describe(
      'With notChecked: why a check that was due gave no answer. The run cannot pass then.',
    ),
})

/** When transactions ended for lack of time or room. */
export const Overdue = z
  .array(
    z.strictObject({
      result: z.enum(overdueResults).describe('The status expired, or a code of failed.'),
      count,
      scheduledMs: ms.describe('The latest among them.'),
      endedMs: ms.describe('The earliest among them.'),
    }),
  )
  .max((OVERDUE_STRETCHES + 1) * overdueResults.length)
  .describe('Those that ended for lack of time or room, in groups by when they were scheduled.')

const Counts = z.strictObject({
  scheduled: count.describe('Arrivals of the schedule up to its end, or to the interruption.'),
  sent: count.describe('Distinct transactions that left the generator.'),
  committed: count.describe('Committed in every shard that they touch; each once.'),
  committedCrossShard: count,
  sentDeals: count.describe('Of those sent, deals: one for both locks.'),
  committedDeals: count.describe('Of those committed, deals: settled, and every payee paid.'),
  failed: count.describe(
    'Ordered by a block with another result than OK, or a deal that was REFUSED or TIMED_OUT; by code below.',
  ),
  refused: count.describe('Refused by f + 1 validators for a reason that stays, by code below.'),
  expired: count.describe(
    'Without effect up to a certified block above validUntil, or up to the end of its network in a resharding.',
  ),
  lost: count.describe(
    'Without an outcome after its full time, although its shards could be seen.',
  ),
  unobserved: count.describe(
    'Without a known outcome: too few validators of a shard answered, or the run ended before its time was up.',
  ),
  failedByCode: z.record(z.string(), count),
  refusedByCode: z.record(z.string(), count),
  overdue: Overdue,
})

const Answers = z
  .strictObject({
    acknowledged: count.describe('Transactions that a validator said to hold durably, each once.'),
    resent: count.describe('Times the same bytes were sent again.'),
    busy: count.describe('Times a validator answered that its queue is full.'),
    refusalsByCode: z
      .record(z.string(), count)
      .describe('Single refusals, whatever became of the transaction.'),
    connectionsLost: count,
    contradictions: count.describe('Validators that said two things about one block.'),
  })
  .describe('What the APIs of the validators answered.')

const Generator = z
  .strictObject({
    wasLimit: z.boolean().describe('The generator could not hold the schedule.'),
    reasons: z.array(z.string()),
    lateness: Summary.nullable().describe(
      'From scheduled to actual sending, without the arrivals that waited for the end of a pause.',
    ),
    substitutions: count.describe(
      'Payers replaced because 64 of their transactions were in flight.',
    ),
    clockJumps: z
      .array(z.strictObject({ atMs: ms, byMs: z.number() }))
      .describe('Moments at which the clock of the machine ran away from the time that passed.'),
  })
  .describe('The load generator itself.')

const Latency = z
  .strictObject({
    summary: Summary.nullable(),
    bins: z.array(z.strictObject({ fromMs: ms, toMs: ms, count })),
    encoded: z.string().describe('HdrHistogram V2, compressed, base64; values in microseconds.'),
  })
  .describe(
    'From the scheduled sending to the commit in the last shard touched, of transactions scheduled in the window.',
  )

/** Schema of `result.json`: the configuration, figures and verdict of one run. */
export const LoadResult = z.strictObject({
  format: z.literal(RESULT_FORMAT),
  name: z.string().describe('The testnet, as its documents name it.'),
  startedAt: z.iso.datetime(),
  elapsedMs: ms.describe('From the first scheduled moment until the last final status.'),
  interrupted: z.boolean(),
  simulated: z
    .literal(true)
    .optional()
    .describe(
      'A large-scale simulation: real code of validators on modelled machines, in simulated time.',
    ),
  chain: ChainResult.optional(),
  verdict: Verdict,
  deviations: z
    .array(z.string())
    .describe('How the run differed from what was written, such as a fault that hit nobody.'),
  safety: Safety,
  scenario: ScenarioResult.nullable().describe('Null for a profile without a scenario.'),
  resharding: Resharding.nullable().describe('Null for a run that met no resharding.'),
  reconfigurations: Reconfigurations,
  window: Window,
  offeredPerSecond: z.number().min(0).describe('Scheduled in the window, per second.'),
  committedPerSecond: z
    .number()
    .min(0)
    .describe('Committed inside the window, per second; each transaction once.'),
  counts: Counts,
  unseen: z.array(Unseen),
  latency: Latency,
  steadyState: SteadyState,
  counting: Counting,
  resources: Resources.nullable().describe('Null when no metrics of validators could be read.'),
  bottleneck: Bottleneck,
  search: Search.nullable().describe('Null for a run that follows a schedule.'),
  cost: Cost.nullable().describe('Null when nothing of the run has a price.'),
  admission: Answers,
  generator: Generator,
  shards: z.array(ShardResult),
  series: Series,
  marks: z.array(Mark),
  configuration: Configuration,
})
export type LoadResult = z.infer<typeof LoadResult>

/** The outcome of the audit, which reads the validators' files after they have stopped. */
export type SafetyCheck = LoadResult['safety']

/** The JSON Schema of `result.json`, for `docs/reference/result.schema.json`. */
export function resultJsonSchema(): object {
  return {
    ...z.toJSONSchema(LoadResult, { io: 'input', target: 'draft-2020-12' }),
    $id: `https://shardnet.dev/schemas/result-${RESULT_FORMAT}.json`,
    title: 'shardnet result.json',
  }
}
