import { z } from 'zod'
import { count, ms } from './shapes.ts'

const amount = z.number().min(0)

/** Schema of the validators' use of CPU, network and disk in the window, by their own metrics. */
export const Resources = z
  .strictObject({
    fromMs: ms,
    toMs: ms,
    validators: count.describe(
      'Number of validators whose metrics were read at the start and at the end.',
    ),
    validatorsMissing: count.describe('Validators that did not answer, or restarted in between.'),
    cores: amount.nullable().describe('Total processor cores of the validators.'),
    cpuSeconds: amount,
    cpuSecondsMax: amount.describe('Processor time of the busiest validator.'),
    cpuWaitShareMax: amount
      .optional()
      .describe('Largest share of half a minute in which a main thread waited for a processor.'),
    generatorCpuSeconds: amount.nullable(),
    machineCpuSeconds: amount
      .nullable()
      .describe(
        'Processor time of all processes, if the testnet runs on one machine and it can be ' +
          'measured.',
      ),
    eventLoopDelayP99Ms: ms
      .nullable()
      .describe('99th percentile of the event loop delay, of the validator where it was longest.'),
    signatureChecks: count,
    signatureSeconds: amount.describe('Processor time of the signature workers, all validators.'),
    signatureKernels: z
      .array(z.enum(['webassembly', 'native']))
      .optional()
      .describe('Builds of the signature kernel that validators use.'),
    networkSentBytes: amount,
    networkQueuedBytesMax: amount.describe(
      'Largest number of bytes that one validator had queued for its peers.',
    ),
    networkDroppedFrames: count,
    diskWrittenBytes: amount,
    fsyncs: count,
    fsyncSeconds: amount,
    fsyncP99Ms: ms.nullable(),
    busyTransactions: count.describe('Transactions that full admission queues refused.'),
    skips: count.optional().describe('Views that were skipped in all shards, each counted once.'),
  })
  .describe('Resources used by the validators.')
export type Resources = z.infer<typeof Resources>

/** The resources of a testnet or its load generator that can be a run's bottleneck. */
export const resourceKinds = [
  'generator',
  'cpu',
  'eventLoop',
  'signatures',
  'network',
  'disk',
] as const
export type ResourceKind = (typeof resourceKinds)[number]

/** The kinds of bottlenecks of a chain that is known only by its RPC. */
const chainKinds = ['requestLimit', 'rpc', 'pool', 'gasLimit', 'baseFee'] as const

/**
 * Schema of a run's bottleneck: the resource that limited the rate, and the load of each resource.
 */
export const Bottleneck = z
  .strictObject({
    kind: z
      .enum([...resourceKinds, ...chainKinds, 'outbox', 'otherPrograms', 'none', 'unknown'])
      .describe(
        'outbox: transactions found the window of an outbox full. otherPrograms: they took much of a full machine. none: the offered rate was carried, or every resource had capacity left. unknown: it was not measured.',
      ),
    text: z.string(),
    loads: z
      .array(
        z.strictObject({
          kind: z.enum([...resourceKinds, ...chainKinds]),
          load: amount
            .nullable()
            .describe('Utilisation of the resource; above the limit it is saturated.'),
          limit: amount.describe('Utilisation from which the resource counts as saturated.'),
          text: z.string().describe('The measurement, in words.'),
        }),
      )
      .describe('Each resource with its load, the most utilised first.'),
  })
  .describe('Bottleneck attribution, by rules (docs/explanation/measurement.md).')
export type Bottleneck = z.infer<typeof Bottleneck>
