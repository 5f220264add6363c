import { catalogue } from '@shardnet/node/metrics'
import { type Answer, findHighestReachedByAThird } from '@shardnet/node/observe'
import { type Figures, NO_FIGURES } from './shard-snapshot.ts'

/** The heights, account count and counters in one validator's answer to a status poll. */
export type Reading = Pick<
  Answer,
  'committedHeight' | 'executedHeight' | 'accounts' | 'epochStartHeight' | 'counters'
>

/** The heights and counters that some validators of a shard reported in one round of polls. */
export interface ShardReading {
  readonly atMs: number
  /** The heights and counters that each validator reported, by its name. */
  readonly of: ReadonlyMap<string, Reading>
}

const SHARE = 0.99
const ORDER_SECONDS: readonly number[] = catalogue.batchOrderSeconds.buckets
/**
 * The window over which a shard's commit rate is measured. It is a little longer than the interval
 * between status writes.
 */
const RATE_WINDOW_MS = 35_000
/** The shortest time over which a rate is measured. A shorter one shows single blocks. */
const RATE_SPAN_MS_MIN = 10_000

/**
 * Keeps a shard's polled figures that lie within the commit rate's window before `nowMs`, and
 * always the newest ones.
 */
export function recentReadings(
  all: readonly ShardReading[],
  nowMs: number,
): readonly ShardReading[] {
  return all.filter(({ atMs }, at) => nowMs - atMs <= RATE_WINDOW_MS || at === all.length - 1)
}

/** The figures of a shard from a reading and the recent ones before it, oldest first. */
export function computeShardFigures(
  earlier: readonly ShardReading[],
  now: ShardReading,
  last: Figures,
): Figures {
  const before = earlier.at(-1) ?? null
  const readings = [...now.of.values()]
  if (readings.length === 0) return { ...NO_FIGURES, lastCommitMs: last.lastCommitMs }
  const heights = readings.map(({ committedHeight }) => committedHeight)
  const height = Math.max(...heights)
  const results = Math.max(...readings.map((reading) => reading.counters.results))
  const isFirst = before === null || before.of.size === 0
  const hasCommitted = isFirst
    ? results > 0
    : pairReadings(before, now).some(
        ([old, fresh]) => fresh.counters.results > old.counters.results,
      )
  const accounts = lowerMedian(readings.flatMap((each) => each.accounts ?? []))
  const epochStartHeight = lowerMedian(readings.map((each) => each.epochStartHeight))
  return {
    ...(accounts === undefined ? {} : { accounts }),
    ...(epochStartHeight === undefined ? {} : { epochStartHeight }),
    height,
    lag: height - Math.min(...heights),
    // The agent of a program with a user's driver sees no blocks.
    committedPerSecond: height === 0 ? null : committedPerSecond(earlier, now),
    ...p99BetweenReadings(before, now),
    lastCommitMs: hasCommitted ? now.atMs : last.lastCommitMs,
  }
}

/** The lower median, which one faulty validator of four cannot raise. */
function lowerMedian(numbers: readonly number[]): number | undefined {
  return numbers.toSorted((one, other) => one - other)[Math.floor((numbers.length - 1) / 2)]
}

/**
 * The median of the validators' commit rates, as on the dashboards. A validator's rate starts at
 * the first reading in which it was not behind, so that catching up does not count. A validator
 * whose counter has fallen was restarted, and has no rate.
 */
function committedPerSecond(earlier: readonly ShardReading[], now: ShardReading): number | null {
  const rates = new Map<string, number>()
  let reached = 0
  for (const before of earlier.filter(({ atMs }) => now.atMs - atMs >= RATE_SPAN_MS_MIN)) {
    const heights = [...before.of.values()].map(({ executedHeight }) => executedHeight)
    reached = Math.max(reached, findHighestReachedByAThird(heights, (height) => height) ?? 0)
    for (const [name, old] of before.of) {
      const gain = (now.of.get(name)?.counters.committed ?? -1) - old.counters.committed
      if (gain >= 0 && old.executedHeight >= reached && !rates.has(name))
        rates.set(name, (1_000 * gain) / (now.atMs - before.atMs))
    }
  }
  return lowerMedian([...rates.values()]) ?? null
}

/**
 * The p99 of batch commit latency between two polls of a shard's validators, as the bound of a
 * histogram bucket. The slowest validator counts.
 */
function p99BetweenReadings(
  before: ShardReading | null,
  now: ShardReading,
): Pick<Figures, 'p99Ms' | 'isP99Above'> {
  const pairs = before === null ? [] : pairReadings(before, now)
  const bucket = Math.max(...pairs.map(([old, fresh]) => findP99Bucket(old, fresh)))
  if (bucket < 0) return { p99Ms: null }
  const bound = ORDER_SECONDS[bucket]
  if (bound !== undefined) return { p99Ms: 1_000 * bound }
  return { p99Ms: 1_000 * Math.max(...ORDER_SECONDS), isP99Above: true }
}

/**
 * Finds the latency histogram's bucket that holds the p99 of the batches committed between two
 * readings; -1 without any.
 */
function findP99Bucket(old: Reading, fresh: Reading): number {
  const gains = fresh.counters.batches.map((count, at) => count - (old.counters.batches[at] ?? 0))
  let left = SHARE * gains.reduce((sum, gain) => sum + gain, 0)
  return left > 0 ? gains.findIndex((gain) => (left -= gain) <= 0) : -1
}

function pairReadings(
  before: ShardReading,
  now: ShardReading,
): readonly (readonly [Reading, Reading])[] {
  return [...now.of].flatMap(([name, fresh]) => {
    const old = before.of.get(name)
    return old === undefined ? [] : [[old, fresh] as const]
  })
}
