import { faultyMaxOf } from '@shardnet/protocol/wire'

const ENTRIES_MIN = 4
/** The fewest entries of a large shard, so that one that fails holds up a tenth of the load. */
const LARGE_ENTRIES_MIN = 10
/** The copies of transactions that one entry is to send in a second: 135 Mbit/s of transfers. */
const COPIES_PER_SECOND_MAX = 100_000

/**
 * Chooses the number of a shard's entries: the validators to which a load sends its transactions at
 * first. Each entry makes batches of its own, and sends them to all other members. So a large shard
 * has as few as carry its rate, and a small one f + 1, but at least four.
 * @param rate the most transactions that the shard gets in a second; infinite if that is unknown.
 * @param wanted the user's choice.
 */
export function chooseEntryCount(size: number, rate: number, wanted?: number): number {
  const carrying = Math.max(
    LARGE_ENTRIES_MIN,
    Math.ceil((rate * Math.max(1, size - 1)) / COPIES_PER_SECOND_MAX),
  )
  const most = Math.max(ENTRIES_MIN, faultyMaxOf(size) + 1)
  return Math.min(size, wanted ?? Math.min(carrying, most))
}

/** Spreads a shard's entries evenly over its seats; by default those for an unknown rate. */
export function chooseEntrySeats(size: number, count = chooseEntryCount(size, Infinity)): number[] {
  return Array.from({ length: count }, (_, at) => Math.floor((at * size) / count))
}
