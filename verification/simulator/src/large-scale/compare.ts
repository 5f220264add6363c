import { type Fact, type LargeScaleResult, medianMsOf } from '@shardnet/large-scale/parts'

/** One figure of a sample, and of the same run with all shards whole. */
export interface Difference {
  readonly figure: keyof typeof FIGURES
  readonly sample: number
  readonly whole: number
  /** `sample / whole - 1`. */
  readonly share: number
}

const FIGURES = {
  'committed/s': ({ load }) => load.committedPerSecond,
  'p50 ms': ({ load }) => load.latency.summary?.p50Ms,
  'p99 ms': ({ load }) => load.latency.summary?.p99Ms,
  'p50 ms inside a shard': ({ load }) => medianMsOf(load, 'inside'),
  'p50 ms across shards': ({ load }) => medianMsOf(load, 'across'),
  'busiest main thread, %': ({ busy }) => 100 * busy.thread,
  'cores of a validator': ({ validator }) => validator.coresMean,
  'Mbit/s of a validator': ({ validator }) => validator.uplinkMbitMean,
  'CPU seconds of the run': ({ effort }) => effort.processorSeconds,
} satisfies Record<string, (result: LargeScaleResult) => number | undefined>

/** Compares the figures of a run that simulates a sample of the shards with one of all shards. */
export function compareSample(ofSample: LargeScaleResult, ofAll: LargeScaleResult): Difference[] {
  return Object.entries(FIGURES).flatMap(([name, read]) => {
    const [sample, whole] = [read(ofSample), read(ofAll)]
    if (sample === undefined || whole === undefined || whole === 0) return []
    return [{ figure: name as Difference['figure'], sample, whole, share: sample / whole - 1 }]
  })
}

/** A line for people. */
export function describeDifference({ figure, sample, whole, share }: Difference): Fact {
  const [ours, theirs] = [sample, whole].map((value) =>
    Number(value.toPrecision(4)).toLocaleString('en'),
  )
  const value = `${figure}: sample ${ours}, all shards whole ${theirs} (${percentOf(share)})`
  return { name: 'compared', value }
}

/** A difference with its sign, such as `+1.2 %`. */
export function percentOf(share: number): string {
  return `${share < 0 ? '-' : '+'}${Math.abs(100 * share).toFixed(1)} %`
}
