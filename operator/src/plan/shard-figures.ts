import { type Figures, NO_FIGURES } from './shard-snapshot.ts'

/** The figures from one validator's metrics. */
export interface Reading {
  readonly height: number
  /** Results of executed transactions since its start. */
  readonly results: number
  /** The number of accounts in its state; absent if it does not report it. */
  readonly accounts?: number
  readonly epochStartHeight?: number
  /** Present while it refuses transactions for lack of disk space. */
  readonly isDiskLow?: true
  /** Batches committed within each bound, in seconds: cumulative, ascending. */
  readonly orderSeconds: readonly { readonly bound: number; readonly count: number }[]
}

/** Readings of some validators of a shard at one time. */
export interface ShardReading {
  readonly atMs: number
  /** By validator's name. */
  readonly of: ReadonlyMap<string, Reading>
}

const SHARE = 0.99

/**
 * The figures of a shard from two readings. Each validator executes everything, so the rate is that
 * of the fastest one; one that was restarted in between counts anew and says nothing.
 */
export function figuresOf(before: ShardReading | null, now: ShardReading, last: Figures): Figures {
  const readings = [...now.of.values()]
  if (readings.length === 0) return { ...NO_FIGURES, lastCommitMs: last.lastCommitMs }
  const heights = readings.map(({ height }) => height)
  const height = Math.max(...heights)
  const rate = executedPerSecond(before, now)
  const results = Math.max(...readings.map((reading) => reading.results))
  const isFirst = before === null || before.of.size === 0
  const hasCommitted = isFirst ? results > 0 : (rate ?? 0) > 0
  const accounts = lowerMedian(readings.flatMap((each) => each.accounts ?? []))
  const epochStartHeight = lowerMedian(readings.flatMap((each) => each.epochStartHeight ?? []))
  return {
    ...(accounts === undefined ? {} : { accounts }),
    ...(epochStartHeight === undefined ? {} : { epochStartHeight }),
    height,
    lag: height - Math.min(...heights),
    committedPerSecond: rate,
    ...p99BetweenReadings(before, now),
    lastCommitMs: hasCommitted ? now.atMs : last.lastCommitMs,
  }
}

/** The lower median, which one faulty validator of four cannot raise. */
function lowerMedian(numbers: readonly number[]): number | undefined {
  return numbers.toSorted((one, other) => one - other)[Math.floor((numbers.length - 1) / 2)]
}

function executedPerSecond(before: ShardReading | null, now: ShardReading): number | null {
  if (before === null || now.atMs <= before.atMs) return null
  const seconds = (now.atMs - before.atMs) / 1_000
  const gains = pairsOf(before, now).map(([old, fresh]) => fresh.results - old.results)
  const grown = gains.filter((gain) => gain >= 0)
  return grown.length === 0 ? null : Math.max(...grown) / seconds
}

/**
 * The bound below which 99 % of the batches since the last reading were committed; of the slowest
 * validator.
 */
function p99BetweenReadings(
  before: ShardReading | null,
  now: ShardReading,
): Pick<Figures, 'p99Ms' | 'isP99Above'> {
  const pairs = before === null ? [] : pairsOf(before, now)
  const bounds = pairs.flatMap(([old, fresh]) => boundOf(old, fresh) ?? [])
  if (bounds.length === 0) return { p99Ms: null }
  if (bounds.every(Number.isFinite)) return { p99Ms: Math.max(...bounds) * 1_000 }
  const largest = pairs[0]?.[1].orderSeconds.findLast(({ bound }) => Number.isFinite(bound))
  return { p99Ms: largest === undefined ? null : largest.bound * 1_000, isP99Above: true }
}

function boundOf(old: Reading, fresh: Reading): number | null {
  const gains = fresh.orderSeconds.map(({ bound, count }, index) => {
    return { bound, count: count - (old.orderSeconds[index]?.count ?? 0) }
  })
  const total = gains.at(-1)?.count ?? 0
  if (total <= 0) return null
  return gains.find(({ count }) => count >= total * SHARE)?.bound ?? null
}

function pairsOf(
  before: ShardReading,
  now: ShardReading,
): readonly (readonly [Reading, Reading])[] {
  return [...now.of].flatMap(([name, fresh]) => {
    const old = before.of.get(name)
    return old === undefined ? [] : [[old, fresh] as const]
  })
}
