/**
 * The schema of `result.json`, from which its TypeScript type and its JSON Schema in the reference
 * both come. The descriptions of the fields are therefore documentation for users. Results are
 * stored and read again by other programs, so `RESULT_FORMAT` has to grow when an older reader
 * would misread a new one. `stored-result.ts` reads the earlier formats, so a figure that one of
 * them lacks is optional here.
 *
 * `LoadFigures` describes a run before it is judged, and `LoadResult` adds the verdict, the
 * deviations and the safety check. The larger parts have their schemas in the files `…-shape.ts`,
 * built from those of `shapes.ts`. The files `…-text.ts` and `terms.ts` word figures for the
 * verdict, the report and the command's summary, so that these say the same. Most figures are
 * computed in `analysis/`.
 */
import { z } from 'zod'
import { PlacedEpochs } from './replay-shape.ts'
import { Breakdown } from './breakdown-shape.ts'
import { ChainResult } from './chain-shape.ts'
import { Configuration } from './configuration-shape.ts'
import { Cost } from './cost-shape.ts'
import { Counting } from './counting-shape.ts'
import { Latency } from './latency-shape.ts'
import { Reconfigurations } from './reconfiguration-shape.ts'
import { ResultRegions } from './regions-shape.ts'
import { Resharding, type Stage } from './resharding-shape.ts'
import { Bottleneck, Resources } from './resources-shape.ts'
import { Search } from './search-shape.ts'
import { RunEvent } from './event-shape.ts'
import { Series, ValidatorHeights } from './series-shape.ts'
import {
  BlockGaps,
  count,
  Fact,
  ms,
  OVERDUE_GROUPS_MAX,
  overdueResults,
  ShardResult,
  Summary,
  Window,
} from './shapes.ts'
import { Simulated } from './simulated-shape.ts'
import { SteadyState } from './steady-state-shape.ts'
import { RollCall } from './roll-call-shape.ts'
import { ScenarioResult } from './scenario-shape.ts'
import { Unseen } from './unseen-shape.ts'
import { Verdict } from './verdict-shape.ts'

/** Version of `result.json`; grows when a reader of the older one would misread it. */
export const RESULT_FORMAT = 9

const Safety = z.strictObject({
  advice: z.string().optional().describe('Why the run had no check, or how to make one.'),
  kind: z.enum(['passed', 'failed', 'notChecked']),
  findings: z
    .array(z.string())
    .describe('The violations that the check found; empty when it passed.'),
  facts: z
    .array(Fact.extend({ about: z.enum(['generation', 'ethereum']).optional() }))
    .describe('The scope of the check. Some facts are about one generation, or Ethereum blocks.'),
  leftOut: z
    .array(z.strictObject({ generation: count, what: z.string() }))
    .min(1)
    .optional()
    .describe('The data that a check without findings could not read, such as pruned blocks.'),
  reason: z
    .string()
    .optional()
    .describe(
      'With notChecked: why a check that was due gave no result. The run cannot pass then.',
    ),
})

/** Schema of the transactions that expired or failed for lack of time or room, in groups. */
export const Overdue = z
  .array(
    z.strictObject({
      result: z
        .enum(overdueResults)
        .describe('Either expired, or the result code of failed transactions.'),
      count,
      shards: z
        .array(count.nullable())
        .max(2)
        .describe(
          'The shards of payer and payee, with null for an unknown one; empty if mixed or not recorded.',
        ),
      scheduledMs: ms.describe('The latest scheduled time in the group.'),
      endedMs: ms.describe('The earliest time at which a transaction of the group ended.'),
    }),
  )
  .max(OVERDUE_GROUPS_MAX)
  .describe(
    'Transactions that expired or failed for lack of time or room, grouped by shards and scheduled time.',
  )

