/** Turns the validators' metrics and the latencies by entry into one row for each validator. */
import { seatName } from '@shardnet/protocol/wire'
import type { EntrySums } from '../counting/entry-times.ts'
import type { Reading, ValidatorReading, WorkReading } from '../resources/reading.ts'
import type { ValidatorRow } from '../result/breakdown-shape.ts'
import { medianOf, sumOf } from './moments.ts'

type Totals = ValidatorReading & WorkReading & { readonly atSeconds: number }
type Total = { [K in keyof Totals]-?: Totals[K] extends number | null ? K : never }[keyof Totals]

/** What one validator's metrics say of a period. */
export interface ValidatorCourse {
  readonly name: string
  readonly shard: number
  /** By how much a total grew; null without two answers of one process that have it. */
  readonly grown: (total: Total) => number | null
  readonly roundTripMs: number | null
  readonly lagBlocks: number | null
  readonly unansweredShare: number
}

/**
 * Follows each validator through the readings of a period. A total grows from answer to answer, so
 * a restart or a missed reading costs only the time around it.
 * @param all has the readings before and after the load too, which a starved validator answers.
 */
export function followValidators(
  readings: readonly Reading[],
  all: readonly Reading[],
): ValidatorCourse[] {
  const lags = readings.map(measureLags)
  return (readings[0]?.polled ?? []).map((id, index) => {
    const inPeriod = listAnswers(readings, index)
    const answers = inPeriod.length < 2 ? listAnswers(all, index) : inPeriod
    const grown = (total: Total): number | null => {
      const increases = listIncreases(answers, total)
      return increases.length === 0 ? null : sumOf(increases)
    }
    return {
      name: seatName(id),
      shard: answers.at(-1)?.seatShard ?? id.shard,
      grown,
      roundTripMs: measureRoundTripMs(answers),
      lagBlocks: medianOfKnown(lags.map((each) => each[index] ?? null)),
      unansweredShare: 1 - inPeriod.length / readings.length,
    }
  })
}

function listAnswers(readings: readonly Reading[], index: number): Totals[] {
  return readings.flatMap(({ validators, atMs }) => {
    const answer = validators[index]
    if (answer?.work === undefined) return []
    return { ...answer, ...answer.work, atSeconds: (answer.answeredMs ?? atMs) / 1_000 }
  })
}

function listIncreases(answers: readonly Totals[], total: Total): number[] {
  return answers.flatMap((after, at) => {
    const before = answers[at - 1]
    if (before?.startTimeSeconds !== after.startTimeSeconds) return []
    if (before[total] === null || after[total] === null) return []
    return Math.max(0, after[total] - before[total])
  })
}

/** The median of the means between readings, which one hiccup does not move; null of too few. */
function measureRoundTripMs(answers: readonly Totals[]): number | null {
  const counts = listIncreases(answers, 'prepared')
  const means = listIncreases(answers, 'prepareSeconds')
    .map((seconds, at) => meanMs(seconds, counts[at] ?? null))
    .filter((ms) => ms !== null)
  return means.length < 3 ? null : medianOf(means)
}

/** For each validator of a reading, the blocks by which it is below the median of its shard. */
function measureLags({ validators }: Reading): (number | null)[] {
  const shards = Map.groupBy(validators, (each) => each?.seatShard)
  return validators.map((each) => {
    const heights = shards.get(each?.seatShard)?.map((other) => other?.work?.height ?? null)
    const usual = medianOfKnown(heights ?? [])
    return each?.work && usual !== null ? Math.max(0, Math.floor(usual - each.work.height)) : null
  })
}

/** Lists a row for each validator that was read or that transactions entered at, by id. */
export function listValidatorRows(
  courses: readonly ValidatorCourse[],
  entries: readonly EntrySums[],
  validatorsPerShard: number,
): ValidatorRow[] {
  const entriesByName = Map.groupBy(entries, ({ validator: number }) => {
    const shard = Math.floor(number / validatorsPerShard)
    return seatName({ shard, validator: number % validatorsPerShard })
  })
  const coursesByName = new Map(courses.map((course) => [course.name, course]))
  const names = [...new Set([...coursesByName.keys(), ...entriesByName.keys()])]
  return names
    .sort(new Intl.Collator('en', { numeric: true }).compare)
    .map((name) => buildRow(name, coursesByName.get(name), entriesByName.get(name) ?? []))
}

function buildRow(
  name: string,
  course: ValidatorCourse | undefined,
  entries: readonly EntrySums[],
): ValidatorRow {
  const grown = course?.grown ?? (() => null)
  const entered = sumOf(entries.map(({ count }) => count))
  const shareOfTime = (total: Total) => {
    const share = divide(grown(total), grown('atSeconds'))
    return share && Math.min(1, share)
  }
  const turnsSkipped = grown('ownSkips')
  // With lean metrics, a validator reports no sync.
  const fsyncs = grown('fsyncs') || null
  return {
    name,
    shard: course?.shard ?? entries[0]?.shard ?? 0,
    cpuCores: divide(grown('cpuSeconds'), grown('atSeconds')),
    cpuWaitShare: shareOfTime('cpuWaitSeconds'),
    fsyncShare: fsyncs && shareOfTime('fsyncSeconds'),
    fsyncMs: meanMs(grown('fsyncSeconds'), fsyncs),
    turns: turnsSkipped === null ? null : turnsSkipped + (grown('proposals') ?? 0),
    turnsSkipped,
    roundTripMs: course?.roundTripMs ?? null,
    lagBlocks: course?.lagBlocks ?? null,
    unansweredShare: course?.unansweredShare ?? null,
    entered,
    latencyMs: divide(sumOf(entries.map(({ unsentMs, sentMs }) => unsentMs + sentMs)), entered),
    admissionMs: meanMs(grown('admissionSeconds'), grown('acknowledged')),
  }
}

/** The quotient; null if a part is unknown, or the divisor is 0. */
export function divide(amount: number | null, by: number | null): number | null {
  return amount === null || by === null || by === 0 ? null : amount / by
}

/** The mean in milliseconds of times that add up to `seconds`. */
export function meanMs(seconds: number | null, count: number | null): number | null {
  return seconds === null ? null : divide(1_000 * seconds, count)
}

/** The median of the values that are not null; null without any. */
export function medianOfKnown(values: readonly (number | null)[]): number | null {
  const known = values.filter((value) => value !== null)
  return known.length === 0 ? null : medianOf(known)
}
