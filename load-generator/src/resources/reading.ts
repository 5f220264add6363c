import { catalogue } from '@shardnet/node/metrics'
import type { Scrape } from '@shardnet/node/metrics'
import type { Seat } from '@shardnet/protocol/wire'

/** The purposes of the frames between validators, as the metric of sent bytes labels them. */
export const networkPurposes = catalogue.bytesSent.labels.purpose
export type NetworkPurpose = (typeof networkPurposes)[number]

/** The builds of the signature kernel, as its metric labels them. */
const signatureKernels = catalogue.signatureKernel.labels.kernel

/** The metrics of one validator at one moment; counters since its start. */
export interface ValidatorReading {
  readonly shard: number
  readonly validator: number
  /** The shard in which the validator sits and whose epoch it reports; `shard` by default. */
  readonly seatShard?: number
  /** The start time of the validator's process, by which a restart is detected. */
  readonly startTimeSeconds: number
  /** The number of validators in the same process: more than 1 in dense mode, 0 if not reported. */
  readonly processValidators: number
  readonly cpuSeconds: number
  /** The share of the last half minute in which the main thread waited for a processor. */
  readonly cpuWaitShare: number
  /** The 99th percentile of the event-loop delay since the previous reading. */
  readonly eventLoopDelaySeconds: number
  readonly signatureChecks: number
  readonly signatureSeconds: number
  /** The build of the signature kernel in use; null if it is not exported. */
  readonly signatureKernel: (typeof signatureKernels)[number] | null
  readonly sentBytes: Readonly<Record<NetworkPurpose, number>>
  readonly queuedBytes: number
  readonly droppedFrames: number
  readonly writtenBytes: number
  readonly fsyncs: number
  readonly fsyncSeconds: number
  readonly fsyncBuckets: ReadonlyMap<number, number>
  readonly busyTransactions: number
  readonly skips: number
  readonly epoch: number
  /** The height of the previous epoch's last block; 0 in the first epoch. */
  readonly epochStartHeight: number
  /** The time of the answer, which a starved validator gives long after the reading began. */
  readonly answeredMs?: number
  /** Absent for a node that exports no consensus metrics. */
  readonly work?: WorkReading
}

/** The totals by which a validator is compared with others; null if it does not export one. */
export interface WorkReading {
  readonly height: number
  readonly proposals: number
  /** The skipped views in which it was to propose. */
  readonly ownSkips: number
  /** The number of its proposals that were prepared, and the time that they took. */
  readonly prepared: number
  readonly prepareSeconds: number
  readonly cpuWaitSeconds: number | null
  readonly acknowledged: number
  readonly executed: number
  /** The waits of transactions, summed over those that it acknowledged, or executed. */
  readonly admissionSeconds: number | null
  readonly batchingSeconds: number | null
  readonly executionSeconds: number | null
}

/** The metrics of all polled validators at one moment of a run, with the generator's CPU time. */
export interface Reading {
  readonly atMs: number
  /** The stage of the run that these validators belong to; 0 by default. */
  readonly stage?: number
  /** The metrics of each validator in polling order; null for one that did not answer. */
  readonly validators: readonly (ValidatorReading | null)[]
  /** The ids of those validators. */
  readonly polled?: readonly Seat[]
  readonly generatorCpuSeconds: number
  /** The CPU time of the whole machine; null unless generator and validators share one. */
  readonly machineCpuSeconds: number | null
}

/** Selects the readings of one stage of a run, that is, of one network's validators. */
export function selectStageReadings(
  readings: readonly Reading[],
  index: number,
): readonly Reading[] {
  return readings.filter(({ stage = 0 }) => stage === index)
}

/** Extracts from a validator's scraped metrics the totals from which resource use is computed. */
export function extractValidatorReading(
  seat: { shard: number; validator: number },
  scrape: Scrape,
): ValidatorReading {
  const total = ({ name }: { readonly name: string }, labels?: Readonly<Record<string, string>>) =>
    scrape.total(name, labels)
  const histogramSum = ({ name }: { readonly name: string }) => scrape.total(`${name}_sum`)
  const sent = (purpose: NetworkPurpose) => total(catalogue.bytesSent, { purpose })
  return {
    shard: seat.shard,
    validator: seat.validator,
    seatShard: Number(scrape.samples(catalogue.epoch.name)[0]?.labels.get('shard') ?? seat.shard),
    startTimeSeconds: total(catalogue.startTimeSeconds),
    processValidators: total(catalogue.processValidators),
    cpuSeconds: total(catalogue.cpuSeconds),
    cpuWaitShare: total(catalogue.cpuWait),
    eventLoopDelaySeconds: total(catalogue.eventLoopDelaySeconds),
    signatureChecks: total(catalogue.signaturesChecked),
    signatureSeconds: total(catalogue.signatureCpuSeconds),
    signatureKernel:
      signatureKernels.find((kernel) => total(catalogue.signatureKernel, { kernel }) > 0) ?? null,
    sentBytes: {
      consensus: sent('consensus'),
      data: sent('data'),
      sync: sent('sync'),
      crossshard: sent('crossshard'),
    },
    queuedBytes: total(catalogue.queuedBytes),
    // Frames that an injected fault drops are not a sign of an overloaded network.
    droppedFrames: total(catalogue.framesDropped, { reason: 'queueFull' }),
    writtenBytes: total(catalogue.logWritten),
    fsyncs: total(catalogue.fsyncs),
    fsyncSeconds: histogramSum(catalogue.fsyncSeconds),
    fsyncBuckets: scrape.buckets(catalogue.fsyncSeconds.name),
    busyTransactions: total(catalogue.busy),
    skips: total(catalogue.skips),
    epoch: total(catalogue.epoch),
    epochStartHeight: total(catalogue.epochStartHeight),
    ...(scrape.samples(catalogue.skips.name).length > 0 && { work: extractWorkReading(scrape) }),
  }
}

function extractWorkReading(scrape: Scrape): WorkReading {
  const find = ({ name }: { readonly name: string }, labels?: Readonly<Record<string, string>>) =>
    scrape.samples(name).length === 0 ? null : scrape.total(name, labels)
  return {
    height: scrape.total(catalogue.executedHeight.name),
    proposals: scrape.total(catalogue.proposals.name),
    ownSkips: scrape.total(catalogue.skips.name, { proposer: 'self' }),
    prepared: scrape.total(`${catalogue.ownPrepareSeconds.name}_count`),
    prepareSeconds: scrape.total(`${catalogue.ownPrepareSeconds.name}_sum`),
    cpuWaitSeconds: find(catalogue.cpuWaitSeconds),
    acknowledged: scrape.total(catalogue.acknowledged.name),
    executed: scrape.total(catalogue.results.name),
    admissionSeconds: find(catalogue.waitSeconds, { step: 'admission' }),
    batchingSeconds: find(catalogue.waitSeconds, { step: 'batching' }),
    executionSeconds: find(catalogue.waitSeconds, { step: 'execution' }),
  }
}