const Counts = z.strictObject({
  scheduled: count.describe('Arrivals of the schedule up to its end, or to the interruption.'),
  sent: count.describe('Distinct transactions that left the generator.'),
  committed: count.describe(
    'Transactions committed in every shard that they touch, each counted once.',
  ),
  committedCrossShard: count,
  sentDeals: count.describe(
    'Deals among the sent transactions; the two locks of a deal count as one.',
  ),
  committedDeals: count.describe(
    'Deals among the committed transactions: settled, with every payee paid.',
  ),
  failed: count.describe(
    'Transactions with a result other than OK, and deals that were REFUSED or TIMED_OUT; listed by code below.',
  ),
  refused: count.describe(
    'Transactions that f + 1 validators refused for a permanent reason; listed by code below.',
  ),
  expired: count.describe(
    'Transactions that had not taken effect by a certified block above validUntil, or by the end of their network in a resharding.',
  ),
  lost: count.describe(
    'Transactions without an outcome at their timeout, although their shards were observed.',
  ),
  unobserved: count.describe(
    'Transactions with an unknown outcome: too few validators of a shard answered, or the run ended before their timeout.',
  ),
  failedByCode: z.record(z.string(), count),
  refusedByCode: z.record(z.string(), count),
  lostByAnswer: z
    .record(z.string(), count)
    .optional()
    .describe(
      'The lost transactions whose last answer from a node was a refusal, by that refusal.',
    ),
  lostIds: z.array(z.string()).optional().describe('The ids of up to three lost transactions.'),
  overdue: Overdue,
})

const Answers = z
  .strictObject({
    acknowledged: count.describe(
      'Transactions that a validator acknowledged as durable, each counted once.',
    ),
    resent: count.describe('Times the same bytes were sent again.'),
    busy: count.describe('Times a validator answered that its queue is full.'),
    waited: count.describe(
      'Transactions that waited in the generator until a validator had room. Their latency includes the wait.',
    ),
    refusalsByCode: z
      .record(z.string(), count)
      .describe('Refusals by single validators, whatever the final status of the transaction.'),
    connectionsLost: count,
    contradictions: count.describe(
      'Number of validators that sent conflicting reports about one block.',
    ),
  })
  .describe('The answers of the validators’ APIs.')

const Generator = z
  .strictObject({
    wasLimit: z.boolean().describe('Whether the generator could not keep up with the schedule.'),
    wasHeldBack: z
      .literal(true)
      .optional()
      .describe('Set if that was because a slow testnet left it no room for more in flight.'),
    reasons: z.array(z.string()),
    lateness: Summary.nullable().describe(
      'Delay from the scheduled to the actual send time, without the arrivals that waited for ' +
        'the end of a pause.',
    ),
    substitutions: count.describe(
      'Payers replaced because 64 of their transactions were in flight.',
    ),
    clockJumps: z
      .array(
        z.strictObject({
          atMs: ms,
          byMs: z.number(),
          generator: count
            .optional()
            .describe('The generator’s index, unless its clock also dated the run’s events.'),
        }),
      )
      .describe('Times at which the machine’s wall clock jumped against its monotonic clock.'),
    suspensions: z
      .array(z.strictObject({ fromMs: ms, untilMs: ms }))
      .optional()
      .describe(
        'Times of over a second in which a generator did not run; absent if none is known.',
      ),
  })
  .describe('The load generator itself.')

