import type { Reading, ValidatorReading } from '../resources/reading.ts'
import { sumBucketIncreases, interpolateQuantile } from '../resources/scrape.ts'
import type { Resources } from '../result/resources-shape.ts'
import { medianOf } from './moments.ts'

/** Two readings of one validator, at the start and the end of a period. */
interface Pair {
  readonly before: ValidatorReading
  readonly after: ValidatorReading
}

/**
 * Computes the validators' resource use between the readings closest to a window's ends. Returns
 * null without two readings to compare. Pure.
 */
export function measureResourceUse(
  readings: readonly Reading[],
  window: { readonly fromMs: number; readonly toMs: number },
  cores: number | null,
): Resources | null {
  const ends = findWindowReadings(readings, window)
  if (ends === null) return null
  const { first, last, between } = ends
  const pairs = pairValidatorReadings(first, last)
  if (pairs.length === 0) return null
  const sum = (of: (reading: ValidatorReading) => number): number =>
    pairs.reduce((total, { before, after }) => total + Math.max(0, of(after) - of(before)), 0)
  const cpu = pairs.map(({ before, after }) => after.cpuSeconds - before.cpuSeconds)
  const seen = between.flatMap(({ validators }) => validators.filter((each) => each !== null))
  const largest = (of: (reading: ValidatorReading) => number): number =>
    seen.reduce((most, reading) => Math.max(most, of(reading)), 0)
  const buckets = sumBucketIncreases(
    pairs.map(({ before }) => before.fsyncBuckets),
    pairs.map(({ after }) => after.fsyncBuckets),
  )
  const fsyncP99 = interpolateQuantile(buckets, 0.99)
  const machine = [first.machineCpuSeconds, last.machineCpuSeconds] as const
  return {
    fromMs: Math.max(0, first.atMs),
    toMs: Math.max(0, last.atMs),
    validators: pairs.length,
    validatorsMissing: last.validators.length - pairs.length,
    cores,
    cpuSeconds: sum((reading) => reading.cpuSeconds),
    cpuSecondsMax: Math.max(0, ...cpu),
    cpuWaitShareMax: largest((reading) => reading.cpuWaitShare),
    generatorCpuSeconds: Math.max(0, last.generatorCpuSeconds - first.generatorCpuSeconds),
    machineCpuSeconds:
      machine[0] === null || machine[1] === null ? null : Math.max(0, machine[1] - machine[0]),
    eventLoopDelayP99Ms: largest((reading) => reading.eventLoopDelaySeconds) * 1_000,
    signatureChecks: sum((reading) => reading.signatureChecks),
    signatureSeconds: sum((reading) => reading.signatureSeconds),
    signatureKernels: [...new Set(pairs.flatMap(({ after }) => after.signatureKernel ?? []))],
    networkSentBytes: sum(sumSentBytes),
    networkQueuedBytesMax: largest((reading) => reading.queuedBytes),
    networkDroppedFrames: sum((reading) => reading.droppedFrames),
    diskWrittenBytes: sum((reading) => reading.writtenBytes),
    fsyncs: sum((reading) => reading.fsyncs),
    fsyncSeconds: sum((reading) => reading.fsyncSeconds),
    fsyncP99Ms: fsyncP99 === null ? null : fsyncP99 * 1_000,
    busyTransactions: sum((reading) => reading.busyTransactions),
    skips: countSkippedViews([first, ...between]),
  }
}

/**
 * The point from which a validator's further skipped views are counted: its last reading, and the
 * number of views that each shard had skipped by then.
 */
interface SkipBaseline {
  readonly before: ValidatorReading
  readonly totals: ReadonlyMap<number, number>
}

/**
 * Counts the skipped views of all shards. Every validator of a shard counts the same views, unless
 * it misses some, so the median stands for the shard. Each is compared with its own last answer,
 * because it may miss a reading, and keeps its count when it moves to another shard. Those that
 * have moved since then stand for a shard only if no other member does.
 */
function countSkippedViews(readings: readonly Reading[]): number {
  const baselines = new Map<number, SkipBaseline>()
  let totals = new Map<number, number>()
  for (const { validators } of readings) {
    const estimates = validators.flatMap((after, index) =>
      estimateShardSkips(baselines.get(index), after),
    )
    totals = new Map(totals)
    for (const [shard, members] of Map.groupBy(estimates, (each) => each.shard)) {
      const stayed = members.filter(({ hasMoved }) => !hasMoved)
      totals.set(shard, medianOf((stayed.length > 0 ? stayed : members).map(({ total }) => total)))
    }
    for (const [index, before] of validators.entries())
      if (before !== null) baselines.set(index, { before, totals })
  }
  return Math.round(totals.values().reduce((sum, total) => sum + total, 0))
}

/**
 * Estimates a shard's skipped views so far from one of its validators. Gives no estimate without
 * two readings of the same process.
 */
function estimateShardSkips(baseline: SkipBaseline | undefined, after: ValidatorReading | null) {
  if (after === null || baseline?.before.startTimeSeconds !== after.startTimeSeconds) return []
  const { before, totals } = baseline
  const shard = after.seatShard ?? after.shard
  const total = (totals.get(shard) ?? 0) + Math.max(0, after.skips - before.skips)
  return [{ shard, total, hasMoved: before.seatShard !== after.seatShard }]
}

/** Bytes that a validator sent to its peers, all purposes together. */
function sumSentBytes({ sentBytes }: ValidatorReading): number {
  return sentBytes.consensus + sentBytes.data + sentBytes.sync + sentBytes.crossshard
}

/**
 * Finds the readings closest to the ends of a window, and all readings after the first up to the
 * last. Returns null without two different readings.
 */
export function findWindowReadings(
  readings: readonly Reading[],
  { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
): {
  readonly first: Reading
  readonly last: Reading
  readonly between: readonly Reading[]
} | null {
  const closest = (ms: number): Reading | undefined =>
    readings.toSorted((a, b) => Math.abs(a.atMs - ms) - Math.abs(b.atMs - ms))[0]
  const first = closest(fromMs)
  const last = closest(toMs)
  if (first === undefined || last === undefined || last.atMs <= first.atMs) return null
  const between = readings.filter(({ atMs }) => atMs > first.atMs && atMs <= last.atMs)
  return { first, last, between }
}

/**
 * Pairs each validator's first reading with its last. It leaves out validators that missed either
 * one, or that restarted, since that resets their counters.
 */
export function pairValidatorReadings(first: Reading, last: Reading): readonly Pair[] {
  return last.validators.flatMap((after, index) => {
    const before = first.validators[index]
    if (after === null || before === null || before === undefined) return []
    return before.startTimeSeconds === after.startTimeSeconds ? [{ before, after }] : []
  })
}
