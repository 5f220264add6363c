import { z } from 'zod'
import { KindSummary } from './latency-shape.ts'
import { Bottleneck, Resources } from './resources-shape.ts'
import { BlockGaps, count, ms, ShardResult, Summary, Window } from './shapes.ts'
import { SteadyState } from './steady-state-shape.ts'

const Stage = z
  .strictObject({
    networkId: z.string(),
    validatorsPerShard: count,
    shards: z.array(ShardResult),
    fromMs: ms.describe('When the generator began to send to this network.'),
    toMs: ms.describe('When the network had drained, or the run ended.'),
    window: Window,
    offeredPerSecond: z.number().min(0),
    committedPerSecond: z.number().min(0),
    latencyByKind: z
      .array(KindSummary)
      .describe('Latency of the transactions scheduled in the window.'),
    latencySummary: Summary.nullish().describe('The latency of all kinds together.'),
    blockGaps: BlockGaps.optional(),
    steadyState: SteadyState,
    resources: Resources.nullable(),
    bottleneck: Bottleneck,
  })
  .describe('The part of a run on one network, with figures of its own.')
/** The part of a run on one network, with figures of its own. A resharding begins a new stage. */
export type Stage = z.infer<typeof Stage>

const Pause = z
  .strictObject({
    stage: count.describe('Index of the stage that the pause ended or interrupted.'),
    outcome: z
      .enum(['resharded', 'cancelled', 'unfinished'])
      .describe('Whether the load continued on the successor, on the same network, or not at all.'),
    fromMs: ms.describe('Time of the load’s last commit before a shard stopped.'),
    stoppedMs: ms.optional().describe('When a shard was confirmed to have stopped.'),
    drainedMs: ms.nullable().describe('When all shards had drained; null if they did not.'),
    resumedMs: ms.nullable().describe('When the generator resumed sending.'),
    untilMs: ms.describe(
      'When every loaded shard had committed again; for an unfinished pause, the end of the run.',
    ),
    lengthMs: ms
      .optional()
      .describe(
        'Time from the block that stopped the old shard 0 until every new shard had a block that ' +
          'could hold transactions, as in the status of the testnet. Absent if the load did not ' +
          'see those blocks; the pause then lasts from fromMs to untilMs.',
      ),
    waited: count.describe(
      'Number of arrivals that waited for the pause to end, whether or not they were sent ' +
        'afterwards.',
    ),
    latencyMaxMs: ms
      .nullable()
      .describe('Longest latency of those arrivals, from their scheduled time.'),
    signedAgain: count
      .optional()
      .describe(
        'Number of transactions that the drain left without effect, and the successor got.',
      ),
    expired: count.describe('Number of transactions that expired during the pause.'),
    dealsTimedOut: count.describe('Number of deals that ended TIMED_OUT during the pause.'),
  })
  .describe('A time in which a resharding kept the testnet from taking transactions.')
/** A time in which a resharding kept the testnet from taking transactions. */
export type Pause = z.infer<typeof Pause>

/** The length of a resharding's pause, as it is reported. */
export function pauseLengthMs({ lengthMs, fromMs, untilMs }: Pause): number {
  return lengthMs ?? untilMs - fromMs
}

/** Schema of the reason why a resharding ended a run early. */
export const EarlyEnd = z.strictObject({
  kind: z
    .enum(['aborted', 'stuck'])
    .describe('aborted: this kind of run cannot follow a resharding. stuck: a pause did not end.'),
  reason: z.string(),
})
export type EarlyEnd = z.infer<typeof EarlyEnd>

/** The stages and pauses of a run that met a resharding. */
export const Resharding = z.strictObject({
  stages: z.array(Stage).min(1),
  pauses: z.array(Pause).min(1),
  mainStage: count.describe(
    [
      'Index of the last stage in whose window anything committed. The window, rates, latency, steady state,',
      'counting, resources, bottleneck, shards, block gaps and configuration of the result are those of this stage alone.',
    ].join(' '),
  ),
  earlyEnd: EarlyEnd.nullable().describe('Null unless the resharding ended the run.'),
})
export type Resharding = z.infer<typeof Resharding>