/** Schema of `result.json`: the configuration, figures and verdict of one run. */
export const LoadResult = z.strictObject({
  format: z.literal(RESULT_FORMAT),
  name: z.string().describe('Name of the testnet.'),
  startedAt: z.iso.datetime(),
  elapsedMs: ms.describe('Time from the first scheduled arrival to the last final status.'),
  interrupted: z.boolean(),
  interruption: z
    .string()
    .optional()
    .describe('The cause of the interruption if it is known, such as the eviction of a generator.'),
  round: z
    .string()
    .optional()
    .describe('In a sweep: the same for runs that followed each other in one round.'),
  build: z
    .string()
    .optional()
    .describe('In a sweep: a hash of the code of the shardnet that made the run.'),
  measuredInFormat: count
    .optional()
    .describe(
      'Set if the result was migrated from this earlier format. Figures that it lacked are absent.',
    ),
  simulated: Simulated.optional(),
  chain: ChainResult.optional(),
  verdict: Verdict,
  deviations: z
    .array(z.string())
    .describe(
      'The texts of the events that are deviations, such as of a fault that hit no validator.',
    ),
  safety: Safety,
  scenario: ScenarioResult.nullable().describe('Null unless the profile has an invariant.'),
  resharding: Resharding.nullable().describe(
    'Null if the testnet was not resharded during the run.',
  ),
  reconfigurations: Reconfigurations,
  committees: z
    .array(z.strictObject({ atMs: ms, shard: count, members: z.array(z.string()) }))
    .optional()
    .describe(
      'The validators that served each of the result’s shards from which time on, by their ids. Without an entry in its stage, shard 0 has 0/0, 0/1 and so on.',
    ),
  regions: ResultRegions.optional(),
  window: Window,
  offeredPerSecond: z.number().min(0).describe('Transactions scheduled per second in the window.'),
  committedPerSecond: z
    .number()
    .min(0)
    .describe('Transactions committed per second in the window, each counted once.'),
  copies: z
    .number()
    .min(0)
    .describe(
      'Copies sent per transaction in the whole run: admission.resent divided by counts.sent.',
    ),
  counts: Counts,
  unseen: z.array(Unseen),
  latency: Latency,
  steadyState: SteadyState,
  counting: Counting,
  resources: Resources.nullable().describe('Null when no metrics of validators could be read.'),
  bottleneck: Bottleneck,
  breakdown: Breakdown.optional(),
  search: Search.nullable().describe('Null for a run that follows a schedule.'),
  cost: Cost.nullable().describe('Null when nothing of the run has a price.'),
  admission: Answers,
  generator: Generator,
  shards: z.array(ShardResult),
  moves: z
    .strictObject({ sent: count, confirmed: count })
    .optional()
    .describe('Moves of accounts, which no other count includes. Set where `epochs` is.'),
  epochs: PlacedEpochs.optional().describe(
    'Set for a replay and with accountPlacement, unless the testnet was resharded.',
  ),
  blockGaps: BlockGaps.optional(),
  series: Series,
  validatorHeights: ValidatorHeights.optional(),
  rollCall: RollCall.optional().describe(
    'The validators that took no part in their shards after the load, for whatever cause. Set for a supervised testnet.',
  ),
  events: z.array(RunEvent).describe('The timeline of the run, in the order of the starts.'),
  configuration: Configuration,
  logs: z
    .array(z.strictObject({ name: z.string(), lines: z.array(z.string()) }))
    .optional()
    .describe('For a LoadTest that did not pass: the ends of the logs of some pods.'),
})
export type LoadResult = z.infer<typeof LoadResult>

/**
 * Schema of a run's figures before they are judged: a result without verdict, deviations and safety
 * check. `judgeRun` turns them into a result.
 */
export const LoadFigures = LoadResult.omit({ verdict: true, deviations: true, safety: true })
export type LoadFigures = z.infer<typeof LoadFigures>

/** The outcome of the audit, which reads the validators' files after they have stopped. */
export type SafetyCheck = LoadResult['safety']

/** The safety check's outcome for a LoadTest whose `spec.safetyCheck` is false. */
export const SAFETY_TURNED_OFF: SafetyCheck = {
  kind: 'notChecked',
  findings: [],
  facts: [{ name: 'turned off', value: 'by spec.safetyCheck of the LoadTest' }],
}

/** The JSON Schema of `result.json`, for `docs/reference/result.schema.json`. */
export function resultJsonSchema(): object {
  return {
    ...z.toJSONSchema(LoadResult, { io: 'input', target: 'draft-2020-12' }),
    $id: `https://shardnet.dev/schemas/result-${RESULT_FORMAT}.json`,
    title: 'shardnet result.json',
  }
}

/**
 * The length of the run whose series and heights the figures have, in milliseconds. A search shows
 * one trial, while its `elapsedMs` covers all of them.
 */
export function seriesLengthMs(run: Pick<LoadFigures, 'search' | 'series' | 'elapsedMs'>): number {
  const { search, series, elapsedMs } = run
  return search === null ? elapsedMs : series.timeMs.length * series.intervalMs
}

/** Lists the stages of a run. One that was not resharded has a single stage. */
export function listStages(run: LoadFigures): readonly Stage[] {
  if (run.resharding !== null) return run.resharding.stages
  const { configuration, latency, shards, window, offeredPerSecond, committedPerSecond } = run
  const { blockGaps, steadyState, resources, bottleneck } = run
  const stage = {
    networkId: configuration.networkId,
    validatorsPerShard: configuration.validatorsPerShard,
    shards,
    fromMs: 0,
    toMs: seriesLengthMs(run),
    window,
    offeredPerSecond,
    committedPerSecond,
    latencyByKind: latency.byKind,
    latencySummary: latency.summary,
    blockGaps,
    steadyState,
    resources,
    bottleneck,
  }
  return [stage]
}

/** The end of a run's schedule, after which the backlog drains whatever the chain can carry. */
export function findLoadEndMs(run: LoadFigures): number {
  return (run.resharding?.stages.at(-1) ?? run).window.toMs
}
