/**
 * Finds the validators that had stopped following their shards when a run ended. The readings of
 * their metrics show that on any workload, also for validators that the load has no stream to. A
 * validator follows while it is level with its shard, or while its height changes, however far
 * behind it is. `verdict/following.ts` decides what an entry means.
 */
import { seatName } from '@shardnet/protocol/wire'
import type { Reading } from '../resources/reading.ts'
import type { ValidatorHeights } from '../result/series-shape.ts'
import type { StuckValidator } from '../result/stuck-shape.ts'

/** The blocks by which a validator has to be below another of its shard to count as behind. */
const BEHIND_BLOCKS = 4

/**
 * Lists the stuck validators among those that were read. Undefined if none ever answered. Pure.
 * @param readings those of the run's last stage.
 * @param streamed the heights on the load's streams, which a validator may send although it is too
 * slow to answer for its metrics.
 */
export function findStuckValidators(
  readings: readonly Reading[],
  streamed: ValidatorHeights | undefined,
): StuckValidator[] | undefined {
  const last = readings.at(-1)
  if (readings.every(({ validators }) => validators.every((each) => each === null)))
    return undefined
  return last?.polled?.flatMap((id, index) => {
    const name = seatName(id)
    const roseMs = findLastRiseMs(name, streamed)
    const first = readings.slice(findLastSign(readings, index) + 1).find((of) => of.atMs > roseMs)
    if (first === undefined) return []
    const shard = findLastAnswer(readings, index)?.seatShard ?? id.shard
    const height = last.validators[index]?.work?.height ?? null
    return { name, shard, fromMs: first.atMs, untilMs: last.atMs, height }
  })
}

/** Finds the last reading in which a validator was level or had a new height; -1 without one. */
function findLastSign(readings: readonly Reading[], index: number): number {
  return readings.findLastIndex(({ validators }, at) => {
    const own = validators[index]
    if (own === null || own === undefined) return false
    if (own.work === undefined) return true
    const { height } = own.work
    const isBehind = validators.some(
      (other) =>
        other?.seatShard === own.seatShard && (other?.work?.height ?? 0) >= height + BEHIND_BLOCKS,
    )
    return !isBehind || height !== findLastAnswer(readings.slice(0, at), index)?.work?.height
  })
}

function findLastAnswer(readings: readonly Reading[], index: number) {
  return readings.findLast(({ validators }) => validators[index])?.validators[index]
}

function findLastRiseMs(name: string, streamed: ValidatorHeights | undefined): number {
  const heights = streamed?.validators.find((each) => each.name === name)?.heights ?? []
  const at = heights.findLastIndex((height, row) => (height ?? 0) > (heights[row - 1] ?? Infinity))
  return streamed?.timeMs[at] ?? -Infinity
}
