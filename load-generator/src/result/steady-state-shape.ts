import { z } from 'zod'
import { count, Estimate, ms } from './shapes.ts'

const Trend = z.strictObject({
  perSecond: z.number().describe('Slope: change per second.'),
  low: z.number().describe('Lower end of the slope’s interval.'),
  high: z.number().describe('Upper end of the slope’s interval.'),
  pValue: z.number().min(0).max(1).describe('The p-value of the test for a trend.'),
  tau: z.number().describe('Kendall’s τ: 1 if the values only rise, and -1 if they only fall.'),
  matters: z.boolean().describe('Whether the slope is large enough to matter.'),
  isSignificant: z
    .boolean()
    .describe('Whether the p-value is below 0.01. With `matters`, the run is then not steady.'),
})
export type Trend = z.infer<typeof Trend>

/**
 * Schema of the steady-state test: the end of the warm-up, whether the run was steady after it, its
 * trends, and the confidence interval of its rate.
 */
export const SteadyState = z
  .strictObject({
    kind: z
      .enum(['steady', 'notSteady', 'unknown'])
      .describe('Unknown if the run was too short, or nothing committed.'),
    causes: z
      .array(
        z.enum([
          'backlogGrows',
          'backlogDrifts',
          'rateDrifts',
          'latencyRises',
          'latencyFalls',
          'baseFeeRises',
          'blockGap',
          'generatorLimit',
          'tooShort',
        ]),
      )
      .describe('Why the run is not steady, or not known to be; empty when it is.'),
    reasons: z.array(z.string()).describe('The causes in sentences with their figures.'),
    isDisturbed: z
      .boolean()
      .describe(
        'A shard was beyond its tolerance in the window, so the run is not expected to be steady.',
      ),
    method: z.string().describe('Tests that decided, in one sentence.'),
    warmUpMs: ms.describe('Where the warm-up ended: start of the window.'),
    stepMs: ms.describe('Width of one observation of the series that was tested.'),
    blockIntervalMs: ms
      .nullable()
      .describe(
        'Mean time between blocks of the quickest shard, without unusual gaps; null if none was seen. From 200 ms on, committed rate and backlog are moving averages over it.',
      ),
    observations: count.describe('Observations after the warm-up.'),
    rateTrend: Trend.nullable().describe('Trend of the committed rate over the window.'),
    backlogTrend: Trend.nullable().describe('Trend of the backlog over the window.'),
    latencyTrend: Trend.nullable().describe(
      'Trend of the median latency over the window, as a fraction of that median; of the kind of transaction with the clearest trend.',
    ),
    latencyRiseMs: ms
      .optional()
      .describe(
        'How far the median latency of the window’s last fifth lies above that of the quickest fifth; 0 if by less than a quarter.',
      ),
    batches: z
      .strictObject({
        count,
        lengthMs: ms,
        lag1Autocorrelation: z
          .number()
          .nullable()
          .describe(
            'Lag-1 autocorrelation of the batch means of the rate; near zero when the intervals ' +
              'are valid.',
          ),
        areIndependent: z
          .boolean()
          .describe(
            'Von Neumann’s test does not distinguish the batch means from independent ones.',
          ),
        fromMs: z.array(ms).describe('Start of each batch.'),
        committedPerSecond: z.array(z.number().min(0)),
      })
      .nullable()
      .describe('Means over batches of the window: what intervals and comparisons are made from.'),
    committedPerSecond: Estimate.nullable(),
  })
  .describe('The steady state of the run: the test, its answer, and the interval of the rate.')
export type SteadyState = z.infer<typeof SteadyState>
