/**
 * Says where a testnet's time went: a row for each validator (`validator-rows.ts`), the steps of
 * the mean latency, and the one part that stands out, if any does (`standout.ts`).
 *
 * The generator knows when it sent a transaction and when its blocks were confirmed. The validators
 * sum how long transactions waited for their check, for their batch and for their execution.
 * Ordering is the rest, so it includes the way to the validator and that of the confirmation back.
 */
import type { EntrySums } from '../counting/entry-times.ts'
import type { Reading } from '../resources/reading.ts'
import { type Breakdown, type StepsMs, VALIDATOR_ROWS_MAX } from '../result/breakdown-shape.ts'
import type { Stage } from '../result/resharding-shape.ts'
import { sumOf } from './moments.ts'
import { findWindowReadings } from './resource-use.ts'
import { findStandout, rankValidators } from './standout.ts'
import {
  followValidators,
  listValidatorRows,
  meanMs,
  medianOfKnown,
  type ValidatorCourse,
} from './validator-rows.ts'

/** Breaks down the window of a stage. Undefined unless a validator's metrics were read. Pure. */
export function breakDownStage(
  { window, shards, validatorsPerShard }: Pick<Stage, 'window' | 'shards' | 'validatorsPerShard'>,
  readings: readonly Reading[],
  entries: readonly EntrySums[],
): Breakdown | undefined {
  const ends = findWindowReadings(readings, window)
  const courses = ends === null ? [] : followValidators([ends.first, ...ends.between], readings)
  if (courses.every(({ unansweredShare }) => unansweredShare === 1)) return undefined
  const rows = listValidatorRows(courses, entries, validatorsPerShard)
  const stepsMs = divideLatency(courses, entries)
  const ranked = rankValidators(rows)
  const shown = new Set(ranked.slice(0, VALIDATOR_ROWS_MAX).map(({ row }) => row))
  return {
    standout: findStandout({ ranked, entries, shards, stepsMs }),
    stepsMs,
    validators: rows.filter((row) => shown.has(row)),
    validatorsRead: courses.length,
    validatorsInAll: shards.length * validatorsPerShard,
  }
}

function divideLatency(
  courses: readonly ValidatorCourse[],
  entries: readonly EntrySums[],
): StepsMs | null {
  const count = sumOf(entries.map((each) => each.count))
  const timed = courses.filter(({ grown }) => grown('admissionSeconds') !== null)
  const sum = (total: Parameters<ValidatorCourse['grown']>[0]) =>
    sumOf(timed.map(({ grown }) => grown(total) ?? 0))
  const checkMs = meanMs(sum('admissionSeconds'), sum('acknowledged'))
  const batchMs = meanMs(sum('batchingSeconds'), sum('acknowledged'))
  if (count === 0 || checkMs === null || batchMs === null) return null
  // A client does not wait for the slowest validators to execute a block.
  const executeMs =
    medianOfKnown(timed.map(({ grown }) => meanMs(grown('executionSeconds'), grown('executed')))) ??
    0
  const mean = (name: 'unsentMs' | 'sentMs' | 'relayMs') =>
    sumOf(entries.map((each) => each[name])) / count
  // The validators' sums also have the transactions of other clients, and so may be too large.
  const insideMs = checkMs + batchMs + executeMs
  const scale = insideMs > mean('sentMs') ? mean('sentMs') / insideMs : 1
  return {
    admission: mean('unsentMs') + scale * checkMs,
    batching: scale * batchMs,
    ordering: Math.max(0, mean('sentMs') - insideMs),
    execution: scale * executeMs,
    relay: mean('relayMs'),
  }
}
